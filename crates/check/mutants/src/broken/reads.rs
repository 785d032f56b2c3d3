//! Injected bugs in `ReadIndex` and lease reads.

use raft::rules::{LeaseCheck, VoteLeaseCheck, holds_lease};
use types::raft::Term;

/// A new leader serves reads that miss the last writes of earlier leaders.
pub(super) fn reads_without_a_commit_of_its_own(_commit_term: Option<Term>, _term: Term) -> bool {
    true
}

/// A deposed leader confirms reads with an earlier heartbeat round.
pub(super) fn read_trusts_an_old_round(round: u64) -> u64 {
    round
}

/// An isolated leader serves stale reads.
pub(super) fn reads_without_a_lease(_check: &LeaseCheck) -> bool {
    true
}

/// With clock drift, followers can vote before the leader's lease expires.
pub(super) fn lease_without_a_margin(check: &LeaseCheck) -> bool {
    let until_us = check.until_us.map(|us| us.saturating_add(check.margin_us));
    holds_lease(&LeaseCheck { until_us, ..*check })
}

/// A new leader is elected while the old leader's lease is still valid.
pub(super) fn voters_forget_the_lease(_check: &VoteLeaseCheck) -> bool {
    false
}
