//! Tests for which messages must wait for a disk write (paper, figure 2: "updated on stable storage
//! before responding to RPCs").

use bytes::Bytes;
use raft::{RawNode, Ready, Restored};
use types::raft::{AppendResult, MessageBody, MessageKind, RaftFact, Role};

use super::group::elect_leader;
use crate::harness::{
    Network, append, append_matched, drain_messages, entries, entry, hard_state, heartbeat, index,
    log_terms, message, new_node, position, request_vote, request_vote_response, restored_log,
    term,
};

fn take_ready(node: &mut RawNode) -> Ready {
    node.ready().expect("no Ready")
}

fn step(node: &mut RawNode, from: u64, term_num: u64, body: MessageBody) {
    let to = node.id().get();
    node.step(message(from, to, term_num, body)).expect("step failed");
}

fn new_follower() -> RawNode {
    let mut node = new_node(1, 3, Restored::default());
    drain_messages(&mut node);
    node
}

#[test]
fn vote_request_waits_for_persistence() {
    let mut node = new_follower();
    node.campaign();
    let ready = take_ready(&mut node);
    assert_eq!(ready.hard_state, Some(hard_state(1, 1, 0)));
    assert!(ready.must_persist());
    assert_eq!(ready.messages, []);
    let kinds: Vec<_> = ready.messages_after_persist.iter().map(|m| m.body.kind()).collect();
    assert_eq!(kinds, [MessageKind::RequestVote; 2]);
}

#[test]
fn own_vote_counts_only_after_it_is_durable() {
    let mut node = new_follower();
    node.campaign();
    let ready = take_ready(&mut node);
    assert_eq!(node.votes().count(), 0);
    step(&mut node, 2, 1, request_vote_response(true));
    assert_eq!(node.role(), Role::Candidate, "one vote is not a majority");
    node.persisted(ready.number);
    assert_eq!(node.role(), Role::Leader);
}

#[test]
fn single_voter_waits_for_disk_to_lead_and_commit() {
    let mut node = new_node(1, 1, Restored::default());
    drain_messages(&mut node);
    node.campaign();
    let vote = take_ready(&mut node);
    assert_eq!(node.role(), Role::Candidate);
    node.persisted(vote.number);
    assert_eq!(node.role(), Role::Leader);
    let no_op = take_ready(&mut node);
    assert_eq!((no_op.entries.len(), node.commit()), (1, index(0)));
    assert_eq!(no_op.committed, []);
    node.persisted(no_op.number);
    assert_eq!(node.commit(), index(1));
    assert_eq!(take_ready(&mut node).committed, no_op.entries);
}

#[test]
fn own_vote_from_earlier_term_does_not_count() {
    let mut node = new_node(1, 1, Restored::default());
    drain_messages(&mut node);
    node.campaign();
    let first = take_ready(&mut node);
    node.campaign();
    let second = take_ready(&mut node);
    node.persisted(first.number);
    assert_eq!((node.role(), node.term()), (Role::Candidate, term(2)));
    node.persisted(second.number);
    assert_eq!(node.role(), Role::Leader);
}

#[test]
fn granted_vote_waits_for_persistence() {
    let mut node = new_follower();
    step(&mut node, 2, 1, request_vote(position(0, 0)));
    let ready = take_ready(&mut node);
    assert_eq!(ready.hard_state, Some(hard_state(1, 2, 0)));
    assert_eq!(ready.messages, []);
    assert_eq!(ready.messages_after_persist, [message(1, 2, 1, request_vote_response(true))]);
}

#[test]
fn vote_rejection_waits_only_for_pending_hard_state() {
    let mut node = new_follower();
    step(&mut node, 2, 1, request_vote(position(0, 0)));
    let first = take_ready(&mut node);
    step(&mut node, 3, 1, request_vote(position(0, 0)));
    let early = take_ready(&mut node);
    assert_eq!(early.messages, [], "the earlier vote is not persisted yet");
    assert_eq!(early.messages_after_persist, [message(1, 3, 1, request_vote_response(false))]);
    node.persisted(first.number);
    step(&mut node, 3, 1, request_vote(position(0, 0)));
    assert_eq!(take_ready(&mut node).messages, [message(1, 3, 1, request_vote_response(false))]);
}

