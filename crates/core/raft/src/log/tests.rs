use proptest::prelude::*;

use super::*;

fn entry(index: u64, term: u64) -> Entry {
    Entry {
        term: Term::new(term),
        index: LogIndex::new(index),
        kind: EntryKind::Normal,
        data: Bytes::from(vec![7; 3]),
    }
}

/// Creates a log truncated at index 5, term 2, followed by entries with the given terms.
fn log_with_terms(terms: &[u64]) -> Log {
    let truncated = LogPosition { index: LogIndex::new(5), term: Term::new(2) };
    let entries = (6..).zip(terms).map(|(at, &term)| entry(at, term)).collect();
    Log::new(truncated, 77, entries, true)
}

/// Appends a batch with a single entry.
fn push_entry(log: &mut Log, entry: Entry) {
    log.push_batch(vec![entry].into());
}

fn log_index(index: u64) -> LogIndex {
    LogIndex::new(index)
}

#[test]
fn term_lookup_covers_truncated_through_last_index() {
    let log = log_with_terms(&[2, 3]);
    let terms: Vec<Option<u64>> = (4..=8).map(|i| log.term(log_index(i)).map(Term::get)).collect();
    assert_eq!(terms, [None, Some(2), Some(2), Some(3), None]);
    assert_eq!(log.term(log_index(types::id::MAX_SAFE)), None);
}

#[test]
fn ranges_are_clamped_to_log_bounds() {
    let log = log_with_terms(&[2, 3, 3]);
    let indexes = |from, to| -> Vec<u64> {
        log.entries(log_index(from), log_index(to)).map(|e| e.index.get()).collect()
    };
    assert_eq!(indexes(0, 100), [6, 7, 8]);
    assert_eq!(indexes(7, 7), [7]);
    for (from, to) in [(8, 7), (9, 20), (0, 5), (0, 0)] {
        assert!(indexes(from, to).is_empty(), "[{from}, {to}]");
    }
}

#[test]
fn truncation_removes_prefix_hashes() {
    let mut log = log_with_terms(&[2, 3]);
    let before = log.prefix_hash(log_index(6));
    log.truncate_from(log_index(7));
    assert_eq!((log.prefix_hash(log_index(6)), log.prefix_hash(log_index(7))), (before, None));
    push_entry(&mut log, entry(7, 4));
    let other = log.prefix_hash(log_index(7));
    log.truncate_from(log_index(7));
    push_entry(&mut log, entry(7, 3));
    assert_ne!(log.prefix_hash(log_index(7)), other);
    assert_eq!(log.prefix_hash(log_index(5)), Some(77));
}

#[test]
fn prefix_hash_is_none_outside_the_log() {
    let log = log_with_terms(&[2, 3]);
    for index in [4, 8] {
        assert_eq!(log.prefix_hash(log_index(index)), None, "index {index}");
    }
}

#[test]
fn out_of_range_truncation_and_compaction_are_ignored() {
    let state = |log: &Log| (codec::hash_of(log), log.prefix_hash(log_index(7)));
    let mut log = log_with_terms(&[2, 3]);
    let before = state(&log);
    for index in [4, 5, 8, 9] {
        log.truncate_from(log_index(index));
        assert_eq!(state(&log), before, "truncated from {index}");
        log.compact(log_index(index));
        assert_eq!(state(&log), before, "compacted to {index}");
    }
}

#[test]
fn prefix_hash_covers_every_entry_field() {
    let base = entry(1, 1);
    let others = [
        entry(2, 1),
        entry(1, 2),
        Entry { kind: EntryKind::NoOp, ..base.clone() },
        Entry { data: Bytes::from_static(b"x"), ..base.clone() },
    ];
    let hash = extend_prefix_hash(0, &base);
    assert!(others.iter().all(|other| extend_prefix_hash(0, other) != hash));
    assert_ne!(extend_prefix_hash(1, &base), hash);
}

