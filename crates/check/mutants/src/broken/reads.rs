//! Reads beside the log.

use raft::rules::{LeaseCheck, VoteLeaseCheck, holds_lease};
use types::raft::Term;

/// A new leader answers reads without the last writes of earlier leaders.
pub(super) fn reads_without_a_commit_of_its_own(_commit_term: Option<Term>, _term: Term) -> bool {
    true
}

/// A leader that was replaced in the meantime answers reads.
pub(super) fn read_trusts_an_old_round(round: u64) -> u64 {
    round
}

/// An isolated leader answers reads with old data.
pub(super) fn reads_without_a_lease(_check: &LeaseCheck) -> bool {
    true
}

/// If clocks drift, the voters stop to wait before the lease ends.
pub(super) fn lease_without_a_margin(check: &LeaseCheck) -> bool {
    let until_us = check.until_us.map(|us| us.saturating_add(check.margin_us));
    holds_lease(&LeaseCheck { until_us, ..*check })
}

/// A new leader is elected while the old one still trusts its lease.
pub(super) fn voters_forget_the_lease(_check: &VoteLeaseCheck) -> bool {
    false
}
