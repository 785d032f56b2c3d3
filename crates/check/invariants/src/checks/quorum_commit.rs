//! R6, committed on quorum: an entry is committed only after a quorum has persisted it (paper,
//! section 5.3).
//!
//! The check computes majorities from the reported disk writes instead of trusting the leader's
//! match indexes.

use types::raft::{ConfState, LogIndex, LogPosition};
use types::{
    id::{PeerId, StoreId},
    sorted::SortedMap,
};

use crate::checks::membership::Memberships;
use crate::ledger::Ledger;
use crate::mirror::LogMirror;
use crate::quorum::is_quorum;
use crate::replica::Replica;
use crate::violation::{CheckResult, FailedCheck, Invariant};

/// A view of the persisted logs of all of a group's current and removed peers.
#[derive(Debug, Clone, Copy)]
pub(crate) struct Disks<'a> {
    pub(crate) replicas: &'a SortedMap<StoreId, Replica>,
    pub(crate) store_of_peer: &'a SortedMap<PeerId, StoreId>,
    /// The persisted log of each removed peer at the time of its removal.
    pub(crate) removed: &'a SortedMap<PeerId, LogMirror>,
}

impl Disks<'_> {
    /// Whether `peer` has persisted the entry `at`, or `None` if the peer has never started.
    fn has_persisted(&self, peer: PeerId, at: LogPosition) -> Option<bool> {
        let replica = self.replicas.get(self.store_of_peer.get(&peer)?);
        match replica.filter(|replica| replica.peer == peer) {
            Some(replica) => Some(replica.disk.log.has_entry(at)),
            None => match self.removed.get(&peer) {
                Some(log) => Some(log.has_entry(at)),
                None => replica.map(|_| false),
            },
        }
    }
}

/// Checks that a quorum has the entry at `to` on disk when a leader commits it.
pub(crate) fn check_quorum_commit(leader: &Replica, to: LogIndex, disks: Disks<'_>) -> CheckResult {
    if !leader.is_leader() {
        let message =
            format!("{}, a {:?}, committed {to} by counting replicas", leader.peer, leader.role);
        return Err(leader.failure(Invariant::CommittedOnQuorum, to, message));
    }
    let Some(membership) = leader.applied_config.membership() else {
        let message = "its membership was never reported";
        return Err(leader.failure(Invariant::CommittedOnQuorum, to, message));
    };
    let Some(at) = leader.log.position(to) else {
        let message = format!("{} committed {to}, which is not in its log", leader.peer);
        return Err(leader.failure(Invariant::CommittedOnQuorum, to, message));
    };
    if is_quorum(membership, |peer| disks.has_persisted(peer, at) == Some(true)) {
        Ok(())
    } else {
        Err(no_quorum_failure(leader, at, membership, disks))
    }
}

/// Checks that a follower commits only entries that a leader has already committed.
pub(crate) fn check_follower_commit(
    replica: &Replica,
    to: LogIndex,
    ledger: &Ledger,
) -> CheckResult {
    if to <= ledger.commit_index() {
        return Ok(());
    }
    let message = format!(
        "{} committed {to} as a follower, but no leader committed beyond {}",
        replica.peer,
        ledger.commit_index()
    );
    Err(replica.failure(Invariant::CommittedOnQuorum, to, message))
}

/// Checks the commit index `to` that a peer loaded at startup.
///
/// If the leader crashed right after committing, the checker may not have observed the commit. The
/// entry must then be persisted on a quorum of the peer's own membership or of the group's newest
/// membership. Peers that never started are assumed to have the entry.
pub(crate) fn check_restart(
    replica: &Replica,
    to: LogIndex,
    memberships: &Memberships,
    ledger: &Ledger,
    disks: Disks<'_>,
) -> CheckResult {
    // After a reload, the only peer that applied the next membership change may be gone. The
    // quorum for the entries after that change is then unknown.
    let to = match replica.applied_config.next_change() {
        Some(change) if !memberships.is_complete() => to.min(change),
        _ => to,
    };
    let membership = replica.applied_config.membership();
    let Some((membership, at)) = membership.zip(replica.log.position(to)) else {
        return Ok(());
    };
    let is_held = |peer| disks.has_persisted(peer, at).unwrap_or(true);
    let is_on_quorum = |membership: &ConfState| is_quorum(membership, is_held);
    let newest = memberships.newest_membership();
    if to <= ledger.commit_index() || is_on_quorum(membership) || newest.is_some_and(is_on_quorum) {
        Ok(())
    } else {
        Err(no_quorum_failure(replica, at, membership, disks))
    }
}

