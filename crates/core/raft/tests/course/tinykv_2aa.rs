//! Project 2AA: elections.

use raft::{RawNode, Restored};
use types::id::PeerId;
use types::raft::{MessageKind, Role};

use crate::harness::{
    Network, append, config, drain_messages, elect, hard_state, heartbeat, index, message,
    new_node, peer, position, request_vote, request_vote_response, restored_with, start, step,
    term,
};

/// The number of election timeouts to sample, as in the TinyKV tests.
const TIMEOUT_SAMPLES: u64 = 1_000;

fn follower_in_term(term_num: u64) -> RawNode {
    new_node(1, 3, restored_with(hard_state(term_num, 0, 0), &[]))
}

fn candidate_in_term(term_num: u64) -> RawNode {
    let mut node = follower_in_term(term_num - 1);
    node.campaign();
    drain_messages(&mut node);
    assert_eq!((node.role(), node.term()), (Role::Candidate, term(term_num)));
    node
}

fn leader_in_term(term_num: u64) -> RawNode {
    let mut node = follower_in_term(term_num - 1);
    elect(&mut node, &[2]);
    drain_messages(&mut node);
    assert_eq!(node.term(), term(term_num));
    node
}

fn assert_becomes_follower_on_append(mut node: RawNode) {
    step(&mut node, 2, 2, append(position(0, 0), vec![], 0));
    assert_eq!((node.role(), node.term()), (Role::Follower, term(2)));
    assert_eq!(node.leader(), Some(peer(2)));
}

#[test]
pub(super) fn follower_update_term_from_message_adopts_term() {
    assert_becomes_follower_on_append(follower_in_term(1));
}

#[test]
pub(super) fn candidate_update_term_from_message_steps_down() {
    assert_becomes_follower_on_append(candidate_in_term(1));
}

#[test]
pub(super) fn leader_update_term_from_message_steps_down() {
    assert_becomes_follower_on_append(leader_in_term(1));
}

#[test]
pub(super) fn start_as_follower_in_term_zero() {
    let node = new_node(1, 3, Restored::default());
    assert_eq!((node.role(), node.leader()), (Role::Follower, None));
    assert_eq!(node.hard_state(), hard_state(0, 0, 0));
}

#[test]
pub(super) fn leader_bcast_beat_once_per_follower() {
    let mut node = leader_in_term(1);
    node.propose("command".into()).expect("propose failed");
    drain_messages(&mut node);
    node.advance_ticks(1);
    assert_eq!(
        drain_messages(&mut node),
        [message(1, 2, 1, heartbeat(0)), message(1, 3, 1, heartbeat(0)),],
    );
}

fn assert_campaigns_in_term_2(mut node: RawNode) {
    let mut sent = Vec::new();
    // The longest election timeout is 19 ticks. After 20 ticks, a second election could have
    // started.
    for _ in 0..19 {
        node.advance_ticks(1);
        sent.append(&mut drain_messages(&mut node));
    }
    assert_eq!((node.role(), node.term()), (Role::Candidate, term(2)));
    assert_eq!(node.votes().collect::<Vec<_>>(), [(peer(1), true)]);
    let request = request_vote(position(0, 0));
    assert_eq!(sent, [message(1, 2, 2, request.clone()), message(1, 3, 2, request),],);
}

#[test]
pub(super) fn follower_start_election_requests_votes() {
    let mut node = follower_in_term(1);
    step(&mut node, 2, 1, heartbeat(0));
    drain_messages(&mut node);
    assert_campaigns_in_term_2(node);
}

#[test]
pub(super) fn candidate_start_new_election_requests_votes() {
    assert_campaigns_in_term_2(candidate_in_term(1));
}

