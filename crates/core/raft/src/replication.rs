//! Log replication and commitment (paper, sections 5.3 and 5.4.2).

use bytes::Bytes;
use types::{
    id::PeerId,
    raft::{
        AppendRefusal, AppendResult, CommitEvidence, Entries, EntryBrief, EntryKind, JointCount,
        LogIndex, LogPosition, MessageBody, RaftFact,
    },
};

use crate::{
    Bug, StepError,
    error::ProposeError,
    membership::VoterSets,
    peer::Peer,
    progress::{ExpectedIndexes, Progress, ProgressState},
    rules::{
        CommitCheck, CommitVerdict, PrevCheck, PrevVerdict, Rejection, RepairCheck, Splice,
        SpliceCheck,
    },
};

// Replication on the leader.

/// Maximum bytes of entries in a probe. The follower may reject it, and on a slow link a large
/// probe would delay other messages.
const MAX_PROBE_BYTES: usize = 4 << 10;
/// Maximum bytes of entries in a retransmitted probe. The limit is small because, on a slow link,
/// the first probe may still be in flight when a heartbeat response triggers the retransmission.
const MAX_RETRANSMITTED_PROBE_BYTES: usize = 256;

impl Peer {
    /// Appends a command, unless the limit for uncommitted bytes is reached.
    pub(crate) fn propose(&mut self, data: Bytes) -> Result<LogPosition, ProposeError> {
        self.check_accepts_proposals()?;
        let limit = self.config.limits.uncommitted_bytes;
        let mut bytes = self.uncommitted_bytes.saturating_add(data.len());
        if bytes > limit {
            let waiting = self.count_uncommitted_bytes();
            bytes = waiting.saturating_add(data.len());
            if bytes > limit && waiting > 0 {
                self.uncommitted_bytes = waiting;
                return Err(ProposeError::TooMuchUncommitted { bytes, limit });
            }
        }
        self.uncommitted_bytes = bytes;
        Ok(self.append_as_leader(EntryKind::Normal, data))
    }

    /// Appends an entry in the current term and schedules its replication.
    pub(crate) fn append_as_leader(&mut self, kind: EntryKind, data: Bytes) -> LogPosition {
        self.assert_leader("append an entry");
        let position = self.log.push_leader_entry(self.hard_state.term, kind, data);
        self.report_fact(|peer| RaftFact::Appended {
            entries: [EntryBrief { index: position.index, term: position.term, kind }].into(),
            prefix_hash: peer.log.last_prefix_hash(),
        });
        self.request_appends();
        position
    }

    /// Sends all requested appends that flow control allows.
    pub(crate) fn send_appends(&mut self) {
        self.log.seal_tail();
        for at in 0..self.followers.len() {
            while self.followers[at].is_append_due(&self.config.limits) {
                let only_empty = self.followers[at].must_send_empty(&self.config.limits);
                self.send_append(at, !only_empty);
            }
        }
    }

    /// Sends an append to `self.followers[at]`, or requests a snapshot if the preceding entry has
    /// been compacted.
    pub(crate) fn send_append(&mut self, at: usize, with_entries: bool) {
        self.assert_leader("send an append");
        let follower = &self.followers[at];
        self.assert_progress_within_log(follower);
        assert!(
            !with_entries || follower.may_send(&self.config.limits),
            "flow control forbids sending entries to {follower:?}"
        );
        let to = follower.id();
        let next = follower.next();
        let last = follower.limit_last_index(self.log.last_index());
        let Some(term) = self.log.term(next.prev()) else {
            self.request_snapshot(at);
            return;
        };
        let (entries, bytes) = if !with_entries {
            (Entries::default(), 0)
        } else if follower.is_probing() {
            self.entries_for_probe(next, last, follower.is_probe_retransmitted())
        } else {
            self.entries_to_send(next, last, self.config.limits.append_bytes)
        };
        let end = entries.last().map(|entry| entry.index);
        let body = MessageBody::Append {
            prev: LogPosition { index: next.prev(), term },
            entries,
            commit: follower.limit_commit_index(self.hard_state.commit),
        };
        self.send(to, body);
        let limits = &self.config.limits;
        let follower = &mut self.followers[at];
        follower.on_append_sent(end, bytes);
        if follower.next() <= last && follower.may_send(limits) {
            follower.request_append();
        }
    }

    /// Handles the response to an append or a snapshot.
    pub(crate) fn handle_append_response(&mut self, from: PeerId, result: AppendResult) {
        let Some(at) = self.find_follower_position(from) else {
            return;
        };
        self.followers[at].mark_active();
        match result {
            AppendResult::Matched { index } => self.handle_append_ack(at, from, index),
            AppendResult::Rejected { refused, hint } => {
                self.handle_append_rejection(at, refused, hint);
            }
            AppendResult::Stale => {}
        }
    }

