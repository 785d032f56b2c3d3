//! M7: a delayed split does not recreate a peer that has since been removed. Only persisted
//! removals are considered.

use types::id::{RegionId, StoreId};
use types::sorted::SortedMap;
use types::store::Region;

use super::broken;
use crate::observation::{DiskChange, PeerOnDisk};
use crate::violation::{CheckResult, Invariant};

/// The persisted `conf_ver` at which each peer was removed.
#[derive(Debug, Clone, Default)]
pub(super) struct LateSplits {
    destroyed: SortedMap<(StoreId, RegionId), u64>,
}

impl LateSplits {
    pub(super) fn disk(&mut self, store: StoreId, change: &DiskChange) {
        let key = (store, change.region);
        match &change.peer {
            Some(PeerOnDisk::Gone { conf_ver, .. }) => {
                self.destroyed.insert(key, *conf_ver);
            }
            Some(PeerOnDisk::Here { .. }) => {
                self.destroyed.remove(&key);
            }
            None => {}
        }
    }

    /// Checks a region that a split created or changed on `store`.
    pub(super) fn split(&self, store: StoreId, region: &Region) -> CheckResult {
        match self.destroyed.get(&(store, region.id)) {
            Some(gone) if *gone > region.epoch.conf_ver => {
                let (id, epoch) = (region.id, region.epoch);
                let message =
                    format!("a split created {id} at {epoch}, but it was removed at {gone}");
                Err(broken(Invariant::SplitTooLate, message))
            }
            _ => Ok(()),
        }
    }

    pub(super) fn discard_state(&mut self, store: StoreId) {
        self.destroyed.retain(|(of, _), _| *of != store);
    }
}

#[cfg(test)]
mod tests {
    use types::id::PeerId;

    use super::super::test_regions::{S1, found, region};
    use super::*;

    fn destroyed_at(conf_ver: u64) -> LateSplits {
        let peer = PeerId::new(21);
        let mut splits = LateSplits::default();
        let change = DiskChange {
            region: RegionId::new(2),
            peer: Some(PeerOnDisk::Gone { peer, conf_ver }),
            ..DiskChange::default()
        };
        splits.disk(S1, &change);
        splits
    }

    #[test]
    fn detects_split_recreating_removed_peer() {
        let child = region(2, "m", "", (3, 2));
        let planted = destroyed_at(4).split(S1, &child);
        assert_eq!(found(planted), Some(Invariant::SplitTooLate));
        assert_eq!(destroyed_at(3).split(S1, &child), Ok(()));
        assert_eq!(destroyed_at(4).split(StoreId::new(2), &child), Ok(()));
    }
}
