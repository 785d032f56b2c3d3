//! The ported tests, in course order.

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
        AdminCommand, Command, CommandResult, PeerMessage, PeerMeta, RegionEpoch, ReplyError,
        StoreMessage, TransferMessage,
    },
    time::StoreTime,
    view::SnapshotState,
};

use crate::harness::{
    Loop, R1, R2, apply_state, b, config, edit, get, peer, put, raft, raft_state, region, request,
};

/// An entry's index and term, in the course's notation.
type At = (u64, u64);

const fn position((index, term): At) -> LogPosition {
    LogPosition {
        index: LogIndex::new(index),
        term: Term::new(term),
    }
}

fn entries(log: &[At]) -> Vec<Entry> {
    let entry = |at: &At| Entry {
        index: position(*at).index,
        term: position(*at).term,
        kind: EntryKind::NoOp,
        data: Bytes::new(),
    };
    log.iter().map(entry).collect()
}

fn on(id: u64, store: u64) -> PeerMeta {
    PeerMeta {
        id: PeerId::new(id),
        store: StoreId::new(store),
    }
}

impl Loop {
    /// Starts a store after `change` has edited its disk.
    fn start_from(&mut self, n: u64, change: impl FnOnce(&mut DiskImage)) {
        self.settle();
        self.crash(n, true);
        let mut image = self.node(n).disk.image();
        change(&mut image);
        self.node(n).disk = MemoryDisk::from_image(&image).expect("a sound disk");
        self.start(n);
    }

