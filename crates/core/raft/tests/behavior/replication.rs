//! Tests for log replication and conflict resolution (paper, section 5.3).

use bytes::Bytes;
use raft::progress::ProgressState;
use raft::{Bug, CORRECT, ProposeError, Restored, Rules};
use raft::{Limits, RawNode};
use types::raft::{AppendResult, HardState, LogIndex, MessageBody, MessageKind, Role};

use super::group::{elect_leader, group_with_logs, group_with_rules};
use crate::harness::{
    Network, append, append_matched, drain_messages, entries, entry, hard_state, heartbeat, index,
    log_terms, message, new_node, peer, position, restored_log, start, term,
};

/// Returns the idle leader of a three-peer group in term 1, with its no-op entry committed.
fn idle_leader() -> RawNode {
    let mut node = new_node(1, 3, Restored::default());
    elect_leader(&mut node);
    drain_messages(&mut node);
    for from in [2, 3] {
        node.step(message(from, 1, 1, append_matched(1))).expect("step failed");
        drain_messages(&mut node);
    }
    assert_eq!(node.commit(), index(1));
    node
}

fn follower_with_log(log: &[u64], commit: u64) -> RawNode {
    let restored = Restored {
        hard_state: HardState {
            commit: index(commit),
            ..hard_state(log.last().copied().unwrap_or(0), 0, 0)
        },
        ..restored_log(log)
    };
    let mut node = new_node(1, 3, restored);
    drain_messages(&mut node);
    node
}

fn deliver_append(node: &mut RawNode, term_num: u64, body: MessageBody) -> AppendResult {
    node.step(message(2, 1, term_num, body)).expect("step failed");
    match drain_messages(node).pop().map(|message| message.body) {
        Some(MessageBody::AppendResponse { result }) => result,
        other => panic!("expected an append response: {other:?}"),
    }
}

#[test]
fn non_leader_rejects_proposal_with_leader_hint() {
    let mut node = new_node(1, 3, Restored::default());
    let no_leader = Err(ProposeError::NotLeader { leader: None });
    assert_eq!(node.propose(Bytes::new()), no_leader);
    node.campaign();
    assert_eq!(node.propose(Bytes::new()), no_leader);
    node.step(message(2, 1, 1, heartbeat(0))).expect("step failed");
    let other = Err(ProposeError::NotLeader { leader: Some(peer(2)) });
    assert_eq!(node.propose(Bytes::new()), other);
    assert_eq!(node.log().last_index(), index(0));
}

#[test]
fn proposal_is_sent_to_every_follower() {
    let mut node = idle_leader();
    let at = node.propose(Bytes::from_static(b"word")).expect("propose failed");
    assert_eq!((at, node.commit()), (position(2, 1), index(1)));
    let new = node.log().entry(index(2)).expect("no entry").clone();
    let body = || append(position(1, 1), vec![new.clone()], 1);
    let ready = node.ready().expect("no Ready");
    assert_eq!(ready.entries, std::slice::from_ref(&new));
    assert_eq!(ready.messages, [message(1, 2, 1, body()), message(1, 3, 1, body())]);
}

#[test]
fn proposals_in_one_ready_share_one_append() {
    let mut node = idle_leader();
    for _ in 0..3 {
        node.propose(Bytes::new()).expect("propose failed");
    }
    let sent = drain_messages(&mut node);
    assert_eq!(sent.len(), 2);
    for message in sent {
        assert!(matches!(message.body, MessageBody::Append { entries, .. } if entries.len() == 3));
    }
}

#[test]
fn payloads_are_not_copied() {
    let mut node = idle_leader();
    let data = Bytes::from(vec![7; 1_000]);
    node.propose(data.clone()).expect("propose failed");
    let ready = node.ready().expect("no Ready");
    assert_eq!(ready.entries[0].data.as_ptr(), data.as_ptr());
    for message in ready.messages {
        let MessageBody::Append { entries, .. } = message.body else {
            panic!("expected an append")
        };
        assert_eq!(entries[0].data.as_ptr(), data.as_ptr());
    }
}

#[test]
fn appends_are_pipelined() {
    let mut node = idle_leader();
    for at in 2..=4 {
        node.propose(Bytes::new()).expect("propose failed");
        let sent = drain_messages(&mut node);
        assert!(sent.iter().all(|message| matches!(
            &message.body,
            MessageBody::Append { prev, entries, .. }
                if prev.index == index(at - 1) && entries.len() == 1
        )));
    }
    assert_eq!(node.progress().next().map(raft::progress::Progress::next), Some(index(5)));
}

