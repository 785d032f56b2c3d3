//! Snapshots for followers that need compacted entries (paper, section 7).

use raft::progress::{Progress, ProgressState};
use raft::{CompactError, RawNode, Ready, Restored, SnapshotError, StepError};
use types::raft::{ConfState, MessageKind, Role, Snapshot};

use crate::harness::{
    Network, acknowledge_log, append, append_matched, append_rejected, apply_entries, config,
    drain_messages, drain_readys, elect, elect_and_commit, entry, hard_state, heartbeat_response,
    index, log_terms, message, new_node, no_op, peer, peers, position, restored_snapshot,
    restored_with, snapshot, snapshot_body, start, step, term,
};

const VOTERS: &[u64] = &[1, 2, 3];

/// Returns leader 1 of term 2. Its log is compacted up to index 10 and holds only its no-op at 11,
/// which peer 3 also has. Peer 2 has no entries and needs a snapshot.
fn leader_with_compacted_log() -> RawNode {
    let mut node = new_node(1, 3, restored_snapshot(position(10, 1), VOTERS));
    elect_and_commit(&mut node, &[3]);
    step(&mut node, 2, 2, append_rejected(10, position(0, 0)));
    node
}

/// Like [`leader_with_compacted_log`], but the leader has already sent a snapshot to peer 2.
fn leader_with_snapshot_in_flight() -> RawNode {
    let mut node = leader_with_compacted_log();
    drain_messages(&mut node);
    node.send_snapshot(peer(2), snapshot(position(10, 1), VOTERS)).expect("send failed");
    drain_messages(&mut node);
    node
}

/// Returns a three-peer network in which `follower` missed `entries` entries that leader 1 has
/// since compacted.
fn network_with_lagging_follower(follower: u64, entries: usize) -> Network {
    let mut network = Network::new(3);
    network.campaign(1);
    network.isolate(follower);
    for _ in 0..entries {
        network.propose(1, "some data");
    }
    network.compact(1);
    network.heal();
    network
}

/// Returns peer 2 as a follower whose log has one entry for each term in `terms`. The first
/// `commit` entries are committed.
fn follower_with_log(terms: &[u64], commit: u64) -> RawNode {
    let mut node = new_node(2, 3, restored_with(hard_state(2, 0, commit), terms));
    drain_messages(&mut node);
    node
}

fn take_ready(node: &mut RawNode) -> Ready {
    node.ready().expect("no Ready")
}

fn progress_state_of_peer_2(node: &RawNode) -> ProgressState {
    let progress = node.progress().find(|follower| follower.id() == peer(2));
    progress.map(Progress::state).expect("no progress")
}

mod leader_side {
    use super::*;

    #[test]
    fn snapshot_is_requested_from_host_once() {
        let mut node = leader_with_compacted_log();
        assert_eq!(drain_readys(&mut node).snapshots_wanted, peers(&[2]));
        assert_eq!(progress_state_of_peer_2(&node), ProgressState::Snapshot { last: None });
        node.propose("some data".into()).expect("propose failed");
        let taken = drain_readys(&mut node);
        assert_eq!(taken.snapshots_wanted, []);
        assert!(taken.messages.iter().all(|m| m.to != peer(2)));
    }

    #[test]
    fn snapshot_request_repeats_on_heartbeat_response() {
        let mut node = leader_with_compacted_log();
        drain_messages(&mut node);
        node.advance_ticks(1);
        assert_eq!(drain_readys(&mut node).snapshots_wanted, []);
        step(&mut node, 2, 2, heartbeat_response(0, 0, 0));
        assert_eq!(drain_readys(&mut node).snapshots_wanted, peers(&[2]));
    }

    #[test]
    fn sent_or_failed_snapshot_cancels_queued_request() {
        let (mut sent, mut failed) = (leader_with_compacted_log(), leader_with_compacted_log());
        for node in [&mut sent, &mut failed] {
            drain_messages(node);
            step(node, 2, 2, heartbeat_response(0, 0, 0));
        }
        sent.send_snapshot(peer(2), snapshot(position(10, 1), VOTERS)).expect("send failed");
        failed.report_snapshot(peer(2), false);
        assert_eq!(drain_readys(&mut sent).snapshots_wanted, []);
        assert_eq!(drain_readys(&mut failed).snapshots_wanted, []);
    }

