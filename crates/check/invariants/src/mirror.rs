//! A mirror of an observed log that stores entry positions and kinds but no payloads.

use std::collections::VecDeque;

use types::raft::{EntryBrief, EntryKind, LogIndex, LogPosition, Term};

/// The term and kind of each entry in a peer's log, plus the position of the last compacted entry.
#[derive(Debug, Clone, Default)]
pub(crate) struct LogMirror {
    truncated: LogPosition,
    entries: VecDeque<(Term, EntryKind)>,
}

impl LogMirror {
    pub(crate) fn new(truncated: LogPosition) -> Self {
        Self { truncated, entries: VecDeque::new() }
    }

    pub(crate) fn truncated(&self) -> LogPosition {
        self.truncated
    }

    pub(crate) fn last(&self) -> LogPosition {
        match self.entries.back() {
            Some((term, _)) => LogPosition { index: self.last_index(), term: *term },
            None => self.truncated,
        }
    }

    pub(crate) fn last_index(&self) -> LogIndex {
        self.truncated.index.plus(self.entries.len() as u64)
    }

    /// Returns the term at `index`, or `None` outside the range from the truncated index to the
    /// last index.
    pub(crate) fn term(&self, index: LogIndex) -> Option<Term> {
        if index == self.truncated.index {
            return Some(self.truncated.term);
        }
        self.entry_offset(index).and_then(|offset| self.entries.get(offset)).map(|(term, _)| *term)
    }

    /// Like [`Self::term`], but returns the entry's position.
    pub(crate) fn position(&self, index: LogIndex) -> Option<LogPosition> {
        self.term(index).map(|term| LogPosition { index, term })
    }

    /// Whether the log has an entry at `index`, or had one before compaction.
    pub(crate) fn has_index(&self, index: LogIndex) -> bool {
        index <= self.last_index()
    }

    /// Whether the log contains exactly this entry. Compacted entries are assumed to match.
    pub(crate) fn has_entry(&self, position: LogPosition) -> bool {
        position.index < self.truncated.index || self.term(position.index) == Some(position.term)
    }

    /// Adds an entry. Returns `false` if its index is not the next one.
    pub(crate) fn push(&mut self, entry: EntryBrief) -> bool {
        let fits = entry.index == self.last_index().next();
        if fits {
            self.entries.push_back((entry.term, entry.kind));
        }
        fits
    }

    pub(crate) fn truncate_from(&mut self, from: LogIndex) {
        self.entries.truncate(self.entry_offset(from).unwrap_or(0));
    }

    /// Compacts the log up to `to`. If the log does not contain that entry, discards all entries,
    /// as restoring a snapshot does.
    pub(crate) fn compact_to(&mut self, to: LogPosition) {
        if self.term(to.index) == Some(to.term) {
            let count = self.entry_offset(to.index).map_or(0, |offset| offset + 1);
            self.entries.drain(..count);
        } else {
            self.entries.clear();
        }
        self.truncated = to;
    }

    pub(crate) fn entries(&self) -> impl Iterator<Item = EntryBrief> {
        let first = self.truncated.index.next().get();
        (first..).zip(&self.entries).map(|(index, &(term, kind))| EntryBrief {
            index: LogIndex::new(index),
            term,
            kind,
        })
    }

    fn entry_offset(&self, index: LogIndex) -> Option<usize> {
        let distance = index.get().checked_sub(self.truncated.index.get() + 1)?;
        usize::try_from(distance).ok()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn log_position(index: u64, term: u64) -> LogPosition {
        LogPosition { index: LogIndex::new(index), term: Term::new(term) }
    }

    fn log_with_terms(truncated: LogPosition, terms: &[u64]) -> LogMirror {
        let mut log = LogMirror::new(truncated);
        for &term in terms {
            let fits = log.push(EntryBrief {
                index: log.last_index().next(),
                term: Term::new(term),
                kind: EntryKind::Normal,
            });
            assert!(fits);
        }
        log
    }

    #[test]
    fn has_entry_accepts_stored_and_compacted_entries() {
        let log = log_with_terms(log_position(5, 2), &[2, 3]);
        assert_eq!(log.last(), log_position(7, 3));
        assert!(
            log.has_entry(log_position(3, 1))
                && log.has_entry(log_position(5, 2))
                && log.has_entry(log_position(7, 3))
        );
        assert!(
            !log.has_entry(log_position(5, 1))
                && !log.has_entry(log_position(7, 2))
                && !log.has_entry(log_position(8, 3))
        );
        assert!(log.has_index(LogIndex::new(7)) && !log.has_index(LogIndex::new(8)));
    }

    #[test]
    fn push_rejects_gap() {
        let mut log = log_with_terms(log_position(0, 0), &[1]);
        let entry =
            EntryBrief { index: LogIndex::new(3), term: Term::new(1), kind: EntryKind::Normal };
        assert!(!log.push(entry));
        assert_eq!(log.last(), log_position(1, 1));
    }

    #[test]
    fn compact_to_keeps_suffix_only_if_position_matches() {
        let mut kept = log_with_terms(log_position(0, 0), &[1, 1, 2, 2]);
        kept.compact_to(log_position(2, 1));
        assert_eq!((kept.truncated(), kept.last()), (log_position(2, 1), log_position(4, 2)));
        let mut replaced = log_with_terms(log_position(0, 0), &[1, 1, 2, 2]);
        replaced.compact_to(log_position(3, 3));
        assert_eq!(replaced.last(), log_position(3, 3));
    }

    #[test]
    fn truncate_from_removes_suffix() {
        let mut log = log_with_terms(log_position(2, 1), &[1, 2, 2]);
        log.truncate_from(LogIndex::new(4));
        assert_eq!(log.last(), log_position(3, 1));
        log.truncate_from(LogIndex::new(1));
        assert_eq!(log.last(), log_position(2, 1));
        assert_eq!(log.entries().count(), 0);
    }
}
