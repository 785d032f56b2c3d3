//! Queries over one group's trace up to a point in time.

use std::collections::BTreeMap;

use i18n::Message;
use trace::{Code, Field, Kind, Line, Request, StateLine, Timed, store_of};

use crate::describe::message;
use crate::trace::rpc::{Position, Rpc};

use super::{Name, Reason};

/// Maximum number of trace lines used to answer a question, counting back from its time. This
/// covers several minutes for five servers.
const MAX_LINES: usize = 100_000;
/// Maximum length in bytes of a quoted line.
const MAX_EVIDENCE_BYTES: usize = 400;

/// A server state and the position of its line.
#[derive(Debug, Clone, Copy)]
pub(super) struct StateRef<'p, 'a> {
    pub(super) at: Position,
    pub(super) state: &'p StateLine<'a>,
}

#[derive(Debug)]
pub(super) struct Past<'a> {
    lines: Vec<(Timed<'a>, &'a [u8])>,
    pub(super) rpcs: Vec<Rpc<'a>>,
}

impl<'a> Past<'a> {
    pub(super) fn from_trace(text: &'a [u8], region: u32, until_us: u64) -> Self {
        let read = |line: &'a [u8]| Some((Timed::parse(line)?, line));
        // Links connect stores, so they apply to all regions.
        let belongs = |timed: &Timed<'_>| {
            let is_link = matches!(timed.line, Line::Link { .. });
            is_link || timed.group.max(1) == region && !timed.line.is_auxiliary()
        };
        let newest_first = text.rsplit(|byte| *byte == b'\n').filter_map(read);
        let past = newest_first.filter(|(timed, _)| timed.us <= until_us && belongs(timed));
        let mut lines: Vec<_> = past.take(MAX_LINES).collect();
        lines.reverse();
        let rpcs = collect_rpcs(&lines);
        Self { lines, rpcs }
    }

    /// Returns the lines before `end`, newest first.
    pub(super) fn lines_before(
        &self,
        end: Position,
    ) -> impl Iterator<Item = (Position, &Line<'a>)> {
        let lines = self.lines.iter().take(end).enumerate().rev();
        lines.map(|(at, (timed, _))| (at, &timed.line))
    }

    /// Returns the position one past the last line.
    pub(super) const fn end(&self) -> Position {
        self.lines.len()
    }

    /// Returns the states of a store's peers before `end`, newest first.
    pub(super) fn states_before(
        &self,
        store: u32,
        end: Position,
    ) -> impl Iterator<Item = StateRef<'_, 'a>> {
        self.lines_before(end).filter_map(move |(at, line)| match line {
            Line::State(state) if store_of(state.server) == store_of(store) => {
                Some(StateRef { at, state })
            }
            _ => None,
        })
    }

    pub(super) fn latest_state(&self, store: u32) -> Option<StateRef<'_, 'a>> {
        self.states_before(store, self.end()).next()
    }

    /// Returns each server's latest state before `end`, ordered by ID.
    pub(super) fn latest_states(&self, end: Position) -> Vec<StateRef<'_, 'a>> {
        let mut newest = BTreeMap::new();
        for (at, line) in self.lines_before(end) {
            if let Line::State(state) = line {
                let observed = StateRef { at, state };
                newest.entry(store_of(state.server)).or_insert(observed);
            }
        }
        newest.into_values().collect()
    }

    /// Returns the state in which the field selected by `value` last changed, and the state before
    /// that. The second element is `None` if the field has not changed since the server started.
    pub(super) fn find_last_change<'p, T: PartialEq>(
        &'p self,
        now: StateRef<'p, 'a>,
        value: impl Fn(&StateLine<'_>) -> T,
    ) -> (StateRef<'p, 'a>, Option<StateRef<'p, 'a>>) {
        let mut first = now;
        let earlier = self.states_before(now.state.server, now.at);
        for observed in
            earlier.take_while(|observed| observed.state.incarnation == now.state.incarnation)
        {
            if value(observed.state) != value(now.state) {
                return (first, Some(observed));
            }
            first = observed;
        }
        (first, None)
    }

    /// Returns the request that the server was handling when it reported the state `observed`, or
    /// `None` unless there is exactly one.
    pub(super) fn rpc_being_handled(&self, observed: StateRef<'_, '_>) -> Option<&Rpc<'a>> {
        let mut open = self.rpcs.iter().filter(|rpc| {
            let end = rpc.responded.or(rpc.lost);
            rpc.request.to == observed.state.server
                && rpc.arrived.is_some_and(|arrived| arrived < observed.at)
                && end.is_none_or(|end| end > observed.at)
        });
        open.next().filter(|_| open.next().is_none())
    }

    /// Finds the line at which a server crashed, unless it has restarted since.
    pub(super) fn find_crash(&self, store: u32, end: Position) -> Option<Position> {
        let is_match = |server: &u32| store_of(*server) == store_of(store);
        let newest = self.lines_before(end).find_map(|(at, line)| match line {
            Line::Crash { server, .. } if is_match(server) => Some(Some(at)),
            Line::Start { server, .. } if is_match(server) => Some(None),
            _ => None,
        });
        newest.flatten()
    }

    /// Finds the line at which a directed link was cut, unless it has been restored since.
    pub(super) fn find_link_cut(&self, link: (u32, u32), end: Position) -> Option<Position> {
        let link = (store_of(link.0), store_of(link.1));
        let newest = self.lines_before(end).find_map(|(at, line)| match line {
            Line::Link { from, to, is_up, .. } if (*from, *to) == link => {
                Some((!is_up).then_some(at))
            }
            _ => None,
        });
        newest.flatten()
    }

    /// Returns the number of voters according to a server, if known.
    pub(super) fn voter_count(&self, observed: StateRef<'_, '_>) -> Option<u64> {
        let members = observed.state.members.map(|members| members.count as u64);
        let size = self.lines_before(observed.at).find_map(|(_, line)| match line {
            Line::Start { size, .. } => Some(u64::from(*size)),
            _ => None,
        });
        members.or(size).filter(|voters| *voters > 0)
    }

    /// Returns the source location in the test that injected a fault.
    pub(super) fn test_location(&self, at: Position) -> Option<Code> {
        self.lines.get(at)?.0.line.test_location()
    }

    /// Builds a [`Reason`] for the event at line `at`. Its evidence consists of that line and the
    /// lines at the positions in `more`.
    pub(super) fn build_reason(
        &self,
        (at, server): (Position, u32),
        sentence: Message,
        code: Option<Code>,
        mut more: Vec<Position>,
    ) -> Reason {
        more.push(at);
        more.sort_unstable();
        more.dedup();
        let quote = |at: &Position| {
            let text = self.lines[*at].1;
            String::from_utf8_lossy(&text[..text.len().min(MAX_EVIDENCE_BYTES)]).into_owned()
        };
        Reason {
            sentence,
            us: self.lines[at].0.us,
            store: store_of(server),
            code,
            evidence: more.iter().map(quote).collect(),
        }
    }

    /// Builds a [`Reason`] for the change of `field` in the state `observed`, citing the request
    /// that caused it, if any.
    pub(super) fn explain_change(
        &self,
        observed: StateRef<'_, '_>,
        field: Field,
        sentence: Message,
    ) -> Reason {
        let code = observed.state.causes.assignment(field);
        let handled = self.rpc_being_handled(observed).map(|rpc| rpc.sent);
        let place = (observed.at, observed.state.server);
        self.build_reason(place, sentence, code, handled.into_iter().collect())
    }

    /// Explains why a request has not received a response.
    pub(super) fn explain_missing_response(&self, rpc: &Rpc<'_>) -> Reason {
        let Request { from, to, .. } = rpc.request;
        let (link, when) = match rpc.responded {
            Some(responded) => ((to, from), responded),
            None => ((from, to), rpc.sent),
        };
        let cut = self.find_link_cut(link, when);
        let crash = self.find_crash(to, when).filter(|_| rpc.arrived.is_none());
        let text = match (cut, crash, rpc.lost, rpc.responded) {
            (_, Some(_), ..) => "explain-to-crashed",
            (Some(_), ..) => "explain-link-down",
            (_, _, Some(_), Some(_)) => "explain-response-lost",
            (_, _, Some(_), None) => "explain-request-lost",
            _ => "explain-no-response-yet",
        };
        let fault = crash.or(cut);
        let code = fault.and_then(|fault| self.test_location(fault));
        let mut evidence = rpc.line_positions();
        evidence.extend(fault);
        let sentence = message!(text, from = Name(from), to = Name(to));
        self.build_reason((rpc.sent, from), sentence, code, evidence)
    }
}

