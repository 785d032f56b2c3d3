//! R1, election safety: there is at most one leader in each term, over the whole run (paper,
//! section 5.2). Each leader was elected by a quorum.

use types::id::StoreId;
use types::raft::{LogIndex, Term};
use types::sorted::SortedMap;

use crate::checks::membership::format_members;
use crate::quorum::decides;
use crate::replica::Replica;
use crate::violation::{CheckResult, FailedCheck, Invariant, failure};

#[derive(Debug, Clone, Default)]
pub(crate) struct Leaders {
    by_term: SortedMap<Term, StoreId>,
    last_elected: Option<StoreId>,
}

impl Leaders {
    /// Records that a store became leader of `term`. No store can do this twice in a term: a leader
    /// that stepped down needs a new term. Returns whether the previous leader was another store.
    pub(crate) fn elect(&mut self, store: StoreId, term: Term) -> Result<bool, FailedCheck> {
        if let Some(first) = self.by_term.insert(term, store) {
            return Err(failure(
                Invariant::ElectionSafety,
                term,
                LogIndex::ZERO,
                format!("{store} became leader of {term}, which {first} had won before"),
            ));
        }
        let before = self.last_elected.replace(store);
        Ok(before.is_some_and(|before| before != store))
    }

    pub(crate) fn of(&self, term: Term) -> Option<StoreId> {
        self.by_term.get(&term).copied()
    }

    /// The latest term with a leader, and that leader.
    pub(crate) fn newest(&self) -> Option<(Term, StoreId)> {
        let (term, store) = self.by_term.last_key_value()?;
        Some((*term, *store))
    }
}

/// The votes of a new leader must be a quorum of its members. Learners do not count.
pub(crate) fn by_majority(replica: &Replica, term: Term) -> CheckResult {
    let yes = |peer| replica.votes.contains(&(peer, true));
    match replica.applied_config.membership() {
        Some(membership) if decides(membership, yes) => Ok(()),
        Some(membership) => {
            let voters = replica.votes.iter().filter(|(_, granted)| *granted);
            let names: Vec<String> = voters.map(|(peer, _)| peer.to_string()).collect();
            let message = format!(
                "{} won {term} with the votes of [{}], its membership is {}",
                replica.peer,
                names.join(" "),
                format_members(membership)
            );
            Err(failure(
                Invariant::ElectionSafety,
                term,
                LogIndex::ZERO,
                message,
            ))
        }
        None => {
            let message = "the members that it counts with were never reported";
            Err(failure(
                Invariant::ElectionSafety,
                term,
                LogIndex::ZERO,
                message,
            ))
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::test_cluster::{TestCluster, broken, peer, voters};
    use types::raft::{ConfState, Role};

    #[test]
    fn leaders_of_different_terms_are_fine_however_late_the_older_one_is_elected() {
        let mut cluster = TestCluster::of(5);
        cluster.campaign(1, 1);
        cluster.grant(4, 1, 1);
        cluster.elect(2, 2, &[3, 5]);
        cluster.grant(3, 2, 2);
        cluster
            .vote_counted(1, 5)
            .expect("a vote that was long on its way");
        cluster.win(1, 1);
        assert_eq!(cluster.checker.counts().leaders, 2);
        assert_eq!(cluster.checker.counts().leader_changes, 1);
    }

    #[test]
    fn a_second_leader_of_a_term_is_found_long_after_the_first_has_gone() {
        let mut cluster = TestCluster::settled();
        cluster.elect(2, 2, &[1, 3]);
        cluster.elect(3, 3, &[1, 2]);
        cluster.restart(2);
        cluster.restart(1);
        let violation = cluster.role(1, Role::Leader, 3).expect_err("3 won it");
        assert_eq!(violation.invariant, Invariant::ElectionSafety);
        assert!(
            violation.to_string().contains("S1 became leader of T3"),
            "{violation}"
        );
    }

    #[test]
    fn a_store_that_lost_its_office_does_not_win_the_same_term_again() {
        let mut cluster = TestCluster::settled();
        cluster
            .role(1, Role::Follower, 1)
            .expect("no quorum was heard");
        assert_eq!(
            broken(cluster.role(1, Role::Leader, 1)),
            Invariant::ElectionSafety
        );
    }

    #[test]
    fn a_leader_elected_by_less_than_a_majority_of_each_half_is_found() {
        let mut cluster = TestCluster::settled();
        for new_peer in [4, 5] {
            cluster.start(new_peer).expect("it holds nothing");
            cluster.follow_leader(new_peer, 1, 1);
        }
        let joint = ConfState {
            outgoing: voters(&[1, 2, 3]).voters,
            ..voters(&[1, 4, 5])
        };
        cluster.change(1, &[2, 3], &joint);
        cluster.campaign(1, 2);
        cluster.grant(2, 1, 2);
        cluster.grant(3, 1, 2);
        assert_eq!(
            broken(cluster.clone().role(1, Role::Leader, 2)),
            Invariant::ElectionSafety
        );
        cluster.grant(4, 1, 2);
        cluster.win(1, 2);
    }

    #[test]
    fn a_leader_elected_by_half_of_an_even_group_or_by_a_learner_is_found() {
        let mut cluster = TestCluster::of(4);
        cluster.campaign(1, 1);
        cluster.grant(2, 1, 1);
        assert_eq!(
            broken(cluster.role(1, Role::Leader, 1)),
            Invariant::ElectionSafety
        );
        let mut cluster = TestCluster::settled();
        cluster.start(4).expect("it holds nothing");
        cluster.follow_leader(4, 1, 1);
        let learning = ConfState {
            learners: vec![peer(4)],
            ..voters(&[1, 2, 3])
        };
        cluster.change(1, &[2, 3], &learning);
        cluster.campaign(1, 2);
        cluster.grant(4, 1, 2);
        assert_eq!(
            broken(cluster.role(1, Role::Leader, 2)),
            Invariant::ElectionSafety
        );
    }
}
