//! Remembers what was written to each key, to tell a stale value from one that never existed.

use std::collections::{BTreeMap, BTreeSet};

use linearizability::Action;
use serde::{Deserialize, Serialize};
use types::codec;

use super::scan::ScanRange;

/// The maximum number of values over all keys. A key that exceeds it is no longer tracked.
const MAX_VALUES: usize = 4_096;

#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
struct Digest {
    length: usize,
    hash: u64,
    /// Whether the bytes were appended, instead of replacing the value.
    is_suffix: bool,
}

impl Digest {
    fn new(bytes: &[u8], is_suffix: bool) -> Self {
        Self { length: bytes.len(), hash: codec::hash_of(&bytes), is_suffix }
    }

    fn of_write(action: &Action) -> Option<Self> {
        match action {
            Action::Put { value } | Action::CompareAndSet { value, .. } => {
                Some(Self::new(value, false))
            }
            Action::Append { value } => Some(Self::new(value, true)),
            Action::Get { .. } | Action::Delete => None,
        }
    }
}

/// How many operations may have written each value of a key.
type Writes = BTreeMap<Digest, u64>;

/// Every key that an operation has accessed, with its writes, or `None` if they are not all known.
#[derive(Debug, Clone, Serialize, Deserialize)]
pub(super) struct WrittenValues {
    keys: BTreeMap<Vec<u8>, Option<Writes>>,
    /// The number of digests in `keys`.
    size: usize,
    /// Whether no key existed initially.
    is_fresh: bool,
}

impl WrittenValues {
    pub(super) const fn new(is_fresh: bool) -> Self {
        Self { keys: BTreeMap::new(), size: 0, is_fresh }
    }

    /// Adds a key, and returns whether it is new.
    pub(super) fn add_key(&mut self, key: &[u8]) -> bool {
        let is_new = !self.keys.contains_key(key);
        if is_new {
            self.keys.insert(key.to_vec(), self.is_fresh.then(Writes::new));
        }
        is_new
    }

    pub(super) fn keys_in(&self, range: &ScanRange) -> impl Iterator<Item = &Vec<u8>> {
        self.keys.range::<[u8], _>(range.bounds()).map(|(key, _)| key)
    }

    /// Records an operation on a known key when it is invoked.
    pub(super) fn add_write(&mut self, key: &[u8], action: &Action) {
        let Some(entry) = self.keys.get_mut(key) else {
            return;
        };
        let Some(writes) = entry else {
            return;
        };
        let Some(digest) = Digest::of_write(action) else {
            return;
        };
        self.size += usize::from(!writes.contains_key(&digest));
        *writes.entry(digest).or_default() += 1;
        if self.size > MAX_VALUES {
            self.size -= writes.len();
            *entry = None;
        }
    }

    /// Undoes [`WrittenValues::add_write`] for an operation that had no effect.
    pub(super) fn remove_write(&mut self, key: &[u8], action: &Action) {
        if let Some(Some(writes)) = self.keys.get_mut(key)
            && let Some(count) = Digest::of_write(action).and_then(|digest| writes.get_mut(&digest))
        {
            *count = count.saturating_sub(1);
        }
    }

    /// Whether `key` may ever have had `value`: a written value, or none, followed by any appended
    /// ones. The order of the writes is not considered.
    pub(super) fn may_have_held(&self, key: &[u8], value: &[u8]) -> bool {
        let Some(Some(writes)) = self.keys.get(key) else {
            return true;
        };
        let is_written = |bytes: &[u8], is_suffix| {
            writes.get(&Digest::new(bytes, is_suffix)).is_some_and(|count| *count > 0)
        };
        let lengths: BTreeSet<usize> = writes.keys().map(|digest| digest.length).collect();
        // The offsets in `value` at which a write may have ended.
        let mut offsets = BTreeSet::from([0]);
        while let Some(start) = offsets.pop_first() {
            for length in lengths.range(..=value.len() - start) {
                let end = start + length;
                let part = &value[start..end];
                let is_initial_value = start == 0 && is_written(part, false);
                if !is_initial_value && !is_written(part, true) {
                    continue;
                }
                if end == value.len() {
                    return true;
                }
                if end > start {
                    offsets.insert(end);
                }
            }
        }
        false
    }
}
