//! Reads without a log entry (thesis, section 6.4).

use types::raft::Term;

/// Whether a leader may use its commit index for reads. After its election it may not know the
/// latest one, until an entry of its own term is committed (thesis, section 6.4, step 1).
#[must_use]
pub fn may_answer_reads(commit_term: Option<Term>, term: Term) -> bool {
    commit_term == Some(term)
}

/// The round of heartbeats that a read waits for. `round` is the last one that was sent. Its
/// answers may be older than the read, so the next round is needed (thesis, section 6.4, step 3).
#[must_use]
pub fn read_waits_for(round: u64) -> u64 {
    round + 1
}

/// The input of [`holds_lease`]. All times are of the leader's own clock, in microseconds.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct LeaseCheck {
    pub now_us: u64,
    /// When the lease ends. `None` until a quorum has answered a round of heartbeats.
    pub until_us: Option<u64>,
    /// How long after `until_us` the voters still refuse to vote, if no clock drifts.
    pub margin_us: u64,
    /// Whether the leader started a leadership transfer in this term. The transferee may be elected
    /// before the lease ends.
    pub is_given_up: bool,
}

/// Whether a leader may answer reads without a round of heartbeats (thesis, section 6.4.1).
#[must_use]
pub fn holds_lease(check: &LeaseCheck) -> bool {
    !check.is_given_up
        && check
            .until_us
            .is_some_and(|until_us| check.now_us < until_us)
}
