//! Tests for client replies and rejected inputs.

use raftstore::{FORCED_FLUSH_BYTES, FORCED_FLUSH_KEYS, Refused, Store};
use types::{
    id::{RegionId, StoreId, WriteSeq},
    io::{Delivered, Envelope, Input, Output, Stop},
    raft::{Entry, EntryKind, LogIndex, LogPosition, MessageBody, Term},
    store::{
        AdminCommand, AdminRequest, BusyReason, CommandResult, ReplyError, RequestId, StoreMessage,
    },
    time::StoreTime,
};

use harness::store::{R1, TestEnv, get, pair, peer, put, region, request, unwrap_raft_mut};

fn follower_stores(leader: u64) -> [u64; 2] {
    let mut others = (1..=3).filter(|n| *n != leader);
    [0; 2].map(|_| others.next().expect("there should be two followers"))
}

#[test]
fn follower_returns_leader_hint() {
    let mut env = TestEnv::new(3);
    let leader = env.wait_for_leader();
    env.run_ms(200);
    let [follower, _] = follower_stores(leader);
    let error = ReplyError::NotLeader { region: R1, leader: Some(peer(leader)) };
    assert_eq!(env.call(follower, put("a", "1")).result, Err(error.clone()));
    assert_eq!(env.call(follower, get("a")).result, Err(error));
}

#[test]
fn wrong_region_or_epoch_is_rejected_before_proposal() {
    let mut env = TestEnv::new(3);
    let leader = env.wait_for_leader();
    let last = env.node(leader).view().last;
    let mut elsewhere = request(900, get("a"));
    elsewhere.region = RegionId::new(7);
    let mut outdated = request(901, get("a"));
    outdated.epoch.version = 2;
    env.deliver_all(leader, vec![Input::Request(elsewhere), Input::Request(outdated)]);
    let found: Vec<_> = env.replies.iter().map(|(_, reply)| &reply.result).collect();
    assert_eq!(
        found,
        [
            &Err(ReplyError::RegionNotFound { region: RegionId::new(7) }),
            &Err(ReplyError::EpochNotMatch { current: vec![region(3)] })
        ]
    );
    assert_eq!(env.node(leader).view().last, last);
}

#[test]
fn overwritten_command_gets_one_stale_reply() {
    let mut env = TestEnv::new(3);
    let old = env.wait_for_leader();
    env.run_ms(200);
    env.isolated.insert(StoreId::new(old));
    let lost = env.submit(old, put("a", "lost"));
    let also_lost = env.submit(old, get("a"));
    env.settle();
    env.run_ms(3_000);
    let new = env.leader().expect("the majority should elect a leader");
    assert_ne!(new, old);
    env.call(new, put("a", "kept"));
    assert!(env.replies_to(lost).is_empty() && env.replies_to(also_lost).is_empty());
    env.isolated.clear();
    env.run_ms(1_000);
    let term = env.node(new).view().hard_state.term;
    for id in [lost, also_lost] {
        let responses = env.replies_to(id);
        assert_eq!(responses.len(), 1);
        assert_eq!(responses[0].result, Err(ReplyError::StaleCommand { term }));
    }
    assert_eq!(env.node(old).view().data, [pair("a", "kept")]);
}

#[test]
fn old_leader_replies_after_successor_commits_its_entry() {
    let mut env = TestEnv::new(3);
    let old = env.wait_for_leader();
    env.run_ms(200);
    let [one, other] = follower_stores(old);
    env.isolated.insert(StoreId::new(other));
    // The entry reaches one follower, whose acknowledgment never arrives.
    env.node(one).disk_stalls = true;
    let id = env.submit(old, put("a", "1"));
    env.settle();
    env.isolated.insert(StoreId::new(old));
    env.isolated.remove(&StoreId::new(other));
    env.node(one).disk_stalls = false;
    env.run_ms(5_000);
    assert_eq!(env.leader(), Some(one), "the longest log should win");
    assert!(env.replies_to(id).is_empty());
    env.isolated.clear();
    env.run_ms(1_000);
    let responses = env.replies_to(id);
    assert_eq!(responses.len(), 1);
    assert_eq!(responses[0].result, Ok(CommandResult::Put));
}

