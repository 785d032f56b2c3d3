//! Tracks which replicas unsafe recoveries have replaced, and whether their replacements have data.

use types::{
    id::StoreId,
    store::{Region, RegionEpoch},
};

use super::{PeerProjection, Projection, RegionView, Replica, quorum::StoreFilter};

impl RegionView {
    fn replicas(&self) -> impl Iterator<Item = Replica<'_>> {
        self.peers.values().filter_map(PeerProjection::replica)
    }
}

impl Projection {
    /// Remembers `region` if it is the first evidence of a recovery of its keys.
    pub(super) fn record_generation(&mut self, region: &Region) {
        let generation = region.epoch.generation;
        if generation == 0 || region.peers.is_empty() {
            return;
        }
        let is_known = self
            .recovered
            .iter()
            .any(|known| known.epoch.generation >= generation && known.contains(&region.start));
        if !is_known {
            self.recovered.push(region.clone());
        }
    }

    /// The highest generation of any region, or zero if there has been no recovery.
    pub(crate) fn latest_generation(&self) -> u64 {
        self.recovered.iter().map(|region| region.epoch.generation).max().unwrap_or_default()
    }

    /// Whether a recovery has replaced the region that contained `key` at `epoch`.
    pub(crate) fn is_superseded(&self, epoch: RegionEpoch, key: &[u8]) -> bool {
        self.recovered.iter().any(|region| region.supersedes(epoch, key))
    }

    /// The region of a later generation that has replaced the group of `replica`, if any.
    ///
    /// The newest range of that group decides, because a lagging replica can still hold keys that
    /// were split off and recovered although its own region is healthy.
    pub(crate) fn successor_of(&self, replica: Replica<'_>) -> Option<&Region> {
        let start = &self.regions.get(&replica.region.id)?.region.start;
        self.current_views()
            .map(|view| &view.region)
            .find(|region| region.supersedes(replica.region.epoch, start))
    }

    /// The replicas whose groups a recovery has replaced.
    pub(crate) fn superseded_replicas(&self) -> Vec<Replica<'_>> {
        let latest = self.latest_generation();
        self.regions
            .values()
            .flat_map(RegionView::replicas)
            .filter(|replica| {
                replica.generation() < latest && self.successor_of(*replica).is_some()
            })
            .collect()
    }

    /// The replicas that have not caught up with a split or a recovery.
    pub(crate) fn outdated_replicas(&self) -> Vec<Replica<'_>> {
        let mut outdated = Vec::new();
        for view in self.regions.values() {
            let newest = view.region.epoch;
            let is_superseded = self.is_superseded(newest, &view.region.start);
            outdated.extend(view.replicas().filter(|replica| {
                is_superseded || replica.region.epoch.range_version() < newest.range_version()
            }));
        }
        outdated
    }

    /// Whether `region` descends from a recovery, and none of its members on the selected stores
    /// has any data from that generation. Its voters start out empty, except for the survivor.
    pub(crate) fn is_generation_missing(&self, region: &Region, counts: StoreFilter<'_>) -> bool {
        region.epoch.generation > 0
            && !region
                .peers
                .iter()
                .any(|peer| counts(peer.store) && self.may_hold(peer.store, region))
    }

    /// Whether `store` may have data of `region`, possibly in a peer that has yet to apply a split.
    fn may_hold(&self, store: StoreId, region: &Region) -> bool {
        if !self.started_stores.contains(&store) {
            return true;
        }
        self.regions.values().filter_map(|view| view.peers.get(&store)?.replica()).any(|replica| {
            replica.generation() == region.epoch.generation && replica.region.overlaps(region)
        })
    }
}
