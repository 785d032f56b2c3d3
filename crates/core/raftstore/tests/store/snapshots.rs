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

use crate::harness::{CrashPlan, CrashPoint, Loop, R1, R2, config, put, raft};

mod making;

/// The partitioned store that needs a snapshot. One of the other two is the leader.
const AWAY: u64 = 3;

fn options() -> StoreOptions {
    StoreOptions {
        log_gc_entries: 10,
        snapshot_chunk_bytes: 100,
        ..config(1, 1, 1).options
    }
}

/// How often each chunk was sent, and the total bytes sent.
#[derive(Debug, Default)]
struct Sent {
    chunks: BTreeMap<u32, u64>,
    bytes: u64,
}

type ChunkCounts = Rc<RefCell<Sent>>;

fn chunk(message: &StoreMessage) -> Option<(u32, &Bytes)> {
    match &message.body {
        PeerMessage::Transfer {
            message: TransferMessage::Chunk { nth, bytes, .. },
            ..
        } => Some((*nth, bytes)),
        _ => None,
    }
}

/// Partitions one of three replicas while `keys` keys are written and the log is compacted.
fn behind(keys: u64) -> Loop {
    let mut all = Loop::with(4, 3, options());
    leave_behind(&mut all, keys);
    all
}

fn leave_behind(all: &mut Loop, keys: u64) {
    if all.elect_in(R1) == AWAY {
        all.cut.insert(StoreId::new(AWAY));
        all.run_ms(3_000);
        all.cut.clear();
        all.run_ms(1_000);
    }
    all.write(R1, "k000", "first");
    all.cut.insert(StoreId::new(AWAY));
    for n in 0..keys {
        all.write(R1, &format!("k{n:03}"), "a value of some bytes");
    }
    let leader = all.elect_in(R1);
    assert_ne!(leader, AWAY);
    assert!(all.node(leader).view().truncated.index > all.node(AWAY).view().last.index);
}

