//! Reads that bypass the log (thesis, section 6.4).

use types::raft::Term;

/// Whether the leader may use its commit index for reads. A new leader's commit index may be stale
/// until it commits an entry in its own term (thesis, section 6.4, step 1).
#[must_use]
pub fn may_serve_reads(commit_term: Option<Term>, term: Term) -> bool {
    commit_term == Some(term)
}

/// Returns the heartbeat round that a read must wait for. `round` is the last round that was sent.
/// Responses to that round may predate the read, so the next round is required (thesis, section
/// 6.4, step 3).
#[must_use]
pub fn required_read_round(round: u64) -> u64 {
    round + 1
}

/// The input of [`holds_lease`]. All times are in microseconds on the leader's clock.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct LeaseCheck {
    pub now_us: u64,
    /// The lease expiry time, or `None` until a quorum has acknowledged a heartbeat round.
    pub until_us: Option<u64>,
    /// Whether the leader sent `TimeoutNow` in this term. The transferee may be elected before the
    /// lease expires.
    pub is_given_up: bool,
}

/// Whether the leader may serve reads without a heartbeat round (thesis, section 6.4.1).
#[must_use]
pub fn holds_lease(check: &LeaseCheck) -> bool {
    !check.is_given_up && check.until_us.is_some_and(|until_us| check.now_us < until_us)
}