#[test]
fn in_flight_appends_are_limited_by_window() {
    let mut node = idle_leader();
    let mut sent = 0;
    let window = Limits::default().in_flight_appends;
    for _ in 0..window + 10 {
        node.propose(Bytes::new()).expect("propose failed");
        sent += drain_messages(&mut node).len();
    }
    assert_eq!(sent, 2 * window);
    node.step(message(2, 1, 1, append_matched(5))).expect("step failed");
    let rest = drain_messages(&mut node);
    let to_two = rest.iter().filter(|message| message.to == peer(2));
    let carried: usize = to_two
        .map(|message| match &message.body {
            MessageBody::Append { entries, .. } => entries.len(),
            _ => 0,
        })
        .sum();
    assert_eq!(carried, 10, "queued entries should be batched");
}

#[test]
fn long_log_is_split_into_bounded_appends() {
    let mut node = new_node(1, 3, restored_log(&[1; 1_000]));
    elect_leader(&mut node);
    drain_messages(&mut node);
    let rejection = MessageBody::AppendResponse {
        result: AppendResult::Rejected { refused: index(1_000), hint: position(0, 0) },
    };
    node.step(message(2, 1, 2, rejection)).expect("step failed");
    let sizes = |messages: Vec<types::raft::Message>| -> Vec<usize> {
        let sizes = messages.into_iter().map(|message| match message.body {
            MessageBody::Append { entries, .. } => entries.len(),
            other => panic!("{other:?}"),
        });
        sizes.collect()
    };
    assert_eq!(sizes(drain_messages(&mut node)), [256], "a probe is a single append");
    node.step(message(2, 1, 2, append_matched(256))).expect("step failed");
    assert_eq!(sizes(drain_messages(&mut node)), [256, 256, 233]);
}

#[test]
fn large_entries_are_sent_in_separate_appends() {
    let mut node = idle_leader();
    for size in [600_000, 600_000, 3_000_000, 10] {
        node.propose(Bytes::from(vec![0; size])).expect("propose failed");
    }
    let counts: Vec<usize> = drain_messages(&mut node)
        .into_iter()
        .filter(|message| message.to == peer(2))
        .map(|message| match message.body {
            MessageBody::Append { entries, .. } => entries.len(),
            other => panic!("{other:?}"),
        })
        .collect();
    assert_eq!(counts, [1, 1, 1, 1]);
}

#[test]
fn leader_tracks_match_index_per_follower() {
    let mut node = idle_leader();
    for at in 2..=6 {
        node.propose(Bytes::new()).expect("propose failed");
        drain_messages(&mut node);
        node.step(message(2, 1, 1, append_matched(at))).expect("step failed");
        let progress = node.progress().next().expect("no progress");
        assert_eq!((progress.matched(), progress.next()), (index(at), index(at + 1)));
        assert_eq!(node.log().persisted(), index(at), "leader's match index");
    }
}

#[test]
fn follower_accepts_append_only_if_prev_matches() {
    for (prev, fits) in [
        (position(0, 0), true),
        (position(1, 1), true),
        (position(2, 2), true),
        (position(2, 1), false),
        (position(3, 3), false),
    ] {
        let mut node = follower_with_log(&[1, 2], 1);
        let result = deliver_append(&mut node, 3, append(prev, vec![], 0));
        let expected = AppendResult::Matched { index: prev.index };
        assert_eq!(result == expected, fits, "{prev}");
        assert_eq!(matches!(result, AppendResult::Rejected { .. }), !fits, "{prev}");
    }
}

#[test]
fn follower_persists_only_new_entries() {
    // Columns: index and term of `prev`, terms of the sent entries, terms of the resulting log,
    // number of entries written.
    type Row<'a> = (u64, u64, &'a [u64], &'a [u64], usize);
    let rows: [Row<'_>; 4] = [
        (2, 2, &[3], &[1, 2, 3], 1),
        (1, 1, &[3, 4], &[1, 3, 4], 2),
        (0, 0, &[1], &[1, 2], 0),
        (0, 0, &[3], &[3], 1),
    ];
    for (prev, term_num, terms, expected, written) in rows {
        let mut node = follower_with_log(&[1, 2], 0);
        let new: Vec<_> =
            (prev + 1..).zip(terms).map(|(at, &term_num)| entry(at, term_num)).collect();
        let body = append(position(prev, term_num), new, 0);
        node.step(message(2, 1, 4, body)).expect("step failed");
        assert_eq!(log_terms(&node), expected);
        assert_eq!(node.ready().expect("no Ready").entries.len(), written);
    }
}

