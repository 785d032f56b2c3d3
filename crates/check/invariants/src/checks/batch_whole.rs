//! M14, batch whole: all groups of a store share each disk write. If a crash destroys a write, it
//! is lost for all of them. So after a restart, no peer may have more than was reported for its
//! disk. R8 checks that none has less.

use crate::replica::{Replica, Start};
use crate::violation::{CheckResult, Invariant};

/// Checks a restarted peer. `before` is the peer before the restart.
pub(crate) fn restarted(before: &Replica, start: &Start<'_>) -> CheckResult {
    let disk = &before.disk;
    let (last, durable) = (start.last(), disk.log.last());
    let message = if last.index > durable.index {
        format!("a log up to {last}, durable was {durable}")
    } else if start.applied > disk.applied {
        format!(
            "applied up to {}, durable was {}",
            start.applied, disk.applied
        )
    } else if start.hard_state.term > disk.hard_state.term {
        let (found, durable) = (start.hard_state.term, disk.hard_state.term);
        format!("{found}, durable was {durable}")
    } else {
        return Ok(());
    };
    Err(before.failure(Invariant::BatchWhole, last.index, message))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::test_cluster::{TestCluster, broken};
    use types::raft::EntryKind;

    #[test]
    fn a_peer_that_comes_up_with_what_no_write_brought_is_found() {
        let mut cluster = TestCluster::settled();
        cluster.append(1, EntryKind::Normal);
        let mut honest = cluster.clone();
        honest.restart(1);
        let planted = cluster.restart_with_all(1);
        assert_eq!(broken(planted), Invariant::BatchWhole);
    }
}