impl Loop {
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
            let Some((nth, bytes)) = chunk(message) else {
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

    fn snapshot(&mut self, n: u64) -> SnapshotState {
        self.node(n).view().snapshot
    }

    fn snapshot_rows(&self, n: u64) -> usize {
        let rows = self.nodes[n as usize - 1].disk.rows().keys();
        rows.filter(|key| key.table() == Table::Snapshots).count()
    }

    fn refused(&self, n: u64, refused: Refused) -> u64 {
        let store = self.nodes[n as usize - 1].store.as_ref();
        let counts = store.expect("the store is up").refused();
        counts.get(&refused).copied().unwrap_or_default()
    }

    /// Reconnects the store and waits until it has received `chunks` chunks. Returns the snapshot's
    /// last entry and total chunk count.
    fn receive(&mut self, chunks: u32) -> (LogPosition, u32) {
        self.cut.clear();
        for _ in 0..100 {
            self.run_ms(50);
            if let SnapshotState::Receiving { last, got, of } = self.snapshot(AWAY)
                && got == chunks
            {
                return (last, of);
            }
        }
        panic!("{:?}", self.snapshot(AWAY));
    }

    /// Reconnects the store and waits until it has all data.
    fn reconnect(&mut self) {
        self.cut.clear();
        for _ in 0..100 {
            self.run_ms(200);
            let leader = self.elect_in(R1);
            if self.keys(AWAY, R1) == self.keys(leader, R1) {
                self.run_ms(500);
                return;
            }
        }
        panic!("S{AWAY} never has it: {:?}", self.snapshot(AWAY));
    }

    fn assert_done(&mut self) {
        for n in 1..=3 {
            assert_eq!(self.snapshot_rows(n), 0, "S{n}");
            let row = self.node(n).region_state(R1).expect("it is there");
            assert_eq!(row.state, PeerState::Normal, "S{n}");
        }
        assert_eq!(self.snapshot(AWAY), SnapshotState::Idle);
        self.assert_consistent();
    }
}

#[test]
fn chunks_are_persisted_until_installed() {
    let mut all = behind(40);
    let seen = all.count_chunks(|before, _| before < 3);
    let (last, of) = all.receive(3);
    assert!(of > 10, "{of} chunks");
    assert_eq!(all.snapshot_rows(AWAY), 4, "what it is, and three chunks");
    let leader = all.elect_in(R1);
    let sending = SnapshotState::Sending {
        last,
        chunks: of,
        receivers: 1,
    };
    assert_eq!(all.snapshot(leader), sending);
    assert_eq!(all.keys(AWAY, R1), ["k000"], "the peer goes on meanwhile");
    all.intercept = None;
    all.reconnect();
    assert!(seen.borrow().chunks.keys().all(|nth| *nth <= 3));
    all.assert_done();
}

#[test]
fn state_stays_applying_until_last_batch() {
    let mut all = behind(40);
    let mut states = Vec::new();
    all.node(AWAY).disk_stalls = true;
    all.cut.clear();
    for _ in 0..400 {
        all.run_ms(10);
        all.complete(AWAY);
        let state = all.node(AWAY).region_state(R1).expect("it is there").state;
        let moved = match all.snapshot(AWAY) {
            SnapshotState::Applying { moved, .. } => Some(moved),
            _ => None,
        };
        states.push((state, moved));
    }
    all.node(AWAY).disk_stalls = false;
    let applying = |(state, _): &&(PeerState, Option<u64>)| *state == PeerState::Applying;
    let moved: Vec<u64> = states
        .iter()
        .filter(applying)
        .filter_map(|at| at.1)
        .collect();
    assert!(moved.len() > 5, "{moved:?}");
    assert!(moved.is_sorted() && moved.last() == Some(&40), "{moved:?}");
    all.reconnect();
    all.assert_done();
}

#[test]
fn small_payload_is_sent_inline() {
    let mut all = behind(20);
    let whole = StoreOptions {
        snapshot_chunk_bytes: 1 << 20,
        ..options()
    };
    let leader = all.elect_in(R1);
    all.deliver(leader, Input::Options(whole));
    let seen = all.count_chunks(|_, _| true);
    all.reconnect();
    assert!(seen.borrow().chunks.is_empty());
    all.assert_done();
}

#[test]
fn ten_percent_chunk_loss_resends_at_most_a_quarter() {
    let mut all = behind(300);
    let seen = all.count_chunks(|before, _| before % 10 != 7);
    all.reconnect();
    let sent = seen.borrow();
    assert!(sent.chunks.len() > 60, "{} chunks", sent.chunks.len());
    let once: u64 = 100 * sent.chunks.len() as u64;
    assert!(sent.bytes > once, "nothing was lost");
    assert!(sent.bytes * 4 <= once * 5, "{} of {once} bytes", sent.bytes);
    drop(sent);
    all.assert_done();
}

#[test]
fn in_flight_chunk_is_not_resent() {
    let mut all = behind(40);
    let sent = Rc::new(RefCell::new(0));
    let inner = Rc::clone(&sent);
    // Simulate a link so slow that neither the chunk nor anything after it arrives.
    all.intercept = Some(Box::new(move |message| match &message.body {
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
    let (last, _) = all.receive(5);
    all.run_ms(20_000);
    assert_eq!(*sent.borrow(), 1);
    let leader = all.elect_in(R1);
    let state = all.snapshot(leader);
    let is_kept = matches!(state, SnapshotState::Sending { last: kept, .. } if kept == last);
    assert!(is_kept, "{state:?}");
    all.intercept = None;
    all.reconnect();
    all.assert_done();
}

#[test]
fn unstarted_transfer_switches_to_newer_snapshot() {
    let mut all = behind(40);
    all.count_chunks(|before, _| before == 1);
    let (first, _) = all.receive(0);
    all.write(R1, "later", "v");
    let (second, _) = all.receive(1);
    assert!(second.index > first.index, "{first:?} {second:?}");
    all.intercept = None;
    all.reconnect();
    all.assert_done();
}

#[test]
fn receiver_resumes_after_restart() {
    let mut all = behind(40);
    let seen = all.count_chunks(|before, _| before < 5);
    all.receive(5);
    all.restart(AWAY);
    let state = all.snapshot(AWAY);
    assert!(
        matches!(state, SnapshotState::Receiving { got: 5, .. }),
        "{state:?}"
    );
    let after = all.count_chunks(|_, _| true);
    all.reconnect();
    assert_eq!(seen.borrow().chunks.keys().max(), Some(&5));
    assert_eq!(after.borrow().chunks.keys().min(), Some(&5));
    all.assert_done();
}

#[test]
fn corrupt_chunk_is_rejected_and_refetched() {
    let mut all = behind(40);
    all.count_chunks(|before, message| {
        if let PeerMessage::Transfer {
            message: TransferMessage::Chunk { bytes, .. },
            ..
        } = &mut message.body
            && before == 2
        {
            *bytes = turned(bytes);
        }
        true
    });
    all.reconnect();
    assert_eq!(all.refused(AWAY, Refused::BadChunk), 1);
    all.assert_done();
}

fn turned(bytes: &Bytes) -> Bytes {
    let mut bytes = bytes.to_vec();
    bytes[7] ^= 4;
    bytes.into()
}

#[test]
fn payload_checksum_catches_chunk_with_valid_crc() {
    let mut all = behind(40);
    all.count_chunks(|before, message| {
        if let PeerMessage::Transfer {
            message: TransferMessage::Chunk { bytes, crc, .. },
            ..
        } = &mut message.body
            && before == 2
        {
            *bytes = turned(bytes);
            *crc = crc32fast::hash(bytes);
        }
        true
    });
    all.reconnect();
    assert_eq!(all.refused(AWAY, Refused::BadSnapshot), 1);
    all.assert_done();
}

#[test]
fn log_is_retained_only_during_active_transfer() {
    let mut all = behind(40);
    all.count_chunks(|before, _| before < 3);
    let (last, _) = all.receive(3);
    let leader = all.elect_in(R1);
    for n in 0..30 {
        let id = all.submit(leader, put(&format!("m{n}"), "v"));
        all.run_ms(10);
        assert_eq!(all.answers(id).len(), 1);
    }
    let truncated = all.node(leader).view().truncated;
    assert_eq!(truncated, last, "no further than the snapshot");
    all.cut.insert(StoreId::new(AWAY));
    all.run_ms(6_000);
    assert!(all.node(leader).view().truncated > last);
    assert_eq!(all.snapshot(leader), SnapshotState::Idle);
    all.intercept = None;
    all.reconnect();
    all.assert_done();
}

#[test]
fn former_leader_compacts_after_transfer_expires() {
    let mut all = behind(40);
    all.count_chunks(|before, _| before < 3);
    let (last, _) = all.receive(3);
    all.cut.insert(StoreId::new(AWAY));
    let former = all.elect_in(R1);
    let leader = 3 - former;
    let to = PeerId::new(leader);
    all.admin(R1, AdminCommand::TransferLeader { to });
    for n in 0..30 {
        all.ask(leader, put(&format!("m{n}"), "v"));
    }
    all.run_ms(200);
    let view = all.node(leader).view();
    assert!(view.truncated.index > last.index);
    assert_eq!(all.node(former).view().truncated, last, "no further yet");
    let (term, last) = (view.hard_state.term, view.last);
    let mut message = Loop::message(leader, former, 1, MessageBody::TimeoutNow);
    message.body = PeerMessage::Hibernate(HibernateMessage::Ask { term, last });
    all.deliver(former, Input::Message(message));
    assert!(!all.node(former).view().is_hibernating, "it has work left");
    all.run_ms(3_000);
    assert_eq!(all.node(former).view().truncated, view.truncated);
}

#[test]
fn compaction_ignores_receiver_that_never_fetches() {
    let mut all = behind(40);
    all.intercept = Some(Box::new(|message| {
        !matches!(message.body, PeerMessage::Transfer { .. })
    }));
    let (first, _) = all.receive(0);
    let leader = all.elect_in(R1);
    for n in 0..40 {
        all.write(R1, &format!("m{n}"), "v");
    }
    assert!(all.node(leader).view().truncated > first);
    all.intercept = None;
    all.reconnect();
    all.assert_done();
}

#[test]
fn receiver_discards_chunks_when_snapshot_is_gone() {
    let mut all = behind(40);
    all.count_chunks(|before, _| before < 3);
    all.receive(3);
    let leader = all.elect_in(R1);
    all.cut.insert(StoreId::new(AWAY));
    all.restart(leader);
    all.cut.clear();
    let gone = Rc::new(RefCell::new(0));
    let inner = Rc::clone(&gone);
    all.intercept = Some(Box::new(move |message| {
        let word = match &message.body {
            PeerMessage::Transfer { message, .. } => message,
            _ => return true,
        };
        if *word == TransferMessage::Gone {
            *inner.borrow_mut() += 1;
        }
        true
    }));
    all.reconnect();
    assert!(*gone.borrow() > 0);
    all.assert_done();
}

#[test]
fn unrelated_transfer_messages_are_ignored() {
    let mut all = behind(40);
    all.count_chunks(|before, _| before < 3);
    let (last, _) = all.receive(3);
    let leader = all.elect_in(R1);
    let state = all.snapshot(AWAY);
    let other = LogPosition {
        index: last.index.next(),
        term: last.term,
    };
    let bytes = Bytes::from_static(&[7; 100]);
    let crc = crc32fast::hash(&bytes);
    let ahead = TransferMessage::Chunk {
        nth: 9,
        bytes: bytes.clone(),
        crc,
    };
    let next = TransferMessage::Chunk { nth: 3, bytes, crc };
    for (last, word) in [
        (other, next),
        (last, ahead),
        (other, TransferMessage::Gone),
        (last, TransferMessage::Want { nth: 0, lost: 0 }),
    ] {
        let mut message = Loop::message(leader, AWAY, 6, MessageBody::TimeoutNow);
        message.body = PeerMessage::Transfer {
            last,
            message: word,
        };
        all.deliver(AWAY, Input::Message(message));
        assert_eq!(all.snapshot(AWAY), state);
    }
    all.intercept = None;
    all.reconnect();
    all.assert_done();
}

#[test]
fn new_leader_sends_snapshot_after_sender_crash() {
    let mut all = behind(40);
    all.count_chunks(|before, _| before < 3);
    all.receive(3);
    let dead = all.elect_in(R1);
    all.crash(dead, false);
    all.intercept = None;
    for _ in 0..50 {
        all.run_ms(200);
        if all.leader_of(R1).is_some_and(|leader| leader != dead) && all.keys(AWAY, R1).len() == 40
        {
            break;
        }
    }
    assert_eq!(all.keys(AWAY, R1).len(), 40);
    all.start(dead);
    all.reconnect();
    all.assert_done();
}

#[test]
fn reelected_leader_resumes_same_snapshot() {
    let mut all = behind(40);
    let seen = all.count_chunks(|before, _| before < 5);
    all.receive(5);
    let leader = all.elect_in(R1);
    let term = all.node(leader).view().hard_state.term;
    // The leader is deposed by a later term, and elected again.
    let other = 3 - leader;
    let asks = Loop::message(
        other,
        leader,
        term.get() + 1,
        MessageBody::RequestVote {
            last: LogPosition::default(),
            transfer: true,
            commit: LogPosition::default(),
        },
    );
    all.deliver(leader, Input::Message(asks));
    let campaign = types::store::AdminCommand::Campaign;
    let request = types::store::AdminRequest {
        region: R1,
        command: campaign,
    };
    all.deliver(leader, Input::Admin(request));
    all.run_ms(100);
    assert_eq!(all.leader_of(R1), Some(leader));
    assert!(all.node(leader).view().hard_state.term > term);
    let after = all.count_chunks(|_, _| true);
    all.reconnect();
    assert_eq!(seen.borrow().chunks.keys().max(), Some(&5));
    assert_eq!(after.borrow().chunks.keys().min(), Some(&5));
    all.assert_done();
}

#[test]
fn completed_snapshot_from_stale_term_is_dropped() {
    let mut all = behind(40);
    all.count_chunks(|before, _| before < 5);
    all.receive(5);
    let leader = all.elect_in(R1);
    let term = all.node(leader).view().hard_state.term;
    let later = Loop::message(
        3 - leader,
        AWAY,
        term.get() + 9,
        MessageBody::Heartbeat {
            commit: types::raft::LogIndex::ZERO,
            round: 0,
        },
    );
    // The sender gets no Raft response until all chunks have arrived.
    all.intercept = Some(Box::new(|message| {
        !matches!(message.body, PeerMessage::Raft(_))
    }));
    all.deliver(AWAY, Input::Message(later));
    all.run_ms(1_500);
    assert_eq!(all.snapshot(AWAY), SnapshotState::Idle);
    assert_eq!((all.snapshot_rows(AWAY), all.keys(AWAY, R1).len()), (0, 1));
    all.intercept = None;
    all.reconnect();
    all.assert_done();
}

#[test]
fn post_split_snapshot_replaces_partial_one() {
    let mut all = behind(40);
    all.count_chunks(|before, _| before < 5);
    let (first, _) = all.receive(5);
    // All transfer messages are dropped, so the leader abandons the snapshot.
    all.intercept = Some(Box::new(|message| {
        !matches!(message.body, PeerMessage::Transfer { .. })
    }));
    all.split("k020", &[11, 12, 13]);
    all.run_ms(4_500);
    let second = match all.snapshot(AWAY) {
        SnapshotState::Receiving { last, .. } => last,
        other => panic!("{other:?}"),
    };
    assert!(second.index > first.index);
    assert!(
        all.snapshot_rows(AWAY) <= 6,
        "the rows of the first are gone"
    );
    all.intercept = None;
    all.reconnect();
    all.run_ms(3_000);
    assert_eq!(all.keys(AWAY, R1).len(), 20);
    assert_eq!(all.keys(AWAY, R2).len(), 20);
    all.assert_done();
}

#[test]
fn two_stores_fetch_same_snapshot_concurrently() {
    let mut all = behind(40);
    let joins = PeerMeta {
        id: PeerId::new(7),
        store: StoreId::new(4),
    };
    all.intercept = Some(Box::new(|message| chunk(message).is_none()));
    all.step(R1, OperatorStep::AddPeer { peer: joins });
    let (last, of) = all.receive(0);
    let leader = all.elect_in(R1);
    let sending = SnapshotState::Sending {
        last,
        chunks: of,
        receivers: 2,
    };
    assert_eq!(all.snapshot(leader), sending);
    let seen = all.count_chunks(|before, _| before % 5 != 0);
    all.reconnect();
    all.run_ms(3_000);
    assert_eq!(all.keys(4, R1).len(), 40);
    assert!(seen.borrow().chunks.values().all(|times| *times >= 2));
    all.assert_done();
}

#[test]
fn stale_parent_snapshot_keeps_child_range_intact() {
    let mut all = behind(40);
    all.split("k020", &[11, 12, 13]);
    // The old snapshot, from before the split, is no longer available. The new region's snapshot
    // arrives first.
    let hold_parent = |message: &mut StoreMessage| {
        message.region != R1 || chunk(message).is_none_or(|(nth, _)| nth < 2)
    };
    all.intercept = Some(Box::new(hold_parent));
    all.cut.clear();
    all.run_ms(3_000);
    assert!(matches!(
        all.snapshot(AWAY),
        SnapshotState::Receiving { got: 2, .. }
    ));
    all.intercept = None;
    all.reconnect();
    all.run_ms(2_000);
    assert_eq!(all.keys(AWAY, R1).len(), 20);
    assert_eq!(all.keys(AWAY, R2).len(), 20);
    all.assert_done();
}

#[test]
fn overlapping_stale_snapshot_is_rejected_and_resent() {
    let mut all = behind(40);
    all.reconnect();
    let joins = PeerMeta {
        id: PeerId::new(7),
        store: StoreId::new(4),
    };
    // The region splits while a snapshot of all its keys is being sent.
    let hold_parent = |message: &mut StoreMessage| {
        message.region != R1 || chunk(message).is_none_or(|(nth, _)| nth < 2)
    };
    all.intercept = Some(Box::new(hold_parent));
    all.step(R1, OperatorStep::AddPeer { peer: joins });
    assert!(matches!(
        all.snapshot(4),
        SnapshotState::Receiving { got: 2, .. }
    ));
    all.split("k020", &[11, 12, 13, 14]);
    for _ in 0..100 {
        if all.node(4).peer(R2).is_none_or(|child| child.data_len < 20) {
            all.run_ms(10);
        }
    }
    assert_eq!(all.keys(4, R2).len(), 20, "the child's is there first");
    assert_eq!(all.refused(4, Refused::Overlap), 0);
    all.intercept = None;
    all.run_ms(5_000);
    assert!(all.refused(4, Refused::Overlap) > 0, "the old one came");
    assert_eq!((all.keys(4, R1).len(), all.keys(4, R2).len()), (20, 20));
    assert_eq!(&all.shape(4, R1).end[..], b"k020");
    all.assert_done();
}

#[test]
fn manual_snapshot_replaces_up_to_date_log() {
    let mut all = behind(12);
    all.reconnect();
    let leader = all.elect_in(R1);
    let peers = all.shape(leader, R1).peers;
    let follower = peers.iter().find(|peer| peer.store.get() != leader);
    let PeerMeta { id: to, store } = *follower.expect("three replicas");
    all.write(R1, "k000", "the newest");
    all.run_ms(200);
    let before = all.node(store.get()).view().last;
    assert_eq!(before, all.node(leader).view().last);
    all.admin(R1, AdminCommand::SendSnapshot { to });
    all.run_ms(1_000);
    let after = all.node(store.get()).view();
    assert!(after.truncated.index > before.index, "{after:?}");
    assert_eq!(after.snapshot, SnapshotState::Idle);
    assert_eq!(all.keys(store.get(), R1), all.keys(leader, R1));
    all.assert_done();
}

/// Runs until the snapshot is installed, crashing at the `nth` write after reconnection.
fn cut_off(nth: u64, point: CrashPoint) -> (Loop, bool) {
    let mut all = behind(12);
    let nth = all.writes_done + nth;
    all.crash = Some(CrashPlan { nth, point });
    all.reconnect();
    let has_crashed = all.crash.is_none();
    all.crash = None;
    (all, has_crashed)
}

#[test]
fn transfer_survives_crash_at_any_write() {
    let mut states = Vec::new();
    for nth in 1.. {
        let mut is_over = false;
        for point in CrashPoint::ALL {
            let (mut all, has_crashed) = cut_off(nth, point);
            is_over |= !has_crashed;
            all.assert_done();
            assert_eq!(all.keys(AWAY, R1).len(), 12, "write {nth}");
            let writes = &all.node(AWAY).writes;
            states.extend(
                writes
                    .iter()
                    .flat_map(|write| &write.ops)
                    .filter_map(|op| match op {
                        types::disk::RowOp::Put(row) => raftstore::rows::decode(row).ok(),
                        _ => None,
                    }),
            );
        }
        if is_over {
            assert!(nth > 10, "{nth} writes");
            break;
        }
    }
    let is_applying = |content: &Content| match content {
        Content::RegionState(state) => state.state == PeerState::Applying,
        _ => false,
    };
    assert!(states.iter().any(is_applying));
}

#[test]
fn install_restarts_after_crash() {
    let mut all = behind(40);
    all.node(AWAY).disk_stalls = true;
    all.cut.clear();
    for _ in 0..1_000 {
        all.run_ms(10);
        all.complete(AWAY);
        if let SnapshotState::Applying { moved, .. } = all.snapshot(AWAY)
            && moved > 10
        {
            break;
        }
    }
    all.node(AWAY).disk_stalls = false;
    all.restart(AWAY);
    let state = all.snapshot(AWAY);
    assert!(
        matches!(state, SnapshotState::Applying { of: 40, .. }),
        "{state:?}"
    );
    // All chunks are on disk, so the installation needs no other store.
    all.cut.insert(StoreId::new(AWAY));
    all.run_ms(500);
    assert_eq!(all.keys(AWAY, R1).len(), 40);
    all.reconnect();
    all.assert_done();
}

#[test]
fn audit_detects_corrupt_snapshot_row() {
    let mut all = behind(40);
    all.count_chunks(|before, _| before < 3);
    all.receive(3);
    let key = RowKey::Snapshot {
        region: R1,
        part: 2,
    };
    let mut image = all.node(AWAY).disk.image();
    let row = image.rows.iter_mut().find(|row| row.key == key);
    let row = row.expect("the second chunk is there");
    row.value.bytes = turned(&row.value.bytes);
    let report = raftstore::audit::check(&[(StoreId::new(AWAY), image)]);
    assert!(!report.is_clean());
}

#[test]
fn raft_message_carries_only_snapshot_header() {
    let mut all = behind(300);
    let sizes = Rc::new(RefCell::new(Vec::new()));
    let inner = Rc::clone(&sizes);
    all.intercept = Some(Box::new(move |message| {
        if message.body.raft().is_some()
            && let MessageBody::Snapshot { snapshot } = &raft(message).body
        {
            inner.borrow_mut().push(snapshot.data.len());
        }
        true
    }));
    all.reconnect();
    assert!(!sizes.borrow().is_empty());
    assert!(sizes.borrow().iter().all(|size| *size < 100), "{sizes:?}");
    assert_eq!(
        all.read(R1, "k299").as_deref(),
        Some("a value of some bytes")
    );
}
