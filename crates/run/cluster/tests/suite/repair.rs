//! The scheduler's automatic steps never cost a region its quorum.

use cluster::simulator::{Simulation, SimulationConfig};
use frames::action::Action;
use types::{id::StoreId, scheduler::OperatorRequest, settings::Settings};

use crate::support::{
    act, change_setting, crash, frame, send_admin_command, split_command, store, write,
};

/// Five stores, of which S1 to S3 have a replica.
fn cluster() -> Simulation {
    let mut config = SimulationConfig::without_faults(1);
    config.cluster.settings = Settings {
        stores: 5,
        replicas: 3,
        scheduler: true,
        repair: true,
        store_down_ms: 10_000,
        ..config.cluster.settings
    };
    let mut sim = Simulation::new(config);
    sim.conductor_mut().enable_invariant_checks();
    write(&mut sim, "a", "1");
    sim.run_ms(1_000);
    sim
}

/// Runs for `ms`, and asserts that every region has a quorum throughout.
fn run_with_quorum(sim: &mut Simulation, ms: u64) {
    for _ in 0..ms / 100 {
        sim.run_ms(100);
        assert_eq!(frame(sim).outages, [], "at {}", sim.conductor().now());
    }
    assert_eq!(sim.conductor().violation(), None);
}

fn member_stores(sim: &mut Simulation) -> Vec<StoreId> {
    frame(sim).region.peers.iter().map(|peer| peer.store).collect()
}

#[test]
fn repair_survives_a_crash_of_its_target() {
    for delay_ms in [0, 1_000, 4_000, 8_000, 9_500] {
        let mut sim = cluster();
        crash(&mut sim, store(3));
        sim.run_ms(delay_ms);
        crash(&mut sim, store(4));
        run_with_quorum(&mut sim, 30_000);
        assert_eq!(member_stores(&mut sim), [1, 2, 5].map(store), "{delay_ms} ms");
        write(&mut sim, "a", "2");
    }
}

#[test]
fn move_off_an_offline_store_keeps_the_quorum() {
    let mut sim = cluster();
    crash(&mut sim, store(3));
    crash(&mut sim, store(4));
    sim.run_ms(2_000);
    act(&mut sim, Action::Operator { request: OperatorRequest::TakeOffline { store: store(3) } });
    run_with_quorum(&mut sim, 30_000);
    assert_eq!(member_stores(&mut sim), [1, 2, 5].map(store));
}

#[test]
fn balancing_keeps_the_quorum() {
    let mut sim = cluster();
    for key in ["t", "p", "m", "h", "c"] {
        let leader = frame(&mut sim).regions[0].leader.expect("no leader");
        send_admin_command(&mut sim, leader, split_command(key));
        sim.run_ms(1_000);
    }
    crash(&mut sim, store(3));
    crash(&mut sim, store(4));
    sim.run_ms(2_000);
    change_setting(&mut sim, "balance_region", 1);
    run_with_quorum(&mut sim, 30_000);
}
