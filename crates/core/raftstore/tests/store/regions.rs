//! Multi-region tests: membership changes, compaction, snapshots, splits and peer removal.

use types::{
    id::{PeerId, RegionId, StoreId},
    io::{Input, StoreOptions},
    raft::{LogIndex, Message, MessageBody, RaftFact, Role, Term},
    scheduler::{FromScheduler, OperatorStep, ToScheduler},
    store::{
        AdminCommand, AdminRequest, Change, ColumnFamily, Command, CommandResult, PeerMessage,
        PeerMeta, Proposal, ReadMode, RegionEpoch, ReplyError, Request, RequestId, StoreMessage,
    },
    view::{FIRST_TERM, FactBody, LogEntryView},
};

use raftstore::{Refused, rows::PeerState};

use crate::harness::{Loop, R1, R2, b, config, get, peer, put, raft, request};

fn options() -> StoreOptions {
    config(1, 1, 1).options
}

/// Builds the metadata for peer `id` on `store`.
fn on(id: u64, store: u64) -> PeerMeta {
    PeerMeta {
        id: PeerId::new(id),
        store: StoreId::new(store),
    }
}

fn few(replicas: u64) -> Loop {
    Loop::with(4, replicas, options())
}

#[test]
fn new_peer_gets_snapshot_and_joins_quorum() {
    let mut all = few(3);
    all.write(R1, "a", "1");
    all.step(R1, OperatorStep::AddPeer { peer: on(7, 4) });
    all.run_ms(1_000);
    assert_eq!(all.keys(4, R1), ["a"]);
    let shape = all.shape(4, R1);
    assert_eq!(shape.peers.last(), Some(&on(7, 4)));
    assert_eq!(shape.epoch.conf_ver, 2);
    let row = all.node(4).region_state(R1).expect("a row");
    assert_eq!((row.state, row.region), (PeerState::Normal, shape));
    // Three of four peers are a quorum. With two of them down, nothing is acknowledged.
    let leader = all.elect_in(R1);
    let others: Vec<u64> = (1..=4).filter(|n| *n != leader).take(2).collect();
    for n in &others {
        all.crash(*n, false);
    }
    let id = all.submit(leader, put("b", "2"));
    all.run_ms(500);
    assert!(all.answers(id).iter().all(|reply| reply.result.is_err()));
    for n in others {
        all.start(n);
    }
    all.run_ms(2_000);
    all.assert_consistent();
}

#[test]
fn repeated_scheduler_step_adds_no_entry() {
    let mut all = few(3);
    all.cut.insert(StoreId::new(4));
    let leader = all.elect_in(R1);
    all.step(R1, OperatorStep::AddPeer { peer: on(7, 4) });
    assert_eq!(all.shape(leader, R1).epoch.conf_ver, 2);
    let last = |all: &mut Loop| all.node(leader).peer(R1).map(|peer| peer.last);
    let before = last(&mut all);
    for _ in 0..10 {
        all.step(R1, OperatorStep::AddPeer { peer: on(7, 4) });
    }
    assert_eq!(last(&mut all), before);
    all.step(R1, OperatorStep::RemovePeer { peer: on(7, 4) });
    assert_eq!(all.shape(leader, R1).epoch.conf_ver, 3);
}

#[test]
fn removed_peer_leaves_only_tombstone() {
    let mut all = few(3);
    all.write(R1, "a", "1");
    let leader = all.elect_in(R1);
    let gone = if leader == 2 { 3 } else { 2 };
    all.step(R1, OperatorStep::RemovePeer { peer: peer(gone) });
    all.run_ms(500);
    assert!(all.node(gone).peer(R1).is_none());
    let row = all.node(gone).region_state(R1).expect("a tombstone");
    assert!(matches!(row.state, PeerState::Tombstone { .. }));
    assert_eq!(all.node(gone).raft_state(), None);
    let rows = all.node(gone).disk.rows().size();
    assert_eq!(rows, 3, "ident, cycle and tombstone alone");
    all.restart(gone);
    all.run_ms(2_000);
    assert!(all.node(gone).peer(R1).is_none());
    // The same peer ID can be added again, as TinyKV's tests do.
    all.step(R1, OperatorStep::AddPeer { peer: peer(gone) });
    all.run_ms(1_000);
    assert_eq!(all.keys(gone, R1), ["a"]);
    assert_eq!(all.shape(gone, R1).epoch.conf_ver, 3);
    all.assert_consistent();
}

