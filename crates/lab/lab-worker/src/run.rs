//! An indexed trace that supports seeking to any moment.

use lab::StoreHistory;
use trace::{
    Kind, Line, Request, STORES_MAX, Step, Timed, VoteEncoding, lines_with_ends, store_of,
};
use types::{
    frame::LossReason,
    sorted::{SortedMap, SortedSet},
    time::VirtualTime,
};

use crate::{message::safe, world::World};

/// Number of lines between state checkpoints, which keep seeks fast.
const CHECKPOINT_INTERVAL: usize = 512;

/// A position in a run: the number of trace lines before it.
pub(crate) type Place = usize;

/// The byte range and time of a trace line.
#[derive(Debug, Clone, Copy)]
struct LineAt {
    begin: usize,
    end: usize,
    us: u64,
    /// Whether the line can change a server or a link. If not, seeking does not parse it again.
    is_heeded: bool,
}

/// The lifecycle of one request or reply.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) struct MessageRecord {
    /// The line of the request.
    pub(crate) request: Place,
    /// The kind of the request, and its term if known.
    pub(crate) asks: (Kind, Option<u64>),
    pub(crate) is_answer: bool,
    pub(crate) from: u32,
    pub(crate) to: u32,
    /// The line that sends it, and its time in microseconds.
    pub(crate) sent: (Place, u64),
    /// The expected latency in microseconds. Known only in interactive runs.
    pub(crate) takes_us: Option<u64>,
    /// The most recent hold: its start time in microseconds and its range of lines.
    pub(crate) held: Option<(u64, Place, Place)>,
    /// The line and time at which it arrives or is lost, or `None` if the run ended first.
    pub(crate) end: Option<(Place, u64)>,
    /// Why the message was lost, if it was.
    pub(crate) loss: Option<LossReason>,
}

/// A run of a student's servers. It can grow.
#[derive(Debug, Default)]
pub(crate) struct TraceRun {
    text: Vec<u8>,
    lines: Vec<LineAt>,
    pub(crate) ways: Vec<MessageRecord>,
    /// Message arrivals and losses, in order: the line and the index into `ways`.
    pub(crate) ends: Vec<(Place, usize)>,
    reader: Reader,
    /// The state before each [`CHECKPOINT_INTERVAL`]th line.
    kept: Vec<World>,
    /// The state after the last line.
    newest: World,
    /// The positions at which a server's state on the timeline changes.
    pub(crate) changes: Vec<Place>,
    /// The log index to focus on, or 0 for none. Frames include the entries around it.
    pub(crate) entry: u64,
    /// Store status and user operations of a TinyKV run.
    pub(crate) history: StoreHistory,
}

impl TraceRun {
    /// Appends whole lines. Those that are not trace events are kept, but not indexed.
    pub(crate) fn extend(&mut self, text: Vec<u8>) {
        let first = self.lines.len();
        self.reader.first = first;
        let mut begin = self.text.len();
        for part in lines_with_ends(&text) {
            let end = begin + part.len();
            let line = part.strip_suffix(b"\n").unwrap_or(part);
            match Timed::read(line) {
                Some(timed) if timed.line.is_auxiliary() => self.history.take(&timed),
                Some(timed) => {
                    self.reader.take(&timed, self.lines.len(), &mut self.ways);
                    let us = self.reader.us;
                    let is_heeded = World::affects_state(&timed.line);
                    self.lines.push(LineAt {
                        begin,
                        end,
                        us,
                        is_heeded,
                    });
                }
                None => {}
            }
            begin = end;
        }
        match self.text.is_empty() {
            true => self.text = text,
            false => self.text.extend(text),
        }
        self.reader.ends.sort_unstable();
        self.ends.append(&mut self.reader.ends);
        let mut world = std::mem::take(&mut self.newest);
        let mut before: Vec<_> = world.roles().collect();
        for place in first..self.lines.len() {
            if place.is_multiple_of(CHECKPOINT_INTERVAL) {
                self.kept.push(world.clone());
            }
            self.apply_line(place, &mut world);
            if !world.roles().eq(before.iter().copied()) {
                before = world.roles().collect();
                self.changes.push(place + 1);
            }
        }
        self.newest = world;
    }

    /// The numbers of all servers, or of all stores of a TinyKV.
    pub(crate) fn stores(&self) -> &SortedSet<u32> {
        &self.reader.stores
    }

    /// All lines, including what the program printed.
    pub(crate) fn text(&self) -> &[u8] {
        &self.text
    }

    /// The last moment.
    pub(crate) fn end(&self) -> Place {
        self.lines.len()
    }

