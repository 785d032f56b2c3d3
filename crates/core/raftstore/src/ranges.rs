//! The map from key ranges to the regions of this store.

use std::ops::Bound;

use bytes::Bytes;
use serde::Serialize;
use types::{id::RegionId, io::Stop, sorted::SortedMap, store::Region};

/// The non-overlapping ranges of the initialized regions, keyed by start key.
#[derive(Debug, Clone, Default, Serialize)]
pub(crate) struct Ranges {
    by_start: SortedMap<Bytes, (Bytes, RegionId)>,
    /// A region whose range was missing when it was removed. See [`Ranges::check`].
    #[serde(skip)]
    missing: Option<RegionId>,
}

impl Ranges {
    /// Adds the range of a region.
    ///
    /// # Panics
    ///
    /// Panics if it overlaps another range. Callers must check with [`Ranges::overlapping`] first.
    pub(crate) fn insert(&mut self, region: &Region) {
        let overlapping: Vec<RegionId> = self.overlapping(&region.start, &region.end).collect();
        assert!(overlapping.is_empty(), "{} overlaps {overlapping:?}", region.id);
        let value = (region.end.clone(), region.id);
        self.by_start.insert(region.start.clone(), value);
    }

    /// Removes the range of a region, which the map must contain exactly.
    pub(crate) fn remove(&mut self, region: &Region) {
        if self.by_start.remove(&region.start) != Some((region.end.clone(), region.id)) {
            self.missing = Some(region.id);
        }
    }

    /// Fails if a removed range was not in the map (TinyKV: "meta corruption detected"). An
    /// injected bug causes this, and a real panic would abort every store in the WebAssembly
    /// instance.
    pub(crate) fn check(&self) -> Result<(), Stop> {
        match self.missing {
            Some(id) => Err(Stop::Panic { message: format!("range map out of sync for {id}") }),
            None => Ok(()),
        }
    }

    /// The region that holds `key`.
    pub(crate) fn find(&self, key: &[u8]) -> Option<RegionId> {
        let up_to = (Bound::Unbounded, Bound::Included(key));
        let (_, (end, id)) = self.by_start.range::<[u8], _>(up_to).next_back()?;
        (end.is_empty() || key < end.as_ref()).then_some(*id)
    }

    /// Returns the regions that overlap `[start, end)`, in key order.
    pub(crate) fn overlapping(&self, start: &Bytes, end: &Bytes) -> impl Iterator<Item = RegionId> {
        let first = self.find(start);
        let upper = if end.is_empty() { Bound::Unbounded } else { Bound::Excluded(end) };
        let is_nonempty = end.is_empty() || start < end;
        let lower = Bound::Excluded(start);
        let later = is_nonempty
            .then(|| self.by_start.range::<Bytes, _>((lower, upper)))
            .into_iter()
            .flatten()
            .map(|(_, (_, id))| *id);
        first.into_iter().chain(later)
    }

    /// The number of regions.
    pub(crate) fn len(&self) -> usize {
        self.by_start.len()
    }
}

#[cfg(test)]
mod tests {
    use types::store::RegionEpoch;

    use super::*;

    fn region(id: u64, start: &'static str, end: &'static str) -> Region {
        Region {
            id: RegionId::new(id),
            start: Bytes::from_static(start.as_bytes()),
            end: Bytes::from_static(end.as_bytes()),
            epoch: RegionEpoch::default(),
            peers: Vec::new(),
        }
    }

    fn overlapping(ranges: &Ranges, start: &'static str, end: &'static str) -> Vec<u64> {
        let b = |text: &'static str| Bytes::from_static(text.as_bytes());
        let (start, end) = (b(start), b(end));
        let ids = ranges.overlapping(&start, &end);
        ids.map(RegionId::get).collect()
    }

    #[test]
    fn find_returns_containing_region_or_none() {
        let mut ranges = Ranges::default();
        ranges.insert(&region(1, "", "c"));
        ranges.insert(&region(2, "m", ""));
        let find = |key: &str| ranges.find(key.as_bytes()).map(RegionId::get);
        assert_eq!(find("a"), Some(1));
        assert_eq!((find("c"), find("d")), (None, None));
        assert_eq!((find("m"), find("zz")), (Some(2), Some(2)));
    }

    #[test]
    fn adjacent_ranges_do_not_overlap() {
        let mut ranges = Ranges::default();
        ranges.insert(&region(1, "b", "d"));
        ranges.insert(&region(2, "d", "f"));
        assert_eq!(overlapping(&ranges, "", "b"), [0_u64; 0]);
        assert_eq!(overlapping(&ranges, "", "c"), [1]);
        assert_eq!(overlapping(&ranges, "c", "e"), [1, 2]);
        assert_eq!(overlapping(&ranges, "f", ""), [0_u64; 0]);
        assert_eq!(overlapping(&ranges, "", ""), [1, 2]);
        ranges.remove(&region(1, "b", "d"));
        assert_eq!((overlapping(&ranges, "", ""), ranges.len()), (vec![2], 1));
    }
}
