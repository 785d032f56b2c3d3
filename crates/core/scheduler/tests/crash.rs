//! Tests for scheduler persistence and crash recovery.

use std::collections::BTreeSet;

use raftstore::rows::{self, Content};
use scheduler::{Refused, Scheduler, ids::ID_BLOCK_SIZE, rules::CORRECT};
use types::{
    disk::{DiskImage, RowKey, SchedulerKey},
    id::{MAX_SAFE, StoreId},
    io::{Output, Stop},
    scheduler::{FromScheduler, OperatorRequest, OperatorStep, SchedulerOptions, StoreState},
};

use crate::support::{
    EVENT, Harness, ask_split_input, config, epoch, expect_single_step, first_region, heartbeat,
    passive_options, peer, region, store,
};

/// Returns the newly allocated IDs in `message`.
fn allocated_ids(message: &FromScheduler) -> Vec<u64> {
    match message {
        FromScheduler::SplitIds { new_region, new_peers, .. } => {
            let peers = new_peers.iter().map(|peer| peer.get());
            peers.chain([new_region.get()]).collect()
        }
        FromScheduler::PeerIds { change, first } => {
            (first.get()..).take(change.added.len()).collect()
        }
        // These messages contain only existing IDs.
        FromScheduler::Removed { .. } | FromScheduler::RegionUnknown { .. } => Vec::new(),
        FromScheduler::Step { step, .. } => match step {
            OperatorStep::AddPeer { peer } | OperatorStep::AddLearner { peer } => {
                vec![peer.id.get()]
            }
            _ => Vec::new(),
        },
    }
}

#[test]
fn ids_are_not_allocated_before_reservation() {
    let mut rig = Harness::with_manual_disk(config(passive_options()), &CORRECT);
    rig.send_heartbeat(&heartbeat(&first_region()));
    assert_eq!(rig.request_split(&first_region(), "m"), None);
    rig.send_store_heartbeats(&[4]);
    let request = OperatorRequest::AddPeer { region: first_region().id, store: store(4) };
    assert_eq!(rig.request_operator(request.clone()), []);
    assert_eq!(rig.scheduler.refusal_counts()[&Refused::NoIds], 1);
    assert_eq!(rig.scheduler.refusal_counts()[&Refused::InvalidRequest], 1);
    rig.complete_write();
    let message = rig.request_split(&first_region(), "m").expect("IDs should be reserved");
    // IDs up to 4 are already used by stores 1 to 4, peers 1 to 3 and region 1.
    assert_eq!(allocated_ids(&message), [6, 7, 8, 5]);
    // The first step waits until the request is on disk.
    assert_eq!(rig.request_operator(request), []);
    assert_eq!(rig.send_heartbeat(&heartbeat(&first_region())), []);
    rig.complete_write();
    rig.complete_write();
    assert_eq!(rig.send_heartbeat(&heartbeat(&first_region())).len(), 1);
}

/// Requests IDs while crashing the scheduler at write `crash_at` and again two writes later. The
/// interrupted write is persisted if `is_durable`, and lost otherwise. Returns all allocated IDs.
fn allocate_ids_with_crash(crash_at: u64, is_durable: bool) -> Vec<u64> {
    let mut rig = Harness::with_manual_disk(config(passive_options()), &CORRECT);
    let mut ids = Vec::new();
    let (mut writes, mut crashes) = (0, 0);
    for round in 0..900 {
        let output = rig.deliver(vec![ask_split_input(&first_region(), "m")]);
        ids.extend(output.from_scheduler.iter().flat_map(|(_, message)| allocated_ids(message)));
        if rig.pending_write.is_none() || round % 3 == 1 {
            continue;
        }
        writes += 1;
        if writes != crash_at && writes != crash_at + 2 {
            rig.complete_write();
            continue;
        }
        crashes += 1;
        if is_durable {
            let write = rig.pending_write.take().expect("a write should be pending");
            rig.disk.apply(&write);
        }
        rig.restart().expect("restart should succeed");
    }
    assert_eq!(crashes, 2, "crash at write {crash_at}");
    ids
}

#[test]
fn ids_are_unique_after_crash_at_any_write() {
    for crash_at in 1..=4 {
        for is_durable in [false, true] {
            let ids = allocate_ids_with_crash(crash_at, is_durable);
            let distinct: BTreeSet<u64> = ids.iter().copied().collect();
            assert_eq!(distinct.len(), ids.len(), "crash at {crash_at}, {is_durable}");
            assert!(ids.len() > 1_000, "only {} ids", ids.len());
            assert!(distinct.iter().all(|id| *id > 3));
        }
    }
}

