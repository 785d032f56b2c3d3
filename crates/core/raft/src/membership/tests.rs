use proptest::prelude::*;

use super::*;

fn peer_ids(ids: &[u64]) -> Vec<PeerId> {
    ids.iter().copied().map(PeerId::new).collect()
}

fn membership(voters: &[u64]) -> Membership {
    Membership::new(ConfState::from_voters(peer_ids(voters))).expect("invalid membership")
}

fn conf_change(transition: Transition, changes: &[SingleChange]) -> ConfChange {
    ConfChange { transition, changes: changes.to_vec(), ..ConfChange::default() }
}

fn add_voter(peer: u64) -> SingleChange {
    SingleChange::AddVoter(PeerId::new(peer))
}

fn add_learner(peer: u64) -> SingleChange {
    SingleChange::AddLearner(PeerId::new(peer))
}

fn remove_peer(peer: u64) -> SingleChange {
    SingleChange::Remove(PeerId::new(peer))
}

#[test]
fn single_change_skips_joint_consensus() {
    let next = membership(&[1, 2, 3])
        .with_change(&ConfChange::single(add_voter(4)))
        .expect("change failed");
    assert_eq!(next.state(), &ConfState::from_voters(peer_ids(&[1, 2, 3, 4])));
    let next = next.with_change(&ConfChange::single(remove_peer(1))).expect("change failed");
    assert_eq!(next.state(), &ConfState::from_voters(peer_ids(&[2, 3, 4])));
}

#[test]
fn multiple_changes_enter_joint_with_auto_leave() {
    let changes = conf_change(Transition::Auto, &[add_voter(4), remove_peer(1)]);
    let joint = membership(&[1, 2, 3]).with_change(&changes).expect("change failed");
    assert_eq!(joint.state().voters, peer_ids(&[2, 3, 4]));
    assert_eq!(joint.state().outgoing, peer_ids(&[1, 2, 3]));
    assert!(joint.state().auto_leave);
    let left = joint.with_change(&ConfChange::leave_joint()).expect("change failed");
    assert_eq!(left.state(), &ConfState::from_voters(peer_ids(&[2, 3, 4])));
}

#[test]
fn explicit_transition_disables_auto_leave() {
    let joint = membership(&[1])
        .with_change(&conf_change(Transition::JointExplicit, &[add_voter(2)]))
        .expect("change failed");
    assert!(joint.is_joint() && !joint.state().auto_leave);
    let result = joint.with_change(&ConfChange::single(add_voter(3)));
    assert_eq!(result, Err(ConfChangeError::StillJoint));
}

#[test]
fn demoted_voter_keeps_vote_until_leaving_joint() {
    let demoted = conf_change(Transition::Auto, &[add_learner(1), add_voter(4)]);
    let joint = membership(&[1, 2, 3]).with_change(&demoted).expect("change failed");
    let one = PeerId::new(1);
    assert_eq!(joint.state().learners_next, [one]);
    assert!(joint.state().learners.is_empty());
    assert_eq!(joint.voter_sets(one), VoterSets { incoming: false, outgoing: true });
    let left = joint.with_change(&ConfChange::leave_joint()).expect("change failed");
    assert_eq!(left.state().learners, [one]);
    assert!(!left.is_voter(one) && left.contains(one));
}

#[test]
fn promotion_and_demotion_are_single_changes() {
    let learner = membership(&[1, 2])
        .with_change(&ConfChange::single(add_learner(3)))
        .expect("change failed");
    assert_eq!(learner.voters(), peer_ids(&[1, 2]));
    assert_eq!(learner.members(), peer_ids(&[1, 2, 3]));
    let voter = learner.with_change(&ConfChange::single(add_voter(3))).expect("change failed");
    assert_eq!(voter.state(), &ConfState::from_voters(peer_ids(&[1, 2, 3])));
    let back = voter.with_change(&ConfChange::single(add_learner(2))).expect("change failed");
    assert_eq!(back.voters(), peer_ids(&[1, 3]));
    assert_eq!(back.state().learners, peer_ids(&[2]));
}

#[test]
fn no_op_change_keeps_membership() {
    let group = membership(&[1, 2]);
    for same in [add_voter(1), remove_peer(9), SingleChange::AddVoter(PeerId::ZERO)] {
        assert_eq!(group.with_change(&ConfChange::single(same)).as_ref(), Ok(&group));
    }
}

