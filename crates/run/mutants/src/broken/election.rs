//! Injected bugs in terms, voting and leader election.

use raft::quorum::{self, VoteResult};
use raft::rules::{CampaignCheck, VoteRequest, decide_vote, may_campaign};
use types::id::PeerId;
use types::raft::{HardState, LogPosition, MessageKind, Term, VoteVerdict};

/// A peer does not respond to requests from older terms, so a stale leader never learns of the
/// higher term and never steps down.
pub(super) fn ignore_stale_requests(_kind: MessageKind) -> bool {
    false
}

/// A candidate clears its vote when it steps down, so it can vote a second time in the same term.
pub(super) fn clear_vote_in_same_term(_own: HardState, _term: Term) -> Option<PeerId> {
    None
}

/// A learner or a removed peer campaigns, raising the term and deposing the leader.
pub(super) fn allow_non_voter_campaign(check: &CampaignCheck) -> bool {
    may_campaign(&CampaignCheck { is_voter: true, ..*check })
}

/// A peer campaigns before applying a committed membership change, so it counts votes against a
/// stale membership.
pub(super) fn campaign_with_unapplied_change(check: &CampaignCheck) -> bool {
    may_campaign(&CampaignCheck { has_unapplied_change: false, ..*check })
}

/// A voter grants every vote request in a term, so two leaders can be elected.
pub(super) fn grant_multiple_votes(request: &VoteRequest) -> VoteVerdict {
    decide_vote(&VoteRequest { vote: None, leader: None, ..*request })
}

/// Voters do not compare logs, so a candidate that lacks committed entries can win and overwrite
/// them.
pub(super) fn skip_log_comparison(request: &VoteRequest) -> VoteVerdict {
    decide_vote(&VoteRequest { candidate_last: request.own_last, ..*request })
}

/// Voters compare only log lengths, so a longer log from an older term beats a shorter one that
/// holds the committed entries.
pub(super) fn compare_log_length_only(request: &VoteRequest) -> VoteVerdict {
    let same_term = |last: LogPosition| LogPosition { term: Term::ZERO, ..last };
    decide_vote(&VoteRequest {
        candidate_last: same_term(request.candidate_last),
        own_last: same_term(request.own_last),
        ..*request
    })
}

/// Voters reject a candidate whose log equals their own, so no leader is elected.
pub(super) fn reject_equal_log(request: &VoteRequest) -> VoteVerdict {
    if request.candidate_last == request.own_last {
        VoteVerdict::LogBehind
    } else {
        decide_vote(request)
    }
}

/// Even a rejected vote request resets the election timer, so a candidate that cannot win keeps the
/// other peers from starting an election.
pub(super) fn reset_timer_on_any_request(_verdict: VoteVerdict) -> bool {
    true
}

/// Exactly half of the votes are enough to win, so each half of the voters can elect its own
/// leader.
pub(super) fn elect_with_half_of_votes(voters: usize, yes: usize, no: usize) -> VoteResult {
    if 2 * yes >= voters { VoteResult::Won } else { quorum::vote_result(voters, yes, no) }
}

/// A candidate wins as soon as it has more votes than rejections, even without a majority, so a
/// term can have two leaders.
pub(super) fn elect_with_plurality(voters: usize, yes: usize, no: usize) -> VoteResult {
    if yes > no { VoteResult::Won } else { quorum::vote_result(voters, yes, no) }
}

/// In a joint configuration, the incoming voters elect a leader without the outgoing ones.
pub(super) fn elect_without_outgoing_voters(
    incoming: VoteResult,
    _outgoing: VoteResult,
) -> VoteResult {
    incoming
}

/// A candidate counts its own vote before persisting it, and can lose the vote in a crash.
pub(super) fn count_unpersisted_own_vote(_current: HardState, _durable: HardState) -> bool {
    true
}
