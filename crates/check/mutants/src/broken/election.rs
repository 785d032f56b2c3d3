//! Injected bugs in terms, voting and leader election.

use raft::quorum::{self, VoteResult};
use raft::rules::{CampaignCheck, VoteRequest, decide_vote, may_campaign};
use types::id::PeerId;
use types::raft::{HardState, LogPosition, MessageKind, Term, VoteVerdict};

/// An old leader never steps down, and a candidate of a higher term never follows.
pub(super) fn stale_requests_unanswered(_kind: MessageKind) -> bool {
    false
}

/// A candidate that steps down votes a second time in the same term.
pub(super) fn vote_cleared_in_the_same_term(_own: HardState, _term: Term) -> Option<PeerId> {
    None
}

/// A learner or a removed peer campaigns, raising the term and deposing the leader.
pub(super) fn outsiders_campaign(check: &CampaignCheck) -> bool {
    may_campaign(&CampaignCheck {
        is_voter: true,
        ..*check
    })
}

/// A candidate counts votes against a stale membership.
pub(super) fn campaigns_with_a_change_unapplied(check: &CampaignCheck) -> bool {
    may_campaign(&CampaignCheck {
        has_unapplied_change: false,
        ..*check
    })
}

/// A voter grants every vote request in a term, so two leaders can be elected.
pub(super) fn votes_for_everybody(request: &VoteRequest) -> VoteVerdict {
    decide_vote(&VoteRequest {
        vote: None,
        leader: None,
        ..*request
    })
}

/// A candidate without the committed entries wins and overwrites them.
pub(super) fn logs_not_compared(request: &VoteRequest) -> VoteVerdict {
    decide_vote(&VoteRequest {
        candidate_last: request.own_last,
        ..*request
    })
}

/// A longer log from an older term beats a shorter one that holds the committed entries.
pub(super) fn longer_log_wins(request: &VoteRequest) -> VoteVerdict {
    let same_term = |last: LogPosition| LogPosition {
        term: Term::ZERO,
        ..last
    };
    decide_vote(&VoteRequest {
        candidate_last: same_term(request.candidate_last),
        own_last: same_term(request.own_last),
        ..*request
    })
}

/// Voters reject a candidate whose log equals their own, so no leader is elected.
pub(super) fn equal_log_loses(request: &VoteRequest) -> VoteVerdict {
    if request.candidate_last == request.own_last {
        VoteVerdict::LogBehind
    } else {
        decide_vote(request)
    }
}

/// A candidate that cannot win keeps the others from starting an election.
pub(super) fn every_request_resets_the_timer(_verdict: VoteVerdict) -> bool {
    true
}

/// Half of the voters elect one leader, the other half another.
pub(super) fn half_is_a_majority(voters: usize, yes: usize, no: usize) -> VoteResult {
    if 2 * yes >= voters {
        VoteResult::Won
    } else {
        quorum::vote_result(voters, yes, no)
    }
}

/// The first response decides the election, so a term can have two leaders.
pub(super) fn more_yes_than_no_wins(voters: usize, yes: usize, no: usize) -> VoteResult {
    if yes > no {
        VoteResult::Won
    } else {
        quorum::vote_result(voters, yes, no)
    }
}

/// Votes from an older term count toward the current election.
pub(super) fn old_votes_count(_given: Term, _own: Term) -> bool {
    true
}

/// In a joint configuration, the incoming voters elect a leader without the outgoing ones.
pub(super) fn one_half_of_a_joint_group_elects(
    incoming: VoteResult,
    _outgoing: VoteResult,
) -> VoteResult {
    incoming
}

/// A candidate counts its own vote before persisting it, and can lose the vote in a crash.
pub(super) fn own_vote_counts_before_it_is_durable(
    _current: HardState,
    _durable: HardState,
) -> bool {
    true
}
