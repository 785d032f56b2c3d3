//! Checks the invariants while a conductor runs, on every host.
//!
//! The monitor sees everything in the order in which the conductor accepts it. So a run and its
//! replay get the same verdict at the same event.
//!
//! The monitor cannot read the disks. It learns the content of a write from the answer that starts
//! the write, and its end from the event that reports it. When a crashed store restarts, the cycle
//! of its disk shows which open writes survived. The monitor trusts the disk, even if no answer
//! mentioned the write. It does not see single keys, because this would need a copy of all data. So
//! it does not check invariant M10 (a disk holds no keys outside its regions).

use std::collections::VecDeque;

use invariants::{Checker, Counts, DiskChange, Moment, Observation, Violation};
use types::{
    disk::DiskWrite,
    id::{Cycle, StoreId},
    io::Output,
    sorted::SortedMap,
    store::{Region, Request},
};

use crate::checker_adapter::{changes, new_checker};

#[derive(Debug, Clone, Default)]
pub(crate) struct InvariantMonitor {
    checker: Checker,
    disks: SortedMap<StoreId, Disk>,
    /// The first violation. Nothing is checked after it, because later violations may only be its
    /// consequences.
    violation: Option<Box<Violation>>,
}

/// What the answers of a store say about its disk.
#[derive(Debug, Clone, Default)]
struct Disk {
    /// The newest write that the store started, or that its disk held when it was loaded.
    last: Cycle,
    /// Writes that may not be durable yet, and their changes.
    open: VecDeque<(Cycle, Vec<DiskChange>)>,
    /// Whether the disk has a write that no answer mentioned.
    has_unknown_write: bool,
}

impl InvariantMonitor {
    /// Creates a monitor. `fresh` is the first region of a new cluster. Without it, the disks are
    /// not empty, and the stores report their regions when they start.
    pub(crate) fn new(fresh: Option<&Region>) -> Self {
        Self {
            checker: fresh.map(new_checker).unwrap_or_default(),
            ..Self::default()
        }
    }

    pub(crate) fn violation(&self) -> Option<&Violation> {
        self.violation.as_deref()
    }

    /// Counts of what was checked.
    pub(crate) fn counts(&self) -> Counts {
        self.checker.counts()
    }

    /// The conductor carries out an answer of a store.
    pub(crate) fn answered(&mut self, moment: Moment, store: StoreId, output: &Output) {
        if self.violation.is_some() {
            return;
        }
        if std::mem::take(&mut self.disks.entry(store).or_default().has_unknown_write) {
            self.checker.forget_store(store);
        }
        for fact in &output.facts {
            self.observe(moment, store, Observation::Fact(fact));
        }
        for message in &output.messages {
            self.observe(moment, store, Observation::Sent(message));
        }
        for reply in &output.replies {
            self.observe(moment, store, Observation::Answered(reply));
        }
        for reply in &output.routes {
            self.observe(moment, store, Observation::Routed(reply));
        }
        if let Some(write) = &output.write {
            self.write_started(store, write);
        }
    }

    /// A client's request is about to reach a store.
    pub(crate) fn asked(&mut self, moment: Moment, store: StoreId, request: &Request) {
        self.observe(moment, store, Observation::Asked(request));
    }

    fn write_started(&mut self, store: StoreId, write: &DiskWrite) {
        let disk = self.disks.entry(store).or_default();
        disk.last = write.cycle;
        disk.open.push_back((write.cycle, changes(write).collect()));
    }

    /// The writes of a store up to `cycle` are durable. The store does not know it yet.
    pub(crate) fn durable(&mut self, moment: Moment, store: StoreId, cycle: Cycle) {
        let disk = self.disks.entry(store).or_default();
        let mut done = Vec::new();
        while let Some((_, changes)) = disk.open.pop_front_if(|(open, _)| *open <= cycle) {
            done.extend(changes);
        }
        for change in &done {
            self.observe(moment, store, Observation::Disk(change));
        }
    }

    /// The process of a store ended.
    pub(crate) fn ended(&mut self, moment: Moment, store: StoreId) {
        self.observe(moment, store, Observation::Down);
    }

    /// A store is starting. The newest write on its disk is `cycle`.
    pub(crate) fn loaded(&mut self, moment: Moment, store: StoreId, cycle: Cycle) {
        self.durable(moment, store, cycle);
        let disk = self.disks.entry(store).or_default();
        disk.open.clear();
        // The flag stays set if the store crashes again before its first answer.
        disk.has_unknown_write |= cycle > disk.last;
        disk.last = cycle;
    }

    fn observe(&mut self, moment: Moment, store: StoreId, observation: Observation<'_>) {
        if self.violation.is_none() {
            self.violation = self.checker.observe(moment, store, observation).err();
        }
    }
}
