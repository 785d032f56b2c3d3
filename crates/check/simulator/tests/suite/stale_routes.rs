//! Tests that a client reaches every region with a quorum, even with a stale route cache.

use types::{action::Action, frame::OperationState, id::StoreId, raft::Role};

use crate::{
    admin::{cluster, voters},
    support::{Sim, act, admin, crash, frame, isolate, put, set, split_at, state, store, submit},
};

/// Returns the number of attempts until a write to `key` is acknowledged.
fn writes_needed(sim: &mut Sim, key: &str) -> u32 {
    let is_acknowledged = |_: &u32| {
        let id = submit(sim, put(key, "v"), None);
        sim.run_ms(4_000);
        matches!(state(sim, id), OperationState::Done { .. })
    };
    (1..=5).find(is_acknowledged).expect("no write succeeded")
}

/// Sends a voter change to the leader outside of `stale`, and waits for it.
fn move_region(sim: &mut Sim, stale: &[StoreId], to: &[u64]) {
    sim.run_ms(3_000);
    let stores = frame(sim).stores.into_iter();
    let mut leaders = stores.filter(|it| it.role == Role::Leader && !stale.contains(&it.id));
    let leader = leaders.next().expect("no leader").id;
    admin(sim, leader, voters(to));
    sim.run_ms(3_000);
}

#[test]
fn region_moved_while_scheduler_is_down() {
    let mut sim = cluster(true);
    move_region(&mut sim, &[], &[4, 5]);
    crash(&mut sim, StoreId::SCHEDULER);
    assert_eq!(writes_needed(&mut sim, "a"), 1);
}

#[test]
fn deposed_leader_is_only_cached_peer_left() {
    let mut sim = cluster(false);
    isolate(&mut sim, &[store(1)]);
    move_region(&mut sim, &[store(1)], &[4, 5]);
    assert_eq!(writes_needed(&mut sim, "a"), 1);
}

/// S1 and S2 are a majority of the cached peers, and both still consider S1 the leader.
#[test]
fn stale_peers_outnumber_current_ones() {
    let stale = [store(1), store(2)];
    let mut sim = cluster(false);
    move_region(&mut sim, &[], &[1, 2, 3, 4, 5]);
    isolate(&mut sim, &stale);
    move_region(&mut sim, &stale, &[5]);
    assert!(writes_needed(&mut sim, "a") <= 2);
}

#[test]
fn key_moved_to_new_region_and_old_one_is_down() {
    let mut sim = cluster(false);
    admin(&mut sim, store(1), split_at("m"));
    move_region(&mut sim, &[], &[4]);
    crash(&mut sim, store(4));
    assert_eq!(writes_needed(&mut sim, "x"), 1);
}

#[test]
fn empty_cache_while_scheduler_is_down() {
    for timeout_ms in [100, 3_000] {
        let mut sim = cluster(true);
        set(&mut sim, "client_timeout_ms", timeout_ms);
        crash(&mut sim, StoreId::SCHEDULER);
        act(&mut sim, Action::ForgetRoutes);
        assert!(writes_needed(&mut sim, "a") <= 2);
    }
}
