//! A short soak test with regression seeds and seeds derived from the Git commit hash. `cargo xtask
//! soak` runs many more seeds.
//!
//! Derived seeds may only check what holds for every seed. Assertions about totals, such as that a
//! rare event occurs, use fixed seeds, so that an unrelated commit cannot fail them by chance.

use std::process::Command;
use std::thread;

use simulator::soak::{Profile, Totals, run};

/// Number of seeds per profile.
const SEED_COUNT: u64 = 8;
/// Number of additional seeds per profile for the nightly tests.
const LONG_SEED_COUNT: u64 = 32;
/// Number of fixed seeds that together contain every fault and rare event. A change to the engine
/// or to the soak alters their runs, and may require more seeds.
const COVERAGE_SEED_COUNT: u64 = 120;
const THREADS: u64 = 2;

/// Derives a seed from the commit hash, so that each commit tries new seeds reproducibly.
fn commit_derived_seed() -> u64 {
    let head = Command::new("git").args(["rev-parse", "HEAD"]).output();
    let hash = head.map(|output| String::from_utf8_lossy(&output.stdout).into_owned());
    let hash = hash.unwrap_or_default();
    let digits: String = hash.chars().take(12).collect();
    // Fall back to a fixed seed outside a Git repository.
    u64::from_str_radix(&digits, 16).unwrap_or(1)
}

/// Runs `seeds` consecutive seeds, starting at `from`, and asserts that none fails.
fn run_soak(profile: Profile, from: u64, seeds: u64) -> Totals {
    let mut all = Totals::new(profile);
    thread::scope(|scope| {
        let part = |nth| {
            let seeds = (from..from + seeds).filter(move |seed| seed % THREADS == nth);
            scope.spawn(move || Vec::from_iter(seeds.map(|seed| run(seed, profile, None))))
        };
        for part in Vec::from_iter((0..THREADS).map(part)) {
            for report in part.join().expect("worker thread panicked") {
                all.add(&report);
            }
        }
    });
    let failures = format_failures(&all);
    assert!(failures.is_empty(), "{}", failures.join("\n"));
    assert_eq!(all.seeds, seeds);
    assert!(all.unknown.is_empty(), "no verdict: {:?}", all.unknown);
    all
}

/// Formats each failure with the command that reproduces it.
fn format_failures(totals: &Totals) -> Vec<String> {
    let failures = totals.failures.iter();
    let lines = failures.map(|failure| format!("{failure}\n  {}", failure.repro_command(None)));
    lines.collect()
}

#[test]
fn soaks_pass_on_new_seeds() {
    for profile in [Profile::Raft, Profile::Store, Profile::MultiRaft] {
        run_soak(profile, commit_derived_seed(), SEED_COUNT);
    }
}

#[test]
#[ignore = "slow: more seeds"]
fn soaks_pass_on_many_new_seeds() {
    for profile in [Profile::Raft, Profile::Store, Profile::MultiRaft] {
        run_soak(profile, commit_derived_seed() + SEED_COUNT, LONG_SEED_COUNT);
    }
}

/// Asserts that clients make progress and that there is a leader at least half the time.
fn check_liveness(totals: &Totals) {
    let activity = &totals.activity[&totals.profile];
    assert!(activity.median_acknowledged() >= 300, "{activity:?}");
    assert!(activity.leader_permille() >= 500, "{activity:?}");
}

#[test]
fn soaked_clusters_make_progress() {
    for profile in [Profile::Store, Profile::MultiRaft] {
        check_liveness(&run_soak(profile, 1, SEED_COUNT));
    }
}

#[test]
#[ignore = "slow: more seeds"]
fn long_multiraft_soak_covers_all_events() {
    let all = run_soak(Profile::MultiRaft, 1, COVERAGE_SEED_COUNT);
    check_liveness(&all);
    assert!(all.faults.values().all(|times| *times > 0), "{:?}", all.faults);
    assert!(all.rare.values().all(|times| *times > 0), "{:?}", all.rare);
    // Up to 5% of the seeds may end with a cluster that is expected to stay unavailable. The usual
    // limit is 2%, which a small sample can exceed by chance.
    assert!(all.unavailable_seeds * 20 <= all.seeds, "{:?}", all.unavailable);
}

#[test]
fn regression_seeds_pass() {
    let lines = include_str!("../failed-seeds.txt").lines();
    let mut failed = Vec::new();
    for line in lines.filter(|line| !line.starts_with('#')) {
        let fields: Vec<&str> = line.splitn(3, ' ').collect();
        let [profile, seed, reason] = fields[..] else {
            panic!("expected `PROFILE SEED REASON`, got: {line}");
        };
        let profile = profile.parse().expect("invalid profile");
        let report = run(seed.parse().expect("invalid seed"), profile, None);
        let failures = report.failures.iter();
        failed.extend(failures.map(|failure| format!("{failure} (regression: {reason})")));
    }
    assert!(failed.is_empty(), "{}", failed.join("\n"));
}
