//! Check quorum: a leader without a quorum steps down, and followers with an active leader withhold
//! their votes (thesis, sections 4.2.3 and 6.2).

use raft::{Config, RawNode, ReadError, Restored};
use types::raft::{ConfState, MessageBody, MessageKind, Preset, ReadId, Role};

use crate::harness::{
    Network, config, drain_messages, elect, elect_and_commit, hard_state, heartbeat,
    heartbeat_response, message, peer, peers, position, preset_config, request_vote,
    request_vote_response, restored_with, start, step, term,
};

const ELECTION_TICKS: u32 = 10;

fn with_check_quorum(config: Config) -> Config {
    Config { check_quorum: true, ..config }
}

fn node_with_check_quorum(id: u64, restored: Restored) -> RawNode {
    start(with_check_quorum(config(id, 3)), restored)
}

fn network_with_check_quorum(count: u64) -> Network {
    Network::with_config(count, with_check_quorum)
}

fn elected_leader() -> RawNode {
    let mut node = node_with_check_quorum(1, Restored::default());
    elect_and_commit(&mut node, &[2, 3]);
    node
}

/// Returns peer 2 as a follower in term 1 that has just received a heartbeat from peer 1.
fn follower_with_active_leader() -> RawNode {
    let mut node = node_with_check_quorum(2, Restored::default());
    step(&mut node, 1, 1, heartbeat(0));
    drain_messages(&mut node);
    node
}

#[test]
fn isolated_leader_steps_down_within_two_timeouts() {
    let mut node = elected_leader();
    for _ in 0..ELECTION_TICKS {
        assert_eq!(node.role(), Role::Leader);
        node.advance_ticks(1);
        drain_messages(&mut node);
    }
    // The first quorum check passed because all followers started as active. No follower responds
    // before the second check, so it fails.
    for _ in 0..ELECTION_TICKS {
        assert_eq!(node.role(), Role::Leader);
        node.advance_ticks(1);
        drain_messages(&mut node);
    }
    assert_eq!((node.role(), node.leader()), (Role::Follower, None));
    assert_eq!(node.term(), term(1), "the term must not change");
}

#[test]
fn leader_with_active_majority_stays_leader() {
    let mut node = elected_leader();
    for _ in 0..5 * ELECTION_TICKS {
        step(&mut node, 2, 1, heartbeat_response(1, 1, 0));
        node.advance_ticks(1);
        drain_messages(&mut node);
    }
    assert_eq!(node.role(), Role::Leader);
}

#[test]
fn any_response_marks_follower_active() {
    let responses = [
        heartbeat_response(0, 0, 0),
        crate::harness::append_matched(1),
        crate::harness::append_rejected(9, position(1, 1)),
    ];
    for response in responses {
        let mut node = elected_leader();
        node.advance_ticks(ELECTION_TICKS);
        step(&mut node, 3, 1, response);
        node.advance_ticks(ELECTION_TICKS);
        assert_eq!(node.role(), Role::Leader);
    }
}

#[test]
fn learner_does_not_count_for_check_quorum() {
    let conf_state =
        ConfState { voters: peers(&[1, 2, 3]), learners: peers(&[4]), ..ConfState::default() };
    let mut node =
        node_with_check_quorum(1, Restored { conf_state: Some(conf_state), ..Restored::default() });
    elect_and_commit(&mut node, &[2, 3]);
    node.advance_ticks(ELECTION_TICKS);
    step(&mut node, 4, 1, heartbeat_response(0, 0, 0));
    node.advance_ticks(ELECTION_TICKS);
    assert_eq!(node.role(), Role::Follower);
}

#[test]
fn joint_config_needs_both_majorities_active() {
    let conf_state = ConfState {
        voters: peers(&[1, 2, 3]),
        outgoing: peers(&[1, 4, 5]),
        ..ConfState::default()
    };
    for (active, role) in
        [(&[2, 3][..], Role::Follower), (&[4, 5], Role::Follower), (&[2, 5], Role::Leader)]
    {
        let mut node = node_with_check_quorum(
            1,
            Restored { conf_state: Some(conf_state.clone()), ..Restored::default() },
        );
        elect(&mut node, &[2, 4]);
        node.advance_ticks(ELECTION_TICKS);
        for &from in active {
            step(&mut node, from, 1, heartbeat_response(0, 0, 0));
        }
        node.advance_ticks(ELECTION_TICKS);
        assert_eq!(node.role(), role, "{active:?}");
    }
}

#[test]
fn partitioned_leader_steps_down_and_rejects_proposals() {
    let mut network = network_with_check_quorum(3);
    network.campaign(1);
    network.isolate(1);
    for _ in 0..2 * ELECTION_TICKS {
        network.tick(1, 1);
    }
    assert_eq!(network.node(1).role(), Role::Follower);
    let result = network.node_mut(1).propose("lost".into());
    assert!(result.is_err());
}