#[test]
fn requests_get_one_reply_across_leader_changes() {
    let mut env = TestEnv::new(3);
    let mut ids = Vec::new();
    for round in 0..12 {
        let leader = env.wait_for_leader();
        for n in 0..5 {
            ids.push(env.submit(leader, put(&format!("k{n}"), &format!("{round}"))));
        }
        env.isolated.insert(StoreId::new(leader));
        ids.push(env.submit(leader, get("k1")));
        env.run_ms(2_000);
        env.isolated.clear();
        env.run_ms(1_000);
    }
    let leader = env.wait_for_leader();
    env.call(leader, put("end", "1"));
    env.run_ms(1_000);
    for id in ids {
        assert_eq!(env.replies_to(id).len(), 1, "{id}");
    }
}

/// Returns an idle single-store cluster whose peer is the leader.
fn single_store_cluster() -> TestEnv {
    let mut env = TestEnv::new(1);
    env.settle();
    env
}

fn prepare_requests_with_dirty_data(env: &mut TestEnv, count: u64, value: &str) -> Vec<Input> {
    let puts = (0..count).map(|n| put(&format!("k{n}"), value));
    let requests = puts.zip(1_000..).map(|(put, seq)| request(seq, put));
    env.deliver_all(1, requests.map(Input::Request).collect());
    let written = env.node(1).store.as_ref().expect("store is down").view().written;
    // The entries are applied, and the next request arrives before the flush starts.
    env.node(1).persist_write();
    let next = Input::Request(request(801, put("one more", "v")));
    let read = Input::Request(request(802, get("k0")));
    vec![Input::Durable(written), next, read]
}

#[test]
fn writes_are_rejected_above_dirty_limit() {
    let megabyte = "x".repeat(1 << 20);
    let floods =
        [(2 * FORCED_FLUSH_KEYS + 1, "v"), (2 * FORCED_FLUSH_BYTES / (1 << 20), megabyte.as_str())];
    for (count, value) in floods {
        let mut env = single_store_cluster();
        let inputs = prepare_requests_with_dirty_data(&mut env, count, value);
        env.deliver_all(1, inputs);
        let busy = ReplyError::ServerIsBusy { reason: BusyReason::DirtyData };
        let found = env.replies_to(request(801, get("")).id);
        assert_eq!(found[0].result, Err(busy));
        assert!(
            env.replies_to(request(802, get("")).id).is_empty(),
            "reads should not be rejected"
        );
        env.settle();
        assert_eq!(env.replies_to(request(802, get("")).id).len(), 1);
        assert_eq!(env.call(1, put("later", "v")).result, Ok(CommandResult::Put));
    }
}

#[test]
fn writes_are_accepted_at_dirty_limit() {
    let mut env = single_store_cluster();
    let inputs = prepare_requests_with_dirty_data(&mut env, 2 * FORCED_FLUSH_KEYS, "v");
    env.deliver_all(1, inputs);
    env.settle();
    let found = env.replies_to(request(801, get("")).id);
    assert_eq!(found[0].result, Ok(CommandResult::Put));
}

/// Returns a bootstrapped follower in a three-store cluster, for the test to send messages to.
fn idle_follower() -> (TestEnv, Store) {
    let mut env = TestEnv::new(3);
    env.settle();
    let store = env.node(1).store.clone().expect("store is down");
    (env, store)
}

fn deliver_input(store: &mut Store, input: Input) -> Output {
    let mut output = Output::default();
    let inputs = vec![Delivered { event: types::event::EventId { segment: 1, seq: 99 }, input }];
    let now = StoreTime::new(2);
    store.handle(&Envelope { now, inputs }, &mut output);
    output
}

fn append_message(prev: (u64, u64), entries: Vec<Entry>, commit: u64) -> MessageBody {
    MessageBody::Append {
        prev: LogPosition { index: LogIndex::new(prev.0), term: Term::new(prev.1) },
        entries: entries.into(),
        commit: LogIndex::new(commit),
    }
}

fn entry(index: u64, term: u64, kind: EntryKind, data: &'static [u8]) -> Entry {
    Entry {
        term: Term::new(term),
        index: LogIndex::new(index),
        kind,
        data: bytes::Bytes::from_static(data),
    }
}

fn assert_refused(mut store: Store, input: &Input, refused: Refused) {
    let before = store.view().peers;
    let output = deliver_input(&mut store, input.clone());
    assert_eq!(output.stop, None);
    assert!(output.messages.is_empty() && output.write.is_none(), "{input:?}");
    assert_eq!(store.refusal_counts().get(&refused), Some(&1), "{input:?}");
    assert_eq!(store.view().peers, before);
}

