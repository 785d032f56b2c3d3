//! Which stores form a quorum, and which disks have an entry.

use serde::{Deserialize, Serialize};
use types::{
    id::{RegionId, StoreId},
    raft::LogIndex,
};

use super::{Frame, Members, ProcessStatus, RegionFrame, StoreFrame};

/// A region without a quorum.
#[derive(Debug, Clone, PartialEq, Eq, Default, Serialize, Deserialize)]
pub struct Outage {
    pub region: RegionId,
    /// Whether restarting stores cannot restore the quorum.
    pub is_permanent: bool,
    /// The voters that prevent a quorum: those without a usable disk if the outage is permanent,
    /// and otherwise those that are not running.
    pub missing: Vec<StoreId>,
    /// The stores that are down, and without whose disks the outage would become permanent.
    pub critical: Vec<StoreId>,
}

/// How many voters of a configuration are running.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Tally {
    pub running: usize,
    pub total: usize,
}

impl Tally {
    #[must_use]
    pub const fn is_majority(self) -> bool {
        2 * self.running > self.total
    }
}

/// The voters of the displayed region among a group of stores.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Quorum {
    /// During joint consensus, the new voters.
    pub voters: Tally,
    /// The old voters, or `None` outside joint consensus.
    pub outgoing: Option<Tally>,
}

impl Quorum {
    /// Whether the group can elect a leader and commit entries.
    #[must_use]
    pub fn is_reached(&self) -> bool {
        self.voters.is_majority() && self.outgoing.is_none_or(Tally::is_majority)
    }
}

impl RegionFrame {
    /// Whether some member could win an election and commit entries.
    #[must_use]
    pub fn has_quorum(&self) -> bool {
        self.region.peers.iter().any(|peer| !self.without_quorum.contains(&peer.store))
    }
}

impl Frame {
    /// Whether the peer of the displayed region on `store` is connected to a quorum.
    #[must_use]
    pub fn reaches_quorum(&self, store: StoreId) -> bool {
        let shown = self.regions.iter().find(|shown| shown.region.id == self.region.id);
        shown.is_none_or(|shown| !shown.without_quorum.contains(&store))
    }
    /// Counts the running voters among `stores`, such as one side of a partition.
    #[must_use]
    pub fn quorum_among(&self, stores: &[StoreId]) -> Quorum {
        let running: Vec<&StoreFrame> = self
            .stores
            .iter()
            .filter(|store| stores.contains(&store.id))
            .filter(|store| matches!(store.status, ProcessStatus::Up | ProcessStatus::Late))
            .collect();
        let members = self.newest_members();
        let tally = |voters: &[StoreId]| Tally {
            running: running.iter().filter(|store| voters.contains(&store.id)).count(),
            total: voters.len(),
        };
        Quorum {
            voters: tally(members.joint.as_ref().map_or(&members.voters, |joint| &joint.new)),
            outgoing: members.joint.as_ref().map(|joint| tally(&joint.old)),
        }
    }

    fn newest_members(&self) -> Members {
        let shown = self.regions.iter().find(|shown| shown.region.id == self.region.id);
        let learners = shown.map_or(&[][..], |shown| &shown.learners);
        let voters = self.region.peers.iter().filter(|peer| !learners.contains(&peer.id));
        Members {
            voters: voters.map(|peer| peer.store).collect(),
            joint: shown.and_then(|shown| shown.joint.clone()),
            is_learner: false,
        }
    }
}

impl StoreFrame {
    /// Whether this store's disk has the entry at `index` of the log of `other`. The entry need not
    /// be one of [`StoreFrame::entries`].
    #[must_use]
    pub fn has_persisted(&self, other: &Self, index: LogIndex) -> bool {
        self.peer.is_some()
            && index <= self.durable.max(self.flushed)
            && index <= self.common_prefix(other)
    }

    /// The highest index up to which the frames show that both logs are the same.
    fn common_prefix(&self, other: &Self) -> LogIndex {
        // Logs that end in the same term are prefixes of the log of that term's leader.
        if self.last.term == other.last.term {
            return self.last.index.min(other.last.index);
        }
        let committed = self.commit.min(other.commit);
        let acknowledged = other
            .progress
            .iter()
            .find(|(store, ..)| *store == self.id && self.term == other.term)
            .map(|(_, matched, _)| *matched);
        let shared = self.entries.iter().rev().find(|entry| other.entries.contains(entry));
        committed
            .max(acknowledged.unwrap_or_default())
            .max(shared.map(|entry| entry.index).unwrap_or_default())
    }
}
