//! Tests for the content and order of the facts (trace events) that a peer emits.

use bytes::Bytes;
use raft::{Config, RawNode, Restored};
use types::raft::{
    AppendRefusal, CommitEvidence, ConfState, EntryBrief, EntryKind, ProgressKind, RaftFact, Role,
    RoleReason, VoteVerdict,
};

use super::group::{drain_outputs, elect_leader, group_with_logs};
use crate::harness::{
    acknowledge_log, append, append_matched, config, elect, entry, hard_state, heartbeat, index,
    message, new_node, peer, position, request_vote, request_vote_response, restored_log, start,
    term,
};

fn entry_brief(at: u64, term_num: u64, kind: EntryKind) -> EntryBrief {
    EntryBrief { index: index(at), term: term(term_num), kind }
}

fn drain_facts(node: &mut RawNode) -> Vec<RaftFact> {
    drain_outputs(node).2
}

fn prefix_hash_at(node: &RawNode, at: u64) -> u64 {
    node.log().prefix_hash(index(at)).expect("no prefix hash")
}

#[test]
fn startup_reports_persisted_state() {
    let state = Restored { hard_state: hard_state(1, 0, 1), ..restored_log(&[1, 1]) };
    let mut node = new_node(1, 3, state);
    let prefix_hash = prefix_hash_at(&node, 1);
    assert_eq!(
        drain_facts(&mut node),
        [
            RaftFact::RoleChanged {
                role: Role::Follower,
                leader: None,
                term: term(1),
                reason: RoleReason::Started,
            },
            RaftFact::ConfChanged {
                conf_state: ConfState::from_voters([1, 2, 3].map(peer).to_vec()),
            },
            RaftFact::Durable { to: index(2) },
            RaftFact::Committed { to: index(1), prefix_hash, evidence: CommitEvidence::Restart },
        ]
    );
}

#[test]
fn startup_reports_no_commit_if_nothing_is_committed() {
    let facts = drain_facts(&mut new_node(1, 3, restored_log(&[1, 1])));
    assert_eq!(facts.last(), Some(&RaftFact::Durable { to: index(2) }));
}

#[test]
fn candidate_reports_each_received_vote() {
    let mut node = new_node(1, 3, Restored::default());
    drain_facts(&mut node);
    let ticks = node.timer().timeout();
    node.advance_ticks(19);
    let campaign = drain_facts(&mut node);
    assert_eq!(
        campaign,
        [
            RaftFact::TermChanged { from: term(0), to: term(1) },
            RaftFact::RoleChanged {
                role: Role::Candidate,
                leader: None,
                term: term(1),
                reason: RoleReason::ElectionTimeout { ticks },
            },
            RaftFact::VoteCounted {
                voter: peer(1),
                granted: true,
                yes: 1,
                no: 0,
                needed: 2,
                joint: None,
                pre_vote: false,
            },
        ]
    );
    node.step(message(2, 1, 1, request_vote_response(true))).expect("step failed");
    let won = drain_facts(&mut node);
    let prefix_hash = prefix_hash_at(&node, 1);
    assert_eq!(
        won,
        [
            RaftFact::VoteCounted {
                voter: peer(2),
                granted: true,
                yes: 2,
                no: 0,
                needed: 2,
                joint: None,
                pre_vote: false,
            },
            RaftFact::RoleChanged {
                role: Role::Leader,
                leader: Some(peer(1)),
                term: term(1),
                reason: RoleReason::Won,
            },
            RaftFact::Appended {
                entries: [entry_brief(1, 1, EntryKind::NoOp)].into(),
                prefix_hash
            },
            RaftFact::Durable { to: index(1) },
        ]
    );
}

#[test]
fn joint_candidate_reports_granted_votes_per_voter_set() {
    let restored = Restored {
        conf_state: Some(ConfState {
            voters: [1, 4, 5].map(peer).to_vec(),
            outgoing: [1, 2, 3].map(peer).to_vec(),
            ..ConfState::default()
        }),
        ..Restored::default()
    };
    let mut node = new_node(1, 3, restored);
    node.campaign();
    drain_facts(&mut node);
    for (from, granted, expected) in [(2, false, [(1, 3), (1, 3)]), (4, true, [(1, 3), (2, 3)])] {
        node.step(message(from, 1, 1, request_vote_response(granted))).expect("step failed");
        let counts = match drain_facts(&mut node).pop() {
            Some(RaftFact::VoteCounted { joint, .. }) => joint.map(|count| [count.old, count.new]),
            other => panic!("{other:?}"),
        };
        assert_eq!(counts, Some(expected), "response from {from}");
    }
}

