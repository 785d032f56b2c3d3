//! An indexed trace that supports seeking to any point in time.

use std::collections::{BTreeMap, BTreeSet};

use frames::LossReason;
use lab::StoreHistory;
use trace::{
    Kind, Line, MAX_STORES, Request, Step, Timed, VoteEncoding, lines_inclusive, store_of,
};
use types::time::VirtualTime;

use crate::{message::clamp_for_js, world::World};

/// Number of lines between state checkpoints, which keep seeks fast.
const CHECKPOINT_INTERVAL: usize = 512;

/// A position in a run: the number of trace lines before it.
pub(crate) type Place = usize;

/// The byte range and time of a trace line.
#[derive(Debug, Clone, Copy)]
struct LineAt {
    start: usize,
    end: usize,
    us: u64,
    /// Whether the line can change the state of a server or a network link. Seeking skips parsing
    /// the lines that cannot.
    affects_state: bool,
}

/// The position of a trace line, and its time in microseconds.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) struct Stamp {
    pub(crate) place: Place,
    pub(crate) us: u64,
}

/// A period in which the user has paused a message.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) struct Hold {
    start: Stamp,
    /// `Place::MAX` until the user releases the message.
    end: Place,
}

/// The lifecycle of one request or reply.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) struct MessageRecord {
    /// The position of the trace line that contains the request.
    pub(crate) request: Place,
    /// The kind of the request, and its term if known.
    pub(crate) request_info: (Kind, Option<u64>),
    pub(crate) is_response: bool,
    pub(crate) from: u32,
    pub(crate) to: u32,
    /// The line that sends the message.
    pub(crate) sent: Stamp,
    /// The expected latency in microseconds. Known only in interactive runs.
    pub(crate) latency_us: Option<u64>,
    /// The most recent period in which the user paused this message.
    pub(crate) held: Option<Hold>,
    /// The line at which the message arrives or is lost, or `None` if the run ended first.
    pub(crate) end: Option<Stamp>,
    /// Why the message was lost, if it was.
    pub(crate) loss: Option<LossReason>,
}

/// The indexed trace of one run. An interactive session keeps appending lines to it.
#[derive(Debug, Default)]
pub(crate) struct TraceRun {
    text: Vec<u8>,
    lines: Vec<LineAt>,
    pub(crate) records: Vec<MessageRecord>,
    /// Message arrivals and losses in trace order, as `(trace position, index into records)`.
    pub(crate) ends: Vec<(Place, usize)>,
    indexer: Indexer,
    /// Snapshots of the cluster state, taken every [`CHECKPOINT_INTERVAL`] lines.
    checkpoints: Vec<World>,
    /// The state after the last line.
    latest: World,
    /// The trace positions at which a server's role or status, as shown on the timeline, changes.
    pub(crate) changes: Vec<Place>,
    /// The log index to focus on, or 0 for none. Frames include the entries around it.
    pub(crate) entry: u64,
    /// Store status and user operations of a TinyKV run.
    pub(crate) history: StoreHistory,
}

impl TraceRun {
    /// Appends `text`, which must consist of complete lines. Lines that are not trace events are
    /// stored but not indexed.
    pub(crate) fn extend(&mut self, text: Vec<u8>) {
        let first = self.lines.len();
        self.indexer.first = first;
        let mut start = self.text.len();
        for part in lines_inclusive(&text) {
            let end = start + part.len();
            let line = part.strip_suffix(b"\n").unwrap_or(part);
            match Timed::parse(line) {
                Some(timed) if timed.line.is_auxiliary() => self.history.apply(&timed),
                Some(timed) => {
                    self.indexer.index_line(&timed, self.lines.len(), &mut self.records);
                    let us = self.indexer.us;
                    let affects_state = World::affects_state(&timed.line);
                    self.lines.push(LineAt { start, end, us, affects_state });
                }
                None => {}
            }
            start = end;
        }
        if self.text.is_empty() {
            self.text = text;
        } else {
            self.text.extend(text);
        }
        self.indexer.ends.sort_unstable();
        self.ends.append(&mut self.indexer.ends);
        self.replay_from(first);
    }

    /// Applies the lines from `first` onward to the latest state, and records the checkpoints and
    /// status changes on the way.
    fn replay_from(&mut self, first: Place) {
        let mut world = std::mem::take(&mut self.latest);
        let mut before: Vec<_> = world.server_statuses().collect();
        for place in first..self.lines.len() {
            if place.is_multiple_of(CHECKPOINT_INTERVAL) {
                self.checkpoints.push(world.clone());
            }
            self.apply_line(place, &mut world);
            if !world.server_statuses().eq(before.iter().copied()) {
                before = world.server_statuses().collect();
                self.changes.push(place + 1);
            }
        }
        self.latest = world;
    }

