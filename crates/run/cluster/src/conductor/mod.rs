//! The virtual-time event loop.
//!
//! The conductor decides which event happens next but performs no I/O. Its host executes the steps
//! returned by [`Conductor::next`] and reports store outputs, completed disk writes and process
//! exits. The same sequence of calls produces the same run on every host.

mod actions;
mod admin;
mod buffer_pool;
mod frame;
mod incidents;
mod lateness;
mod machines;
mod manual_clients;
mod messages;
mod ordering;
mod outages;
mod outcomes;
mod outputs;
mod pace;
mod planned_crash;
mod rounds;
mod significance;
mod workload;

use buffer_pool::BufferPool;
use bytes::Bytes;
use frames::{Incident, OperationState, until::Until};
use invariants::{Counts, Moment, Violation};
use serde::Serialize;
use types::{
    codec,
    event::EventId,
    id::{ClientId, Incarnation, PeerId, RegionId, StoreId, WriteSeq},
    io::{BootConfig, Output},
    raft::Preset,
    settings::Settings,
    sorted::{SortedMap, SortedSet},
    store::{PeerMeta, Region, RegionEpoch},
    time::{StoreTime, VirtualTime},
};

use crate::{
    admin_tracker::AdminTracker,
    client::{Client, ClientContext},
    fault_counts::{FaultCounter, FaultCounts},
    id_allocator::IdAllocator,
    invariant_monitor::InvariantMonitor,
    network::{Network, NetworkCounts},
    projection::{Actors, Deliveries, Projection},
    queue::{Event, Queue, ceil_ms},
    recording::{Checkpoint, ExternalInput, OutputHash, Position, Recorder, RecordingIndex},
    request_costs::RequestCosts,
    rng::Rng,
    round::{HostEffect, Round},
    saved::{MAX_SAVED_REGIONS, SavedCluster, SavedProcessState, SavedStore, newest_operations},
    slot::{Load, ProcessState, Slot},
    workload::{History, HistoryEvent, KeyTable, LoadMeter, OperationGenerator, WorkloadPlan},
};
pub use manual_clients::ClientInput;
use manual_clients::ClientLoss;
pub(crate) use planned_crash::PlannedCrash;
pub use planned_crash::has_voted;

/// The client controlled from the UI. Workload clients use the subsequent IDs.
pub const UI_CLIENT: ClientId = ClientId::new(1);

/// The configuration of a new cluster.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct ClusterConfig {
    /// The cluster settings, which must be valid.
    pub settings: Settings,
    /// Automatic clients that run alongside the UI client.
    pub workload: Option<WorkloadPlan>,
}

/// The event loop of one simulated cluster.
///
/// [`Conductor::state_hash`] hashes the serialized form of this struct. Fields that do not affect
/// the run are skipped, and so is `projection`, although it decides when an admin request is
/// delivered and how it ends. It is derived from the stores' outputs, and the hash covers those
/// decisions through `admin` and `queue`.
#[derive(Debug, Clone, Serialize)]
pub struct Conductor {
    #[serde(serialize_with = "crate::saved::serialize_hashed_settings")]
    settings: Settings,
    workload: Option<WorkloadPlan>,
    region: Region,
    event: EventId,
    now: VirtualTime,
    /// When the latest event or action happened. Only frames report it.
    #[serde(skip)]
    last_change: VirtualTime,
    run_hash: u64,
    rng: Rng,
    queue: Queue,
    network: Network,
    slots: SortedMap<StoreId, Slot>,
    /// The ID for the next store to be added.
    next_store: StoreId,
    /// Allocates region and peer IDs. Unused if the cluster has a scheduler.
    ids: IdAllocator,
    clients: SortedMap<ClientId, Client>,
    /// Simulated loss of client requests and replies. Set only when a test drives the clients.
    #[serde(skip_serializing_if = "Option::is_none")]
    client_loss: Option<ClientLoss>,
    round: Option<OpenRound>,
    /// Writes that the host has completed ahead of their simulated completion time. They are
    /// excluded from the state hash, because the run must not depend on the host's speed.
    #[serde(skip)]
    completed_writes: SortedSet<(StoreId, WriteSeq)>,
    #[serde(skip)]
    effects: Vec<HostEffect>,
    #[serde(skip)]
    recorder: Option<Recorder>,
    #[serde(skip)]
    projection: Projection,
    #[serde(skip)]
    actors: Actors,
    #[serde(skip)]
    deliveries: Deliveries,
    #[serde(skip)]
    incidents: Vec<Incident>,
    admin: AdminTracker,
    #[serde(skip)]
    history: History,
    #[serde(skip)]
    invariant_monitor: Option<InvariantMonitor>,
    #[serde(skip)]
    counter: FaultCounter,
    #[serde(skip)]
    meter: LoadMeter,
    #[serde(skip)]
    costs: RequestCosts,
    #[serde(skip)]
    buffers: BufferPool,
}

