//! Determines each region's latest membership and whether it can still elect a leader.
//!
//! This uses more information than any running store has: it also reads the disks of crashed or
//! partitioned stores and the tombstones of removed peers. That is necessary because a leader can
//! apply a change, reply, and fail before any other peer learns that the change was committed.

use std::collections::BTreeMap;

use raftstore::rows::{self, Content, RegionState};
use types::{
    disk::{Row, RowKey},
    id::{MAX_SAFE, PeerId, RegionId, StoreId},
    raft::ConfState,
    store::Region,
};

use super::{
    super::{
        ExpectedUnavailable,
        expected_unavailable::{Condition, expected_unavailable},
    },
    SoakRun,
};

/// A region at its newest known epoch.
#[derive(Debug, Clone)]
pub(super) struct LatestRegion {
    pub(super) region: Region,
    /// The available stores that must hold a peer of the region.
    pub(super) stores_with_peer: Vec<StoreId>,
    /// Why the region cannot converge. `None` if it can.
    pub(super) expected_unavailable: Option<ExpectedUnavailable>,
}

/// A region with its members at one epoch.
#[derive(Debug, Clone)]
pub(super) struct Membership {
    pub(super) region: Region,
    pub(super) members: ConfState,
}

type Memberships = BTreeMap<RegionId, Membership>;

/// The regions that cannot converge, and why.
pub(super) type Unavailable = BTreeMap<RegionId, ExpectedUnavailable>;

impl SoakRun {
    pub(super) fn latest_regions(&self) -> BTreeMap<RegionId, LatestRegion> {
        let mut in_core = Memberships::new();
        for store in &self.plan.core {
            for (region, raft) in self.peers_on_store(*store) {
                insert_membership_if_newer(&mut in_core, region, raft.conf_state());
            }
        }
        let mut all = in_core.clone();
        for store in self.store_ids() {
            for state in self.region_states(store) {
                insert_membership_if_newer(&mut all, &state.region, &state.conf_state);
            }
        }
        // The scheduler still has a record of a region whose replicas have all lost their disks.
        for known in self.scheduler_memberships() {
            all.entry(known.region.id).or_insert(known);
        }
        self.add_wiped_generations(&mut all);
        // A recovery or a later merge has taken over these keys, even if no tombstone is left.
        let known: Vec<Region> = all.values().map(|it| it.region.clone()).collect();
        let is_current = |old: &Region| {
            !known.iter().any(|it| {
                let is_newer =
                    it.epoch.generation > 0 && it.epoch.range_version() > old.epoch.range_version();
                is_newer && it.id != old.id && it.contains(&old.start)
                    || it.supersedes(old.epoch, &old.start)
            })
        };
        all.retain(|_, it| is_current(&it.region));
        in_core.retain(|_, it| is_current(&it.region));
        let merged = self.merged_regions();
        in_core.retain(|id, _| !merged.contains_key(id));
        all.retain(|id, _| !merged.contains_key(id));
        let unavailable = self.find_unavailable_regions(&in_core, &all, &merged);
        let latest = |(id, Membership { region, .. }): (RegionId, Membership)| {
            let mut stores_with_peer: Vec<StoreId> =
                region.peers.iter().map(|peer| peer.store).collect();
            stores_with_peer.retain(|store| {
                self.condition_in_region(*store, &region, &unavailable) == Condition::Available
            });
            let latest = LatestRegion {
                region,
                stores_with_peer,
                expected_unavailable: unavailable.get(&id).copied(),
            };
            (id, latest)
        };
        all.into_iter().map(latest).collect()
    }

    /// Adds the ranges of recovered regions that are on no remaining disk. Only a lost disk excuses
    /// that, so the voters are the peers on lost disks and those that can still catch up.
    fn add_wiped_generations(&self, all: &mut Memberships) {
        for region in self.recoveries.regions.iter().rev() {
            let known = all.get(&region.id);
            if known
                .is_some_and(|it| it.region.epoch.range_version() >= region.epoch.range_version())
            {
                continue;
            }
            let is_earlier = |RegionState { region: it, .. }: RegionState| {
                it.epoch.generation == region.epoch.generation
                    && !it.peers.is_empty()
                    && it.overlaps(region)
            };
            let voters = region.peers.iter().filter(|it| {
                self.plan.lost_disks.contains(&it.store)
                    || self.region_states(it.store).any(is_earlier)
            });
            let members = ConfState::from_voters(voters.map(|it| it.id).collect());
            insert_membership_if_newer(all, region, &members);
        }
    }

