//! Checks the log rows against a `Vec` model of the log.

use bytes::Bytes;
use proptest::prelude::*;
use types::{
    disk::DiskWrite,
    id::{PeerId, StoreId, WriteSeq},
    raft::{ConfState, EntryKind, Preset},
    store::{PeerMeta, RegionEpoch},
};

use super::*;
use crate::{contents::Contents, image::MemoryDisk};

const R1: RegionId = RegionId::new(1);
const EVENT: EventId = EventId { segment: 1, seq: 1 };

fn entry(index: u64, term: u64) -> Entry {
    Entry {
        term: Term::new(term),
        index: LogIndex::new(index),
        kind: EntryKind::Normal,
        data: Bytes::from(format!("{index}@{term}")),
    }
}

fn region() -> types::store::Region {
    types::store::Region {
        id: R1,
        start: Bytes::new(),
        end: Bytes::new(),
        epoch: RegionEpoch::default(),
        peers: vec![PeerMeta { id: PeerId::new(1), store: StoreId::new(1) }],
    }
}

/// A `PeerStorage` with an in-memory disk. `model` is the expected log, and `durable` the expected
/// on-disk log.
struct Fixture {
    storage: PeerStorage,
    disk: MemoryDisk,
    number: u64,
    model: Vec<Entry>,
    durable: Vec<Entry>,
}

impl Fixture {
    fn new() -> Self {
        let storage = PeerStorage::bootstrap(R1, &Preset::TinyKv.dialect());
        let mut fixture = Self {
            disk: MemoryDisk::new(),
            number: 0,
            model: Vec::new(),
            durable: Vec::new(),
            storage,
        };
        let ops = fixture.storage.bootstrap_ops(RegionState {
            state: PeerState::Normal,
            region: region(),
            peer: PeerId::new(1),
            conf_state: ConfState::from_voters(vec![PeerId::new(1)]),
        });
        fixture.write_to_disk(ops);
        fixture
    }

    fn write_to_disk(&mut self, mut ops: Vec<RowOp>) {
        let seq: WriteSeq = self.disk.last_write().next();
        ops.push(put_row_op(RowKey::LastWrite, &Content::LastWrite(seq)));
        self.disk.apply(&DiskWrite { seq, ops });
    }

    /// Overwrites the log starting at `first` with `count` entries of `term`.
    fn append(&mut self, first: u64, count: u64, term: u64) {
        self.number += 1;
        let entries: Vec<Entry> = (first..first + count).map(|i| entry(i, term)).collect();
        self.model.retain(|entry| entry.index.get() < first);
        self.model.extend(entries.iter().cloned());
        let hard_state = HardState { term: Term::new(term), ..self.storage.hard_state() };
        let hard_state = Some(hard_state);
        let number = self.number;
        self.storage.add_ready(number, hard_state, entries, &mut Vec::new(), EVENT);
    }

    fn persist_pending_changes(&mut self) {
        if let Some((ops, _)) = self.storage.build_write(None, EVENT) {
            self.write_to_disk(ops);
            self.durable = self.model.clone();
        }
    }

    /// Reads the log back from disk, as a restart would.
    fn read_log_from_disk(&self) -> Vec<Entry> {
        let contents = Contents::read(&self.disk.image()).expect("invalid rows");
        let (_, entries) = PeerStorage::load(R1, &contents.regions[&R1]).expect("invalid log");
        entries
    }
}

#[test]
fn overwritten_entries_do_not_reappear_after_restart() {
    let mut fixture = Fixture::new();
    fixture.append(6, 5, 6);
    fixture.persist_pending_changes();
    fixture.append(8, 1, 7);
    fixture.persist_pending_changes();
    let log = [entry(6, 6), entry(7, 6), entry(8, 7)];
    assert_eq!(fixture.read_log_from_disk(), log);
    let runs = |fixture: &Fixture| fixture.storage.runs.iter().map(|i| i.get()).collect::<Vec<_>>();
    assert_eq!(runs(&fixture), [6, 8], "a partially overwritten row should be kept");
    fixture.append(9, 1, 7);
    fixture.persist_pending_changes();
    fixture.append(7, 1, 8);
    fixture.persist_pending_changes();
    assert_eq!(runs(&fixture), [6, 7], "a new run should delete all later rows");
    assert_eq!(fixture.read_log_from_disk(), [entry(6, 6), entry(7, 8)]);
}

