//! Opens a cluster: selects the disk backend, acquires the lock, and loads the saved state.

use std::{
    cell::{Cell, RefCell},
    collections::VecDeque,
    rc::Rc,
};

use cluster::{ClusterConfig, Conductor};
use protocol::{ClusterName, DiskKind, FromConductor, NEW_CLUSTER, OpenError};
use raftstore::image::MemoryDisk;
use types::{disk::Table, id::StoreId, io::Stop, settings::Settings, sorted::SortedMap};
use wasm_bindgen::{JsCast, JsValue, closure::Closure};
use wasm_bindgen_futures::spawn_local;
use web_sys::{BroadcastChannel, MessageEvent};

use super::{ConductorWorker, PAGE, Phase, cluster_db::ClusterDb, live::Live};
use crate::{
    disk::{Disk, DiskError},
    locks::{self, Lock, LockMode},
    stored_clusters::{
        Leftovers, claim_unused_name, find_leftovers, is_name_taken, lock_disk, wipe_all_disks,
    },
};

/// How long another tab may take to release a cluster, in milliseconds.
const HANDOVER_TIMEOUT_MS: u32 = 2_000;
/// Time to wait for the lock before checking for another tab's reply, in milliseconds.
const LOCK_WAIT_MS: u32 = 250;
/// Number of attempts to acquire the lock. A conductor that has just exited, for example on reload,
/// does not reply, and a busy browser can take up to two seconds to release its lock.
const LOCK_ATTEMPTS: u32 = 12;
/// The message that a tab broadcasts to request a takeover of the cluster.
const TAKEOVER_REQUEST: &str = "take over";
/// The message that a tab broadcasts before opening the cluster, to detect a current owner.
const PROBE_REQUEST: &str = "who is there";
/// The current owner's reply to `PROBE_REQUEST`.
const PROBE_REPLY: &str = "here";

/// A cluster locked by this conductor, whether or not it is running.
pub(super) struct ClusterHandle {
    pub(super) cluster: ClusterName,
    pub(super) disks: DiskKind,
    /// The cluster's database, or `None` if persistent storage is unavailable or not used. In that
    /// case, `lock` and `channel` are `None` too.
    pub(super) db: Option<Rc<ClusterDb>>,
    lock: RefCell<Option<Lock>>,
    channel: RefCell<Option<Channel>>,
}

impl ClusterHandle {
    /// Returns the database to save to, or `None` if the cluster is not persisted.
    pub(super) fn writable_db(&self) -> Option<&Rc<ClusterDb>> {
        let db = self.db.as_ref();
        db.filter(|_| !matches!(self.disks, DiskKind::Memory { .. }))
    }

    /// Returns a handle with a different disk backend and moves the lock to it.
    fn with_disk_kind(&self, disks: DiskKind) -> Rc<Self> {
        Rc::new(Self {
            cluster: self.cluster.clone(),
            disks,
            db: self.db.clone(),
            lock: RefCell::new(self.lock.take()),
            channel: RefCell::new(self.channel.take()),
        })
    }

    /// Notifies the page that the cluster is open.
    pub(super) fn notify_opened(&self, resumed: bool) {
        PAGE.send(&FromConductor::Opened {
            cluster: self.cluster.clone(),
            resumed,
            disks: self.disks.clone(),
        });
    }
}

/// The broadcast channel on which other tabs request the cluster.
struct Channel {
    inner: BroadcastChannel,
    _on_message: Closure<dyn FnMut(MessageEvent)>,
}

impl Channel {
    /// Opens the channel `name`, and calls `on_text` with it for each message from another tab.
    fn open(name: &str, on_text: impl Fn(&BroadcastChannel, &str) + 'static) -> Option<Self> {
        let inner = BroadcastChannel::new(name).ok()?;
        let sender = inner.clone();
        let on_message = Closure::<dyn FnMut(MessageEvent)>::new(move |event: MessageEvent| {
            on_text(&sender, &event.data().as_string().unwrap_or_default());
        });
        inner.set_onmessage(Some(on_message.as_ref().unchecked_ref()));
        Some(Self { inner, _on_message: on_message })
    }
}

impl Drop for Channel {
    fn drop(&mut self) {
        self.inner.close();
    }
}

/// The cluster is open in another tab.
struct OpenElsewhere;

