//! Tests that a store refuses to boot from an invalid disk.

use raftstore::{
    Store,
    rows::{Content, PeerState},
};
use types::{
    disk::{DISK_VERSION, DiskImage, RowKey, Table},
    event::EventId,
    id::{PeerId, StoreId},
    io::{Output, Stop},
    raft::LogIndex,
    store::AdminCommand,
    time::StoreTime,
};

use harness::store::merge::MergeSteps;
use harness::store::{R1, TestEnv, config, edit_row, put};

use crate::support::one_region;

pub(crate) fn healthy_disks() -> Vec<(StoreId, DiskImage)> {
    let mut env = TestEnv::new(3);
    let leader = env.wait_for_leader();
    for n in 0..6 {
        env.call(leader, put(&format!("k{n}"), "v"));
    }
    env.run_ms(500);
    env.disk_images()
}

fn try_boot(image: &DiskImage) -> Result<Store, Stop> {
    let (now, event) = (StoreTime::new(7), EventId::default());
    Store::boot(&config(1, 3, 5), image, now, event, &mut Output::default())
}

fn healthy_image() -> DiskImage {
    healthy_disks().swap_remove(0).1
}

#[test]
fn boot_rejects_any_corrupt_row() {
    let image = healthy_image();
    assert!(try_boot(&image).is_ok());
    for at in 0..image.rows.len() {
        let mut bad = image.clone();
        bad.rows[at].value.crc ^= 1;
        let table = bad.rows[at].key.table();
        assert!(matches!(try_boot(&bad), Err(Stop::CorruptRow { table: t, .. }) if t == table));
    }
}

#[test]
fn boot_rejects_missing_non_data_row() {
    let image = healthy_image();
    for at in 0..image.rows.len() {
        let mut bad = image.clone();
        let removed = bad.rows.remove(at);
        let is_data = removed.key.table() == Table::Data;
        assert_eq!(try_boot(&bad).is_ok(), is_data, "{:?}", removed.key);
    }
}

#[test]
fn boot_rejects_disk_of_another_store() {
    let mut images = healthy_disks();
    let foreign = Stop::ForeignDisk { found: StoreId::new(2), expected: StoreId::new(1) };
    assert_eq!(try_boot(&images.swap_remove(1).1).err(), Some(foreign));
}

#[test]
fn boot_rejects_newer_format() {
    let mut image = healthy_image();
    edit_row(&mut image, &RowKey::StoreIdent, |content| {
        let Content::StoreIdent(ident) = content else {
            panic!("{content:?}");
        };
        ident.version = DISK_VERSION + 1;
    });
    // encode() computed the right checksum, so only the version is wrong.
    let newer = Stop::NewerDisk { found: DISK_VERSION + 1, known: DISK_VERSION };
    assert_eq!(try_boot(&image).err(), Some(newer));
}

#[test]
fn boot_rejects_log_end_mismatch() {
    let mut image = healthy_image();
    let key = RowKey::RaftState { region: R1 };
    edit_row(&mut image, &key, |content| {
        let Content::RaftState(state) = content else {
            panic!("{content:?}");
        };
        state.last.index = state.last.index.next();
    });
    assert!(matches!(try_boot(&image), Err(Stop::InconsistentDisk { region: R1, .. })));
}

#[test]
fn boot_rejects_applied_above_commit() {
    let mut image = healthy_image();
    let key = RowKey::RaftState { region: R1 };
    edit_row(&mut image, &key, |content| {
        let Content::RaftState(state) = content else {
            panic!("{content:?}");
        };
        state.hard_state.commit = LogIndex::new(6);
    });
    assert!(matches!(try_boot(&image), Err(Stop::InconsistentDisk { region: R1, .. })));
}

#[test]
fn boot_rejects_interrupted_snapshot_of_another_epoch() {
    let mut env = one_region();
    env.make_leader(R1, 2);
    env.start_admin(R1, AdminCommand::SendSnapshot { to: PeerId::new(1) });
    env.run_until(|env| env.state_on_disk(1, R1) == Some(PeerState::Applying));
    let mut image = env.node(1).disk.image();
    assert!(try_boot(&image).is_ok());
    edit_row(&mut image, &RowKey::RegionState { region: R1 }, |content| {
        if let Content::RegionState(state) = content {
            state.region.epoch.version += 1;
        }
    });
    assert!(matches!(try_boot(&image), Err(Stop::InconsistentDisk { .. })));
}
