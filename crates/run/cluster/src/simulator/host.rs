//! The processes and disks of a simulated cluster, in memory.
//!
//! A process can crash for three reasons (see [`CrashCause`]). On a crash, a random prefix of its
//! pending writes is persisted and the rest are lost, as on a real disk.

use frames::{PendingIo, action::Action};
use raftstore::{image::MemoryDisk, rows};
use serde::Serialize;
use types::{
    id::{StoreId, WriteSeq},
    io::{Input, Output},
    raft::{RaftFact, Role},
    sorted::{SortedMap, SortedSet},
    time::VirtualTime,
    view::{Fact, FactBody, RegionChange},
};

use crate::{
    conductor::{Conductor, has_voted},
    fault_counts::{has_raft_state, installs_snapshot, writes_entries},
    host_event::HostEvent,
    rng::Rng,
    round::{Delivery, HostEffect, Next, Round, StoreRequest},
    server::{Machine, RuleRegistries, Server},
    simulator::{CrashPoint, event_log::EventLog},
};

/// Fault injection settings for a simulated host. By default, no delays are injected.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default, Serialize)]
pub struct HostConfig {
    pub seed: u64,
    /// The probability that a store's output is late, in thousandths.
    pub late_outputs_permille: u64,
    /// The probability that a write is delayed when the conductor waits for it, in thousandths.
    pub late_disks_permille: u64,
    /// The probability that a disk load is late, in thousandths.
    pub late_loads_permille: u64,
    /// The probability that a store crashes when it is sent a request, in thousandths. The store
    /// restarts shortly afterward.
    pub crashes_permille: u64,
    /// Whether all events are kept for [`super::Simulation::take_observed`].
    pub observe: bool,
    /// Whether a server's panic stops only that server instead of aborting the run.
    pub catch_panics: bool,
}

impl HostConfig {
    /// Returns a configuration with no delays or random crashes.
    #[must_use]
    pub fn new(seed: u64) -> Self {
        Self { seed, ..Self::default() }
    }

    /// Returns a configuration with late outputs, slow disks and random crashes.
    #[must_use]
    pub fn unreliable(seed: u64) -> Self {
        Self {
            late_outputs_permille: 15,
            late_disks_permille: 30,
            late_loads_permille: 300,
            crashes_permille: 2,
            ..Self::new(seed)
        }
    }
}

/// Counts of the faults and traffic in a whole simulated run.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default)]
pub struct HostCounts {
    /// Crashes in which an in-flight write survived.
    pub open_writes_kept: u64,
    /// Crashes that lost an in-flight write.
    pub open_writes_lost: u64,
    pub late_outputs: u64,
    /// Delayed disk writes that contain entries, a vote or a snapshot.
    pub late_disks: u64,
    pub late_loads: u64,
    /// Crashes injected at random or at a [`CrashPoint`] while the round was waiting for the
    /// store's output.
    pub crashes_unanswered: u64,
    /// Crashes injected at random or at a [`CrashPoint`] while the round was not waiting for the
    /// store's output.
    pub crashes_answered: u64,
    /// Crashes that lost a write of log entries.
    pub entries_lost: u64,
    /// Crashes requested by an action in which the store was a leader or lost a write of Raft state
    /// (entries, a vote or a snapshot).
    pub effective_crashes: u64,
    /// Random crashes in which the store was a leader or lost a write of Raft state (entries, a
    /// vote or a snapshot).
    pub effective_crashes_in_round: u64,
    /// Messages that stores received.
    pub messages: u64,
    /// Crashes at [`CrashPoint::BeforeWrite`].
    pub crashes_before_write: u64,
    /// Crashes at [`CrashPoint::AfterWrite`].
    pub crashes_after_write: u64,
    /// Crashes at [`CrashPoint::AfterMessages`].
    pub crashes_after_messages: u64,
    /// Crashes at [`CrashPoint::InSnapshotInstall`].
    pub crashes_in_snapshot_install: u64,
    /// Crashes at [`CrashPoint::BetweenSplitSteps`].
    pub crashes_between_split_steps: u64,
    /// Writes of entries, a vote or a snapshot that a full disk rejected.
    pub full_disks: u64,
    /// Rows with a flipped bit.
    pub rows_corrupted: u64,
    /// Wiped disks that were not empty.
    pub disks_wiped: u64,
}

