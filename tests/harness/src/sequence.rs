//! Sends random messages to a peer. The numbers come from a seeded generator in tests, and from the
//! fuzzer in `fuzz/`.

use bytes::Bytes;
use raft::{Config, Lease, Limits, RawNode, Ready, Restored};
use types::codec;
use types::id::PeerId;
use types::raft::{
    AppendResult, ConfChange, ConfState, Entry, EntryKind, HardState, LogIndex, LogPosition,
    Message, MessageBody, Preset, ReadId, SingleChange, Snapshot, Term, Transition,
};

/// A source of random numbers.
pub trait RandomSource {
    /// Returns a random number in `0..bound`.
    fn random_below(&mut self, bound: u64) -> u64;

    /// Returns `true` with probability `1 / cases`.
    fn one_in(&mut self, cases: u64) -> bool {
        self.random_below(cases) == 0
    }
}

/// Flow control limits that are low enough for a short random sequence to reach them.
pub const LIMITS: Limits = Limits {
    in_flight_appends: 3,
    in_flight_bytes: 120,
    append_entries: 4,
    append_bytes: 60,
    uncommitted_bytes: 400,
    committed_bytes: 80,
    waiting_reads: 5,
};

#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub struct Counts {
    /// The number of messages that the peer accepted.
    pub accepted: u64,
    /// The number of messages that the peer rejected with an error.
    pub rejected: u64,
    /// The number of events that ended with the peer in the leader role.
    pub as_leader: u64,
}

/// Sends random messages to a peer, with random timers, proposals and disk writes in between.
///
/// # Panics
///
/// Panics if a rejected message changes the peer's state or a limit is exceeded.
pub fn run_random_sequence(rng: &mut dyn RandomSource, messages: usize) -> Counts {
    let trace = rng.one_in(2);
    Driver::new(rng, trace).deliver_random_messages(rng, messages)
}

struct Driver {
    node: RawNode,
    /// The sequence number of each Ready that is not yet persisted.
    pending_writes: Vec<u64>,
    /// The index to report as applied once `pending_writes` complete.
    to_apply: LogIndex,
    clock_us: u64,
    counts: Counts,
}

impl Driver {
    fn new(rng: &mut dyn RandomSource, trace: bool) -> Self {
        let preset = Preset::PROTOCOLS[usize::try_from(rng.random_below(3)).expect("out of range")];
        let voters = (1..=1 + rng.random_below(5)).map(PeerId::new).collect();
        let lease = Lease { duration_us: 900, refusal_us: 1_000 };
        let config = Config {
            limits: LIMITS,
            lease: rng.one_in(3).then_some(lease),
            seed: rng.random_below(1_000),
            trace,
            ..Config::from_preset(preset, PeerId::new(1), voters)
        };
        let restored = Restored {
            hard_state: HardState { term: Term::new(3), vote: None, commit: LogIndex::new(2) },
            entries: (1..=4).map(|at| entry(at, 1 + at / 3, 5)).collect(),
            ..Restored::default()
        };
        Self {
            node: RawNode::new(config, restored).expect("failed to start"),
            pending_writes: Vec::new(),
            to_apply: LogIndex::ZERO,
            clock_us: 0,
            counts: Counts::default(),
        }
    }

    fn deliver_random_messages(mut self, rng: &mut dyn RandomSource, messages: usize) -> Counts {
        for _ in 0..messages {
            self.run_random_host_action(rng);
            let message = self.random_message(rng);
            let before = codec::hash_of(&self.node);
            if self.node.step(message).is_err() {
                self.counts.rejected += 1;
                let after = codec::hash_of(&self.node);
                assert_eq!(before, after, "a rejected message changed the state");
            } else {
                self.counts.accepted += 1;
            }
            self.assert_invariants();
        }
        self.counts
    }

    /// Makes one random call that the application would make, such as a tick or a proposal.
    fn run_random_host_action(&mut self, rng: &mut dyn RandomSource) {
        match rng.random_below(16) {
            0 => {
                self.clock_us += rng.random_below(500);
                self.node.set_clock(self.clock_us);
                self.node.advance_ticks(u32::try_from(rng.random_below(25)).expect("out of range"));
            }
            1 => self.node.campaign(),
            2 => {
                let size = usize::try_from(rng.random_below(100)).expect("out of range");
                let _ = self.node.propose(Bytes::from(vec![7; size]));
            }
            3 => {
                let _ = self.node.propose_conf_change(&random_conf_change(rng));
            }
            4 => {
                let _ = self.node.transfer_leader(PeerId::new(rng.random_below(7)));
            }
            5 => {
                let _ = self.node.read_index(ReadId(rng.random_below(9)));
            }
            6 => {
                let _ = self.node.compact(LogIndex::new(rng.random_below(12)));
            }
            7 => self.node.forget_leader(),
            8 => self.node.report_snapshot(PeerId::new(rng.random_below(7)), rng.one_in(2)),
            9..=11 => self.process_ready(),
            12..=13 => self.complete_pending_writes(),
            _ => {}
        }
        if self.node.role() == types::raft::Role::Leader {
            self.counts.as_leader += 1;
        }
    }

