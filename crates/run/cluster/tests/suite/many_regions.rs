//! Multi-region tests: splits under client load, with and without faults.

use bytes::Bytes;
use cluster::{
    History, WorkloadPlan,
    simulator::{HostConfig, Simulation, SimulationConfig},
};
use faults::{FaultKind, FaultTiming, random_script};
use frames::action::Action;
use linearizability::{Budget, Verdict};
use raftstore::audit;
use types::{
    id::StoreId,
    settings::Settings,
    store::{Command, CommandResult, ReadMode},
};

use crate::support::{seconds, submit, wait_for_result};

/// Faults that cause leader changes, quorum loss and message loss.
const DISRUPTIVE_FAULTS: [FaultKind; 3] = [FaultKind::Crash, FaultKind::Partition, FaultKind::Loss];
/// How long clients keep issuing operations.
const WORKLOAD_SECONDS: u64 = 15;

fn multi_region_config(seed: u64, kinds: &[FaultKind]) -> SimulationConfig {
    let mut config = SimulationConfig::without_faults(seed);
    config.cluster.settings = Settings {
        seed,
        scheduler: true,
        latency_ms_min: 3,
        latency_ms_max: 8,
        disk_ms_min: 1,
        disk_ms_max: 3,
        client_timeout_ms: 1_000,
        region_max_bytes: 300,
        region_split_bytes: 200,
        log_gc_entries: if kinds.is_empty() { 128_000 } else { 100 },
        ..Settings::default()
    };
    config.cluster.workload = Some(WorkloadPlan {
        clients: 4,
        keys: 60,
        think_ms_max: 20,
        put_permille: 400,
        append_permille: 50,
        delete_permille: 50,
        scan_permille: 50,
        compare_and_set_permille: 50,
        until: Some(seconds(WORKLOAD_SECONDS)),
        ..WorkloadPlan::default()
    });
    let until = seconds(WORKLOAD_SECONDS);
    let settings = config.cluster.settings;
    config.script = random_script(seed, &settings, until, kinds, FaultTiming::DEFAULT);
    config
}

fn check_no_violation(sim: &Simulation, seed: u64) {
    if let Some(violation) = sim.conductor().violation() {
        panic!("seed {seed}: {violation}");
    }
}

/// Returns a configuration that combines region moves, an unreliable host and periodic scheduler
/// crashes. The seed selects the read mode and whether sessions are enabled.
fn unreliable_config(seed: u64) -> SimulationConfig {
    let mut config = multi_region_config(seed, &FaultKind::BASIC);
    let settings = &mut config.cluster.settings;
    settings.replicas = 3;
    settings.balance_region = true;
    settings.balance_leader = true;
    settings.repair = true;
    settings.store_down_ms = 2_000;
    settings.read_mode = ReadMode::ALL[(seed % 3) as usize];
    settings.sessions = (seed % 2 == 1).into();
    // With a threshold of 1, idle regions hibernate on every store that has at least two peers.
    settings.hibernate_above = if seed.is_multiple_of(3) { 1 } else { 64 };
    config.host = HostConfig::unreliable(seed);
    let scheduler = StoreId::SCHEDULER;
    for second in (2..WORKLOAD_SECONDS).step_by(4) {
        let store = scheduler;
        let crash = (seconds(second), Action::Crash { store }.into());
        let start = (seconds(second + 1), Action::Start { store }.into());
        config.script.extend([crash, start]);
    }
    config.script.sort_by_key(|(at, _)| *at);
    config
}

/// Runs a simulation and checks the invariants, linearizability and the disk contents. Returns the
/// final number of regions and the number of client operations.
fn run_and_check(seed: u64, config: SimulationConfig) -> (usize, usize) {
    let initial = config.cluster.settings;
    let mut sim = Simulation::new(config);
    sim.conductor_mut().stop_recording();
    sim.conductor_mut().enable_invariant_checks();
    sim.conductor_mut().enable_ui_client_history();
    let mut events = History::default();
    for second in 1..=WORKLOAD_SECONDS + 1 {
        sim.run_until(seconds(second));
        check_no_violation(&sim, seed);
        events.extend(sim.conductor_mut().take_history());
    }
    sim.heal(&initial);
    for store in 0..=initial.stores {
        // This fails harmlessly for stores that are already running.
        drop(sim.act(Action::Start { store: StoreId::new(store) }));
    }
    sim.run_ms(3_000);
    let regions = read_all_keys(&mut sim);
    check_no_violation(&sim, seed);
    events.extend(sim.conductor_mut().take_history());
    let converted = events.convert().expect("incomplete history");
    let count = converted.len();
    let history = linearizability::History::new(converted).expect("invalid history");
    let report = linearizability::check(&history, Budget::default());
    let is_linearizable = matches!(report.verdict, Verdict::Linearizable { .. });
    assert!(is_linearizable, "seed {seed}: {:?}", report.verdict);
    let disks = (1..=initial.stores).map(StoreId::new);
    let disks = disks.map(|id| (id, sim.disk(id).expect("no disk").image()));
    let report = audit::check(&disks.collect::<Vec<_>>());
    assert!(report.is_clean(), "seed {seed}: {:?}", report.findings);
    (regions, count)
}

/// Reads every key and returns the scheduler's region count.
fn read_all_keys(sim: &mut Simulation) -> usize {
    for key in 0..60 {
        let key = Bytes::from(format!("k{key:03}"));
        let id = submit(sim, Command::get(key), None);
        assert!(matches!(wait_for_result(sim, id), CommandResult::Get { .. }));
    }
    let scheduler = sim.server(StoreId::SCHEDULER).and_then(|server| server.scheduler());
    scheduler.expect("no scheduler").cluster().map().len()
}

#[test]
fn regions_split_under_load() {
    for seed in 0..4 {
        let (regions, operations) = run_and_check(seed, multi_region_config(seed, &[]));
        assert!(regions > 3, "seed {seed}: {regions} regions");
        assert!(operations > 500, "seed {seed}: {operations} operations");
    }
}

#[test]
fn regions_survive_faults_and_compaction() {
    let mut regions = 0;
    for seed in 0..8 {
        regions += run_and_check(seed, multi_region_config(seed, &DISRUPTIVE_FAULTS)).0;
    }
    assert!(regions > 24, "{regions} regions in all runs");
}

#[test]
fn regions_survive_basic_faults() {
    for seed in 100..108 {
        run_and_check(seed, multi_region_config(seed, &FaultKind::BASIC));
    }
}

#[test]
fn regions_survive_moves_and_scheduler_crashes() {
    // The last three seeds are regression cases.
    for seed in (200..205).chain([1001, 1011, 1131]) {
        run_and_check(seed, unreliable_config(seed));
    }
}

mod nightly {
    use super::*;

    #[test]
    #[ignore = "slow: more seeds"]
    fn regions_survive_faults_on_many_seeds() {
        for nth in 0..12 {
            run_and_check(4 + nth, multi_region_config(4 + nth, &[]));
            run_and_check(8 + nth, multi_region_config(8 + nth, &DISRUPTIVE_FAULTS));
            run_and_check(108 + nth, multi_region_config(108 + nth, &FaultKind::BASIC));
            run_and_check(205 + nth, unreliable_config(205 + nth));
        }
    }
}
