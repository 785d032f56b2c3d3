//! R4, leader completeness: a leader has all entries committed in earlier terms (paper, section
//! 5.4).
//!
//! If votes are delayed, a candidate can win an older term after a newer term has begun. Such a
//! leader need not have the entries committed in later terms.

use types::raft::{LogPosition, Term};

use crate::ledger::Ledger;
use crate::replica::Replica;
use crate::violation::{CheckResult, Invariant, failure};

/// Checks that the new leader of `term` has all entries committed in earlier terms.
pub(crate) fn check_election(replica: &Replica, term: Term, ledger: &Ledger) -> CheckResult {
    match ledger.last_commit_before(term) {
        Some(committed) => check_has_entry(replica, term, committed),
        None => Ok(()),
    }
}

/// Checks that existing leaders of later terms have the entry just committed in `term`.
pub(crate) fn check_commit<'a>(
    replicas: impl Iterator<Item = &'a Replica>,
    term: Term,
    committed: LogPosition,
) -> CheckResult {
    replicas
        .filter(|replica| replica.is_leader() && replica.term > term)
        .try_for_each(|replica| check_has_entry(replica, replica.term, committed))
}

fn check_has_entry(replica: &Replica, term: Term, committed: LogPosition) -> CheckResult {
    if replica.log.has_entry(committed) {
        return Ok(());
    }
    let message = format!(
        "{}, the leader of {term} with a log up to {}, lacks the committed entry {committed}",
        replica.peer,
        replica.log.last()
    );
    Err(failure(Invariant::LeaderCompleteness, term, committed.index, message))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::test_cluster::{TestCluster, expect_violation};
    use types::raft::{EntryKind, Role};

    #[test]
    fn compacted_entries_satisfy_leader_completeness() {
        let mut cluster = TestCluster::settled();
        cluster.compact(2);
        cluster.elect(2, 2, &[3]);
        cluster.write_entry(2, &[3], EntryKind::NoOp);
        cluster.elect(3, 3, &[1]);
        assert_eq!(cluster.checker.counts().leaders, 3);
    }

    #[test]
    fn delayed_leader_may_lack_later_commits() {
        let mut cluster = TestCluster::new(3);
        cluster.campaign(1, 1);
        cluster.elect(2, 2, &[3]);
        cluster.write_entry(2, &[3], EntryKind::NoOp);
        cluster.report_vote_counted(1, 3).expect("a delayed vote should count");
        cluster.become_leader(1, 1);
        assert_eq!(cluster.last_index(1), 0);
    }

    #[test]
    fn detects_leader_missing_committed_entry() {
        let mut cluster = TestCluster::settled();
        let last = cluster.append(1, EntryKind::Normal);
        cluster.persist(1);
        cluster.replicate(1, 2);
        cluster.commit_all(1);
        cluster.campaign(3, 2);
        cluster.grant_vote(2, 3, 2);
        let violation =
            cluster.report_role(3, Role::Leader, 2).expect_err("the new leader lacks entry 4");
        assert_eq!(violation.invariant, Invariant::LeaderCompleteness);
        assert_eq!(violation.index.get(), last);
    }

    #[test]
    fn detects_late_commit_missing_from_newer_leader() {
        let mut cluster = TestCluster::settled();
        let last = cluster.append(1, EntryKind::Normal);
        cluster.persist(1);
        // Peer 2 persists the entry but votes for peer 3, whose log is shorter.
        cluster.replicate(1, 2);
        cluster.elect(3, 2, &[2]);
        assert_eq!(
            expect_violation(cluster.report_quorum_commit(1, last)),
            Invariant::LeaderCompleteness
        );
    }
}