/// An output, write, load or restart that the host has delayed.
#[derive(Debug, Clone, Serialize)]
struct LateEvent {
    /// The value of [`SimulatedHost::steps`] at which the event fires.
    due_step: u64,
    store: StoreId,
    kind: LateKind,
}

#[derive(Debug, Clone, Serialize)]
enum LateKind {
    Output(Box<Output>),
    Disk(WriteSeq),
    Load,
    /// The restart of a store that crashed at random or at a [`CrashPoint`].
    Start,
}

/// A crash that the host injects during a round.
#[derive(Clone, Copy)]
struct RandomCrash {
    store: StoreId,
    /// Whether the store's output reaches the conductor before the crash.
    is_after_output: bool,
}

/// The maximum delay of a late event, measured in [`SimulatedHost::steps`].
const MAX_DELAY_STEPS: u64 = 40;

/// Whether the round notifies the store that a write is durable.
fn reports_durable_write(round: &Round, store: StoreId) -> bool {
    let delivery = round.deliveries.iter().find(|delivery| delivery.store == store);
    match delivery.map(|delivery| &delivery.request) {
        Some(StoreRequest::Handle(envelope)) => {
            envelope.inputs.iter().any(|delivered| matches!(delivered.input, Input::Durable(_)))
        }
        Some(StoreRequest::Boot { .. }) | None => false,
    }
}

/// Whether the store is a leader after these facts, or `None` if they contain no role change.
fn is_leader_after(facts: &[Fact]) -> Option<bool> {
    facts.iter().rev().find_map(|fact| match &fact.body {
        FactBody::Raft(RaftFact::RoleChanged { role, .. }) => Some(*role == Role::Leader),
        _ => None,
    })
}

fn has_split(facts: &[Fact]) -> bool {
    facts
        .iter()
        .any(|fact| matches!(fact.body, FactBody::RegionChanged { by: RegionChange::Split, .. }))
}

/// The simulated host. Only the fields that affect the run are serialized.
#[derive(Debug, Clone, Serialize)]
pub(super) struct SimulatedHost {
    config: HostConfig,
    #[serde(skip)]
    registries: RuleRegistries,
    rng: Rng,
    machines: SortedMap<StoreId, Machine>,
    /// The starting stores whose disks are not loaded yet. The value is `true` if the conductor
    /// needs the full disk image.
    loading: SortedMap<StoreId, bool>,
    late: Vec<LateEvent>,
    /// Stores that do not respond until [`SimulatedHost::set_stuck`] clears the flag.
    stuck: SortedSet<StoreId>,
    /// The point at which each store will crash next.
    crash_points: SortedMap<StoreId, CrashPoint>,
    /// Stores with a full disk.
    full: SortedSet<StoreId>,
    /// Stores whose in-flight write is always lost in a crash. Other stores' writes may survive.
    unwritable: SortedSet<StoreId>,
    /// Stores whose newest durable write contains entries, a vote or a snapshot.
    wrote_raft_state: SortedSet<StoreId>,
    /// Counts the calls of [`SimulatedHost::deliver_late_events`].
    steps: u64,
    #[serde(skip)]
    event_log: EventLog,
    #[serde(skip)]
    counts: HostCounts,
    /// Stores whose last reported role is leader.
    #[serde(skip)]
    leading: SortedSet<StoreId>,
    /// The cause of the crash in progress. Used only to decide which counter in `counts` to
    /// increment.
    #[serde(skip)]
    crash_cause: CrashCause,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum CrashCause {
    /// The conductor ends the process, for example after [`Action::Crash`].
    Conductor,
    /// The host injects a random crash while a round is open. See [`HostConfig::crashes_permille`].
    Random,
    /// The store reached the [`CrashPoint`] that a script has set.
    CrashPoint,
}

impl SimulatedHost {
    pub(super) fn new(config: HostConfig, registries: RuleRegistries) -> Self {
        Self {
            config,
            registries,
            rng: Rng::new(&("host", config.seed)),
            machines: SortedMap::new(),
            loading: SortedMap::new(),
            late: Vec::new(),
            stuck: SortedSet::new(),
            crash_points: SortedMap::new(),
            full: SortedSet::new(),
            unwritable: SortedSet::new(),
            wrote_raft_state: SortedSet::new(),
            steps: 0,
            event_log: EventLog::new(config.observe),
            counts: HostCounts::default(),
            leading: SortedSet::new(),
            crash_cause: CrashCause::Conductor,
        }
    }

