//! Unsafe recovery of a region that has lost its quorum.
//!
//! A recovery starts a new *generation* of the region: a new Raft group with the data of one
//! surviving replica. See `docs/internals/recovery.md`.

use serde::{Deserialize, Serialize};

use crate::{
    id::{ClientId, RegionId, StoreId},
    raft::{LogIndex, LogPosition},
    store::{Change, Region, RegionEpoch, Request},
};

impl RegionEpoch {
    /// The lowest epoch of a generation. Only uninitialized peers have it.
    #[must_use]
    pub const fn start_of_generation(generation: u64) -> Self {
        Self { generation, conf_ver: 0, version: 0 }
    }
}

impl Region {
    /// Whether a recovery has made this region the owner of `key`, in place of the region that
    /// contained the key at `epoch`.
    #[must_use]
    pub fn supersedes(&self, epoch: RegionEpoch, key: &[u8]) -> bool {
        self.epoch.generation > epoch.generation && !self.peers.is_empty() && self.contains(key)
    }
}

/// What the surviving replicas on one store must become.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct RecoveryPlan {
    /// The survivor's region when the plan was made.
    pub source: Region,
    /// The regions to create from its data, with their forced epochs and voters. There are several
    /// if the survivor has missed a split. A region outside of `source`, such as the other side of
    /// a merge, is created from the store's own peer of that region.
    pub regions: Vec<Region>,
}

impl RecoveryPlan {
    /// Whether the plan replaces the region that contained `key` at `epoch`.
    #[must_use]
    pub fn supersedes(&self, epoch: RegionEpoch, key: &[u8]) -> bool {
        self.regions.iter().any(|region| region.supersedes(epoch, key))
    }

    /// Whether `key` lies in one of the new regions.
    #[must_use]
    pub fn contains(&self, key: &[u8]) -> bool {
        self.regions.iter().any(|region| region.contains(key))
    }
}

/// The state from which a survivor starts a new generation.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct RecoveredState {
    pub plan: RecoveryPlan,
    /// The survivor's applied index before the recovery.
    pub applied: LogIndex,
    /// The hash of the survivor's data at `applied`.
    pub applied_hash: u64,
    /// The values at `applied` of the keys in `forced`. With these, a checker can reconstruct the
    /// survivor's data from `data`.
    pub overwritten: Vec<Change>,
    /// The writes after `applied` that the recovery executed, in log order.
    pub forced: Vec<(LogPosition, Request)>,
    /// The last executed operation of each session.
    pub sessions: Vec<(ClientId, u64)>,
    /// The recovered key-value pairs.
    pub data: Vec<Change>,
}

/// Lost quorums and past recoveries.
#[derive(Debug, Clone, PartialEq, Eq, Default, Serialize, Deserialize)]
pub struct RecoveryFrame {
    /// The regions whose running stores cannot form a quorum.
    pub outages: Vec<Outage>,
    /// The stores whose disks are corrupt.
    pub corrupt: Vec<StoreId>,
    /// Each store that is down, with each region that can never form a quorum without its disk.
    pub critical: Vec<(StoreId, RegionId)>,
    /// The most recent recoveries, oldest first.
    pub reports: Vec<RecoveryReport>,
}

/// A region without a quorum.
#[derive(Debug, Clone, PartialEq, Eq, Default, Serialize, Deserialize)]
pub struct Outage {
    pub region: RegionId,
    /// Whether restarting stores cannot restore the quorum.
    pub is_permanent: bool,
    /// The voters that prevent a quorum: those without a usable disk if the outage is permanent,
    /// and otherwise those that are not running.
    pub missing: Vec<StoreId>,
    /// The running replica that a recovery would continue from, if any. If all data of the region's
    /// generation is lost, this is a replica from before its recovery.
    pub survivor: Option<StoreId>,
}

/// The consequences of one recovery.
#[derive(Debug, Clone, PartialEq, Eq, Default, Serialize, Deserialize)]
pub struct RecoveryReport {
    /// The recovered regions with their forced epochs and voters.
    pub regions: Vec<Region>,
    pub survivor: StoreId,
    /// Acknowledged writes that the recovered regions lack, including those that old replicas
    /// acknowledged after the recovery.
    pub lost: Writes,
    /// Writes that were never acknowledged, and that the recovery committed.
    pub committed: Writes,
    /// Whether the history of the survivor's log is known. If not, `lost` may be incomplete and
    /// `committed` may include acknowledged writes.
    pub is_exact: bool,
    /// The stores that still have a replica from before the recovery.
    pub stale: Vec<StoreId>,
    /// The stores that have destroyed such a replica.
    pub tombstoned: Vec<StoreId>,
    /// The leader of a second quorum that the old replicas have formed (split brain), if any.
    pub rival: Option<StoreId>,
}

impl RecoveryReport {
    /// Whether the recovery has replaced the group of a replica whose region is `old`.
    #[must_use]
    pub fn replaces(&self, old: &Region) -> bool {
        self.regions.iter().any(|region| region.supersedes(old.epoch, &old.start))
    }
}

/// A number of writes, and the most recent of them.
#[derive(Debug, Clone, PartialEq, Eq, Default, Serialize, Deserialize)]
pub struct Writes {
    pub count: u64,
    /// Oldest first.
    pub listed: Vec<Request>,
}
