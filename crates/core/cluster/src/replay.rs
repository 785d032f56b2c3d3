//! Replays a recording, with the stores in memory.
//!
//! Each store output is hashed and compared with the recording, so a replay pinpoints the first
//! divergence. [`Playback`] can seek to any point and continue from there.

mod continuation;
mod playback;
mod why;
mod why_entry;

use raftstore::{image::MemoryDisk, rows};
use types::{
    disk::DiskImage,
    event::EventId,
    frame::Owed,
    id::{Cycle, Incarnation, StoreId},
    io::{Output, Stop},
    sorted::SortedMap,
    time::VirtualTime,
};

use crate::{
    conductor::Conductor,
    node::{Machine, Node, check_rules},
    node::{RuleRegistries, Server},
    recording::{AnswerHash, ENGINE_VERSION, ExternalInput, RecordedInput, Recording, Segment},
    round::{HostEffect, Next, Round},
    saved::version_mismatch_message,
};

pub use continuation::{Continuation, Continued};
pub use playback::{Goal, Playback, SeekError};
pub use why::LINKS_MAX;

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Replayed {
    pub segments: Vec<SegmentEnd>,
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct SegmentEnd {
    /// The last event.
    pub event: EventId,
    pub now: VirtualTime,
    pub run: u64,
    pub conductor: u64,
    /// The running stores in ID order, excluding late ones.
    pub stores: Vec<StoreEnd>,
}

impl SegmentEnd {
    /// The current hashes of a cluster. `node` returns the node of a running store.
    pub(crate) fn new<'a, N: Node + 'a>(
        conductor: &Conductor,
        node: impl Fn(StoreId) -> Option<&'a N>,
    ) -> Self {
        let store_end = |(store, incarnation)| StoreEnd {
            store,
            incarnation,
            state: node(store)
                .expect("a running store has booted")
                .state_hash(),
        };
        Self {
            event: conductor.event(),
            now: conductor.now(),
            run: conductor.run_hash(),
            conductor: conductor.state_hash(),
            stores: conductor.running().into_iter().map(store_end).collect(),
        }
    }
}

/// A running store at the end of a segment.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct StoreEnd {
    pub store: StoreId,
    pub incarnation: Incarnation,
    /// The hash of the store's in-memory state.
    pub state: u64,
}

/// A mismatch between a replay and its recording.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum Divergence {
    #[error("{}", version_mismatch_message("made it", "engine", *found, *known))]
    OtherEngine {
        segment: u32,
        found: u32,
        known: u32,
    },
    #[error("at event {event}, {store} output {found:016x}, expected {recorded:?}")]
    Answer {
        /// The first event whose output differs.
        event: EventId,
        store: StoreId,
        found: u64,
        /// The recorded hash, or `None` if the recording has no more outputs.
        recorded: Option<AnswerHash>,
    },
    #[error("{missing} recorded outputs remain after event {event}")]
    AnswersMissing { event: EventId, missing: usize },
    /// The replay missed the position of an external input, or of the end.
    #[error("at event {event}, the replay missed event {wanted} (open round: {open})")]
    Position {
        /// The last event of the replay.
        event: EventId,
        wanted: u64,
        /// Whether a round should be open there.
        open: bool,
    },
    /// The clock is waiting for an input that the recording does not contain.
    #[error("at event {event}, the clock is stuck waiting for {owed:?}")]
    Held { event: EventId, owed: Owed },
    /// An external input is invalid at its recorded position.
    #[error("at event {event}: {reason}")]
    ExternalInput { event: EventId, reason: String },
    #[error("at event {event}, the disk of {store} is unusable: {stop}")]
    Disk {
        event: EventId,
        store: StoreId,
        stop: Stop,
    },
    /// All outputs match but the run hash does not, which means that the events differ.
    #[error("at event {event}, the run hash is {found:016x}, expected {recorded:016x}")]
    RunHash {
        event: EventId,
        found: u64,
        recorded: u64,
    },
}

/// Replays a recording of stores without injected bugs.
pub fn replay(recording: &Recording) -> Result<Replayed, Divergence> {
    replay_nodes::<Server>(recording, &RuleRegistries::default())
}

/// Replays a recording of nodes that ran with `setup`.
pub fn replay_nodes<N: Node>(
    recording: &Recording,
    setup: &N::Setup,
) -> Result<Replayed, Divergence> {
    let segments = recording.segments.iter();
    let ends = segments.map(|segment| replay_segment::<N>(segment, setup));
    Ok(Replayed {
        segments: ends.collect::<Result<_, _>>()?,
    })
}

pub fn replay_segment<N: Node>(
    segment: &Segment,
    setup: &N::Setup,
) -> Result<SegmentEnd, Divergence> {
    check_engine(segment)?;
    let mut replayer = Replayer::<N>::new(segment, setup);
    for recorded in &segment.inputs {
        replayer.reach(recorded.at.seq, !recorded.at.closed, recorded.at.now)?;
        replayer.apply_input(recorded)?;
    }
    replayer.reach(segment.end.seq, false, segment.end.now)?;
    replayer.finish(segment)
}

