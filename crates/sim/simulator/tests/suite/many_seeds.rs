//! Runs hundreds of Raft groups with random sizes, timing and faults, checking invariants after
//! every step.
//!
//! `GROUP_SEED=17 GROUP_PRESET=etcd cargo test -p simulator many_seeds --
//! --nocapture` runs a single group. `GROUP_SEEDS` sets the number of seeds.

use std::{ops::Range, thread};

use simulator::group::trial::{Failure, Reason, Trial, TrialStats, run};
use types::raft::Preset;

/// The number of seeds, over all presets.
const SEED_COUNT: u64 = 200;
/// Additional seeds for the nightly tests.
const EXTRA_SEED_COUNT: u64 = 1_800;
const THREADS: usize = 2;

/// Reads an override from the environment.
#[expect(
    clippy::disallowed_methods,
    reason = "the environment only selects seeds, so runs stay deterministic"
)]
fn env_override(name: &str) -> Option<String> {
    std::env::var(name).ok()
}

/// Builds one trial per seed in `default_seeds`, cycling through the presets. `GROUP_SEED` and
/// `GROUP_SEEDS` override the seeds, and `GROUP_PRESET` overrides the preset.
fn build_trials(default_seeds: Range<u64>) -> Vec<Trial> {
    let number = |name| env_override(name).map(|text| text.parse().expect("invalid number"));
    let preset = env_override("GROUP_PRESET").map(|name| {
        let mut presets = Preset::PROTOCOLS.into_iter();
        let found = presets.find(|preset| preset.name() == name);
        found.expect("unknown preset")
    });
    let seeds = match number("GROUP_SEED") {
        Some(seed) => seed..seed + 1,
        None => number("GROUP_SEEDS").map_or(default_seeds, |count| 0..count),
    };
    let presets = Preset::PROTOCOLS.into_iter().cycle();
    seeds.zip(presets).map(|(seed, next)| Trial::new(seed, preset.unwrap_or(next))).collect()
}

/// Formats a failure with the command that reproduces it and, for a single seed, its trace.
fn format_failure(failure: &Failure) -> String {
    let (seed, preset) = (failure.seed, failure.preset.name());
    let mut text = format!(
        "{failure}\n  GROUP_SEED={seed} GROUP_PRESET={preset} cargo test -p simulator many_seeds"
    );
    if let Reason::Violation(violation) = &failure.reason
        && env_override("GROUP_SEED").is_some()
    {
        for step in &violation.trace {
            text += &format!("\n    {step}");
        }
    }
    text
}

fn run_trials(trials: &[Trial]) -> (Vec<TrialStats>, Vec<String>) {
    let (mut outcomes, mut failures) = (Vec::new(), Vec::new());
    thread::scope(|scope| {
        let share = |nth| trials.iter().skip(nth).step_by(THREADS);
        let start = |nth| scope.spawn(move || share(nth).map(run).collect::<Vec<_>>());
        let handles: Vec<_> = (0..THREADS).map(start).collect();
        for handle in handles {
            for result in handle.join().expect("worker thread panicked") {
                match result {
                    Ok(outcome) => outcomes.push(outcome),
                    Err(failure) => failures.push(format_failure(&failure)),
                }
            }
        }
    });
    (outcomes, failures)
}

/// Counts how often each event of interest, such as a leader change, happened in all trials.
fn event_counts(outcomes: &[TrialStats]) -> [(&'static str, u64); 8] {
    let sum = |field: fn(&TrialStats) -> u64| outcomes.iter().map(field).sum();
    [
        ("leader changes", sum(|o| o.counts.leader_changes)),
        ("truncations", sum(|o| o.counts.truncations)),
        ("snapshot installs", sum(|o| o.counts.snapshots)),
        ("joint phases with a leader change", sum(|o| o.counts.joint_leader_changes)),
        ("crashes that lost entries", sum(|o| o.entries_lost)),
        ("transfers completed", sum(|o| o.counts.transfers_completed)),
        ("transfers aborted", sum(|o| o.counts.transfers_aborted)),
        ("reads confirmed", sum(|o| o.counts.reads_by_round + o.counts.reads_by_lease)),
    ]
}

#[expect(clippy::print_stdout, reason = "prints a summary with --nocapture")]
fn print_summary(outcomes: &[TrialStats], counters: &[(&str, u64)], commits: u64) {
    let sum = |field: fn(&TrialStats) -> u64| outcomes.iter().map(field).sum::<u64>();
    println!("{} groups, median {commits} commits", outcomes.len());
    for (name, count) in counters {
        println!("{count:>10} {name}");
    }
    println!("{:>10} messages", sum(|o| o.messages));
    println!("{:>10} observations", sum(|o| o.counts.observations));
    let longest = outcomes.iter().map(|o| o.settled_us).max();
    let longest = longest.unwrap_or_default() / 1_000;
    println!("{longest:>10} ms maximum time to converge");
}

fn check_seeds(default_seeds: Range<u64>) {
    let trials = build_trials(default_seeds);
    let (outcomes, failures) = run_trials(&trials);
    let counters = event_counts(&outcomes);
    let mut commits: Vec<u64> = outcomes.iter().map(|o| o.counts.commits).collect();
    commits.sort_unstable();
    let commits = commits.get(commits.len() / 2).copied().unwrap_or_default();
    print_summary(&outcomes, &counters, commits);
    let (failed, all) = (failures.len(), trials.len());
    assert!(failures.is_empty(), "{failed} of {all}:\n{}", failures.join("\n"));
    let messages = outcomes.iter().map(|outcome| outcome.messages).min();
    assert!(messages >= Some(1_000), "a group had {messages:?} messages");
    // Manually selected seeds need not meet the coverage thresholds.
    if env_override("GROUP_SEED").is_none() && env_override("GROUP_SEEDS").is_none() {
        assert!(commits >= 50, "the median is {commits} commits");
        for (name, count) in counters {
            assert!(count >= all as u64 / 10, "{count} {name}");
        }
    }
}

#[test]
#[ignore = "slow: a long search"]
fn random_groups_are_safe_and_converge() {
    check_seeds(0..SEED_COUNT);
}

mod nightly {
    use super::*;

    #[test]
    #[ignore = "slow: more seeds"]
    fn random_groups_are_safe_on_many_seeds() {
        check_seeds(SEED_COUNT..SEED_COUNT + EXTRA_SEED_COUNT);
    }
}