#[test]
fn take_unwritten_returns_each_entry_once() {
    let mut log = log_with_terms(&[2]);
    assert!(!log.has_unwritten());
    push_entry(&mut log, entry(7, 3));
    assert_eq!(log.take_unwritten(), [entry(7, 3)]);
    assert!(log.take_unwritten().is_empty());
    log.truncate_from(log_index(6));
    push_entry(&mut log, entry(6, 4));
    assert_eq!(log.take_unwritten(), [entry(6, 4)]);
}

#[test]
fn persisted_index_is_clamped_to_last_index() {
    let mut log = log_with_terms(&[2]);
    push_entry(&mut log, entry(7, 3));
    assert!(log.mark_persisted(log_index(99)));
    assert_eq!(log.persisted(), log_index(7));
    assert!(!log.mark_persisted(log_index(6)));
    assert_eq!(log.persisted(), log_index(7));
}

#[test]
#[should_panic(expected = "cannot follow")]
fn appending_with_a_gap_panics() {
    push_entry(&mut log_with_terms(&[2]), entry(8, 2));
}

#[test]
fn state_hash_covers_entry_payloads() {
    let mut other = entry(6, 2);
    other.data = Bytes::from_static(b"x");
    let hashes = [entry(6, 2), other].map(|entry| {
        let mut log = log_with_terms(&[]);
        push_entry(&mut log, entry);
        codec::hash_of(&log)
    });
    assert_ne!(hashes[0], hashes[1]);
}

#[test]
fn compaction_drops_earlier_batches_and_terms() {
    let entries = [entry(7, 2), entry(8, 3), entry(9, 4)];
    // Compact to the end of a batch, to the middle of a batch, and to the end of the log.
    for (at, last) in entries.iter().enumerate() {
        let mut log = log_with_terms(&[2, 2]);
        log.push_batch(entries[1..].to_vec().into());
        log.take_unwritten();
        log.mark_persisted(log_index(9));
        log.compact(last.index);
        let rest = entries[at + 1..].to_vec();
        let expected = Log::new(last.position(), 0, rest, true);
        assert_eq!(codec::hash_of(&log), codec::hash_of(&expected), "{log:?}");
    }
}

#[test]
fn merging_batches_preserves_state_hash() {
    let mut log = log_with_terms(&[]);
    for index in 6..=5_000 {
        push_entry(&mut log, entry(index, 2));
        if index % 100 == 0 {
            let before = codec::hash_of(&log);
            log.merge_batches();
            assert_eq!(codec::hash_of(&log), before);
        }
    }
    assert_eq!(log.batches.len(), 5);
}

/// An operation that the property test applies to both the log and the model.
#[derive(Debug, Clone)]
enum Change {
    Push(u64),
    /// Appends a batch. Each number is how much an entry's term exceeds the previous entry's.
    Batch(Vec<u64>),
    Truncate(u64),
    Compact(u64),
    Take,
    Merge,
    Persist(u64),
}

fn any_change() -> impl Strategy<Value = Change> {
    prop_oneof![
        4 => (0_u64..2).prop_map(Change::Push),
        4 => prop::collection::vec(0_u64..2, 0..5).prop_map(Change::Batch),
        2 => (6_u64..20).prop_map(Change::Truncate),
        1 => (0_u64..20).prop_map(Change::Compact),
        1 => Just(Change::Take),
        1 => Just(Change::Merge),
        1 => (0_u64..20).prop_map(Change::Persist),
    ]
}

/// A reference model of the log: the terms of all entries from index 6, and how many entries are
/// persisted and compacted.
#[derive(Debug, Default)]
struct Model {
    terms: Vec<u64>,
    durable: usize,
    compacted: usize,
}

impl Model {
    fn last_term(&self) -> u64 {
        self.terms.last().copied().unwrap_or(2)
    }

