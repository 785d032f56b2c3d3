//! A short soak with new seeds, and with the seeds that failed once. `cargo xtask soak` runs more.

use std::process::Command;
use std::thread;

use simulator::soak::{Profile, Totals, run};

/// New seeds for clusters with one region, and for raw groups.
const SEEDS: u64 = 8;
/// `cargo xtask test --all` runs so many.
const MORE_SEEDS: u64 = 40;
/// New seeds for clusters with many regions.
const REGION_SEEDS: u64 = 12;
/// With so many seeds, every fault and every rare event happens.
const MANY_REGION_SEEDS: u64 = 200;
const THREADS: u64 = 2;

/// From the commit's hash, so each commit has new seeds and can be repeated.
fn first_seed() -> u64 {
    let head = Command::new("git").args(["rev-parse", "HEAD"]).output();
    let hash = head.map(|output| String::from_utf8_lossy(&output.stdout).into_owned());
    let hash = hash.unwrap_or_default();
    let digits: String = hash.chars().take(12).collect();
    // There is no commit without a repository.
    u64::from_str_radix(&digits, 16).unwrap_or(1)
}

/// Runs so many new seeds and expects no failure.
fn soak(profile: Profile, seeds: u64) -> Totals {
    let from = first_seed();
    let mut all = Totals::new(profile);
    thread::scope(|scope| {
        let part = |nth| {
            let seeds = (from..from + seeds).filter(move |seed| seed % THREADS == nth);
            scope.spawn(move || Vec::from_iter(seeds.map(|seed| run(seed, profile, None))))
        };
        for part in Vec::from_iter((0..THREADS).map(part)) {
            for report in part.join().expect("a run does not panic") {
                all.add(&report);
            }
        }
    });
    let words = words(&all);
    assert!(words.is_empty(), "{}", words.join("\n"));
    assert_eq!(all.seeds, seeds);
    assert!(all.unknown.is_empty(), "no verdict: {:?}", all.unknown);
    all
}

/// All failures, each with the command that repeats it.
fn words(totals: &Totals) -> Vec<String> {
    let failures = totals.failures.iter();
    let words = failures.map(|failure| format!("{failure}\n  {}", failure.command(None)));
    words.collect()
}

#[test]
fn fresh_seeds_of_stores_and_groups_break_nothing() {
    soak(Profile::Raft, SEEDS);
    check_liveness(&soak(Profile::Store, SEEDS));
}

#[test]
#[ignore = "further seeds"]
fn more_fresh_seeds_of_stores_and_groups_break_nothing() {
    soak(Profile::Raft, MORE_SEEDS);
    check_liveness(&soak(Profile::Store, MORE_SEEDS));
}

/// Clients make progress, and there is a leader most of the time.
fn check_liveness(totals: &Totals) {
    let activity = &totals.activity[&totals.profile];
    assert!(activity.median_acknowledged() >= 300, "{activity:?}");
    assert!(activity.leader_permille() >= 500, "{activity:?}");
}

#[test]
fn fresh_seeds_of_many_regions_break_nothing() {
    check_liveness(&soak(Profile::MultiRaft, REGION_SEEDS));
}

#[test]
#[ignore = "further seeds"]
fn more_fresh_seeds_of_many_regions_break_nothing_and_have_all_events() {
    let all = soak(Profile::MultiRaft, MANY_REGION_SEEDS);
    check_liveness(&all);
    assert!(
        all.faults.values().all(|times| *times > 0),
        "{:?}",
        all.faults
    );
    assert!(all.rare.values().all(|times| *times > 0), "{:?}", all.rare);
    // The limit is 2 % of a thousand seeds. So few seeds can exceed it by chance.
    assert!(all.excused_seeds * 20 <= all.seeds, "{:?}", all.excused);
}

#[test]
fn seeds_that_failed_once_pass() {
    let lines = include_str!("../failed-seeds.txt").lines();
    let mut failed = Vec::new();
    for line in lines.filter(|line| !line.starts_with('#')) {
        let words: Vec<&str> = line.splitn(3, ' ').collect();
        let [profile, seed, why] = words[..] else {
            panic!("no profile, seed and reason: {line}");
        };
        let profile = profile.parse().expect("a profile");
        let report = run(seed.parse().expect("a seed"), profile, None);
        let failures = report.failures.iter();
        failed.extend(failures.map(|failure| format!("{failure}, once {why}")));
    }
    assert!(failed.is_empty(), "{}", failed.join("\n"));
}
