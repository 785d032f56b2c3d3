//! Tests for pre-vote, in which a peer checks that it could win before incrementing its term
//! (thesis, section 9.6).

use raft::{Config, RawNode, Restored};
use types::raft::{Message, MessageBody, MessageKind, Role};

use crate::harness::{
    Network, append, config, drain_messages, elect, hard_state, heartbeat, index, message, no_op,
    peer, position, pre_vote_response, request_vote, request_vote_response, restored_log,
    restored_with, start, step, term,
};

fn with_pre_vote(config: Config) -> Config {
    Config { pre_vote: true, ..config }
}

fn node_with_pre_vote(id: u64, restored: Restored) -> RawNode {
    start(with_pre_vote(config(id, 3)), restored)
}

fn network_with_pre_vote() -> Network {
    Network::with_config(3, with_pre_vote)
}

fn pre_vote_request(last: (u64, u64)) -> MessageBody {
    MessageBody::PreVote { last: position(last.0, last.1), commit: position(0, 0) }
}

/// Delivers a message that must not change the peer's role, term or vote. Returns the responses.
fn step_without_state_change(
    node: &mut RawNode,
    from: u64,
    term_num: u64,
    body: MessageBody,
) -> Vec<Message> {
    let before = (node.role(), node.hard_state(), node.leader());
    step(node, from, term_num, body);
    assert_eq!((node.role(), node.hard_state(), node.leader()), before);
    drain_messages(node)
}

#[test]
fn pre_candidate_does_not_increment_term() {
    let mut node = node_with_pre_vote(1, restored_log(&[1, 2]));
    node.campaign();
    assert_eq!((node.role(), node.term()), (Role::PreCandidate, term(2)));
    assert_eq!(node.hard_state().vote, None);
    let ready = node.ready().expect("no Ready");
    // A pre-vote request changes neither the term nor the vote, so it needs no disk write.
    assert!(!ready.must_persist());
    assert_eq!(ready.hard_state, None);
    assert_eq!(
        ready.messages,
        [message(1, 2, 3, pre_vote_request((2, 2))), message(1, 3, 3, pre_vote_request((2, 2))),],
    );
}

#[test]
fn granting_pre_vote_leaves_term_and_vote_unchanged() {
    let mut voter = node_with_pre_vote(1, restored_with(hard_state(4, 3, 0), &[1, 2]));
    // Two candidates request a pre-vote for the same term, and both are granted.
    for candidate in [2, 3] {
        let response =
            step_without_state_change(&mut voter, candidate, 7, pre_vote_request((2, 2)));
        assert_eq!(response, [message(1, candidate, 7, pre_vote_response(true))]);
    }
}

#[test]
fn pre_vote_for_shorter_log_is_rejected() {
    let mut voter = node_with_pre_vote(1, restored_log(&[1, 2]));
    let response = step_without_state_change(&mut voter, 2, 7, pre_vote_request((1, 2)));
    assert_eq!(response, [message(1, 2, 6, pre_vote_response(false))]);
}

#[test]
fn stale_pre_vote_is_rejected_with_current_term() {
    let mut voter = node_with_pre_vote(1, restored_with(hard_state(5, 0, 0), &[]));
    let response = step_without_state_change(&mut voter, 2, 3, pre_vote_request((9, 2)));
    assert_eq!(response, [message(1, 2, 5, pre_vote_response(false))]);
    let mut candidate = node_with_pre_vote(2, restored_with(hard_state(2, 0, 0), &[]));
    candidate.campaign();
    drain_messages(&mut candidate);
    step(&mut candidate, 1, 5, pre_vote_response(false));
    assert_eq!((candidate.role(), candidate.term()), (Role::Follower, term(5)));
}

#[test]
fn same_term_pre_vote_follows_vote_rules() {
    let mut voter = node_with_pre_vote(1, restored_with(hard_state(5, 3, 0), &[]));
    let to_another = step_without_state_change(&mut voter, 2, 5, pre_vote_request((9, 4)));
    assert_eq!(to_another, [message(1, 2, 5, pre_vote_response(false))]);
    let to_the_same = step_without_state_change(&mut voter, 3, 5, pre_vote_request((9, 4)));
    assert_eq!(to_the_same, [message(1, 3, 5, pre_vote_response(true))]);
}

#[test]
fn pre_vote_majority_starts_election() {
    let mut node = node_with_pre_vote(1, Restored::default());
    node.campaign();
    drain_messages(&mut node);
    step(&mut node, 3, 1, pre_vote_response(true));
    assert_eq!((node.role(), node.term()), (Role::Candidate, term(1)));
    let request = request_vote(position(0, 0));
    assert_eq!(
        drain_messages(&mut node),
        [message(1, 2, 1, request.clone()), message(1, 3, 1, request),],
    );
    // A granted pre-vote is not a vote. Only the candidate's own vote counts so far.
    assert_eq!(node.votes().collect::<Vec<_>>(), [(peer(1), true)]);
}