    /// The IDs of all servers, or of all stores in a TinyKV run.
    pub(crate) fn stores(&self) -> &BTreeSet<u32> {
        &self.indexer.stores
    }

    /// Returns the raw trace, including the program's own output.
    pub(crate) fn text(&self) -> &[u8] {
        &self.text
    }

    /// Returns the trace position after the last line, which equals the number of lines.
    pub(crate) fn end_position(&self) -> Place {
        self.lines.len()
    }

    /// The time of the last line before `place`, in microseconds.
    pub(crate) fn time_us_at(&self, place: Place) -> u64 {
        place.checked_sub(1).and_then(|last| self.lines.get(last)).map_or(0, |line| line.us)
    }

    /// The position after all events up to and including time `at`.
    pub(crate) fn position_after_time(&self, at: VirtualTime) -> Place {
        self.lines.partition_point(|line| line.us <= at.get())
    }

    /// Parses the trace line at position `place`.
    pub(crate) fn line_at(&self, place: Place) -> Option<Line<'_>> {
        self.timed_line(place).map(|timed| timed.line)
    }

    /// Returns the ID of the Raft group that the trace line at `place` belongs to.
    pub(crate) fn group_of_line(&self, place: Place) -> u32 {
        self.timed_line(place).map_or(0, |timed| timed.group)
    }

    fn timed_line(&self, place: Place) -> Option<Timed<'_>> {
        let at = self.lines.get(place)?;
        Timed::parse(self.text[at.start..at.end].trim_ascii_end())
    }

    /// Returns the RPC request for `record`, which is either that request or its reply.
    pub(crate) fn request_of(&self, record: &MessageRecord) -> Option<Request<'_>> {
        match self.line_at(record.request)? {
            Line::Request(request) => Some(request),
            _ => None,
        }
    }

    /// Returns the state of all servers at `place`.
    pub(crate) fn world_at(&self, place: Place) -> World {
        let place = place.min(self.end_position());
        let nth = (place / CHECKPOINT_INTERVAL).min(self.checkpoints.len().saturating_sub(1));
        let mut world = self.checkpoints.get(nth).cloned().unwrap_or_default();
        for line in nth * CHECKPOINT_INTERVAL..place {
            self.apply_line(line, &mut world);
        }
        world
    }

    /// Applies one line to `world`.
    pub(crate) fn apply_line(&self, place: Place, world: &mut World) {
        let ended = self.record_ended_at(place);
        let sent = self.record_sent_at(place);
        let affects_state = self.lines.get(place).is_some_and(|line| line.affects_state);
        let timed = if affects_state { self.timed_line(place) } else { None };
        match timed {
            Some(Timed { group, line: Line::Progress { step, .. }, .. }) => {
                for record in ended.into_iter().chain(sent) {
                    world.apply_rpc_step(group, &self.records[record], &step);
                }
            }
            Some(Timed { group, line, .. }) => {
                if let (0, Line::Crash { server, .. }) = (group, &line) {
                    // The trace never reports how a crashed server's pending RPCs end, so drop
                    // their in-flight messages now.
                    world.in_flight.retain(|record| self.records[*record].caller() != *server);
                }
                world.apply_event(group, &line, self.indexer.vote_encoding);
            }
            None => {}
        }
        if let Some(ended) = ended {
            world.in_flight.remove(&ended);
        }
        if let Some(sent) = sent
            && !self.records[sent].is_lost_on_send()
        {
            world.in_flight.insert(sent);
        }
    }

    /// Returns the index into `records` of the message that is sent at the trace line `place`.
    pub(crate) fn record_sent_at(&self, place: Place) -> Option<usize> {
        self.records.binary_search_by_key(&place, |record| record.sent.place).ok()
    }

    /// Returns the index into `records` of the message that is delivered or lost at the trace line
    /// `place`.
    fn record_ended_at(&self, place: Place) -> Option<usize> {
        self.ends.binary_search_by_key(&place, |(place, _)| *place).ok().map(|at| self.ends[at].1)
    }
}

impl MessageRecord {
    /// Applies a latency or hold update to an in-flight message.
    fn update_delivery(&mut self, step: &Step<'_>, here: Stamp) {
        match *step {
            Step::Latency(us) => self.latency_us = Some(clamp_for_js(us)),
            Step::Delayed(us) => {
                self.latency_us =
                    Some(clamp_for_js(self.latency_us.unwrap_or(0) + clamp_for_js(us)));
            }
            Step::Held(true) => self.held = Some(Hold { start: here, end: Place::MAX }),
            Step::Held(false) => self.held = self.held.map(|hold| Hold { end: here.place, ..hold }),
            _ => {}
        }
    }

    /// Returns the time at which the user paused this message, in microseconds, or `None` if it is
    /// not paused at trace position `at`.
    pub(crate) fn held_since(&self, at: Place) -> Option<u64> {
        let Hold { start, end } = self.held?;
        (start.place < at && at <= end).then_some(start.us)
    }

