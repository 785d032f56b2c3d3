//! Four crashes that show why certain rows must be written atomically. Each test also runs with a
//! bug that writes them separately, and expects corruption. (`mutants` crashes stores at every
//! write.)

use raftstore::{CORRECT, RuleRegistry, Rules, rules::Flush};
use types::{
    disk::{DiskWrite, RowKey, RowOp, Table},
    id::{PeerId, StoreId},
    io::{Input, Stop},
    scheduler::OperatorStep,
    store::{AdminCommand, AdminRequest, PeerMeta},
};

use crate::harness::{Loop, R1, R2, b, config, put, request};

/// Returns a cluster whose region has a single peer. The other store is unreachable.
fn alone(rules: Option<&'static str>) -> Loop {
    let mut all = Loop::with(2, 1, config(1, 1, 1).options);
    all.cut.insert(StoreId::new(2));
    all.settle();
    all.rules = rules.map(|name| (RuleRegistry::new(rules_with_bug), name));
    all.restart(1);
    all.elect_in(R1);
    all
}

/// An injected bug: barriers omit the applied index, so entries are reapplied after a restart, with
/// no apply-time check.
static REPLAYS_COMMANDS: Rules = Rules {
    writes_applied_index: |by| by != Flush::Barrier,
    recheck: |_| Ok(()),
    ..CORRECT
};

/// The same bug for membership changes.
static REPLAYS_CHANGES: Rules = Rules {
    writes_applied_index: |by| by != Flush::Barrier,
    is_current: |_, _| true,
    raises_conf_ver: |_| true,
    ..CORRECT
};

fn rules_with_bug(name: &str) -> Option<&'static Rules> {
    match name {
        "replays commands" => Some(&REPLAYS_COMMANDS),
        "replays changes" => Some(&REPLAYS_CHANGES),
        _ => None,
    }
}

fn puts(write: &DiskWrite, wanted: fn(&RowKey) -> bool) -> bool {
    let puts = |op: &RowOp| matches!(op, RowOp::Put(row) if wanted(&row.key));
    write.ops.iter().any(puts)
}

/// Runs until the store has an in-flight write with a row that matches `wanted`.
fn reach(all: &mut Loop, wanted: fn(&RowKey) -> bool) {
    all.node(1).disk_stalls = true;
    for _ in 0..1_000 {
        all.run_ms(1);
        if all
            .node(1)
            .open_write()
            .is_some_and(|write| puts(write, wanted))
        {
            all.node(1).disk_stalls = false;
            return;
        }
        all.complete(1);
    }
    panic!("no such write");
}

/// Writes a value to the upper half and immediately splits the region. Both are applied before the
/// value is flushed, so only its log entry is on disk.
fn put_and_split(all: &mut Loop, value: &str) {
    let command = AdminCommand::Split {
        key: b("m"),
        new_region: R2,
        new_peers: vec![PeerId::new(11)],
    };
    let split = AdminRequest {
        region: R1,
        command,
    };
    let put = request(77, put("x", value));
    all.deliver_all(1, vec![Input::Request(put), Input::Admin(split)]);
}

/// Reads the value from the new region after a crash right after that region's first write.
fn child_after_a_crash(loses: fn(&RowOp) -> bool) -> Option<String> {
    let mut all = alone(None);
    put_and_split(&mut all, "v");
    reach(&mut all, |key| *key == RowKey::RegionState { region: R2 });
    all.node(1).loses = loses;
    all.crash(1, true);
    all.start(1);
    all.read(R2, "x")
}

#[test]
fn split_region_is_persisted_with_its_data() {
    assert_eq!(child_after_a_crash(|_| false).as_deref(), Some("v"));
    // Simulate a bug that writes the data separately.
    let is_data = |op: &RowOp| matches!(op, RowOp::Put(row) if row.key.table() == Table::Data);
    assert_eq!(child_after_a_crash(is_data), None);
}

/// Overwrites a value after the split and reads it back after two restarts.
fn child_beside_its_parent(rules: Option<&'static str>) -> Option<String> {
    let mut all = alone(rules);
    put_and_split(&mut all, "old");
    all.run_ms(500);
    all.write(R2, "x", "new");
    all.run_ms(500);
    for _ in 0..2 {
        all.restart(1);
        all.run_ms(500);
    }
    all.read(R2, "x")
}

#[test]
fn parent_replay_never_overwrites_child_data() {
    assert_eq!(child_beside_its_parent(None).as_deref(), Some("new"));
    let flawed = child_beside_its_parent(Some("replays commands"));
    assert_eq!(flawed.as_deref(), Some("old"));
}

/// Returns how much `conf_ver` increased after adding one peer and restarting the leader.
fn changes_after_a_crash(rules: Option<&'static str>) -> u64 {
    let mut all = alone(rules);
    let peer = PeerMeta {
        id: PeerId::new(7),
        store: StoreId::new(2),
    };
    all.step(R1, OperatorStep::AddLearner { peer });
    all.restart(1);
    all.run_ms(500);
    all.shape(1, R1).epoch.conf_ver - 1
}

#[test]
fn conf_change_applies_once_across_restart() {
    assert_eq!(changes_after_a_crash(None), 1);
    assert_eq!(changes_after_a_crash(Some("replays changes")), 2);
}

/// Crashes a store right after it writes its applied index, then tries to restart it.
fn starts_after_a_flush(loses: fn(&RowOp) -> bool) -> Result<(), Stop> {
    let mut all = alone(None);
    all.run_ms(500);
    all.node(1).loses = loses;
    all.deliver(1, Input::Request(request(77, put("k", "v"))));
    reach(&mut all, |key| *key == RowKey::ApplyState { region: R1 });
    all.crash(1, true);
    all.try_start(1)
}

#[test]
fn durable_applied_index_never_exceeds_last_index() {
    assert_eq!(starts_after_a_flush(|_| false), Ok(()));
    // Simulate a bug that writes the log separately.
    let is_log = |op: &RowOp| match op {
        RowOp::Put(row) => matches!(row.key.table(), Table::RaftLog | Table::RaftState),
        _ => false,
    };
    let refused = starts_after_a_flush(is_log);
    let words = refused.map_err(|stop| stop.to_string());
    let is_it = |words: &String| words.contains("above last index");
    assert!(words.as_ref().is_err_and(is_it), "{words:?}");
}
