//! Checks a history incrementally, one key at a time.
//!
//! If it is known which write each read observed, linearizability can be checked without a search
//! (Gibbons and Korach, "Testing shared memories", 1997). A write and its reads form a *block* that
//! must be contiguous in the order. Block A must precede block B if an operation of A returned
//! before an operation of B was invoked. The history is linearizable unless two blocks must each
//! precede the other. An append or a compare-and-set extends the block whose value it modified.
//!
//! For example, `put 1`, `put 2` and `get → 1` run one after another. The block of 1 must precede
//! the block of 2 because of the first put, and follow it because of the get, so the get is stale.
//!
//! A *configuration* is one assignment of reads to writes. If written values are unique, a key has
//! one configuration, however many operations are concurrent. A response with several explanations
//! forks the configuration, and the copies merge when the blocks in which they differ are obsolete.
//! A pending write belongs to no block until a response reveals it, so a write that its client
//! abandoned costs only memory.
//!
//! The limits never cause a false violation. A response with too many explanations, such as a
//! failed compare-and-set among hundreds of puts, is accepted but does not constrain later
//! responses, and is not counted as checked.
//!
//! A key's initial value may be unknown, in which case the first read determines it.
//!
//! The reported operation is not always the faulty one: an earlier response may have been wrong.

mod configuration;
mod explain;
mod key;
mod order;

use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};

use self::key::{Key, ResponseCheck};
use super::Action;

/// Maximum total size of the abandoned writes that are tracked, in bytes. If one is dropped, any
/// later response on its key might have observed it, so violations on that key are reported as
/// undecided.
pub(crate) const MAX_ABANDONED_BYTES: usize = 8 << 20;
/// The approximate size of a pending write without its value, in bytes.
pub(crate) const WRITE_OVERHEAD_BYTES: usize = 256;

/// The position of an invocation or a response among the events of its key, starting at 1. Pending
/// operations are identified by the time of their invocation.
type Time = u64;

/// The value of a key, or `None` if the key does not exist.
type Value = Option<Vec<u8>>;

/// An operation whose response cannot be linearized.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Unexplained {
    /// The key that the operation accessed.
    pub key: Vec<u8>,
    /// The operation's ID, as passed to `LiveHistory::invoke`.
    pub operation: u64,
    /// The most recent operations of a linearization of all earlier responses, oldest first.
    pub order: Vec<u64>,
    /// Number of earlier operations omitted from `order`.
    pub earlier: u64,
}

/// The current verdict on a live history.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum LiveVerdict {
    /// All responses so far are linearizable.
    Linearizable,
    /// A response could be neither explained nor ruled out within the checker's limits. All other
    /// responses are linearizable.
    Undecided {
        /// The key of the first such response.
        key: Vec<u8>,
    },
    /// A response cannot be linearized.
    Broken(Unexplained),
}

/// A history that is checked while it is being recorded. Each operation has a unique `id`.
#[derive(Debug, Clone, Serialize, Deserialize)]
pub struct LiveHistory {
    is_fresh: bool,
    keys: BTreeMap<Vec<u8>, Key>,
    /// The key and invocation time of each pending operation.
    pending: BTreeMap<u64, (Vec<u8>, Time)>,
    /// The size in bytes of each pending write whose client has stopped waiting.
    abandoned: BTreeMap<u64, usize>,
    /// The sum of the sizes in `abandoned`.
    abandoned_bytes: usize,
    checked_count: u64,
    verdict: LiveVerdict,
}

impl LiveHistory {
    /// Creates an empty history. If `is_fresh` is true, no key exists initially. Otherwise the
    /// initial values are unknown.
    #[must_use]
    pub const fn new(is_fresh: bool) -> Self {
        Self {
            is_fresh,
            keys: BTreeMap::new(),
            pending: BTreeMap::new(),
            abandoned: BTreeMap::new(),
            abandoned_bytes: 0,
            checked_count: 0,
            verdict: LiveVerdict::Linearizable,
        }
    }

