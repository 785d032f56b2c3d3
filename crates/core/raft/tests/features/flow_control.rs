//! Tests for the limits on in-flight appends and uncommitted entries.

use bytes::Bytes;
use raft::progress::{Progress, ProgressState};
use raft::{Config, Limits, ProposeError, RawNode, Restored};
use types::raft::{Entry, Message, MessageBody, MessageKind};

use crate::harness::{
    Network, acknowledge_log, append, append_matched, append_rejected, config, drain_messages,
    elect, elect_and_commit, heartbeat, heartbeat_response, index, message, peer, position,
    restored_log, start, step,
};

/// Limits that are small enough to reach with a few proposals.
const SMALL_LIMITS: Limits = Limits {
    in_flight_appends: 3,
    in_flight_bytes: 10,
    append_entries: 2,
    append_bytes: 6,
    uncommitted_bytes: 20,
    committed_bytes: usize::MAX,
    waiting_reads: 1,
};

fn leader_with_limits(limits: Limits) -> RawNode {
    let config = Config { limits, ..config(1, 2) };
    let mut node = start(config, Restored::default());
    elect_and_commit(&mut node, &[2]);
    node
}

fn propose_bytes(node: &mut RawNode, bytes: usize) -> Result<(), ProposeError> {
    let data = Bytes::from(vec![b'x'; bytes]);
    node.propose(data).map(|_| ())
}

/// The indexes of the entries in each append.
fn entry_indexes_per_append(messages: &[Message]) -> Vec<Vec<u64>> {
    let indexes = |message: &Message| match &message.body {
        MessageBody::Append { entries, .. } => {
            Some(entries.iter().map(|entry| entry.index.get()).collect())
        }
        _ => None,
    };
    messages.iter().filter_map(indexes).collect()
}

fn drain_appends(node: &mut RawNode) -> Vec<Vec<u64>> {
    entry_indexes_per_append(&drain_messages(node))
}

fn follower_progress(node: &RawNode) -> Progress {
    node.progress().next().expect("no progress").clone()
}

/// Makes `count` proposals of `bytes` bytes each, and drains the messages after each proposal.
/// Returns the entry indexes of each append that was sent.
fn propose_one_by_one(node: &mut RawNode, count: u64, bytes: usize) -> Vec<Vec<u64>> {
    let mut all = Vec::new();
    for _ in 0..count {
        propose_bytes(node, bytes).expect("propose failed");
        all.append(&mut drain_appends(node));
    }
    all
}

#[test]
fn appends_are_pipelined_until_window_is_full() {
    let mut node = leader_with_limits(Limits { in_flight_bytes: usize::MAX, ..SMALL_LIMITS });
    let sent = propose_one_by_one(&mut node, 5, 1);
    assert_eq!(sent, [[2], [3], [4]]);
    assert_eq!(follower_progress(&node).in_flight(), 3);
    assert_eq!(follower_progress(&node).next(), index(5));
}

#[test]
fn ack_frees_window_slots() {
    let mut node = leader_with_limits(Limits { in_flight_bytes: usize::MAX, ..SMALL_LIMITS });
    propose_one_by_one(&mut node, 7, 1);
    step(&mut node, 2, 1, append_matched(2));
    assert_eq!(drain_appends(&mut node), [[5, 6]]);
    step(&mut node, 2, 1, append_matched(6));
    assert_eq!(drain_appends(&mut node), [[7, 8]]);
    assert_eq!(follower_progress(&node).in_flight(), 1);
}