    #[test]
    fn only_heartbeats_are_sent_during_snapshot() {
        let mut node = leader_with_snapshot_in_flight();
        node.propose("some data".into()).expect("propose failed");
        step(&mut node, 2, 2, heartbeat_response(0, 0, 0));
        let kinds = |node: &mut RawNode| {
            let sent = drain_messages(node).into_iter().filter(|m| m.to == peer(2));
            sent.map(|m| m.body.kind()).collect::<Vec<_>>()
        };
        assert_eq!(kinds(&mut node), []);
        node.advance_ticks(1);
        assert_eq!(kinds(&mut node), [MessageKind::Heartbeat]);
    }

    #[test]
    fn appends_resume_after_snapshot_ack() {
        let mut node = leader_with_snapshot_in_flight();
        step(&mut node, 2, 2, append_matched(10));
        let body = append(position(10, 1), vec![no_op(11, 2)], 11);
        assert_eq!(drain_messages(&mut node), [message(1, 2, 2, body)]);
        assert_eq!(progress_state_of_peer_2(&node), ProgressState::Replicate);
    }

    #[test]
    fn heartbeat_response_makes_up_for_lost_snapshot_ack() {
        let mut node = leader_with_snapshot_in_flight();
        step(&mut node, 2, 2, heartbeat_response(10, 10, 0));
        let body = append(position(10, 1), vec![no_op(11, 2)], 11);
        assert_eq!(drain_messages(&mut node), [message(1, 2, 2, body)]);
    }

    #[test]
    fn ack_of_older_snapshot_resumes_appends() {
        let mut node = leader_with_snapshot_in_flight();
        node.report_snapshot(peer(2), false);
        step(&mut node, 2, 2, heartbeat_response(0, 0, 0));
        drain_messages(&mut node);
        node.send_snapshot(peer(2), snapshot(position(11, 2), VOTERS)).expect("send failed");
        drain_messages(&mut node);
        step(&mut node, 2, 2, append_matched(10));
        let body = append(position(10, 1), vec![no_op(11, 2)], 11);
        assert_eq!(drain_messages(&mut node), [message(1, 2, 2, body)]);
        assert_eq!(progress_state_of_peer_2(&node), ProgressState::Replicate);
    }

    #[test]
    fn ack_below_snapshot_index_does_not_resume_appends() {
        let mut node = leader_with_snapshot_in_flight();
        step(&mut node, 2, 2, append_matched(4));
        let last = Some(index(10));
        assert_eq!(progress_state_of_peer_2(&node), ProgressState::Snapshot { last });
    }

    #[test]
    fn failed_snapshot_is_retried_after_heartbeat() {
        let mut node = leader_with_snapshot_in_flight();
        node.report_snapshot(peer(2), false);
        let taken = drain_readys(&mut node);
        assert_eq!(taken.messages, []);
        assert_eq!(taken.snapshots_wanted, []);
        step(&mut node, 2, 2, heartbeat_response(0, 0, 0));
        assert_eq!(drain_readys(&mut node).snapshots_wanted, peers(&[2]));
        node.send_snapshot(peer(2), snapshot(position(10, 1), VOTERS)).expect("send failed");
    }

    #[test]
    fn delivered_snapshot_is_followed_by_probe() {
        let mut node = leader_with_snapshot_in_flight();
        node.report_snapshot(peer(2), true);
        assert_eq!(drain_messages(&mut node), []);
        step(&mut node, 2, 2, heartbeat_response(10, 10, 0));
        let body = append(position(10, 1), vec![no_op(11, 2)], 11);
        assert_eq!(drain_messages(&mut node), [message(1, 2, 2, body)]);
        assert_eq!(progress_state_of_peer_2(&node), ProgressState::Probe { waiting: true });
    }

