//! Multi-region tests: membership changes, compaction, snapshots, splits and peer removal.

use types::{
    id::{PeerId, StoreId},
    io::{Input, StoreOptions},
    raft::{LogIndex, Message, MessageBody, RaftFact, Role, Term},
    scheduler::{FromScheduler, OperatorStep, ToScheduler},
    store::{
        AdminCommand, AdminRequest, Change, ColumnFamily, Command, CommandResult, PeerMessage,
        PeerMeta, ReadMode, RegionEpoch, ReplyError, Request, StoreMessage,
    },
    view::{FIRST_TERM, FactBody},
};

use raftstore::{Refused, rows::PeerState};

use harness::store::{R1, R2, TestEnv, config, get, peer, put, request, to_bytes, unwrap_raft};

fn base_options() -> StoreOptions {
    config(1, 1, 1).options
}

fn peer_at(id: u64, store: u64) -> PeerMeta {
    PeerMeta { id: PeerId::new(id), store: StoreId::new(store) }
}

fn four_store_cluster(replicas: u64) -> TestEnv {
    TestEnv::with_options(4, replicas, base_options())
}

#[test]
fn new_peer_gets_snapshot_and_joins_quorum() {
    let mut env = four_store_cluster(3);
    env.write(R1, "a", "1");
    env.run_step(R1, OperatorStep::AddPeer { peer: peer_at(7, 4) });
    env.run_ms(1_000);
    assert_eq!(env.keys_on(4, R1), ["a"]);
    let region = env.region_on(4, R1);
    assert_eq!(region.peers.last(), Some(&peer_at(7, 4)));
    assert_eq!(region.epoch.conf_ver, 2);
    let row = env.node(4).region_state(R1).expect("row should exist");
    assert_eq!((row.state, row.region), (PeerState::Normal, region));
    // Three of four peers are a quorum. With two of them down, nothing is acknowledged.
    let leader = env.wait_for_leader_of(R1);
    let others: Vec<u64> = (1..=4).filter(|n| *n != leader).take(2).collect();
    for n in &others {
        env.crash(*n, false);
    }
    let id = env.submit(leader, put("b", "2"));
    env.run_ms(500);
    assert!(env.replies_to(id).iter().all(|reply| reply.result.is_err()));
    for n in others {
        env.start(n);
    }
    env.run_ms(2_000);
    env.assert_consistent();
}

#[test]
fn repeated_scheduler_step_adds_no_entry() {
    let mut env = four_store_cluster(3);
    env.isolated.insert(StoreId::new(4));
    let leader = env.wait_for_leader_of(R1);
    env.run_step(R1, OperatorStep::AddPeer { peer: peer_at(7, 4) });
    assert_eq!(env.region_on(leader, R1).epoch.conf_ver, 2);
    let last = |env: &mut TestEnv| env.node(leader).peer(R1).map(|peer| peer.last);
    let before = last(&mut env);
    for _ in 0..10 {
        env.run_step(R1, OperatorStep::AddPeer { peer: peer_at(7, 4) });
    }
    assert_eq!(last(&mut env), before);
    env.run_step(R1, OperatorStep::RemovePeer { peer: peer_at(7, 4) });
    assert_eq!(env.region_on(leader, R1).epoch.conf_ver, 3);
}

#[test]
fn removed_peer_leaves_only_tombstone() {
    let mut env = four_store_cluster(3);
    env.write(R1, "a", "1");
    let leader = env.wait_for_leader_of(R1);
    let target = if leader == 2 { 3 } else { 2 };
    env.run_step(R1, OperatorStep::RemovePeer { peer: peer(target) });
    env.run_ms(500);
    assert!(env.node(target).peer(R1).is_none());
    let row = env.node(target).region_state(R1).expect("tombstone should exist");
    assert!(matches!(row.state, PeerState::Tombstone { .. }));
    assert_eq!(env.node(target).raft_state(), None);
    let rows = env.node(target).disk.rows().size();
    assert_eq!(rows, 3, "only the ident, last-write and tombstone rows should remain");
    env.restart(target);
    env.run_ms(2_000);
    assert!(env.node(target).peer(R1).is_none());
    // The same peer ID can be added again, as TinyKV's tests do.
    env.run_step(R1, OperatorStep::AddPeer { peer: peer(target) });
    env.run_ms(1_000);
    assert_eq!(env.keys_on(target, R1), ["a"]);
    assert_eq!(env.region_on(target, R1).epoch.conf_ver, 3);
    env.assert_consistent();
}

