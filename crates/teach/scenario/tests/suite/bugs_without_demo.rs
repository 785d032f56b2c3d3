//! Tests that a soak detects the injected store bugs that have neither a demo nor their own test.

use mutants::{RULE_REGISTRIES, STORES};
use soak::{InjectedBug, Profile};
use teach_types::demo::BUG_DEMOS;

use harness::searches::{STORE_BUGS_WITH_OWN_TEST, map_on_two_threads};

/// A soak must find a bug within this many seeds.
const MAX_SEEDS_PER_BUG: u64 = 20;

fn is_detected_by_soak(name: &'static str) -> bool {
    let bug = InjectedBug { name, preset: None, rule_registries: RULE_REGISTRIES };
    (0..MAX_SEEDS_PER_BUG)
        .any(|seed| !soak::run(seed, Profile::MultiRaft, Some(bug)).failures.is_empty())
}

#[test]
#[ignore = "slow: a long search"]
fn soak_detects_store_bugs_that_have_no_dedicated_test() {
    let remaining: Vec<&str> = STORES
        .iter()
        .map(|bug| bug.name)
        .filter(|name| !BUG_DEMOS.contains(name) && !STORE_BUGS_WITH_OWN_TEST.contains(name))
        // `mutants/tests/suite/merge.rs` has a test for each of these.
        .filter(|name| !name.starts_with("merge_"))
        .collect();
    let missed = map_on_two_threads(remaining, |name| (!is_detected_by_soak(name)).then_some(name));
    let missed: Vec<&str> = missed.into_iter().flatten().collect();
    assert!(missed.is_empty(), "not detected by the soak test: {missed:?}");
}
