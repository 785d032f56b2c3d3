//! M7: a delayed split does not recreate a peer that has since been removed. Only persisted
//! removals are considered.

use types::store::{Region, RegionEpoch};
use types::{
    id::{RegionId, StoreId},
    sorted::SortedMap,
};

use super::region_failure;
use crate::observation::{DiskChange, PeerOnDisk};
use crate::violation::{CheckResult, Invariant};

/// The persisted epoch at which each peer was removed.
#[derive(Debug, Clone, Default)]
pub(super) struct LateSplits {
    destroyed: SortedMap<(StoreId, RegionId), RegionEpoch>,
}

impl LateSplits {
    pub(super) fn on_disk_write(&mut self, store: StoreId, change: &DiskChange) {
        let key = (store, change.region);
        match &change.peer {
            Some(PeerOnDisk::Tombstone { epoch, .. }) => {
                self.destroyed.insert(key, *epoch);
            }
            Some(PeerOnDisk::Present { .. }) => {
                self.destroyed.remove(&key);
            }
            None => {}
        }
    }

    /// Checks that a split on `store` does not recreate a peer of `region` that was already
    /// removed.
    pub(super) fn check_split(&self, store: StoreId, region: &Region) -> CheckResult {
        match self.destroyed.get(&(store, region.id)) {
            Some(removed_at) if removed_at.conf_ver > region.epoch.conf_ver => {
                let message = format!(
                    "a split created {} at {:?}, but it was removed at {removed_at:?}",
                    region.id, region.epoch
                );
                Err(region_failure(Invariant::StaleSplit, message))
            }
            _ => Ok(()),
        }
    }

    pub(super) fn discard_state(&mut self, store: StoreId) {
        self.destroyed.retain(|(owner, _), _| *owner != store);
    }
}

#[cfg(test)]
mod tests {
    use types::id::PeerId;

    use super::super::test_regions::{S1, region, violated_invariant};
    use super::*;

    fn tracker_with_tombstone(conf_ver: u64) -> LateSplits {
        let peer = PeerId::new(21);
        let mut splits = LateSplits::default();
        let change = DiskChange {
            region: RegionId::new(2),
            peer: Some(PeerOnDisk::Tombstone { peer, epoch: RegionEpoch { conf_ver, version: 1 } }),
            ..DiskChange::default()
        };
        splits.on_disk_write(S1, &change);
        splits
    }

    #[test]
    fn detects_split_recreating_removed_peer() {
        let child = region(2, "m", "", (3, 2));
        let invalid = tracker_with_tombstone(4).check_split(S1, &child);
        assert_eq!(violated_invariant(invalid), Some(Invariant::StaleSplit));
        assert_eq!(tracker_with_tombstone(3).check_split(S1, &child), Ok(()));
        assert_eq!(tracker_with_tombstone(4).check_split(StoreId::new(2), &child), Ok(()));
    }
}