/// Otherwise the store could vote twice in one term.
#[test]
fn new_peer_inherits_the_vote_of_a_destroyed_one() {
    let mut env = four_store_cluster(3);
    env.write(R1, "a", "1");
    let target = if env.wait_for_leader_of(R1) == 2 { 3 } else { 2 };
    let vote = |env: &mut TestEnv| env.node(target).raft_state()?.hard_state.vote;
    let before = vote(&mut env).expect("the follower has voted");
    env.run_step(R1, OperatorStep::RemovePeer { peer: peer(target) });
    env.run_ms(500);
    env.restart(target);
    env.run_step(R1, OperatorStep::AddPeer { peer: peer_at(7, target) });
    env.run_ms(1_000);
    assert_eq!(vote(&mut env), Some(before));
}

#[test]
fn partitioned_leader_detects_removal_on_heartbeat() {
    let mut env = four_store_cluster(3);
    env.write(R1, "a", "1");
    let old = env.wait_for_leader_of(R1);
    env.isolated.insert(StoreId::new(old));
    env.run_ms(3_000);
    env.run_step(R1, OperatorStep::RemovePeer { peer: peer(old) });
    assert_eq!(env.node(old).view().role, Role::Leader);
    env.isolated.clear();
    env.run_ms(1_000);
    assert!(env.node(old).peer(R1).is_none());
    let row = env.node(old).region_state(R1).expect("tombstone should exist");
    assert!(matches!(row.state, PeerState::Tombstone { .. }));
    env.assert_consistent();
}

#[test]
fn partitioned_voter_detects_removal_on_campaign() {
    let mut env = four_store_cluster(3);
    env.write(R1, "a", "1");
    let leader = env.wait_for_leader_of(R1);
    let target = if leader == 2 { 3 } else { 2 };
    env.isolated.insert(StoreId::new(target));
    env.run_step(R1, OperatorStep::RemovePeer { peer: peer(target) });
    env.run_ms(2_000);
    assert!(env.node(target).peer(R1).is_some());
    env.isolated.clear();
    env.run_ms(3_000);
    assert!(env.node(target).peer(R1).is_none());
    let removed = |fact: &FactBody| matches!(fact, FactBody::PeerRemoved { .. });
    assert!(env.facts.iter().any(|(_, fact)| removed(&fact.body)));
    env.write(R1, "b", "2");
    env.assert_consistent();
}

#[test]
fn partitioned_learner_detects_removal() {
    let mut env = four_store_cluster(3);
    env.write(R1, "a", "1");
    env.run_step(R1, OperatorStep::AddLearner { peer: peer_at(7, 4) });
    env.run_ms(1_000);
    env.isolated.insert(StoreId::new(4));
    env.run_step(R1, OperatorStep::RemovePeer { peer: peer_at(7, 4) });
    env.run_ms(1_000);
    assert!(env.node(4).peer(R1).is_some());
    env.isolated.clear();
    env.run_ms(15_000);
    assert!(env.node(4).peer(R1).is_none());
    let row = env.node(4).region_state(R1).expect("tombstone should exist");
    assert!(matches!(row.state, PeerState::Tombstone { .. }));
    env.write(R1, "b", "2");
    env.assert_consistent();
}

