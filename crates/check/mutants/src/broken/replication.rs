//! Injected bugs in log replication, commit, snapshots and leadership transfer.

use raft::rules::{
    CommitCheck, CommitVerdict, PrevCheck, PrevVerdict, Refusal, RepairCheck, SnapshotCheck,
    SnapshotVerdict, Splice, SpliceCheck, leader_commit, splice,
};
use types::raft::{LogIndex, Term};
use types::sort;

/// A new leader tries to send entries from before the start of the log.
pub(super) fn next_starts_at_zero(_last: LogIndex) -> LogIndex {
    LogIndex::ZERO
}

/// A deposed leader sends its entries in the new term, and followers overwrite the new leader's.
pub(super) fn deposed_leader_sends(_led: Term, _own: Term) -> bool {
    true
}

/// A follower appends entries after a gap or after conflicting entries.
pub(super) fn prev_not_checked(check: &PrevCheck) -> PrevVerdict {
    match check.own_term {
        Some(_) => PrevVerdict::Matches,
        None => raft::rules::check_prev(check),
    }
}

/// A follower keeps entries that conflict with the leader's and acknowledges them.
pub(super) fn conflicts_kept(check: &SpliceCheck) -> Splice {
    match splice(check) {
        Splice::Replace { .. } => Splice::Keep,
        kept => kept,
    }
}

/// A delayed, shorter append truncates acknowledged entries.
pub(super) fn truncates_always(check: &SpliceCheck) -> Splice {
    if check.first <= check.own_last {
        Splice::Replace { from: check.first }
    } else {
        splice(check)
    }
}

/// A follower acknowledges stale entries that the leader does not have.
pub(super) fn acknowledges_its_last_index(_message_end: LogIndex, last: LogIndex) -> LogIndex {
    last
}

/// A follower commits entries that were never compared with the leader's log.
pub(super) fn commits_to_its_last_index(
    leader_commit: LogIndex,
    _message_end: LogIndex,
    last: LogIndex,
) -> LogIndex {
    leader_commit.min(last)
}

/// A follower that is too far behind never catches up.
pub(super) fn snapshot_ignored(_check: &SnapshotCheck) -> SnapshotVerdict {
    SnapshotVerdict::Stale
}

/// A snapshot raises the commit index, but conflicting old entries stay in the log.
pub(super) fn snapshot_keeps_the_old_log(check: &SnapshotCheck) -> SnapshotVerdict {
    match raft::rules::decide_snapshot(check) {
        SnapshotVerdict::Restore if check.own_term.is_some() => SnapshotVerdict::FastForward,
        verdict => verdict,
    }
}

/// A delayed snapshot deletes entries that were acknowledged after it was created.
pub(super) fn snapshot_always_taken(_check: &SnapshotCheck) -> SnapshotVerdict {
    SnapshotVerdict::Restore
}

/// A leader retries the same rejected append forever.
pub(super) fn refusal_goes_nowhere(refusal: &Refusal) -> LogIndex {
    refusal.refused.next()
}

/// After a delayed rejection, a leader resends entries that the follower already has.
pub(super) fn refusal_goes_below_the_match(_refusal: &Refusal) -> LogIndex {
    LogIndex::ZERO
}

/// An entry is committed once half of the voters have it, which is not a majority.
pub(super) fn half_commits(matched: &mut [LogIndex]) -> LogIndex {
    sort::by(matched, |a, b| b.cmp(a));
    let half = (matched.len() / 2).max(1);
    matched.get(half - 1).copied().unwrap_or_default()
}

/// In a joint configuration, the incoming voters commit without the outgoing ones.
pub(super) fn one_half_of_a_joint_group_commits(
    incoming: LogIndex,
    _outgoing: LogIndex,
) -> LogIndex {
    incoming
}

/// An entry from an earlier term is committed by counting replicas and later lost (paper, figure
/// 8).
pub(super) fn old_terms_are_counted(check: &CommitCheck) -> CommitVerdict {
    leader_commit(&CommitCheck {
        reached_term: check.reached_term.map(|_| check.term),
        ..*check
    })
}

/// A leader replicates and never commits.
pub(super) fn nothing_commits(_check: &CommitCheck) -> CommitVerdict {
    CommitVerdict::Unchanged
}

/// A heartbeat makes a follower commit entries that conflict with the leader's.
pub(super) fn heartbeat_tells_the_raw_commit(_matched: LogIndex, commit: LogIndex) -> LogIndex {
    commit
}

/// A follower that missed the last commit index stays behind until the next write.
pub(super) fn lost_news_not_repaired(_check: &RepairCheck) -> bool {
    false
}

/// A leadership transfer to an unresponsive peer blocks all writes.
pub(super) fn transfer_never_ends(_timeout_passed: bool) -> bool {
    false
}