    #[test]
    fn snapshot_is_requested_again_after_host_failure() {
        let mut node = leader_with_compacted_log();
        drain_messages(&mut node);
        node.report_snapshot(peer(2), false);
        step(&mut node, 2, 2, heartbeat_response(0, 0, 0));
        assert_eq!(drain_readys(&mut node).snapshots_wanted, peers(&[2]));
    }

    #[test]
    fn snapshot_report_is_ignored_if_none_is_pending() {
        let mut node = leader_with_compacted_log();
        drain_messages(&mut node);
        let before: Vec<_> = node.progress().cloned().collect();
        node.report_snapshot(peer(3), false);
        node.report_snapshot(peer(9), true);
        let after: Vec<_> = node.progress().cloned().collect();
        assert_eq!(before, after);
        node.take_facts();
        assert!(!node.has_ready());
    }

    #[test]
    fn unrequested_snapshot_is_rejected() {
        let mut node = leader_with_compacted_log();
        drain_messages(&mut node);
        let at_10 = || snapshot(position(10, 1), VOTERS);
        for other in [1, 3, 9] {
            let to = peer(other);
            let result = node.send_snapshot(to, at_10());
            assert_eq!(result, Err(SnapshotError::NotWanted { to }));
        }
        node.send_snapshot(peer(2), at_10()).expect("send failed");
        let again = node.send_snapshot(peer(2), at_10());
        assert_eq!(again, Err(SnapshotError::NotWanted { to: peer(2) }));
    }

    #[test]
    fn snapshot_below_truncated_index_is_rejected() {
        let mut node = leader_with_compacted_log();
        drain_messages(&mut node);
        let last = position(9, 1);
        let truncated = position(10, 1);
        let result = node.send_snapshot(peer(2), snapshot(last, VOTERS));
        assert_eq!(result, Err(SnapshotError::TooOld { last, truncated }));
    }

    #[test]
    fn mismatched_or_unapplied_snapshot_is_rejected() {
        let mut node = leader_with_compacted_log();
        drain_messages(&mut node);
        node.propose("not committed".into()).expect("propose failed");
        for last in [position(10, 2), position(12, 2), position(13, 2)] {
            let result = node.send_snapshot(peer(2), snapshot(last, VOTERS));
            assert_eq!(result, Err(SnapshotError::NotInLog { last }));
        }
        // The leader accepts a snapshot at index 11, although one at the truncated index 10 would
        // be enough for the follower.
        node.send_snapshot(peer(2), snapshot(position(11, 2), VOTERS)).expect("send failed");
    }

    #[test]
    fn deposed_leader_sends_no_snapshot() {
        let mut node = leader_with_compacted_log();
        drain_messages(&mut node);
        step(&mut node, 3, 3, crate::harness::heartbeat(0));
        let result = node.send_snapshot(peer(2), snapshot(position(10, 1), VOTERS));
        assert_eq!(result, Err(SnapshotError::NotWanted { to: peer(2) }));
    }

    #[test]
    fn compaction_is_limited_to_applied_index() {
        let mut node = new_node(1, 3, Restored::default());
        elect(&mut node, &[2]);
        for _ in 0..3 {
            node.propose("some data".into()).expect("propose failed");
        }
        drain_messages(&mut node);
        let to = index(1);
        let result = node.compact(to);
        let applied = index(0);
        assert_eq!(result, Err(CompactError::NotApplied { to, applied }));
        step(&mut node, 2, 1, append_matched(3));
        drain_messages(&mut node);
        assert!(node.compact(index(4)).is_err());
        node.compact(index(3)).expect("compact failed");
        assert_eq!(node.log().truncated(), position(3, 1));
        assert_eq!(log_terms(&node), [1]);
        assert_eq!(node.log().term(index(3)), Some(term(1)));
        assert_eq!(node.log().term(index(2)), None);
    }

    #[test]
    fn compacting_to_earlier_index_is_a_no_op() {
        let mut node = leader_with_compacted_log();
        drain_messages(&mut node);
        node.compact(index(11)).expect("compact failed");
        node.compact(index(4)).expect("compact failed");
        assert_eq!(node.log().truncated(), position(11, 2));
    }

