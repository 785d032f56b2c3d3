//! A region's state as last reported by its leader.

use serde::{Deserialize, Serialize};
use types::{
    id::{PeerId, RegionId, StoreId},
    quorum::is_majority,
    scheduler::{DownPeer, RegionHeartbeat},
    store::{PeerMeta, Region, RegionEpoch},
};

/// The cap on a reported region size in bytes (1 TiB), which keeps sums from overflowing.
pub const MAX_REGION_SIZE: u64 = 1 << 40;

/// A region and the state of its peers (TinyKV: `core.RegionInfo`).
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct RegionInfo {
    /// The ID, key range, epoch and peers.
    pub region: Region,
    /// The region's leader, or `None` until a leader has sent a heartbeat.
    pub leader: Option<PeerMeta>,
    /// Peers that need a snapshot, because the leader has compacted entries that they lack.
    pub pending: Vec<PeerId>,
    /// Peers that do not respond to the leader or do not persist entries.
    pub down: Vec<DownPeer>,
    /// Peers that replicate the log but do not vote.
    pub learners: Vec<PeerId>,
    /// The size of the region's keys and values in bytes, or zero if unknown.
    pub approximate_size: u64,
}

impl RegionInfo {
    /// Creates the state for a region that has not sent a heartbeat yet.
    #[must_use]
    pub const fn without_heartbeat(region: Region) -> Self {
        Self {
            region,
            leader: None,
            pending: Vec::new(),
            down: Vec::new(),
            learners: Vec::new(),
            approximate_size: 0,
        }
    }

    #[must_use]
    pub const fn id(&self) -> RegionId {
        self.region.id
    }

    #[must_use]
    pub const fn epoch(&self) -> RegionEpoch {
        self.region.epoch
    }

    /// The size used for balancing, in bytes. At least 1, so that empty regions also count.
    #[must_use]
    pub fn balance_size(&self) -> u64 {
        self.approximate_size.max(1)
    }

    /// The leader's store, or `None` until a leader has sent a heartbeat.
    #[must_use]
    pub fn leader_store(&self) -> Option<StoreId> {
        self.leader.map(|leader| leader.store)
    }

    /// Whether `peer` needs a snapshot.
    #[must_use]
    pub fn is_pending(&self, peer: PeerId) -> bool {
        self.pending.contains(&peer)
    }

    /// For how many microseconds `peer` has been down, or `None` if it is not down.
    #[must_use]
    pub fn down_us(&self, peer: PeerId) -> Option<u64> {
        self.down.iter().find(|down| down.id == peer).map(|down| down.down_us)
    }

    #[must_use]
    pub fn is_down(&self, peer: PeerId) -> bool {
        self.down_us(peer).is_some()
    }

    /// Whether `peer` is neither down nor pending. The leader confirms this before it relies on it.
    #[must_use]
    pub fn is_usable(&self, peer: PeerId) -> bool {
        !self.is_down(peer) && !self.is_pending(peer)
    }

    /// Whether most voters are up. If not, the leader may be the one that is cut off, and its
    /// report says little about the others.
    #[must_use]
    pub fn has_quorum(&self) -> bool {
        self.is_majority_up(self.voters())
    }

    /// Whether the region has a quorum, but would have none without `peer`.
    #[must_use]
    pub fn needs_for_quorum(&self, peer: PeerMeta) -> bool {
        self.has_quorum() && !self.is_majority_up(self.voters().filter(|voter| *voter != peer))
    }

    fn is_majority_up(&self, voters: impl Iterator<Item = PeerMeta>) -> bool {
        let mut total = 0;
        let mut up = 0;
        for voter in voters {
            total += 1;
            up += usize::from(!self.is_down(voter.id));
        }
        is_majority(up, total)
    }

    /// Whether `peer` is a non-voting member.
    #[must_use]
    pub fn is_learner(&self, peer: PeerId) -> bool {
        self.learners.contains(&peer)
    }

    /// All peers except learners, including the leader.
    pub fn voters(&self) -> impl Iterator<Item = PeerMeta> {
        self.region.peers.iter().copied().filter(|peer| !self.is_learner(peer.id))
    }

    /// The voters other than the leader.
    pub fn followers(&self) -> impl Iterator<Item = PeerMeta> {
        let leader = self.leader.map(|leader| leader.id);
        self.voters().filter(move |peer| Some(peer.id) != leader)
    }

    /// Whether the region has a known leader, only usable peers and no learners.
    #[must_use]
    pub fn is_healthy(&self) -> bool {
        let is_usable = self.pending.is_empty() && self.down.is_empty();
        self.leader.is_some() && is_usable && self.learners.is_empty()
    }

    /// Whether `self` and `other` agree in all fields that require a disk write when they change.
    pub(crate) fn has_same_persisted_state(&self, other: &Self) -> bool {
        self.region == other.region
            && self.leader == other.leader
            && self.learners == other.learners
    }
}

impl From<&RegionHeartbeat> for RegionInfo {
    fn from(heartbeat: &RegionHeartbeat) -> Self {
        Self {
            region: heartbeat.region.clone(),
            leader: Some(heartbeat.leader),
            pending: heartbeat.pending.clone(),
            down: heartbeat.down.clone(),
            learners: heartbeat.learners.clone(),
            approximate_size: heartbeat.approximate_size.unwrap_or(0).min(MAX_REGION_SIZE),
        }
    }
}