#[test]
fn vote_request_is_ignored_while_leader_is_active() {
    let mut node = follower_with_active_leader();
    assert!(node.timer().timeout() > ELECTION_TICKS, "timeout must exceed the minimum");
    for waited in 0..ELECTION_TICKS {
        step(&mut node, 3, 7, request_vote(position(9, 6)));
        assert_eq!(drain_messages(&mut node), [], "after {waited} ticks");
        assert_eq!((node.term(), node.leader()), (term(1), Some(peer(1))));
        node.advance_ticks(1);
    }
    step(&mut node, 3, 7, request_vote(position(9, 6)));
    assert_eq!(drain_messages(&mut node), [message(2, 3, 7, request_vote_response(true))]);
}

#[test]
fn same_term_vote_request_is_rejected_while_leader_is_active() {
    for body in [
        request_vote(position(9, 1)),
        MessageBody::PreVote { last: position(9, 1), commit: position(0, 0) },
    ] {
        let mut node = follower_with_active_leader();
        step(&mut node, 3, 1, body);
        let responses = drain_messages(&mut node);
        let is_rejected = matches!(
            responses[..],
            [types::raft::Message {
                body: MessageBody::RequestVoteResponse { granted: false, .. }
                    | MessageBody::PreVoteResponse { granted: false, .. },
                ..
            }]
        );
        assert!(is_rejected, "{responses:?}");
        assert_eq!((node.term(), node.leader()), (term(1), Some(peer(1))));
    }
}

#[test]
fn follower_ignores_vote_requests_while_heartbeats_arrive() {
    let mut node = follower_with_active_leader();
    for _ in 0..3 {
        node.advance_ticks(ELECTION_TICKS - 1);
        step(&mut node, 1, 1, heartbeat(0));
        drain_messages(&mut node);
    }
    node.advance_ticks(ELECTION_TICKS - 1);
    step(&mut node, 3, 7, request_vote(position(9, 6)));
    assert_eq!(drain_messages(&mut node), []);
}

#[test]
fn leader_ignores_vote_requests() {
    let mut node = elected_leader();
    step(&mut node, 3, 7, request_vote(position(9, 6)));
    assert_eq!(drain_messages(&mut node), []);
    assert_eq!((node.role(), node.term()), (Role::Leader, term(1)));
}

#[test]
fn transfer_vote_request_is_not_ignored() {
    let mut node = follower_with_active_leader();
    let body =
        MessageBody::RequestVote { last: position(0, 0), transfer: true, commit: position(0, 0) };
    step(&mut node, 3, 2, body);
    assert_eq!(drain_messages(&mut node), [message(2, 3, 2, request_vote_response(true))]);
}

#[test]
fn peer_without_leader_votes_immediately() {
    let mut node = node_with_check_quorum(2, Restored::default());
    step(&mut node, 3, 1, request_vote(position(0, 0)));
    assert_eq!(drain_messages(&mut node), [message(2, 3, 1, request_vote_response(true))]);
}

#[test]
fn vote_is_not_withheld_without_check_quorum() {
    let mut node = start(config(2, 3), Restored::default());
    step(&mut node, 1, 1, heartbeat(0));
    drain_messages(&mut node);
    step(&mut node, 3, 2, request_vote(position(0, 0)));
    assert_eq!(drain_messages(&mut node), [message(2, 3, 2, request_vote_response(true))]);
}

#[test]
fn candidate_wins_once_voters_lose_contact_with_leader() {
    let mut network = network_with_check_quorum(3);
    network.campaign(1);
    network.campaign(3);
    assert_eq!(network.node(3).role(), Role::Candidate, "peer 2 has an active leader");
    network.isolate(1);
    network.node_mut(2).advance_ticks(ELECTION_TICKS);
    network.campaign(3);
    assert_eq!(network.node(3).role(), Role::Leader);
    network.heal();
    network.send_heartbeats(3);
    assert_eq!(network.node(1).leader(), Some(peer(3)));
}

#[test]
fn stuck_higher_term_candidate_can_rejoin() {
    let mut network = network_with_check_quorum(3);
    network.campaign(1);
    network.isolate(3);
    for _ in 0..3 {
        network.tick_until_election(3);
        network.settle();
    }
    let stuck = network.node(3).term();
    assert!(stuck > network.node(1).term());
    network.heal();
    network.campaign(3);
    assert_eq!(network.node(1).role(), Role::Leader, "the request is ignored");
    network.send_heartbeats(1);
    assert_eq!(network.node(1).role(), Role::Follower);
    assert_eq!(network.node(1).term(), network.node(3).term());
    network.campaign(1);
    assert_eq!(network.node(1).role(), Role::Leader);
    assert_eq!(network.node(3).leader(), Some(peer(1)));
}

