//! Elections and timeouts (paper, section 5.2).

use raft::{RawNode, Restored};
use types::raft::{EntryKind, HardState, MessageBody, MessageKind, Role};

use super::group::{elect_leader, group_with_logs};
use crate::harness::{
    Network, append, append_matched, config, drain_messages, entries, hard_state, heartbeat, index,
    message, new_node, peer, position, request_vote, request_vote_response, restored_log, start,
    term,
};

fn follower_in_term(term_num: u64) -> RawNode {
    let hard_state = HardState { term: term(term_num), ..HardState::default() };
    new_node(1, 3, Restored { hard_state, ..Restored::default() })
}

#[test]
fn any_role_becomes_follower_on_higher_term_append() {
    let mut candidate = new_node(1, 3, Restored::default());
    candidate.campaign();
    let mut leader = new_node(1, 3, Restored::default());
    elect_leader(&mut leader);
    for mut node in [follower_in_term(1), candidate, leader] {
        assert_eq!(node.term(), term(1));
        let from_leader = message(2, 1, 2, append(position(0, 0), vec![], 0));
        node.step(from_leader).expect("step failed");
        assert_eq!(node.role(), Role::Follower);
        assert_eq!((node.term(), node.leader()), (term(2), Some(peer(2))));
    }
}

#[test]
fn any_role_becomes_follower_on_higher_term_vote_request() {
    let mut candidate = follower_in_term(1);
    candidate.campaign();
    let mut leader = follower_in_term(1);
    elect_leader(&mut leader);
    for mut node in [follower_in_term(1), candidate, leader] {
        drain_messages(&mut node);
        let request = message(2, 1, 3, request_vote(position(42, 3)));
        node.step(request).expect("step failed");
        assert_eq!((node.role(), node.leader()), (Role::Follower, None));
        assert_eq!(node.hard_state().vote, Some(peer(2)));
        assert_eq!(drain_messages(&mut node), [message(1, 2, 3, request_vote_response(true))]);
    }
}

#[test]
fn leader_sends_heartbeats_each_interval() {
    let mut node = new_node(1, 3, Restored::default());
    elect_leader(&mut node);
    drain_messages(&mut node);
    node.advance_ticks(1);
    let sent = drain_messages(&mut node);
    assert_eq!(sent, [message(1, 2, 1, heartbeat(0)), message(1, 3, 1, heartbeat(0))]);
}

#[test]
fn tick_burst_sends_one_heartbeat_round() {
    let mut node = new_node(1, 3, Restored::default());
    elect_leader(&mut node);
    drain_messages(&mut node);
    node.advance_ticks(1_000);
    assert_eq!(drain_messages(&mut node).len(), 2);
}

#[test]
fn non_leaders_send_no_heartbeats() {
    let mut candidate = follower_in_term(1);
    candidate.campaign();
    for mut node in [follower_in_term(1), candidate] {
        drain_messages(&mut node);
        node.advance_ticks(1);
        assert_eq!(drain_messages(&mut node), []);
    }
}

#[test]
fn election_timeout_starts_campaign_in_new_term() {
    let mut candidate = follower_in_term(0);
    candidate.campaign();
    for mut node in [follower_in_term(1), candidate] {
        drain_messages(&mut node);
        node.advance_ticks(19);
        assert_eq!((node.role(), node.term()), (Role::Candidate, term(2)));
        assert_eq!(node.hard_state().vote, Some(peer(1)));
        let request = || request_vote(position(0, 0));
        let sent = drain_messages(&mut node);
        assert_eq!(sent, [message(1, 2, 2, request()), message(1, 3, 2, request())]);
    }
}

#[test]
fn campaign_starts_exactly_at_reported_deadline() {
    for id in 1..=50 {
        let mut node = new_node(id, 50, Restored::default());
        let deadline = node.ticks_to_deadline();
        assert!((10..=19).contains(&deadline));
        node.advance_ticks(deadline - 1);
        assert_eq!((node.role(), node.ticks_to_deadline()), (Role::Follower, 1));
        node.advance_ticks(1);
        assert_eq!(node.role(), Role::Candidate);
    }
}

#[test]
fn election_timeouts_cover_full_range() {
    let mut node = new_node(1, 3, Restored::default());
    let mut candidate_counts = [0_u32; 20];
    let mut follower_counts = [0_u32; 20];
    for _ in 0..500 {
        let deadline = node.ticks_to_deadline();
        node.advance_ticks(deadline);
        candidate_counts[node.ticks_to_deadline() as usize] += 1;
        let term_num = node.term().get();
        let from_leader = message(2, 1, term_num, heartbeat(0));
        node.step(from_leader).expect("step failed");
        assert_eq!(node.role(), Role::Follower);
        follower_counts[node.ticks_to_deadline() as usize] += 1;
        drain_messages(&mut node);
    }
    for counts in [candidate_counts, follower_counts] {
        let is_drawn: Vec<bool> = counts.iter().map(|&count| count > 0).collect();
        assert_eq!(is_drawn, [[false; 10], [true; 10]].concat());
    }
}

