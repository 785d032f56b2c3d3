//! Tests that a heavy workload costs a bounded number of store calls and disk writes.

use cluster::{
    HistoryChecker,
    simulator::{Simulation, SimulationConfig},
};
use frames::{action::Action, workload::Workload};
use types::{id::StoreId, raft::Preset, settings::Settings, verdict::HistoryVerdict};

use crate::support::{
    act, change_setting, check_replay, crash, frame, isolate, peer, store, wait_for_leader,
};

fn writes(per_second: u32) -> Workload {
    Workload { per_second, write_percent: 100, ..Workload::default() }
}

/// Starts `workload` on three stores. Returns the cluster and its leader.
fn start(preset: Preset, workload: Workload) -> (Simulation, StoreId) {
    let mut config = SimulationConfig::without_faults(7);
    config.cluster.settings = Settings { stores: 3, preset, ..config.cluster.settings };
    let mut sim = Simulation::new(config);
    let leader = wait_for_leader(&mut sim, &[]);
    act(&mut sim, Action::Workload(Some(workload)));
    sim.run_ms(500);
    (sim, leader)
}

/// Runs for one second, and returns the number of operations that were acknowledged.
fn throughput(sim: &mut Simulation) -> u64 {
    let before = frame(sim).load.done;
    sim.run_ms(1_000);
    frame(sim).load.done - before
}

/// Runs for a while, and returns whether messages then arrive only at multiples of `ms`.
fn arrives_every(sim: &mut Simulation, ms: u64) -> bool {
    sim.run_ms(500);
    frame(sim);
    sim.run_ms(200);
    let arrived = frame(sim).arrived;
    !arrived.is_empty() && arrived.iter().all(|message| message.due.get() % (ms * 1_000) == 0)
}

#[test]
fn disk_writes_do_not_grow_with_request_rate() {
    for per_second in [200, 5_000] {
        let (mut sim, _) = start(Preset::TinyKv, writes(per_second));
        let (done, requested) = (throughput(&mut sim), u64::from(per_second));
        assert!(done.abs_diff(requested) <= requested / 10, "{done}");
        for store in frame(&mut sim).stores {
            assert!((30..=40).contains(&store.writes_per_second), "{store:?}");
        }
    }
}

#[test]
fn enough_sessions_sustain_a_heavy_workload() {
    let workload = Workload { clients: 1_024, ..writes(2_000) };
    let (mut sim, _) = start(Preset::Mit6824, workload);
    let done = throughput(&mut sim);
    assert!(done > 1_800, "{done}");
}

#[test]
fn messages_are_batched_only_during_a_heavy_workload() {
    let (mut sim, _) = start(Preset::TinyKv, writes(50));
    assert!(arrives_every(&mut sim, 25));
    act(&mut sim, Action::Workload(Some(writes(20))));
    assert!(!arrives_every(&mut sim, 25));
    act(&mut sim, Action::Workload(Some(writes(50))));
    act(&mut sim, Action::Workload(None));
    assert!(!arrives_every(&mut sim, 25));
}

#[test]
fn batch_interval_shrinks_with_tick() {
    let (mut sim, _) = start(Preset::TinyKv, writes(200));
    change_setting(&mut sim, "tick_ms", 20);
    assert!(arrives_every(&mut sim, 10));
    assert!(!arrives_every(&mut sim, 25));
}

/// Raft waits for every write, and the keys are too few to force a flush.
#[test]
fn steady_workload_on_many_keys_is_flushed() {
    let workload = Workload { keys: 1_000, ..writes(5_000) };
    let (mut sim, leader) = start(Preset::TinyKv, workload);
    sim.run_ms(4_500);
    let peer = peer(&sim, leader);
    assert!(peer.applied.get() > 20_000 && peer.applied.since(peer.flushed) < 17_000);
}

#[test]
fn batched_run_with_faults_is_linearizable_and_replayable() {
    let workload = Workload { write_percent: 50, ..writes(1_000) };
    let (mut sim, first) = start(Preset::TinyKv, workload);
    isolate(&mut sim, &[first]);
    sim.run_ms(3_500);
    let second = wait_for_leader(&mut sim, &[first]);
    act(&mut sim, Action::Heal);
    sim.run_ms(500);
    crash(&mut sim, second);
    sim.run_ms(4_000);
    assert!(throughput(&mut sim) > 900);
    act(&mut sim, Action::Workload(None));
    act(&mut sim, Action::Start { store: second });
    sim.run_ms(3_000);
    let state = |id| {
        let peer = peer(&sim, store(id));
        (peer.applied, peer.data)
    };
    assert!(state(1) == state(2) && state(1) == state(3));
    let mut checker = HistoryChecker::new(true);
    for event in &sim.conductor_mut().take_history().events {
        checker.observe(event);
    }
    assert_eq!(checker.check().verdict, HistoryVerdict::Linearizable);
    check_replay(&mut sim);
}
