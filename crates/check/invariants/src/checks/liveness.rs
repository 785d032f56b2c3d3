//! R17, liveness: once all faults have ended, the group eventually has one leader, identical and
//! fully committed logs, identical data and no joint configuration, and it commits a new write.

use types::id::StoreId;
use types::raft::{LogIndex, Role};

use crate::checks::membership::format_members;
use crate::checks::state_machine::AppliedHashes;
use crate::ledger::Ledger;
use crate::replica::Replica;
use crate::violation::{CheckResult, FailedCheck, Invariant};

/// Checks that the running, connected `replicas` have converged. `written` is the index of a write
/// that was proposed after the faults ended.
pub(crate) fn check_converged(
    replicas: &[&Replica],
    written: LogIndex,
    ledger: &Ledger,
    applied: &AppliedHashes,
) -> CheckResult {
    let Some(leader) = replicas.iter().find(|replica| replica.is_leader()) else {
        return match replicas.first() {
            Some(replica) => Err(liveness_failure(replica, "there is no leader".to_owned())),
            None => Ok(()),
        };
    };
    check_not_in_joint_config(leader)?;
    check_fully_committed(leader)?;
    for replica in replicas {
        check_follows_leader(replica, leader)?;
        check_log_matches_leader(replica, leader, ledger)?;
        check_data_matches_leader(replica, leader, applied)?;
        check_not_in_joint_config(replica)?;
    }
    let is_written = leader.commit >= written && ledger.commit_index() >= written;
    if is_written {
        Ok(())
    } else {
        let message = format!("{written} is not committed; the commit index is {}", leader.commit);
        Err(liveness_failure(leader, message))
    }
}

/// Returns a liveness failure because `store` should host a member of the group but never started.
/// `other` is any peer that did start, and supplies the term for the failure. Returns `Ok` if no
/// peer has started.
pub(crate) fn fail_on_missing_store(store: StoreId, other: Option<&Replica>) -> CheckResult {
    match other {
        Some(replica) => Err(liveness_failure(replica, format!("{store} never started"))),
        None => Ok(()),
    }
}

fn check_follows_leader(replica: &Replica, leader: &Replica) -> CheckResult {
    let is_same = replica.store == leader.store;
    let follows = replica.role == Role::Follower && replica.leader == Some(leader.peer);
    if replica.term == leader.term && (is_same || follows) {
        return Ok(());
    }
    let message = format!(
        "{} is a {:?} in {}, but {} is the leader in {}",
        replica.peer, replica.role, replica.term, leader.peer, leader.term
    );
    Err(liveness_failure(replica, message))
}

fn check_log_matches_leader(replica: &Replica, leader: &Replica, ledger: &Ledger) -> CheckResult {
    let last = replica.log.last();
    let leader_last = leader.log.last();
    if last != leader_last || replica.commit != leader.commit {
        let message = format!(
            "{} has last entry {last} and commit {}, but {} has {leader_last} and {}",
            replica.peer, replica.commit, leader.peer, leader.commit
        );
        return Err(liveness_failure(replica, message));
    }
    // Equal last entries imply equal logs (R3), but only if a prefix hash was reported.
    if last.index > LogIndex::ZERO && replica.commit == last.index && ledger.prefix_hash(last) == 0
    {
        let message = format!("no hash was reported for the log up to {last}");
        return Err(liveness_failure(replica, message));
    }
    Ok(())
}

/// Checks that the leader's log is fully committed. An uncommitted entry may be a membership
/// change, and the set of required peers is unknown until it is applied.
fn check_fully_committed(leader: &Replica) -> CheckResult {
    let last = leader.log.last();
    if last.index == leader.commit {
        return Ok(());
    }
    let message =
        format!("{} has a log up to {last} and committed only {}", leader.peer, leader.commit);
    Err(liveness_failure(leader, message))
}

fn check_data_matches_leader(
    replica: &Replica,
    leader: &Replica,
    applied: &AppliedHashes,
) -> CheckResult {
    let own = replica.applied;
    let leaders = leader.applied;
    if own != leader.commit || own != leaders {
        let message = format!(
            "{} applied {own} and {} applied {leaders}, but the commit index is {}",
            replica.peer, leader.peer, leader.commit
        );
        return Err(liveness_failure(replica, message));
    }
    // Equal applied indexes imply equal data (R5), but only if a data hash was reported.
    if own > LogIndex::ZERO && !applied.has_hash(own) {
        return Err(liveness_failure(
            replica,
            format!("no hash was reported for the data at {own}"),
        ));
    }
    Ok(())
}

/// Checks that the peer has left the joint configuration.
fn check_not_in_joint_config(replica: &Replica) -> CheckResult {
    match replica.applied_config.membership() {
        Some(membership) if membership.is_joint() => {
            let message = format!(
                "{} is still in a joint configuration: {}",
                replica.peer,
                format_members(membership)
            );
            Err(replica.failure(Invariant::Liveness, replica.commit, message))
        }
        _ => Ok(()),
    }
}

