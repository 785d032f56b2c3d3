//! R9, one vote per term: a peer votes for at most one candidate per term (paper, section 5.2).
//! This is checked in memory while a process runs, and on disk across restarts.

use types::id::PeerId;
use types::raft::{HardState, LogIndex};

use crate::replica::Replica;
use crate::violation::{CheckResult, Invariant, failure, or_none};

/// Checks that the peer has not already voted for a different candidate in its current term. A
/// candidate's vote for itself also counts.
pub(crate) fn check_vote(replica: &Replica, candidate: PeerId) -> CheckResult {
    match replica.vote {
        Some(vote) if vote != candidate => {
            let message = format!(
                "{} voted for {candidate} in {} after voting for {vote}",
                replica.peer, replica.term
            );
            Err(replica.failure(Invariant::OneVotePerTerm, LogIndex::ZERO, message))
        }
        _ => Ok(()),
    }
}

/// Checks that a hard state write does not change or clear the vote within a term.
pub(crate) fn check_write(replica: &Replica, next: HardState) -> CheckResult {
    let before = replica.disk.hard_state;
    match before.vote {
        Some(vote) if next.term == before.term && next.vote != Some(vote) => {
            let now = or_none(next.vote);
            let message = format!("its persisted vote changed from {vote} to {now}");
            Err(failure(Invariant::OneVotePerTerm, next.term, LogIndex::ZERO, message))
        }
        _ => Ok(()),
    }
}

/// Checks that a new peer starts with the term and vote of the store's destroyed peer.
pub(crate) fn check_inherited(tombstone: HardState, start: HardState) -> CheckResult {
    let Some(vote) = tombstone.vote else {
        return Ok(());
    };
    if start.term > tombstone.term || (start.term == tombstone.term && start.vote == Some(vote)) {
        return Ok(());
    }
    let message = format!("its destroyed peer voted for {vote}, but the new one could vote again");
    Err(failure(Invariant::OneVotePerTerm, tombstone.term, LogIndex::ZERO, message))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::observation::DiskChange;
    use crate::test_cluster::{TestCluster, expect_violation, peer, term};
    use types::raft::Role;

    fn hard_state_disk_change(vote: Option<u64>, in_term: u64) -> DiskChange {
        let hard_state =
            HardState { term: term(in_term), vote: vote.map(peer), ..HardState::default() };
        DiskChange { hard_state: Some(hard_state), ..DiskChange::default() }
    }

    #[test]
    fn peer_may_repeat_vote_or_change_it_in_next_term() {
        let mut cluster = TestCluster::new(3);
        cluster.elect(1, 1, &[2, 3]);
        cluster.report_vote(2, 1, 1).expect("a vote may be repeated");
        cluster
            .report_disk_write(2, hard_state_disk_change(Some(1), 1))
            .expect("the same vote may be rewritten");
        cluster.elect(3, 2, &[1, 2]);
        assert_eq!(cluster.checker.counts().elections, 2);
    }

    #[test]
    fn only_saved_vote_outlives_peer_that_never_reached_disk() {
        let store = types::id::StoreId::new(2);
        let mut cluster = TestCluster::new(3);
        cluster.elect(1, 1, &[2]);
        let saved = cluster.peer_mut(2).durable;
        cluster.checker.only_group_mut().remove_peer(store);
        cluster.peer_mut(2).durable.term = saved.term.next();
        cluster.start(2).expect("the new peer inherits a later vote from memory");
        cluster.checker.only_group_mut().mark_creation_pending(store);
        cluster.checker.only_group_mut().remove_peer(store);

        cluster.peer_mut(2).durable = saved;
        cluster.clone().start(2).expect("a crash may lose the later vote");
        cluster.peer_mut(2).durable = HardState::default();
        assert_eq!(expect_violation(cluster.start(2)), Invariant::OneVotePerTerm);
    }

    #[test]
    fn detects_vote_lost_with_destroyed_peer() {
        let mut cluster = TestCluster::new(3);
        cluster.elect(1, 1, &[2]);
        cluster.checker.only_group_mut().remove_peer(types::id::StoreId::new(2));
        cluster.clone().start(2).expect("the new peer has the vote");
        cluster.peer_mut(2).durable = HardState::default();
        assert_eq!(expect_violation(cluster.start(2)), Invariant::OneVotePerTerm);
    }

    #[test]
    fn detects_double_vote_in_memory() {
        let mut cluster = TestCluster::new(3);
        cluster.elect(1, 1, &[2]);
        assert_eq!(
            expect_violation(cluster.clone().report_vote(2, 3, 1)),
            Invariant::OneVotePerTerm
        );
        assert_eq!(
            expect_violation(cluster.report_role(2, Role::Candidate, 1)),
            Invariant::OneVotePerTerm
        );
    }

    #[test]
    fn detects_changed_or_cleared_vote_on_disk() {
        let mut cluster = TestCluster::new(3);
        cluster
            .report_disk_write(2, hard_state_disk_change(None, 1))
            .expect("a term may have no vote");
        cluster
            .report_disk_write(2, hard_state_disk_change(Some(1), 1))
            .expect("the first vote should pass");
        assert_eq!(
            expect_violation(
                cluster.clone().report_disk_write(2, hard_state_disk_change(Some(3), 1))
            ),
            Invariant::OneVotePerTerm
        );
        assert_eq!(
            expect_violation(cluster.clone().report_disk_write(2, hard_state_disk_change(None, 1))),
            Invariant::OneVotePerTerm
        );
        cluster
            .report_disk_write(2, hard_state_disk_change(Some(3), 2))
            .expect("a new term allows a new vote");
    }

    #[test]
    fn unpersisted_vote_lost_in_crash_is_ignored() {
        let mut cluster = TestCluster::new(3);
        cluster.enter_term(2, 1);
        cluster.persist(2);
        cluster.report_vote(2, 1, 1).expect("the first vote should pass");
        cluster.restart(2);
        cluster.report_vote(2, 3, 1).expect("the first vote was never sent");
    }
}
