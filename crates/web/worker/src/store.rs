//! The store worker: one [`raftstore::Store`] and its disk behind a message port. The scheduler
//! runs in the same kind of worker.
//!
//! Calls are handled as they arrive, even while a transaction is open. The worker never
//! communicates with the page directly.

use std::{
    cell::{Cell, RefCell},
    collections::VecDeque,
    rc::Rc,
    sync::Arc,
};

use cluster::{Report, Server, StoreRequest, call_server, has_voted};
use gloo_timers::{callback::Timeout, future::TimeoutFuture};
use mutants::RULE_REGISTRIES;
use protocol::storage;
use raftstore::rows;
use types::{
    disk::{DiskImage, DiskWrite, Table},
    id::WriteSeq,
    io::{Output, Stop},
};
use wasm_bindgen_futures::spawn_local;

use crate::{
    disk::{Disk, DiskError},
    locks::Lock,
    stored_clusters::lock_disk,
    wire::{FromStore, Open, StoreDisk, ToStore},
};

/// Initial backoff for a failed transaction, in milliseconds.
const INITIAL_BACKOFF_MS: u32 = 50;
const MAX_BACKOFF_MS: u32 = 2_000;
/// How long a store waits for its lock before it reports that, in milliseconds. A terminated worker
/// releases the lock within two seconds, but one in a frozen tab keeps it.
const LOCK_NOTICE_DELAY_MS: u32 = 5_000;

const CONDUCTOR: port::Server<ToStore, FromStore> = port::Server::NEW;

/// Starts the store worker.
pub(crate) fn run() {
    port::set_panic_hook(port::report_failure);
    let worker = Rc::new(StoreWorker::default());
    CONDUCTOR.serve(move |message| worker.on_message(message));
}

#[derive(Default)]
struct StoreWorker {
    /// The loaded disk image, kept until the store boots.
    image: Cell<Option<DiskImage>>,
    server: RefCell<Option<Server>>,
    disk: RefCell<Option<Rc<OpenDisk>>>,
    queue: RefCell<VecDeque<Arc<DiskWrite>>>,
    writing: Cell<bool>,
    /// Whether the disk-full fault is active.
    is_full: Cell<bool>,
}

/// The open disk, with the lock that protects it.
struct OpenDisk {
    name: String,
    disk: RefCell<Rc<Disk>>,
    _lock: Lock,
}

impl StoreWorker {
    fn on_message(self: &Rc<Self>, message: ToStore) {
        match message {
            ToStore::Open(open) => {
                let worker = Rc::clone(self);
                spawn_local(async move { worker.load_disk(open).await });
            }
            ToStore::Call(request) => self.handle_request(&request, false),
            ToStore::CallAndCrashAtVote(request) => self.handle_request(&request, true),
            ToStore::View(question) => {
                let server = self.server.borrow();
                let store = server.as_ref().and_then(Server::store);
                let view = store.map(|store| Box::new(store.outline()));
                CONDUCTOR.send(&FromStore::View(question, view));
            }
            ToStore::Hash(question) => {
                let hash = self.server.borrow().as_ref().map(Server::state_hash);
                CONDUCTOR.send(&FromStore::Hash(question, hash));
            }
            ToStore::Fill(full) => self.is_full.set(full),
            ToStore::BusyLoop { ms } => crate::spin_for_ms(ms),
            ToStore::Panic => panic!("a test asked this store to panic"),
        }
    }

    async fn load_disk(&self, open: Open) {
        let image = match open.disk {
            StoreDisk::Memory(image) => Ok(image),
            StoreDisk::IndexedDb { may_create } => {
                let name = storage::store_storage_name(&open.cluster, open.store);
                self.open_database(&name, may_create).await
            }
        };
        let report = match image {
            Ok(image) => {
                let report = Report::from_load(&image, open.wants_image);
                self.image.set(Some(image));
                report
            }
            Err(stop) => Report::LoadFailed(stop),
        };
        CONDUCTOR.send(&FromStore::Report(report));
    }

    async fn open_database(&self, name: &str, may_create: bool) -> Result<DiskImage, Stop> {
        let mut backoff = Backoff::default();
        loop {
            match lock_and_load_disk(name, may_create).await {
                Ok((disk, image)) => {
                    self.disk.replace(Some(Rc::new(disk)));
                    return Ok(image);
                }
                Err(error) => backoff.report_and_wait(error).await?,
            }
        }
    }

    fn handle_request(self: &Rc<Self>, request: &StoreRequest, crashes_at_vote: bool) {
        let mut output = Box::<Output>::default();
        let image = || self.image.take().expect("no disk image to boot from");
        call_server(&mut self.server.borrow_mut(), request, &RULE_REGISTRIES, image, &mut output);
        let write = output.write.clone();
        let crashes = crashes_at_vote && has_voted(&output);
        CONDUCTOR.send(&FromStore::Report(Report::Output(output)));
        if crashes {
            return port::global_scope().close();
        }
        // Queue the write only for an IndexedDB disk. The conductor applies writes to in-memory
        // disks.
        if let Some(write) = write
            && self.disk.borrow().is_some()
        {
            self.queue.borrow_mut().push_back(write);
            self.flush_write_queue();
        }
    }