    pub(super) const fn registries(&self) -> &RuleRegistries {
        &self.registries
    }

    pub(super) fn server(&self, store: StoreId) -> Option<&Server> {
        self.machines.get(&store).and_then(Machine::server)
    }

    pub(super) fn disk(&self, store: StoreId) -> Option<&MemoryDisk> {
        self.machines.get(&store).map(Machine::disk)
    }

    pub(super) const fn event_log_mut(&mut self) -> &mut EventLog {
        &mut self.event_log
    }

    pub(super) const fn counts(&self) -> HostCounts {
        self.counts
    }

    /// Disables delays, random crashes and crash points.
    pub(super) fn end_faults(&mut self) {
        self.crash_points.clear();
        self.config = HostConfig {
            observe: self.config.observe,
            catch_panics: self.config.catch_panics,
            ..HostConfig::new(self.config.seed)
        };
    }

    /// Runs the next round due at or before `until`. Returns `false` if there is none.
    pub(super) fn advance(&mut self, conductor: &mut Conductor, until: VirtualTime) -> bool {
        self.deliver_late_events(conductor, false);
        match conductor.next(until) {
            Next::Round(round) => self.run_round(conductor, round),
            Next::Held(pending) => self.resolve_pending_io(conductor, &pending),
            // Delays are measured in host steps rather than virtual time. An idle cluster takes no
            // steps, so deliver all delayed events now.
            Next::Idle { .. } if !self.deliver_late_events(conductor, true) => return false,
            Next::Idle { .. } => {}
        }
        self.execute_effects(conductor);
        true
    }

    /// Processes exactly one event.
    pub(super) fn step(&mut self, conductor: &mut Conductor) {
        loop {
            match conductor.step_one() {
                Next::Round(round) => {
                    self.run_round(conductor, round);
                    self.execute_effects(conductor);
                    return;
                }
                Next::Held(pending) => self.resolve_pending_io(conductor, &pending),
                Next::Idle { .. } => return,
            }
            self.execute_effects(conductor);
        }
    }

    /// Executes the conductor's pending effects.
    pub(super) fn execute_effects(&mut self, conductor: &mut Conductor) {
        for effect in conductor.take_effects() {
            match effect {
                HostEffect::Crash { store } => self.crash(conductor, store),
                HostEffect::Load { store, image, .. } => {
                    self.machines.entry(store).or_insert_with(Machine::new);
                    self.loading.insert(store, image);
                }
                HostEffect::Fill { store, full } => self.set_disk_full(store, full),
                HostEffect::Corrupt { store, nth } => self.corrupt_disk(store, nth),
                HostEffect::Wipe { store, replacement } => self.wipe_disk(store, replacement),
            }
        }
    }

    /// Crashes a store the next time that it reaches `point`.
    pub(super) fn crash_at(&mut self, store: StoreId, point: CrashPoint) {
        self.crash_points.insert(store, point);
    }

    fn set_disk_full(&mut self, store: StoreId, full: bool) {
        if full {
            self.full.insert(store);
        } else {
            self.full.remove(&store);
            self.unwritable.remove(&store);
        }
    }

    fn corrupt_disk(&mut self, store: StoreId, nth: u64) {
        if let Some(machine) = self.machines.get_mut(&store)
            && machine.corrupt_row(nth)
        {
            self.counts.rows_corrupted += 1;
        }
    }

