use super::*;
use crate::test_cluster::{
    TestCluster, conf_with_voters, expect_violation, index, log_position, peer,
};
use types::raft::{CommitEvidence, MessageBody, RaftFact, Role, Snapshot, Term};
use types::view::FactBody;

fn joint_config(incoming: &[u64], outgoing: &[u64]) -> ConfState {
    ConfState { outgoing: conf_with_voters(outgoing).voters, ..conf_with_voters(incoming) }
}

/// Returns a group of three voters led by peer 1, plus the uninitialized peers 4 and 5.
fn cluster_with_new_peers() -> TestCluster {
    let mut cluster = TestCluster::settled();
    for new_peer in [4, 5] {
        cluster.start(new_peer).expect("an empty peer is always valid");
        cluster
            .report_conf_change(new_peer, &ConfState::default())
            .expect("an empty peer has no membership");
        cluster.follow_leader(new_peer, 1, 1);
    }
    cluster
}

/// Restores a snapshot at index 3 on peer 4.
fn restore_snapshot_on_peer_4(cluster: &mut TestCluster) {
    let restored = RaftFact::SnapshotRestored {
        last: log_position(3, 1),
        prefix_hash: cluster.prefix_hash(1, 3),
    };
    cluster.report_raft_fact(4, restored).expect("the snapshot is committed");
}

#[test]
fn single_voter_and_joint_changes_are_allowed() {
    let mut cluster = cluster_with_new_peers();
    cluster.change_membership(1, &[2, 3], &conf_with_voters(&[1, 2, 3, 4]));
    cluster.replicate(1, 4);
    cluster.change_membership(1, &[2, 3, 4], &conf_with_voters(&[1, 2, 4]));
    cluster.change_membership(1, &[2, 4], &joint_config(&[2, 4, 5], &[1, 2, 4]));
    cluster.replicate(1, 5);
    cluster.elect(2, 2, &[1, 4, 5]);
    cluster.change_membership(2, &[1, 4, 5], &conf_with_voters(&[2, 4, 5]));
    let counts = cluster.checker.counts();
    assert_eq!(counts.conf_changes, 4);
    assert_eq!((counts.joint_phases, counts.joint_leader_changes), (1, 1));
}

#[test]
fn restarted_peer_reports_membership_at_applied_index() {
    let mut cluster = cluster_with_new_peers();
    let before = cluster.conf.clone();
    cluster.change_membership(1, &[2, 3], &conf_with_voters(&[1, 2]));
    cluster.persist(2);
    cluster.restart(2);
    cluster.report_conf_change(2, &before).expect("the change is not applied yet");
    cluster.apply(2);
    cluster.report_conf_change(2, &conf_with_voters(&[1, 2])).expect("the change may be reapplied");
    cluster.compact(2);
    cluster.restart(2);
    let mut wrong = cluster.clone();
    assert_eq!(
        expect_violation(wrong.report_conf_change(2, &before)),
        Invariant::MembershipAgreement
    );
    cluster.report_conf_change(2, &conf_with_voters(&[1, 2])).expect("the change is applied");
}

#[test]
fn canceled_conf_change_is_treated_as_no_op() {
    let mut cluster = cluster_with_new_peers();
    cluster.write_entry(1, &[2], EntryKind::ConfChange);
    cluster.change_membership(1, &[2], &conf_with_voters(&[1, 2]));
    // Peer 3 applies both entries at once, and reports one change.
    cluster.replicate(1, 3);
    cluster.advance_follower_commit(3, 5);
    cluster.apply(3);
    cluster
        .report_conf_change(3, &conf_with_voters(&[1, 2]))
        .expect("the second entry made this change");
    cluster.change_membership(1, &[2, 3], &conf_with_voters(&[1, 2, 3]));
    assert_eq!(cluster.checker.counts().conf_changes, 2);
}

