//! An ordered key-value map that maintains its pair count, byte size and hash incrementally.
//!
//! Pairs are stored in blocks with per-block totals, so the map can be split and measured without
//! visiting every pair. Blocks are copy-on-write and shared between clones. The cost of most
//! operations does not grow with the size of the region.

use std::{collections::BTreeMap, ops::Bound, sync::Arc};

use bytes::Bytes;
use serde::{Serialize, Serializer, ser::SerializeMap};
use types::data::Excerpt;

/// The maximum number of pairs in a block. A block that exceeds it is split in two.
const MAX_BLOCK_PAIRS: usize = 128;

/// A value whose size [`Pairs`] adds to its totals.
pub trait Measured: Clone {
    fn size_bytes(&self) -> u64;
}

impl Measured for Bytes {
    fn size_bytes(&self) -> u64 {
        self.len() as u64
    }
}

impl Measured for Excerpt {
    fn size_bytes(&self) -> u64 {
        self.bytes
    }
}

#[derive(Debug, Clone)]
struct Pair<V> {
    key: Bytes,
    value: V,
    hash: u64,
}

impl<V: Measured> Pair<V> {
    fn sums(&self) -> Sums {
        Sums { len: 1, bytes: self.key.len() as u64 + self.value.size_bytes(), hash: self.hash }
    }
}

/// Totals for a set of pairs.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default)]
pub struct Sums {
    /// The number of pairs.
    pub len: u64,
    /// The total size of the keys and values, in bytes.
    pub bytes: u64,
    /// The wrapping sum of the per-pair hashes.
    pub(crate) hash: u64,
}

impl Sums {
    const fn add(&mut self, other: Self) {
        self.len += other.len;
        self.bytes += other.bytes;
        self.hash = self.hash.wrapping_add(other.hash);
    }

    const fn subtract(&mut self, other: Self) {
        self.len -= other.len;
        self.bytes -= other.bytes;
        self.hash = self.hash.wrapping_sub(other.hash);
    }
}

/// A sorted run of adjacent pairs.
#[derive(Debug, Clone)]
struct Block<V> {
    pairs: Vec<Pair<V>>,
    sums: Sums,
}

impl<V: Measured> Block<V> {
    fn from_pairs(pairs: Vec<Pair<V>>) -> Self {
        let mut sums = Sums::default();
        for pair in &pairs {
            sums.add(pair.sums());
        }
        Self { pairs, sums }
    }

    fn find(&self, key: &Bytes) -> Result<usize, usize> {
        self.pairs.binary_search_by(|pair| pair.key.cmp(key))
    }

    /// Removes and returns all pairs at or after index `at`.
    fn split_off(&mut self, at: usize) -> Self {
        let right = Self::from_pairs(self.pairs.split_off(at));
        self.sums.subtract(right.sums);
        right
    }
}

/// An ordered map made of copy-on-write blocks, which is cheap to clone, split and measure.
#[derive(Debug, Clone)]
pub struct Pairs<V = Bytes> {
    /// Blocks keyed by their inclusive lower bound. Every key in a block is below the next block's
    /// bound.
    blocks: BTreeMap<Bytes, Arc<Block<V>>>,
    sums: Sums,
}

impl<V> Default for Pairs<V> {
    fn default() -> Self {
        Self { blocks: BTreeMap::new(), sums: Sums::default() }
    }
}

impl<V: Measured> Pairs<V> {
    #[must_use]
    pub const fn sums(&self) -> Sums {
        self.sums
    }

    /// The lower bound of the block that a key belongs to.
    fn block_start_key(&self, key: &Bytes) -> Option<&Bytes> {
        self.blocks.range::<Bytes, _>(..=key).next_back().map(|(start, _)| start)
    }

    #[must_use]
    pub fn get(&self, key: &Bytes) -> Option<&V> {
        let (_, block) = self.blocks.range::<Bytes, _>(..=key).next_back()?;
        let at = block.find(key).ok()?;
        Some(&block.pairs[at].value)
    }

