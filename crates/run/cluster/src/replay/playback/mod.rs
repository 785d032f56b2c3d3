//! Seeks to any point in a recording, forward or backward.
//!
//! A run can only be replayed forward, so [`Playback`] keeps copies of earlier states
//! ([`Keyframe`]) and seeks backward by replaying from one of them. Keyframes are dense near the
//! current position and sparse elsewhere.

mod search;
mod verify;

use std::collections::BTreeMap;

use frames::{Frame, Repetition, TimedAction, steps::StepMoment, until::Until};
use types::{
    disk::DiskImage,
    event::EventId,
    id::{RegionId, StoreId},
    io::Output,
    sorted::SortedMap,
    time::VirtualTime,
};

use super::{Divergence, Replayer, SegmentEnd, encode_link_without_disks, initial_conductor};
use crate::{
    conductor::Conductor,
    recording::{Checkpoint, ExternalInput, MAX_INSTANT, Recording, RecordingError, Segment},
    round::Next,
    saved::SavedCluster,
    server::{Machine, RuleRegistries, Server},
};

/// The maximum number of keyframes. Each takes up to 2 MB under load. A playback that follows a
/// live run reaches this limit after two minutes.
const MAX_KEYFRAMES: usize = 24;
/// The minimum virtual time between keyframes, in microseconds.
const KEYFRAME_INTERVAL_US: u64 = 500_000;
/// The virtual time between keyframes while the seek target is far away, in microseconds.
const FAR_KEYFRAME_INTERVAL_US: u64 = 5_000_000;
/// The distance from the current position, in microseconds, at which the allowed gap between
/// keyframes has doubled. A smaller value makes distant keyframes sparser.
const KEYFRAME_GAP_DOUBLING_US: u64 = 10_000_000;
/// A keyframe's memory overhead excluding its disks, expressed as a number of disk rows.
const KEYFRAME_OVERHEAD_ROWS: u64 = 500;

/// The target of a seek.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Goal {
    /// The given instant, after all events up to that time.
    Time(VirtualTime),
    /// The end of the round that contains `event`.
    Event {
        event: EventId,
        /// If set, the clock advances to this time after the round. User actions up to that time
        /// are replayed, but no further events.
        now: Option<VirtualTime>,
    },
    /// The moment of an operation's step.
    Step(StepMoment),
    /// The previous round of events.
    Back,
    /// The next round of events.
    Forward,
    /// The end of the recording.
    End,
    /// The next event that matches the condition.
    Search(Until),
}

/// An error from seeking in a recording.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum SeekError {
    /// The event is past the end of its segment, or the segment does not exist.
    #[error("the recording has no event {event}")]
    NoSuchEvent { event: EventId },
    /// [`Goal::Search`] found no matching event.
    #[error("that time is not in the recording")]
    NotFound(Until),
    /// The recording does not contain the action or the entry to step through.
    #[error("the recording does not contain the start of this operation")]
    NoSuchSubject,
    /// A branch would exceed a recording's limits on time or size.
    #[error("the run is too long for a branch; crash the store in a shorter run")]
    BranchTooLong,
    /// The recording cannot be replayed.
    #[error(transparent)]
    Diverged(#[from] Divergence),
    /// A segment neither replays nor can be repeated.
    #[error(transparent)]
    Unrepeatable(#[from] RecordingError),
}

/// A position in a recording: the segment, the last event, and the number of the segment's external
/// inputs already applied.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct Cursor {
    pub(super) segment: usize,
    pub(super) seq: u64,
    pub(super) inputs: usize,
}

impl Cursor {
    /// The beginning of a segment.
    pub(super) const fn beginning(segment: usize) -> Self {
        Self { segment, seq: 0, inputs: 0 }
    }
}

/// A copy of the whole cluster's state between two rounds.
#[derive(Clone)]
pub(super) struct Keyframe {
    pub(super) conductor: Conductor,
    pub(super) machines: SortedMap<StoreId, Machine>,
    pub(super) late: SortedMap<StoreId, Box<Output>>,
    /// The number of the segment's recorded outputs that precede this keyframe.
    outputs: usize,
}

/// A recording with a seekable current position.
pub struct Playback {
    pub(super) recording: Recording,
    pub(super) registries: RuleRegistries,
    keyframes: BTreeMap<Cursor, Keyframe>,
    current: Option<(Cursor, Keyframe)>,
    /// Set if the current position is a [`Goal::Step`].
    step: Option<StepMoment>,
    /// The indexes of the segments that are known to replay, and how each was repeated, if it was.
    verified: BTreeMap<usize, Option<Repetition>>,
    pub(super) on_progress: fn(VirtualTime),
}