    /// Returns the verdict on the responses seen so far.
    #[must_use]
    pub const fn verdict(&self) -> &LiveVerdict {
        &self.verdict
    }

    /// Returns the number of operations checked so far.
    #[must_use]
    pub const fn checked_count(&self) -> u64 {
        self.checked_count
    }

    /// Records an invocation. Call this when the request is first sent, not on retries.
    pub fn invoke(&mut self, id: u64, key: &[u8], request: Action) {
        if self.has_violation() {
            return;
        }
        let state = self.keys.entry(key.to_vec()).or_insert_with(|| Key::new(self.is_fresh));
        let invoked = state.invoke(id, request);
        self.pending.insert(id, (key.to_vec(), invoked));
    }

    /// Checks the response to operation `id`. `response` is the action with its response fields
    /// set.
    pub fn complete(&mut self, id: u64, response: &Action) {
        self.finish_operation(id, |key, invoked| key.complete(invoked, response));
    }

    /// Checks the `value` returned by a get that is allowed to be stale, and returns a witness if
    /// the value cannot be linearized. The get affects neither the verdict nor later responses: if
    /// it fixed the order of two concurrent writes, a correct read could be reported instead.
    pub fn complete_stale_read(&mut self, id: u64, value: Option<&[u8]>) -> Option<Unexplained> {
        let (key, invoked) = self.pending.remove(&id)?;
        let state = self.keys.get_mut(&key)?;
        self.checked_count += 1;
        let is_stale = state.remove_stale_read(invoked, value.map(<[u8]>::to_vec));
        is_stale.then(|| state.witness(key, id))
    }

    /// Removes an operation that definitely had no effect and never will.
    pub fn cancel(&mut self, id: u64) {
        self.finish_operation(id, Key::cancel);
    }

    /// Records that the client stopped waiting. The operation may take effect at any time, or
    /// never. A late response is still checked if the operation can modify the key.
    pub fn abandon(&mut self, id: u64) {
        let Some((key, invoked)) = self.pending.get(&id) else {
            return;
        };
        let Some(length) = self.keys.get_mut(key).and_then(|key| key.abandon(*invoked)) else {
            self.pending.remove(&id);
            return;
        };
        let bytes = length + WRITE_OVERHEAD_BYTES;
        self.abandoned_bytes += bytes - self.abandoned.insert(id, bytes).unwrap_or(0);
        while self.abandoned_bytes > MAX_ABANDONED_BYTES
            && let Some((oldest, bytes)) = self.abandoned.pop_first()
        {
            self.abandoned_bytes -= bytes;
            if let Some((key, invoked)) = self.pending.remove(&oldest)
                && let Some(key) = self.keys.get_mut(&key)
            {
                key.evict(invoked);
            }
        }
    }

    fn finish_operation(&mut self, id: u64, check: impl FnOnce(&mut Key, Time) -> ResponseCheck) {
        if self.has_violation() {
            return;
        }
        self.abandoned_bytes -= self.abandoned.remove(&id).unwrap_or(0);
        let Some((key, invoked)) = self.pending.remove(&id) else {
            return;
        };
        let Some(state) = self.keys.get_mut(&key) else {
            return;
        };
        let outcome = check(state, invoked);
        self.checked_count += u64::from(outcome != ResponseCheck::Skipped);
        match outcome {
            ResponseCheck::Undecided if self.verdict == LiveVerdict::Linearizable => {
                self.verdict = LiveVerdict::Undecided { key };
            }
            ResponseCheck::Consistent | ResponseCheck::Skipped | ResponseCheck::Undecided => {}
            ResponseCheck::Broken => self.verdict = LiveVerdict::Broken(state.witness(key, id)),
        }
    }

    const fn has_violation(&self) -> bool {
        matches!(self.verdict, LiveVerdict::Broken(_))
    }

    /// Returns the number of blocks and pending operations in memory.
    #[cfg(test)]
    pub(crate) fn size(&self) -> usize {
        self.pending.len() + self.keys.values().map(Key::block_count).sum::<usize>()
    }
}
