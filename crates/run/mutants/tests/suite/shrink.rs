//! Tests shrinking of failing runs. The shrunk run must violate the same invariant, and
//! must pass with the correct rules.
//!
//! The test writes the table `target/shrunk.md`. `BUG=name` shrinks the runs of one bug.

// Unlike the crate itself, tests may read environment variables.
#![allow(clippy::disallowed_methods)]

use mutants::RULE_REGISTRIES;
use soak::{InjectedBug, Profile, ShrunkFailure, shrink};

use harness::searches::{map_on_two_threads, write_report_file};

/// Maximum number of candidate runs to try when shrinking one failure, as in `soak --shrink`.
const MAX_SHRINK_RUNS: u32 = 600;

/// Maximum number of seeds to try. Some bugs are rarely triggered.
const MAX_SEEDS_PER_BUG: u64 = 200;

/// Failing runs with fewer events are skipped, because a short run leaves little to remove.
const MIN_EVENTS: u64 = 2_000;

/// The name of each bug, its soak profile, and the first seed to try.
const FAILING_RUNS: [(&str, Profile, u64); 9] = [
    ("entry_reapplied_on_restart", Profile::Store, 3),
    ("logs_not_compared", Profile::Store, 2),
    ("key_range_not_checked_on_apply", Profile::MultiRaft, 33),
    ("split_peer_order_inconsistent", Profile::MultiRaft, 110),
    ("vote_requests_not_sent", Profile::Store, 1),
    ("vote_requests_not_sent", Profile::MultiRaft, 0),
    ("duplicates_not_detected", Profile::MultiRaft, 1),
    ("snapshot_without_data", Profile::MultiRaft, 1),
    ("stale_region_heartbeat_accepted", Profile::MultiRaft, 347),
];

/// Number of entries at the start of [`FAILING_RUNS`] that the default test shrinks. These are the
/// fastest runs.
const DEFAULT_RUN_COUNT: usize = 4;

fn injected_bug(name: &'static str) -> InjectedBug {
    let preset = mutants::find_raft_bug(name).map(|bug| bug.preset);
    InjectedBug { name, preset, rule_registries: RULE_REGISTRIES }
}

/// Returns the invariant name at the start of a failure message.
fn invariant_name(line: &str) -> &str {
    line.split(':').next().unwrap_or_default()
}

fn shrink_failure((name, profile, seed): (&'static str, Profile, u64)) -> ShrunkFailure {
    let small = (seed..seed + MAX_SEEDS_PER_BUG)
        .filter_map(|seed| shrink(seed, profile, Some(injected_bug(name)), MAX_SHRINK_RUNS))
        .find(|small| small.events.0 >= MIN_EVENTS);
    let small = small.unwrap_or_else(|| panic!("{name}: no shrinkable run from seed {seed}"));
    let (before, after) = (&small.before.what, &small.after.what);
    assert_eq!(invariant_name(before), invariant_name(after), "{name}");
    assert_eq!(small.run_again(Some(injected_bug(name))), Err(small.after.clone()));
    assert_eq!(small.run_again(None), Ok(()), "{name}: the correct rules fail too");
    small
}

/// Writes the report to `target/shrunk.md`.
fn write_shrink_report(rows: &[((&str, Profile, u64), ShrunkFailure)]) {
    let mut table =
        "| injected bug | caught by | profile | seed | events | shrunk to | steps left \
                     | tries |\n| --- | --- | --- | ---: | ---: | ---: | ---: | ---: |\n"
            .to_owned();
    for ((name, profile, _), small) in rows {
        let seed = small.before.seed;
        let (caught, (old, new)) = (invariant_name(&small.after.what), small.events);
        let (steps, tries) = (small.steps().len(), small.tries);
        table += &format!(
            "| `{name}` | {caught} | {profile} | {seed} | {old} | {new} | {steps} | {tries} |\n"
        );
    }
    write_report_file("shrunk.md", &table);
}

fn assert_shrinks_tenfold(runs: &[(&'static str, Profile, u64)]) {
    let only = std::env::var("BUG").ok();
    let is_wanted = |(name, ..): &&(&str, _, _)| only.as_deref().is_none_or(|only| only == *name);
    let runs: Vec<_> = runs.iter().filter(is_wanted).copied().collect();
    let rows = map_on_two_threads(runs, |run| (run, shrink_failure(run)));
    write_shrink_report(&rows);
    let permille = |(_, small): &(_, ShrunkFailure)| small.events.1 * 1_000 / small.events.0;
    let mut permille: Vec<u64> = rows.iter().map(permille).collect();
    permille.sort_unstable();
    let median = permille[permille.len() / 2];
    assert!(median <= 100, "the median shrunk run keeps {median} per 1,000 events: {permille:?}");
}

#[test]
#[ignore = "slow: a long search"]
fn store_failures_shrink_tenfold() {
    assert_shrinks_tenfold(&FAILING_RUNS[..DEFAULT_RUN_COUNT]);
}

mod nightly {
    use super::*;

    #[test]
    #[ignore = "slow: more bugs"]
    fn store_failures_shrink_tenfold_for_many_bugs() {
        assert_shrinks_tenfold(&FAILING_RUNS);
    }
}
