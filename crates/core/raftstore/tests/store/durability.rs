//! Tests that outputs wait for the disk writes that they depend on, and that rows are batched
//! correctly.

use types::{
    disk::{DiskWrite, RowKey, RowOp},
    event::EventId,
    io::{Delivered, Envelope, Input, Output},
    raft::{
        AppendResult, Entry, EntryKind, LogIndex, LogPosition, MessageBody, RaftFact, Role, Term,
    },
    store::CommandResult,
    time::StoreTime,
    view::FactBody,
};

use harness::store::{R1, TICK_US, TestEnv, config, get, put, request};

fn written_keys(write: &DiskWrite) -> Vec<RowKey> {
    let keys = write.ops.iter().map(|op| match op {
        RowOp::Put(row) => row.key.clone(),
        RowOp::Delete(key) | RowOp::DeleteRange { from: key, .. } => key.clone(),
    });
    keys.collect()
}

fn log_row_key(first: u64) -> RowKey {
    RowKey::RaftLog { region: R1, first: LogIndex::new(first) }
}

fn append(prev: (u64, u64), entries: &[(u64, u64)], commit: u64) -> MessageBody {
    let entry = |(index, term): &(u64, u64)| Entry {
        term: Term::new(*term),
        index: LogIndex::new(*index),
        kind: EntryKind::NoOp,
        data: bytes::Bytes::new(),
    };
    MessageBody::Append {
        prev: LogPosition { index: LogIndex::new(prev.0), term: Term::new(prev.1) },
        entries: entries.iter().map(entry).collect(),
        commit: LogIndex::new(commit),
    }
}

/// Drives one store of a three-store cluster directly, so that the test controls when its disk
/// writes complete and can inspect every output.
struct SingleStore {
    env: TestEnv,
    outputs: Vec<Output>,
    seq: u64,
}

impl SingleStore {
    fn new() -> Self {
        let mut env = TestEnv::new(3);
        env.complete_write(1);
        Self { env, outputs: Vec::new(), seq: 100 }
    }

    fn handle(&mut self, input: Input) -> &Output {
        self.seq += 1;
        let event = EventId { segment: 1, seq: self.seq };
        let now = StoreTime::new(self.env.now);
        let inputs = vec![Delivered { event, input }];
        let store = self.env.node(1).store.as_mut().expect("store is down");
        let mut output = Output::default();
        store.handle(&Envelope { now, inputs }, &mut output);
        self.outputs.push(output);
        self.outputs.last().expect("just pushed")
    }

    fn deliver_message(&mut self, from: u64, term: u64, body: MessageBody) -> &Output {
        self.handle(Input::Message(TestEnv::store_message(from, 1, term, body)))
    }

    fn complete_write(&mut self) -> &Output {
        let view = self.env.node(1).store.as_ref().expect("store is down").view();
        self.handle(Input::Durable(view.written))
    }
}

fn matched_indexes(output: &Output) -> Vec<u64> {
    let bodies = output.messages.iter().map(|message| &harness::store::unwrap_raft(message).body);
    bodies
        .filter_map(|body| match body {
            MessageBody::AppendResponse { result: AppendResult::Matched { index } } => {
                Some(index.get())
            }
            _ => None,
        })
        .collect()
}

#[test]
fn first_write_of_new_store_has_identity_and_first_region() {
    let mut env = TestEnv::new(3);
    env.settle();
    let write = &env.node(2).writes[0];
    assert_eq!(
        written_keys(write),
        [
            RowKey::StoreIdent,
            RowKey::RaftState { region: R1 },
            RowKey::ApplyState { region: R1 },
            RowKey::RegionState { region: R1 },
            RowKey::LastWrite,
        ]
    );
    assert_eq!(write.seq.get(), 1);
}

#[test]
fn nothing_is_sent_before_bootstrap_is_durable() {
    let mut env = TestEnv::new(3);
    let mut store = env.node(1).store.clone().expect("store is down");
    let heartbeat = MessageBody::Heartbeat { commit: LogIndex::new(5), round: 0 };
    let inputs = vec![Delivered {
        event: EventId { segment: 1, seq: 9 },
        input: Input::Message(TestEnv::store_message(2, 1, 5, heartbeat)),
    }];
    let now = StoreTime::new(2);
    let mut output = Output::default();
    store.handle(&Envelope { now, inputs }, &mut output);
    assert!(output.messages.is_empty() && output.write.is_none());
    let inputs = vec![Delivered {
        event: EventId { segment: 1, seq: 10 },
        input: Input::Durable(store.view().written),
    }];
    store.handle(&Envelope { now, inputs }, &mut output);
    assert_eq!(output.messages.len(), 1);
}

#[test]
fn vote_requests_wait_for_durable_self_vote() {
    let mut single = SingleStore::new();
    single.env.now += 20 * TICK_US;
    let output = single.handle(Input::Wake);
    assert!(output.messages.is_empty() && output.write.is_some());
    assert_eq!(single.env.node(1).view().role, Role::Candidate);
    assert!(
        single.env.node(1).view().votes.is_empty(),
        "the self-vote should not count until it is durable"
    );
    let output = single.complete_write();
    assert_eq!(output.messages.len(), 2);
    let view = single.env.node(1).view();
    assert_eq!(view.votes, [(view.peer, true)]);
}