#[test]
fn commit_reports_match_index_of_each_voter() {
    let mut node = new_node(1, 3, Restored::default());
    elect_leader(&mut node);
    drain_facts(&mut node);
    let prefix_hash = prefix_hash_at(&node, 1);
    node.step(message(3, 1, 1, append_matched(1))).expect("step failed");
    assert_eq!(
        drain_facts(&mut node),
        [
            RaftFact::Progressed {
                peer: peer(3),
                matched: index(1),
                next: index(2),
                kind: ProgressKind::Replicate,
            },
            RaftFact::Committed {
                to: index(1),
                prefix_hash,
                evidence: CommitEvidence::Quorum {
                    matched: vec![(peer(1), index(1)), (peer(2), index(0)), (peer(3), index(1))],
                    term: term(1),
                    joint: None,
                },
            },
        ]
    );
}

#[test]
fn joint_commit_reports_replica_count_per_voter_set() {
    let restored = Restored {
        conf_state: Some(ConfState {
            voters: [1, 4, 5].map(peer).to_vec(),
            outgoing: [1, 2, 3].map(peer).to_vec(),
            ..ConfState::default()
        }),
        ..Restored::default()
    };
    let mut node = new_node(1, 3, restored);
    elect(&mut node, &[2, 4]);
    drain_facts(&mut node);
    acknowledge_log(&mut node, &[2, 3, 4]);
    let counts = match drain_facts(&mut node).pop() {
        Some(RaftFact::Committed { evidence: CommitEvidence::Quorum { joint, .. }, .. }) => {
            joint.map(|count| [count.old, count.new])
        }
        other => panic!("{other:?}"),
    };
    assert_eq!(counts, Some([(3, 3), (2, 3)]));
}

#[test]
fn refused_append_reports_conflicting_or_last_entry() {
    for (at, own) in [(2, position(2, 1)), (5, position(3, 1))] {
        let mut node = new_node(1, 3, restored_log(&[1, 1, 1]));
        let (leader, prev) = (peer(2), position(at, 2));
        node.step(message(2, 1, 2, append(prev, vec![], 0))).expect("step failed");
        let reason = AppendRefusal::Mismatch { prev, own };
        let expected = RaftFact::AppendRefused { leader, reason };
        assert_eq!(drain_facts(&mut node).pop(), Some(expected));
    }
}

#[test]
fn repeated_commit_and_compaction_report_no_facts() {
    let mut node = new_node(1, 3, restored_log(&[1, 1]));
    for is_repeated in [false, true] {
        node.step(message(2, 1, 1, heartbeat(1))).expect("step failed");
        assert_eq!(drain_facts(&mut node).is_empty(), is_repeated);
        node.compact(index(1)).expect("compact failed");
        assert_eq!(drain_facts(&mut node).is_empty(), is_repeated);
    }
}

#[test]
fn follower_reports_truncation_append_and_commit_facts() {
    let mut node = new_node(1, 3, restored_log(&[1, 2, 2]));
    drain_facts(&mut node);
    let body = append(position(1, 1), vec![entry(2, 3)], 2);
    node.step(message(2, 1, 3, body)).expect("step failed");
    let reported = drain_facts(&mut node);
    let prefix_hash = prefix_hash_at(&node, 2);
    assert_eq!(
        reported,
        [
            RaftFact::TermChanged { from: term(2), to: term(3) },
            RaftFact::RoleChanged {
                role: Role::Follower,
                leader: Some(peer(2)),
                term: term(3),
                reason: RoleReason::HigherTerm,
            },
            RaftFact::ConflictsDeleted { from: index(2) },
            RaftFact::Appended {
                entries: [entry_brief(2, 3, EntryKind::Normal)].into(),
                prefix_hash
            },
            RaftFact::Committed {
                to: index(2),
                prefix_hash,
                evidence: CommitEvidence::Leader { leader_commit: index(2), matched: index(2) },
            },
            RaftFact::Durable { to: index(2) },
        ]
    );
}

#[test]
fn overlapping_append_reports_only_new_entries() {
    let mut node = new_node(1, 3, restored_log(&[1, 2]));
    drain_facts(&mut node);
    let body = append(position(1, 1), vec![entry(2, 2), entry(3, 2), entry(4, 2)], 0);
    node.step(message(2, 1, 2, body)).expect("step failed");
    let appended = RaftFact::Appended {
        entries: [3, 4].map(|at| entry_brief(at, 2, EntryKind::Normal)).into(),
        prefix_hash: prefix_hash_at(&node, 4),
    };
    let reported = drain_facts(&mut node);
    assert!(reported.contains(&appended), "{reported:?}");
}

