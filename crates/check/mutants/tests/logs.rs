//! Our own runs as anybody's log. Lines of correct rules accuse nobody, whatever is left out or
//! mixed, and those of an injected bug lead to the rule that it breaks.
//!
//! `LOG_SEEDS=n cargo test -p mutants --test logs` runs another number of seeds, and `BUG_SEED=n`
//! starts at another one.

// A test may ask its environment; the crate itself may not.
#![allow(clippy::disallowed_methods)]

mod support;

use std::collections::BTreeMap;

use log_check::{LogCheck, Report, Verdict};
use mutants::InjectedBug;
use rand_core::{Rng as _, SeedableRng};
use rand_xoshiro::Xoshiro256PlusPlus;
use simulator::group::trial::{self, Trial};
use types::raft::Preset;

use support::on_two_threads;

/// Messages of a short run. Most faults come several times in it.
const MESSAGES: u64 = 250;
/// Messages of a run in which a bug shall do harm.
const HUNT_MESSAGES: u64 = 3_000;

fn number(name: &str, usual: u64) -> u64 {
    let value = std::env::var(name).ok();
    value.and_then(|value| value.parse().ok()).unwrap_or(usual)
}

/// The report on several files.
fn check<'a>(files: impl IntoIterator<Item = &'a str>) -> Report {
    let mut check = LogCheck::new();
    for file in files {
        assert!(check.start_file("run"));
        check.read(file.as_bytes());
    }
    check.finish_file();
    check.report(&mut |_| Vec::new())
}

/// What is wrong with a report on correct rules.
fn wrong(report: &Report) -> Option<String> {
    let found = report.proof.as_ref().map(|proof| format!("{proof:?}"));
    let doubts = report
        .sections
        .iter()
        .filter(|section| section.title.key == "report-not-checked");
    found.or_else(|| doubts.map(|section| format!("{section:?}")).next())
}

/// The log as one file for each server, the last one first.
fn by_server(log: &str) -> Vec<String> {
    let mut files = BTreeMap::<&str, String>::new();
    for line in log.lines() {
        let id = line
            .split("\"id\":")
            .nth(1)
            .and_then(|rest| rest.split(',').next());
        let file = files.entry(id.expect("a state line")).or_default();
        *file += line;
        file.push('\n');
    }
    files.into_values().rev().collect()
}

/// The log without some lines and some optional fields.
fn with_gaps(log: &str, seed: u64) -> String {
    let mut rng = Xoshiro256PlusPlus::seed_from_u64(seed);
    let kept = 1 + rng.next_u64() % 9;
    let fields = [
        "\"vote\":",
        "\"leads\":",
        "\"commit\":",
        "\"applied\":",
        "\"sum\":",
    ];
    let mut text = String::new();
    for line in log.lines() {
        if rng.next_u64() % 10 >= kept {
            continue;
        }
        let mut line = line.to_owned();
        for field in fields {
            // A field without a meaning is as good as none.
            if rng.next_u64().is_multiple_of(8) {
                line = line.replace(field, "\"none\":");
            }
        }
        text += &line;
        text.push('\n');
    }
    text
}

/// The lines of two runs in one file, each in its own order.
fn at_once(one: &str, other: &str, seed: u64) -> String {
    let mut rng = Xoshiro256PlusPlus::seed_from_u64(seed);
    let (mut one, mut other) = (one.lines().peekable(), other.lines().peekable());
    // One of them may begin later, or be quicker.
    let (begin, share) = (rng.next_u64() % 60, 1 + rng.next_u64() % 9);
    let mut text: String = one
        .by_ref()
        .take(begin as usize)
        .collect::<Vec<_>>()
        .join("\n");
    while one.peek().is_some() || other.peek().is_some() {
        let first = rng.next_u64() % 10 < share;
        let next = if first { one.next() } else { other.next() };
        text.extend(next.map(|line| format!("\n{line}")));
    }
    text
}

