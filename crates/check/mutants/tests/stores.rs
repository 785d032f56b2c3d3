//! Tests that every injected store bug is detected. Most have a demo in the symptom finder, which
//! `scenario/tests/bugs.rs` runs. This file covers the rest with small clusters and soak runs.
//! Scheduler bugs are covered by `scheduler/tests/broken.rs`.

#[path = "../../../core/raftstore/tests/store/harness.rs"]
mod harness;
mod support;

use std::collections::BTreeSet;

use mutants::{RULE_REGISTRIES, STORES};
use raftstore::RuleRegistry;
use simulator::soak::{self, InjectedBug, Profile};
use symptoms::Library;
use types::{
    id::{PeerId, RegionId, StoreId},
    io::StoreOptions,
    raft::Preset,
    scheduler::OperatorStep,
    store::{AdminCommand, Command, ReplyError},
};

use harness::{Loop, R1, R2, b, config, peer, put};
use support::on_two_threads;

/// A soak must find a bug within this many seeds.
const SEEDS: u64 = 20;

/// Runs a scenario on a three-store cluster and returns whether it behaved correctly.
type Case = fn(&mut Loop) -> bool;

/// Each bug, with a scenario that fails only when the bug is injected. The number is the log size
/// in bytes at which a store compacts on its own, where zero means no limit.
const CASES: [(&str, Option<u64>, Case); 6] = [
    ("leader_not_named", None, |all| {
        let leader = all.elect();
        all.run_ms(200);
        let answer = all.ask(1 + leader % 3, put("a", "1")).result;
        matches!(answer, Err(ReplyError::NotLeader { leader, .. }) if leader.is_some())
    }),
    ("leaves_without_a_word", None, |all| {
        let old = all.elect_in(R1);
        all.cut.insert(StoreId::new(old));
        let request = all.submit(old, put("a", "1"));
        all.run_ms(3_000);
        all.step(R1, OperatorStep::RemovePeer { peer: peer(old) });
        all.cut.clear();
        all.run_ms(1_000);
        all.answers(request).len() == 1
    }),
    ("splits_at_the_start", None, |all| {
        all.split("m", &[11, 12, 13]);
        let new_region = RegionId::new(3);
        let again = AdminCommand::Split {
            key: b("m"),
            new_region,
            new_peers: (21..=23).map(PeerId::new).collect(),
        };
        all.admin(R2, again);
        all.node(1).peer(new_region).is_none()
    }),
    ("split_without_sessions", None, |all| {
        for region in [R1, R2] {
            let (key, value) = (b("x"), b("once"));
            let append = Command::Append { key, value };
            all.ask_session(region, append, Some((5, 1)))
                .expect("it leads");
            if region == R1 {
                all.split("m", &[11, 12, 13]);
            }
        }
        all.read(R2, "x").as_deref() == Some("once")
    }),
    ("no_limit_is_a_limit", Some(0), |all| !is_compacted(all)),
    ("length_not_checked", Some(500), is_compacted),
];

/// Whether a store compacts its log within 50 writes.
fn is_compacted(all: &mut Loop) -> bool {
    let before = all.node(1).view().truncated;
    for nth in 0..50 {
        all.write(R1, "k", &format!("value {nth}"));
    }
    all.node(1).view().truncated != before
}

fn cluster(bug: Option<&'static str>, limit: Option<u64>) -> Loop {
    let preset = limit.map_or(Preset::TinyKv, |_| Preset::Mit6824);
    let options = StoreOptions {
        max_raft_state_bytes: limit.unwrap_or_default(),
        dialect: preset.dialect(),
        ..config(1, 1, 1).options
    };
    let mut all = Loop::with(3, 3, options);
    all.rules = bug.map(|name| (RuleRegistry::new(mutants::rules), name));
    for store in 1..=3 {
        all.restart(store);
    }
    all
}

#[test]
fn small_cluster_cases_fail_only_with_bug() {
    for (bug, limit, case) in CASES {
        assert!(case(&mut cluster(None, limit)), "without {bug}");
        // An assertion in the harness may panic first.
        let with_bug = std::panic::catch_unwind(|| case(&mut cluster(Some(bug), limit)));
        assert!(!with_bug.unwrap_or(false), "with {bug}");
    }
}

#[test]
fn soak_detects_remaining_store_bugs() {
    let library = Library::read().unwrap_or_else(|error| panic!("{error}"));
    let cases = CASES.iter().map(|(bug, ..)| *bug);
    let shown: BTreeSet<&str> = library.demos().chain(cases).collect();
    let bugs = STORES.iter().map(|bug| bug.name);
    let todo: Vec<&str> = bugs.filter(|bug| !shown.contains(bug)).collect();
    let missed = on_two_threads(todo, |name| {
        let (raft, rule_registries) = (None, RULE_REGISTRIES);
        let bug = InjectedBug {
            name,
            raft,
            rule_registries,
        };
        let is_found = |seed| {
            let report = soak::run(seed, Profile::MultiRaft, Some(bug));
            !report.failures.is_empty()
        };
        (!(0..SEEDS).any(is_found)).then_some(name)
    });
    let missed: Vec<&str> = missed.into_iter().flatten().collect();
    assert!(missed.is_empty(), "no soak finds {missed:?}");
}
