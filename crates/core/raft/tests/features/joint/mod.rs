//! Tests for simple and joint membership changes (paper, section 6; thesis, chapter 4). A change
//! takes effect when it is applied, as in etcd and TinyKV.

use raft::progress::Progress;
use raft::{ConfChangeError, Config, ProposeError, RawNode, Restored};
use types::raft::{
    ConfChange, ConfState, EntryKind, MessageBody, Preset, Role, SingleChange, Transition,
};

use crate::harness::{
    Network, acknowledge_log, add_learner, add_voter, append_matched, conf_change, config,
    drain_messages, drain_readys, elect, elect_and_commit, index, message, new_node, peer, peers,
    position, preset_config, remove_member, request_vote_response, start, step, term,
};

mod removal;

use SingleChange::{AddLearner, AddVoter, Remove};

/// Returns a change that replaces voters 2 and 3 with peers 4 and 5.
fn change_replacing_two_voters(transition: Transition) -> ConfChange {
    conf_change(
        transition,
        &[AddVoter(peer(4)), AddVoter(peer(5)), Remove(peer(2)), Remove(peer(3))],
    )
}

fn joint_conf_state(voters: &[u64], outgoing: &[u64]) -> ConfState {
    ConfState { voters: peers(voters), outgoing: peers(outgoing), ..ConfState::default() }
}

fn restored_with_conf_state(conf_state: ConfState) -> Restored {
    Restored { conf_state: Some(conf_state), ..Restored::default() }
}

/// Returns a network in which peer 1 leads {1, 2, 3}, and peers 4 and 5 are running but not yet
/// members.
fn network_with_two_spare_peers() -> Network {
    let mut network = Network::new(3);
    network.add_empty_peer(4);
    network.add_empty_peer(5);
    network.campaign(1);
    network
}

fn propose_change(node: &mut RawNode, change: &ConfChange) -> Result<(), ProposeError> {
    node.propose_conf_change(change).map(|_| ())
}

mod simple_change {
    use super::*;

    #[test]
    fn conf_change_takes_effect_when_applied() {
        let mut node = new_node(1, 3, Restored::default());
        elect_and_commit(&mut node, &[2, 3]);
        propose_change(&mut node, &add_voter(4)).expect("propose failed");
        drain_messages(&mut node);
        acknowledge_log(&mut node, &[2, 3]);
        assert_eq!(node.commit(), index(2));
        assert_eq!(node.voters(), peers(&[1, 2, 3]));
        let committed = drain_readys(&mut node).committed;
        assert_eq!(committed[0].kind, EntryKind::ConfChange);
        assert_eq!(node.voters(), peers(&[1, 2, 3, 4]));
    }

    #[test]
    fn conf_change_commits_under_old_membership() {
        let mut node = new_node(1, 1, Restored::default());
        elect_and_commit(&mut node, &[]);
        propose_change(&mut node, &add_voter(2)).expect("propose failed");
        drain_messages(&mut node);
        assert_eq!(node.voters(), peers(&[1, 2]));
        node.propose("needs both".into()).expect("propose failed");
        drain_messages(&mut node);
        assert_eq!(node.commit(), index(2));
        step(&mut node, 2, 1, append_matched(3));
        assert_eq!(node.commit(), index(3));
    }

    #[test]
    fn empty_peer_joins_and_catches_up() {
        let mut network = network_with_two_spare_peers();
        network.propose(1, "before it joined");
        network.propose_conf_change(1, &add_voter(4));
        assert_eq!(network.node(4).voters(), peers(&[1, 2, 3, 4]));
        assert_eq!(network.applied_commands(4), ["before it joined"]);
        network.isolate(2);
        network.propose(1, "with its vote");
        assert_eq!(network.applied_commands(4), ["before it joined", "with its vote"]);
    }