#[test]
fn partitioned_leader_detects_removal_on_heartbeat() {
    let mut all = few(3);
    all.write(R1, "a", "1");
    let old = all.elect_in(R1);
    all.cut.insert(StoreId::new(old));
    all.run_ms(3_000);
    all.step(R1, OperatorStep::RemovePeer { peer: peer(old) });
    assert_eq!(all.node(old).view().role, Role::Leader);
    all.cut.clear();
    all.run_ms(1_000);
    assert!(all.node(old).peer(R1).is_none());
    let row = all.node(old).region_state(R1).expect("a tombstone");
    assert!(matches!(row.state, PeerState::Tombstone { .. }));
    all.assert_consistent();
}

#[test]
fn partitioned_voter_detects_removal_on_campaign() {
    let mut all = few(3);
    all.write(R1, "a", "1");
    let leader = all.elect_in(R1);
    let gone = if leader == 2 { 3 } else { 2 };
    all.cut.insert(StoreId::new(gone));
    all.step(R1, OperatorStep::RemovePeer { peer: peer(gone) });
    all.run_ms(2_000);
    assert!(all.node(gone).peer(R1).is_some());
    all.cut.clear();
    all.run_ms(3_000);
    assert!(all.node(gone).peer(R1).is_none());
    let removed = |fact: &FactBody| matches!(fact, FactBody::PeerRemoved { .. });
    assert!(all.facts.iter().any(|(_, fact)| removed(&fact.body)));
    all.write(R1, "b", "2");
    all.assert_consistent();
}

#[test]
fn partitioned_learner_detects_removal() {
    let mut all = few(3);
    all.write(R1, "a", "1");
    all.step(R1, OperatorStep::AddLearner { peer: on(7, 4) });
    all.run_ms(1_000);
    all.cut.insert(StoreId::new(4));
    all.step(R1, OperatorStep::RemovePeer { peer: on(7, 4) });
    all.run_ms(1_000);
    assert!(all.node(4).peer(R1).is_some());
    all.cut.clear();
    all.run_ms(15_000);
    assert!(all.node(4).peer(R1).is_none());
    let row = all.node(4).region_state(R1).expect("a tombstone");
    assert!(matches!(row.state, PeerState::Tombstone { .. }));
    all.write(R1, "b", "2");
    all.assert_consistent();
}

#[test]
fn uninitialized_peer_expires_and_can_be_recreated() {
    let mut all = few(3);
    all.write(R1, "a", "1");
    let leader = all.elect_in(R1);
    let heartbeat = all.first_heartbeat(on(9, 4));
    all.deliver(4, Input::Message(heartbeat));
    all.run_ms(500);
    assert!(all.node(4).peer(R1).is_some());
    all.run_ms(15_000);
    assert!(all.node(4).peer(R1).is_none());
    assert_eq!(all.leader_of(R1), Some(leader), "the leader stays");
    all.assert_consistent();
    all.step(R1, OperatorStep::AddPeer { peer: on(9, 4) });
    all.run_ms(1_000);
    assert_eq!(all.keys(4, R1), ["a"]);
    all.assert_consistent();
}

#[test]
fn two_peer_leader_transfers_before_removal() {
    let mut all = Loop::new(2);
    all.write(R1, "a", "1");
    let leader = all.elect_in(R1);
    let remove = OperatorStep::RemovePeer { peer: peer(leader) };
    all.step(R1, remove.clone());
    all.run_ms(500);
    let other = 3 - leader;
    assert_eq!(all.leader_of(R1), Some(other));
    assert_eq!(
        all.shape(other, R1).peers.len(),
        2,
        "refused the first time"
    );
    all.step(R1, remove);
    all.run_ms(500);
    assert_eq!(all.shape(other, R1).peers, [peer(other)]);
    all.write(R1, "b", "2");
    all.assert_consistent();
}