/// A round that is waiting for store outputs.
#[derive(Debug, Clone, Default, Serialize)]
struct OpenRound {
    pending: SortedMap<StoreId, PendingOutput>,
}

/// The output expected from one store in an open round.
#[derive(Debug, Clone, Serialize)]
struct PendingOutput {
    incarnation: Incarnation,
    /// The event from which the output's message IDs are derived.
    event: EventId,
    /// `None` until the store responds.
    output: Option<Box<Output>>,
}

impl Conductor {
    /// Creates a new cluster.
    ///
    /// # Panics
    ///
    /// Panics if the settings or the workload are invalid.
    #[must_use]
    pub fn create(config: ClusterConfig) -> Self {
        Self::resume(SavedCluster::fresh(config.settings, config.workload))
    }

    /// Resumes a saved cluster in its next segment, with the same clock, partition, crashed stores,
    /// settings and operations. Save the cluster again before running it, because the segment
    /// number and store incarnations have changed.
    ///
    /// # Panics
    ///
    /// Panics if `saved` is invalid. A successfully decoded value is always valid.
    #[must_use]
    pub fn resume(saved: SavedCluster) -> Self {
        Self::resume_with_hash(saved.start_hash(), saved)
    }

    /// A replay starts from the recorded hash, so that it does not depend on today's formats.
    pub(crate) fn resume_with_hash(run_hash: u64, saved: SavedCluster) -> Self {
        if let Err(error) = saved.check() {
            panic!("a conductor cannot start from this cluster: {error}");
        }
        let segment = saved.segment + 1;
        let settings = saved.settings;
        let region = first_region(&settings);
        let mut conductor = Self {
            settings,
            workload: saved.workload,
            event: EventId { segment, seq: 0 },
            now: saved.now,
            last_change: saved.now,
            run_hash,
            rng: Rng::new(&("conductor", settings.seed, segment)),
            queue: Queue::default(),
            network: Network::new(saved.cut.clone(), &saved.blocked, &saved.links),
            slots: SortedMap::new(),
            next_store: saved.next_store,
            ids: if segment == 1 { saved.ids } else { saved.ids.after_reload() },
            clients: SortedMap::new(),
            client_loss: None,
            round: None,
            completed_writes: SortedSet::new(),
            effects: Vec::new(),
            recorder: Some(Recorder::new(segment, run_hash, &saved)),
            projection: Projection::new(&region),
            actors: Actors::default(),
            deliveries: Deliveries::default(),
            incidents: saved.incidents.clone(),
            admin: AdminTracker::default(),
            history: History::default(),
            invariant_monitor: None,
            counter: FaultCounter::new(settings),
            meter: LoadMeter::default(),
            costs: RequestCosts::default(),
            buffers: BufferPool::default(),
            region,
        };
        conductor.projection.restore(&saved.regions);
        conductor.restore_stores(&saved.stores);
        conductor.restore_admin_requests(&saved.pending_admin);
        conductor.restore_clients(saved);
        conductor
    }

    fn restore_stores(&mut self, stores: &[SavedStore]) {
        for store in stores {
            let id = store.id;
            let state = match &store.state {
                SavedProcessState::Up | SavedProcessState::Crashed => ProcessState::Crashed,
                SavedProcessState::Stopped(stop) => ProcessState::Stopped(stop.clone()),
            };
            let slot = Slot {
                rules: store.rules.clone(),
                is_full: store.is_full,
                is_corrupted: store.is_corrupted,
                clock: store.clock,
                ..Slot::new(id, store.incarnation, state)
            };
            self.slots.insert(id, slot);
            if store.is_full {
                self.effects.push(HostEffect::Fill { store: id, full: true });
            }
            if store.state == SavedProcessState::Up {
                self.start_store(id, ceil_ms(self.now));
            }
        }
    }

    /// Starts a new process for `store`, scheduled to boot at `due`.
    fn start_store(&mut self, store: StoreId, due: VirtualTime) {
        let boot = self.queue.push(due, Event::Boot { store });
        let slot = expect_slot(&mut self.slots, store);
        slot.incarnation = slot.incarnation.next();
        slot.state = ProcessState::Starting(Load::Due { boot, loaded: false });
        self.effects.push(HostEffect::Load {
            store,
            incarnation: slot.incarnation,
            image: !slot.is_image_recorded,
        });
    }