fn check_engine(segment: &Segment) -> Result<(), Divergence> {
    if segment.engine_version == ENGINE_VERSION {
        return Ok(());
    }
    Err(Divergence::OtherEngine {
        segment: segment.segment,
        found: segment.engine_version,
        known: ENGINE_VERSION,
    })
}

/// Creates the conductor at the start of a segment. It records only in order to compare outputs.
fn first_conductor(segment: &Segment) -> Conductor {
    let mut conductor = Conductor::resume(segment.saved.clone());
    if segment.output_hash_count() == 0 {
        conductor.stop_recording();
    }
    conductor.begin();
    conductor
}

/// The state of a segment replay in progress.
struct Replayer<'a, N: Node> {
    conductor: Conductor,
    setup: &'a N::Setup,
    machines: SortedMap<StoreId, Machine<N>>,
    /// Outputs not yet passed to the conductor, for the open round and for late stores
    /// respectively.
    answers: SortedMap<StoreId, Box<Output>>,
    late: SortedMap<StoreId, Box<Output>>,
    /// The outputs to skip before comparing with `recorded` ([`Segment::answers_forgotten`]).
    forgotten: usize,
    recorded: std::slice::Iter<'a, AnswerHash>,
    /// Whether the recording has output hashes. A recording from a URL has none.
    has_hashes: bool,
}

impl<'a, N: Node> Replayer<'a, N> {
    fn new(segment: &'a Segment, setup: &'a N::Setup) -> Self {
        Self {
            conductor: first_conductor(segment),
            setup,
            machines: SortedMap::new(),
            answers: SortedMap::new(),
            late: SortedMap::new(),
            forgotten: segment.answers_forgotten,
            recorded: segment.answers.iter(),
            has_hashes: segment.output_hash_count() > 0,
        }
    }

    fn event(&self) -> EventId {
        self.conductor.event()
    }

    fn wrong(&self, reason: &str) -> Divergence {
        Divergence::ExternalInput {
            event: self.event(),
            reason: reason.to_owned(),
        }
    }

    /// Runs up to the position after event `seq`: within its round if `open`, and after it
    /// otherwise.
    fn reach(&mut self, seq: u64, open: bool, now: VirtualTime) -> Result<(), Divergence> {
        loop {
            let here = self.event().seq;
            if self.conductor.is_round_open() {
                if here == seq && open {
                    return Ok(());
                }
                self.close()?;
            } else if here == seq && !open {
                self.conductor.advance_to(now);
                return Ok(());
            } else if here >= seq {
                return Err(self.position_missed(seq, open));
            } else {
                match self.conductor.next(now) {
                    Next::Round(round) => self.dispatch(&round)?,
                    Next::Held(owed) => self.finish_writes(&owed)?,
                    Next::Idle { .. } => return Err(self.position_missed(seq, open)),
                }
            }
        }
    }

    fn position_missed(&self, wanted: u64, open: bool) -> Divergence {
        Divergence::Position {
            event: self.event(),
            wanted,
            open,
        }
    }

    /// Closes the open round by passing its outputs to the conductor.
    fn close(&mut self) -> Result<(), Divergence> {
        for (store, output) in std::mem::take(&mut self.answers) {
            self.conductor.answer(store, output);
        }
        self.after_call()?;
        match self.conductor.pending_outputs().first() {
            None => Ok(()),
            Some(&owed) => Err(Divergence::Held {
                event: self.event(),
                owed,
            }),
        }
    }

    fn dispatch(&mut self, round: &Round) -> Result<(), Divergence> {
        self.after_call()?;
        for delivery in &round.deliveries {
            let (setup, spare) = (self.setup, self.conductor.take_buffer());
            let machine = self.machine(delivery.store);
            let output = machine.call(&delivery.request, setup, spare);
            self.answers.insert(delivery.store, output);
        }
        Ok(())
    }

    fn machine(&mut self, store: StoreId) -> &mut Machine<N> {
        self.machines.entry(store).or_insert_with(Machine::new)
    }

    /// Compares the merged outputs with the recording and executes the conductor's effects.
    fn after_call(&mut self) -> Result<(), Divergence> {
        // Without hashes to compare, leave the records in the recorder: a `Continuation` needs
        // them.
        let answers = self.has_hashes.then(|| self.conductor.take_output_hashes());
        for answer in answers.into_iter().flatten() {
            if self.forgotten > 0 {
                self.forgotten -= 1;
                continue;
            }
            let recorded = self.recorded.next().copied();
            if recorded != Some(answer) {
                let segment = self.event().segment;
                return Err(Divergence::Answer {
                    event: EventId {
                        segment,
                        seq: answer.seq,
                    },
                    store: answer.store,
                    found: answer.hash,
                    recorded,
                });
            }
        }
        for effect in self.conductor.take_effects() {
            match effect {
                HostEffect::Crash { store } => {
                    self.answers.remove(&store);
                    self.late.remove(&store);
                }
                HostEffect::Corrupt { store, nth } => {
                    self.machine(store).corrupt_row(nth);
                }
                HostEffect::Wipe { store, .. } => {
                    self.machines.insert(store, Machine::new());
                }
                // The next load shows which writes a full disk refused.
                HostEffect::Load { .. } | HostEffect::Fill { .. } => {}
            }
        }
        Ok(())
    }

