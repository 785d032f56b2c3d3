//! Tests injected store bugs on small clusters. Most other store bugs have a demo, which the
//! `scenario` crate tests in `bugs.rs`. Its `bugs_without_demo.rs` covers the rest.
//! Scheduler bugs are covered by `scheduler/tests/broken.rs`.

use raftstore::RuleRegistry;

use types::{
    id::{PeerId, RegionId},
    io::StoreOptions,
    raft::Preset,
    store::AdminCommand,
};

use harness::searches::STORE_BUGS_WITH_OWN_TEST;
use harness::store::{R1, R2, TestEnv, config, to_bytes};

/// Runs a scenario on a three-store cluster and returns whether it behaved correctly.
type Case = fn(&mut TestEnv) -> bool;

/// Test cases as `(bug name, log size limit, scenario)`. Each scenario fails only when its bug is
/// injected. A store compacts its log at the limit, which is in bytes. Zero means no limit.
const BUG_SCENARIOS: [(&str, Option<u64>, Case); 3] = [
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
    assert_eq!(BUG_SCENARIOS.map(|(bug, ..)| bug), STORE_BUGS_WITH_OWN_TEST);
    for (bug, limit, case) in BUG_SCENARIOS {
        assert!(case(&mut new_cluster(None, limit)), "without {bug}");
        // A panic in the test harness also counts as detecting the bug.
        let with_bug = std::panic::catch_unwind(|| case(&mut new_cluster(Some(bug), limit)));
        assert!(!with_bug.unwrap_or(false), "with {bug}");
    }
}