#[test]
fn first_membership_report_may_skip_canceled_change() {
    let mut cluster = cluster_with_new_peers();
    let commit = |cluster: &mut TestCluster| {
        cluster.append(1, EntryKind::ConfChange);
        cluster.persist(1);
        cluster.replicate(1, 2);
        cluster.commit_all(1);
    };
    commit(&mut cluster);
    cluster.apply(1);
    commit(&mut cluster);
    // Peer 2 applies both entries at once and reports first. Peer 1 applies them one at a time.
    cluster.advance_follower_commit(2, 5);
    cluster.apply(2);
    cluster.report_conf_change(2, &conf_with_voters(&[1, 2])).expect("the first report is trusted");
    cluster.apply(1);
    cluster
        .report_conf_change(1, &conf_with_voters(&[1, 2]))
        .expect("the second entry made this change");
    cluster.conf = conf_with_voters(&[1, 2]);
    cluster.change_membership(1, &[2], &conf_with_voters(&[1]));
}

#[test]
fn detects_removal_without_conf_change() {
    let mut cluster = cluster_with_new_peers();
    let leave = |cluster: &TestCluster, id: u64| {
        let mut cluster = cluster.clone();
        cluster.report_fact(id, FactBody::PeerRemoved { peer: peer(id) })
    };
    assert_eq!(expect_violation(leave(&cluster, 3)), Invariant::MembershipAgreement);
    cluster.change_membership(1, &[2], &conf_with_voters(&[1, 2]));
    assert_eq!(expect_violation(leave(&cluster, 2)), Invariant::MembershipAgreement);
    leave(&cluster, 3).expect("peer 3 was removed");
    leave(&cluster, 4).expect("an empty peer is always valid");
    // A peer may be the first to apply its own removal.
    cluster.append(1, EntryKind::ConfChange);
    cluster.replicate(1, 2);
    leave(&cluster, 2).expect("the pending change may remove peer 2");
}

#[test]
fn detects_two_voters_changed_at_once() {
    let mut cluster = cluster_with_new_peers();
    cluster.write_entry(1, &[2, 3], EntryKind::ConfChange);
    let invalid = conf_with_voters(&[1, 2, 4]);
    assert_eq!(expect_violation(cluster.report_conf_change(1, &invalid)), Invariant::Membership);
}

#[test]
fn detects_invalid_joint_transitions() {
    let mut cluster = cluster_with_new_peers();
    let change = |cluster: &TestCluster, invalid: &ConfState| {
        let mut cluster = cluster.clone();
        cluster.write_entry(1, &[2, 3], EntryKind::ConfChange);
        expect_violation(cluster.report_conf_change(1, invalid))
    };
    assert_eq!(change(&cluster, &joint_config(&[1, 4, 5], &[1, 2])), Invariant::Membership);
    assert_eq!(change(&cluster, &joint_config(&[], &[1, 2, 3])), Invariant::Membership);
    cluster.change_membership(1, &[2, 3], &joint_config(&[1, 2], &[1, 2, 3]));
    assert_eq!(change(&cluster, &conf_with_voters(&[1, 2, 3])), Invariant::Membership);
    assert_eq!(change(&cluster, &joint_config(&[1], &[1, 2, 3])), Invariant::Membership);
    let with_learner = ConfState { learners: vec![peer(3)], ..conf_with_voters(&[1, 2]) };
    assert_eq!(change(&cluster, &with_learner), Invariant::Membership);
}

#[test]
fn detects_learner_that_is_also_voter() {
    let mut cluster = cluster_with_new_peers();
    cluster.write_entry(1, &[2, 3], EntryKind::ConfChange);
    let invalid = ConfState { learners: vec![peer(3)], ..conf_with_voters(&[1, 2, 3]) };
    assert_eq!(expect_violation(cluster.report_conf_change(1, &invalid)), Invariant::Membership);
}

#[test]
fn detects_different_memberships_at_same_index() {
    let mut cluster = cluster_with_new_peers();
    cluster.write_entry(1, &[2, 3], EntryKind::ConfChange);
    cluster.report_conf_change(1, &conf_with_voters(&[1, 2])).expect("the first report is trusted");
    assert_eq!(
        expect_violation(cluster.report_conf_change(2, &conf_with_voters(&[1, 3]))),
        Invariant::MembershipAgreement
    );
}

#[test]
fn detects_membership_change_without_entry() {
    let mut cluster = cluster_with_new_peers();
    cluster
        .report_conf_change(1, &conf_with_voters(&[1, 2, 3]))
        .expect("an unchanged membership should pass");
    assert_eq!(
        expect_violation(cluster.report_conf_change(1, &conf_with_voters(&[1, 2]))),
        Invariant::MembershipAgreement
    );
}

