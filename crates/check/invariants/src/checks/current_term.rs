//! R11, current-term commit: a leader commits by counting replicas only for entries of its own
//! term. Earlier entries are committed indirectly (paper, section 5.4.2 and figure 8).

use types::raft::{LogIndex, Term};

use crate::replica::Replica;
use crate::violation::{CheckResult, Invariant, or_none};

/// Checks that the entry that a leader commits by counting replicas is from its current term.
/// `claimed` is the entry's term as reported by the leader.
pub(crate) fn check_quorum_commit(leader: &Replica, to: LogIndex, claimed: Term) -> CheckResult {
    let found = leader.log.term(to);
    if claimed == leader.term && found == Some(claimed) {
        return Ok(());
    }
    let found = or_none(found);
    let message = format!(
        "{}, the leader of {}, committed {to} by counting replicas, but that entry has {found} \
         (reported as {claimed})",
        leader.peer, leader.term
    );
    Err(leader.failure(Invariant::CurrentTermCommit, to, message))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::test_cluster::{TestCluster, expect_violation, index, peer};
    use types::raft::{CommitEvidence, EntryKind};

    /// Returns the cluster of figure 8 in the Raft paper: the leader of term 4 has replicated an
    /// entry of term 2 to a majority.
    fn figure_8_cluster() -> TestCluster {
        let mut cluster = TestCluster::new(5);
        cluster.elect(1, 2, &[2, 3]);
        cluster.append(1, EntryKind::Normal);
        cluster.persist(1);
        cluster.replicate(1, 2);
        cluster.elect(5, 3, &[3, 4]);
        cluster.append(5, EntryKind::Normal);
        cluster.persist(5);
        cluster.elect(1, 4, &[2, 3]);
        cluster.replicate(1, 3);
        cluster
    }

    #[test]
    fn old_entry_commits_with_current_term_entry() {
        let mut cluster = figure_8_cluster();
        cluster.append(1, EntryKind::Normal);
        cluster.persist(1);
        cluster.replicate(1, 2);
        cluster.replicate(1, 3);
        cluster.commit_all(1);
        assert_eq!(cluster.commit_index(1), 2);
    }

    #[test]
    fn detects_quorum_commit_of_old_term_entry() {
        let mut cluster = figure_8_cluster();
        let violation =
            cluster.report_quorum_commit(1, 1).expect_err("the entry is from an older term");
        assert_eq!(violation.invariant, Invariant::CurrentTermCommit);
        assert_eq!((violation.index.get(), violation.term.get()), (1, 4));
    }

    #[test]
    fn detects_misreported_entry_term() {
        let mut cluster = figure_8_cluster();
        let evidence = CommitEvidence::Quorum {
            matched: [1, 2, 3].map(|id| (peer(id), index(1))).to_vec(),
            term: Term::new(4),
            joint: None,
        };
        assert_eq!(
            expect_violation(cluster.report_commit(1, 1, evidence)),
            Invariant::CurrentTermCommit
        );
    }
}
