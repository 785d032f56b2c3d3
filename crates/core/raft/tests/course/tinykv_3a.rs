//! Project 3A: membership changes and leadership transfer.

use raft::{ProposeError, RawNode, Restored, TransferError};
use types::codec;
use types::raft::{ConfChange, Entry, EntryKind, MessageBody, Role};

use crate::harness::{
    Network, acknowledge_log, add_voter, append_matched, config, drain_messages, drain_readys,
    elect, entry, heartbeat_response, index, log_entries, message, new_node, peer, peers, position,
    remove_member, request_vote_response, restored_with, start, step, term,
};

fn conf_change_entry(at: u64, term_num: u64, change: &ConfChange) -> Entry {
    Entry {
        term: term(term_num),
        index: index(at),
        kind: EntryKind::ConfChange,
        data: codec::encode(change).into(),
    }
}

#[test]
pub(super) fn raw_node_propose_and_conf_change_appends_both() {
    let mut node = new_node(1, 1, Restored::default());
    assert!(node.ready().is_none_or(|ready| !ready.must_persist()));
    node.campaign();
    // The peer's own vote counts only once it is persisted. The test does not report the no-op
    // entry as applied.
    let ready = node.ready().expect("no Ready");
    node.persisted(ready.number);
    assert_eq!(node.leader(), Some(peer(1)));
    let with_context = ConfChange { context: "its store".into(), ..add_voter(1) };
    node.propose("some data".into()).expect("propose failed");
    node.propose_conf_change(&with_context).expect("propose failed");
    let log = log_entries(&node);
    assert_eq!(
        log[log.len() - 2..],
        [crate::harness::command(2, 1, "some data"), conf_change_entry(3, 1, &with_context)],
    );
    assert_eq!(raft::decode_conf_change(&log[2]), Some(with_context));
}

#[test]
pub(super) fn raw_node_propose_add_duplicate_node_appends_each_change() {
    let mut node = new_node(1, 1, Restored::default());
    elect(&mut node, &[]);
    drain_messages(&mut node);
    let changes = [add_voter(1), add_voter(1), add_voter(2)];
    for change in &changes {
        node.propose_conf_change(change).expect("propose failed");
        let result = node.propose_conf_change(change);
        let at = node.log().last_index();
        assert_eq!(result, Err(ProposeError::ChangePending { index: at }));
        drain_readys(&mut node);
    }
    let log = log_entries(&node);
    let expected: Vec<_> =
        (2..).zip(&changes).map(|(at, change)| conf_change_entry(at, 1, change)).collect();
    assert_eq!(log[1..], expected);
    assert_eq!(node.voters(), peers(&[1, 2]));
}

#[test]
pub(super) fn add_node_adds_voter() {
    let mut node = new_node(1, 1, Restored::default());
    node.apply_conf_change(&add_voter(2)).expect("apply failed");
    assert_eq!(node.voters(), peers(&[1, 2]));
}

#[test]
pub(super) fn remove_node_including_last_voter() {
    let mut node = new_node(1, 2, Restored::default());
    node.apply_conf_change(&remove_member(2)).expect("apply failed");
    assert_eq!(node.voters(), peers(&[1]));
    node.apply_conf_change(&remove_member(1)).expect("apply failed");
    assert_eq!(node.voters(), []);
    node.campaign();
    assert_eq!(node.role(), Role::Follower);
}

#[test]
pub(super) fn commit_after_remove_node_uses_smaller_quorum() {
    let mut node = new_node(1, 2, Restored::default());
    elect(&mut node, &[2]);
    drain_messages(&mut node);
    node.propose_conf_change(&remove_member(2)).expect("propose failed");
    drain_messages(&mut node);
    let ready = node.ready();
    assert_eq!(ready, None, "commit needs peer 2");
    node.propose("hello".into()).expect("propose failed");
    step(&mut node, 2, 1, append_matched(2));
    let ready = node.ready().expect("no Ready");
    node.persisted(ready.number);
    let kinds: Vec<_> = ready.committed.iter().map(|entry| entry.kind).collect();
    assert_eq!(kinds, [EntryKind::NoOp, EntryKind::ConfChange]);
    node.apply_conf_change(&remove_member(2)).expect("apply failed");
    node.applied(index(2));
    let committed = drain_readys(&mut node).committed;
    assert_eq!(committed, [crate::harness::command(3, 1, "hello")]);
}