    /// Inserts or replaces a key-value pair. `hash` is the hash of the pair, which the map adds to
    /// its totals.
    pub fn insert(&mut self, key: Bytes, value: V, hash: u64) {
        let start = self.block_start_key(&key).cloned().unwrap_or_default();
        let empty = || Arc::new(Block::from_pairs(Vec::new()));
        let block = Arc::make_mut(self.blocks.entry(start).or_insert_with(empty));
        let found = block.find(&key);
        let pair = Pair { key, value, hash };
        self.sums.add(pair.sums());
        block.sums.add(pair.sums());
        match found {
            Ok(at) => {
                let old = std::mem::replace(&mut block.pairs[at], pair);
                self.sums.subtract(old.sums());
                block.sums.subtract(old.sums());
            }
            Err(at) => block.pairs.insert(at, pair),
        }
        if block.pairs.len() > MAX_BLOCK_PAIRS {
            let right = block.split_off(MAX_BLOCK_PAIRS / 2);
            let start = right.pairs[0].key.clone();
            self.blocks.insert(start, Arc::new(right));
        }
    }

    pub fn remove(&mut self, key: &Bytes) {
        let Some(start) = self.block_start_key(key).cloned() else {
            return;
        };
        let Some(block) = self.blocks.get_mut(&start) else {
            return;
        };
        let Ok(at) = block.find(key) else {
            return;
        };
        let block = Arc::make_mut(block);
        let old = block.pairs.remove(at);
        block.sums.subtract(old.sums());
        self.sums.subtract(old.sums());
        if block.pairs.is_empty() {
            self.blocks.remove(&start);
        }
    }

    /// Removes and returns all pairs at or after `key`.
    #[must_use]
    pub fn split_off(&mut self, key: &Bytes) -> Self {
        let mut blocks = self.blocks.split_off(key);
        if let Some((start, mut last)) = self.blocks.pop_last() {
            let at = last.find(key).unwrap_or_else(|at| at);
            if at < last.pairs.len() {
                let right = Arc::make_mut(&mut last).split_off(at);
                blocks.insert(key.clone(), Arc::new(right));
            }
            if at > 0 {
                self.blocks.insert(start, last);
            }
        }
        let mut sums = Sums::default();
        for block in blocks.values() {
            sums.add(block.sums);
        }
        self.sums.subtract(sums);
        Self { blocks, sums }
    }

    /// The pairs in key order.
    pub fn iter(&self) -> impl Iterator<Item = (&Bytes, &V)> {
        self.range(Bound::Unbounded, Bound::Unbounded)
    }