/// Returns a candidate's role after it receives the given vote responses, starting with the one
/// from peer 2. `None` means that the peer does not respond.
fn role_after_votes(count: u64, responses: &[Option<bool>]) -> Role {
    let mut node = new_node(1, count, Restored::default());
    node.campaign();
    // The peer's own vote counts only once it is persisted.
    drain_messages(&mut node);
    for (voter, response) in (2..).zip(responses) {
        if let Some(granted) = *response {
            step(&mut node, voter, 1, request_vote_response(granted));
        }
    }
    assert_eq!(node.term(), term(1));
    node.role()
}

#[test]
pub(super) fn leader_election_in_one_round_rpc_wins_with_majority() {
    let (yes, none) = (Some(true), None);
    assert_eq!(role_after_votes(1, &[]), Role::Leader);
    for responses in [&[yes, yes], &[yes, none], &[none, yes]] {
        assert_eq!(role_after_votes(3, responses), Role::Leader);
    }
    for responses in [&[yes, yes, yes, yes], &[yes, yes, yes, none], &[yes, yes, none, none]] {
        assert_eq!(role_after_votes(5, responses), Role::Leader);
    }
}

#[test]
pub(super) fn leader_election_in_one_round_rpc_without_majority() {
    let (yes, no, none) = (Some(true), Some(false), None);
    assert_eq!(role_after_votes(3, &[none, none]), Role::Candidate);
    for responses in [&[none; 4], &[yes, none, none, none], &[no, no, none, none]] {
        assert_eq!(role_after_votes(5, responses), Role::Candidate);
    }
}

#[test]
pub(super) fn follower_vote_once_per_term() {
    for (voted, candidate, granted) in
        [(0, 1, true), (0, 2, true), (1, 1, true), (2, 2, true), (1, 2, false), (2, 1, false)]
    {
        // Use peer 3 as the voter, because peers 1 and 2 are the candidates.
        let mut node = new_node(3, 3, restored_with(hard_state(1, voted, 0), &[]));
        step(&mut node, candidate, 1, request_vote(position(0, 0)));
        assert_eq!(
            drain_messages(&mut node),
            [message(3, candidate, 1, request_vote_response(granted))],
            "voted for {voted}, candidate {candidate}"
        );
    }
}

#[test]
pub(super) fn candidate_fallback_on_append() {
    for term_num in [1, 2] {
        let mut node = candidate_in_term(1);
        step(&mut node, 2, term_num, append(position(0, 0), vec![], 0));
        assert_eq!((node.role(), node.term()), (Role::Follower, term(term_num)));
    }
}

/// Returns the number of ticks until the peer sends vote requests.
fn ticks_to_campaign(node: &mut RawNode) -> u32 {
    drain_messages(node);
    let mut ticks = 0;
    loop {
        node.advance_ticks(1);
        ticks += 1;
        let is_vote_request =
            |message: &types::raft::Message| message.body.kind() == MessageKind::RequestVote;
        if drain_messages(node).iter().any(is_vote_request) {
            return ticks;
        }
    }
}

/// Makes the peer a follower with a higher-term heartbeat, which randomizes its timeout.
fn make_follower(node: &mut RawNode) {
    let next = node.term().get() + 1;
    step(node, 2, next, heartbeat(0));
    assert_eq!(node.role(), Role::Follower);
}

fn make_candidate(node: &mut RawNode) {
    node.campaign();
    assert_eq!(node.role(), Role::Candidate);
}

fn assert_all_timeouts_occur(make: impl Fn(&mut RawNode)) {
    let mut node = candidate_in_term(1);
    let mut seen = [false; 20];
    for _ in 0..TIMEOUT_SAMPLES / 2 {
        make(&mut node);
        let ticks = ticks_to_campaign(&mut node);
        assert!((10..=19).contains(&ticks), "{ticks}");
        seen[ticks as usize] = true;
    }
    // The TinyKV test expects timeouts of 11 to 19 ticks. This implementation can also pick 10.
    assert!(seen[11..].iter().all(|&is_seen| is_seen), "{seen:?}");
}