#[test]
fn in_flight_bytes_is_a_soft_limit() {
    let mut node = leader_with_limits(Limits { uncommitted_bytes: usize::MAX, ..SMALL_LIMITS });
    let sent_at_first = propose_one_by_one(&mut node, 4, 6);
    assert_eq!(sent_at_first, [[2], [3]], "may exceed the limit once");
    assert_eq!(follower_progress(&node).in_flight_bytes(), 12);
    step(&mut node, 2, 1, append_matched(2));
    assert_eq!(drain_appends(&mut node), [[4]]);
    assert_eq!(follower_progress(&node).in_flight_bytes(), 12);
    step(&mut node, 2, 1, append_matched(4));
    assert_eq!(drain_appends(&mut node), [[5]]);
    assert_eq!(follower_progress(&node).in_flight_bytes(), 6);
}

#[test]
fn append_respects_entry_and_byte_limits() {
    let mut node = leader_with_limits(Limits { in_flight_bytes: usize::MAX, ..SMALL_LIMITS });
    for bytes in [1, 1, 1, 4, 4, 2] {
        propose_bytes(&mut node, bytes).expect("propose failed");
    }
    // Each append reaches the limit of 2 entries. The second and third carry 5 and 6 bytes, within
    // the 6-byte limit.
    assert_eq!(drain_appends(&mut node), [[2, 3], [4, 5], [6, 7]]);
}

#[test]
fn oversized_entry_is_sent_alone() {
    let mut node = leader_with_limits(Limits { in_flight_bytes: usize::MAX, ..SMALL_LIMITS });
    for bytes in [1, 9, 1] {
        propose_bytes(&mut node, bytes).expect("propose failed");
    }
    assert_eq!(drain_appends(&mut node), [[2], [3], [4]]);
}

#[test]
fn heartbeat_response_allows_one_empty_append() {
    let mut node = leader_with_limits(SMALL_LIMITS);
    propose_one_by_one(&mut node, 4, 3);
    assert_eq!(follower_progress(&node).in_flight(), 3);
    step(&mut node, 2, 1, heartbeat_response(1, 1, 0));
    let empty = append(position(4, 1), vec![], 1);
    assert_eq!(drain_messages(&mut node), [message(1, 2, 1, empty)]);
    assert_eq!(drain_appends(&mut node), Vec::<Vec<u64>>::new());
    assert_eq!(follower_progress(&node).in_flight(), 3, "empty appends use no slot");
}

#[test]
fn retransmissions_back_off_exponentially() {
    let mut probing = start(config(1, 2), Restored::default());
    elect(&mut probing, &[2]);
    drain_messages(&mut probing);
    let mut full = leader_with_limits(SMALL_LIMITS);
    propose_one_by_one(&mut full, 4, 3);
    for (mut node, last) in [(probing, 0), (full, 1)] {
        // On a slow link, heartbeats and their responses overtake appends.
        let mut repeated_at = Vec::new();
        for nth in 1..40 {
            step(&mut node, 2, 1, heartbeat_response(last, last, 0));
            if !drain_messages(&mut node).is_empty() {
                repeated_at.push(nth);
            }
        }
        assert_eq!(repeated_at, [1, 3, 7, 15, 23, 31, 39]);
    }
}

#[test]
fn retransmission_interval_follows_measured_delay() {
    let mut node = leader_with_limits(SMALL_LIMITS);
    let responses_until_repeated = |node: &mut RawNode, last| {
        propose_one_by_one(node, 1, 1);
        let mut is_repeated = || {
            node.advance_ticks(1);
            drain_messages(node);
            step(node, 2, 1, heartbeat_response(last, last, 0));
            !drain_messages(node).is_empty()
        };
        (1..20).find(|_| is_repeated())
    };
    assert_eq!(responses_until_repeated(&mut node, 1), Some(1));
    step(&mut node, 2, 1, append_matched(2));
    // That append was retransmitted, so its response is not a valid delay sample.
    assert_eq!(responses_until_repeated(&mut node, 2), Some(2));
    step(&mut node, 2, 1, append_matched(3));
    propose_one_by_one(&mut node, 1, 1);
    step(&mut node, 2, 1, append_matched(4));
    assert_eq!(responses_until_repeated(&mut node, 4), Some(1));
}

