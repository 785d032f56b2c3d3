//! Crash tests that show why certain rows must be written atomically. Each test also runs with a
//! bug that writes the rows separately, and expects corruption. The `mutants` crate tests a crash
//! at every write.

use raftstore::{Bug, CORRECT, RuleRegistry, Rules};
use types::{
    disk::{DiskWrite, RowKey, RowOp, Table},
    id::{PeerId, StoreId},
    io::{Input, Stop},
    scheduler::OperatorStep,
    store::{AdminCommand, AdminRequest, PeerMeta},
};

use harness::store::{R1, R2, TestEnv, config, put, request, to_bytes};

/// Returns a cluster whose region has a single peer. The other store is unreachable.
fn single_peer_cluster(rules: Option<&'static str>) -> TestEnv {
    let mut env = TestEnv::with_options(2, 1, config(1, 1, 1).options);
    env.isolated.insert(StoreId::new(2));
    env.settle();
    env.rules = rules.map(|name| (RuleRegistry::new(find_injected_bug), name));
    env.restart(1);
    env.wait_for_leader_of(R1);
    env
}

/// An injected bug that reapplies commands after a restart. The flush for a split omits the applied
/// index, and commands are not checked against the region when they are applied.
static REPLAYS_COMMANDS: Rules = Rules {
    bugs: &[Bug::RegionChangeWithoutAppliedIndex, Bug::KeyRangeNotCheckedOnApply],
    ..CORRECT
};

/// An injected bug that reapplies membership changes after a restart. The flush for a membership
/// change omits the applied index, and the epoch check is skipped.
static REPLAYS_CONF_CHANGES: Rules = Rules {
    bugs: &[Bug::RegionChangeWithoutAppliedIndex, Bug::ConfVerAlwaysIncremented],
    is_conf_change_current: |_, _| true,
    ..CORRECT
};

fn find_injected_bug(name: &str) -> Option<&'static Rules> {
    match name {
        "replays commands" => Some(&REPLAYS_COMMANDS),
        "replays changes" => Some(&REPLAYS_CONF_CHANGES),
        _ => None,
    }
}

fn has_matching_put(write: &DiskWrite, is_match: fn(&RowKey) -> bool) -> bool {
    let puts = |op: &RowOp| matches!(op, RowOp::Put(row) if is_match(&row.key));
    write.ops.iter().any(puts)
}

/// Runs until the store has an in-flight write with a row that matches `is_match`.
fn run_until_write(env: &mut TestEnv, is_match: fn(&RowKey) -> bool) {
    env.node(1).disk_stalls = true;
    for _ in 0..1_000 {
        env.run_ms(1);
        if env.node(1).pending_write().is_some_and(|write| has_matching_put(write, is_match)) {
            env.node(1).disk_stalls = false;
            return;
        }
        env.complete_write(1);
    }
    panic!("no matching write within 1 s");
}

/// Writes a key above the split key and immediately splits the region. Both are applied before the
/// value is flushed, so only its log entry is on disk.
fn put_and_split(env: &mut TestEnv, value: &str) {
    let command = AdminCommand::Split {
        key: to_bytes("m"),
        new_region: R2,
        new_peers: vec![PeerId::new(11)],
    };
    let split = AdminRequest { region: R1, command };
    let put = request(77, put("x", value));
    env.deliver_all(1, vec![Input::Request(put), Input::Admin(split)]);
}

/// Writes a key and splits the region, then crashes the store right after the child region's first
/// disk write. Returns the key's value in the child region after a restart.
fn read_child_after_crash(drops_op: fn(&RowOp) -> bool) -> Option<String> {
    let mut env = single_peer_cluster(None);
    put_and_split(&mut env, "v");
    run_until_write(&mut env, |key| *key == RowKey::RegionState { region: R2 });
    env.node(1).drops_op = drops_op;
    env.crash(1, true);
    env.start(1);
    env.read(R2, "x")
}

#[test]
fn split_region_is_persisted_with_its_data() {
    assert_eq!(read_child_after_crash(|_| false).as_deref(), Some("v"));
    // Simulate a bug that writes the data separately.
    let is_data = |op: &RowOp| matches!(op, RowOp::Put(row) if row.key.table() == Table::Data);
    assert_eq!(read_child_after_crash(is_data), None);
}

/// Overwrites a value after the split and reads it back after two restarts.
fn read_child_after_restarts(rules: Option<&'static str>) -> Option<String> {
    let mut env = single_peer_cluster(rules);
    put_and_split(&mut env, "old");
    env.run_ms(500);
    env.write(R2, "x", "new");
    env.run_ms(500);
    for _ in 0..2 {
        env.restart(1);
        env.run_ms(500);
    }
    env.read(R2, "x")
}

#[test]
fn replaying_parent_log_never_overwrites_child_region_data() {
    assert_eq!(read_child_after_restarts(None).as_deref(), Some("new"));
    let buggy = read_child_after_restarts(Some("replays commands"));
    assert_eq!(buggy.as_deref(), Some("old"));
}

/// Returns how much `conf_ver` increased after adding one peer and restarting the leader.
fn conf_ver_delta_after_restart(rules: Option<&'static str>) -> u64 {
    let mut env = single_peer_cluster(rules);
    let peer = PeerMeta { id: PeerId::new(7), store: StoreId::new(2) };
    env.run_step(R1, OperatorStep::AddLearner { peer });
    env.restart(1);
    env.run_ms(500);
    env.region_on(1, R1).epoch.conf_ver - 1
}

#[test]
fn conf_change_applies_once_across_restart() {
    assert_eq!(conf_ver_delta_after_restart(None), 1);
    assert_eq!(conf_ver_delta_after_restart(Some("replays changes")), 2);
}

/// Crashes a store right after it writes its applied index, then tries to restart it.
fn crash_after_flush_and_restart(drops_op: fn(&RowOp) -> bool) -> Result<(), Stop> {
    let mut env = single_peer_cluster(None);
    env.run_ms(500);
    env.node(1).drops_op = drops_op;
    env.deliver(1, Input::Request(request(77, put("k", "v"))));
    run_until_write(&mut env, |key| *key == RowKey::ApplyState { region: R1 });
    env.crash(1, true);
    env.try_start(1)
}

#[test]
fn durable_applied_index_never_exceeds_last_index() {
    assert_eq!(crash_after_flush_and_restart(|_| false), Ok(()));
    // Simulate a bug that writes the log separately.
    let is_log = |op: &RowOp| match op {
        RowOp::Put(row) => matches!(row.key.table(), Table::RaftLog | Table::RaftState),
        _ => false,
    };
    let refused = crash_after_flush_and_restart(is_log);
    let message = refused.map_err(|stop| stop.to_string());
    let is_expected = |message: &String| message.contains("above last index");
    assert!(message.as_ref().is_err_and(is_expected), "{message:?}");
}
