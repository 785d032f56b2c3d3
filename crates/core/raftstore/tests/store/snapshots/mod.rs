//! Tests for chunked snapshots under chunk loss, corruption, crashes and partitions.

use std::{cell::RefCell, collections::BTreeMap, rc::Rc};

use bytes::Bytes;
use raftstore::{
    Refused,
    rows::{Content, PeerState},
};
use types::{
    disk::{RowKey, Table},
    id::{PeerId, StoreId},
    io::{Input, StoreOptions},
    raft::{LogPosition, MessageBody},
    scheduler::OperatorStep,
    store::{AdminCommand, HibernateMessage, PeerMessage, PeerMeta, StoreMessage, TransferMessage},
    view::SnapshotState,
};

use harness::store::{CrashPlan, CrashPoint, R1, R2, TestEnv, config, peer, put, unwrap_raft};

mod catching_up;
mod crashes;
mod generation;
mod released_range;

/// The partitioned store that needs a snapshot. One of the other two is the leader.
const LAGGING_STORE: u64 = 3;

fn small_chunk_options() -> StoreOptions {
    StoreOptions { log_gc_entries: 10, snapshot_chunk_bytes: 100, ..config(1, 1, 1).options }
}

/// How often each chunk was sent, and the total bytes sent.
#[derive(Debug, Default)]
struct Sent {
    chunks: BTreeMap<u32, u64>,
    bytes: u64,
}

type ChunkCounts = Rc<RefCell<Sent>>;

fn as_chunk(message: &StoreMessage) -> Option<(u32, &Bytes)> {
    match &message.body {
        PeerMessage::Transfer { message: TransferMessage::Chunk { nth, bytes, .. }, .. } => {
            Some((*nth, bytes))
        }
        _ => None,
    }
}

/// Partitions one of three replicas while `keys` keys are written and the log is compacted.
fn cluster_with_lagging_store(keys: u64) -> TestEnv {
    let mut env = TestEnv::with_options(4, 3, small_chunk_options());
    make_store_lag(&mut env, keys);
    env
}

fn make_store_lag(env: &mut TestEnv, keys: u64) {
    if env.wait_for_leader_of(R1) == LAGGING_STORE {
        env.isolated.insert(StoreId::new(LAGGING_STORE));
        env.run_ms(3_000);
        env.isolated.clear();
        env.run_ms(1_000);
    }
    env.write(R1, "k000", "first");
    env.isolated.insert(StoreId::new(LAGGING_STORE));
    for n in 0..keys {
        env.write(R1, &format!("k{n:03}"), "a value of some bytes");
    }
    let leader = env.wait_for_leader_of(R1);
    assert_ne!(leader, LAGGING_STORE);
    assert!(env.node(leader).view().truncated.index > env.node(LAGGING_STORE).view().last.index);
}

#[easy_ext::ext(SnapshotSteps)]
impl TestEnv {
    /// Counts all chunks from now on and drops those that `keep` rejects. `keep` receives the
    /// number of chunks sent so far.
    fn count_chunks(
        &mut self,
        mut keep: impl FnMut(u64, &mut StoreMessage) -> bool + 'static,
    ) -> ChunkCounts {
        let counts = ChunkCounts::default();
        let inner = Rc::clone(&counts);
        let mut before = 0;
        self.intercept = Some(Box::new(move |message| {
            let Some((nth, bytes)) = as_chunk(message) else {
                return true;
            };
            let mut sent = inner.borrow_mut();
            *sent.chunks.entry(nth).or_default() += 1;
            sent.bytes += bytes.len() as u64;
            before += 1;
            keep(before - 1, message)
        }));
        counts
    }

    fn snapshot_state(&mut self, n: u64) -> SnapshotState {
        self.node(n).view().snapshot
    }

    fn snapshot_row_count(&self, n: u64) -> usize {
        let rows = self.nodes[n as usize - 1].disk.rows().keys();
        rows.filter(|key| key.table() == Table::Snapshots).count()
    }

