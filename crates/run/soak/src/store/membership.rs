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

use super::SoakRun;
use crate::{
    ExpectedUnavailable,
    expected_unavailable::{Condition, expected_unavailable},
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
        let merged = &self.merged_regions;
        in_core.retain(|id, _| !merged.contains_key(id));
        all.retain(|id, _| !merged.contains_key(id));
        let unavailable = self.find_unavailable_regions(&in_core, &all, merged);
        all.into_iter()
            .map(|(id, membership)| (id, self.latest_region(membership.region, &unavailable)))
            .collect()
    }

    fn latest_region(&self, region: Region, unavailable: &Unavailable) -> LatestRegion {
        let stores_with_peer = region
            .peers
            .iter()
            .map(|peer| peer.store)
            .filter(|store| {
                self.condition_in_region(*store, &region, unavailable) == Condition::Available
            })
            .collect();
        let expected_unavailable = unavailable.get(&region.id).copied();
        LatestRegion { region, stores_with_peer, expected_unavailable }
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
            let mut more: Vec<_> = in_core
                .iter()
                .chain(latest)
                .filter(|(id, _)| !unavailable.contains_key(id))
                .filter_map(|(id, membership)| {
                    Some((*id, self.unavailability_reason(membership, &unavailable)?))
                })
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
            && self.peers_on_store(store).any(|(other, _)| blocks_range(other))
        {
            return Condition::Unreachable;
        }
        condition
    }

    /// Reads the region states on a store's disk, including the tombstones of removed peers.
    pub(super) fn region_states(&self, store: StoreId) -> impl Iterator<Item = RegionState> {
        let first = RowKey::RegionState { region: RegionId::ZERO };
        let last = RowKey::RegionState { region: RegionId::new(MAX_SAFE) };
        self.sim
            .disk(store)
            .into_iter()
            .flat_map(move |disk| disk.rows().range(first.clone()..=last.clone()))
            .filter_map(|(key, value)| {
                match rows::decode(&Row { key: key.clone(), value: value.clone() }) {
                    Ok(Content::RegionState(state)) => Some(*state),
                    // A fault may have corrupted the row.
                    _ => None,
                }
            })
    }

    /// Returns the scheduler's view of each region's membership. The scheduler does not distinguish
    /// the incoming and outgoing voters of a joint configuration.
    pub(super) fn scheduler_memberships(&self) -> Vec<Membership> {
        let Some(scheduler) = self.scheduler() else {
            return Vec::new();
        };
        scheduler
            .cluster()
            .map()
            .iter_in_key_order()
            .map(|known| {
                let voters = known
                    .region
                    .peers
                    .iter()
                    .map(|peer| peer.id)
                    .filter(|peer| !known.learners.contains(peer))
                    .collect();
                let members = ConfState {
                    learners: known.learners.clone(),
                    ..ConfState::from_voters(voters)
                };
                Membership { region: known.region.clone(), members }
            })
            .collect()
    }

    /// Returns why this membership cannot elect a leader or commit, or `None` if it can. In a joint
    /// configuration, each half needs a quorum of available stores.
    pub(super) fn unavailability_reason(
        &self,
        membership: &Membership,
        unavailable: &Unavailable,
    ) -> Option<ExpectedUnavailable> {
        let Membership { region, members } = membership;
        let condition = |peer: &PeerId| {
            region.peer(*peer).map_or(Condition::Available, |peer| {
                self.condition_in_region(peer.store, region, unavailable)
            })
        };
        [&members.voters, &members.outgoing].into_iter().filter(|half| !half.is_empty()).find_map(
            |half| {
                let conditions: Vec<Condition> = half.iter().map(condition).collect();
                expected_unavailable(&conditions)
            },
        )
    }
}

/// Stores the membership of `region` in `all` unless `all` already has the same or a newer epoch.
/// Uninitialized regions, which have no peers, are ignored.
fn insert_membership_if_newer(all: &mut Memberships, region: &Region, members: &ConfState) {
    let epoch_of = |region: &Region| (region.epoch.version, region.epoch.conf_ver);
    let known = all.get(&region.id);
    let is_newer = known.is_none_or(|known| epoch_of(&known.region) < epoch_of(region));
    if is_newer && !region.peers.is_empty() {
        all.insert(region.id, Membership { region: region.clone(), members: members.clone() });
    }
}
