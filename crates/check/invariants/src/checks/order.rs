//! R10, order: each peer must keep truncated <= snapshot <= applied <= committed <= last index, and
//! must apply only entries that it has persisted (paper, figure 2 and section 7).

use types::raft::{LogIndex, LogPosition};

use crate::replica::{Replica, Start};
use crate::violation::{CheckResult, Invariant, failure};

/// Checks the order of the indexes loaded from disk.
pub(crate) fn check_start(start: &Start<'_>) -> CheckResult {
    let truncated = start.truncated.index;
    let applied = start.applied;
    let commit = start.hard_state.commit;
    let last = start.last().index;
    if truncated <= applied && applied <= commit && commit <= last {
        return Ok(());
    }
    let message = format!(
        "{} started with truncated {truncated}, applied {applied}, commit {commit}, last {last}",
        start.peer
    );
    Err(failure(Invariant::Order, start.hard_state.term, applied, message))
}

/// Checks that the commit index does not exceed the last log index.
pub(crate) fn check_commit(replica: &Replica, to: LogIndex) -> CheckResult {
    let last = replica.log.last_index();
    if to <= last {
        return Ok(());
    }
    let message = format!("{} committed {to} with a log up to {last}", replica.peer);
    Err(replica.failure(Invariant::Order, to, message))
}

/// Checks that applied entries are committed and persisted locally.
pub(crate) fn check_apply(replica: &Replica, to: LogIndex) -> CheckResult {
    if to > replica.commit {
        let message =
            format!("{} applied {to} but committed only {}", replica.peer, replica.commit);
        return Err(replica.failure(Invariant::Order, to, message));
    }
    if replica.is_durable(to) {
        return Ok(());
    }
    let last = replica.disk.log.last();
    let message = format!("{} applied {to}, but its log on disk ends at {last}", replica.peer);
    Err(replica.failure(Invariant::Order, to, message))
}

/// Checks that the state machine is flushed only up to the applied index.
pub(crate) fn check_flush(replica: &Replica, to: LogIndex) -> CheckResult {
    check_not_beyond_applied_index(replica, "flushed", to)
}

/// Checks that only applied entries are compacted.
pub(crate) fn check_compaction(replica: &Replica, to: LogPosition) -> CheckResult {
    if let Some(term) = replica.log.term(to.index)
        && term != to.term
    {
        let message =
            format!("{} compacted its log up to {to}, but that entry has {term}", replica.peer);
        return Err(replica.failure(Invariant::Order, to.index, message));
    }
    check_not_beyond_applied_index(replica, "compacted its log", to.index)
}

/// Checks that an outgoing snapshot contains only applied entries.
pub(crate) fn check_snapshot_sent(replica: &Replica, last: LogIndex) -> CheckResult {
    check_not_beyond_applied_index(replica, "sent a snapshot", last)
}

/// Checks that the persisted truncated index does not exceed the persisted applied index. Otherwise
/// a crash would lose the entries in between.
pub(crate) fn check_write(replica: &Replica) -> CheckResult {
    let truncated = replica.disk.log.truncated().index;
    let applied = replica.disk.applied;
    if truncated <= applied {
        return Ok(());
    }
    let message =
        format!("the log on its disk starts after {truncated}, but its data ends at {applied}");
    Err(replica.failure(Invariant::Order, truncated, message))
}