    /// Starts a store with this log. The first entry is compacted, and the rest are uncommitted.
    fn start_with_log(&mut self, n: u64, log: &[At]) {
        let (truncated, last) = (position(log[0]), position(log[log.len() - 1]));
        self.start_from(n, |image| {
            apply_state(image, |state| {
                state.applied = truncated.index;
                state.truncated = truncated;
            });
            raft_state(image, |state| {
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

    /// Starts a store after `change` has edited the range or epoch of its region.
    fn start_with_region(&mut self, n: u64, (start, end): (&str, &str), epoch: RegionEpoch) {
        let key = RowKey::RegionState { region: R1 };
        self.start_from(n, |image| {
            edit(image, &key, |content| match content {
                Content::RegionState(state) => {
                    (state.region.start, state.region.end) = (b(start), b(end));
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
        let heard = Rc::new(RefCell::new(Vec::new()));
        let inner = Rc::clone(&heard);
        self.intercept = Some(Box::new(move |message| {
            inner.borrow_mut().push(message.clone());
            passes(message)
        }));
        heard
    }

    fn rows_of(&self, n: u64, table: Table) -> Vec<RowKey> {
        let keys = self.nodes[n as usize - 1].disk.rows().keys();
        keys.filter(|key| key.table() == table).cloned().collect()
    }
}

/// A follower with a preset log. The test acts as its leader.
struct Follower {
    all: Loop,
    said: Rc<RefCell<Vec<StoreMessage>>>,
}

impl Follower {
    fn with_log(log: &[At]) -> Self {
        let mut all = Loop::new(3);
        all.start_with_log(1, log);
        all.settle();
        let said = all.record_messages(|_| false);
        Self { all, said }
    }

    /// Sends an append and returns the response.
    fn append(&mut self, prev: At, log: &[At]) -> AppendResult {
        self.said.borrow_mut().clear();
        let body = MessageBody::Append {
            prev: position(prev),
            entries: entries(log).into(),
            commit: LogIndex::ZERO,
        };
        let message = Loop::message(2, 1, 9, body);
        self.all.deliver(1, Input::Message(message));
        self.all.settle();
        match raft(&self.said.borrow()[0]).body {
            MessageBody::AppendResponse { result } => result,
            ref other => panic!("{other:?}"),
        }
    }

    /// Restarts the follower and returns its uncompacted entries.
    fn log(&mut self) -> Vec<At> {
        self.all.restart(1);
        let log = self.all.node(1).view().log.into_iter();
        let at = |entry: Entry| (entry.index.get(), entry.term.get());
        log.map(|each| at(each.entry)).collect()
    }
}

#[test]
pub(crate) fn peer_storage_term() {
    let matched = |index| AppendResult::Matched {
        index: LogIndex::new(index),
    };
    for term in 2..=6 {
        let mut follower = Follower::with_log(&[(3, 3), (4, 4), (5, 5)]);
        for own in [4, 5] {
            let answer = follower.append((own, term), &[]);
            assert_eq!(answer == matched(own), own == term, "{own}: {answer:?}");
        }
        // Entries before the compacted one are committed, so they match without a term check.
        assert_eq!(follower.append((2, term), &[]), matched(3));
    }
    let mut follower = Follower::with_log(&[(3, 3), (4, 4), (5, 5)]);
    assert_eq!(follower.append((3, 3), &[]), matched(3));
}

#[test]
pub(crate) fn peer_storage_entries() {
    let mut all = Loop::new(3);
    all.start_with_log(1, &[(3, 3), (4, 4), (5, 5), (6, 6)]);
    all.start_with_log(2, &[(3, 3)]);
    all.start_with_log(3, &[(2, 2)]);
    let said = all.record_messages(|_| true);
    all.run_ms(10_000);
    assert_eq!(all.leader_of(R1), Some(1), "the longest log wins");
    let mut firsts = [BTreeSet::new(), BTreeSet::new()];
    let mut snapshots = [0, 0];
    for message in said.borrow().iter().filter(|said| said.from == peer(1)) {
        let to = message.to.id.get() as usize - 2;
        match message.body.raft().map(|message| &message.body) {
            Some(MessageBody::Append { entries, .. }) => {
                firsts[to].extend(entries.first().map(|entry| entry.index.get()));
            }
            Some(MessageBody::Snapshot { .. }) => snapshots[to] += 1,
            _ => {}
        }
    }
    // Entry 4 is still there. Entry 3 is compacted, so a follower that needs it gets a snapshot.
    assert_eq!(firsts[0].first(), Some(&4));
    assert!(firsts[1].first().is_none_or(|first| *first > 3));
    assert_eq!(snapshots[0], 0);
    assert!(snapshots[1] > 0);
    assert_eq!(all.node(2).view().last, all.node(1).view().last);
    assert_eq!(all.node(3).view().last, all.node(1).view().last);
}

#[test]
pub(crate) fn peer_storage_append() {
    let rows: [(At, &[At], &[At]); 6] = [
        ((2, 2), &[(3, 3), (4, 4), (5, 5)], &[(4, 4), (5, 5)]),
        ((2, 2), &[(3, 3), (4, 6), (5, 6)], &[(4, 6), (5, 6)]),
        (
            (2, 2),
            &[(3, 3), (4, 4), (5, 5), (6, 5)],
            &[(4, 4), (5, 5), (6, 5)],
        ),
        ((1, 1), &[(2, 3), (3, 3), (4, 5)], &[(4, 5)]),
        ((3, 3), &[(4, 5)], &[(4, 5)]),
        ((5, 5), &[(6, 5)], &[(4, 4), (5, 5), (6, 5)]),
    ];
    for (mut prev, mut log, wanted) in rows {
        let mut follower = Follower::with_log(&[(3, 3), (4, 4), (5, 5)]);
        // A leader never resends acknowledged entries, so these may be compacted.
        while let Some(last) = log.last() {
            let AppendResult::Matched { index } = follower.append(prev, log) else {
                panic!("{log:?} is refused behind {prev:?}");
            };
            if index.get() == last.0 {
                break;
            }
            let known = log.iter().position(|at| at.0 == index.get());
            let known = known.expect("an entry of the message");
            (prev, log) = (log[known], &log[known + 1..]);
        }
        assert_eq!(follower.log(), wanted);
    }
}

#[test]
pub(crate) fn peer_storage_clear_meta() {
    let mut follower = Follower::with_log(&[(3, 3), (4, 4)]);
    follower.append((4, 4), &[(5, 5), (6, 6)]);
    let tables = [
        Table::RaftLog,
        Table::RaftState,
        Table::ApplyState,
        Table::RegionState,
    ];
    let count = |all: &Loop| tables.map(|table| all.rows_of(1, table).len());
    assert_eq!(count(&follower.all), [2, 1, 1, 1], "two runs of entries");
    let tombstone = StoreMessage {
        epoch: RegionEpoch {
            conf_ver: 2,
            version: 1,
        },
        body: PeerMessage::Tombstone {
            committed: LogPosition::default(),
        },
        ..Loop::message(2, 1, 9, MessageBody::TimeoutNow)
    };
    follower.all.deliver(1, Input::Message(tombstone));
    follower.all.settle();
    assert_eq!(count(&follower.all), [0, 0, 0, 1]);
    let left = follower.all.node(1).region_state(R1).map(|row| row.state);
    assert!(matches!(left, Some(PeerState::Tombstone { .. })));
}

/// The first write of a store that starts from this disk; `None` if it writes nothing.
fn first_write(n: u64, image: &DiskImage) -> Result<Option<DiskWrite>, Stop> {
    let (now, event) = (StoreTime::new(1), EventId::default());
    let mut output = Output::default();
    Store::boot(&config(n, 3, 1), image, now, event, &mut output)?;
    Ok(output.write.map(|write| write.as_ref().clone()))
}

#[test]
pub(crate) fn bootstrap_store() {
    let fresh = DiskImage::default();
    let first = first_write(1, &fresh).expect("a fresh disk");
    let first = first.expect("it says whose disk it is");
    // If the first write is lost, the disk stays empty and the next start issues the same write.
    assert_eq!(first_write(1, &fresh), Ok(Some(first.clone())));
    let mut disk = MemoryDisk::new();
    disk.apply(&first);
    assert_eq!(first_write(1, &disk.image()), Ok(None));
    let foreign = Stop::ForeignDisk {
        found: StoreId::new(1),
        expected: StoreId::new(2),
    };
    assert_eq!(first_write(2, &disk.image()), Err(foreign));
}

#[test]
pub(crate) fn check_key_in_region() {
    // A key, the range, whether the key is in it, and whether it is strictly inside.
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
        let mut all = Loop::new(1);
        all.start_with_region(1, range, region(1).epoch);
        all.run_ms(500);
        let answer = all.ask(1, get(key)).result;
        let wanted = if is_in {
            Ok(CommandResult::Get { value: None })
        } else {
            Err(ReplyError::KeyNotInRegion { region: R1 })
        };
        assert_eq!(answer, wanted, "{key:?} in {range:?}");
        // The split key must lie strictly inside the region.
        all.split(key, &[9]);
        let is_cut = all.node(1).peer(R2).is_some();
        assert_eq!(is_cut, is_inside, "{key:?} in {range:?}");
    }
}

#[test]
pub(crate) fn is_initial_msg() {
    let nothing = LogPosition::default();
    let heartbeat = |commit| MessageBody::Heartbeat {
        commit: LogIndex::new(commit),
        round: 0,
    };
    let rows = [
        (
            MessageBody::RequestVote {
                last: nothing,
                transfer: false,
                commit: nothing,
            },
            true,
        ),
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
    for (body, makes_a_peer) in rows {
        // The fourth store has no peer of any region.
        let mut all = Loop::with(4, 3, config(1, 1, 1).options);
        // A message that may create a peer carries the region's range. Ordinary appends do not.
        let replicates = matches!(body, MessageBody::Append { .. });
        let message = StoreMessage {
            to: on(7, 4),
            range: (!replicates).then(|| (b(""), b(""))),
            body: PeerMessage::Raft(Message {
                from: PeerId::new(1),
                to: PeerId::new(7),
                term: Term::new(6),
                body: body.clone(),
            }),
            ..Loop::message(1, 1, 6, MessageBody::TimeoutNow)
        };
        all.deliver(4, Input::Message(message));
        assert_eq!(all.node(4).peer(R1).is_some(), makes_a_peer, "{body:?}");
    }
}

const fn epoch(conf_ver: u64, version: u64) -> RegionEpoch {
    RegionEpoch { conf_ver, version }
}

#[test]
pub(crate) fn epoch_stale() {
    // The local region epochs to test. The non-member's message carries epoch 10/10.
    let rows = [
        (epoch(10, 11), true),
        (epoch(11, 10), true),
        (epoch(10, 10), false),
        (epoch(9, 10), false),
    ];
    for (own, is_stale) in rows {
        let mut all = Loop::new(3);
        all.start_with_region(1, ("", ""), own);
        all.settle();
        let said = all.record_messages(|_| false);
        let last = LogPosition::default();
        let question = MessageBody::RequestVote {
            last,
            transfer: false,
            commit: last,
        };
        let mut message = StoreMessage {
            epoch: epoch(10, 10),
            from: on(9, 9),
            ..Loop::message(2, 1, 6, question)
        };
        if let PeerMessage::Raft(inner) = &mut message.body {
            inner.from = PeerId::new(9);
        }
        all.deliver(1, Input::Message(message));
        let is_told = said
            .borrow()
            .iter()
            .any(|said| matches!(said.body, PeerMessage::Tombstone { .. }));
        assert_eq!(is_told, is_stale, "{own}");
    }
}

#[test]
pub(crate) fn check_region_epoch() {
    let mut all = Loop::new(1);
    all.start_with_region(1, ("", ""), epoch(2, 2));
    all.run_ms(500);
    let all_epochs = [
        epoch(2, 2),
        epoch(1, 2),
        epoch(3, 2),
        epoch(2, 1),
        epoch(2, 3),
    ];
    for named in all_epochs {
        for command in [get("k"), put("k", "v")] {
            let mut request = request(all.replies.len() as u64 + 100, command);
            request.epoch = named;
            let id = request.id;
            all.deliver(1, Input::Request(request));
            all.settle();
            let answer = &all.answers(id)[0].result;
            let is_refused = matches!(answer, Err(ReplyError::EpochNotMatch { .. }));
            assert_eq!(is_refused, named.version != 2, "{named}: {answer:?}");
        }
        let add = OperatorStep::AddPeer { peer: on(7, 4) };
        let hand_over = OperatorStep::TransferLeader { to: peer(1) };
        let step = |step| FromScheduler::Step {
            region: R1,
            epoch: named,
            step,
        };
        let split = FromScheduler::SplitIds {
            region: R1,
            epoch: named,
            key: b("m"),
            new_region: R2,
            new_peers: vec![PeerId::new(9)],
        };
        for order in [step(add), step(hand_over), split] {
            let mut store = all.node(1).store.clone().expect("it is up");
            let inputs = vec![Delivered {
                event: EventId::default(),
                input: Input::FromScheduler(order.clone()),
            }];
            let now = StoreTime::new(all.now);
            store.handle(&Envelope { now, inputs }, &mut Output::default());
            let is_refused = store.refused().contains_key(&Refused::StaleOrder);
            assert_eq!(is_refused, named != epoch(2, 2), "{order:?}");
        }
    }
}

#[test]
pub(crate) fn raftstore_err_to_pb_error() {
    let mut all = Loop::new(3);
    let leader = all.elect();
    let other = leader % 3 + 1;
    let mut errors = vec![all.ask(other, get("k")).result];
    for change in [
        (|request| request.region = RegionId::new(9)) as fn(&mut types::store::Request),
        |request| request.epoch.version = 7,
    ] {
        let mut request = request(100 + errors.len() as u64, get("k"));
        change(&mut request);
        let id = request.id;
        all.deliver(leader, Input::Request(request));
        errors.push(all.answers(id)[0].result.clone());
    }
    all.split("m", &[11, 12, 13]);
    errors.push(all.ask_in(R1, get("z")));
    // The leader is replaced while this command is in its log.
    let deposed = all.elect_in(R1);
    all.cut.insert(StoreId::new(deposed));
    let mut lost = request(200, put("a", "v"));
    lost.epoch = all.shape(deposed, R1).epoch;
    let id = lost.id;
    all.deliver(deposed, Input::Request(lost));
    all.run_ms(3_000);
    all.cut.clear();
    all.run_ms(1_000);
    errors.push(all.answers(id)[0].result.clone());

    let errors: Vec<ReplyError> = errors.into_iter().filter_map(Result::err).collect();
    let wanted = [
        ReplyError::NotLeader {
            region: R1,
            leader: Some(peer(leader)),
        },
        ReplyError::RegionNotFound {
            region: RegionId::new(9),
        },
        ReplyError::EpochNotMatch {
            current: vec![region(3)],
        },
        ReplyError::KeyNotInRegion { region: R1 },
    ];
    assert_eq!(errors[..4], wanted);
    assert!(matches!(errors[4], ReplyError::StaleCommand { .. }));
    for error in errors {
        let there = codec::encode(&error);
        assert_eq!(codec::decode::<ReplyError>(&there), Ok(error));
    }
    // A message for another store.
    let astray = Loop::message(1, 2, 9, MessageBody::TimeoutNow);
    all.deliver(3, Input::Message(astray));
    let refused = all.node(3).store.as_ref().expect("it is up").refused();
    assert_eq!(refused.get(&Refused::WrongStore), Some(&1));
}

#[test]
pub(crate) fn gc_raft_log() {
    let mut all = Loop::new(1);
    all.elect();
    for nth in 0..100 {
        all.ask(1, put(&format!("k{nth}"), "v"));
    }
    all.run_ms(500);
    // The log begins after entry 5, and each entry is a row.
    for (to, gone) in [(10, 10), (50, 40), (50, 0), (60, 10)] {
        let before = all.rows_of(1, Table::RaftLog);
        let keep = all.node(1).view().applied.get() - (5 + to);
        all.admin(R1, AdminCommand::CompactLog { keep });
        all.run_ms(500);
        let after = all.rows_of(1, Table::RaftLog);
        let removed = before.iter().filter(|row| !after.contains(row));
        assert_eq!(removed.count(), gone, "up to {to}");
        let first = LogIndex::new(5 + to + 1);
        assert_eq!(after[0], RowKey::RaftLog { region: R1, first });
    }
}

#[test]
pub(crate) fn split_check() {
    let options = StoreOptions {
        region_max_bytes: 100,
        region_split_bytes: 50,
        ..config(1, 1, 1).options
    };
    let mut all = Loop::with(1, 1, options);
    // Five pairs of 21 bytes: versions of three keys.
    for key in ["k1 2", "k1 1", "k2 2", "k2 1", "k3 3"] {
        all.write(R1, key, "seventeen  bytes!");
    }
    all.run_ms(500);
    let asked = all.to_scheduler.iter().find_map(|(_, word)| match word {
        ToScheduler::AskSplit { key, .. } => Some(key.clone()),
        _ => None,
    });
    assert_eq!(asked, Some(b("k2 1")));
}

/// The partitioned store.
const AWAY: u64 = 3;

/// Builds a cluster in which a reconnected store needs a snapshot of `keys` keys.
fn behind(keys: u64) -> Loop {
    let options = StoreOptions {
        log_gc_entries: 10,
        snapshot_chunk_bytes: 100,
        ..config(1, 1, 1).options
    };
    let mut all = Loop::with(3, 3, options);
    all.cut.insert(StoreId::new(AWAY));
    for nth in 0..30 {
        all.write(R1, &format!("k{nth:02}"), "a value of some bytes");
    }
    for nth in keys..30 {
        let deleted = all.ask_in(R1, Command::delete(b(&format!("k{nth:02}"))));
        assert_eq!(deleted, Ok(CommandResult::Delete));
    }
    all.run_ms(500);
    all.cut.clear();
    all
}

/// Returns the index, bytes and checksum of a chunk message.
fn chunk(message: &StoreMessage) -> Option<(u32, &Bytes, u32)> {
    match &message.body {
        PeerMessage::Transfer {
            message: TransferMessage::Chunk { nth, bytes, crc },
            ..
        } => Some((*nth, bytes, *crc)),
        _ => None,
    }
}

/// A message filter that drops all chunks except the first two.
fn is_early(message: &StoreMessage) -> bool {
    chunk(message).is_none_or(|(nth, ..)| nth < 2)
}

#[test]
pub(crate) fn snap_gen_meta() {
    let mut all = behind(30);
    let said = all.record_messages(is_early);
    all.run_ms(1_000);
    // The first row records the snapshot's chunk count and last entry.
    let SnapshotState::Receiving { last, got: 2, of } = all.node(AWAY).view().snapshot else {
        panic!("{:?}", all.node(AWAY).view().snapshot);
    };
    all.intercept = None;
    let later = all.record_messages(|_| true);
    all.run_ms(1_000);
    assert_eq!(all.node(AWAY).view().truncated, last);
    let said: Vec<StoreMessage> = [said.take(), later.take()].concat();
    let chunks: Vec<_> = said.iter().filter_map(chunk).collect();
    assert!(chunks.iter().map(|(nth, ..)| *nth).is_sorted());
    let nths: BTreeSet<u32> = chunks.iter().map(|(nth, ..)| *nth).collect();
    assert!(of > 5 && nths.into_iter().eq(0..of));
    for (nth, bytes, crc) in chunks {
        assert_eq!(crc, crc32fast::hash(bytes), "chunk {nth}");
    }
}

#[test]
pub(crate) fn snap_display_path() {
    let mut all = behind(30);
    all.record_messages(is_early);
    all.run_ms(1_000);
    let parts = all.rows_of(AWAY, Table::Snapshots);
    let names: BTreeSet<Bytes> = parts.iter().map(rows::tinykv_key).collect();
    assert_eq!((parts.len(), names.len()), (3, 3), "a head and two chunks");
    for key in parts {
        let value = all.node(AWAY).disk.rows()[&key].clone();
        assert!(!rows::fields(&Row { key, value }).is_empty());
    }
}

#[test]
pub(crate) fn snap_file() {
    for keys in [30, 0] {
        let mut all = behind(keys);
        let said = all.record_messages(|_| true);
        all.run_ms(3_000);
        let heads = said
            .borrow()
            .iter()
            .filter(|said| said.body.kind() == MessageKind::Snapshot)
            .count();
        assert!(heads > 0, "it came by snapshot");
        let leader = all.elect_in(R1);
        let data = all.node(leader).view().data;
        assert_eq!(data.len() as u64, keys);
        assert_eq!(all.node(AWAY).view().data, data);
        assert_eq!(all.rows_of(AWAY, Table::Snapshots), []);
        assert_eq!(all.rows_of(AWAY, Table::Data).len() as u64, keys);
        all.restart(AWAY);
        assert_eq!(all.node(AWAY).view().data, data);
        all.assert_consistent();
    }
}
