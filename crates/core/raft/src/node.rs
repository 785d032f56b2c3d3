//! The interface of a peer: the calls that its host makes, and the [`Ready`] that it gets back.

use bytes::Bytes;
use serde::Serialize;
use types::id::PeerId;
use types::raft::{
    ConfChange, ConfState, Entries, HardState, LogIndex, LogPosition, Message, RaftFact, ReadId,
    Role, RoleReason, Snapshot, Term,
};

use crate::config::{Config, Restored};
use crate::error::{
    CompactError, ConfChangeError, ConfigError, ProposeError, ReadError, SnapshotError, StepError,
    TransferError,
};
use crate::instrumentation::{Instrumentation, Instrumented, Uninstrumented};
use crate::log::Log;
use crate::peer::Peer;
use crate::progress::Progress;
use crate::quorum::EntryQuorum;
use crate::read::ReadState;
use crate::rules::Rules;
use crate::timer::Timer;

/// Work for the host. In this order, the host:
///
/// - sends `messages`;
/// - writes `snapshot`, `hard_state` and `entries` in one transaction, after those of all earlier
///   Readys;
/// - sends `messages_after_persist` and calls [`RawNode::persisted`], once the write is on disk.
///
/// It can apply `committed` at any time after it got the Ready, and then calls
/// [`RawNode::applied`].
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct Ready {
    /// Readys are numbered 1, 2, 3….
    pub number: u64,
    /// Term, vote and commit index, if any of them changed.
    pub hard_state: Option<HardState>,
    /// Entries to write. They replace all entries on disk from the first one's index on.
    pub entries: Entries,
    /// These can be sent at once: a crash cannot make them false.
    pub messages: Vec<Message>,
    /// These wait until this Ready and all earlier ones are on disk.
    ///
    /// A host may write several Readys at once. Then it must drop messages whose term is lower than
    /// that of the hard state written last: the disk never held the vote or the entries that they
    /// promise.
    pub messages_after_persist: Vec<Message>,
    /// A snapshot from the leader. It replaces the whole log and the state machine. Entries that
    /// were handed out earlier need not be applied any more. Write it before `entries`. Call
    /// [`RawNode::applied`] when the state machine has the snapshot's state.
    pub snapshot: Option<Box<Snapshot>>,
    /// Followers that need a snapshot. The host makes it and passes it to
    /// [`RawNode::send_snapshot`].
    pub snapshots_wanted: Vec<PeerId>,
    /// Reads that the host can serve as soon as their index is applied.
    pub reads: Vec<ReadState>,
    /// Committed entries to apply, in order. Each entry is handed out once, and is on this peer's
    /// disk. There are at most [`crate::Limits::committed_bytes`] at a time.
    pub committed: Entries,
    /// What changed since the last Ready, and why. Empty unless [`Instrumentation::traces`].
    pub facts: Vec<RaftFact>,
    must_persist: bool,
}

impl Ready {
    /// Whether this Ready needs a write of its own. If only the commit index changed, the host can
    /// write it together with a later Ready. If a crash loses it, the peer learns it again from its
    /// leader (etcd: `MustSync`).
    #[must_use]
    pub fn must_persist(&self) -> bool {
        self.must_persist
    }
}

/// One peer of a Raft group.
///
/// Its serialized bytes (postcard) are its whole state, except for facts and the
/// [`Instrumentation`]. So two peers with equal bytes behave the same from then on.
#[derive(Debug, Clone, Serialize)]
#[serde(bound = "")]
pub struct RawNode<O: Instrumentation = Uninstrumented> {
    peer: Peer<O>,
    /// The hard state in the last Ready.
    last_hard_state: HardState,
    /// The number of the last Ready.
    number: u64,
}

impl RawNode {
    /// A peer that uses the correct rules and reports no facts.
    ///
    /// # Errors
    ///
    /// As [`RawNode::with_instrumentation`].
    pub fn new(config: Config, restored: Restored) -> Result<Self, ConfigError> {
        Self::with_instrumentation(config, restored, Uninstrumented)
    }
}