#[test]
fn stepping_down_randomizes_timeout() {
    let mut is_redrawn = false;
    for id in 1..=20 {
        let mut node = new_node(id, 20, Restored::default());
        node.campaign();
        drain_messages(&mut node);
        let drawn = node.timer().timeout();
        node.advance_ticks(5);
        let from = id % 20 + 1;
        let refused = message(from, id, 2, request_vote_response(false));
        node.step(refused).expect("step failed");
        assert_eq!((node.role(), node.timer().elapsed()), (Role::Follower, 0));
        is_redrawn |= node.timer().timeout() != drawn;
    }
    assert!(is_redrawn);
}

#[test]
fn leader_messages_reset_election_timer() {
    let accepted = append(position(0, 0), vec![], 0);
    let refused = append(position(9, 1), vec![], 0);
    for body in [accepted, refused, heartbeat(0)] {
        let mut node = follower_in_term(1);
        node.step(message(2, 1, 1, heartbeat(0))).expect("step failed");
        node.advance_ticks(7);
        assert_eq!(node.timer().elapsed(), 7);
        node.step(message(2, 1, 1, body)).expect("step failed");
        assert_eq!(node.timer().elapsed(), 0);
    }
}

#[test]
fn peers_rarely_time_out_simultaneously() {
    let mut nodes: Vec<_> = (1..=5).map(|id| new_node(id, 5, Restored::default())).collect();
    let mut collisions = 0;
    for _ in 0..1_000 {
        let mut deadlines: Vec<u32> = nodes.iter().map(RawNode::ticks_to_deadline).collect();
        deadlines.sort_unstable();
        collisions += u32::from(deadlines[0] == deadlines[1]);
        for node in &mut nodes {
            node.advance_ticks(19);
            drain_messages(node);
        }
    }
    assert!(collisions <= 300, "{collisions} of 1000 rounds");
}

#[test]
fn candidate_needs_majority_of_votes() {
    use Role::{Candidate, Follower, Leader};
    type Row<'a> = (u64, &'a [(u64, bool)], Role);
    let rows: [Row<'_>; 11] = [
        (1, &[], Leader),
        (3, &[(2, true), (3, true)], Leader),
        (3, &[(2, true)], Leader),
        (3, &[], Candidate),
        (3, &[(2, false)], Candidate),
        (3, &[(2, true), (2, true)], Leader),
        (5, &[(2, true), (3, true)], Leader),
        (5, &[(2, true)], Candidate),
        (5, &[(2, true), (2, true)], Candidate),
        (5, &[(2, false), (3, false)], Candidate),
        (5, &[(2, false), (3, false), (4, false)], Follower),
    ];
    for (peers, votes, expected) in rows {
        let mut node = new_node(1, peers, Restored::default());
        node.campaign();
        drain_messages(&mut node);
        for &(from, granted) in votes {
            let voted = message(from, 1, 1, request_vote_response(granted));
            node.step(voted).expect("step failed");
        }
        assert_eq!(node.role(), expected, "{peers} peers, votes {votes:?}");
        assert_eq!(node.term(), term(1));
    }
}

#[test]
fn candidate_yields_to_current_or_newer_leader() {
    for (term_num, body) in [
        (1, append(position(0, 0), vec![], 0)),
        (2, append(position(0, 0), vec![], 0)),
        (1, heartbeat(0)),
        (2, heartbeat(0)),
    ] {
        let mut node = follower_in_term(0);
        node.campaign();
        drain_messages(&mut node);
        node.step(message(2, 1, term_num, body)).expect("step failed");
        assert_eq!((node.role(), node.leader()), (Role::Follower, Some(peer(2))));
        assert_eq!(node.term(), term(term_num));
    }
}

#[test]
fn stepping_down_in_same_term_keeps_vote() {
    let mut node = follower_in_term(0);
    node.campaign();
    drain_messages(&mut node);
    node.step(message(2, 1, 1, heartbeat(0))).expect("step failed");
    assert_eq!(node.hard_state().vote, Some(peer(1)));
    let request = message(3, 1, 1, request_vote(position(9, 1)));
    node.step(request).expect("step failed");
    assert_eq!(
        drain_messages(&mut node).last(),
        Some(&message(1, 3, 1, request_vote_response(false)))
    );
}