    /// Handles an acknowledgment that the follower has persisted the log up to `index`.
    fn handle_append_ack(&mut self, at: usize, from: PeerId, index: LogIndex) {
        let last = self.log.last_index();
        let truncated = self.log.truncated().index;
        assert!(index <= last, "{from} acknowledges {index}, but the log ends at {last}");
        let follower = &mut self.followers[at];
        let advanced = follower.on_append_acked(index, truncated);
        if follower.next() <= follower.limit_last_index(last) {
            follower.request_append();
        }
        if advanced {
            self.report_follower_progress(at);
            if index > self.hard_state.commit {
                self.advance_commit();
            }
            if self.transfer.is_some_and(|transfer| transfer.to == from) {
                self.maybe_send_timeout_now();
            }
        }
    }

    /// Handles an append that the follower rejected because `prev` did not match its log.
    fn handle_append_rejection(&mut self, at: usize, refused: LogIndex, hint: LogPosition) {
        if !self.followers[at].is_rejection_current(refused) {
            return;
        }
        let possible_match =
            self.log.find_conflict_by_term(hint.index.min(refused.prev()), hint.term).index;
        let next = (self.rules.next_index_after_rejection)(&Rejection {
            matched: self.followers[at].matched(),
            refused,
            possible_match,
        });
        self.followers[at].probe_after_rejection(refused, next);
        self.assert_progress_within_log(&self.followers[at]);
        self.report_follower_progress(at);
    }

    /// Advances the commit index to the highest index replicated on a quorum, and notifies
    /// followers.
    pub(crate) fn advance_commit(&mut self) {
        self.assert_leader("commit entries");
        let own = self.log.persisted();
        let reached = self.quorum_value(own, Progress::matched);
        let verdict = (self.rules.decide_commit)(&CommitCheck {
            reached,
            reached_term: self.log.term(reached),
            term: self.hard_state.term,
            commit: self.hard_state.commit,
        });
        if let CommitVerdict::Advance { to } = verdict {
            if self.is_bug_free {
                // Paper, section 5.4.2.
                assert_eq!(self.log.term(to), Some(self.term()), "{} commits {to}", self.id);
            }
            self.hard_state.commit = to;
            self.report_commit(|peer| {
                let matched = peer.values_by_voter(own, Progress::matched);
                let has_entry =
                    |voter| matched.iter().any(|&(id, index)| id == voter && index >= to);
                CommitEvidence::Quorum {
                    joint: JointCount::new(peer.membership.state(), &has_entry),
                    matched,
                    term: peer.log.term(to).unwrap_or_default(),
                }
            });
            self.request_appends();
            self.start_deferred_reads();
        }
    }

    /// Returns an error if this peer cannot currently accept proposals.
    pub(crate) fn check_accepts_proposals(&self) -> Result<(), ProposeError> {
        if !self.is_leader() {
            let leader = self.leader;
            return Err(ProposeError::NotLeader { leader });
        }
        if !self.membership.contains(self.id) {
            return Err(ProposeError::Removed);
        }
        let transferee = self.transfer.map(|transfer| transfer.to);
        match transferee {
            Some(to) if !(self.rules.may_propose)(transferee) => {
                Err(ProposeError::Transferring { to })
            }
            _ => Ok(()),
        }
    }

    /// Appends a no-op entry if the log has no entry from the current term.
    pub(crate) fn propose_no_op(&mut self) -> Result<(), ProposeError> {
        self.check_accepts_proposals()?;
        if self.log.last().term < self.hard_state.term {
            self.append_as_leader(EntryKind::NoOp, Bytes::new());
        }
        Ok(())
    }

    fn count_uncommitted_bytes(&self) -> usize {
        self.log
            .entries(self.hard_state.commit.next(), self.log.last_index())
            .map(|entry| entry.data.len())
            .fold(0, usize::saturating_add)
    }

    pub(crate) fn request_appends(&mut self) {
        for follower in &mut self.followers {
            follower.request_append();
        }
    }

    /// Returns the entries from `from` to `last` that fit in one append, and their size in bytes.
    fn entries_to_send(&self, from: LogIndex, last: LogIndex, bytes: usize) -> (Entries, usize) {
        if from > last {
            return (Entries::default(), 0);
        }
        let count = self.config.limits.append_entries;
        self.log.slice_within_limits(from, last, count, bytes)
    }

    /// Returns the entries to send in a probe, and their size in bytes. Returns no entries if the
    /// first one exceeds the size limit for probes.
    fn entries_for_probe(
        &self,
        from: LogIndex,
        last: LogIndex,
        is_retransmitted: bool,
    ) -> (Entries, usize) {
        let max_bytes =
            if is_retransmitted { MAX_RETRANSMITTED_PROBE_BYTES } else { MAX_PROBE_BYTES };
        let limit = self.config.limits.append_bytes.min(max_bytes);
        let (entries, bytes) = self.entries_to_send(from, last, limit);
        if bytes <= max_bytes { (entries, bytes) } else { (Entries::default(), 0) }
    }

