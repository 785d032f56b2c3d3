//! Lost quorums, and the reports of unsafe recoveries.

use serde::{Deserialize, Serialize};
use types::{
    id::{RegionId, StoreId},
    store::{Region, Request},
};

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
