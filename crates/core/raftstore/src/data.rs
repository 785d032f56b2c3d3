//! A region's applied data in memory, with tracking of unflushed changes.

use std::{collections::BTreeSet, ops::Bound};

use bytes::Bytes;
use serde::Serialize;
use types::{
    data::{DataKey, DataReport, DataSummary, Excerpt, KeyChange, MAX_SUMMARY_PAIRS, PairExcerpt},
    disk::{RowKey, RowOp},
    sorted::SortedMap,
    store::{ColumnFamily, MAX_KEY_BYTES},
    view::pair_hash,
};

use crate::{
    pairs::Pairs,
    rows::{self, Content},
};

/// The keys and values of a region, by column family.
#[derive(Debug, Clone, Default, Serialize)]
pub(crate) struct Data {
    families: SortedMap<ColumnFamily, Pairs>,
    /// The wrapping sum of the per-pair hashes, which is independent of write order.
    hash: u64,
    /// The keys that changed since the last [`Data::flush`].
    dirty: BTreeSet<(ColumnFamily, Bytes)>,
    /// An upper bound on the size of the dirty keys and their values, in bytes.
    dirty_bytes: u64,
    /// The total size of all keys and values, in bytes.
    bytes: u64,
    /// The changes since [`Data::take_report`], or `None` if the next report must list all pairs.
    #[serde(skip)]
    unreported: Option<Vec<KeyChange>>,
}

/// Consecutive key-value pairs of a region, encoded as disk rows.
#[derive(Debug, Default)]
pub(crate) struct RowBatch {
    pub(crate) rows: Vec<RowOp>,
    /// The column family and key of the last pair in `rows`.
    pub(crate) end: Option<(ColumnFamily, Bytes)>,
    /// Whether the region has no pairs after `end`.
    pub(crate) is_last: bool,
}

/// The amount of applied data that has not been written yet.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default)]
pub(crate) struct DirtyStats {
    pub(crate) keys: u64,
    pub(crate) bytes: u64,
}

/// Returns a key that sorts after every valid client key.
fn max_key_bound() -> Bytes {
    let longest = usize::try_from(MAX_KEY_BYTES).unwrap_or(usize::MAX);
    vec![0xff; longest + 1].into()
}

impl Data {
    /// Inserts a pair that is already on disk, without marking it dirty.
    pub(crate) fn load(&mut self, cf: ColumnFamily, key: &Bytes, value: Bytes) {
        self.set_value(cf, key, Some(value));
    }

    pub(crate) fn put(&mut self, cf: ColumnFamily, key: &Bytes, value: Bytes) {
        self.mark_dirty(cf, key, value.len());
        self.set_value(cf, key, Some(value));
    }

    pub(crate) fn delete(&mut self, cf: ColumnFamily, key: &Bytes) {
        if self.get(cf, key).is_some() {
            self.mark_dirty(cf, key, 0);
            self.set_value(cf, key, None);
        }
    }

    fn mark_dirty(&mut self, cf: ColumnFamily, key: &Bytes, value_len: usize) {
        self.dirty_bytes += (key.len() + value_len) as u64;
        self.dirty.insert((cf, key.clone()));
    }

    fn set_value(&mut self, cf: ColumnFamily, key: &Bytes, value: Option<Bytes>) {
        if let Some(changes) = &mut self.unreported {
            changes.push(key_change(cf, key, value.as_ref()));
        }
        let family = self.families.entry(cf).or_default();
        let before = family.sums();
        match value {
            Some(value) => {
                let hash = pair_hash(cf, key, &value);
                family.insert(key.clone(), value, hash);
            }
            None => family.remove(key),
        }
        let after = family.sums();
        self.hash = self.hash.wrapping_sub(before.hash).wrapping_add(after.hash);
        self.bytes = self.bytes - before.bytes + after.bytes;
    }

    /// Returns the total size of all keys and values, in bytes.
    pub(crate) const fn bytes(&self) -> u64 {
        self.bytes
    }

    /// Removes and returns all pairs at or after `key`.
    ///
    /// # Panics
    ///
    /// Panics if there are dirty keys. A split must flush first, because the rows of both regions
    /// must be on disk.
    pub(crate) fn split_off(&mut self, key: &Bytes) -> Self {
        assert!(self.dirty.is_empty(), "split with {} dirty keys", self.dirty.len());
        self.unreported = None;
        let mut right = Self::default();
        for (cf, family) in self.families.iter_mut() {
            let moved = family.split_off(key);
            right.hash = right.hash.wrapping_add(moved.sums().hash);
            right.bytes += moved.sums().bytes;
            right.families.insert(*cf, moved);
        }
        self.hash = self.hash.wrapping_sub(right.hash);
        self.bytes -= right.bytes;
        right
    }