    #[test]
    fn compacting_past_sent_snapshot_triggers_new_snapshot() {
        let mut node = leader_with_snapshot_in_flight();
        node.compact(index(11)).expect("compact failed");
        step(&mut node, 2, 2, append_matched(10));
        assert_eq!(drain_readys(&mut node).snapshots_wanted, peers(&[2]));
        let conf_state = node.conf_state().clone();
        let newer = Snapshot { conf_state, ..snapshot(position(11, 2), VOTERS) };
        node.send_snapshot(peer(2), newer).expect("send failed");
        step(&mut node, 2, 2, append_matched(11));
        assert_eq!(progress_state_of_peer_2(&node), ProgressState::Replicate);
    }
}

/// Tests for `RawNode::force_snapshot`, which sends a snapshot to a follower that does not need
/// one.
mod forced {
    use super::*;

    /// Returns a network in which every follower has caught up with the leader.
    fn synced_network(count: u64) -> Network {
        let mut network = Network::new(count);
        network.campaign(1);
        network.propose(1, "some data");
        network.send_heartbeats(1);
        network
    }

    #[test]
    fn forced_snapshot_replaces_up_to_date_log() {
        let mut network = synced_network(3);
        network.node_mut(1).force_snapshot(peer(2));
        network.send_heartbeats(1);
        network.send_heartbeats(1);
        assert_eq!(network.count_sent_messages(MessageKind::Snapshot), 1);
        assert_eq!(network.node(2).log().truncated(), position(3, 1));
        assert_eq!(network.node(3).log().truncated(), position(0, 0));
        network.propose(1, "behind it");
        assert_eq!(network.commit_indexes(), [4; 3]);
    }

    #[test]
    fn in_flight_append_does_not_cancel_forced_snapshot() {
        let mut node = new_node(1, 3, Restored::default());
        elect_and_commit(&mut node, &[2, 3]);
        node.propose("on its way".into()).expect("propose failed");
        drain_messages(&mut node);
        node.force_snapshot(peer(2));
        step(&mut node, 2, 1, append_matched(2));
        assert_eq!(progress_state_of_peer_2(&node), ProgressState::Snapshot { last: None });
        step(&mut node, 3, 1, append_matched(3));
        drain_messages(&mut node);
        // The no-op entry is applied, so the forced snapshot can no longer time out.
        for _ in 0..40 {
            node.advance_ticks(1);
        }
        step(&mut node, 2, 1, heartbeat_response(2, 2, 0));
        assert_eq!(drain_readys(&mut node).snapshots_wanted, peers(&[2]));
    }

    #[test]
    fn forced_snapshot_reaches_follower_that_quorum_needs() {
        let mut network = synced_network(2);
        network.node_mut(1).force_snapshot(peer(2));
        network.propose(1, "more data");
        assert_eq!(network.commit_indexes(), [2; 2]);
        for _ in 0..6 {
            network.send_heartbeats(1);
        }
        assert_eq!(network.count_sent_messages(MessageKind::Snapshot), 1);
        assert_eq!(network.node(2).log().truncated(), position(3, 1));
        assert_eq!(network.commit_indexes(), [4; 2]);
    }

    #[test]
    fn forced_snapshot_times_out_without_quorum() {
        let mut node = new_node(1, 5, Restored::default());
        elect_and_commit(&mut node, &[2, 3, 4, 5]);
        node.force_snapshot(peer(2));
        for _ in 0..3 {
            node.advance_ticks(1);
        }
        drain_messages(&mut node);
        step(&mut node, 2, 1, append_matched(2));
        assert_eq!(progress_state_of_peer_2(&node), ProgressState::Snapshot { last: None });
        for _ in 0..27 {
            node.advance_ticks(1);
        }
        assert_eq!(progress_state_of_peer_2(&node), ProgressState::Probe { waiting: true });
    }

    #[test]
    fn heartbeat_responses_do_not_expire_forced_snapshot() {
        let mut node = new_node(1, 3, Restored::default());
        elect_and_commit(&mut node, &[2, 3]);
        node.force_snapshot(peer(2));
        for _ in 0..100 {
            step(&mut node, 2, 1, heartbeat_response(1, 1, 0));
        }
        assert_eq!(progress_state_of_peer_2(&node), ProgressState::Snapshot { last: None });
    }
}