    #[test]
    fn only_one_conf_change_can_be_pending() {
        let mut node = new_node(1, 3, Restored::default());
        elect_and_commit(&mut node, &[2, 3]);
        propose_change(&mut node, &add_voter(4)).expect("propose failed");
        let pending = Err(ProposeError::ChangePending { index: index(2) });
        assert_eq!(propose_change(&mut node, &add_voter(5)), pending);
        drain_messages(&mut node);
        assert_eq!(propose_change(&mut node, &add_voter(5)), pending, "not committed");
        acknowledge_log(&mut node, &[2, 3]);
        let ready = node.ready().expect("no Ready");
        node.persisted(ready.number);
        assert_eq!(propose_change(&mut node, &add_voter(5)), pending, "not applied");
        node.apply_conf_change(&add_voter(4)).expect("apply failed");
        assert_eq!(propose_change(&mut node, &add_voter(5)), pending, "not reported as applied");
        node.applied(index(2));
        propose_change(&mut node, &add_voter(5)).expect("propose failed");
    }

    #[test]
    fn new_leader_assumes_conf_change_is_pending() {
        let mut node = new_node(1, 3, crate::harness::restored_log(&[1, 1]));
        elect(&mut node, &[2]);
        drain_messages(&mut node);
        // The leader does not scan its log, so entries 1 and 2 could be membership changes. Entry 3
        // is its own no-op.
        let pending = Err(ProposeError::ChangePending { index: index(2) });
        assert_eq!(propose_change(&mut node, &add_voter(4)), pending);
        acknowledge_log(&mut node, &[2]);
        drain_messages(&mut node);
        propose_change(&mut node, &add_voter(4)).expect("propose failed");
    }

    #[test]
    fn conf_change_ignored_by_host_does_not_block_next_change() {
        let mut node = new_node(1, 1, Restored::default());
        elect_and_commit(&mut node, &[]);
        propose_change(&mut node, &add_voter(2)).expect("propose failed");
        let ready = node.ready().expect("no Ready");
        node.persisted(ready.number);
        let ready = node.ready().expect("no Ready");
        assert_eq!(ready.committed.len(), 1);
        node.applied(index(2));
        assert_eq!(node.voters(), peers(&[1]));
        propose_change(&mut node, &add_voter(3)).expect("propose failed");
    }

    #[test]
    fn conf_change_for_peer_id_zero_is_ignored() {
        let mut node = new_node(1, 3, Restored::default());
        for step in [add_voter(0), add_learner(0), remove_member(0)] {
            let after = node.apply_conf_change(&step).expect("apply failed");
            assert_eq!(after, ConfState::from_voters(peers(&[1, 2, 3])));
        }
    }

    #[test]
    fn removed_follower_does_not_block_commit() {
        let mut network = Network::new(2);
        network.campaign(1);
        // Committing the removal still requires an acknowledgment from peer 2, but later entries do
        // not.
        network.propose_conf_change(1, &remove_member(2));
        network.isolate(2);
        network.propose(1, "alone");
        assert_eq!(network.node(1).commit(), index(3));
    }

    #[test]
    fn non_leader_rejects_conf_change() {
        let mut node = new_node(1, 3, Restored::default());
        let result = propose_change(&mut node, &add_voter(4));
        assert_eq!(result, Err(ProposeError::NotLeader { leader: None }));
    }

    #[test]
    fn conf_change_is_rejected_during_leader_transfer() {
        let mut network = Network::new(3);
        network.campaign(1);
        network.isolate(2);
        network.transfer_leader(1, 2);
        let result = propose_change(network.node_mut(1), &add_voter(4));
        assert_eq!(result, Err(ProposeError::Transferring { to: peer(2) }));
    }

    #[test]
    fn re_added_follower_catches_up() {
        let mut network = Network::new(3);
        network.campaign(1);
        network.propose(1, "some data");
        network.propose_conf_change(1, &remove_member(3));
        network.propose_conf_change(1, &add_voter(3));
        network.send_heartbeats(1);
        assert_eq!(network.commit_indexes(), [4; 3]);
    }
}

mod joint_consensus {
    use super::*;

