//! The Raft log. All entries after the last compacted one are kept in memory.
//!
//! ```text
//!  truncated  first ......... applied .... applying .... commit ....  last
//!                             persisted is anywhere in [applied, last]
//! ```

use std::collections::VecDeque;
use std::ops::Range;
use std::sync::Arc;

use bytes::Bytes;
use serde::{Serialize, Serializer, ser::SerializeSeq};
use types::codec;
use types::raft::{Entries, Entry, EntryKind, LogIndex, LogPosition, Term};

/// Returns the hash of the log prefix that ends with `entry`. It combines all fields of `entry`
/// with `before`, the prefix hash of the previous entry. Two logs with the same prefix hash at an
/// index are identical up to that index.
#[must_use]
pub fn extend_prefix_hash(before: u64, entry: &Entry) -> u64 {
    let mut head = [0; 17];
    head[..8].copy_from_slice(&entry.term.get().to_le_bytes());
    head[8..16].copy_from_slice(&entry.index.get().to_le_bytes());
    head[16] = match entry.kind {
        EntryKind::Normal => 0,
        EntryKind::NoOp => 1,
        EntryKind::ConfChange => 2,
    };
    codec::chain(codec::chain(before, &head), &entry.data)
}

/// A batch with at least this many entries is not merged with others.
const LARGE_BATCH_LEN: usize = 1_024;

/// Consecutive entries that share one allocation; never empty.
#[derive(Debug, Clone)]
struct Batch {
    /// The index of the first entry, cached so that searches do not have to load the entries.
    first: LogIndex,
    entries: Entries,
    /// For a merged batch, the first index of each original batch.
    merged: Option<Arc<[LogIndex]>>,
}

impl Batch {
    const fn new(first: LogIndex, entries: Entries) -> Self {
        Self { first, entries, merged: None }
    }

    fn last(&self) -> LogIndex {
        self.first.plus(self.entries.len() as u64 - 1)
    }

    /// The first index of each original batch, or just `first` if this batch was not merged.
    fn original_first_indexes(&self) -> impl Iterator<Item = LogIndex> {
        let inside = self.first.next()..=self.last();
        let merged = self.merged.iter().flat_map(|starts| starts.iter().copied());
        std::iter::once(self.first).chain(merged.filter(move |start| inside.contains(start)))
    }

    /// The offset of `index` in this batch. `index` may be past the end, but not before `first`.
    fn offset(&self, index: LogIndex) -> usize {
        offset(self.first, index)
    }
}

/// A peer's log. Indexes are contiguous from `truncated + 1`, and terms never decrease.
///
/// Entries are stored in batches: one for each received append, and one for the proposals between
/// two Readys. Messages and Readys share these batches instead of copying the entries.
#[derive(Debug, Clone, Serialize)]
pub struct Log {
    truncated: LogPosition,
    #[serde(serialize_with = "serialize_unmerged")]
    batches: VecDeque<Batch>,
    /// The leader's newest entries, which are not in a batch yet.
    tail: Vec<Entry>,
    last: LogPosition,
    /// The position of the first entry of each term. The oldest position may refer to an entry that
    /// is already compacted.
    terms: VecDeque<LogPosition>,
    /// The index of the last persisted entry.
    persisted: LogIndex,
    /// The index of the last entry passed to the host for writing.
    writing: LogIndex,
    #[serde(skip)]
    truncated_hash: u64,
    /// The prefix hash of each entry. Empty if tracing is disabled.
    #[serde(skip)]
    hashes: VecDeque<u64>,
    #[serde(skip)]
    is_tracing: bool,
}