impl RawNode<Instrumented> {
    /// Replaces the rules for all later decisions. Earlier decisions stay.
    pub fn set_rules(&mut self, rules: &'static Rules) {
        self.peer.instrumentation.rules = rules;
    }
}

impl<O: Instrumentation> RawNode<O> {
    /// Starts a peer as a follower that knows no leader. Its first Ready has the committed entries
    /// that the state machine lacks.
    ///
    /// # Errors
    ///
    /// [`ConfigError`] if `config` or `restored` is invalid.
    pub fn with_instrumentation(
        config: Config,
        restored: Restored,
        instrumentation: O,
    ) -> Result<Self, ConfigError> {
        config.validate()?;
        restored.validate()?;
        let last_hard_state = restored.hard_state;
        Ok(Self {
            peer: Peer::new(config, restored, instrumentation)?,
            last_hard_state,
            number: 0,
        })
    }

    /// Tells the peer that `ticks` have passed. A timer that expires fires once and starts
    /// again at zero, even if it should have fired several times. So a peer that was paused does
    /// not catch up on missed heartbeats.
    pub fn advance_ticks(&mut self, ticks: u32) {
        self.peer.advance(ticks);
    }

    /// Changes the timeouts of a running peer. If the shortest election timeout changes, a new
    /// timeout is drawn. The ticks that have already passed still count.
    ///
    /// # Errors
    ///
    /// [`ConfigError::Ticks`] if the values do not fit together, [`ConfigError::LeaseHeld`] if
    /// leases are on.
    pub fn set_timing(
        &mut self,
        election_ticks: u32,
        heartbeat_ticks: u32,
    ) -> Result<(), ConfigError> {
        self.peer.set_timing(election_ticks, heartbeat_ticks)
    }

    /// Tells the peer its own clock, in microseconds. An earlier time than before is ignored. Only
    /// leases use it.
    pub fn set_clock(&mut self, now_us: u64) {
        self.peer.clock_us = self.peer.clock_us.max(now_us);
    }

    /// The ticks until the next timer fires; at least 1. Any call to this peer can change the
    /// answer.
    #[must_use]
    pub fn ticks_to_deadline(&self) -> u32 {
        self.peer.timer.to_deadline(self.peer.timer_mode())
    }

    /// Handles a message. Late and duplicate messages are no errors.
    ///
    /// # Errors
    ///
    /// [`StepError`] if no correct peer sends this message. Nothing has changed then.
    pub fn step(&mut self, message: Message) -> Result<(), StepError> {
        self.peer.step(message)
    }

    /// Whether this message is a snapshot that would replace the log and the state machine. If so,
    /// a host that transfers the data separately fetches it before it calls [`RawNode::step`]. A
    /// snapshot without anything new needs no data.
    ///
    /// # Errors
    ///
    /// As [`RawNode::step`].
    pub fn would_restore(&self, message: &Message) -> Result<bool, StepError> {
        self.peer.would_restore(message)
    }

    /// Appends a command to the leader's log. The command is committed if a committed entry has the
    /// returned position. It is lost if a committed entry has the same index but another term.
    ///
    /// # Errors
    ///
    /// [`ProposeError`] if this peer accepts no proposals now. Nothing has changed then.
    pub fn propose(&mut self, data: Bytes) -> Result<LogPosition, ProposeError> {
        self.peer.propose(data)
    }

    /// Appends an empty entry, if the leader has no entry of its own term yet. Entries of earlier
    /// terms can commit only with it (paper, section 5.4.2). With [`Config::no_op_on_election`],
    /// every new leader does this itself.
    ///
    /// # Errors
    ///
    /// As [`RawNode::propose`].
    pub fn propose_no_op(&mut self) -> Result<(), ProposeError> {
        self.peer.propose_no_op()
    }

