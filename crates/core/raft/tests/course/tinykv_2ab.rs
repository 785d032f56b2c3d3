//! Project 2AB: log replication tests that drive a single peer.

use raft::{RawNode, Restored};
use types::raft::{Entry, EntryKind, LogPosition, Message, Role};

use crate::harness::{
    acknowledge_log, append, append_matched, append_rejected, drain_messages, drain_readys, elect,
    elect_and_commit, entry, hard_state, heartbeat, index, log_entries, log_terms, message,
    new_node, no_op, peer, position, request_vote, request_vote_response, restored_log,
    restored_with, step, term,
};

/// Returns a follower in term `term_num` whose log has one entry for each term in `terms`.
fn follower_with_log(term_num: u64, commit: u64, terms: &[u64]) -> RawNode {
    new_node(1, 3, restored_with(hard_state(term_num, 0, commit), terms))
}

/// Returns the leader of a new group, with its no-op entry committed on all followers.
fn idle_leader(count: u64) -> RawNode {
    let mut node = new_node(1, count, Restored::default());
    let others: Vec<u64> = (2..=count).collect();
    elect_and_commit(&mut node, &others);
    assert_eq!(node.commit(), node.log().last_index());
    node
}

fn summarize_entry(entry: &Entry) -> (u64, u64, EntryKind) {
    (entry.index.get(), entry.term.get(), entry.kind)
}

#[test]
pub(super) fn leader_start_replication_sends_appends() {
    let mut node = idle_leader(3);
    let li = node.log().last_index().get();
    node.propose("some data".into()).expect("propose failed");
    assert_eq!(node.log().last_index(), index(li + 1));
    let taken = drain_readys(&mut node);
    assert_eq!(node.commit(), index(li));
    let proposed = crate::harness::command(li + 1, 1, "some data");
    let body = append(position(li, 1), vec![proposed.clone()], li);
    assert_eq!(taken.messages, [message(1, 2, 1, body.clone()), message(1, 3, 1, body)],);
    assert_eq!(taken.entries, [proposed]);
}

#[test]
pub(super) fn leader_commit_entry_applies_and_broadcasts() {
    let mut node = idle_leader(3);
    let li = node.log().last_index().get();
    node.propose("some data".into()).expect("propose failed");
    drain_messages(&mut node);
    acknowledge_log(&mut node, &[2, 3]);
    let taken = drain_readys(&mut node);
    assert_eq!(node.commit(), index(li + 1));
    let proposed = crate::harness::command(li + 1, 1, "some data");
    assert_eq!(taken.committed, [proposed]);
    let body = append(position(li + 1, 1), vec![], li + 1);
    assert_eq!(taken.messages, [message(1, 2, 1, body.clone()), message(1, 3, 1, body)],);
}

#[test]
pub(super) fn leader_acknowledge_commit_requires_majority() {
    for (count, acknowledging, is_committed) in [
        (1, &[][..], true),
        (3, &[], false),
        (3, &[2], true),
        (3, &[2, 3], true),
        (5, &[], false),
        (5, &[2], false),
        (5, &[2, 3], true),
        (5, &[2, 3, 4], true),
        (5, &[2, 3, 4, 5], true),
    ] {
        let mut node = idle_leader(count);
        let li = node.log().last_index();
        node.propose("some data".into()).expect("propose failed");
        // The leader counts toward the quorum only after it has persisted the entry.
        drain_messages(&mut node);
        acknowledge_log(&mut node, acknowledging);
        assert_eq!(node.commit() > li, is_committed, "{acknowledging:?} of {count}");
    }
}