    fn process_ready(&mut self) {
        let Some(ready) = self.node.ready() else {
            return;
        };
        assert_ready_within_limits(&ready);
        self.pending_writes.push(ready.number);
        if let Some(snapshot) = &ready.snapshot {
            self.to_apply = snapshot.last.index;
        }
        for entry in &ready.committed {
            if let Some(change) = raft::decode_conf_change(entry) {
                let _ = self.node.apply_conf_change(&change);
            }
            self.to_apply = entry.index;
        }
        for to in ready.snapshots_wanted {
            let (last, conf_state) = (self.node.applied_index(), self.node.conf_state().clone());
            if let Some(term) = self.node.log().term(last) {
                let last = LogPosition { index: last, term };
                let snapshot = Snapshot { last, conf_state, ..Snapshot::default() };
                let _ = self.node.send_snapshot(to, snapshot);
            }
        }
    }

    fn complete_pending_writes(&mut self) {
        if let Some(last) = self.pending_writes.last().copied() {
            self.pending_writes.clear();
            self.node.persisted(last);
            self.node.applied(self.to_apply);
        }
    }

    fn assert_invariants(&self) {
        let (node, log) = (&self.node, self.node.log());
        assert!(node.applied_index() <= node.commit() && node.commit() <= log.last_index());
        assert!(node.applied_index() <= log.persisted() && log.persisted() <= log.last_index());
        assert!(node.waiting_read_count() <= LIMITS.waiting_reads);
        assert!(node.votes().len() <= node.voters().len());
        assert!(node.ticks_to_deadline() >= 1);
        for follower in node.progress() {
            assert!(follower.matched() < follower.next(), "{follower:?}");
            assert!(follower.in_flight() <= LIMITS.in_flight_appends, "{follower:?}");
            let max_bytes = LIMITS.in_flight_bytes + LIMITS.append_bytes.max(100);
            assert!(follower.in_flight_bytes() <= max_bytes, "{follower:?}");
        }
    }

    fn random_message(&self, rng: &mut dyn RandomSource) -> Message {
        let from = rng.random_below(7);
        let to = if rng.one_in(50) { 2 } else { 1 };
        Message {
            from: PeerId::new(from),
            to: PeerId::new(to),
            term: self.nearby_term(rng),
            body: self.random_body(rng),
        }
    }

    /// Returns a term that is usually near the peer's own, because most others are rejected
    /// immediately.
    fn nearby_term(&self, rng: &mut dyn RandomSource) -> Term {
        let own = self.node.term().get();
        match rng.random_below(40) {
            0 => Term::new(types::id::MAX_SAFE - rng.random_below(3)),
            1 => Term::new(raft::MAX_TERM_OR_INDEX + rng.random_below(2)),
            2 => Term::ZERO,
            3..=7 => Term::new(own.saturating_sub(rng.random_below(3))),
            8..=10 => Term::new(own.saturating_add(rng.random_below(3)).min(types::id::MAX_SAFE)),
            _ => Term::new(own),
        }
    }

    fn nearby_index(&self, rng: &mut dyn RandomSource) -> LogIndex {
        let last = self.node.log().last_index().get();
        LogIndex::new(match rng.random_below(60) {
            0 => types::id::MAX_SAFE - rng.random_below(3),
            1 => raft::MAX_TERM_OR_INDEX + rng.random_below(2),
            2 => rng.random_below(types::id::MAX_SAFE),
            3..=20 => last,
            21..=25 => last.saturating_add(1).min(types::id::MAX_SAFE),
            _ => last.saturating_sub(rng.random_below(6)),
        })
    }

    fn nearby_position(&self, rng: &mut dyn RandomSource) -> LogPosition {
        let index = self.nearby_index(rng);
        let term = match self.node.log().term(index) {
            Some(term) if !rng.one_in(6) => term,
            _ => self.nearby_term(rng),
        };
        LogPosition { index, term }
    }