    /// Iterates over the pairs between two bounds in key order. Empty if `to` is below `from`.
    pub fn range<'a>(
        &'a self,
        from: Bound<&'a Bytes>,
        to: Bound<&'a Bytes>,
    ) -> impl Iterator<Item = (&'a Bytes, &'a V)> {
        let first_block = match from {
            Bound::Included(key) | Bound::Excluded(key) => self.block_start_key(key),
            Bound::Unbounded => None,
        };
        let first = first_block.map_or(Bound::Unbounded, Bound::Included);
        let blocks = self.blocks.range::<Bytes, _>((first, Bound::Unbounded));
        let pairs = blocks.flat_map(move |(_, block)| {
            let is_before = |pair: &Pair<V>| match from {
                Bound::Included(key) => pair.key < *key,
                Bound::Excluded(key) => pair.key <= *key,
                Bound::Unbounded => false,
            };
            let start = block.pairs.partition_point(is_before);
            &block.pairs[start..]
        });
        let is_within = move |pair: &&Pair<V>| match to {
            Bound::Included(key) => pair.key <= *key,
            Bound::Excluded(key) => pair.key < *key,
            Bound::Unbounded => true,
        };
        pairs.take_while(is_within).map(|pair| (&pair.key, &pair.value))
    }

    /// Iterates over the keys below `key`, in descending order.
    pub fn keys_before<'a>(&'a self, key: &'a Bytes) -> impl Iterator<Item = &'a Bytes> {
        let blocks = self.blocks.range::<Bytes, _>(..key).rev();
        let keys = blocks.flat_map(|(_, block)| block.pairs.iter().rev().map(|pair| &pair.key));
        keys.skip_while(move |found| *found >= key)
    }

    /// Returns the key that has `nth` keys before it.
    #[must_use]
    pub fn nth_key(&self, nth: u64) -> Option<&Bytes> {
        let mut nth = usize::try_from(nth).ok()?;
        for block in self.blocks.values() {
            if let Some(pair) = block.pairs.get(nth) {
                return Some(&pair.key);
            }
            nth -= block.pairs.len();
        }
        None
    }

    /// Returns the first key at which the cumulative size exceeds `bytes`. Never returns the map's
    /// first key.
    pub(crate) fn find_split_key(&self, bytes: u64) -> Option<&Bytes> {
        let mut sum = 0;
        let mut nth = 0_u64;
        for block in self.blocks.values() {
            // Skip whole blocks that fit within `bytes`. Always scan the first block, so that `nth`
            // is zero only at the first key.
            if nth > 0 && sum + block.sums.bytes <= bytes {
                sum += block.sums.bytes;
                continue;
            }
            for pair in &block.pairs {
                sum += pair.sums().bytes;
                if nth > 0 && sum > bytes {
                    return Some(&pair.key);
                }
                nth += 1;
            }
        }
        None
    }
}

/// Serializes as a plain map, so state hashes do not depend on block boundaries.
impl Serialize for Pairs {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        let len = usize::try_from(self.sums.len).ok();
        let mut map = serializer.serialize_map(len)?;
        for (key, value) in self.iter() {
            map.serialize_entry(key, value)?;
        }
        map.end()
    }
}

#[cfg(test)]
mod tests {
    use types::codec;

    use super::*;

    /// Derives a pseudorandom key and number from `nth`.
    fn random_key_and_number(nth: u64) -> (Bytes, u64) {
        let random = codec::hash(&nth.to_be_bytes());
        (numbered_key(random % 2_000), random >> 32)
    }

    fn numbered_key(n: u64) -> Bytes {
        format!("{n:05}").into_bytes().into()
    }

    type Model = BTreeMap<Bytes, Bytes>;

    fn pair_hash(key: &Bytes, value: &Bytes) -> u64 {
        codec::chain(codec::hash(key), value)
    }

    fn assert_matches_model(pairs: &Pairs, model: &Model) {
        assert!(pairs.iter().eq(model.iter()));
        assert_eq!(codec::encode(pairs), codec::encode(model));
        let mut sums = Sums::default();
        for (key, value) in model {
            sums.add(Sums {
                len: 1,
                bytes: (key.len() + value.len()) as u64,
                hash: pair_hash(key, value),
            });
        }
        assert_eq!(pairs.sums(), sums);
        let blocks = pairs.blocks.values();
        assert!(blocks.clone().all(|block| !block.pairs.is_empty()));
        assert!(blocks.clone().all(|block| block.pairs.len() <= MAX_BLOCK_PAIRS));
    }

    /// Applies the same random changes to a `Pairs` and to a reference `BTreeMap`.
    fn random_pairs_and_model() -> (Pairs, Model) {
        let (mut pairs, mut model) = (Pairs::default(), Model::new());
        for nth in 0..6_000 {
            let (key, random) = random_key_and_number(nth);
            if random % 4 == 0 {
                pairs.remove(&key);
                model.remove(&key);
            } else {
                let value = Bytes::from(vec![b'v'; (random % 50) as usize]);
                pairs.insert(key.clone(), value.clone(), pair_hash(&key, &value));
                model.insert(key, value);
            }
        }
        (pairs, model)
    }