#[test]
fn batched_readys_share_one_log_row() {
    let mut fixture = Fixture::new();
    fixture.append(6, 3, 6);
    fixture.append(7, 4, 7);
    fixture.append(9, 1, 8);
    fixture.persist_pending_changes();
    let log = [entry(6, 6), entry(7, 7), entry(8, 7), entry(9, 8)];
    assert_eq!(fixture.read_log_from_disk(), log);
    assert_eq!(fixture.storage.runs.len(), 1);
}

#[test]
fn compaction_deletes_every_row_without_a_live_entry() {
    for (to, rows) in [(6, 2), (7, 1), (8, 1), (9, 0)] {
        let mut fixture = Fixture::new();
        for first in [6, 8] {
            fixture.append(first, 2, 6);
            fixture.persist_pending_changes();
        }
        let storage = &mut fixture.storage;
        let applied = LogIndex::new(9);
        storage.set_commit(HardState { commit: applied, ..storage.hard_state() });
        storage.compact(entry(to, 6).position(), 0);
        let (ops, _) = storage.build_write(Some((applied, Vec::new())), EVENT).expect("no write");
        fixture.write_to_disk(ops);

        let image = fixture.disk.image();
        let log = image.rows.iter().filter(|row| matches!(row.key, RowKey::RaftLog { .. }));
        assert_eq!(log.count(), rows, "up to {to}");
        assert_eq!(fixture.read_log_from_disk().len() as u64, 9 - to);
    }
}

#[derive(Debug, Clone)]
enum Step {
    Append { back: u64, count: u64, bump: u64 },
    Write,
    Restart,
}

fn steps_strategy() -> impl Strategy<Value = Vec<Step>> {
    let append = (0_u64..12, 1_u64..8, 0_u64..3);
    let step = prop_oneof![
        4 => append.prop_map(|(back, count, bump)| Step::Append { back, count, bump }),
        3 => Just(Step::Write),
        1 => Just(Step::Restart),
    ];
    prop::collection::vec(step, 1..60)
}

fn proptest_settings() -> ProptestConfig {
    ProptestConfig { failure_persistence: None, ..ProptestConfig::with_cases(400) }
}

proptest! {
    #![proptest_config(proptest_settings())]

    #[test]
    fn log_rows_match_vec_model(steps in steps_strategy()) {
        let mut fixture = Fixture::new();
        let mut term = 6;
        for step in steps {
            match step {
                Step::Append { back, count, bump } => {
                    let last = 5 + fixture.model.len() as u64;
                    let first = (last + 1).saturating_sub(back).max(6);
                    // Only a later term can overwrite entries.
                    term += bump.max(u64::from(first <= last));
                    fixture.append(first, count, term);
                }
                Step::Write => fixture.persist_pending_changes(),
                Step::Restart => {
                    let contents = Contents::read(&fixture.disk.image()).expect("invalid rows");
                    let rows = &contents.regions[&R1];
                    let (storage, entries) = PeerStorage::load(R1, rows).expect("invalid log");
                    prop_assert_eq!(&entries, &fixture.durable);
                    fixture.storage = storage;
                    fixture.model = entries;
                }
            }
            prop_assert_eq!(&fixture.read_log_from_disk(), &fixture.durable);
        }
    }
}

#[test]
fn new_region_keeps_vote_only_from_a_later_term() {
    let vote = Some(PeerId::new(2));
    for (term, expected) in [(4, (5, None)), (5, (5, None)), (6, (6, vote))] {
        let vote_state = HardState { term: Term::new(term), vote, commit: LogIndex::ZERO };
        let state = PeerStorage::new_region(R1, vote_state).hard_state();
        assert_eq!((state.term.get(), state.vote), expected, "term {term}");
    }
}