    /// Finds the unavailable regions. To elect a leader, a region needs a quorum in the
    /// configuration known to the healed stores (`in_core`). To commit, it needs a quorum in its
    /// `latest` configuration. One unavailable region can make others unavailable, so this iterates
    /// to a fixed point.
    fn find_unavailable_regions(
        &self,
        in_core: &Memberships,
        latest: &Memberships,
        merged: &BTreeMap<RegionId, RegionId>,
    ) -> Unavailable {
        let mut unavailable = Unavailable::new();
        loop {
            let memberships = in_core.iter().chain(latest);
            let others = memberships.filter(|(id, _)| !unavailable.contains_key(id));
            let mut more: Vec<_> = others
                .filter_map(|(id, it)| Some((*id, self.unavailability_reason(it, &unavailable)?)))
                .collect();
            // The leftover source peers of an unavailable target keep blocking their range.
            let sources = merged.iter().filter(|(id, _)| !unavailable.contains_key(id));
            more.extend(sources.filter_map(|(id, target)| Some((*id, *unavailable.get(target)?))));
            if more.is_empty() {
                return unavailable;
            }
            unavailable.extend(more);
        }
    }

    /// Returns the condition of `store` as a host for `region`. The store counts as unreachable if
    /// it holds a peer of an unavailable region that overlaps `region`. Such a peer may never apply
    /// a split, and its stale key range makes the store reject `region`.
    pub(super) fn condition_in_region(
        &self,
        store: StoreId,
        region: &Region,
        unavailable: &Unavailable,
    ) -> Condition {
        let condition = self.store_condition(store);
        let blocks_range = |other: &Region| {
            let overlaps = other.contains(&region.start) || region.contains(&other.start);
            let is_lost = unavailable.contains_key(&other.id) && !other.peers.is_empty();
            other.id != region.id && is_lost && overlaps
        };
        if condition == Condition::Available
            && self.peers_on_store(store).any(|(it, _)| blocks_range(it))
        {
            return Condition::Unreachable;
        }
        condition
    }

    /// Reads the region states on a store's disk, including the tombstones of removed peers.
    pub(super) fn region_states(&self, store: StoreId) -> impl Iterator<Item = RegionState> {
        let [first, last] =
            [RegionId::ZERO, RegionId::new(MAX_SAFE)].map(|region| RowKey::RegionState { region });
        let disk = self.sim.disk(store).into_iter();
        let rows = disk.flat_map(move |disk| disk.rows().range(first.clone()..=last.clone()));
        rows.filter_map(|(key, value)| {
            let (key, value) = (key.clone(), value.clone());
            match rows::decode(&Row { key, value }) {
                Ok(Content::RegionState(state)) => Some(*state),
                // A fault may have corrupted the row.
                _ => None,
            }
        })
    }

    /// Returns the scheduler's view of each region's membership. The scheduler does not distinguish
    /// the incoming and outgoing voters of a joint configuration.
    pub(super) fn scheduler_memberships(&self) -> Vec<Membership> {
        let node = self.sim.node(StoreId::SCHEDULER);
        let scheduler = node.and_then(|node| node.scheduler());
        let regions = scheduler.map(|scheduler| scheduler.cluster().map().iter_in_key_order());
        let regions = regions.into_iter().flatten().map(|known| {
            let peers = known.region.peers.iter().map(|peer| peer.id);
            let voters = peers.filter(|peer| !known.learners.contains(peer));
            Membership {
                members: ConfState {
                    learners: known.learners.clone(),
                    ..ConfState::from_voters(voters.collect())
                },
                region: known.region.clone(),
            }
        });
        regions.collect()
    }

    /// Returns why this membership cannot elect a leader or commit, or `None` if it can. In a joint
    /// configuration, each half needs a quorum of available stores.
    pub(super) fn unavailability_reason(
        &self,
        Membership { region, members }: &Membership,
        unavailable: &Unavailable,
    ) -> Option<ExpectedUnavailable> {
        let condition = |peer: &PeerId| {
            let store = region.peer(*peer).map(|peer| peer.store);
            store.map_or(Condition::Available, |store| {
                self.condition_in_region(store, region, unavailable)
            })
        };
        let halves = [&members.voters, &members.outgoing].into_iter();
        let mut halves = halves.filter(|half| !half.is_empty());
        halves.find_map(|half| {
            let conditions: Vec<Condition> = half.iter().map(condition).collect();
            expected_unavailable(&conditions)
        })
    }
}

/// Stores the membership of `region` in `all` unless `all` already has the same or a newer epoch.
/// Uninitialized regions, which have no peers, are ignored.
fn insert_membership_if_newer(all: &mut Memberships, region: &Region, members: &ConfState) {
    let epoch_of = |region: &Region| (region.epoch.range_version(), region.epoch.conf_ver);
    let known = all.get(&region.id);
    let is_newer = known.is_none_or(|known| epoch_of(&known.region) < epoch_of(region));
    if is_newer && !region.peers.is_empty() {
        let (region, members) = (region.clone(), members.clone());
        all.insert(region.id, Membership { region, members });
    }
}