    #[test]
    fn explicit_joint_config_is_not_left_automatically() {
        let mut network = network_with_two_spare_peers();
        network.propose_conf_change(1, &change_replacing_two_voters(Transition::JointExplicit));
        for id in 1..=5 {
            let expected = joint_conf_state(&[1, 4, 5], &[1, 2, 3]);
            assert_eq!(*network.node(id).conf_state(), expected, "peer {id}");
        }
        for _ in 0..5 {
            network.send_heartbeats(1);
        }
        assert!(network.node(1).conf_state().is_joint());
        network.propose_conf_change(1, &ConfChange::leave_joint());
        let left = ConfState::from_voters(peers(&[1, 4, 5]));
        assert_eq!(*network.node(1).conf_state(), left);
        assert_eq!(*network.node(5).conf_state(), left);
    }

    #[test]
    fn implicit_joint_config_is_left_automatically() {
        for transition in [Transition::JointImplicit, Transition::Auto] {
            let mut network = network_with_two_spare_peers();
            network.propose_conf_change(1, &change_replacing_two_voters(transition));
            let left = ConfState::from_voters(peers(&[1, 4, 5]));
            for id in [1, 4, 5] {
                assert_eq!(*network.node(id).conf_state(), left, "peer {id}");
            }
            // Three entries are committed: the leader's no-op, the change, and the entry that
            // leaves the joint configuration.
            assert_eq!(network.node(1).commit(), index(3));
        }
    }

    #[test]
    fn auto_leave_is_deferred_during_transfer() {
        let mut network = network_with_two_spare_peers();
        network.member(1).defers_apply = true;
        network.propose_conf_change(1, &change_replacing_two_voters(Transition::JointImplicit));
        network.isolate(2);
        network.transfer_leader(1, 2);
        network.apply_deferred_entries(1);
        network.send_heartbeats(1);
        let node = network.node(1);
        assert!(node.conf_state().auto_leave);
        assert_eq!(node.log().last_index(), index(2), "nothing was appended");
        network.member(1).defers_apply = false;
        network.transfer_leader(1, 1);
        network.send_heartbeats(1);
        assert!(!network.node(1).conf_state().is_joint());
    }

    #[test]
    fn single_change_uses_joint_config_only_if_requested() {
        for (transition, is_joint) in [
            (Transition::Auto, false),
            (Transition::JointImplicit, true),
            (Transition::JointExplicit, true),
        ] {
            let mut node = new_node(1, 3, Restored::default());
            let change = conf_change(transition, &[AddVoter(peer(4))]);
            let after = node.apply_conf_change(&change).expect("apply failed");
            assert_eq!(after.is_joint(), is_joint, "{transition:?}");
            let auto_leave = transition == Transition::JointImplicit;
            assert_eq!(after.auto_leave, auto_leave, "{transition:?}");
        }
    }

    #[test]
    fn commit_needs_both_majorities() {
        for (acknowledging, is_committed) in
            [(&[2, 3][..], false), (&[4, 5], false), (&[2, 4], true), (&[3, 5], true)]
        {
            let mut node =
                new_node(1, 1, restored_with_conf_state(joint_conf_state(&[1, 4, 5], &[1, 2, 3])));
            elect_and_commit(&mut node, &[2, 3, 4, 5]);
            node.propose("some data".into()).expect("propose failed");
            drain_messages(&mut node);
            acknowledge_log(&mut node, acknowledging);
            assert_eq!(node.commit() == index(2), is_committed, "{acknowledging:?}");
            assert_eq!(node.entry_quorum(index(2)).is_reached(), is_committed);
        }
    }

    #[test]
    fn election_needs_both_majorities() {
        for (granting, role) in
            [(&[2, 3][..], Role::Candidate), (&[4, 5], Role::Candidate), (&[2, 5], Role::Leader)]
        {
            let mut node =
                new_node(1, 1, restored_with_conf_state(joint_conf_state(&[1, 4, 5], &[1, 2, 3])));
            node.campaign();
            let recipients: Vec<_> = drain_messages(&mut node).into_iter().map(|m| m.to).collect();
            assert_eq!(recipients, peers(&[2, 3, 4, 5]));
            for &voter in granting {
                step(&mut node, voter, 1, request_vote_response(true));
            }
            assert_eq!(node.role(), role, "{granting:?}");
        }
    }

