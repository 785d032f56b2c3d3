//! Determines which regions have a quorum, and which replicas an unsafe recovery can use.

use types::{
    frame::{Members, StoreFrame},
    id::{RegionId, StoreId},
    raft::{LogIndex, Role},
    sorted::SortedSet,
    store::{Region, RegionEpoch},
};

use super::{PeerProjection, Projection, RegionView};

/// Selects the stores that count toward a quorum.
pub(crate) type StoreFilter<'a> = &'a dyn Fn(StoreId) -> bool;

/// An initialized peer, with its own version of its region.
pub(crate) type Replica<'a> = (&'a Region, &'a StoreFrame);

fn has_majority(members: &Members, counts: StoreFilter<'_>) -> bool {
    let is_majority =
        |stores: &[StoreId]| 2 * stores.iter().filter(|it| counts(**it)).count() > stores.len();
    match &members.joint {
        Some(joint) => is_majority(&joint.old) && is_majority(&joint.new),
        None => is_majority(&members.voters),
    }
}

impl PeerProjection {
    fn replica(&self) -> Option<Replica<'_>> {
        let region = self.region.as_ref().filter(|it| !it.peers.is_empty())?;
        Some((region, &self.frame))
    }
}

impl RegionView {
    /// The initialized peer on `store`, if it belongs to the newest membership and generation.
    pub(super) fn member_on(&self, store: StoreId) -> Option<&PeerProjection> {
        let peer = self.peers.get(&store)?;
        let (region, frame) = peer.replica()?;
        let is_current = region.epoch.generation() == self.region.epoch.generation();
        (is_current && frame.peer == Some(self.region.peer_on(store)?.id)).then_some(peer)
    }

    fn members(&self, counts: StoreFilter<'_>) -> Vec<&PeerProjection> {
        let stores = self.region.peers.iter().map(|peer| peer.store);
        stores.filter(|store| counts(*store)).filter_map(|store| self.member_on(store)).collect()
    }
}

impl Projection {
    /// Returns the voters that are missing for a quorum among the selected stores, or `None` if
    /// there is a quorum. Committing needs a majority of the newest configuration, and an election
    /// needs a majority of the configuration that a candidate has applied.
    pub(crate) fn missing_voters(
        &self,
        region: RegionId,
        counts: StoreFilter<'_>,
    ) -> Option<Vec<StoreId>> {
        let view = self.regions.get(&region)?;
        let peers = view.region.peers.iter();
        let is_led = view.leader().is_some_and(|leader| counts(leader.id));
        if peers.len() == 0 || is_led && peers.clone().all(|peer| counts(peer.store)) {
            return None;
        }
        let voters = peers.filter(|peer| !view.learners.contains(&peer.id));
        let newest = Members {
            voters: voters.map(|peer| peer.store).collect(),
            joint: view.joint.clone(),
            is_learner: false,
        };
        let applied = view.members(counts).into_iter();
        let applied = applied.filter_map(|peer| peer.members(&self.store_of));
        let applied: Vec<Members> = applied.filter(|it| !it.is_learner).collect();
        let can_elect = applied.is_empty() || applied.iter().any(|it| has_majority(it, counts));
        if can_elect && has_majority(&newest, counts) {
            return None;
        }
        let voters = applied.iter().chain([&newest]).flat_map(|it| &it.voters);
        let missing: SortedSet<StoreId> = voters.copied().filter(|it| !counts(*it)).collect();
        Some(missing.into_iter().collect())
    }

    /// The region's members on the selected stores, if their stores have all of its keys.
    pub(crate) fn survivors(&self, region: RegionId, counts: StoreFilter<'_>) -> Vec<Replica<'_>> {
        let Some(view) = self.regions.get(&region) else {
            return Vec::new();
        };
        let has_keys = |(own, frame): &Replica<'_>| {
            let is_source = |it: &Region| it.start == view.region.start;
            own.start == view.region.start
                || self.merge_partners(region, frame.id).iter().any(is_source)
        };
        let members = view.members(counts).into_iter();
        let replicas = members.filter_map(PeerProjection::replica);
        replicas.filter(has_keys).collect()
    }

    /// The replicas that have not caught up with a split or a recovery.
    pub(crate) fn outdated_replicas(&self) -> Vec<Replica<'_>> {
        let mut outdated = Vec::new();
        for view in self.regions.values() {
            let replicas = view.peers.values().filter_map(PeerProjection::replica);
            let is_superseded = self.is_superseded(view.region.epoch, &view.region.start);
            let version = view.region.epoch.version;
            outdated.extend(replicas.filter(|(it, _)| is_superseded || it.epoch.version < version));
        }
        outdated
    }

    /// Whether the replica is a leader, and the selected stores are a quorum of its configuration.
    pub(crate) fn leads_quorum(
        &self,
        (region, frame): Replica<'_>,
        counts: StoreFilter<'_>,
    ) -> bool {
        let members =
            || self.regions.get(&region.id)?.peers.get(&frame.id)?.members(&self.store_of);
        frame.role == Role::Leader
            && counts(frame.id)
            && members().is_some_and(|members| has_majority(&members, counts))
    }

    /// The applied index that all members of the region have persisted.
    pub(crate) fn flushed_everywhere(&self, region: RegionId) -> LogIndex {
        let flushed = self.regions.get(&region).and_then(|view| {
            let members = view.region.peers.iter().map(|peer| view.member_on(peer.store));
            members.map(|peer| peer.map(|peer| peer.frame.flushed)).min()?
        });
        flushed.unwrap_or_default()
    }

    /// Remembers `region` if it is the first evidence of a recovery of its start key.
    pub(super) fn record_generation(&mut self, region: &Region) {
        let generation = region.epoch.generation();
        let is_known =
            |it: &Region| it.epoch.generation() >= generation && it.contains(&region.start);
        if generation > 0 && !region.peers.is_empty() && !self.recovered.iter().any(is_known) {
            self.recovered.push(region.clone());
        }
    }

    /// Whether a recovery has replaced the region that contained `key` at `epoch`.
    pub(crate) fn is_superseded(&self, epoch: RegionEpoch, key: &[u8]) -> bool {
        self.recovered.iter().any(|it| it.supersedes(epoch, key))
    }
}