#[test]
fn vote_decisions_are_reported_with_reason() {
    let mut node = new_node(1, 3, restored_log(&[1, 2]));
    let mut request_verdict = |from, term_num, last| {
        drain_facts(&mut node);
        node.step(message(from, 1, term_num, request_vote(last))).expect("step failed");
        match drain_facts(&mut node).pop() {
            Some(RaftFact::VoteDecided { verdict, .. }) => verdict,
            other => panic!("{other:?}"),
        }
    };
    let (candidate, own) = (position(9, 1), position(2, 2));
    assert_eq!(request_verdict(2, 3, candidate), VoteVerdict::LogBehind);
    assert_eq!(request_verdict(2, 3, own), VoteVerdict::Granted);
    let vote = peer(2);
    assert_eq!(request_verdict(3, 3, own), VoteVerdict::AlreadyVoted { vote });
    assert_eq!(request_verdict(3, 2, own), VoteVerdict::StaleTerm { own: term(3) });
    let mut node = new_node(1, 3, restored_log(&[1]));
    node.step(message(2, 1, 1, heartbeat(0))).expect("step failed");
    node.step(message(3, 1, 1, request_vote(own))).expect("step failed");
    let verdict = VoteVerdict::HasLeader { leader: peer(2) };
    assert_eq!(
        drain_facts(&mut node).pop(),
        Some(RaftFact::VoteDecided {
            candidate: peer(3),
            term: term(1),
            verdict,
            candidate_last: own,
            own_last: position(1, 1),
            pre_vote: false,
        })
    );
}

#[test]
fn role_changes_are_reported_with_reason() {
    let mut node = new_node(1, 3, Restored::default());
    let reasons = |node: &mut RawNode| -> Vec<RoleReason> {
        let reported = drain_facts(node).into_iter();
        reported
            .filter_map(|fact| match fact {
                RaftFact::RoleChanged { reason, .. } => Some(reason),
                _ => None,
            })
            .collect()
    };
    drain_facts(&mut node);
    node.campaign();
    assert_eq!(reasons(&mut node), [RoleReason::Requested]);
    for from in [2, 3] {
        node.step(message(from, 1, 1, request_vote_response(false))).expect("step failed");
    }
    assert_eq!(reasons(&mut node), [RoleReason::Lost]);
    node.step(message(3, 1, 1, heartbeat(0))).expect("step failed");
    assert_eq!(reasons(&mut node), [RoleReason::LeaderContact]);
    node.step(message(3, 1, 1, heartbeat(0))).expect("step failed");
    assert_eq!(reasons(&mut node), [], "nothing changed");
}

#[test]
fn take_facts_removes_facts_from_next_ready() {
    let mut node = new_node(1, 3, Restored::default());
    node.campaign();
    let expected = node.clone().ready().expect("no Ready").facts;
    assert!(!expected.is_empty());
    assert_eq!(node.take_facts(), expected);
    assert_eq!(node.ready().expect("no Ready").facts, []);
}

#[test]
fn equal_logs_have_equal_prefix_hashes() {
    let mut group = group_with_logs(&[&[1, 2], &[1], &[1, 1, 1]]);
    group.campaign(1);
    group.propose(1, "word");
    let hashes: Vec<u64> = (1..=3).map(|id| prefix_hash_at(group.node(id), 4)).collect();
    assert_eq!(hashes, [hashes[0]; 3]);
    assert_ne!(prefix_hash_at(group.node(1), 3), hashes[0]);
}

#[test]
fn prefix_hash_is_unchanged_by_compaction() {
    let whole = new_node(1, 3, restored_log(&[1, 1, 2]));
    let behind = Restored {
        hard_state: hard_state(2, 0, 2),
        truncated: position(2, 1),
        truncated_hash: prefix_hash_at(&whole, 2),
        entries: vec![entry(3, 2)],
        applied: index(2),
        conf_state: None,
    };
    let node = new_node(2, 3, behind);
    assert_eq!(prefix_hash_at(&node, 3), prefix_hash_at(&whole, 3));
}

#[test]
fn untraced_peer_reports_no_facts() {
    let mut node = start(Config { trace: false, ..config(1, 1) }, Restored::default());
    node.campaign();
    node.propose(Bytes::new()).expect_err("a candidate accepted a proposal");
    let (_, applied, facts) = drain_outputs(&mut node);
    assert_eq!((applied.len(), facts.len()), (1, 0));
    assert_eq!(node.log().prefix_hash(index(1)), None);
}
