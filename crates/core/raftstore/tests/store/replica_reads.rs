//! Tests of follower reads and stale reads.

use types::{
    id::StoreId,
    io::{Input, StoreOptions},
    raft::Preset,
    replica_read::{Consistency, NotReady},
    scheduler::OperatorStep,
    store::{AdminCommand, Command, CommandResult, ReadMode, ReplyError, Request, RequestId},
};

use harness::store::{R1, TestEnv, config, get, peer, request, to_bytes};

type ReadResult = Result<CommandResult, ReplyError>;

fn follower_get(key: &str) -> Command {
    get(key).with_consistency(Consistency::Linearizable)
}

fn stale_get(key: &str) -> Command {
    get(key).with_consistency(Consistency::Stale)
}

fn found(value: &str) -> CommandResult {
    let value = Some(to_bytes(value));
    CommandResult::Get { value }
}

const fn not_ready(reason: NotReady) -> ReadResult {
    Err(ReplyError::ReplicaNotReady { reason })
}

/// Waits longer than a follower read may take, and returns the only reply.
fn wait_for_reply(env: &mut TestEnv, id: RequestId) -> ReadResult {
    env.run_ms(5_000);
    let replies = env.replies_to(id);
    assert_eq!(replies.len(), 1, "{replies:?}");
    replies[0].result.clone()
}

/// Writes x = old, and returns the cluster and a follower.
fn cluster_with(stores: u64, options: StoreOptions) -> (TestEnv, u64) {
    let mut env = TestEnv::with_options(stores, 3, options);
    env.write(R1, "x", "old");
    let follower = 1 + env.wait_for_leader_of(R1) % 3;
    (env, follower)
}

fn default_options() -> StoreOptions {
    config(1, 1, 1).options
}

#[test]
fn every_replica_serves_reads_in_every_mode() {
    for (preset, read_mode) in
        Preset::PROTOCOLS.into_iter().flat_map(|preset| ReadMode::ALL.map(|mode| (preset, mode)))
    {
        let options = StoreOptions { dialect: preset.dialect(), read_mode, ..default_options() };
        let (mut env, _) = cluster_with(4, options);
        env.run_step(R1, OperatorStep::AddLearner { peer: peer(4) });
        env.run_ms(2_000);
        let last = env.node(1).view().last;
        // A 6.824 cluster has a fixed membership, so it has no learner.
        let replicas = if preset == Preset::Mit6824 { 3 } else { 4 };
        for store in 1..=replicas {
            for command in [follower_get("x"), stale_get("x")] {
                let result = env.call(store, command).result;
                assert_eq!(result, Ok(found("old")), "{preset:?} {read_mode:?} S{store}");
            }
        }
        assert_eq!(env.node(1).view().last, last, "reads must bypass the log");
    }
}

#[test]
fn follower_read_works_before_first_entry_of_term() {
    let dialect = Preset::Mit6824.dialect();
    let mut env = TestEnv::with_options(3, 3, StoreOptions { dialect, ..default_options() });
    let follower = 1 + env.wait_for_leader_of(R1) % 3;
    let id = env.submit(follower, follower_get("x"));
    assert_eq!(wait_for_reply(&mut env, id), Ok(CommandResult::Get { value: None }));
}

#[test]
fn isolated_replica_serves_only_stale_reads() {
    let (mut env, follower) = cluster_with(3, default_options());
    env.isolated.insert(StoreId::new(follower));
    env.write(R1, "x", "new");
    assert_eq!(env.call(follower, stale_get("x")).result, Ok(found("old")));
    let id = env.submit(follower, follower_get("x"));
    assert_eq!(wait_for_reply(&mut env, id), not_ready(NotReady::NoReadIndex));
}

#[test]
fn follower_read_survives_leader_change() {
    let (mut env, follower) = cluster_with(3, default_options());
    let leader = env.wait_for_leader_of(R1);
    env.crash(leader, false);
    let id = env.submit(follower, follower_get("x"));
    assert_eq!(wait_for_reply(&mut env, id), Ok(found("old")));
}

#[test]
fn follower_read_fails_if_replica_cannot_apply() {
    let (mut env, follower) = cluster_with(3, default_options());
    env.node(follower).disk_stalls = true;
    env.write(R1, "x", "new");
    let id = env.submit(follower, follower_get("x"));
    assert_eq!(wait_for_reply(&mut env, id), not_ready(NotReady::Lagging));
}

#[test]
fn follower_read_rechecks_epoch_after_split() {
    let (mut env, follower) = cluster_with(3, default_options());
    env.node(follower).disk_stalls = true;
    env.split_region("m", &[11, 12, 13]);
    let id = env.submit(follower, follower_get("x"));
    env.settle();
    assert_eq!(env.replies_to(id).len(), 0);
    env.node(follower).disk_stalls = false;
    env.complete_write(follower);
    let result = wait_for_reply(&mut env, id);
    assert!(matches!(result, Err(ReplyError::EpochNotMatch { .. })), "{result:?}");
}

#[test]
fn store_without_initialized_peer_rejects_reads() {
    let (mut env, _) = cluster_with(4, default_options());
    for command in [follower_get("x"), stale_get("x")] {
        let result = env.call(4, command).result;
        assert_eq!(result, Err(ReplyError::RegionNotFound { region: R1 }));
    }
    env.isolated.insert(StoreId::new(4));
    env.run_step(R1, OperatorStep::AddLearner { peer: peer(4) });
    let heartbeat = env.first_heartbeat(peer(4));
    env.deliver(4, Input::Message(heartbeat));
    for command in [follower_get("x"), stale_get("x")] {
        assert_eq!(env.call(4, command).result, not_ready(NotReady::AwaitingSnapshot));
    }
}

#[test]
fn stale_read_is_rejected_during_snapshot_install() {
    let (mut env, follower) = cluster_with(3, default_options());
    env.isolated.insert(StoreId::new(follower));
    env.write(R1, "x", "new");
    env.run_admin(R1, AdminCommand::CompactLog { keep: 0 });
    env.isolated.clear();
    let is_installing = |env: &mut TestEnv| {
        let snapshot = env.node(follower).view().snapshot;
        matches!(snapshot, types::view::SnapshotState::Applying { .. })
    };
    env.node(follower).disk_stalls = true;
    for _ in 0..200 {
        if is_installing(&mut env) {
            break;
        }
        env.complete_write(follower);
        env.run_ms(50);
    }
    let result = env.call(follower, stale_get("x")).result;
    assert_eq!(result, not_ready(NotReady::AwaitingSnapshot));
}

#[test]
fn reads_in_hibernating_region_cause_no_election() {
    let options = StoreOptions { hibernate_above: 1, ..default_options() };
    let (mut env, follower) = cluster_with(3, options);
    env.split_region("y", &[11, 12, 13]);
    env.run_ms(5_000);
    let before = env.node(follower).peer(R1).expect("no peer");
    assert!(before.is_hibernating);
    for (seq, command, wakes) in [(1, stale_get("x"), false), (2, follower_get("x"), true)] {
        let epoch = before.region.epoch;
        let request = Request { epoch, ..request(seq, command) };
        let id = request.id;
        env.deliver(follower, Input::Request(request));
        let view = env.node(follower).peer(R1).expect("no peer");
        assert_eq!(view.is_hibernating, !wakes);
        assert_eq!(wait_for_reply(&mut env, id), Ok(found("old")));
    }
    let after = env.node(follower).peer(R1).expect("no peer");
    assert_eq!((after.hard_state, after.is_hibernating), (before.hard_state, true));
}
