//! End-to-end benchmark of a five-store cluster, in virtual seconds per wall-clock second.
//! Invariants are checked after every step, and the client history at the end.

#![expect(
    clippy::disallowed_types,
    clippy::disallowed_methods,
    clippy::print_stdout,
    reason = "a benchmark measures real time and prints it"
)]

use std::time::Instant;

use cluster::{
    ClientLoop, ClusterConfig, History, KeyChoice, WorkloadPlan,
    simulator::{HostConfig, Simulation, SimulationConfig},
};
use linearizability::{Budget, Verdict};
use types::{settings::Settings, time::VirtualTime};

/// Number of runs per benchmark case, each with its own seed. The median speed is printed.
const RUNS_PER_CASE: u64 = 7;

const FIVE_CLIENTS: WorkloadPlan = WorkloadPlan {
    clients: 5,
    keys: 10,
    key_choice: KeyChoice::Uniform,
    client_loop: ClientLoop::Closed,
    think_ms_max: 70,
    put_permille: 400,
    delete_permille: 50,
    append_permille: 100,
    scan_permille: 0,
    compare_and_set_permille: 100,
    batch_permille: 0,
    family_permille: 0,
    replica_read_permille: 0,
    until: None,
};

fn main() {
    for (name, workload, seconds) in [("idle", None, 1_000), ("loaded", Some(FIVE_CLIENTS), 100)] {
        let speed = |seed| {
            let start = Instant::now();
            simulate_cluster(seed, workload, seconds);
            u128::from(seconds) * 1_000_000 / start.elapsed().as_micros()
        };
        let mut speeds: Vec<u128> = (1..=RUNS_PER_CASE).map(speed).collect();
        speeds.sort_unstable();
        let median = speeds[speeds.len() / 2];
        println!("{name}: {median} virtual seconds per second");
    }
}

fn simulate_cluster(seed: u64, workload: Option<WorkloadPlan>, seconds: u64) {
    let settings = Settings {
        seed,
        stores: 5,
        tick_ms: 10,
        heartbeat_ticks: 5,
        election_ticks: 10,
        latency_ms_min: 10,
        latency_ms_max: 15,
        disk_ms_min: 1,
        disk_ms_max: 2,
        ..Settings::default()
    };
    let mut sim = Simulation::new(SimulationConfig {
        cluster: ClusterConfig { settings, workload },
        script: Vec::new(),
        host: HostConfig::new(seed),
    });
    sim.conductor_mut().stop_recording();
    sim.conductor_mut().enable_invariant_checks();
    let mut history = History::default();
    for second in 1..=seconds {
        sim.run_until(VirtualTime::new(second * 1_000_000));
        history.extend(sim.conductor_mut().take_history());
    }
    assert!(sim.conductor().violation().is_none(), "seed {seed} breaks an invariant");
    let operations = history.convert().expect("a complete history");
    let history = linearizability::History::new(operations).expect("a well-formed history");
    let verdict = linearizability::check(&history, Budget::default()).verdict;
    assert!(matches!(verdict, Verdict::Linearizable { .. }), "seed {seed}: {verdict:?}");
}
