//! Tests for the voting rules (paper, sections 5.2 and 5.4.1).

use raft::{Bug, CORRECT, RawNode, Restored, Rules};
use types::raft::{LogPosition, Role};

use super::group::{drain_outputs, elect_leader};
use crate::harness::{
    config, drain_messages, entries, hard_state, heartbeat, message, new_node, peer, position,
    request_vote, request_vote_response,
};

fn voter_with_state(term_num: u64, voted: u64, log: &[u64]) -> RawNode {
    let restored = Restored {
        hard_state: hard_state(term_num, voted, 0),
        entries: entries(log),
        ..Restored::default()
    };
    let mut node = new_node(1, 3, restored);
    drain_messages(&mut node);
    node
}

fn is_vote_granted(node: &mut RawNode, candidate: u64, term_num: u64, last: LogPosition) -> bool {
    let request = message(candidate, 1, term_num, request_vote(last));
    node.step(request).expect("step failed");
    let sent = drain_messages(node);
    let is_granted = sent == [message(1, candidate, term_num, request_vote_response(true))];
    assert!(
        is_granted || sent == [message(1, candidate, term_num, request_vote_response(false))],
        "{sent:?}"
    );
    is_granted
}

#[test]
fn peer_votes_for_one_candidate_per_term() {
    for (voted, candidate, expected) in
        [(0, 2, true), (0, 3, true), (2, 2, true), (3, 3, true), (2, 3, false), (3, 2, false)]
    {
        let mut node = voter_with_state(1, voted, &[]);
        let granted = is_vote_granted(&mut node, candidate, 1, position(0, 0));
        assert_eq!(granted, expected, "voted for {voted}, candidate {candidate}");
    }
}

#[test]
fn vote_requires_up_to_date_log() {
    let rows: [(&[u64], LogPosition, bool); 9] = [
        (&[1], position(1, 1), true),
        (&[1], position(2, 1), true),
        (&[1, 1], position(1, 1), false),
        (&[1], position(1, 2), true),
        (&[1], position(2, 2), true),
        (&[1, 1], position(1, 2), true),
        (&[2], position(1, 1), false),
        (&[2], position(2, 1), false),
        (&[2, 2], position(1, 1), false),
    ];
    for (own, last, expected) in rows {
        let mut node = voter_with_state(2, 0, own);
        let granted = is_vote_granted(&mut node, 2, 3, last);
        assert_eq!(granted, expected, "own {own:?}, candidate's {last}");
        assert_eq!(node.hard_state().vote, expected.then(|| peer(2)));
    }
}

#[test]
fn candidate_with_empty_or_stale_log_is_rejected() {
    let mut node = voter_with_state(2, 0, &[2, 2]);
    for last in [position(0, 0), position(1, 2), position(9, 1)] {
        assert!(!is_vote_granted(&mut node, 2, 3, last), "{last}");
    }
    assert!(is_vote_granted(&mut node, 2, 3, position(2, 2)));
}

#[test]
fn candidate_and_leader_reject_same_term_vote_requests() {
    let mut candidate = voter_with_state(0, 0, &[]);
    candidate.campaign();
    drain_messages(&mut candidate);
    let mut leader = voter_with_state(0, 0, &[]);
    elect_leader(&mut leader);
    drain_messages(&mut leader);
    for (mut node, role) in [(candidate, Role::Candidate), (leader, Role::Leader)] {
        assert!(!is_vote_granted(&mut node, 3, 1, position(99, 1)));
        assert_eq!(node.role(), role);
    }
}

#[test]
fn vote_request_is_rejected_if_term_has_leader() {
    let mut node = voter_with_state(1, 0, &[]);
    node.step(message(2, 1, 1, heartbeat(0))).expect("step failed");
    drain_messages(&mut node);
    assert!(!is_vote_granted(&mut node, 3, 1, position(9, 1)));
}

#[test]
fn only_granted_vote_resets_election_timer() {
    for (last, expected) in [(position(9, 1), 0), (position(0, 0), 7)] {
        let mut node = voter_with_state(1, 0, &[1]);
        node.advance_ticks(7);
        is_vote_granted(&mut node, 2, 2, last);
        assert_eq!(node.timer().elapsed(), expected, "candidate's log ends at {last}");
    }
}

