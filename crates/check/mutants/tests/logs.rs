//! Runs the log checker on logs from the simulator. Logs of a correct implementation must show no
//! violation, even when incomplete or interleaved. Logs of an injected bug must identify the
//! violated invariant.
//!
//! `LOG_SEEDS=n cargo test -p mutants --test logs` sets the number of seeds, and `BUG_SEED=n` sets
//! the first seed.

// Unlike the crate itself, tests may read environment variables.
#![allow(clippy::disallowed_methods)]

mod support;

use std::collections::BTreeMap;

use log_check::{LogCheck, Report, Verdict};
use mutants::InjectedBug;
use rand_core::{Rng as _, SeedableRng};
use rand_xoshiro::Xoshiro256PlusPlus;
use simulator::group::trial::{self, Trial};
use types::raft::Preset;

use support::map_on_two_threads;

/// Number of messages in a short run, enough for most faults to occur several times.
const SHORT_RUN_MESSAGES: u64 = 250;
/// Number of messages in a run with an injected bug, chosen to be enough to trigger the bug.
const BUG_SEARCH_MESSAGES: u64 = 3_000;

fn env_u64(name: &str, default: u64) -> u64 {
    let value = std::env::var(name).ok();
    value.and_then(|value| value.parse().ok()).unwrap_or(default)
}

/// Checks the files as one log and returns the report.
fn check_log_files<'a>(files: impl IntoIterator<Item = &'a str>) -> Report {
    let mut check = LogCheck::new();
    for file in files {
        assert!(check.start_file("run"));
        check.read(file.as_bytes());
    }
    check.finish_file();
    check.report(&mut |_| Vec::new())
}

/// Describes the first reported violation or skipped check in `report`, if any. The report for a
/// correct run must contain neither.
fn find_false_positive(report: &Report) -> Option<String> {
    let found = report.proof.as_ref().map(|proof| format!("{proof:?}"));
    let skipped =
        report.sections.iter().filter(|section| section.title.key == "report-not-checked");
    found.or_else(|| skipped.map(|section| format!("{section:?}")).next())
}

/// Splits the log into one file per server, in reverse order.
fn split_log_by_server(log: &str) -> Vec<String> {
    let mut files = BTreeMap::<&str, String>::new();
    for line in log.lines() {
        let id = line.split("\"id\":").nth(1).and_then(|rest| rest.split(',').next());
        let file = files.entry(id.expect("line should have an id")).or_default();
        *file += line;
        file.push('\n');
    }
    files.into_values().rev().collect()
}

/// Randomly drops lines and optional fields from the log.
fn drop_random_lines_and_fields(log: &str, seed: u64) -> String {
    let mut rng = Xoshiro256PlusPlus::seed_from_u64(seed);
    let kept = 1 + rng.next_u64() % 9;
    let fields = ["\"vote\":", "\"leads\":", "\"commit\":", "\"applied\":", "\"sum\":"];
    let mut text = String::new();
    for line in log.lines() {
        if rng.next_u64() % 10 >= kept {
            continue;
        }
        let mut line = line.to_owned();
        for field in fields {
            // Renaming a field to an unknown name is equivalent to removing it.
            if rng.next_u64().is_multiple_of(8) {
                line = line.replace(field, "\"none\":");
            }
        }
        text += &line;
        text.push('\n');
    }
    text
}

/// Randomly interleaves the lines of two runs, preserving the order within each.
fn interleave_logs(left: &str, right: &str, seed: u64) -> String {
    let mut rng = Xoshiro256PlusPlus::seed_from_u64(seed);
    let (mut left, mut right) = (left.lines().peekable(), right.lines().peekable());
    // Vary the start offset and the relative speed of the runs.
    let (begin, share) = (rng.next_u64() % 60, 1 + rng.next_u64() % 9);
    let mut text: String = left.by_ref().take(begin as usize).collect::<Vec<_>>().join("\n");
    while left.peek().is_some() || right.peek().is_some() {
        let first = rng.next_u64() % 10 < share;
        let next = if first { left.next() } else { right.next() };
        text.extend(next.map(|line| format!("\n{line}")));
    }
    text
}

