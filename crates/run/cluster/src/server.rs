//! A server of the cluster, and `Machine`, which pairs it with an in-memory disk.

use std::{
    panic::{self, AssertUnwindSafe},
    sync::Arc,
};

use frames::action::{Action, ActionError};
use raftstore::{RuleRegistry, Store, image::MemoryDisk};
use scheduler::{Scheduler, rules::Rules as SchedulerRules};
use serde::Serialize;
use types::{
    data::DataReport,
    disk::{DiskImage, DiskWrite},
    event::EventId,
    id::{StoreId, WriteSeq},
    io::{BootConfig, Envelope, Output, Stop},
    time::StoreTime,
    view::{Fact, FactBody},
};

use crate::round::StoreRequest;

/// Either a store or the scheduler, whose ID is [`StoreId::SCHEDULER`].
#[derive(Debug, Clone, Serialize)]
pub enum Server {
    Store(Box<Store>),
    Scheduler(Box<Scheduler>),
}

impl Server {
    /// Boots from `image`, which is empty for a new disk. Fails if the disk cannot be used.
    pub fn boot(
        config: &BootConfig,
        rule_registries: &RuleRegistries,
        image: &DiskImage,
        now: StoreTime,
        event: EventId,
        output: &mut Output,
    ) -> Result<Self, Stop> {
        if config.store == StoreId::SCHEDULER {
            let rules = rule_registries.scheduler;
            let scheduler =
                Scheduler::boot_with_registry(config, rules, image, now, event, output)?;
            return Ok(Self::Scheduler(Box::new(scheduler)));
        }
        let mut store =
            Store::boot_with_registry(config, rule_registries.stores, image, now, event, output)?;
        store.report_data(output);
        output.facts.push(Fact {
            cause: event,
            waited_for: None,
            region: config.first_region.id,
            body: FactBody::Data(DataReport::on_disk(image)),
        });
        Ok(Self::Store(Box::new(store)))
    }

    pub fn handle(&mut self, envelope: &Envelope, output: &mut Output) {
        match self {
            Self::Store(store) => {
                store.handle(envelope, output);
                store.report_data(output);
            }
            Self::Scheduler(scheduler) => scheduler.handle(envelope, output),
        }
    }

    /// A hash of the entire in-memory state.
    #[must_use]
    pub fn state_hash(&self) -> u64 {
        match self {
            Self::Store(store) => store.state_hash(),
            Self::Scheduler(scheduler) => scheduler.state_hash(),
        }
    }

    /// Reorganizes the data so that clones share more memory. The logical state is unchanged.
    fn optimize_for_cloning(&mut self) {
        if let Self::Store(store) = self {
            store.optimize_for_cloning();
        }
    }

    /// Makes a store report each `Ready` as a fact. Its behavior is unchanged.
    fn report_readys(&mut self) {
        if let Self::Store(store) = self {
            store.report_readys();
        }
    }

    #[must_use]
    pub fn store(&self) -> Option<&Store> {
        match self {
            Self::Store(store) => Some(store),
            Self::Scheduler(_) => None,
        }
    }

    #[must_use]
    pub fn scheduler(&self) -> Option<&Scheduler> {
        match self {
            Self::Scheduler(scheduler) => Some(scheduler),
            Self::Store(_) => None,
        }
    }
}

/// The registries of injected bugs for stores and for the scheduler. They are not recorded, so a
/// replay must supply the same ones.
#[derive(Debug, Clone, Copy, Default)]
pub struct RuleRegistries {
    pub stores: RuleRegistry,
    pub scheduler: RuleRegistry<SchedulerRules>,
}

impl RuleRegistries {
    /// Rejects an action that names an injected bug that is in neither registry.
    pub fn check_action(&self, action: &Action) -> Result<(), ActionError> {
        match action {
            Action::Rule { name: Some(name), .. }
                if !self.stores.contains(name) && !self.scheduler.contains(name) =>
            {
                Err(ActionError::NoSuchRules { name: name.clone() })
            }
            _ => Ok(()),
        }
    }
}

/// Uses the given registry for stores and an empty one for the scheduler.
impl From<RuleRegistry> for RuleRegistries {
    fn from(stores: RuleRegistry) -> Self {
        Self { stores, ..Self::default() }
    }
}

/// Executes a request: either boots `server` from the disk that `image` returns, or passes it a
/// batch of inputs (an envelope). `output` must be empty.
///
/// # Panics
///
/// Panics if an envelope arrives before the server has booted.
pub fn call_server(
    server: &mut Option<Server>,
    request: &StoreRequest,
    registries: &RuleRegistries,
    image: impl FnOnce() -> DiskImage,
    output: &mut Output,
) {
    match request {
        StoreRequest::Boot { config, now, event } => {
            match Server::boot(config, registries, &image(), *now, *event, output) {
                Ok(booted) => *server = Some(booted),
                Err(stop) => {
                    output.clear();
                    output.stop = Some(stop);
                }
            }
        }
        StoreRequest::Handle(envelope) => {
            let server = server.as_mut().expect("server has not booted");
            server.handle(envelope, output);
        }
    }
}