    /// Sends a heartbeat to each follower, in the form of an empty append if `heartbeat_as_append`
    /// is set.
    pub(crate) fn send_heartbeats(&mut self) {
        self.tick_forced_snapshots();
        if !self.config.heartbeat_as_append {
            self.send_heartbeat_round();
            return;
        }
        // Appends are delivered in order, so an empty append queued behind large entries or a
        // snapshot could arrive after the election timeout. If that is possible, also send
        // `Heartbeat` messages, which bypass the queue.
        let mut is_queued = false;
        for at in 0..self.followers.len() {
            match self.followers[at].state() {
                ProgressState::Probe { .. } | ProgressState::Replicate => {
                    self.send_append(at, false);
                    is_queued |= self.followers[at].in_flight_bytes() > MAX_PROBE_BYTES;
                }
                ProgressState::Snapshot { .. } => {
                    self.retry_snapshot_request(at);
                    is_queued = true;
                }
            }
        }
        if is_queued || self.reads.needs_round_numbers(self.config.lease) {
            self.send_heartbeat_round();
        }
    }

    /// Sends a heartbeat round. The responses confirm leadership for pending reads.
    pub(crate) fn send_heartbeat_round(&mut self) {
        self.assert_leader("send heartbeats");
        let round = self.start_heartbeat_round();
        for at in 0..self.followers.len() {
            let follower = &mut self.followers[at];
            follower.on_heartbeat_sent(self.hard_state.commit);
            let to = follower.id();
            let matched = follower.limit_commit_index(follower.matched());
            let commit = (self.rules.heartbeat_commit_index)(matched, self.hard_state.commit);
            self.send(to, MessageBody::Heartbeat { commit, round });
        }
        self.confirm_reads_and_extend_lease();
    }

    /// Handles a heartbeat response, and retransmits if the follower is missing data that was sent
    /// before the heartbeat.
    pub(crate) fn handle_heartbeat_response(
        &mut self,
        from: PeerId,
        follower_commit: LogIndex,
        round: u64,
    ) {
        let Some(at) = self.find_follower_position(from) else {
            return;
        };
        if self.followers[at].has_received_snapshot(follower_commit) {
            self.report_snapshot(from, true);
        }
        let follower = &mut self.followers[at];
        follower.mark_active();
        let ExpectedIndexes { last, commit } =
            follower.expected_follower_indexes(self.log.last_index(), self.hard_state.commit);
        let needs_retransmission = (self.rules.needs_retransmission)(&RepairCheck {
            matched: follower.matched(),
            last,
            follower_commit,
            commit,
        });
        if follower.tick_retransmit_timer(needs_retransmission) {
            follower.on_heartbeat_response(&self.config.limits);
            if needs_retransmission {
                follower.request_append();
            }
        }
        self.retry_snapshot_request(at);
        if round > self.followers[at].acked_round {
            self.followers[at].acked_round = round;
            self.confirm_reads_and_extend_lease();
        }
    }

    pub(crate) fn find_follower_position(&self, id: PeerId) -> Option<usize> {
        self.followers.iter().position(|follower| follower.id() == id)
    }

    /// Returns the highest match index or heartbeat round that a quorum has reached. `own` is this
    /// peer's value, and `value` reads a follower's value from its progress.
    pub(crate) fn quorum_value(
        &mut self,
        own: LogIndex,
        value: impl Fn(&Progress) -> LogIndex,
    ) -> LogIndex {
        let incoming = self.majority_value(own, |sets| sets.incoming, &value);
        if !self.membership.is_joint() {
            return incoming;
        }
        let outgoing = self.majority_value(own, |sets| sets.outgoing, &value);
        (self.rules.joint_quorum_index)(incoming, outgoing)
    }

    fn majority_value(
        &mut self,
        own: LogIndex,
        is_member: impl Fn(VoterSets) -> bool,
        value: impl Fn(&Progress) -> LogIndex,
    ) -> LogIndex {
        self.scratch.clear();
        if is_member(self.voter_sets) {
            self.scratch.push(own);
        }
        let followers = self.followers.iter().filter(|follower| is_member(follower.voter_sets));
        self.scratch.extend(followers.map(value));
        (self.rules.quorum_index)(&mut self.scratch)
    }

