//! Region merge in a whole cluster: requests, the scheduler, clients and recordings.

use cluster::{Recording, replay::replay, simulator::Simulation};
use frames::action::Action;
use types::{
    admin::{AdminError, AdminState},
    id::RegionId,
    raft::LogIndex,
    scheduler::{OperatorRequest, OperatorStep},
    store::{AdminCommand, AdminRequest, Region},
};

use crate::{
    admin::{change_voters_command, five_store_cluster},
    support::{
        act, change_setting, check_replay, crash, frame, read, region_count, send_admin_command,
        split_command, store, write,
    },
};

const R1: RegionId = RegionId::new(1);

/// Splits the first region at `m`, and returns the cluster and the new region.
fn split_cluster(scheduler: bool) -> (Simulation, RegionId) {
    let mut sim = five_store_cluster(scheduler);
    send_admin_command(&mut sim, store(1), split_command("m"));
    sim.run_ms(1_000);
    write(&mut sim, "x", "2");
    let target = regions(&mut sim)[1].id;
    (sim, target)
}

fn regions(sim: &mut Simulation) -> Vec<Region> {
    frame(sim).regions.into_iter().map(|shown| shown.region).collect()
}

fn merge_directly(sim: &mut Simulation, target: RegionId) {
    send_admin_command(sim, store(1), AdminCommand::Step(OperatorStep::Merge { target }));
}

fn last_result(sim: &mut Simulation) -> Option<AdminState> {
    sim.run_ms(5_000);
    assert!(sim.conductor().violation().is_none());
    frame(sim).admin.last().map(|request| request.state)
}

#[test]
fn client_with_stale_route_reads_merged_region() {
    for scheduler in [false, true] {
        let (mut sim, target) = split_cluster(scheduler);
        merge_directly(&mut sim, target);
        assert_eq!(last_result(&mut sim), Some(AdminState::Done));
        assert_eq!(frame(&mut sim).region.id, target);
        assert_eq!(read(&mut sim, "a").as_deref(), Some("1"));
        sim.reload();
        sim.run_ms(3_000);
        assert_eq!(regions(&mut sim).len(), 1);
        assert_eq!(read(&mut sim, "a").as_deref(), Some("1"));
    }
}

#[test]
fn merge_replays_from_recording_and_share_link() {
    let (mut sim, target) = split_cluster(true);
    merge_directly(&mut sim, target);
    assert_eq!(last_result(&mut sim), Some(AdminState::Done));
    let segments = check_replay(&mut sim);
    let link = Recording::decode(sim.recording()).expect("invalid recording").encode_link();
    let shared = Recording::decode_any(&link).expect("invalid link");
    assert_eq!(replay(&shared).expect("the replay diverged").segments, segments);
}

#[test]
fn only_scheduler_merges_misaligned_regions() {
    let (mut sim, target) = split_cluster(true);
    send_admin_command(&mut sim, store(1), change_voters_command(&[1, 4, 5]));
    sim.run_ms(2_000);
    merge_directly(&mut sim, target);
    assert_eq!(last_result(&mut sim), Some(AdminState::Failed(AdminError::NotAligned)));
    let request = OperatorRequest::Merge { region: R1, target };
    act(&mut sim, Action::Operator { request });
    assert_eq!(last_result(&mut sim), Some(AdminState::Done));
    sim.run_ms(3_000);
    assert_eq!([1, 2, 3, 4, 5].map(|n| region_count(&sim, store(n))), [1, 1, 1, 0, 0]);
    assert_eq!(read(&mut sim, "a").as_deref(), Some("1"));
}

#[test]
fn merge_names_replica_that_is_down() {
    let (mut sim, target) = split_cluster(false);
    crash(&mut sim, store(3));
    let before = regions(&mut sim);
    merge_directly(&mut sim, target);
    let error = AdminError::PeerDown(store(3));
    assert_eq!(last_result(&mut sim), Some(AdminState::Failed(error)));
    assert_eq!(regions(&mut sim), before);
}

#[test]
fn rollback_fails_merge_request() {
    let mut rollbacks = 0;
    for delay_ms in (0..100).step_by(10) {
        let (mut sim, target) = split_cluster(false);
        merge_directly(&mut sim, target);
        sim.run_ms(delay_ms);
        let request = AdminRequest { region: target, command: change_voters_command(&[1, 2]) };
        act(&mut sim, Action::Admin { store: store(1), request });
        last_result(&mut sim);
        let state = frame(&mut sim).admin.iter().rev().nth(1).map(|request| request.state);
        let first = regions(&mut sim).remove(0);
        assert_eq!(state == Some(AdminState::Done), first.id == target);
        let is_rolled_back = state == Some(AdminState::Failed(AdminError::RegionChanged));
        assert_eq!(is_rolled_back, first.id == R1 && first.epoch.version == 4);
        rollbacks += u32::from(is_rolled_back);
        write(&mut sim, "a", "3");
    }
    assert!(rollbacks > 0);
}

#[test]
fn scheduler_merges_small_regions_only_when_enabled_and_settled() {
    let (mut sim, _) = split_cluster(true);
    sim.run_ms(12_000);
    assert_eq!(regions(&mut sim).len(), 2);
    // Each region has two bytes.
    for (limit, expected) in [(3, 2), (4, 1)] {
        change_setting(&mut sim, "merge_max_bytes", limit);
        sim.run_ms(1_000);
        assert_eq!(regions(&mut sim).len(), expected);
    }
    let region = regions(&mut sim)[0].id;
    let request = OperatorRequest::Split { region, key: None };
    act(&mut sim, Action::Operator { request });
    for (ms, expected) in [(9_000, 2), (3_000, 1)] {
        sim.run_ms(ms);
        assert_eq!(regions(&mut sim).len(), expected);
    }
}

#[test]
fn automatic_splits_and_merges_do_not_alternate() {
    let mut sim = five_store_cluster(true);
    for (name, value) in [
        ("region_split_bytes", 20),
        ("region_max_bytes", 40),
        ("merge_max_bytes", 1_000),
        ("split_merge_interval_ms", 0),
    ] {
        change_setting(&mut sim, name, value);
    }
    for nth in 0..12 {
        write(&mut sim, &format!("key{nth:02}"), "value");
    }
    sim.run_ms(5_000);
    let settled = regions(&mut sim);
    assert!(settled.len() > 2);
    sim.run_ms(5_000);
    assert_eq!(regions(&mut sim), settled);
}

#[test]
fn repeated_split_step_appends_one_entry() {
    let mut sim = five_store_cluster(true);
    let last = |sim: &mut Simulation| frame(sim).stores.iter().map(|store| store.last.index).max();
    let before = last(&mut sim);
    for _ in 0..2 {
        send_admin_command(&mut sim, store(1), split_command("m"));
    }
    sim.run_ms(1_000);
    assert_eq!(last(&mut sim), before.map(LogIndex::next));
}