fn liveness_failure(replica: &Replica, message: String) -> FailedCheck {
    replica.failure(Invariant::Liveness, replica.commit, message)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::checker::ConvergenceInput;
    use crate::test_cluster::{
        ObserveResult, REGION, TestCluster, conf_with_voters, expect_violation,
    };
    use types::raft::{ConfState, EntryKind};

    fn check_cluster_converged(cluster: &TestCluster, written: u64) -> ObserveResult {
        let stores = [1, 2, 3].map(StoreId::new);
        let input =
            ConvergenceInput { region: REGION, stores: &stores, written: LogIndex::new(written) };
        cluster.checker.check_converged(cluster.moment(), &input)
    }

    #[test]
    fn converged_group_passes() {
        let mut cluster = TestCluster::settled();
        check_cluster_converged(&cluster, 3).expect("group should have converged");
        cluster.append(1, EntryKind::Normal);
        cluster.persist(1);
        cluster.elect(2, 2, &[3]);
        cluster.follow_leader(1, 2, 2);
        let written = cluster.write_entry(2, &[1, 3], EntryKind::NoOp);
        check_cluster_converged(&cluster, written)
            .expect("group should converge after the election");
    }

    #[test]
    fn detects_missing_leader() {
        let mut cluster = TestCluster::settled();
        cluster.restart(1);
        assert_eq!(expect_violation(check_cluster_converged(&cluster, 3)), Invariant::Liveness);
    }

    #[test]
    fn detects_follower_with_wrong_leader_or_term() {
        let mut cluster = TestCluster::settled();
        cluster.follow_leader(3, 2, 1);
        assert_eq!(expect_violation(check_cluster_converged(&cluster, 3)), Invariant::Liveness);
        let mut cluster = TestCluster::settled();
        cluster.enter_term(3, 2);
        assert_eq!(expect_violation(check_cluster_converged(&cluster, 3)), Invariant::Liveness);
    }

    #[test]
    fn detects_unequal_logs() {
        let mut cluster = TestCluster::settled();
        cluster.write_entry(1, &[2], EntryKind::Normal);
        let violation = check_cluster_converged(&cluster, 4).expect_err("peer 3 is lagging");
        assert_eq!(violation.invariant, Invariant::Liveness);
        assert!(violation.message.contains("P3 has last entry 3@T1"), "{violation}");
    }

    #[test]
    fn detects_unapplied_entries() {
        let mut cluster = TestCluster::settled();
        cluster.append(1, EntryKind::Normal);
        cluster.persist(1);
        for other in [2, 3] {
            cluster.replicate(1, other);
        }
        cluster.commit_all(1);
        cluster.apply(1);
        for other in [2, 3] {
            cluster.advance_follower_commit(other, 4);
        }
        cluster.apply(2);
        assert_eq!(expect_violation(check_cluster_converged(&cluster, 4)), Invariant::Liveness);
        cluster.apply(3);
        check_cluster_converged(&cluster, 4).expect("should pass once all peers have applied");
    }

    #[test]
    fn detects_uncommitted_conf_change_in_equal_logs() {
        let mut cluster = TestCluster::settled();
        cluster.append(1, EntryKind::ConfChange);
        cluster.persist(1);
        for other in [2, 3] {
            cluster.replicate(1, other);
        }
        assert_eq!(expect_violation(check_cluster_converged(&cluster, 3)), Invariant::Liveness);
        cluster.commit_all(1);
        cluster.apply(1);
        for other in [2, 3] {
            cluster.advance_follower_commit(other, 4);
            cluster.apply(other);
        }
        check_cluster_converged(&cluster, 3).expect("should pass once the change is applied");
    }

    #[test]
    fn detects_uncommitted_write() {
        let cluster = TestCluster::settled();
        assert_eq!(expect_violation(check_cluster_converged(&cluster, 4)), Invariant::Liveness);
    }

    #[test]
    fn group_converges_after_same_leader_is_reelected() {
        let mut cluster = TestCluster::settled();
        cluster.campaign(1, 2);
        cluster.grant_vote(2, 1, 2);
        cluster.become_leader(1, 2);
        let written = cluster.append(1, EntryKind::NoOp);
        cluster.persist(1);
        cluster.enter_term(3, 2);
        for other in [2, 3] {
            cluster.replicate(1, other);
        }
        cluster.commit_all(1);
        cluster.apply(1);
        for other in [2, 3] {
            cluster.advance_follower_commit(other, written);
            cluster.apply(other);
        }
        check_cluster_converged(&cluster, written).expect("all peers still follow peer 1");
    }

    #[test]
    fn detects_missing_data_hash() {
        let mut cluster = TestCluster::new(1);
        cluster.elect(1, 1, &[]);
        cluster.append(1, EntryKind::NoOp);
        cluster.persist(1);
        cluster.commit_all(1);
        cluster.peer_mut(1).applied = 1;
        let stores = [StoreId::new(1)];
        let input = ConvergenceInput { region: REGION, stores: &stores, written: LogIndex::new(1) };
        let converged =
            |cluster: &TestCluster| cluster.checker.check_converged(cluster.moment(), &input);
        assert_eq!(expect_violation(converged(&cluster)), Invariant::Liveness);
        cluster.apply(1);
        converged(&cluster).expect("should pass once the hash is reported");
    }

    #[test]
    fn detects_store_that_never_started() {
        let cluster = TestCluster::settled();
        let stores = [1, 2, 3, 4].map(StoreId::new);
        let input = ConvergenceInput { region: REGION, stores: &stores, written: LogIndex::new(3) };
        let outcome = cluster.checker.check_converged(cluster.moment(), &input);
        assert_eq!(expect_violation(outcome), Invariant::Liveness);
    }

    #[test]
    fn detects_stuck_joint_configuration() {
        let mut cluster = TestCluster::settled();
        let joint = ConfState {
            outgoing: conf_with_voters(&[1, 2, 3]).voters,
            ..conf_with_voters(&[1, 2])
        };
        cluster.change_membership(1, &[2, 3], &joint);
        assert_eq!(expect_violation(check_cluster_converged(&cluster, 4)), Invariant::Liveness);
        cluster.change_membership(1, &[2, 3], &conf_with_voters(&[1, 2]));
        check_cluster_converged(&cluster, 5).expect("should pass after leaving the joint state");
    }
}