#[test]
fn election_succeeds_only_if_majority_responds() {
    for (peers, silent, expected) in [
        (3, 0, Role::Leader),
        (3, 1, Role::Leader),
        (3, 2, Role::Candidate),
        (4, 2, Role::Candidate),
        (5, 2, Role::Leader),
    ] {
        let mut group = Network::new(peers);
        for id in 0..silent {
            group.remove_peer(peers - id);
        }
        group.campaign(1);
        assert_eq!(group.node(1).role(), expected, "{silent} of {peers} silent");
        assert_eq!(group.node(1).term(), term(1));
    }
}

#[test]
fn campaign_has_no_effect_on_leader() {
    let mut group = Network::new(1);
    group.campaign(1);
    group.campaign(1);
    assert_eq!((group.roles(), group.terms()), (vec![Role::Leader], vec![1]));
}

#[test]
fn campaign_on_leader_does_not_delay_heartbeats() {
    let mut node = new_node(1, 3, Restored::default());
    node.set_timing(10, 3).expect("set_timing failed");
    elect_leader(&mut node);
    node.advance_ticks(2);
    node.campaign();
    assert_eq!(node.ticks_to_deadline(), 1);
}

#[test]
fn non_member_responds_but_never_campaigns() {
    let outside = raft::Config { voters: vec![peer(2), peer(3)], ..config(1, 3) };
    let mut node = start(outside, Restored::default());
    node.campaign();
    node.advance_ticks(100);
    assert_eq!((node.role(), node.term()), (Role::Follower, term(0)));
    drain_messages(&mut node);
    node.step(message(2, 1, 1, heartbeat(0))).expect("step failed");
    assert_eq!(drain_messages(&mut node).len(), 1);
}

#[test]
fn isolated_candidate_adopts_leader_term_on_rejoin() {
    for by_append in [false, true] {
        let mut group = Network::new(3);
        group.isolate(3);
        group.campaign(2);
        group.campaign(1);
        assert_eq!(group.node(1).term(), term(2));
        group.member(3).node.campaign();
        assert_eq!(group.node(3).role(), Role::Candidate);
        group.settle();
        group.heal();
        if by_append {
            group.propose(1, "word");
        }
        group.send_heartbeats(1);
        assert_eq!(group.node(3).role(), Role::Follower);
        assert_eq!(group.terms(), [2, 2, 2]);
        assert_eq!(group.log_terms(3), group.log_terms(1));
    }
}

#[test]
fn stale_requests_are_answered_but_stale_responses_are_not() {
    let stale_bodies = [
        append(position(0, 0), entries(&[1]), 0),
        heartbeat(0),
        request_vote(position(7, 1)),
        request_vote_response(true),
        append_matched(0),
        MessageBody::HeartbeatResponse { commit: index(0), last: index(0), round: 0 },
    ];
    for body in stale_bodies {
        let kind = body.kind();
        let mut node = follower_in_term(5);
        drain_messages(&mut node);
        node.step(message(2, 1, 1, body)).expect("step failed");
        let sent = drain_messages(&mut node);
        assert_eq!(sent.len(), usize::from(!kind.is_response()), "{kind:?}");
        for response in sent {
            assert_eq!(response.term, term(5));
            assert!(!matches!(
                response.body,
                MessageBody::RequestVoteResponse { granted: true, .. }
            ));
        }
        assert_eq!(node.log().last_index(), index(0));
    }
}

#[test]
fn dueling_candidates_end_as_followers() {
    let mut group = Network::new(3);
    group.cut_link(1, 3);
    group.member(1).node.campaign();
    group.member(3).node.campaign();
    group.settle();
    assert_eq!(group.roles(), [Role::Leader, Role::Follower, Role::Candidate]);
    group.heal();
    group.campaign(3);
    assert_eq!(group.roles(), [Role::Follower; 3]);
    assert_eq!(group.terms(), [2, 2, 2]);
    let logs: Vec<Vec<u64>> = (1..=3).map(|id| group.log_terms(id)).collect();
    assert_eq!(logs, [vec![1], vec![1], vec![]]);
}

#[test]
fn isolated_candidate_concedes_and_catches_up() {
    let mut group = Network::new(3);
    group.isolate(1);
    group.campaign(1);
    group.campaign(3);
    group.heal();
    group.send_heartbeats(3);
    group.propose(3, "word");
    group.send_heartbeats(3);
    assert_eq!(group.roles(), [Role::Follower, Role::Follower, Role::Leader]);
    assert_eq!(group.terms(), [1, 1, 1]);
    assert_eq!(group.commit_indexes(), [2, 2, 2]);
}