    fn restore_clients(&mut self, saved: SavedCluster) {
        let mut ui_client = Client::new(UI_CLIENT, self.region.clone(), None);
        ui_client.restore(saved.operations, saved.last_operation, self.now);
        self.clients.insert(UI_CLIENT, ui_client);
        let Some(plan) = self.workload else {
            return;
        };
        let keys = KeyTable::new(&plan);
        for nth in 1..=u64::from(plan.clients) {
            let id = UI_CLIENT.plus(nth);
            let segment = self.event.segment;
            let generator =
                OperationGenerator::new(plan, keys.clone(), self.settings.seed, segment, id);
            let mut client = Client::new(id, self.region.clone(), Some(generator));
            // Operation IDs must be unique across reloads, but a workload client's last operation
            // ID is not saved. Each segment therefore gets its own range.
            client.restore(Vec::new(), u64::from(segment - 1) << 32, self.now);
            self.clients.insert(id, client);
            self.with_client(id, Client::schedule_next_operation);
        }
    }

    /// Takes the effects that the host must execute immediately. Call this after every call to
    /// another method of the conductor. The first effects tell the host to load each store's disk,
    /// and virtual time does not advance until the disks are loaded.
    pub fn take_effects(&mut self) -> Vec<HostEffect> {
        std::mem::take(&mut self.effects)
    }

    /// Returns the state that [`Conductor::resume`] needs. The state is small, so save it after
    /// every action and a few times per second. Virtual time since the last save is lost on reload.
    #[must_use]
    pub fn saved_state(&self) -> SavedCluster {
        let ui_client = &self.clients[&UI_CLIENT];
        SavedCluster {
            segment: self.event.segment,
            settings: self.settings,
            workload: self.workload,
            now: self.now,
            run_hash: self.run_hash,
            cut: self.network.partition_groups().to_vec(),
            blocked: self.network.blocked_links(),
            links: self.network.link_overrides(),
            stores: self.slots.values().map(saved_store).collect(),
            next_store: self.next_store,
            operations: newest_operations(ui_client.operations()),
            last_operation: ui_client.last_operation(),
            ids: self.ids,
            pending_admin: self.saved_requests(),
            regions: self.projection.saved_regions().take(MAX_SAVED_REGIONS).collect(),
            incidents: self.all_incidents(),
        }
    }

    /// Returns an empty output buffer, reusing a pooled allocation if possible.
    pub fn take_output_buffer(&mut self) -> Box<Output> {
        self.buffers.take_output()
    }

    /// Puts the buffers of a finished round back into the pool for reuse.
    pub fn recycle_round(&mut self, round: Round) {
        self.buffers.recycle_round(round);
    }

    #[must_use]
    pub const fn now(&self) -> VirtualTime {
        self.now
    }

    /// The ID of the last processed event.
    #[must_use]
    pub const fn event(&self) -> EventId {
        self.event
    }

    /// The current virtual time and event.
    #[must_use]
    pub const fn moment(&self) -> Moment {
        Moment { at: self.now, event: self.event }
    }

    /// A hash of all events and store outputs so far, excluding facts.
    #[must_use]
    pub const fn run_hash(&self) -> u64 {
        self.run_hash
    }

    /// A hash of the conductor's own state, including its requests. It leaves out the stores, and
    /// the view of them that is derived from their outputs.
    #[must_use]
    pub fn state_hash(&self) -> u64 {
        codec::hash_of(self)
    }

    #[must_use]
    pub const fn settings(&self) -> &Settings {
        &self.settings
    }

    /// The cluster's initial region, from which a store with an empty disk bootstraps.
    #[must_use]
    pub const fn region(&self) -> &Region {
        &self.region
    }

    /// Returns the running stores, except those whose output is overdue. The state of such a store
    /// depends on the host's timing, so a replay may not reproduce it.
    #[must_use]
    pub fn running_stores(&self) -> Vec<(StoreId, Incarnation)> {
        self.slots
            .values()
            .filter(|slot| slot.state == ProcessState::Up && slot.late.is_none())
            .map(|slot| (slot.id, slot.incarnation))
            .collect()
    }