#[test]
fn single_voter_passes_quorum_check() {
    let mut network = network_with_check_quorum(1);
    network.campaign(1);
    for _ in 0..5 {
        network.tick(1, ELECTION_TICKS);
    }
    assert_eq!(network.node(1).role(), Role::Leader);
}

#[test]
fn new_leader_survives_first_quorum_check() {
    let mut node = node_with_check_quorum(1, Restored::default());
    elect(&mut node, &[2]);
    node.advance_ticks(ELECTION_TICKS);
    assert_eq!(node.role(), Role::Leader);
}

#[test]
fn leader_timer_deadline_accounts_for_quorum_check() {
    let mut node = start(
        Config { heartbeat_ticks: 9, ..with_check_quorum(config(1, 3)) },
        Restored::default(),
    );
    elect_and_commit(&mut node, &[2, 3]);
    let mut waits = Vec::new();
    while node.role() == Role::Leader {
        let ticks = node.ticks_to_deadline();
        waits.push(ticks);
        node.advance_ticks(ticks);
        drain_messages(&mut node);
    }
    // Heartbeats are due after 9 and 18 ticks, and quorum checks after 10 and 20.
    assert_eq!(waits, [9, 1, 8, 2]);
}

mod forget_leader {
    use super::*;

    #[test]
    fn follower_votes_immediately_after_forget_leader() {
        let mut node = follower_with_active_leader();
        node.forget_leader();
        assert_eq!((node.role(), node.leader()), (Role::Follower, None));
        step(&mut node, 3, 2, request_vote(position(0, 0)));
        assert_eq!(drain_messages(&mut node), [message(2, 3, 2, request_vote_response(true))]);
    }

    #[test]
    fn forget_leader_preserves_term_and_vote() {
        let mut node = node_with_check_quorum(2, restored_with(hard_state(1, 1, 0), &[]));
        step(&mut node, 1, 1, heartbeat(0));
        drain_messages(&mut node);
        node.forget_leader();
        assert_eq!(node.hard_state(), hard_state(1, 1, 0));
        step(&mut node, 3, 1, request_vote(position(0, 0)));
        assert_eq!(drain_messages(&mut node), [message(2, 3, 1, request_vote_response(false))]);
    }

    #[test]
    fn heartbeat_restores_leader_after_forget_leader() {
        let mut node = follower_with_active_leader();
        node.forget_leader();
        step(&mut node, 1, 1, heartbeat(0));
        assert_eq!(node.leader(), Some(peer(1)));
    }

    #[test]
    fn forget_leader_has_no_effect_on_leader() {
        let mut node = elected_leader();
        node.forget_leader();
        assert_eq!((node.role(), node.leader()), (Role::Leader, Some(peer(1))));
        assert!(!node.has_ready());
    }

    #[test]
    fn read_index_fails_after_forget_leader() {
        let mut node = follower_with_active_leader();
        node.forget_leader();
        assert_eq!(node.read_index(ReadId(1)), Err(ReadError::NoLeader));
    }

    #[test]
    fn forget_leader_allows_election_before_timeout() {
        let starts = (1..=3).map(|id| (preset_config(Preset::Etcd, id, 3), Restored::default()));
        let mut network = Network::from_initial_states(starts.collect());
        network.campaign(1);
        network.isolate(1);
        network.campaign(3);
        assert_eq!(network.node(3).role(), Role::PreCandidate, "peer 2 has an active leader");
        network.node_mut(2).forget_leader();
        network.campaign(3);
        assert_eq!(network.node(3).role(), Role::Leader);
        assert_eq!(network.count_sent_messages(MessageKind::RequestVote), 4);
    }
}

#[test]
fn leader_sends_nothing_when_it_loses_quorum() {
    let mut network = Network::with_config(3, with_check_quorum);
    network.campaign(1);
    network.isolate(1);
    network.tick(1, ELECTION_TICKS);
    assert_eq!(network.node(1).role(), Role::Leader);
    network.sent.clear();
    network.tick(1, ELECTION_TICKS);
    assert_eq!(network.node(1).role(), Role::Follower);
    assert_eq!(network.sent, []);
}

/// A voter that has just been added does not know it yet, so it cannot start an election.
#[test]
fn non_voter_stops_withholding_its_vote_after_a_timeout() {
    let mut node = node_with_check_quorum(4, Restored::default());
    step(&mut node, 1, 1, heartbeat(0));
    node.advance_ticks(2 * ELECTION_TICKS);
    drain_messages(&mut node);
    step(&mut node, 2, 2, request_vote(position(0, 0)));
    assert_eq!(drain_messages(&mut node), [message(4, 2, 2, request_vote_response(true))]);
}
