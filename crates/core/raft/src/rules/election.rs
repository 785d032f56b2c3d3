//! Terms and elections (paper, sections 5.1, 5.2 and 5.4.1). The thesis's extensions come last.

use types::id::PeerId;
use types::raft::{HardState, LogIndex, LogPosition, MessageKind, Role, Term, VoteVerdict};

use crate::quorum::VoteResult;

/// Decides whether to grant a vote (paper, figure 2, RequestVote). A peer votes for one candidate
/// per term, and only if the candidate's log is at least as up to date as its own. A duplicate
/// request is granted again.
///
/// `HasLeader` is not in figure 2. It comes from etcd, and is not needed for safety: a peer that
/// has not voted may already know the leader of this term. No other candidate can win that term, so
/// a vote for one would only cost a disk write.
#[must_use]
pub fn decide_vote(request: &VoteRequest) -> VoteVerdict {
    match (request.vote, request.leader) {
        (Some(vote), _) if vote != request.candidate => VoteVerdict::AlreadyVoted { vote },
        (None, Some(leader)) => VoteVerdict::HasLeader { leader },
        _ if is_up_to_date(request.candidate_last, request.own_last) => VoteVerdict::Granted,
        _ => VoteVerdict::LogBehind,
    }
}

/// Whether a log that ends at `candidate` is at least as up to date as one that ends at `own`. The
/// later last term wins; with equal terms, the longer log wins (paper, section 5.4.1).
#[must_use]
pub fn is_up_to_date(candidate: LogPosition, own: LogPosition) -> bool {
    (candidate.term, candidate.index) >= (own.term, own.index)
}

/// The input of [`decide_vote`]. The request is for the current term.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct VoteRequest {
    pub candidate: PeerId,
    /// The candidate's last entry.
    pub candidate_last: LogPosition,
    /// The candidate that this peer voted for in this term, if any.
    pub vote: Option<PeerId>,
    /// The leader of the current term, if known.
    pub leader: Option<PeerId>,
    /// The last entry in the local log.
    pub own_last: LogPosition,
}

/// Whether to respond to a message from an earlier term, so that its sender learns the current
/// term. Only requests get a response (paper, figure 2: "reply false if term < currentTerm").
#[must_use]
pub fn should_respond_to_stale_message(kind: MessageKind) -> bool {
    !kind.is_response()
}

/// Returns the peer's vote on entering `term`, which is the current or a later term. A new term
/// clears the vote. Within a term, role changes never clear it, or a candidate that steps down
/// could vote again (paper, section 5.2: at most one vote per term).
#[must_use]
pub fn vote_after_entering_term(own: HardState, term: Term) -> Option<PeerId> {
    if term == own.term { own.vote } else { None }
}

/// The input of [`may_campaign`].
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct CampaignCheck {
    /// Whether the peer is in the incoming or the outgoing voter set.
    pub is_voter: bool,
    pub role: Role,
    /// Whether a committed membership change has not been applied locally yet.
    pub has_unapplied_change: bool,
    /// Whether a received snapshot has not been applied yet.
    pub has_unapplied_snapshot: bool,
    /// Whether this peer must still withhold its vote to protect the leader's lease.
    pub in_lease: bool,
}

/// Whether a peer may start an election.
///
/// - It must be a voter. Otherwise a peer without members would elect itself.
/// - It must have applied all committed membership changes (etcd: `hup`). Otherwise it could win
///   with a quorum of an outdated configuration.
/// - It must not violate a leader's lease.
#[must_use]
pub fn may_campaign(check: &CampaignCheck) -> bool {
    check.is_voter
        && check.role != Role::Leader
        && !check.has_unapplied_change
        && !check.has_unapplied_snapshot
        && !check.in_lease
}

/// Whether a vote request resets the election timer. Only a granted vote does (paper, section 5.2).
/// Otherwise a candidate that cannot win could keep other peers from campaigning.
#[must_use]
pub fn should_reset_election_timer(verdict: VoteVerdict) -> bool {
    verdict == VoteVerdict::Granted
}

/// Whether a candidate's own vote counts. It must be persisted first, or the peer could crash and
/// then vote for another candidate in the same term.
#[must_use]
pub fn is_own_vote_durable(current: HardState, durable: HardState) -> bool {
    durable.term == current.term && durable.vote == current.vote
}

/// The initial `next` index of each follower when the new leader's log ends at `last` (paper,
/// figure 2). It must be reinitialized after every election.
#[must_use]
pub fn initial_next_index(last: LogIndex) -> LogIndex {
    last.next()
}

/// The input of [`decide_pre_vote`].
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct PreVoteRequest {
    /// The term in which the candidate would start its election.
    pub term: Term,
    /// The current term of this peer.
    pub own_term: Term,
    /// The vote request that the candidate would send in the real election.
    pub vote: VoteRequest,
}

/// Decides whether this peer would vote for the candidate (thesis, section 9.6). If the request is
/// for a later term, this peer's current vote and known leader are ignored.
#[must_use]
pub fn decide_pre_vote(request: &PreVoteRequest) -> VoteVerdict {
    if request.term > request.own_term {
        decide_vote(&VoteRequest { vote: None, leader: None, ..request.vote })
    } else {
        decide_vote(&request.vote)
    }
}

/// Whether the leader passes the quorum check (thesis, section 6.2). `responses` is tallied like an
/// election in which a voter votes yes if it responded within the election timeout.
#[must_use]
pub fn passes_quorum_check(responses: VoteResult) -> bool {
    responses == VoteResult::Won
}

/// The input of [`in_lease`].
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct VoteLeaseCheck {
    /// Whether the election is part of a leadership transfer.
    pub transfer: bool,
    /// Whether check quorum is enabled, so that a leader steps down when it loses contact with a
    /// quorum. Without it, ignoring vote requests could protect a leader that can no longer commit.
    pub check_quorum: bool,
    pub knows_leader: bool,
    /// Whether the leader contacted this peer within the minimum election timeout. Always true on
    /// the leader itself.
    pub has_recent_leader_contact: bool,
    /// Whether this peer must still withhold its vote to protect the leader's lease, according to
    /// the local clock.
    pub is_lease_granted: bool,
}

/// Whether to ignore a vote request, even from a later term, because the leader is still active.
/// Otherwise a removed server could disrupt the group (thesis, section 4.2.3), and leases would be
/// unsafe (section 6.4.1).
#[must_use]
pub fn in_lease(check: &VoteLeaseCheck) -> bool {
    let by_ticks = check.check_quorum && check.knows_leader && check.has_recent_leader_contact;
    !check.transfer && (by_ticks || check.is_lease_granted)
}
