//! Tests for validating persisted state and resuming after a restart.

use bytes::Bytes;
use raft::{Config, ConfigError, RawNode, Restored};
use types::codec::encode;
use types::raft::{Entry, HardState, LogIndex, Message, Role};

use super::group::{drain_outputs, elect_leader};
use crate::harness::{
    Network, config, entries, entry, hard_state, heartbeat, index, message, new_node, peer,
    position, request_vote, request_vote_response, restored_log, restored_snapshot, start, term,
};

#[test]
fn restart_restores_term_vote_and_log() {
    let state = Restored { hard_state: hard_state(3, 2, 1), ..restored_log(&[1, 3]) };
    let node = new_node(1, 3, state);
    assert_eq!((node.role(), node.leader()), (Role::Follower, None));
    assert_eq!(node.hard_state(), hard_state(3, 2, 1));
    assert_eq!(node.log().persisted(), index(2));
}

#[test]
fn first_ready_returns_unapplied_committed_entries() {
    for (applied, expected) in [(0, entries(&[1, 1])), (1, vec![entry(2, 1)]), (2, vec![])] {
        let state = Restored {
            hard_state: hard_state(1, 0, 2),
            applied: index(applied),
            ..restored_log(&[1, 1, 1])
        };
        let mut node = start(config(1, 1), state);
        let committed = node.ready().map(|ready| {
            assert!(ready.entries.is_empty() && ready.hard_state.is_none());
            assert!(ready.messages.is_empty() && ready.messages_after_persist.is_empty());
            assert!(!ready.must_persist());
            ready.committed
        });
        assert_eq!(committed.unwrap_or_default(), expected);
        assert!(!node.has_ready());
    }
}

#[test]
fn restarted_peer_does_not_vote_twice() {
    let state = Restored { hard_state: hard_state(2, 3, 0), ..Restored::default() };
    let mut node = new_node(1, 3, state);
    drain_outputs(&mut node);
    let request = message(2, 1, 2, request_vote(position(9, 2)));
    node.step(request).expect("step failed");
    assert_eq!(drain_outputs(&mut node).0, [message(1, 2, 2, request_vote_response(false))]);
}

#[test]
fn restarted_candidate_ignores_earlier_votes() {
    let mut group = Network::new(3);
    group.member(1).node.campaign();
    group.process_readys(1);
    while let Some(request) = group.in_transit.pop_front() {
        group.member(2).node.step(message(1, 2, 1, request.body)).expect("step failed");
    }
    group.crash_and_restart(1);
    group.settle();
    assert_eq!((group.node(1).role(), group.node(1).term()), (Role::Follower, term(1)));
}

#[test]
fn committed_entries_survive_full_group_crash() {
    let mut group = Network::new(3);
    group.campaign(1);
    group.propose(1, "one");
    group.propose(1, "two");
    for id in 1..=3 {
        group.crash_and_restart(id);
    }
    group.campaign(2);
    for id in 1..=3 {
        assert_eq!(group.applied_commands(id), ["one", "two"]);
    }
}

#[test]
fn lost_commit_index_is_recovered_from_leader() {
    let mut group = Network::new(3);
    group.campaign(1);
    group.propose(1, "word");
    group.member(3).disk.hard_state.commit = LogIndex::ZERO;
    group.member(3).disk.applied = LogIndex::ZERO;
    group.crash_and_restart(3);
    assert_eq!(group.node(3).commit(), index(0));
    group.send_heartbeats(1);
    assert_eq!(group.node(3).commit(), index(2));
    assert_eq!(group.applied_commands(3), ["word"]);
}

#[test]
fn new_region_starts_at_index_5_term_5() {
    let region = || Restored {
        hard_state: hard_state(5, 0, 5),
        truncated: position(5, 5),
        applied: index(5),
        ..Restored::default()
    };
    let starts = (1..=3).map(|id| (config(id, 3), region())).collect();
    let mut group = Network::from_initial_states(starts);
    assert_eq!(group.node(1).log().last(), position(5, 5));
    group.campaign(1);
    group.propose(1, "word");
    assert_eq!(group.terms(), [6, 6, 6]);
    assert_eq!(group.commit_indexes(), [7, 7, 7]);
    assert_eq!(group.node(2).log().first_index(), index(6));
}