impl Log {
    /// Creates a log whose `entries` are already on disk. `truncated_hash` is the prefix hash up to
    /// `truncated`. Prefix hashes are computed only if `is_tracing` is set.
    ///
    /// # Panics
    ///
    /// Panics if `entries` do not follow `truncated` without a gap, or if their terms decrease.
    #[must_use]
    pub fn new(
        truncated: LogPosition,
        truncated_hash: u64,
        entries: Vec<Entry>,
        is_tracing: bool,
    ) -> Self {
        let mut log = Self {
            truncated,
            batches: VecDeque::new(),
            tail: Vec::new(),
            last: truncated,
            terms: VecDeque::new(),
            persisted: truncated.index,
            writing: truncated.index,
            truncated_hash,
            hashes: VecDeque::new(),
            is_tracing,
        };
        log.push_batch(entries.into());
        log.persisted = log.last_index();
        log.writing = log.last_index();
        log
    }

    /// The last compacted entry.
    #[must_use]
    pub fn truncated(&self) -> LogPosition {
        self.truncated
    }

    /// The index after the last compacted entry. If the log is empty, this entry does not exist
    /// yet.
    #[must_use]
    pub fn first_index(&self) -> LogIndex {
        self.truncated.index.next()
    }

    /// The index of the last entry, or of `truncated` if the log is empty.
    #[must_use]
    pub fn last_index(&self) -> LogIndex {
        self.last.index
    }

    /// The position of the last entry, or `truncated` if the log is empty.
    #[must_use]
    pub fn last(&self) -> LogPosition {
        self.last
    }

    /// The index of the last persisted entry.
    #[must_use]
    pub fn persisted(&self) -> LogIndex {
        self.persisted
    }

    /// The term at `index`, or `None` if `index` is before `truncated` or past the last entry.
    #[must_use]
    pub fn term(&self, index: LogIndex) -> Option<Term> {
        if index >= self.last.index {
            return (index == self.last.index).then_some(self.last.term);
        }
        if index <= self.truncated.index {
            return (index == self.truncated.index).then_some(self.truncated.term);
        }
        self.terms
            .iter()
            .rfind(|term_start| term_start.index <= index)
            .map(|term_start| term_start.term)
    }

    /// The entry at `index`, or `None` if it is compacted or past the end of the log.
    #[must_use]
    pub fn entry(&self, index: LogIndex) -> Option<&Entry> {
        self.entries(index, index).next()
    }

    /// Iterates over the entries in `[from, to]`, clamped to the bounds of the log.
    pub fn entries(&self, from: LogIndex, to: LogIndex) -> impl Iterator<Item = &Entry> {
        let from = from.max(self.first_index());
        self.batches
            .range(self.batch_position(from)..)
            .flat_map(move |batch| starting_at(&batch.entries, from))
            .chain(starting_at(&self.tail, from))
            .take_while(move |entry| entry.index <= to)
    }

    /// Returns the first entries of `[from, to]` that fit in one message or Ready, and their size
    /// in bytes. The result is limited to `count` entries and `bytes` bytes, but always has at
    /// least one entry. The range must be within the log. No entries are copied if a single batch
    /// holds the range.
    pub(crate) fn slice_within_limits(
        &self,
        from: LogIndex,
        to: LogIndex,
        count: usize,
        bytes: usize,
    ) -> (Entries, usize) {
        assert!(
            from <= to && to <= self.last.index,
            "entries [{from}, {to}] are not in a log that ends at {}",
            self.last
        );
        let mut limit = SizeLimit::new(count, bytes);
        if let Some((batch, range)) = self.batch_containing(from, to) {
            let start = range.start;
            let taken = limit.add_fitting_prefix(&batch.entries[range]);
            return (batch.entries.slice(start..start + taken), limit.bytes);
        }
        let entries = self.entries(from, to).take_while(|entry| limit.try_add(entry));
        (entries.cloned().collect(), limit.bytes)
    }

    /// Returns the batch that holds all of `[from, to]` and the range within it, or `None` if no
    /// single batch does.
    fn batch_containing(&self, from: LogIndex, to: LogIndex) -> Option<(&Batch, Range<usize>)> {
        let newest = self.batches.back()?;
        let batch = if newest.first <= from {
            newest
        } else {
            self.batches.get(self.batch_position(from))?
        };
        let range = batch.offset(from)..batch.offset(to) + 1;
        (range.end <= batch.entries.len()).then_some((batch, range))
    }

