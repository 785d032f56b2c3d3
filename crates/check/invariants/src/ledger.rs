//! A record of every entry seen in any log of the group, and of which entries are committed. Each
//! peer's log is checked against it.

use std::collections::BTreeMap;

use types::{
    raft::{EntryKind, LogIndex, LogPosition, Term},
    sorted::SortedMap,
};

/// Maximum number of terms for which the highest committed position is kept.
const MAX_TRACKED_TERMS: usize = 4_096;

/// The recorded properties of a log entry, which is identified by its index and term.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
struct KnownEntry {
    term: Term,
    /// `None` if only this entry's position is known.
    summary: Option<EntrySummary>,
    /// The hash of the log up to this entry, or zero if no peer has reported it.
    prefix_hash: u64,
}

/// What all logs must agree on for an entry with a given index and term.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) struct EntrySummary {
    pub(crate) previous_term: Term,
    pub(crate) kind: EntryKind,
}

/// The entries and commit status recorded for one log index.
#[derive(Debug, Clone, Default)]
struct Slot {
    /// The entries that were seen at this index, one for each term. Usually there is only one.
    known: Vec<KnownEntry>,
    /// The term of the entry committed at this index, or `None` if no commit has been observed.
    committed: Option<Term>,
}

/// A record of every entry seen in any peer's log, and of which entries are committed.
#[derive(Debug, Clone, Default)]
pub(crate) struct Ledger {
    slots: BTreeMap<LogIndex, Slot>,
    /// Entries below this index have been discarded.
    floor: LogIndex,
    /// The highest index that was committed by any peer.
    commit: LogIndex,
    /// For each term, the highest position that a leader of this term committed.
    by_term: SortedMap<Term, LogPosition>,
}

impl Ledger {
    /// The highest index that was committed by any peer.
    pub(crate) fn commit_index(&self) -> LogIndex {
        self.commit
    }

    /// Returns the term of the entry committed at `index`, or `None` if unknown or discarded.
    pub(crate) fn committed_term(&self, index: LogIndex) -> Option<Term> {
        self.slots.get(&index)?.committed
    }

    /// The highest position that was committed by a leader of a term before `term`.
    pub(crate) fn last_commit_before(&self, term: Term) -> Option<LogPosition> {
        let (_, position) = self.by_term.range(..term).next_back()?;
        Some(*position)
    }

    /// Returns the hash of the log up to `position`, or zero if no peer has reported it.
    pub(crate) fn prefix_hash(&self, position: LogPosition) -> u64 {
        self.slots
            .get(&position.index)
            .and_then(|slot| slot.known.iter().find(|known| known.term == position.term))
            .map_or(0, |known| known.prefix_hash)
    }

    pub(crate) fn is_discarded(&self, index: LogIndex) -> bool {
        index < self.floor
    }

    /// Records an entry and returns whether it is new. `before` is the term of the preceding entry.
    /// If a different entry was already recorded with the same index and term, returns that entry's
    /// summary as the error.
    pub(crate) fn record_entry(
        &mut self,
        position: LogPosition,
        before: Term,
        kind: EntryKind,
    ) -> Result<bool, EntrySummary> {
        let Some(known) = self.entry_mut(position) else {
            return Ok(false);
        };
        let summary = EntrySummary { previous_term: before, kind };
        match known.summary {
            Some(recorded) if recorded == summary => Ok(false),
            Some(recorded) => Err(recorded),
            None => {
                known.summary = Some(summary);
                Ok(true)
            }
        }
    }

    /// Records the hash of the log up to an entry. A hash of zero means unknown and is ignored. If
    /// a different hash was recorded earlier, returns that hash as the error.
    pub(crate) fn record_hash(
        &mut self,
        position: LogPosition,
        prefix_hash: u64,
    ) -> Result<(), u64> {
        if prefix_hash == 0 {
            return Ok(());
        }
        match self.entry_mut(position) {
            Some(known) if known.prefix_hash == 0 => {
                known.prefix_hash = prefix_hash;
                Ok(())
            }
            Some(known) if known.prefix_hash != prefix_hash => Err(known.prefix_hash),
            _ => Ok(()),
        }
    }

