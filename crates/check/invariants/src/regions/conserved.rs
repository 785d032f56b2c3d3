//! M15: a split neither loses nor adds keys. The hash of a region's data is a sum over its keys and
//! values. So the hashes of the two parts must add up to the hash of the old region. R5 checks that
//! all replicas have the same data.

use types::id::{RegionId, StoreId};
use types::sorted::SortedMap;

use super::broken;
use crate::violation::{CheckResult, Invariant};

/// The data hashes that stores have reported.
#[derive(Debug, Clone, Default)]
pub(super) struct Conserved {
    /// The last two hashes of each region, the newest one last.
    hashes: SortedMap<(StoreId, RegionId), (Option<u64>, u64)>,
    /// New regions from a split that have not reported a hash yet, with the regions that they come
    /// from.
    created: SortedMap<(StoreId, RegionId), RegionId>,
}

impl Conserved {
    pub(super) fn split_created(&mut self, store: StoreId, child: RegionId, parent: RegionId) {
        self.created.insert((store, child), parent);
    }

    /// Records a hash. If it is the first one of a new region, it is compared with the region that
    /// was split.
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
            "{parent} held {whole:x}, after its split it holds {left:x} and {region} {hash:x}"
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
    fn pairs_that_are_lost_or_doubled_by_a_split_are_found() {
        assert_eq!(split(100, 60, 40), None);
        assert_eq!(split(3, u64::MAX, 4), None);
        for (left, right) in [(60, 39), (60, 60), (0, 0)] {
            let found = split(100, left, right);
            assert_eq!(found, Some(Invariant::PairsConserved), "{left} {right}");
        }
    }
}
