//! Tests that a client reaches every region with a quorum, even with a stale route cache.

use cluster::simulator::Simulation;
use frames::{OperationState, action::Action};
use types::{id::StoreId, raft::Role};

use crate::{
    admin::{change_voters_command, five_store_cluster},
    support::{
        act, change_setting, crash, frame, isolate, operation_state, put, send_admin_command,
        split_command, store, submit,
    },
};

/// Returns the number of attempts until a write to `key` is acknowledged.
fn count_write_attempts(sim: &mut Simulation, key: &str) -> u32 {
    let is_acknowledged = |_: &u32| {
        let id = submit(sim, put(key, "v"), None);
        sim.run_ms(4_000);
        matches!(operation_state(sim, id), OperationState::Done { .. })
    };
    (1..=5).find(is_acknowledged).expect("no write succeeded")
}

/// Asks the leader to change the voters to `to`, and waits for the change. The `stale` stores are
/// skipped when looking for the leader.
fn move_region(sim: &mut Simulation, stale: &[StoreId], to: &[u64]) {
    sim.run_ms(3_000);
    let stores = frame(sim).stores.into_iter();
    let mut leaders =
        stores.filter(|store| store.role == Role::Leader && !stale.contains(&store.id));
    let leader = leaders.next().expect("no leader").id;
    send_admin_command(sim, leader, change_voters_command(to));
    sim.run_ms(3_000);
}

#[test]
fn client_finds_moved_region_while_scheduler_is_down() {
    let mut sim = five_store_cluster(true);
    move_region(&mut sim, &[], &[4, 5]);
    crash(&mut sim, StoreId::SCHEDULER);
    assert_eq!(count_write_attempts(&mut sim, "a"), 1);
}

#[test]
fn client_finds_region_when_cached_leader_is_deposed() {
    let mut sim = five_store_cluster(false);
    isolate(&mut sim, &[store(1)]);
    move_region(&mut sim, &[store(1)], &[4, 5]);
    assert_eq!(count_write_attempts(&mut sim, "a"), 1);
}

/// S1 and S2 are a majority of the cached peers, and both still consider S1 the leader.
#[test]
fn client_finds_leader_despite_majority_of_stale_peers() {
    let stale = [store(1), store(2)];
    let mut sim = five_store_cluster(false);
    move_region(&mut sim, &[], &[1, 2, 3, 4, 5]);
    isolate(&mut sim, &stale);
    move_region(&mut sim, &stale, &[5]);
    assert!(count_write_attempts(&mut sim, "a") <= 2);
}

#[test]
fn client_finds_split_region_while_parent_is_down() {
    let mut sim = five_store_cluster(false);
    send_admin_command(&mut sim, store(1), split_command("m"));
    move_region(&mut sim, &[], &[4]);
    crash(&mut sim, store(4));
    assert_eq!(count_write_attempts(&mut sim, "x"), 1);
}

#[test]
fn client_with_empty_cache_writes_without_scheduler() {
    for timeout_ms in [100, 3_000] {
        let mut sim = five_store_cluster(true);
        change_setting(&mut sim, "client_timeout_ms", timeout_ms);
        crash(&mut sim, StoreId::SCHEDULER);
        act(&mut sim, Action::ForgetRoutes);
        assert!(count_write_attempts(&mut sim, "a") <= 2);
    }
}
