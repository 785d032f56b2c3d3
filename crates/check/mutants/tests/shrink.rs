//! Failing runs can be made smaller. The smaller run breaks the same invariant, and passes with the
//! correct rules.
//!
//! The test writes the table `target/shrunk.md`. `BUG=name` shrinks the runs of one bug, and
//! `-- --ignored` those of many.

// A test may ask its environment; the crate itself may not.
#![allow(clippy::disallowed_methods)]

mod support;

use mutants::{CATALOG, InjectedBug};
use raft::CORRECT;
use simulator::group::trial::{self, Reason, Trial, shrink_trial};

use support::{on_two_threads, write_file};

/// How many runs a shrinking may take.
const BUDGET: u32 = 1_500;
/// A run that is worth shrinking has so many events.
const LONG: u64 = 3_000;
/// Among how many seeds a long run is looked for.
const SEEDS: u64 = 100;

fn hunted(broken: &InjectedBug, seed: u64) -> Trial {
    Trial {
        rules: broken.rules,
        messages: 4_000,
        strict: false,
        ..Trial::new(seed, broken.preset)
    }
}

/// The first seed whose run breaks an invariant after many events.
fn long_failure(broken: &InjectedBug) -> Option<Trial> {
    let mut trials = (1..=SEEDS).map(|seed| hunted(broken, seed));
    trials.find(|trial| {
        let failure = trial::run(trial).err();
        failure.is_some_and(|failure| {
            matches!(failure.reason, Reason::Violation(_)) && failure.event.seq >= LONG
        })
    })
}

/// A run before and after.
struct Row {
    name: &'static str,
    seed: u64,
    invariant: u8,
    before: u64,
    after: u64,
    steps: usize,
    tries: u32,
}

/// Nothing where no run of the rule is long.
fn shrunk(broken: &'static InjectedBug) -> Option<Row> {
    let trial = long_failure(broken)?;
    let (fixed, shrunk, failure) = shrink_trial(&trial, BUDGET)
        .unwrap_or_else(|| panic!("{}: {trial:?} cannot be shrunk", broken.name));
    let again = trial::run_again(&trial, &fixed).expect_err("it still fails");
    let (Reason::Violation(before), Reason::Violation(after)) = (&failure.reason, &again.reason)
    else {
        panic!("{}: {failure} became {again}", broken.name);
    };
    assert_eq!(before.invariant, after.invariant, "{}", broken.name);
    assert_eq!(again.event.seq, shrunk.events, "{}", broken.name);
    let correct = Trial {
        rules: &CORRECT,
        ..trial
    };
    if let Err(failure) = trial::run_again(&correct, &fixed) {
        panic!("{}: the correct rules fail too: {failure}", broken.name);
    }
    Some(Row {
        name: broken.name,
        seed: trial.seed,
        invariant: before.invariant.number(),
        before: failure.event.seq,
        after: shrunk.events,
        steps: shrunk.run.steps.len(),
        tries: shrunk.tries,
    })
}

/// The table for people, in `target/shrunk.md`.
fn write_table(rows: &[Row]) {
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
    write_file("shrunk.md", &table);
}

/// Of how many seeds each rule's runs are written down.
const WRITTEN_SEEDS: u64 = 4;

#[test]
fn a_failing_run_comes_out_again_from_its_written_steps_to_the_last_event() {
    let failures = on_two_threads(CATALOG.iter().collect(), |broken: &InjectedBug| {
        let mut failures = 0;
        for seed in 1..=WRITTEN_SEEDS {
            let trial = Trial {
                messages: 1_000,
                ..hunted(broken, seed)
            };
            if let Some((fixed, failure)) = trial::fixed_trial_of(&trial) {
                let again = trial::run_again(&trial, &fixed);
                assert_eq!(again, Err(failure), "{}: {trial:?}", broken.name);
                failures += 1;
            }
        }
        failures
    });
    let failures: u64 = failures.into_iter().sum();
    assert!(failures > 30, "only {failures} runs failed");
}

/// Shrinks runs of these bugs, or of the one that a person wants.
fn judge(usual: impl Fn(usize, &InjectedBug) -> bool) {
    let only = std::env::var("BUG").ok();
    let wanted = |(nth, broken): &(usize, &InjectedBug)| match &only {
        Some(name) => name == broken.name,
        None => usual(*nth, broken),
    };
    let rules = CATALOG.iter().enumerate().filter(wanted);
    let rules: Vec<&'static InjectedBug> = rules.map(|(_, broken)| broken).collect();
    let rows: Vec<Row> = on_two_threads(rules, shrunk)
        .into_iter()
        .flatten()
        .collect();
    write_table(&rows);
    let ratios = rows.iter().map(|row| row.after * 1_000 / row.before);
    let mut permille: Vec<u64> = ratios.collect();
    permille.sort_unstable();
    let median = permille[permille.len() / 2];
    assert!(
        median <= 100,
        "the median run keeps {median} in 1,000 of its events: {permille:?}"
    );
}

#[test]
fn long_failing_runs_shrink_to_a_tenth_of_their_events_and_keep_their_verdict() {
    const QUICK: [&str; 2] = ["vote_cleared_in_the_same_term", "next_starts_at_zero"];
    judge(|_, bug| QUICK.contains(&bug.name));
}

#[test]
#[ignore = "further bugs"]
fn long_failing_runs_of_more_bugs_shrink_to_a_tenth_of_their_events() {
    judge(|nth, _| nth % 7 == 1);
}
