//! Collects the client history and checks it with `linearizability`.

use std::collections::{BTreeMap, BTreeSet};

use linearizability::{Action, Budget, History, Operation, Verdict, check};
use trace::{Answer, Ask, Call, Line, StateLine, Text};

use super::answers;
use super::cluster::SERVERS_MAX;
use super::outcome::BrokenRule;
use super::request::{ClientRequest, Instant, Outcome};

/// Limits on the number and total size of checked requests. Later requests are ignored.
const REQUESTS_MAX: usize = 50_000;
const BYTES_MAX: usize = 32 << 20;
/// Keeps a check under one second, even in a browser. Most checks need about 1% of these steps.
const BUDGET: Budget = Budget {
    steps: 10_000_000,
    remembered: 1 << 17,
};

/// The requests of all clients of a test.
#[derive(Debug, Default)]
pub(super) struct Requests {
    /// Sorted by request ID.
    all: Vec<ClientRequest>,
    lines: u64,
    bytes: usize,
    /// Whether a limit was reached, so that later requests are ignored.
    is_full: bool,
    /// Whether the last linearizability check ended without a verdict.
    is_undecided: bool,
    /// Keys with a value that the trace does not include.
    unknown: BTreeSet<Box<[u8]>>,
    /// The incarnation of each server that has started but not yet reported a state.
    starting: BTreeMap<u32, u64>,
    size: usize,
    /// Servers that have started empty since the last time a server started with state.
    blank: BTreeSet<u32>,
}

impl Requests {
    /// Processes an event at time `us`, in microseconds.
    pub(super) fn take(&mut self, us: u64, line: &Line<'_>) {
        self.lines += 1;
        let now = Instant {
            line: self.lines,
            us,
        };
        match line {
            Line::Ask(ask) => self.ask(now, ask),
            Line::Answer(answer) => self.answer(now, answer),
            Line::Start {
                server,
                incarnation,
                size,
                ..
            } if is_checked(*server) => {
                self.starting.insert(*server, *incarnation);
                self.size = usize::try_from(*size).unwrap_or(usize::MAX);
            }
            Line::State(state) => self.state(state),
            _ => {}
        }
    }

    /// Drops completed requests if all servers start empty, which indicates a new cluster. Pending
    /// requests are kept, because the same cluster may simply have had no state yet.
    fn state(&mut self, state: &StateLine<'_>) {
        if self.starting.get(&state.server) != Some(&state.incarnation) {
            return;
        }
        self.starting.remove(&state.server);
        if state.term > 0 || state.last > Some(0) {
            self.blank.clear();
            return;
        }
        self.blank.insert(state.server);
        if self.blank.len() >= self.size {
            self.blank.clear();
            self.all.retain(|request| request.answered.is_none());
        }
    }

    fn ask(&mut self, now: Instant, ask: &Ask<'_>) {
        let is_old = self.all.last().is_some_and(|last| last.ask >= ask.ask);
        if is_old || !self.has_room() {
            return;
        }
        let text = self.text(ask.key, ask.text);
        self.bytes += ask.key.len();
        self.all.push(ClientRequest {
            ask: ask.ask,
            client: ask.client,
            call: ask.call,
            key: ask.key.into(),
            text,
            version: ask.version,
            outcome: Outcome::Unknown,
            asked: now,
            answered: None,
            code: ask.causes.place(),
        });
    }

    fn answer(&mut self, now: Instant, answer: &Answer<'_>) {
        let nth = self.place(answer.ask).filter(|_| self.has_room());
        let Some(nth) = nth else {
            return;
        };
        let request = &mut self.all[nth];
        let has_versions = request.version.or(answer.version).is_some();
        request.outcome = match (request.call, answer.error) {
            (_, "OK") | (Call::Get, "ErrNoKey") => Outcome::Done,
            (_, "") if !has_versions => Outcome::Done,
            (Call::Put, "ErrVersion" | "ErrNoKey") if request.version.is_some() => Outcome::Refused,
            _ => Outcome::Unknown,
        };
        if request.outcome != Outcome::Unknown {
            request.answered = Some(now);
        }
        if request.call == Call::Get && answer.error == "ErrNoKey" {
            request.version = Some(0);
        } else if request.call == Call::Get {
            request.version = answer.version;
            let key = request.key.clone();
            self.all[nth].text = self.text(&key, answer.text);
        }
    }

    /// Whether more requests can be recorded. Once full, the history stays full, because later
    /// responses may depend on dropped requests.
    fn has_room(&mut self) -> bool {
        self.is_full |= self.all.len() >= REQUESTS_MAX || self.bytes > BYTES_MAX;
        !self.is_full
    }

