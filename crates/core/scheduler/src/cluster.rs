//! Tracks the reported state of all regions and stores, and processes region heartbeats.

use serde::Serialize;
use types::{
    id::{RegionId, StoreId},
    raft::Term,
    sorted::{SortedMap, SortedSet},
    store::{Region, RegionEpoch},
    time::StoreTime,
};

use crate::{
    backoff::{Backoffs, DOWN_PEER_BACKOFF_US, LeaderLink},
    cluster_map::{ClusterMap, Displaced},
    region::RegionInfo,
    rules::{HeartbeatCheck, HeartbeatVerdict, Rules},
    stores::Stores,
};

/// The reason why a region heartbeat is stale.
#[derive(Debug, Clone, Copy, PartialEq, Eq, thiserror::Error)]
pub enum Stale {
    /// A region with a newer epoch is known for this key range.
    #[error("{region} reports epoch {found}, older than {newer}")]
    Epoch { region: RegionId, found: RegionEpoch, newer: RegionEpoch },
    /// A leader with a higher term has already sent a heartbeat.
    #[error("{region} was reported by its leader in {found}, older than {newer}")]
    Term { region: RegionId, found: Term, newer: Term },
}

/// All regions and stores (TinyKV: `RaftCluster`).
#[derive(Debug, Clone, PartialEq, Eq, Default, Serialize)]
pub struct Cluster {
    map: ClusterMap,
    stores: Stores,
    backoffs: Backoffs,
    /// The highest leader term reported for each region since the scheduler started.
    leader_terms: SortedMap<RegionId, Term>,
    /// Replaced regions that left a gap in the map. Their versions keep a stale region, such as the
    /// source of a merge, from filling that gap.
    replaced: Vec<Region>,
}

/// How many regions of a set have sent a heartbeat.
#[derive(Default)]
struct HeartbeatCount {
    reported: u64,
    total: u64,
}

impl HeartbeatCount {
    const fn is_enough(&self) -> bool {
        self.reported * 5 >= self.total * 4
    }
}

impl Cluster {
    /// The known regions.
    #[must_use]
    pub const fn map(&self) -> &ClusterMap {
        &self.map
    }

    /// The known stores.
    #[must_use]
    pub const fn stores(&self) -> &Stores {
        &self.stores
    }

    /// Mutable access to the known stores.
    pub const fn stores_mut(&mut self) -> &mut Stores {
        &mut self.stores
    }

    #[must_use]
    pub const fn backoffs(&self) -> &Backoffs {
        &self.backoffs
    }

    /// Avoids `target` for the regions that share the leader's store of `info`.
    pub(crate) fn back_off(&mut self, info: &RegionInfo, target: StoreId, until: StoreTime) {
        if let Some(leader) = info.leader_store() {
            self.backoffs.extend(LeaderLink { leader, target }, until);
        }
    }

    /// The highest term in which a leader has reported `region` since the scheduler started.
    pub(crate) fn leader_term(&self, region: RegionId) -> Option<Term> {
        self.leader_terms.get(&region).copied()
    }

    /// Whether `region` has sent a heartbeat since the scheduler started.
    #[must_use]
    pub fn has_heartbeat_from(&self, region: RegionId) -> bool {
        self.leader_terms.contains_key(&region)
    }

    /// Processes a region heartbeat from the leader of `term`, and updates the statistics of all
    /// affected stores (TinyKV 3C: `processRegionHeartbeat`).
    ///
    /// # Errors
    ///
    /// Returns [`Stale`] if the heartbeat is out of date. The cluster is unchanged in that case.
    pub fn process_region_heartbeat(
        &mut self,
        rules: &Rules,
        info: RegionInfo,
        term: Term,
        now: StoreTime,
    ) -> Result<Displaced, Stale> {
        let mut overlapped: Vec<RegionEpoch> = self
            .map
            .overlapping(&info.region)
            .filter(|other| other.id() != info.id())
            .map(RegionInfo::epoch)
            .collect();
        let is_newer = |old: &&Region| {
            old.epoch.version > info.epoch().version
                && (old.contains(&info.region.start) || info.region.contains(&old.start))
        };
        overlapped.extend(self.replaced.iter().filter(is_newer).map(|old| old.epoch));
        let check = HeartbeatCheck {
            epoch: info.epoch(),
            known: self.map.get(info.id()).map(RegionInfo::epoch),
            overlapped: &overlapped,
            term,
            known_term: self.leader_terms.get(&info.id()).copied(),
        };
        let region = info.id();
        match (rules.check_heartbeat)(&check) {
            HeartbeatVerdict::Fresh => {}
            HeartbeatVerdict::Stale { newer } => {
                return Err(Stale::Epoch { region, found: info.epoch(), newer });
            }
            HeartbeatVerdict::Deposed { by: newer } => {
                return Err(Stale::Term { region, found: term, newer });
            }
        }
        self.leader_terms.insert(region, term);
        if !info.down.is_empty() && info.has_quorum() {
            for peer in info.region.peers.iter().filter(|peer| info.is_down(peer.id)) {
                self.back_off(&info, peer.store, now.saturating_plus(DOWN_PEER_BACKOFF_US));
            }
        }
        Ok(self.put(info, now))
    }

    /// Inserts a region that did not come from a heartbeat, such as one loaded from disk.
    pub(crate) fn put(&mut self, info: RegionInfo, now: StoreTime) -> Displaced {
        let stores_of = |info: &RegionInfo| -> Vec<StoreId> {
            info.region.peers.iter().map(|peer| peer.store).collect()
        };
        let mut touched: SortedSet<StoreId> = stores_of(&info).into_iter().collect();
        let epoch = info.epoch();
        let displaced = self.map.put(info);
        let resized = displaced.before.iter().filter(|old| old.epoch().version != epoch.version);
        self.replaced.extend(resized.chain(&displaced.evicted).map(|old| old.region.clone()));
        self.replaced.retain(|old| self.map.has_gap_in(old));
        for evicted in &displaced.evicted {
            self.leader_terms.remove(&evicted.id());
            touched.extend(stores_of(evicted));
        }
        touched.extend(displaced.before.iter().flat_map(stores_of));
        for store in touched {
            self.stores.get_or_add(store, now).status = self.map.store_status(store);
        }
        displaced
    }

    /// Whether enough regions have sent a heartbeat to start scheduling (TinyKV: `prepareChecker`):
    /// 80% of all regions, and 80% of the regions on each store.
    #[must_use]
    pub fn has_enough_heartbeats(&self) -> bool {
        let mut per_store: SortedMap<StoreId, HeartbeatCount> = SortedMap::new();
        for info in self.map.iter() {
            let has_reported = self.has_heartbeat_from(info.id());
            for peer in &info.region.peers {
                let count = per_store.entry(peer.store).or_default();
                count.reported += u64::from(has_reported);
                count.total += 1;
            }
        }
        let overall = HeartbeatCount {
            reported: self.leader_terms.len() as u64,
            total: self.map.len() as u64,
        };
        overall.is_enough() && per_store.values().all(HeartbeatCount::is_enough)
    }
}
