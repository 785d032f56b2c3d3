//! Peer state, role transitions, and the term check applied to every message.

use serde::Serialize;
use types::raft::{
    AppendRefusal, AppendResult, CommitEvidence, HardState, LogIndex, Message, MessageBody,
    MessageKind, RaftFact, Role, RoleReason, Snapshot, Term, TransferEnd, VoteVerdict,
};
use types::{id::PeerId, sorted::SortedMap};

use crate::Bug;
use crate::check::is_leader_message;
use crate::config::{Config, Restored, check_timing};
use crate::error::{ConfigError, StepError};
use crate::log::Log;
use crate::membership::{Membership, VoterSets};
use crate::progress::Progress;
use crate::read::Reads;
use crate::rules::{CORRECT, PersistCheck, Release, Rules, VoteLeaseCheck};
use crate::timer::{Timer, TimerMode};
use crate::transfer::Transfer;
use crate::writes::Writes;

/// One peer of a Raft group. Holds the state from figure 2 of the Raft paper, plus timers and
/// pending disk writes.
#[derive(Debug, Clone, Serialize)]
pub(crate) struct Peer {
    pub(crate) id: PeerId,
    pub(crate) config: Config,
    pub(crate) membership: Membership,
    /// The voter sets that contain this peer.
    pub(crate) voter_sets: VoterSets,
    pub(crate) hard_state: HardState,
    /// The last persisted term and vote.
    pub(crate) durable: HardState,
    pub(crate) role: Role,
    pub(crate) leader: Option<PeerId>,
    /// The votes that a candidate has received.
    pub(crate) votes: SortedMap<PeerId, bool>,
    /// The replication progress of each follower, sorted by ID. Empty unless this peer is the
    /// leader.
    pub(crate) followers: Vec<Progress>,
    /// Upper bound on the index of an unapplied membership change in the leader's log (etcd:
    /// `pendingConfIndex`).
    pub(crate) pending_change: LogIndex,
    pub(crate) transfer: Option<Transfer>,
    /// Whether `TimeoutNow` arrived before this peer had applied all committed membership changes.
    /// If so, the peer starts its election once they are applied.
    pub(crate) campaigns_once_applied: bool,
    pub(crate) reads: Reads,
    /// Total bytes of uncommitted proposals. May be an overestimate, and is recomputed when it
    /// reaches the limit.
    pub(crate) uncommitted_bytes: usize,
    pub(crate) log: Log,
    /// A received snapshot that has not yet been passed to the host for writing.
    pub(crate) snapshot: Option<Box<Snapshot>>,
    /// The number of ticks for which the leader's persisted index has lagged behind the commit
    /// index without advancing.
    pub(crate) disk_stalled_ticks: u32,
    /// Followers for which the host must generate a snapshot.
    pub(crate) snapshots_wanted: Vec<PeerId>,
    /// The index of the last entry passed to the host for applying (etcd: `applying`).
    pub(crate) applying: LogIndex,
    pub(crate) applied: LogIndex,
    pub(crate) timer: Timer,
    /// This peer's clock, in microseconds.
    pub(crate) clock_us: u64,
    /// The local time until which this peer withholds its vote, to protect the leader's lease.
    /// Unused if leases are disabled.
    pub(crate) no_vote_until_us: u64,
    pub(crate) writes: Writes,
    /// Outgoing messages that can be sent immediately.
    pub(crate) outbox: Vec<Message>,
    /// Outgoing messages that are held back until the next disk write is durable.
    pub(crate) after_persist: Vec<Message>,
    #[serde(skip)]
    pub(crate) facts: Vec<RaftFact>,
    #[serde(skip)]
    pub(crate) rules: &'static Rules,
    /// Whether this peer has used only the correct rules since it started. Removing an injected bug
    /// does not repair the state that the bug has damaged.
    #[serde(skip)]
    pub(crate) is_bug_free: bool,
    /// Scratch buffer for quorum calculations, reused to avoid allocations.
    #[serde(skip)]
    pub(crate) scratch: Vec<LogIndex>,
}

