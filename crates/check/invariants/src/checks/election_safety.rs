//! R1, election safety: at most one leader is elected per term over the whole run (paper, section
//! 5.2). R18: every leader is elected by a quorum.

use types::raft::{LogIndex, Term};
use types::{id::StoreId, sorted::SortedMap};

use crate::checks::membership::format_members;
use crate::quorum::is_quorum;
use crate::replica::Replica;
use crate::violation::{CheckResult, FailedCheck, Invariant, failure};

#[derive(Debug, Clone, Default)]
pub(crate) struct Leaders {
    by_term: SortedMap<Term, StoreId>,
    last_elected: Option<StoreId>,
}

impl Leaders {
    /// Records that `store` became leader of `term`, and returns whether leadership moved to a
    /// different store. Fails if the term already had a leader, even on the same store, because a
    /// leader that steps down can be reelected only in a later term.
    pub(crate) fn record_election(
        &mut self,
        store: StoreId,
        term: Term,
    ) -> Result<bool, FailedCheck> {
        if let Some(first) = self.by_term.insert(term, store) {
            return Err(failure(
                Invariant::ElectionSafety,
                term,
                LogIndex::ZERO,
                format!("{store} became leader of {term}, which {first} had already won"),
            ));
        }
        let before = self.last_elected.replace(store);
        Ok(before.is_some_and(|before| before != store))
    }

    pub(crate) fn leader_of(&self, term: Term) -> Option<StoreId> {
        self.by_term.get(&term).copied()
    }

    /// Returns the highest term that has a leader, and that leader's store.
    pub(crate) fn newest_leader(&self) -> Option<(Term, StoreId)> {
        let (term, store) = self.by_term.last_key_value()?;
        Some((*term, *store))
    }
}

/// Checks that a quorum of voters elected the new leader. Learners do not count.
pub(crate) fn check_vote_quorum(replica: &Replica, term: Term) -> CheckResult {
    let yes = |peer| replica.votes.contains(&(peer, true));
    let message = match replica.applied_config.membership() {
        Some(membership) if is_quorum(membership, yes) => return Ok(()),
        Some(membership) => {
            let names: Vec<String> = replica
                .votes
                .iter()
                .filter(|(_, granted)| *granted)
                .map(|(peer, _)| peer.to_string())
                .collect();
            format!(
                "{} won {term} with votes from [{}], but its membership is {}",
                replica.peer,
                names.join(" "),
                format_members(membership)
            )
        }
        None => "its membership was never reported".to_owned(),
    };
    Err(failure(Invariant::ElectedByQuorum, term, LogIndex::ZERO, message))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::test_cluster::{TestCluster, conf_with_voters, expect_violation, peer};
    use types::raft::{ConfState, Role};

    #[test]
    fn delayed_election_in_older_term_is_allowed() {
        let mut cluster = TestCluster::new(5);
        cluster.campaign(1, 1);
        cluster.grant_vote(4, 1, 1);
        cluster.elect(2, 2, &[3, 5]);
        cluster.grant_vote(3, 2, 2);
        cluster.report_vote_counted(1, 5).expect("a delayed vote should count");
        cluster.become_leader(1, 1);
        assert_eq!(cluster.checker.counts().leaders, 2);
        assert_eq!(cluster.checker.counts().leader_changes, 1);
    }

    #[test]
    fn detects_second_leader_in_term_after_first_is_gone() {
        let mut cluster = TestCluster::settled();
        cluster.elect(2, 2, &[1, 3]);
        cluster.elect(3, 3, &[1, 2]);
        cluster.restart(2);
        cluster.restart(1);
        let violation =
            cluster.report_role(1, Role::Leader, 3).expect_err("peer 3 already won term 3");
        assert_eq!(violation.invariant, Invariant::ElectionSafety);
        assert!(violation.to_string().contains("S1 became leader of T3"), "{violation}");
    }

    #[test]
    fn detects_same_store_winning_term_twice() {
        let mut cluster = TestCluster::settled();
        cluster.report_role(1, Role::Follower, 1).expect("a leader may step down");
        assert_eq!(
            expect_violation(cluster.report_role(1, Role::Leader, 1)),
            Invariant::ElectionSafety
        );
    }

    #[test]
    fn detects_election_without_joint_quorum() {
        let mut cluster = TestCluster::settled();
        for new_peer in [4, 5] {
            cluster.start(new_peer).expect("an empty peer is always valid");
            cluster.follow_leader(new_peer, 1, 1);
        }
        let joint = ConfState {
            outgoing: conf_with_voters(&[1, 2, 3]).voters,
            ..conf_with_voters(&[1, 4, 5])
        };
        cluster.change_membership(1, &[2, 3], &joint);
        cluster.campaign(1, 2);
        cluster.grant_vote(2, 1, 2);
        cluster.grant_vote(3, 1, 2);
        assert_eq!(
            expect_violation(cluster.clone().report_role(1, Role::Leader, 2)),
            Invariant::ElectedByQuorum
        );
        cluster.grant_vote(4, 1, 2);
        cluster.become_leader(1, 2);
    }

    #[test]
    fn detects_election_by_tie_or_learner_vote() {
        let mut cluster = TestCluster::new(4);
        cluster.campaign(1, 1);
        cluster.grant_vote(2, 1, 1);
        assert_eq!(
            expect_violation(cluster.report_role(1, Role::Leader, 1)),
            Invariant::ElectedByQuorum
        );
        let mut cluster = TestCluster::settled();
        cluster.start(4).expect("an empty peer is always valid");
        cluster.follow_leader(4, 1, 1);
        let learning = ConfState { learners: vec![peer(4)], ..conf_with_voters(&[1, 2, 3]) };
        cluster.change_membership(1, &[2, 3], &learning);
        cluster.campaign(1, 2);
        cluster.grant_vote(4, 1, 2);
        assert_eq!(
            expect_violation(cluster.report_role(1, Role::Leader, 2)),
            Invariant::ElectedByQuorum
        );
    }
}