#[test]
fn rejected_inputs_are_counted_and_ignored() {
    let (_, mut store) = idle_follower();
    let good = TestEnv::store_message(2, 1, 6, append_message((5, 5), vec![], 5));
    let change = |change: fn(&mut StoreMessage)| {
        let mut message = good.clone();
        change(&mut message);
        Input::Message(message)
    };
    let with = |entry: Entry| {
        let body = append_message((5, 5), vec![entry], 5);
        Input::Message(TestEnv::store_message(2, 1, 6, body))
    };
    let campaign = AdminRequest { region: RegionId::new(9), command: AdminCommand::Campaign };
    let cases = [
        (change(|m| m.to = peer(2)), Refused::WrongStore),
        (change(|m| m.region = RegionId::new(9)), Refused::UnknownRegion),
        (change(|m| m.to.id = peer(9).id), Refused::WrongPeer),
        (change(|m| unwrap_raft_mut(m).to = peer(2).id), Refused::WrongPeer),
        (change(|m| m.from = peer(9)), Refused::UnknownSender),
        (change(|m| m.from.store = StoreId::new(3)), Refused::UnknownSender),
        (change(|m| unwrap_raft_mut(m).from = peer(3).id), Refused::UnknownSender),
        (change(|m| unwrap_raft_mut(m).term = Term::ZERO), Refused::ImpossibleMessage),
        (with(entry(6, 6, EntryKind::Normal, b"\xff\xff")), Refused::MalformedEntry),
        (with(entry(6, 6, EntryKind::Normal, b"")), Refused::MalformedEntry),
        (with(entry(6, 6, EntryKind::NoOp, b"x")), Refused::MalformedEntry),
        (with(entry(6, 6, EntryKind::ConfChange, b"")), Refused::MalformedEntry),
        (with(entry(7, 6, EntryKind::NoOp, b"")), Refused::ImpossibleMessage),
        (Input::Durable(WriteSeq::new(2)), Refused::UnknownWrite),
        (Input::Admin(campaign), Refused::AdminCommand),
    ];
    for (input, refused) in cases {
        assert_refused(store.clone(), &input, refused);
    }
    let output = deliver_input(&mut store, Input::Message(good));
    assert!(output.write.is_some() && store.refusal_counts().is_empty());
}

#[test]
fn store_stops_if_committed_entry_is_overwritten() {
    let mut env = TestEnv::new(3);
    let leader = env.wait_for_leader();
    env.call(leader, put("a", "1"));
    env.run_ms(300);
    let [follower, faulty] = follower_stores(leader);
    let mut store = env.node(follower).store.clone().expect("store is down");
    let bad = append_message((5, 5), vec![entry(6, 9, EntryKind::NoOp, b"")], 5);
    let message = TestEnv::store_message(faulty, follower, 9, bad);
    let output = deliver_input(&mut store, Input::Message(message.clone()));
    let stop =
        Stop::CommittedOverwritten { region: R1, index: LogIndex::new(6), term: Term::new(9) };
    assert_eq!(output.stop, Some(stop));
    assert!(output.write.is_none() && output.messages.is_empty());
    let after = deliver_input(&mut store, Input::Message(message));
    assert_eq!(after, Output::default());
}

#[test]
fn deposed_leader_fails_all_overwritten_requests() {
    let mut env = TestEnv::new(3);
    env.write(R1, "a", "1");
    let deposed = env.wait_for_leader_of(R1);
    env.isolated.insert(StoreId::new(deposed));
    let lost: Vec<RequestId> =
        (0..5).map(|n| env.submit(deposed, put(&format!("lost {n}"), "v"))).collect();
    env.run_ms(3_000);
    assert!(lost.iter().all(|id| env.replies_to(*id).is_empty()));
    // A single entry of the new leader overwrites all five entries of the old leader.
    env.isolated.clear();
    env.run_ms(1_000);
    for id in lost {
        let responses = env.replies_to(id);
        assert_eq!(responses.len(), 1, "{id}");
        let is_stale = matches!(responses[0].result, Err(ReplyError::StaleCommand { .. }));
        assert!(is_stale, "{responses:?}");
    }
    env.assert_consistent();
}

#[test]
fn retry_of_pending_large_command_adds_no_entry() {
    let mut env = TestEnv::new(3);
    env.write(R1, "a", "1");
    let leader = env.wait_for_leader_of(R1);
    let before = env.node(leader).view().last.index;
    let [_, retry] = [900, 901].map(|seq| {
        let mut attempt = request(seq, put("b", &"v".repeat(5_000)));
        attempt.session = Some(1);
        let id = attempt.id;
        env.deliver(leader, Input::Request(attempt));
        id
    });
    env.settle();
    assert_eq!(env.node(leader).view().last.index, before.next());
    assert_eq!(env.replies_to(retry)[0].result, Ok(CommandResult::Put));
}
