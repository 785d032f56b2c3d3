//! Terms, votes and leaders.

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

/// A learner or a removed peer raises terms and deposes leaders of a group in which it has no vote.
pub(super) fn outsiders_campaign(check: &CampaignCheck) -> bool {
    may_campaign(&CampaignCheck {
        is_voter: true,
        ..*check
    })
}

/// A candidate counts votes by a membership that is no longer valid.
pub(super) fn campaigns_with_a_change_unapplied(check: &CampaignCheck) -> bool {
    may_campaign(&CampaignCheck {
        has_unapplied_change: false,
        ..*check
    })
}

/// A voter votes for every candidate of a term, and two of them become leader.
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

/// A long log of an old term beats a short one that holds the committed entries.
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

/// A candidate with a log as good as the voter's is refused, and there is no leader.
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

/// The first reply decides, and one term can have two leaders.
pub(super) fn more_yes_than_no_wins(voters: usize, yes: usize, no: usize) -> VoteResult {
    if yes > no {
        VoteResult::Won
    } else {
        quorum::vote_result(voters, yes, no)
    }
}

/// Votes that were won in an older term make a leader of the new one.
pub(super) fn old_votes_count(_given: Term, _own: Term) -> bool {
    true
}

/// In a joint phase the new voters elect a leader without the old ones.
pub(super) fn one_half_of_a_joint_group_elects(
    incoming: VoteResult,
    _outgoing: VoteResult,
) -> VoteResult {
    incoming
}

/// A leader is elected with its own vote, which it then forgets in a crash.
pub(super) fn own_vote_counts_before_it_is_durable(
    _current: HardState,
    _durable: HardState,
) -> bool {
    true
}