    #[test]
    fn election_is_lost_if_one_voter_set_rejects() {
        let mut node =
            new_node(1, 1, restored_with_conf_state(joint_conf_state(&[1, 4, 5], &[1, 2, 3])));
        node.campaign();
        drain_messages(&mut node);
        for (voter, granted) in [(4, true), (5, true), (2, false), (3, false)] {
            step(&mut node, voter, 1, request_vote_response(granted));
        }
        assert_eq!((node.role(), node.term()), (Role::Follower, term(1)));
    }

    #[test]
    fn outgoing_leader_does_not_count_toward_incoming_quorum() {
        let mut node =
            new_node(1, 1, restored_with_conf_state(joint_conf_state(&[4, 5, 6], &[1, 2, 3])));
        elect_and_commit(&mut node, &[2, 3, 4, 5, 6]);
        node.propose("some data".into()).expect("propose failed");
        drain_messages(&mut node);
        acknowledge_log(&mut node, &[2, 4]);
        assert_eq!(node.commit(), index(1), "no incoming majority");
        acknowledge_log(&mut node, &[6]);
        assert_eq!(node.commit(), index(2));
    }

    #[test]
    fn demoted_voter_becomes_learner_after_leaving_joint() {
        let mut node = new_node(1, 3, Restored::default());
        let demote = conf_change(Transition::JointExplicit, &[AddLearner(peer(3))]);
        let after = node.apply_conf_change(&demote).expect("apply failed");
        let expected =
            ConfState { learners_next: peers(&[3]), ..joint_conf_state(&[1, 2], &[1, 2, 3]) };
        assert_eq!(after, expected);
        let left = node.apply_conf_change(&ConfChange::leave_joint()).expect("apply failed");
        let expected =
            ConfState { voters: peers(&[1, 2]), learners: peers(&[3]), ..ConfState::default() };
        assert_eq!(left, expected);
    }

    #[test]
    fn promotion_and_demotion_can_be_combined() {
        let mut network = Network::new(3);
        network.add_empty_peer(4);
        network.campaign(1);
        network.propose_conf_change(1, &add_learner(4));
        let swap = conf_change(Transition::Auto, &[AddVoter(peer(4)), AddLearner(peer(3))]);
        network.propose_conf_change(1, &swap);
        let expected =
            ConfState { voters: peers(&[1, 2, 4]), learners: peers(&[3]), ..ConfState::default() };
        for id in 1..=4 {
            assert_eq!(*network.node(id).conf_state(), expected, "peer {id}");
        }
    }

    #[test]
    fn new_leader_leaves_joint_config_automatically() {
        let mut network = network_with_two_spare_peers();
        network.isolate(5);
        // The followers learn that the change is committed, but the leader fails before sending the
        // entry that leaves the joint configuration.
        let node = network.node_mut(1);
        propose_change(node, &change_replacing_two_voters(Transition::JointImplicit))
            .expect("propose failed");
        network.member(1).defers_apply = true;
        network.settle();
        assert!(network.node(2).conf_state().is_joint());
        assert!(!network.node(1).conf_state().is_joint());
        network.remove_peer(1);
        network.heal();
        for ready_to_vote in [2, 3, 4, 5] {
            network.node_mut(ready_to_vote).forget_leader();
        }
        network.campaign(2);
        assert_eq!(network.node(2).role(), Role::Leader);
        network.send_heartbeats(2);
        for id in [4, 5] {
            let left = ConfState::from_voters(peers(&[1, 4, 5]));
            assert_eq!(*network.node(id).conf_state(), left, "peer {id}");
        }
    }

    #[test]
    fn joint_config_rejects_all_changes_except_leaving() {
        let mut node =
            new_node(1, 1, restored_with_conf_state(joint_conf_state(&[1, 4, 5], &[1, 2, 3])));
        elect_and_commit(&mut node, &[2, 3, 4, 5]);
        let result = propose_change(&mut node, &add_voter(6));
        assert_eq!(result, Err(ProposeError::BadChange(ConfChangeError::StillJoint)));
        propose_change(&mut node, &ConfChange::leave_joint()).expect("propose failed");
    }

