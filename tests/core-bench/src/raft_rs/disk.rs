//! Storage for raft-rs: an in-memory log with synchronous writes and no locking.

use std::collections::VecDeque;

/// A peer's log and hard state.
#[derive(Debug)]
pub(super) struct Disk<E, S> {
    /// The index of the last compacted entry.
    truncated: u64,
    entries: VecDeque<E>,
    /// The hard state.
    pub(super) state: S,
}

impl<E, S: Default> Default for Disk<E, S> {
    fn default() -> Self {
        Self { truncated: 0, entries: VecDeque::new(), state: S::default() }
    }
}

impl<E, S> Disk<E, S> {
    /// Writes `entries` starting at index `first`, replacing any existing entries from there on.
    pub(super) fn write(&mut self, first: u64, entries: impl IntoIterator<Item = E>) {
        let kept = usize::try_from(first - self.truncated - 1).expect("offset should fit in usize");
        self.entries.truncate(kept);
        self.entries.extend(entries);
    }

    /// Returns the index of the last compacted entry.
    pub(super) fn truncated_index(&self) -> u64 {
        self.truncated
    }

    /// Returns the index of the last entry.
    pub(super) fn last_index(&self) -> u64 {
        self.truncated + self.entries.len() as u64
    }

    /// Returns the entries in `[from, to)`, which must all be present.
    pub(super) fn entries(&self, from: u64, to: u64) -> impl ExactSizeIterator<Item = &E> {
        let offset = |index: u64| (index - self.truncated - 1) as usize;
        self.entries.range(offset(from)..offset(to))
    }

    /// Removes all except the last `keep` entries. Returns the last removed one.
    pub(super) fn compact(&mut self, keep: u64) -> Option<E> {
        let excess = self.entries.len().saturating_sub(keep as usize);
        self.truncated += excess as u64;
        self.entries.drain(..excess).next_back()
    }
}