#[test]
fn rejected_empty_append_restarts_probing() {
    let mut node = leader_with_limits(SMALL_LIMITS);
    propose_one_by_one(&mut node, 3, 3);
    step(&mut node, 2, 1, heartbeat_response(1, 1, 0));
    assert_eq!(drain_messages(&mut node).len(), 1);
    step(&mut node, 2, 1, append_rejected(4, position(1, 1)));
    assert_eq!(drain_appends(&mut node), [[2, 3]]);
    let state = follower_progress(&node).state();
    assert_eq!(state, ProgressState::Probe { waiting: true });
}

#[test]
fn no_retransmission_when_follower_is_up_to_date() {
    let mut node = leader_with_limits(SMALL_LIMITS);
    step(&mut node, 2, 1, heartbeat_response(1, 1, 0));
    assert_eq!(drain_messages(&mut node), []);
}

#[test]
fn appends_sent_after_heartbeat_are_not_retransmitted() {
    let mut node = leader_with_limits(SMALL_LIMITS);
    node.advance_ticks(1);
    assert_eq!(drain_messages(&mut node), [message(1, 2, 1, heartbeat(1))]);
    assert_eq!(propose_one_by_one(&mut node, 1, 1), [[2]]);
    step(&mut node, 2, 1, heartbeat_response(1, 1, 0));
    assert_eq!(drain_messages(&mut node), [], "the append may still be in flight");
    node.advance_ticks(1);
    assert_eq!(drain_messages(&mut node), [message(1, 2, 1, heartbeat(1))]);
    step(&mut node, 2, 1, heartbeat_response(1, 1, 0));
    let empty = append(position(2, 1), vec![], 1);
    assert_eq!(drain_messages(&mut node), [message(1, 2, 1, empty)], "retransmitted");
}

#[test]
fn probed_follower_gets_one_append_at_a_time() {
    let config = Config { limits: SMALL_LIMITS, ..config(1, 2) };
    let mut node = start(config, Restored::default());
    elect(&mut node, &[2]);
    assert_eq!(drain_appends(&mut node), [[1]]);
    assert_eq!(propose_one_by_one(&mut node, 3, 1), Vec::<Vec<u64>>::new());
    step(&mut node, 2, 1, heartbeat_response(0, 0, 0));
    assert_eq!(drain_appends(&mut node), [[1, 2]], "the probe is resent with new entries");
    step(&mut node, 2, 1, append_matched(2));
    assert_eq!(drain_appends(&mut node), [[3, 4]]);
    assert_eq!(follower_progress(&node).state(), ProgressState::Replicate);
}

#[test]
fn retransmitted_probe_omits_large_entries() {
    let mut node = start(config(1, 2), Restored::default());
    elect(&mut node, &[2]);
    drain_messages(&mut node);
    propose_bytes(&mut node, 1_000).expect("propose failed");
    step(&mut node, 2, 1, heartbeat_response(0, 0, 0));
    assert_eq!(drain_appends(&mut node), [[1]], "the large entry may be in flight");
    step(&mut node, 2, 1, append_matched(1));
    assert_eq!(drain_appends(&mut node), [[2]]);
}

#[test]
fn full_window_does_not_block_other_followers() {
    let mut network = Network::with_config(3, |config| Config {
        limits: Limits { uncommitted_bytes: usize::MAX, ..SMALL_LIMITS },
        ..config
    });
    network.campaign(1);
    network.isolate(3);
    for _ in 0..20 {
        network.propose(1, "some data");
    }
    assert_eq!(network.node(1).commit(), index(21));
    let lagging = network.node(1).progress().last().cloned();
    assert!(lagging.expect("no progress").in_flight_bytes() < 20);
    network.heal();
    network.send_heartbeats(1);
    assert_eq!(network.commit_indexes(), [21; 3]);
}