mod follower_side {
    use super::*;

    #[test]
    fn snapshot_replaces_log_and_membership() {
        let mut node = follower_with_log(&[1, 1, 1], 1);
        step(&mut node, 1, 2, snapshot_body(position(10, 1), &[1, 2, 4]));
        assert_eq!(node.log().truncated(), position(10, 1));
        assert_eq!(node.log().last_index(), index(10));
        assert_eq!((node.commit(), node.leader()), (index(10), Some(peer(1))));
        assert_eq!(node.voters(), peers(&[1, 2, 4]));
    }

    #[test]
    fn would_restore_snapshot_agrees_with_step() {
        for (term_num, last, restores) in [
            (2, position(10, 1), true),
            (2, position(3, 1), true),
            (2, position(2, 1), false),
            (1, position(10, 1), false),
        ] {
            let mut node = follower_with_log(&[1, 1, 1], 1);
            let sent = message(1, 2, term_num, snapshot_body(last, VOTERS));
            assert_eq!(node.would_restore_snapshot(&sent), Ok(restores), "{sent:?}");
            node.step(sent).expect("step failed");
            assert_eq!(node.log().truncated() == last, restores);
        }
    }

    #[test]
    fn snapshot_ack_waits_for_persistence() {
        let mut node = follower_with_log(&[1], 1);
        step(&mut node, 1, 2, snapshot_body(position(10, 1), VOTERS));
        let ready = take_ready(&mut node);
        assert_eq!(ready.snapshot, Some(Box::new(snapshot(position(10, 1), VOTERS))));
        assert!(ready.must_persist());
        assert_eq!((ready.messages, ready.committed.to_vec()), (vec![], vec![]));
        let response = message(2, 1, 2, append_matched(10));
        assert_eq!(ready.messages_after_persist, [response]);
        assert_eq!(ready.hard_state, Some(hard_state(2, 0, 10)));
    }

    #[test]
    fn entries_after_snapshot_wait_until_it_is_persisted() {
        let mut node = follower_with_log(&[1], 1);
        step(&mut node, 1, 2, snapshot_body(position(10, 1), VOTERS));
        let first = take_ready(&mut node);
        let body = append(position(10, 1), vec![entry(11, 2)], 11);
        step(&mut node, 1, 2, body);
        let second = take_ready(&mut node);
        assert_eq!(second.entries, [entry(11, 2)]);
        assert_eq!((second.messages, second.committed.to_vec()), (vec![], vec![]));
        let response = message(2, 1, 2, append_matched(11));
        assert_eq!(second.messages_after_persist, [response]);
        node.persisted(first.number);
        node.take_facts();
        assert!(!node.has_ready(), "entry 11 is not persisted yet");
        node.persisted(second.number);
        node.applied(index(10));
        assert_eq!(take_ready(&mut node).committed, [entry(11, 2)]);
    }

    #[test]
    fn one_ready_can_hold_snapshot_and_entries() {
        let mut node = follower_with_log(&[1], 1);
        step(&mut node, 1, 2, snapshot_body(position(10, 1), VOTERS));
        let body = append(position(10, 1), vec![entry(11, 2)], 11);
        step(&mut node, 1, 2, body);
        let ready = take_ready(&mut node);
        assert_eq!(ready.snapshot, Some(Box::new(snapshot(position(10, 1), VOTERS))));
        assert_eq!(ready.entries, [entry(11, 2)]);
        let responses =
            [message(2, 1, 2, append_matched(10)), message(2, 1, 2, append_matched(11))];
        assert_eq!(ready.messages_after_persist, responses);
    }

    #[test]
    fn snapshot_at_or_below_commit_is_ignored() {
        for last in [position(1, 1), position(3, 1)] {
            let mut node = follower_with_log(&[1, 1, 1], 3);
            step(&mut node, 1, 2, snapshot_body(last, &[1, 2]));
            let ready = take_ready(&mut node);
            assert_eq!((ready.must_persist(), ready.snapshot), (false, None));
            assert_eq!(ready.messages, [message(2, 1, 2, append_matched(3))]);
            assert_eq!(node.voters(), peers(VOTERS));
            assert_eq!(log_terms(&node), [1, 1, 1]);
        }
    }

