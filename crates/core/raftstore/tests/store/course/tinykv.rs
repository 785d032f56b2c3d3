//! Ports of TinyKV's raftstore tests, in their original order.

use std::{cell::RefCell, collections::BTreeSet, rc::Rc};

use bytes::Bytes;
use raftstore::{
    Refused, Store,
    image::MemoryDisk,
    rows::{self, Content, LogRun, PeerState},
};
use types::{
    codec,
    disk::{DiskImage, DiskWrite, Row, RowKey, Table},
    event::EventId,
    id::{PeerId, RegionId, StoreId},
    io::{Delivered, Envelope, Input, Output, Stop, StoreOptions},
    raft::{
        AppendResult, Entry, EntryKind, LogIndex, LogPosition, Message, MessageBody, MessageKind,
        Term,
    },
    scheduler::{FromScheduler, OperatorStep, ToScheduler},
    store::{
        AdminCommand, ColumnFamily, Command, CommandResult, PeerMessage, PeerMeta, RegionEpoch,
        ReplyError, StoreMessage, TransferMessage,
    },
    time::StoreTime,
    view::SnapshotState,
};

use harness::store::{
    R1, R2, TestEnv, config, edit_apply_state, edit_raft_state, edit_row, get, peer, put, region,
    request, to_bytes, unwrap_raft,
};

/// An entry's index and term, in the order that TinyKV's tests use.
type IndexTerm = (u64, u64);

const fn position((index, term): IndexTerm) -> LogPosition {
    LogPosition { index: LogIndex::new(index), term: Term::new(term) }
}

fn entries(log: &[IndexTerm]) -> Vec<Entry> {
    let entry = |at: &IndexTerm| Entry {
        index: position(*at).index,
        term: position(*at).term,
        kind: EntryKind::NoOp,
        data: Bytes::new(),
    };
    log.iter().map(entry).collect()
}

fn peer_at(id: u64, store: u64) -> PeerMeta {
    PeerMeta { id: PeerId::new(id), store: StoreId::new(store) }
}

#[easy_ext::ext]
impl TestEnv {
    /// Crashes store `n`, applies `change` to its disk image, and restarts it.
    fn restart_with_edited_disk(&mut self, n: u64, change: impl FnOnce(&mut DiskImage)) {
        self.settle();
        self.crash(n, true);
        let mut image = self.node(n).disk.image();
        change(&mut image);
        self.node(n).disk = MemoryDisk::from_image(&image).expect("image should be valid");
        self.start(n);
    }

    /// Starts store `n` with the entries in `log`. The first entry is compacted, and the rest are
    /// uncommitted.
    fn start_with_log(&mut self, n: u64, log: &[IndexTerm]) {
        let (truncated, last) = (position(log[0]), position(log[log.len() - 1]));
        self.restart_with_edited_disk(n, |image| {
            edit_apply_state(image, |state| {
                state.applied = truncated.index;
                state.truncated = truncated;
            });
            edit_raft_state(image, |state| {
                state.last = last;
                state.hard_state.commit = truncated.index;
                state.hard_state.term = last.term.max(state.hard_state.term);
            });
            let entries = entries(&log[1..]);
            if let Some(first) = entries.first().map(|entry| entry.index) {
                let key = RowKey::RaftLog { region: R1, first };
                let run = Content::RaftLog(LogRun { entries });
                image.rows.push(rows::encode(key, &run));
            }
        });
    }

    /// Restarts store `n` with the given key range and epoch for its region.
    fn start_with_region(&mut self, n: u64, (start, end): (&str, &str), epoch: RegionEpoch) {
        let key = RowKey::RegionState { region: R1 };
        self.restart_with_edited_disk(n, |image| {
            edit_row(image, &key, |content| match content {
                Content::RegionState(state) => {
                    (state.region.start, state.region.end) = (to_bytes(start), to_bytes(end));
                    state.region.epoch = epoch;
                }
                other => panic!("{other:?}"),
            });
        });
    }

    /// Records all messages between stores, and delivers those that `passes` accepts.
    fn record_messages(
        &mut self,
        passes: fn(&StoreMessage) -> bool,
    ) -> Rc<RefCell<Vec<StoreMessage>>> {
        let recorded = Rc::new(RefCell::new(Vec::new()));
        let inner = Rc::clone(&recorded);
        self.intercept = Some(Box::new(move |message| {
            inner.borrow_mut().push(message.clone());
            passes(message)
        }));
        recorded
    }