    fn refused_count(&self, n: u64, refused: Refused) -> u64 {
        let store = self.nodes[n as usize - 1].store.as_ref();
        let counts = store.expect("store should be up").refusal_counts();
        counts.get(&refused).copied().unwrap_or_default()
    }

    /// Reconnects the lagging store and waits until it has received `chunks` chunks. Returns the
    /// position of the snapshot's last entry and the total number of chunks.
    fn receive_chunks(&mut self, chunks: u32) -> (LogPosition, u32) {
        self.isolated.clear();
        for _ in 0..100 {
            self.run_ms(50);
            if let SnapshotState::Receiving { last, got, of } = self.snapshot_state(LAGGING_STORE)
                && got == chunks
            {
                return (last, of);
            }
        }
        panic!("{:?}", self.snapshot_state(LAGGING_STORE));
    }

    /// Reconnects the lagging store and waits until it has the same keys as the leader.
    fn reconnect_and_catch_up(&mut self) {
        self.isolated.clear();
        for _ in 0..100 {
            self.run_ms(200);
            let leader = self.wait_for_leader_of(R1);
            if self.keys_on(LAGGING_STORE, R1) == self.keys_on(leader, R1) {
                self.run_ms(500);
                return;
            }
        }
        panic!("S{LAGGING_STORE} did not catch up: {:?}", self.snapshot_state(LAGGING_STORE));
    }

    fn assert_snapshot_installed(&mut self) {
        for n in 1..=3 {
            assert_eq!(self.snapshot_row_count(n), 0, "S{n}");
            let row = self.node(n).region_state(R1).expect("peer should exist");
            assert_eq!(row.state, PeerState::Normal, "S{n}");
        }
        assert_eq!(self.snapshot_state(LAGGING_STORE), SnapshotState::Idle);
        self.assert_consistent();
    }
}

#[test]
fn chunks_are_persisted_until_installed() {
    let mut env = cluster_with_lagging_store(40);
    let seen = env.count_chunks(|before, _| before < 3);
    let (last, of) = env.receive_chunks(3);
    assert!(of > 10, "{of} chunks");
    assert_eq!(env.snapshot_row_count(LAGGING_STORE), 4, "expected header + 3 chunks");
    let leader = env.wait_for_leader_of(R1);
    let sending = SnapshotState::Sending { last, chunks: of, receivers: 1 };
    assert_eq!(env.snapshot_state(leader), sending);
    assert_eq!(env.keys_on(LAGGING_STORE, R1), ["k000"], "old data should remain");
    env.intercept = None;
    env.reconnect_and_catch_up();
    assert!(seen.borrow().chunks.keys().all(|nth| *nth <= 3));
    env.assert_snapshot_installed();
}

#[test]
fn snapshot_stays_in_applying_state_until_last_batch() {
    let mut env = cluster_with_lagging_store(40);
    let mut states = Vec::new();
    env.node(LAGGING_STORE).disk_stalls = true;
    env.isolated.clear();
    for _ in 0..400 {
        env.run_ms(10);
        env.complete_write(LAGGING_STORE);
        let state = env.node(LAGGING_STORE).region_state(R1).expect("peer should exist").state;
        let moved = match env.snapshot_state(LAGGING_STORE) {
            SnapshotState::Applying { moved, .. } => Some(moved),
            _ => None,
        };
        states.push((state, moved));
    }
    env.node(LAGGING_STORE).disk_stalls = false;
    let applying = |(state, _): &&(PeerState, Option<u64>)| *state == PeerState::Applying;
    let moved: Vec<u64> = states.iter().filter(applying).filter_map(|at| at.1).collect();
    assert!(moved.len() > 5, "{moved:?}");
    assert!(moved.is_sorted() && moved.last() == Some(&40), "{moved:?}");
    env.reconnect_and_catch_up();
    env.assert_snapshot_installed();
}

