//! Forward and backward searches in a trace.

use std::ops::Range;

use trace::{Applied, Disk, FieldNames, Fields, Line, Request, StateLine, Step, Timed};

/// The index of a line in the trace.
pub(super) type LineIndex = usize;

/// Maximum number of lines to search for a server's previous or next action, which may be separated
/// from the current line by lines from other servers.
const MAX_SEARCH_LINES: usize = 64;
/// Maximum age in microseconds of a message that counts as having just arrived.
const ARRIVAL_WINDOW_US: u64 = 1_000;

/// The lines of a trace, excluding program output.
pub(super) struct Lines<'a>(Vec<Indexed<'a>>);

/// A raw line and its search keys. Parsed events would take several times as much memory.
struct Indexed<'a> {
    text: &'a [u8],
    us: u64,
    group: u32,
    key: Option<Key>,
}

/// The server or the request that a line is about.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Key {
    State(u32),
    Saved(u32),
    Applied(u32),
    Rpc(u64),
}

impl<'a> Lines<'a> {
    pub(super) fn new(trace: &'a [u8]) -> Self {
        let index = |text| {
            let Timed { us, group, line } = Timed::parse(text)?;
            let key = match line {
                Line::State(state) => Some(Key::State(state.server)),
                Line::Saved { server, .. } => Some(Key::Saved(server)),
                Line::Applied { server, .. } => Some(Key::Applied(server)),
                Line::Request(Request { rpc, .. }) | Line::Progress { rpc, .. } => {
                    Some(Key::Rpc(rpc))
                }
                _ => None,
            };
            Some(Indexed {
                text,
                us,
                group,
                key,
            })
        };
        Self(trace::lines(trace).filter_map(index).collect())
    }

    /// Returns the index one past the last line.
    pub(super) const fn end(&self) -> LineIndex {
        self.0.len()
    }

    pub(super) fn time_us(&self, place: LineIndex) -> u64 {
        self.0[place].us
    }

    /// Returns the range of lines with timestamp `us`.
    pub(super) fn range_at_time(&self, us: u64) -> Range<LineIndex> {
        let first = self.0.partition_point(|line| line.us < us);
        first..self.0.partition_point(|line| line.us <= us)
    }

