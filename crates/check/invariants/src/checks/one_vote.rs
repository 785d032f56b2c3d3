//! R9, one vote per term: a peer votes for at most one candidate per term (paper, section 5.2).
//! This is checked in memory while a process runs, and on disk across restarts.

use types::id::PeerId;
use types::raft::{HardState, LogIndex};

use crate::replica::Replica;
use crate::violation::{CheckResult, Invariant, failure};

/// Checks a vote in the current term. A candidate votes for itself.
pub(crate) fn given(replica: &Replica, candidate: PeerId) -> CheckResult {
    match replica.vote {
        Some(vote) if vote != candidate => {
            let (peer, term) = (replica.peer, replica.term);
            let message = format!("{peer} voted for {candidate} in {term} after voting for {vote}");
            Err(replica.failure(Invariant::OneVotePerTerm, LogIndex::ZERO, message))
        }
        _ => Ok(()),
    }
}

/// Checks that a hard state write does not change or clear the vote within a term.
pub(crate) fn written(replica: &Replica, next: HardState) -> CheckResult {
    let before = replica.disk.hard_state;
    match before.vote {
        Some(vote) if next.term == before.term && next.vote != Some(vote) => {
            let now = next.vote.map_or("none".to_owned(), |peer| peer.to_string());
            let message = format!("its persisted vote changed from {vote} to {now}");
            Err(failure(
                Invariant::OneVotePerTerm,
                next.term,
                LogIndex::ZERO,
                message,
            ))
        }
        _ => Ok(()),
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::observation::DiskChange;
    use crate::test_cluster::{TestCluster, broken, peer, term};
    use types::raft::Role;

    fn disk(vote: Option<u64>, in_term: u64) -> DiskChange {
        let hard_state = HardState {
            term: term(in_term),
            vote: vote.map(peer),
            ..HardState::default()
        };
        DiskChange {
            hard_state: Some(hard_state),
            ..DiskChange::default()
        }
    }

    #[test]
    fn vote_may_repeat_and_resets_in_next_term() {
        let mut cluster = TestCluster::of(3);
        cluster.elect(1, 1, &[2, 3]);
        cluster.voted(2, 1, 1).expect("asked again");
        cluster.disk(2, disk(Some(1), 1)).expect("the same vote");
        cluster.elect(3, 2, &[1, 2]);
        assert_eq!(cluster.checker.counts().elections, 2);
    }

    #[test]
    fn detects_double_vote_in_memory() {
        let mut cluster = TestCluster::of(3);
        cluster.elect(1, 1, &[2]);
        assert_eq!(
            broken(cluster.clone().voted(2, 3, 1)),
            Invariant::OneVotePerTerm
        );
        assert_eq!(
            broken(cluster.role(2, Role::Candidate, 1)),
            Invariant::OneVotePerTerm
        );
    }

    #[test]
    fn detects_changed_or_cleared_vote_on_disk() {
        let mut cluster = TestCluster::of(3);
        cluster
            .disk(2, disk(None, 1))
            .expect("a term without a vote");
        cluster
            .disk(2, disk(Some(1), 1))
            .expect("the vote of that term");
        assert_eq!(
            broken(cluster.clone().disk(2, disk(Some(3), 1))),
            Invariant::OneVotePerTerm
        );
        assert_eq!(
            broken(cluster.clone().disk(2, disk(None, 1))),
            Invariant::OneVotePerTerm
        );
        cluster.disk(2, disk(Some(3), 2)).expect("another term");
    }

    #[test]
    fn unpersisted_vote_lost_in_crash_is_ignored() {
        let mut cluster = TestCluster::of(3);
        cluster.enter_term(2, 1);
        cluster.persist(2);
        cluster.voted(2, 1, 1).expect("the first");
        cluster.restart(2);
        cluster
            .voted(2, 3, 1)
            .expect("nobody was told of the first");
    }
}