#[test]
fn ids_start_above_bootstrap_region_ids() {
    let mut config = config(passive_options());
    for (region, peer_id, on, next) in [(9, 2, 3, 10), (1, 8, 3, 9), (1, 2, 7, 8)] {
        config.first_region =
            crate::support::region(region, ("", ""), epoch(1, 1), &[peer(peer_id, on)]);
        let rig = Harness::with_rules(config.clone(), &CORRECT);
        let ids = rig.scheduler.ids();
        assert_eq!((ids.next_id(), ids.reserved_to()), (next, next + ID_BLOCK_SIZE));
    }
}

#[test]
fn ids_in_use_are_never_allocated() {
    let mut rig = Harness::new(passive_options());
    let existing = region(2_000, ("", ""), epoch(2, 2), &[peer(3_000, 1), peer(2_500, 2)]);
    rig.send_heartbeat(&heartbeat(&existing));
    let message = rig.request_split(&existing, "m").expect("IDs should be reserved again");
    assert_eq!(allocated_ids(&message), [3_002, 3_003, 3_001]);
    rig.restart().expect("restart should succeed");
    let message = rig.request_split(&existing, "m").expect("a new block should be reserved");
    assert_eq!(*allocated_ids(&message).last().expect("no IDs"), 3_001 + ID_BLOCK_SIZE);
}

#[test]
fn restart_restores_stores_and_regions() {
    let mut rig = Harness::new(passive_options());
    rig.send_store_heartbeats(&[1, 2, 3, 4, 5]);
    rig.send_heartbeat(&heartbeat(&first_region()));
    rig.request_operator(OperatorRequest::TakeOffline { store: store(5) });
    let persisted = |rig: &Harness| {
        let cluster = rig.scheduler.cluster();
        let stores = cluster.stores().iter().map(|store| (store.id, store.state));
        let regions = cluster.map().iter_in_key_order();
        let regions = regions.map(|info| (info.region.clone(), info.leader));
        (stores.collect::<Vec<_>>(), regions.collect::<Vec<_>>())
    };
    let before = persisted(&rig);
    assert_eq!(before.0[4], (store(5), StoreState::Offline));
    rig.restart().expect("restart should succeed");
    assert_eq!(persisted(&rig), before);
    rig.request_operator(OperatorRequest::BringOnline { store: store(5) });
    rig.restart().expect("restart should succeed");
    assert_eq!(persisted(&rig).0[4], (store(5), StoreState::Up));
}

#[test]
fn repair_waits_for_heartbeats_after_restart() {
    let mut rig = Harness::new(SchedulerOptions { repair: true, ..passive_options() });
    let small = region(1, ("", ""), epoch(1, 1), &[peer(1, 1)]);
    rig.send_store_heartbeats(&[1, 2, 3]);
    assert_eq!(rig.send_heartbeat(&heartbeat(&small)).len(), 1);
    rig.restart().expect("restart should succeed");
    assert_eq!(rig.send_store_heartbeats(&[1, 2, 3]), []);
    assert!(!rig.scheduler.is_prepared());
    let (_, step) = expect_single_step(&rig.send_heartbeat(&heartbeat(&small)));
    assert!(matches!(step, OperatorStep::AddPeer { .. }));
}

#[test]
fn changes_are_batched_while_write_is_pending() {
    let mut rig = Harness::with_manual_disk(config(passive_options()), &CORRECT);
    let first = rig.pending_write.clone().expect("expected a bootstrap write");
    rig.send_heartbeat(&heartbeat(&first_region()));
    rig.send_store_heartbeats(&[4]);
    assert_eq!(rig.pending_write.as_ref(), Some(&first));
    rig.complete_write();
    let second = rig.pending_write.as_ref().expect("expected a second write");
    assert_eq!((first.seq.get(), second.seq.get()), (1, 2));
    rig.complete_write();
    assert_eq!(rig.pending_write, None);
    let keys: Vec<RowKey> = rig.disk.image().rows.into_iter().map(|row| row.key).collect();
    let row = RowKey::Scheduler;
    let region = first_region().id;
    let expected = [
        RowKey::StoreIdent,
        RowKey::LastWrite,
        row(SchedulerKey::Ids),
        row(SchedulerKey::Store { store: store(1) }),
        row(SchedulerKey::Store { store: store(4) }),
        row(SchedulerKey::Region { region }),
    ];
    assert!(expected.iter().all(|key| keys.contains(key) || *key == expected[3]), "{keys:?}");
}

#[test]
fn heartbeat_that_changes_only_size_triggers_no_write() {
    let mut rig = Harness::with_manual_disk(config(passive_options()), &CORRECT);
    rig.send_heartbeat(&heartbeat(&first_region()));
    while rig.pending_write.is_some() {
        rig.complete_write();
    }
    let mut message = heartbeat(&first_region());
    message.approximate_size = Some(77);
    rig.send_heartbeat(&message);
    assert_eq!(rig.pending_write, None);
}

fn try_boot(image: &DiskImage, owner: StoreId) -> Result<Scheduler, Stop> {
    let mut config = config(passive_options());
    config.store = owner;
    let (now, mut output) = (types::time::StoreTime::ZERO, Output::default());
    Scheduler::boot(&config, image, now, EVENT, &mut output)
}