    /// Gives the replacement store an empty disk, which is marked full if the old one was.
    fn wipe_disk(&mut self, store: StoreId, replacement: StoreId) {
        let old = self.machines.remove(&store);
        if old.is_some_and(|machine| !machine.disk().rows().is_empty()) {
            self.counts.disks_wiped += 1;
        }
        if self.full.remove(&store) {
            self.full.insert(replacement);
        }
        self.crash_points.remove(&store);
        self.late.retain(|late| late.store != store);
    }

    /// While `stuck` is `true`, the host withholds the store's outputs.
    pub(super) fn set_stuck(&mut self, store: StoreId, stuck: bool) {
        if stuck {
            self.stuck.insert(store);
        } else {
            self.stuck.remove(&store);
        }
    }

    pub(super) fn crash_all(&mut self, conductor: &Conductor) {
        let stores: Vec<StoreId> = self.machines.keys().copied().collect();
        for store in stores {
            self.crash(conductor, store);
        }
        self.late.clear();
    }

    fn crash(&mut self, conductor: &Conductor, store: StoreId) {
        self.loading.remove(&store);
        self.late.retain(|late| late.store != store || matches!(late.kind, LateKind::Start));
        let moment = conductor.moment();
        let Some(machine) = self.machines.get_mut(&store) else {
            return;
        };
        let was_running = machine.server().is_some();
        let mut durable = self.rng.index(machine.pending_write_count() + 1);
        if self.unwritable.remove(&store) {
            durable = 0;
        }
        let lost = machine.crash(durable, |write| self.event_log.on_write(moment, store, write));
        if was_running {
            self.event_log.push(moment, store, || HostEvent::Down);
        }
        if durable > 0 {
            self.counts.open_writes_kept += 1;
        }
        if !lost.is_empty() {
            self.counts.open_writes_lost += 1;
        }
        if lost.iter().any(|write| writes_entries(write)) {
            self.counts.entries_lost += 1;
        }
        let was_leader = self.leading.remove(&store);
        if was_leader || lost.iter().any(|write| has_raft_state(write)) {
            match self.crash_cause {
                CrashCause::Conductor => self.counts.effective_crashes += 1,
                CrashCause::Random => self.counts.effective_crashes_in_round += 1,
                CrashCause::CrashPoint => {}
            }
        }
    }

    fn run_round(&mut self, conductor: &mut Conductor, round: Round) {
        let mut late = Vec::new();
        // An event in this round may have stopped a store.
        self.execute_effects(conductor);
        let random_crash = self.pick_random_crash(&round);
        for delivery in &round.deliveries {
            let store = delivery.store;
            let output = self.call_store(conductor, delivery);
            let late_by_chance = self.rng.chance(self.config.late_outputs_permille);
            if late_by_chance || self.stuck.contains(&store) {
                late.push((store, output));
                continue;
            }
            let crash = random_crash.filter(|crash| crash.store == store);
            if crash.is_some_and(|crash| !crash.is_after_output) {
                self.crash_and_schedule_restart(conductor, store, CrashCause::Random);
                continue;
            }
            let crashes = self.trigger_crash_point_on_output(&round, store, &output);
            conductor.submit_output(store, output);
            if crashes {
                self.crash_and_schedule_restart(conductor, store, CrashCause::CrashPoint);
            } else if crash.is_some() && conductor.is_round_open() {
                self.crash_and_schedule_restart(conductor, store, CrashCause::Random);
            }
        }
        for (store, output) in late {
            // The round no longer waits for a crashed store, but it does wait for one that failed
            // to boot, even though that store has no `Server`.
            if conductor.pending_outputs().contains(&PendingIo::Output { store }) {
                conductor.on_store_late(store);
                self.counts.late_outputs += 1;
                self.delay_event(store, LateKind::Output(output));
            }
        }
        conductor.recycle_round(round);
    }

