//! Configures and runs a simulation from a seed.

use std::collections::BTreeMap;

use cluster::{
    ClusterConfig, WorkloadPlan,
    rng::Rng,
    simulator::{HostConfig, Simulation, SimulationConfig},
};
use frames::{action::Action, workload::Workload};
use types::{
    settings::Settings,
    time::{US_PER_MS, VirtualTime},
};

use faults::{FaultKind, FaultTiming, random_script};

/// Derives a configuration from a seed: cluster size, timing, clients, and faults until `until`.
/// Each seed enables a random subset of the fault kinds (swarm testing).
#[must_use]
pub fn random_config(seed: u64, until: VirtualTime) -> SimulationConfig {
    let mut rng = Rng::new(&("simulation", seed));
    let latency_ms_min = rng.between(1, 15);
    let disk_ms_min = rng.between(0, 4);
    let settings = Settings {
        seed: seed & types::id::MAX_SAFE,
        stores: rng.between(3, 7),
        latency_ms_min,
        latency_ms_max: latency_ms_min + rng.below(25),
        disk_ms_min,
        disk_ms_max: disk_ms_min + rng.below(20),
        client_timeout_ms: rng.between(500, 3_000),
        // Use TinyKV's value explicitly, so that the golden hashes do not change with the web app's
        // default.
        log_gc_entries: 128_000,
        ..Settings::default()
    };
    let clients = u32::try_from(rng.between(1, 4)).expect("value fits in u32");
    let kinds: Vec<FaultKind> = FaultKind::BASIC.into_iter().filter(|_| rng.chance(600)).collect();
    SimulationConfig {
        cluster: ClusterConfig {
            settings,
            workload: Some(WorkloadPlan { clients, ..WorkloadPlan::default() }),
        },
        script: random_script(seed, &settings, until, &kinds, FaultTiming::DEFAULT),
        host: HostConfig::new(seed),
    }
}

/// Returns how many times each kind of fault has taken effect. Kinds that the host does not count
/// are omitted, and both kinds of drift share one count.
#[must_use]
pub fn effective_faults(simulation: &Simulation) -> BTreeMap<FaultKind, u64> {
    let host = simulation.counts();
    let fault_counts = simulation.conductor().fault_counts();
    let network = simulation.conductor().network_counts();
    BTreeMap::from([
        (FaultKind::Crash, host.effective_crashes),
        (FaultKind::CrashInRound, host.effective_crashes_in_round),
        (FaultKind::CrashBeforeWrite, host.crashes_before_write),
        (FaultKind::CrashAfterWrite, host.crashes_after_write),
        (FaultKind::CrashAfterMessages, host.crashes_after_messages),
        (FaultKind::SnapshotCrash, host.crashes_in_snapshot_install),
        (FaultKind::SplitCrash, host.crashes_between_split_steps),
        (FaultKind::SchedulerUnreachable, fault_counts.scheduler_unreached),
        (FaultKind::SchedulerRestart, fault_counts.scheduler_missed),
        (FaultKind::DiskFull, host.full_disks),
        (FaultKind::CorruptRow, host.rows_corrupted),
        (FaultKind::Wipe, host.disks_wiped),
        (FaultKind::Pause, fault_counts.paused),
        (FaultKind::Drift, fault_counts.drifted),
        (FaultKind::WideDrift, fault_counts.drifted),
        (FaultKind::LateAnswer, host.late_outputs),
        (FaultKind::LateDisk, host.late_disks),
        (FaultKind::LateStart, host.late_loads),
        (FaultKind::Partition, fault_counts.cut),
        (FaultKind::OneWay, fault_counts.blocked),
        (FaultKind::Loss, network.lost_chance),
        (FaultKind::LinkPlan, network.own_plan),
        (FaultKind::Bandwidth, network.queued + network.lost_full),
        (FaultKind::Clog, network.clogged),
        (FaultKind::Duplicate, fault_counts.doubled),
        (FaultKind::Reorder, fault_counts.overtaken),
        (FaultKind::Latency, fault_counts.slow),
        (FaultKind::Disk, fault_counts.slow_writes),
    ])
}

/// Runs a seed with faults for `virtual_seconds` and returns the run hash, which is identical
/// across builds and platforms.
#[must_use]
pub fn run_hash(seed: u64, virtual_seconds: u64) -> u64 {
    simulate(seed, virtual_seconds).conductor().run_hash()
}

/// Returns the run hash of a cluster without faults after one second of a workload that is heavy
/// enough to be batched.
pub(crate) fn batched_run_hash(seed: u64) -> u64 {
    let mut simulation = Simulation::new(SimulationConfig::without_faults(seed));
    simulation.run_ms(2_000);
    let workload = Workload { per_second: 1_000, ..Workload::default() };
    simulation.act(Action::Workload(Some(workload))).expect("the workload is valid");
    simulation.run_ms(1_000);
    simulation.conductor().run_hash()
}

fn simulate(seed: u64, virtual_seconds: u64) -> Simulation {
    let until = VirtualTime::new(virtual_seconds * 1_000 * US_PER_MS);
    let mut simulation = Simulation::new(random_config(seed, until));
    simulation.conductor_mut().stop_recording();
    simulation.conductor_mut().ignore_data();
    simulation.run_until(until);
    simulation
}
