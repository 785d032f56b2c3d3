//! R2, leader append-only: a leader never deletes or overwrites entries of its own log (paper,
//! section 5.3).

use types::raft::LogIndex;

use crate::replica::Replica;
use crate::violation::{CheckResult, Invariant};

pub(crate) fn check_truncate(replica: &Replica, from: LogIndex) -> CheckResult {
    reject_log_rewrite_by_leader(replica, from, "truncated its own log")
}

pub(crate) fn check_restore(replica: &Replica, last: LogIndex) -> CheckResult {
    reject_log_rewrite_by_leader(replica, last, "replaced its own log with a snapshot")
}

/// Checks that a leader appends only after its last entry.
pub(crate) fn check_append(replica: &Replica, first: LogIndex) -> CheckResult {
    if first > replica.log.last_index() {
        return Ok(());
    }
    reject_log_rewrite_by_leader(replica, first, "overwrote its own log")
}

fn reject_log_rewrite_by_leader(replica: &Replica, index: LogIndex, action: &str) -> CheckResult {
    if !replica.is_leader() {
        return Ok(());
    }
    let message = format!(
        "{}, the leader of {} with a log up to {}, {action}",
        replica.peer,
        replica.term,
        replica.log.last()
    );
    Err(replica.failure(Invariant::LeaderAppendOnly, index, message))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::test_cluster::{TestCluster, entry_brief, expect_violation, index, log_position};
    use types::raft::{EntryKind, RaftFact};

    #[test]
    fn deposed_leader_may_truncate_uncommitted_entries() {
        let mut cluster = TestCluster::settled();
        cluster.append(1, EntryKind::Normal);
        cluster.persist(1);
        cluster.elect(2, 2, &[3]);
        cluster.write_entry(2, &[3], EntryKind::NoOp);
        cluster.follow_leader(1, 2, 2);
        cluster.replicate(2, 1);
        assert_eq!(cluster.checker.counts().truncations, 1);
    }

    #[test]
    fn detects_leader_truncating_its_log() {
        let mut cluster = TestCluster::settled();
        let last = cluster.append(1, EntryKind::Normal);
        let from = index(last);
        assert_eq!(
            expect_violation(cluster.report_raft_fact(1, RaftFact::ConflictsDeleted { from })),
            Invariant::LeaderAppendOnly
        );
    }

    #[test]
    fn detects_leader_overwriting_its_log() {
        let mut cluster = TestCluster::settled();
        let last = cluster.append(1, EntryKind::Normal);
        let again = entry_brief(last, 1, EntryKind::Normal);
        assert_eq!(
            expect_violation(cluster.report_append(1, &[again], 0)),
            Invariant::LeaderAppendOnly
        );
    }

    #[test]
    fn detects_leader_restoring_snapshot() {
        let mut cluster = TestCluster::settled();
        let restored = RaftFact::SnapshotRestored { last: log_position(3, 1), prefix_hash: 0 };
        assert_eq!(
            expect_violation(cluster.report_raft_fact(1, restored)),
            Invariant::LeaderAppendOnly
        );
    }
}