    /// Adds the pairs of an adjacent region. Its unflushed changes stay unflushed.
    pub(crate) fn absorb(&mut self, other: Self) {
        for (cf, key, value) in other.iter() {
            self.load(cf, key, value.clone());
        }
        self.dirty_bytes += other.dirty_bytes;
        for key in other.dirty {
            self.dirty.insert(key);
        }
    }

    /// Makes the next flush write every pair.
    pub(crate) fn mark_all_dirty(&mut self) {
        for (cf, key, value) in self.clone_without_dirty_keys().iter() {
            self.mark_dirty(cf, key, value.len());
        }
    }

    /// Returns a split key with about `bytes` bytes of data before it (TinyKV's split check). Never
    /// returns the first key, which would produce an empty region. Only the largest column family
    /// is scanned, with `bytes` scaled to its share of the data.
    pub(crate) fn find_split_key(&self, bytes: u64) -> Option<Bytes> {
        let pairs = self.families.values().max_by_key(|pairs| pairs.sums().bytes)?;
        let share = bytes.saturating_mul(pairs.sums().bytes) / self.bytes.max(1);
        pairs.find_split_key(share).cloned()
    }

    /// Returns a copy-on-write clone of the pairs, with no dirty keys.
    pub(crate) fn clone_without_dirty_keys(&self) -> Self {
        Self {
            families: self.families.clone(),
            hash: self.hash,
            bytes: self.bytes,
            ..Self::default()
        }
    }

    /// All pairs, ordered by column family and key.
    pub(crate) fn iter(&self) -> impl Iterator<Item = (ColumnFamily, &Bytes, &Bytes)> {
        self.iter_after(None)
    }

    /// The pairs after `pair`, ordered by column family and key.
    pub(crate) fn iter_after<'a>(
        &'a self,
        pair: Option<&'a (ColumnFamily, Bytes)>,
    ) -> impl Iterator<Item = (ColumnFamily, &'a Bytes, &'a Bytes)> {
        let first = pair.map_or(ColumnFamily::ALL[0], |(cf, _)| *cf);
        self.families.range(first..).flat_map(move |(cf, pairs)| {
            let from = match pair {
                Some((last_cf, last_key)) if last_cf == cf => Bound::Excluded(last_key),
                _ => Bound::Unbounded,
            };
            pairs.range(from, Bound::Unbounded).map(|(key, value)| (*cf, key, value))
        })
    }

    /// Encodes the pairs following `after` as rows, up to `bytes` bytes of keys and values. Always
    /// includes at least one pair if any remain.
    pub(crate) fn encode_next_batch(
        &self,
        after: Option<&(ColumnFamily, Bytes)>,
        bytes: u64,
    ) -> RowBatch {
        let mut batch = RowBatch::default();
        let mut sum = 0;
        for (cf, key, value) in self.iter_after(after) {
            sum += pair_bytes(key, value);
            if sum > bytes && batch.end.is_some() {
                return batch;
            }
            batch.end = Some((cf, key.clone()));
            let content = Content::Data(value.clone());
            let row = rows::encode(RowKey::Data { cf, key: key.clone() }, &content);
            batch.rows.push(RowOp::Put(row));
        }
        batch.is_last = true;
        batch
    }

    /// Returns the operations that delete all data rows in the region's range, `start` to `end`.
    pub(crate) fn delete_range_ops(&self, start: &Bytes, end: &Bytes) -> Vec<RowOp> {
        let has_rows = |cf: &ColumnFamily| {
            let has_pairs = self.families.get(cf).is_some_and(|pairs| pairs.sums().len > 0);
            has_pairs || self.dirty.iter().any(|(dirty, _)| dirty == cf)
        };
        clear_range_ops(ColumnFamily::ALL.into_iter().filter(has_rows), start, end)
    }

    pub(crate) fn get(&self, cf: ColumnFamily, key: &Bytes) -> Option<&Bytes> {
        self.families.get(&cf)?.get(key)
    }

    /// Returns up to `limit` pairs with `start <= key < end`. An empty `end` is unbounded.
    pub(crate) fn scan(
        &self,
        cf: ColumnFamily,
        start: &Bytes,
        end: &Bytes,
        limit: u32,
    ) -> Vec<(Bytes, Bytes)> {
        let Some(family) = self.families.get(&cf) else {
            return Vec::new();
        };
        if !end.is_empty() && end <= start {
            return Vec::new();
        }
        let upper = if end.is_empty() { Bound::Unbounded } else { Bound::Excluded(end) };
        family
            .range(Bound::Included(start), upper)
            .take(limit as usize)
            .map(|(key, value)| (key.clone(), value.clone()))
            .collect()
    }

    /// The number of key-value pairs.
    pub(crate) fn len(&self) -> u64 {
        self.families.values().map(|family| family.sums().len).sum()
    }

    /// The hash of all pairs. Replicas that have applied the same entries have the same hash.
    pub(crate) const fn hash(&self) -> u64 {
        self.hash
    }

    /// Returns the number of dirty keys and an upper bound on their size in bytes.
    pub(crate) fn dirty_stats(&self) -> DirtyStats {
        DirtyStats { keys: self.dirty.len() as u64, bytes: self.dirty_bytes }
    }

    /// Reports what has changed since the previous call, if anything.
    pub(crate) fn take_report(&mut self) -> Option<DataReport> {
        match self.unreported.replace(Vec::new()) {
            Some(changes) if changes.is_empty() => None,
            Some(changes) => Some(DataReport::Changed(changes)),
            None => {
                let pairs = self.iter().map(|(cf, key, value)| key_change(cf, key, Some(value)));
                Some(DataReport::Replaced(pairs.collect()))
            }
        }
    }

    pub(crate) fn summary(&self) -> DataSummary {
        let first = self.iter().take(MAX_SUMMARY_PAIRS).map(|(cf, key, value)| PairExcerpt {
            cf,
            key: Excerpt::new(key),
            value: Excerpt::new(value),
        });
        DataSummary { keys: self.len(), bytes: self.bytes, first: first.collect() }
    }

    /// Returns the row operations for all changes since the last flush.
    pub(crate) fn flush(&mut self) -> Vec<RowOp> {
        self.dirty_bytes = 0;
        let dirty = std::mem::take(&mut self.dirty);
        dirty
            .into_iter()
            .map(|(cf, key)| match self.get(cf, &key) {
                Some(value) => {
                    let content = Content::Data(value.clone());
                    RowOp::Put(rows::encode(RowKey::Data { cf, key }, &content))
                }
                None => RowOp::Delete(RowKey::Data { cf, key }),
            })
            .collect()
    }
}

