//! Leader election (paper, sections 5.2 and 5.4.1), pre-vote (thesis, section 9.6) and check quorum
//! (thesis, section 6.2).

use bytes::Bytes;
use types::id::{MAX_SAFE, PeerId};
use types::raft::{
    CommitEvidence, EntryKind, JointCount, LogIndex, LogPosition, MessageBody, RaftFact, Role,
    RoleReason, Term, VoteVerdict,
};

use crate::peer::Peer;
use crate::quorum::{VoteResult, majority};
use crate::rules::{CampaignCheck, PreVoteRequest, VoteLeaseCheck, VoteRequest};

impl Peer {
    /// Starts an election if this peer is allowed to campaign. If pre-vote is enabled, a pre-vote
    /// runs first. A leadership transfer skips the pre-vote.
    pub(crate) fn campaign(&mut self, reason: RoleReason) {
        let transfer = reason == RoleReason::LeaderTransfer;
        let check = CampaignCheck {
            is_voter: self.membership.is_voter(self.id),
            role: self.role,
            has_unapplied_change: self.has_unapplied_conf_change(),
            has_unapplied_snapshot: self.has_unapplied_snapshot(),
            in_lease: self.is_bound_by_lease(transfer),
        };
        let has_next_term = self.term().get() + 1 < MAX_SAFE;
        if !(self.rules.may_campaign)(&check) || !has_next_term {
            if !self.is_leader() {
                self.timer.reset_randomized();
            }
            // With check quorum, the restarted timer would count as recent contact with the leader.
            // The peer would go on ignoring vote requests, although its vote may be needed.
            if self.config.check_quorum && matches!(reason, RoleReason::ElectionTimeout { .. }) {
                self.forget_leader();
            }
        } else if self.config.pre_vote && !transfer {
            self.become_pre_candidate(reason);
        } else {
            self.become_candidate(reason);
        }
    }

    /// Starts an election in a new term. Vote requests are sent, and the peer's own vote is
    /// counted, only after the new term and vote are persisted.
    fn become_candidate(&mut self, reason: RoleReason) {
        self.enter_term(self.term().next());
        self.hard_state.vote = Some(self.id);
        self.enter_candidate_role(Role::Candidate, reason);
        let request = MessageBody::RequestVote {
            last: self.log.last(),
            transfer: reason == RoleReason::LeaderTransfer,
            commit: self.commit_position(),
        };
        for to in self.other_voters() {
            self.send(to, request.clone());
        }
        self.count_own_vote();
    }

    fn enter_candidate_role(&mut self, role: Role, reason: RoleReason) {
        assert!(!self.is_leader(), "leader {} cannot become {role:?} ({reason:?})", self.id);
        self.role = role;
        self.leader = None;
        self.votes.clear();
        self.timer.reset_randomized();
        self.report_role(reason);
    }

    /// Responds to a vote request for the current term.
    pub(crate) fn handle_vote_request(&mut self, candidate: PeerId, last: LogPosition) {
        let verdict = (self.rules.decide_vote)(&self.vote_rule_input(candidate, last));
        let granted = verdict == VoteVerdict::Granted;
        if granted {
            self.hard_state.vote = Some(candidate);
        }
        if (self.rules.should_reset_election_timer)(verdict) {
            self.timer.reset();
        }
        self.report_vote(candidate, self.term(), last, verdict, false);
        let commit = self.commit_position();
        let response = MessageBody::RequestVoteResponse { granted, commit };
        self.send(candidate, response);
    }

    pub(crate) fn handle_vote_response(&mut self, voter: PeerId, granted: bool) {
        if self.role == Role::Candidate {
            self.count_vote(voter, granted);
        }
    }

    /// Counts the candidate's own vote once it is persisted.
    pub(crate) fn count_own_vote(&mut self) {
        let is_uncounted = self.role == Role::Candidate && !self.votes.contains_key(&self.id);
        if is_uncounted && (self.rules.is_own_vote_durable)(self.hard_state, self.durable) {
            self.count_vote(self.id, true);
        }
    }

    /// Records a vote, ignoring duplicates. The election ends as soon as its result is decided.
    pub(crate) fn count_vote(&mut self, voter: PeerId, granted: bool) {
        assert!(!self.is_leader(), "leader {} cannot count the vote of {voter}", self.id);
        if self.votes.contains_key(&voter) || !self.membership.is_voter(voter) {
            return;
        }
        self.votes.insert(voter, granted);
        self.report_fact(|peer| {
            let yes = peer.votes.values().filter(|&&vote| vote).count();
            let conf_state = peer.membership.state();
            let largest = conf_state.voters.len().max(conf_state.outgoing.len());
            RaftFact::VoteCounted {
                voter,
                granted,
                yes: saturating_u32(yes),
                no: saturating_u32(peer.votes.len() - yes),
                needed: saturating_u32(majority(largest)),
                joint: JointCount::new(conf_state, &|voter| peer.votes.get(&voter) == Some(&true)),
                pre_vote: peer.role == Role::PreCandidate,
            }
        });
        match self.vote_result(|voter| self.votes.get(&voter).copied()) {
            VoteResult::Won if self.role == Role::PreCandidate => {
                self.become_candidate(RoleReason::PreVoteWon);
            }
            VoteResult::Won => self.become_leader(),
            VoteResult::Lost => self.become_follower(self.term(), None, RoleReason::Lost),
            VoteResult::Open => {}
        }
    }