impl Playback {
    /// Creates a playback that has no position until [`Playback::seek`] is called. `registries`
    /// must match the recorded run.
    #[must_use]
    pub const fn new(recording: Recording, registries: RuleRegistries) -> Self {
        Self {
            recording,
            registries,
            keyframes: BTreeMap::new(),
            current: None,
            step: None,
            verified: BTreeMap::new(),
            on_progress: |_| {},
        }
    }

    /// Sets a function that a long seek calls from time to time with the time it has reached.
    pub const fn set_progress_callback(&mut self, on_progress: fn(VirtualTime)) {
        self.on_progress = on_progress;
    }

    /// Appends later chunks to the recording (see [`Recording::append_chunks`]). Keyframes are
    /// kept, so only the new part has to be replayed.
    pub fn append_chunks(mut self, next: u32, chunks: &[u8]) -> Result<Self, RecordingError> {
        self.recording = self.recording.append_chunks(next, chunks)?;
        Ok(self)
    }

    /// Seeks to `goal`. On error, the current position is unchanged.
    pub fn seek(&mut self, goal: Goal) -> Result<(), SeekError> {
        match goal {
            Goal::Time(now) => {
                let segment = self.segment_at(now);
                self.replay_to(segment, Target::Time(now))
            }
            Goal::Event { event, now } => {
                let segment = self.segment_of(event)?;
                self.replay_to(segment, Target::Event(event.seq, now))
            }
            Goal::Step(moment) => {
                self.seek(Goal::Event { event: moment.event, now: moment.shown_at })?;
                self.step = Some(moment);
                Ok(())
            }
            Goal::Forward => self.step_forward(),
            Goal::End => self.replay_to(self.recording.segments.len() - 1, Target::End),
            Goal::Back => self.step_back(),
            Goal::Search(until) => self.search(until),
        }
    }

    /// Drops every other keyframe to save memory. Every position remains reachable.
    pub fn thin_keyframes(&mut self) {
        let mut nth = 0_usize;
        self.keyframes.retain(|_, _| {
            nth += 1;
            nth % 2 == 1
        });
    }

    /// Drops the segment's output hashes up to the current position. They have already been
    /// verified, and they dominate the recording's size: 1 MB per minute at 50 writes per second.
    pub fn discard_compared_hashes(&mut self) {
        if let Some((cursor, current)) = &self.current {
            let segment = &mut self.recording.segments[cursor.segment];
            let compared = current.outputs.saturating_sub(segment.discarded_outputs);
            segment.outputs.drain(..compared);
            segment.discarded_outputs += compared;
        }
    }

    /// The start and end times of the recording.
    #[must_use]
    pub fn span(&self) -> (VirtualTime, VirtualTime) {
        let segments = &self.recording.segments;
        let begin = segments.first().map(|first| first.saved.now);
        let end = segments.last().map(|last| last.end.now);
        (begin.unwrap_or_default(), end.unwrap_or_default())
    }

    /// The recorded user actions, oldest first.
    #[must_use]
    pub fn actions(&self) -> Vec<TimedAction> {
        let mut actions = Vec::new();
        for segment in &self.recording.segments {
            for recorded in &segment.inputs {
                if let ExternalInput::Act(action) = &recorded.input {
                    let after = EventId { segment: segment.segment, seq: recorded.at.seq };
                    actions.push(TimedAction {
                        at: recorded.at.now,
                        after,
                        action: action.clone(),
                    });
                }
            }
        }
        actions
    }

    /// The index of the last segment that starts at or before `now`, or 0 if there is none.
    pub(super) fn segment_at(&self, now: VirtualTime) -> usize {
        let begun = self.recording.segments.iter().take_while(|segment| segment.saved.now <= now);
        begun.count().saturating_sub(1)
    }

    /// The index of the segment that contains `event`.
    pub(super) fn segment_of(&self, event: EventId) -> Result<usize, SeekError> {
        let contains =
            |segment: &Segment| segment.segment == event.segment && event.seq <= segment.end.seq;
        self.recording.segments.iter().position(contains).ok_or(SeekError::NoSuchEvent { event })
    }

    pub(super) fn cursor(&self) -> Cursor {
        self.current.as_ref().map_or(Cursor::beginning(0), |(cursor, _)| *cursor)
    }