#[test]
fn uninitialized_peer_expires_and_can_be_recreated() {
    let mut env = four_store_cluster(3);
    env.write(R1, "a", "1");
    let leader = env.wait_for_leader_of(R1);
    let heartbeat = env.first_heartbeat(peer_at(9, 4));
    env.deliver(4, Input::Message(heartbeat));
    env.run_ms(500);
    assert!(env.node(4).peer(R1).is_some());
    env.run_ms(15_000);
    assert!(env.node(4).peer(R1).is_none());
    assert_eq!(env.leader_of(R1), Some(leader), "leader should not change");
    env.assert_consistent();
    env.run_step(R1, OperatorStep::AddPeer { peer: peer_at(9, 4) });
    env.run_ms(1_000);
    assert_eq!(env.keys_on(4, R1), ["a"]);
    env.assert_consistent();
}

#[test]
fn leader_of_two_peers_transfers_leadership_before_removal() {
    let mut env = TestEnv::new(2);
    env.write(R1, "a", "1");
    let leader = env.wait_for_leader_of(R1);
    let remove = OperatorStep::RemovePeer { peer: peer(leader) };
    env.run_step(R1, remove.clone());
    env.run_ms(500);
    let other = 3 - leader;
    assert_eq!(env.leader_of(R1), Some(other));
    assert_eq!(
        env.region_on(other, R1).peers.len(),
        2,
        "the first attempt should only transfer leadership"
    );
    env.run_step(R1, remove);
    env.run_ms(500);
    assert_eq!(env.region_on(other, R1).peers, [peer(other)]);
    env.write(R1, "b", "2");
    env.assert_consistent();
}

#[test]
fn region_survives_leader_self_removal() {
    let mut env = four_store_cluster(3);
    env.write(R1, "a", "1");
    let leader = env.wait_for_leader_of(R1);
    env.run_step(R1, OperatorStep::RemovePeer { peer: peer(leader) });
    env.run_ms(3_000);
    assert!(env.node(leader).peer(R1).is_none());
    env.write(R1, "b", "2");
    assert_eq!(env.read(R1, "a").as_deref(), Some("1"));
    env.assert_consistent();
}

#[test]
fn conf_change_that_would_lose_quorum_is_rejected() {
    let mut env = four_store_cluster(3);
    env.write(R1, "a", "1");
    let leader = env.wait_for_leader_of(R1);
    let others: Vec<u64> = (1..=3).filter(|n| *n != leader).collect();
    let (dead, alive) = (others[0], others[1]);
    env.crash(dead, false);
    env.run_ms(3_000);
    for target in [alive, leader] {
        env.run_step(R1, OperatorStep::RemovePeer { peer: peer(target) });
        env.run_ms(1_000);
        let peers = env.region_on(leader, R1).peers;
        assert_eq!(peers.len(), 3, "removed S{target} while S{dead} is down");
    }
    let store = env.nodes[leader as usize - 1].store.as_ref();
    let refused = store.expect("leader should exist").refusal_counts();
    assert_eq!(refused.get(&Refused::UnsafeChange), Some(&2));
    env.run_step(R1, OperatorStep::RemovePeer { peer: peer(dead) });
    env.run_ms(1_000);
    assert_eq!(env.region_on(leader, R1).peers.len(), 2, "S{dead} not removed");
    env.write(R1, "b", "2");
    env.assert_consistent();
}

#[test]
fn joint_change_replaces_multiple_peers() {
    let mut env = TestEnv::with_options(5, 3, base_options());
    env.write(R1, "a", "1");
    let leader = env.wait_for_leader_of(R1);
    let target = if leader == 2 { 3 } else { 2 };
    let steps = vec![
        OperatorStep::AddPeer { peer: peer_at(7, 4) },
        OperatorStep::AddPeer { peer: peer_at(8, 5) },
        OperatorStep::RemovePeer { peer: peer(target) },
    ];
    env.run_admin(R1, AdminCommand::ChangeJointly(steps));
    env.run_ms(3_000);
    let leader = env.wait_for_leader_of(R1);
    let stores: Vec<u64> =
        env.region_on(leader, R1).peers.iter().map(|peer| peer.store.get()).collect();
    assert!(!stores.contains(&target) && stores.contains(&4) && stores.contains(&5));
    let row = env.node(leader).region_state(R1).expect("row should exist");
    assert!(!row.conf_state.is_joint());
    env.write(R1, "b", "2");
    for n in 1..=5 {
        env.restart(n);
    }
    env.run_ms(3_000);
    assert_eq!(env.read(R1, "b").as_deref(), Some("2"));
    env.assert_consistent();
}