    /// The server that made the RPC that this message belongs to.
    const fn caller(&self) -> u32 {
        if self.is_response { self.to } else { self.from }
    }

    /// Whether the message was dropped when sent, because its link was cut.
    fn is_lost_on_send(&self) -> bool {
        self.end == Some(self.sent)
    }
}

/// Indexes the trace in a single pass.
#[derive(Debug, Default)]
struct Indexer {
    /// The position of the first line in the batch being indexed. The results for earlier lines no
    /// longer change.
    first: Place,
    /// Message arrivals and losses in this batch: the line and the message index.
    ends: Vec<(Place, usize)>,
    /// Maps each RPC ID to its latest message, as
    /// `(index into records, link was cut at send time)`.
    open: BTreeMap<u64, (usize, bool)>,
    vote_encoding: VoteEncoding,
    stores: BTreeSet<u32>,
    us: u64,
    blocked: BTreeSet<(u32, u32)>,
    down: BTreeSet<u32>,
    /// The newest term and vote of each server.
    votes: BTreeMap<u32, (u64, i64)>,
}

impl Indexer {
    fn index_line(&mut self, timed: &Timed<'_>, place: Place, records: &mut Vec<MessageRecord>) {
        // Keep time monotonic, even for a malformed file.
        self.us = self.us.max(clamp_for_js(timed.us));
        let here = Stamp { place, us: self.us };
        match &timed.line {
            Line::Start { server, size, .. } => {
                self.stores.insert(store_of(*server));
                if timed.group == 0 {
                    // In a 6.824 lab, all servers start together, so register them all.
                    self.stores.extend(0..(*size).min(MAX_STORES));
                }
                self.down.remove(server);
            }
            Line::Crash { server, .. } => {
                self.down.insert(*server);
            }
            Line::Link { from, to, is_up, .. } => {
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
                let request_info = (Kind::from_method(request.call), request.fields.term());
                if let Some((term, vote)) = self.votes.get(&request.from)
                    && request_info == (Kind::Vote, Some(*term))
                {
                    self.vote_encoding.record_self_vote(request.from, *vote);
                }
                let record = MessageRecord {
                    request: place,
                    request_info,
                    is_response: false,
                    from: request.from,
                    to: request.to,
                    sent: here,
                    latency_us: None,
                    held: None,
                    end: None,
                    loss: None,
                };
                self.record_send(request.rpc, record, records);
            }
            // TinyKV messages have no reply that could get lost, so ignore a `Lost` step if the
            // message has already been delivered.
            Line::Progress { rpc, step: Step::Lost }
                if timed.group > 0 && self.has_arrived(*rpc, records) => {}
            Line::Progress { rpc, step } => self.on_rpc_progress(*rpc, step, here, records),
            _ => {}
        }
    }

    fn has_arrived(&self, rpc: u64, records: &[MessageRecord]) -> bool {
        self.open.get(&rpc).is_some_and(|(record, _)| records[*record].end.is_some())
    }

    fn on_rpc_progress(
        &mut self,
        rpc: u64,
        step: &Step<'_>,
        here: Stamp,
        records: &mut Vec<MessageRecord>,
    ) {
        let Some((at, is_cut)) = self.open.get(&rpc).copied() else {
            return;
        };
        let record = records[at];
        let (end, loss) = match step {
            Step::Delivered | Step::Returned(_) => (here, None),
            Step::Unsaved | Step::Latency(_) | Step::Delayed(_) | Step::Held(_) => {
                records[at].update_delivery(step, here);
                return;
            }
            Step::Responded => {
                let response = MessageRecord {
                    is_response: true,
                    from: record.to,
                    to: record.from,
                    sent: here,
                    latency_us: None,
                    held: None,
                    end: None,
                    ..record
                };
                self.record_send(rpc, response, records);
                return;
            }
            Step::Lost => {
                let is_down = self.down.contains(&record.to);
                let is_cut_now = self.blocked.contains(&(record.from, record.to));
                let loss = if is_cut || is_cut_now {
                    LossReason::Cut
                } else if is_down {
                    LossReason::Down
                } else {
                    LossReason::Random
                };
                // If the link was cut or the receiver is down, the trace reports the loss only when
                // the caller sees the failure. Backdate the loss to the send time, unless an
                // earlier batch has already shown the message in flight.
                let never_sent = (is_cut || is_down) && record.sent.place >= self.first;
                (if never_sent { record.sent } else { here }, Some(loss))
            }
        };
        records[at].end = Some(end);
        records[at].loss = loss;
        self.ends.push((end.place, at));
    }

    fn record_send(&mut self, rpc: u64, record: MessageRecord, records: &mut Vec<MessageRecord>) {
        let is_cut = self.blocked.contains(&(record.from, record.to));
        self.open.insert(rpc, (records.len(), is_cut));
        records.push(record);
    }
}