    /// Returns `true` if `output` triggers the store's crash point. In that case, also clears the
    /// crash point and counts the crash.
    fn trigger_crash_point_on_output(
        &mut self,
        round: &Round,
        store: StoreId,
        output: &Output,
    ) -> bool {
        let write = output.write.as_deref();
        let is_reached = match self.crash_points.get(&store) {
            Some(CrashPoint::BeforeWrite) => write.is_some_and(has_raft_state),
            Some(CrashPoint::AfterMessages) => {
                !output.messages.is_empty()
                    && self.wrote_raft_state.contains(&store)
                    && reports_durable_write(round, store)
            }
            Some(CrashPoint::BetweenSplitSteps) => has_split(&output.facts),
            Some(CrashPoint::AfterWrite | CrashPoint::InSnapshotInstall) | None => false,
        };
        if is_reached {
            let counts = &mut self.counts;
            match self.crash_points.remove(&store) {
                Some(CrashPoint::BeforeWrite) => {
                    self.unwritable.insert(store);
                    counts.crashes_before_write += 1;
                }
                Some(CrashPoint::BetweenSplitSteps) => counts.crashes_between_split_steps += 1,
                _ => counts.crashes_after_messages += 1,
            }
        }
        is_reached
    }

    /// Returns `true` if completing the in-flight write triggers the store's crash point. In that
    /// case, also clears the crash point and counts the crash.
    fn trigger_crash_point_on_write(&mut self, store: StoreId) -> bool {
        let open = self.machines.get(&store).and_then(Machine::next_write);
        let counts = &mut self.counts;
        let count = match (self.crash_points.get(&store), open) {
            (Some(CrashPoint::AfterWrite), Some(write)) if has_raft_state(write) => {
                &mut counts.crashes_after_write
            }
            (Some(CrashPoint::InSnapshotInstall), Some(write)) if installs_snapshot(write) => {
                &mut counts.crashes_in_snapshot_install
            }
            _ => return false,
        };
        *count += 1;
        self.crash_points.remove(&store);
        true
    }

    /// Randomly picks a store to crash during this round, if any.
    fn pick_random_crash(&mut self, round: &Round) -> Option<RandomCrash> {
        let permille = self.config.crashes_permille;
        let mut chosen = None;
        for delivery in &round.deliveries {
            let crashes = self.rng.chance(permille);
            let is_after_output = self.rng.chance(500);
            if crashes {
                chosen = Some(RandomCrash { store: delivery.store, is_after_output });
            }
        }
        chosen
    }

    fn crash_and_schedule_restart(
        &mut self,
        conductor: &mut Conductor,
        store: StoreId,
        cause: CrashCause,
    ) {
        let pending = PendingIo::Output { store };
        let unanswered = conductor.pending_outputs().contains(&pending);
        if conductor.act(Action::Crash { store }).is_ok() {
            if unanswered {
                self.counts.crashes_unanswered += 1;
            } else {
                self.counts.crashes_answered += 1;
            }
            self.crash_cause = cause;
            self.execute_effects(conductor);
            self.crash_cause = CrashCause::Conductor;
            self.delay_event(store, LateKind::Start);
        }
    }

    fn call_store(&mut self, conductor: &mut Conductor, delivery: &Delivery) -> Box<Output> {
        let store = delivery.store;
        let buffer = conductor.take_output_buffer();
        let moment = conductor.moment();
        if let StoreRequest::Handle(envelope) = &delivery.request {
            for delivered in &envelope.inputs {
                match &delivered.input {
                    Input::Request(request) => {
                        self.event_log.push(moment, store, || HostEvent::Request(request.clone()));
                    }
                    Input::Message(_) => self.counts.messages += 1,
                    _ => {}
                }
            }
        }
        let machine = self.machines.get_mut(&store).expect("a store is loaded before it is called");
        let output = if self.config.catch_panics {
            machine.handle_catching_panic(&delivery.request, &self.registries, buffer)
        } else {
            machine.handle_and_queue_write(&delivery.request, &self.registries, buffer)
        };
        if let Some(write) = &output.write
            && self.full.contains(&store)
        {
            self.unwritable.insert(store);
            self.counts.full_disks += u64::from(has_raft_state(write));
        }
        if conductor.crashes_at_vote(store) && has_voted(&output) {
            self.unwritable.insert(store);
        }
        if let Some(leads) = is_leader_after(&output.facts) {
            if leads {
                self.leading.insert(store);
            } else {
                self.leading.remove(&store);
            }
        }
        self.event_log.on_output(moment, store, &output);
        output
    }