#[test]
fn duplicate_votes_count_once() {
    let mut node = new_node(1, 5, Restored::default());
    node.campaign();
    drain_messages(&mut node);
    for _ in 0..5 {
        node.step(message(2, 1, 1, request_vote_response(true))).expect("step failed");
    }
    assert_eq!(node.role(), Role::Candidate);
    let votes: Vec<_> = node.votes().collect();
    assert_eq!(votes, [(peer(1), true), (peer(2), true)]);
}

#[test]
fn only_first_response_from_voter_counts() {
    let mut node = new_node(1, 3, Restored::default());
    node.campaign();
    drain_messages(&mut node);
    for granted in [false, true, true] {
        node.step(message(2, 1, 1, request_vote_response(granted))).expect("step failed");
    }
    assert_eq!(node.role(), Role::Candidate);
    let counted = drain_outputs(&mut node).2;
    assert_eq!(counted.len(), 1, "{counted:?}");
}

#[test]
fn candidate_discards_votes_when_stepping_down() {
    for leader_term in [1, 2] {
        let mut node = new_node(1, 3, Restored::default());
        node.campaign();
        drain_messages(&mut node);
        assert_eq!(node.votes().len(), 1);
        node.step(message(2, 1, leader_term, heartbeat(0))).expect("step failed");
        assert_eq!(node.votes().len(), 0, "leader of term {leader_term}");
    }
}

#[test]
fn unsent_vote_survives_leader_contact_in_same_term() {
    let mut node = voter_with_state(1, 0, &[]);
    for body in [request_vote(position(0, 0)), heartbeat(0)] {
        node.step(message(2, 1, 1, body)).expect("step failed");
    }
    let vote = message(1, 2, 1, request_vote_response(true));
    assert!(drain_messages(&mut node).contains(&vote));
}

#[test]
fn injected_rule_replaces_correct_rule() {
    static NO_WAIT: Rules = Rules { is_own_vote_durable: |_, _| true, ..CORRECT };
    let at_startup =
        RawNode::with_rules(config(1, 1), Restored::default(), &NO_WAIT).expect("failed to start");
    let mut while_running = new_node(1, 1, Restored::default());
    while_running.set_rules(&NO_WAIT);
    for mut node in [at_startup, while_running] {
        node.campaign();
        assert_eq!(node.role(), Role::Leader, "the vote should count before it is persisted");
    }
}

#[test]
fn injected_bug_counts_vote_from_earlier_campaign() {
    static ANY_TERM: Rules = Rules { bugs: &[Bug::StaleVotesCounted], ..CORRECT };
    let mut node = new_node(1, 3, Restored::default());
    node.set_rules(&ANY_TERM);
    node.campaign();
    node.campaign();
    drain_messages(&mut node);
    node.step(message(2, 1, 1, request_vote_response(true))).expect("step failed");
    assert_eq!(node.role(), Role::Leader);
}

#[test]
fn injected_bug_keeps_votes_while_following_later_leader() {
    static ANY_TERM: Rules = Rules { bugs: &[Bug::StaleVotesCounted], ..CORRECT };
    let mut node = new_node(1, 3, Restored::default());
    node.set_rules(&ANY_TERM);
    node.campaign();
    drain_messages(&mut node);
    for _ in 0..2 {
        node.step(message(2, 1, 2, heartbeat(0))).expect("step failed");
        assert_eq!((node.role(), node.votes().len()), (Role::Follower, 1));
    }
}

#[test]
fn vote_from_earlier_campaign_does_not_count() {
    let mut node = new_node(1, 3, Restored::default());
    node.campaign();
    drain_messages(&mut node);
    node.campaign();
    drain_messages(&mut node);
    node.step(message(2, 1, 1, request_vote_response(true))).expect("step failed");
    assert_eq!(node.role(), Role::Candidate);
    node.step(message(2, 1, 2, request_vote_response(true))).expect("step failed");
    assert_eq!(node.role(), Role::Leader);
}