#[test]
fn region_survives_leader_self_removal() {
    let mut all = few(3);
    all.write(R1, "a", "1");
    let leader = all.elect_in(R1);
    all.step(R1, OperatorStep::RemovePeer { peer: peer(leader) });
    all.run_ms(3_000);
    assert!(all.node(leader).peer(R1).is_none());
    all.write(R1, "b", "2");
    assert_eq!(all.read(R1, "a").as_deref(), Some("1"));
    all.assert_consistent();
}

#[test]
fn change_that_breaks_quorum_is_rejected() {
    let mut all = few(3);
    all.write(R1, "a", "1");
    let leader = all.elect_in(R1);
    let others: Vec<u64> = (1..=3).filter(|n| *n != leader).collect();
    let (dead, alive) = (others[0], others[1]);
    all.crash(dead, false);
    all.run_ms(3_000);
    for gone in [alive, leader] {
        all.step(R1, OperatorStep::RemovePeer { peer: peer(gone) });
        all.run_ms(1_000);
        let peers = all.shape(leader, R1).peers;
        assert_eq!(peers.len(), 3, "{gone} was removed, {dead} is dead");
    }
    let store = all.nodes[leader as usize - 1].store.as_ref();
    let refused = store.expect("it leads").refused();
    assert_eq!(refused.get(&Refused::UnsafeChange), Some(&2));
    all.step(R1, OperatorStep::RemovePeer { peer: peer(dead) });
    all.run_ms(1_000);
    assert_eq!(all.shape(leader, R1).peers.len(), 2, "the dead one can go");
    all.write(R1, "b", "2");
    all.assert_consistent();
}

#[test]
fn joint_change_replaces_multiple_peers() {
    let mut all = Loop::with(5, 3, options());
    all.write(R1, "a", "1");
    let leader = all.elect_in(R1);
    let gone = if leader == 2 { 3 } else { 2 };
    let steps = vec![
        OperatorStep::AddPeer { peer: on(7, 4) },
        OperatorStep::AddPeer { peer: on(8, 5) },
        OperatorStep::RemovePeer { peer: peer(gone) },
    ];
    all.admin(R1, AdminCommand::ChangeJointly(steps));
    all.run_ms(3_000);
    let leader = all.elect_in(R1);
    let stores: Vec<u64> = all
        .shape(leader, R1)
        .peers
        .iter()
        .map(|peer| peer.store.get())
        .collect();
    assert!(!stores.contains(&gone) && stores.contains(&4) && stores.contains(&5));
    let row = all.node(leader).region_state(R1).expect("a row");
    assert!(!row.conf_state.is_joint());
    all.write(R1, "b", "2");
    for n in 1..=5 {
        all.restart(n);
    }
    all.run_ms(3_000);
    assert_eq!(all.read(R1, "b").as_deref(), Some("2"));
    all.assert_consistent();
}

#[test]
fn learner_replicates_and_can_be_promoted() {
    let mut all = few(3);
    all.write(R1, "a", "1");
    all.step(R1, OperatorStep::AddLearner { peer: on(7, 4) });
    all.run_ms(1_000);
    assert_eq!(all.keys(4, R1), ["a"]);
    let row = all.node(4).region_state(R1).expect("a row");
    assert_eq!(row.conf_state.learners, [PeerId::new(7)]);
    all.step(R1, OperatorStep::PromoteLearner { peer: on(7, 4) });
    all.run_ms(500);
    let row = all.node(4).region_state(R1).expect("a row");
    assert!(row.conf_state.learners.is_empty() && row.conf_state.is_voter(PeerId::new(7)));
    all.restart(4);
    all.run_ms(1_000);
    assert_eq!(all.keys(4, R1), ["a"]);
    all.assert_consistent();
}

#[test]
fn lagging_store_gets_snapshot_after_compaction() {
    let options = StoreOptions {
        log_gc_entries: 10,
        ..options()
    };
    let mut all = Loop::with(3, 3, options);
    all.write(R1, "k1", "v");
    all.write(R1, "k2", "v");
    let leader = all.elect_in(R1);
    let away = if leader == 3 { 2 } else { 3 };
    all.cut.insert(StoreId::new(away));
    for n in 100..130 {
        all.write(R1, &format!("k{n}"), "v");
    }
    let deleted = all.ask_in(R1, Command::delete(b("k2")));
    assert_eq!(deleted, Ok(CommandResult::Delete));
    all.run_ms(500);
    let leader = all.elect_in(R1);
    let view = all.node(leader).view();
    assert!(view.applied.since(view.truncated.index) <= 20, "{view:?}");
    assert!(!all.keys(away, R1).contains(&"k100".to_owned()));
    all.cut.clear();
    all.run_ms(3_000);
    let keys = all.keys(away, R1);
    assert!(keys.contains(&"k100".to_owned()) && !keys.contains(&"k2".to_owned()));
    all.restart(away);
    all.run_ms(1_000);
    assert_eq!(all.keys(away, R1), keys);
    all.assert_consistent();
}

