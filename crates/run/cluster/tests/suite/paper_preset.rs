//! The `raft` preset starts where the paper starts, and numbers its regions consecutively.

use cluster::simulator::{Simulation, SimulationConfig};
use frames::action::Action;
use types::{
    id::StoreId,
    raft::{LogIndex, Preset, Term},
};

use crate::support::{
    act, check_replay, crash, frame, send_admin_command, split_command, start_store,
    wait_for_leader,
};

pub(crate) fn paper_cluster() -> Simulation {
    let mut config = SimulationConfig::without_faults(1);
    config.cluster.settings.preset = Preset::Raft;
    config.cluster.settings.scheduler = true;
    let mut sim = Simulation::new(config);
    sim.conductor_mut().enable_invariant_checks();
    sim
}

/// Splits the first region, and returns the IDs of all regions.
fn split(sim: &mut Simulation, key: &str) -> Vec<u64> {
    sim.run_ms(3_000);
    let leader = frame(sim).regions[0].leader.expect("no leader");
    send_admin_command(sim, leader, split_command(key));
    sim.run_ms(1_000);
    frame(sim).regions.iter().map(|shown| shown.region.id.get()).collect()
}

#[test]
fn first_entry_has_index_one_and_term_one() {
    let mut sim = paper_cluster();
    wait_for_leader(&mut sim, &[]);
    sim.run_ms(200);
    for store in frame(&mut sim).stores {
        assert_eq!((store.last.index, store.last.term), (LogIndex::new(1), Term::new(1)));
    }
}

#[test]
fn region_ids_are_consecutive_across_restarts() {
    let mut sim = paper_cluster();
    assert_eq!(split(&mut sim, "t"), [1, 2]);
    crash(&mut sim, StoreId::SCHEDULER);
    start_store(&mut sim, StoreId::SCHEDULER);
    assert_eq!(split(&mut sim, "m"), [1, 3, 2]);
    sim.reload();
    assert_eq!(split(&mut sim, "d"), [1, 4, 3, 2]);
    check_replay(&mut sim);
}

#[test]
fn region_id_is_not_handed_out_before_it_is_on_disk() {
    let mut sim = paper_cluster();
    sim.run_ms(1_000);
    act(&mut sim, Action::FillDisk { store: StoreId::SCHEDULER, full: true });
    assert_eq!(split(&mut sim, "m"), [1]);
}