#[test]
pub(super) fn leader_commit_preceding_entries_with_own_entry() {
    for terms in [&[][..], &[2], &[1, 2], &[1]] {
        let mut node = follower_with_log(2, 0, terms);
        elect(&mut node, &[2]);
        assert_eq!(node.term(), term(3));
        node.propose("some data".into()).expect("propose failed");
        drain_messages(&mut node);
        // As in the TinyKV test, the followers acknowledge all entries.
        acknowledge_log(&mut node, &[2, 3]);
        let li = terms.len() as u64;
        let mut expected = crate::harness::entries(terms);
        expected.push(no_op(li + 1, 3));
        expected.push(crate::harness::command(li + 2, 3, "some data"));
        assert_eq!(drain_readys(&mut node).committed, expected);
    }
}

#[test]
pub(super) fn follower_commit_entry_up_to_leader_commit() {
    let (first, second) = (entry(1, 1), entry(2, 1));
    let (first_b, second_b) =
        (crate::harness::command(1, 1, "other"), crate::harness::command(2, 1, "order"));
    for (entries, commit) in [
        (vec![first.clone()], 1),
        (vec![first.clone(), second], 2),
        (vec![first_b, second_b], 2),
        (vec![first, entry(2, 1)], 1),
    ] {
        let mut node = follower_with_log(1, 0, &[]);
        let body = append(position(0, 0), entries.clone(), commit);
        step(&mut node, 2, 1, body);
        let committed = drain_readys(&mut node).committed;
        assert_eq!(node.commit(), index(commit));
        let count = usize::try_from(commit).expect("out of range");
        assert_eq!(committed, entries[..count]);
    }
}

#[test]
pub(super) fn follower_check_msg_append_requires_matching_prev() {
    let check = |prev: LogPosition| {
        let mut node = follower_with_log(2, 1, &[1, 2]);
        drain_messages(&mut node);
        step(&mut node, 2, 2, append(prev, vec![], 0));
        drain_messages(&mut node)
    };
    for accepted in [position(0, 0), position(1, 1), position(2, 2)] {
        let response = append_matched(accepted.index.get());
        assert_eq!(check(accepted), [message(1, 2, 2, response)]);
    }
    // The rejection hint is the follower's last entry whose term is at most the term of `prev`.
    let conflict = append_rejected(2, position(1, 1));
    assert_eq!(check(position(2, 1)), [message(1, 2, 2, conflict)]);
    let missing = append_rejected(3, position(2, 2));
    assert_eq!(check(position(3, 3)), [message(1, 2, 2, missing)]);
}

#[test]
pub(super) fn follower_append_entries_replaces_only_conflicts() {
    // The TinyKV test sends entries from terms 3 and 4 in a message with term 2. No leader can do
    // that, and the peer would reject it (`StepError::BrokenEntries`), so this message has term 4.
    let row = |at: u64, term_num: u64| {
        crate::harness::command(at, term_num, &format!("new {term_num}.{at}"))
    };
    for (prev, sent, terms, unstable) in [
        (position(2, 2), vec![row(3, 3)], &[1, 2, 3][..], 1),
        (position(1, 1), vec![row(2, 3), row(3, 4)], &[1, 3, 4], 2),
        (position(0, 0), vec![row(1, 1)], &[1, 2], 0),
        (position(0, 0), vec![row(1, 3)], &[3], 1),
    ] {
        let mut node = follower_with_log(2, 0, &[1, 2]);
        step(&mut node, 2, 4, append(prev, sent.clone(), 0));
        assert_eq!(log_terms(&node), terms);
        let written = drain_readys(&mut node).entries;
        assert_eq!(written, sent[..unstable]);
    }
}

#[test]
pub(super) fn vote_request_carries_last_log_position() {
    for (terms, term_num) in [(&[1][..], 2), (&[1, 2], 3)] {
        let mut node = new_node(1, 3, Restored::default());
        let entries = crate::harness::entries(terms);
        step(&mut node, 2, term_num - 1, append(position(0, 0), entries, 0));
        drain_messages(&mut node);
        let mut sent = Vec::new();
        for _ in 0..19 {
            node.advance_ticks(1);
            sent.append(&mut drain_messages(&mut node));
        }
        let last = position(terms.len() as u64, terms[terms.len() - 1]);
        assert_eq!(
            sent,
            [
                message(1, 2, term_num, request_vote(last)),
                message(1, 3, term_num, request_vote(last)),
            ],
        );
    }
}