    /// The position in `batches` of the first batch that ends at or after `index`.
    fn batch_position(&self, index: LogIndex) -> usize {
        self.batches.partition_point(|batch| batch.last() < index)
    }

    /// The prefix hash up to `index`, or `None` if `index` is outside the log or tracing is
    /// disabled.
    #[must_use]
    pub fn prefix_hash(&self, index: LogIndex) -> Option<u64> {
        if !self.is_tracing || index < self.truncated.index {
            None
        } else if index == self.truncated.index {
            Some(self.truncated_hash)
        } else {
            let at = offset(self.first_index(), index);
            self.hashes.get(at).copied()
        }
    }

    /// The prefix hash of the whole log. Meaningless if tracing is disabled.
    pub(crate) fn last_prefix_hash(&self) -> u64 {
        self.hashes.back().copied().unwrap_or(self.truncated_hash)
    }

    /// Returns the last entry at or before `index` whose term is at most `term`, or `truncated` if
    /// there is none. This lets the leader skip a whole term per rejected append (paper, end of
    /// section 5.3).
    #[must_use]
    pub fn find_conflict_by_term(&self, index: LogIndex, term: Term) -> LogPosition {
        let mut end = index.min(self.last.index);
        if end <= self.truncated.index {
            return self.truncated;
        }
        for term_start in self.terms.iter().rev() {
            if term_start.index <= end {
                if term_start.term <= term {
                    let term = term_start.term;
                    return LogPosition { index: end, term };
                }
                end = term_start.index.prev();
                if end <= self.truncated.index {
                    break;
                }
            }
        }
        self.truncated
    }

    /// The first index at which the log and `entries` have different terms.
    #[must_use]
    pub fn first_conflict(&self, entries: &[Entry]) -> Option<LogIndex> {
        entries
            .iter()
            .take_while(|entry| entry.index <= self.last.index)
            .find(|entry| self.term(entry.index).is_some_and(|own| own != entry.term))
            .map(|entry| entry.index)
    }

    /// Adds received entries as one batch.
    pub(crate) fn push_batch(&mut self, entries: Entries) {
        let Some(first) = entries.first().map(|entry| entry.index) else {
            return;
        };
        self.seal_tail();
        self.record_appended(&entries);
        self.batches.push_back(Batch::new(first, entries));
    }

    /// Appends an entry created by this peer as leader.
    pub(crate) fn push_leader_entry(
        &mut self,
        term: Term,
        kind: EntryKind,
        data: Bytes,
    ) -> LogPosition {
        let entry = Entry { term, index: self.last_index().next(), kind, data };
        self.record_appended(std::slice::from_ref(&entry));
        self.tail.push(entry);
        self.last
    }

    /// Moves the entries in `tail` into a new batch.
    pub(crate) fn seal_tail(&mut self) {
        if let Some(first) = self.tail.first().map(|entry| entry.index) {
            let entries = self.tail.drain(..).collect();
            self.batches.push_back(Batch::new(first, entries));
        }
    }

    /// Merges small batches so that clones of the log use less memory. Does not affect behavior.
    pub(crate) fn merge_batches(&mut self) {
        let large = self.batches.iter().rposition(|batch| batch.entries.len() >= LARGE_BATCH_LEN);
        let from = large.map_or(0, |large| large + 1);
        if self.batches.len() < from + 2 {
            return;
        }
        let batch = Batch {
            first: self.batches[from].first,
            entries: self
                .batches
                .range(from..)
                .flat_map(|batch| &*batch.entries)
                .cloned()
                .collect(),
            merged: Some(
                self.batches.range(from..).flat_map(Batch::original_first_indexes).collect(),
            ),
        };
        self.batches.truncate(from);
        self.batches.push_back(batch);
        self.assert_consistent();
    }