impl Peer {
    pub(crate) fn new(
        mut config: Config,
        restored: Restored,
        rules: &'static Rules,
    ) -> Result<Self, ConfigError> {
        let voters = std::mem::take(&mut config.voters);
        let conf_state = (rules.membership_at_startup)(restored.conf_state, voters);
        let membership = Membership::new(conf_state)?;
        let log =
            Log::new(restored.truncated, restored.truncated_hash, restored.entries, config.trace);
        let mut peer = Self {
            id: config.id,
            voter_sets: VoterSets::default(),
            membership,
            hard_state: restored.hard_state,
            durable: restored.hard_state,
            role: Role::Follower,
            leader: None,
            votes: SortedMap::new(),
            followers: Vec::new(),
            pending_change: LogIndex::ZERO,
            transfer: None,
            campaigns_once_applied: false,
            reads: Reads::default(),
            uncommitted_bytes: 0,
            log,
            snapshot: None,
            disk_stalled_ticks: 0,
            snapshots_wanted: Vec::new(),
            applying: restored.applied,
            applied: restored.applied,
            timer: Timer::new(config.seed, config.election_ticks, config.heartbeat_ticks),
            clock_us: config.clock_us,
            no_vote_until_us: 0,
            writes: Writes::default(),
            outbox: Vec::new(),
            after_persist: Vec::new(),
            facts: Vec::new(),
            rules,
            is_bug_free: std::ptr::eq(rules, &CORRECT),
            scratch: Vec::new(),
            config,
        };
        peer.voter_sets = peer.voter_sets_of(peer.id);
        peer.start_vote_refusal_period();
        peer.report_initial_state();
        Ok(peer)
    }

    fn report_initial_state(&mut self) {
        self.report_role(RoleReason::Started);
        self.report_membership();
        let last = self.log.last_index();
        self.report_fact(|_| RaftFact::Durable { to: last });
        if self.hard_state.commit > LogIndex::ZERO {
            self.report_commit(|_| CommitEvidence::Restart);
        }
    }

    /// Records the trace event that `fact` builds. If tracing is disabled, `fact` is not called.
    pub(crate) fn report_fact(&mut self, fact: impl FnOnce(&Self) -> RaftFact) {
        if self.config.trace {
            let fact = fact(self);
            self.facts.push(fact);
        }
    }

    pub(crate) fn report_role(&mut self, reason: RoleReason) {
        self.report_fact(|peer| RaftFact::RoleChanged {
            role: peer.role,
            leader: peer.leader,
            term: peer.hard_state.term,
            reason,
        });
    }

    pub(crate) fn report_commit(&mut self, evidence: impl FnOnce(&Self) -> CommitEvidence) {
        self.report_fact(|peer| RaftFact::Committed {
            to: peer.hard_state.commit,
            prefix_hash: peer.prefix_hash(peer.hard_state.commit),
            evidence: evidence(peer),
        });
    }

    pub(crate) fn report_membership(&mut self) {
        self.report_fact(|peer| RaftFact::ConfChanged {
            conf_state: peer.membership.state().clone(),
        });
    }

    /// Returns the hash of the log up to `index`, for use in trace events. Returns zero if `index`
    /// is outside the log.
    pub(crate) fn prefix_hash(&self, index: LogIndex) -> u64 {
        self.log.prefix_hash(index).unwrap_or_default()
    }

    pub(crate) fn term(&self) -> Term {
        self.hard_state.term
    }

    pub(crate) fn set_timing(&mut self, election: u32, heartbeat: u32) -> Result<(), ConfigError> {
        check_timing(election, heartbeat)?;
        let is_changed =
            election != self.config.election_ticks || heartbeat != self.config.heartbeat_ticks;
        if is_changed && self.config.lease.is_some() {
            return Err(ConfigError::LeaseHeld);
        }
        self.config.election_ticks = election;
        self.config.heartbeat_ticks = heartbeat;
        self.timer.set_timing(election, heartbeat);
        Ok(())
    }

    pub(crate) fn set_rules(&mut self, rules: &'static Rules) {
        self.is_bug_free &= std::ptr::eq(rules, &CORRECT);
        self.rules = rules;
    }

    pub(crate) fn is_leader(&self) -> bool {
        self.role == Role::Leader
    }

    /// Starts the period in which this peer refuses to vote, which protects the leader's lease.
    /// Also called at startup, because the peer may have acknowledged a leader just before it
    /// crashed.
    pub(crate) fn start_vote_refusal_period(&mut self) {
        if let Some(lease) = self.config.lease {
            self.no_vote_until_us = self.clock_us.saturating_add(lease.refusal_us);
        }
    }