    /// Returns the match index or heartbeat round of each voter, sorted by ID, for trace events.
    /// `own` is this peer's value, and `value` reads a follower's value from its progress.
    pub(crate) fn values_by_voter<T>(
        &self,
        own: T,
        value: impl Fn(&Progress) -> T,
    ) -> Vec<(PeerId, T)>
    where
        T: Copy + Default,
    {
        let value_of = |voter| {
            if voter == self.id {
                own
            } else {
                self.find_follower_position(voter)
                    .map(|at| value(&self.followers[at]))
                    .unwrap_or_default()
            }
        };
        self.membership.voters().iter().map(|&voter| (voter, value_of(voter))).collect()
    }
}

// Replication on a follower.

impl Peer {
    /// Handles an append from the leader, and responds with the match index or a rejection.
    pub(crate) fn handle_append(
        &mut self,
        from: PeerId,
        prev: LogPosition,
        entries: Entries,
        leader_commit: LogIndex,
    ) -> Result<(), StepError> {
        self.on_leader_contact(from);
        let own_term = self.log.term(prev.index);
        let truncated = self.log.truncated().index;
        if self.rules.injects(Bug::PrevIndexUnderflow) && prev.index <= truncated {
            return Err(StepError::Panic { message: "index out of range" });
        }
        if self.rules.injects(Bug::PanicOnMissingEntry) && own_term.is_none() {
            return Err(StepError::Panic { message: "the entry is unavailable" });
        }
        let verdict = (self.rules.check_log_consistency)(&PrevCheck { prev, own_term, truncated });
        let result = match verdict {
            PrevVerdict::Matches => {
                let end = prev.index.plus(entries.len() as u64);
                self.append_received_entries(prev, end, entries);
                self.update_follower_commit(leader_commit, end);
                // Entries after `end` may differ from the leader's.
                AppendResult::Matched { index: end }
            }
            PrevVerdict::Behind => AppendResult::Matched { index: self.hard_state.commit },
            PrevVerdict::Missing | PrevVerdict::Conflict { .. } => {
                self.report_fact(|peer| RaftFact::AppendRefused {
                    leader: from,
                    reason: AppendRefusal::Mismatch {
                        prev,
                        own: match verdict {
                            PrevVerdict::Conflict { own: term } => LogPosition { term, ..prev },
                            _ => peer.log.last(),
                        },
                    },
                });
                AppendResult::Rejected {
                    refused: prev.index,
                    hint: self.log.find_conflict_by_term(prev.index, prev.term),
                }
            }
        };
        self.send(from, MessageBody::AppendResponse { result });
        Ok(())
    }

    fn append_received_entries(&mut self, prev: LogPosition, end: LogIndex, entries: Entries) {
        let splice = (self.rules.decide_log_splice)(&SpliceCheck {
            first: prev.index.next(),
            end,
            conflict: self.log.first_conflict(&entries),
            own_last: self.log.last_index(),
        });
        let from = match splice {
            Splice::Keep => return,
            Splice::Append { from } => from,
            Splice::Replace { from } => {
                let commit = self.hard_state.commit;
                if self.is_bug_free {
                    assert!(from > commit, "{} deletes entry {from} with commit {commit}", self.id);
                }
                self.log.truncate_from(from);
                self.writes.truncate_from(from);
                self.report_fact(|_| RaftFact::ConflictsDeleted { from });
                from
            }
        };
        assert!(
            prev.index < from && from <= end.next(),
            "{} appends at {from} from a message with entries ({}, {end}]",
            self.id,
            prev.index
        );
        let known = from.since(prev.index.next()) as usize;
        let entries = entries.skip_first(known);
        self.log.push_batch(entries.clone());
        self.report_fact(|peer| RaftFact::Appended {
            entries: entries.iter().map(EntryBrief::from).collect(),
            prefix_hash: peer.log.last_prefix_hash(),
        });
    }

    fn update_follower_commit(&mut self, leader_commit: LogIndex, end: LogIndex) {
        let last = self.log.last_index();
        let mut to = (self.rules.follower_commit_index)(leader_commit, end);
        if self.rules.injects(Bug::FollowerCommitsLastIndex) {
            to = leader_commit.min(last);
        }
        if to > self.hard_state.commit {
            if self.is_bug_free {
                assert!(to <= last, "{} commits {to}, but its log ends at {last}", self.id);
            }
            self.hard_state.commit = to;
            self.report_commit(|_| CommitEvidence::Leader { leader_commit, matched: end });
        }
    }

    /// Handles a heartbeat. Its commit index never exceeds what this peer has acknowledged, so no
    /// log consistency check is needed.
    pub(crate) fn handle_heartbeat(&mut self, from: PeerId, commit: LogIndex, round: u64) {
        self.on_leader_contact(from);
        self.update_follower_commit(commit, commit);
        let response = self.heartbeat_response(round);
        self.send(from, response);
    }

    pub(crate) fn heartbeat_response(&self, round: u64) -> MessageBody {
        MessageBody::HeartbeatResponse {
            commit: self.hard_state.commit,
            last: self.log.last_index(),
            round,
        }
    }
}