#[test]
fn same_seed_and_inputs_give_same_state() {
    let run = || {
        let mut group = Network::new(3);
        group.campaign(1);
        group.propose(1, "word");
        group.member(2).node.advance_ticks(19);
        group.settle();
        types::codec::hash_of(group.node(2))
    };
    assert_eq!(run(), run());
}

/// Elects a peer and proposes an entry. Returns the peer, its messages and its applied entries.
fn run_as_leader(trace: bool) -> (RawNode, Vec<Message>, Vec<Entry>) {
    let mut node = start(Config { trace, ..config(1, 3) }, restored_log(&[1]));
    elect_leader(&mut node);
    node.propose(Bytes::from_static(b"word")).expect("propose failed");
    let (messages, applied, facts) = drain_outputs(&mut node);
    assert_eq!(facts.is_empty(), !trace);
    (node, messages, applied)
}

#[test]
fn tracing_does_not_change_behavior() {
    let (traced, messages, applied) = run_as_leader(true);
    let (untraced, untraced_messages, untraced_applied) = run_as_leader(false);
    assert_eq!((messages, applied), (untraced_messages, untraced_applied));
    assert_eq!(encode(traced.log()), encode(untraced.log()));
    assert_eq!(traced.hard_state(), untraced.hard_state());
}

#[test]
fn invalid_config_is_rejected() {
    let good = || config(1, 3);
    let start_error = |config| {
        RawNode::new(config, Restored::default()).expect_err("invalid config was accepted")
    };
    let zero = Config { id: peer(0), ..good() };
    assert_eq!(start_error(zero), ConfigError::ZeroPeer);
    let twice = Config { voters: vec![peer(2), peer(1), peer(2)], ..good() };
    assert_eq!(start_error(twice), ConfigError::RepeatedVoter { voter: peer(2) });
    for (election_ticks, heartbeat_ticks) in [(10, 0), (1, 1), (5, 6), (u32::MAX, 1)] {
        let config = Config { election_ticks, heartbeat_ticks, ..good() };
        let expected = ConfigError::Ticks { election_ticks, heartbeat_ticks };
        assert_eq!(start_error(config), expected);
    }
}

#[test]
fn inconsistent_restored_state_is_rejected() {
    let start_error =
        |restored| RawNode::new(config(1, 3), restored).expect_err("invalid state was accepted");
    let gap = Restored { entries: vec![entry(1, 1), entry(3, 1)], ..restored_log(&[1]) };
    assert!(matches!(start_error(gap), ConfigError::BrokenLog { .. }));
    let decreasing = Restored { entries: vec![entry(1, 2), entry(2, 1)], ..restored_log(&[2]) };
    assert!(matches!(start_error(decreasing), ConfigError::BrokenLog { .. }));
    let lost_tail = Restored { hard_state: hard_state(1, 0, 3), ..restored_log(&[1, 1]) };
    assert!(matches!(start_error(lost_tail), ConfigError::IndexesOutOfOrder { .. }));
    let applied_too_far = Restored { applied: index(1), ..restored_log(&[1]) };
    assert!(matches!(start_error(applied_too_far), ConfigError::IndexesOutOfOrder { .. }));
    let lost_term = Restored { hard_state: HardState::default(), ..restored_log(&[4]) };
    assert!(matches!(start_error(lost_term), ConfigError::TermBehindLog { .. }));
    let huge = Restored { hard_state: hard_state((1 << 52) + 1, 0, 0), ..Restored::default() };
    assert!(matches!(start_error(huge), ConfigError::TooLarge { .. }));
}

#[test]
fn restored_term_and_index_may_reach_but_not_exceed_limit() {
    let max = raft::MAX_TERM_OR_INDEX;
    let validate = |last| restored_snapshot(last, &[1]).validate();
    assert_eq!(validate(position(max, max)), Ok(()));
    for last in [position(max + 1, 1), position(1, max + 1)] {
        let (term, index) = (last.term, last.index);
        assert_eq!(validate(last), Err(ConfigError::TooLarge { term, index }));
    }
}

#[test]
fn restarted_follower_learns_leader_from_heartbeat() {
    let mut node = new_node(1, 3, restored_log(&[1]));
    node.step(message(2, 1, 1, heartbeat(1))).expect("step failed");
    assert_eq!((node.leader(), node.commit()), (Some(peer(2)), index(1)));
}
