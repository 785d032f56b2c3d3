//! A short soak test with fixed seeds. `cargo xtask soak` and the nightly run try new ones, and a
//! seed that fails there is added to `failed-seeds.txt`.

use std::thread;

use soak::{Profile, Totals, run};

/// Number of seeds per profile.
const SEED_COUNT: u64 = 8;
/// Number of fixed seeds that together contain every fault and rare event. A change to the engine
/// or to the soak alters their runs, and may require more seeds.
const STORE_COVERAGE_SEED_COUNT: u64 = 40;
const MULTI_RAFT_COVERAGE_SEED_COUNT: u64 = 120;
const THREADS: u64 = 2;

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

/// Asserts that clients make progress and that there is a leader at least half the time.
fn check_liveness(totals: &Totals) {
    let activity = &totals.activity[&totals.profile];
    assert!(activity.median_acknowledged() >= 300, "{activity:?}");
    assert!(activity.leader_permille() >= 500, "{activity:?}");
}

fn check_coverage(all: &Totals) {
    check_liveness(all);
    assert!(all.faults.values().all(|times| *times > 0), "{:?}", all.faults);
    assert!(all.rare.values().all(|times| *times > 0), "{:?}", all.rare);
    // Up to 5% of the seeds may end with a cluster that is expected to stay unavailable. The usual
    // limit is 2%, which a small sample can exceed by chance.
    assert!(all.unavailable_seeds * 20 <= all.seeds, "{:?}", all.unavailable);
}

#[test]
#[ignore = "slow: more seeds"]
fn store_soak_covers_all_events() {
    check_coverage(&run_soak(Profile::Store, 1, STORE_COVERAGE_SEED_COUNT));
}

#[test]
fn soaked_clusters_make_progress() {
    for profile in [Profile::Store, Profile::MultiRaft] {
        check_liveness(&run_soak(profile, 1, SEED_COUNT));
    }
}

#[test]
#[ignore = "slow: a long search"]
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

mod nightly {
    use super::*;

    #[test]
    #[ignore = "slow: more seeds"]
    fn long_multiraft_soak_covers_all_events() {
        check_coverage(&run_soak(Profile::MultiRaft, 1, MULTI_RAFT_COVERAGE_SEED_COUNT));
    }
}
