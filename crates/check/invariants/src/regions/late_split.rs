//! M7: a late split does not create a peer that was removed meanwhile. Only removals that are on
//! the store's disk count.

use types::id::{RegionId, StoreId};
use types::sorted::SortedMap;
use types::store::Region;

use super::broken;
use crate::observation::{DiskChange, PeerOnDisk};
use crate::violation::{CheckResult, Invariant};

/// For each removed peer, the region's `conf_ver` at its removal, as it is on disk.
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

    /// A split created this region on a store, or changed it.
    pub(super) fn split(&self, store: StoreId, region: &Region) -> CheckResult {
        match self.destroyed.get(&(store, region.id)) {
            Some(gone) if *gone > region.epoch.conf_ver => {
                let (id, epoch) = (region.id, region.epoch);
                let message = format!("a split made {id} at {epoch}, it had left at {gone}");
                Err(broken(Invariant::SplitTooLate, message))
            }
            _ => Ok(()),
        }
    }

    pub(super) fn forget(&mut self, store: StoreId) {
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
    fn a_split_that_makes_a_peer_which_was_removed_is_found() {
        let child = region(2, "m", "", (3, 2));
        let planted = destroyed_at(4).split(S1, &child);
        assert_eq!(found(planted), Some(Invariant::SplitTooLate));
        assert_eq!(destroyed_at(3).split(S1, &child), Ok(()));
        assert_eq!(destroyed_at(4).split(StoreId::new(2), &child), Ok(()));
    }
}
