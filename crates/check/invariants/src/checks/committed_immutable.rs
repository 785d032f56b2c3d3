//! R7, committed entries are immutable: once an entry is committed, no peer ever commits, keeps or
//! restores a different entry at that index, even across restarts.

use types::raft::{LogIndex, LogPosition};

use crate::ledger::Ledger;
use crate::mirror::LogMirror;
use crate::replica::Replica;
use crate::violation::{CheckResult, FailedCheck, Invariant, failure};

/// Checks a peer's newly committed entries against the ledger and records them.
pub(crate) fn check_commit(replica: &Replica, to: LogIndex, ledger: &mut Ledger) -> CheckResult {
    let begin = replica.commit.max(replica.log.truncated().index.prev());
    record_commits(&replica.log, begin.next(), to, ledger)
}

/// Checks the committed entries loaded from disk against the ledger and records them.
pub(crate) fn check_start(replica: &Replica, ledger: &mut Ledger) -> CheckResult {
    let first = replica.log.truncated().index.max(LogIndex::new(1));
    record_commits(&replica.log, first, replica.commit, ledger)
}

/// Checks that a truncation removes only uncommitted entries. As an exception, a peer whose term is
/// lower than the term in which an entry was committed may delete it at the request of a stale
/// leader.
pub(crate) fn check_truncate(replica: &Replica, from: LogIndex, ledger: &Ledger) -> CheckResult {
    let is_committed =
        ledger.last_commit_before(replica.term.next()).is_some_and(|commit| from <= commit.index);
    let committed = ledger.committed_term(from);
    let is_held = committed.is_some() && committed == replica.log.term(from);
    let reason = if from <= replica.commit {
        format!("it had committed up to {}", replica.commit)
    } else if is_committed && is_held {
        format!("that entry was committed in {} or earlier", replica.term)
    } else {
        return Ok(());
    };
    let message = format!("{} truncated its log at {from}, but {reason}", replica.peer);
    Err(replica.failure(Invariant::CommittedImmutable, from, message))
}

/// Checks that `at`, the last entry of a snapshot or of a compacted prefix, is committed.
pub(crate) fn check_entry_is_committed(
    replica: &Replica,
    at: LogPosition,
    ledger: &Ledger,
) -> CheckResult {
    if at.index == LogIndex::ZERO || ledger.is_discarded(at.index) {
        return Ok(());
    }
    match ledger.committed_term(at.index) {
        Some(term) if term == at.term => Ok(()),
        Some(term) => Err(commit_conflict_failure(at, term)),
        None => {
            let message = format!(
                "{} has a snapshot or a compacted log up to {at}, which was never committed",
                replica.peer
            );
            Err(replica.failure(Invariant::CommittedImmutable, at.index, message))
        }
    }
}

/// Returns the last committed entry on disk, which the next disk write must keep. Entries that were
/// legitimately truncated in memory are excluded, because the write may delete them.
pub(crate) fn last_durable_commit(replica: &Replica, ledger: &Ledger) -> Option<LogPosition> {
    let disk = &replica.disk;
    let held = |index: LogIndex| {
        let index = replica.cut.map_or(index, |cut| index.min(cut.prev()));
        let term = ledger.committed_term(index)?;
        let at = LogPosition { index, term };
        disk.log.has_entry(at).then_some(at)
    };
    held(disk.log.last_index().min(ledger.commit_index())).or_else(|| held(disk.hard_state.commit))
}

/// Checks that the committed entry at position `before` is still on disk after a write. Obtain
/// `before` by calling [`last_durable_commit`] before the write.
pub(crate) fn check_committed_entry_retained(
    replica: &Replica,
    before: Option<LogPosition>,
) -> CheckResult {
    match before {
        Some(at) if !replica.disk.log.has_entry(at) => {
            let message = format!("the disk of {} lost the committed entry {at}", replica.peer);
            Err(replica.failure(Invariant::CommittedImmutable, at.index, message))
        }
        _ => Ok(()),
    }
}

fn record_commits(
    log: &LogMirror,
    from: LogIndex,
    to: LogIndex,
    ledger: &mut Ledger,
) -> CheckResult {
    let mut index = from;
    while index <= to {
        if let Some(at) = log.position(index) {
            ledger
                .mark_committed(at)
                .map_err(|committed| commit_conflict_failure(at, committed))?;
        }
        index = index.next();
    }
    Ok(())
}