#[test]
fn lagging_store_gets_snapshot_after_compaction() {
    let options = StoreOptions { log_gc_entries: 10, ..base_options() };
    let mut env = TestEnv::with_options(3, 3, options);
    env.write(R1, "k1", "v");
    env.write(R1, "k2", "v");
    let leader = env.wait_for_leader_of(R1);
    let lagging = if leader == 3 { 2 } else { 3 };
    env.isolated.insert(StoreId::new(lagging));
    for n in 100..130 {
        env.write(R1, &format!("k{n}"), "v");
    }
    let deleted = env.call_region(R1, Command::delete(to_bytes("k2")));
    assert_eq!(deleted, Ok(CommandResult::Delete));
    env.run_ms(500);
    let leader = env.wait_for_leader_of(R1);
    let view = env.node(leader).view();
    assert!(view.applied.since(view.truncated.index) <= 20, "{view:?}");
    assert!(!env.keys_on(lagging, R1).contains(&"k100".to_owned()));
    env.isolated.clear();
    env.run_ms(3_000);
    let keys = env.keys_on(lagging, R1);
    assert!(keys.contains(&"k100".to_owned()) && !keys.contains(&"k2".to_owned()));
    env.restart(lagging);
    env.run_ms(1_000);
    assert_eq!(env.keys_on(lagging, R1), keys);
    env.assert_consistent();
}

#[test]
fn heartbeat_reports_applied_split() {
    let mut env = four_store_cluster(3);
    env.write(R1, "a", "1");
    env.run_ms(5_000);
    let versions = |env: &TestEnv| -> Vec<u64> {
        let reported = env.to_scheduler.iter().filter_map(|(_, message)| match message {
            ToScheduler::Region(heartbeat) if heartbeat.region.id == R1 => {
                Some(heartbeat.region.epoch.version)
            }
            _ => None,
        });
        reported.collect()
    };
    let before = versions(&env);
    assert!(!before.is_empty() && before.iter().all(|version| *version == 1));
    env.split_region("m", &[11, 12, 13]);
    env.run_ms(5_000);
    let after = versions(&env);
    assert!(after.starts_with(&before) && after.last() == Some(&2), "{after:?}");
}

/// Writes a value to each key in every column family.
fn put_in_all_cfs(keys: &[&str], value: &str) -> Command {
    let families = |key| ColumnFamily::ALL.map(|cf| (cf, to_bytes(key)));
    let changes = keys.iter().flat_map(|key| families(*key));
    let put =
        |(cf, key)| Change { cf, key, value: Some(to_bytes(&format!("{value} in {}", cf.name()))) };
    Command::Batch { changes: changes.map(put).collect() }
}

#[test]
fn split_and_snapshot_keep_all_column_families() {
    let mut env = four_store_cluster(3);
    let batch = put_in_all_cfs(&["a", "x"], "1");
    assert_eq!(env.call_region(R1, batch), Ok(CommandResult::Batch));
    env.split_region("m", &[11, 12, 13]);
    env.run_ms(500);
    env.run_admin(R2, AdminCommand::CompactLog { keep: 0 });
    env.run_step(R2, OperatorStep::AddPeer { peer: peer_at(14, 4) });
    env.run_ms(1_000);
    env.restart(4);
    env.run_ms(1_000);
    for (n, region, key) in [(1, R1, "a"), (2, R2, "x"), (4, R2, "x")] {
        let data = env.node(n).peer(region).expect("peer should exist").data;
        let value = |cf: ColumnFamily| to_bytes(&format!("1 in {}", cf.name()));
        let expected = ColumnFamily::ALL.map(|cf| (cf, to_bytes(key), value(cf)));
        assert_eq!(data, expected, "{region} on S{n}");
    }
    env.assert_consistent();
}