#[test]
fn heartbeat_bypasses_large_in_flight_appends() {
    use MessageKind::{Append, Heartbeat};
    for (bytes, expected) in [(4_096, vec![Append]), (4_097, vec![Append, Heartbeat])] {
        let config = Config { heartbeat_as_append: true, ..config(1, 2) };
        let mut node = start(config, Restored::default());
        elect_and_commit(&mut node, &[2]);
        propose_one_by_one(&mut node, 1, bytes);
        node.advance_ticks(1);
        let sent = drain_messages(&mut node);
        let kinds: Vec<_> = sent.iter().map(|m| m.body.kind()).collect();
        assert_eq!(kinds, expected, "{bytes} bytes in flight");
    }
}

mod uncommitted {
    use super::*;

    fn leader_at_uncommitted_limit() -> RawNode {
        let mut node = leader_with_limits(SMALL_LIMITS);
        for _ in 0..4 {
            propose_bytes(&mut node, 5).expect("propose failed");
        }
        node
    }

    #[test]
    fn proposal_over_uncommitted_limit_is_rejected() {
        let mut node = leader_at_uncommitted_limit();
        let result = propose_bytes(&mut node, 1);
        assert_eq!(result, Err(ProposeError::TooMuchUncommitted { bytes: 21, limit: 20 }));
        assert_eq!(node.log().last_index(), index(5));
    }

    #[test]
    fn empty_proposal_is_accepted_at_uncommitted_limit() {
        let mut node = leader_at_uncommitted_limit();
        propose_bytes(&mut node, 0).expect("propose failed");
    }

    #[test]
    fn new_leader_accepts_full_limit_despite_inherited_entries() {
        let config = Config { limits: SMALL_LIMITS, ..config(1, 2) };
        let mut node = start(config, restored_log(&[1]));
        elect(&mut node, &[2]);
        propose_bytes(&mut node, SMALL_LIMITS.uncommitted_bytes).expect("propose failed");
    }

    #[test]
    fn commit_frees_room_for_new_proposals() {
        let mut node = leader_at_uncommitted_limit();
        drain_messages(&mut node);
        step(&mut node, 2, 1, append_matched(3));
        assert_eq!(node.commit(), index(3));
        propose_bytes(&mut node, 10).expect("propose failed");
        assert!(propose_bytes(&mut node, 1).is_err());
    }

    #[test]
    fn oversized_proposal_is_accepted_if_nothing_is_uncommitted() {
        let mut node = leader_with_limits(SMALL_LIMITS);
        propose_bytes(&mut node, 1_000).expect("propose failed");
        assert!(propose_bytes(&mut node, 1).is_err());
        drain_messages(&mut node);
        acknowledge_log(&mut node, &[2]);
        propose_bytes(&mut node, 1_000).expect("propose failed");
    }

    #[test]
    fn conf_change_is_accepted_at_uncommitted_limit() {
        let mut node = leader_at_uncommitted_limit();
        node.propose_conf_change(&crate::harness::add_voter(3)).expect("propose failed");
    }
}

#[test]
fn payloads_are_shared_across_all_peers() {
    let mut network = Network::new(3);
    network.campaign(1);
    let data = Bytes::from(vec![7; 100_000]);
    let at = network.node_mut(1).propose(data.clone());
    network.settle();
    let at = at.expect("propose failed").index;
    let is_shared = |entry: &Entry| entry.data.as_ptr() == data.as_ptr();
    for (id, member) in &network.members {
        assert!(member.applied.last().is_some_and(is_shared), "{id} applied");
        assert!(member.disk.entries.last().is_some_and(is_shared), "{id} wrote");
        assert!(member.node.log().entry(at).is_some_and(is_shared));
    }
    for message in &network.sent {
        if let MessageBody::Append { entries, .. } = &message.body {
            let mut large = entries.iter().filter(|entry| !entry.data.is_empty());
            assert!(large.all(is_shared), "to {}", message.to);
        }
    }
    assert_eq!(network.node(1).leader(), Some(peer(1)));
}