#[test]
fn small_snapshot_is_sent_inline() {
    let mut env = cluster_with_lagging_store(20);
    let unchunked = StoreOptions { snapshot_chunk_bytes: 1 << 20, ..small_chunk_options() };
    let leader = env.wait_for_leader_of(R1);
    env.deliver(leader, Input::Options(unchunked));
    let seen = env.count_chunks(|_, _| true);
    env.reconnect_and_catch_up();
    assert!(seen.borrow().chunks.is_empty());
    env.assert_snapshot_installed();
}

#[test]
fn ten_percent_chunk_loss_adds_at_most_25_percent_traffic() {
    let mut env = cluster_with_lagging_store(300);
    let seen = env.count_chunks(|before, _| before % 10 != 7);
    env.reconnect_and_catch_up();
    let sent = seen.borrow();
    assert!(sent.chunks.len() > 60, "{} chunks", sent.chunks.len());
    let once: u64 = 100 * sent.chunks.len() as u64;
    assert!(sent.bytes > once, "no chunk was resent");
    assert!(sent.bytes * 4 <= once * 5, "{} of {once} bytes", sent.bytes);
    drop(sent);
    env.assert_snapshot_installed();
}

#[test]
fn in_flight_chunk_is_not_resent() {
    let mut env = cluster_with_lagging_store(40);
    let sent = Rc::new(RefCell::new(0));
    let inner = Rc::clone(&sent);
    // Simulate a link so slow that neither the chunk nor anything after it arrives.
    env.intercept = Some(Box::new(move |message| match &message.body {
        PeerMessage::Transfer { message, .. } => match message {
            TransferMessage::Chunk { nth: 5, .. } => {
                *inner.borrow_mut() += 1;
                false
            }
            TransferMessage::Sent { nth, .. } => *nth < 5,
            _ => true,
        },
        _ => true,
    }));
    let (last, _) = env.receive_chunks(5);
    env.run_ms(20_000);
    assert_eq!(*sent.borrow(), 1);
    let leader = env.wait_for_leader_of(R1);
    let state = env.snapshot_state(leader);
    let is_kept = matches!(state, SnapshotState::Sending { last: kept, .. } if kept == last);
    assert!(is_kept, "{state:?}");
    env.intercept = None;
    env.reconnect_and_catch_up();
    env.assert_snapshot_installed();
}

#[test]
fn transfer_switches_to_newer_snapshot_if_first_chunk_is_lost() {
    let mut env = cluster_with_lagging_store(40);
    env.count_chunks(|before, _| before == 1);
    let (first, _) = env.receive_chunks(0);
    env.write(R1, "later", "v");
    let (second, _) = env.receive_chunks(1);
    assert!(second.index > first.index, "{first:?} {second:?}");
    env.intercept = None;
    env.reconnect_and_catch_up();
    env.assert_snapshot_installed();
}

#[test]
fn receiver_resumes_after_restart() {
    let mut env = cluster_with_lagging_store(40);
    let seen = env.count_chunks(|before, _| before < 5);
    env.receive_chunks(5);
    env.restart(LAGGING_STORE);
    let state = env.snapshot_state(LAGGING_STORE);
    assert!(matches!(state, SnapshotState::Receiving { got: 5, .. }), "{state:?}");
    let after = env.count_chunks(|_, _| true);
    env.reconnect_and_catch_up();
    assert_eq!(seen.borrow().chunks.keys().max(), Some(&5));
    assert_eq!(after.borrow().chunks.keys().min(), Some(&5));
    env.assert_snapshot_installed();
}

#[test]
fn corrupt_chunk_is_rejected_and_refetched() {
    let mut env = cluster_with_lagging_store(40);
    env.count_chunks(|before, message| {
        if let PeerMessage::Transfer { message: TransferMessage::Chunk { bytes, .. }, .. } =
            &mut message.body
            && before == 2
        {
            *bytes = flip_bit(bytes);
        }
        true
    });
    env.reconnect_and_catch_up();
    assert_eq!(env.refused_count(LAGGING_STORE, Refused::BadChunk), 1);
    env.assert_snapshot_installed();
}

fn flip_bit(bytes: &Bytes) -> Bytes {
    let mut bytes = bytes.to_vec();
    bytes[7] ^= 4;
    bytes.into()
}