fn assert_no_false_positives(first: u64, seeds: u64) {
    let (first, seeds) = (env_u64("BUG_SEED", first), env_u64("LOG_SEEDS", seeds));
    let seed_list = (first..first + seeds).collect();
    let failures = map_on_two_threads(seed_list, |seed: u64| {
        let presets = Preset::ALL;
        let preset = presets[usize::try_from(seed).unwrap_or(0) % presets.len()];
        let log =
            trial::state_lines(&Trial { messages: SHORT_RUN_MESSAGES, ..Trial::new(seed, preset) });
        let whole = check_log_files([log.as_str()]);
        let files = split_log_by_server(&log);
        let split = check_log_files(files.iter().map(String::as_str));
        let gaps = check_log_files([drop_random_lines_and_fields(&log, seed).as_str()]);
        let found = find_false_positive(&whole).or_else(|| find_false_positive(&split));
        // Missing fields may disable some checks, but must not cause a false positive.
        let found = found.or_else(|| gaps.proof.map(|proof| format!("with gaps: {proof:?}")));
        // Simulate two tests that write to one log concurrently. Their servers have the same names
        // but different incarnation numbers.
        let other = trial::state_lines(&Trial {
            messages: SHORT_RUN_MESSAGES,
            ..Trial::new(seed + 1_000_000, preset)
        });
        let other = other.replace("\"life\":", "\"life\":9");
        let both = check_log_files([interleave_logs(&log, &other, seed).as_str()]);
        let found = found.or_else(|| both.proof.map(|proof| format!("interleaved: {proof:?}")));
        let is_checked = whole.verdict == Verdict::Clean;
        let found = found.or_else(|| (!is_checked).then(|| "nothing was checked".to_owned()));
        found.map(|found| format!("seed {seed}, {}: {found}", preset.name()))
    });
    let failures: Vec<String> = failures.into_iter().flatten().collect();
    assert!(failures.is_empty(), "{} failures: {:#?}", failures.len(), &failures[..1]);
}

#[test]
fn correct_logs_have_no_violations() {
    assert_no_false_positives(0, 150);
}

#[test]
#[ignore = "slow: more seeds"]
fn correct_logs_have_no_violations_on_many_seeds() {
    assert_no_false_positives(150, 1_850);
}

/// The injected bugs that are detectable from a log within a few seeds.
const DETECTABLE_BUGS: [&str; 18] = [
    "vote_cleared_in_same_term",
    "multiple_votes_per_term",
    "logs_not_compared",
    "longer_log_wins",
    "stale_votes_counted",
    "append_after_step_down",
    "election_quorum_too_small",
    "election_by_plurality",
    "prev_log_term_not_checked",
    "conflicting_entries_kept",
    "log_always_truncated",
    "follower_acks_last_index",
    "follower_commits_last_index",
    "commit_quorum_too_small",
    "old_term_entries_committed",
    "heartbeat_commit_not_clamped",
    "ack_before_persist",
    "committed_entries_skipped",
];
/// Maximum number of seeds to try per bug.
const MAX_SEEDS_PER_BUG: u64 = 60;
/// The name of a bug that is rarely visible in a log, and a seed whose log is known to show it.
const RARE_BUG_SEED: (&str, u64) = ("ack_before_persist", 39);

/// Returns the invariants that the log checker may report first for this bug.
fn expected_invariants(bug: &InjectedBug) -> Vec<&'static str> {
    let mut rules = bug.caught_by.to_vec();
    // Logs do not record disk contents, so a violation of R6 is visible only when a committed entry
    // is lost (R4 or R7).
    if rules.contains(&"R6") {
        rules.extend(["R4", "R7"]);
    }
    // A log can reveal a double vote (R9) in a single line, before the second leader (R1) appears.
    if rules.contains(&"R1") {
        rules.push("R9");
        // Two leaders of one term also write conflicting entries, which a log may show first.
        rules.push("R3");
    }
    // If a follower loses acknowledged entries, different entries can later be committed at the
    // same indexes.
    if rules.contains(&"R12") {
        rules.push("R7");
    }
    // Mismatched logs can also lead to conflicting commits.
    if rules.contains(&"R3") {
        rules.push("R7");
    }
    rules
}

/// Tries seeds until a log shows a violation, and returns the violated invariant.
fn find_violation(bug: &InjectedBug) -> Option<String> {
    let (rare, seed) = RARE_BUG_SEED;
    let first = if bug.name == rare { seed } else { 0 };
    (first..first + MAX_SEEDS_PER_BUG).find_map(|seed| {
        let log = trial::state_lines(&Trial {
            rules: bug.rules,
            messages: BUG_SEARCH_MESSAGES,
            strict: false,
            ..Trial::new(seed, bug.preset)
        });
        let proof = check_log_files([log.as_str()]).proof?;
        Some(format!("R{}", proof.invariant.number()))
    })
}

#[test]
fn buggy_logs_report_expected_invariant() {
    let bugs = DETECTABLE_BUGS.iter().filter_map(|name| mutants::find_raft_bug(name));
    let found = map_on_two_threads(bugs.collect(), |bug| (bug, find_violation(bug)));
    assert_eq!(found.len(), DETECTABLE_BUGS.len());
    for (bug, rule) in found {
        let rule = rule.unwrap_or_else(|| panic!("{}: not detected in any log", bug.name));
        assert!(expected_invariants(bug).contains(&rule.as_str()), "{}: {rule}", bug.name);
    }
}
