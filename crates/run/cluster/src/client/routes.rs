//! The client's cache of regions and their leaders. Entries may be stale.

use std::ops::Bound;

use bytes::Bytes;
use serde::Serialize;
use types::{
    id::{RegionId, StoreId},
    sorted::{SortedMap, SortedSet},
    store::Region,
};

/// Cached regions, keyed by start key. They never overlap but may have gaps between them.
#[derive(Debug, Clone, Default, Serialize)]
pub(crate) struct Routes {
    by_start: SortedMap<Bytes, Route>,
}

/// A region and the store to send its requests to.
#[derive(Debug, Clone, Serialize)]
pub(crate) struct Route {
    pub(crate) region: Region,
    /// The leader, if known.
    pub(crate) leader: Option<StoreId>,
    /// The store to try if no leader is known.
    next_store: StoreId,
    /// The last store that accepted a request and never responded. It may be a deposed leader.
    pub(crate) timed_out: Option<StoreId>,
}

impl Route {
    fn new(region: Region) -> Self {
        let first = region.peers.iter().map(|peer| peer.store).min();
        Self { region, leader: None, timed_out: None, next_store: first.unwrap_or(StoreId::new(1)) }
    }

    pub(crate) fn target_store(&self) -> StoreId {
        self.leader.unwrap_or(self.next_store)
    }

    /// Copies the target store from `before`, an overlapping route that this one replaces, if that
    /// store has a peer of this region. The cached leader is kept only if the region ID is the
    /// same.
    fn inherit_target_store(&mut self, before: &Self) {
        let has_peer = |store: &StoreId| self.region.peer_on(*store).is_some();
        let leader = before.leader.filter(has_peer);
        let target = Some(before.target_store()).filter(has_peer);
        if before.region.id == self.region.id {
            self.leader = leader;
            self.timed_out = before.timed_out;
        }
        self.next_store = target.unwrap_or(self.next_store);
    }
}

/// Whether `region` is older than the overlapping region `other`. A split gives both halves a
/// higher `version` than the parent, but `conf_ver` is per region and is comparable only within
/// one. PD uses the same comparison.
fn is_older(region: &Region, other: &Region) -> bool {
    if region.id == other.id {
        region.epoch.is_stale(other.epoch)
    } else {
        region.epoch.version < other.epoch.version
    }
}

impl Routes {
    /// Creates a cache that contains only `region`.
    pub(crate) fn with_region(region: Region) -> Self {
        let mut routes = Self::default();
        routes.update(region);
        routes
    }

    /// The routes, in key order.
    pub(crate) fn iter(&self) -> impl Iterator<Item = &Route> {
        self.by_start.values()
    }

    /// Returns the cached route of the region that contains `key`.
    pub(crate) fn find(&self, key: &Bytes) -> Option<&Route> {
        let up_to = (Bound::Unbounded, Bound::Included(key));
        let (_, cached) = self.by_start.range::<Bytes, _>(up_to).next_back()?;
        cached.region.contains(key).then_some(cached)
    }

    /// Caches a region reported by a store or the scheduler, evicting all regions that it overlaps.
    /// Returns `false` and changes nothing if any of them is newer. The cached leader is kept as
    /// long as it is still a member.
    pub(crate) fn update(&mut self, region: Region) -> bool {
        if !self.is_current(&region) {
            return false;
        }
        let overlapping: Vec<Bytes> = self
            .by_start
            .values()
            .filter(|cached| cached.region.overlaps(&region))
            .map(|cached| cached.region.start.clone())
            .collect();
        let mut cached = Route::new(region);
        for start in overlapping {
            if let Some(before) = self.by_start.remove(&start) {
                cached.inherit_target_store(&before);
            }
        }
        self.by_start.insert(cached.region.start.clone(), cached);
        true
    }

