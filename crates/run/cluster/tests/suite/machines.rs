//! Tests of machine faults: pauses, clock drift, full, corrupt and wiped disks, and crashes at
//! specific points.

use std::collections::BTreeSet;

use cluster::{
    checker_adapter::{check_events, new_checker},
    simulator::{CrashPoint, ScriptStep, Simulation, SimulationConfig},
};
use frames::{
    MessageDetail, OperationState, ProcessStatus, StoreFrame,
    action::{Action, ActionError, ActionOutcome, DISK_STALL_MS, Identity},
};
use invariants::Invariant;
use raftstore::audit;
use types::{
    disk::{Row, Table},
    id::StoreId,
    io::Stop,
    raft::{LogIndex, Role},
    store::ReadMode,
    time::ClockRate,
};

use crate::support::{
    act, change_setting, check_replay, cluster_with_leader, commit_index, converge, crash,
    default_cluster, frame, get, leader, operation_state, peer, put, read, region_count, seconds,
    send_admin_command, split_command, start_store, store, store_ids, submit, wait_for_leader,
    wait_for_result, write,
};

fn store_frame(sim: &mut Simulation, id: StoreId) -> Option<StoreFrame> {
    let stores = frame(sim).stores;
    stores.into_iter().find(|store| store.id == id)
}

fn any_follower(sim: &Simulation) -> StoreId {
    let leader_id = leader(sim, &[]);
    let mut others = store_ids(sim).into_iter().filter(|id| Some(*id) != leader_id);
    others.next().expect("no follower")
}

#[test]
fn paused_leader_steps_down_after_resume() {
    let (mut sim, old) = cluster_with_leader(1);
    act(&mut sim, Action::Pause { store: old });
    assert_eq!(store_frame(&mut sim, old).map(|store| store.status), Some(ProcessStatus::Paused));
    let new = wait_for_leader(&mut sim, &[old]);
    write(&mut sim, "key", "value");
    assert_eq!(peer(&sim, old).role, Role::Leader, "paused leader changed role");
    act(&mut sim, Action::Resume { store: old });
    sim.run_ms(500);
    assert_eq!(peer(&sim, old).role, Role::Follower);
    assert_eq!(leader(&sim, &[]), Some(new));
    converge(&mut sim);
    check_replay(&mut sim);
}

#[test]
fn paused_store_is_silent_and_rejects_second_pause() {
    let (mut sim, _) = cluster_with_leader(2);
    let store = any_follower(&sim);
    act(&mut sim, Action::Pause { store });
    assert_eq!(sim.act(Action::Pause { store }), Err(ActionError::AlreadyPaused { store }));
    // Wait for the messages that the store sent before the pause to be delivered.
    sim.run_ms(100);
    let sent = |sim: &mut Simulation| {
        let in_flight = frame(sim).messages;
        in_flight.iter().filter(|message| message.from == store).count()
    };
    for _ in 0..200 {
        sim.run_ms(5);
        assert_eq!(sent(&mut sim), 0);
    }
    let before = peer(&sim, store).applied;
    write(&mut sim, "key", "value");
    assert_eq!(peer(&sim, store).applied, before);
    crash(&mut sim, store);
    assert_eq!(sim.act(Action::Resume { store }), Err(ActionError::NotPaused { store }));
    start_store(&mut sim, store);
    converge(&mut sim);
    check_replay(&mut sim);
}

#[test]
fn store_with_fast_clock_campaigns_first() {
    let mut wins = 0;
    for seed in 0..20 {
        let mut sim = default_cluster(seed);
        let store = store(3);
        let rate = ClockRate { numer: 2, denom: 1 };
        act(&mut sim, Action::Drift { store, rate });
        wins += u32::from(wait_for_leader(&mut sim, &[]) == store);
        assert_eq!(store_frame(&mut sim, store).map(|store| store.clock_rate), Some(rate));
        sim.run_ms(300);
        let rate = ClockRate { numer: 1, denom: 2 };
        act(&mut sim, Action::Drift { store, rate });
        write(&mut sim, "key", "value");
        converge(&mut sim);
        check_replay(&mut sim);
    }
    assert!(wins >= 18, "the fast clock won only {wins} of 20");
    let rate = ClockRate { numer: 3, denom: 1 };
    let drift = Action::Drift { store: store(1), rate };
    assert_eq!(default_cluster(1).act(drift), Err(ActionError::BadRate));
}

