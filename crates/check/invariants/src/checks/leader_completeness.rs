//! R4, leader completeness: a leader has all entries that were committed in earlier terms (paper,
//! section 5.4).
//!
//! A leader of an earlier term may be elected late, because its votes were delayed. It need not
//! have the entries that later leaders have committed.

use types::raft::{LogPosition, Term};

use crate::ledger::Ledger;
use crate::replica::Replica;
use crate::violation::{CheckResult, Invariant, failure};

/// Checks a new leader of `term`.
pub(crate) fn elected(replica: &Replica, term: Term, ledger: &Ledger) -> CheckResult {
    match ledger.committed_before(term) {
        Some(committed) => holds(replica, term, committed),
        None => Ok(()),
    }
}

/// The leader of `term` commits an entry when there may already be leaders of later terms. They
/// must have the entry, too.
pub(crate) fn committed<'a>(
    replicas: impl Iterator<Item = &'a Replica>,
    term: Term,
    committed: LogPosition,
) -> CheckResult {
    replicas
        .filter(|replica| replica.leads() && replica.term > term)
        .try_for_each(|replica| holds(replica, replica.term, committed))
}

fn holds(replica: &Replica, term: Term, committed: LogPosition) -> CheckResult {
    if replica.log.holds(committed) {
        return Ok(());
    }
    let message = format!(
        "{}, the leader of {term} with a log up to {}, lacks the committed entry {committed}",
        replica.peer,
        replica.log.last()
    );
    Err(failure(
        Invariant::LeaderCompleteness,
        term,
        committed.index,
        message,
    ))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::test_cluster::{TestCluster, broken};
    use types::raft::{EntryKind, Role};

    #[test]
    fn a_leader_whose_log_holds_all_commits_is_fine_after_compaction_too() {
        let mut cluster = TestCluster::settled();
        cluster.compact(2);
        cluster.elect(2, 2, &[3]);
        cluster.write(2, &[3], EntryKind::NoOp);
        cluster.elect(3, 3, &[1]);
        assert_eq!(cluster.checker.counts().leaders, 3);
    }

    #[test]
    fn a_late_leader_of_an_earlier_term_need_not_know_later_commits() {
        let mut cluster = TestCluster::of(3);
        cluster.campaign(1, 1);
        cluster.elect(2, 2, &[3]);
        cluster.write(2, &[3], EntryKind::NoOp);
        cluster
            .vote_counted(1, 3)
            .expect("a vote that was long on its way");
        cluster.win(1, 1);
        assert_eq!(cluster.last(1), 0);
    }

    #[test]
    fn a_leader_without_a_committed_entry_is_found() {
        let mut cluster = TestCluster::settled();
        let last = cluster.append(1, EntryKind::Normal);
        cluster.persist(1);
        cluster.replicate(1, 2);
        cluster.commit(1);
        cluster.campaign(3, 2);
        cluster.grant(2, 3, 2);
        let violation = cluster
            .role(3, Role::Leader, 2)
            .expect_err("it lacks entry 4");
        assert_eq!(violation.invariant, Invariant::LeaderCompleteness);
        assert_eq!(violation.index.get(), last);
    }

    #[test]
    fn a_commit_that_a_later_leader_lacks_is_found_when_it_comes_late() {
        let mut cluster = TestCluster::settled();
        let last = cluster.append(1, EntryKind::Normal);
        cluster.persist(1);
        // Peer 2 writes the entry to disk, but votes for peer 3, whose log is shorter.
        cluster.replicate(1, 2);
        cluster.elect(3, 2, &[2]);
        assert_eq!(
            broken(cluster.counted(1, last)),
            Invariant::LeaderCompleteness
        );
    }
}
