//! Tests for ReadIndex, which serves a read after a quorum confirms leadership (thesis, section
//! 6.4).

use raft::{Config, Limits, RawNode, ReadError, Restored};
use types::raft::{ConfState, MessageBody, MessageKind, Preset, ReadId, Role};

use crate::harness::{
    Network, acknowledge_log, config, drain_messages, drain_readys, elect, elect_and_commit,
    heartbeat, heartbeat_response, heartbeat_with_round, index, message, new_node, peers, position,
    preset_config, read_state, remove_member, request_vote, request_vote_response, restored_with,
    start, step,
};

fn elected_leader() -> RawNode {
    let mut node = new_node(1, 3, Restored::default());
    elect_and_commit(&mut node, &[2, 3]);
    node
}

fn request_read(node: &mut RawNode, id: u64) {
    node.read_index(ReadId(id)).expect("read failed");
}

fn network_with_leader() -> Network {
    let mut network = Network::new(3);
    network.campaign(1);
    network.propose(1, "some data");
    network
}

#[test]
fn read_waits_for_first_commit_in_term() {
    let mut node = new_node(1, 3, restored_with(crate::harness::hard_state(1, 0, 1), &[1, 1]));
    elect(&mut node, &[2]);
    drain_messages(&mut node);
    request_read(&mut node, 7);
    let taken = drain_readys(&mut node);
    assert_eq!((taken.messages.len(), taken.reads.len()), (0, 0));
    assert_eq!(node.waiting_read_count(), 1);
    node.advance_ticks(1);
    assert_eq!(drain_messages(&mut node)[0].body, heartbeat(0), "no round is started");
    // The new leader does not know yet whether entry 2, from the previous term, is committed.
    acknowledge_log(&mut node, &[2]);
    assert_eq!(node.commit(), index(3));
    drain_messages(&mut node);
    step(&mut node, 2, 2, heartbeat_response(3, 3, 1));
    assert_eq!(drain_readys(&mut node).reads, [read_state(7, 3)]);
}

#[test]
fn one_heartbeat_round_confirms_all_pending_reads() {
    let mut node = elected_leader();
    for id in 1..=5 {
        request_read(&mut node, id);
    }
    let beats = drain_messages(&mut node);
    assert_eq!(beats.len(), 2, "one heartbeat per follower");
    step(&mut node, 3, 1, heartbeat_response(1, 1, 1));
    let expected: Vec<_> = (1..=5).map(|id| read_state(id, 1)).collect();
    assert_eq!(drain_readys(&mut node).reads, expected);
}

#[test]
fn heartbeat_round_sent_before_read_does_not_confirm_it() {
    let mut node = elected_leader();
    request_read(&mut node, 1);
    drain_messages(&mut node);
    request_read(&mut node, 2);
    drain_messages(&mut node);
    step(&mut node, 2, 1, heartbeat_response(1, 1, 1));
    step(&mut node, 3, 1, heartbeat_response(1, 1, 1));
    assert_eq!(drain_readys(&mut node).reads, [read_state(1, 1)]);
    step(&mut node, 3, 1, heartbeat_response(1, 1, 2));
    assert_eq!(drain_readys(&mut node).reads, [read_state(2, 1)]);
}

#[test]
fn ack_of_later_heartbeat_round_confirms_earlier_reads() {
    let mut node = elected_leader();
    for id in 1..=3 {
        request_read(&mut node, id);
        drain_messages(&mut node);
    }
    step(&mut node, 2, 1, heartbeat_response(1, 1, 3));
    assert_eq!(
        drain_readys(&mut node).reads,
        [read_state(1, 1), read_state(2, 1), read_state(3, 1)]
    );
}

#[test]
fn read_index_is_commit_index_at_request_time() {
    let mut node = elected_leader();
    request_read(&mut node, 1);
    drain_messages(&mut node);
    node.propose("later".into()).expect("propose failed");
    drain_messages(&mut node);
    acknowledge_log(&mut node, &[2]);
    drain_messages(&mut node);
    step(&mut node, 2, 1, heartbeat_response(2, 2, 1));
    assert_eq!(node.commit(), index(2));
    assert_eq!(drain_readys(&mut node).reads, [read_state(1, 1)]);
}