    pub(crate) fn on_leader_contact(&mut self, leader: PeerId) {
        assert!(
            self.role == Role::Follower && self.leader == Some(leader),
            "{} handles a message from leader {leader} as {:?} with leader {:?}",
            self.id,
            self.role,
            self.leader
        );
        self.timer.reset();
        self.start_vote_refusal_period();
    }

    /// Returns which timers must run in this peer's current role.
    pub(crate) fn timer_mode(&self) -> TimerMode {
        if !self.is_leader() {
            TimerMode::Election
        } else if self.needs_quorum_check() || self.transfer.is_some() {
            TimerMode::HeartbeatAndQuorum
        } else {
            TimerMode::Heartbeat
        }
    }

    /// Advances the timers and handles any that expire.
    pub(crate) fn advance_ticks(&mut self, ticks: u32) {
        let fired = self.timer.advance(ticks, self.timer_mode());
        if !self.is_leader() {
            if fired.election {
                let ticks = self.timer.timeout();
                self.campaign(RoleReason::ElectionTimeout { ticks });
            }
            return;
        }
        if fired.election && self.needs_quorum_check() {
            self.check_quorum_or_step_down();
        }
        // A transfer blocks proposals, so it must end (thesis, section 3.10).
        if fired.election && !self.rules.injects(Bug::TransferNeverAborted) {
            self.end_transfer(TransferEnd::TimedOut);
        }
        if fired.heartbeat && self.is_leader() {
            self.maybe_leave_joint();
            self.send_heartbeats();
        }
        self.transfer_leader_if_disk_stalls(ticks);
    }

    /// Whether the leader must check that it still has a quorum. Leases require this: heartbeats
    /// keep followers from voting, so a leader without a quorum could block elections forever.
    fn needs_quorum_check(&self) -> bool {
        self.config.check_quorum || self.config.lease.is_some()
    }

    /// Queues a message with the current term. A message that promises something, such as a vote
    /// or an acknowledgment, is held back until the disk write that it depends on is durable. See
    /// [`decide_message_release`](crate::rules::decide_message_release).
    pub(crate) fn send(&mut self, to: PeerId, body: MessageBody) {
        self.send_with_term(self.hard_state.term, to, body);
    }

    /// Like `send`, but the message carries `term` instead of the current term. Pre-vote messages
    /// need this because they carry the term of the upcoming election.
    #[inline]
    pub(crate) fn send_with_term(&mut self, term: Term, to: PeerId, body: MessageBody) {
        let from = self.id;
        assert!(to != from && to != PeerId::ZERO, "{} cannot send to {to}", self.id);
        let accepts = matches!(
            body,
            MessageBody::RequestVoteResponse { granted: true, .. }
                | MessageBody::AppendResponse { result: AppendResult::Matched { .. } }
        );
        let check = PersistCheck {
            kind: body.kind(),
            accepts,
            current: self.hard_state,
            durable: self.durable,
        };
        let message = Message { from, to, term, body };
        match (self.rules.decide_message_release)(&check) {
            Release::Immediate => self.outbox.push(message),
            Release::AfterPersist => self.after_persist.push(message),
        }
    }

    /// Handles a message (paper, figure 2, "Rules for Servers"). Validation runs first, so an
    /// invalid message changes no state.
    pub(crate) fn step(&mut self, message: Message) -> Result<(), StepError> {
        self.validate_message(&message)?;
        if message.term < self.term() {
            if self.rules.injects(Bug::StaleVotesCounted) {
                self.count_stale_vote(&message);
            }
            self.respond_to_stale_message(&message);
            return Ok(());
        }
        self.validate_against_log(&message)?;
        if self.should_ignore_vote_request(&message) {
            // As in etcd, drop a vote request for a later term. Reject a vote request for the
            // current term explicitly, so that the candidate does not have to wait for its timeout.
            if message.term == self.term() {
                self.reject_vote(&message);
            }
            return Ok(());
        }
        self.maybe_become_follower(&message);
        self.dispatch_message(message)
    }

