//! Checks the invariants while a conductor runs, on every host.
//!
//! The monitor observes events in the order in which the conductor accepts them, so a run and its
//! replay report the same violation at the same event.
//!
//! The monitor cannot read the disks. It takes each write's contents from the output that issues
//! it, and its completion from the corresponding event. When a crashed store restarts, the disk's
//! last write shows which in-flight writes survived. The disk is trusted even if it contains a
//! write that appeared in no output. Tracking individual keys would require a copy of all data, so
//! the monitor does not check invariant M10 (a disk holds no keys outside its regions).

use std::collections::VecDeque;

use invariants::{Checker, Counts, DiskChange, Moment, Observation, Violation};
use types::{
    disk::DiskWrite,
    id::{StoreId, WriteSeq},
    io::Output,
    sorted::SortedMap,
    store::{Region, Request},
};

use crate::checker_adapter::{disk_changes, new_checker};

#[derive(Debug, Clone, Default)]
pub(crate) struct InvariantMonitor {
    checker: Checker,
    disks: SortedMap<StoreId, Disk>,
    /// The first invariant violation. Nothing is checked after it, because later violations may
    /// only be its consequences.
    violation: Option<Box<Violation>>,
}

/// A store's disk state, as inferred from its outputs.
#[derive(Debug, Clone, Default)]
struct Disk {
    /// The sequence number of the last write that the store started. After a restart, it is
    /// initially that of the last write on the disk.
    last: WriteSeq,
    /// Writes that may not be durable yet, and their changes.
    pending: VecDeque<(WriteSeq, Vec<DiskChange>)>,
    /// Whether the disk contains a write that the monitor never saw in any of the store's outputs.
    has_unknown_write: bool,
}

impl InvariantMonitor {
    /// Creates a monitor. `fresh` is the first region of a new cluster, or `None` for a resumed
    /// cluster, whose stores report their regions at startup.
    pub(crate) fn new(fresh: Option<&Region>) -> Self {
        Self { checker: fresh.map(new_checker).unwrap_or_default(), ..Self::default() }
    }

    pub(crate) fn violation(&self) -> Option<&Violation> {
        self.violation.as_deref()
    }

    /// Statistics on the checks performed.
    pub(crate) fn counts(&self) -> Counts {
        self.checker.counts()
    }

    /// Observes a store's output as the conductor applies it.
    pub(crate) fn on_output(&mut self, moment: Moment, store: StoreId, output: &Output) {
        if self.violation.is_some() {
            return;
        }
        if std::mem::take(&mut self.disks.entry(store).or_default().has_unknown_write) {
            self.checker.discard_store(store);
        }
        for fact in &output.facts {
            self.observe(moment, store, Observation::Fact(fact));
        }
        for message in &output.messages {
            self.observe(moment, store, Observation::Sent(message));
        }
        for reply in &output.replies {
            self.observe(moment, store, Observation::Reply(reply));
        }
        for reply in &output.routes {
            self.observe(moment, store, Observation::RouteReply(reply));
        }
        if let Some(write) = &output.write {
            self.on_write_started(store, write);
        }
    }

    /// Observes a client request just before it reaches a store.
    pub(crate) fn on_request(&mut self, moment: Moment, store: StoreId, request: &Request) {
        self.observe(moment, store, Observation::Request(request));
    }

    fn on_write_started(&mut self, store: StoreId, write: &DiskWrite) {
        let disk = self.disks.entry(store).or_default();
        disk.last = write.seq;
        disk.pending.push_back((write.seq, disk_changes(write).collect()));
    }

    /// Observes that a store's writes up to `seq` are durable, before the store is notified.
    pub(crate) fn on_durable(&mut self, moment: Moment, store: StoreId, seq: WriteSeq) {
        let disk = self.disks.entry(store).or_default();
        let mut done = Vec::new();
        while let Some((_, changes)) = disk.pending.pop_front_if(|(pending, _)| *pending <= seq) {
            done.extend(changes);
        }
        for change in &done {
            self.observe(moment, store, Observation::Disk(change));
        }
    }

    /// Observes the exit of a store's process.
    pub(crate) fn on_process_end(&mut self, moment: Moment, store: StoreId) {
        self.observe(moment, store, Observation::Down);
    }

    /// Observes a starting store whose disk contains the writes up to `seq`.
    pub(crate) fn on_loaded(&mut self, moment: Moment, store: StoreId, seq: WriteSeq) {
        self.on_durable(moment, store, seq);
        let disk = self.disks.entry(store).or_default();
        disk.pending.clear();
        // `has_unknown_write` stays set if the store crashes again before its first output.
        disk.has_unknown_write |= seq > disk.last;
        disk.last = seq;
    }

    fn observe(&mut self, moment: Moment, store: StoreId, observation: Observation<'_>) {
        if self.violation.is_none() {
            self.violation = self.checker.observe(moment, store, observation).err();
        }
    }
}