#[test]
fn single_voter_confirms_own_reads() {
    let mut network = Network::new(1);
    network.campaign(1);
    network.read_index(1, 7);
    assert_eq!(network.member(1).reads, [read_state(7, 1)]);
}

#[test]
fn follower_read_requires_known_leader() {
    let mut node = new_node(2, 3, Restored::default());
    assert_eq!(node.read_index(ReadId(1)), Err(ReadError::NoLeader));
    step(&mut node, 1, 1, heartbeat(0));
    drain_messages(&mut node);
    request_read(&mut node, 1);
    let body = MessageBody::ReadIndex { id: ReadId(1) };
    assert_eq!(drain_messages(&mut node), [message(2, 1, 1, body)]);
}

#[test]
fn non_leader_ignores_forwarded_read() {
    let mut node = new_node(2, 3, Restored::default());
    step(&mut node, 1, 1, heartbeat(0));
    drain_messages(&mut node);
    let body = MessageBody::ReadIndex { id: ReadId(1) };
    step(&mut node, 3, 1, body);
    assert_eq!(drain_messages(&mut node), []);
    assert_eq!(node.waiting_read_count(), 0);
}

#[test]
fn confirmed_read_survives_step_down() {
    let mut node = elected_leader();
    request_read(&mut node, 7);
    drain_messages(&mut node);
    step(&mut node, 2, 1, heartbeat_response(1, 1, 1));
    step(&mut node, 3, 2, heartbeat(0));
    assert_eq!(node.role(), Role::Follower);
    assert_eq!(drain_readys(&mut node).reads, [read_state(7, 1)]);
}

#[test]
fn re_elected_leader_drops_reads_from_earlier_term() {
    let mut node = elected_leader();
    request_read(&mut node, 7);
    drain_messages(&mut node);
    step(&mut node, 2, 2, request_vote(position(9, 2)));
    elect(&mut node, &[2]);
    drain_messages(&mut node);
    acknowledge_log(&mut node, &[2, 3]);
    drain_messages(&mut node);
    // Deliver a response to a round from the earlier term, then a response from this term with the
    // same round number. Neither may confirm the old read.
    step(&mut node, 2, 1, heartbeat_response(1, 1, 1));
    step(&mut node, 3, 3, heartbeat_response(1, 1, 1));
    assert_eq!(drain_readys(&mut node).reads, []);
    assert_eq!(node.role(), Role::Leader);
}

#[test]
fn retry_recovers_lost_read_response() {
    let mut network = network_with_leader();
    network.drop_messages_of_kind(MessageKind::ReadIndexResponse);
    network.read_index(2, 7);
    assert_eq!(network.member(2).reads, []);
    network.heal();
    network.propose(1, "between");
    network.read_index(2, 7);
    assert_eq!(network.member(2).reads, [read_state(7, 3)]);
}

#[test]
fn duplicated_read_request_is_answered_twice() {
    let mut network = network_with_leader();
    let body = MessageBody::ReadIndex { id: ReadId(7) };
    network.inject_message(2, 1, 1, body.clone());
    network.propose(1, "between");
    network.inject_message(2, 1, 1, body);
    assert_eq!(network.member(2).reads, [read_state(7, 2), read_state(7, 3)]);
}

#[test]
fn pending_reads_are_limited() {
    let mut node = start(
        Config { limits: Limits { waiting_reads: 2, ..Limits::default() }, ..config(1, 3) },
        Restored::default(),
    );
    elect_and_commit(&mut node, &[2, 3]);
    request_read(&mut node, 1);
    request_read(&mut node, 2);
    let result = node.read_index(ReadId(3));
    assert_eq!(result, Err(ReadError::TooMany { limit: 2 }));
    // A forwarded read is dropped at the limit. The follower must retry.
    let body = MessageBody::ReadIndex { id: ReadId(4) };
    step(&mut node, 2, 1, body);
    drain_messages(&mut node);
    assert_eq!(node.waiting_read_count(), 2);
    step(&mut node, 2, 1, heartbeat_response(1, 1, 1));
    assert_eq!(node.waiting_read_count(), 0);
    assert_eq!(drain_readys(&mut node).reads, [read_state(1, 1), read_state(2, 1)]);
    request_read(&mut node, 3);
}

fn leader_with_conf_state(conf_state: ConfState, voters: &[u64]) -> RawNode {
    let mut node = new_node(1, 1, Restored { conf_state: Some(conf_state), ..Restored::default() });
    elect_and_commit(&mut node, voters);
    node
}