    fn dispatch_message(&mut self, message: Message) -> Result<(), StepError> {
        let Message { from, term, .. } = message;
        let kind = message.body.kind();
        let is_pre_vote = matches!(kind, MessageKind::PreVote | MessageKind::PreVoteResponse);
        assert!(
            term == self.term() || is_pre_vote,
            "{} handles {:?} of {} in {}",
            self.id,
            message.body.kind(),
            message.term,
            self.term()
        );
        match message.body {
            MessageBody::PreVote { last, commit } => {
                self.commit_by_vote(from, commit);
                self.handle_pre_vote(from, term, last);
            }
            MessageBody::PreVoteResponse { granted, commit } => {
                self.handle_pre_vote_response(from, term, granted);
                self.commit_by_vote_rejection(from, granted, commit);
            }
            MessageBody::RequestVote { last, commit, .. } => {
                self.commit_by_vote(from, commit);
                self.handle_vote_request(from, last);
            }
            MessageBody::RequestVoteResponse { granted, commit } => {
                self.handle_vote_response(from, granted);
                self.commit_by_vote_rejection(from, granted, commit);
            }
            MessageBody::Append { prev, entries, commit } => {
                self.handle_append(from, prev, entries, commit)?;
            }
            MessageBody::AppendResponse { result } => self.handle_append_response(from, result),
            MessageBody::Heartbeat { commit, round } => {
                self.handle_heartbeat(from, commit, round);
            }
            MessageBody::HeartbeatResponse { commit, round, .. } => {
                self.handle_heartbeat_response(from, commit, round);
            }
            MessageBody::Snapshot { snapshot } => self.handle_snapshot(from, snapshot),
            MessageBody::TimeoutNow => self.handle_timeout_now(),
            MessageBody::TransferLeader { transferee } if self.is_leader() => {
                // As in TinyKV, ignore an invalid transfer request.
                let _ = self.transfer_leader(transferee);
            }
            MessageBody::ReadIndex { id } if self.is_leader() => {
                // Drop the read request if too many reads are pending. The follower will retry.
                let _ = self.start_leader_read(from, id);
            }
            MessageBody::ReadIndexResponse { id, index } => self.reads.push_confirmed(id, index),
            MessageBody::TransferLeader { .. } | MessageBody::ReadIndex { .. } => {}
        }
        Ok(())
    }

    /// Whether to ignore a vote request because the current leader is alive.
    fn should_ignore_vote_request(&mut self, message: &Message) -> bool {
        let (last, transfer, pre_vote) = match message.body {
            MessageBody::RequestVote { last, transfer, .. } => (last, transfer, false),
            MessageBody::PreVote { last, .. } => (last, false, true),
            _ => return false,
        };
        let can_vote = self.hard_state.vote.is_none() && self.leader.is_none();
        if message.term == self.term() && !can_vote {
            // The peer has already voted or knows the leader in this term, so the normal voting
            // rules apply.
            return false;
        }
        let in_lease = (self.rules.in_lease)(&self.build_vote_lease_check(transfer));
        if in_lease {
            let leader = self.leader;
            let verdict = VoteVerdict::LeaderActive { leader };
            self.report_vote(message.from, message.term, last, verdict, pre_vote);
        }
        in_lease
    }

    /// Collects the conditions that can make this peer ignore a vote request.
    pub(crate) fn build_vote_lease_check(&self, transfer: bool) -> VoteLeaseCheck {
        VoteLeaseCheck {
            transfer,
            check_quorum: self.config.check_quorum,
            knows_leader: self.leader.is_some(),
            has_recent_leader_contact: self.timer.has_recent_leader_contact(),
            is_lease_granted: self.config.lease.is_some() && self.clock_us < self.no_vote_until_us,
        }
    }

    /// Becomes a follower on a message with a higher term, or on a message from the leader of the
    /// current term (paper, sections 5.1 and 5.2).
    fn maybe_become_follower(&mut self, message: &Message) {
        // Pre-vote requests and granted pre-votes carry a term that has not started yet.
        if let MessageBody::PreVote { .. } | MessageBody::PreVoteResponse { granted: true, .. } =
            message.body
        {
            return;
        }
        let leader = is_leader_message(message.body.kind()).then_some(message.from);
        let is_following = self.role == Role::Follower && self.leader == leader;
        if message.term > self.term() {
            self.become_follower(message.term, leader, RoleReason::HigherTerm);
        } else if leader.is_some() && !is_following {
            self.become_follower(message.term, leader, RoleReason::LeaderContact);
        }
    }

    fn reject_vote(&mut self, message: &Message) {
        let commit = self.commit_position();
        let response = if message.body.kind() == MessageKind::PreVote {
            MessageBody::PreVoteResponse { granted: false, commit }
        } else {
            MessageBody::RequestVoteResponse { granted: false, commit }
        };
        self.send(message.from, response);
    }