    /// Appends a membership change to the leader's log. It takes effect on each peer when that
    /// peer's host applies the entry with [`RawNode::apply_conf_change`].
    ///
    /// # Errors
    ///
    /// As [`RawNode::propose`]. Also if an earlier change is not applied yet, or if this one does
    /// not fit the current membership.
    pub fn propose_conf_change(
        &mut self,
        change: &ConfChange,
    ) -> Result<LogPosition, ProposeError> {
        self.peer.propose_conf_change(change)
    }

    /// Applies a membership change that was committed ([`crate::conf_change_of`] decodes it). Call
    /// it before [`RawNode::applied`] for that entry. If the host rejects the change, it skips this
    /// call.
    ///
    /// # Errors
    ///
    /// [`ConfChangeError`] if the change does not fit the current membership. It then has no effect
    /// on any peer, because all of them apply the same log. Also if a snapshot that already
    /// contains the change has arrived meanwhile.
    pub fn apply_conf_change(&mut self, change: &ConfChange) -> Result<ConfState, ConfChangeError> {
        self.peer.apply_conf_change(change)
    }

    /// Transfers leadership to `to`. A follower forwards the request to its leader. If `to` is the
    /// leader itself, a running transfer is cancelled. A transfer that takes longer than an
    /// election timeout ends.
    ///
    /// # Errors
    ///
    /// [`TransferError`]
    pub fn transfer_leader(&mut self, to: PeerId) -> Result<(), TransferError> {
        self.peer.transfer_to(to)
    }

    /// Asks for a read index: a linearizable read may be served as soon as this index is applied.
    /// The answer comes in [`Ready::reads`]. A follower asks its leader. There is no answer if
    /// messages are lost or the leader changes; then ask again.
    ///
    /// # Errors
    ///
    /// [`ReadError`]
    pub fn read_index(&mut self, id: ReadId) -> Result<(), ReadError> {
        self.peer.read_index(id)
    }

    /// Sends a snapshot that [`Ready::snapshots_wanted`] asked for.
    ///
    /// # Errors
    ///
    /// [`SnapshotError`]
    pub fn send_snapshot(&mut self, to: PeerId, snapshot: Snapshot) -> Result<(), SnapshotError> {
        self.peer.send_snapshot(to, snapshot)
    }

    /// Sends a snapshot to a follower that does not need one. Does nothing if this peer does not
    /// lead, or if the follower already waits for a snapshot.
    ///
    /// A follower ignores a snapshot of entries that it has. So the leader appends an empty entry
    /// that it does not send to this follower. Once the others have committed and applied it,
    /// [`Ready::snapshots_wanted`] asks for a snapshot that includes it. If they cannot commit it
    /// within 30 heartbeats, the follower gets entries again.
    pub fn want_snapshot(&mut self, to: PeerId) {
        self.peer.force_snapshot(to);
    }

    /// Reports that a snapshot for `to` has arrived, was lost, or cannot be made now. The leader
    /// continues with appends after the follower's next heartbeat response, and asks for another
    /// snapshot if one is still needed. If the network can lose snapshots, the host must call this,
    /// because the leader cannot notice it.
    pub fn report_snapshot(&mut self, to: PeerId, arrived: bool) {
        self.peer.report_snapshot(to, arrived);
    }

    /// Deletes log entries up to `to`. They must be applied, so that a snapshot can replace them.
    ///
    /// # Errors
    ///
    /// [`CompactError`] if `to` is not applied.
    pub fn compact(&mut self, to: LogIndex) -> Result<(), CompactError> {
        self.peer.compact(to)
    }

    /// Forgets the leader, so that this peer may vote for another candidate at once.
    pub fn forget_leader(&mut self) {
        self.peer.forget_leader();
    }

    /// Starts an election now, as if the election timer had expired. Ignored if this peer leads or
    /// is no voter.
    pub fn campaign(&mut self) {
        self.peer.campaign(RoleReason::Asked);
    }

