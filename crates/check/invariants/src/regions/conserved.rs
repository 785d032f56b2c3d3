//! M15: a split neither loses nor adds keys. A region's data hash is a sum over its key-value
//! pairs, so the hashes of the two halves must add up to the hash before the split. R5 checks that
//! all replicas have the same data.

use types::{
    id::{RegionId, StoreId},
    sorted::SortedMap,
};

use super::region_failure;
use crate::violation::{CheckResult, Invariant};

/// The data hashes that stores have reported.
#[derive(Debug, Clone, Default)]
pub(super) struct SplitHashes {
    /// The previous and the current data hash of each region on each store.
    hashes: SortedMap<(StoreId, RegionId), RecentHashes>,
    /// Maps each split child that has not yet reported a hash to its parent.
    created: SortedMap<(StoreId, RegionId), RegionId>,
}

/// The last two data hashes that a replica reported.
#[derive(Clone, Copy, Debug)]
pub(super) struct RecentHashes {
    pub(super) previous: Option<u64>,
    pub(super) last: u64,
}

impl SplitHashes {
    pub(super) fn on_split(&mut self, store: StoreId, child: RegionId, parent: RegionId) {
        self.created.insert((store, child), parent);
    }

    /// Records a region's data hash. When a region created by a split reports its first hash,
    /// checks that the hashes of the two halves add up to the parent's hash before the split.
    pub(super) fn check_apply(
        &mut self,
        store: StoreId,
        region: RegionId,
        hash: u64,
    ) -> CheckResult {
        let previous = self.last_two(store, region).map(|hashes| hashes.last);
        self.hashes.insert((store, region), RecentHashes { previous, last: hash });
        let Some(parent) = self.created.remove(&(store, region)) else {
            return Ok(());
        };
        let Some(RecentHashes { previous: Some(whole), last: left }) = self.last_two(store, parent)
        else {
            return Ok(());
        };
        if left.wrapping_add(hash) == whole {
            return Ok(());
        }
        let message = format!(
            "the data of {parent} hashed to {whole:x}; after the split, it has {left:x} and \
             {region} has {hash:x}"
        );
        Err(region_failure(Invariant::DataPreserved, message))
    }

    /// The previous and the current data hash that `store` reported for `region`.
    pub(super) fn last_two(&self, store: StoreId, region: RegionId) -> Option<RecentHashes> {
        self.hashes.get(&(store, region)).copied()
    }

    pub(super) fn on_down(&mut self, store: StoreId) {
        self.hashes.retain(|(owner, _), _| *owner != store);
        self.created.retain(|(owner, _), _| *owner != store);
    }
}

#[cfg(test)]
mod tests {
    use super::super::test_regions::{S1, violated_invariant};
    use super::*;

    /// Reports the split of a region with data hash `whole` into halves with hashes `left` and
    /// `right`. Returns the violated invariant, if any.
    fn check_split_hashes(whole: u64, left: u64, right: u64) -> Option<Invariant> {
        let (parent, child) = (RegionId::new(1), RegionId::new(2));
        let mut conserved = SplitHashes::default();
        for hash in [77, whole, left] {
            assert_eq!(conserved.check_apply(S1, parent, hash), Ok(()));
        }
        conserved.on_split(S1, child, parent);
        violated_invariant(conserved.check_apply(S1, child, right))
    }

    #[test]
    fn detects_keys_lost_or_duplicated_by_split() {
        assert_eq!(check_split_hashes(100, 60, 40), None);
        assert_eq!(check_split_hashes(3, u64::MAX, 4), None);
        for (left, right) in [(60, 39), (60, 60), (0, 0)] {
            let found = check_split_hashes(100, left, right);
            assert_eq!(found, Some(Invariant::DataPreserved), "{left} {right}");
        }
    }
}