    /// Tallies an election. `vote_of` returns each voter's vote, or `None` if it has not voted. A
    /// joint configuration requires a majority of both voter sets.
    fn vote_result(&self, vote_of: impl Fn(PeerId) -> Option<bool>) -> VoteResult {
        let tally = |voters: &[PeerId]| {
            let count_votes = |granted: bool| {
                voters.iter().filter(|&&voter| vote_of(voter) == Some(granted)).count()
            };
            (self.rules.vote_result)(voters.len(), count_votes(true), count_votes(false))
        };
        let conf_state = self.membership.state();
        let incoming = tally(&conf_state.voters);
        if conf_state.is_joint() {
            (self.rules.joint_vote_result)(incoming, tally(&conf_state.outgoing))
        } else {
            incoming
        }
    }

    /// Becomes leader and resets each follower's next index to just past the last entry. If
    /// configured, appends a no-op entry to commit entries from earlier terms (paper, section 8).
    fn become_leader(&mut self) {
        assert!(
            self.followers.is_empty() && self.transfer.is_none(),
            "{} kept {:?} and {:?} from an earlier term",
            self.id,
            self.followers,
            self.transfer
        );
        if self.is_bug_free {
            let id = self.id;
            assert_eq!(self.role, Role::Candidate, "{id} cannot win {}", self.term());
            assert_eq!(self.hard_state.vote, Some(id), "{id} cannot win {}", self.term());
            assert!(self.membership.is_voter(id), "{id} cannot lead {:?}", self.membership);
        }
        self.role = Role::Leader;
        self.leader = Some(self.id);
        self.votes.clear();
        self.timer.reset_randomized();
        self.report_role(RoleReason::Won);
        let last = self.log.last_index();
        let next = (self.rules.initial_next_index)(last);
        self.followers = self
            .membership
            .members()
            .into_iter()
            .filter(|&member| member != self.id)
            .map(|member| self.new_progress(member, next))
            .collect();
        // Any entry of the log may be an unapplied membership change.
        self.pending_change = last;
        self.reads.reset();
        self.uncommitted_bytes = 0;
        if self.config.no_op_on_election {
            self.append_as_leader(EntryKind::NoOp, Bytes::new());
        }
    }

    /// Handles `TimeoutNow`, with which the leader asks this peer to campaign. The message is sent
    /// only once, so if committed membership changes are still unapplied, the election is deferred
    /// instead of dropped.
    pub(crate) fn handle_timeout_now(&mut self) {
        self.campaigns_once_applied = self.has_unapplied_membership();
        if !self.campaigns_once_applied {
            self.campaign(RoleReason::LeaderTransfer);
        }
    }

    /// Starts an election that was deferred until a membership change or snapshot was applied.
    pub(crate) fn maybe_resume_campaign(&mut self) {
        if self.campaigns_once_applied && !self.has_unapplied_membership() {
            self.campaigns_once_applied = false;
            self.campaign(RoleReason::LeaderTransfer);
        }
    }

    /// Whether this peer must withhold its vote because a leader's lease may still be valid. If so,
    /// the peer must not campaign either.
    fn is_bound_by_lease(&self, transfer: bool) -> bool {
        let check = VoteLeaseCheck { check_quorum: false, ..self.build_vote_lease_check(transfer) };
        (self.rules.in_lease)(&check)
    }

    /// Whether this peer has a committed membership change or a snapshot that it has not applied
    /// yet.
    fn has_unapplied_membership(&self) -> bool {
        self.has_unapplied_snapshot() || self.has_unapplied_conf_change()
    }

    fn has_unapplied_snapshot(&self) -> bool {
        self.applied < self.log.truncated().index
    }

    fn has_unapplied_conf_change(&self) -> bool {
        self.has_conf_change_in(self.applied.next(), self.hard_state.commit)
    }

    fn has_conf_change_in(&self, from: LogIndex, to: LogIndex) -> bool {
        from <= to && self.log.entries(from, to).any(|entry| entry.kind == EntryKind::ConfChange)
    }

    /// Asks the other voters whether they would vote for this peer in the next term, without
    /// changing the current term. The peer's own pre-vote counts immediately, because pre-votes are
    /// not binding.
    fn become_pre_candidate(&mut self, reason: RoleReason) {
        self.enter_candidate_role(Role::PreCandidate, reason);
        let term = self.term().next();
        let last = self.log.last();
        let commit = self.commit_position();
        for to in self.other_voters() {
            self.send_with_term(term, to, MessageBody::PreVote { last, commit });
        }
        self.count_vote(self.id, true);
    }

    fn other_voters(&self) -> Vec<PeerId> {
        let mut voters = self.membership.voters().into_owned();
        voters.retain(|&voter| voter != self.id);
        voters
    }