fn no_quorum_failure(
    replica: &Replica,
    at: LogPosition,
    membership: &ConfState,
    disks: Disks<'_>,
) -> FailedCheck {
    let names = |peers: &[PeerId]| {
        let durable = peers.iter().filter(|peer| disks.has_persisted(**peer, at) == Some(true));
        let names: Vec<String> = durable.map(ToString::to_string).collect();
        format!("[{}] of {}", names.join(" "), peers.len())
    };
    let mut message = format!(
        "{} committed {at}, which is persisted only on {}",
        replica.peer,
        names(&membership.voters)
    );
    if membership.is_joint() {
        message.push_str(" and on outgoing voters ");
        message.push_str(&names(&membership.outgoing));
    }
    replica.failure(Invariant::CommittedOnQuorum, at.index, message)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::test_cluster::{TestCluster, conf_with_voters, expect_violation, index, peer};
    use types::raft::{CommitEvidence, EntryKind, Role};
    use types::view::FactBody;

    #[test]
    fn restarted_peer_counts_toward_quorum() {
        let mut cluster = TestCluster::settled();
        cluster.append(1, EntryKind::Normal);
        cluster.persist(1);
        cluster.replicate(1, 3);
        cluster.restart(3);
        cluster.commit_all(1);
        assert_eq!(cluster.checker.counts().commits, 4);
    }

    #[test]
    fn detects_commit_of_unpersisted_entry() {
        let mut cluster = TestCluster::settled();
        let last = cluster.append(1, EntryKind::Normal);
        cluster.persist(1);
        cluster.copy_log(1, 2);
        cluster.copy_log(1, 3);
        let violation = cluster.report_quorum_commit(1, last).expect_err("expected a violation");
        assert_eq!(violation.invariant, Invariant::CommittedOnQuorum);
        assert!(violation.message.contains("only on [P1] of 3"), "{violation}");
    }

    #[test]
    fn removed_peer_counts_only_for_entries_it_held() {
        let mut cluster = TestCluster::settled();
        let last = cluster.append(1, EntryKind::ConfChange);
        cluster.persist(1);
        cluster.replicate(1, 2);
        cluster
            .report_fact(2, FactBody::PeerRemoved { peer: peer(2) })
            .expect("the removal should pass");
        cluster.clone().report_quorum_commit(1, last).expect("two of three peers had the entry");
        let later = cluster.append(1, EntryKind::Normal);
        cluster.persist(1);
        assert_eq!(
            expect_violation(cluster.report_quorum_commit(1, later)),
            Invariant::CommittedOnQuorum
        );
    }

    #[test]
    fn joint_commit_requires_both_majorities() {
        let mut cluster = TestCluster::settled();
        cluster.start(4).expect("a new peer should start");
        cluster.start(5).expect("a new peer should start");
        let joint =
            ConfState { outgoing: cluster.conf.voters.clone(), ..conf_with_voters(&[1, 4, 5]) };
        cluster.change_membership(1, &[2, 3], &joint);
        let last = cluster.append(1, EntryKind::Normal);
        cluster.persist(1);
        cluster.follow_leader(4, 1, 1);
        cluster.replicate(1, 2);
        cluster.replicate(1, 3);
        let outcome = cluster.clone().report_quorum_commit(1, last);
        assert_eq!(expect_violation(outcome), Invariant::CommittedOnQuorum);
        cluster.replicate(1, 4);
        cluster.report_quorum_commit(1, last).expect("both majorities have the entry");
    }

    #[test]
    fn learner_does_not_count_toward_quorum() {
        let mut cluster = TestCluster::settled();
        cluster.start(4).expect("a new peer should start");
        let with_learner = ConfState { learners: vec![peer(4)], ..cluster.conf.clone() };
        cluster.change_membership(1, &[2, 3], &with_learner);
        let last = cluster.append(1, EntryKind::Normal);
        cluster.persist(1);
        cluster.follow_leader(4, 1, 1);
        cluster.replicate(1, 4);
        assert_eq!(
            expect_violation(cluster.report_quorum_commit(1, last)),
            Invariant::CommittedOnQuorum
        );
    }

    #[test]
    fn detects_quorum_commit_by_non_leader() {
        let mut cluster = TestCluster::settled();
        cluster.append(1, EntryKind::Normal);
        cluster.persist(1);
        cluster.replicate(1, 2);
        cluster.report_role(1, Role::Follower, 1).expect("a leader may step down");
        assert_eq!(
            expect_violation(cluster.report_quorum_commit(1, 4)),
            Invariant::CommittedOnQuorum
        );
    }

    #[test]
    fn detects_follower_committing_ahead_of_leader() {
        let mut cluster = TestCluster::settled();
        let last = cluster.append(1, EntryKind::Normal);
        cluster.persist(1);
        cluster.replicate(1, 2);
        assert_eq!(
            expect_violation(cluster.clone().report_follower_commit(2, last)),
            Invariant::CommittedOnQuorum
        );
        cluster.commit_all(1);
        cluster.advance_follower_commit(2, last);
    }

    #[test]
    fn reload_excuses_only_entries_after_a_committed_membership_change() {
        for is_change_on_quorum in [true, false] {
            let mut cluster = TestCluster::settled();
            cluster.append(1, EntryKind::ConfChange);
            cluster.persist(1);
            if is_change_on_quorum {
                cluster.replicate(1, 2);
            }
            let last = cluster.append(1, EntryKind::Normal);
            cluster.persist(1);

            cluster.checker = crate::Checker::new();
            let membership = cluster.conf.clone();
            for id in 1..=3 {
                cluster.start(id).expect("a saved peer should start");
                cluster.report_conf_change(id, &membership).expect("its membership is on disk");
            }
            let outcome = cluster.report_commit(1, last, CommitEvidence::Restart);
            assert_eq!(outcome.is_ok(), is_change_on_quorum, "{outcome:?}");
        }
    }

    #[test]
    fn commit_index_loaded_on_restart_requires_quorum() {
        let mut cluster = TestCluster::settled();
        let last = cluster.append(1, EntryKind::Normal);
        cluster.persist(1);
        let mut alone = cluster.clone();
        cluster.replicate(1, 2);
        for (cluster, is_held) in [(&mut cluster, true), (&mut alone, false)] {
            cluster.peer_mut(1).hard_state.commit = index(last);
            cluster.persist(1);
            cluster.observe(1, crate::Observation::Down).expect("a crash should pass");
            let started: FactBody = cluster.started_fact(1);
            assert_eq!(cluster.report_fact(1, started).is_ok(), is_held);
        }
        cluster.report_commit(1, last, CommitEvidence::Restart).expect("a quorum has the entry");
    }
}
