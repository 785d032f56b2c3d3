//! Tests that the audit detects each kind of disk corruption.

use raftstore::{
    audit::{self, Acknowledged, Finding},
    rows::{self, Content},
};
use types::{
    codec,
    disk::{DISK_VERSION, DiskImage, RowKey},
    id::StoreId,
    io::Stop,
    raft::{EntryKind, LogIndex, Term},
    store::ColumnFamily,
};

use crate::damage::healthy_disks;
use harness::store::{R1, edit_apply_state, edit_raft_state, edit_row, put, request, to_bytes};

type Disks = Vec<(StoreId, DiskImage)>;

fn log_row_keys(image: &DiskImage) -> Vec<RowKey> {
    let keys = image.rows.iter().map(|row| row.key.clone());
    keys.filter(|key| matches!(key, RowKey::RaftLog { .. })).collect()
}

fn remove_row(image: &mut DiskImage, key: &RowKey) {
    image.rows.retain(|row| row.key != *key);
}

/// Applies `change` to the first entry of a log row. `at` is the zero-based index of the row.
fn edit_entry(image: &mut DiskImage, at: usize, change: impl FnOnce(&mut types::raft::Entry)) {
    let key = log_row_keys(image).swap_remove(at);
    edit_row(image, &key, |content| match content {
        Content::RaftLog(run) => change(&mut run.entries[0]),
        other => panic!("{other:?}"),
    });
}

fn data_key(key: &str) -> RowKey {
    RowKey::Data { cf: ColumnFamily::Default, key: to_bytes(key) }
}

fn assert_detects(corrupt: impl FnOnce(&mut Disks), is_expected: fn(&Finding) -> bool) {
    let mut disks = healthy_disks();
    assert_eq!(audit::check(&disks).findings, []);
    corrupt(&mut disks);
    let findings = audit::check(&disks).findings;
    assert!(findings.iter().any(is_expected), "{findings:#?}");
    assert!(findings.iter().all(|finding| !finding.to_string().is_empty()));
}

fn is_contradiction(finding: &Finding, text: &str) -> bool {
    matches!(finding, Finding::Contradiction { reason, .. } if reason.contains(text))
}

#[test]
fn detects_corrupt_row_in_each_table() {
    let rows = healthy_disks()[0].1.rows.len();
    for at in 0..rows {
        assert_detects(
            |disks| disks[0].1.rows[at].value.crc ^= 1,
            |finding| matches!(finding, Finding::BadRow { store, .. } if store.get() == 1),
        );
    }
}

#[test]
fn detects_missing_rows() {
    let is_missing = |finding: &Finding| matches!(finding, Finding::Missing { .. });
    assert_detects(|disks| remove_row(&mut disks[1].1, &RowKey::LastWrite), is_missing);
    assert_detects(|disks| remove_row(&mut disks[1].1, &RowKey::StoreIdent), is_missing);
    for key in [
        RowKey::RaftState { region: R1 },
        RowKey::ApplyState { region: R1 },
        RowKey::RegionState { region: R1 },
    ] {
        assert_detects(
            |disks| remove_row(&mut disks[1].1, &key),
            |finding| is_contradiction(finding, "row is missing"),
        );
    }
}

#[test]
fn detects_wrong_store_id_and_newer_format() {
    assert_detects(
        |disks| {
            let (one, other) = (disks[0].1.clone(), disks[1].1.clone());
            disks[0].1 = other;
            disks[1].1 = one;
        },
        |finding| {
            let foreign = |damage: &Stop| matches!(damage, Stop::ForeignDisk { .. });
            matches!(finding, Finding::BadRow { damage, .. } if foreign(damage))
        },
    );
    assert_detects(
        |disks| {
            edit_row(&mut disks[0].1, &RowKey::StoreIdent, |content| match content {
                Content::StoreIdent(ident) => ident.version = DISK_VERSION + 1,
                other => panic!("{other:?}"),
            });
        },
        |finding| {
            let newer = |damage: &Stop| matches!(damage, Stop::NewerDisk { .. });
            matches!(finding, Finding::BadRow { damage, .. } if newer(damage))
        },
    );
}

