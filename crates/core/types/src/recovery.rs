//! Unsafe recovery of a region that has lost its quorum.
//!
//! A recovery starts a new *generation* of the region: a new Raft group with the data of one
//! surviving replica. See `docs/internals/recovery.md`.

use serde::{Deserialize, Serialize};

use crate::{
    id::ClientId,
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