#[test]
fn lease_expires_before_election_under_max_drift() {
    for seed in 0..10 {
        let mut config = SimulationConfig::without_faults(seed);
        config.cluster.settings.read_mode = ReadMode::Lease;
        let mut sim = Simulation::new(config);
        let old = wait_for_leader(&mut sim, &[]);
        write(&mut sim, "key", "old");
        let rate = ClockRate::HALF;
        act(&mut sim, Action::Drift { store: old, rate });
        let others: Vec<StoreId> = store_ids(&sim).into_iter().filter(|id| *id != old).collect();
        for &store in &others {
            let rate = ClockRate::DOUBLE;
            act(&mut sim, Action::Drift { store, rate });
        }
        let groups = vec![vec![old], others];
        act(&mut sim, Action::Partition { groups });
        wait_for_leader(&mut sim, &[old]);
        let read = submit(&mut sim, get("key"), Some(old));
        sim.run_ms(200);
        let answered = matches!(operation_state(&mut sim, read), OperationState::Done { .. });
        assert!(!answered, "seed {seed}: {old} served a read after its lease expired");
    }
}

#[test]
fn full_disk_blocks_acks_until_space_is_freed() {
    let (mut sim, leader_id) = cluster_with_leader(3);
    let settings = *sim.conductor().settings();
    let full: Vec<StoreId> = store_ids(&sim).into_iter().filter(|id| *id != leader_id).collect();
    for store in full.clone() {
        act(&mut sim, Action::FillDisk { store, full: true });
    }
    let before = commit_index(&sim, leader_id);
    let id = submit(&mut sim, put("key", "value"), None);
    sim.run_ms(settings.client_timeout_ms + 500);
    assert!(matches!(operation_state(&mut sim, id), OperationState::Unknown { .. }));
    assert_eq!(commit_index(&sim, leader_id), before, "entry committed without a quorum");
    for store in full.clone() {
        let shown = store_frame(&mut sim, store).expect("store not in frame");
        assert!(shown.disk_full && shown.writing.is_some(), "{shown:?}");
    }
    assert!(sim.counts().full_disks > 0);
    // Free the disks of just enough followers to form a majority with the leader.
    for &store in &full[..full.len() / 2] {
        act(&mut sim, Action::FillDisk { store, full: false });
    }
    let committed =
        |sim: &mut Simulation| leader(sim, &[]).is_some_and(|id| commit_index(sim, id) > before);
    assert!(sim.run_until_condition(10_000, committed));
    for store in full {
        act(&mut sim, Action::FillDisk { store, full: false });
    }
    converge(&mut sim);
    assert_eq!(read(&mut sim, "key").as_deref(), Some("value"));
    check_replay(&mut sim);
}

#[test]
fn stalled_disk_delays_commit() {
    let (mut sim, leader_id) = cluster_with_leader(3);
    let others: Vec<StoreId> = store_ids(&sim).into_iter().filter(|id| *id != leader_id).collect();
    for &store in &others {
        act(&mut sim, Action::StallDisk { store });
    }
    let before = commit_index(&sim, leader_id);
    submit(&mut sim, put("key", "value"), None);
    sim.run_ms(DISK_STALL_MS - 500);
    assert_eq!(commit_index(&sim, leader_id), before, "committed without a quorum");
    let shown = store_frame(&mut sim, others[0]).expect("store not in frame");
    assert!(shown.writing.is_some(), "{shown:?}");
    sim.run_ms(1_000);
    assert!(leader(&sim, &[]).is_some_and(|id| commit_index(&sim, id) > before));
    converge(&mut sim);
    assert_eq!(read(&mut sim, "key").as_deref(), Some("value"));
    check_replay(&mut sim);
}

#[test]
fn write_blocked_by_full_disk_is_lost_on_crash() {
    for seed in 0..20 {
        let (mut sim, _) = cluster_with_leader(seed);
        let store = any_follower(&sim);
        let before = peer(&sim, store).last;
        act(&mut sim, Action::FillDisk { store, full: true });
        write(&mut sim, "key", "value");
        sim.run_ms(100);
        crash(&mut sim, store);
        assert!(sim.counts().entries_lost > 0, "seed {seed}");
        start_store(&mut sim, store);
        let up = |sim: &mut Simulation| sim.server(store).is_some();
        assert!(sim.run_until_condition(1_000, up));
        assert_eq!(peer(&sim, store).persisted, before.index, "seed {seed}");
        act(&mut sim, Action::FillDisk { store, full: false });
        converge(&mut sim);
        check_replay(&mut sim);
    }
}

#[test]
fn row_that_is_corrupted_after_a_crash_during_a_write_is_replayed() {
    for seed in 0..20 {
        let (mut sim, _) = cluster_with_leader(seed);
        let store = any_follower(&sim);
        submit(&mut sim, put("key", "value"), None);
        while store_frame(&mut sim, store).is_some_and(|store| store.writing.is_none()) {
            sim.step();
        }
        crash(&mut sim, store);
        act(&mut sim, Action::CorruptRow { store, nth: seed });
        start_store(&mut sim, store);
        sim.run_ms(100);
        check_replay(&mut sim);
    }
}

