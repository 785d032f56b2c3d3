//! Failing runs of whole stores can be made smaller. The smaller run breaks the same invariant, and
//! passes with the correct rules.
//!
//! The test writes the table `target/shrunk-stores.md`. `BUG=name` shrinks the runs of one bug.

// A test may ask its environment; the crate itself may not.
#![allow(clippy::disallowed_methods)]

mod support;

use mutants::RULE_REGISTRIES;
use simulator::soak::{InjectedBug, InjectedRaftBug, Profile, Small, shrink};

use support::{on_two_threads, write_file};

/// How many runs a shrinking may take.
const BUDGET: u32 = 400;

/// Within how many seeds a run must fail: some rules matter only now and then.
const SEEDS: u64 = 200;

/// Injected bugs, and for each a profile and the seed from which on a failing run is looked for.
/// The runs have some thousands of events: a short one has little to leave out.
const RUNS: [(&str, Profile, u64); 9] = [
    ("applies_once_more", Profile::Store, 3),
    ("logs_not_compared", Profile::Store, 2),
    ("keys_not_checked_again", Profile::MultiRaft, 33),
    ("peers_in_the_order_of_a_map", Profile::MultiRaft, 110),
    ("vote_requests_not_sent", Profile::Store, 1),
    ("vote_requests_not_sent", Profile::MultiRaft, 0),
    ("every_operation_is_new", Profile::MultiRaft, 1),
    ("snapshot_without_data", Profile::MultiRaft, 1),
    ("any_heartbeat_is_believed", Profile::MultiRaft, 347),
];

/// So many of them are shrunk each time. They are the quickest.
const USUAL: usize = 4;

fn bug(name: &'static str) -> InjectedBug {
    let raft = mutants::find(name).map(|broken| InjectedRaftBug {
        preset: broken.preset,
        rules: broken.rules,
    });
    InjectedBug {
        name,
        raft,
        rule_registries: RULE_REGISTRIES,
    }
}

/// The invariant of a failure: its line begins with it.
fn invariant(line: &str) -> &str {
    line.split(':').next().unwrap_or_default()
}

fn shrunk((name, profile, seed): (&'static str, Profile, u64)) -> Small {
    let mut seeds = seed..seed + SEEDS;
    let small = seeds.find_map(|seed| shrink(seed, profile, Some(bug(name)), BUDGET));
    let small = small.unwrap_or_else(|| panic!("{name}: no run from seed {seed} on can be shrunk"));
    let (before, after) = (&small.before.what, &small.after.what);
    assert_eq!(invariant(before), invariant(after), "{name}");
    assert_eq!(small.run_again(Some(bug(name))), Err(small.after.clone()));
    assert_eq!(
        small.run_again(None),
        Ok(()),
        "{name}: the correct rules fail too"
    );
    small
}

/// The table for people, in `target/shrunk-stores.md`.
fn write_table(rows: &[((&str, Profile, u64), Small)]) {
    let mut table =
        "| injected bug | caught by | profile | seed | events | shrunk to | steps left \
                     | tries |\n| --- | --- | --- | ---: | ---: | ---: | ---: | ---: |\n"
            .to_owned();
    for ((name, profile, _), small) in rows {
        let seed = small.before.seed;
        let (caught, (old, new)) = (invariant(&small.after.what), small.events);
        let (steps, tries) = (small.steps().len(), small.tries);
        table += &format!(
            "| `{name}` | {caught} | {profile} | {seed} | {old} | {new} | {steps} | {tries} |\n"
        );
    }
    write_file("shrunk-stores.md", &table);
}

fn judge(runs: &[(&'static str, Profile, u64)]) {
    let only = std::env::var("BUG").ok();
    let is_wanted = |(name, ..): &&(&str, _, _)| only.as_deref().is_none_or(|only| only == *name);
    let runs: Vec<_> = runs.iter().filter(is_wanted).copied().collect();
    let rows = on_two_threads(runs, |run| (run, shrunk(run)));
    write_table(&rows);
    let permille = |(_, small): &(_, Small)| small.events.1 * 1_000 / small.events.0;
    let mut permille: Vec<u64> = rows.iter().map(permille).collect();
    permille.sort_unstable();
    let median = permille[permille.len() / 2];
    assert!(
        median <= 100,
        "the median run keeps {median} in 1,000 of its events: {permille:?}"
    );
}

#[test]
fn failing_runs_of_stores_shrink_to_a_tenth_of_their_events_and_keep_their_verdict() {
    judge(&RUNS[..USUAL]);
}

#[test]
#[ignore = "further bugs"]
fn failing_runs_of_more_stores_shrink_to_a_tenth_of_their_events_and_keep_their_verdict() {
    judge(&RUNS);
}
