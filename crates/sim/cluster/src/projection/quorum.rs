//! Determines which regions have a quorum, and which replicas an unsafe recovery can use.

use frames::{Members, StoreFrame};
use types::{
    id::{RegionId, StoreId},
    raft::{LogIndex, Role},
    sorted::SortedSet,
    store::Region,
};

use super::{PeerProjection, Projection, RegionView};

/// Selects the stores that count toward a quorum.
pub(crate) type StoreFilter<'a> = &'a dyn Fn(StoreId) -> bool;

/// An initialized peer.
#[derive(Debug, Clone, Copy)]
pub(crate) struct Replica<'a> {
    /// The peer's own version of its region.
    pub(crate) region: &'a Region,
    pub(crate) frame: &'a StoreFrame,
}

impl Replica<'_> {
    pub(crate) const fn store(&self) -> StoreId {
        self.frame.id
    }

    pub(crate) const fn generation(&self) -> u64 {
        self.region.epoch.generation
    }
}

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
    pub(super) fn replica(&self) -> Option<Replica<'_>> {
        let region = self.region.as_ref().filter(|region| !region.peers.is_empty())?;
        Some(Replica { region, frame: &self.frame })
    }
}

impl RegionView {
    /// The initialized peer on `store`, if it belongs to the newest membership and generation.
    pub(super) fn member_on(&self, store: StoreId) -> Option<&PeerProjection> {
        let peer = self.peers.get(&store)?;
        let is_current = peer.replica()?.generation() == self.region.epoch.generation;
        let is_member = peer.frame.peer == Some(self.region.peer_on(store)?.id);
        (is_current && is_member).then_some(peer)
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
        let can_elect = if applied.is_empty() {
            !self.is_generation_missing(&view.region, counts)
        } else {
            applied.iter().any(|members| has_quorum(members, counts))
        };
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
        if missing.is_empty() {
            // The stores exist, but have lost their data.
            return Some(newest.voters);
        }
        Some(missing.into_iter().collect())
    }

    /// The region's members on the selected stores, if their stores have all of its keys.
    pub(crate) fn survivors(&self, region: RegionId, counts: StoreFilter<'_>) -> Vec<Replica<'_>> {
        let Some(view) = self.regions.get(&region) else {
            return Vec::new();
        };
        let start = &view.region.start;
        view.members(counts)
            .into_iter()
            .filter_map(PeerProjection::replica)
            .filter(|replica| {
                // A replica that has missed a merge has the first keys in its peer of the source.
                replica.region.start == *start
                    || self
                        .merge_partners(region, replica.store())
                        .iter()
                        .any(|partner| partner.start == *start)
            })
            .collect()
    }

    /// The replica of `region` on `store`, whether or not it is up to date.
    pub(crate) fn replica_on(&self, region: RegionId, store: StoreId) -> Option<Replica<'_>> {
        self.regions.get(&region)?.peers.get(&store)?.replica()
    }

    /// Whether the replica is a leader, and the selected stores are a quorum of its configuration.
    pub(crate) fn leads_quorum(&self, replica: Replica<'_>, counts: StoreFilter<'_>) -> bool {
        if replica.frame.role != Role::Leader || !counts(replica.store()) {
            return false;
        }
        self.regions
            .get(&replica.region.id)
            .and_then(|view| view.peers.get(&replica.store()))
            .and_then(|peer| peer.members(&self.store_of))
            .is_some_and(|members| has_quorum(&members, counts))
    }

    /// The applied index that all members of the region have persisted.
    pub(crate) fn flushed_everywhere(&self, region: RegionId) -> LogIndex {
        let Some(view) = self.regions.get(&region) else {
            return LogIndex::ZERO;
        };
        view.region
            .peers
            .iter()
            .map(|peer| {
                view.member_on(peer.store).map_or(LogIndex::ZERO, |peer| peer.frame.flushed)
            })
            .min()
            .unwrap_or_default()
    }
}