#[test]
fn corrupt_row_prevents_start_until_wipe() {
    let rows = {
        let (mut sim, _) = cluster_with_leader(4);
        write(&mut sim, "key", "value");
        sim.run_ms(500);
        sim.disk(any_follower(&sim)).expect("no disk").rows().size()
    };
    for nth in 0..u64::try_from(rows).expect("row count fits in u64") {
        let (mut sim, _) = cluster_with_leader(4);
        write(&mut sim, "key", "value");
        sim.run_ms(500);
        let store = any_follower(&sim);
        assert_eq!(sim.act(Action::CorruptRow { store, nth }), Err(ActionError::NotDown { store }));
        crash(&mut sim, store);
        act(&mut sim, Action::CorruptRow { store, nth });
        for _ in 0..2 {
            start_store(&mut sim, store);
            sim.run_ms(500);
            let status = store_frame(&mut sim, store).map(|store| store.status);
            assert!(
                matches!(status, Some(ProcessStatus::Stopped(Stop::CorruptRow { .. }))),
                "row {nth}: {status:?}"
            );
        }
        let identity = Identity::New;
        let replacement = StoreId::new(sim.conductor().settings().stores + 1);
        let wiped = sim.act(Action::Wipe { store, identity });
        assert_eq!(wiped, Ok(ActionOutcome::StoreAssigned(replacement)));
        sim.run_ms(500);
        assert_eq!(store_frame(&mut sim, store), None, "old ID was reused");
        assert_eq!(
            store_frame(&mut sim, replacement).map(|store| store.status),
            Some(ProcessStatus::Up)
        );
        assert_eq!(read(&mut sim, "key").as_deref(), Some("value"));
        check_replay(&mut sim);
    }
}

#[test]
fn replacement_store_keeps_id_and_faults_after_reload() {
    let (mut sim, _) = cluster_with_leader(5);
    let store = any_follower(&sim);
    let others = store_ids(&sim).into_iter().filter(|id| *id != store).collect();
    let groups = vec![vec![store], others];
    act(&mut sim, Action::Partition { groups });
    act(&mut sim, Action::FillDisk { store, full: true });
    crash(&mut sim, store);
    let identity = Identity::New;
    let Ok(ActionOutcome::StoreAssigned(replacement)) = sim.act(Action::Wipe { store, identity })
    else {
        panic!("action was rejected");
    };
    sim.reload();
    sim.run_ms(500);
    let cut = frame(&mut sim).cut;
    assert_eq!(cut[0], vec![replacement]);
    let shown = store_frame(&mut sim, replacement).expect("store not in frame");
    assert!(shown.disk_full && shown.status == ProcessStatus::Up, "{shown:?}");
    write(&mut sim, "key", "value");
    check_replay(&mut sim);
}

/// Wipes the disks of followers one at a time, and returns the first invariant violation, if any.
fn wipe_followers(seed: u64, identity: Identity) -> Option<invariants::Violation> {
    let mut config = SimulationConfig::without_faults(seed);
    config.host.observe = true;
    let mut sim = Simulation::new(config);
    let mut checker = new_checker(sim.conductor().region());
    for _ in 0..2 {
        wait_for_leader(&mut sim, &[]);
        write(&mut sim, "key", "value");
        let store = any_follower(&sim);
        crash(&mut sim, store);
        assert!(sim.act(Action::Wipe { store, identity }).is_ok());
        sim.run_ms(1_000);
        if let Err(violation) = check_events(&mut checker, &sim.take_observed()) {
            return Some(*violation);
        }
        if identity == Identity::New {
            return None;
        }
    }
    None
}

#[test]
fn wiping_disk_violates_safety_only_if_store_keeps_id() {
    for seed in 0..10 {
        let violation = wipe_followers(seed, Identity::Kept);
        let violation = violation.expect("data loss was not detected");
        assert_eq!(violation.invariant, Invariant::Monotonic, "{violation}");
        assert_eq!(wipe_followers(seed, Identity::New), None, "seed {seed}");
    }
}

#[test]
fn every_crash_point_preserves_invariants() {
    let mut fired = [0; 3];
    for seed in 0..15 {
        let points = [CrashPoint::BeforeWrite, CrashPoint::AfterWrite, CrashPoint::AfterMessages];
        for (nth, point) in points.into_iter().enumerate() {
            let mut config = soak::random_config(seed, seconds(8));
            config.host.observe = true;
            config.script.clear();
            for turn in 1..8 {
                let store = StoreId::new(turn % config.cluster.settings.stores + 1);
                let step = ScriptStep::CrashAt { store, point };
                config.script.push((seconds(turn), step));
            }
            let mut sim = Simulation::new(config);
            let mut checker = new_checker(sim.conductor().region());
            for _ in 0..100 {
                sim.run_ms(80);
                check_events(&mut checker, &sim.take_observed()).expect("invariant violated");
            }
            converge(&mut sim);
            check_events(&mut checker, &sim.take_observed()).expect("invariant violated");
            check_replay(&mut sim);
            let counts = sim.counts();
            fired[nth] += [
                counts.crashes_before_write,
                counts.crashes_after_write,
                counts.crashes_after_messages,
            ][nth];
        }
    }
    assert!(fired.iter().all(|count| *count >= 40), "{fired:?}");
}