#[test]
pub(super) fn follower_election_timeout_randomized_covers_range() {
    assert_all_timeouts_occur(make_follower);
}

#[test]
pub(super) fn candidate_election_timeout_randomized_covers_range() {
    assert_all_timeouts_occur(make_candidate);
}

/// Counts the trials in which two or more of five peers tie for the earliest election timeout.
fn count_timeout_collisions(make: impl Fn(&mut RawNode)) -> u64 {
    let mut nodes: Vec<RawNode> =
        (1..=5).map(|id| start(config(id, 5), Restored::default())).collect();
    let mut conflicts = 0;
    for _ in 0..TIMEOUT_SAMPLES {
        for node in &mut nodes {
            make(node);
            drain_messages(node);
        }
        let mut expired = 0;
        while expired == 0 {
            for node in &mut nodes {
                node.advance_ticks(1);
                expired += usize::from(!drain_messages(node).is_empty());
            }
        }
        conflicts += u64::from(expired > 1);
    }
    conflicts
}

/// Makes the peer a candidate and then a follower of peer 6, which is not in the group.
fn make_follower_of_non_member(node: &mut RawNode) {
    make_candidate(node);
    let next = node.term().get() + 1;
    step(node, 6, next, heartbeat(0));
}

#[test]
pub(super) fn followers_election_timeout_nonconflict_in_most_rounds() {
    let conflicts = count_timeout_collisions(make_follower_of_non_member);
    assert!(conflicts * 10 <= TIMEOUT_SAMPLES * 3, "{conflicts} of {TIMEOUT_SAMPLES}");
}

#[test]
pub(super) fn candidates_election_timeout_nonconflict_in_most_rounds() {
    let conflicts = count_timeout_collisions(make_candidate);
    assert!(conflicts * 10 <= TIMEOUT_SAMPLES * 3, "{conflicts} of {TIMEOUT_SAMPLES}");
}

#[test]
pub(super) fn leader_election_requires_majority() {
    for (count, black_holes, role) in [
        (3, 0, Role::Leader),
        (3, 1, Role::Leader),
        (3, 2, Role::Candidate),
        (4, 2, Role::Candidate),
        (5, 2, Role::Leader),
    ] {
        let mut network = Network::new(count);
        for id in 2..2 + black_holes {
            network.remove_peer(id);
        }
        network.campaign(1);
        let node = network.node(1);
        assert_eq!((node.role(), node.term()), (role, term(1)), "{count} peers");
    }
}

#[test]
pub(super) fn leader_cycle_elects_each_peer() {
    let mut network = Network::new(3);
    for leader in 1..=3 {
        network.campaign(leader);
        for id in 1..=3 {
            let node = network.node(id);
            assert_eq!(node.leader(), Some(peer(leader)));
            assert_eq!(node.role() == Role::Leader, id == leader);
        }
    }
}

#[test]
pub(super) fn vote_from_any_state_in_higher_term() {
    for mut node in [follower_in_term(1), candidate_in_term(1), leader_in_term(1)] {
        step(&mut node, 2, 2, request_vote(position(42, 2)));
        assert_eq!((node.role(), node.term()), (Role::Follower, term(2)));
        assert_eq!(node.hard_state().vote, Some(peer(2)));
        assert_eq!(drain_messages(&mut node), [message(1, 2, 2, request_vote_response(true))]);
    }
}

#[test]
pub(super) fn single_node_candidate_becomes_leader() {
    let mut network = Network::new(1);
    network.campaign(1);
    assert_eq!(network.node(1).role(), Role::Leader);
}

/// Returns a healed network in which peer 1 leads term 3, and peer 3 became a candidate in an older
/// term while partitioned.
fn network_with_stale_candidate() -> Network {
    let mut network = Network::new(3);
    network.campaign(1);
    let roles = [1, 2, 3].map(|id| network.node(id).role());
    assert_eq!(roles, [Role::Leader, Role::Follower, Role::Follower]);
    network.isolate(3);
    network.campaign(2);
    network.campaign(1);
    assert_eq!([1, 2].map(|id| network.node(id).role()), [Role::Leader, Role::Follower]);
    network.tick_until_election(3);
    network.settle();
    assert_eq!(network.node(3).role(), Role::Candidate);
    assert!(network.node(3).term() < network.node(1).term());
    network.heal();
    network
}