#[test]
fn split_creates_independent_regions() {
    let mut all = few(3);
    for key in ["a", "b", "m", "x"] {
        all.write(R1, key, key);
    }
    all.split("m", &[11, 12, 13]);
    all.run_ms(500);
    assert_eq!(all.read(R1, "b").as_deref(), Some("b"));
    assert_eq!(all.read(R2, "x").as_deref(), Some("x"));
    for n in 1..=3 {
        let log = all.node(n).peer(R1).expect("it is there").log;
        let is_split = |entry: &LogEntryView| matches!(entry.proposal, Some(Proposal::Split(_)));
        assert_eq!(log.iter().filter(|entry| is_split(entry)).count(), 1);
        assert_eq!(all.keys(n, R1), ["a", "b"]);
        assert_eq!(all.keys(n, R2), ["m", "x"]);
        let (left, right) = (all.shape(n, R1), all.shape(n, R2));
        assert_eq!((left.end, right.start), (b("m"), b("m")));
        assert_eq!((left.epoch.version, right.epoch.version), (2, 2));
    }
    let wrong = all.ask_in(R1, get("x"));
    assert_eq!(wrong, Err(ReplyError::KeyNotInRegion { region: R1 }));
    for n in 1..=3 {
        all.restart(n);
    }
    all.run_ms(2_000);
    all.write(R2, "z", "z");
    assert_eq!(all.read(R1, "a").as_deref(), Some("a"));
    assert_eq!(all.read(R2, "z").as_deref(), Some("z"));
    all.assert_consistent();
}

#[test]
fn heartbeat_reports_applied_split() {
    let mut all = few(3);
    all.write(R1, "a", "1");
    all.run_ms(5_000);
    let versions = |all: &Loop| -> Vec<u64> {
        let reported = all
            .to_scheduler
            .iter()
            .filter_map(|(_, message)| match message {
                ToScheduler::Region(heartbeat) if heartbeat.region.id == R1 => {
                    Some(heartbeat.region.epoch.version)
                }
                _ => None,
            });
        reported.collect()
    };
    let before = versions(&all);
    assert!(!before.is_empty() && before.iter().all(|version| *version == 1));
    all.split("m", &[11, 12, 13]);
    all.run_ms(5_000);
    let after = versions(&all);
    assert!(
        after.starts_with(&before) && after.last() == Some(&2),
        "{after:?}"
    );
}

/// Writes a value to each key in every column family.
fn in_all_families(keys: &[&str], value: &str) -> Command {
    let families = |key| ColumnFamily::ALL.map(|cf| (cf, b(key)));
    let changes = keys.iter().flat_map(|key| families(*key));
    let put = |(cf, key)| Change {
        cf,
        key,
        value: Some(b(&format!("{value} in {}", cf.name()))),
    };
    Command::Batch {
        changes: changes.map(put).collect(),
    }
}

#[test]
fn split_and_snapshot_keep_all_column_families() {
    let mut all = few(3);
    let batch = in_all_families(&["a", "x"], "1");
    assert_eq!(all.ask_in(R1, batch), Ok(CommandResult::Batch));
    all.split("m", &[11, 12, 13]);
    all.run_ms(500);
    all.admin(R2, AdminCommand::CompactLog { keep: 0 });
    all.step(R2, OperatorStep::AddPeer { peer: on(14, 4) });
    all.run_ms(1_000);
    all.restart(4);
    all.run_ms(1_000);
    for (n, region, key) in [(1, R1, "a"), (2, R2, "x"), (4, R2, "x")] {
        let data = all.node(n).peer(region).expect("it is there").data;
        let wanted = ColumnFamily::ALL.map(|cf| (cf, b(key), b(&format!("1 in {}", cf.name()))));
        assert_eq!(data, wanted, "{region} on S{n}");
    }
    all.assert_consistent();
}

