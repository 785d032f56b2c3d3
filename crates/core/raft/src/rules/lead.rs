//! Replication, the leader's side (paper, section 5.3), and leadership transfer (thesis, section
//! 3.10).

use types::id::PeerId;
use types::raft::{LogIndex, Term};

/// Whether a peer that led the term `led` may still send entries in the term `own`. Only the leader
/// of a term may (paper, section 5.2; pitfall X27).
#[must_use]
pub fn sends_entries(led: Term, own: Term) -> bool {
    led == own
}

/// The input of [`next_after_refusal`].
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Refusal {
    pub matched: LogIndex,
    /// The `prev` index of the refused append.
    pub refused: LogIndex,
    /// The last entry of the leader at which both logs can still agree. It is before `refused`, not
    /// after the follower's hint, and its term is not later than the hint's.
    pub agreeable: LogIndex,
}

/// The next index to send after a refused append: the one after `agreeable`. This skips whole terms
/// instead of going back one entry at a time (paper, end of section 5.3). The result is never below
/// the match index and never higher than before.
#[must_use]
pub fn next_after_refusal(refusal: &Refusal) -> LogIndex {
    let floor = refusal.matched.next();
    let ceiling = refusal.refused.max(floor);
    refusal.agreeable.next().clamp(floor, ceiling)
}

/// The leader's own match index: what its disk holds. Entries that are only in memory do not count
/// for the quorum.
#[must_use]
pub fn own_match(durable: LogIndex, _last: LogIndex) -> LogIndex {
    durable
}

/// The input of [`leader_commit`].
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct CommitCheck {
    /// The highest index that a quorum has on disk.
    pub reached: LogIndex,
    /// The term of that entry. `None` outside of the log.
    pub reached_term: Option<Term>,
    pub term: Term,
    pub commit: LogIndex,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum CommitVerdict {
    Advance {
        to: LogIndex,
    },
    Unchanged,
    /// The entry has an earlier term. Although a quorum has it, a later leader could still
    /// overwrite it (paper, figure 8).
    OldTerm {
        term: Term,
    },
}

/// Whether the leader's commit index rises. A leader counts replicas only for entries of its own
/// term. Entries of earlier terms commit together with them (paper, section 5.4.2; pitfall X1).
#[must_use]
pub fn leader_commit(check: &CommitCheck) -> CommitVerdict {
    match check.reached_term {
        Some(_) if check.reached <= check.commit => CommitVerdict::Unchanged,
        Some(term) if term == check.term => CommitVerdict::Advance { to: check.reached },
        Some(term) => CommitVerdict::OldTerm { term },
        None => CommitVerdict::Unchanged,
    }
}

/// The commit index in a heartbeat. A heartbeat does not compare the logs, so the index must not
/// exceed what the follower has acknowledged. In TinyKV, zero also tells a store that it may have
/// to create the peer.
#[must_use]
pub fn heartbeat_commit(matched: LogIndex, commit: LogIndex) -> LogIndex {
    matched.min(commit)
}

/// The input of [`needs_repair`].
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct RepairCheck {
    pub matched: LogIndex,
    /// The last index that was sent before the heartbeat. For a follower that is probed, the
    /// leader's last index.
    pub last: LogIndex,
    /// The follower's commit index, from its heartbeat response.
    pub follower_commit: LogIndex,
    /// The leader's commit index when it sent the heartbeat. For a follower that is probed, the
    /// current one.
    pub commit: LogIndex,
}

/// Whether a heartbeat response shows that an append or its answer was lost. Then the leader sends
/// an append (pitfall X25).
#[must_use]
pub fn needs_repair(check: &RepairCheck) -> bool {
    check.matched < check.last || check.follower_commit < check.commit
}

/// Whether a leader accepts proposals. Not during a leadership transfer: the new leader could never
/// get the complete log (thesis, section 3.10).
#[must_use]
pub fn may_propose(transferee: Option<PeerId>) -> bool {
    transferee.is_none()
}

/// Whether the transferee has the whole log and may start its election (thesis, section 3.10, step
/// 3).
#[must_use]
pub fn may_hand_over(matched: LogIndex, last: LogIndex) -> bool {
    matched == last
}

/// Whether to cancel a leadership transfer. It must end after an election timeout (thesis, section
/// 3.10), or the group would never accept a proposal again (pitfall X13).
#[must_use]
pub fn ends_transfer(timeout_passed: bool) -> bool {
    timeout_passed
}