    #[test]
    fn leaving_joint_config_is_rejected_in_simple_config() {
        let mut node = new_node(1, 3, Restored::default());
        elect_and_commit(&mut node, &[2, 3]);
        let result = propose_change(&mut node, &ConfChange::leave_joint());
        assert_eq!(result, Err(ProposeError::BadChange(ConfChangeError::NotJoint)));
        assert_eq!(node.log().last_index(), index(1), "nothing was appended");
    }

    #[test]
    fn change_that_removes_all_voters_is_rejected() {
        let mut node = new_node(1, 2, Restored::default());
        elect_and_commit(&mut node, &[2]);
        let remove_all = conf_change(Transition::Auto, &[Remove(peer(1)), Remove(peer(2))]);
        let result = propose_change(&mut node, &remove_all);
        assert_eq!(result, Err(ProposeError::BadChange(ConfChangeError::NoVoters)));
    }

    #[test]
    fn joint_config_survives_restart() {
        let mut network = network_with_two_spare_peers();
        network.propose_conf_change(1, &change_replacing_two_voters(Transition::JointExplicit));
        for id in 1..=5 {
            network.crash_and_restart(id);
            let expected = joint_conf_state(&[1, 4, 5], &[1, 2, 3]);
            assert_eq!(*network.node(id).conf_state(), expected);
        }
        network.campaign(4);
        assert_eq!(network.node(4).role(), Role::Leader);
        network.propose_conf_change(4, &ConfChange::leave_joint());
        assert_eq!(network.node(5).voters(), peers(&[1, 4, 5]));
    }

    #[test]
    fn leaving_joint_config_drops_progress_of_removed_voters() {
        let mut network = network_with_two_spare_peers();
        network.propose_conf_change(1, &change_replacing_two_voters(Transition::JointExplicit));
        assert_eq!(network.node(1).progress().len(), 4);
        network.propose_conf_change(1, &ConfChange::leave_joint());
        let followers: Vec<_> = network.node(1).progress().map(Progress::id).collect();
        assert_eq!(followers, peers(&[4, 5]));
    }
}

mod campaigning {
    use super::*;

    /// Returns a network in which peer 2 has committed a membership change but has not applied it.
    fn network_with_unapplied_change() -> Network {
        let mut network = Network::new(3);
        network.campaign(1);
        network.member(2).defers_apply = true;
        network.propose_conf_change(1, &remove_member(3));
        assert_eq!(network.node(2).commit(), index(2));
        network
    }

    #[test]
    fn campaign_waits_for_committed_change_to_apply() {
        let mut network = network_with_unapplied_change();
        for _ in 0..5 {
            network.campaign(2);
            network.tick(2, 20);
            assert_eq!(network.node(2).role(), Role::Follower);
            assert_eq!(network.node(2).term(), term(1));
        }
        network.apply_deferred_entries(2);
        network.campaign(2);
        assert_eq!(network.node(2).role(), Role::Leader);
    }

    #[test]
    fn transfer_waits_for_committed_change_to_apply() {
        let mut network = network_with_unapplied_change();
        network.inject_message(1, 2, 1, MessageBody::TimeoutNow);
        assert_eq!(network.node(2).role(), Role::Follower);
        assert_eq!(network.node(1).role(), Role::Leader);
    }

    /// Returns a candidate whose log has a membership change at index 1. The candidate does not
    /// know that the change is committed.
    fn candidate_with_conf_change(pre_vote: bool) -> RawNode {
        let change = types::raft::Entry {
            kind: EntryKind::ConfChange,
            data: types::codec::encode(&remove_member(3)).into(),
            ..crate::harness::entry(1, 1)
        };
        let restored = Restored {
            entries: vec![change],
            ..crate::harness::restored_with(crate::harness::hard_state(1, 0, 0), &[])
        };
        let mut node = start(Config { pre_vote, ..config(1, 3) }, restored);
        node.campaign();
        drain_messages(&mut node);
        node
    }