#[test]
fn detects_log_gap() {
    assert_detects(
        |disks| {
            let key = log_row_keys(&disks[0].1).swap_remove(1);
            remove_row(&mut disks[0].1, &key);
        },
        |finding| is_contradiction(finding, "are missing"),
    );
}

#[test]
fn detects_log_end_mismatch() {
    assert_detects(
        |disks| {
            edit_raft_state(&mut disks[0].1, |state| {
                state.last.index = state.last.index.next();
            });
        },
        |finding| is_contradiction(finding, "the log ends at"),
    );
    assert_detects(
        |disks| edit_raft_state(&mut disks[0].1, |state| state.last.term = Term::new(5)),
        |finding| is_contradiction(finding, "the log ends at"),
    );
}

#[test]
fn detects_inconsistent_raft_and_apply_state() {
    let too_high = LogIndex::new(99);
    assert_detects(
        |disks| edit_apply_state(&mut disks[0].1, |state| state.applied = too_high),
        |finding| is_contradiction(finding, "applied 99 is above last index"),
    );
    assert_detects(
        |disks| {
            edit_raft_state(&mut disks[0].1, |state| {
                state.hard_state.commit = LogIndex::new(6);
            });
        },
        |finding| is_contradiction(finding, "is above commit 6"),
    );
    assert_detects(
        |disks| edit_raft_state(&mut disks[0].1, |state| state.hard_state.commit = too_high),
        |finding| is_contradiction(finding, "commit 99 is above last index"),
    );
    assert_detects(
        |disks| edit_apply_state(&mut disks[0].1, |state| state.truncated.index = too_high),
        |finding| is_contradiction(finding, "truncated 99 is above applied"),
    );
    assert_detects(
        |disks| {
            edit_raft_state(&mut disks[0].1, |state| {
                state.hard_state.term = Term::new(5);
            });
        },
        |finding| is_contradiction(finding, "the hard state has T5"),
    );
}

#[test]
fn detects_entry_without_command() {
    assert_detects(
        |disks| {
            edit_entry(&mut disks[0].1, 1, |entry| {
                entry.data = to_bytes("nonsense");
            });
        },
        |finding| is_contradiction(finding, "has invalid data"),
    );
}

#[test]
fn detects_different_entries_at_same_position() {
    assert_detects(
        |disks| {
            let other = codec::encode(&request(77, put("k0", "other")));
            edit_entry(&mut disks[0].1, 1, |entry| entry.data = other.into());
        },
        |finding| matches!(finding, Finding::EntriesDiffer { .. }),
    );
}

#[test]
fn detects_diverging_log_prefix() {
    let corrupt = |disks: &mut Disks| {
        edit_entry(&mut disks[0].1, 0, |entry| {
            assert_eq!(entry.kind, EntryKind::NoOp);
            entry.term = Term::new(5);
        });
    };
    assert_detects(corrupt, |finding| matches!(finding, Finding::PrefixesDiffer { .. }));
    assert_detects(corrupt, |finding| matches!(finding, Finding::CommittedDiffer { .. }));
}

#[test]
fn detects_different_data_at_same_index() {
    let differ = |finding: &Finding| matches!(finding, Finding::DataDiffer { .. });
    assert_detects(|disks| remove_row(&mut disks[0].1, &data_key("k3")), differ);
    assert_detects(
        |disks| {
            edit_row(&mut disks[0].1, &data_key("k3"), |content| {
                *content = Content::Data(to_bytes("other"));
            });
        },
        differ,
    );
}

