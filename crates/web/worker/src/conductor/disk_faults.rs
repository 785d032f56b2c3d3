//! Faults on the disks of stores that are down: a flipped bit, or a wiped disk. A store can start
//! only after the work on its disk is done.

use gloo_timers::future::TimeoutFuture;
use protocol::{ClusterName, DiskKind, Notice};
use raftstore::image::{MemoryDisk, with_flipped_bit};
use types::{
    disk::{DiskWrite, RowOp},
    id::{Cycle, Incarnation, StoreId},
    io::Stop,
    sorted::SortedMap,
};
use wasm_bindgen_futures::spawn_local;

use super::{live::Live, notice};
use crate::{
    disk::{Disk, DiskError},
    locks,
    stored_clusters::lock_disk,
};

/// How long to wait before a refused operation is tried again, in milliseconds.
const RETRY_MS: u32 = 500;

/// A fault of a disk.
#[derive(Debug, Clone, Copy)]
pub(super) enum DiskFault {
    /// Flips one bit. The number selects the row and the bit.
    Spoil(u64),
    /// Removes every row.
    Wipe,
}

/// The faults that are being carried out, and the starts that wait for them.
#[derive(Debug, Default)]
pub(super) struct DiskFaults {
    work: SortedMap<StoreId, DiskWork>,
    /// Why the disks of these stores could not be copied into memory. They start again only after
    /// their disk is wiped.
    pub(super) unreadable: SortedMap<StoreId, Stop>,
}

/// The store that starts on this disk afterwards.
#[derive(Debug, Default)]
struct DiskWork {
    jobs: u32,
    /// The incarnation that starts afterwards, and whether the conductor wants its disk image.
    /// Absent if no start waits.
    load: Option<(Incarnation, bool)>,
}

impl DiskFaults {
    /// Whether a store must wait for the work on its disk. If so, it starts after that.
    pub(super) fn delays_start(
        &mut self,
        store: StoreId,
        incarnation: Incarnation,
        wants_image: bool,
    ) -> bool {
        let work = self.work.get_mut(&store);
        let is_open = work.is_some();
        if let Some(work) = work {
            work.load = Some((incarnation, wants_image));
        }
        is_open
    }

    /// Cancels a start that waits for the store's disk, because the store has crashed again.
    pub(super) fn cancel_start(&mut self, store: StoreId) {
        if let Some(work) = self.work.get_mut(&store) {
            work.load = None;
        }
    }
}

impl Live {
    /// Takes copies of the saved disks, because the browser has no storage left.
    pub(super) fn take_copies(&mut self, copies: SortedMap<StoreId, Result<MemoryDisk, Stop>>) {
        for (store, copy) in copies {
            match copy {
                Ok(disk) => self.memory.insert_disk(store, disk),
                Err(stop) => drop(self.disk_faults.unreadable.insert(store, stop)),
            }
        }
    }

    /// Carries out a fault on the disk of `store`. The machine restarts as `replacement`.
    pub(super) fn inject_disk_fault(
        &mut self,
        store: StoreId,
        replacement: StoreId,
        fault: DiskFault,
    ) {
        if self.handle.disks != DiskKind::IndexedDb {
            // `self.memory` carries out the fault itself.
            if matches!(fault, DiskFault::Wipe) {
                self.disk_faults.unreadable.remove(&store);
            }
            return;
        }
        self.disk_faults.work.entry(replacement).or_default().jobs += 1;
        let (host, cluster) = (self.host.clone(), self.handle.cluster.clone());
        spawn_local(async move {
            while let Err(error) = carry_out(&cluster, store, replacement, fault).await {
                let reason = error.to_string();
                // A disk that cannot be read is corrupted enough.
                if error.into_stop().is_some() {
                    break;
                }
                notice(Notice::DiskRefused { store, reason });
                TimeoutFuture::new(RETRY_MS).await;
            }
            if let Some(host) = host.upgrade() {
                host.with_live(|live| live.disk_fault_done(replacement));
            }
        });
    }

    fn disk_fault_done(&mut self, replacement: StoreId) {
        let Some(work) = self.disk_faults.work.get_mut(&replacement) else {
            return;
        };
        work.jobs -= 1;
        if work.jobs == 0
            && let Some(work) = self.disk_faults.work.remove(&replacement)
            && let Some((incarnation, wants_image)) = work.load
        {
            self.load(replacement, incarnation, wants_image);
        }
        self.drive();
    }
}

/// Carries out a fault while holding the store's lock, so that the old worker cannot write any
/// more.
async fn carry_out(
    cluster: &ClusterName,
    store: StoreId,
    replacement: StoreId,
    fault: DiskFault,
) -> Result<(), DiskError> {
    let name = locks::store_name(cluster, store);
    let _lock = lock_disk(&name).await?;
    match fault {
        DiskFault::Spoil(nth) => {
            // A missing disk stays missing: its store must not start on a new one.
            let disk = Disk::upgrade(&name).await?;
            let Some(row) = with_flipped_bit(&disk.load().await?, nth) else {
                return Ok(());
            };
            let ops = vec![RowOp::Put(row)];
            let cycle = Cycle::ZERO;
            disk.write(&DiskWrite { cycle, ops }).await
        }
        DiskFault::Wipe => {
            Disk::create(&name).await?.wipe().await?;
            if replacement != store {
                Disk::create(&locks::store_name(cluster, replacement)).await?;
            }
            Ok(())
        }
    }
}
