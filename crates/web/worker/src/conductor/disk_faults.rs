//! Injects faults into the disks of stopped stores: bit flips and wipes. A store cannot start until
//! the pending faults on its disk have been applied.

use gloo_timers::future::TimeoutFuture;
use protocol::{ClusterName, DiskKind, Notice, storage};
use raftstore::image::{MemoryDisk, row_with_flipped_bit};
use types::{
    disk::{DiskWrite, RowOp},
    id::{Incarnation, StoreId, WriteSeq},
    io::Stop,
    sorted::SortedMap,
};
use wasm_bindgen_futures::spawn_local;

use super::{live::Live, send_notice};
use crate::{
    disk::{Disk, DiskError},
    stored_clusters::lock_disk,
};

/// Retry delay after a failed operation, in milliseconds.
const RETRY_DELAY_MS: u32 = 500;

/// A fault to inject into a disk.
#[derive(Debug, Clone, Copy)]
pub(super) enum DiskFault {
    /// Flips one bit. The value selects the row and the bit within it.
    FlipBit(u64),
    /// Removes every row.
    Wipe,
}

/// Faults in progress, and the store starts that are blocked on them.
#[derive(Debug, Default)]
pub(super) struct DiskFaults {
    work: SortedMap<StoreId, DiskWork>,
    /// Stores whose disks could not be copied into memory, with the reason. They cannot start until
    /// their disk is wiped.
    pub(super) unreadable: SortedMap<StoreId, Stop>,
}

/// The number of pending faults on one disk, and any deferred start.
#[derive(Debug, Default)]
struct DiskWork {
    jobs: u32,
    deferred_start: Option<DeferredStart>,
}

#[derive(Debug)]
struct DeferredStart {
    incarnation: Incarnation,
    /// Whether the conductor needs the disk image.
    wants_image: bool,
}

impl DiskFaults {
    /// Defers a store's start if its disk has pending faults. Returns whether it was deferred.
    pub(super) fn defer_start(
        &mut self,
        store: StoreId,
        incarnation: Incarnation,
        wants_image: bool,
    ) -> bool {
        let Some(work) = self.work.get_mut(&store) else {
            return false;
        };
        work.deferred_start = Some(DeferredStart { incarnation, wants_image });
        true
    }

    /// Cancels a deferred start after the store has crashed again.
    pub(super) fn cancel_start(&mut self, store: StoreId) {
        if let Some(work) = self.work.get_mut(&store) {
            work.deferred_start = None;
        }
    }
}

impl Live {
    /// Installs in-memory copies of the saved disks.
    pub(super) fn install_disk_copies(
        &mut self,
        copies: SortedMap<StoreId, Result<MemoryDisk, Stop>>,
    ) {
        for (store, copy) in copies {
            match copy {
                Ok(disk) => self.memory.insert_disk(store, disk),
                Err(stop) => {
                    self.disk_faults.unreadable.insert(store, stop);
                }
            }
        }
    }

    /// Injects a fault into the disk of `store`. `replacement` is the store ID under which the
    /// store starts afterward.
    pub(super) fn inject_disk_fault(
        &mut self,
        store: StoreId,
        replacement: StoreId,
        fault: DiskFault,
    ) {
        if self.handle.disks != DiskKind::IndexedDb {
            // The disk is in memory, and `self.memory` applies the fault to it.
            if matches!(fault, DiskFault::Wipe) {
                self.disk_faults.unreadable.remove(&store);
            }
            return;
        }
        self.disk_faults.work.entry(replacement).or_default().jobs += 1;
        let host = self.host.clone();
        let cluster = self.handle.cluster.clone();
        spawn_local(async move {
            while let Err(error) = apply_fault(&cluster, store, replacement, fault).await {
                let reason = error.to_string();
                // A fatal error means that the disk is already unreadable, so do not retry.
                if error.into_stop().is_some() {
                    break;
                }
                send_notice(Notice::StorageFailed { reason });
                TimeoutFuture::new(RETRY_DELAY_MS).await;
            }
            if let Some(host) = host.upgrade() {
                host.with_live(|live| live.on_disk_fault_done(replacement));
            }
        });
    }

    fn on_disk_fault_done(&mut self, replacement: StoreId) {
        let Some(work) = self.disk_faults.work.get_mut(&replacement) else {
            return;
        };
        work.jobs -= 1;
        if work.jobs == 0
            && let Some(work) = self.disk_faults.work.remove(&replacement)
            && let Some(start) = work.deferred_start
        {
            self.start_store_worker(replacement, start.incarnation, start.wants_image);
        }
        self.drive();
    }
}

/// Applies a fault while holding the store's lock, so that the old worker can no longer write.
async fn apply_fault(
    cluster: &ClusterName,
    store: StoreId,
    replacement: StoreId,
    fault: DiskFault,
) -> Result<(), DiskError> {
    let name = storage::store_storage_name(cluster, store);
    let _lock = lock_disk(&name).await?;
    match fault {
        DiskFault::FlipBit(nth) => {
            // Do not create a missing disk: the store must not start from an empty one.
            let disk = Disk::upgrade(&name).await?;
            let Some(row) = row_with_flipped_bit(&disk.load().await?, nth) else {
                return Ok(());
            };
            disk.write(&DiskWrite { seq: WriteSeq::ZERO, ops: vec![RowOp::Put(row)] }).await
        }
        DiskFault::Wipe => {
            Disk::open_or_create(&name).await?.wipe().await?;
            if replacement != store {
                Disk::open_or_create(&storage::store_storage_name(cluster, replacement)).await?;
            }
            Ok(())
        }
    }
}