    fn row_keys(&self, n: u64, table: Table) -> Vec<RowKey> {
        let keys = self.nodes[n as usize - 1].disk.rows().keys();
        keys.filter(|key| key.table() == table).cloned().collect()
    }
}

/// A follower with a preset log. The test acts as its leader.
struct Follower {
    env: TestEnv,
    sent: Rc<RefCell<Vec<StoreMessage>>>,
}

impl Follower {
    fn with_log(log: &[IndexTerm]) -> Self {
        let mut env = TestEnv::new(3);
        env.start_with_log(1, log);
        env.settle();
        let sent = env.record_messages(|_| false);
        Self { env, sent }
    }

    /// Sends an append and returns the response.
    fn append(&mut self, prev: IndexTerm, log: &[IndexTerm]) -> AppendResult {
        self.sent.borrow_mut().clear();
        let body = MessageBody::Append {
            prev: position(prev),
            entries: entries(log).into(),
            commit: LogIndex::ZERO,
        };
        let message = TestEnv::store_message(2, 1, 9, body);
        self.env.deliver(1, Input::Message(message));
        self.env.settle();
        match unwrap_raft(&self.sent.borrow()[0]).body {
            MessageBody::AppendResponse { result } => result,
            ref other => panic!("{other:?}"),
        }
    }

    /// Restarts the follower and returns its uncompacted entries.
    fn log_after_restart(&mut self) -> Vec<IndexTerm> {
        self.env.restart(1);
        let log = self.env.node(1).view().log.into_iter();
        let at = |entry: Entry| (entry.index.get(), entry.term.get());
        log.map(|each| at(each.entry)).collect()
    }
}

#[test]
pub(crate) fn peer_storage_term() {
    let matched = |index| AppendResult::Matched { index: LogIndex::new(index) };
    for term in 2..=6 {
        let mut follower = Follower::with_log(&[(3, 3), (4, 4), (5, 5)]);
        for own in [4, 5] {
            let response = follower.append((own, term), &[]);
            assert_eq!(response == matched(own), own == term, "{own}: {response:?}");
        }
        // Entries before the truncated index are committed, so they match without a term check.
        assert_eq!(follower.append((2, term), &[]), matched(3));
    }
    let mut follower = Follower::with_log(&[(3, 3), (4, 4), (5, 5)]);
    assert_eq!(follower.append((3, 3), &[]), matched(3));
}

#[test]
pub(crate) fn peer_storage_entries() {
    let mut env = TestEnv::new(3);
    env.start_with_log(1, &[(3, 3), (4, 4), (5, 5), (6, 6)]);
    env.start_with_log(2, &[(3, 3)]);
    env.start_with_log(3, &[(2, 2)]);
    let sent = env.record_messages(|_| true);
    env.run_ms(10_000);
    assert_eq!(env.leader_of(R1), Some(1), "the longest log should win");
    let mut firsts = [BTreeSet::new(), BTreeSet::new()];
    let mut snapshots = [0, 0];
    for message in sent.borrow().iter().filter(|message| message.from == peer(1)) {
        let to = message.to.id.get() as usize - 2;
        match message.body.raft().map(|message| &message.body) {
            Some(MessageBody::Append { entries, .. }) => {
                firsts[to].extend(entries.first().map(|entry| entry.index.get()));
            }
            Some(MessageBody::Snapshot { .. }) => snapshots[to] += 1,
            _ => {}
        }
    }
    // Entry 4 is still in the leader's log. Entry 3 is compacted, so a follower that needs it gets
    // a snapshot.
    assert_eq!(firsts[0].first(), Some(&4));
    assert!(firsts[1].first().is_none_or(|first| *first > 3));
    assert_eq!(snapshots[0], 0);
    assert!(snapshots[1] > 0);
    assert_eq!(env.node(2).view().last, env.node(1).view().last);
    assert_eq!(env.node(3).view().last, env.node(1).view().last);
}