#[test]
fn replays_lagging_disk_before_comparing_data() {
    let mut disks = healthy_disks();
    // Roll back disk 1's data and applied index by one entry, but keep its whole log.
    let applied = audit::check(&disks).stores[0].regions[0].applied;
    edit_apply_state(&mut disks[0].1, |state| {
        state.applied = state.applied.prev();
    });
    assert_eq!(applied, LogIndex::new(12));
    remove_row(&mut disks[0].1, &data_key("k5"));
    assert_eq!(audit::check(&disks).findings, [], "replaying the log should restore the key");
    remove_row(&mut disks[0].1, &data_key("k4"));
    let findings = audit::check(&disks).findings;
    assert!(matches!(&findings[0], Finding::DataDiffer { key, .. } if key == "k4"));
}

#[test]
fn detects_key_outside_all_regions() {
    assert_detects(
        |disks| {
            let key = RowKey::RegionState { region: R1 };
            edit_row(&mut disks[0].1, &key, |content| match content {
                Content::RegionState(state) => state.region.end = to_bytes("k2"),
                other => panic!("{other:?}"),
            });
        },
        |finding| matches!(finding, Finding::StrayKey { key, .. } if key == "default_k2"),
    );
}

#[test]
fn detects_different_regions_at_same_epoch() {
    assert_detects(
        |disks| {
            let key = RowKey::RegionState { region: R1 };
            edit_row(&mut disks[0].1, &key, |content| match content {
                Content::RegionState(state) => state.region.end = to_bytes("z"),
                other => panic!("{other:?}"),
            });
        },
        |finding| matches!(finding, Finding::ShapesDiffer { .. }),
    );
}

#[test]
fn detects_out_of_order_rows() {
    assert_detects(
        |disks| disks[2].1.rows.swap(3, 4),
        |finding| matches!(finding, Finding::Order { .. }),
    );
}

#[test]
fn detects_acknowledged_write_missing_from_majority() {
    let acknowledged: Vec<Acknowledged> = (0..6)
        .map(|n| Acknowledged {
            cf: ColumnFamily::Default,
            key: to_bytes(&format!("k{n}")),
            value: Some(to_bytes("v")),
        })
        .collect();
    let mut disks = healthy_disks();
    let check = |disks: &Disks| audit::check_acknowledged(disks, &acknowledged).findings;
    assert_eq!(check(&disks), []);
    // If one disk is wiped, the other two still form a majority. If two are wiped, the audit must
    // report the writes as lost.
    disks[0].1 = DiskImage::default();
    assert_eq!(check(&disks), []);
    disks[1].1 = DiskImage::default();
    let findings = check(&disks);
    assert_eq!(findings.len(), 6);
    assert!(matches!(
        &findings[0],
        Finding::AcknowledgedLost { key, holders: 1, peers: 3 } if key == "k0"
    ));
    let deleted = Acknowledged { cf: ColumnFamily::Default, key: to_bytes("never"), value: None };
    assert_eq!(audit::check_acknowledged(&healthy_disks(), &[deleted]).findings, []);
}

#[test]
fn summary_counts_rows_and_entries() {
    let disks = healthy_disks();
    let report = audit::check(&disks);
    assert!(report.is_clean());
    let summary = &report.stores[1];
    assert_eq!(summary.store, StoreId::new(2));
    assert_eq!(summary.rows, disks[1].1.rows.len() as u64);
    assert_eq!(rows::last_write(&disks[1].1), Ok(summary.last_write));
    assert_eq!(summary.pairs, 6);
    let region = &summary.regions[0];
    assert_eq!((region.region, region.entries), (R1, 7));
    assert_eq!(region.last.index, LogIndex::new(12));
    assert_eq!(region.applied, LogIndex::new(12));
    assert!(region.runs > 1);
}

#[test]
fn compares_data_when_logs_have_unapplied_entries() {
    let mut disks = healthy_disks();
    for (_, image) in &mut disks {
        edit_apply_state(image, |state| state.applied = state.applied.prev());
        remove_row(image, &data_key("k5"));
    }
    assert_eq!(audit::check(&disks).findings, []);
    remove_row(&mut disks[0].1, &data_key("k3"));
    let findings = audit::check(&disks).findings;
    assert!(matches!(&findings[0], Finding::DataDiffer { key, .. } if key == "k3"));
}
