//! M15: a split neither loses nor adds keys. A region's data hash is a sum over its key-value
//! pairs, so the hashes of the two halves must add up to the hash before the split. R5 checks that
//! all replicas have the same data.

use types::id::{RegionId, StoreId};
use types::sorted::SortedMap;

use super::broken;
use crate::violation::{CheckResult, Invariant};

/// The data hashes that stores have reported.
#[derive(Debug, Clone, Default)]
pub(super) struct Conserved {
    /// The previous and the current hash of each region.
    hashes: SortedMap<(StoreId, RegionId), (Option<u64>, u64)>,
    /// Maps each split child that has not yet reported a hash to its parent.
    created: SortedMap<(StoreId, RegionId), RegionId>,
}

impl Conserved {
    pub(super) fn split_created(&mut self, store: StoreId, child: RegionId, parent: RegionId) {
        self.created.insert((store, child), parent);
    }

    /// Records a hash. The first hash of a split child is checked against its parent's hashes.
    pub(super) fn applied(&mut self, store: StoreId, region: RegionId, hash: u64) -> CheckResult {
        let before = self.hashes.get(&(store, region)).map(|(_, last)| *last);
        self.hashes.insert((store, region), (before, hash));
        let Some(parent) = self.created.remove(&(store, region)) else {
            return Ok(());
        };
        let Some((Some(whole), left)) = self.hashes.get(&(store, parent)) else {
            return Ok(());
        };
        if left.wrapping_add(hash) == *whole {
            return Ok(());
        }
        let message = format!(
            "the data of {parent} hashed to {whole:x}; after the split, it has {left:x} and \
             {region} has {hash:x}"
        );
        Err(broken(Invariant::PairsConserved, message))
    }

    pub(super) fn down(&mut self, store: StoreId) {
        self.hashes.retain(|(of, _), _| *of != store);
        self.created.retain(|(of, _), _| *of != store);
    }
}

#[cfg(test)]
mod tests {
    use super::super::test_regions::{S1, found};
    use super::*;

    /// Splits a region with the hash `whole` into two parts with these hashes.
    fn split(whole: u64, left: u64, right: u64) -> Option<Invariant> {
        let (parent, child) = (RegionId::new(1), RegionId::new(2));
        let mut conserved = Conserved::default();
        for hash in [77, whole, left] {
            assert_eq!(conserved.applied(S1, parent, hash), Ok(()));
        }
        conserved.split_created(S1, child, parent);
        found(conserved.applied(S1, child, right))
    }

    #[test]
    fn detects_pairs_lost_or_duplicated_by_split() {
        assert_eq!(split(100, 60, 40), None);
        assert_eq!(split(3, u64::MAX, 4), None);
        for (left, right) in [(60, 39), (60, 60), (0, 0)] {
            let found = split(100, left, right);
            assert_eq!(found, Some(Invariant::PairsConserved), "{left} {right}");
        }
    }
}