#[test]
pub(crate) fn peer_storage_append() {
    let rows: [(IndexTerm, &[IndexTerm], &[IndexTerm]); 6] = [
        ((2, 2), &[(3, 3), (4, 4), (5, 5)], &[(4, 4), (5, 5)]),
        ((2, 2), &[(3, 3), (4, 6), (5, 6)], &[(4, 6), (5, 6)]),
        ((2, 2), &[(3, 3), (4, 4), (5, 5), (6, 5)], &[(4, 4), (5, 5), (6, 5)]),
        ((1, 1), &[(2, 3), (3, 3), (4, 5)], &[(4, 5)]),
        ((3, 3), &[(4, 5)], &[(4, 5)]),
        ((5, 5), &[(6, 5)], &[(4, 4), (5, 5), (6, 5)]),
    ];
    for (mut prev, mut log, expected) in rows {
        let mut follower = Follower::with_log(&[(3, 3), (4, 4), (5, 5)]);
        // If the follower acknowledges only a prefix, send the remaining entries, as a leader
        // would.
        while let Some(last) = log.last() {
            let AppendResult::Matched { index } = follower.append(prev, log) else {
                panic!("append of {log:?} after {prev:?} was rejected");
            };
            if index.get() == last.0 {
                break;
            }
            let known = log.iter().position(|at| at.0 == index.get());
            let known = known.expect("matched index should be in the message");
            (prev, log) = (log[known], &log[known + 1..]);
        }
        assert_eq!(follower.log_after_restart(), expected);
    }
}

#[test]
pub(crate) fn peer_storage_clear_meta() {
    let mut follower = Follower::with_log(&[(3, 3), (4, 4)]);
    follower.append((4, 4), &[(5, 5), (6, 6)]);
    let tables = [Table::RaftLog, Table::RaftState, Table::ApplyState, Table::RegionState];
    let count = |env: &TestEnv| tables.map(|table| env.row_keys(1, table).len());
    assert_eq!(count(&follower.env), [2, 1, 1, 1], "two runs of entries");
    let tombstone = StoreMessage {
        epoch: RegionEpoch { conf_ver: 2, version: 1 },
        body: PeerMessage::Tombstone { committed: LogPosition::default() },
        ..TestEnv::store_message(2, 1, 9, MessageBody::TimeoutNow)
    };
    follower.env.deliver(1, Input::Message(tombstone));
    follower.env.settle();
    assert_eq!(count(&follower.env), [0, 0, 0, 1]);
    let left = follower.env.node(1).region_state(R1).map(|row| row.state);
    assert!(matches!(left, Some(PeerState::Tombstone { .. })));
}

/// Boots store `n` from `image` and returns its first disk write, or `None` if it writes nothing.
fn first_write_after_boot(n: u64, image: &DiskImage) -> Result<Option<DiskWrite>, Stop> {
    let (now, event) = (StoreTime::new(1), EventId::default());
    let mut output = Output::default();
    Store::boot(&config(n, 3, 1), image, now, event, &mut output)?;
    Ok(output.write.map(|write| write.as_ref().clone()))
}

#[test]
pub(crate) fn bootstrap_store() {
    let fresh = DiskImage::default();
    let first = first_write_after_boot(1, &fresh).expect("an empty disk should boot");
    let first = first.expect("the bootstrap write should be issued");
    // If the first write is lost, the disk stays empty and the next start issues the same write.
    assert_eq!(first_write_after_boot(1, &fresh), Ok(Some(first.clone())));
    let mut disk = MemoryDisk::new();
    disk.apply(&first);
    assert_eq!(first_write_after_boot(1, &disk.image()), Ok(None));
    let foreign = Stop::ForeignDisk { found: StoreId::new(1), expected: StoreId::new(2) };
    assert_eq!(first_write_after_boot(2, &disk.image()), Err(foreign));
}

#[test]
pub(crate) fn check_key_in_region() {
    // Columns: key, region range, whether the range contains the key, and whether the key is a
    // valid split key.
    let rows = [
        ("", ("", ""), true, false),
        ("", ("", "f"), true, false),
        ("", ("c", "f"), false, false),
        ("d", ("c", "f"), true, true),
        ("d", ("c", ""), true, true),
        ("c", ("c", ""), true, false),
        ("b", ("c", "f"), false, false),
        ("", ("c", ""), false, false),
        ("f", ("c", "f"), false, false),
    ];
    for (key, range, is_in, is_inside) in rows {
        let mut env = TestEnv::new(1);
        env.start_with_region(1, range, region(1).epoch);
        env.run_ms(500);
        let response = env.call(1, get(key)).result;
        let expected = if is_in {
            Ok(CommandResult::Get { value: None })
        } else {
            Err(ReplyError::KeyNotInRegion { region: R1 })
        };
        assert_eq!(response, expected, "{key:?} in {range:?}");
        // The split key must lie strictly inside the region.
        env.split_region(key, &[9]);
        let is_split = env.node(1).peer(R2).is_some();
        assert_eq!(is_split, is_inside, "{key:?} in {range:?}");
    }
}