#[test]
fn new_leader_overwrites_uncommitted_higher_term_entry() {
    // Peer 3 led term 2 with the votes of 4 and 5. Its log has an entry from that term that no
    // other peer has.
    let mut group = group_with_logs(&[&[1], &[1], &[2], &[], &[]]);
    for id in [4, 5] {
        let member = group.member(id);
        let voted = Restored { hard_state: hard_state(2, 3, 0), ..Restored::default() };
        member.node = start(member.config.clone(), voted);
    }
    group.campaign(1);
    assert_eq!((group.node(1).role(), group.node(1).term()), (Role::Follower, term(2)));
    group.campaign(1);
    assert_eq!((group.node(1).role(), group.node(1).term()), (Role::Leader, term(3)));
    for id in 1..=5 {
        assert_eq!(group.log_terms(id), [1, 3]);
    }
}

#[test]
fn progress_is_reset_after_each_election() {
    let mut node = new_node(1, 3, restored_log(&[1, 1, 1]));
    for round in 0..2 {
        elect_leader(&mut node);
        let end = node.log().last_index();
        for progress in node.progress() {
            assert_eq!((progress.matched(), progress.next()), (index(0), end));
        }
        drain_messages(&mut node);
        let term_num = node.term().get();
        node.step(message(2, 1, term_num, append_matched(end.get()))).expect("step failed");
        assert_eq!(node.progress().next().map(raft::progress::Progress::matched), Some(end));
        node.step(message(3, 1, term_num + 1, heartbeat(0))).expect("step failed");
        assert_eq!(node.progress().len(), 0, "round {round}");
    }
}

/// Returns one peer of three, configured as in MIT 6.824: a new leader appends no no-op entry.
fn node_without_no_op() -> RawNode {
    let config = raft::Config { no_op_on_election: false, ..config(1, 3) };
    start(config, Restored::default())
}

#[test]
fn leader_without_no_op_sends_empty_appends() {
    let mut node = node_without_no_op();
    elect_leader(&mut node);
    assert_eq!(node.log().last_index(), index(0));
    let empty = || append(position(0, 0), vec![], 0);
    let sent = drain_messages(&mut node);
    assert_eq!(sent, [message(1, 2, 1, empty()), message(1, 3, 1, empty())]);
    assert!(sent.iter().all(|message| message.body.kind() == MessageKind::Append));
}

#[test]
fn propose_no_op_appends_at_most_once_per_term() {
    let mut node = node_without_no_op();
    assert!(node.propose_no_op().is_err(), "not the leader");
    elect_leader(&mut node);
    for _ in 0..2 {
        node.propose_no_op().expect("propose_no_op failed");
        assert_eq!(node.log().last(), position(1, 1));
    }
    let entries = node.log().entries(index(1), index(1));
    assert!(entries.into_iter().all(|entry| entry.kind == EntryKind::NoOp));
}

#[test]
fn set_timing_changes_timeouts_at_runtime() {
    let mut node = new_node(1, 3, Restored::default());
    node.advance_ticks(7);
    node.set_timing(100, 30).expect("set_timing failed");
    assert_eq!(node.timer().elapsed(), 7);
    assert!((100..200).contains(&node.timer().timeout()));
    node.advance_ticks(92);
    assert_eq!((node.role(), node.term()), (Role::Follower, term(0)));
    node.advance_ticks(100);
    assert_eq!((node.role(), node.term()), (Role::Candidate, term(1)));
    let mut leader = new_node(1, 3, Restored::default());
    elect_leader(&mut leader);
    drain_messages(&mut leader);
    leader.set_timing(100, 30).expect("set_timing failed");
    leader.advance_ticks(29);
    assert_eq!(drain_messages(&mut leader), []);
    leader.advance_ticks(1);
    assert_eq!(drain_messages(&mut leader).len(), 2);
}

#[test]
fn set_timing_accepts_longest_election_timeout() {
    let longest = u32::MAX / 2;
    let mut node = new_node(1, 3, Restored::default());
    assert_eq!(node.set_timing(longest, 1), Ok(()));
    assert!(node.timer().timeout() >= longest);
}

#[test]
fn set_timing_rejects_invalid_timeouts() {
    let mut node = new_node(1, 3, Restored::default());
    let before = node.timer().timeout();
    for (election, heartbeat) in [(10, 10), (10, 0), (u32::MAX, 1)] {
        let refused = node.set_timing(election, heartbeat);
        assert!(matches!(refused, Err(raft::ConfigError::Ticks { .. })));
    }
    assert_eq!(node.timer().timeout(), before);
}
