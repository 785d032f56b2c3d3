//! Determines which regions have a quorum.

use frames::Members;
use types::{
    id::{RegionId, StoreId},
    sorted::SortedSet,
};

use super::{PeerProjection, Projection, RegionView};

/// Selects the stores that count toward a quorum.
pub(crate) type StoreFilter<'a> = &'a dyn Fn(StoreId) -> bool;

fn is_majority(voters: &[StoreId], counts: StoreFilter<'_>) -> bool {
    2 * voters.iter().filter(|store| counts(**store)).count() > voters.len()
}

fn has_quorum(members: &Members, counts: StoreFilter<'_>) -> bool {
    match &members.joint {
        Some(joint) => is_majority(&joint.old, counts) && is_majority(&joint.new, counts),
        None => is_majority(&members.voters, counts),
    }
}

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

    fn newest_members(&self) -> Members {
        let voters = self.region.peers.iter().filter(|peer| !self.learners.contains(&peer.id));
        Members {
            voters: voters.map(|peer| peer.store).collect(),
            joint: self.joint.clone(),
            is_learner: false,
        }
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
        let newest = view.newest_members();
        let applied: Vec<Members> = view
            .members(counts)
            .into_iter()
            .filter_map(|peer| peer.members(&self.store_of))
            .filter(|members| !members.is_learner)
            .collect();
        // Without any applied membership, the stores have not reported their peers yet.
        let can_elect =
            applied.is_empty() || applied.iter().any(|members| has_quorum(members, counts));
        if can_elect && has_quorum(&newest, counts) {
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
