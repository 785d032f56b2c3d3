//! Tests for peer removal, and for how the remaining peers discover that it is committed.

use super::*;

fn network_led_by_peer_1(preset: Preset) -> Network {
    let starts = (1..=3).map(|id| (preset_config(preset, id, 3), Restored::default()));
    let mut network = Network::from_initial_states(starts.collect());
    network.campaign(1);
    network
}

#[test]
fn removed_leader_steps_down_with_etcd_preset() {
    let mut network = network_led_by_peer_1(Preset::Etcd);
    network.propose_conf_change(1, &remove_member(1));
    let removed = network.node(1);
    assert_eq!((removed.role(), removed.leader()), (Role::Follower, None));
    network.campaign(1);
    assert_eq!(network.node(1).role(), Role::Follower);
}

#[test]
fn followers_apply_removal_before_leader_steps_down() {
    let mut network = network_led_by_peer_1(Preset::Etcd);
    network.propose_conf_change(1, &remove_member(1));
    for id in [2, 3] {
        assert_eq!(network.node(id).voters(), peers(&[2, 3]), "peer {id}");
    }
}

#[test]
fn removed_leader_keeps_role_with_tinykv_preset() {
    let mut network = network_led_by_peer_1(Preset::TinyKv);
    network.propose_conf_change(1, &remove_member(1));
    assert_eq!(network.node(1).role(), Role::Leader);
    for id in [2, 3] {
        assert_eq!(network.node(id).voters(), peers(&[2, 3]), "peer {id}");
    }
    let result = network.node_mut(1).propose("some data".into());
    assert_eq!(result, Err(ProposeError::Removed));
}

#[test]
fn removed_leader_leaves_joint_before_stepping_down() {
    let mut network = network_led_by_peer_1(Preset::Etcd);
    let leave = conf_change(Transition::JointImplicit, &[Remove(peer(1))]);
    network.propose_conf_change(1, &leave);
    for id in [2, 3] {
        let left = ConfState::from_voters(peers(&[2, 3]));
        assert_eq!(*network.node(id).conf_state(), left, "peer {id}");
    }
    assert_eq!(network.node(1).role(), Role::Follower);
    for id in [2, 3] {
        network.node_mut(id).forget_leader();
    }
    network.campaign(2);
    assert_eq!(network.node(2).role(), Role::Leader);
}

#[test]
fn group_elects_new_leader_after_leader_removes_itself() {
    let starts = (1..=2).map(|id| (preset_config(Preset::Etcd, id, 2), Restored::default()));
    let mut network = Network::from_initial_states(starts.collect());
    network.campaign(1);
    let node = network.node_mut(1);
    propose_change(node, &remove_member(1)).expect("propose failed");
    // Peer 2 receives the entry. All later messages to it are dropped.
    network.process_readys(1);
    let append = network.in_transit.pop_front().expect("no append was sent");
    network.deliver(append);
    network.cut_link_one_way(1, 2);
    network.node_mut(1).propose("lost".into()).expect("propose failed");
    network.settle();
    network.heal();
    for _ in 0..10 {
        network.send_heartbeats(1);
        network.tick(1, 20);
        network.tick(2, 20);
    }
    assert_eq!(network.node(2).role(), Role::Leader);
    assert_eq!(network.node(2).voters(), peers(&[2]));
}

/// A vote rejection that carries the sender's last committed position.
fn vote_rejection(at: u64, term_num: u64) -> MessageBody {
    MessageBody::RequestVoteResponse { granted: false, commit: position(at, term_num) }
}

#[test]
fn vote_rejection_advances_commit_if_log_matches() {
    for (commit, learned) in
        [(position(2, 1), 2), (position(3, 2), 0), (position(2, 2), 0), (position(4, 2), 0)]
    {
        let mut node = new_node(1, 3, crate::harness::restored_log(&[1, 1, 1]));
        node.campaign();
        drain_messages(&mut node);
        step(&mut node, 2, 2, vote_rejection(commit.index.get(), commit.term.get()));
        assert_eq!(node.commit(), index(learned), "{commit}");
        assert_eq!(node.role(), Role::Candidate, "{commit}");
        assert_eq!(drain_readys(&mut node).committed.len() as u64, learned);
    }
}