    /// Only for [`crate::RawNode::canonical_hash`].
    pub(crate) fn clear_batching(&mut self) {
        self.tail = self.entries(self.first_index(), self.last.index).cloned().collect();
        self.batches.clear();
    }

    /// Records the terms and hashes of newly appended entries, and the new end of the log.
    fn record_appended(&mut self, entries: &[Entry]) {
        for entry in entries {
            assert!(
                entry.index == self.last.index.next() && entry.term >= self.last.term,
                "entry {} of {} cannot follow {}",
                entry.index,
                entry.term,
                self.last
            );
            if self.terms.is_empty() || entry.term != self.last.term {
                self.terms.push_back(entry.position());
            }
            self.last = entry.position();
        }
        if self.is_tracing {
            let mut hash = self.last_prefix_hash();
            for entry in entries {
                hash = extend_prefix_hash(hash, entry);
                self.hashes.push_back(hash);
            }
        }
    }

    /// Deletes all entries at or after `from`.
    pub(crate) fn truncate_from(&mut self, from: LogIndex) {
        if from < self.first_index() || from > self.last.index {
            return;
        }
        self.tail.retain(|entry| entry.index < from);
        while self.batches.pop_back_if(|batch| batch.first >= from).is_some() {}
        if let Some(batch) = self.batches.back_mut() {
            let end = batch.offset(from).min(batch.entries.len());
            batch.entries = batch.entries.slice(0..end);
        }
        let kept = offset(self.first_index(), from);
        self.hashes.truncate(kept);
        let term = self.term(from.prev());
        self.last = LogPosition { index: from.prev(), term: term.unwrap_or(self.truncated.term) };
        while self.terms.pop_back_if(|term_start| term_start.index >= from).is_some() {}
        self.persisted = self.persisted.min(from.prev());
        self.writing = self.writing.min(from.prev());
        self.assert_consistent();
    }

    pub(crate) fn compact(&mut self, to: LogIndex) {
        if to <= self.truncated.index {
            return;
        }
        let Some(term) = self.term(to) else {
            return;
        };
        self.truncated_hash = self.prefix_hash(to).unwrap_or_default();
        if self.is_tracing {
            self.hashes.drain(..=offset(self.first_index(), to));
        }
        self.seal_tail();
        while self.batches.pop_front_if(|batch| batch.last() <= to).is_some() {}
        if let Some(batch) = self.batches.front_mut().filter(|batch| batch.first <= to) {
            let start = batch.offset(to.next());
            batch.entries = batch.entries.slice(start..batch.entries.len());
            batch.first = to.next();
        }
        while self.terms.get(1).is_some_and(|term_start| term_start.index <= to.next()) {
            self.terms.pop_front();
        }
        self.truncated = LogPosition { index: to, term };
        if self.last.index == to {
            self.terms.clear();
        }
        self.assert_consistent();
    }

    /// Resets the log to a snapshot that ends at `last`. The old log matches the snapshot only up
    /// to `common_index`, so no later index counts as persisted until the snapshot is written.
    pub(crate) fn reset(&mut self, last: LogPosition, prefix_hash: u64, common_index: LogIndex) {
        self.batches.clear();
        self.tail.clear();
        self.hashes.clear();
        self.terms.clear();
        self.truncated = last;
        self.last = last;
        self.truncated_hash = prefix_hash;
        self.persisted = self.persisted.min(common_index);
        self.writing = last.index;
    }

