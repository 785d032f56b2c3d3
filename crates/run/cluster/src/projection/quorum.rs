//! Determines which regions have a quorum.

use frames::Members;
use types::{
    id::{RegionId, StoreId},
    sorted::SortedSet,
};

use super::{PeerProjection, Projection, RegionView};

/// Selects the stores that count toward a quorum.
pub(crate) type StoreFilter<'a> = &'a dyn Fn(StoreId) -> bool;

impl PeerProjection {
    pub(super) fn is_initialized(&self) -> bool {
        self.region.as_ref().is_some_and(|region| !region.peers.is_empty())
    }
}

impl RegionView {
    /// The initialized peer on `store`, if it belongs to the newest membership.
    pub(super) fn member_on(&self, store: StoreId) -> Option<&PeerProjection> {
        let peer = self.peers.get(&store)?;
        let is_member = peer.frame.peer == Some(self.region.peer_on(store)?.id);
        (peer.is_initialized() && is_member).then_some(peer)
    }

    pub(super) fn members(&self, counts: StoreFilter<'_>) -> Vec<&PeerProjection> {
        self.region
            .peers
            .iter()
            .filter(|peer| counts(peer.store))
            .filter_map(|peer| self.member_on(peer.store))
            .collect()
    }
}

impl Projection {
    /// The members of `region`, and the stores that still have a removed peer of it.
    pub(crate) fn stores_of_region(&self, region: RegionId) -> Vec<StoreId> {
        let Some(view) = self.regions.get(&region) else {
            return Vec::new();
        };
        let members = view.region.peers.iter().map(|peer| peer.store);
        let stores: SortedSet<StoreId> = members.chain(view.peers.keys().copied()).collect();
        stores.into_iter().collect()
    }
    /// Returns the voters that are missing for a quorum among the selected stores, or `None` if
    /// there is a quorum. Committing needs a majority of the newest configuration, and an election
    /// needs a candidate with data and a majority of the configuration that it has applied.
    pub(crate) fn missing_voters(
        &self,
        region: RegionId,
        counts: StoreFilter<'_>,
    ) -> Option<Vec<StoreId>> {
        let view = self.regions.get(&region)?;
        let peers = &view.region.peers;
        let has_leader = view.leader().is_some_and(|leader| counts(leader.id));
        if peers.is_empty() || (has_leader && peers.iter().all(|peer| counts(peer.store))) {
            return None;
        }
        let newest = Members::newest(&view.region, &view.learners, view.joint.as_ref());
        let applied: Vec<Members> = view
            .members(counts)
            .into_iter()
            .filter_map(|peer| peer.members(&self.store_of))
            .filter(|members| !members.is_learner)
            .collect();
        // Without any applied membership, the stores have not reported their peers yet.
        let can_elect =
            applied.is_empty() || applied.iter().any(|members| members.is_quorum(counts));
        if can_elect && newest.is_quorum(counts) {
            return None;
        }
        let missing: SortedSet<StoreId> = applied
            .iter()
            .chain([&newest])
            .flat_map(|members| &members.voters)
            .copied()
            .filter(|store| !counts(*store))
            .collect();
        Some(missing.into_iter().collect())
    }
}