#[test]
pub(crate) fn is_initial_msg() {
    let nothing = LogPosition::default();
    let heartbeat = |commit| MessageBody::Heartbeat { commit: LogIndex::new(commit), round: 0 };
    let rows = [
        (MessageBody::RequestVote { last: nothing, transfer: false, commit: nothing }, true),
        (heartbeat(0), true),
        (heartbeat(100), false),
        (
            MessageBody::Append {
                prev: position((5, 5)),
                entries: Vec::new().into(),
                commit: LogIndex::new(100),
            },
            false,
        ),
    ];
    for (body, creates_peer) in rows {
        // The fourth store has no peer of any region.
        let mut env = TestEnv::with_options(4, 3, config(1, 1, 1).options);
        // A message that may create a peer carries the region's range. Ordinary appends do not.
        let replicates = matches!(body, MessageBody::Append { .. });
        let message = StoreMessage {
            to: peer_at(7, 4),
            range: (!replicates).then(|| (to_bytes(""), to_bytes(""))),
            body: PeerMessage::Raft(Message {
                from: PeerId::new(1),
                to: PeerId::new(7),
                term: Term::new(6),
                body: body.clone(),
            }),
            ..TestEnv::store_message(1, 1, 6, MessageBody::TimeoutNow)
        };
        env.deliver(4, Input::Message(message));
        assert_eq!(env.node(4).peer(R1).is_some(), creates_peer, "{body:?}");
    }
}

const fn epoch(conf_ver: u64, version: u64) -> RegionEpoch {
    RegionEpoch { conf_ver, version }
}

#[test]
pub(crate) fn epoch_stale() {
    // Columns: the local region's epoch, and whether a non-member's message with epoch (10, 10) is
    // stale compared to it.
    let rows = [
        (epoch(10, 11), true),
        (epoch(11, 10), true),
        (epoch(10, 10), false),
        (epoch(9, 10), false),
    ];
    for (own, is_stale) in rows {
        let mut env = TestEnv::new(3);
        env.start_with_region(1, ("", ""), own);
        env.settle();
        let sent = env.record_messages(|_| false);
        let last = LogPosition::default();
        let vote_request = MessageBody::RequestVote { last, transfer: false, commit: last };
        let mut message = StoreMessage {
            epoch: epoch(10, 10),
            from: peer_at(9, 9),
            ..TestEnv::store_message(2, 1, 6, vote_request)
        };
        if let PeerMessage::Raft(inner) = &mut message.body {
            inner.from = PeerId::new(9);
        }
        env.deliver(1, Input::Message(message));
        let is_notified = sent
            .borrow()
            .iter()
            .any(|message| matches!(message.body, PeerMessage::Tombstone { .. }));
        assert_eq!(is_notified, is_stale, "{own}");
    }
}

#[test]
pub(crate) fn check_region_epoch() {
    let mut env = TestEnv::new(1);
    env.start_with_region(1, ("", ""), epoch(2, 2));
    env.run_ms(500);
    let all_epochs = [epoch(2, 2), epoch(1, 2), epoch(3, 2), epoch(2, 1), epoch(2, 3)];
    for sent_epoch in all_epochs {
        for command in [get("k"), put("k", "v")] {
            let mut request = request(env.replies.len() as u64 + 100, command);
            request.epoch = sent_epoch;
            let id = request.id;
            env.deliver(1, Input::Request(request));
            env.settle();
            let response = &env.replies_to(id)[0].result;
            let is_refused = matches!(response, Err(ReplyError::EpochNotMatch { .. }));
            assert_eq!(is_refused, sent_epoch.version != 2, "{sent_epoch}: {response:?}");
        }
        let add = OperatorStep::AddPeer { peer: peer_at(7, 4) };
        let transfer = OperatorStep::TransferLeader { to: peer(1) };
        let step =
            |step| FromScheduler::Step { region: R1, epoch: sent_epoch, step, is_automatic: false };
        let split = FromScheduler::SplitIds {
            region: R1,
            epoch: sent_epoch,
            key: to_bytes("m"),
            new_region: R2,
            new_peers: vec![PeerId::new(9)],
        };
        for message in [step(add), step(transfer), split] {
            let mut store = env.node(1).store.clone().expect("store should be up");
            let inputs = vec![Delivered {
                event: EventId::default(),
                input: Input::FromScheduler(message.clone()),
            }];
            let now = StoreTime::new(env.now);
            store.handle(&Envelope { now, inputs }, &mut Output::default());
            let is_refused = store.refusal_counts().contains_key(&Refused::StaleSchedulerMessage);
            assert_eq!(is_refused, sent_epoch != epoch(2, 2), "{message:?}");
        }
    }
}