    /// Returns the index of the request with ID `ask`.
    fn place(&self, ask: u64) -> Option<usize> {
        let found = self.all.binary_search_by_key(&ask, |request| request.ask);
        found.ok()
    }

    /// Reconstructs a value, which may share a prefix with that of an earlier request.
    fn text(&mut self, key: &[u8], text: Text<'_>) -> Vec<u8> {
        let whole = match text {
            Text::Absent => Some(Vec::new()),
            Text::Unknown => None,
            Text::Told { after, rest } => {
                let begin = after.map_or(Some(&[][..]), |(ask, length)| {
                    let text = &self.all[self.place(ask)?].text;
                    text.get(..usize::try_from(length).ok()?)
                });
                begin.map(|begin| [begin, rest].concat())
            }
        };
        if whole.is_none() {
            self.unknown.insert(key.into());
        }
        let whole = whole.unwrap_or_default();
        self.bytes += whole.len();
        whole
    }

    /// Whether the last [`Self::check_linearizability`] left some requests unchecked.
    pub(super) fn is_partial(&self) -> bool {
        self.is_full || self.is_undecided || !self.unknown.is_empty()
    }

    /// Returns the first linearizability violation, or `None` if there is none or the check is
    /// inconclusive.
    pub(super) fn check_linearizability(&mut self) -> Option<BrokenRule> {
        self.is_undecided = true;
        let judged = self.all.iter().filter(|request| {
            let is_read = !request.call.is_read() || request.outcome == Outcome::Done;
            is_read && !self.unknown.contains(&request.key)
        });
        let judged: Vec<&ClientRequest> = judged.collect();
        let has_versions = judged.iter().any(|request| request.version.is_some());
        let history = History::new(operations(&judged)).ok()?;
        // In labs without versions, reading a missing key returns an empty string.
        let report = check(&history.with_absent_as_empty(!has_versions), BUDGET);
        self.is_undecided = matches!(report.verdict, Verdict::Unknown { .. });
        let Verdict::NotLinearizable { key, blocked, .. } = report.verdict else {
            return None;
        };
        let wrong = judged[blocked];
        let others = judged
            .into_iter()
            .filter(|other| *other.key == *key && other.ask != wrong.ask);
        Some(answers::explain(wrong, &others.collect::<Vec<_>>()))
    }
}

fn is_checked(server: u32) -> bool {
    usize::try_from(server).is_ok_and(|id| id < SERVERS_MAX)
}

/// Encodes a value with its version. An unobserved value has empty text, which makes all puts that
/// could have written it equivalent.
fn versioned(version: u64, text: &[u8]) -> Vec<u8> {
    [&version.to_be_bytes(), text].concat()
}

fn operations(requests: &[&ClientRequest]) -> Vec<Operation> {
    // The value of each key at each version, where known.
    let mut texts: BTreeMap<(&[u8], u64), &[u8]> = BTreeMap::new();
    let done = requests.iter().filter(|one| one.outcome == Outcome::Done);
    for request in done.clone().filter(|one| one.call == Call::Put) {
        if let Some(version) = request.version {
            texts.insert((&request.key, version.saturating_add(1)), &request.text);
        }
    }
    for request in done.filter(|one| one.call == Call::Get) {
        if let Some(version) = request.version {
            texts.insert((&request.key, version), &request.text);
        }
    }
    let at = |key: &[u8], version: u64| {
        (version > 0).then(|| {
            let text = texts.get(&(key, version)).copied();
            versioned(version, text.unwrap_or_default())
        })
    };
    let action = |request: &ClientRequest| {
        let value = request.text.clone();
        match (request.call, request.version) {
            (Call::Get, None) | (Call::Scan, _) => Action::Get { value: Some(value) },
            (Call::Get, Some(0)) => Action::Get { value: None },
            (Call::Get, Some(version)) => Action::Get {
                value: Some(versioned(version, &value)),
            },
            (Call::Put, Some(version)) => {
                let next = version.saturating_add(1);
                let is_known = texts.contains_key(&(&*request.key, next));
                Action::CompareAndSet {
                    expected: at(&request.key, version),
                    value: versioned(next, if is_known { &value } else { &[] }),
                    ok: request.outcome == Outcome::Done,
                }
            }
            (Call::Put, None) => Action::Put { value },
            (Call::Append, _) => Action::Append { value },
            (Call::Delete, _) => Action::Delete,
        }
    };
    let operation = |(nth, request): (usize, &&ClientRequest)| Operation {
        // Line order fully determines precedence, so give each request its own client.
        client: nth as u64,
        key: request.key.to_vec(),
        action: action(request),
        invoked: request.asked.line,
        returned: request.answered.map(|answered| answered.line),
    };
    requests.iter().enumerate().map(operation).collect()
}