#[test]
fn vote_response_waits_for_durable_vote() {
    let mut single = SingleStore::new();
    let last = LogPosition { index: LogIndex::new(5), term: Term::new(5) };
    let output = single.deliver_message(
        2,
        6,
        MessageBody::RequestVote { last, transfer: false, commit: last },
    );
    assert!(output.messages.is_empty() && output.write.is_some());
    let output = single.complete_write();
    assert_eq!(
        harness::store::unwrap_raft(&output.messages[0]).body,
        MessageBody::RequestVoteResponse { granted: true, commit: last }
    );
}

#[test]
fn entries_are_batched_behind_in_flight_write() {
    let mut single = SingleStore::new();
    let output = single.deliver_message(2, 6, append((5, 5), &[(6, 6)], 5));
    let first = output.write.clone().expect("expected a write");
    assert_eq!(
        written_keys(&first),
        [log_row_key(6), RowKey::RaftState { region: R1 }, RowKey::LastWrite]
    );
    for index in 7..10 {
        let body = append((index - 1, 6), &[(index, 6)], 5);
        let output = single.deliver_message(2, 6, body);
        assert!(output.write.is_none() && output.messages.is_empty());
    }
    let output = single.complete_write();
    assert_eq!(matched_indexes(output), [6]);
    let second = output.write.clone().expect("expected a second write");
    assert_eq!(second.seq, first.seq.next());
    assert_eq!(
        written_keys(&second),
        [log_row_key(7), RowKey::RaftState { region: R1 }, RowKey::LastWrite]
    );
    assert_eq!(matched_indexes(single.complete_write()), [7, 8, 9]);
}

#[test]
fn responses_from_superseded_term_are_dropped() {
    let mut single = SingleStore::new();
    single.deliver_message(2, 6, append((5, 5), &[(6, 6)], 5));
    // During an in-flight write, an entry is accepted in term 7 and overwritten in term 8.
    single.deliver_message(3, 7, append((6, 6), &[(7, 7), (8, 7)], 5));
    single.deliver_message(2, 8, append((6, 6), &[(7, 8)], 5));
    assert_eq!(matched_indexes(single.complete_write()), [6]);
    let output = single.complete_write();
    assert_eq!(
        matched_indexes(output),
        [7],
        "the term 7 response would acknowledge the overwritten entry 8"
    );
    assert!(output.messages.iter().all(|m| m.body.term() == Term::new(8)));
}

#[test]
fn empty_append_waits_only_for_in_flight_write() {
    let mut single = SingleStore::new();
    single.deliver_message(2, 6, append((5, 5), &[(6, 6)], 5));
    let output = single.deliver_message(2, 6, append((6, 6), &[], 5));
    assert!(output.messages.is_empty(), "should wait for the write");
    assert_eq!(matched_indexes(single.complete_write()), [6, 6]);
    let output = single.deliver_message(2, 6, append((6, 6), &[], 5));
    assert_eq!(matched_indexes(output), [6]);
    assert!(output.write.is_none());
}

#[test]
fn small_flush_is_batched_with_next_write_or_delayed() {
    let mut env = TestEnv::new(1);
    env.settle();
    let requests = |from: u64| {
        let puts = (from..from + 3).map(|n| request(n, put(&format!("k{n}"), "v")));
        puts.map(Input::Request).collect::<Vec<_>>()
    };
    env.deliver_all(1, requests(100));
    env.deliver_all(1, requests(200));
    env.complete_write(1);
    let view = env.node(1).view();
    assert!(view.applied > view.flushed);
    env.settle();
    let data = |keys: &[RowKey]| {
        let data = keys.iter();
        let data = data.filter(|key| matches!(key, RowKey::Data { .. }));
        data.count()
    };
    let node = env.node(1);
    let last = written_keys(node.writes.last().expect("expected a write"));
    assert!(last.iter().any(|key| matches!(key, RowKey::RaftLog { .. })));
    assert_eq!(data(&last), 3, "the first three keys should be flushed");
    assert!(node.view().flushed < node.view().applied);
    let count = node.writes.len();
    env.run_ms(49);
    assert_eq!(env.node(1).writes.len(), count, "the flush should be delayed");
    env.run_ms(2);
    let node = env.node(1);
    assert_eq!(node.view().flushed, node.view().applied);
    assert_eq!(node.writes.len(), count + 1);
    let flush = written_keys(node.writes.last().expect("expected a write"));
    assert_eq!(
        flush[0],
        RowKey::RaftState { region: R1 },
        "the flush should include the commit index"
    );
    assert_eq!(data(&flush), 3);
    assert!(flush.contains(&RowKey::ApplyState { region: R1 }));
}