#[test]
fn payload_checksum_detects_corrupt_chunk_with_valid_crc() {
    let mut env = cluster_with_lagging_store(40);
    env.count_chunks(|before, message| {
        if let PeerMessage::Transfer { message: TransferMessage::Chunk { bytes, crc, .. }, .. } =
            &mut message.body
            && before == 2
        {
            *bytes = flip_bit(bytes);
            *crc = crc32fast::hash(bytes);
        }
        true
    });
    env.reconnect_and_catch_up();
    assert_eq!(env.refused_count(LAGGING_STORE, Refused::BadSnapshot), 1);
    env.assert_snapshot_installed();
}

#[test]
fn log_is_retained_only_during_active_transfer() {
    let mut env = cluster_with_lagging_store(40);
    env.count_chunks(|before, _| before < 3);
    let (last, _) = env.receive_chunks(3);
    let leader = env.wait_for_leader_of(R1);
    // Overwrite one key, so that the retained entries grow larger than the region's data.
    for _ in 0..30 {
        let id = env.submit(leader, put("m", &"v".repeat(200)));
        env.run_ms(10);
        assert_eq!(env.replies_to(id).len(), 1);
    }
    let truncated = env.node(leader).view().truncated;
    assert_eq!(truncated, last, "compaction should stop at the snapshot");
    env.isolated.insert(StoreId::new(LAGGING_STORE));
    env.run_ms(6_000);
    assert!(env.node(leader).view().truncated > last);
    assert_eq!(env.snapshot_state(leader), SnapshotState::Idle);
    env.intercept = None;
    env.reconnect_and_catch_up();
    env.assert_snapshot_installed();
}

#[test]
fn former_leader_compacts_after_transfer_expires() {
    let mut env = cluster_with_lagging_store(40);
    env.count_chunks(|before, _| before < 3);
    let (last, _) = env.receive_chunks(3);
    env.isolated.insert(StoreId::new(LAGGING_STORE));
    let former = env.wait_for_leader_of(R1);
    let leader = 3 - former;
    let to = PeerId::new(leader);
    env.run_admin(R1, AdminCommand::TransferLeader { to });
    for n in 0..30 {
        env.call(leader, put(&format!("m{n}"), "v"));
    }
    env.run_ms(200);
    let view = env.node(leader).view();
    assert!(view.truncated.index > last.index);
    assert_eq!(env.node(former).view().truncated, last, "compacted too early");
    let (term, last) = (view.hard_state.term, view.last);
    let mut message = TestEnv::store_message(leader, former, 1, MessageBody::TimeoutNow);
    message.body = PeerMessage::Hibernate(HibernateMessage::Ask { term, last });
    env.deliver(former, Input::Message(message));
    assert!(!env.node(former).view().is_hibernating, "hibernated too early");
    env.run_ms(3_000);
    assert_eq!(env.node(former).view().truncated, view.truncated);
}

#[test]
fn compaction_ignores_receiver_that_never_fetches() {
    let mut env = cluster_with_lagging_store(40);
    env.intercept = Some(Box::new(|message| !matches!(message.body, PeerMessage::Transfer { .. })));
    let (first, _) = env.receive_chunks(0);
    let leader = env.wait_for_leader_of(R1);
    for n in 0..40 {
        env.write(R1, &format!("m{n}"), "v");
    }
    assert!(env.node(leader).view().truncated > first);
    env.intercept = None;
    env.reconnect_and_catch_up();
    env.assert_snapshot_installed();
}

#[test]
fn receiver_discards_chunks_when_snapshot_is_gone() {
    let mut env = cluster_with_lagging_store(40);
    env.count_chunks(|before, _| before < 3);
    env.receive_chunks(3);
    let leader = env.wait_for_leader_of(R1);
    env.isolated.insert(StoreId::new(LAGGING_STORE));
    env.restart(leader);
    env.isolated.clear();
    let gone = Rc::new(RefCell::new(0));
    let inner = Rc::clone(&gone);
    env.intercept = Some(Box::new(move |message| {
        let body = match &message.body {
            PeerMessage::Transfer { message, .. } => message,
            _ => return true,
        };
        if *body == TransferMessage::Gone {
            *inner.borrow_mut() += 1;
        }
        true
    }));
    env.reconnect_and_catch_up();
    assert!(*gone.borrow() > 0);
    env.assert_snapshot_installed();
}