    /// Completes the writes that the clock is waiting for. A recording omits writes that were on
    /// time.
    fn finish_writes(&mut self, owed: &[Owed]) -> Result<(), Divergence> {
        let event = self.event();
        for &owed in owed {
            match owed {
                Owed::Disk { store, cycle } => self.durable(store, cycle)?,
                Owed::Load { .. } | Owed::Answer { .. } => {
                    return Err(Divergence::Held { event, owed });
                }
            }
        }
        Ok(())
    }

    fn durable(&mut self, store: StoreId, cycle: Cycle) -> Result<(), Divergence> {
        if self.machine(store).flush(cycle, |_| {}).is_err() {
            return Err(self.wrong("a write completed but was never issued"));
        }
        self.conductor.disk_done(store, cycle);
        Ok(())
    }

    fn apply_input(&mut self, recorded: &RecordedInput) -> Result<(), Divergence> {
        match &recorded.input {
            ExternalInput::Act(action) => {
                check_rules::<N>(self.setup, action)
                    .map_err(|misuse| self.wrong(&misuse.to_string()))?;
                let acted = self.conductor.act(action.clone());
                acted.map_err(|misuse| self.wrong(&misuse.to_string()))?;
            }
            ExternalInput::Step => self.step()?,
            ExternalInput::AnswerCame(store) => {
                let answer = self.answers.remove(store);
                let answer = answer.ok_or_else(|| self.wrong("unexpected output"))?;
                self.conductor.answer(*store, answer);
            }
            ExternalInput::StoreLate(store) => {
                let answer = self.answers.remove(store);
                let answer = answer.ok_or_else(|| self.wrong("a late store has no output"))?;
                self.late.insert(*store, answer);
                self.conductor.store_late(*store);
            }
            ExternalInput::LateAnswer(store) => {
                let answer = self.late.remove(store);
                let answer = answer.ok_or_else(|| self.wrong("unexpected late output"))?;
                self.conductor.late_output(*store, answer);
            }
            ExternalInput::DiskLate(store, cycle) => self.conductor.disk_late(*store, *cycle),
            ExternalInput::DiskDone(store, cycle) => self.durable(*store, *cycle)?,
            ExternalInput::Loaded {
                store,
                cycle,
                image,
            } => self.loaded(*store, *cycle, image.as_ref())?,
            ExternalInput::LoadLate(store) => self.conductor.load_late(*store),
            ExternalInput::LoadFailed(store, stop) => {
                self.conductor.load_failed(*store, stop.clone());
            }
            ExternalInput::Died(store, stop) => self.conductor.died(*store, stop.clone()),
            ExternalInput::Client(input) => {
                let repeated = self.conductor.repeat(input.clone());
                repeated.map_err(|misuse| self.wrong(&misuse.to_string()))?;
            }
        }
        self.after_call()
    }

    fn step(&mut self) -> Result<(), Divergence> {
        loop {
            match self.conductor.step_one() {
                Next::Round(round) => return self.dispatch(&round),
                Next::Held(owed) => self.finish_writes(&owed)?,
                Next::Idle { .. } => return Err(self.wrong("a step with no input")),
            }
        }
    }

    /// Replays a disk load. A store's disk image is recorded only on its first start in a segment;
    /// later starts use the disk that the previous process left.
    fn loaded(
        &mut self,
        store: StoreId,
        cycle: Cycle,
        image: Option<&DiskImage>,
    ) -> Result<(), Divergence> {
        let event = self.event();
        if let Some(image) = image {
            let unusable = |stop| Divergence::Disk { event, store, stop };
            let disk = MemoryDisk::from_image(image).map_err(unusable)?;
            if rows::last_cycle(image).map_err(unusable)? != cycle {
                return Err(self.wrong("a disk's last write differs from the recording"));
            }
            self.machines.insert(store, Machine::with_disk(disk));
        } else {
            let known = self.machines.get_mut(&store);
            let flushed = known.map(|machine| {
                let flushed = machine.flush(cycle, |_| {});
                machine.crash(0, |_| {});
                flushed
            });
            if flushed != Some(Ok(())) {
                return Err(self.wrong("a store starts from an unknown disk"));
            }
        }
        if !self.conductor.wants_load(store, image.is_some()) {
            return Err(self.wrong("a disk was loaded without a request"));
        }
        self.conductor.loaded(store, cycle, image.cloned());
        Ok(())
    }

    fn finish(self, segment: &Segment) -> Result<SegmentEnd, Divergence> {
        let event = self.event();
        let (found, recorded) = (self.conductor.run_hash(), segment.end.run_hash);
        let missing = self.recorded.len();
        if missing > 0 {
            return Err(Divergence::AnswersMissing { event, missing });
        }
        if found != recorded {
            return Err(Divergence::RunHash {
                event,
                found,
                recorded,
            });
        }
        Ok(SegmentEnd::new(&self.conductor, |store| {
            self.machines.get(&store)?.node()
        }))
    }
}