    fn step_forward(&mut self) -> Result<(), SeekError> {
        let current = self.cursor();
        let last = self.recording.segments[current.segment].end.seq;
        if current.seq < last {
            self.replay_to(current.segment, Target::Event(current.seq + 1, None))
        } else if current.segment + 1 < self.recording.segments.len() {
            self.replay_to(current.segment + 1, Target::Event(0, None))
        } else {
            self.replay_to(current.segment, Target::Time(MAX_INSTANT))
        }
    }

    fn step_back(&mut self) -> Result<(), SeekError> {
        let current = self.cursor();
        if current.seq == 0 {
            let Some(before) = current.segment.checked_sub(1) else {
                return self.replay_to(0, Target::Event(0, None));
            };
            return self.replay_to(before, Target::Time(MAX_INSTANT));
        }
        // Round boundaries are not recorded, so replay to find the end of the previous round.
        let (mut cursor, keyframe) =
            self.nearest_keyframe(current.segment, Target::Event(current.seq, None));
        let segment = &self.recording.segments[current.segment];
        let mut replayer = keyframe.into_replayer(segment, &self.registries);
        let mut before = cursor.seq;
        while replayer.replay_next(segment, &mut cursor, MAX_INSTANT)? {
            if replayer.conductor.is_round_open() {
                continue;
            }
            if cursor.seq >= current.seq {
                break;
            }
            before = cursor.seq;
        }
        self.replay_to(current.segment, Target::Event(before, None))
    }

    /// Returns the latest keyframe in `segment` before `until`, or the start of the segment.
    fn nearest_keyframe(&self, segment: usize, until: Target) -> (Cursor, Keyframe) {
        self.latest_keyframe(segment, |cursor, keyframe| match until {
            Target::Time(now) => keyframe.conductor.now() <= now,
            Target::End => true,
            // A keyframe at event `seq` itself may already include later user actions, so require
            // an earlier one.
            Target::Event(seq, _) => cursor.seq < seq,
        })
    }

    /// Returns the latest keyframe in `segment` that `is_usable`, or the start of the segment.
    pub(super) fn latest_keyframe(
        &self,
        segment: usize,
        is_usable: impl Fn(Cursor, &Keyframe) -> bool,
    ) -> (Cursor, Keyframe) {
        let current = self.current.as_ref().map(|(cursor, keyframe)| (cursor, keyframe));
        let nearest = self
            .keyframes
            .iter()
            .chain(current)
            .filter(|(cursor, keyframe)| cursor.segment == segment && is_usable(**cursor, keyframe))
            .max_by_key(|(cursor, _)| **cursor);
        match nearest {
            Some((cursor, keyframe)) => (*cursor, keyframe.clone()),
            None => {
                let first = Keyframe::at_segment_start(&self.recording.segments[segment]);
                (Cursor::beginning(segment), first)
            }
        }
    }

    fn replay_to(&mut self, nth: usize, until: Target) -> Result<(), SeekError> {
        self.verify(nth)?;
        self.current = Some(self.replay(nth, until)?);
        self.step = None;
        Ok(())
    }

    /// Returns the state at `until`, and adds keyframes on the way.
    fn replay(&mut self, nth: usize, until: Target) -> Result<(Cursor, Keyframe), Divergence> {
        let (mut cursor, keyframe) = self.nearest_keyframe(nth, until);
        let segment = &self.recording.segments[nth];
        let mut replayer = keyframe.into_replayer(segment, &self.registries);
        let begin = replayer.conductor.now();
        let max_interval = FAR_KEYFRAME_INTERVAL_US
            .max(until.remaining_us(segment, &replayer) / MAX_KEYFRAMES as u64);
        // The time of the most recent keyframe, or `None` if the starting position does not have
        // one yet.
        let mut last_keyframe_at = self.keyframes.contains_key(&cursor).then_some(begin);
        while !until.is_reached(&replayer.conductor) {
            let now = replayer.conductor.now();
            let interval = match until {
                // The user is not stepping through this part of the run, so sparse keyframes are
                // enough.
                Target::End => max_interval,
                _ => (until.remaining_us(segment, &replayer) / 4)
                    .clamp(KEYFRAME_INTERVAL_US, max_interval),
            };
            let is_due = last_keyframe_at
                .is_none_or(|last_keyframe_at| now.since(last_keyframe_at) >= interval);
            drop(replayer.conductor.take_history());
            if is_due && !replayer.conductor.is_round_open() {
                (self.on_progress)(now);
                replayer.machines.values_mut().for_each(Machine::optimize_for_cloning);
                let keyframe = Keyframe::capture(&replayer, segment);
                insert_keyframe(&mut self.keyframes, cursor, keyframe);
                last_keyframe_at = Some(now);
            }
            if !replayer.replay_next(segment, &mut cursor, until.time_limit())? {
                break;
            }
        }
        match until {
            Target::Event(_, Some(now)) => replayer.advance_clock(segment, &mut cursor, now)?,
            Target::Event(_, None) => {}
            Target::Time(now) => replayer.conductor.advance_to(now.min(segment.end.now)),
            Target::End => replayer.conductor.advance_to(segment.end.now),
        }
        Ok((cursor, replayer.into_keyframe(segment)))
    }

