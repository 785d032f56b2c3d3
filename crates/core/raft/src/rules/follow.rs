//! Follower-side replication rules (paper, sections 5.3 and 7).

use types::raft::{LogIndex, LogPosition, Term};

/// The input of [`check_log_consistency`].
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct PrevCheck {
    /// The position of the entry before the new ones, according to the leader (prevLogIndex and
    /// prevLogTerm).
    pub prev: LogPosition,
    /// The term of the local entry at `prev.index`, or `None` if it is outside the log.
    pub own_term: Option<Term>,
    /// The last compacted index of this peer's log.
    pub truncated: LogIndex,
}

/// The result of the log consistency check, [`check_log_consistency`].
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum PrevVerdict {
    /// The logs match up to `prev`.
    Matches,
    /// `prev` has been compacted locally, so it is committed and must match.
    Behind,
    /// This peer's log ends before `prev`.
    Missing,
    /// The local entry at `prev.index` has a different term.
    Conflict { own: Term },
}

/// Checks whether this peer's log contains the entry `prev`, which precedes the entries of an
/// append (paper, figure 2, AppendEntries, rule 2).
#[must_use]
pub fn check_log_consistency(check: &PrevCheck) -> PrevVerdict {
    match check.own_term {
        Some(own) if own == check.prev.term => PrevVerdict::Matches,
        Some(own) => PrevVerdict::Conflict { own },
        None if check.prev.index < check.truncated => PrevVerdict::Behind,
        None => PrevVerdict::Missing,
    }
}

/// The input of [`decide_log_splice`].
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct SpliceCheck {
    /// The index of the first received entry.
    pub first: LogIndex,
    /// The index of the last received entry. Lower than `first` if there are none.
    pub end: LogIndex,
    /// The first index at which the local and received entries have different terms.
    pub conflict: Option<LogIndex>,
    pub own_last: LogIndex,
}

/// How a follower merges the entries of an append into its log.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Splice {
    /// The log already contains all received entries.
    Keep,
    /// Append the entries starting at `from`.
    Append { from: LogIndex },
    /// Delete the local entries starting at `from`, then append the received ones.
    Replace { from: LogIndex },
}

/// Decides how to merge received entries into the log. Local entries are deleted only from the
/// first actual conflict (paper, figure 2, AppendEntries, rules 3 and 4). Example: the log has
/// entries 1 to 9, and a delayed append with entries 4 to 6 arrives. Deleting 7 to 9 would lose
/// acknowledged entries.
#[must_use]
pub fn decide_log_splice(check: &SpliceCheck) -> Splice {
    match check.conflict {
        Some(from) => Splice::Replace { from },
        None if check.end > check.own_last => {
            Splice::Append { from: check.first.max(check.own_last.next()) }
        }
        None => Splice::Keep,
    }
}

/// Returns the follower's commit index after an append: the leader's commit index, capped at the
/// last index in the message (paper, figure 2, AppendEntries, rule 5). Later entries in the
/// follower's log may differ from the leader's.
#[must_use]
pub fn follower_commit_index(leader_commit: LogIndex, message_end: LogIndex) -> LogIndex {
    leader_commit.min(message_end)
}

/// The input of [`decide_snapshot_restore`].
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct SnapshotCheck {
    /// The last entry in the snapshot.
    pub last: LogPosition,
    pub commit: LogIndex,
    /// The term of the local entry at `last.index`, or `None` if it is outside the log.
    pub own_term: Option<Term>,
    /// The last index of the local log.
    pub own_last: LogIndex,
}

/// What a follower does with a snapshot. See [`decide_snapshot_restore`].
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum SnapshotVerdict {
    /// Everything in the snapshot is already committed locally.
    Stale,
    /// The log contains the snapshot's entries and later ones, so only the commit index advances.
    FastForward,
    /// The snapshot replaces the whole log and the state machine.
    Restore,
}

/// Decides whether a follower installs a snapshot (paper, section 7; etcd: `restore`). Installing
/// one deletes the whole log. Even entries beyond the snapshot's last index are deleted, because
/// the log conflicts with the snapshot at that index.
///
/// Unlike in etcd, a log that ends exactly at the snapshot's last entry is replaced too. That loses
/// nothing, and lets a forced snapshot reach a follower that had to acknowledge the entry.
#[must_use]
pub fn decide_snapshot_restore(check: &SnapshotCheck) -> SnapshotVerdict {
    if check.last.index <= check.commit {
        SnapshotVerdict::Stale
    } else if check.own_term == Some(check.last.term) && check.own_last > check.last.index {
        SnapshotVerdict::FastForward
    } else {
        SnapshotVerdict::Restore
    }
}