/// A server, its disk, and its pending writes.
#[derive(Debug, Clone, Serialize)]
pub(crate) struct Machine {
    server: Option<Server>,
    disk: MemoryDisk,
    /// Writes that are not on disk yet, in order.
    writing: Vec<Arc<DiskWrite>>,
    /// Rows to corrupt once it is known which pending writes have survived the crash. A replay
    /// learns that only when the store restarts.
    corruptions: Vec<u64>,
}

/// The error returned when the conductor expects a write that the server has not requested.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) struct NoSuchWrite {
    /// The sequence number of the last write that reached the disk.
    pub(crate) last: WriteSeq,
}

impl Machine {
    /// A machine with an empty disk.
    pub(crate) fn new() -> Self {
        Self::with_disk(MemoryDisk::new())
    }

    pub(crate) const fn with_disk(disk: MemoryDisk) -> Self {
        Self { server: None, disk, writing: Vec::new(), corruptions: Vec::new() }
    }

    /// Returns the server, or `None` while it is down.
    pub(crate) const fn server(&self) -> Option<&Server> {
        self.server.as_ref()
    }

    pub(crate) const fn disk(&self) -> &MemoryDisk {
        &self.disk
    }

    /// Lets clones of the server share more memory.
    pub(crate) fn optimize_for_cloning(&mut self) {
        self.server.iter_mut().for_each(Server::optimize_for_cloning);
    }

    pub(crate) fn report_readys(&mut self) {
        self.server.iter_mut().for_each(Server::report_readys);
    }

    pub(crate) fn queue_write(&mut self, write: Arc<DiskWrite>) {
        self.writing.push(write);
    }

    pub(crate) fn unqueue_write(&mut self, seq: WriteSeq) {
        self.writing.retain(|write| write.seq != seq);
    }

    /// The number of writes that are not on disk yet.
    pub(crate) const fn pending_write_count(&self) -> usize {
        self.writing.len()
    }

    /// The write that reaches the disk next.
    pub(crate) fn next_write(&self) -> Option<&DiskWrite> {
        self.writing.first().map(Arc::as_ref)
    }

    /// Flips one bit of a row on disk. Returns `false` if the disk is empty.
    pub(crate) fn corrupt_row(&mut self, nth: u64) -> bool {
        if self.writing.is_empty() {
            return self.disk.corrupt_row(nth);
        }
        self.corruptions.push(nth);
        true
    }

    /// Passes `request` to the server with [`call_server`]. If `output` contains a disk write, the
    /// caller must queue or discard it.
    pub(crate) fn handle_request(
        &mut self,
        request: &StoreRequest,
        registries: &RuleRegistries,
        output: &mut Output,
    ) {
        call_server(&mut self.server, request, registries, || self.disk.image(), output);
    }

    /// Like [`Machine::handle_request`], but also queues the disk write in `output`, if any.
    pub(crate) fn handle_and_queue_write(
        &mut self,
        request: &StoreRequest,
        registries: &RuleRegistries,
        mut output: Box<Output>,
    ) -> Box<Output> {
        self.handle_request(request, registries, &mut output);
        self.writing.extend(output.write.clone());
        output
    }

    /// Like [`Machine::handle_and_queue_write`], but catches a panic and stops only this server.
    pub(crate) fn handle_catching_panic(
        &mut self,
        request: &StoreRequest,
        registries: &RuleRegistries,
        output: Box<Output>,
    ) -> Box<Output> {
        let call = AssertUnwindSafe(|| self.handle_and_queue_write(request, registries, output));
        panic::catch_unwind(call).unwrap_or_else(|payload| {
            self.server = None;
            let message = payload
                .downcast_ref::<String>()
                .map(String::as_str)
                .or_else(|| payload.downcast_ref::<&str>().copied())
                .unwrap_or("unknown panic")
                .to_owned();
            Box::new(Output { stop: Some(Stop::Panic { message }), ..Output::default() })
        })
    }

    /// Persists the pending writes up to sequence number `seq`, passing each to `done`.
    pub(crate) fn flush(
        &mut self,
        seq: WriteSeq,
        mut done: impl FnMut(&DiskWrite),
    ) -> Result<(), NoSuchWrite> {
        let count = self.writing.iter().take_while(|write| write.seq <= seq).count();
        for write in self.writing.drain(..count) {
            done(&write);
            self.disk.apply_owned(Arc::unwrap_or_clone(write));
        }
        let last = self.disk.last_write();
        if last < seq {
            return Err(NoSuchWrite { last });
        }
        Ok(())
    }

    /// Persists all pending writes, passing each to `done`.
    pub(crate) fn flush_all(&mut self, mut done: impl FnMut(&DiskWrite)) {
        for write in self.writing.drain(..) {
            done(&write);
            self.disk.apply_owned(Arc::unwrap_or_clone(write));
        }
    }

    /// Ends the process. The first `durable` pending writes are persisted; the rest are lost and
    /// returned.
    pub(crate) fn crash(
        &mut self,
        durable: usize,
        done: impl FnMut(&DiskWrite),
    ) -> Vec<Arc<DiskWrite>> {
        let lost = self.writing.split_off(durable.min(self.writing.len()));
        self.flush_all(done);
        for nth in self.corruptions.drain(..) {
            self.disk.corrupt_row(nth);
        }
        self.server = None;
        lost
    }
}