impl ConductorWorker {
    /// Opens a cluster for the page, and reports the result.
    pub(super) async fn open_cluster(
        self: &Rc<Self>,
        cluster: ClusterName,
        settings: Settings,
        take_over: bool,
    ) {
        let handle = match self.claim_cluster(&cluster, take_over).await {
            Ok(Ok(handle)) => Rc::new(handle),
            Ok(Err(OpenElsewhere)) => {
                self.phase.replace(Phase::Waiting);
                PAGE.send(&FromConductor::OpenElsewhere);
                return;
            }
            Err(error) => {
                self.phase.replace(Phase::Waiting);
                super::send_notice(protocol::Notice::CannotOpen(error));
                return;
            }
        };
        self.listen_for_other_tabs(&handle);
        let saved = match &handle.db {
            Some(db) => db.load().await,
            None => Ok(None),
        };
        match saved {
            Ok(Some(saved)) if handle.disks == DiskKind::Simulated => {
                self.open_branch(handle, saved.settings).await;
            }
            Ok(Some(saved)) => {
                let conductor = Conductor::resume(saved);
                self.launch_cluster(handle, conductor, true).await;
            }
            Ok(None) => match check_for_leftover_disks(&handle).await {
                Ok(Leftovers::None) => self.create_cluster(handle, settings).await,
                Ok(Leftovers::Deleted) => self.recreate_cluster(handle, settings).await,
                Ok(Leftovers::Orphans) => self.report_open_failure(
                    handle,
                    OpenError::Corrupt {
                        reason: "its metadata is missing, but its stores' disks still exist"
                            .to_owned(),
                    },
                ),
                Err(error) => self.report_open_failure(handle, error.into()),
            },
            Err(error) => self.report_open_failure(handle, error),
        }
    }

    /// Resumes a branch from its recording.
    async fn open_branch(self: &Rc<Self>, handle: Rc<ClusterHandle>, settings: Settings) {
        let (Some(resume), Some(db)) = (self.resume, handle.db.clone()) else {
            unreachable!("a branch requires a database and resume support");
        };
        match db.load_recording(&[]).await {
            // The branch's tab was closed before anything was recorded, so start a new cluster.
            Ok(run) if run.is_empty() => self.create_cluster(handle, settings).await,
            Ok(run) => resume(Rc::clone(self), handle, run.into(), settings),
            Err(error) => self.report_open_failure(handle, error.into()),
        }
    }

    /// Deletes the saved cluster, wipes every disk and creates a new cluster.
    pub(super) async fn recreate_cluster(
        self: &Rc<Self>,
        handle: Rc<ClusterHandle>,
        settings: Settings,
    ) {
        if let Err(error) = settings.validate() {
            return self.report_open_failure(handle, error.into());
        }
        // Delete the saved cluster first. If we are interrupted, the next start finds no cluster
        // and wipes the disks.
        let Some(db) = handle.db.clone() else {
            return self.create_cluster(handle, settings).await;
        };
        let wiped = match db.mark_deleted().await {
            Ok(()) => wipe_all_disks(&handle.cluster).await,
            Err(error) => Err(error),
        };
        match wiped {
            // Wiping may have freed enough space to use the default backend again.
            Ok(()) => {
                let handle = handle.with_disk_kind(self.default_disk_kind());
                self.create_cluster(handle, settings).await;
            }
            Err(error) => self.report_open_failure(handle, error.into()),
        }
    }

    /// Creates a cluster, or resumes from a recording. There must be no saved cluster or disks.
    pub(super) async fn create_cluster(
        self: &Rc<Self>,
        handle: Rc<ClusterHandle>,
        settings: Settings,
    ) {
        if let (Some(resume), Some(recording)) = (self.resume, &*self.recording.borrow()) {
            return resume(Rc::clone(self), handle, Rc::clone(recording), settings);
        }
        let settings = match settings.validate() {
            Ok(settings) => settings,
            Err(error) => return self.report_open_failure(handle, error.into()),
        };
        let workload = None;
        let conductor = Conductor::create(ClusterConfig { settings, workload });
        self.launch_cluster(handle, conductor, false).await;
    }