    /// Returns the facts since the last Ready, for a host that wants to add its own facts in the
    /// right order.
    pub fn take_facts(&mut self) -> Vec<RaftFact> {
        std::mem::take(&mut self.peer.facts)
    }

    /// Whether [`RawNode::ready`] would return something.
    #[must_use]
    pub fn has_ready(&self) -> bool {
        let peer = &self.peer;
        peer.log.has_unwritten()
            || peer.hard_state != self.last_hard_state
            || !peer.outbox.is_empty()
            || !peer.after_persist.is_empty()
            || !peer.facts.is_empty()
            || peer.snapshot.is_some()
            || !peer.snapshots_wanted.is_empty()
            || peer.reads.has_answers()
            || peer.reads.needs_round()
            || self.may_apply() > peer.applying
            || peer
                .followers
                .iter()
                .any(|follower| follower.is_due(&peer.config.limits))
    }

    /// Returns all pending work. The host may take the next Ready before it has written this one.
    pub fn ready(&mut self) -> Option<Ready> {
        let mut ready = Ready::default();
        self.ready_into(&mut ready).then_some(ready)
    }

    /// Like [`RawNode::ready`], but reuses the memory of an old Ready. Returns `false` if there is
    /// nothing to do; then `ready` is unchanged.
    pub fn ready_into(&mut self, ready: &mut Ready) -> bool {
        if !self.has_ready() {
            return false;
        }
        let peer = &mut self.peer;
        if peer.reads.needs_round() {
            peer.send_round();
        }
        peer.send_appends();
        self.number += 1;
        ready.number = self.number;
        ready.snapshot = peer.snapshot.take();
        ready.entries = peer.log.take_unwritten();
        let current = peer.hard_state;
        ready.must_persist = ready.snapshot.is_some()
            || !ready.entries.is_empty()
            || current.term != self.last_hard_state.term
            || current.vote != self.last_hard_state.vote;
        move_all(&mut peer.outbox, &mut ready.messages);
        ready.messages_after_persist.clear();
        if ready.must_persist {
            let last = peer.log.last_index();
            peer.writes.start(self.number, current, last);
        } else if peer.writes.is_empty() {
            ready.messages.append(&mut peer.after_persist);
        }
        move_all(&mut peer.after_persist, &mut ready.messages_after_persist);
        ready.hard_state = (current != self.last_hard_state).then_some(current);
        self.last_hard_state = current;
        move_all(&mut peer.snapshots_wanted, &mut ready.snapshots_wanted);
        peer.reads.take_answers(&mut ready.reads);
        move_all(&mut peer.facts, &mut ready.facts);
        ready.committed = self.take_committed();
        true
    }

    fn may_apply(&self) -> LogIndex {
        let log = &self.peer.log;
        rule!(
            self.peer.instrumentation,
            may_apply(self.peer.hard_state.commit, log.persisted())
        )
        .min(log.last_index())
    }

    fn take_committed(&mut self) -> Entries {
        let (from, to) = (self.peer.applying.next(), self.may_apply());
        if to < from {
            return Entries::default();
        }
        let limit = self.peer.config.limits.committed_bytes;
        let (committed, _) = self.peer.log.within_limits(from, to, usize::MAX, limit);
        if let Some(last) = committed.last() {
            let commit = self.peer.hard_state.commit;
            self.peer.applying = rule!(self.peer.instrumentation, handed_over(last.index, commit));
        }
        committed
    }

    /// Tells the peer that Ready `number` and all earlier ones are on disk.
    ///
    /// # Panics
    ///
    /// If there was no such Ready yet.
    pub fn persisted(&mut self, number: u64) {
        assert!(
            number <= self.number,
            "Ready {number} cannot be durable, the last one handed out is {}",
            self.number
        );
        self.peer.persisted(number);
    }

