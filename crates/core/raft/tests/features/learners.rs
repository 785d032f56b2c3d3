//! Tests for learners, which are non-voting members (thesis, section 4.2.1).

use raft::{Bug, CORRECT, RawNode, Restored, Rules, TransferError};
use types::raft::{ConfState, MessageBody, Role};

use crate::harness::{
    Network, acknowledge_log, add_learner, add_voter, append_matched, config, drain_messages,
    drain_readys, elect, elect_and_commit, index, message, new_node, peer, peers, position,
    remove_member, request_vote, request_vote_response, step, term,
};

fn restored_with_learners(voters: &[u64], learners: &[u64]) -> Restored {
    Restored {
        conf_state: Some(ConfState {
            voters: peers(voters),
            learners: peers(learners),
            ..ConfState::default()
        }),
        ..Restored::default()
    }
}

/// Returns leader 1 of a group with voters 1 and 2 and learners 3 and 4.
fn leader_with_learners() -> RawNode {
    let mut node = new_node(1, 1, restored_with_learners(&[1, 2], &[3, 4]));
    elect_and_commit(&mut node, &[2]);
    node
}

/// Returns a network with voters 1 and 2, and peer 3 added as a learner.
fn network_with_learner() -> Network {
    let mut network = Network::new(2);
    network.add_empty_peer(3);
    network.campaign(1);
    network.propose_conf_change(1, &add_learner(3));
    network
}

#[test]
fn learner_receives_and_applies_log() {
    let mut network = network_with_learner();
    network.propose(1, "some data");
    assert_eq!(network.applied_commands(3), ["some data"]);
    assert_eq!(network.node(3).conf_state().learners, peers(&[3]));
    assert_eq!(network.node(3).voters(), peers(&[1, 2]));
}

#[test]
fn learner_ack_does_not_count_toward_commit() {
    let mut node = leader_with_learners();
    node.propose("some data".into()).expect("propose failed");
    drain_messages(&mut node);
    acknowledge_log(&mut node, &[3, 4]);
    assert_eq!(node.commit(), index(1));
    acknowledge_log(&mut node, &[2]);
    assert_eq!(node.commit(), index(2));
}

/// The injected bug adds learner 4 to the incoming voters, but not outgoing voter 3.
#[test]
fn injected_quorum_rule_affects_only_learners() {
    static COUNTS_LEARNERS: Rules = Rules { bugs: &[Bug::LearnersCountedInQuorum], ..CORRECT };
    for (acks, commit) in [(vec![2], 1), (vec![3], 0), (vec![3, 4], 1)] {
        let restored = Restored {
            conf_state: Some(ConfState {
                voters: peers(&[1, 2]),
                outgoing: peers(&[1, 2, 3]),
                learners: peers(&[4]),
                ..ConfState::default()
            }),
            ..Restored::default()
        };
        let mut node =
            RawNode::with_rules(config(1, 1), restored, &COUNTS_LEARNERS).expect("failed to start");
        elect(&mut node, &[2]);
        drain_messages(&mut node);
        acknowledge_log(&mut node, &acks);
        assert_eq!(node.commit(), index(commit), "acks from {acks:?}");
    }
}

#[test]
fn single_voter_commits_without_learner_acks() {
    let mut node = new_node(1, 1, restored_with_learners(&[1], &[2, 3, 4]));
    elect_and_commit(&mut node, &[]);
    node.propose("some data".into()).expect("propose failed");
    drain_messages(&mut node);
    assert_eq!(node.commit(), index(2));
}

#[test]
fn learner_never_campaigns() {
    let mut node = new_node(3, 1, restored_with_learners(&[1, 2], &[3]));
    for _ in 0..10 {
        node.advance_ticks(20);
        node.campaign();
        step(&mut node, 1, 1, MessageBody::TimeoutNow);
        assert_eq!((node.role(), node.term()), (Role::Follower, term(1)));
        assert_eq!(drain_messages(&mut node), []);
    }
}

#[test]
fn candidate_neither_requests_nor_counts_learner_votes() {
    let mut node = new_node(1, 1, restored_with_learners(&[1, 2, 3], &[4, 5]));
    node.campaign();
    let recipients: Vec<_> = drain_messages(&mut node).into_iter().map(|m| m.to).collect();
    assert_eq!(recipients, peers(&[2, 3]));
    for learner in [4, 5] {
        step(&mut node, learner, 1, request_vote_response(true));
        assert_eq!(node.role(), Role::Candidate);
    }
    step(&mut node, 3, 1, request_vote_response(true));
    assert_eq!(node.role(), Role::Leader);
}

