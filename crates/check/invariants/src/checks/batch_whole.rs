//! M14, atomic write batch: all Raft groups on a store share each disk write, so a write lost in a
//! crash is lost for all of them. A restarted peer must therefore not load any state that was never
//! reported as persisted. R8 checks the converse: that no persisted state is lost.

use crate::replica::{Replica, Start};
use crate::violation::{CheckResult, Invariant};

/// Checks that a restarted peer loaded only state that it had persisted. `before` is its state
/// before the restart.
pub(crate) fn check_restart(before: &Replica, start: &Start<'_>) -> CheckResult {
    let disk = &before.disk;
    let last = start.last();
    let durable = disk.log.last();
    let message = if last.index > durable.index {
        format!("restarted with a log up to {last}, but had persisted {durable}")
    } else if start.applied > disk.applied {
        format!(
            "restarted with applied index {}, but had persisted {}",
            start.applied, disk.applied
        )
    } else if start.hard_state.term > disk.hard_state.term {
        format!(
            "restarted in {}, but had persisted {}",
            start.hard_state.term, disk.hard_state.term
        )
    } else {
        return Ok(());
    };
    Err(before.failure(Invariant::AtomicBatch, last.index, message))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::test_cluster::{TestCluster, expect_violation};
    use types::raft::EntryKind;

    #[test]
    fn detects_unpersisted_entry_after_restart() {
        let mut cluster = TestCluster::settled();
        cluster.append(1, EntryKind::Normal);
        let mut correct = cluster.clone();
        correct.restart(1);
        let invalid = cluster.restart_with_unpersisted_log(1);
        assert_eq!(expect_violation(invalid), Invariant::AtomicBatch);
    }
}