#[test]
pub(crate) fn raftstore_err_to_pb_error() {
    let mut env = TestEnv::new(3);
    let leader = env.wait_for_leader();
    let other = leader % 3 + 1;
    let mut errors = vec![env.call(other, get("k")).result];
    for change in [
        (|request| request.region = RegionId::new(9)) as fn(&mut types::store::Request),
        |request| request.epoch.version = 7,
    ] {
        let mut request = request(100 + errors.len() as u64, get("k"));
        change(&mut request);
        let id = request.id;
        env.deliver(leader, Input::Request(request));
        errors.push(env.replies_to(id)[0].result.clone());
    }
    env.split_region("m", &[11, 12, 13]);
    errors.push(env.call_region(R1, get("z")));
    // The leader is replaced while this command is in its log.
    let deposed = env.wait_for_leader_of(R1);
    env.isolated.insert(StoreId::new(deposed));
    let mut lost = request(200, put("a", "v"));
    lost.epoch = env.region_on(deposed, R1).epoch;
    let id = lost.id;
    env.deliver(deposed, Input::Request(lost));
    env.run_ms(3_000);
    env.isolated.clear();
    env.run_ms(1_000);
    errors.push(env.replies_to(id)[0].result.clone());

    let errors: Vec<ReplyError> = errors.into_iter().filter_map(Result::err).collect();
    let expected = [
        ReplyError::NotLeader { region: R1, leader: Some(peer(leader)) },
        ReplyError::RegionNotFound { region: RegionId::new(9) },
        ReplyError::EpochNotMatch { current: vec![region(3)] },
        ReplyError::KeyNotInRegion { region: R1 },
    ];
    assert_eq!(errors[..4], expected);
    assert!(matches!(errors[4], ReplyError::StaleCommand { .. }));
    for error in errors {
        let encoded = codec::encode(&error);
        assert_eq!(codec::decode::<ReplyError>(&encoded), Ok(error));
    }
    // Deliver a message that is addressed to a different store.
    let misrouted = TestEnv::store_message(1, 2, 9, MessageBody::TimeoutNow);
    env.deliver(3, Input::Message(misrouted));
    let refused = env.node(3).store.as_ref().expect("store should be up").refusal_counts();
    assert_eq!(refused.get(&Refused::WrongStore), Some(&1));
}

#[test]
pub(crate) fn gc_raft_log() {
    let mut env = TestEnv::new(1);
    env.wait_for_leader();
    for nth in 0..100 {
        env.call(1, put(&format!("k{nth}"), "v"));
    }
    env.run_ms(500);
    // The log begins after entry 5, and each entry is stored in its own row.
    for (to, gone) in [(10, 10), (50, 40), (50, 0), (60, 10)] {
        let before = env.row_keys(1, Table::RaftLog);
        let keep = env.node(1).view().applied.get() - (5 + to);
        env.run_admin(R1, AdminCommand::CompactLog { keep });
        env.run_ms(500);
        let after = env.row_keys(1, Table::RaftLog);
        let removed = before.iter().filter(|row| !after.contains(row));
        assert_eq!(removed.count(), gone, "up to {to}");
        let first = LogIndex::new(5 + to + 1);
        assert_eq!(after[0], RowKey::RaftLog { region: R1, first });
    }
}

#[test]
pub(crate) fn split_check() {
    let options =
        StoreOptions { region_max_bytes: 100, region_split_bytes: 50, ..config(1, 1, 1).options };
    let mut env = TestEnv::with_options(1, 1, options);
    // Write five 21-byte key-value pairs, which represent versions of three user keys.
    for key in ["k1 2", "k1 1", "k2 2", "k2 1", "k3 3"] {
        env.write(R1, key, "seventeen  bytes!");
    }
    env.run_ms(500);
    let split_key = env.to_scheduler.iter().find_map(|(_, message)| match message {
        ToScheduler::AskSplit { key, .. } => Some(key.clone()),
        _ => None,
    });
    assert_eq!(split_key, Some(to_bytes("k2 1")));
}

/// The ID of the store that is partitioned until it needs a snapshot.
const LAGGING_STORE: u64 = 3;