    /// The time of the last line before `place`, in microseconds.
    pub(crate) fn us(&self, place: Place) -> u64 {
        let last = place.checked_sub(1).and_then(|last| self.lines.get(last));
        last.map_or(0, |line| line.us)
    }

    /// The position after all events up to and including time `at`.
    pub(crate) fn after(&self, at: VirtualTime) -> Place {
        self.lines.partition_point(|line| line.us <= at.get())
    }

    /// Parses the line at `place`.
    pub(crate) fn line(&self, place: Place) -> Option<Line<'_>> {
        self.timed(place).map(|timed| timed.line)
    }

    /// The Raft group that a line belongs to.
    pub(crate) fn group(&self, place: Place) -> u32 {
        self.timed(place).map_or(0, |timed| timed.group)
    }

    fn timed(&self, place: Place) -> Option<Timed<'_>> {
        let at = self.lines.get(place)?;
        Timed::read(self.text[at.begin..at.end].trim_ascii_end())
    }

    /// The request that a message belongs to.
    pub(crate) fn request(&self, way: &MessageRecord) -> Option<Request<'_>> {
        match self.line(way.request)? {
            Line::Request(request) => Some(request),
            _ => None,
        }
    }

    /// The state of all servers at a moment.
    pub(crate) fn world(&self, place: Place) -> World {
        let place = place.min(self.end());
        let kept = (place / CHECKPOINT_INTERVAL).min(self.kept.len().saturating_sub(1));
        let mut world = self.kept.get(kept).cloned().unwrap_or_default();
        for line in kept * CHECKPOINT_INTERVAL..place {
            self.apply_line(line, &mut world);
        }
        world
    }

    /// Applies one line to `world`.
    pub(crate) fn apply_line(&self, place: Place, world: &mut World) {
        let is_heeded = self.lines.get(place).is_some_and(|line| line.is_heeded);
        match is_heeded.then(|| self.timed(place)).flatten() {
            Some(Timed {
                group,
                line: Line::Progress { step, .. },
                ..
            }) => {
                for way in self.ways_at(place) {
                    world.progress(group, &self.ways[way], &step);
                }
            }
            Some(Timed { group, line, .. }) => {
                if let (0, Line::Crash { server, .. }) = (group, &line) {
                    // The trace has no further events for the calls of a crashed server.
                    let is_of_other = |way: &usize| self.ways[*way].caller() != *server;
                    world.flying.retain(is_of_other);
                }
                world.take(group, &line, self.reader.vote_encoding);
            }
            None => {}
        }
        if let Ok(arrived) = self.ends.binary_search_by_key(&place, |(place, _)| *place) {
            world.flying.remove(&self.ends[arrived].1);
        }
        let sent = self.ways.binary_search_by_key(&place, |way| way.sent.0);
        world
            .flying
            .extend(sent.ok().filter(|way| !self.ways[*way].is_lost_at_once()));
    }

    /// The messages that end or are sent at this line.
    fn ways_at(&self, place: Place) -> impl Iterator<Item = usize> {
        let ended = self.ends.binary_search_by_key(&place, |(place, _)| *place);
        let sent = self.ways.binary_search_by_key(&place, |way| way.sent.0);
        let ended = ended.ok().map(|at| self.ends[at].1);
        ended.into_iter().chain(sent.ok())
    }
}

impl MessageRecord {
    /// Applies a latency or hold update to an in-flight message.
    fn travel(&mut self, step: &Step<'_>, (place, now): (Place, u64)) {
        match *step {
            Step::Takes(us) => self.takes_us = Some(safe(us)),
            Step::Later(us) => self.takes_us = Some(safe(self.takes_us.unwrap_or(0) + safe(us))),
            Step::Held(true) => self.held = Some((now, place, Place::MAX)),
            Step::Held(false) => self.held = self.held.map(|(since, from, _)| (since, from, place)),
            _ => {}
        }
    }

    /// When the user's hold began, in microseconds, or `None` if the message is not held at `at`.
    pub(crate) fn held_since(&self, at: Place) -> Option<u64> {
        let (since, from, to) = self.held?;
        (from < at && at <= to).then_some(since)
    }

    /// The server that waits for the answer.
    const fn caller(&self) -> u32 {
        if self.is_answer { self.to } else { self.from }
    }

    /// Whether the message was dropped when sent, because its link was cut.
    fn is_lost_at_once(&self) -> bool {
        self.end == Some(self.sent)
    }
}

