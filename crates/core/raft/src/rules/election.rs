//! Terms and elections (paper, sections 5.1, 5.2 and 5.4.1).

use types::id::PeerId;
use types::raft::{HardState, LogIndex, LogPosition, MessageKind, Role, Term, VoteVerdict};

use crate::quorum::VoteResult;

/// Whether to answer a message of an earlier term. The answer tells its sender about the newer
/// term. Requests are answered (paper, figure 2: "reply false if term < currentTerm"; pitfall X7),
/// responses are not.
#[must_use]
pub fn answers_stale(kind: MessageKind) -> bool {
    !kind.is_response()
}

/// The vote in `term`, which is the current or a later one. A new term starts without a vote.
/// Within a term the vote never changes, whatever role the peer takes (paper, section 5.2: at most
/// one vote per term; pitfall X5).
#[must_use]
pub fn vote_in_term(own: HardState, term: Term) -> Option<PeerId> {
    if term == own.term { own.vote } else { None }
}

/// The input of [`may_campaign`].
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct CampaignCheck {
    /// Whether the peer is in either voter set.
    pub is_voter: bool,
    pub role: Role,
    /// Whether a committed membership change is not applied here yet.
    pub has_unapplied_change: bool,
    /// Whether a received snapshot is not applied yet.
    pub has_unapplied_snapshot: bool,
    /// Whether a leader may hold a lease because this peer promised not to vote.
    pub in_lease: bool,
}

/// Whether a peer may start an election.
///
/// - It must be a voter (pitfall X8: a peer without members would elect itself).
/// - It must have applied all committed membership changes (etcd: `hup`). Otherwise it could win
///   with the votes of a quorum that is no longer one.
/// - It must not break its promise to a leader with a lease.
#[must_use]
pub fn may_campaign(check: &CampaignCheck) -> bool {
    check.is_voter
        && check.role != Role::Leader
        && !check.has_unapplied_change
        && !check.has_unapplied_snapshot
        && !check.in_lease
}

/// The input of [`in_lease`].
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct VoteLeaseCheck {
    /// Whether the leader itself asked the candidate to take over.
    pub transfer: bool,
    /// Whether leaders step down without a quorum. If they do not, ignoring vote requests could
    /// protect a leader that can no longer commit.
    pub check_quorum: bool,
    pub knows_leader: bool,
    /// Whether the leader was heard within the shortest election timeout, in ticks. True for a
    /// leader itself.
    pub is_leader_fresh: bool,
    /// Whether this peer's promise not to vote still holds, by its own clock. A leader's lease
    /// relies on that promise.
    pub is_lease_granted: bool,
}

/// Whether to ignore a vote request, even of a later term, because the leader is alive. Otherwise a
/// removed server could disturb the group (thesis, section 4.2.3), and a leader's lease would not
/// be safe (section 6.4.1).
#[must_use]
pub fn in_lease(check: &VoteLeaseCheck) -> bool {
    let by_ticks = check.check_quorum && check.knows_leader && check.is_leader_fresh;
    !check.transfer && (by_ticks || check.is_lease_granted)
}

/// The input of [`decide_pre_vote`].
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct PreVoteRequest {
    /// The term in which the candidate would start its election.
    pub term: Term,
    /// The current term of this peer.
    pub own_term: Term,
    /// The same request as a real vote request.
    pub vote: VoteRequest,
}

/// Whether this peer would vote for the candidate. In a later term it has no vote and no leader yet
/// (thesis, section 9.6).
#[must_use]
pub fn decide_pre_vote(request: &PreVoteRequest) -> VoteVerdict {
    if request.term > request.own_term {
        decide_vote(&VoteRequest {
            vote: None,
            leader: None,
            ..request.vote
        })
    } else {
        decide_vote(&request.vote)
    }
}

/// Whether a leader may go on. `heard` is the result of an election in which all voters that
/// answered within an election timeout say yes, and all others no (thesis, section 6.2).
#[must_use]
pub fn keeps_leading(heard: VoteResult) -> bool {
    heard == VoteResult::Won
}

/// The input of [`decide_vote`]. The request is for the current term.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct VoteRequest {
    pub candidate: PeerId,
    /// The candidate's last entry.
    pub candidate_last: LogPosition,
    /// The candidate that got this peer's vote in this term.
    pub vote: Option<PeerId>,
    /// The known leader of this term.
    pub leader: Option<PeerId>,
    /// The last entry of this peer.
    pub own_last: LogPosition,
}

/// Whether to grant a vote (paper, figure 2, RequestVote). The peer votes for one candidate per
/// term, and only if the candidate's log is at least as up to date as its own. It grants a repeated
/// request again.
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

/// Whether a vote request restarts the election timer. Only a granted one does (paper, section
/// 5.2). Otherwise a candidate that cannot win would keep the others from trying (pitfall X6).
#[must_use]
pub fn vote_resets_timer(verdict: VoteVerdict) -> bool {
    verdict == VoteVerdict::Granted
}

/// Whether a candidate's vote for itself counts. It does once it is on disk. After a crash, the
/// peer could otherwise vote for another candidate in the same term.
#[must_use]
pub fn own_vote_counts(current: HardState, durable: HardState) -> bool {
    durable.term == current.term && durable.vote == current.vote
}

/// Whether a vote counts that was given in the term `given`. A vote of an earlier term does not:
/// the voter may have voted for another candidate since (paper, section 5.2; pitfall X26).
#[must_use]
pub fn vote_counts(given: Term, own: Term) -> bool {
    given == own
}

/// The first `next` index of each follower after an election, if the leader's log ends at `last`
/// (paper, figure 2). It must be set again at every election (pitfall S0-10).
#[must_use]
pub fn next_at_election(last: LogIndex) -> LogIndex {
    last.next()
}