    #[test]
    fn contents_and_sums_match_btree_map() {
        let (mut pairs, model) = random_pairs_and_model();
        assert!(pairs.blocks.len() > 5 && model.len() > 1_000);
        assert_matches_model(&pairs, &model);
        for n in 0..2_000 {
            assert_eq!(pairs.get(&numbered_key(n)), model.get(&numbered_key(n)));
        }
        for n in 0..2_000 {
            pairs.remove(&numbered_key(n));
        }
        assert_matches_model(&pairs, &Model::new());
    }

    #[test]
    fn split_off_preserves_sums() {
        let (pairs, model) = random_pairs_and_model();
        let ends = [Bytes::new(), numbered_key(9_999)];
        for at in (0..2_000).step_by(37).map(numbered_key).chain(ends) {
            let (mut left, mut left_model) = (pairs.clone(), model.clone());
            let mut right = left.split_off(&at);
            let mut right_model = left_model.split_off(&at);
            assert_matches_model(&left, &left_model);
            assert_matches_model(&right, &right_model);
            for (pairs, model) in [(&mut left, &mut left_model), (&mut right, &mut right_model)] {
                let (first, value) = (at.clone(), Bytes::new());
                pairs.insert(first.clone(), value.clone(), pair_hash(&first, &value));
                model.insert(first, value);
                assert_matches_model(pairs, model);
            }
        }
        assert_matches_model(&pairs, &model);
    }

    #[test]
    fn range_respects_bounds() {
        use Bound::{Excluded, Included, Unbounded};
        let (pairs, model) = random_pairs_and_model();
        for nth in 0..300 {
            let ((a, _), (b, _)) = (random_key_and_number(nth), random_key_and_number(nth + 1));
            let (from, to) = (a.clone().min(b.clone()), a.max(b));
            let bounds = [
                (Included(&from), Excluded(&to)),
                (Excluded(&from), Included(&to)),
                (Unbounded, Excluded(&to)),
                (Excluded(&from), Unbounded),
            ];
            for (first, last) in bounds.into_iter().filter(|_| from < to) {
                let expected = model.range::<Bytes, _>((first, last));
                assert!(pairs.range(first, last).eq(expected), "{first:?}, {last:?}");
            }
        }
        let (low, high) = (numbered_key(0), numbered_key(1_999));
        assert_eq!(pairs.range(Included(&high), Excluded(&low)).count(), 0);
    }

    #[test]
    fn split_key_matches_linear_scan() {
        let (pairs, model) = random_pairs_and_model();
        let all = pairs.sums().bytes;
        for bytes in (0..all + 500).step_by(97) {
            let mut sum = 0;
            let expected = model.iter().enumerate().find(|(nth, (key, value))| {
                sum += (key.len() + value.len()) as u64;
                *nth > 0 && sum > bytes
            });
            let expected = expected.map(|(_, (key, _))| key);
            assert_eq!(pairs.find_split_key(bytes), expected, "{bytes}");
        }
    }

    #[test]
    fn clone_is_unaffected_by_later_writes() {
        let (mut pairs, model) = random_pairs_and_model();
        let copy = pairs.clone();
        for n in 0..2_000 {
            pairs.insert(numbered_key(n), Bytes::new(), n);
        }
        assert_matches_model(&copy, &model);
    }

    #[test]
    fn keys_by_rank_and_in_reverse_match_model() {
        let (pairs, model) = random_pairs_and_model();
        for (nth, key) in (0..).zip(model.keys()).step_by(37) {
            assert_eq!(pairs.nth_key(nth), Some(key));
            let before = model.range::<Bytes, _>(..key).rev().map(|(key, _)| key);
            assert!(pairs.keys_before(key).eq(before));
        }
        assert_eq!(pairs.nth_key(model.len() as u64), None);
    }
}