/// Checks that all peers agree on the leader.
fn assert_leader(network: &Network, leader: u64) {
    for member in network.members.values() {
        let id = member.node.id();
        let is_leader = member.node.role() == Role::Leader;
        assert_eq!(is_leader, id == peer(leader), "{id}");
        assert_eq!(member.node.leader(), Some(peer(leader)), "{id}");
    }
}

fn network_led_by_peer_1(count: u64) -> Network {
    let mut network = Network::new(count);
    network.campaign(1);
    assert_leader(&network, 1);
    network
}

#[test]
pub(super) fn leader_transfer_to_up_to_date_node_and_back() {
    let mut network = network_led_by_peer_1(3);
    network.transfer_leader(1, 2);
    assert_leader(&network, 2);
    // The TinyKV test sends this proposal to peer 1, which drops it because it is no longer leader.
    let to_1 = network.node_mut(1).propose("some data".into());
    let leader = Some(peer(2));
    assert_eq!(to_1, Err(ProposeError::NotLeader { leader }));
    network.propose(2, "some data");
    network.transfer_leader(2, 1);
    assert_leader(&network, 1);
}

#[test]
pub(super) fn leader_transfer_to_up_to_date_node_from_follower_forwards() {
    let mut network = network_led_by_peer_1(3);
    network.transfer_leader(2, 2);
    assert_leader(&network, 2);
    network.propose(2, "some data");
    network.transfer_leader(1, 1);
    assert_leader(&network, 1);
}

#[test]
pub(super) fn leader_transfer_to_slow_follower_waits_for_catch_up() {
    let mut network = network_led_by_peer_1(3);
    network.isolate(3);
    network.propose(1, "some data");
    network.heal();
    let progress = network.node(1).progress().last();
    assert_eq!(progress.map(raft::progress::Progress::matched), Some(index(1)));
    network.transfer_leader(1, 3);
    assert_leader(&network, 3);
    assert_eq!(network.applied_commands(3), ["some data"]);
}

#[test]
pub(super) fn leader_transfer_after_snapshot_succeeds() {
    let mut network = network_led_by_peer_1(3);
    network.isolate(3);
    network.propose(1, "some data");
    network.compact(1);
    network.heal();
    let lagging = network.node(1).progress().find(|follower| follower.id() == peer(3));
    assert_eq!(lagging.expect("peer 3 should be a follower").matched(), index(1));
    network.transfer_leader(1, 3);
    // Earlier appends to peer 3 were lost. Its heartbeat response makes the leader probe it.
    network.inject_message(3, 1, 1, heartbeat_response(1, 1, 0));
    assert_leader(&network, 3);
    assert_eq!(network.node(3).log().truncated(), position(2, 1));
}

#[test]
pub(super) fn leader_transfer_to_self_is_ignored() {
    let mut network = network_led_by_peer_1(3);
    network.transfer_leader(1, 1);
    assert_leader(&network, 1);
    assert_eq!(network.node(1).transferee(), None);
}

#[test]
pub(super) fn leader_transfer_to_non_existing_node_is_rejected() {
    let mut network = network_led_by_peer_1(3);
    let result = network.node_mut(1).transfer_leader(peer(4));
    assert_eq!(result, Err(TransferError::NotAVoter { to: peer(4) }));
    let transferee = peer(4);
    network.inject_message(2, 1, 1, MessageBody::TransferLeader { transferee });
    assert_leader(&network, 1);
    assert_eq!(network.node(1).transferee(), None);
}