    pub(super) fn current_keyframe(&self) -> Option<&Keyframe> {
        self.current.as_ref().map(|(_, keyframe)| keyframe)
    }

    /// The run hash and state hashes at the current position. They equal the hashes that the
    /// recorded run had at that point.
    #[must_use]
    pub fn hashes(&self) -> Option<SegmentEnd> {
        let Keyframe { conductor, machines, .. } = self.current_keyframe()?;
        Some(SegmentEnd::new(conductor, |store| machines.get(&store)?.server()))
    }

    pub(super) fn current_conductor(&self) -> Option<&Conductor> {
        self.current.as_ref().map(|(_, current)| &current.conductor)
    }

    /// The UI state at the current position, showing `region` if it exists at that point. Long
    /// values are shortened.
    pub fn frame(&mut self, region: Option<RegionId>) -> Option<Frame> {
        let (cursor, current) = self.current.as_mut()?;
        if let Some(region) = region {
            current.conductor.select_region(region);
        }
        let mut frame = current.conductor.frame();
        frame.repetition = self.verified.get(&cursor.segment).cloned().flatten();
        if let Some(step) = self.step {
            step.remove_unsent(&mut frame);
        }
        Some(frame.with_short_values())
    }

    /// Encodes the whole recording, omitting the output hashes.
    #[must_use]
    pub fn encode_recording(&self) -> Vec<u8> {
        self.recording.encode()
    }

    /// Returns a recording of the current segment, truncated at the current position.
    #[must_use]
    pub fn recording_up_to_position(&self) -> Option<Recording> {
        let (cursor, current) = self.current.as_ref()?;
        let mut segment = self.recording.segments[cursor.segment].clone();
        segment.inputs.truncate(cursor.inputs);
        segment.truncate_output_hashes(current.outputs);
        segment.end = Checkpoint {
            seq: cursor.seq,
            now: current.conductor.now(),
            run_hash: current.conductor.run_hash(),
        };
        Some(Recording { segments: vec![segment] })
    }

    /// Encodes a link to the current position. If the disks at the start of its segment make it
    /// longer than `max_bytes`, it has the earlier segments instead, provided that those fit.
    #[must_use]
    pub fn link_to_position(&self, max_bytes: usize) -> Option<Vec<u8>> {
        let mut recording = self.recording_up_to_position()?;
        let link = recording.encode_link();
        let earlier = &self.recording.segments[..self.cursor().segment];
        if link.len() <= max_bytes || earlier.is_empty() {
            return Some(link);
        }
        recording.segments.splice(..0, earlier.iter().cloned());
        Some(encode_link_without_disks(&recording, self.registries, max_bytes).unwrap_or(link))
    }

    /// Whether the replay matches the recorded run. This can be verified only at the end of a
    /// segment; elsewhere, it returns `true`.
    #[must_use]
    pub fn matches_recording(&self) -> bool {
        let Some((cursor, current)) = &self.current else {
            return true;
        };
        let end = self.recording.segments[cursor.segment].end;
        cursor.seq < end.seq || current.conductor.run_hash() == end.run_hash
    }

    /// The saved cluster state and disk images at the current position.
    #[must_use]
    pub fn saved_state_and_disks(&self) -> Option<(SavedCluster, Vec<(StoreId, DiskImage)>)> {
        let current = self.current_keyframe()?;
        let disks = current
            .machines
            .iter()
            .map(|(store, machine)| (*store, machine.disk().image()))
            .collect();
        Some((current.conductor.saved_state(), disks))
    }

    /// A store's server at the current position, or `None` if it was down.
    #[must_use]
    pub fn server(&self, store: StoreId) -> Option<&Server> {
        self.current_keyframe()?.machines.get(&store)?.server()
    }

