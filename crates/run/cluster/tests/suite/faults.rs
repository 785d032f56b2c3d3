use std::ops::Range;

use cluster::simulator::{HostConfig, ScriptStep, Simulation, SimulationConfig};
use faults::{FaultKind, FaultTiming, random_script};
use frames::action::Action;

use crate::support::{
    converge,
    invariants::{Invariants, acknowledged_writes, assert_writes_persisted},
    seconds,
};

/// Runs a simulation with faults and checks all invariants. Then heals the cluster, and asserts
/// that it converges and that no acknowledged write is lost.
fn check_safety(seed: u64, config: SimulationConfig) -> Run {
    let mut config = config;
    config.host.observe = true;
    let mut sim = Simulation::new(config);
    sim.conductor_mut().stop_recording();
    let mut invariants = Invariants::new(&sim);
    for second in 1..=15 {
        sim.run_until(seconds(second));
        invariants.check_invariants(&mut sim);
    }
    converge(&mut sim);
    invariants.check_invariants(&mut sim);
    let history = sim.conductor_mut().take_history();
    assert_eq!(history.skipped, 0, "seed {seed}");
    let acknowledged = acknowledged_writes(&history);
    sim.run_ms(1_000);
    assert_writes_persisted(&sim, &acknowledged);
    Run { writes: acknowledged.len(), leaders: invariants.counts().leaders, sim }
}

struct Run {
    writes: usize,
    leaders: u64,
    sim: Simulation,
}

fn config_with_faults(seed: u64, kinds: &[FaultKind]) -> SimulationConfig {
    let until = seconds(15);
    let mut config = soak::random_config(seed, until);
    config.script =
        random_script(seed, &config.cluster.settings, until, kinds, FaultTiming::DEFAULT);
    config
}

#[test]
fn random_faults_preserve_safety() {
    check_random_faults(0..40);
}

fn check_random_faults(seeds: Range<u64>) {
    let runs = seeds.end - seeds.start;
    let (mut writes, mut leaders) = (0, 0);
    for seed in seeds {
        let run = check_safety(seed, soak::random_config(seed, seconds(15)));
        writes += run.writes;
        leaders += run.leaders;
    }
    assert!(writes as u64 > 50 * runs, "only {writes} writes were acknowledged");
    assert!(leaders > 2 * runs, "only {leaders} elections were won");
}

#[test]
fn loss_duplication_and_reordering_are_safe() {
    for seed in 100..120 {
        let kinds = [FaultKind::Loss, FaultKind::Duplicate, FaultKind::Reorder];
        let run = check_safety(seed, config_with_faults(seed, &kinds));
        assert!(run.writes > 0, "seed {seed}");
    }
}

#[test]
fn pending_disk_write_may_or_may_not_survive_crash() {
    let (mut kept, mut lost) = (0, 0);
    for seed in 200..230 {
        let mut config = config_with_faults(seed, &[FaultKind::Crash, FaultKind::Disk]);
        config.cluster.settings.disk_ms_min = 20;
        config.cluster.settings.disk_ms_max = 60;
        config.script.retain(|(_, step)| !matches!(step, ScriptStep::Act(Action::Set { .. })));
        let run = check_safety(seed, config);
        kept += run.sim.counts().open_writes_kept;
        lost += run.sim.counts().open_writes_lost;
    }
    assert!(kept > 10 && lost > 10, "{kept} kept, {lost} lost");
}

#[test]
fn unreliable_host_preserves_safety() {
    let mut counts = [0; 5];
    for seed in 300..330 {
        let mut config = soak::random_config(seed, seconds(15));
        config.host = HostConfig::unreliable(seed);
        let run = check_safety(seed, config);
        let seen = run.sim.counts();
        let seen = [
            seen.late_outputs,
            seen.late_disks,
            seen.late_loads,
            seen.crashes_unanswered,
            seen.crashes_answered,
        ];
        counts.iter_mut().zip(seen).for_each(|(count, seen)| *count += seen);
    }
    assert!(counts.iter().all(|count| *count > 5), "too few host faults: {counts:?}");
}

mod nightly {
    use super::*;

    #[test]
    #[ignore = "slow: more seeds"]
    fn random_faults_preserve_safety_on_many_seeds() {
        check_random_faults(40..100);
    }
}
