//! The keys and values of replicas and snapshots, in bounded space.

use bytes::Bytes;
use serde::{Deserialize, Serialize};
use types::{
    data::{DataKey, DataSummary, Excerpt},
    id::{RegionId, StoreId},
    raft::{LogIndex, Role},
    store::{Region, RegionEpoch},
    time::VirtualTime,
};

use super::{Frame, RegionFrame};

/// The maximum length of [`DataTable::keys`].
pub const MAX_TABLE_KEYS: usize = 6;
/// With more regions than this, [`ReplicaFrame::data`] lists no pairs.
pub const MAX_REGIONS_WITH_PAIRS: usize = 8;

/// A window on the data of the displayed region.
#[derive(Debug, Clone, PartialEq, Eq, Default, Serialize, Deserialize)]
pub struct DataTable {
    /// Consecutive keys that any replica has, in ascending order; at most [`MAX_TABLE_KEYS`]. They
    /// include the key that was written last.
    pub keys: Vec<DataKey>,
    /// Whether the region has keys before `keys`.
    pub has_earlier: bool,
    /// Whether the region has keys after `keys`.
    pub has_later: bool,
    /// The replicas whose data is known, sorted by store. [`RegionFrame::replicas`] has their
    /// applied indexes and totals.
    pub rows: Vec<DataRow>,
    /// The median key of the most advanced replica, or `None` if no key would divide its data.
    pub median: Option<Median>,
    /// The adjacent regions whose keys also fit, in key order.
    pub neighbors: Vec<NeighborTable>,
}

/// All data of a region beside the displayed one.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct NeighborTable {
    pub region: RegionId,
    pub keys: Vec<DataKey>,
    pub rows: Vec<DataRow>,
}

/// The values that one replica has for [`DataTable::keys`].
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct DataRow {
    pub store: StoreId,
    /// `None` where the replica does not have the key.
    pub values: Vec<Option<Excerpt>>,
}

/// The split key that divides a region's keys most evenly.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Median {
    pub key: Bytes,
    /// The number of keys below `key`.
    pub left: u64,
    /// The number of keys from `key` on.
    pub right: u64,
}

/// A peer, according to its store's memory, or to its disk while the store is down. A write that
/// was in progress when the store crashed counts as lost until the store restarts.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct ReplicaFrame {
    pub store: StoreId,
    /// `None` while the store is down.
    pub role: Option<Role>,
    pub standing: Standing,
    pub applied: LogIndex,
    /// `None` if the conductor does not track data. A replica that has not applied a
    /// split yet still has the keys of both regions.
    pub data: Option<DataSummary>,
    /// The region as this store has applied it, if that differs from [`RegionFrame::region`].
    /// Before the store has applied the split that creates the region, this is the parent.
    pub own_region: Option<Box<Region>>,
}

/// A peer's place in the membership that the peer itself has applied.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub enum Standing {
    Voter,
    Learner,
    /// During joint consensus, a voter of the new configuration only.
    Joining,
    /// During joint consensus, a voter of the old configuration only.
    Leaving,
    /// The peer is waiting for its first snapshot, and knows no membership.
    Uninitialized,
    /// The store has not applied the split that created the region. The keys are still in its
    /// replica of the parent.
    Unsplit,
}

/// A snapshot that is in flight, or that its receiver is fetching or installing.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct SnapshotFrame {
    pub region: RegionId,
    pub from: StoreId,
    pub to: StoreId,
    /// The last entry that the snapshot includes.
    pub last: LogIndex,
    pub contents: DataSummary,
    /// When the snapshot was first sent. An earlier message belongs to another snapshot.
    pub sent: VirtualTime,
}

impl RegionFrame {
    #[must_use]
    pub fn replica_on(&self, store: StoreId) -> Option<&ReplicaFrame> {
        self.replicas.iter().find(|replica| replica.store == store)
    }

    /// The epoch that `replica` has applied, or `None` if it has no data yet.
    #[must_use]
    pub fn epoch_of(&self, replica: &ReplicaFrame) -> Option<RegionEpoch> {
        let region = replica.own_region.as_deref().unwrap_or(&self.region);
        (replica.standing != Standing::Uninitialized).then_some(region.epoch)
    }

    /// Like [`RegionFrame::replica_on`], but `None` until the store has applied the region's split.
    #[must_use]
    pub fn created_replica_on(&self, store: StoreId) -> Option<&ReplicaFrame> {
        self.replica_on(store).filter(|replica| replica.standing != Standing::Unsplit)
    }
}

impl Frame {
    /// The replicas of the displayed region.
    #[must_use]
    pub fn replicas(&self) -> &[ReplicaFrame] {
        let displayed = self.regions.iter().find(|frame| frame.region.id == self.region.id);
        displayed.map_or(&[], |frame| &frame.replicas)
    }

    /// The snapshot of `region` that is on its way to the store `to`.
    #[must_use]
    pub fn snapshot_to(&self, region: RegionId, to: StoreId) -> Option<&SnapshotFrame> {
        self.snapshots.iter().find(|snapshot| snapshot.region == region && snapshot.to == to)
    }
}
