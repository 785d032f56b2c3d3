//! The log entries and messages of a region merge. See `docs/internals/merge.md`.

use serde::{Deserialize, Serialize};

use crate::{
    id::RegionId,
    raft::{Entry, LogIndex},
    store::{Region, RegionEpoch},
};

/// A merge of `source` into `target`, its right neighbor. This is the payload of both
/// `PrepareMerge` and `CommitMerge`.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Merge {
    /// The source before `PrepareMerge`, which is a no-op at any other epoch.
    pub source: Region,
    /// The target before `CommitMerge`, which is a no-op at any other epoch.
    pub target: Region,
    /// The index of `PrepareMerge` in the source's log.
    pub prepare: LogIndex,
    /// The source's entries immediately before `prepare` that some of its peers may lack.
    pub tail: Vec<Entry>,
}

/// A message between two peers of a merge's source region.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub enum MergeMessage {
    /// The leader asks whether the receiver's store has persisted both regions' current epochs.
    Check { target: RegionId, epoch: RegionEpoch },
    /// The positive response to `Check`. There is no negative one.
    Ready { target: RegionId, epoch: RegionEpoch },
    /// The sender's store has proof that the merge prepared at this index can never commit.
    WantRollback { prepare: LogIndex },
    /// The merge has committed, and the sender's peer no longer exists.
    Merged { target: RegionId },
}

impl Region {
    /// Whether `right` starts where this region ends.
    #[must_use]
    pub fn is_left_neighbor_of(&self, right: &Self) -> bool {
        !self.end.is_empty() && self.end == right.start
    }

    /// Whether both regions have their peers on the same stores.
    #[must_use]
    pub fn is_aligned_with(&self, other: &Self) -> bool {
        self.peers.len() == other.peers.len()
            && self.peers.iter().all(|peer| other.peer_on(peer.store).is_some())
    }
}