    fn respond_to_stale_message(&mut self, message: &Message) {
        if !(self.rules.should_respond_to_stale_message)(message.body.kind()) {
            return;
        }
        let Message { from, term, .. } = *message;
        let own = self.term();
        let response = match message.body {
            MessageBody::RequestVote { last, .. } => {
                self.report_vote(from, term, last, VoteVerdict::StaleTerm { own }, false);
                return self.reject_vote(message);
            }
            MessageBody::PreVote { .. } => return self.reject_vote(message),
            MessageBody::Snapshot { .. } => {
                MessageBody::AppendResponse { result: AppendResult::Stale }
            }
            MessageBody::Append { .. } => {
                self.report_fact(|_| RaftFact::AppendRefused {
                    leader: from,
                    reason: AppendRefusal::StaleTerm { term, own },
                });
                MessageBody::AppendResponse { result: AppendResult::Stale }
            }
            // If the sender is re-elected, its heartbeat rounds restart at 1. Respond with round 0,
            // so that a delayed response cannot confirm one of the new rounds.
            MessageBody::Heartbeat { .. } => self.heartbeat_response(0),
            MessageBody::PreVoteResponse { .. }
            | MessageBody::RequestVoteResponse { .. }
            | MessageBody::AppendResponse { .. }
            | MessageBody::HeartbeatResponse { .. }
            | MessageBody::TimeoutNow
            | MessageBody::TransferLeader { .. }
            | MessageBody::ReadIndex { .. }
            | MessageBody::ReadIndexResponse { .. } => return,
        };
        self.send(from, response);
    }

    /// Enters `term`, which must not be lower than the current term. On a term change, messages
    /// waiting for a disk write are dropped, because the old term's state will never be persisted.
    pub(crate) fn enter_term(&mut self, term: Term) {
        let from = self.hard_state.term;
        assert!(term >= from, "{} cannot go back from {from} to {term}", self.id);
        self.hard_state.vote = (self.rules.vote_after_entering_term)(self.hard_state, term);
        if term > from {
            self.hard_state.term = term;
            self.campaigns_once_applied = false;
            self.after_persist.clear();
            self.report_fact(|_| RaftFact::TermChanged { from, to: term });
        }
    }

    pub(crate) fn become_follower(
        &mut self,
        term: Term,
        leader: Option<PeerId>,
        reason: RoleReason,
    ) {
        assert_ne!(leader, Some(self.id), "a peer cannot follow itself in {term}");
        let leads_term = self.is_leader() && term == self.term();
        assert!(
            !leads_term || leader.is_none(),
            "{} leads {term} and cannot follow {leader:?}",
            self.id
        );
        let old_role = self.role;
        let old_leader = self.leader;
        let is_new_term = term > self.term();
        self.end_transfer(TransferEnd::Deposed);
        self.enter_term(term);
        if self.rules.injects(Bug::AppendAfterStepDown) && self.is_leader() && is_new_term {
            self.send_after_stepping_down();
        }
        self.role = Role::Follower;
        self.leader = leader;
        // Votes count only in the election for which they were cast.
        let keeps_stale_votes = self.rules.injects(Bug::StaleVotesCounted) && is_new_term;
        if !keeps_stale_votes {
            self.votes.clear();
        }
        self.followers.clear();
        self.snapshots_wanted.clear();
        self.reads.reset();
        if old_role != Role::Follower {
            self.timer.reset_randomized();
        }
        if old_role != Role::Follower || old_leader != leader {
            self.report_role(reason);
        }
    }

    /// Records that Ready `number` and all earlier ones are persisted.
    pub(crate) fn on_persisted(&mut self, number: u64) {
        let mut to = LogIndex::ZERO;
        while let Some(write) = self.writes.pop_completed(number) {
            assert!(
                write.hard_state.term <= self.hard_state.term,
                "{}: {:?} is on disk, but the current term is {}",
                self.id,
                write.hard_state,
                self.hard_state.term
            );
            self.durable = write.hard_state;
            to = to.max((self.rules.durable_index)(write.written, write.intact));
        }
        let advanced = self.log.mark_persisted(to);
        if advanced {
            self.disk_stalled_ticks = 0;
            let to = self.log.persisted();
            self.report_fact(|_| RaftFact::Durable { to });
        }
        match self.role {
            Role::Leader if !advanced => {}
            Role::Leader => self.advance_commit(),
            Role::Candidate => self.count_own_vote(),
            Role::Follower | Role::PreCandidate => {}
        }
    }
}