#[test]
fn only_simple_change_can_remove_last_voter() {
    let empty =
        membership(&[1]).with_change(&ConfChange::single(remove_peer(1))).expect("change failed");
    assert!(empty.members().is_empty());
    let joint = conf_change(Transition::JointImplicit, &[remove_peer(1)]);
    assert_eq!(membership(&[1]).with_change(&joint), Err(ConfChangeError::NoVoters));
}

#[test]
fn change_that_leaves_only_learners_is_rejected() {
    let expected = Err(ConfChangeError::NoVoters);
    let demoted = membership(&[1]).with_change(&ConfChange::single(add_learner(1)));
    assert_eq!(demoted, expected);
    let with_learner = membership(&[1]).with_change(&ConfChange::single(add_learner(2)));
    let stranded =
        with_learner.expect("change failed").with_change(&ConfChange::single(remove_peer(1)));
    assert_eq!(stranded, expected);
}

#[test]
fn leave_joint_fails_when_not_joint() {
    let result = membership(&[1, 2]).with_change(&ConfChange::leave_joint());
    assert_eq!(result, Err(ConfChangeError::NotJoint));
}

#[test]
fn inconsistent_membership_is_rejected() {
    let learner_votes =
        ConfState { learners: peer_ids(&[1]), ..ConfState::from_voters(peer_ids(&[1, 2])) };
    let result = Membership::new(learner_votes);
    assert_eq!(result, Err(ConfigError::VotingLearner { peer: PeerId::new(1) }));
    let auto_leave_without_joint =
        ConfState { auto_leave: true, ..ConfState::from_voters(peer_ids(&[1, 2])) };
    assert_eq!(Membership::new(auto_leave_without_joint), Err(ConfigError::AutoLeaveWithoutJoint));
    let zero = Membership::new(ConfState::from_voters(peer_ids(&[0, 1])));
    assert_eq!(zero, Err(ConfigError::ZeroPeer));
}

fn any_single_change() -> impl Strategy<Value = SingleChange> {
    (1_u64..7, 0..3).prop_map(|(peer, kind)| match kind {
        0 => add_voter(peer),
        1 => add_learner(peer),
        _ => remove_peer(peer),
    })
}

/// Whether every majority of one group shares a voter with every majority of the other.
fn majorities_overlap(one: &[PeerId], other: &[PeerId]) -> bool {
    let both = one.iter().filter(|peer| other.contains(peer)).count();
    let need = |voters: &[PeerId]| crate::quorum::majority(voters.len());
    // The overlap is smallest when each majority contains as few of the common voters as possible.
    let least = |voters: &[PeerId]| need(voters).saturating_sub(voters.len() - both);
    least(one) + least(other) > both
}

proptest! {
    #![proptest_config(ProptestConfig::with_cases(5_000))]

    #[test]
    fn simple_and_joint_changes_give_same_membership(
        start in prop::collection::btree_set(1_u64..7, 1..6),
        changes in prop::collection::vec(any_single_change(), 1..6),
    ) {
        let start = membership(&start.into_iter().collect::<Vec<_>>());
        let mut one_by_one = start.clone();
        for &single in &changes {
            let Ok(next) = one_by_one.with_change(&ConfChange::single(single)) else {
                // Applied one at a time, the changes would leave the group without voters. They may
                // still be valid as a single joint change.
                return Ok(());
            };
            one_by_one = next;
        }
        let at_once = conf_change(Transition::JointExplicit, &changes);
        match start.with_change(&at_once) {
            Ok(joint) => {
                let left = joint.with_change(&ConfChange::leave_joint()).expect("change failed");
                prop_assert_eq!(left, one_by_one);
            }
            Err(error) => {
                prop_assert_eq!(error, ConfChangeError::NoVoters);
                prop_assert!(one_by_one.voters().is_empty());
            }
        }
    }

    #[test]
    fn quorums_overlap_across_membership_change(
        start in prop::collection::btree_set(1_u64..7, 1..6),
        changes in prop::collection::vec(any_single_change(), 1..5),
    ) {
        let before = membership(&start.into_iter().collect::<Vec<_>>());
        let Ok(after) = before.with_change(&conf_change(Transition::Auto, &changes)) else {
            return Ok(());
        };
        prop_assert!(Membership::new(after.state().clone()).is_ok(), "{:?}", after);
        if after.is_joint() {
            // A quorum of a joint configuration contains a majority of the old voters.
            prop_assert_eq!(&after.state().outgoing, &before.state().voters);
        } else if !after.voters().is_empty() {
            prop_assert!(majorities_overlap(&before.state().voters, &after.state().voters));
        }
    }
}
