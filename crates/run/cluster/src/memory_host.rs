//! The in-memory host. Stores respond immediately, and a write is durable as soon as the output
//! that contains it is delivered. A run on this host therefore depends only on the user's actions
//! and when they occur.
//!
//! The web app's simulated clusters and the submission checker both use this host, so an unmodified
//! submission always replays to the same hash. In contrast, [`crate::simulator`] injects delays and
//! lost writes, and [`crate::replay`] reads them from a recording.

use std::collections::VecDeque;

use frames::PendingIo;
use raftstore::{image::MemoryDisk, rows};
use serde::{Deserialize, Serialize};
use types::{
    disk::DiskImage,
    id::{StoreId, WriteSeq},
    io::{Output, Stop},
    sorted::SortedMap,
};

use crate::{
    conductor::{Conductor, has_voted},
    round::{HostEffect, Next, Round},
    server::{Machine, RuleRegistries, Server},
};

/// A message from a store's process to the conductor.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum Report {
    Loaded {
        /// The sequence number of the last write that is durable on the disk.
        last_write: WriteSeq,
        /// The disk contents, if [`HostEffect::Load`] requested them.
        image: Option<DiskImage>,
    },
    /// The disk is unusable, and a retry will not help.
    LoadFailed(Stop),
    /// The result of a [`StoreRequest`](crate::StoreRequest).
    Output(Box<Output>),
}

impl Report {
    /// Builds the report for loading a disk that contains `image`.
    #[must_use]
    pub fn from_load(image: &DiskImage, wants_image: bool) -> Self {
        rows::last_write(image).map_or_else(Self::LoadFailed, |last_write| Self::Loaded {
            last_write,
            image: wants_image.then(|| image.clone()),
        })
    }
}

/// The stores and disks of one [`Conductor`].
///
/// The host can also hold only the disks, for stores that run elsewhere: create each disk with
/// [`open_disk`](Self::open_disk) and pass the store's reports to [`deliver`](Self::deliver).
#[derive(Debug, Clone)]
pub struct MemoryHost {
    registries: RuleRegistries,
    machines: SortedMap<StoreId, Machine>,
    /// Reports that the conductor has not received yet, oldest first.
    reports: VecDeque<(StoreId, Report)>,
}

impl MemoryHost {
    #[must_use]
    pub fn new(registries: RuleRegistries) -> Self {
        Self { registries, machines: SortedMap::new(), reports: VecDeque::new() }
    }

    /// Creates a host that continues a run after its replay has finished. `machines` holds the
    /// replay's stores and disks, and `late` holds the overdue outputs that are not yet delivered.
    pub(crate) fn take_over(
        registries: RuleRegistries,
        conductor: &mut Conductor,
        machines: SortedMap<StoreId, Machine>,
        mut late: SortedMap<StoreId, Box<Output>>,
    ) -> Self {
        let mut host = Self::new(registries);
        host.machines = machines;
        let stores: Vec<StoreId> = conductor.stores().collect();
        for store in stores {
            let late = late.remove(&store);
            let machine = host.machine_mut(store);
            if let Some(write) = late.as_ref().and_then(|late| late.write.as_ref()) {
                // Remove the write from the queue, because delivering the late output will queue it
                // again.
                machine.unqueue_write(write.seq);
            }
            match conductor.pending_load(store) {
                Some(wants_image) => host.load_disk(store, wants_image),
                None if machine.server().is_none() => host.crash(store),
                None => host.flush_writes(conductor, store),
            }
            if let Some(output) = late {
                host.reports.push_back((store, Report::Output(output)));
            }
        }
        host
    }

    /// Returns the store's server, or `None` while the store is down.
    #[must_use]
    pub fn server(&self, store: StoreId) -> Option<&Server> {
        self.machines.get(&store)?.server()
    }

    /// Returns the store's disk, creating an empty one if needed.
    pub fn open_disk(&mut self, store: StoreId) -> &MemoryDisk {
        self.machine_mut(store).disk()
    }

    /// All disks, in the order of their stores.
    pub fn disks(&self) -> impl Iterator<Item = (StoreId, &MemoryDisk)> {
        self.machines.iter().map(|(store, machine)| (*store, machine.disk()))
    }

    pub fn insert_disk(&mut self, store: StoreId, disk: MemoryDisk) {
        self.machines.insert(store, Machine::with_disk(disk));
    }

    pub fn execute_effect(&mut self, conductor: &mut Conductor, effect: HostEffect) {
        match effect {
            HostEffect::Crash { store } => self.crash(store),
            HostEffect::Load { store, image, .. } => self.load_disk(store, image),
            HostEffect::Fill { full: true, .. } => {}
            HostEffect::Fill { store, full: false } => self.flush_writes(conductor, store),
            HostEffect::Corrupt { store, nth } => {
                if let Some(machine) = self.machines.get_mut(&store) {
                    machine.corrupt_row(nth);
                }
            }
            HostEffect::Wipe { store, .. } => drop(self.machines.remove(&store)),
        }
    }

