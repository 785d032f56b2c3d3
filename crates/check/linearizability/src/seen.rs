//! A hash set of the configurations that a search has visited.

use types::codec;

use crate::optional::Set;

/// Computes a 128-bit hash.
pub(crate) fn hash(numbers: [u64; 3]) -> u128 {
    let words = numbers.map(u64::to_le_bytes);
    let bytes = words.as_flattened();
    let high = codec::hash(bytes);
    let low = codec::chain(high, bytes);
    u128::from(high) << 64 | u128::from(low)
}

/// Visited configurations, each with a set of optional calls. The table uses open addressing with a
/// maximum load factor of 3/4. A configuration is identified by 96 bits of its hash, so the
/// collision probability for two million of them is below 1 in 2^54.
#[derive(Debug)]
pub(crate) struct Seen {
    /// The hash table. Each slot holds a configuration's hash in its upper 96 bits and a `Set`
    /// handle in its lower 32 bits.
    slots: Vec<u128>,
    len: usize,
    limit: usize,
}

/// Marks an empty slot. [`fingerprint`] never returns it.
const EMPTY_SLOT: u128 = 0;
const MIN_SLOTS: usize = 64;
const SET_HANDLE_BITS: u32 = 32;
/// Maximum number of sets stored per configuration.
const MAX_SETS_PER_CONFIGURATION: usize = 64;

impl Seen {
    /// Creates a table that holds at most `limit` configurations.
    pub(crate) fn new(limit: usize) -> Self {
        Self { slots: vec![EMPTY_SLOT; MIN_SLOTS], len: 0, limit }
    }

    /// The number of configurations.
    pub(crate) const fn len(&self) -> usize {
        self.len
    }

    pub(crate) const fn limit(&self) -> usize {
        self.limit
    }

    pub(crate) const fn is_full(&self) -> bool {
        self.len >= self.limit
    }

    /// Records that `configuration` was visited with the optional calls in `set`. Does nothing if
    /// the table is full or the configuration already has `MAX_SETS_PER_CONFIGURATION` sets.
    pub(crate) fn insert(&mut self, configuration: u128, set: Set) {
        if self.is_full() || self.optional_sets(configuration).count() >= MAX_SETS_PER_CONFIGURATION
        {
            return;
        }
        self.insert_into_free_slot(fingerprint(configuration) | u128::from(set.0));
        self.len += 1;
        if self.len * 4 > self.slots.len() * 3 {
            let slots = vec![EMPTY_SLOT; self.slots.len() * 2];
            for slot in std::mem::replace(&mut self.slots, slots) {
                if slot != EMPTY_SLOT {
                    self.insert_into_free_slot(slot);
                }
            }
        }
    }

    fn insert_into_free_slot(&mut self, content: u128) {
        let slot = self.probe_sequence(content).find(|&slot| self.slots[slot] == EMPTY_SLOT);
        self.slots[slot.expect("the table always has a free slot")] = content;
    }

    /// Iterates over the sets of optional calls with which `configuration` was visited.
    pub(crate) fn optional_sets(&self, configuration: u128) -> impl Iterator<Item = Set> {
        let bits = fingerprint(configuration);
        self.probe_sequence(bits)
            .map(|slot| self.slots[slot])
            .take_while(|&content| content != EMPTY_SLOT)
            .filter(move |content| content >> SET_HANDLE_BITS == bits >> SET_HANDLE_BITS)
            .map(|content| Set((content & u128::from(u32::MAX)) as u32))
    }

    /// Returns the linear probe sequence for `content`.
    fn probe_sequence(&self, content: u128) -> impl Iterator<Item = usize> + use<> {
        let mask = self.slots.len() - 1;
        let first = (content >> SET_HANDLE_BITS) as usize;
        (0..=mask).map(move |step| first.wrapping_add(step) & mask)
    }
}

/// Returns the upper 96 bits of a configuration's hash, which identify it in the table. The result
/// is never `EMPTY_SLOT`.
fn fingerprint(configuration: u128) -> u128 {
    let bits = configuration >> SET_HANDLE_BITS << SET_HANDLE_BITS;
    if bits == EMPTY_SLOT { 1 << SET_HANDLE_BITS } else { bits }
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeSet;

    use super::*;

    #[test]
    fn both_hash_halves_are_collision_free() {
        let mut halves = BTreeSet::new();
        for kind in 0..4 {
            for number in 0..5_000 {
                let hash = hash([kind, number, 0]);
                assert!(halves.insert(hash >> 64), "{kind} {number}");
                assert!(halves.insert(hash & u128::from(u64::MAX)), "{kind} {number}");
            }
        }
    }

    fn table_with_configurations(limit: usize, configurations: impl Iterator<Item = u128>) -> Seen {
        let mut seen = Seen::new(limit);
        for configuration in configurations {
            seen.insert(configuration, Set(7));
        }
        seen
    }

    #[test]
    fn lookup_works_after_table_grows() {
        let configurations = |from: u128| (from..from + 5_000).map(|number| number << 40);
        let seen = table_with_configurations(10_000, configurations(0));
        let contains = |configuration| seen.optional_sets(configuration).eq([Set(7)]);
        assert!(configurations(0).all(contains));
        assert!(!configurations(5_000).any(contains));
        assert_eq!(seen.len(), 5_000);
    }

    #[test]
    fn full_table_ignores_inserts_and_keeps_entries() {
        let seen = table_with_configurations(3, (1..=5).map(|number| number << 40));
        assert_eq!((seen.len(), seen.slots.len()), (3, MIN_SLOTS));
        let known = (1..=5).filter(|number| seen.optional_sets(number << 40).next().is_some());
        assert!(known.eq(1..=3));
    }
}