#[test]
fn delayed_short_append_does_not_truncate_log() {
    let mut node = follower_with_log(&[1, 1, 1], 0);
    let result = deliver_append(&mut node, 1, append(position(0, 0), entries(&[1]), 0));
    assert_eq!(result, AppendResult::Matched { index: index(1) });
    assert_eq!(log_terms(&node), [1, 1, 1]);
}

#[test]
fn append_ack_reports_last_index_of_message() {
    let mut node = follower_with_log(&[1, 1, 1, 1], 0);
    let result = deliver_append(&mut node, 2, append(position(1, 1), vec![entry(2, 1)], 0));
    assert_eq!(result, AppendResult::Matched { index: index(2) });
}

#[test]
fn follower_commit_is_capped_at_end_of_append() {
    // Columns: index and term of `prev`, terms of the sent entries, leader's commit index,
    // follower's resulting commit index.
    let rows: [(u64, u64, Vec<u64>, u64, u64); 7] = [
        (1, 1, vec![], 3, 1),
        (1, 1, vec![2], 3, 2),
        (2, 2, vec![], 3, 2),
        (2, 2, vec![], 1, 1),
        (2, 2, vec![2, 2], 3, 3),
        (2, 2, vec![2, 2], 9, 4),
        (0, 0, vec![], 2, 0),
    ];
    for (prev, term_num, terms, leader_commit, expected) in rows {
        let mut node = follower_with_log(&[1, 2, 2], 0);
        let new: Vec<_> =
            (prev + 1..).zip(&terms).map(|(at, &term_num)| entry(at, term_num)).collect();
        deliver_append(&mut node, 3, append(position(prev, term_num), new, leader_commit));
        assert_eq!(node.commit(), index(expected), "prev {prev}, {terms:?}, {leader_commit}");
    }
}

#[test]
fn commit_index_never_decreases() {
    let mut node = follower_with_log(&[1, 1], 2);
    deliver_append(&mut node, 1, append(position(0, 0), vec![], 0));
    assert_eq!(node.commit(), index(2));
}

#[test]
fn rejection_hint_is_last_possible_match() {
    for (prev, hint) in [
        (position(9, 7), position(6, 3)),
        (position(9, 3), position(6, 3)),
        (position(9, 2), position(3, 1)),
        (position(5, 2), position(3, 1)),
        (position(4, 5), position(4, 3)),
        (position(9, 0), position(0, 0)),
    ] {
        let mut node = follower_with_log(&[1, 1, 1, 3, 3, 3], 0);
        let result = deliver_append(&mut node, 8, append(prev, vec![], 0));
        let refused = prev.index;
        assert_eq!(result, AppendResult::Rejected { refused, hint }, "{prev}");
    }
}

/// Replicates the log `ours` to a follower whose log is `theirs`. Returns the number of rejected
/// appends.
fn count_rejections_until_synced(ours: &[u64], theirs: &[u64]) -> usize {
    let mut group = group_with_logs(&[ours, theirs, ours]);
    group.member(1).node.campaign();
    let mut rejections = 0;
    group.process_all_readys();
    while let Some(message) = group.in_transit.pop_front() {
        rejections += usize::from(matches!(
            message.body,
            MessageBody::AppendResponse { result: AppendResult::Rejected { .. } }
        ));
        group.deliver(message);
    }
    assert_eq!(group.log_terms(2), group.log_terms(1));
    rejections
}

#[test]
fn conflict_resolution_skips_whole_terms() {
    let long_tail = [vec![1; 5], vec![2; 100]].concat();
    let other_tail = [vec![1; 5], vec![3; 100]].concat();
    assert_eq!(count_rejections_until_synced(&other_tail, &long_tail), 1, "the follower's hint");
    assert_eq!(count_rejections_until_synced(&[1; 100], &[1; 5]), 1, "one term, short log");
    let short = vec![1; 5];
    assert_eq!(count_rejections_until_synced(&other_tail, &short), 1, "a short log");
    let ours = [vec![1; 5], vec![4; 100]].concat();
    let theirs = [vec![1; 5], vec![2; 30], vec![3; 30]].concat();
    assert!(count_rejections_until_synced(&ours, &theirs) <= 2, "two terms");
}