    fn random_body(&self, rng: &mut dyn RandomSource) -> MessageBody {
        match rng.random_below(16) {
            0 => MessageBody::PreVote {
                last: self.nearby_position(rng),
                commit: self.nearby_position(rng),
            },
            1 => MessageBody::PreVoteResponse {
                granted: rng.one_in(2),
                commit: self.nearby_position(rng),
            },
            2 => MessageBody::RequestVote {
                last: self.nearby_position(rng),
                transfer: rng.one_in(3),
                commit: self.nearby_position(rng),
            },
            3 | 4 => MessageBody::RequestVoteResponse {
                granted: !rng.one_in(4),
                commit: self.nearby_position(rng),
            },
            5..=7 => self.random_append(rng),
            8 | 9 => MessageBody::AppendResponse { result: self.random_append_result(rng) },
            10 => MessageBody::Heartbeat {
                commit: self.nearby_index(rng),
                round: rng.random_below(9),
            },
            11 => MessageBody::HeartbeatResponse {
                commit: self.nearby_index(rng),
                last: self.nearby_index(rng),
                round: rng.random_below(9),
            },
            12 => MessageBody::Snapshot {
                snapshot: Box::new(Snapshot {
                    last: self.nearby_position(rng),
                    conf_state: random_conf_state(rng),
                    ..Snapshot::default()
                }),
            },
            13 => MessageBody::TimeoutNow,
            14 => MessageBody::TransferLeader { transferee: PeerId::new(rng.random_below(7)) },
            _ if rng.one_in(2) => MessageBody::ReadIndex { id: ReadId(rng.random_below(9)) },
            _ => MessageBody::ReadIndexResponse {
                id: ReadId(rng.random_below(9)),
                index: self.nearby_index(rng),
            },
        }
    }

    fn random_append(&self, rng: &mut dyn RandomSource) -> MessageBody {
        let prev = self.nearby_position(rng);
        let term = self.nearby_term(rng).get();
        let count = rng.random_below(4);
        let first = prev.index.get().saturating_add(1);
        let entries = (0..count)
            .map(|nth| first.saturating_add(nth).min(types::id::MAX_SAFE))
            .map(|at| entry(at, term.saturating_sub(rng.random_below(8) / 7), rng.random_below(30)))
            .collect();
        MessageBody::Append { prev, entries, commit: self.nearby_index(rng) }
    }

    fn random_append_result(&self, rng: &mut dyn RandomSource) -> AppendResult {
        match rng.random_below(5) {
            0 => AppendResult::Stale,
            1 => AppendResult::Rejected {
                refused: self.nearby_index(rng),
                hint: self.nearby_position(rng),
            },
            _ => AppendResult::Matched { index: self.nearby_index(rng) },
        }
    }
}

fn assert_ready_within_limits(ready: &Ready) {
    let size = |entries: &[Entry]| entries.iter().map(|entry| entry.data.len()).sum::<usize>();
    let committed = &ready.committed;
    assert!(committed.len() <= 1 || size(committed) <= LIMITS.committed_bytes);
    for message in ready.messages.iter().chain(&ready.messages_after_persist) {
        if let MessageBody::Append { entries, .. } = &message.body {
            assert!(entries.len() <= LIMITS.append_entries);
            assert!(entries.len() <= 1 || size(entries) <= LIMITS.append_bytes);
        }
    }
}

fn entry(at: u64, term: u64, size: u64) -> Entry {
    let size = usize::try_from(size).expect("out of range");
    Entry {
        term: Term::new(term),
        index: LogIndex::new(at),
        kind: EntryKind::Normal,
        data: Bytes::from(vec![1; size]),
    }
}

fn random_conf_change(rng: &mut dyn RandomSource) -> ConfChange {
    let changes = (0..rng.random_below(4)).map(|_| {
        let peer = PeerId::new(rng.random_below(7));
        match rng.random_below(3) {
            0 => SingleChange::AddVoter(peer),
            1 => SingleChange::AddLearner(peer),
            _ => SingleChange::Remove(peer),
        }
    });
    ConfChange {
        changes: changes.collect(),
        transition: match rng.random_below(3) {
            0 => Transition::Auto,
            1 => Transition::JointImplicit,
            _ => Transition::JointExplicit,
        },
        ..ConfChange::default()
    }
}

fn random_conf_state(rng: &mut dyn RandomSource) -> ConfState {
    if rng.one_in(2) {
        return ConfState::from_voters([1, 2, 3].map(PeerId::new).to_vec());
    }
    let mut peers = || (0..rng.random_below(4)).map(|_| PeerId::new(rng.random_below(7))).collect();
    ConfState {
        voters: peers(),
        learners: peers(),
        outgoing: peers(),
        learners_next: peers(),
        auto_leave: rng.one_in(2),
    }
}