    /// A store's disk image at the current position.
    #[must_use]
    pub fn disk(&self, store: StoreId) -> Option<DiskImage> {
        Some(self.current_keyframe()?.machines.get(&store)?.disk().image())
    }
}

/// Adds a keyframe, evicting the least useful one if over the limit.
fn insert_keyframe(keyframes: &mut BTreeMap<Cursor, Keyframe>, cursor: Cursor, keyframe: Keyframe) {
    let current = keyframe.conductor.now().get();
    keyframes.insert(cursor, keyframe);
    while keyframes.len() > MAX_KEYFRAMES {
        let costs: Vec<Cost> = keyframes.values().map(Keyframe::time_and_size).collect();
        let victim = pick_keyframe_to_evict(&costs, current)
            .and_then(|nth| keyframes.keys().nth(nth).copied());
        let Some(victim) = victim else {
            return;
        };
        keyframes.remove(&victim);
    }
}

/// The time and the size of a keyframe.
#[derive(Debug, Clone, Copy)]
struct Cost {
    us: u64,
    /// The number of rows on all disks.
    rows: u64,
}

/// Picks the keyframe to evict: the one whose removal leaves the smallest gap relative to its
/// distance from `current`. The first and last keyframes are never evicted.
///
/// Large keyframes are evicted sooner, because keyframes that are far apart share no log entries,
/// so each takes its full size in memory. This tends to keep the small keyframes taken just after a
/// log compaction.
fn pick_keyframe_to_evict(keyframes: &[Cost], current: u64) -> Option<usize> {
    let victim = keyframes.windows(3).enumerate().min_by_key(|(_, window)| {
        let gap = u128::from(window[2].us.saturating_sub(window[0].us));
        let distance =
            u128::from(window[1].us.abs_diff(current).saturating_add(KEYFRAME_GAP_DOUBLING_US));
        (gap << 32) / (distance * u128::from(window[1].rows + KEYFRAME_OVERHEAD_ROWS))
    });
    victim.map(|(nth, _)| nth + 1)
}

/// The point at which a replay stops.
#[derive(Debug, Clone, Copy)]
enum Target {
    Time(VirtualTime),
    Event(u64, Option<VirtualTime>),
    /// The end of the segment.
    End,
}

impl Target {
    fn is_reached(self, conductor: &Conductor) -> bool {
        match self {
            Self::Time(_) | Self::End => false,
            Self::Event(seq, _) => conductor.event().seq >= seq && !conductor.is_round_open(),
        }
    }

    /// The virtual time left to replay, in microseconds. This is an estimate for event targets.
    fn remaining_us(self, segment: &Segment, replayer: &Replayer<'_>) -> u64 {
        let left = segment.end.now.since(replayer.conductor.now());
        match self {
            Self::Time(now) => now.since(replayer.conductor.now()).min(left),
            Self::End => left,
            Self::Event(seq, _) => {
                let current = replayer.event().seq;
                let events = segment.end.seq.saturating_sub(current).max(1);
                left / events * seq.saturating_sub(current)
            }
        }
    }

    const fn time_limit(self) -> VirtualTime {
        match self {
            Self::Time(now) => now,
            Self::Event(..) | Self::End => MAX_INSTANT,
        }
    }
}

impl Keyframe {
    /// The beginning of a segment.
    pub(super) fn at_segment_start(segment: &Segment) -> Self {
        Self::new(initial_conductor(segment))
    }

    /// Creates a keyframe with no machines.
    pub(super) const fn new(conductor: Conductor) -> Self {
        Self { conductor, machines: SortedMap::new(), late: SortedMap::new(), outputs: 0 }
    }

    /// Copies the replayer's current state. No round may be open.
    fn capture(replayer: &Replayer<'_>, segment: &Segment) -> Self {
        Self {
            conductor: replayer.conductor.clone(),
            machines: replayer.machines.clone(),
            late: replayer.late.clone(),
            outputs: replayer.consumed_output_count(segment),
        }
    }

    fn time_and_size(&self) -> Cost {
        Cost {
            us: self.conductor.now().get(),
            rows: self.machines.values().map(|machine| machine.disk().rows().size() as u64).sum(),
        }
    }

    pub(super) fn into_replayer<'a>(
        self,
        segment: &'a Segment,
        registries: &'a RuleRegistries,
    ) -> Replayer<'a> {
        let to_skip = segment.discarded_outputs;
        Replayer {
            conductor: self.conductor,
            registries,
            machines: self.machines,
            outputs: SortedMap::new(),
            late: self.late,
            to_skip: to_skip.saturating_sub(self.outputs),
            recorded: segment.outputs[self.outputs.saturating_sub(to_skip)..].iter(),
            has_hashes: segment.output_hash_count() > 0,
            observations: None,
        }
    }
}

