//! Replays a recording, with the stores in memory.
//!
//! Each store output is hashed and compared with the recording, so a replay pinpoints the first
//! divergence. If a later fix has changed the run, [`repeat`] makes a recording of the same actions
//! that does replay. [`Playback`] can seek to any point, explain it, and list the steps of an
//! operation.

mod branch;
mod continuation;
mod feed;
mod observation;
mod omitted_disks;
mod playback;
mod repetition;
mod steps;

use std::fmt::Display;

use frames::PendingIo;
use raftstore::{image::MemoryDisk, rows};
use types::{
    disk::DiskImage,
    event::EventId,
    id::{Incarnation, StoreId, WriteSeq},
    io::{Output, Stop},
    sorted::SortedMap,
    time::VirtualTime,
};

use self::{
    observation::{Call, Observation},
    playback::Cursor,
};
use crate::{
    conductor::Conductor,
    recording::{ExternalInput, MAX_INSTANT, OutputHash, RecordedInput, Recording, Segment},
    round::{HostEffect, Next, Round},
    server::{Machine, RuleRegistries, Server},
};

pub use continuation::{Continuation, Continued};
pub use feed::{Fed, Feed};
pub use omitted_disks::{decode_link, decode_without_disks, encode_link_without_disks};
pub use playback::{Goal, Playback, SeekError};
pub use repetition::repeat;