#[test]
fn medium_flush_is_written_after_log_write() {
    let mut env = TestEnv::new(1);
    env.settle();
    let puts = (0..100).map(|n| request(1_000 + n, put(&format!("k{n}"), "v")));
    env.deliver_all(1, puts.map(Input::Request).collect());
    env.submit(1, put("behind", "v"));
    env.complete_write(1);
    env.settle();
    let node = env.node(1);
    let is_log = |key: &RowKey| matches!(key, RowKey::RaftLog { .. });
    let is_data = |key: &RowKey| matches!(key, RowKey::Data { .. });
    let writes = &node.writes[node.writes.len() - 2..];
    let (log, flush) = (written_keys(&writes[0]), written_keys(&writes[1]));
    assert!(log.iter().any(is_log) && !log.iter().any(is_data));
    assert!(flush.iter().filter(|key| is_data(key)).count() >= 100);
}

#[test]
fn large_flush_is_batched_with_log_write() {
    let mut env = TestEnv::new(1);
    env.settle();
    let puts =
        (0..raftstore::FORCED_FLUSH_KEYS).map(|n| request(1_000 + n, put(&format!("k{n}"), "v")));
    env.deliver_all(1, puts.map(Input::Request).collect());
    env.submit(1, put("behind", "v"));
    env.complete_write(1);
    env.node(1).persist_write();
    let keys = written_keys(env.node(1).writes.last().expect("expected a write"));
    assert!(matches!(keys[0], RowKey::RaftLog { .. }));
    let data = keys.iter().filter(|key| matches!(key, RowKey::Data { .. }));
    assert_eq!(data.count() as u64, raftstore::FORCED_FLUSH_KEYS);
}

#[test]
fn idle_cluster_writes_nothing() {
    let mut env = TestEnv::new(3);
    let leader = env.wait_for_leader();
    env.call(leader, put("a", "1"));
    env.run_ms(2_000);
    let last_writes = [1, 2, 3].map(|n| env.node(n).disk.last_write());
    env.run_ms(10_000);
    assert_eq!([1, 2, 3].map(|n| env.node(n).disk.last_write()), last_writes);
}

#[test]
fn read_through_log_waits_for_durable_entry() {
    let mut env = TestEnv::new(1);
    env.settle();
    let id = env.submit(1, get("a"));
    assert!(env.replies_to(id).is_empty() && env.node(1).pending_write().is_some());
    env.complete_write(1);
    assert_eq!(env.replies_to(id)[0].result, Ok(CommandResult::Get { value: None }));
}

#[test]
fn facts_record_cause_and_awaited_write() {
    let mut env = TestEnv::new(1);
    env.settle();
    env.facts.clear();
    env.submit(1, put("a", "1"));
    env.complete_write(1);
    let find = |is_match: fn(&FactBody) -> bool| {
        let fact = env.facts.iter().find(|(_, fact)| is_match(&fact.body));
        fact.expect("fact should be reported").1.clone()
    };
    let proposed = find(|body| matches!(body, FactBody::Proposed { .. }));
    let appended = find(|body| matches!(body, FactBody::Raft(RaftFact::Appended { .. })));
    let applied = find(|body| matches!(body, FactBody::Applied { .. }));
    assert_eq!(proposed.waited_for, None);
    assert_eq!(appended.cause, proposed.cause);
    assert_eq!(applied.cause, proposed.cause);
    assert_eq!(applied.waited_for, Some(proposed.cause.next()));
}

#[test]
fn timer_tolerates_early_and_late_wakeups() {
    let mut env = TestEnv::new(3);
    env.settle();
    let deadline = env.node(1).wake_at();
    assert_eq!(deadline.get() % TICK_US, 0);
    let reported = env.facts.iter().find_map(|(id, fact)| match fact.body {
        FactBody::TimerReset { deadline, .. } if id.get() == 1 => Some(deadline),
        _ => None,
    });
    assert_eq!(reported, Some(deadline));
    env.now = deadline.get() - 1;
    env.deliver(1, Input::Wake);
    assert_eq!(env.node(1).wake_at(), deadline);
    assert_eq!(env.node(1).view().role, Role::Follower);
    env.now = deadline.get() + 7 * TICK_US;
    env.deliver(1, Input::Wake);
    assert_eq!(env.node(1).view().role, Role::Candidate);
    assert_eq!(
        env.node(1).view().hard_state.term,
        Term::new(6),
        "a late wakeup should start only one election"
    );
    assert!(env.node(1).wake_at().get() > env.now);
}

#[test]
fn new_leader_stops_election_timer() {
    let mut env = TestEnv::new(3);
    let leader = env.wait_for_leader();
    let reported = env
        .facts
        .iter()
        .filter(|(id, fact)| id.get() == leader && matches!(fact.body, FactBody::TimerStopped));
    assert_eq!(reported.count(), 1);
}

#[test]
fn flushed_store_wakes_only_for_ticks() {
    // The flush delay is not a multiple of this tick length.
    let mut options = config(1, 1, 1).options;
    options.tick_us = 30_000;
    let mut env = TestEnv::with_options(1, 1, options);
    env.write(R1, "a", "1");
    env.run_ms(2_000);
    let first = env.node(1).wake_at().get();
    for _ in 0..1_000 {
        env.run_ms(1);
        let delay = env.node(1).wake_at().get() - first;
        assert_eq!(delay % options.tick_us, 0, "{delay}");
    }
}