/// A learner must grant votes: the group may have promoted it already, and may need its vote before
/// it has applied the promotion.
#[test]
fn learner_grants_requested_vote() {
    let mut node = new_node(3, 1, restored_with_learners(&[1, 2], &[3]));
    step(&mut node, 2, 2, request_vote(position(0, 0)));
    assert_eq!(drain_messages(&mut node), [message(3, 2, 2, request_vote_response(true))]);
}

#[test]
fn acks_sent_before_promotion_count_toward_commit() {
    let mut node = leader_with_learners();
    node.propose("some data".into()).expect("propose failed");
    drain_messages(&mut node);
    acknowledge_log(&mut node, &[3]);
    assert_eq!(node.commit(), index(1));
    node.apply_conf_change(&add_voter(3)).expect("apply failed");
    assert_eq!(node.commit(), index(2), "1 and 3 are a quorum");
}

#[test]
fn demoted_voter_keeps_replicating_as_learner() {
    let mut network = Network::new(3);
    network.campaign(1);
    network.propose_conf_change(1, &add_learner(3));
    network.isolate(2);
    let proposed = network.node_mut(1).propose("with 3 alone".into());
    assert!(proposed.is_ok());
    network.settle();
    assert_eq!(network.node(1).commit(), index(2));
    assert_eq!(network.node(3).log().last_index(), index(3));
    network.heal();
    network.send_heartbeats(1);
    assert_eq!(network.applied_commands(3), ["with 3 alone"]);
}

#[test]
fn removed_learner_receives_no_messages() {
    let mut network = network_with_learner();
    network.propose_conf_change(1, &remove_member(3));
    let before = network.sent.len();
    network.propose(1, "some data");
    network.send_heartbeats(1);
    let sent = &network.sent[before..];
    assert!(sent.iter().all(|message| message.to != peer(3)));
    assert_eq!(network.node(1).progress().len(), 1);
    assert_eq!(network.applied_commands(2), ["some data"]);
    assert_eq!(network.applied_commands(3), Vec::<&str>::new());
}

#[test]
fn transfer_to_learner_is_rejected() {
    let mut node = leader_with_learners();
    let result = node.transfer_leader(peer(3));
    assert_eq!(result, Err(TransferError::NotAVoter { to: peer(3) }));
    assert_eq!(drain_messages(&mut node), []);
}

#[test]
fn learner_catches_up_by_snapshot() {
    let mut network = Network::new(2);
    network.campaign(1);
    for _ in 0..10 {
        network.propose(1, "some data");
    }
    network.add_empty_peer(3);
    network.isolate(3);
    network.propose_conf_change(1, &add_learner(3));
    network.compact(1);
    network.heal();
    network.send_heartbeats(1);
    assert_eq!(network.node(3).log().truncated(), position(12, 1));
    assert_eq!(network.node(3).conf_state().learners, peers(&[3]));
    assert_eq!(network.node(3).applied_index(), index(12));
    network.assert_no_campaign(3);
}

#[test]
fn learner_stays_learner_after_restart() {
    let mut network = network_with_learner();
    network.crash_and_restart(3);
    assert_eq!(network.node(3).conf_state().learners, peers(&[3]));
    network.assert_no_campaign(3);
}

#[test]
fn learner_acknowledges_appends() {
    let mut node = new_node(3, 1, restored_with_learners(&[1, 2], &[3]));
    let body = crate::harness::append(position(0, 0), crate::harness::entries(&[1, 1]), 2);
    step(&mut node, 1, 1, body);
    let taken = drain_readys(&mut node);
    assert_eq!(taken.messages, [message(3, 1, 1, append_matched(2))]);
    assert_eq!(taken.committed, crate::harness::entries(&[1, 1]));
}

#[test]
fn demoted_voter_does_not_campaign() {
    let mut node = new_node(1, 3, Restored::default());
    node.apply_conf_change(&add_learner(1)).expect("apply failed");
    node.campaign();
    assert_eq!(node.role(), Role::Follower);
}

impl Network {
    /// Advances time by twice the maximum election timeout, and checks that the learner does not
    /// start an election.
    fn assert_no_campaign(&mut self, id: u64) {
        let term = self.node(id).term();
        self.tick(id, 20);
        self.tick(id, 20);
        assert_eq!(self.node(id).role(), Role::Follower);
        assert_eq!(self.node(id).term(), term);
    }
}

#[test]
fn learner_progress_is_marked_non_voting() {
    let mut node = new_node(1, 1, restored_with_learners(&[1, 2], &[3]));
    elect(&mut node, &[2]);
    let voters: Vec<_> =
        node.progress().map(|follower| (follower.id(), follower.is_voter())).collect();
    assert_eq!(voters, [(peer(2), true), (peer(3), false)]);
}