#[test]
fn cross_region_batch_is_rejected_before_proposal() {
    let mut env = four_store_cluster(3);
    env.split_region("m", &[11, 12, 13]);
    env.run_ms(500);
    let leader = env.wait_for_leader_of(R1);
    let last = env.node(leader).peer(R1).expect("leader should exist").last;
    let refused = env.call_region(R1, put_in_all_cfs(&["a", "x"], "1"));
    assert_eq!(refused, Err(ReplyError::KeyNotInRegion { region: R1 }));
    let view = env.node(leader).peer(R1).expect("leader should exist");
    assert_eq!((view.last, view.data_len), (last, 0));
}

#[test]
fn store_catches_up_after_missed_split() {
    let options = StoreOptions { log_gc_entries: 5, ..base_options() };
    let mut env = TestEnv::with_options(3, 3, options);
    env.write(R1, "a", "1");
    let leader = env.wait_for_leader_of(R1);
    let lagging = if leader == 3 { 2 } else { 3 };
    env.isolated.insert(StoreId::new(lagging));
    env.split_region("m", &[11, 12, 13]);
    for n in 0..20 {
        env.write(R1, &format!("b{n}"), "v");
        env.write(R2, &format!("n{n}"), "v");
    }
    env.isolated.clear();
    env.run_ms(5_000);
    assert!(env.keys_on(lagging, R2).contains(&"n7".to_owned()));
    assert!(env.keys_on(lagging, R1).contains(&"b7".to_owned()));
    env.restart(lagging);
    env.run_ms(1_000);
    assert!(env.keys_on(lagging, R2).contains(&"n7".to_owned()));
    env.assert_consistent();
}

/// A candidate in the new region requests a vote from a store that has not applied the split yet.
/// The store buffers the request until the split, so the candidate does not need another term.
#[test]
fn early_vote_request_is_answered_after_split() {
    let mut env = four_store_cluster(3);
    env.write(R1, "a", "1");
    let leader = env.wait_for_leader_of(R1);
    let [late, target] = [leader % 3 + 1, (leader + 1) % 3 + 1];
    env.crash(target, false);
    let split = env.node(leader).view().last.index.next();
    let mut saw_vote_request = false;
    env.intercept = Some(Box::new(move |message| {
        let inner = unwrap_raft(message);
        saw_vote_request |=
            message.region == R2 && matches!(inner.body, MessageBody::RequestVote { .. });
        let commits_split = match &inner.body {
            MessageBody::Append { commit, .. } | MessageBody::Heartbeat { commit, .. } => {
                *commit >= split
            }
            _ => false,
        };
        message.region != R1 || saw_vote_request || !commits_split
    }));
    env.split_region("m", &[11, 12, 13]);
    env.run_ms(200);
    let store = env.node(late).store.as_ref().expect("store should be up");
    assert_eq!(store.refusal_counts().get(&Refused::Overlap), Some(&1));
    assert_eq!(env.leader_of(R2), Some(leader));
    let child = env.node(leader).peer(R2).expect("leader should exist");
    assert_eq!(child.hard_state.term, FIRST_TERM);
}