/// Builds a cluster in which a reconnected store needs a snapshot of `keys` keys in each
/// column family.
fn cluster_needing_snapshot(keys: u64) -> TestEnv {
    let options =
        StoreOptions { log_gc_entries: 10, snapshot_chunk_bytes: 100, ..config(1, 1, 1).options };
    let mut env = TestEnv::with_options(3, 3, options);
    env.isolated.insert(StoreId::new(LAGGING_STORE));
    for cf in ColumnFamily::ALL {
        let key = |nth| to_bytes(&format!("k{nth:02}"));
        for nth in 0..10 {
            let put = Command::Put { cf, key: key(nth), value: to_bytes("a value of some bytes") };
            assert_eq!(env.call_region(R1, put), Ok(CommandResult::Put));
        }
        for nth in keys..10 {
            let delete = Command::Delete { cf, key: key(nth) };
            assert_eq!(env.call_region(R1, delete), Ok(CommandResult::Delete));
        }
    }
    env.run_ms(500);
    env.isolated.clear();
    env
}

/// Returns the index, bytes and checksum of a chunk message.
fn chunk_fields(message: &StoreMessage) -> Option<(u32, &Bytes, u32)> {
    match &message.body {
        PeerMessage::Transfer { message: TransferMessage::Chunk { nth, bytes, crc }, .. } => {
            Some((*nth, bytes, *crc))
        }
        _ => None,
    }
}

/// A message filter that drops all chunks except the first two.
fn allow_only_first_two_chunks(message: &StoreMessage) -> bool {
    chunk_fields(message).is_none_or(|(nth, ..)| nth < 2)
}

#[test]
pub(crate) fn snap_gen_meta() {
    let mut env = cluster_needing_snapshot(10);
    let sent = env.record_messages(allow_only_first_two_chunks);
    env.run_ms(1_000);
    // The first row records the snapshot's chunk count and last entry.
    let SnapshotState::Receiving { last, got: 2, of } = env.node(LAGGING_STORE).view().snapshot
    else {
        panic!("{:?}", env.node(LAGGING_STORE).view().snapshot);
    };
    env.intercept = None;
    let later = env.record_messages(|_| true);
    env.run_ms(1_000);
    assert_eq!(env.node(LAGGING_STORE).view().truncated, last);
    let sent: Vec<StoreMessage> = [sent.take(), later.take()].concat();
    let chunks: Vec<_> = sent.iter().filter_map(chunk_fields).collect();
    assert!(chunks.iter().map(|(nth, ..)| *nth).is_sorted());
    let nths: BTreeSet<u32> = chunks.iter().map(|(nth, ..)| *nth).collect();
    assert!(of > 5 && nths.into_iter().eq(0..of));
    for (nth, bytes, crc) in chunks {
        assert_eq!(crc, crc32fast::hash(bytes), "chunk {nth}");
    }
}

#[test]
pub(crate) fn snap_display_path() {
    let mut env = cluster_needing_snapshot(10);
    env.record_messages(allow_only_first_two_chunks);
    env.run_ms(1_000);
    let parts = env.row_keys(LAGGING_STORE, Table::Snapshots);
    let names: BTreeSet<Bytes> = parts.iter().map(rows::tinykv_key).collect();
    assert_eq!((parts.len(), names.len()), (3, 3), "header + 2 chunks");
    for key in parts {
        let value = env.node(LAGGING_STORE).disk.rows()[&key].clone();
        assert!(!rows::fields(&Row { key, value }).is_empty());
    }
}

#[test]
pub(crate) fn snap_file() {
    for keys in [10, 0] {
        let mut env = cluster_needing_snapshot(keys);
        let sent = env.record_messages(|_| true);
        env.run_ms(3_000);
        let headers = sent
            .borrow()
            .iter()
            .filter(|message| message.body.kind() == MessageKind::Snapshot)
            .count();
        assert!(headers > 0, "no snapshot was sent");
        let leader = env.wait_for_leader_of(R1);
        let data = env.node(leader).view().data;
        assert_eq!(data.len() as u64, 3 * keys);
        assert_eq!(env.node(LAGGING_STORE).view().data, data);
        assert_eq!(env.row_keys(LAGGING_STORE, Table::Snapshots), []);
        assert_eq!(env.row_keys(LAGGING_STORE, Table::Data).len() as u64, 3 * keys);
        env.restart(LAGGING_STORE);
        assert_eq!(env.node(LAGGING_STORE).view().data, data);
        env.assert_consistent();
    }
}