    pub(super) fn line(&self, place: LineIndex) -> Option<Line<'a>> {
        Timed::parse(self.0.get(place)?.text).map(|timed| timed.line)
    }

    /// Returns the lines that match `key` and are in the same group as the line `near`.
    fn lines_with_key(
        &self,
        places: impl Iterator<Item = LineIndex>,
        near: LineIndex,
        key: Key,
    ) -> impl Iterator<Item = (LineIndex, Line<'a>)> {
        let wanted = (self.0[near].group, Some(key));
        let places =
            places.filter(move |place| (self.0[*place].group, self.0[*place].key) == wanted);
        places.filter_map(|place| Some((place, self.line(place)?)))
    }

    /// Returns the student's field names, which raftkit reports when the first server starts.
    pub(super) fn field_names(&self) -> FieldNames {
        let names = (0..MAX_SEARCH_LINES).find_map(|place| match self.line(place)? {
            Line::Kit(names) => Some(names),
            _ => None,
        });
        names.unwrap_or_default()
    }

    /// Returns the server that performs the action at line `place`: the sender of an outgoing
    /// message, or the receiver of an incoming one.
    pub(super) fn acting_server(&self, place: LineIndex) -> Option<u32> {
        match self.line(place)? {
            Line::State(StateLine { server, .. })
            | Line::Request(Request { from: server, .. })
            | Line::Start { server, .. }
            | Line::Crash { server, .. }
            | Line::Applied { server, .. }
            | Line::StaleMatch { server, .. }
            | Line::Timer { server, .. } => Some(server),
            Line::Store(store) => Some(store.server),
            Line::Progress { rpc, step } => match step {
                Step::Delivered | Step::Responded => Some(self.find_request(place, rpc)?.1.to),
                Step::Returned(_) => Some(self.find_request(place, rpc)?.1.from),
                _ => None,
            },
            _ => None,
        }
    }

    /// Returns a server's latest state before `place`.
    pub(super) fn state_before(&self, place: LineIndex, server: u32) -> Option<StateLine<'a>> {
        match self
            .lines_with_key((0..place).rev(), place, Key::State(server))
            .next()?
        {
            (_, Line::State(state)) => Some(state),
            _ => None,
        }
    }

    /// Returns a server's last persisted state before `place`. Returns `None` for TinyKV, which
    /// only reports persisted state when a store stops.
    pub(super) fn persisted_state_before(&self, place: LineIndex, server: u32) -> Option<Disk> {
        match self
            .lines_with_key((0..place).rev(), place, Key::Saved(server))
            .next()?
        {
            (_, Line::Saved { disk, .. }) if self.0[place].group == 0 => Some(disk),
            _ => None,
        }
    }

    /// Returns the commands and snapshots delivered to a server's service in one incarnation.
    pub(super) fn applied_messages(
        &self,
        places: impl Iterator<Item = LineIndex>,
        server: u32,
        wanted: u64,
    ) -> impl Iterator<Item = Applied> {
        let places = places.filter(move |place| self.0[*place].key == Some(Key::Applied(server)));
        let messages = places.map_while(move |place| match self.line(place)? {
            Line::Applied {
                incarnation,
                message,
                ..
            } if incarnation == wanted => Some(message),
            _ => None,
        });
        messages.filter(|message| *message != Applied::Other)
    }

    /// Finds request `rpc` before `place` and returns it with its send time.
    pub(super) fn find_request(&self, place: LineIndex, rpc: u64) -> Option<(u64, Request<'a>)> {
        let mut lines = self.lines_with_key((0..place).rev(), place, Key::Rpc(rpc));
        lines.find_map(|(place, line)| match line {
            Line::Request(request) => Some((self.time_us(place), request)),
            _ => None,
        })
    }

    /// Returns the delivery and response events of request `rpc` among the lines `places`.
    fn rpc_progress_events(
        &self,
        places: impl Iterator<Item = LineIndex>,
        near: LineIndex,
        rpc: u64,
    ) -> impl Iterator<Item = (LineIndex, Step<'a>)> {
        let lines = self.lines_with_key(places, near, Key::Rpc(rpc));
        lines.map_while(|(place, line)| match line {
            Line::Progress { step, .. } => Some((place, step)),
            _ => None,
        })
    }

    /// Finds the line at which a request arrived, at or before `place`.
    pub(super) fn find_arrival(&self, place: LineIndex, rpc: u64) -> Option<LineIndex> {
        let mut steps = self.rpc_progress_events((0..=place).rev(), place, rpc);
        Some(steps.find(|(_, step)| matches!(step, Step::Delivered))?.0)
    }

    /// Finds the line at which a request was answered, at or before `place`.
    pub(super) fn find_response_sent(&self, place: LineIndex, rpc: u64) -> Option<LineIndex> {
        let mut steps = self.rpc_progress_events((0..=place).rev(), place, rpc);
        Some(steps.find(|(_, step)| matches!(step, Step::Responded))?.0)
    }

    /// Finds the response to a request at or after `place`. Returns `None` if it was lost.
    pub(super) fn find_reply(&self, place: LineIndex, rpc: u64) -> Option<Fields<'a>> {
        let mut steps = self.rpc_progress_events(place..self.end(), place, rpc);
        steps.find_map(|(_, step)| match step {
            Step::Returned(reply) => Some(Some(reply)),
            Step::Lost => Some(None),
            _ => None,
        })?
    }

    /// Whether a line at or after `place` shows that the receiver responded to `rpc` before
    /// persisting its state.
    pub(super) fn has_unpersisted_response(&self, place: LineIndex, rpc: u64) -> bool {
        let steps = self.rpc_progress_events(place..self.end(), place, rpc);
        let mut open =
            steps.take_while(|(_, step)| !matches!(step, Step::Returned(_) | Step::Lost));
        open.any(|(_, step)| matches!(step, Step::Unsaved))
    }

    /// Returns the first line in `places` in which the server acts, ignoring timer resets.
    fn find_first_action(
        &self,
        places: impl Iterator<Item = LineIndex>,
        near: LineIndex,
        server: u32,
    ) -> Option<(LineIndex, Line<'a>)> {
        let group = self.0[near].group;
        let places = places
            .take(MAX_SEARCH_LINES)
            .filter(|place| self.0[*place].group == group);
        let own = places.filter(|place| self.acting_server(*place) == Some(server));
        let mut own = own.filter_map(|place| Some((place, self.line(place)?)));
        own.find(|(_, line)| !matches!(line, Line::Timer { .. }))
    }

    /// Returns the ID of the RPC that `server` responds to immediately after line `place`, if any.
    pub(super) fn rpc_answered_after(&self, place: LineIndex, server: u32) -> Option<u64> {
        match self.find_first_action(place + 1..self.end(), place, server)? {
            (
                _,
                Line::Progress {
                    rpc,
                    step: Step::Responded,
                },
            ) => Some(rpc),
            _ => None,
        }
    }

    /// Finds the line at which a message reached the server immediately before `place`.
    pub(super) fn arrival_before(&self, place: LineIndex, server: u32) -> Option<LineIndex> {
        let (before, line) = self.find_first_action((0..place).rev(), place, server)?;
        let is_arrival = matches!(
            line,
            Line::Progress {
                step: Step::Delivered | Step::Returned(_),
                ..
            }
        );
        let is_near = self.time_us(place).saturating_sub(self.time_us(before)) < ARRIVAL_WINDOW_US;
        (is_arrival && is_near).then_some(before)
    }
}