    async fn launch_cluster(
        self: &Rc<Self>,
        mut handle: Rc<ClusterHandle>,
        mut conductor: Conductor,
        resumed: bool,
    ) {
        conductor.enable_invariant_checks();
        conductor.enable_ui_client_history();
        let mut copies = SortedMap::new();
        if let Some(db) = handle.db.clone() {
            // Save before running anything, so that a segment number is never reused.
            let saved = match resumed {
                true => db.save(&conductor.saved_state(), &VecDeque::new()).await,
                false => db.create(&conductor.saved_state(), &[]).await,
            };
            match saved {
                Ok(()) => {}
                Err(error @ DiskError::Full) => {
                    // Fall back to in-memory copies, so that the data remains readable.
                    for store in conductor.stores().filter(|_| resumed) {
                        copies.insert(store, load_into_memory(&handle.cluster, store).await);
                    }
                    handle = handle.with_disk_kind(memory_fallback(&error));
                }
                Err(error) => return self.report_open_failure(handle, error.into()),
            }
        }
        // Another tab may have taken over the cluster while it was being saved.
        if self.is_taken_over() {
            return;
        }
        handle.notify_opened(resumed);
        let mut live = Live::new(Rc::downgrade(self), handle, conductor);
        live.install_disk_copies(copies);
        if live.handle.disks == memory_fallback(&DiskError::Full) {
            live.set_storage_full(None, true);
        }
        self.enter_live_phase(live);
    }

    /// Returns the preferred disk backend. The caller falls back to memory if it is unavailable.
    fn default_disk_kind(&self) -> DiskKind {
        match self.pool.borrow().is_simulated() {
            true => DiskKind::Simulated,
            false => DiskKind::IndexedDb,
        }
    }

    /// Selects the disk backend and acquires the cluster's lock.
    async fn claim_cluster(
        self: &Rc<Self>,
        cluster: &ClusterName,
        take_over: bool,
    ) -> Result<Result<ClusterHandle, OpenElsewhere>, OpenError> {
        let without_db = |disks: DiskKind| ClusterHandle {
            cluster: cluster.clone(),
            disks,
            db: None,
            lock: RefCell::default(),
            channel: RefCell::default(),
        };
        let disks = self.default_disk_kind();
        let is_branch = cluster.is_branch() && self.resume.is_some();
        if disks == DiskKind::Simulated && !is_branch {
            return Ok(Ok(without_db(disks)));
        }
        let without_db = |memory| without_db(if is_branch { DiskKind::Simulated } else { memory });
        let (name, lock) = match self.lock_cluster(cluster, take_over).await {
            Ok(Some(taken)) => taken,
            Ok(None) => return Ok(Err(OpenElsewhere)),
            Err(error) => return Ok(Ok(without_db(memory_fallback(&error)))),
        };
        match ClusterDb::open(&locks::cluster_storage_name(&name)).await {
            Ok(db) => Ok(Ok(ClusterHandle {
                cluster: name,
                disks,
                db: Some(Rc::new(db)),
                lock: RefCell::new(Some(lock)),
                channel: RefCell::default(),
            })),
            Err(error @ DiskError::Newer { .. }) => {
                Err(OpenError::Newer { reason: error.to_string() })
            }
            Err(error) => Ok(Ok(without_db(memory_fallback(&error)))),
        }
    }

    /// Acquires the lock of `cluster`. For [`NEW_CLUSTER`], picks and locks an unused name.
    async fn lock_cluster(
        self: &Rc<Self>,
        cluster: &ClusterName,
        take_over: bool,
    ) -> Result<Option<(ClusterName, Lock)>, DiskError> {
        let name = locks::cluster_storage_name(cluster);
        let Some(lock) = self.acquire_lock_with_handover(&name, take_over).await? else {
            return Ok(None);
        };
        // Earlier versions allowed a cluster to be saved under the name `NEW_CLUSTER`. If one
        // exists, open it instead of picking a new name.
        if cluster.as_str() != NEW_CLUSTER || is_name_taken(cluster).await? {
            return Ok(Some((cluster.clone(), lock)));
        }
        let on_stolen = || {
            let host = Rc::clone(self);
            move || host.hand_over_cluster(false)
        };
        claim_unused_name("cluster", on_stolen).await.map(Some)
    }