#[test]
fn learner_response_does_not_confirm_read() {
    let conf_state =
        ConfState { voters: peers(&[1, 2, 3]), learners: peers(&[4, 5]), ..ConfState::default() };
    let mut node = leader_with_conf_state(conf_state, &[2, 3]);
    request_read(&mut node, 7);
    drain_messages(&mut node);
    step(&mut node, 4, 1, heartbeat_response(1, 1, 1));
    step(&mut node, 5, 1, heartbeat_response(1, 1, 1));
    assert_eq!(drain_readys(&mut node).reads, []);
    step(&mut node, 2, 1, heartbeat_response(1, 1, 1));
    assert_eq!(drain_readys(&mut node).reads, [read_state(7, 1)]);
}

#[test]
fn joint_config_read_needs_both_majorities() {
    let conf_state = ConfState {
        voters: peers(&[1, 2, 3]),
        outgoing: peers(&[1, 4, 5]),
        ..ConfState::default()
    };
    let mut node = leader_with_conf_state(conf_state, &[2, 3, 4, 5]);
    request_read(&mut node, 7);
    drain_messages(&mut node);
    step(&mut node, 2, 1, heartbeat_response(1, 1, 1));
    step(&mut node, 3, 1, heartbeat_response(1, 1, 1));
    assert_eq!(drain_readys(&mut node).reads, []);
    step(&mut node, 5, 1, heartbeat_response(1, 1, 1));
    assert_eq!(drain_readys(&mut node).reads, [read_state(7, 1)]);
}

#[test]
fn shrinking_quorum_confirms_pending_read() {
    let mut network = Network::new(3);
    network.campaign(1);
    network.isolate(2);
    network.isolate(3);
    network.read_index(1, 7);
    assert_eq!(network.member(1).reads, []);
    for id in [2, 3] {
        let node = network.node_mut(1);
        node.apply_conf_change(&remove_member(id)).expect("apply failed");
    }
    network.settle();
    assert_eq!(network.member(1).reads, [read_state(7, 1)]);
}

#[test]
fn read_index_works_when_heartbeats_are_appends() {
    let starts = (1..=3).map(|id| (preset_config(Preset::Mit6824, id, 3), Restored::default()));
    let mut network = Network::from_initial_states(starts.collect());
    network.campaign(1);
    network.read_index(1, 6);
    assert_eq!(network.member(1).reads, [], "no commit in the current term yet");
    network.propose(1, "the first of its term");
    assert_eq!(network.member(1).reads, [read_state(6, 1)]);
    network.read_index(3, 7);
    assert_eq!(network.member(3).reads, [read_state(7, 1)]);
    network.send_heartbeats(1);
    assert_eq!(network.count_sent_messages(MessageKind::Heartbeat), 4);
}

#[test]
fn lost_round_is_resent_when_heartbeats_are_appends() {
    let starts = (1..=3).map(|id| (preset_config(Preset::Mit6824, id, 3), Restored::default()));
    let mut network = Network::from_initial_states(starts.collect());
    network.campaign(1);
    network.propose(1, "the first of its term");
    network.drop_messages_of_kind(MessageKind::Heartbeat);
    network.read_index(1, 7);
    network.heal();
    network.send_heartbeats(1);
    assert_eq!(network.member(1).reads, [read_state(7, 1)]);
}

#[test]
fn vote_and_append_responses_do_not_confirm_read() {
    let mut node = elected_leader();
    request_read(&mut node, 7);
    drain_messages(&mut node);
    step(&mut node, 2, 1, request_vote_response(true));
    acknowledge_log(&mut node, &[2, 3]);
    assert_eq!(drain_readys(&mut node).reads, []);
}

#[test]
fn stale_heartbeat_response_has_round_zero() {
    let mut follower = new_node(2, 3, Restored::default());
    step(&mut follower, 1, 3, heartbeat(0));
    drain_messages(&mut follower);
    // If peer 1 is re-elected, its rounds restart at 1, so the response to this stale heartbeat
    // must not carry round 5.
    step(&mut follower, 1, 1, heartbeat_with_round(0, 5));
    assert_eq!(drain_messages(&mut follower), [message(2, 1, 3, heartbeat_response(0, 0, 0))]);
}