    /// Ends the store's process. Its undelivered reports and pending writes are lost.
    pub fn crash(&mut self, store: StoreId) {
        self.reports.retain(|(from, _)| *from != store);
        if let Some(machine) = self.machines.get_mut(&store) {
            machine.crash(0, |_| {});
        }
    }

    /// Delivers a round's requests to the stores and queues their outputs.
    pub fn dispatch(&mut self, conductor: &mut Conductor, round: Round) {
        for delivery in &round.deliveries {
            let store = delivery.store;
            let mut output = conductor.take_output_buffer();
            let Some(machine) = self.machines.get_mut(&store) else {
                panic!("{store} received a request before its disk was loaded");
            };
            machine.handle_request(&delivery.request, &self.registries, &mut output);
            self.reports.push_back((store, Report::Output(output)));
        }
        conductor.recycle_round(round);
    }

    /// Removes the oldest queued report. Pass it to [`deliver`](Self::deliver).
    pub fn next_report(&mut self) -> Option<(StoreId, Report)> {
        self.reports.pop_front()
    }

    /// Passes a report to the conductor, and persists its write if this host holds the store's
    /// disk. Returns the stop reason if the store has stopped. Execute the conductor's effects
    /// afterward.
    pub fn deliver(
        &mut self,
        conductor: &mut Conductor,
        store: StoreId,
        report: Report,
    ) -> Option<Stop> {
        let stop = match report {
            Report::Loaded { last_write, image } => {
                conductor.on_disk_loaded(store, last_write, image);
                None
            }
            Report::LoadFailed(stop) => {
                conductor.on_load_failed(store, stop.clone());
                Some(stop)
            }
            Report::Output(output) => {
                let is_lost = conductor.crashes_at_vote(store) && has_voted(&output);
                let write = output.write.clone().filter(|_| !is_lost);
                let stop = output.stop.clone();
                conductor.submit_output(store, output);
                if let (Some(machine), Some(write)) = (self.machines.get_mut(&store), write) {
                    machine.queue_write(write);
                    self.flush_writes(conductor, store);
                }
                stop
            }
        };
        if stop.is_some() {
            self.crash(store);
        }
        stop
    }

    fn load_disk(&mut self, store: StoreId, wants_image: bool) {
        self.crash(store);
        let report = Report::from_load(&self.open_disk(store).image(), wants_image);
        self.reports.push_back((store, report));
    }

    /// Persists the store's pending writes, unless its disk is full.
    fn flush_writes(&mut self, conductor: &mut Conductor, store: StoreId) {
        if let Some(machine) = self.machines.get_mut(&store)
            && !conductor.is_disk_full(store)
        {
            machine.flush_all(|write| conductor.on_write_done(store, write.seq));
        }
    }

    fn machine_mut(&mut self, store: StoreId) -> &mut Machine {
        self.machines.entry(store).or_insert_with(Machine::new)
    }
}

/// A blocking driver, for callers without an event loop.
impl MemoryHost {
    /// Calls `next` until the conductor opens a round, and dispatches that round to the stores.
    /// Returns `false` if the conductor is idle.
    pub fn open_round(
        &mut self,
        conductor: &mut Conductor,
        next: impl Fn(&mut Conductor) -> Next,
    ) -> bool {
        loop {
            self.settle(conductor);
            match next(conductor) {
                Next::Round(round) => {
                    // An event in this round may have stopped a store.
                    self.execute_all_effects(conductor);
                    self.dispatch(conductor, round);
                    self.settle(conductor);
                    return true;
                }
                // All reports have been delivered, so the pending I/O cannot complete. Report it as
                // late instead of waiting.
                Next::Held(pending) => {
                    for io in pending {
                        report_late(conductor, io);
                    }
                }
                Next::Idle { .. } => return false,
            }
        }
    }

    /// Delivers all queued reports.
    pub fn close_round(&mut self, conductor: &mut Conductor) {
        while let Some((store, report)) = self.next_report() {
            self.deliver(conductor, store, report);
            self.execute_all_effects(conductor);
        }
    }

    /// Executes the conductor's effects and delivers the resulting reports. An open round stays
    /// open. Call this after each action.
    pub fn settle(&mut self, conductor: &mut Conductor) {
        self.execute_all_effects(conductor);
        if !conductor.is_round_open() {
            self.close_round(conductor);
        }
    }

    fn execute_all_effects(&mut self, conductor: &mut Conductor) {
        for effect in conductor.take_effects() {
            self.execute_effect(conductor, effect);
        }
    }
}

/// Makes the conductor stop waiting for a store output, a write or a disk load.
pub fn report_late(conductor: &mut Conductor, pending: PendingIo) {
    match pending {
        PendingIo::Output { store } => conductor.on_store_late(store),
        PendingIo::Disk { store, seq } => conductor.on_write_late(store, seq),
        PendingIo::Load { store } => conductor.on_load_late(store),
    }
}