#[test]
fn pre_vote_loss_reverts_to_follower_in_same_term() {
    let mut node = node_with_pre_vote(1, restored_log(&[1]));
    node.campaign();
    drain_messages(&mut node);
    for refusing in [2, 3] {
        step(&mut node, refusing, 1, pre_vote_response(false));
    }
    assert_eq!((node.role(), node.term()), (Role::Follower, term(1)));
}

#[test]
fn pre_vote_from_earlier_round_does_not_count() {
    let mut node = node_with_pre_vote(1, restored_log(&[1]));
    node.campaign();
    drain_messages(&mut node);
    step(&mut node, 2, 2, pre_vote_response(true));
    assert_eq!(node.role(), Role::Candidate);
    drain_messages(&mut node);
    // The candidate does not win term 2, so it sends pre-vote requests for term 3.
    node.campaign();
    drain_messages(&mut node);
    assert_eq!((node.role(), node.term()), (Role::PreCandidate, term(2)));
    step_without_state_change(&mut node, 3, 2, pre_vote_response(true));
    step_without_state_change(&mut node, 3, 9, pre_vote_response(true));
    step(&mut node, 3, 3, pre_vote_response(true));
    assert_eq!((node.role(), node.term()), (Role::Candidate, term(3)));
}

#[test]
fn vote_does_not_count_as_pre_vote() {
    let mut node = node_with_pre_vote(1, restored_log(&[1]));
    node.campaign();
    drain_messages(&mut node);
    step_without_state_change(&mut node, 2, 1, request_vote_response(true));
}

#[test]
fn pre_candidate_steps_down_on_leader_message() {
    for body in [heartbeat(0), append(position(0, 0), vec![], 0)] {
        let mut node = node_with_pre_vote(1, restored_log(&[1]));
        node.campaign();
        drain_messages(&mut node);
        step(&mut node, 2, 1, body);
        assert_eq!((node.role(), node.leader()), (Role::Follower, Some(peer(2))));
        assert_eq!(node.term(), term(1));
    }
}

#[test]
fn pre_candidate_can_vote_for_another_peer() {
    let mut node = node_with_pre_vote(1, restored_log(&[1]));
    node.campaign();
    drain_messages(&mut node);
    step(&mut node, 2, 2, request_vote(position(1, 1)));
    assert_eq!(drain_messages(&mut node), [message(1, 2, 2, request_vote_response(true))]);
    assert_eq!(node.hard_state().vote, Some(peer(2)));
}

#[test]
fn single_voter_needs_no_pre_votes() {
    let mut network = Network::with_config(1, with_pre_vote);
    network.campaign(1);
    assert_eq!(network.node(1).role(), Role::Leader);
    assert_eq!(network.node(1).term(), term(1));
}

#[test]
fn rejoining_peer_with_shorter_log_does_not_depose_leader() {
    let mut network = network_with_pre_vote();
    network.campaign(1);
    network.isolate(3);
    network.propose(1, "it misses this");
    network.tick_until_election(3);
    network.settle();
    network.heal();
    network.campaign(3);
    assert_eq!(network.node(1).role(), Role::Leader);
    assert_eq!(network.terms(), [1; 3]);
    network.send_heartbeats(1);
    assert_eq!(network.node(3).leader(), Some(peer(1)));
    assert_eq!(network.commit_indexes(), [2; 3]);
}

#[test]
fn split_vote_after_pre_vote_resolves_in_next_term() {
    let mut network = network_with_pre_vote();
    network.campaign(1);
    network.isolate(1);
    network.campaign_simultaneously(&[2, 3]);
    for id in [2, 3] {
        let node = network.node(id);
        assert_eq!((node.role(), node.term()), (Role::Candidate, term(2)));
    }
    network.campaign(3);
    assert_eq!(network.node(3).role(), Role::Leader);
    assert_eq!(network.node(3).term(), term(3));
    assert_eq!(network.node(2).leader(), Some(peer(3)));
}

/// Returns a network with pre-vote enabled, in which peer 3 has a shorter log and is in term 4,
/// while the others are in term 1.
fn network_with_high_term_peer() -> Network {
    let starts = vec![
        (with_pre_vote(config(1, 3)), restored_log(&[1, 1])),
        (with_pre_vote(config(2, 3)), restored_log(&[1, 1])),
        (with_pre_vote(config(3, 3)), restored_with(hard_state(4, 3, 0), &[1])),
    ];
    Network::from_initial_states(starts)
}

