//! Tests for the commit rules (paper, sections 5.3 and 5.4.2).

use bytes::Bytes;
use raft::Restored;
use types::raft::{MessageBody, Role};

use super::group::{drain_outputs, elect_leader, group_with_logs};
use crate::harness::{
    Network, append_matched, drain_messages, hard_state, index, message, new_node,
    request_vote_response, restored_log, start, term,
};

#[test]
fn entry_commits_only_with_majority() {
    for (peers, acknowledging, expected) in [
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
        let mut group = Network::new(peers);
        group.campaign(1);
        let last = group.node(1).log().last_index();
        assert_eq!(group.node(1).commit(), last);
        for id in 2..=peers {
            if !acknowledging.contains(&id) {
                group.remove_peer(id);
            }
        }
        group.propose(1, "word");
        let commit = group.node(1).commit();
        assert_eq!(commit == last.next(), expected, "{acknowledging:?} of {peers}");
        assert_eq!(group.applied_commands(1).len(), usize::from(expected));
    }
}

#[test]
fn new_commit_index_is_broadcast_immediately() {
    let mut node = new_node(1, 3, Restored::default());
    elect_leader(&mut node);
    drain_messages(&mut node);
    node.step(message(2, 1, 1, append_matched(1))).expect("step failed");
    let commits: Vec<_> = drain_messages(&mut node)
        .into_iter()
        .map(|message| match message.body {
            MessageBody::Append { commit, .. } => (message.to.get(), commit),
            other => panic!("{other:?}"),
        })
        .collect();
    // Peer 3 has not responded to its probe yet, so the leader does not send it the new commit
    // index.
    assert_eq!(commits, [(2, index(1))]);
    node.step(message(3, 1, 1, append_matched(1))).expect("step failed");
    let sent = drain_messages(&mut node);
    assert!(
        matches!(sent[0].body, MessageBody::Append { commit, .. } if commit == index(1)),
        "{sent:?}"
    );
}

#[test]
fn old_term_entries_commit_with_current_term_entry() {
    for log in [&[][..], &[2], &[1, 2], &[1]] {
        let restored = Restored { hard_state: hard_state(2, 0, 0), ..restored_log(log) };
        let mut node = new_node(1, 3, restored);
        elect_leader(&mut node);
        drain_messages(&mut node);
        node.propose(Bytes::from_static(b"word")).expect("propose failed");
        drain_messages(&mut node);
        let last = node.log().last_index();
        node.step(message(2, 1, 3, append_matched(last.get()))).expect("step failed");
        let (_, applied, _) = drain_outputs(&mut node);
        let terms: Vec<u64> = applied.iter().map(|entry| entry.term.get()).collect();
        assert_eq!(terms, [log, &[3, 3]].concat());
    }
}

#[test]
fn only_current_term_entries_commit_by_replica_count() {
    for (acknowledged, expected) in [(1, 0), (2, 0), (3, 3)] {
        let mut node = new_node(1, 3, restored_log(&[1, 2]));
        elect_leader(&mut node);
        drain_messages(&mut node);
        assert_eq!(node.term(), term(3));
        node.step(message(2, 1, 3, append_matched(acknowledged))).expect("step failed");
        assert_eq!(node.commit(), index(expected), "acknowledged {acknowledged}");
    }
}

#[test]
fn figure_8_old_term_entry_can_be_overwritten() {
    // Figure 8 of the paper. In (c), S1 leads term 4 and replicates an entry from term 2 to a
    // majority. In (d), S5 is still elected and overwrites it with an entry from term 3.
    let mut group = group_with_logs(&[&[1, 2], &[1, 2], &[1], &[1], &[1, 3]]);
    for id in 1..=5 {
        let member = group.member(id);
        let behind = Restored {
            hard_state: hard_state(3, 0, 0),
            entries: member.disk.entries.clone(),
            ..Restored::default()
        };
        member.node = start(member.config.clone(), behind);
    }
    group.member(1).node.campaign();
    group.process_readys(1);
    // The test delivers all vote messages, but lets only the entry from term 2 replicate.
    group.isolate(5);
    while let Some(mut message) = group.in_transit.pop_front() {
        if let MessageBody::Append { entries, .. } = &mut message.body {
            let kept = entries.iter().filter(|entry| entry.term == term(2));
            *entries = kept.cloned().collect();
        }
        group.deliver(message);
    }
    let holders = (1..=5).filter(|&id| group.log_terms(id).starts_with(&[1, 2])).count();
    assert!(holders >= 3, "a majority has the old entry");
    assert_eq!(group.commit_indexes(), [0; 5]);
    group.heal();
    group.remove_peer(1);
    group.campaign(5);
    group.campaign(5);
    assert_eq!(group.node(5).role(), Role::Leader);
    for id in 2..=5 {
        assert_eq!(group.log_terms(id)[..2], [1, 3]);
    }
}

#[test]
fn new_leader_commits_entries_of_partitioned_leader() {
    let mut group = Network::new(5);
    group.campaign(1);
    for id in [3, 4, 5] {
        group.cut_link(1, id);
    }
    group.propose(1, "one");
    group.propose(1, "two");
    assert_eq!(group.node(1).commit(), index(1));
    group.heal();
    group.campaign(2);
    assert_eq!(group.commit_indexes(), [4; 5]);
    assert_eq!(group.applied_commands(5), ["one", "two"]);
}

#[test]
fn minority_cannot_commit() {
    let mut group = Network::new(5);
    group.campaign(1);
    for kept in [1, 2] {
        for id in [3, 4, 5] {
            group.cut_link(kept, id);
        }
    }
    group.propose(1, "lost");
    for _ in 0..5 {
        group.send_heartbeats(1);
    }
    assert_eq!(group.commit_indexes()[..2], [1, 1]);
    group.campaign(3);
    group.propose(3, "kept");
    assert_eq!(group.commit_indexes(), [1, 1, 3, 3, 3]);
    group.heal();
    group.send_heartbeats(3);
    assert_eq!(group.commit_indexes(), [3; 5]);
    for id in 1..=5 {
        assert_eq!(group.applied_commands(id), ["kept"]);
    }
}

#[test]
fn single_voter_commits_alone() {
    let mut group = Network::new(1);
    group.campaign(1);
    group.propose(1, "one");
    group.propose(1, "two");
    assert_eq!(group.commit_indexes(), [3]);
    assert_eq!(group.applied_commands(1), ["one", "two"]);
}

#[test]
fn proposal_commits_only_if_majority_responds() {
    for (peers, silent, commits) in [(3, 0, true), (3, 1, true), (5, 2, true), (4, 2, false)] {
        let mut group = Network::new(peers);
        group.campaign(1);
        for id in 0..silent {
            group.remove_peer(peers - id);
        }
        group.propose(1, "word");
        assert_eq!(group.node(1).commit() == index(2), commits, "{silent} of {peers} silent");
    }
}

#[test]
fn votes_do_not_count_as_append_acks() {
    let mut node = new_node(1, 3, Restored::default());
    elect_leader(&mut node);
    drain_messages(&mut node);
    node.step(message(3, 1, 1, request_vote_response(true))).expect("step failed");
    assert_eq!(node.commit(), index(0));
}
