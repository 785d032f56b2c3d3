//! Memoizes visited configurations, each consisting of the placed calls and the key's value.

use crate::optional::Set;
use crate::search::Search;
use crate::search::moves::View;
use crate::seen::hash;
use crate::value::KeyState;

const HASH_TAG_CALL: u64 = 1;
const HASH_TAG_ABSENT: u64 = 2;
const HASH_TAG_PREFIX: u64 = 3;
const HASH_TAG_OTHER: u64 = 4;
/// A constant added to a configuration's hash when `ValueSegment::awaited` is set, that is, when a
/// later call must still read the current value.
const AWAITED_SALT: u128 = 0x9e37_79b9_7f4a_7c15_f39c_c060_5ced_c835;

/// Returns a pseudo-random hash for a call. A set of calls is hashed by summing the hashes of its
/// members.
pub(super) fn call_hash(call: usize) -> u128 {
    hash([HASH_TAG_CALL, call as u64, 0])
}

impl Search<'_> {
    /// Marks the current configuration as visited and returns whether it is new. It is not new if
    /// it was visited with a subset of the currently placed optional calls, because every move
    /// possible now was also possible then.
    pub(super) fn mark_visited(&mut self) -> bool {
        let configuration = self.configuration_hash();
        if self.was_visited(configuration, None) {
            return false;
        }
        if !self.seen.is_full() {
            self.seen.insert(configuration, self.optional.save());
        }
        true
    }

    /// Whether the current configuration was already visited with a proper subset of `set`. `set`
    /// must hold the optional calls that are currently placed.
    pub(super) fn is_subsumed(&self, set: Set) -> bool {
        self.was_visited(self.configuration_hash(), Some(set))
    }

    /// Whether `configuration` was visited with a subset of the currently placed optional calls. A
    /// visit with the set `except` is ignored.
    fn was_visited(&self, configuration: u128, except: Option<Set>) -> bool {
        let is_in_use = |call: usize| {
            self.count_step();
            self.placed[call].is_some()
        };
        self.seen.optional_sets(configuration).any(|set| {
            self.count_step();
            Some(set) != except && self.optional.is_subset(set, is_in_use)
        })
    }

    /// Hashes the set of placed required calls together with the key's visible state.
    fn configuration_hash(&self) -> u128 {
        let View::Visible(segment) = self.view else {
            return self.sum;
        };
        let state = match segment.state {
            KeyState::Absent => [HASH_TAG_ABSENT, 0, 0],
            KeyState::Prefix { first, length, .. } => {
                [HASH_TAG_PREFIX, first as u64, length as u64]
            }
            KeyState::Other => [HASH_TAG_OTHER, 0, 0],
        };
        let awaited = if segment.awaited { AWAITED_SALT } else { 0 };
        self.sum
            .wrapping_add(hash(state))
            .wrapping_add(awaited)
            .wrapping_add(segment.covered.wrapping_mul(AWAITED_SALT))
    }
}