    async fn acquire_lock_with_handover(
        self: &Rc<Self>,
        name: &str,
        take_over: bool,
    ) -> Result<Option<Lock>, locks::LockError> {
        let on_stolen = || {
            let host = Rc::clone(self);
            move || host.hand_over_cluster(false)
        };
        if !take_over {
            let is_open_elsewhere = Rc::new(Cell::new(false));
            let flag = Rc::clone(&is_open_elsewhere);
            let probe = Channel::open(name, move |_, text| {
                if text == PROBE_REPLY {
                    flag.set(true);
                }
            });
            if let Some(probe) = &probe {
                // Ignore errors: without the probe, this tab just waits longer for the lock.
                let _ = probe.inner.post_message(&JsValue::from_str(PROBE_REQUEST));
            }
            for _ in 0..LOCK_ATTEMPTS {
                let lock =
                    locks::acquire(name, LockMode::WaitFor(LOCK_WAIT_MS), on_stolen()).await?;
                if lock.is_some() || is_open_elsewhere.get() {
                    return Ok(lock);
                }
            }
            return Ok(None);
        }
        if let Ok(channel) = BroadcastChannel::new(name) {
            // If the other tab misses this message, we steal the lock below.
            let _ = channel.post_message(&JsValue::from_str(TAKEOVER_REQUEST));
            channel.close();
        }
        let acquired =
            locks::acquire(name, LockMode::WaitFor(HANDOVER_TIMEOUT_MS), on_stolen()).await?;
        if acquired.is_some() {
            return Ok(acquired);
        }
        locks::acquire(name, LockMode::Steal, on_stolen()).await
    }

    fn listen_for_other_tabs(self: &Rc<Self>, handle: &ClusterHandle) {
        if handle.db.is_none() {
            return;
        }
        let name = locks::cluster_storage_name(&handle.cluster);
        let host = Rc::downgrade(self);
        let channel = Channel::open(&name, move |sender, text| match (text, host.upgrade()) {
            (PROBE_REQUEST, Some(_)) => {
                // Ignore errors: without a reply, the other tab times out waiting for the lock,
                // and also concludes that the cluster is in use.
                let _ = sender.post_message(&JsValue::from_str(PROBE_REPLY));
            }
            (TAKEOVER_REQUEST, Some(host)) => host.hand_over_cluster(true),
            _ => {}
        });
        handle.channel.replace(channel);
    }

    /// Hands the cluster over to another tab: terminates the stores, saves the cluster, and
    /// releases the lock. `requested` is `false` if the lock was stolen, in which case nothing is
    /// saved.
    fn hand_over_cluster(self: &Rc<Self>, requested: bool) {
        self.pool.borrow_mut().terminate_all();
        let before = self.phase.replace(Phase::TakenOver);
        spawn_local(async move {
            let handle = match before {
                Phase::Live(mut live) => {
                    if requested {
                        live.save_before_handover().await;
                    }
                    Some(Rc::clone(&live.handle))
                }
                Phase::Failed(handle) => Some(handle),
                // `open_cluster` will see `Phase::TakenOver` and release the cluster.
                Phase::Waiting | Phase::Opening(_) => None,
                Phase::TakenOver => return,
            };
            if let Some(handle) = handle {
                handle.channel.take();
                handle.lock.take();
            }
            PAGE.send(&FromConductor::TakenOver);
        });
    }
}

async fn check_for_leftover_disks(handle: &ClusterHandle) -> Result<Leftovers, DiskError> {
    match &handle.db {
        Some(db) => find_leftovers(&handle.cluster, db).await,
        None => Ok(Leftovers::None),
    }
}

/// Returns the in-memory backend, with `error` as the reason for the fallback.
fn memory_fallback(error: &DiskError) -> DiskKind {
    let reason = error.to_string();
    DiskKind::Memory { reason }
}

/// Loads a store's disk into memory.
async fn load_into_memory(cluster: &ClusterName, store: StoreId) -> Result<MemoryDisk, Stop> {
    let name = locks::store_storage_name(cluster, store);
    let image = async {
        let _lock = lock_disk(&name).await?;
        let disk = Disk::open(&name).await?;
        disk.load().await
    };
    match image.await {
        Ok(image) => MemoryDisk::from_image(&image),
        Err(error) => {
            let reason = error.to_string();
            Err(error.into_stop().unwrap_or(Stop::CorruptRow { table: Table::Meta, reason }))
        }
    }
}