#[test]
fn cross_region_batch_is_rejected_before_proposal() {
    let mut all = few(3);
    all.split("m", &[11, 12, 13]);
    all.run_ms(500);
    let leader = all.elect_in(R1);
    let last = all.node(leader).peer(R1).expect("it leads").last;
    let refused = all.ask_in(R1, in_all_families(&["a", "x"], "1"));
    assert_eq!(refused, Err(ReplyError::KeyNotInRegion { region: R1 }));
    let view = all.node(leader).peer(R1).expect("it leads");
    assert_eq!((view.last, view.data_len), (last, 0));
}

#[test]
fn epoch_not_match_includes_region_of_key() {
    let mut all = few(3);
    all.write(R1, "a", "1");
    all.split("m", &[11, 12, 13]);
    let leader = all.elect_in(R1);
    let old = all.submit(leader, get("x"));
    all.settle();
    let answers = all.answers(old);
    match &answers[0].result {
        Err(ReplyError::EpochNotMatch { current }) => {
            let ids: Vec<RegionId> = current.iter().map(|region| region.id).collect();
            assert_eq!(ids, [R1, R2]);
        }
        other => panic!("{other:?}"),
    }
}

#[test]
fn store_catches_up_after_missed_split() {
    let options = StoreOptions {
        log_gc_entries: 5,
        ..options()
    };
    let mut all = Loop::with(3, 3, options);
    all.write(R1, "a", "1");
    let leader = all.elect_in(R1);
    let away = if leader == 3 { 2 } else { 3 };
    all.cut.insert(StoreId::new(away));
    all.split("m", &[11, 12, 13]);
    for n in 0..20 {
        all.write(R1, &format!("b{n}"), "v");
        all.write(R2, &format!("n{n}"), "v");
    }
    all.cut.clear();
    all.run_ms(5_000);
    assert!(all.keys(away, R2).contains(&"n7".to_owned()));
    assert!(all.keys(away, R1).contains(&"b7".to_owned()));
    all.restart(away);
    all.run_ms(1_000);
    assert!(all.keys(away, R2).contains(&"n7".to_owned()));
    all.assert_consistent();
}

/// A candidate in the new region requests a vote from a store that has not applied the split yet.
/// The store buffers the request until the split, so the candidate does not need another term.
#[test]
fn early_vote_request_is_answered_after_split() {
    let mut all = few(3);
    all.write(R1, "a", "1");
    let leader = all.elect_in(R1);
    let [late, gone] = [leader % 3 + 1, (leader + 1) % 3 + 1];
    all.crash(gone, false);
    let split = all.node(leader).view().last.index.next();
    let mut is_asked = false;
    all.intercept = Some(Box::new(move |message| {
        let inner = raft(message);
        is_asked |= message.region == R2 && matches!(inner.body, MessageBody::RequestVote { .. });
        let tells_of_split = match &inner.body {
            MessageBody::Append { commit, .. } | MessageBody::Heartbeat { commit, .. } => {
                *commit >= split
            }
            _ => false,
        };
        message.region != R1 || is_asked || !tells_of_split
    }));
    all.split("m", &[11, 12, 13]);
    all.run_ms(200);
    let store = all.node(late).store.as_ref().expect("it is up");
    assert_eq!(store.refused().get(&Refused::Overlap), Some(&1));
    assert_eq!(all.leader_of(R2), Some(leader));
    let child = all.node(leader).peer(R2).expect("it leads");
    assert_eq!(child.hard_state.term, FIRST_TERM);
}