    /// Starts recording the UI client's operations in the history. Without that client's writes,
    /// the history cannot be checked for linearizability. Call [`Conductor::take_history`]
    /// regularly to keep the history below its size limit.
    pub fn enable_ui_client_history(&mut self) {
        let Some(ui_client) = self.clients.get_mut(&UI_CLIENT) else {
            return;
        };
        ui_client.enable_history();
        // Also record the operations from before a reload whose result is unknown, because they may
        // still take effect.
        for operation in ui_client.operations() {
            if matches!(operation.state, OperationState::Unknown { .. }) {
                self.history.push(HistoryEvent::Invoked {
                    client: UI_CLIENT,
                    operation: operation.id,
                    at: operation.submitted,
                    command: operation.command.clone(),
                });
                self.history.push(HistoryEvent::Returned {
                    client: UI_CLIENT,
                    operation: operation.id,
                    at: self.now,
                    state: operation.state.clone(),
                });
            }
        }
    }

    /// Network statistics for this segment.
    #[must_use]
    pub const fn network_counts(&self) -> NetworkCounts {
        self.network.counts
    }

    /// Takes the workload clients' history since the last call. See also
    /// [`Conductor::enable_ui_client_history`].
    pub fn take_history(&mut self) -> History {
        std::mem::take(&mut self.history)
    }

    /// Sets the event at which the driver should pause. This does not affect the run. The driver
    /// should call [`Conductor::take_stop_event_reached`] after each round.
    pub fn set_stop_event(&mut self, until: Option<Until>) {
        self.projection.set_stop_event(until);
    }

    /// Whether the event set by [`Conductor::set_stop_event`] has occurred since the last call.
    pub fn take_stop_event_reached(&mut self) -> bool {
        self.projection.take_stop_event_reached()
    }

    /// How often each fault had an effect in this segment.
    #[must_use]
    pub const fn fault_counts(&self) -> FaultCounts {
        self.counter.fault_counts
    }

    /// Takes the bytes recorded since the last call. Returns an empty vector while a round is open.
    /// Concatenating the chunks of all segments yields the recording.
    pub fn take_chunk(&mut self) -> Vec<u8> {
        self.take_chunk_after(None)
    }

    /// Like [`Conductor::take_chunk`], but omits what the chunks in `index` contain. The index must
    /// have seen every chunk of this segment.
    pub fn take_chunk_after(&mut self, index: Option<&mut RecordingIndex>) -> Vec<u8> {
        let checkpoint = Checkpoint { seq: self.event.seq, now: self.now, run_hash: self.run_hash };
        match &mut self.recorder {
            Some(recorder) if self.round.is_none() => recorder.take_chunk(checkpoint, index),
            _ => Vec::new(),
        }
    }

    /// Enables invariant checking for this segment. Call this before any other method. It does not
    /// affect the run.
    pub fn enable_invariant_checks(&mut self) {
        let is_fresh = self.event.segment == 1;
        self.invariant_monitor = Some(InvariantMonitor::new(is_fresh.then_some(&self.region)));
    }

    /// The first invariant violation since [`Conductor::enable_invariant_checks`]. Checking stops
    /// after a violation.
    #[must_use]
    pub fn violation(&self) -> Option<&Violation> {
        self.invariant_monitor.as_ref().and_then(InvariantMonitor::violation)
    }

    /// Statistics on the checks performed since [`Conductor::enable_invariant_checks`].
    #[must_use]
    pub fn invariant_counts(&self) -> Counts {
        self.invariant_monitor.as_ref().map(InvariantMonitor::counts).unwrap_or_default()
    }

    fn notify_monitor(&mut self, notify: impl FnOnce(&mut InvariantMonitor, Moment)) {
        let moment = self.moment();
        if let Some(invariant_monitor) = &mut self.invariant_monitor {
            notify(invariant_monitor, moment);
        }
    }

    /// Stops recording. While recording, memory use grows until [`Conductor::take_chunk`] is
    /// called.
    pub fn stop_recording(&mut self) {
        self.recorder = None;
    }

    /// Leaves the stores' keys and values out of this segment's frames, which speeds up a run that
    /// nobody watches.
    pub fn ignore_data(&mut self) {
        self.projection.ignore_data();
    }

    /// Takes the hashes of all store outputs since the last call. Used by replay.
    pub(crate) fn take_output_hashes(&mut self) -> Vec<OutputHash> {
        self.recorder.as_mut().map(Recorder::take_output_hashes).unwrap_or_default()
    }

    /// Advances the clock to the recorded time `now`. Used by replay.
    pub(crate) fn advance_to(&mut self, now: VirtualTime) {
        self.now = self.now.max(now);
    }