    /// Caches the `current` regions from an `EpochNotMatch` error. The store `from` sent the error
    /// as the leader of the region `requested`. If its version of that region is older than the
    /// cached one, the store is deposed or lagging, so the client moves on to the next store.
    pub(crate) fn on_epoch_not_match(
        &mut self,
        requested: RegionId,
        from: StoreId,
        current: &[Region],
    ) {
        for region in current {
            let is_accepted = self.update(region.clone());
            if region.id == requested && !is_accepted {
                self.try_next_store(requested, from);
            } else if region.id == requested {
                self.set_leader(requested, from);
            } else if is_accepted && region.peer_on(from).is_some() {
                // After a split, the old leader's store usually leads both regions.
                self.set_leader_if_unknown(region.id, from);
            }
        }
    }

    /// Whether `region` is at least as new as every cached region that overlaps it.
    pub(crate) fn is_current(&self, region: &Region) -> bool {
        !self
            .by_start
            .values()
            .any(|cached| cached.region.overlaps(region) && is_older(region, &cached.region))
    }

    /// Records that a request to `store` timed out.
    pub(crate) fn on_timeout(&mut self, region: RegionId, store: StoreId) {
        self.try_next_store(region, store);
        if let Some(cached) = self.get_mut(region) {
            cached.timed_out = Some(store);
        }
    }

    /// Records `store` as the leader after it executed a request.
    pub(crate) fn on_success(&mut self, region: RegionId, store: StoreId) {
        if let Some(cached) = self.get_mut(region) {
            cached.leader = Some(store);
            cached.timed_out = None;
        }
    }

    pub(crate) fn set_leader(&mut self, region: RegionId, leader: StoreId) {
        if let Some(cached) = self.get_mut(region) {
            cached.leader = Some(leader);
        }
    }

    pub(crate) fn set_leader_if_unknown(&mut self, region: RegionId, leader: StoreId) {
        if let Some(cached) = self.get_mut(region) {
            cached.leader = cached.leader.or(Some(leader));
        }
    }

    /// Selects the store after `store`, in round-robin order, for the next attempt. Does nothing if
    /// a different store is cached as the leader.
    pub(crate) fn try_next_store(&mut self, region: RegionId, store: StoreId) {
        let Some(cached) = self.get_mut(region) else {
            return;
        };
        if cached.leader.is_none_or(|leader| leader == store) {
            cached.leader = None;
            let stores: SortedSet<StoreId> =
                cached.region.peers.iter().map(|peer| peer.store).collect();
            let later = stores.iter().copied().find(|other| *other > store);
            cached.next_store = later.or(stores.first().copied()).unwrap_or(store);
        }
    }

    pub(crate) fn leader(&self, region: RegionId) -> Option<StoreId> {
        self.by_start.values().find(|cached| cached.region.id == region)?.leader
    }

    fn get_mut(&mut self, region: RegionId) -> Option<&mut Route> {
        self.by_start.values_mut().find(|cached| cached.region.id == region)
    }
}

#[cfg(test)]
mod tests {
    use types::{
        id::PeerId,
        store::{PeerMeta, RegionEpoch},
    };

    use super::*;

    fn region(id: u64, start: &'static str, end: &'static str, version: u64) -> Region {
        let peer = |n| PeerMeta { id: PeerId::new(10 * id + n), store: StoreId::new(n) };
        Region {
            id: RegionId::new(id),
            start: Bytes::from_static(start.as_bytes()),
            end: Bytes::from_static(end.as_bytes()),
            epoch: RegionEpoch { conf_ver: 1, version },
            peers: (1..=3).map(peer).collect(),
        }
    }

    fn region_id_for_key(routes: &Routes, key: &'static str) -> Option<u64> {
        let cached = routes.find(&Bytes::from_static(key.as_bytes()))?;
        Some(cached.region.id.get())
    }

    #[test]
    fn split_region_is_cached_despite_lower_conf_ver() {
        let mut whole = region(1, "", "", 4);
        whole.epoch.conf_ver = 5;
        let mut routes = Routes::with_region(whole);
        assert!(routes.update(region(2, "m", "", 7)));
        assert_eq!(region_id_for_key(&routes, "x"), Some(2));
        let mut past = region(2, "m", "", 7);
        past.epoch.conf_ver = 0;
        assert!(!routes.update(past));
    }