#[test]
pub(super) fn leader_transfer_receive_higher_term_vote_aborts() {
    let mut network = network_led_by_peer_1(3);
    network.isolate(3);
    network.transfer_leader(1, 3);
    assert_eq!(network.node(1).transferee(), Some(peer(3)));
    network.campaign(2);
    let old = network.node(1);
    assert_eq!((old.role(), old.leader()), (Role::Follower, Some(peer(2))));
    assert_eq!(old.transferee(), None);
    assert_eq!(network.node(2).role(), Role::Leader);
}

#[test]
pub(super) fn leader_transfer_remove_node_rejects_removed_target() {
    let mut network = network_led_by_peer_1(3);
    network.propose_conf_change(1, &remove_member(3));
    let result = network.node_mut(1).transfer_leader(peer(3));
    assert_eq!(result, Err(TransferError::NotAVoter { to: peer(3) }));
    assert_eq!(network.node(1).role(), Role::Leader);
    assert_eq!(network.node(1).transferee(), None);
}

#[test]
pub(super) fn leader_transfer_remove_node_aborts_transfer() {
    let mut network = network_led_by_peer_1(3);
    network.isolate(3);
    network.transfer_leader(1, 3);
    // The leader rejects new membership changes during a transfer, but it can still apply one that
    // was proposed earlier.
    network.node_mut(1).apply_conf_change(&remove_member(3)).expect("apply failed");
    assert_eq!(network.node(1).transferee(), None);
    network.propose(1, "some data");
    assert_eq!(network.node(2).commit(), index(2));
}

#[test]
pub(super) fn leader_transfer_back_cancels_transfer() {
    let mut network = network_led_by_peer_1(3);
    network.isolate(3);
    network.transfer_leader(1, 3);
    assert_eq!(network.node(1).transferee(), Some(peer(3)));
    network.transfer_leader(1, 1);
    assert_eq!(network.node(1).transferee(), None);
    assert_eq!(network.node(1).role(), Role::Leader);
    network.propose(1, "some data");
}

#[test]
pub(super) fn leader_transfer_second_transfer_to_another_node_wins() {
    let mut network = network_led_by_peer_1(3);
    network.isolate(3);
    network.transfer_leader(1, 3);
    network.transfer_leader(1, 2);
    assert_eq!(network.node(2).role(), Role::Leader);
    assert_eq!(network.node(1).leader(), Some(peer(2)));
}

/// Returns peer 1, configured with voters 2, 3 and 4, so it is not a member itself.
fn non_member_node() -> RawNode {
    let restored = restored_with(crate::harness::hard_state(1, 0, 0), &[]);
    let mut config = config(1, 4);
    config.voters = peers(&[2, 3, 4]);
    start(config, restored)
}

#[test]
pub(super) fn transfer_non_member_never_becomes_leader() {
    let mut node = non_member_node();
    step(&mut node, 2, 1, MessageBody::TimeoutNow);
    step(&mut node, 2, 1, request_vote_response(true));
    step(&mut node, 3, 1, request_vote_response(true));
    assert_eq!((node.role(), node.term()), (Role::Follower, term(1)));
    assert_eq!(drain_messages(&mut node), []);
}

#[test]
pub(super) fn transfer_non_member_still_accepts_appends() {
    let mut node = non_member_node();
    let body = crate::harness::append(position(0, 0), vec![entry(1, 1)], 0);
    step(&mut node, 2, 1, body);
    assert_eq!(drain_messages(&mut node), [message(1, 2, 1, append_matched(1))]);
    assert_acks_ignored(&mut node);
}

/// Checks that a non-leader ignores acknowledgments.
fn assert_acks_ignored(node: &mut RawNode) {
    acknowledge_log(node, &[2, 3]);
    assert_eq!(node.commit(), index(0));
}