#[test]
fn boot_fails_on_corrupt_or_foreign_disk() {
    let mut rig = Harness::new(passive_options());
    rig.send_store_heartbeats(&[1, 2]);
    rig.send_heartbeat(&heartbeat(&first_region()));
    let image = rig.disk.image();
    assert!(try_boot(&image, StoreId::SCHEDULER).is_ok());
    let foreign = try_boot(&image, store(1)).map(|_| ());
    assert!(matches!(foreign, Err(Stop::ForeignDisk { .. })), "{foreign:?}");
    for at in 0..image.rows.len() {
        let mut flipped = image.clone();
        let mut bytes = flipped.rows[at].value.bytes.to_vec();
        bytes[0] ^= 1;
        flipped.rows[at].value.bytes = bytes.into();
        let found = try_boot(&flipped, StoreId::SCHEDULER).map(|_| ());
        assert!(matches!(found, Err(Stop::CorruptRow { .. })), "row {at}: {found:?}");
    }
    for key in [RowKey::StoreIdent, RowKey::LastWrite, RowKey::Scheduler(SchedulerKey::Ids)] {
        let mut without = image.clone();
        without.rows.retain(|row| row.key != key);
        let found = try_boot(&without, StoreId::SCHEDULER).map(|_| ());
        assert!(matches!(found, Err(Stop::CorruptRow { .. })), "{key:?}: {found:?}");
    }
}

#[test]
fn boot_fails_when_row_does_not_match_its_key() {
    let mut rig = Harness::new(passive_options());
    rig.send_store_heartbeats(&[4]);
    let image = rig.disk.image();
    let key = |key| RowKey::Scheduler(key);
    let (r1, s4) = (first_region().id, store(4));
    let moves = [
        (SchedulerKey::Region { region: r1 }, SchedulerKey::Region { region: r1.next() }),
        (SchedulerKey::Store { store: s4 }, SchedulerKey::Store { store: s4.next() }),
        (SchedulerKey::Store { store: s4 }, SchedulerKey::Ids),
    ];
    for (from, to) in moves {
        let row = image.rows.iter().find(|row| row.key == key(from));
        let bytes = row.expect("row should exist").value.bytes.clone();
        let mut other = image.clone();
        other.rows.retain(|row| row.key != key(to));
        other.rows.push(rows::encode(key(to), &Content::Scheduler(bytes)));
        let found = try_boot(&other, StoreId::SCHEDULER).map(|_| ());
        assert!(matches!(found, Err(Stop::CorruptRow { .. })), "{to:?}: {found:?}");
    }
}

#[test]
fn boot_fails_on_overlapping_regions() {
    let mut rig = Harness::new(passive_options());
    rig.send_heartbeat(&heartbeat(&first_region()));
    let mut image = rig.disk.image();
    let other = region(9, ("m", ""), epoch(1, 2), &[peer(11, 2)]);
    rig.send_heartbeat(&heartbeat(&other));
    let is_other =
        |key: &RowKey| *key == RowKey::Scheduler(SchedulerKey::Region { region: other.id });
    let more = rig.disk.image().rows.into_iter().filter(|row| is_other(&row.key));
    image.rows.extend(more);
    let found = try_boot(&image, StoreId::SCHEDULER).map(|_| ());
    assert!(matches!(found, Err(Stop::InconsistentDisk { .. })), "{found:?}");
}

#[test]
fn every_row_has_readable_fields() {
    let mut rig = Harness::new(passive_options());
    rig.send_heartbeat(&heartbeat(&first_region()));
    for row in rig.disk.image().rows {
        let fields = scheduler::fields(&row);
        assert!(!fields.is_empty(), "{:?}", row.key);
        if let RowKey::Scheduler(SchedulerKey::Region { .. }) = row.key {
            let fields = format!("{fields:?}");
            assert!(fields.contains("P1@S1 P2@S2 P3@S3"), "{fields}");
        }
    }
}

#[test]
fn allocation_continues_above_max_observed_id() {
    let mut rig = Harness::new(passive_options());
    let last = MAX_SAFE / 2;
    let huge = region(last, ("", ""), epoch(2, 2), &[peer(last - 1, 1)]);
    rig.send_heartbeat(&heartbeat(&huge));
    let message = rig.request_split(&huge, "m").expect("allocation should succeed");
    assert_eq!(allocated_ids(&message), [last + 2, last + 1]);
    // IDs above `MAX_OBSERVED_ID` are accepted because this scheduler allocated them.
    let right = region(last + 1, ("m", ""), epoch(2, 3), &[peer(last + 2, 1)]);
    rig.send_heartbeat(&heartbeat(&right));
    assert_eq!(rig.find_route("z").map(|route| route.region.id), Some(right.id));
}