    #[test]
    fn snapshot_that_matches_log_only_advances_commit_index() {
        let mut node = follower_with_log(&[1, 1, 1, 1], 1);
        step(&mut node, 1, 2, snapshot_body(position(3, 1), VOTERS));
        let ready = take_ready(&mut node);
        assert_eq!(ready.snapshot, None);
        assert_eq!(ready.messages, [message(2, 1, 2, append_matched(3))]);
        assert_eq!(ready.committed.len(), 2);
        assert_eq!(log_terms(&node), [1, 1, 1, 1], "later entries are kept");
    }

    #[test]
    fn ack_of_snapshot_that_matches_log_waits_for_persistence() {
        let mut node = follower_with_log(&[], 0);
        let entries = crate::harness::entries(&[1, 1, 1]);
        step(&mut node, 1, 2, append(position(0, 0), entries, 0));
        let first = take_ready(&mut node);
        step(&mut node, 1, 2, snapshot_body(position(2, 1), VOTERS));
        let second = take_ready(&mut node);
        assert_eq!((second.messages, second.committed.to_vec()), (vec![], vec![]));
        let response = message(2, 1, 2, append_matched(2));
        assert_eq!(second.messages_after_persist, [response]);
        node.persisted(first.number);
        assert_eq!(drain_readys(&mut node).committed.len(), 2);
    }

    #[test]
    fn snapshot_discards_conflicting_entries() {
        let mut node = follower_with_log(&[1, 1, 1, 2, 2], 2);
        step(&mut node, 1, 3, snapshot_body(position(4, 3), VOTERS));
        assert!(log_terms(&node).is_empty());
        assert_eq!(node.log().last(), position(4, 3));
    }

    #[test]
    fn stale_snapshot_is_rejected_with_current_term() {
        let mut node = new_node(2, 3, restored_with(hard_state(5, 0, 0), &[]));
        step(&mut node, 1, 4, snapshot_body(position(10, 4), VOTERS));
        assert_eq!(node.log().last_index(), index(0));
        let taken = drain_readys(&mut node);
        assert_eq!(taken.messages[0].term, term(5));
    }

    #[test]
    fn snapshot_whose_membership_excludes_receiver_is_rejected() {
        let mut node = follower_with_log(&[1], 1);
        let before = node.hard_state();
        let last = position(10, 7);
        let result = node.step(message(1, 2, 7, snapshot_body(last, &[1, 3])));
        let from = peer(1);
        assert_eq!(result, Err(StepError::NotInSnapshot { from, last }));
        assert_eq!(node.hard_state(), before);
        assert!(!node.has_ready());
    }

    #[test]
    fn snapshot_with_invalid_membership_is_rejected() {
        let mut node = follower_with_log(&[1], 1);
        let mut body = snapshot(position(10, 1), &[1, 2, 3]);
        body.conf_state.learners = peers(&[2]);
        let body = types::raft::MessageBody::Snapshot { snapshot: Box::new(body) };
        let result = node.step(message(1, 2, 2, body));
        assert!(matches!(result, Err(StepError::BadSnapshot { .. })));
        assert_eq!(node.log().last_index(), index(1));
    }

    #[test]
    fn snapshot_restores_joint_config() {
        let joint = ConfState {
            voters: peers(&[1, 2]),
            outgoing: peers(&[1, 3]),
            learners: peers(&[4]),
            learners_next: peers(&[3]),
            auto_leave: true,
        };
        let mut node = follower_with_log(&[1], 1);
        let body = types::raft::MessageBody::Snapshot {
            snapshot: Box::new(Snapshot {
                conf_state: joint.clone(),
                ..snapshot(position(10, 1), &[])
            }),
        };
        step(&mut node, 1, 2, body);
        assert_eq!(*node.conf_state(), joint);
    }