/// Runs until the store is down. Processes one event at a time, because the host restarts the store
/// soon after and a larger step could miss the crash.
fn step_until_down(sim: &mut Simulation, id: StoreId) {
    for _ in 0..10_000 {
        if sim.server(id).is_none() {
            return;
        }
        sim.step();
    }
    panic!("{id} did not crash");
}

/// Whether the store has an in-flight acknowledgment of an entry after `index`.
fn has_ack_in_flight(sim: &mut Simulation, id: StoreId, index: LogIndex) -> bool {
    let messages = frame(sim).messages.into_iter();
    let mut sent = messages.filter(|message| message.from == id);
    sent.any(|message| matches!(message.detail, MessageDetail::Matched(to) if to > index))
}

#[test]
fn entry_persistence_and_ack_depend_on_crash_point() {
    for (point, is_written, is_acked) in [
        (CrashPoint::BeforeWrite, false, false),
        (CrashPoint::AfterWrite, true, false),
        (CrashPoint::AfterMessages, true, true),
    ] {
        for seed in 0..10 {
            let (mut sim, _) = cluster_with_leader(seed);
            sim.run_ms(500);
            let id = any_follower(&sim);
            let before = sim.disk(id).expect("no disk").last_write();
            let last = peer(&sim, id).last.index;
            change_setting(&mut sim, "disk_ms_max", 200);
            sim.crash_at(id, point);
            let put = submit(&mut sim, put("key", "value"), None);
            step_until_down(&mut sim, id);
            assert_eq!(has_ack_in_flight(&mut sim, id, last), is_acked, "seed {seed}");
            let after = sim.disk(id).expect("no disk").last_write();
            assert_eq!(after > before, is_written, "seed {seed}: {before} {after}");
            wait_for_result(&mut sim, put);
            converge(&mut sim);
        }
    }
}

#[test]
fn split_is_atomic_across_crash() {
    let mut found = BTreeSet::new();
    for seed in 0..30 {
        let mut config = SimulationConfig::without_faults(seed);
        let settings = &mut config.cluster.settings;
        (settings.stores, settings.scheduler) = (3, true);
        let mut sim = Simulation::new(config);
        let leader_id = wait_for_leader(&mut sim, &[]);
        for key in ["a", "b", "y", "z"] {
            write(&mut sim, key, "value");
        }
        let id = any_follower(&sim);
        sim.crash_at(id, CrashPoint::BetweenSplitSteps);
        send_admin_command(&mut sim, leader_id, split_command("m"));
        step_until_down(&mut sim, id);
        assert_eq!(sim.counts().crashes_between_split_steps, 1);
        let image = sim.disk(id).expect("no disk").image();
        let count = |table| {
            let of_table = |row: &&Row| row.key.table() == table;
            image.rows.iter().filter(of_table).count()
        };
        let parts = count(Table::RegionState);
        assert_eq!(count(Table::ApplyState), parts, "seed {seed}");
        let report = audit::check(&[(id, image)]);
        assert!(report.is_clean(), "seed {seed}: {:?}", report.findings);
        found.insert(parts);
        // Ignore the error if the host has already restarted the store.
        drop(sim.act(Action::Start { store: id }));
        let has_both = |sim: &mut Simulation| region_count(sim, id) == 2;
        assert!(sim.run_until_condition(10_000, has_both), "seed {seed}");
        for key in ["a", "b", "y", "z"] {
            assert_eq!(read(&mut sim, key).as_deref(), Some("value"));
        }
        check_replay(&mut sim);
    }
    assert_eq!(found, BTreeSet::from([1, 2]), "both outcomes should occur");
}

#[test]
fn reload_ends_pauses_and_keeps_clocks_monotonic() {
    let (mut sim, _) = cluster_with_leader(6);
    let store = any_follower(&sim);
    let rate = ClockRate { numer: 2, denom: 1 };
    act(&mut sim, Action::Drift { store, rate });
    sim.run_ms(2_000);
    let before = sim.server(store).expect("server is down").store().expect("no store").view().now;
    act(&mut sim, Action::Pause { store });
    sim.reload();
    sim.run_ms(200);
    let stores = sim.conductor_mut().frame().stores;
    assert!(stores.iter().all(|store| store.status != ProcessStatus::Paused));
    let after = sim.server(store).expect("server is down").store().expect("no store").view().now;
    assert!(after > before, "{before} {after}");
    check_replay(&mut sim);
}