#[test]
fn append_ack_waits_for_disk_but_rejection_does_not() {
    let mut node = new_node(1, 3, restored_log(&[1]));
    drain_messages(&mut node);
    step(&mut node, 2, 1, append(position(1, 1), vec![entry(2, 1)], 0));
    let ready = take_ready(&mut node);
    assert_eq!((ready.messages, ready.entries), (vec![], vec![entry(2, 1)].into()));
    assert_eq!(ready.messages_after_persist, [message(1, 2, 1, append_matched(2))]);
    step(&mut node, 2, 1, append(position(9, 1), vec![], 0));
    let rejection = take_ready(&mut node).messages;
    assert!(matches!(
        rejection[0].body,
        MessageBody::AppendResponse { result: AppendResult::Rejected { .. } }
    ));
}

#[test]
fn duplicate_append_ack_waits_for_earlier_writes() {
    let mut node = new_node(1, 3, restored_log(&[1]));
    drain_messages(&mut node);
    step(&mut node, 2, 1, append(position(1, 1), vec![entry(2, 1)], 0));
    let first = take_ready(&mut node);
    step(&mut node, 2, 1, append(position(1, 1), vec![entry(2, 1)], 0));
    let again = take_ready(&mut node);
    assert!(!again.must_persist());
    assert_eq!(again.messages, []);
    assert_eq!(again.messages_after_persist, [message(1, 2, 1, append_matched(2))]);
    node.persisted(first.number);
    step(&mut node, 2, 1, append(position(1, 1), vec![entry(2, 1)], 0));
    let third = take_ready(&mut node);
    assert_eq!(third.messages, [message(1, 2, 1, append_matched(2))], "all entries are persisted");
    assert_eq!(third.messages_after_persist, []);
}

#[test]
fn heartbeats_and_appends_do_not_wait_for_disk() {
    let mut node = new_follower();
    elect_leader(&mut node);
    node.advance_ticks(1);
    let ready = take_ready(&mut node);
    assert!(ready.must_persist());
    let kinds: Vec<_> = ready.messages.iter().map(|m| m.body.kind()).collect();
    use MessageKind::{Append, Heartbeat};
    assert_eq!(kinds, [Heartbeat, Heartbeat, Append, Append]);
    step(&mut node, 2, 2, heartbeat(0));
    let ready = take_ready(&mut node);
    assert!(ready.must_persist(), "the term changed");
    assert_eq!(ready.messages[0].body.kind(), MessageKind::HeartbeatResponse);
}

#[test]
fn leader_counts_itself_only_after_persisting() {
    let mut node = new_follower();
    elect_leader(&mut node);
    let ready = take_ready(&mut node);
    step(&mut node, 2, 1, append_matched(1));
    assert_eq!(node.commit(), index(0), "only one of three voters has persisted the entry");
    node.persisted(ready.number);
    assert_eq!(node.commit(), index(1));
}

#[test]
fn leader_applies_only_locally_persisted_entries() {
    let mut node = new_follower();
    elect_leader(&mut node);
    let ready = take_ready(&mut node);
    step(&mut node, 2, 1, append_matched(1));
    step(&mut node, 3, 1, append_matched(1));
    assert_eq!(node.commit(), index(1));
    assert_eq!(take_ready(&mut node).committed, []);
    node.persisted(ready.number);
    assert_eq!(take_ready(&mut node).committed, ready.entries);
}

#[test]
fn commit_only_ready_needs_no_disk_write() {
    let mut node = new_node(1, 3, restored_log(&[1]));
    drain_messages(&mut node);
    step(&mut node, 2, 1, append(position(1, 1), vec![], 1));
    let ready = take_ready(&mut node);
    assert_eq!(ready.hard_state, Some(hard_state(1, 0, 1)));
    assert!(!ready.must_persist());
    assert_eq!(ready.committed, entries(&[1]));
    assert_eq!(ready.messages, [message(1, 2, 1, append_matched(1))]);
}

#[test]
fn persisting_a_ready_marks_earlier_readys_persisted() {
    let mut node = new_follower();
    elect_leader(&mut node);
    let first = take_ready(&mut node);
    node.propose(Bytes::new()).expect("propose failed");
    let second = take_ready(&mut node);
    assert_eq!(second.number, first.number + 1);
    node.persisted(second.number);
    assert_eq!(node.log().persisted(), index(2));
    node.persisted(first.number);
    assert_eq!(node.log().persisted(), index(2));
}

#[test]
#[should_panic(expected = "Ready 99 cannot be durable")]
fn marking_unknown_ready_persisted_panics() {
    new_follower().persisted(99);
}

#[test]
#[should_panic(expected = "3 cannot be applied")]
fn marking_entry_applied_before_its_ready_panics() {
    new_follower().applied(index(3));
}