fn check_not_beyond_applied_index(replica: &Replica, action: &str, to: LogIndex) -> CheckResult {
    let reached = replica.effective_applied_index();
    if to <= reached {
        return Ok(());
    }
    let message = format!("{} {action} up to {to} but applied only {reached}", replica.peer);
    Err(replica.failure(Invariant::Order, to, message))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::observation::DiskChange;
    use crate::test_cluster::{TestCluster, expect_violation, index, log_position};
    use types::raft::{EntryKind, HardState, MessageBody, RaftFact, Snapshot};
    use types::view::FactBody;

    #[test]
    fn applied_entries_may_be_flushed_and_compacted() {
        let mut cluster = TestCluster::settled();
        let to = index(3);
        cluster.report_fact(1, FactBody::Flushed { to }).expect("the entry is applied");
        cluster.compact(1);
        cluster.persist(2);
        cluster.restart(2);
        cluster.apply(2);
        assert_eq!(cluster.checker.counts().compactions, 1);
    }

    #[test]
    fn detects_commit_beyond_last_index() {
        let mut cluster = TestCluster::settled();
        cluster.append(1, EntryKind::Normal);
        cluster.persist(1);
        cluster.replicate(1, 2);
        cluster.commit_all(1);
        assert_eq!(expect_violation(cluster.report_follower_commit(3, 4)), Invariant::Order);
    }

    #[test]
    fn detects_apply_of_uncommitted_entry() {
        let mut cluster = TestCluster::settled();
        cluster.append(1, EntryKind::Normal);
        cluster.persist(1);
        assert_eq!(expect_violation(cluster.report_apply(1, 4, 1)), Invariant::Order);
    }

    #[test]
    fn detects_apply_of_unpersisted_entry() {
        let mut cluster = TestCluster::settled();
        cluster.append(1, EntryKind::Normal);
        cluster.persist(1);
        cluster.replicate(1, 2);
        cluster.commit_all(1);
        cluster.copy_log(1, 3);
        cluster.advance_follower_commit(3, 4);
        let hash = cluster.prefix_hash(3, 4) + 1;
        assert_eq!(expect_violation(cluster.clone().report_apply(3, 4, hash)), Invariant::Order);
        cluster.persist(3);
        cluster.report_apply(3, 4, hash).expect("the entry is persisted");
    }

    #[test]
    fn detects_flush_or_compaction_of_unapplied_entry() {
        let mut cluster = TestCluster::settled();
        cluster.append(1, EntryKind::Normal);
        cluster.persist(1);
        cluster.replicate(1, 2);
        cluster.commit_all(1);
        let flushed = FactBody::Flushed { to: index(4) };
        assert_eq!(expect_violation(cluster.clone().report_fact(1, flushed)), Invariant::Order);
        let compacted = RaftFact::Compacted { to: log_position(4, 1) };
        assert_eq!(expect_violation(cluster.report_raft_fact(1, compacted)), Invariant::Order);
    }

    #[test]
    fn detects_compaction_with_wrong_term() {
        let mut cluster = TestCluster::settled();
        let compacted = RaftFact::Compacted { to: log_position(2, 2) };
        assert_eq!(expect_violation(cluster.report_raft_fact(1, compacted)), Invariant::Order);
    }

    #[test]
    fn detects_snapshot_of_unapplied_entry() {
        let mut cluster = TestCluster::settled();
        cluster.append(1, EntryKind::Normal);
        cluster.persist(1);
        cluster.replicate(1, 2);
        cluster.commit_all(1);
        let snapshot = Snapshot {
            last: log_position(4, 1),
            conf_state: cluster.conf.clone(),
            ..Snapshot::default()
        };
        let body = MessageBody::Snapshot { snapshot: Box::new(snapshot) };
        assert_eq!(expect_violation(cluster.clone().send(1, 3, 1, body.clone())), Invariant::Order);
        cluster.apply(1);
        cluster.send(1, 3, 1, body).expect("the entry is applied");
    }

    #[test]
    fn detects_disk_truncated_beyond_applied_index() {
        let mut cluster = TestCluster::settled();
        let change = DiskChange {
            truncated: Some(log_position(3, 1)),
            applied: Some(index(2)),
            ..DiskChange::default()
        };
        assert_eq!(expect_violation(cluster.report_disk_write(1, change)), Invariant::Order);
    }

    #[test]
    fn detects_misordered_indexes_on_start() {
        let start = |truncated: u64, applied: u64, commit: u64| {
            let started = Start {
                incarnation: types::id::Incarnation::new(1),
                peer: types::id::PeerId::new(1),
                hard_state: HardState { commit: index(commit), ..HardState::default() },
                truncated: log_position(truncated, 1),
                entries: &[],
                applied: index(applied),
            };
            super::check_start(&started).is_ok()
        };
        assert!(start(5, 5, 5));
        assert!(!start(5, 4, 5), "truncated index exceeds applied index");
        assert!(!start(5, 5, 4), "applied index exceeds commit index");
        assert!(!start(5, 5, 6), "commit index exceeds last index");
    }
}