#[test]
fn unrelated_transfer_messages_are_ignored() {
    let mut env = cluster_with_lagging_store(40);
    env.count_chunks(|before, _| before < 3);
    let (last, _) = env.receive_chunks(3);
    let leader = env.wait_for_leader_of(R1);
    let state = env.snapshot_state(LAGGING_STORE);
    let other = LogPosition { index: last.index.next(), term: last.term };
    let bytes = Bytes::from_static(&[7; 100]);
    let crc = crc32fast::hash(&bytes);
    let ahead = TransferMessage::Chunk { nth: 9, bytes: bytes.clone(), crc };
    let next = TransferMessage::Chunk { nth: 3, bytes, crc };
    for (last, body) in [
        (other, next),
        (last, ahead),
        (other, TransferMessage::Gone),
        (last, TransferMessage::Want { nth: 0, lost: 0 }),
    ] {
        let mut message = TestEnv::store_message(leader, LAGGING_STORE, 6, MessageBody::TimeoutNow);
        message.body = PeerMessage::Transfer { last, message: body };
        env.deliver(LAGGING_STORE, Input::Message(message));
        assert_eq!(env.snapshot_state(LAGGING_STORE), state);
    }
    env.intercept = None;
    env.reconnect_and_catch_up();
    env.assert_snapshot_installed();
}

#[test]
fn new_leader_sends_snapshot_after_sender_crash() {
    let mut env = cluster_with_lagging_store(40);
    env.count_chunks(|before, _| before < 3);
    env.receive_chunks(3);
    let dead = env.wait_for_leader_of(R1);
    env.crash(dead, false);
    env.intercept = None;
    for _ in 0..50 {
        env.run_ms(200);
        if env.leader_of(R1).is_some_and(|leader| leader != dead)
            && env.keys_on(LAGGING_STORE, R1).len() == 40
        {
            break;
        }
    }
    assert_eq!(env.keys_on(LAGGING_STORE, R1).len(), 40);
    env.start(dead);
    env.reconnect_and_catch_up();
    env.assert_snapshot_installed();
}

#[test]
fn reelected_leader_resumes_same_snapshot() {
    let mut env = cluster_with_lagging_store(40);
    let seen = env.count_chunks(|before, _| before < 5);
    env.receive_chunks(5);
    let leader = env.wait_for_leader_of(R1);
    let term = env.node(leader).view().hard_state.term;
    // The leader is deposed by a later term, and elected again.
    let other = 3 - leader;
    let vote_request = TestEnv::store_message(
        other,
        leader,
        term.get() + 1,
        MessageBody::RequestVote {
            last: LogPosition::default(),
            transfer: true,
            commit: LogPosition::default(),
        },
    );
    env.deliver(leader, Input::Message(vote_request));
    let campaign = types::store::AdminCommand::Campaign;
    let request = types::store::AdminRequest { region: R1, command: campaign };
    env.deliver(leader, Input::Admin(request));
    env.run_ms(100);
    assert_eq!(env.leader_of(R1), Some(leader));
    assert!(env.node(leader).view().hard_state.term > term);
    let after = env.count_chunks(|_, _| true);
    env.reconnect_and_catch_up();
    assert_eq!(seen.borrow().chunks.keys().max(), Some(&5));
    assert_eq!(after.borrow().chunks.keys().min(), Some(&5));
    env.assert_snapshot_installed();
}