fn collect_rpcs<'a>(lines: &[(Timed<'a>, &'a [u8])]) -> Vec<Rpc<'a>> {
    let (mut rpcs, mut by_number) = (Vec::<Rpc<'a>>::new(), BTreeMap::new());
    for (at, (timed, _)) in lines.iter().enumerate() {
        match &timed.line {
            Line::Request(request) => {
                by_number.insert(request.rpc, rpcs.len());
                rpcs.push(Rpc::new(request.clone(), at));
            }
            Line::State(state) if state.causes.assignment(Field::Vote).is_some() => {
                let is_chosen = |rpc: &&mut Rpc<'_>| {
                    let Request { from, to, .. } = rpc.request;
                    (rpc.kind, rpc.term, to) == (Kind::Vote, Some(state.term), state.server)
                        && state.vote == Some(from.into())
                };
                let is_open = |rpc: &&mut Rpc<'_>| rpc.arrived.is_some() && rpc.responded.is_none();
                let mut handled = rpcs.iter_mut().rev().filter(is_open);
                if let Some(rpc) = handled.find(is_chosen) {
                    rpc.vote.get_or_insert(at);
                }
            }
            Line::Progress { rpc, step } => {
                if let Some(nth) = by_number.get(rpc) {
                    rpcs[*nth].record(step, at);
                }
            }
            _ => {}
        }
    }
    rpcs
}

impl StateRef<'_, '_> {
    pub(super) const fn name(self) -> Name {
        Name(self.state.server)
    }

    /// Returns the term of an entry, or `None` if it is not in the log.
    pub(super) fn term_at(self, index: u64) -> Option<u64> {
        self.state.log.reported_term(index)
    }

    /// Returns the term and index of the last entry, which voters use to compare logs (section
    /// 5.4.1 of the paper). Returns `None` if that entry has been compacted.
    pub(super) fn log_end(self) -> Option<(u64, u64)> {
        match self.state.last? {
            0 => Some((0, 0)),
            last => Some((self.term_at(last)?, last)),
        }
    }
}
