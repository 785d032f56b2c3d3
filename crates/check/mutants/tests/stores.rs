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

use harness::{R1, R2, TestEnv, config, peer, put, to_bytes};
use support::map_on_two_threads;

/// A soak must find a bug within this many seeds.
const MAX_SEEDS_PER_BUG: u64 = 20;

/// Runs a scenario on a three-store cluster and returns whether it behaved correctly.
type Case = fn(&mut TestEnv) -> bool;

/// Test cases as `(bug name, log size limit, scenario)`. Each scenario fails only when its bug is
/// injected. A store compacts its log at the limit, which is in bytes. Zero means no limit.
const BUG_SCENARIOS: [(&str, Option<u64>, Case); 6] = [
    ("leader_hint_missing", None, |cluster| {
        let leader = cluster.wait_for_leader();
        cluster.run_ms(200);
        let answer = cluster.call(1 + leader % 3, put("a", "1")).result;
        matches!(answer, Err(ReplyError::NotLeader { leader, .. }) if leader.is_some())
    }),
    ("proposals_dropped_on_destroy", None, |cluster| {
        let old = cluster.wait_for_leader_of(R1);
        cluster.isolated.insert(StoreId::new(old));
        let request = cluster.submit(old, put("a", "1"));
        cluster.run_ms(3_000);
        cluster.run_step(R1, OperatorStep::RemovePeer { peer: peer(old) });
        cluster.isolated.clear();
        cluster.run_ms(1_000);
        cluster.replies_to(request).len() == 1
    }),
    ("split_at_start_key", None, |cluster| {
        cluster.split_region("m", &[11, 12, 13]);
        let new_region = RegionId::new(3);
        let again = AdminCommand::Split {
            key: to_bytes("m"),
            new_region,
            new_peers: (21..=23).map(PeerId::new).collect(),
        };
        cluster.run_admin(R2, again);
        cluster.node(1).peer(new_region).is_none()
    }),
    ("split_without_sessions", None, |cluster| {
        for region in [R1, R2] {
            let (key, value) = (to_bytes("x"), to_bytes("once"));
            let append = Command::Append { key, value };
            cluster
                .call_with_session(region, append, Some((5, 1)))
                .expect("the append should succeed");
            if region == R1 {
                cluster.split_region("m", &[11, 12, 13]);
            }
        }
        cluster.read(R2, "x").as_deref() == Some("once")
    }),
    ("unlimited_log_compacted", Some(0), |cluster| !write_and_detect_compaction(cluster)),
    ("log_size_not_checked", Some(500), write_and_detect_compaction),
];

/// Performs 50 writes and returns whether store 1 compacted its log in the meantime.
fn write_and_detect_compaction(cluster: &mut TestEnv) -> bool {
    let before = cluster.node(1).view().truncated;
    for nth in 0..50 {
        cluster.write(R1, "k", &format!("value {nth}"));
    }
    cluster.node(1).view().truncated != before
}

fn new_cluster(bug: Option<&'static str>, limit: Option<u64>) -> TestEnv {
    let preset = limit.map_or(Preset::TinyKv, |_| Preset::Mit6824);
    let options = StoreOptions {
        max_raft_state_bytes: limit.unwrap_or_default(),
        dialect: preset.dialect(),
        ..config(1, 1, 1).options
    };
    let mut cluster = TestEnv::with_options(3, 3, options);
    cluster.rules = bug.map(|name| (RuleRegistry::new(mutants::store_rules), name));
    for store in 1..=3 {
        cluster.restart(store);
    }
    cluster
}

#[test]
fn bug_scenarios_fail_only_when_bug_is_injected() {
    for (bug, limit, case) in BUG_SCENARIOS {
        assert!(case(&mut new_cluster(None, limit)), "without {bug}");
        // A panic in the test harness also counts as detecting the bug.
        let with_bug = std::panic::catch_unwind(|| case(&mut new_cluster(Some(bug), limit)));
        assert!(!with_bug.unwrap_or(false), "with {bug}");
    }
}

#[test]
fn soak_detects_store_bugs_that_have_no_dedicated_test() {
    let library = Library::read().unwrap_or_else(|error| panic!("{error}"));
    let cases = BUG_SCENARIOS.iter().map(|(bug, ..)| *bug);
    let covered: BTreeSet<&str> = library.bugs_with_demo().chain(cases).collect();
    let bugs = STORES.iter().map(|bug| bug.name);
    // `tests/merge` has a test for each of these.
    let bugs = bugs.filter(|bug| !bug.starts_with("merge_"));
    let remaining: Vec<&str> = bugs.filter(|bug| !covered.contains(bug)).collect();
    let missed = map_on_two_threads(remaining, |name| {
        let (raft, rule_registries) = (None, RULE_REGISTRIES);
        let bug = InjectedBug { name, raft, rule_registries };
        let is_found = |seed| {
            let report = soak::run(seed, Profile::MultiRaft, Some(bug));
            !report.failures.is_empty()
        };
        (!(0..MAX_SEEDS_PER_BUG).any(is_found)).then_some(name)
    });
    let missed: Vec<&str> = missed.into_iter().flatten().collect();
    assert!(missed.is_empty(), "not detected by the soak test: {missed:?}");
}