fn commit_conflict_failure(at: LogPosition, committed: types::raft::Term) -> FailedCheck {
    let message = format!(
        "{at} is considered committed, but the entry from {committed} was committed at that index"
    );
    failure(Invariant::CommittedImmutable, at.term, at.index, message)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::observation::{DiskChange, LogChange};
    use crate::test_cluster::{TestCluster, entry_brief, expect_violation, index, log_position};
    use types::raft::{EntryKind, MessageBody, RaftFact, Snapshot};

    /// Returns a cluster in which peer 3 has a stale entry at index 4 (term 2) on disk, while the
    /// committed entry at that index has term 3.
    fn cluster_with_stale_tail() -> TestCluster {
        let mut cluster = TestCluster::settled();
        cluster.elect(3, 2, &[2]);
        cluster.append(3, EntryKind::NoOp);
        cluster.persist(3);
        cluster.elect(1, 3, &[2]);
        cluster.write_entry(1, &[2], EntryKind::NoOp);
        cluster
    }

    #[test]
    fn stale_uncommitted_tail_may_be_truncated() {
        let mut cluster = cluster_with_stale_tail();
        cluster.restart(3);
        cluster.follow_leader(3, 1, 3);
        cluster.write_entry(1, &[2, 3], EntryKind::Normal);
        cluster.persist(3);
        cluster.restart(3);
        assert_eq!(cluster.commit_index(3), 5);
    }

    /// Returns a cluster with a stale leader, peer 3. Peers 1 and 2 have an entry from term 2 at
    /// index 2. Peer 3 was elected in term 3 without that entry and appended a conflicting one,
    /// which has not reached peer 1. Peer 2 now leads term 4 and has committed the entry from term
    /// 2, but peer 1 has not learned of the commit.
    fn cluster_with_stale_leader() -> TestCluster {
        let mut cluster = TestCluster::new(5);
        cluster.elect(1, 1, &[2, 3, 4, 5]);
        cluster.write_entry(1, &[2, 3, 4, 5], EntryKind::NoOp);
        cluster.elect(1, 2, &[2, 3]);
        cluster.append(1, EntryKind::NoOp);
        cluster.persist(1);
        cluster.replicate(1, 2);
        cluster.elect(3, 3, &[4, 5]);
        cluster.append(3, EntryKind::NoOp);
        cluster.persist(3);
        cluster.elect(2, 4, &[4, 5]);
        cluster.write_entry(2, &[4, 5], EntryKind::NoOp);
        cluster
    }

    #[test]
    fn peer_in_older_term_may_truncate_committed_entry() {
        let mut cluster = cluster_with_stale_leader();
        cluster.follow_leader(1, 3, 3);
        cluster.copy_log(3, 1);
        cluster.enter_term(1, 4);
        cluster.persist(1);
        cluster.replicate(2, 1);
        cluster.restart(1);
        assert_eq!(cluster.last_index(1), 3);
    }

    #[test]
    fn detects_truncation_of_entry_committed_in_current_term() {
        let mut cluster = cluster_with_stale_leader();
        cluster.enter_term(1, 4);
        let truncated = RaftFact::ConflictsDeleted { from: index(2) };
        assert_eq!(
            expect_violation(cluster.report_raft_fact(1, truncated)),
            Invariant::CommittedImmutable
        );
    }

    #[test]
    fn detects_disk_log_truncated_further_than_memory_log() {
        let mut cluster = cluster_with_stale_leader();
        cluster.follow_leader(1, 3, 3);
        cluster.copy_log(3, 1);
        let change = DiskChange {
            log: Some(LogChange { from: index(1), entries: Vec::new() }),
            ..DiskChange::default()
        };
        assert_eq!(
            expect_violation(cluster.report_disk_write(1, change)),
            Invariant::CommittedImmutable
        );
    }

    #[test]
    fn detects_committed_entry_lost_from_disk_after_log_repair() {
        let mut cluster = cluster_with_stale_leader();
        cluster.follow_leader(1, 3, 3);
        cluster.copy_log(3, 1);
        cluster.persist(1);
        cluster.enter_term(1, 4);
        cluster.replicate(2, 1);
        let change = DiskChange {
            log: Some(LogChange { from: index(3), entries: Vec::new() }),
            ..DiskChange::default()
        };
        assert_eq!(
            expect_violation(cluster.report_disk_write(1, change)),
            Invariant::CommittedImmutable
        );
    }

    #[test]
    fn detects_conflicting_commit() {
        let mut cluster = cluster_with_stale_tail();
        assert_eq!(
            expect_violation(cluster.report_follower_commit(3, 4)),
            Invariant::CommittedImmutable
        );
    }

    #[test]
    fn detects_conflicting_commit_on_restart() {
        let mut cluster = cluster_with_stale_tail();
        cluster.peer_mut(3).hard_state.commit = index(4);
        cluster.persist(3);
        assert_eq!(expect_violation(cluster.start(3)), Invariant::CommittedImmutable);
    }

    #[test]
    fn detects_truncation_of_committed_entry() {
        let mut cluster = TestCluster::settled();
        let truncated = RaftFact::ConflictsDeleted { from: index(3) };
        assert_eq!(
            expect_violation(cluster.report_raft_fact(2, truncated)),
            Invariant::CommittedImmutable
        );
    }

    #[test]
    fn detects_committed_entry_lost_from_disk() {
        let mut cluster = TestCluster::settled();
        let change = DiskChange {
            log: Some(LogChange { from: index(3), entries: Vec::new() }),
            ..DiskChange::default()
        };
        assert_eq!(
            expect_violation(cluster.report_disk_write(2, change)),
            Invariant::CommittedImmutable
        );
    }

    #[test]
    fn rewriting_identical_committed_entry_is_allowed() {
        let mut cluster = TestCluster::settled();
        let change = DiskChange {
            log: Some(LogChange {
                from: index(2),
                entries: vec![
                    entry_brief(2, 1, EntryKind::Normal),
                    entry_brief(3, 1, EntryKind::Normal),
                ],
            }),
            ..DiskChange::default()
        };
        cluster.report_disk_write(2, change).expect("rewriting identical entries should pass");
    }

    #[test]
    fn detects_uncommitted_snapshot_on_send_and_restore() {
        let mut cluster = TestCluster::settled();
        cluster.append(1, EntryKind::Normal);
        let restored = RaftFact::SnapshotRestored { last: log_position(4, 1), prefix_hash: 0 };
        assert_eq!(
            expect_violation(cluster.clone().report_raft_fact(3, restored)),
            Invariant::CommittedImmutable
        );
        let snapshot = Snapshot {
            last: log_position(3, 2),
            conf_state: cluster.conf.clone(),
            ..Snapshot::default()
        };
        let body = MessageBody::Snapshot { snapshot: Box::new(snapshot) };
        assert_eq!(expect_violation(cluster.send(1, 3, 1, body)), Invariant::CommittedImmutable);
    }
}