#[test]
fn region_requests_split_at_size_limit() {
    let options = StoreOptions { region_max_bytes: 800, region_split_bytes: 500, ..base_options() };
    let mut env = TestEnv::with_options(3, 3, options);
    for n in 100..190 {
        env.write(R1, &format!("k{n}"), "12345678");
    }
    env.run_ms(500);
    let split_request = |(_, message): &(StoreId, ToScheduler)| match message {
        ToScheduler::AskSplit { region, key } => Some((region.clone(), key.clone())),
        _ => None,
    };
    let (region, key) = env.to_scheduler.iter().find_map(split_request).expect("no AskSplit sent");
    // The size limit is 500 bytes and each pair has 12, so the 42nd pair exceeds it.
    assert_eq!(key, to_bytes("k141"));
    let leader = env.wait_for_leader_of(R1);
    let message = FromScheduler::SplitIds {
        region: R1,
        epoch: region.epoch,
        key: key.clone(),
        new_region: R2,
        new_peers: vec![PeerId::new(11), PeerId::new(12), PeerId::new(13)],
    };
    env.deliver(leader, Input::FromScheduler(message.clone()));
    env.run_ms(500);
    assert_eq!(env.region_on(leader, R1).end, key);
    // Redelivering the same IDs has no effect, because their epoch is now stale.
    env.deliver(leader, Input::FromScheduler(message));
    env.run_ms(500);
    assert_eq!(env.region_on(leader, R1).epoch.version, 2);
    env.assert_consistent();
}

#[test]
fn session_dedup_survives_split_snapshot_and_restart() {
    let options = StoreOptions { log_gc_entries: 5, ..base_options() };
    let mut env = TestEnv::with_options(3, 3, options);
    let append = || Command::Append { key: to_bytes("x"), value: to_bytes("once") };
    let first = env.call_with_session(R1, append(), Some((5, 1)));
    assert_eq!(first, Ok(CommandResult::Append));
    let lagging = if env.leader_of(R1) == Some(3) { 2 } else { 3 };
    env.isolated.insert(StoreId::new(lagging));
    env.split_region("m", &[11, 12, 13]);
    for n in 0..20 {
        env.write(R2, &format!("n{n}"), "v");
        env.write(R1, &format!("b{n}"), "v");
    }
    env.isolated.clear();
    env.run_ms(5_000);
    for n in 1..=3 {
        env.restart(n);
    }
    env.run_ms(2_000);
    let to = env.region_on(lagging, R2).peer_on(StoreId::new(lagging)).expect("peer should exist");
    env.run_admin(R2, AdminCommand::TransferLeader { to: to.id });
    env.run_ms(500);
    assert_eq!(env.leader_of(R2), Some(lagging));
    let again = env.call_with_session(R2, append(), Some((5, 1)));
    assert_eq!(again, Ok(CommandResult::Append));
    assert_eq!(env.read(R2, "x").as_deref(), Some("once"));
    let older = env.call_with_session(R2, append(), Some((5, 2)));
    assert_eq!(older, Ok(CommandResult::Append));
    let late = env.call_with_session(R2, append(), Some((5, 1)));
    assert_eq!(late, Err(ReplyError::SessionAhead { seq: 2 }));
    env.assert_consistent();
}

#[test]
fn read_index_and_lease_reads_bypass_log() {
    for read_mode in [ReadMode::ReadIndex, ReadMode::Lease] {
        let options = StoreOptions { read_mode, ..base_options() };
        let mut env = TestEnv::with_options(3, 3, options);
        env.wait_for_leader_of(R1);
        env.write(R1, "a", "1");
        let leader = env.wait_for_leader_of(R1);
        let last = env.node(leader).view().last.index;
        assert_eq!(env.read(R1, "a").as_deref(), Some("1"));
        assert_eq!(env.node(leader).view().last.index, last, "{read_mode:?}");
        // A partitioned leader cannot confirm its leadership.
        env.isolated.insert(StoreId::new(leader));
        env.run_ms(2_000);
        let id = env.submit(leader, get("a"));
        env.run_ms(2_000);
        let is_read = |reply: &&types::store::Reply| reply.result.is_ok();
        assert!(!env.replies_to(id).iter().any(is_read), "{read_mode:?}");
    }
}