    #[test]
    fn conf_change_older_than_snapshot_is_ignored() {
        let mut node = follower_with_log(&[1], 1);
        let change = crate::harness::remove_member(3);
        let entry = types::raft::Entry {
            kind: types::raft::EntryKind::ConfChange,
            data: types::codec::encode(&change).into(),
            ..entry(2, 1)
        };
        step(&mut node, 1, 2, append(position(1, 1), vec![entry], 2));
        let written = take_ready(&mut node);
        node.persisted(written.number);
        assert_eq!(take_ready(&mut node).committed.len(), 1);
        // Before the host has applied this removal of peer 3, a snapshot arrives. Its membership
        // includes peer 3 again.
        step(&mut node, 1, 2, snapshot_body(position(10, 1), VOTERS));
        let _ = node.apply_conf_change(&change);
        node.applied(index(2));
        assert_eq!(node.voters(), peers(VOTERS));
    }

    #[test]
    fn campaign_waits_for_snapshot_to_apply() {
        let mut node = follower_with_log(&[1], 1);
        step(&mut node, 1, 2, snapshot_body(position(10, 1), VOTERS));
        let ready = take_ready(&mut node);
        node.campaign();
        assert_eq!(node.role(), Role::Follower);
        node.persisted(ready.number);
        node.campaign();
        assert_eq!(node.role(), Role::Follower, "snapshot not applied yet");
        node.applied(index(10));
        node.campaign();
        assert_eq!(node.role(), Role::Candidate);
    }

    #[test]
    fn newer_snapshot_supersedes_unwritten_one() {
        let mut node = follower_with_log(&[1], 1);
        step(&mut node, 1, 2, snapshot_body(position(10, 1), VOTERS));
        let first = take_ready(&mut node);
        step(&mut node, 1, 2, snapshot_body(position(20, 2), VOTERS));
        let second = take_ready(&mut node);
        assert_eq!(second.snapshot, Some(Box::new(snapshot(position(20, 2), VOTERS))));
        node.persisted(first.number);
        // The first write contained only the older snapshot, so index 20 is not durable yet.
        assert!(node.log().persisted() < index(20));
        node.persisted(second.number);
        assert_eq!(node.log().persisted(), index(20));
        node.applied(index(20));
        node.take_facts();
        assert!(!node.has_ready());
    }

    #[test]
    fn duplicate_snapshot_is_written_once() {
        let mut node = follower_with_log(&[1], 1);
        step(&mut node, 1, 2, snapshot_body(position(10, 1), VOTERS));
        let first = take_ready(&mut node);
        step(&mut node, 1, 2, snapshot_body(position(10, 1), VOTERS));
        let second = take_ready(&mut node);
        assert_eq!(second.snapshot, None);
        // The acknowledgment still waits for the first write.
        assert_eq!(second.messages, []);
        assert_eq!(second.messages_after_persist.len(), 1);
        node.persisted(first.number);
        assert_eq!(node.log().persisted(), index(10));
    }

    #[test]
    fn append_older_than_snapshot_is_acked_at_commit_index() {
        let mut node = follower_with_log(&[1], 1);
        step(&mut node, 1, 2, snapshot_body(position(10, 1), VOTERS));
        drain_messages(&mut node);
        let body = append(position(1, 1), vec![entry(2, 1), entry(3, 1)], 3);
        step(&mut node, 1, 2, body);
        assert_eq!(drain_messages(&mut node), [message(2, 1, 2, append_matched(10))]);
        assert_eq!(node.log().last_index(), index(10));
    }

    #[test]
    fn append_overlapping_snapshot_is_acked_at_snapshot_index() {
        let mut node = follower_with_log(&[1], 1);
        step(&mut node, 1, 2, snapshot_body(position(3, 1), VOTERS));
        drain_messages(&mut node);
        let sent = vec![entry(3, 1), entry(4, 2)];
        step(&mut node, 1, 2, append(position(2, 1), sent, 4));
        // Entries up to the snapshot's last index are compacted, so the follower acknowledges only
        // those, and the leader resends entry 4.
        assert_eq!(drain_messages(&mut node), [message(2, 1, 2, append_matched(3))]);
        step(&mut node, 1, 2, append(position(3, 1), vec![entry(4, 2)], 4));
        assert_eq!(drain_messages(&mut node), [message(2, 1, 2, append_matched(4))]);
        assert_eq!(node.commit(), index(4));
    }

