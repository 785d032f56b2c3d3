//! R11, current-term commit: a leader commits by counting replicas only for entries of its own
//! term. Earlier entries are committed indirectly (paper, section 5.4.2 and figure 8).

use types::raft::{LogIndex, Term};

use crate::replica::Replica;
use crate::violation::{CheckResult, Invariant};

/// Checks a quorum commit. `claimed` is the entry's term as reported by the leader.
pub(crate) fn counted(leader: &Replica, to: LogIndex, claimed: Term) -> CheckResult {
    let found = leader.log.term(to);
    if claimed == leader.term && found == Some(claimed) {
        return Ok(());
    }
    let found = found.map_or("none".to_owned(), |term| term.to_string());
    let message = format!(
        "{}, the leader of {}, committed {to} by counting replicas, but its term is {found} \
         (reported as {claimed})",
        leader.peer, leader.term
    );
    Err(leader.failure(Invariant::CurrentTermCommit, to, message))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::test_cluster::{TestCluster, broken, index, peer};
    use types::raft::{CommitEvidence, EntryKind};

    /// Figure 8 of the paper: the leader of term 4 replicated an entry of term 2 to a majority.
    fn figure_8() -> TestCluster {
        let mut cluster = TestCluster::of(5);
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
        let mut cluster = figure_8();
        cluster.append(1, EntryKind::Normal);
        cluster.persist(1);
        cluster.replicate(1, 2);
        cluster.replicate(1, 3);
        cluster.commit(1);
        assert_eq!(cluster.commit_of(1), 2);
    }

    #[test]
    fn detects_quorum_commit_of_old_term_entry() {
        let mut cluster = figure_8();
        let violation = cluster.counted(1, 1).expect_err("it is of term 2");
        assert_eq!(violation.invariant, Invariant::CurrentTermCommit);
        assert_eq!((violation.index.get(), violation.term.get()), (1, 4));
    }

    #[test]
    fn detects_misreported_entry_term() {
        let mut cluster = figure_8();
        let evidence = CommitEvidence::Quorum {
            matched: [1, 2, 3].map(|id| (peer(id), index(1))).to_vec(),
            term: Term::new(4),
            joint: None,
        };
        assert_eq!(
            broken(cluster.committed(1, 1, evidence)),
            Invariant::CurrentTermCommit
        );
    }
}