#[test]
fn completed_snapshot_from_stale_term_is_dropped() {
    let mut env = cluster_with_lagging_store(40);
    env.count_chunks(|before, _| before < 5);
    env.receive_chunks(5);
    let leader = env.wait_for_leader_of(R1);
    let term = env.node(leader).view().hard_state.term;
    let later = TestEnv::store_message(
        3 - leader,
        LAGGING_STORE,
        term.get() + 9,
        MessageBody::Heartbeat { commit: types::raft::LogIndex::ZERO, round: 0 },
    );
    // The sender gets no Raft response until all chunks have arrived.
    env.intercept = Some(Box::new(|message| !matches!(message.body, PeerMessage::Raft(_))));
    env.deliver(LAGGING_STORE, Input::Message(later));
    env.run_ms(1_500);
    assert_eq!(env.snapshot_state(LAGGING_STORE), SnapshotState::Idle);
    assert_eq!(
        (env.snapshot_row_count(LAGGING_STORE), env.keys_on(LAGGING_STORE, R1).len()),
        (0, 1)
    );
    env.intercept = None;
    env.reconnect_and_catch_up();
    env.assert_snapshot_installed();
}

#[test]
fn post_split_snapshot_replaces_partially_received_snapshot() {
    let mut env = cluster_with_lagging_store(40);
    env.count_chunks(|before, _| before < 5);
    let (first, _) = env.receive_chunks(5);
    // All transfer messages are dropped, so the leader abandons the snapshot.
    env.intercept = Some(Box::new(|message| !matches!(message.body, PeerMessage::Transfer { .. })));
    env.split_region("k020", &[11, 12, 13]);
    env.run_ms(4_500);
    let second = match env.snapshot_state(LAGGING_STORE) {
        SnapshotState::Receiving { last, .. } => last,
        other => panic!("{other:?}"),
    };
    assert!(second.index > first.index);
    assert!(
        env.snapshot_row_count(LAGGING_STORE) <= 6,
        "the first snapshot's rows should be deleted"
    );
    env.intercept = None;
    env.reconnect_and_catch_up();
    env.run_ms(3_000);
    assert_eq!(env.keys_on(LAGGING_STORE, R1).len(), 20);
    assert_eq!(env.keys_on(LAGGING_STORE, R2).len(), 20);
    env.assert_snapshot_installed();
}

#[test]
fn two_stores_fetch_same_snapshot_concurrently() {
    let mut env = cluster_with_lagging_store(40);
    let new_peer = PeerMeta { id: PeerId::new(7), store: StoreId::new(4) };
    env.intercept = Some(Box::new(|message| as_chunk(message).is_none()));
    env.run_step(R1, OperatorStep::AddPeer { peer: new_peer });
    let (last, of) = env.receive_chunks(0);
    let leader = env.wait_for_leader_of(R1);
    let sending = SnapshotState::Sending { last, chunks: of, receivers: 2 };
    assert_eq!(env.snapshot_state(leader), sending);
    let seen = env.count_chunks(|before, _| before % 5 != 0);
    env.reconnect_and_catch_up();
    env.run_ms(3_000);
    assert_eq!(env.keys_on(4, R1).len(), 40);
    assert!(seen.borrow().chunks.values().all(|times| *times >= 2));
    env.assert_snapshot_installed();
}

#[test]
fn delayed_parent_snapshot_keeps_child_range_intact() {
    let mut env = cluster_with_lagging_store(40);
    env.split_region("k020", &[11, 12, 13]);
    // Hold back the parent region's snapshot after two chunks, so that the child region's snapshot
    // arrives first.
    let hold_parent = |message: &mut StoreMessage| {
        message.region != R1 || as_chunk(message).is_none_or(|(nth, _)| nth < 2)
    };
    env.intercept = Some(Box::new(hold_parent));
    env.isolated.clear();
    env.run_ms(3_000);
    assert!(matches!(env.snapshot_state(LAGGING_STORE), SnapshotState::Receiving { got: 2, .. }));
    env.intercept = None;
    env.reconnect_and_catch_up();
    env.run_ms(2_000);
    assert_eq!(env.keys_on(LAGGING_STORE, R1).len(), 20);
    assert_eq!(env.keys_on(LAGGING_STORE, R2).len(), 20);
    env.assert_snapshot_installed();
}

