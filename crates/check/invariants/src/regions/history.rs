//! M2, M4, M6 and M8: region ranges and memberships across all groups and stores.

use types::raft::ConfState;
use types::store::{Region, RegionEpoch};
use types::view::{Fact, FactBody, RegionChange};
use types::{
    id::{PeerId, RegionId, StoreId},
    sorted::{SortedMap, SortedSet},
};

use super::region_failure;
use crate::observation::{DiskChange, PeerOnDisk};
use crate::violation::{CheckResult, Invariant};

/// The regions that stores have reported.
#[derive(Debug, Clone, Default)]
pub(crate) struct RegionHistory {
    /// The current regions of each store.
    held: SortedMap<StoreId, SortedMap<RegionId, Region>>,
    /// The metadata of each region at every observed epoch.
    by_epoch: SortedMap<(RegionId, RegionEpoch), Region>,
    /// The peers and the configuration of each region at each `conf_ver`.
    members: SortedMap<(RegionId, u64), (SortedSet<PeerId>, ConfState)>,
    /// For each peer that was removed from a store, the region's epoch at that time.
    removed_at: SortedMap<(StoreId, RegionId), RegionEpoch>,
    /// The removals whose tombstone is not on disk yet.
    volatile_removals: SortedSet<(StoreId, RegionId)>,
    /// Where each peer ID was first seen.
    peer_locations: SortedMap<PeerId, PeerLocation>,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
struct PeerLocation {
    region: RegionId,
    store: StoreId,
}

fn store_ids(region: &Region) -> SortedSet<StoreId> {
    region.peers.iter().map(|peer| peer.store).collect()
}

impl RegionHistory {
    /// Checks and records a fact that a store reported about one of its regions.
    pub(crate) fn on_fact(&mut self, store: StoreId, fact: &Fact) -> CheckResult {
        match &fact.body {
            FactBody::Started { region, .. } => self.check_region(store, region, None),
            FactBody::RegionChanged { region, members, by } => {
                self.check_region(store, region, Some(*by))?;
                self.check_conf_ver(region, members)
            }
            FactBody::PeerRemoved { .. } => {
                let held = self.held.entry(store).or_default().remove(&fact.region);
                if let Some(region) = held {
                    let key = (store, fact.region);
                    self.removed_at.insert(key, region.epoch);
                    self.volatile_removals.insert(key);
                }
                Ok(())
            }
            _ => Ok(()),
        }
    }

    pub(crate) fn on_disk_write(&mut self, store: StoreId, change: &DiskChange) {
        if let Some(PeerOnDisk::Tombstone { .. }) = change.peer {
            self.volatile_removals.remove(&(store, change.region));
        }
    }

    /// Drops the regions of a stopped store, which reports them again on restart. A removal that
    /// was not on disk is undone, and a split that is applied again may recreate the peer.
    pub(crate) fn on_down(&mut self, store: StoreId) {
        self.held.remove(&store);
        for key in self.volatile_removals.iter().filter(|(owner, _)| *owner == store) {
            self.removed_at.remove(key);
        }
        self.volatile_removals.retain(|(owner, _)| *owner != store);
    }

    pub(super) fn held(&self, store: StoreId, region: RegionId) -> Option<&Region> {
        self.held.get(&store)?.get(&region)
    }

    /// Finds the parent of a split: the region with the same epoch that ends where `child` starts.
    pub(super) fn parent_of(&self, store: StoreId, child: &Region) -> Option<RegionId> {
        if child.start.is_empty() {
            return None;
        }
        self.held
            .get(&store)?
            .iter()
            .find(|(_, other)| other.end == child.start && other.epoch == child.epoch)
            .map(|(id, _)| *id)
    }

    fn check_region(
        &mut self,
        store: StoreId,
        region: &Region,
        by: Option<RegionChange>,
    ) -> CheckResult {
        // A peer that waits for its first snapshot has no range yet.
        if region.peers.is_empty() {
            return Ok(());
        }
        if by.is_none() {
            // The peer was loaded from disk, so any removal recorded earlier was never persisted
            // and was undone by a crash.
            self.removed_at.remove(&(store, region.id));
        }
        if !region.end.is_empty() && region.start >= region.end {
            let message = format!("{} has an empty range: {region:?}", region.id);
            return Err(region_failure(Invariant::SplitCoverage, message));
        }
        self.check_removal_is_permanent(store, region)?;
        self.check_epoch(region)?;
        self.check_peer_ids_not_reused(region)?;
        let before = self.held.entry(store).or_default().remove(&region.id);
        if let Some(before) = &before {
            check_epoch_monotonic(before, region)?;
        }
        self.check_no_overlap(store, region)?;
        if by == Some(RegionChange::Split) && before.is_none() {
            self.check_split(store, region)?;
        }
        let held = self.held.entry(store).or_default();
        held.insert(region.id, region.clone());
        Ok(())
    }