#[test]
fn figure_7_followers_converge_to_leader_log() {
    let ours: &[u64] = &[1, 1, 1, 4, 4, 5, 5, 6, 6, 6];
    let followers: [&[u64]; 6] = [
        &[1, 1, 1, 4, 4, 5, 5, 6, 6],
        &[1, 1, 1, 4],
        &[1, 1, 1, 4, 4, 5, 5, 6, 6, 6, 6],
        &[1, 1, 1, 4, 4, 5, 5, 6, 6, 6, 7, 7],
        &[1, 1, 1, 4, 4, 4, 4],
        &[1, 1, 1, 2, 2, 2, 3, 3, 3, 3, 3],
    ];
    for theirs in followers {
        let mut group = group_with_logs(&[ours, theirs, ours]);
        for id in [1, 2, 3] {
            let member = group.member(id);
            let at_term_seven = Restored {
                hard_state: hard_state(7, 0, 0),
                ..restored_log(if id == 2 { theirs } else { ours })
            };
            member.node = start(member.config.clone(), at_term_seven);
            member.disk.entries = entries(if id == 2 { theirs } else { ours });
        }
        group.campaign(1);
        assert_eq!(group.node(1).term(), term(8));
        group.propose(1, "word");
        let expected = [ours, &[8, 8]].concat();
        for id in 1..=3 {
            assert_eq!(group.log_terms(id), expected, "against {theirs:?}");
            assert_eq!(group.member(id).disk.entries.len(), expected.len());
        }
        assert_eq!(group.commit_indexes(), [12, 12, 12]);
    }
}

#[test]
fn stale_rejection_is_ignored() {
    let mut node = idle_leader();
    node.propose(Bytes::new()).expect("propose failed");
    drain_messages(&mut node);
    node.step(message(2, 1, 1, append_matched(2))).expect("step failed");
    drain_messages(&mut node);
    let before = node.progress().next().cloned();
    let late = MessageBody::AppendResponse {
        result: AppendResult::Rejected { refused: index(1), hint: position(0, 0) },
    };
    node.step(message(2, 1, 1, late)).expect("step failed");
    assert_eq!(node.progress().next().cloned(), before);
    assert!(!node.has_ready());
}

#[test]
fn rejection_switches_follower_to_probe() {
    let mut node = idle_leader();
    for _ in 0..3 {
        node.propose(Bytes::new()).expect("propose failed");
    }
    drain_messages(&mut node);
    let rejection = MessageBody::AppendResponse {
        result: AppendResult::Rejected { refused: index(4), hint: position(1, 1) },
    };
    node.step(message(2, 1, 1, rejection)).expect("step failed");
    assert_eq!(drain_messages(&mut node).len(), 1);
    node.propose(Bytes::new()).expect("propose failed");
    let to_two = |messages: &[types::raft::Message]| {
        messages.iter().filter(|message| message.to == peer(2)).count()
    };
    assert_eq!(to_two(&drain_messages(&mut node)), 0);
    let progress = node.progress().next().expect("no progress");
    assert_eq!(progress.state(), ProgressState::Probe { waiting: true });
    let response = MessageBody::HeartbeatResponse { commit: index(1), last: index(1), round: 0 };
    node.step(message(2, 1, 1, response)).expect("step failed");
    assert_eq!(to_two(&drain_messages(&mut node)), 1, "a heartbeat response repeats the probe");
}

#[test]
fn duplicate_ack_is_ignored() {
    let mut node = idle_leader();
    node.step(message(2, 1, 1, append_matched(1))).expect("step failed");
    assert!(!node.has_ready());
}

#[test]
fn append_from_earlier_term_is_ignored() {
    let mut group = Network::new(3);
    group.campaign(1);
    group.campaign(2);
    group.campaign(1);
    let old = message(2, 1, 2, append(position(2, 2), vec![entry(3, 2)], 3));
    group.member(1).node.step(old).expect("step failed");
    group.settle();
    group.propose(1, "word");
    for id in 1..=3 {
        assert_eq!(group.log_terms(id), [1, 2, 3, 3]);
    }
    assert_eq!(group.commit_indexes(), [4, 4, 4]);
}

#[test]
fn all_peers_apply_commands_in_log_order() {
    let mut group = Network::new(3);
    group.campaign(1);
    group.propose(1, "one");
    group.campaign(2);
    group.propose(2, "two");
    assert_eq!(group.commit_indexes(), [4, 4, 4]);
    for id in 1..=3 {
        assert_eq!(group.applied_commands(id), ["one", "two"]);
    }
}

/// Returns a group in which the leader has committed a fully replicated entry, but the messages
/// carrying the new commit index were lost.
fn group_with_lost_commit(rules: &'static Rules) -> Network {
    let mut group = group_with_rules(3, rules);
    group.campaign(1);
    group.member(1).node.propose(Bytes::from_static(b"word")).expect("propose failed");
    group.process_readys(1);
    while let Some(message) = group.in_transit.pop_front() {
        let is_commit_update =
            matches!(&message.body, MessageBody::Append { entries, .. } if entries.is_empty());
        if !is_commit_update {
            group.deliver(message);
        }
    }
    assert_eq!(group.commit_indexes(), [2, 1, 1]);
    group
}