#[test]
fn raft_facts_are_emitted_while_split_write_is_pending() {
    let options = StoreOptions { read_mode: ReadMode::Lease, ..base_options() };
    let mut env = TestEnv::with_options(3, 3, options);
    env.write(R1, "a", "1");
    let leader = env.wait_for_leader_of(R1);
    let command = AdminCommand::Split {
        key: to_bytes("m"),
        new_region: R2,
        new_peers: [21, 22, 23].map(PeerId::new).into(),
    };
    let region = R1;
    env.deliver(leader, Input::Admin(AdminRequest { region, command }));
    env.settle_until(|env| env.node(leader).peer(R2).is_some());
    assert!(env.node(leader).pending_write().is_some());
    let before = env.facts.len();
    let read = Request { epoch: env.region_on(leader, R1).epoch, ..request(1_000, get("a")) };
    env.deliver(leader, Input::Request(read));
    let reported: Vec<_> = env.facts[before..].iter().map(|(_, fact)| &fact.body).collect();
    let read_facts = reported.iter().filter(|fact| {
        matches!(fact, FactBody::Raft(RaftFact::ReadAsked { .. } | RaftFact::ReadConfirmed { .. }))
    });
    assert_eq!(read_facts.count(), 2, "{reported:?}");
    env.run_ms(100);
    env.assert_consistent();
}

#[test]
fn raft_state_size_limit_triggers_local_compaction() {
    let options = StoreOptions {
        max_raft_state_bytes: 1_000,
        dialect: types::raft::Preset::Mit6824.dialect(),
        ..base_options()
    };
    let mut env = TestEnv::with_options(3, 3, options);
    for n in 0..100 {
        env.write(R1, "k", &format!("value {n}"));
    }
    env.run_ms(500);
    for n in 1..=3 {
        let view = env.node(n).view();
        let bytes: usize = view.log.iter().map(|entry| entry.entry.data.len()).sum();
        assert!(bytes <= 8_000, "{bytes} bytes on S{n}");
        assert!(view.truncated.index.get() > 20);
        let rows = env.node(n).disk.rows();
        let logs = rows.keys().filter(|key| key.table() == types::disk::Table::RaftLog);
        assert!(logs.count() < 20);
    }
    env.assert_consistent();
}

/// A store creates a newer peer of R2, and then receives a snapshot of R1 from before the split.
/// When the store applies the split, the R2 peer listed in the split command is already stale.
#[test]
fn split_with_stale_child_peer_deletes_child_data() {
    let mut env = four_store_cluster(3);
    env.write(R1, "a", "1");
    env.wait_for_leader_of(R1);
    let later = StoreMessage {
        region: R2,
        epoch: RegionEpoch { conf_ver: 9, version: 2 },
        from: peer_at(98, 3),
        to: peer_at(99, 4),
        range: Some((to_bytes("m"), to_bytes(""))),
        body: PeerMessage::Raft(Message {
            from: PeerId::new(98),
            to: PeerId::new(99),
            term: Term::new(7),
            body: MessageBody::Heartbeat { commit: LogIndex::ZERO, round: 0 },
        }),
    };
    env.deliver(4, Input::Message(later));
    env.run_step(R1, OperatorStep::AddPeer { peer: peer_at(7, 4) });
    env.run_ms(1_000);
    // The put and the split arrive together, so the key is not yet flushed when the split applies.
    env.isolated.insert(StoreId::new(4));
    env.write(R1, "x", "2");
    env.split_region("m", &[11, 12, 13, 14]);
    env.isolated.clear();
    env.run_ms(1_000);
    assert_eq!(env.keys_on(4, R1), ["a"]);
    assert_eq!(env.region_on(4, R1).end, to_bytes("m"));
    let rows = env.node(4).disk.rows().keys();
    let data = rows.filter(|key| key.table() == types::disk::Table::Data);
    assert_eq!(data.count(), 1, "the child region's data should be deleted");
    env.restart(4);
    env.run_ms(500);
    assert_eq!(env.keys_on(4, R1), ["a"]);
}