    /// Applies the queued writes in order, one transaction at a time. A write that is being retried
    /// blocks all later ones.
    fn flush_write_queue(self: &Rc<Self>) {
        let Some(disk) = self.disk.borrow().clone() else { return };
        if self.writing.replace(true) {
            return;
        }
        let worker = Rc::clone(self);
        spawn_local(async move {
            while let Some(write) = worker.dequeue_write() {
                worker.wait_for_space().await;
                match disk.write(&write).await {
                    Ok(()) => CONDUCTOR.send(&FromStore::Durable(write.seq)),
                    Err(stop) => {
                        worker.server.take();
                        CONDUCTOR.send(&FromStore::Ended(stop));
                        return;
                    }
                }
            }
            worker.writing.set(false);
        });
    }

    /// Blocks while the disk-full fault is active. It reports nothing, because the browser's
    /// storage still works.
    async fn wait_for_space(&self) {
        while self.is_full.get() {
            TimeoutFuture::new(INITIAL_BACKOFF_MS).await;
        }
    }

    fn dequeue_write(&self) -> Option<Arc<DiskWrite>> {
        self.queue.borrow_mut().pop_front()
    }
}

/// Opens and loads the disk. Acquires the lock first to ensure that the previous worker has exited.
async fn lock_and_load_disk(
    name: &str,
    may_create: bool,
) -> Result<(OpenDisk, DiskImage), DiskError> {
    let notice = Timeout::new(LOCK_NOTICE_DELAY_MS, || CONDUCTOR.send(&FromStore::DiskLocked));
    let lock = lock_disk(name).await?;
    drop(notice);
    let disk =
        if may_create { Disk::open_or_create(name).await? } else { Disk::upgrade(name).await? };
    let image = match disk.load().await {
        Err(DiskError::Emptied) if may_create => {
            disk.wipe().await?;
            DiskImage::default()
        }
        image => image?,
    };
    let open = OpenDisk { name: name.to_owned(), disk: RefCell::new(Rc::new(disk)), _lock: lock };
    Ok((open, image))
}

impl OpenDisk {
    /// Applies one write, retrying until it succeeds.
    ///
    /// # Errors
    ///
    /// Returns the stop reason if the disk was modified externally.
    async fn write(&self, write: &DiskWrite) -> Result<(), Stop> {
        let mut backoff = Backoff::default();
        loop {
            let disk = Rc::clone(&self.disk.borrow());
            let Err(error) = disk.write(write).await else {
                return Ok(());
            };
            backoff.report_and_wait(error).await?;
            // The browser may have closed the connection, and may have deleted the data as well.
            match self.reopen(write.seq).await {
                Ok(true) => return Ok(()),
                Ok(false) => {}
                Err(error) => backoff.report_and_wait(error).await?,
            }
        }
    }

    /// Reopens the disk and returns whether the write numbered `seq` is already durable. Fails
    /// unless the last write on the disk has the number `seq` or the preceding one.
    async fn reopen(&self, seq: WriteSeq) -> Result<bool, DiskError> {
        let disk = Disk::open(&self.name).await?;
        let found = last_write(&disk.load().await?)?;
        self.disk.replace(Rc::new(disk));
        if found == seq || found.next() == seq {
            return Ok(found == seq);
        }
        Err(DiskError::BadRow {
            table: Table::Meta,
            reason: format!("write {seq} cannot follow write {found}"),
        })
    }
}

fn last_write(image: &DiskImage) -> Result<WriteSeq, DiskError> {
    rows::last_write(image)
        .map_err(|stop| DiskError::BadRow { table: Table::Meta, reason: stop.to_string() })
}

/// Exponential backoff for disk errors.
#[derive(Default)]
struct Backoff {
    ms: u32,
    reported_error: String,
}

impl Backoff {
    /// Reports the error to the conductor unless it is a repeat, then sleeps.
    ///
    /// # Errors
    ///
    /// Returns the stop reason if the error is not retryable.
    async fn report_and_wait(&mut self, error: DiskError) -> Result<(), Stop> {
        let reason = error.to_string();
        let is_full = error == DiskError::Full;
        if let Some(stop) = error.into_stop() {
            return Err(stop);
        }
        if self.reported_error != reason {
            self.reported_error.clone_from(&reason);
            let message =
                if is_full { FromStore::StorageFull } else { FromStore::DiskRefused { reason } };
            CONDUCTOR.send(&message);
        }
        self.ms = (self.ms * 2).clamp(INITIAL_BACKOFF_MS, MAX_BACKOFF_MS);
        TimeoutFuture::new(self.ms).await;
        Ok(())
    }
}