    /// Completes or delays each write, load and output that the clock is waiting for.
    fn resolve_pending_io(&mut self, conductor: &mut Conductor, pending: &[PendingIo]) {
        for pending in pending {
            match *pending {
                PendingIo::Disk { store, seq } => {
                    if self.rng.chance(self.config.late_disks_permille) {
                        conductor.on_write_late(store, seq);
                        let open = self.machines.get(&store).and_then(Machine::next_write);
                        self.counts.late_disks += u64::from(open.is_some_and(has_raft_state));
                        self.delay_event(store, LateKind::Disk(seq));
                    } else {
                        self.complete_write(conductor, store, seq);
                    }
                }
                PendingIo::Load { store } => {
                    if self.rng.chance(self.config.late_loads_permille) {
                        conductor.on_load_late(store);
                        self.counts.late_loads += 1;
                        self.delay_event(store, LateKind::Load);
                    } else {
                        self.load_disk(conductor, store);
                    }
                }
                PendingIo::Output { .. } => {
                    assert!(!self.late.is_empty(), "round is waiting, but no output is delayed");
                    self.deliver_late_events(conductor, true);
                }
            }
        }
    }

    fn complete_write(&mut self, conductor: &mut Conductor, store: StoreId, seq: WriteSeq) {
        let crashes = self.trigger_crash_point_on_write(store);
        let moment = conductor.moment();
        let machine = self.machines.get_mut(&store).expect("a store is loaded before it writes");
        if machine.next_write().is_some_and(has_raft_state) {
            self.wrote_raft_state.insert(store);
        } else {
            self.wrote_raft_state.remove(&store);
        }
        if let Err(missing) =
            machine.flush(seq, |write| self.event_log.on_write(moment, store, write))
        {
            panic!("{store} never issued write {seq}: {missing:?}");
        }
        if crashes {
            self.crash_and_schedule_restart(conductor, store, CrashCause::CrashPoint);
        } else {
            conductor.on_write_done(store, seq);
        }
    }

    fn load_disk(&mut self, conductor: &mut Conductor, store: StoreId) {
        if let Some(wants_image) = self.loading.remove(&store) {
            let image = self.machines[&store].disk().image();
            match rows::last_write(&image) {
                Ok(seq) => conductor.on_disk_loaded(store, seq, wants_image.then_some(image)),
                Err(stop) => conductor.on_load_failed(store, stop),
            }
        }
    }

    fn delay_event(&mut self, store: StoreId, kind: LateKind) {
        let due_step = self.steps + self.rng.between(1, MAX_DELAY_STEPS);
        self.late.push(LateEvent { due_step, store, kind });
    }

    /// Delivers the late events that are due, or all of them if `all` is set. Returns whether there
    /// were any. A stuck store's output is still withheld.
    fn deliver_late_events(&mut self, conductor: &mut Conductor, all: bool) -> bool {
        self.steps += 1;
        if self.late.is_empty() {
            return false;
        }
        let due: Vec<LateEvent> = self
            .late
            .extract_if(.., |late| {
                let is_stuck =
                    matches!(late.kind, LateKind::Output(_)) && self.stuck.contains(&late.store);
                (all || late.due_step <= self.steps) && !is_stuck
            })
            .collect();
        let has_due_events = !due.is_empty();
        for late in due {
            let store = late.store;
            match late.kind {
                LateKind::Output(output) => {
                    conductor.submit_late_output(store, output);
                }
                LateKind::Disk(seq) => self.complete_write(conductor, store, seq),
                LateKind::Load => self.load_disk(conductor, store),
                // The script may have started the store already.
                LateKind::Start => drop(conductor.act(Action::Start { store })),
            }
            self.execute_effects(conductor);
        }
        has_due_events
    }
}