impl Replayer<'_> {
    fn consumed_output_count(&self, segment: &Segment) -> usize {
        segment.output_hash_count() - self.to_skip - self.recorded.len()
    }

    /// Converts the current state into a keyframe. No round may be open.
    pub(super) fn into_keyframe(self, segment: &Segment) -> Keyframe {
        Keyframe {
            outputs: self.consumed_output_count(segment),
            conductor: self.conductor,
            machines: self.machines,
            late: self.late,
        }
    }

    /// Replays the next recorded step. Returns `false` if there is none at or before `until`.
    pub(super) fn replay_next(
        &mut self,
        segment: &Segment,
        cursor: &mut Cursor,
        until: VirtualTime,
    ) -> Result<bool, Divergence> {
        let current = self.event().seq;
        let is_open = self.conductor.is_round_open();
        let next = segment.inputs.get(cursor.inputs);
        if let Some(input) = next.filter(|item| item.at.seq == current && item.at.closed != is_open)
        {
            // A recorded `Step` may process an event that is due after the step's own timestamp, so
            // use the event's time.
            let due = match input.input {
                ExternalInput::Step => self.conductor.next_event_time().unwrap_or_default(),
                _ => input.at.now,
            };
            if due > until && !is_open {
                return Ok(false);
            }
            if !is_open {
                self.conductor.advance_to(input.at.now);
            }
            self.apply_input(input)?;
            cursor.inputs += 1;
        } else if is_open {
            self.close_round()?;
        } else if current >= segment.end.seq {
            return Ok(false);
        } else {
            let limit = next.map_or(segment.end.now, |next| next.at.now);
            match self.conductor.next(limit.min(until)) {
                Next::Round(round) => self.dispatch_round(&round)?,
                Next::Held(pending) => self.complete_pending_writes(&pending)?,
                Next::Idle { .. } if limit > until => return Ok(false),
                Next::Idle { .. } => return Err(self.missed_position_error(segment.end.seq, false)),
            }
        }
        cursor.seq = self.event().seq;
        Ok(true)
    }

    /// Advances the clock to `now` and replays the user actions up to that time, without processing
    /// any further events.
    fn advance_clock(
        &mut self,
        segment: &Segment,
        cursor: &mut Cursor,
        now: VirtualTime,
    ) -> Result<(), Divergence> {
        while let Some(input) = segment.inputs.get(cursor.inputs) {
            let at = input.at;
            let is_at_cursor = at.seq == cursor.seq && at.closed && at.now <= now;
            if !is_at_cursor || input.input == ExternalInput::Step {
                break;
            }
            self.conductor.advance_to(at.now);
            self.apply_input(input)?;
            cursor.inputs += 1;
        }
        self.conductor.advance_to(now);
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use super::{Cost, FAR_KEYFRAME_INTERVAL_US, MAX_KEYFRAMES, pick_keyframe_to_evict};

    /// Adds a keyframe time with the same eviction policy as [`super::insert_keyframe`].
    fn insert_keyframe(times: &mut Vec<u64>, now: u64) {
        if let Err(nth) = times.binary_search(&now) {
            times.insert(nth, now);
        }
        while times.len() > MAX_KEYFRAMES {
            let costs: Vec<Cost> = times.iter().map(|&us| Cost { us, rows: 0 }).collect();
            times.remove(pick_keyframe_to_evict(&costs, now).expect("no keyframe to evict"));
        }
    }

    #[test]
    fn keyframe_gaps_stay_bounded_in_long_run() {
        const SECOND: u64 = 1_000_000;
        let end = 600 * SECOND;
        let mut times = Vec::new();
        for now in (0..=end).step_by(FAR_KEYFRAME_INTERVAL_US as usize) {
            insert_keyframe(&mut times, now);
        }
        // Simulate a user seeking near the end.
        for nth in 0..200 {
            insert_keyframe(&mut times, end - nth * 7_919_000 % (10 * SECOND));
        }
        let max_gap = |from: u64| {
            let gaps = times.windows(2).filter(|pair| pair[0] >= from);
            gaps.map(|pair| pair[1] - pair[0]).max().expect("no gaps in range")
        };
        assert!(max_gap(0) <= 80 * SECOND, "{times:?}");
        assert!(max_gap(end - 10 * SECOND) <= 3 * SECOND, "{times:?}");
    }
}