#[test]
fn overlapping_stale_snapshot_is_rejected_and_resent() {
    let mut env = cluster_with_lagging_store(40);
    env.reconnect_and_catch_up();
    let new_peer = PeerMeta { id: PeerId::new(7), store: StoreId::new(4) };
    // The region splits while a snapshot of all its keys is being sent.
    let hold_parent = |message: &mut StoreMessage| {
        message.region != R1 || as_chunk(message).is_none_or(|(nth, _)| nth < 2)
    };
    env.intercept = Some(Box::new(hold_parent));
    env.run_step(R1, OperatorStep::AddPeer { peer: new_peer });
    assert!(matches!(env.snapshot_state(4), SnapshotState::Receiving { got: 2, .. }));
    env.split_region("k020", &[11, 12, 13, 14]);
    for _ in 0..100 {
        if env.node(4).peer(R2).is_none_or(|child| child.data_len < 20) {
            env.run_ms(10);
        }
    }
    assert_eq!(env.keys_on(4, R2).len(), 20, "child should install first");
    assert_eq!(env.refused_count(4, Refused::Overlap), 0);
    env.intercept = None;
    env.run_ms(5_000);
    assert!(env.refused_count(4, Refused::Overlap) > 0, "stale snapshot not rejected");
    assert_eq!((env.keys_on(4, R1).len(), env.keys_on(4, R2).len()), (20, 20));
    assert_eq!(&env.region_on(4, R1).end[..], b"k020");
    env.assert_snapshot_installed();
}

#[test]
fn manual_snapshot_is_installed_on_up_to_date_follower() {
    let mut env = cluster_with_lagging_store(12);
    env.reconnect_and_catch_up();
    let leader = env.wait_for_leader_of(R1);
    let peers = env.region_on(leader, R1).peers;
    let follower = peers.iter().find(|peer| peer.store.get() != leader);
    let PeerMeta { id: to, store } = *follower.expect("region should have a follower");
    env.write(R1, "k000", "the newest");
    env.run_ms(200);
    let before = env.node(store.get()).view().last;
    assert_eq!(before, env.node(leader).view().last);
    env.run_admin(R1, AdminCommand::SendSnapshot { to });
    env.run_ms(1_000);
    let after = env.node(store.get()).view();
    assert!(after.truncated.index > before.index, "{after:?}");
    assert_eq!(after.snapshot, SnapshotState::Idle);
    assert_eq!(env.keys_on(store.get(), R1), env.keys_on(leader, R1));
    env.assert_snapshot_installed();
}

#[test]
fn audit_detects_corrupt_snapshot_row() {
    let mut env = cluster_with_lagging_store(40);
    env.count_chunks(|before, _| before < 3);
    env.receive_chunks(3);
    let key = RowKey::Snapshot { region: R1, part: 2 };
    let mut image = env.node(LAGGING_STORE).disk.image();
    let row = image.rows.iter_mut().find(|row| row.key == key);
    let row = row.expect("second chunk should be on disk");
    row.value.bytes = flip_bit(&row.value.bytes);
    let report = raftstore::audit::check(&[(StoreId::new(LAGGING_STORE), image)]);
    assert!(!report.is_clean());
}

#[test]
fn raft_message_carries_only_snapshot_header() {
    let mut env = cluster_with_lagging_store(300);
    let sizes = Rc::new(RefCell::new(Vec::new()));
    let inner = Rc::clone(&sizes);
    env.intercept = Some(Box::new(move |message| {
        if message.body.raft().is_some()
            && let MessageBody::Snapshot { snapshot } = &unwrap_raft(message).body
        {
            inner.borrow_mut().push(snapshot.data.len());
        }
        true
    }));
    env.reconnect_and_catch_up();
    assert!(!sizes.borrow().is_empty());
    assert!(sizes.borrow().iter().all(|size| *size < 100), "{sizes:?}");
    assert_eq!(env.read(R1, "k299").as_deref(), Some("a value of some bytes"));
}
