//! Chooses the survivor of a region without a quorum, and the regions that it creates.

use std::cmp::Reverse;

use frames::action::Misuse;
use types::{
    id::{RegionId, StoreId},
    recovery::RecoveryPlan,
    store::{Region, RegionEpoch},
};

use crate::{conductor::Conductor, projection::Replica, slot::Slot};

/// A plan, and the store that must carry it out.
pub(in crate::conductor) struct PlannedRecovery {
    pub(super) survivor: StoreId,
    pub(super) plan: RecoveryPlan,
}

/// Whether every key of `region` lies in one of `others`.
fn is_covered(region: &Region, others: &[Region]) -> bool {
    let mut key = &region.start;
    while let Some(next) = others.iter().find(|other| other.contains(key)) {
        key = &next.end;
        if key.is_empty() || !region.contains(key) {
            return true;
        }
    }
    false
}

/// Returns `region` without the keys that lie outside of `bounds`, which must overlap it.
fn clip(region: &Region, bounds: &Region) -> Region {
    let mut clipped = region.clone();
    if region.contains(&bounds.start) {
        clipped.start = bounds.start.clone();
    }
    if !bounds.end.is_empty() && region.contains(&bounds.end) {
        clipped.end = bounds.end.clone();
    }
    clipped
}

impl Conductor {
    /// Chooses the survivor and the new configuration for the region `id`.
    pub(in crate::conductor) fn plan_recovery(
        &self,
        id: RegionId,
    ) -> Result<PlannedRecovery, Misuse> {
        self.check_membership_change_allowed(true)?;
        let current = self.projection.current_regions();
        let Some(region) = current.into_iter().find(|region| region.id == id) else {
            return Err(Misuse::NoSurvivor { region: id });
        };
        if self.is_recovering(region) {
            return Err(Misuse::Recovering { region: id });
        }
        let mut recovery = self.choose_survivor(region).ok_or(Misuse::NoSurvivor { region: id })?;
        if self.has_quorum(id) {
            return Err(Misuse::HasQuorum { region: id });
        }
        if self.splits_undecided_recovery(&recovery.plan) {
            return Err(Misuse::Recovering { region: id });
        }
        let generation = self.next_generation(&recovery.plan);
        for forced in &mut recovery.plan.regions {
            let RegionEpoch { conf_ver, version, .. } = forced.epoch;
            forced.epoch = RegionEpoch { generation, conf_ver: conf_ver + 1, version };
        }
        Ok(recovery)
    }

    /// Returns a plan for `region` whose regions still have their old epochs, or `None` if no
    /// running store has its data.
    pub(super) fn choose_survivor(&self, region: &Region) -> Option<PlannedRecovery> {
        let mut recovery = if self.is_generation_lost(region) {
            self.plan_from_old_generation(region)?
        } else {
            self.plan_from_current_generation(region)?
        };
        let survivor = recovery.survivor;
        for forced in &mut recovery.plan.regions {
            forced.peers.retain(|peer| self.can_be_voter(peer.store, survivor));
        }
        Some(recovery)
    }

    fn can_persist(&self, store: StoreId) -> bool {
        self.slots.get(&store).is_some_and(Slot::can_persist)
    }

    /// Whether `store` can acknowledge the entries of `survivor`. Any other voter could leave the
    /// recovered region without a quorum.
    fn can_be_voter(&self, store: StoreId, survivor: StoreId) -> bool {
        let is_cut = self.network.is_cut(survivor, store) || self.network.is_cut(store, survivor);
        store == survivor || (self.can_persist(store) && !is_cut)
    }

    /// Orders the candidates for survivor: first by whether they can carry out the recovery now,
    /// and then by how up to date they are. The lower store ID breaks a tie.
    fn rank(&self, replica: &Replica<'_>) -> impl Ord + use<> {
        let log = replica.frame;
        (
            self.can_persist(replica.store()),
            replica.region.epoch.range_version(),
            log.last.term,
            log.last.index,
            log.commit,
            Reverse(log.id),
        )
    }

    /// Whether the process that reported `replica` is still running. A crash can undo the split
    /// that created a peer.
    fn is_running(&self, replica: &Replica<'_>) -> bool {
        let store = replica.store();
        self.is_up(store) && self.slots[&store].incarnation == replica.frame.incarnation
    }