    #[test]
    fn split_regions_replace_parent() {
        let mut routes = Routes::with_region(region(1, "", "", 1));
        routes.set_leader(RegionId::new(1), StoreId::new(2));
        routes.update(region(1, "", "m", 2));
        assert_eq!(
            (region_id_for_key(&routes, "a"), region_id_for_key(&routes, "x")),
            (Some(1), None)
        );
        routes.update(region(2, "m", "", 2));
        assert_eq!(region_id_for_key(&routes, "x"), Some(2));
        assert_eq!(routes.leader(RegionId::new(1)), Some(StoreId::new(2)));
        // A stale report of the parent region is ignored.
        routes.update(region(1, "", "", 1));
        assert_eq!(region_id_for_key(&routes, "x"), Some(2));
    }

    #[test]
    fn older_region_never_replaces_newer() {
        // Region 1 splits at key "m", then region 2 at "t", and then region 1 again at "c".
        let reported = [
            region(1, "", "", 1),
            region(1, "", "m", 2),
            region(2, "m", "", 2),
            region(2, "m", "t", 3),
            region(3, "t", "", 3),
            region(1, "", "c", 3),
            region(4, "c", "m", 3),
        ];
        let newest = [("a", 1, 3), ("d", 4, 3), ("n", 2, 3), ("x", 3, 3)];
        for first in 0..reported.len() {
            for step in 1..reported.len() {
                let mut routes = Routes::with_region(reported[first].clone());
                // There are 7 regions, and 7 is prime, so every stride visits all of them.
                for nth in 0..reported.len() {
                    routes.update(reported[(first + nth * step) % reported.len()].clone());
                }
                for (key, id, version) in newest {
                    let cached = routes.find(&Bytes::from_static(key.as_bytes()));
                    let cached = cached.map(|cached| &cached.region);
                    let found = cached.map(|region| (region.id.get(), region.epoch.version));
                    assert_eq!(found, Some((id, version)), "{key}, from {first} by {step}");
                }
            }
        }
    }

    #[test]
    fn epoch_not_match_routes_to_sender_unless_sender_is_stale() {
        let id = RegionId::new(1);
        let parts = [region(1, "", "m", 2), region(2, "m", "", 2)];
        let mut routes = Routes::with_region(region(1, "", "", 1));
        let targets = |routes: &Routes| {
            ["a", "x"].map(|key| {
                let cached = routes.find(&Bytes::from_static(key.as_bytes()));
                cached.expect("key should have a route").target_store().get()
            })
        };
        routes.on_epoch_not_match(id, StoreId::new(2), &parts);
        assert_eq!(targets(&routes), [2, 2]);
        routes.on_epoch_not_match(id, StoreId::new(2), &[region(1, "", "", 1)]);
        assert_eq!(targets(&routes), [3, 2]);
        // A stale reply from another store does not evict the cached leader.
        routes.set_leader(id, StoreId::new(3));
        routes.on_epoch_not_match(id, StoreId::new(1), &[region(1, "", "", 1)]);
        assert_eq!(targets(&routes), [3, 2]);
    }

    #[test]
    fn updated_region_keeps_target_store() {
        let mut routes = Routes::with_region(region(1, "", "", 1));
        routes.try_next_store(RegionId::new(1), StoreId::new(1));
        routes.update(region(1, "", "m", 2));
        let cached = routes.find(&Bytes::from_static(b"a"));
        assert_eq!(cached.map(|cached| cached.target_store().get()), Some(2));
    }

    #[test]
    fn stores_are_tried_round_robin() {
        let mut routes = Routes::with_region(region(1, "", "", 1));
        let id = RegionId::new(1);
        let key = Bytes::from_static(b"k");
        let store = |routes: &Routes| routes.find(&key).map(|cached| cached.target_store().get());
        for expected in [1, 2, 3, 1] {
            assert_eq!(store(&routes), Some(expected));
            routes.try_next_store(id, StoreId::new(expected));
        }
        routes.set_leader(id, StoreId::new(3));
        routes.try_next_store(id, StoreId::new(1));
        assert_eq!(store(&routes), Some(3));
    }
}