#[test]
pub(super) fn voter_rejects_outdated_log() {
    for (own, term_num, at, granted) in [
        // With the same last term, the longer log wins.
        (&[1][..], 1, 1, true),
        (&[1], 1, 2, true),
        (&[1, 1], 1, 1, false),
        // The candidate's last term is later.
        (&[1], 2, 1, true),
        (&[1], 2, 2, true),
        (&[1, 1], 2, 1, true),
        // The voter's last term is later.
        (&[2], 1, 1, false),
        (&[2], 1, 2, false),
        (&[2, 2], 1, 1, false),
    ] {
        let mut node = new_node(1, 2, restored_log(own));
        step(&mut node, 2, 3, request_vote(position(at, term_num)));
        assert_eq!(
            drain_messages(&mut node),
            [message(1, 2, 3, request_vote_response(granted))],
            "own log {own:?}, candidate at {at}@{term_num}"
        );
    }
}

#[test]
pub(super) fn leader_only_commits_log_from_current_term_by_counting() {
    for (acknowledged, commit) in [(1, 0), (2, 0), (3, 3)] {
        let mut node = new_node(1, 2, restored_log(&[1, 2]));
        elect(&mut node, &[2]);
        assert_eq!(node.term(), term(3));
        node.propose("some data".into()).expect("propose failed");
        drain_messages(&mut node);
        step(&mut node, 2, 3, append_matched(acknowledged));
        assert_eq!(node.commit(), index(commit), "peer 2 acked {acknowledged}");
    }
}

#[test]
pub(super) fn progress_leader_matches_persisted_index() {
    let mut node = new_node(1, 2, Restored::default());
    elect(&mut node, &[2]);
    for i in 0..5 {
        // In TinyKV, the leader's match index is its last index. Here only persisted entries count,
        // so the match index advances after the write completes.
        assert_eq!(node.log().persisted(), index(i));
        assert_eq!(node.log().last_index(), index(i + 1));
        drain_messages(&mut node);
        assert_eq!(node.log().persisted(), index(i + 1));
        node.propose("some data".into()).expect("propose failed");
    }
}

#[test]
pub(super) fn handle_msg_append_rejects_mismatch() {
    for (prev, hint) in [(position(2, 3), position(2, 2)), (position(3, 3), position(2, 2))] {
        let mut node = follower_with_log(2, 0, &[1, 2]);
        step(&mut node, 2, 3, append(prev, vec![], 3));
        let response = append_rejected(prev.index.get(), hint);
        assert_eq!(drain_messages(&mut node), [message(1, 2, 3, response)]);
        assert_eq!(log_terms(&node), [1, 2]);
        assert_eq!(node.commit(), index(0));
    }
}

#[test]
pub(super) fn handle_msg_append_resolves_conflicts_and_commits() {
    for (prev, sent, commit, terms, committed) in [
        // An append without entries, like a heartbeat, deletes nothing.
        (position(1, 1), vec![], 1, &[1, 2][..], 1),
        (position(0, 0), vec![entry(1, 2)], 1, &[2], 1),
        (position(2, 2), vec![entry(3, 2), entry(4, 2)], 3, &[1, 2, 2, 2], 3),
        (position(2, 2), vec![entry(3, 2)], 4, &[1, 2, 2], 3),
        (position(1, 1), vec![entry(2, 2)], 4, &[1, 2], 2),
        // The follower never commits past the last index that the append covers.
        (position(1, 1), vec![], 3, &[1, 2], 1),
        (position(1, 1), vec![entry(2, 2)], 3, &[1, 2], 2),
        (position(2, 2), vec![], 3, &[1, 2], 2),
        (position(2, 2), vec![], 4, &[1, 2], 2),
    ] {
        let mut node = follower_with_log(2, 0, &[1, 2]);
        let end = prev.index.get() + sent.len() as u64;
        step(&mut node, 2, 2, append(prev, sent, commit));
        assert_eq!(drain_messages(&mut node), [message(1, 2, 2, append_matched(end))]);
        assert_eq!(log_terms(&node), terms);
        assert_eq!(node.commit(), index(committed));
    }
}

