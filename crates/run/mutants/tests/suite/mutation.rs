//! Each injected Raft bug must be detected on real stores, in a soak run that passes
//! without the bug.
//!
//! `BUG=name cargo test -p mutants every_bug -- --ignored` tests a single bug.

// Unlike the crate itself, tests may read environment variables.
#![allow(clippy::disallowed_methods)]

use harness::searches::map_on_two_threads;
use mutants::{CATALOG, RULE_REGISTRIES};
use raftstore::RuleRegistry;
use soak::{Failure, InjectedBug, Profile};

/// A change to the engine alters the runs, so the test also searches for the seed to document.
const MAX_SEEDS_PER_BUG: u64 = 300;

/// The last three cells of a bug's row in `injected-bugs.md`.
struct Detection {
    caught_by: &'static str,
    profile: Profile,
    seed: u64,
}

fn documented_detection(name: &str) -> Detection {
    let mut rows = include_str!("../../../../../docs/reference/injected-bugs.md").lines();
    let row = rows.find(|row| row.starts_with(&format!("| `{name}` |"))).expect(name);
    let cells: Vec<&str> = row.trim_end_matches(" |").split(" | ").collect();
    let [.., profile, seed, caught_by] = cells[..] else {
        panic!("too few cells: {row}");
    };
    Detection { caught_by, profile: profile.parse().expect(row), seed: seed.parse().expect(row) }
}

/// The label of the violated invariant, or `stopped` if a store has detected the damage itself.
fn detector(failure: &Failure) -> &str {
    failure.what.split([' ', ':']).next().unwrap_or_default()
}

fn check_bug_is_caught(raft_bug: &mutants::InjectedBug) -> Result<(), String> {
    let name = raft_bug.name;
    let Detection { caught_by, profile, seed: first } = documented_detection(name);
    let bug = InjectedBug { name, preset: Some(raft_bug.preset), rule_registries: RULE_REGISTRIES };
    let failure = (first..first + MAX_SEEDS_PER_BUG)
        .flat_map(|seed| soak::run(seed, profile, Some(bug)).failures)
        .find(|failure| detector(failure).starts_with(['R', 'M']) || detector(failure) == caught_by)
        .ok_or(format!("{name} is not detected"))?;

    // The same run, in which the bug's name stands for the correct rules.
    let rule_registries = RuleRegistry::new(|_| Some(&raftstore::CORRECT)).into();
    let without_bug =
        soak::run(failure.seed, profile, Some(InjectedBug { rule_registries, ..bug }));
    if let Some(failure) = without_bug.failures.first() {
        return Err(format!("the run of {name} also fails without it: {failure}"));
    }
    if failure.seed != first || detector(&failure) != caught_by {
        return Err(format!("update the row of {name} in injected-bugs.md: {failure}"));
    }
    Ok(())
}

#[test]
#[ignore = "slow: two soak runs for each bug"]
fn every_bug_is_caught_on_real_stores() {
    let only = std::env::var("BUG").ok();
    let is_selected = |name| only.as_deref().is_none_or(|only| only == name);
    let bugs: Vec<_> = CATALOG.iter().filter(|bug| is_selected(bug.name)).collect();
    assert!(!bugs.is_empty(), "no injected bug is named {only:?}");
    let results = map_on_two_threads(bugs, check_bug_is_caught);
    let missed: Vec<String> = results.into_iter().filter_map(Result::err).collect();
    assert!(missed.is_empty(), "{missed:#?}");
}
