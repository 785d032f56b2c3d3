//! R5, state machine safety: all peers at the same applied index have the same data, even across
//! restarts (paper, section 5.4.3). R7 checks that they applied the same commands.

use types::{raft::LogIndex, sorted::SortedMap};

use crate::replica::Replica;
use crate::violation::{CheckResult, Invariant};

/// The hash of the data at each applied index.
#[derive(Debug, Clone, Default)]
pub(crate) struct AppliedHashes {
    by_index: SortedMap<LogIndex, u64>,
    floor: LogIndex,
}

impl AppliedHashes {
    /// Compares a peer's data hash with the first one reported for the same index.
    pub(crate) fn check_apply(
        &mut self,
        replica: &Replica,
        to: LogIndex,
        data_hash: u64,
    ) -> CheckResult {
        if to < self.floor {
            return Ok(());
        }
        let first = *self.by_index.entry(to).or_insert(data_hash);
        if first == data_hash {
            return Ok(());
        }
        let message = format!("data hash at {to} is {data_hash:x}, but {first:x} on another peer");
        Err(replica.failure(Invariant::StateMachineSafety, to, message))
    }

    pub(crate) fn has_hash(&self, index: LogIndex) -> bool {
        self.by_index.contains_key(&index)
    }

    /// Discards the hashes below `floor`. A peer that applies those indexes later is not checked.
    pub(crate) fn discard_below(&mut self, floor: LogIndex) {
        if floor > self.floor {
            self.by_index.retain(|index, _| *index >= floor);
            self.floor = floor;
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::test_cluster::{TestCluster, expect_violation};

    #[test]
    fn restarted_peer_reapplies_same_data() {
        let mut cluster = TestCluster::settled();
        cluster.persist(2);
        cluster.restart(2);
        cluster.apply(2);
        assert_eq!(cluster.checker.counts().restarts, 1);
    }

    #[test]
    fn detects_different_data_after_restart() {
        let mut cluster = TestCluster::settled();
        cluster.persist(2);
        cluster.restart(2);
        let hash = cluster.prefix_hash(2, 3) + 2;
        let violation = cluster.report_apply(2, 3, hash).expect_err("expected a violation");
        assert_eq!(violation.invariant, Invariant::StateMachineSafety);
        assert_eq!((violation.store.get(), violation.index.get()), (2, 3));
    }

    #[test]
    fn same_data_at_different_index_is_allowed() {
        let mut cluster = TestCluster::new(1);
        cluster.elect(1, 1, &[]);
        cluster.append(1, types::raft::EntryKind::NoOp);
        cluster.append(1, types::raft::EntryKind::Normal);
        cluster.persist(1);
        cluster.commit_all(1);
        cluster.report_apply(1, 1, 7).expect("a no-op changes nothing");
        cluster.report_apply(1, 2, 7).expect("an entry may leave the data unchanged");
        assert_eq!(expect_violation(cluster.report_apply(1, 2, 8)), Invariant::StateMachineSafety);
    }
}
