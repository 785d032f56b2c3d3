//! Project 2C: snapshots, excluding the raftstore part.

use raft::progress::{Progress, ProgressState};
use raft::{RawNode, Restored};
use types::raft::{ConfState, Role};

use crate::harness::{
    Network, append_matched, append_rejected, apply_only_ready, config, drain_messages,
    drain_readys, elect, elect_and_commit, entry, hard_state, index, message, new_node, peer,
    peers, position, request_vote_response, restored_snapshot, restored_with, snapshot,
    snapshot_body, start, step, term,
};

#[test]
pub(super) fn restore_snapshot_replaces_log_and_membership() {
    let mut node = new_node(1, 2, Restored::default());
    step(&mut node, 2, 11, snapshot_body(position(11, 11), &[1, 2, 3]));
    assert_eq!(node.log().last_index(), index(11));
    assert_eq!(node.log().term(index(11)), Some(term(11)));
    assert_eq!(node.voters(), peers(&[1, 2, 3]));
    assert_eq!(node.commit(), index(11));
    // In TinyKV, a received snapshot is applied immediately. Here the host must report it as
    // applied.
    assert_eq!(node.applied_index(), index(0));
    let response = message(1, 2, 11, append_matched(11));
    assert_eq!(drain_messages(&mut node), [response]);
    assert_eq!(node.applied_index(), index(11));
}

#[test]
pub(super) fn restore_ignore_snapshot_below_commit_index() {
    let mut node = new_node(1, 2, restored_with(hard_state(1, 0, 3), &[1, 1, 1]));
    drain_messages(&mut node);
    step(&mut node, 2, 1, snapshot_body(position(1, 1), &[1, 2]));
    assert_eq!(node.commit(), index(3));
    assert_eq!(node.log().last_index(), index(3));
    let ready = node.ready().expect("no Ready");
    assert_eq!(ready.snapshot, None);
    assert_eq!(ready.messages, [message(1, 2, 1, append_matched(3))]);
}

/// Returns leader 1 of a two-peer group. Its log starts after a snapshot at index 11, and peer 2
/// has reported an empty log.
fn leader_with_compacted_log() -> RawNode {
    let mut node = new_node(1, 2, restored_snapshot(position(11, 11), &[1, 2]));
    elect(&mut node, &[2]);
    drain_messages(&mut node);
    step(&mut node, 2, 12, append_rejected(11, position(0, 0)));
    let next: Vec<_> = node.progress().map(Progress::next).collect();
    assert!(next[0] <= index(11));
    node
}

#[test]
pub(super) fn provide_snap_sends_one_snapshot() {
    let mut node = leader_with_compacted_log();
    node.propose("some data".into()).expect("propose failed");
    let taken = drain_readys(&mut node);
    // In TinyKV, Raft reads the snapshot from its storage. Here it requests one from the host.
    assert_eq!(taken.messages, []);
    assert_eq!(taken.snapshots_wanted, [peer(2)]);
    let at_11 = snapshot(position(11, 11), &[1, 2]);
    node.send_snapshot(peer(2), at_11.clone()).expect("send failed");
    let body = snapshot_body(position(11, 11), &[1, 2]);
    assert_eq!(drain_messages(&mut node), [message(1, 2, 12, body)]);
    node.propose("more data".into()).expect("propose failed");
    assert_eq!(drain_messages(&mut node), []);
    let states: Vec<_> = node.progress().map(Progress::state).collect();
    let last = Some(index(11));
    assert_eq!(states, [ProgressState::Snapshot { last }]);
}

#[test]
pub(super) fn restore_from_snap_msg_sets_leader() {
    let mut node = new_node(2, 2, Restored::default());
    step(&mut node, 1, 2, snapshot_body(position(11, 1), &[1, 2]));
    assert_eq!(node.leader(), Some(peer(1)));
    assert_eq!((node.role(), node.term()), (Role::Follower, term(2)));
}

#[test]
pub(super) fn restore_from_snap_with_overlaping_peers_msg_follows_non_member() {
    let mut node = new_node(2, 3, Restored::default());
    step(&mut node, 1, 2, snapshot_body(position(11, 1), &[2, 3, 4]));
    assert_eq!(node.leader(), Some(peer(1)));
    assert_eq!(*node.conf_state(), ConfState::from_voters(peers(&[2, 3, 4])));
}

#[test]
pub(super) fn slow_node_restore_catches_up_by_snapshot() {
    let mut network = Network::new(3);
    network.campaign(1);
    network.isolate(3);
    for _ in 0..=100 {
        network.propose(1, "some data");
    }
    network.compact(1);
    network.heal();
    // The first heartbeat response makes the leader probe peer 3.
    network.send_heartbeats(1);
    network.propose(1, "trigger a snapshot");
    network.propose(1, "trigger a commit");
    assert_eq!(network.node(3).commit(), network.node(1).commit());
    assert_eq!(network.node(3).commit(), index(104));
    let truncated = network.node(3).log().truncated();
    assert_eq!(truncated, position(102, 1), "expected a snapshot");
}

#[test]
pub(super) fn raw_node_restart_from_snapshot_returns_later_entries() {
    let mut restored = restored_snapshot(position(2, 1), &[1, 2]);
    restored.entries = vec![entry(3, 1)];
    restored.hard_state = hard_state(1, 0, 3);
    let mut node = start(config(1, 1), restored);
    node.take_facts();
    let ready = node.ready().expect("no Ready");
    assert_eq!(ready, apply_only_ready(vec![entry(3, 1)]));
    node.applied(index(3));
    assert!(!node.has_ready());
    assert_eq!(node.voters(), peers(&[1, 2]));
}

#[test]
pub(super) fn provide_snap_resumes_appends_after_ack() {
    let mut node = new_node(1, 3, restored_snapshot(position(11, 11), &[1, 2, 3]));
    elect_and_commit(&mut node, &[3]);
    step(&mut node, 2, 12, append_rejected(11, position(0, 0)));
    drain_messages(&mut node);
    node.send_snapshot(peer(2), snapshot(position(11, 11), &[1, 2, 3])).expect("send failed");
    drain_messages(&mut node);
    step(&mut node, 2, 12, append_matched(11));
    let sent = drain_messages(&mut node);
    let behind = crate::harness::append(position(11, 11), vec![crate::harness::no_op(12, 12)], 12);
    assert_eq!(sent, [message(1, 2, 12, behind)]);
    assert!(node.step(message(2, 1, 12, request_vote_response(true))).is_ok());
}
