//! Tests shrinking of failing runs. The shrunk run must violate the same invariant, and must pass
//! with the correct rules.
//!
//! The test writes the table `target/shrunk.md`. `BUG=name` shrinks the runs of one bug, and
//! `-- --ignored` covers more bugs.

// Unlike the crate itself, tests may read environment variables.
#![allow(clippy::disallowed_methods)]

use mutants::{CATALOG, InjectedBug};
use raft::CORRECT;
use simulator::group::trial::{self, Reason, Trial, shrink_trial};

use harness::searches::{map_on_two_threads, write_report_file};

/// Maximum number of candidate runs to try when shrinking one failure.
const MAX_SHRINK_RUNS: u32 = 1_500;
/// Minimum number of events in a run that is worth shrinking.
const MIN_EVENTS: u64 = 3_000;
/// Maximum number of seeds to try when searching for a long failing run.
const MAX_SEEDS_PER_BUG: u64 = 100;

fn trial_with_bug(bug: &InjectedBug, seed: u64) -> Trial {
    Trial { rules: bug.rules, messages: 4_000, strict: false, ..Trial::new(seed, bug.preset) }
}

/// Returns the first trial that violates an invariant after at least [`MIN_EVENTS`] events.
fn find_long_failure(bug: &InjectedBug) -> Option<Trial> {
    let mut trials = (1..=MAX_SEEDS_PER_BUG).map(|seed| trial_with_bug(bug, seed));
    trials.find(|trial| {
        let failure = trial::run(trial).err();
        failure.is_some_and(|failure| {
            matches!(failure.reason, Reason::Violation(_)) && failure.event.seq >= MIN_EVENTS
        })
    })
}

/// One row of the report: a run's size before and after shrinking.
struct Row {
    name: &'static str,
    seed: u64,
    invariant: u8,
    before: u64,
    after: u64,
    steps: usize,
    tries: u32,
}

/// Shrinks a long failing run of this bug. Returns `None` if no such run is found.
fn shrink_failure(bug: &'static InjectedBug) -> Option<Row> {
    let trial = find_long_failure(bug)?;
    let (shrunk, failure) = shrink_trial(&trial, MAX_SHRINK_RUNS)
        .unwrap_or_else(|| panic!("{}: {trial:?} cannot be shrunk", bug.name));
    let again = trial::run_again(&trial, &shrunk.run).expect_err("the shrunk run should fail");
    let (Reason::Violation(before), Reason::Violation(after)) = (&failure.reason, &again.reason)
    else {
        panic!("{}: {failure} became {again}", bug.name);
    };
    assert_eq!(before.invariant, after.invariant, "{}", bug.name);
    assert_eq!(again.event.seq, shrunk.events, "{}", bug.name);
    let correct = Trial { rules: &CORRECT, ..trial };
    if let Err(failure) = trial::run_again(&correct, &shrunk.run) {
        panic!("{}: the correct rules fail too: {failure}", bug.name);
    }
    Some(Row {
        name: bug.name,
        seed: trial.seed,
        invariant: before.invariant.number(),
        before: failure.event.seq,
        after: shrunk.events,
        steps: shrunk.run.steps.len(),
        tries: shrunk.tries,
    })
}

/// Writes the report to `target/shrunk.md`.
fn write_shrink_report(rows: &[Row]) {
    let mut table = "| injected bug | caught by | seed | events | shrunk to | steps left \
                     | tries |\n\
                     | --- | --- | ---: | ---: | ---: | ---: | ---: |\n"
        .to_owned();
    for row in rows {
        let (name, invariant, seed) = (row.name, row.invariant, row.seed);
        let (before, after, steps, tries) = (row.before, row.after, row.steps, row.tries);
        table += &format!(
            "| `{name}` | R{invariant} | {seed} | {before} | {after} | {steps} | {tries} |\n"
        );
    }
    write_report_file("shrunk.md", &table);
}

/// Number of seeds per bug for which runs are recorded and replayed.
const REPLAY_SEEDS: u64 = 4;

#[test]
fn recorded_steps_reproduce_failure() {
    let failures = map_on_two_threads(CATALOG.iter().collect(), |bug: &InjectedBug| {
        let mut failures = 0;
        for seed in 1..=REPLAY_SEEDS {
            let trial = Trial { messages: 1_000, ..trial_with_bug(bug, seed) };
            if let Some((run, failure)) = trial::record_failing_trial(&trial) {
                let again = trial::run_again(&trial, &run);
                assert_eq!(again, Err(failure), "{}: {trial:?}", bug.name);
                failures += 1;
            }
        }
        failures
    });
    let failures: u64 = failures.into_iter().sum();
    assert!(failures > 30, "only {failures} runs failed");
}

/// Shrinks a failing run of each bug that `is_default` selects, or only of the bug named in `BUG`.
/// Asserts that the median run shrinks to at most a tenth of its events.
fn assert_shrinks_tenfold(is_default: impl Fn(usize, &InjectedBug) -> bool) {
    let only = std::env::var("BUG").ok();
    let is_selected = |(nth, bug): &(usize, &InjectedBug)| match &only {
        Some(name) => name == bug.name,
        None => is_default(*nth, bug),
    };
    let rules = CATALOG.iter().enumerate().filter(is_selected);
    let rules: Vec<&'static InjectedBug> = rules.map(|(_, bug)| bug).collect();
    let rows: Vec<Row> = map_on_two_threads(rules, shrink_failure).into_iter().flatten().collect();
    write_shrink_report(&rows);
    let ratios = rows.iter().map(|row| row.after * 1_000 / row.before);
    let mut permille: Vec<u64> = ratios.collect();
    permille.sort_unstable();
    let median = permille[permille.len() / 2];
    assert!(median <= 100, "the median shrunk run keeps {median} per 1,000 events: {permille:?}");
}

#[test]
#[ignore = "slow: a long search"]
fn long_failures_shrink_tenfold() {
    const QUICK_BUGS: [&str; 2] = ["vote_cleared_in_same_term", "next_index_starts_at_zero"];
    assert_shrinks_tenfold(|_, bug| QUICK_BUGS.contains(&bug.name));
}

mod nightly {
    use super::*;

    #[test]
    #[ignore = "slow: more bugs"]
    fn long_failures_shrink_tenfold_for_many_bugs() {
        assert_shrinks_tenfold(|nth, _| nth % 7 == 1);
    }
}
