//! A sorted set of keys, with excerpts of their values.

use std::ops::Bound;

use bytes::Bytes;
use frames::Median;
use raftstore::Pairs;
use types::{
    data::{DataKey, DataSummary, Excerpt, KeyChange, PairExcerpt},
    sorted::SortedMap,
    store::ColumnFamily,
};

/// The pairs of a replica or a disk. Clones share their memory, which keeps keyframes small.
#[derive(Debug, Clone, Default)]
pub(super) struct Keys {
    families: SortedMap<ColumnFamily, Pairs<Excerpt>>,
}

impl Keys {
    /// Sets the value of `key`, or deletes the key.
    pub(super) fn set(&mut self, key: DataKey, value: Option<Excerpt>) {
        let pairs = self.families.entry(key.cf).or_default();
        match value {
            Some(value) => pairs.insert(key.key, value, 0),
            None => pairs.remove(&key.key),
        }
    }

    pub(super) fn get(&self, key: &DataKey) -> Option<&Excerpt> {
        self.families.get(&key.cf)?.get(&key.key)
    }

    pub(super) fn apply(&mut self, changes: Vec<KeyChange>) {
        for change in changes {
            self.set(change.key, change.value);
        }
    }

    /// Deletes the keys of `cf` with `start <= key < end`.
    pub(super) fn delete_range(&mut self, cf: ColumnFamily, start: &Bytes, end: &Bytes) {
        let Some(pairs) = self.families.get_mut(&cf) else { return };
        let found = pairs.range(Bound::Included(start), Bound::Excluded(end));
        for key in found.map(|(key, _)| key.clone()).collect::<Vec<_>>() {
            pairs.remove(&key);
        }
    }

    /// The pairs with `start <= key < end`. An empty `end` is unbounded.
    pub(super) fn within(&self, start: &Bytes, end: &Bytes) -> Self {
        let mut within = self.clone();
        for pairs in within.families.values_mut() {
            *pairs = pairs.split_off(start);
            if !end.is_empty() {
                drop(pairs.split_off(end));
            }
        }
        within
    }

    fn pairs(&self) -> impl Iterator<Item = (ColumnFamily, &Bytes, &Excerpt)> {
        let families = self.families.iter();
        families.flat_map(|(cf, pairs)| pairs.iter().map(|(key, value)| (*cf, key, value)))
    }

    fn count(&self) -> u64 {
        self.families.values().map(|pairs| pairs.sums().len).sum()
    }

    /// The totals, with the first `pairs` pairs.
    pub(super) fn summary(&self, pairs: usize) -> DataSummary {
        let first = self.pairs().take(pairs).map(|(cf, key, value)| PairExcerpt {
            cf,
            key: Excerpt::new(key),
            value: value.clone(),
        });
        DataSummary {
            keys: self.count(),
            bytes: self.families.values().map(|pairs| pairs.sums().bytes).sum(),
            first: first.collect(),
        }
    }

    /// For each column family, up to `count` keys below `key`, and up to `count` from `key` on.
    pub(super) fn around<'a>(
        &'a self,
        key: &'a Bytes,
        count: usize,
    ) -> impl Iterator<Item = DataKey> + 'a {
        self.families.iter().flat_map(move |(cf, pairs)| {
            let later = pairs.range(Bound::Included(key), Bound::Unbounded).map(|(key, _)| key);
            let keys = pairs.keys_before(key).take(count).chain(later.take(count));
            keys.map(|key| DataKey { key: key.clone(), cf: *cf })
        })
    }

    /// The median key of the largest column family, unless no key is below it.
    pub(super) fn median(&self) -> Option<Median> {
        let largest = self.families.values().max_by_key(|pairs| pairs.sums().len)?;
        let key = largest.nth_key(largest.sums().len / 2)?.clone();
        let right = self.within(&key, &Bytes::new()).count();
        let left = self.count() - right;
        (left > 0).then_some(Median { key, left, right })
    }
}