#[cfg(test)]
pub(crate) use omitted_disks::OmittedDisks;

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Replayed {
    pub segments: Vec<SegmentEnd>,
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct SegmentEnd {
    /// The last event that was processed in the segment.
    pub event: EventId,
    pub now: VirtualTime,
    pub run: u64,
    pub conductor: u64,
    /// The running stores in ID order, excluding those whose output is overdue.
    pub stores: Vec<StoreEnd>,
}

impl SegmentEnd {
    /// Computes the current hashes of a cluster. `server` returns the server of a running store.
    pub(crate) fn new<'a>(
        conductor: &Conductor,
        server: impl Fn(StoreId) -> Option<&'a Server>,
    ) -> Self {
        let store_end = |(store, incarnation)| StoreEnd {
            store,
            incarnation,
            state: server(store).expect("a running store has booted").state_hash(),
        };
        Self {
            event: conductor.event(),
            now: conductor.now(),
            run: conductor.run_hash(),
            conductor: conductor.state_hash(),
            stores: conductor.running_stores().into_iter().map(store_end).collect(),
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
    #[error("at event {event}, {store} output {found:016x}, expected {recorded:?}")]
    Output {
        /// The first event whose output differs.
        event: EventId,
        store: StoreId,
        found: u64,
        /// The recorded hash, or `None` if the recording has no more outputs.
        recorded: Option<OutputHash>,
    },
    #[error("{missing} recorded outputs remain after event {event}")]
    OutputsMissing { event: EventId, missing: usize },
    /// The replay did not reach the recorded position of an external input or of the segment's end.
    #[error("at event {event}, the replay missed event {wanted} (open round: {open})")]
    Position {
        /// The last event that the replay processed.
        event: EventId,
        wanted: u64,
        /// Whether a round was open at the recorded position.
        open: bool,
    },
    /// The clock is waiting for an input that the recording does not contain.
    #[error("at event {event}, the clock is blocked on {pending:?}")]
    Held { event: EventId, pending: PendingIo },
    /// An external input is invalid at its recorded position.
    #[error("at event {event}: {reason}")]
    ExternalInput { event: EventId, reason: String },
    #[error("at event {event}, the disk of {store} is unusable: {stop}")]
    Disk { event: EventId, store: StoreId, stop: Stop },
    /// All outputs match but the run hash does not, which means that the events differ.
    #[error("at event {event}, the run hash is {found:016x}, expected {recorded:016x}")]
    RunHash { event: EventId, found: u64, recorded: u64 },
}

/// Replays a recording of stores without injected bugs.
pub fn replay(recording: &Recording) -> Result<Replayed, Divergence> {
    replay_with_registries(recording, &RuleRegistries::default())
}

/// Replays a recording whose injected bugs are in `registries`.
pub fn replay_with_registries(
    recording: &Recording,
    registries: &RuleRegistries,
) -> Result<Replayed, Divergence> {
    let segments = recording
        .segments
        .iter()
        .map(|segment| replay_segment(segment, registries))
        .collect::<Result<_, _>>()?;
    Ok(Replayed { segments })
}

pub fn replay_segment(
    segment: &Segment,
    registries: &RuleRegistries,
) -> Result<SegmentEnd, Divergence> {
    let mut replayer = Replayer::new(segment, registries);
    let mut cursor = Cursor::beginning(0);
    while replayer.replay_next(segment, &mut cursor, MAX_INSTANT)? {
        drop(replayer.conductor.take_history());
    }
    if let Some(missed) = segment.inputs.get(cursor.inputs) {
        return Err(replayer.missed_position_error(missed.at.seq, !missed.at.closed));
    }
    replayer.conductor.advance_to(segment.end.now);
    replayer.finish(segment)
}

/// Creates the conductor at the start of a segment. Its recorder is used only to collect output
/// hashes for comparison.
fn initial_conductor(segment: &Segment) -> Conductor {
    let mut conductor = Conductor::resume_with_hash(segment.start_hash, segment.saved.clone());
    if segment.output_hash_count() == 0 {
        conductor.stop_recording();
    }
    conductor.take_effects();
    conductor
}

/// The state of a segment replay in progress.
struct Replayer<'a> {
    conductor: Conductor,
    registries: &'a RuleRegistries,
    machines: SortedMap<StoreId, Machine>,
    /// The outputs of the current round that have not been passed to the conductor yet. Outputs of
    /// stores that did not respond in time are in `late` instead.
    outputs: SortedMap<StoreId, Box<Output>>,
    late: SortedMap<StoreId, Box<Output>>,
    /// The number of outputs to skip before comparing with `recorded`
    /// ([`Segment::discarded_outputs`]).
    to_skip: usize,
    recorded: std::slice::Iter<'a, OutputHash>,
    /// Whether the recording has output hashes. A recording from a share link has none.
    has_hashes: bool,
    /// What the stores have done since the last [`Replayer::take_observations`], or `None` if
    /// nothing observes them.
    observations: Option<Vec<Observation>>,
}

impl<'a> Replayer<'a> {
    fn new(segment: &'a Segment, registries: &'a RuleRegistries) -> Self {
        Self {
            conductor: initial_conductor(segment),
            registries,
            machines: SortedMap::new(),
            outputs: SortedMap::new(),
            late: SortedMap::new(),
            to_skip: segment.discarded_outputs,
            recorded: segment.outputs.iter(),
            has_hashes: segment.output_hash_count() > 0,
            observations: None,
        }
    }

    fn event(&self) -> EventId {
        self.conductor.event()
    }

    fn invalid_input_error(&self, reason: impl Display) -> Divergence {
        Divergence::ExternalInput { event: self.event(), reason: reason.to_string() }
    }

    fn missed_position_error(&self, wanted: u64, open: bool) -> Divergence {
        Divergence::Position { event: self.event(), wanted, open }
    }

    /// Closes the open round by passing its outputs to the conductor.
    fn close_round(&mut self) -> Result<(), Divergence> {
        for (store, output) in std::mem::take(&mut self.outputs) {
            self.conductor.submit_output(store, output);
        }
        self.verify_and_apply_effects()?;
        match self.conductor.pending_outputs().first() {
            None => Ok(()),
            Some(&pending) => Err(Divergence::Held { event: self.event(), pending }),
        }
    }

    fn dispatch_round(&mut self, round: &Round) -> Result<(), Divergence> {
        self.verify_and_apply_effects()?;
        for delivery in &round.deliveries {
            let registries = self.registries;
            let buffer = self.conductor.take_output_buffer();
            let machine = self.machines.entry(delivery.store).or_insert_with(Machine::new);
            if self.observations.is_some() {
                machine.report_readys();
            }
            let output = machine.handle_and_queue_write(&delivery.request, registries, buffer);
            if let Some(observations) = &mut self.observations {
                observations.push(Observation::Call(Box::new(Call::new(delivery, &output))));
            }
            self.outputs.insert(delivery.store, output);
        }
        Ok(())
    }

    fn machine_mut(&mut self, store: StoreId) -> &mut Machine {
        self.machines.entry(store).or_insert_with(Machine::new)
    }

    /// Compares the hashes of the newly applied outputs with the recording, and executes the
    /// conductor's effects.
    fn verify_and_apply_effects(&mut self) -> Result<(), Divergence> {
        // Without hashes to compare, leave the records in the recorder: a `Continuation` needs
        // them.
        let outputs =
            if self.has_hashes { self.conductor.take_output_hashes() } else { Vec::new() };
        for output in outputs {
            if self.to_skip > 0 {
                self.to_skip -= 1;
                continue;
            }
            let recorded = self.recorded.next().copied();
            if recorded != Some(output) {
                let segment = self.event().segment;
                return Err(Divergence::Output {
                    event: EventId { segment, seq: output.seq },
                    store: output.store,
                    found: output.hash,
                    recorded,
                });
            }
        }
        for effect in self.conductor.take_effects() {
            match effect {
                HostEffect::Crash { store } => {
                    let undelivered = self.outputs.remove(&store).or(self.late.remove(&store));
                    self.observe_crash(store, undelivered.is_some());
                }
                HostEffect::Corrupt { store, nth } => {
                    self.machine_mut(store).corrupt_row(nth);
                }
                HostEffect::Wipe { store, .. } => {
                    self.machines.insert(store, Machine::new());
                }
                // These effects can be ignored, because the next recorded disk load shows which
                // writes a full disk rejected.
                HostEffect::Load { .. } | HostEffect::Fill { .. } => {}
            }
        }
        Ok(())
    }

    /// Completes the writes that the clock is waiting for. Writes that completed on time are not
    /// recorded, so the replay completes them on demand.
    fn complete_pending_writes(&mut self, pending: &[PendingIo]) -> Result<(), Divergence> {
        let event = self.event();
        for &pending in pending {
            match pending {
                PendingIo::Disk { store, seq } => self.complete_write(store, seq)?,
                PendingIo::Load { .. } | PendingIo::Output { .. } => {
                    return Err(Divergence::Held { event, pending });
                }
            }
        }
        Ok(())
    }

    fn complete_write(&mut self, store: StoreId, seq: WriteSeq) -> Result<(), Divergence> {
        if self.machine_mut(store).flush(seq, |_| {}).is_err() {
            return Err(self.invalid_input_error(format!(
                "write {seq} of {store} completed but was never issued"
            )));
        }
        self.conductor.on_write_done(store, seq);
        Ok(())
    }

    fn apply_input(&mut self, recorded: &RecordedInput) -> Result<(), Divergence> {
        match &recorded.input {
            ExternalInput::Act(action) => {
                self.registries
                    .check_action(action)
                    .map_err(|error| self.invalid_input_error(error))?;
                self.conductor
                    .act(action.clone())
                    .map_err(|error| self.invalid_input_error(error))?;
            }
            ExternalInput::Step => self.step()?,
            ExternalInput::OutputReceived(store) => {
                let output = self.outputs.remove(store).ok_or_else(|| {
                    self.invalid_input_error(format!("unexpected output from {store}"))
                })?;
                self.conductor.submit_output(*store, output);
            }
            ExternalInput::StoreLate(store) => {
                let output = self.outputs.remove(store).ok_or_else(|| {
                    self.invalid_input_error(format!("{store} is late but has no output"))
                })?;
                self.late.insert(*store, output);
                self.conductor.on_store_late(*store);
            }
            ExternalInput::LateOutput(store) => {
                let output = self.late.remove(store).ok_or_else(|| {
                    self.invalid_input_error(format!("unexpected late output from {store}"))
                })?;
                self.conductor.submit_late_output(*store, output);
            }
            ExternalInput::DiskLate(store, seq) => self.conductor.on_write_late(*store, *seq),
            ExternalInput::DiskDone(store, seq) => self.complete_write(*store, *seq)?,
            ExternalInput::Loaded { store, last_write, image } => {
                self.load_disk(*store, *last_write, image.as_ref())?;
            }
            ExternalInput::DiskRead { store, image } => {
                // A run that continues this one may start the store.
                if self.conductor.stores_with_unread_disks().contains(store) {
                    self.machines.insert(*store, Machine::with_disk(MemoryDisk::with_rows(image)));
                }
                self.conductor.on_disk_read(*store, image.clone());
            }
            ExternalInput::LoadLate(store) => self.conductor.on_load_late(*store),
            ExternalInput::LoadFailed(store, stop) => {
                self.conductor.on_load_failed(*store, stop.clone());
            }
            ExternalInput::Exited(store, stop) => {
                self.conductor.on_process_exit(*store, stop.clone());
            }
            ExternalInput::Client(input) => {
                self.conductor
                    .replay_client_input(input.clone())
                    .map_err(|error| self.invalid_input_error(error))?;
            }
        }
        self.verify_and_apply_effects()
    }

    fn step(&mut self) -> Result<(), Divergence> {
        loop {
            match self.conductor.step_one() {
                Next::Round(round) => return self.dispatch_round(&round),
                Next::Held(pending) => self.complete_pending_writes(&pending)?,
                Next::Idle { .. } => return Err(self.invalid_input_error("a step with no input")),
            }
        }
    }

    /// Replays a disk load. A store's disk image is recorded only on its first start in a segment;
    /// later starts use the disk that the previous process left.
    fn load_disk(
        &mut self,
        store: StoreId,
        seq: WriteSeq,
        image: Option<&DiskImage>,
    ) -> Result<(), Divergence> {
        let event = self.event();
        if let Some(image) = image {
            let unusable = |stop| Divergence::Disk { event, store, stop };
            let disk = MemoryDisk::from_image(image).map_err(unusable)?;
            if rows::last_write(image).map_err(unusable)? != seq {
                return Err(self.invalid_input_error(format!(
                    "the last write on the disk of {store} differs from the recording"
                )));
            }
            self.machines.insert(store, Machine::with_disk(disk));
        } else {
            let flushed = self.machines.get_mut(&store).map(|machine| {
                let flushed = machine.flush(seq, |_| {});
                machine.crash(0, |_| {});
                flushed
            });
            if flushed != Some(Ok(())) {
                return Err(
                    self.invalid_input_error(format!("{store} starts from an unknown disk"))
                );
            }
        }
        if !self.conductor.is_awaiting_load(store, image.is_some()) {
            return Err(self
                .invalid_input_error(format!("the disk of {store} was loaded without a request")));
        }
        self.conductor.on_disk_loaded(store, seq, image.cloned());
        Ok(())
    }

    fn finish(self, segment: &Segment) -> Result<SegmentEnd, Divergence> {
        let event = self.event();
        let found = self.conductor.run_hash();
        let recorded = segment.end.run_hash;
        let missing = self.recorded.len();
        if missing > 0 {
            return Err(Divergence::OutputsMissing { event, missing });
        }
        if found != recorded {
            return Err(Divergence::RunHash { event, found, recorded });
        }
        Ok(SegmentEnd::new(&self.conductor, |store| self.machines.get(&store)?.server()))
    }
}
