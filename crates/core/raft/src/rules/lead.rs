//! Leader-side replication rules (paper, section 5.3) and leadership transfer (thesis, section
//! 3.10).

use types::id::PeerId;
use types::raft::{LogIndex, Term};

/// The input of [`next_index_after_rejection`].
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Rejection {
    pub matched: LogIndex,
    /// The `prev` index of the rejected append.
    pub refused: LogIndex,
    /// The highest index at which the leader's and the follower's logs may still match. It is lower
    /// than `refused`. Neither the index nor the term of that entry exceeds that of the follower's
    /// hint.
    pub possible_match: LogIndex,
}

/// Returns the next index to send after a rejected append: the one after `possible_match`. This
/// skips whole terms instead of backing up one entry at a time (paper, end of section 5.3). The
/// result is always above the match index and never exceeds the previous next index.
#[must_use]
pub fn next_index_after_rejection(rejection: &Rejection) -> LogIndex {
    let floor = rejection.matched.next();
    let ceiling = rejection.refused.max(floor);
    rejection.possible_match.next().clamp(floor, ceiling)
}

/// The input of [`decide_commit`].
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct CommitCheck {
    /// The highest index that a quorum has persisted.
    pub reached: LogIndex,
    /// The term of the entry at index `reached`, or `None` if it is outside the log.
    pub reached_term: Option<Term>,
    pub term: Term,
    pub commit: LogIndex,
}

/// Whether the commit index advances. See [`decide_commit`].
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum CommitVerdict {
    Advance {
        to: LogIndex,
    },
    Unchanged,
    /// The entry that a quorum has persisted is from an earlier term. It cannot be committed yet,
    /// because a later leader could still overwrite it (paper, figure 8).
    OldTerm {
        term: Term,
    },
}

/// Decides whether the leader can advance its commit index. A leader counts replicas only for
/// entries from its own term; earlier entries are committed indirectly (paper, section 5.4.2).
#[must_use]
pub fn decide_commit(check: &CommitCheck) -> CommitVerdict {
    match check.reached_term {
        Some(_) if check.reached <= check.commit => CommitVerdict::Unchanged,
        Some(term) if term == check.term => CommitVerdict::Advance { to: check.reached },
        Some(term) => CommitVerdict::OldTerm { term },
        None => CommitVerdict::Unchanged,
    }
}

/// The commit index to send in a heartbeat. A heartbeat does not check the log, so the index must
/// not exceed what the follower has acknowledged. In TinyKV, a commit index of zero also signals to
/// the receiving store that it may need to create the peer.
#[must_use]
pub fn heartbeat_commit_index(matched: LogIndex, commit: LogIndex) -> LogIndex {
    matched.min(commit)
}

/// The input of [`needs_retransmission`].
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct RepairCheck {
    pub matched: LogIndex,
    /// The last index sent before the heartbeat, or the leader's last index while probing.
    pub last: LogIndex,
    /// The follower's commit index, from its heartbeat response.
    pub follower_commit: LogIndex,
    /// The leader's commit index when it sent the heartbeat, or the current one while probing.
    pub commit: LogIndex,
}

/// Whether a heartbeat response shows that an append or its response was lost, in which case the
/// leader sends another append. Otherwise the follower would stay behind until the next write.
#[must_use]
pub fn needs_retransmission(check: &RepairCheck) -> bool {
    check.matched < check.last || check.follower_commit < check.commit
}

/// Whether the leader accepts proposals. It rejects them during a leadership transfer, because
/// otherwise the transferee might never catch up (thesis, section 3.10).
#[must_use]
pub fn may_propose(transferee: Option<PeerId>) -> bool {
    transferee.is_none()
}

/// Whether the transferee has the whole log and may start its election (thesis, section 3.10, step
/// 3).
#[must_use]
pub fn may_send_timeout_now(matched: LogIndex, last: LogIndex) -> bool {
    matched == last
}