fn assert_candidate_follows_leader(network: &Network) {
    let (leader, candidate) = (network.node(1), network.node(3));
    assert_eq!((leader.role(), leader.term()), (Role::Leader, term(3)));
    assert_eq!(candidate.role(), Role::Follower);
    assert_eq!(candidate.leader(), Some(peer(1)));
    assert_eq!(candidate.term(), leader.term());
}

#[test]
pub(super) fn candidate_reset_term_msg_heartbeat_adopts_term() {
    let mut network = network_with_stale_candidate();
    network.inject_message(1, 3, 3, heartbeat(0));
    assert_candidate_follows_leader(&network);
}

#[test]
pub(super) fn candidate_reset_term_msg_append_adopts_term() {
    let mut network = network_with_stale_candidate();
    network.inject_message(1, 3, 3, append(position(0, 0), vec![], 0));
    assert_candidate_follows_leader(&network);
}

#[test]
pub(super) fn disruptive_follower_deposes_leader() {
    let starts = (1..=3).map(|id| (config(id, 3), restored_with(hard_state(1, 0, 0), &[])));
    let mut network = Network::from_initial_states(starts.collect());
    network.campaign(1);
    // The vote requests are dropped, so the leader sees the higher term only in the response to its
    // heartbeat.
    network.drop_messages_of_kind(MessageKind::RequestVote);
    network.tick_until_election(3);
    network.settle();
    assert_eq!(network.roles(), [Role::Leader, Role::Follower, Role::Candidate]);
    assert_eq!(network.terms(), [2, 2, 3]);
    network.inject_message(1, 3, 2, heartbeat(0));
    assert_eq!(network.roles(), [Role::Follower, Role::Follower, Role::Candidate]);
    assert_eq!(network.terms(), [3, 2, 3]);
}

#[test]
pub(super) fn recv_msg_beat_only_on_leader() {
    for (mut node, sent) in [
        (leader_in_term(2), 2),
        // A follower or candidate sends nothing after one tick.
        (candidate_in_term(2), 0),
        (follower_in_term(2), 0),
    ] {
        node.advance_ticks(1);
        let messages = drain_messages(&mut node);
        assert_eq!(messages.len(), sent);
        for message in messages {
            assert_eq!(message.body, heartbeat(0));
        }
    }
}

#[test]
pub(super) fn campaign_while_leader_is_ignored() {
    let mut network = Network::new(1);
    network.campaign(1);
    let before = network.node(1).hard_state();
    network.campaign(1);
    assert_eq!(network.node(1).role(), Role::Leader);
    assert_eq!(network.node(1).hard_state(), before);
}

#[test]
pub(super) fn split_vote_resolves_in_next_campaign() {
    let starts = (1..=3).map(|id| (config(id, 3), restored_with(hard_state(1, 0, 0), &[])));
    let mut network = Network::from_initial_states(starts.collect());
    network.campaign(1);
    network.isolate(1);
    network.campaign_simultaneously(&[2, 3]);
    for id in [2, 3] {
        let node = network.node(id);
        assert_eq!((node.role(), node.term()), (Role::Candidate, term(3)));
    }
    network.campaign(2);
    let roles: Vec<_> = [2, 3].map(|id| network.node(id).role()).into();
    assert_eq!(roles, [Role::Leader, Role::Follower]);
    for id in [2, 3] {
        assert_eq!(network.node(id).term(), term(4));
        assert_eq!(network.node(id).leader(), Some(PeerId::new(2)));
        assert_eq!(network.node(id).commit(), index(2));
    }
}