    /// M8: a removed peer can return to a store only by a later membership change.
    fn check_removal_is_permanent(&self, store: StoreId, region: &Region) -> CheckResult {
        match self.removed_at.get(&(store, region.id)) {
            Some(removed) if region.epoch.conf_ver <= removed.conf_ver => {
                let message = format!(
                    "{} reappeared at {:?} after its removal at {removed:?}",
                    region.id, region.epoch
                );
                Err(region_failure(Invariant::RemovalPermanent, message))
            }
            _ => Ok(()),
        }
    }

    /// M4: an epoch uniquely determines the range and the membership.
    fn check_epoch(&mut self, region: &Region) -> CheckResult {
        let key = (region.id, region.epoch);
        let known = self.by_epoch.entry(key).or_insert_with(|| region.clone());
        let same = known.start == region.start
            && known.end == region.end
            && store_ids(known) == store_ids(region)
            && known.peers.len() == region.peers.len();
        if same {
            return Ok(());
        }
        let message =
            format!("the region changed within one epoch: {region:?}, previously {known:?}");
        Err(region_failure(Invariant::EpochConsistency, message))
    }

    /// M4: each membership change increments `conf_ver` by one, and nothing else changes it.
    fn check_conf_ver(&mut self, region: &Region, members: &ConfState) -> CheckResult {
        let id = region.id;
        let conf_ver = region.epoch.conf_ver;
        let peers = region.peers.iter().map(|peer| peer.id).collect();
        let now = (peers, members.clone());
        for other in [conf_ver.saturating_sub(1), conf_ver + 1] {
            if other != conf_ver && self.members.get(&(id, other)) == Some(&now) {
                let message =
                    format!("{id} has the same members at conf_ver {other} and {conf_ver}");
                return Err(region_failure(Invariant::EpochConsistency, message));
            }
        }
        self.members.insert((id, conf_ver), now);
        Ok(())
    }

    /// M8: a peer ID is never reused for another region or store.
    fn check_peer_ids_not_reused(&mut self, region: &Region) -> CheckResult {
        for peer in &region.peers {
            let location = PeerLocation { region: region.id, store: peer.store };
            let known = *self.peer_locations.entry(peer.id).or_insert(location);
            if known != location {
                let message = format!("{} is {location:?}, but was {known:?}", peer.id);
                return Err(region_failure(Invariant::RemovalPermanent, message));
            }
        }
        Ok(())
    }

    /// M2: regions on the same store do not overlap.
    fn check_no_overlap(&self, store: StoreId, region: &Region) -> CheckResult {
        let held = self.held.get(&store).into_iter().flatten();
        for (_, other) in held {
            if other.overlaps(region) {
                let message = format!("{region:?} overlaps {other:?}");
                return Err(region_failure(Invariant::DisjointRanges, message));
            }
        }
        Ok(())
    }

    /// M6: a split child starts where its parent now ends, and both have the same epoch and stores.
    fn check_split(&self, store: StoreId, child: &Region) -> CheckResult {
        let is_parent = |other: &Region| {
            other.end == child.start
                && other.epoch == child.epoch
                && store_ids(other) == store_ids(child)
        };
        if self.held.get(&store).is_some_and(|held| held.values().any(is_parent)) {
            return Ok(());
        }
        let message = format!("no parent region ends at the start of {child:?}");
        Err(region_failure(Invariant::SplitCoverage, message))
    }
}

/// M4: an epoch never decreases.
fn check_epoch_monotonic(before: &Region, after: &Region) -> CheckResult {
    let old = before.epoch;
    let new = after.epoch;
    if !new.is_stale(old) {
        return Ok(());
    }
    let message = format!("the epoch of {} decreased from {old:?} to {new:?}", after.id);
    Err(region_failure(Invariant::EpochConsistency, message))
}

#[cfg(test)]
mod tests {
    use bytes::Bytes;

    use super::super::test_regions::{S1, fact, region, region_changed_fact};
    use super::*;

    fn report_region_change(
        history: &mut RegionHistory,
        region: &Region,
        by: RegionChange,
    ) -> Option<Invariant> {
        let check_result = history.on_fact(S1, &region_changed_fact(region, by));
        check_result.err().map(|failure| failure.invariant)
    }