    #[test]
    fn pre_candidate_steps_down_on_learning_of_committed_conf_change() {
        let mut node = candidate_with_conf_change(true);
        assert_eq!(node.role(), Role::PreCandidate);
        let no = MessageBody::PreVoteResponse { granted: false, commit: position(1, 1) };
        step(&mut node, 2, 1, no);
        assert_eq!((node.role(), node.term()), (Role::Follower, term(1)));
        drain_readys(&mut node);
        assert_eq!(node.voters(), peers(&[1, 2]));
        node.campaign();
        assert_eq!(node.role(), Role::PreCandidate);
    }

    #[test]
    fn granted_vote_counts_even_if_voter_has_higher_commit_index() {
        let commit = position(1, 1);
        let granted = true;
        let mut node = candidate_with_conf_change(true);
        let yes = MessageBody::PreVoteResponse { granted, commit };
        step(&mut node, 2, 2, yes);
        assert_eq!((node.role(), node.term()), (Role::Candidate, term(2)));
        drain_messages(&mut node);
        let yes = MessageBody::RequestVoteResponse { granted, commit };
        step(&mut node, 2, 2, yes);
        assert_eq!(node.role(), Role::Leader);
    }

    #[test]
    fn candidate_cannot_win_with_outdated_membership() {
        let mut node = candidate_with_conf_change(false);
        let rejection = MessageBody::RequestVoteResponse { granted: false, commit: position(1, 1) };
        step(&mut node, 3, 2, rejection);
        step(&mut node, 2, 2, request_vote_response(true));
        assert_ne!(node.role(), Role::Leader, "the change is not applied");
        drain_readys(&mut node);
        node.campaign();
        drain_messages(&mut node);
        let term_num = node.term().get();
        step(&mut node, 2, term_num, request_vote_response(true));
        assert_eq!(node.role(), Role::Leader);
    }

    #[test]
    fn uncommitted_change_does_not_block_election() {
        let mut network = Network::new(3);
        network.campaign(1);
        network.isolate(3);
        network.drop_messages_of_kind(types::raft::MessageKind::AppendResponse);
        network.propose_conf_change(1, &remove_member(3));
        assert_eq!(network.node(2).log().last_index(), index(2));
        network.heal();
        network.campaign(2);
        assert_eq!(network.node(2).role(), Role::Leader);
    }
}

mod entry_quorum {
    use super::*;

    #[test]
    fn entry_quorum_lists_voters_that_persisted_entry() {
        let mut node = new_node(1, 3, Restored::default());
        elect_and_commit(&mut node, &[2, 3]);
        node.propose("some data".into()).expect("propose failed");
        let before = node.entry_quorum(index(2));
        assert_eq!(before.incoming.have, []);
        assert_eq!(before.incoming.lack, peers(&[1, 2, 3]));
        drain_messages(&mut node);
        step(&mut node, 3, 1, append_matched(2));
        let after = node.entry_quorum(index(2));
        assert_eq!(after.incoming.have, peers(&[1, 3]));
        assert_eq!(after.incoming.lack, peers(&[2]));
        assert_eq!(after.incoming.needed, 2);
        assert!(after.is_reached() && after.outgoing.is_none());
    }

    #[test]
    fn entry_quorum_reports_both_voter_sets() {
        let mut node =
            new_node(1, 1, restored_with_conf_state(joint_conf_state(&[1, 4, 5], &[1, 2, 3])));
        elect_and_commit(&mut node, &[2, 3, 4, 5]);
        node.propose("some data".into()).expect("propose failed");
        drain_messages(&mut node);
        acknowledge_log(&mut node, &[2]);
        let quorum = node.entry_quorum(index(2));
        assert_eq!(quorum.incoming.have, peers(&[1]));
        let outgoing = quorum.outgoing.clone().expect("not joint");
        assert_eq!(outgoing.have, peers(&[1, 2]));
        assert!(outgoing.is_reached() && !quorum.incoming.is_reached());
        assert!(!quorum.is_reached());
    }
}