#[test]
fn heartbeat_delivers_missed_commit_index() {
    let mut group = group_with_lost_commit(&CORRECT);
    group.send_heartbeats(1);
    assert_eq!(group.commit_indexes(), [2, 2, 2]);
}

#[test]
fn heartbeat_response_triggers_commit_index_resend() {
    // In TinyKV, a heartbeat is allowed to omit the commit index.
    static HEARTBEATS_WITHOUT_COMMIT: Rules =
        Rules { heartbeat_commit_index: |_, _| LogIndex::ZERO, ..CORRECT };
    let mut group = group_with_lost_commit(&HEARTBEATS_WITHOUT_COMMIT);
    group.send_heartbeats(1);
    assert_eq!(group.commit_indexes(), [2, 2, 2]);
}

#[test]
fn lost_ack_is_recovered_by_next_heartbeat() {
    let mut group = Network::new(3);
    group.campaign(1);
    group.drop_messages_of_kind(MessageKind::AppendResponse);
    group.propose(1, "word");
    assert_eq!(group.commit_indexes(), [1, 1, 1]);
    group.heal();
    group.send_heartbeats(1);
    assert_eq!(group.node(1).commit(), index(2));
}

#[test]
fn heartbeat_does_not_commit_unacked_entries() {
    let mut group = Network::new(3);
    group.campaign(1);
    group.isolate(1);
    for _ in 0..5 {
        group.propose(1, "lost");
    }
    group.campaign(2);
    for _ in 0..10 {
        group.propose(2, "kept");
    }
    group.heal();
    group.drop_messages_of_kind(MessageKind::Append);
    group.send_heartbeats(2);
    assert_eq!(group.node(1).role(), Role::Follower);
    assert_eq!(group.node(1).commit(), index(1));
    assert_eq!(group.node(1).log().last_index(), index(6));
}

#[test]
fn append_below_truncated_index_is_acked_at_commit_index() {
    let region = Restored {
        hard_state: hard_state(5, 0, 7),
        truncated: position(5, 5),
        entries: vec![entry(6, 5), entry(7, 5)],
        applied: index(5),
        ..Restored::default()
    };
    let mut node = new_node(1, 3, region);
    drain_messages(&mut node);
    let result = deliver_append(&mut node, 6, append(position(2, 1), vec![entry(3, 1)], 7));
    assert_eq!(result, AppendResult::Matched { index: index(7) });
    assert_eq!(node.log().last_index(), index(7));
}

#[test]
fn follower_behind_compacted_log_gets_no_appends() {
    let region = Restored {
        hard_state: hard_state(5, 0, 5),
        truncated: position(5, 5),
        applied: LogIndex::new(5),
        ..Restored::default()
    };
    let mut node = new_node(1, 3, region);
    elect_leader(&mut node);
    drain_messages(&mut node);
    let rejection = || MessageBody::AppendResponse {
        result: AppendResult::Rejected { refused: index(5), hint: position(0, 0) },
    };
    for _ in 0..3 {
        node.step(message(2, 1, 6, rejection())).expect("step failed");
        assert!(drain_messages(&mut node).is_empty());
    }
}

#[test]
fn injected_bug_makes_deposed_leader_send_entries() {
    static ANY_TERM: Rules = Rules { bugs: &[Bug::AppendAfterStepDown], ..CORRECT };
    let mut node = idle_leader();
    node.set_rules(&ANY_TERM);
    node.step(message(3, 1, 2, heartbeat(0))).expect("step failed");
    assert_eq!(node.role(), Role::Follower);
    let expected = message(1, 2, 2, append(position(1, 1), vec![], 1));
    assert!(drain_messages(&mut node).contains(&expected));
}

#[test]
fn deposed_leader_sends_appends_only_with_injected_bug() {
    static KEEPS_SENDING: Rules = Rules { bugs: &[Bug::AppendAfterStepDown], ..CORRECT };
    for (rules, appends) in [(&CORRECT, 0), (&KEEPS_SENDING, 2)] {
        let mut group = group_with_rules(3, rules);
        group.campaign(1);
        group.isolate(1);
        group.sent.clear();
        group.node_mut(1).step(message(2, 1, 2, heartbeat(0))).expect("step failed");
        group.settle();
        assert_eq!(group.count_sent_messages(MessageKind::Append), appends);
    }
}
