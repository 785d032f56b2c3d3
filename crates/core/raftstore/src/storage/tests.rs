//! Checks the log rows against a `Vec` model of the log.

use bytes::Bytes;
use proptest::prelude::*;
use types::{
    disk::DiskWrite,
    id::{Cycle, PeerId, StoreId},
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
        peers: vec![PeerMeta {
            id: PeerId::new(1),
            store: StoreId::new(1),
        }],
    }
}

/// A storage and its disk. `model` is the expected log, and `durable` the expected on-disk log.
struct Bench {
    storage: PeerStorage,
    disk: MemoryDisk,
    number: u64,
    model: Vec<Entry>,
    durable: Vec<Entry>,
}

impl Bench {
    fn new() -> Self {
        let storage = PeerStorage::bootstrap(R1, &Preset::TinyKv.dialect());
        let mut bench = Self {
            disk: MemoryDisk::new(),
            number: 0,
            model: Vec::new(),
            durable: Vec::new(),
            storage,
        };
        let ops = bench.storage.bootstrap_ops(RegionState {
            state: PeerState::Normal,
            region: region(),
            peer: PeerId::new(1),
            conf_state: ConfState::of_voters(vec![PeerId::new(1)]),
        });
        bench.commit(ops);
        bench
    }

    fn commit(&mut self, mut ops: Vec<RowOp>) {
        let cycle: Cycle = self.disk.cycle().next();
        ops.push(put(RowKey::LastCycle, &Content::LastCycle(cycle)));
        self.disk.apply(&DiskWrite { cycle, ops });
    }

    /// Overwrites the log starting at `first` with `count` entries of `term`.
    fn append(&mut self, first: u64, count: u64, term: u64) {
        self.number += 1;
        let entries: Vec<Entry> = (first..first + count).map(|i| entry(i, term)).collect();
        self.model.retain(|entry| entry.index.get() < first);
        self.model.extend(entries.iter().cloned());
        let hard_state = HardState {
            term: Term::new(term),
            ..self.storage.hard_state()
        };
        let hard_state = Some(hard_state);
        let number = self.number;
        self.storage
            .collect(number, hard_state, entries, &mut Vec::new(), EVENT);
    }

    fn write(&mut self) {
        if let Some((ops, _)) = self.storage.write(None, EVENT) {
            self.commit(ops);
            self.durable = self.model.clone();
        }
    }

    /// Reads the log back from disk, as a restart would.
    fn reload(&self) -> Vec<Entry> {
        let contents = Contents::read(&self.disk.image()).expect("sound rows");
        let (_, entries) = PeerStorage::load(R1, &contents.regions[&R1]).expect("a sound log");
        entries
    }
}

#[test]
fn overwritten_entries_stay_gone_after_restart() {
    let mut bench = Bench::new();
    bench.append(6, 5, 6);
    bench.write();
    bench.append(8, 1, 7);
    bench.write();
    let log = [entry(6, 6), entry(7, 6), entry(8, 7)];
    assert_eq!(bench.reload(), log);
    let runs = |bench: &Bench| {
        bench
            .storage
            .runs
            .iter()
            .map(|i| i.get())
            .collect::<Vec<_>>()
    };
    assert_eq!(
        runs(&bench),
        [6, 8],
        "the first row has not changed, but its end is overwritten"
    );
    bench.append(9, 1, 7);
    bench.write();
    bench.append(7, 1, 8);
    bench.write();
    assert_eq!(
        runs(&bench),
        [6, 7],
        "a run deletes all rows from its start on"
    );
    assert_eq!(bench.reload(), [entry(6, 6), entry(7, 8)]);
}

#[test]
fn batched_readys_become_one_run() {
    let mut bench = Bench::new();
    bench.append(6, 3, 6);
    bench.append(7, 4, 7);
    bench.append(9, 1, 8);
    bench.write();
    let log = [entry(6, 6), entry(7, 7), entry(8, 7), entry(9, 8)];
    assert_eq!(bench.reload(), log);
    assert_eq!(bench.storage.runs.len(), 1);
}

#[derive(Debug, Clone)]
enum Step {
    Append { back: u64, count: u64, bump: u64 },
    Write,
    Restart,
}

fn steps() -> impl Strategy<Value = Vec<Step>> {
    let append = (0_u64..12, 1_u64..8, 0_u64..3);
    let step = prop_oneof![
        4 => append.prop_map(|(back, count, bump)| Step::Append { back, count, bump }),
        3 => Just(Step::Write),
        1 => Just(Step::Restart),
    ];
    prop::collection::vec(step, 1..60)
}

fn config() -> ProptestConfig {
    ProptestConfig {
        failure_persistence: None,
        ..ProptestConfig::with_cases(400)
    }
}

proptest! {
    #![proptest_config(config())]

    #[test]
    fn log_rows_match_vec_model(steps in steps()) {
        let mut bench = Bench::new();
        let mut term = 6;
        for step in steps {
            match step {
                Step::Append { back, count, bump } => {
                    let last = 5 + bench.model.len() as u64;
                    let first = (last + 1).saturating_sub(back).max(6);
                    // Only a later term can overwrite entries.
                    term += bump.max(u64::from(first <= last));
                    bench.append(first, count, term);
                }
                Step::Write => bench.write(),
                Step::Restart => {
                    let contents = Contents::read(&bench.disk.image()).expect("sound rows");
                    let rows = &contents.regions[&R1];
                    let (storage, entries) = PeerStorage::load(R1, rows).expect("a sound log");
                    prop_assert_eq!(&entries, &bench.durable);
                    bench.storage = storage;
                    bench.model = entries;
                }
            }
            prop_assert_eq!(&bench.reload(), &bench.durable);
        }
    }
}