    /// Asserts that the cached bounds, terms and hashes agree with the stored entries. Takes
    /// constant time.
    fn assert_consistent(&self) {
        let Self { truncated, last, writing, .. } = *self;
        assert!(writing <= last.index, "entry {writing} is being written past the end, {last}");
        if self.is_tracing {
            let len = offset(truncated.index, last.index);
            assert_eq!(self.hashes.len(), len, "hashes of the log ({truncated}, {last}]");
        }
        let first_batched = self.batches.front().and_then(|batch| batch.entries.first());
        let Some(first_stored) = first_batched.or(self.tail.first()) else {
            assert_eq!(last, truncated, "an empty log must end at its last compacted entry");
            return;
        };
        assert_eq!(first_stored.index, self.first_index(), "the first entry after {truncated}");
        let last_batched = self.batches.back().and_then(|batch| batch.entries.last());
        let last_stored = self.tail.last().or(last_batched);
        assert_eq!(last_stored.map(Entry::position), Some(last), "the last stored entry");
        let newest_term = self.terms.back().map(|term_start| term_start.term);
        assert_eq!(newest_term, Some(last.term), "the newest term of a log that ends at {last}");
    }

    /// Marks entries up to `to` as persisted. Returns `true` if the persisted index advanced.
    pub(crate) fn mark_persisted(&mut self, to: LogIndex) -> bool {
        let to = to.min(self.last_index());
        let advanced = to > self.persisted;
        self.persisted = self.persisted.max(to);
        advanced
    }

    /// Whether any entries have not yet been passed to the host for writing.
    pub(crate) fn has_unwritten(&self) -> bool {
        self.writing < self.last_index()
    }

    /// Returns the entries that the host must write next, and marks them as being written.
    pub(crate) fn take_unwritten(&mut self) -> Entries {
        if !self.has_unwritten() {
            return Entries::default();
        }
        self.seal_tail();
        let from = self.writing.next();
        self.writing = self.last_index();
        match self.batch_containing(from, self.writing) {
            Some((batch, range)) => batch.entries.slice(range),
            None => self.entries(from, self.writing).cloned().collect(),
        }
    }
}

/// Serializes merged batches as if they were not merged. Merging must not change the hash of a
/// peer's state.
fn serialize_unmerged<S: Serializer>(
    batches: &VecDeque<Batch>,
    serializer: S,
) -> Result<S::Ok, S::Error> {
    let count = batches.iter().map(|batch| batch.original_first_indexes().count()).sum();
    let mut sequence = serializer.serialize_seq(Some(count))?;
    for batch in batches {
        let mut starts = batch.original_first_indexes().peekable();
        while let Some(first) = starts.next() {
            let end = starts.peek().map_or(batch.entries.len(), |next| batch.offset(*next));
            let entries = batch.entries.slice(batch.offset(first)..end);
            sequence.serialize_element(&(first, entries))?;
        }
    }
    sequence.end()
}

/// Limits the number and total size of the entries in a message or Ready.
struct SizeLimit {
    count: usize,
    max_count: usize,
    bytes: usize,
    max_bytes: usize,
}

impl SizeLimit {
    fn new(max_count: usize, max_bytes: usize) -> Self {
        Self { count: 0, max_count, bytes: 0, max_bytes }
    }

    fn try_add(&mut self, entry: &Entry) -> bool {
        let total = self.bytes.saturating_add(entry.data.len());
        let fits = self.count == 0 || (self.count < self.max_count && total <= self.max_bytes);
        if fits {
            self.count += 1;
            self.bytes = total;
        }
        fits
    }

    fn add_fitting_prefix(&mut self, entries: &[Entry]) -> usize {
        entries.iter().take_while(|entry| self.try_add(entry)).count()
    }
}

/// The offset of `index` in a slice of entries that starts at index `first`.
fn offset(first: LogIndex, index: LogIndex) -> usize {
    usize::try_from(index.since(first)).unwrap_or(usize::MAX)
}

/// The part of the consecutive `entries` that is at or after `from`.
fn starting_at(entries: &[Entry], from: LogIndex) -> &[Entry] {
    let skipped = entries.first().map_or(0, |first| offset(first.index, from.max(first.index)));
    entries.get(skipped..).unwrap_or_default()
}

#[cfg(test)]
mod tests;