#[test]
fn vote_messages_carry_committed_position() {
    let restored =
        || crate::harness::restored_with(crate::harness::hard_state(2, 0, 2), &[1, 2, 2]);
    let commit = position(2, 2);
    let mut node = new_node(1, 3, restored());
    drain_messages(&mut node);
    node.campaign();
    let body = MessageBody::RequestVote { last: position(3, 2), transfer: false, commit };
    assert_eq!(drain_messages(&mut node)[0], message(1, 2, 3, body));
    let mut voter = new_node(1, 3, restored());
    drain_messages(&mut voter);
    let request = crate::harness::request_vote(position(1, 1));
    step(&mut voter, 2, 3, request);
    assert_eq!(drain_messages(&mut voter), [message(1, 2, 3, vote_rejection(2, 2))]);
}

#[test]
fn vote_request_advances_voter_commit_index() {
    let mut voter = new_node(1, 3, crate::harness::restored_log(&[1, 1, 1]));
    let body =
        MessageBody::RequestVote { last: position(1, 1), transfer: false, commit: position(1, 1) };
    step(&mut voter, 2, 2, body);
    assert_eq!(drain_messages(&mut voter), [message(1, 2, 2, vote_rejection(1, 1))]);
    assert_eq!(voter.commit(), index(1));
}

#[test]
fn candidate_cannot_win_after_seeing_own_removal() {
    for preset in Preset::PROTOCOLS {
        let mut config = preset_config(preset, 2, 4);
        config.pre_vote = false;
        let removal = types::raft::Entry {
            kind: EntryKind::ConfChange,
            data: types::codec::encode(&remove_member(2)).into(),
            ..crate::harness::entry(1, 1)
        };
        let restored = Restored {
            entries: vec![removal],
            ..crate::harness::restored_with(crate::harness::hard_state(1, 0, 0), &[])
        };
        let mut node = start(config, restored);
        node.campaign();
        drain_messages(&mut node);
        step(&mut node, 1, 2, vote_rejection(1, 1));
        drain_messages(&mut node);
        assert_eq!(node.voters(), peers(&[1, 3, 4]));
        for voter in [3, 4] {
            step(&mut node, voter, 2, request_vote_response(true));
        }
        assert_eq!(node.role(), Role::Follower, "{preset:?}");
    }
}

#[test]
fn candidate_steps_down_only_if_removed_or_demoted() {
    for (change, expected) in [
        (remove_member(1), Role::Follower),
        (add_learner(1), Role::Follower),
        (remove_member(3), Role::Candidate),
    ] {
        let mut node = new_node(1, 3, Restored::default());
        node.campaign();
        node.apply_conf_change(&change).expect("apply failed");
        assert_eq!(node.role(), expected, "{change:?}");
    }
}

#[test]
fn demoted_leader_steps_down_with_etcd_preset() {
    let mut network = network_led_by_peer_1(Preset::Etcd);
    network.propose_conf_change(1, &add_learner(1));
    assert_eq!(network.node(1).role(), Role::Follower);
    assert_eq!(network.node(1).conf_state().learners, peers(&[1]));
}

#[test]
fn removed_leader_does_not_count_toward_quorum() {
    let mut node = start(config(1, 3), Restored::default());
    elect_and_commit(&mut node, &[2, 3]);
    propose_change(&mut node, &remove_member(1)).expect("propose failed");
    node.propose("needs 2 and 3".into()).expect("propose failed");
    drain_messages(&mut node);
    step(&mut node, 2, 1, append_matched(3));
    // Both entries are committed by peers 1 and 2, because the removal is not applied yet.
    assert_eq!(node.commit(), index(3));
    drain_messages(&mut node);
    assert_eq!(node.voters(), peers(&[2, 3]));
    let quorum = node.entry_quorum(index(3));
    assert_eq!((quorum.incoming.have, quorum.incoming.lack), (peers(&[2]), peers(&[3])));
}

#[test]
fn removed_peer_does_not_disrupt_leader_with_etcd_preset() {
    let mut network = network_led_by_peer_1(Preset::Etcd);
    network.isolate(3);
    network.propose_conf_change(1, &remove_member(3));
    network.heal();
    for _ in 0..5 {
        network.tick_until_election(3);
        network.settle();
        network.send_heartbeats(1);
    }
    assert_eq!(network.node(1).role(), Role::Leader);
    assert_eq!(network.terms(), [1; 3]);
}

#[test]
fn response_from_removed_peer_is_rejected() {
    let mut node = start(Config { voters: peers(&[1, 2]), ..config(1, 2) }, Restored::default());
    elect_and_commit(&mut node, &[2]);
    let result = node.step(message(3, 1, 1, append_matched(1)));
    assert!(matches!(result, Err(raft::StepError::UnknownPeer { .. })));
}
