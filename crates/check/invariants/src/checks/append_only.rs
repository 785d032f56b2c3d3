//! R2, leader append-only: a leader never deletes or overwrites entries of its own log (paper,
//! section 5.3).

use types::raft::LogIndex;

use crate::replica::Replica;
use crate::violation::{CheckResult, Invariant};

pub(crate) fn truncated(replica: &Replica, from: LogIndex) -> CheckResult {
    keeps(replica, from, "truncated its own log")
}

pub(crate) fn restored(replica: &Replica, last: LogIndex) -> CheckResult {
    keeps(replica, last, "replaced its own log with a snapshot")
}

/// Checks that a leader appends only after its last entry.
pub(crate) fn appended(replica: &Replica, first: LogIndex) -> CheckResult {
    if first > replica.log.last_index() {
        return Ok(());
    }
    keeps(replica, first, "overwrote its own log")
}

fn keeps(replica: &Replica, index: LogIndex, what: &str) -> CheckResult {
    if !replica.leads() {
        return Ok(());
    }
    let (peer, term, last) = (replica.peer, replica.term, replica.log.last());
    let message = format!("{peer}, the leader of {term} with a log up to {last}, {what}");
    Err(replica.failure(Invariant::LeaderAppendOnly, index, message))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::test_cluster::{TestCluster, at, brief, broken, index};
    use types::raft::{EntryKind, RaftFact};

    #[test]
    fn deposed_leader_may_truncate_uncommitted_entries() {
        let mut cluster = TestCluster::settled();
        cluster.append(1, EntryKind::Normal);
        cluster.persist(1);
        cluster.elect(2, 2, &[3]);
        cluster.write(2, &[3], EntryKind::NoOp);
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
            broken(cluster.raft(1, RaftFact::ConflictsDeleted { from })),
            Invariant::LeaderAppendOnly
        );
    }

    #[test]
    fn detects_leader_overwriting_its_log() {
        let mut cluster = TestCluster::settled();
        let last = cluster.append(1, EntryKind::Normal);
        let again = brief(last, 1, EntryKind::Normal);
        assert_eq!(
            broken(cluster.appended(1, &[again], 0)),
            Invariant::LeaderAppendOnly
        );
    }

    #[test]
    fn detects_leader_restoring_snapshot() {
        let mut cluster = TestCluster::settled();
        let restored = RaftFact::SnapshotRestored {
            last: at(3, 1),
            prefix_hash: 0,
        };
        assert_eq!(
            broken(cluster.raft(1, restored)),
            Invariant::LeaderAppendOnly
        );
    }
}
