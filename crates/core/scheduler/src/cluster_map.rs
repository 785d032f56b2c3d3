//! An index of regions by ID, key range and store.

use std::ops::Bound;

use bytes::Bytes;
use serde::Serialize;
use types::{
    id::{RegionId, StoreId},
    scheduler::StoreStatus,
    sorted::{SortedMap, SortedSet},
    store::Region,
};

use crate::region::RegionInfo;

/// The regions on one store, grouped by the role of its peer.
#[derive(Debug, Clone, PartialEq, Eq, Default, Serialize)]
pub struct StoreRegions {
    leaders: SortedSet<RegionId>,
    followers: SortedSet<RegionId>,
    learners: SortedSet<RegionId>,
    pending: SortedSet<RegionId>,
    region_size: u64,
    leader_size: u64,
}

impl StoreRegions {
    /// The regions in which the store's peer is the leader.
    pub fn leaders(&self) -> impl Iterator<Item = RegionId> {
        self.leaders.iter().copied()
    }

    /// The regions in which the store's peer is a voter but not the leader.
    pub fn followers(&self) -> impl Iterator<Item = RegionId> {
        self.followers.iter().copied()
    }

    /// The regions in which the store's peer needs a snapshot. These regions also appear in
    /// `leaders`, `followers` or `learners`.
    pub fn pending_regions(&self) -> impl Iterator<Item = RegionId> {
        self.pending.iter().copied()
    }

    /// The store's region counts and total sizes in bytes.
    #[must_use]
    pub fn status(&self) -> StoreStatus {
        let count = |set: &SortedSet<RegionId>| set.len() as u64;
        StoreStatus {
            regions: count(&self.leaders) + count(&self.followers) + count(&self.learners),
            leaders: count(&self.leaders),
            pending: count(&self.pending),
            region_size: self.region_size,
            leader_size: self.leader_size,
        }
    }

    fn is_empty(&self) -> bool {
        self.leaders.is_empty() && self.followers.is_empty() && self.learners.is_empty()
    }
}

/// The regions that [`ClusterMap::put`] replaced or removed.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct Displaced {
    /// The previous state of the same region.
    pub before: Option<RegionInfo>,
    /// Other regions that were removed because their ranges overlapped.
    pub evicted: Vec<RegionInfo>,
}

/// All known regions (TinyKV: `core.RegionsInfo`). Regions never overlap, but there can be gaps,
/// such as when one half of a split has not sent a heartbeat yet.
#[derive(Debug, Clone, PartialEq, Eq, Default, Serialize)]
pub struct ClusterMap {
    regions: SortedMap<RegionId, RegionInfo>,
    by_start: SortedMap<Bytes, RegionId>,
    by_store: SortedMap<StoreId, StoreRegions>,
}

impl ClusterMap {
    /// The number of regions.
    #[must_use]
    pub fn len(&self) -> usize {
        self.regions.len()
    }

    /// Whether no region is known.
    #[must_use]
    pub fn is_empty(&self) -> bool {
        self.regions.is_empty()
    }

    /// Returns the region with this ID, if it is known.
    #[must_use]
    pub fn get(&self, id: RegionId) -> Option<&RegionInfo> {
        self.regions.get(&id)
    }

    /// Returns the region that contains `key`, or `None` if the key is in a gap.
    #[must_use]
    pub fn find(&self, key: &[u8]) -> Option<&RegionInfo> {
        let below = (Bound::Unbounded, Bound::Included(key));
        let (_, id) = self.by_start.range::<[u8], _>(below).next_back()?;
        let info = self.regions.get(id)?;
        info.region.contains(key).then_some(info)
    }

    /// All regions, sorted by ID.
    pub fn iter(&self) -> impl Iterator<Item = &RegionInfo> {
        self.regions.values()
    }

    /// All regions, sorted by key.
    pub fn iter_in_key_order(&self) -> impl Iterator<Item = &RegionInfo> {
        self.by_start.values().filter_map(|id| self.regions.get(id))
    }