    fn running_members(&self, region: RegionId) -> Vec<Replica<'_>> {
        let mut members = self.projection.survivors(region, &|store| self.is_up(store));
        members.retain(|replica| self.is_running(replica));
        members
    }

    fn best_member(&self, region: &Region) -> Option<Replica<'_>> {
        self.running_members(region.id).into_iter().max_by_key(|replica| self.rank(replica))
    }

    /// Plans from the members of `region`. If they are all paused or full, prefers a store that has
    /// the keys in its replica of another region without a quorum, because it has missed a split.
    fn plan_from_current_generation(&self, region: &Region) -> Option<PlannedRecovery> {
        let best = self.best_member(region)?;
        if !self.can_persist(best.store()) {
            for parent in self.projection.current_regions() {
                if let Some(lagging) = self.best_member(parent)
                    && self.has_only_copy(lagging, region)
                    && !self.has_quorum(parent.id)
                    && !self.is_recovering(parent)
                {
                    return Some(self.plan_from_member(parent, lagging));
                }
            }
        }
        Some(self.plan_from_member(region, best))
    }

    fn plan_from_member(&self, region: &Region, best: Replica<'_>) -> PlannedRecovery {
        let members = self.running_members(region.id);
        // A merge that the survivor has missed is undone.
        let mut regions = vec![Region { start: best.region.start.clone(), ..region.clone() }];
        let others = self.projection.current_regions().into_iter();
        for other in others.filter(|other| other.id != region.id && self.has_only_copy(best, other))
        {
            // A recovery cannot allocate IDs, but a peer's ID has to be unique only in its group.
            let is_member = other.peer_on(best.store()).is_some();
            let peers = if is_member { &other.peers } else { &region.peers };
            regions.push(Region { peers: peers.clone(), ..other.clone() });
        }
        regions.extend(self.projection.merge_partners(region.id, best.store()));
        for forced in &mut regions {
            forced.peers.retain(|peer| members.iter().any(|member| member.store() == peer.store));
        }
        let plan = RecoveryPlan { source: best.region.clone(), regions };
        PlannedRecovery { survivor: best.store(), plan }
    }

    /// Whether `survivor` has missed the split that created `region`, and that region has neither a
    /// quorum nor a member that is as able to recover it.
    fn has_only_copy(&self, survivor: Replica<'_>, region: &Region) -> bool {
        let has_missed_split =
            survivor.region.covers(region) && survivor.generation() == region.epoch.generation;
        if !has_missed_split || self.is_recovering(region) {
            return false;
        }
        self.best_member(region).is_none_or(|member| {
            self.can_persist(survivor.store())
                && !self.can_persist(member.store())
                && !self.has_quorum(region.id)
        })
    }

    /// Plans the recovery of a region whose generation is lost, from the replicas that it replaced.
    fn plan_from_old_generation(&self, lost: &Region) -> Option<PlannedRecovery> {
        let mut old = self.projection.superseded_replicas();
        old.retain(|replica| self.is_running(replica));
        let mut candidates = old.clone();
        candidates.retain(|replica| replica.region.contains(&lost.start));
        candidates.sort_by_key(|replica| Reverse(self.rank(replica)));
        candidates.into_iter().find_map(|source| {
            let mut regions = self.rebuild_lost_range(lost, source.store(), &old)?;
            for forced in &mut regions {
                let id = forced.id;
                forced.peers.retain(|peer| {
                    old.iter()
                        .any(|other| other.region.id == id && other.frame.peer == Some(peer.id))
                });
            }
            self.replace_taken_ids(&mut regions, &old)?;
            let plan = RecoveryPlan { source: source.region.clone(), regions };
            Some(PlannedRecovery { survivor: source.store(), plan })
        })
    }

    /// Returns the regions that the `old` replicas on `store` form in the range of `lost`, or
    /// `None` if they leave a gap.
    ///
    /// The two generations may have split differently. The regions keep their old IDs and
    /// boundaries, and the range grows by each lost neighbor that the store can rebuild too.
    fn rebuild_lost_range(
        &self,
        lost: &Region,
        store: StoreId,
        old: &[Replica<'_>],
    ) -> Option<Vec<Region>> {
        let local: Vec<Region> = old
            .iter()
            .filter(|replica| replica.store() == store)
            .map(|replica| replica.region.clone())
            .collect();
        let current = self.projection.current_regions();
        let can_rebuild = |region: &Region| {
            self.is_generation_lost(region)
                && !self.is_recovering(region)
                && is_covered(region, &local)
        };
        let adjacent = current
            .split(|region| !can_rebuild(region))
            .find(|run| run.iter().any(|region| region.id == lost.id))?;
        let range = Region {
            start: adjacent.first()?.start.clone(),
            end: adjacent.last()?.end.clone(),
            ..lost.clone()
        };
        let overlapping = local.iter().filter(|region| region.overlaps(&range));
        Some(overlapping.map(|region| clip(region, &range)).collect())
    }

    /// Gives the ID of a lost region to each of the rebuilt `regions` whose old ID is still in use,
    /// as it is by the left half of a split. Returns `None` if there are too few such IDs.
    fn replace_taken_ids(&self, regions: &mut [Region], old: &[Replica<'_>]) -> Option<()> {
        let (lost, kept): (Vec<&Region>, Vec<&Region>) = self
            .projection
            .current_regions()
            .into_iter()
            .partition(|current| regions.iter().any(|region| region.overlaps(current)));
        let mut spare_ids = lost
            .iter()
            .map(|region| region.id)
            .filter(|id| old.iter().all(|replica| replica.region.id != *id));
        for region in regions {
            if kept.iter().any(|other| other.id == region.id) {
                region.id = spare_ids.next()?;
            }
        }
        Some(())
    }

    /// Whether `plan` replaces only part of a region that a crashed store may have recovered. If
    /// that store returned, neither of the two regions could take over all keys of the other.
    fn splits_undecided_recovery(&self, plan: &RecoveryPlan) -> bool {
        self.recovery
            .started
            .iter()
            .filter(|recovery| self.has_disk(recovery.survivor))
            .flat_map(|recovery| &recovery.regions)
            .filter(|undecided| plan.regions.iter().any(|region| region.overlaps(undecided)))
            .any(|undecided| !is_covered(undecided, &plan.regions))
    }

    /// The generation for the regions of `plan`. It must be later than any that their keys had.
    ///
    /// Only regions of the same generation can merge. The result therefore also exceeds the
    /// generation of every other region without a quorum, so that they can all share it.
    fn next_generation(&self, plan: &RecoveryPlan) -> u64 {
        let is_replaced = |other: &Region| plan.regions.iter().any(|region| region.overlaps(other));
        let started = self.recovery.started.iter().flat_map(|recovery| &recovery.regions);
        let mut generation = self.projection.latest_generation();
        for region in started {
            generation = generation.max(region.epoch.generation + u64::from(is_replaced(region)));
        }
        for region in self.projection.current_regions() {
            if is_replaced(region) || !self.has_quorum(region.id) {
                generation = generation.max(region.epoch.generation + 1);
            }
        }
        generation
    }
}