fn judge_correct_rules(first: u64, seeds: u64) {
    let (first, seeds) = (number("BUG_SEED", first), number("LOG_SEEDS", seeds));
    let todo = (first..first + seeds).collect();
    let failures = on_two_threads(todo, |seed: u64| {
        let presets = Preset::ALL;
        let preset = presets[usize::try_from(seed).unwrap_or(0) % presets.len()];
        let log = trial::state_lines(&Trial {
            messages: MESSAGES,
            ..Trial::new(seed, preset)
        });
        let whole = check([log.as_str()]);
        let files = by_server(&log);
        let apart = check(files.iter().map(String::as_str));
        let gaps = check([with_gaps(&log, seed).as_str()]);
        let found = wrong(&whole).or_else(|| wrong(&apart));
        // Without some fields, some rules cannot be judged; but nobody is accused.
        let found = found.or_else(|| gaps.proof.map(|proof| format!("with gaps: {proof:?}")));
        // Two tests that run at once have servers of the same names, but with other lives.
        let other = trial::state_lines(&Trial {
            messages: MESSAGES,
            ..Trial::new(seed + 1_000_000, preset)
        });
        let other = other.replace("\"life\":", "\"life\":9");
        let both = check([at_once(&log, &other, seed).as_str()]);
        let found = found.or_else(|| both.proof.map(|proof| format!("at once: {proof:?}")));
        let is_judged = whole.verdict == Verdict::Sound;
        let found = found.or_else(|| (!is_judged).then(|| "nothing was judged".to_owned()));
        found.map(|found| format!("seed {seed}, {}: {found}", preset.name()))
    });
    let failures: Vec<String> = failures.into_iter().flatten().collect();
    assert!(
        failures.is_empty(),
        "{} failures: {:#?}",
        failures.len(),
        &failures[..1]
    );
}

#[test]
fn logs_of_correct_rules_accuse_nobody() {
    judge_correct_rules(0, 150);
}

#[test]
#[ignore = "further seeds"]
fn more_logs_of_correct_rules_accuse_nobody() {
    judge_correct_rules(150, 1_850);
}

/// The injected bugs that a log can show within a few seeds.
const SHOWN: [&str; 18] = [
    "vote_cleared_in_the_same_term",
    "votes_for_everybody",
    "logs_not_compared",
    "longer_log_wins",
    "old_votes_count",
    "deposed_leader_sends",
    "half_is_a_majority",
    "more_yes_than_no_wins",
    "prev_not_checked",
    "conflicts_kept",
    "truncates_always",
    "acknowledges_its_last_index",
    "commits_to_its_last_index",
    "half_commits",
    "old_terms_are_counted",
    "heartbeat_tells_the_raw_commit",
    "entries_accepted_before_they_are_durable",
    "entries_skipped_when_handed_over",
];
/// The seeds within which it must.
const SEEDS: u64 = 60;
/// Only few logs show this one. A seed that does comes first.
const RARELY_SHOWN: (&str, u64) = ("entries_accepted_before_they_are_durable", 39);

/// The rules that the log of such a bug may show to be broken first.
fn rules(bug: &InjectedBug) -> Vec<&'static str> {
    let mut rules = bug.caught_by.to_vec();
    // No line tells what lies on disks. It is seen when a committed entry is gone.
    if rules.contains(&"R6") {
        rules.extend(["R4", "R7"]);
    }
    // One line shows a leader whose own vote went to another. So it comes before two leaders.
    if rules.contains(&"R1") {
        rules.push("R9");
        // Two leaders of one term also write conflicting entries, which a log may show first.
        rules.push("R3");
    }
    // Acknowledged entries that a follower loses are committed twice.
    if rules.contains(&"R12") {
        rules.push("R7");
    }
    // Logs that do not match are committed all the same.
    if rules.contains(&"R3") {
        rules.push("R7");
    }
    rules
}

/// The rule that is broken first in the log of the first seed that shows any.
fn hunt(bug: &InjectedBug) -> Option<String> {
    let (rare, seed) = RARELY_SHOWN;
    let first = if bug.name == rare { seed } else { 0 };
    (first..first + SEEDS).find_map(|seed| {
        let log = trial::state_lines(&Trial {
            rules: bug.rules,
            messages: HUNT_MESSAGES,
            strict: false,
            ..Trial::new(seed, bug.preset)
        });
        let proof = check([log.as_str()]).proof?;
        Some(format!("R{}", proof.invariant.number()))
    })
}

#[test]
fn logs_of_injected_bugs_name_the_rule() {
    let bugs = SHOWN.iter().filter_map(|name| mutants::find(name));
    let found = on_two_threads(bugs.collect(), |bug| (bug, hunt(bug)));
    assert_eq!(found.len(), SHOWN.len());
    for (bug, rule) in found {
        let rule = rule.unwrap_or_else(|| panic!("{}: no log shows it", bug.name));
        assert!(rules(bug).contains(&rule.as_str()), "{}: {rule}", bug.name);
    }
}