#[test]
fn stale_write_does_not_mark_replacement_entries_durable() {
    let mut node = new_node(1, 3, restored_log(&[1]));
    drain_messages(&mut node);
    step(&mut node, 2, 2, append(position(1, 1), vec![entry(2, 2), entry(3, 2)], 0));
    let old = take_ready(&mut node);
    step(&mut node, 3, 3, append(position(1, 1), vec![entry(2, 3), entry(3, 3)], 0));
    let new = take_ready(&mut node);
    node.persisted(old.number);
    assert_eq!(node.log().persisted(), index(1));
    node.persisted(new.number);
    assert_eq!(node.log().persisted(), index(3));
}

#[test]
fn rewritten_entry_is_durable_only_after_last_write() {
    // The peer writes entry 2 from term 2. The leader of term 3 replaces it, and the leader of term
    // 4 restores it. The entry is on disk after the first write, but not after the second.
    let mut node = new_node(1, 3, restored_log(&[1]));
    drain_messages(&mut node);
    step(&mut node, 2, 2, append(position(1, 1), vec![entry(2, 2)], 0));
    let first = take_ready(&mut node);
    step(&mut node, 3, 3, append(position(1, 1), vec![entry(2, 3)], 0));
    let second = take_ready(&mut node);
    step(&mut node, 2, 4, append(position(1, 1), vec![entry(2, 2)], 0));
    let third = take_ready(&mut node);
    node.persisted(first.number);
    assert_eq!(node.log().persisted(), index(1));
    node.persisted(second.number);
    assert_eq!(node.log().persisted(), index(1));
    node.persisted(third.number);
    assert_eq!(node.log().persisted(), index(2));
}

#[test]
fn log_truncation_lowers_persisted_index() {
    let mut node = new_node(1, 3, restored_log(&[1, 1, 1]));
    drain_messages(&mut node);
    assert_eq!(node.log().persisted(), index(3));
    step(&mut node, 2, 2, append(position(1, 1), vec![entry(2, 2)], 0));
    assert_eq!(node.log().persisted(), index(1));
    let ready = take_ready(&mut node);
    assert_eq!(ready.entries, [entry(2, 2)]);
    node.persisted(ready.number);
    assert_eq!((node.log().persisted(), log_terms(&node)), (index(2), vec![1, 2]));
}

#[test]
fn unsent_vote_from_earlier_term_is_dropped() {
    let mut node = new_follower();
    step(&mut node, 2, 1, request_vote(position(0, 0)));
    step(&mut node, 3, 2, request_vote(position(0, 0)));
    let ready = take_ready(&mut node);
    assert_eq!(ready.hard_state, Some(hard_state(2, 3, 0)));
    assert_eq!(ready.messages_after_persist, [message(1, 3, 2, request_vote_response(true))]);
}

#[test]
fn idle_group_has_no_ready() {
    let mut group = Network::new(3);
    group.campaign(1);
    group.propose(1, "word");
    assert!((1..=3).all(|id| !group.node(id).has_ready()));
    assert_eq!(group.member(1).node.ready(), None);
    assert_eq!(group.node(1).applied_index(), index(2));
}

#[test]
fn follower_does_not_ack_write_lost_in_crash() {
    let mut group = Network::new(3);
    group.campaign(1);
    group.remove_peer(3);
    group.member(2).is_slow = true;
    group.propose(1, "word");
    assert_eq!(group.node(2).log().last_index(), index(2));
    assert_eq!(group.node(1).commit(), index(1));
    group.crash_and_restart(2);
    assert_eq!(group.node(2).log().last_index(), index(1));
    group.member(2).is_slow = false;
    group.send_heartbeats(1);
    group.send_heartbeats(1);
    assert_eq!(group.commit_indexes(), [2, 2]);
}

#[test]
fn candidate_sends_nothing_before_vote_is_durable() {
    let mut group = Network::new(3);
    group.member(1).is_slow = true;
    group.campaign(1);
    assert_eq!(group.roles(), [Role::Candidate, Role::Follower, Role::Follower]);
    assert_eq!(group.terms(), [1, 0, 0], "no request was sent");
    group.crash_and_restart(1);
    assert_eq!(group.node(1).term(), term(0));
}

#[test]
fn durable_fact_is_emitted_after_persisting() {
    let mut node = new_follower();
    elect_leader(&mut node);
    let ready = take_ready(&mut node);
    assert!(!ready.facts.iter().any(|fact| matches!(fact, RaftFact::Durable { .. })));
    node.persisted(ready.number);
    let facts = take_ready(&mut node).facts;
    assert_eq!(facts, [RaftFact::Durable { to: index(1) }]);
}