    /// Tells the peer that all entries up to `to` are applied.
    ///
    /// # Panics
    ///
    /// If `to` was not handed out yet.
    pub fn applied(&mut self, to: LogIndex) {
        assert!(
            to <= self.peer.applying,
            "{to} cannot be applied, the last entry handed out is {}",
            self.peer.applying
        );
        self.peer.applied = self.peer.applied.max(to);
        self.peer.leave_joint_when_due();
        self.peer.campaign_when_applied();
    }

    #[must_use]
    pub fn id(&self) -> PeerId {
        self.peer.id
    }

    #[must_use]
    pub fn conf_state(&self) -> &ConfState {
        self.peer.membership.state()
    }

    /// The voters, sorted. In a joint configuration, those of both voter sets.
    #[must_use]
    pub fn voters(&self) -> Vec<PeerId> {
        self.peer.membership.voters()
    }

    /// The peer that shall become leader, during a leadership transfer.
    #[must_use]
    pub fn transferee(&self) -> Option<PeerId> {
        self.peer.transfer.map(|transfer| transfer.to)
    }

    /// When this leader's lease ends, in microseconds of its own clock. `None` without a lease.
    #[must_use]
    pub fn lease_until_us(&self) -> Option<u64> {
        self.peer.lease_until_us()
    }

    /// How many reads wait until a quorum confirms this leader.
    #[must_use]
    pub fn waiting_reads(&self) -> usize {
        self.peer.reads.count()
    }

    /// Which voters have the entry at `index`, as far as this leader knows. This explains why it is
    /// committed or not.
    #[must_use]
    pub fn entry_quorum(&self, index: LogIndex) -> EntryQuorum {
        let own = self.peer.log.persisted();
        let matched = self.peer.by_voter(own, Progress::matched);
        let of = |peer| matched.iter().find(|(id, _)| *id == peer);
        EntryQuorum::new(self.conf_state(), index, |peer| {
            of(peer).map_or(LogIndex::ZERO, |(_, matched)| *matched)
        })
    }

    #[must_use]
    pub fn role(&self) -> Role {
        self.peer.role
    }

    /// The leader of the current term, if known. A leader returns itself.
    #[must_use]
    pub fn leader(&self) -> Option<PeerId> {
        self.peer.leader
    }

    /// Term, vote and commit index in memory. The disk may hold older ones.
    #[must_use]
    pub fn hard_state(&self) -> HardState {
        self.peer.hard_state
    }

    #[must_use]
    pub fn term(&self) -> Term {
        self.peer.hard_state.term
    }

    #[must_use]
    pub fn commit(&self) -> LogIndex {
        self.peer.hard_state.commit
    }

    #[must_use]
    pub fn applied_index(&self) -> LogIndex {
        self.peer.applied
    }

    #[must_use]
    pub fn log(&self) -> &Log<O> {
        &self.peer.log
    }

    /// Merges parts of the log, so that a copy of this peer needs less memory. The behaviour stays
    /// the same.
    pub fn shrink_copies(&mut self) {
        self.peer.log.merge_batches();
    }

    /// What a leader knows about each follower, sorted by id. Empty if this peer does not lead. The
    /// leader's own match index is [`Log::persisted`].
    pub fn progress(&self) -> impl ExactSizeIterator<Item = &Progress> {
        self.peer.followers.iter()
    }

    /// The votes that a candidate has received, sorted by voter.
    pub fn votes(&self) -> impl ExactSizeIterator<Item = (PeerId, bool)> {
        self.peer.votes.iter().map(|(&voter, &vote)| (voter, vote))
    }

    #[must_use]
    pub fn timer(&self) -> &Timer {
        &self.peer.timer
    }
}

/// Moves all of `from` into `to`. `from` gets the emptied memory of `to`, so that no new memory is
/// needed.
pub(crate) fn move_all<T>(from: &mut Vec<T>, to: &mut Vec<T>) {
    to.clear();
    // An empty `from` keeps its own memory.
    if !from.is_empty() {
        std::mem::swap(from, to);
    }
}