/// Delivers a vote request from peer 2 for the current term, and returns the response.
fn deliver_vote_request(node: &mut RawNode, last: LogPosition) -> Vec<Message> {
    let term_num = node.term().get();
    step(node, 2, term_num, request_vote(last));
    drain_messages(node)
}

#[test]
pub(super) fn recv_msg_request_vote_requires_up_to_date_log() {
    for at in 0..=3 {
        for term_num in 0..=3 {
            let mut node = new_node(1, 3, restored_with(hard_state(3, 0, 0), &[2, 2]));
            let granted = term_num == 3 || term_num == 2 && at >= 2;
            assert_eq!(
                deliver_vote_request(&mut node, position(at, term_num)),
                [message(1, 2, 3, request_vote_response(granted))],
                "{at}@{term_num}"
            );
        }
    }
}

#[test]
pub(super) fn recv_msg_request_vote_grants_only_same_candidate() {
    for (voted, granted) in [(2, true), (3, false)] {
        let mut node = new_node(1, 3, restored_with(hard_state(3, voted, 0), &[2, 2]));
        let response = deliver_vote_request(&mut node, position(3, 2));
        assert_eq!(response, [message(1, 2, 3, request_vote_response(granted))]);
    }
}

#[test]
pub(super) fn recv_msg_request_vote_rejected_by_candidate_and_leader() {
    let start = || new_node(1, 3, restored_with(hard_state(2, 0, 0), &[2, 2]));
    let mut candidate = start();
    candidate.campaign();
    let mut leader = start();
    elect(&mut leader, &[3]);
    for (mut node, role) in [(candidate, Role::Candidate), (leader, Role::Leader)] {
        drain_messages(&mut node);
        let response = deliver_vote_request(&mut node, position(3, 3));
        assert_eq!(response, [message(1, 2, 3, request_vote_response(false))]);
        assert_eq!(node.role(), role);
    }
}

#[test]
pub(super) fn all_server_stepdown_on_higher_term() {
    let follower = || new_node(1, 3, restored_with(hard_state(1, 0, 0), &[]));
    let mut candidate = new_node(1, 3, Restored::default());
    candidate.campaign();
    let mut leader = new_node(1, 3, Restored::default());
    elect(&mut leader, &[2]);
    for (node, length) in [(follower(), 0), (candidate, 0), (leader, 1)] {
        for (body, known) in [
            (request_vote(position(1, 3)), None),
            (append(position(0, 0), vec![], 0), Some(peer(2))),
        ] {
            let mut node = node.clone();
            drain_messages(&mut node);
            step(&mut node, 2, 3, body);
            assert_eq!((node.role(), node.term()), (Role::Follower, term(3)));
            assert_eq!(node.leader(), known);
            assert_eq!(log_entries(&node).len(), length);
        }
    }
}

#[test]
pub(super) fn leader_increase_next_after_ack() {
    let mut node = new_node(1, 2, restored_log(&[1, 1, 1]));
    elect(&mut node, &[2]);
    node.propose("some data".into()).expect("propose failed");
    drain_messages(&mut node);
    // The log has the three old entries, the leader's no-op and the proposal.
    let kinds: Vec<_> = log_entries(&node).iter().map(summarize_entry).collect();
    assert_eq!(kinds[3..], [(4, 2, EntryKind::NoOp), (5, 2, EntryKind::Normal)]);
    acknowledge_log(&mut node, &[2]);
    let next: Vec<_> = node.progress().map(raft::progress::Progress::next).collect();
    assert_eq!(next, [index(6)]);
    node.advance_ticks(1);
    let beat = message(1, 2, 2, heartbeat(5));
    assert!(drain_messages(&mut node).contains(&beat));
}