    /// Returns the history of a store that has a single region or, if `is_split` is true, the two
    /// halves of that region split at "m".
    fn single_store_history(is_split: bool) -> RegionHistory {
        let mut history = RegionHistory::default();
        let whole = region(1, "", "", (1, 1));
        assert_eq!(report_region_change(&mut history, &whole, RegionChange::Snapshot), None);
        if is_split {
            let (left, right) = (region(1, "", "m", (1, 2)), region(2, "m", "", (1, 2)));
            assert_eq!(report_region_change(&mut history, &left, RegionChange::Split), None);
            assert_eq!(report_region_change(&mut history, &right, RegionChange::Split), None);
        }
        history
    }

    #[test]
    fn detects_overlapping_regions_on_store() {
        let overlapping = region(3, "x", "", (1, 1));
        let found = report_region_change(
            &mut single_store_history(true),
            &overlapping,
            RegionChange::Snapshot,
        );
        assert_eq!(found, Some(Invariant::DisjointRanges));
    }

    #[test]
    fn detects_epoch_regression_and_ambiguous_epoch() {
        let older = region(1, "", "", (1, 1));
        let found =
            report_region_change(&mut single_store_history(true), &older, RegionChange::Snapshot);
        assert_eq!(found, Some(Invariant::EpochConsistency));
        let mut other = region(1, "", "", (1, 1));
        other.end = Bytes::from_static(b"z");
        let found =
            report_region_change(&mut single_store_history(false), &other, RegionChange::Snapshot);
        assert_eq!(found, Some(Invariant::EpochConsistency));
    }

    #[test]
    fn detects_spurious_conf_ver_increment_and_empty_range() {
        let again = region(1, "", "", (2, 1));
        let found = report_region_change(
            &mut single_store_history(false),
            &again,
            RegionChange::Membership,
        );
        assert_eq!(found, Some(Invariant::EpochConsistency));
        let empty = region(3, "m", "m", (1, 2));
        let found =
            report_region_change(&mut single_store_history(true), &empty, RegionChange::Split);
        assert_eq!(found, Some(Invariant::SplitCoverage));
    }

    #[test]
    fn detects_gap_after_split() {
        let mut history = single_store_history(false);
        let left = region(1, "", "m", (1, 2));
        assert_eq!(report_region_change(&mut history, &left, RegionChange::Split), None);
        let child = region(2, "n", "", (1, 2));
        let found = report_region_change(&mut history, &child, RegionChange::Split);
        assert_eq!(found, Some(Invariant::SplitCoverage));
    }

    #[test]
    fn removed_peer_may_rejoin_only_with_higher_conf_ver() {
        let mut history = single_store_history(false);
        let peer = PeerId::new(11);
        let gone = fact(RegionId::new(1), FactBody::PeerRemoved { peer });
        assert_eq!(history.on_fact(S1, &gone), Ok(()));
        let same = region(1, "", "", (1, 1));
        let found = report_region_change(&mut history.clone(), &same, RegionChange::Snapshot);
        assert_eq!(found, Some(Invariant::RemovalPermanent));
        let later = region(1, "", "", (3, 1));
        assert_eq!(report_region_change(&mut history, &later, RegionChange::Snapshot), None);
    }

    #[test]
    fn crash_undoes_removal_only_before_its_tombstone_is_written() {
        for (is_written, expected) in [(false, None), (true, Some(Invariant::RemovalPermanent))] {
            let mut history = single_store_history(false);
            let same = region(1, "", "", (1, 1));
            let peer = PeerId::new(11);
            assert_eq!(history.on_fact(S1, &fact(same.id, FactBody::PeerRemoved { peer })), Ok(()));
            if is_written {
                let peer = Some(PeerOnDisk::Tombstone { peer, epoch: same.epoch });
                history.on_disk_write(
                    S1,
                    &DiskChange { region: same.id, peer, ..DiskChange::default() },
                );
            }
            history.on_down(S1);
            assert_eq!(report_region_change(&mut history, &same, RegionChange::Snapshot), expected);
        }
    }

    #[test]
    fn detects_reused_peer_id() {
        let mut history = single_store_history(true);
        let mut other = region(1, "", "m", (2, 2));
        other.peers[0].id = PeerId::new(21);
        let found = report_region_change(&mut history, &other, RegionChange::Membership);
        assert_eq!(found, Some(Invariant::RemovalPermanent));
    }
}
