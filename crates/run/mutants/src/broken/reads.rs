//! Injected bugs in `ReadIndex` and lease reads.

use raft::rules::{LeaseCheck, VoteLeaseCheck};
use types::raft::Term;

/// A new leader serves reads before committing an entry in its own term, so they can miss the last
/// writes of earlier leaders.
pub(super) fn read_before_first_commit(_commit_term: Option<Term>, _term: Term) -> bool {
    true
}

/// A leader confirms a read with a heartbeat round that started before the read, so a deposed
/// leader can serve stale data.
pub(super) fn confirm_read_with_old_round(round: u64) -> u64 {
    round
}

/// A leader skips the lease check, so it serves stale reads while it is partitioned.
pub(super) fn read_without_lease(_check: &LeaseCheck) -> bool {
    true
}

/// Followers vote without waiting for the lease to expire, so a new leader can be elected while the
/// old leader's lease is still valid.
pub(super) fn vote_during_lease(_check: &VoteLeaseCheck) -> bool {
    false
}