    /// Marks an entry as committed. If a different entry was committed at this index, returns that
    /// entry's term as the error.
    pub(crate) fn mark_committed(&mut self, position: LogPosition) -> Result<(), Term> {
        if self.is_discarded(position.index) {
            return Ok(());
        }
        let slot = self.slots.entry(position.index).or_default();
        match slot.committed {
            Some(term) if term != position.term => Err(term),
            Some(_) => Ok(()),
            None => {
                slot.committed = Some(position.term);
                self.commit = self.commit.max(position.index);
                Ok(())
            }
        }
    }

    /// Records the highest position that the leader of `term` committed.
    pub(crate) fn record_leader_commit(&mut self, term: Term, position: LogPosition) {
        let highest = self.by_term.entry(term).or_insert(position);
        if position.index > highest.index {
            *highest = position;
        }
        if self.by_term.len() > MAX_TRACKED_TERMS {
            self.by_term.pop_first();
        }
    }

    /// Discards all entries below `floor`. A peer that is far behind may still have them, in which
    /// case they are not checked.
    pub(crate) fn discard_below(&mut self, floor: LogIndex) {
        while let Some(entry) = self.slots.first_entry() {
            if *entry.key() >= floor {
                break;
            }
            entry.remove();
        }
        self.floor = self.floor.max(floor);
    }

    fn entry_mut(&mut self, position: LogPosition) -> Option<&mut KnownEntry> {
        if self.is_discarded(position.index) {
            return None;
        }
        let known = &mut self.slots.entry(position.index).or_default().known;
        let found = known.iter().position(|known| known.term == position.term);
        let at = found.unwrap_or_else(|| {
            known.push(KnownEntry { term: position.term, summary: None, prefix_hash: 0 });
            known.len() - 1
        });
        known.get_mut(at)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn log_position(index: u64, term: u64) -> LogPosition {
        LogPosition { index: LogIndex::new(index), term: Term::new(term) }
    }

    #[test]
    fn entry_recorded_twice_must_be_identical() {
        let mut ledger = Ledger::default();
        let one = Term::new(1);
        assert_eq!(ledger.record_entry(log_position(3, 2), one, EntryKind::Normal), Ok(true));
        assert_eq!(ledger.record_entry(log_position(3, 2), one, EntryKind::Normal), Ok(false));
        assert_eq!(ledger.record_entry(log_position(3, 1), one, EntryKind::NoOp), Ok(true));
        let other = ledger.record_entry(log_position(3, 2), Term::new(2), EntryKind::Normal);
        let known = EntrySummary { previous_term: one, kind: EntryKind::Normal };
        assert_eq!(other, Err(known));
    }

    #[test]
    fn hash_must_match_first_nonzero_hash() {
        let mut ledger = Ledger::default();
        assert_eq!(ledger.record_hash(log_position(3, 2), 0), Ok(()));
        assert_eq!(ledger.record_hash(log_position(3, 2), 7), Ok(()));
        assert_eq!(ledger.record_hash(log_position(3, 2), 8), Err(7));
        assert_eq!(ledger.record_hash(log_position(3, 3), 8), Ok(()));
        assert_eq!(ledger.prefix_hash(log_position(3, 3)), 8);
    }

    #[test]
    fn commits_are_tracked_by_index_and_term() {
        let mut ledger = Ledger::default();
        assert_eq!(ledger.mark_committed(log_position(1, 1)), Ok(()));
        assert_eq!(ledger.mark_committed(log_position(2, 1)), Ok(()));
        assert_eq!(ledger.mark_committed(log_position(2, 3)), Err(Term::new(1)));
        ledger.record_leader_commit(Term::new(2), log_position(2, 1));
        ledger.record_leader_commit(Term::new(4), log_position(9, 4));
        assert_eq!(ledger.commit_index(), LogIndex::new(2));
        assert_eq!(ledger.last_commit_before(Term::new(4)), Some(log_position(2, 1)));
        assert_eq!(ledger.last_commit_before(Term::new(2)), None);
    }

    #[test]
    fn discarded_entries_are_not_checked() {
        let mut ledger = Ledger::default();
        ledger.record_hash(log_position(1, 1), 5).expect("the first hash is accepted");
        ledger.record_hash(log_position(2, 1), 6).expect("the first hash is accepted");
        ledger.discard_below(LogIndex::new(2));
        assert_eq!(ledger.record_hash(log_position(1, 1), 9), Ok(()));
        assert_eq!(ledger.record_hash(log_position(2, 1), 9), Err(6));
    }
}
