//! Each injected bug must be caught by an invariant within 300 seeds, and the correct rules must
//! pass.
//!
//! The bug search starts from fixed seeds that are known to fail quickly, because other seeds could
//! miss a rare bug.
//!
//! `BUG=name cargo test -p mutants every_bug -- --ignored --nocapture` tests a single bug.
//! `BUG_SEED=n` sets the first seed.

// Unlike the crate itself, tests may read environment variables.
#![allow(clippy::disallowed_methods)]

use std::ops::Range;

use mutants::{CATALOG, InjectedBug};
use simulator::group::trial::{self, Reason, Trial};
use types::{raft::Preset, verdict::Invariant};

use harness::searches::map_on_two_threads;

/// Maximum number of seeds to try before an injected bug counts as undetected.
const MAX_SEEDS_PER_BUG: u64 = 300;

/// Number of messages exchanged before faults are healed, unless a violation ends the run first.
const BUG_SEARCH_MESSAGES: u64 = 4_000;

/// The first seed that triggers each rare bug. Other bugs are triggered within the first few seeds.
const RARE_BUG_SEEDS: [(&str, u64); 10] = [
    ("snapshot_keeps_stale_log", 32),
    ("stale_votes_counted", 31),
    ("transfer_never_aborted", 20),
    ("stale_snapshot_installed", 17),
    ("commit_index_not_resent", 15),
    ("stale_write_completion_accepted", 11),
    ("any_request_resets_election_timer", 8),
    ("heartbeat_commit_not_clamped", 8),
    ("election_with_unapplied_conf_change", 7),
    ("election_without_joint_quorum", 6),
];

fn first_seed_to_try(bug: &InjectedBug) -> u64 {
    let mut rare = RARE_BUG_SEEDS.iter();
    rare.find(|(name, _)| *name == bug.name).map_or(1, |(_, seed)| *seed)
}

/// Returns the seed set in `BUG_SEED`, if any.
fn seed_from_env() -> Option<u64> {
    std::env::var("BUG_SEED").ok()?.parse().ok()
}

/// Tries seeds, starting at `first`, and returns the first invariant that `bug` violates. If no
/// seed triggers a violation, returns an error that describes the last run.
#[expect(clippy::print_stdout, reason = "prints the violated invariant")]
fn find_violation(bug: &InjectedBug, first: u64) -> Result<Invariant, String> {
    let mut end = "every run passed".to_owned();
    for seed in (0..MAX_SEEDS_PER_BUG).map(|nth| first + nth) {
        let trial = Trial {
            rules: bug.rules,
            messages: BUG_SEARCH_MESSAGES,
            strict: false,
            has_wide_drift: bug.name == "lease_ignores_clock_drift",
            ..Trial::new(seed, bug.preset)
        };
        if let Err(failure) = trial::run(&trial) {
            end = format!("{}: {failure}", bug.name);
            if let Reason::Violation(violation) = failure.reason {
                println!("{end}");
                return Ok(violation.invariant);
            }
        }
    }
    Err(end)
}

/// Checks that `bug` is caught, and with the default seeds, by the invariant that the docs name.
fn check_bug_is_caught(bug: &InjectedBug) -> Result<(), String> {
    let first = seed_from_env().unwrap_or_else(|| first_seed_to_try(bug));
    let invariant =
        find_violation(bug, first).map_err(|end| format!("from seed {first}: {end}"))?;
    let mut rows = include_str!("../../../../../docs/reference/injected-bugs.md").lines();
    let is_documented = rows.any(|row| {
        row.starts_with(&format!("| `{}` |", bug.name))
            && row.ends_with(&format!("| {} |", invariant.label()))
    });
    if is_documented || seed_from_env().is_some() {
        Ok(())
    } else {
        Err(format!("{} is caught by {invariant}; update injected-bugs.md", bug.name))
    }
}

/// Searches for a failing seed for every bug, or only for the one named in `BUG`.
#[test]
#[ignore = "slow: a long search"]
fn every_bug_is_caught_within_300_seeds() {
    let only = std::env::var("BUG").ok();
    let is_selected = |bug: &&InjectedBug| only.as_ref().is_none_or(|name| name == bug.name);
    let cases: Vec<&InjectedBug> = CATALOG.iter().filter(is_selected).collect();
    assert!(!cases.is_empty(), "no injected bug is named {only:?}");
    let caught = map_on_two_threads(cases, check_bug_is_caught);
    let missed: Vec<String> = caught.into_iter().filter_map(Result::err).collect();
    assert!(missed.is_empty(), "{missed:#?}");
}

#[test]
fn allowed_clock_drift_causes_no_stale_reads() {
    for seed in 1..=12 {
        let trial = Trial {
            messages: BUG_SEARCH_MESSAGES,
            has_wide_drift: true,
            ..Trial::new(seed, Preset::Etcd)
        };
        let failure = trial::run(&trial).err();
        assert!(failure.is_none(), "seed {seed}: {failure:?}");
    }
}

#[test]
fn correct_rules_pass_trials() {
    // The simulator's own tests cover hundreds more seeds.
    assert_correct_rules_pass(0..MAX_SEEDS_PER_BUG / 20);
}

/// Asserts that trials without an injected bug pass. `seeds` holds offsets from a base seed, which
/// is `BUG_SEED` or 1.
fn assert_correct_rules_pass(seeds: Range<u64>) {
    let first = seed_from_env().unwrap_or(1);
    let cases = seeds.flat_map(|nth| Preset::PROTOCOLS.map(|preset| (nth, preset))).collect();
    let failures = map_on_two_threads(cases, |(nth, preset)| {
        trial::run(&Trial::new(first + nth, preset)).err().map(|failure| failure.to_string())
    });
    let failures: Vec<String> = failures.into_iter().flatten().collect();
    assert!(failures.is_empty(), "from seed {first}: {failures:#?}");
}

mod nightly {
    use super::*;

    #[test]
    #[ignore = "slow: more seeds"]
    fn correct_rules_pass_trials_on_many_seeds() {
        assert_correct_rules_pass(MAX_SEEDS_PER_BUG / 20..MAX_SEEDS_PER_BUG);
    }
}