    /// Applies the operation to both the model and the log.
    fn apply(&mut self, change: Change, log: &mut Log) {
        let offset = |index: u64| usize::try_from(index.saturating_sub(5)).expect("out of range");
        match change {
            Change::Push(step) => {
                self.terms.push(self.last_term() + step);
                log.push_leader_entry(Term::new(self.last_term()), EntryKind::Normal, Bytes::new());
            }
            Change::Batch(steps) => {
                let mut batch = Vec::new();
                for step in steps {
                    self.terms.push(self.last_term() + step);
                    batch.push(entry(5 + self.terms.len() as u64, self.last_term()));
                }
                log.push_batch(batch.into());
            }
            Change::Compact(to) => {
                // A peer compacts only entries that are on disk.
                log.take_unwritten();
                if offset(to) <= self.durable {
                    self.compacted = self.compacted.max(offset(to));
                    log.compact(log_index(to.max(5)));
                }
            }
            Change::Truncate(from) if from < 6 + self.compacted as u64 => {}
            Change::Truncate(from) => {
                self.terms.truncate(offset(from - 1));
                self.durable = self.durable.min(self.terms.len());
                log.truncate_from(log_index(from));
            }
            Change::Take => {
                log.take_unwritten();
            }
            Change::Merge => log.merge_batches(),
            Change::Persist(to) => {
                self.durable = self.durable.max(offset(to).min(self.terms.len()));
                log.mark_persisted(log_index(to.max(5)));
            }
        }
    }
}

proptest! {
    #![proptest_config(ProptestConfig::with_cases(1_000))]

    #[test]
    fn log_matches_reference_model(
        changes in prop::collection::vec(any_change(), 0..40),
        probe in 0_u64..25,
        term in 0_u64..10,
        limits in (0_u64..25, 0_u64..25, 1_usize..6),
    ) {
        let mut log = log_with_terms(&[]);
        let mut list = Model::default();
        let (mut unmerged, mut unmerged_model) = (log.clone(), Model::default());
        for change in changes {
            if !matches!(change, Change::Merge) {
                unmerged_model.apply(change.clone(), &mut unmerged);
            }
            list.apply(change, &mut log);
        }
        prop_assert_eq!(codec::hash_of(&log), codec::hash_of(&unmerged));
        let Model { terms, durable, compacted } = list;
        let all = (6..).zip(terms.iter().copied());
        let model: Vec<(u64, u64)> = all.skip(compacted).collect();
        let truncated_term = compacted.checked_sub(1).map_or(2, |last| terms[last]);
        let truncated = (5 + compacted as u64, truncated_term);
        prop_assert_eq!(log.truncated().term.get(), truncated.1);
        let known: Vec<_> = (0..25).map(|i| log.term(log_index(i)).map(Term::get)).collect();
        let expected: Vec<_> = (0..25)
            .map(|i| model.iter().chain([&truncated]).find(|(at, _)| *at == i).map(|(_, t)| *t))
            .collect();
        prop_assert_eq!(known, expected);
        let stored: Vec<(u64, u64)> = log
            .entries(log_index(0), log_index(100))
            .map(|e| (e.index.get(), e.term.get()))
            .collect();
        prop_assert_eq!(&stored, &model);
        prop_assert_eq!(log.last_index(), log_index(5 + terms.len() as u64));
        prop_assert_eq!(log.persisted(), log_index(5 + durable as u64));
        let possible_match = model
            .iter()
            .rev()
            .find(|(i, t)| *i <= probe && *t <= term)
            .map_or(truncated, |&position| position);
        let found = log.find_conflict_by_term(log_index(probe), Term::new(term));
        prop_assert_eq!((found.index.get(), found.term.get()), possible_match);
        let (from, to, count) = limits;
        if from > truncated.0 && from <= to && to <= log.last_index().get() {
            let (entries, bytes) =
                log.slice_within_limits(log_index(from), log_index(to), count, usize::MAX);
            let range = log.entries(log_index(from), log_index(to)).take(count);
            let range: Vec<Entry> = range.cloned().collect();
            prop_assert_eq!(bytes, range.iter().map(|entry| entry.data.len()).sum::<usize>());
            prop_assert_eq!(entries, range);
        }
    }
}