/// Indexes the trace in a single pass.
#[derive(Debug, Default)]
struct Reader {
    /// The first line of the current batch. Results for earlier lines are final.
    first: Place,
    /// Message arrivals and losses in this batch: the line and the message index.
    ends: Vec<(Place, usize)>,
    /// The latest message of each request: its index into `ways`, and whether its link was cut when
    /// it was sent.
    open: SortedMap<u64, (usize, bool)>,
    vote_encoding: VoteEncoding,
    stores: SortedSet<u32>,
    us: u64,
    blocked: SortedSet<(u32, u32)>,
    down: SortedSet<u32>,
    /// The newest term and vote of each server.
    votes: SortedMap<u32, (u64, i64)>,
}

impl Reader {
    fn take(&mut self, timed: &Timed<'_>, place: Place, ways: &mut Vec<MessageRecord>) {
        // Keep time monotonic, even for a malformed file.
        self.us = self.us.max(safe(timed.us));
        let here = (place, self.us);
        match &timed.line {
            Line::Start { server, size, .. } => {
                self.stores.insert(store_of(*server));
                if timed.group == 0 {
                    // All servers of a lab start together.
                    self.stores.extend(0..(*size).min(STORES_MAX));
                }
                self.down.remove(server);
            }
            Line::Crash { server, .. } => {
                self.down.insert(*server);
            }
            Line::Link {
                from, to, is_up, ..
            } => {
                if *is_up {
                    self.blocked.remove(&(*from, *to));
                } else {
                    self.blocked.insert((*from, *to));
                }
            }
            Line::State(state) => {
                if let Some(vote) = state.vote {
                    self.votes.insert(state.server, (state.term, vote));
                }
            }
            Line::Request(request) => {
                let asks = (Kind::of(request.call), request.fields.term());
                if let Some((term, vote)) = self.votes.get(&request.from)
                    && asks == (Kind::Vote, Some(*term))
                {
                    self.vote_encoding.learn(request.from, *vote);
                }
                let way = MessageRecord {
                    request: here.0,
                    asks,
                    is_answer: false,
                    from: request.from,
                    to: request.to,
                    sent: here,
                    takes_us: None,
                    held: None,
                    end: None,
                    loss: None,
                };
                self.send(request.rpc, way, ways);
            }
            // A delivered TinyKV message is not lost. It just gets no reply.
            Line::Progress {
                rpc,
                step: Step::Lost,
            } if timed.group > 0 && self.has_arrived(*rpc, ways) => {}
            Line::Progress { rpc, step } => self.progress(*rpc, step, here, ways),
            _ => {}
        }
    }

    fn has_arrived(&self, rpc: u64, ways: &[MessageRecord]) -> bool {
        let newest = self.open.get(&rpc);
        newest.is_some_and(|(way, _)| ways[*way].end.is_some())
    }

    fn progress(
        &mut self,
        rpc: u64,
        step: &Step<'_>,
        here: (Place, u64),
        ways: &mut Vec<MessageRecord>,
    ) {
        let Some((at, is_cut)) = self.open.get(&rpc).copied() else {
            return;
        };
        let way = ways[at];
        let (end, loss) = match step {
            Step::There | Step::Back(_) => (here, None),
            Step::Unsaved | Step::Takes(_) | Step::Later(_) | Step::Held(_) => {
                ways[at].travel(step, here);
                return;
            }
            Step::Answered => {
                let answer = MessageRecord {
                    is_answer: true,
                    from: way.to,
                    to: way.from,
                    sent: here,
                    takes_us: None,
                    held: None,
                    end: None,
                    ..way
                };
                self.send(rpc, answer, ways);
                return;
            }
            Step::Lost => {
                let is_down = self.down.contains(&way.to);
                let is_cut_now = self.blocked.contains(&(way.from, way.to));
                let loss = match (is_cut || is_cut_now, is_down) {
                    (true, _) => LossReason::Cut,
                    (false, true) => LossReason::Down,
                    (false, false) => LossReason::Chance,
                };
                // The caller sees the failure later, but the message was never sent. If an earlier
                // batch already showed it in flight, it is lost now instead.
                let never_left = (is_cut || is_down) && way.sent.0 >= self.first;
                (if never_left { way.sent } else { here }, Some(loss))
            }
        };
        (ways[at].end, ways[at].loss) = (Some(end), loss);
        self.ends.push((end.0, at));
    }

    fn send(&mut self, rpc: u64, way: MessageRecord, ways: &mut Vec<MessageRecord>) {
        let is_cut = self.blocked.contains(&(way.from, way.to));
        self.open.insert(rpc, (ways.len(), is_cut));
        ways.push(way);
    }
}