#[test]
fn region_requests_split_at_size_limit() {
    let options = StoreOptions {
        region_max_bytes: 800,
        region_split_bytes: 500,
        ..options()
    };
    let mut all = Loop::with(3, 3, options);
    for n in 100..190 {
        all.write(R1, &format!("k{n}"), "12345678");
    }
    all.run_ms(500);
    let asks = |(_, word): &(StoreId, ToScheduler)| match word {
        ToScheduler::AskSplit { region, key } => Some((region.clone(), key.clone())),
        _ => None,
    };
    let (region, key) = all.to_scheduler.iter().find_map(asks).expect("a question");
    // The limit is 500 bytes: 41 pairs of 12 bytes are below it, and 42 are above.
    assert_eq!(key, b("k141"));
    let leader = all.elect_in(R1);
    let word = FromScheduler::SplitIds {
        region: R1,
        epoch: region.epoch,
        key: key.clone(),
        new_region: R2,
        new_peers: vec![PeerId::new(11), PeerId::new(12), PeerId::new(13)],
    };
    all.deliver(leader, Input::FromScheduler(word.clone()));
    all.run_ms(500);
    assert_eq!(all.shape(leader, R1).end, key);
    // Redelivering the same IDs has no effect, because their epoch is now stale.
    all.deliver(leader, Input::FromScheduler(word));
    all.run_ms(500);
    assert_eq!(all.shape(leader, R1).epoch.version, 2);
    all.assert_consistent();
}

#[test]
fn session_dedup_survives_split_snapshot_and_restart() {
    let options = StoreOptions {
        log_gc_entries: 5,
        ..options()
    };
    let mut all = Loop::with(3, 3, options);
    let append = || Command::Append {
        key: b("x"),
        value: b("once"),
    };
    let first = all.ask_session(R1, append(), Some((5, 1)));
    assert_eq!(first, Ok(CommandResult::Append));
    let away = if all.elect_in(R1) == 3 { 2 } else { 3 };
    all.cut.insert(StoreId::new(away));
    all.split("m", &[11, 12, 13]);
    for n in 0..20 {
        all.write(R2, &format!("n{n}"), "v");
        all.write(R1, &format!("b{n}"), "v");
    }
    all.cut.clear();
    all.run_ms(5_000);
    for n in 1..=3 {
        all.restart(n);
    }
    all.run_ms(2_000);
    let to = all
        .shape(away, R2)
        .peer_on(StoreId::new(away))
        .expect("it is there");
    all.admin(R2, AdminCommand::TransferLeader { to: to.id });
    all.run_ms(500);
    assert_eq!(all.leader_of(R2), Some(away));
    let again = all.ask_session(R2, append(), Some((5, 1)));
    assert_eq!(again, Ok(CommandResult::Append));
    assert_eq!(all.read(R2, "x").as_deref(), Some("once"));
    let older = all.ask_session(R2, append(), Some((5, 2)));
    assert_eq!(older, Ok(CommandResult::Append));
    let late = all.ask_session(R2, append(), Some((5, 1)));
    assert_eq!(late, Err(ReplyError::SessionAhead { seq: 2 }));
    all.assert_consistent();
}

#[test]
fn read_index_and_lease_reads_bypass_log() {
    for read_mode in [ReadMode::ReadIndex, ReadMode::Lease] {
        let options = StoreOptions {
            read_mode,
            ..options()
        };
        let mut all = Loop::with(3, 3, options);
        all.elect_in(R1);
        all.write(R1, "a", "1");
        let leader = all.elect_in(R1);
        let last = all.node(leader).view().last.index;
        assert_eq!(all.read(R1, "a").as_deref(), Some("1"));
        assert_eq!(all.node(leader).view().last.index, last, "{read_mode:?}");
        // A partitioned leader cannot confirm its leadership.
        all.cut.insert(StoreId::new(leader));
        all.run_ms(2_000);
        let id = all.submit(leader, get("a"));
        all.run_ms(2_000);
        let is_read = |reply: &&types::store::Reply| reply.result.is_ok();
        assert!(!all.answers(id).iter().any(is_read), "{read_mode:?}");
    }
}

