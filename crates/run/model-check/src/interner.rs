//! Stores each distinct value once, so that a state of the group is only a few numbers.

use std::ops::Index;

use ahash::AHashMap;

/// Values that are identified by a 64-bit hash, as Stateright identifies states.
pub(crate) struct Interner<T> {
    values: Vec<T>,
    ids_by_hash: AHashMap<u64, u32>,
}

impl<T> Interner<T> {
    pub(crate) fn new() -> Self {
        Self { values: Vec::new(), ids_by_hash: AHashMap::new() }
    }

    /// Returns the ID of the value with this hash. Stores `value` if there is none yet.
    pub(crate) fn intern(&mut self, hash: u64, value: T) -> u32 {
        *self.ids_by_hash.entry(hash).or_insert_with(|| {
            let id = u32::try_from(self.values.len()).expect("memory runs out first");
            self.values.push(value);
            id
        })
    }
}

impl<T> Index<u32> for Interner<T> {
    type Output = T;

    fn index(&self, id: u32) -> &T {
        &self.values[id as usize]
    }
}
