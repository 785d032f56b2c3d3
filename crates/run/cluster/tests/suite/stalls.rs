use cluster::simulator::Simulation;
use frames::{OperationState, ProcessStatus};
use types::id::StoreId;

use crate::support::{
    check_agreement, check_replay, cluster_with_leader, converge, crash, frame, operation_state,
    peer, start_store, submit, wait_for_leader, write,
};

fn process_status(sim: &mut Simulation, id: StoreId) -> ProcessStatus {
    let frame = frame(sim);
    let store = frame.stores.into_iter().find(|store| store.id == id);
    store.expect("store not in frame").status
}

#[test]
fn stalled_leader_is_replaced_and_catches_up() {
    for seed in 0..10 {
        let (mut sim, stuck) = cluster_with_leader(seed);
        sim.set_stuck(stuck, true);
        let leader = wait_for_leader(&mut sim, &[stuck]);
        assert_eq!(process_status(&mut sim, stuck), ProcessStatus::Late);
        assert_ne!(leader, stuck);
        write(&mut sim, "key", "value");
        sim.run_ms(1_000);
        sim.set_stuck(stuck, false);
        sim.run_ms(2_000);
        assert_eq!(process_status(&mut sim, stuck), ProcessStatus::Up);
        assert_eq!(check_agreement(&sim), Ok(()), "seed {seed}");
        check_replay(&mut sim);
    }
}

#[test]
fn messages_to_stalled_store_are_queued() {
    let (mut sim, leader) = cluster_with_leader(11);
    let follower = if leader == StoreId::new(1) { StoreId::new(2) } else { StoreId::new(1) };
    write(&mut sim, "key", "the client knows the leader now");
    sim.set_stuck(follower, true);
    for nth in 0..5 {
        write(&mut sim, "key", &nth.to_string());
    }
    let behind = peer(&sim, leader).last.index;
    sim.set_stuck(follower, false);
    sim.run_ms(200);
    assert!(peer(&sim, follower).last.index >= behind, "queued appends were not delivered");
}

#[test]
fn stalled_store_can_crash_and_restart() {
    for seed in 0..10 {
        let (mut sim, stuck) = cluster_with_leader(seed);
        sim.set_stuck(stuck, true);
        sim.run_ms(700);
        assert_eq!(process_status(&mut sim, stuck), ProcessStatus::Late);
        crash(&mut sim, stuck);
        sim.run_ms(200);
        start_store(&mut sim, stuck);
        converge(&mut sim);
        check_replay(&mut sim);
    }
}

#[test]
fn request_to_stalled_store_has_unknown_result_until_reply() {
    let (mut sim, stuck) = cluster_with_leader(2);
    sim.set_stuck(stuck, true);
    sim.run_ms(200);
    let id = submit(&mut sim, crate::support::put("key", "value"), Some(stuck));
    sim.run_ms(4_000);
    assert!(matches!(operation_state(&mut sim, id), OperationState::Unknown { .. }));
    sim.set_stuck(stuck, false);
    sim.run_ms(2_000);
    let settled = operation_state(&mut sim, id);
    let known = matches!(settled, OperationState::Failed { .. } | OperationState::Done { .. });
    assert!(known, "{settled:?}");
}
