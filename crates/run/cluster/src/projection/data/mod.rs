//! Follows the keys and values of every store: in memory from its facts, and on disk from its
//! writes. Values are shortened to excerpts.
//!
//! The conductor receives both on every host, so frames need no queries, and are the same live and
//! in a replay.

mod disk;
mod keys;
mod reopened;
mod view;

use std::sync::Arc;

use frames::SnapshotFrame;
use types::{
    data::{DataKey, DataReport},
    disk::DiskWrite,
    id::{RegionId, StoreId, WriteSeq},
    sorted::SortedMap,
    time::VirtualTime,
};

use self::{disk::Disk, keys::Keys};
use super::{PeerProjection, Projection};

/// The data of all stores.
#[derive(Debug, Clone, Default)]
pub(super) struct ClusterData {
    /// Set if nobody displays the data, to save the work of following it.
    is_ignored: bool,
    /// The stores whose data is known.
    stores: SortedMap<StoreId, StoreData>,
    /// The latest snapshot for each region and receiver.
    snapshots: SortedMap<(RegionId, StoreId), SnapshotFrame>,
}

#[derive(Debug, Clone, Default)]
struct StoreData {
    is_running: bool,
    /// The data in memory while the store is running, and otherwise the data on disk.
    replicas: SortedMap<RegionId, ReplicaData>,
    disk: Disk,
    /// The write that has begun, and is not known to be durable.
    open_write: Option<Arc<DiskWrite>>,
    /// The peers on disk, if the store has been down since the cluster was reopened.
    reopened: SortedMap<RegionId, PeerProjection>,
}

#[derive(Debug, Clone, Default)]
struct ReplicaData {
    keys: Keys,
    last_written: Option<DataKey>,
}

impl StoreData {
    fn on_report(&mut self, region: RegionId, report: DataReport) {
        match report {
            DataReport::OnDisk(pairs) => self.disk.keys.apply(pairs),
            DataReport::Replaced(pairs) => {
                let replica = self.replicas.entry(region).or_default();
                replica.keys = Keys::default();
                replica.keys.apply(pairs);
            }
            DataReport::Changed(changes) => {
                let replica = self.replicas.entry(region).or_default();
                replica.last_written = changes.last().map(|change| change.key.clone());
                replica.keys.apply(changes);
            }
            DataReport::SnapshotSent { .. } => {}
        }
    }

    /// Replaces the data in memory with what is on disk.
    fn revert_to_disk(&mut self) {
        let mut in_memory = std::mem::take(&mut self.replicas);
        for (region, keys) in self.disk.keys_by_region() {
            let last_written = in_memory.remove(&region).and_then(|replica| replica.last_written);
            self.replicas.insert(region, ReplicaData { keys, last_written });
        }
    }
}

impl Projection {
    pub(crate) fn ignore_data(&mut self) {
        self.data = ClusterData { is_ignored: true, ..ClusterData::default() };
    }

    /// Call this before the facts of a store's first output.
    pub(crate) fn on_boot_begins(&mut self, store: StoreId) {
        if !self.data.is_ignored && store != StoreId::SCHEDULER {
            self.data.stores.insert(store, StoreData { is_running: true, ..StoreData::default() });
        }
    }

    /// Takes a store's peers after its boot as the peers on its disk. The earlier writes do not
    /// determine those, because a crash can discard an output and keep its write.
    pub(super) fn sync_disk_after_boot(&mut self, store: StoreId) {
        let Some(data) = self.data.stores.get_mut(&store) else { return };
        for region in data.replicas.keys() {
            if let Some(peer) = self.regions.get(region).and_then(|view| view.peers.get(&store)) {
                data.disk.add_loaded(peer);
            }
        }
    }

    pub(crate) fn on_data_report(
        &mut self,
        store: StoreId,
        region: RegionId,
        report: DataReport,
        now: VirtualTime,
    ) {
        let Some(data) = self.data.stores.get_mut(&store).filter(|data| data.is_running) else {
            return;
        };
        if let DataReport::SnapshotSent { to, last, contents } = report {
            let known = self.data.snapshots.get(&(region, to));
            if known.is_none_or(|known| known.from != store || known.last != last) {
                let contents = *contents;
                let snapshot = SnapshotFrame { region, from: store, to, last, contents, sent: now };
                self.data.snapshots.insert((region, to), snapshot);
            }
        } else {
            data.on_report(region, report);
        }
    }

    pub(crate) fn on_write_begins(&mut self, store: StoreId, write: &Arc<DiskWrite>) {
        if let Some(data) = self.data.stores.get_mut(&store) {
            data.open_write = Some(Arc::clone(write));
        }
    }

    /// Drops what is known about a disk that was damaged, wiped or removed.
    pub(crate) fn forget_data(&mut self, store: StoreId) {
        self.data.stores.remove(&store);
    }
}

impl ClusterData {
    pub(super) fn on_durable(&mut self, store: StoreId, seq: WriteSeq) {
        if let Some(data) = self.stores.get_mut(&store)
            && let Some(write) = data.open_write.take_if(|write| write.seq == seq)
        {
            data.disk.apply(&write);
        }
    }

    pub(super) fn on_peer_removed(&mut self, store: StoreId, region: RegionId) {
        if let Some(data) = self.stores.get_mut(&store).filter(|data| data.is_running) {
            data.replicas.remove(&region);
            self.snapshots.remove(&(region, store));
        }
    }

    /// Replaces the store's data with what is on its disk.
    pub(super) fn on_process_end(&mut self, store: StoreId) {
        let Some(data) = self.stores.get_mut(&store).filter(|data| data.is_running) else {
            return;
        };
        data.is_running = false;
        data.open_write = None;
        data.revert_to_disk();
    }
}
