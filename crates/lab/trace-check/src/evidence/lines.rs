//! Forward and backward searches in a trace.

use std::ops::Range;

use trace::{Applied, Disk, FieldNames, Line, Request, StateLine, Step, Timed};

use crate::rpc::{Position, Rpc};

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
            Some(Indexed { text, us, group, key })
        };
        Self(trace::lines(trace).filter_map(index).collect())
    }

    /// Returns the index one past the last line.
    pub(super) const fn end(&self) -> Position {
        self.0.len()
    }

    pub(super) fn time_us(&self, place: Position) -> u64 {
        self.0[place].us
    }

    /// Returns the range of lines with timestamp `us`.
    pub(super) fn range_at_time(&self, us: u64) -> Range<Position> {
        let first = self.0.partition_point(|line| line.us < us);
        first..self.0.partition_point(|line| line.us <= us)
    }

    pub(super) fn line(&self, place: Position) -> Option<Line<'a>> {
        Timed::parse(self.0.get(place)?.text).map(|timed| timed.line)
    }

    /// Returns the lines that match `key` and are in the same group as the line `near`.
    fn lines_with_key(
        &self,
        places: impl Iterator<Item = Position>,
        near: Position,
        key: Key,
    ) -> impl Iterator<Item = (Position, Line<'a>)> {
        let wanted = (self.0[near].group, Some(key));
        places
            .filter(move |place| (self.0[*place].group, self.0[*place].key) == wanted)
            .filter_map(|place| Some((place, self.line(place)?)))
    }

    fn line_before(&self, place: Position, key: Key) -> Option<Line<'a>> {
        let (_, line) = self.lines_with_key((0..place).rev(), place, key).next()?;
        Some(line)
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
    pub(super) fn acting_server(&self, place: Position) -> Option<u32> {
        match self.line(place)? {
            Line::State(StateLine { server, .. })
            | Line::Request(Request { from: server, .. })
            | Line::Start { server, .. }
            | Line::Crash { server, .. }
            | Line::Applied { server, .. }
            | Line::StaleMatch { server, .. }
            | Line::Timer { server, .. } => Some(server),
            Line::Store(store) | Line::PeerCreated(store) => Some(store.server),
            Line::Progress { rpc, step } => match step {
                Step::Delivered | Step::Responded => Some(self.find_request(place, rpc)?.1.to),
                Step::Returned(_) => Some(self.find_request(place, rpc)?.1.from),
                _ => None,
            },
            _ => None,
        }
    }

    /// Returns a server's latest state before `place`.
    pub(super) fn state_before(&self, place: Position, server: u32) -> Option<StateLine<'a>> {
        match self.line_before(place, Key::State(server))? {
            Line::State(state) => Some(state),
            _ => None,
        }
    }

    /// Returns a server's last persisted state before `place`. Returns `None` for TinyKV, which
    /// only reports persisted state when a store stops.
    pub(super) fn persisted_state_before(&self, place: Position, server: u32) -> Option<Disk> {
        match self.line_before(place, Key::Saved(server))? {
            Line::Saved { disk, .. } if self.0[place].group == 0 => Some(disk),
            _ => None,
        }
    }

    /// Returns the commands and snapshots delivered to a server's service in one incarnation.
    pub(super) fn applied_messages(
        &self,
        places: impl Iterator<Item = Position>,
        server: u32,
        wanted: u64,
    ) -> impl Iterator<Item = Applied> {
        places
            .filter(move |place| self.0[*place].key == Some(Key::Applied(server)))
            .map_while(move |place| match self.line(place)? {
                Line::Applied { incarnation, message, .. } if incarnation == wanted => {
                    Some(message)
                }
                _ => None,
            })
            .filter(|message| *message != Applied::Other)
    }

    /// Finds the request of RPC `id` before `place`, and returns it with its position.
    pub(super) fn find_request(&self, place: Position, id: u64) -> Option<(Position, Request<'a>)> {
        self.lines_with_key((0..place).rev(), place, Key::Rpc(id)).find_map(|(place, line)| {
            match line {
                Line::Request(request) => Some((place, request)),
                _ => None,
            }
        })
    }

    /// Finds the request of RPC `id` before `place`, and follows it until it completes.
    pub(super) fn find_rpc(&self, place: Position, id: u64) -> Option<Rpc<'a>> {
        let (sent, request) = self.find_request(place, id)?;
        let mut rpc = Rpc::new(request, sent);
        let mut later = self.lines_with_key(sent + 1..self.end(), place, Key::Rpc(id));
        while rpc.reply.is_none()
            && rpc.lost.is_none()
            && let Some((at, Line::Progress { step, .. })) = later.next()
        {
            rpc.record(&step, at);
        }
        Some(rpc)
    }

    /// Returns the first line in `places` in which the server acts, ignoring timer resets.
    fn find_first_action(
        &self,
        places: impl Iterator<Item = Position>,
        near: Position,
        server: u32,
    ) -> Option<(Position, Line<'a>)> {
        let group = self.0[near].group;
        places
            .take(MAX_SEARCH_LINES)
            .filter(|place| self.0[*place].group == group)
            .filter(|place| self.acting_server(*place) == Some(server))
            .filter_map(|place| Some((place, self.line(place)?)))
            .find(|(_, line)| !matches!(line, Line::Timer { .. }))
    }

    /// Returns the RPC that `server` responds to immediately after line `place`, if any.
    pub(super) fn rpc_answered_after(&self, place: Position, server: u32) -> Option<Rpc<'a>> {
        let (at, line) = self.find_first_action(place + 1..self.end(), place, server)?;
        match line {
            Line::Progress { rpc, .. } => {
                self.find_rpc(place, rpc).filter(|rpc| rpc.responded == Some(at))
            }
            _ => None,
        }
    }

    /// Finds the line at which a message reached the server immediately before `place`.
    pub(super) fn arrival_before(&self, place: Position, server: u32) -> Option<Position> {
        let (before, line) = self.find_first_action((0..place).rev(), place, server)?;
        let Line::Progress { step, .. } = line else {
            return None;
        };
        let is_arrival = matches!(step, Step::Delivered | Step::Returned(_));
        let is_near = self.time_us(place).saturating_sub(self.time_us(before)) < ARRIVAL_WINDOW_US;
        (is_arrival && is_near).then_some(before)
    }
}