    /// Responds to a pre-vote request for `term`. A granted pre-vote carries that term, so the
    /// candidate can match the response to its request.
    pub(crate) fn handle_pre_vote(&mut self, candidate: PeerId, term: Term, last: LogPosition) {
        let verdict = (self.rules.decide_pre_vote)(&PreVoteRequest {
            term,
            own_term: self.term(),
            vote: self.vote_rule_input(candidate, last),
        });
        let granted = verdict == VoteVerdict::Granted;
        self.report_vote(candidate, term, last, verdict, true);
        let response_term = if granted { term } else { self.term().max(term.prev()) };
        let commit = self.commit_position();
        let response = MessageBody::PreVoteResponse { granted, commit };
        self.send_with_term(response_term, candidate, response);
    }

    pub(crate) fn handle_pre_vote_response(&mut self, voter: PeerId, term: Term, granted: bool) {
        let is_current = !granted || term == self.term().next();
        if self.role == Role::PreCandidate && is_current {
            self.count_vote(voter, granted);
        }
    }

    pub(crate) fn report_vote(
        &mut self,
        candidate: PeerId,
        term: Term,
        candidate_last: LogPosition,
        verdict: VoteVerdict,
        pre_vote: bool,
    ) {
        self.report_fact(|peer| RaftFact::VoteDecided {
            candidate,
            term,
            verdict,
            candidate_last,
            own_last: peer.log.last(),
            pre_vote,
        });
    }

    fn vote_rule_input(&self, candidate: PeerId, last: LogPosition) -> VoteRequest {
        VoteRequest {
            candidate,
            candidate_last: last,
            vote: self.hard_state.vote,
            leader: self.leader,
            own_last: self.log.last(),
        }
    }

    /// Steps down if no quorum has responded since the last check.
    pub(crate) fn check_quorum_or_step_down(&mut self) {
        self.assert_leader("check its quorum");
        let active: Vec<PeerId> = self
            .followers
            .iter_mut()
            .filter_map(|follower| follower.take_recently_active().then_some(follower.id()))
            .collect();
        let vote_result =
            self.vote_result(|voter| Some(voter == self.id || active.contains(&voter)));
        if !(self.rules.passes_quorum_check)(vote_result) {
            self.become_follower(self.term(), None, RoleReason::QuorumLost);
        }
    }

    /// Clears the known leader, so that this peer can vote for another candidate immediately (etcd:
    /// `ForgetLeader`).
    pub(crate) fn forget_leader(&mut self) {
        if self.role == Role::Follower && self.leader.take().is_some() {
            self.report_role(RoleReason::LeaderForgotten);
        }
    }

    /// The position of the last entry that this peer knows to be committed.
    pub(crate) fn commit_position(&self) -> LogPosition {
        let index = self.hard_state.commit;
        let term = self.log.term(index).unwrap_or_default();
        LogPosition { index, term }
    }

    /// Advances the commit index from a vote response, but only if the vote was rejected. If the
    /// new commit index covers a membership change, the candidate steps down, which would waste a
    /// granted vote.
    pub(crate) fn commit_by_vote_rejection(
        &mut self,
        from: PeerId,
        granted: bool,
        commit: LogPosition,
    ) {
        if !granted {
            self.commit_by_vote(from, commit);
        }
    }

    /// Advances the commit index to `committed`, as reported by another peer, if the local log
    /// contains that position. This is safe by the Log Matching property (paper, section 5.3).
    ///
    /// Example: in a group with voters 1 and 2, leader 1 removes peer 2. The entry is committed and
    /// peer 2 is destroyed. Peer 1 restarts with the entry but without the new commit index, so it
    /// still needs peer 2's vote. Store 2 rejects the request but includes the last committed
    /// position. Peer 1 can then apply the removal and win with its own vote.
    ///
    /// A leader accepts the position only if it commits a membership change. The peers that the
    /// change removes may be gone, and the leader could then never reach its old quorum.
    pub(crate) fn commit_by_vote(&mut self, from: PeerId, committed: LogPosition) {
        let first_uncommitted = self.hard_state.commit.next();
        if committed.index < first_uncommitted
            || self.log.term(committed.index) != Some(committed.term)
        {
            return;
        }
        if self.is_leader() && !self.has_conf_change_in(first_uncommitted, committed.index) {
            return;
        }
        self.hard_state.commit = committed.index;
        self.report_commit(|_| CommitEvidence::Vote { from, committed });
        match self.role {
            Role::Leader => self.request_appends(),
            Role::Candidate | Role::PreCandidate if self.has_unapplied_conf_change() => {
                self.become_follower(self.term(), None, RoleReason::ChangeLearned);
            }
            Role::Candidate | Role::PreCandidate | Role::Follower => {}
        }
    }

    /// The term of the last committed entry.
    pub(crate) fn commit_term(&self) -> Option<Term> {
        let commit = self.hard_state.commit;
        (commit > LogIndex::ZERO).then(|| self.log.term(commit)).flatten()
    }
}

fn saturating_u32(votes: usize) -> u32 {
    u32::try_from(votes).unwrap_or(u32::MAX)
}
