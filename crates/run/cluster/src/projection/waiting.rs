//! Finds out what the regions are waiting for, so that the automatic speed can skip it.

use frames::StoreFrame;
use types::{
    id::{RegionId, StoreId},
    raft::Role,
};

use super::{PeerProjection, Projection, RegionView};

/// Whether the first store is running, and its messages reach the second, which is running too.
pub(crate) type Reachability<'a> = &'a dyn Fn(StoreId, StoreId) -> bool;

impl Projection {
    pub(crate) fn region_count(&self) -> usize {
        self.current_views().count()
    }

    /// Whether the stores that `store` can exchange messages with are a quorum of `region`.
    pub(crate) fn can_reach_quorum(
        &self,
        region: RegionId,
        store: StoreId,
        reaches: Reachability<'_>,
    ) -> bool {
        self.missing_voters(region, &|other| reaches(store, other) && reaches(other, store))
            .is_none()
    }

    /// Whether an election timer is running out, and its timeout will change something. That is
    /// not so for a peer that has already given up on its leader and cannot win an election.
    pub(crate) fn is_election_due(&self, reaches: Reachability<'_>) -> bool {
        self.current_views().any(|view| {
            view.peers.values().map(|peer| &peer.frame).any(|peer| {
                peer.timer.is_some()
                    && reaches(peer.id, peer.id)
                    && !view.has_leader_for(peer.id, reaches)
                    && (peer.leader.is_some()
                        || self.can_reach_quorum(view.region.id, peer.id, reaches))
            })
        })
    }

    /// Whether the leader of some region is running.
    pub(crate) fn has_running_leader(&self, reaches: Reachability<'_>) -> bool {
        self.current_views().any(|view| view.leader().is_some_and(|peer| reaches(peer.id, peer.id)))
    }

    fn peer_on(&self, region: RegionId, store: StoreId) -> Option<&PeerProjection> {
        self.regions.get(&region)?.peers.get(&store)
    }

    pub(crate) fn replica_on(&self, region: RegionId, store: StoreId) -> Option<&StoreFrame> {
        Some(&self.peer_on(region, store)?.frame)
    }

    pub(crate) fn is_leader(&self, region: RegionId, store: StoreId) -> bool {
        self.peer_on(region, store).is_some_and(|peer| peer.frame.role == Role::Leader)
    }
}

impl RegionView {
    fn has_leader_for(&self, store: StoreId, reaches: Reachability<'_>) -> bool {
        self.peers.iter().any(|(id, peer)| peer.frame.role == Role::Leader && reaches(*id, store))
    }
}