fn key_change(cf: ColumnFamily, key: &Bytes, value: Option<&Bytes>) -> KeyChange {
    KeyChange { key: DataKey { key: key.clone(), cf }, value: value.map(Excerpt::new) }
}

const fn pair_bytes(key: &Bytes, value: &Bytes) -> u64 {
    (key.len() + value.len()) as u64
}

/// Returns the operations that delete the keys in `[start, end)` from each of the column families.
fn clear_range_ops(
    families: impl IntoIterator<Item = ColumnFamily>,
    start: &Bytes,
    end: &Bytes,
) -> Vec<RowOp> {
    let end = if end.is_empty() { max_key_bound() } else { end.clone() };
    families
        .into_iter()
        .map(|cf| RowOp::DeleteRange {
            from: RowKey::Data { cf, key: start.clone() },
            to: RowKey::Data { cf, key: end.clone() },
        })
        .collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    const CF: ColumnFamily = ColumnFamily::Default;

    fn static_bytes(text: &'static str) -> Bytes {
        Bytes::from_static(text.as_bytes())
    }

    #[test]
    fn hash_is_independent_of_write_history() {
        let mut one = Data::default();
        one.put(CF, &static_bytes("a"), static_bytes("1"));
        one.put(CF, &static_bytes("b"), static_bytes("2"));
        let mut other = Data::default();
        other.put(CF, &static_bytes("b"), static_bytes("x"));
        other.put(CF, &static_bytes("c"), static_bytes("3"));
        other.put(CF, &static_bytes("a"), static_bytes("1"));
        other.put(CF, &static_bytes("b"), static_bytes("2"));
        assert_ne!(one.hash(), other.hash());
        other.delete(CF, &static_bytes("c"));
        assert_eq!(one.hash(), other.hash());
        assert_ne!(one.hash(), Data::default().hash());
    }

    #[test]
    fn flush_emits_each_dirty_key_once() {
        let mut data = Data::default();
        data.put(CF, &static_bytes("a"), static_bytes("1"));
        data.put(CF, &static_bytes("a"), static_bytes("2"));
        data.put(CF, &static_bytes("b"), static_bytes(""));
        data.delete(CF, &static_bytes("b"));
        data.delete(CF, &static_bytes("never"));
        assert_eq!(data.dirty_stats().keys, 2);
        let ops = data.flush();
        assert!(matches!(&ops[0], RowOp::Put(row) if row.value.bytes == static_bytes("2")));
        assert!(matches!(&ops[1], RowOp::Delete(_)) && ops.len() == 2);
        assert!(data.flush().is_empty() && data.dirty_stats() == DirtyStats::default());
    }

    #[test]
    fn row_batches_cover_all_pairs_and_respect_size_limit() {
        let mut data = Data::default();
        for key in ["a", "b", "c", "d"] {
            data.put(CF, &static_bytes(key), static_bytes("123"));
        }
        data.put(ColumnFamily::Write, &static_bytes("a"), static_bytes("a long value of its own"));
        let (mut keys, mut sizes, mut after) = (Vec::new(), Vec::new(), None);
        loop {
            let batch = data.encode_next_batch(after.as_ref(), 9);
            sizes.push(batch.rows.len());
            keys.extend(batch.rows.into_iter().map(|op| match op {
                RowOp::Put(row) => row.key,
                other => panic!("{other:?}"),
            }));
            after = batch.end.or(after);
            if batch.is_last {
                break;
            }
        }
        assert_eq!(sizes, [2, 2, 1]);
        let all = data.iter().map(|(cf, key, _)| RowKey::Data { cf, key: key.clone() });
        assert_eq!(keys, all.collect::<Vec<_>>());
        assert!(Data::default().encode_next_batch(None, 9).is_last);
    }

    #[test]
    fn split_key_uses_largest_column_family() {
        let mut data = Data::default();
        for key in ["a", "b", "c", "d"] {
            data.put(CF, &static_bytes(key), static_bytes("1"));
        }
        assert_eq!(data.find_split_key(data.bytes() / 2), Some(static_bytes("c")));
        for key in ["m", "n", "o", "p"] {
            data.put(ColumnFamily::Lock, &static_bytes(key), static_bytes("123"));
        }
        assert_eq!(data.find_split_key(data.bytes() / 2), Some(static_bytes("o")));
        assert_eq!(Data::default().find_split_key(0), None);
    }

    #[test]
    fn split_and_clone_keep_size_and_hash_accurate() {
        let load = |keys: &[&'static str]| {
            let mut data = Data::default();
            for key in keys {
                data.load(CF, &static_bytes(key), static_bytes("123"));
            }
            data
        };
        let sums = |data: &Data| (data.bytes(), data.hash());
        let mut left = load(&["a", "b", "c"]);
        let right = left.split_off(&static_bytes("c"));
        assert_eq!(sums(&left), sums(&load(&["a", "b"])));
        assert_eq!(sums(&right), sums(&load(&["c"])));
        assert_eq!(sums(&left.clone_without_dirty_keys()), sums(&left));
    }

    #[test]
    fn range_delete_skips_column_families_without_rows() {
        let (key, unbounded) = (static_bytes("a"), Bytes::new());
        let mut data = Data::default();
        data.load(CF, &key, static_bytes("1"));
        assert_eq!(data.delete_range_ops(&key, &unbounded).len(), 1);
        // The row stays on disk until the deletion is flushed.
        data.delete(CF, &key);
        assert_eq!(data.delete_range_ops(&key, &unbounded).len(), 1);
        assert_eq!(data.flush().len(), 1);
        assert!(data.delete_range_ops(&key, &unbounded).is_empty());
    }

    #[test]
    fn scan_respects_bounds_and_limit() {
        let mut data = Data::default();
        for key in ["a", "b", "c"] {
            data.put(CF, &static_bytes(key), static_bytes("v"));
        }
        let keys = |start, end, limit| {
            let pairs = data.scan(CF, &static_bytes(start), &static_bytes(end), limit);
            pairs.into_iter().map(|(key, _)| key).collect::<Vec<_>>()
        };
        assert_eq!(keys("a", "c", 9), [static_bytes("a"), static_bytes("b")]);
        assert_eq!(keys("b", "", 9), [static_bytes("b"), static_bytes("c")]);
        assert_eq!(keys("", "", 1), [static_bytes("a")]);
        assert!(keys("c", "a", 9).is_empty() && keys("b", "b", 9).is_empty());
        assert!(keys("a", "", 0).is_empty());
    }
}