#[test]
fn raft_facts_are_not_delayed_by_barrier() {
    let options = StoreOptions {
        read_mode: ReadMode::Lease,
        ..options()
    };
    let mut all = Loop::with(3, 3, options);
    all.write(R1, "a", "1");
    let leader = all.elect_in(R1);
    let command = AdminCommand::Split {
        key: b("m"),
        new_region: R2,
        new_peers: [21, 22, 23].map(PeerId::new).into(),
    };
    let region = R1;
    all.deliver(leader, Input::Admin(AdminRequest { region, command }));
    all.settle_until(|all| all.node(leader).peer(R2).is_some());
    assert!(all.node(leader).open_write().is_some());
    let before = all.facts.len();
    let read = Request {
        epoch: all.shape(leader, R1).epoch,
        ..request(1_000, get("a"))
    };
    all.deliver(leader, Input::Request(read));
    let reported: Vec<_> = all.facts[before..]
        .iter()
        .map(|(_, fact)| &fact.body)
        .collect();
    let of_reads = reported.iter().filter(|fact| {
        matches!(
            fact,
            FactBody::Raft(RaftFact::ReadAsked { .. } | RaftFact::ReadConfirmed { .. })
        )
    });
    assert_eq!(of_reads.count(), 2, "{reported:?}");
    all.run_ms(100);
    all.assert_consistent();
}

#[test]
fn raft_state_limit_triggers_local_compaction() {
    let options = StoreOptions {
        max_raft_state_bytes: 1_000,
        dialect: types::raft::Preset::Mit6824.dialect(),
        ..options()
    };
    let mut all = Loop::with(3, 3, options);
    for n in 0..100 {
        all.write(R1, "k", &format!("value {n}"));
    }
    all.run_ms(500);
    for n in 1..=3 {
        let view = all.node(n).view();
        let bytes: usize = view.log.iter().map(|entry| entry.entry.data.len()).sum();
        assert!(bytes <= 8_000, "{bytes} bytes on S{n}");
        assert!(view.truncated.index.get() > 20);
        let rows = all.node(n).disk.rows();
        let logs = rows
            .keys()
            .filter(|key| key.table() == types::disk::Table::RaftLog);
        assert!(logs.count() < 20);
    }
    all.assert_consistent();
}

/// A store first gets a newer peer of R2, and then R1 from before the split. By the time it applies
/// the split, the R2 peer that the split specifies is stale.
#[test]
fn split_with_stale_child_peer_deletes_child_data() {
    let mut all = few(3);
    all.write(R1, "a", "1");
    all.elect_in(R1);
    let later = StoreMessage {
        region: R2,
        epoch: RegionEpoch {
            conf_ver: 9,
            version: 2,
        },
        from: on(98, 3),
        to: on(99, 4),
        range: Some((b("m"), b(""))),
        body: PeerMessage::Raft(Message {
            from: PeerId::new(98),
            to: PeerId::new(99),
            term: Term::new(7),
            body: MessageBody::Heartbeat {
                commit: LogIndex::ZERO,
                round: 0,
            },
        }),
    };
    all.deliver(4, Input::Message(later));
    all.step(R1, OperatorStep::AddPeer { peer: on(7, 4) });
    all.run_ms(1_000);
    // Both entries arrive together, so the key is not flushed yet when the split is applied.
    all.cut.insert(StoreId::new(4));
    all.write(R1, "x", "2");
    all.split("m", &[11, 12, 13, 14]);
    all.cut.clear();
    all.run_ms(1_000);
    assert_eq!(all.keys(4, R1), ["a"]);
    assert_eq!(all.shape(4, R1).end, b("m"));
    let rows = all.node(4).disk.rows().keys();
    let data = rows.filter(|key| key.table() == types::disk::Table::Data);
    assert_eq!(data.count(), 1, "the row of the other part is gone");
    all.restart(4);
    all.run_ms(500);
    assert_eq!(all.keys(4, R1), ["a"]);
}

#[test]
fn deposed_leader_fails_all_overwritten_requests() {
    let mut all = few(3);
    all.write(R1, "a", "1");
    let deposed = all.elect_in(R1);
    all.cut.insert(StoreId::new(deposed));
    let lost: Vec<RequestId> = (0..5)
        .map(|n| all.submit(deposed, put(&format!("lost {n}"), "v")))
        .collect();
    all.run_ms(3_000);
    assert!(lost.iter().all(|id| all.answers(*id).is_empty()));
    // The new leader has one entry where the old leader has five.
    all.cut.clear();
    all.run_ms(1_000);
    for id in lost {
        let answers = all.answers(id);
        assert_eq!(answers.len(), 1, "{id}");
        let is_stale = matches!(answers[0].result, Err(ReplyError::StaleCommand { .. }));
        assert!(is_stale, "{answers:?}");
    }
    all.assert_consistent();
}