    /// The regions with an ID greater than `after`, sorted by ID.
    pub fn regions_after(&self, after: RegionId) -> impl Iterator<Item = &RegionInfo> {
        let above = (Bound::Excluded(after), Bound::Unbounded);
        self.regions.range(above).map(|(_, info)| info)
    }

    /// Returns the regions with a peer on `store`, or `None` if there are none.
    #[must_use]
    pub fn regions_on(&self, store: StoreId) -> Option<&StoreRegions> {
        self.by_store.get(&store)
    }

    /// A store's region counts and total sizes in bytes. All zero for an unknown store.
    #[must_use]
    pub fn store_status(&self, store: StoreId) -> StoreStatus {
        self.regions_on(store).map(StoreRegions::status).unwrap_or_default()
    }

    /// Returns all known regions that overlap the key range of `region`, including a known version
    /// of `region` itself.
    pub fn overlapping(&self, region: &Region) -> impl Iterator<Item = &RegionInfo> {
        let start = region.start.clone();
        let below = (Bound::Unbounded, Bound::Excluded(start.clone()));
        let before = self.by_start.range(below).next_back().filter(|(_, id)| {
            let end = self.regions.get(id).map(|info| &info.region.end);
            end.is_some_and(|end| end.is_empty() || *end > start)
        });
        let end = region.end.clone();
        let within = self
            .by_start
            .range(start..)
            .take_while(move |(start, _)| end.is_empty() || **start < end);
        before.into_iter().chain(within).filter_map(|(_, id)| self.regions.get(id))
    }

    /// Whether some key of `region` is in no known region.
    pub(crate) fn has_gap_in(&self, region: &Region) -> bool {
        let mut key = &region.start;
        while let Some(info) = self.find(key) {
            key = &info.region.end;
            if key.is_empty() || !region.contains(key) {
                return false;
            }
        }
        true
    }

    /// Inserts or replaces a region. The latest report wins, so any overlapping regions are
    /// removed.
    pub fn put(&mut self, info: RegionInfo) -> Displaced {
        let before = self.remove(info.id());
        let overlapped: Vec<RegionId> =
            self.overlapping(&info.region).map(RegionInfo::id).collect();
        let evicted = overlapped.iter().filter_map(|id| self.remove(*id)).collect();
        self.add_to_store_index(&info);
        self.by_start.insert(info.region.start.clone(), info.id());
        self.regions.insert(info.id(), info);
        Displaced { before, evicted }
    }

    /// Removes and returns a region, leaving a gap in the key space.
    pub fn remove(&mut self, id: RegionId) -> Option<RegionInfo> {
        let info = self.regions.remove(&id)?;
        self.by_start.remove(&info.region.start);
        for peer in &info.region.peers {
            let Some(store_regions) = self.by_store.get_mut(&peer.store) else {
                continue;
            };
            store_regions.pending.remove(&id);
            store_regions.learners.remove(&id);
            store_regions.followers.remove(&id);
            store_regions.region_size =
                store_regions.region_size.saturating_sub(info.balance_size());
            if store_regions.leaders.remove(&id) {
                store_regions.leader_size =
                    store_regions.leader_size.saturating_sub(info.balance_size());
            }
            if store_regions.is_empty() {
                self.by_store.remove(&peer.store);
            }
        }
        Some(info)
    }

    fn add_to_store_index(&mut self, info: &RegionInfo) {
        let id = info.id();
        for peer in &info.region.peers {
            let store_regions = self.by_store.entry(peer.store).or_default();
            store_regions.region_size =
                store_regions.region_size.saturating_add(info.balance_size());
            if info.leader.map(|leader| leader.id) == Some(peer.id) {
                store_regions.leaders.insert(id);
                store_regions.leader_size =
                    store_regions.leader_size.saturating_add(info.balance_size());
            } else if info.is_learner(peer.id) {
                store_regions.learners.insert(id);
            } else {
                store_regions.followers.insert(id);
            }
            if info.is_pending(peer.id) {
                store_regions.pending.insert(id);
            }
        }
    }
}
