//! Runs the scenarios from `docs/faults.md` and prints each metric before and after its fix.
//!
//! `cargo run -p simulator --example faults`

#![allow(clippy::print_stdout, reason = "it prints a table")]

#[path = "../tests/service/scenarios.rs"]
mod scenarios;

use scenarios::{
    Missed, SplitBy, come_back_over_slow_links, fill_the_leaders_disk,
    leave_the_leader_one_follower, split_in_the_midst_of_a_move,
};
use simulator::soak::{Profile, run};
use types::settings::Settings;

const SEEDS: std::ops::Range<u64> = 1..4;
/// Soak seeds in which a region used to reject writes after healing.
const SOAKED: std::ops::Range<u64> = 910_147..910_148;

/// Prints one row: the metric, its value at engine version 10, and its current value.
fn line(point: &str, what: &str, before: &str, now: &str) {
    println!("{point:<2} {what:<52} {before:<16} {now}");
}

/// Computes a metric for each seed and joins the results.
fn each(figure: impl Fn(u64) -> String) -> String {
    SEEDS.map(figure).collect::<Vec<_>>().join(", ")
}

fn seconds(ms: Option<u64>) -> String {
    ms.map_or("never".to_owned(), |ms| {
        format!("{}.{} s", ms / 1_000, ms % 1_000 / 100)
    })
}

fn main() {
    line("", "fault", "before", "now, one figure for each seed");
    let missed = Missed {
        values: 60,
        bytes: 3_000,
    };
    let returns: Vec<_> = SEEDS
        .map(|seed| come_back_over_slow_links(seed, &[], missed))
        .collect();
    let of_returns = |figure: fn(&scenarios::Return) -> String| {
        returns.iter().map(figure).collect::<Vec<_>>().join(", ")
    };
    let caught_up = of_returns(|it| seconds(it.caught_up_ms));
    line(
        "1",
        "slow links: a store that was down catches up",
        "never",
        &caught_up,
    );
    let writes = of_returns(|it| it.writes_per_minute.to_string());
    line(
        "",
        "  writes of its clients in that minute",
        "339, 372, 326",
        &writes,
    );
    let terms = of_returns(|it| it.terms.to_string());
    line(
        "",
        "  terms that began in that minute",
        "84, 81, 86",
        &terms,
    );
    let served = each(|seed| seconds(fill_the_leaders_disk(seed, &[]).0));
    line(
        "2",
        "the leader's disk is full: a write is answered",
        "never",
        &served,
    );
    let lease = [("read_mode", "lease")];
    let served = each(|seed| seconds(leave_the_leader_one_follower(seed, &lease)));
    line(
        "3",
        "one follower hears the leader: a write is answered",
        "never",
        &served,
    );
    for via_learner in ["off", "on"] {
        let change = [("via_learner", via_learner)];
        let found = each(|seed| {
            let found = split_in_the_midst_of_a_move(seed, 54, SplitBy::Leader, &change);
            format!("{found:?}")
        });
        let what = format!("a split during a move, via_learner={via_learner}: replicas");
        line("4", &what, "[3, 4]", &found);
    }
    for seed in SOAKED {
        let failures = run(seed, Profile::MultiRaft, None).failures.len();
        let what = format!("soak of many regions, seed {seed}: failures");
        line("5", &what, "1", &failures.to_string());
    }
    warnings();
}

/// Prints the web app's warnings for settings that prevent leader election.
fn warnings() {
    for (name, value) in [
        ("tick_ms", "1"),
        ("loss_permille", "1000"),
        ("latency_ms_max", "1000"),
        ("disk_ms_max", "1000"),
    ] {
        let mut settings = Settings::default();
        settings.set(name, value).expect("a sound setting");
        let warning = settings.election_warning();
        let warning = warning.map_or("no warning".to_owned(), |it| it.to_string());
        line("6", &format!("{name}={value}"), "no warning", &warning);
    }
}