#[test]
fn snapshot_must_carry_membership_at_its_index() {
    let mut cluster = cluster_with_new_peers();
    let before = cluster.conf.clone();
    let after = conf_with_voters(&[1, 2, 3, 4]);
    cluster.change_membership(1, &[2, 3], &after);
    restore_snapshot_on_peer_4(&mut cluster);
    let mut wrong = cluster.clone();
    assert_eq!(
        expect_violation(wrong.report_conf_change(4, &after)),
        Invariant::MembershipAgreement
    );
    cluster.report_conf_change(4, &before).expect("membership matches index 3");
    let snapshot = |conf_state: &ConfState| MessageBody::Snapshot {
        snapshot: Box::new(Snapshot {
            last: log_position(3, 1),
            conf_state: conf_state.clone(),
            ..Snapshot::default()
        }),
    };
    cluster.send(1, 4, 1, snapshot(&before)).expect("membership matches index 3");
    assert_eq!(
        expect_violation(cluster.send(1, 4, 1, snapshot(&after))),
        Invariant::MembershipAgreement
    );
}

#[test]
fn detects_second_pending_change() {
    let mut cluster = TestCluster::settled();
    cluster.append(1, EntryKind::ConfChange);
    let invalid = crate::test_cluster::entry_brief(5, 1, EntryKind::ConfChange);
    assert_eq!(expect_violation(cluster.report_append(1, &[invalid], 0)), Invariant::Membership);
}

#[test]
fn new_leader_must_apply_inherited_change_first() {
    let mut cluster = TestCluster::settled();
    cluster.append(1, EntryKind::ConfChange);
    cluster.persist(1);
    cluster.replicate(1, 2);
    cluster.elect(2, 2, &[3]);
    cluster.append(2, EntryKind::NoOp);
    let invalid = crate::test_cluster::entry_brief(6, 2, EntryKind::ConfChange);
    assert_eq!(
        expect_violation(cluster.clone().report_append(2, &[invalid], 0)),
        Invariant::Membership
    );
    cluster.persist(2);
    cluster.replicate(2, 3);
    cluster.commit_all(2);
    cluster.apply(2);
    cluster.append(2, EntryKind::ConfChange);
}

#[test]
fn detects_non_voter_candidate() {
    let mut cluster = cluster_with_new_peers();
    cluster.change_membership(1, &[2, 3], &conf_with_voters(&[1, 2]));
    let mut outsider = cluster.clone();
    assert_eq!(
        expect_violation(outsider.report_role(3, Role::Candidate, 1)),
        Invariant::Membership
    );
    assert_eq!(
        expect_violation(cluster.report_role(3, Role::PreCandidate, 1)),
        Invariant::Membership
    );
}

#[test]
fn detects_candidate_with_unapplied_change() {
    let mut cluster = cluster_with_new_peers();
    cluster.append(1, EntryKind::ConfChange);
    cluster.persist(1);
    cluster.replicate(1, 2);
    cluster.commit_all(1);
    let mut early = cluster.clone();
    early.advance_follower_commit(2, 4);
    assert_eq!(
        expect_violation(early.report_role(2, Role::PreCandidate, 1)),
        Invariant::Membership
    );
    cluster.report_role(2, Role::PreCandidate, 1).expect("peer 2 has not seen the commit");
}

#[test]
fn detects_learner_counted_toward_commit() {
    let mut cluster = cluster_with_new_peers();
    let with_learner = ConfState { learners: vec![peer(4)], ..cluster.conf.clone() };
    cluster.change_membership(1, &[2, 3], &with_learner);
    cluster.append(1, EntryKind::Normal);
    cluster.persist(1);
    cluster.replicate(1, 2);
    let evidence = CommitEvidence::Quorum {
        matched: [1, 2, 3, 4].map(|id| (peer(id), index(5))).to_vec(),
        term: Term::new(1),
        joint: None,
    };
    assert_eq!(
        expect_violation(cluster.report_commit(1, 5, evidence)),
        Invariant::CommittedOnQuorum
    );
}