#[test]
fn lower_term_peer_with_longer_log_wins_second_campaign() {
    let mut network = network_with_high_term_peer();
    network.isolate(1);
    // Peer 2 needs the vote of peer 3. But its pre-vote request is for term 2, and peer 3 is
    // already in term 4.
    network.campaign(2);
    assert_eq!((network.node(2).role(), network.node(2).term().get()), (Role::Follower, 4));
    network.campaign(3);
    assert_ne!(network.node(3).role(), Role::Leader, "log is too short");
    network.campaign(2);
    assert_eq!(network.node(2).role(), Role::Leader);
    assert_eq!(network.node(2).term(), term(5));
    assert_eq!(network.log_terms(3), [1, 1, 5]);
}

#[test]
fn stuck_higher_term_pre_candidate_can_rejoin() {
    let mut network = network_with_high_term_peer();
    network.isolate(3);
    network.campaign(1);
    assert_eq!(network.terms(), [2, 2, 4]);
    network.campaign(3);
    assert_eq!(network.node(3).role(), Role::PreCandidate);
    network.heal();
    // Peer 3 ignores the leader, because its term is higher. Its own pre-vote requests fail,
    // because its log is shorter.
    network.campaign(3);
    assert_ne!(network.node(3).role(), Role::Leader);
    network.send_heartbeats(1);
    assert_eq!(network.node(1).term(), term(4), "leader adopts the higher term");
    network.campaign(1);
    assert_eq!(network.node(1).role(), Role::Leader);
    assert_eq!(network.node(3).leader(), Some(peer(1)));
    assert_eq!(network.log_terms(3), network.log_terms(1));
}

#[test]
fn election_succeeds_if_only_some_peers_use_pre_vote() {
    let mut network = Network::from_initial_states(vec![
        (with_pre_vote(config(1, 3)), Restored::default()),
        (with_pre_vote(config(2, 3)), Restored::default()),
        (config(3, 3), Restored::default()),
    ]);
    for (id, term_num) in [(1, 1), (3, 2), (2, 3)] {
        network.campaign(id);
        assert_eq!(network.node(id).role(), Role::Leader);
        assert_eq!(network.node(id).term(), term(term_num));
    }
    assert_eq!(network.commit_indexes(), [3; 3]);
}

#[test]
fn transferee_skips_pre_vote() {
    let mut node = node_with_pre_vote(2, Restored::default());
    step(&mut node, 1, 1, append(position(0, 0), vec![no_op(1, 1)], 0));
    drain_messages(&mut node);
    step(&mut node, 1, 1, MessageBody::TimeoutNow);
    assert_eq!((node.role(), node.term()), (Role::Candidate, term(2)));
    let kinds: Vec<_> =
        drain_messages(&mut node).iter().map(|message| message.body.kind()).collect();
    assert_eq!(kinds, [MessageKind::RequestVote; 2]);
}

#[test]
fn leader_responds_to_pre_vote_without_stepping_down() {
    let mut leader = node_with_pre_vote(1, Restored::default());
    leader.campaign();
    drain_messages(&mut leader);
    step(&mut leader, 2, 1, pre_vote_response(true));
    drain_messages(&mut leader);
    step(&mut leader, 2, 1, request_vote_response(true));
    drain_messages(&mut leader);
    assert_eq!(leader.role(), Role::Leader);
    let response = step_without_state_change(&mut leader, 3, 2, pre_vote_request((0, 0)));
    assert_eq!(response, [message(1, 3, 1, pre_vote_response(false))]);
    let response = step_without_state_change(&mut leader, 3, 2, pre_vote_request((1, 1)));
    assert_eq!(response, [message(1, 3, 2, pre_vote_response(true))]);
}

#[test]
fn candidate_timeout_restarts_pre_vote() {
    let mut node = node_with_pre_vote(1, Restored::default());
    node.campaign();
    drain_messages(&mut node);
    step(&mut node, 2, 1, pre_vote_response(true));
    drain_messages(&mut node);
    assert_eq!((node.role(), node.term()), (Role::Candidate, term(1)));
    let ticks = node.ticks_to_deadline();
    node.advance_ticks(ticks);
    assert_eq!((node.role(), node.term()), (Role::PreCandidate, term(1)));
    let terms: Vec<_> = drain_messages(&mut node).into_iter().map(|m| m.term).collect();
    assert_eq!(terms, [term(2); 2]);
    assert_eq!(node.commit(), index(0));
}

#[test]
fn election_works_with_pre_vote_disabled() {
    let mut node = start(config(1, 3), Restored::default());
    elect(&mut node, &[2]);
    assert_eq!(node.term(), term(1));
}