    /// Whether the next round boots the stores of a resumed cluster.
    #[must_use]
    pub fn is_restarting(&self) -> bool {
        self.event.segment > 1
            && self.event.seq == 0
            && self.next_event_time() == Some(ceil_ms(self.now))
    }

    /// The time of the next event.
    #[must_use]
    pub fn next_event_time(&self) -> Option<VirtualTime> {
        self.queue.first().map(|(key, _)| key.due)
    }

    fn record_input(&mut self, input: ExternalInput) {
        let at = Position { seq: self.event.seq, closed: self.round.is_none(), now: self.now };
        if let Some(recorder) = &mut self.recorder {
            recorder.record(at, input);
        }
    }

    fn boot_config(&self, store: StoreId, incarnation: Incarnation) -> BootConfig {
        BootConfig {
            store,
            incarnation,
            seed: codec::hash_of(&("store", self.settings.seed, store, incarnation)),
            first_region: self.region.clone(),
            options: self.settings.store_options(),
            scheduler: self.settings.scheduler_options(),
            has_consecutive_region_ids: self.settings.preset == Preset::Raft,
            rules: self.slots[&store].rules.clone(),
        }
    }

    /// All stores, running or not, and the scheduler.
    pub fn stores(&self) -> impl Iterator<Item = StoreId> {
        self.slots.keys().copied()
    }

    #[must_use]
    pub fn is_disk_full(&self, store: StoreId) -> bool {
        self.slots.get(&store).is_some_and(|slot| slot.is_full)
    }

    /// Returns whether the disk load that `store` is waiting for must include the full image, or
    /// `None` if no load is pending.
    pub(crate) fn pending_load(&self, store: StoreId) -> Option<bool> {
        let slot = self.slots.get(&store)?;
        slot.is_awaiting_load().then_some(!slot.is_image_recorded)
    }

    /// The time on a store's own clock.
    fn store_time(&self, store: StoreId) -> StoreTime {
        self.slots[&store].clock.reading_at(self.now)
    }

    /// Runs a closure on a client and its [`ClientContext`]. Returns `None` if there is no such
    /// client.
    fn with_client<T>(
        &mut self,
        id: ClientId,
        call: impl FnOnce(&mut Client, &mut ClientContext<'_>) -> T,
    ) -> Option<T> {
        let client = self.clients.get_mut(&id)?;
        let shed_before = self.history.shed;
        let mut ctx = ClientContext {
            now: self.now,
            segment: self.event.segment,
            settings: &self.settings,
            stores: &self.slots,
            queue: &mut self.queue,
            rng: &mut self.rng,
            history: &mut self.history,
            latency_us: None,
        };
        let result = call(client, &mut ctx);
        if let Some(latency_us) = ctx.latency_us {
            self.meter.record_acknowledgment(self.now, latency_us);
        }
        self.meter.sample_at(self.now).shed += self.history.shed - shed_before;
        if id == UI_CLIENT {
            if let Some((store, fact)) = client.take_refusal(self.event) {
                self.projection.list_fact(store, self.now, fact);
            }
            self.track_client_messages();
        }
        Some(result)
    }
}

/// Returns the slot of a store that must exist. Unlike `Conductor::slot_mut`, this leaves the
/// conductor's other fields available to the caller.
#[track_caller]
fn expect_slot(slots: &mut SortedMap<StoreId, Slot>, store: StoreId) -> &mut Slot {
    let Some(slot) = slots.get_mut(&store) else {
        panic!("{store} is not part of the cluster");
    };
    slot
}

fn saved_store(slot: &Slot) -> SavedStore {
    SavedStore {
        id: slot.id,
        incarnation: slot.incarnation,
        rules: slot.rules.clone(),
        state: match &slot.state {
            ProcessState::Starting(_) | ProcessState::Up => SavedProcessState::Up,
            ProcessState::Crashed => SavedProcessState::Crashed,
            ProcessState::Stopped(stop) => SavedProcessState::Stopped(stop.clone()),
        },
        is_full: slot.is_full,
        is_corrupted: slot.is_corrupted,
        clock: slot.clock,
    }
}

/// Returns the initial region, which covers all keys. Each peer has the same ID as its store.
fn first_region(settings: &Settings) -> Region {
    let peer = |id| PeerMeta { id: PeerId::new(id), store: StoreId::new(id) };
    Region {
        id: RegionId::new(1),
        start: Bytes::new(),
        end: Bytes::new(),
        epoch: RegionEpoch { conf_ver: 1, version: 1 },
        peers: (1..=settings.replicas.min(settings.stores)).map(peer).collect(),
    }
}