    #[test]
    fn write_started_before_snapshot_does_not_persist_new_entries() {
        let mut node = follower_with_log(&[1], 1);
        let conflicting = vec![entry(2, 2), entry(3, 2)];
        step(&mut node, 1, 2, append(position(1, 1), conflicting, 0));
        let old = take_ready(&mut node);
        assert_eq!(old.entries.len(), 2);
        step(&mut node, 3, 3, snapshot_body(position(2, 3), VOTERS));
        step(&mut node, 3, 3, append(position(2, 3), vec![entry(3, 3)], 0));
        let new = take_ready(&mut node);
        assert_eq!(new.entries, [entry(3, 3)]);
        node.persisted(old.number);
        assert!(node.log().persisted() <= index(1));
        node.persisted(new.number);
        assert_eq!(node.log().persisted(), index(3));
    }
}

mod restart {
    use super::*;

    /// Returns a network in which peer 3 has caught up by installing a snapshot.
    fn network_after_snapshot() -> Network {
        let mut network = network_with_lagging_follower(3, 5);
        network.send_heartbeats(1);
        assert_eq!(network.node(3).log().truncated(), position(6, 1));
        network
    }

    #[test]
    fn peer_restarts_from_snapshot() {
        let mut network = network_after_snapshot();
        network.crash_and_restart(3);
        let node = network.node(3);
        assert_eq!(node.log().truncated(), position(6, 1));
        assert_eq!((node.commit(), node.applied_index()), (index(6), index(6)));
        assert_eq!(node.voters(), peers(VOTERS));
        network.propose(1, "behind it");
        assert_eq!(network.applied_commands(3), ["behind it"]);
        network.campaign(3);
        assert_eq!(network.node(3).role(), Role::Leader);
    }

    #[test]
    fn restart_does_not_return_snapshot_in_ready() {
        let mut node = start(config(1, 3), restored_snapshot(position(6, 1), VOTERS));
        node.take_facts();
        assert!(!node.has_ready());
        assert_eq!(node.ready(), None);
    }

    #[test]
    fn snapshot_lost_in_crash_is_resent() {
        let mut network = network_with_lagging_follower(3, 5);
        network.member(3).is_slow = true;
        network.send_heartbeats(1);
        assert_eq!(network.count_sent_messages(MessageKind::Snapshot), 1);
        network.crash_and_restart(3);
        assert_eq!(network.node(3).log().last_index(), index(1));
        network.member(3).is_slow = false;
        network.node_mut(1).report_snapshot(peer(3), false);
        network.send_heartbeats(1);
        assert_eq!(network.count_sent_messages(MessageKind::Snapshot), 2);
        assert_eq!(network.node(3).commit(), index(6));
    }

    #[test]
    fn leader_restarts_with_compacted_log() {
        let mut network = network_after_snapshot();
        network.crash_and_restart(1);
        assert_eq!(network.node(1).log().truncated(), position(6, 1));
        network.campaign(1);
        network.propose(1, "after the restart");
        assert_eq!(network.commit_indexes(), [8; 3]);
    }
}

/// Shows the order in which a host must apply a snapshot and the entries that follow it.
#[test]
fn snapshot_is_applied_before_later_entries() {
    let mut node = follower_with_log(&[1, 1], 2);
    step(&mut node, 1, 2, snapshot_body(position(10, 1), VOTERS));
    let body = append(position(10, 1), vec![entry(11, 2)], 11);
    step(&mut node, 1, 2, body);
    let first = take_ready(&mut node);
    node.persisted(first.number);
    assert_eq!(node.applied_index(), index(2));
    node.applied(index(10));
    let second = take_ready(&mut node);
    apply_entries(&mut node, &second.committed);
    assert_eq!(node.applied_index(), index(11));
    acknowledge_log(&mut node, &[1]);
    assert_eq!(node.role(), Role::Follower);
}
