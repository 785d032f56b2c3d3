//! Tests for the TinyKV, MIT 6.824 and etcd presets.

use bytes::Bytes;
use raft::{Config, ConfigError, Limits, RawNode, Restored};
use types::raft::{Message, MessageBody, MessageKind, Preset, Role};

use crate::harness::{
    Network, append, append_matched, append_rejected, config, drain_messages, drain_readys, elect,
    elect_and_commit, entry, heartbeat, index, log_terms, message, no_op, position,
    pre_vote_response, preset_config, restored_log, start, step, term,
};

fn new_node(preset: Preset, restored: Restored) -> RawNode {
    start(preset_config(preset, 1, 3), restored)
}

fn network_with_preset(preset: Preset) -> Network {
    let starts = (1..=3).map(|id| (preset_config(preset, id, 3), Restored::default()));
    Network::from_initial_states(starts.collect())
}

fn bodies_sent_to_peer_2(messages: Vec<Message>) -> Vec<MessageBody> {
    let to_2 = messages.into_iter().filter(|m| m.to.get() == 2);
    to_2.map(|m| m.body).collect()
}

#[test]
fn presets_set_expected_options() {
    let options = |preset| {
        let config = preset_config(preset, 1, 3);
        assert!(config.lease.is_none(), "{preset:?}");
        (
            config.no_op_on_election,
            config.heartbeat_as_append,
            config.pre_vote,
            config.check_quorum,
            config.step_down_on_removal,
        )
    };
    assert_eq!(options(Preset::TinyKv), (true, false, false, false, false));
    assert_eq!(options(Preset::Mit6824), (false, true, false, false, false));
    assert_eq!(options(Preset::Etcd), (true, false, true, true, true));
}

#[test]
fn every_preset_survives_leader_change() {
    for preset in Preset::PROTOCOLS {
        let mut network = network_with_preset(preset);
        network.campaign(1);
        network.propose(1, "first");
        network.isolate(1);
        for id in [2, 3] {
            network.node_mut(id).forget_leader();
        }
        network.campaign(2);
        network.propose(2, "second");
        network.heal();
        network.send_heartbeats(2);
        for id in 1..=3 {
            assert_eq!(network.applied_commands(id), ["first", "second"], "{preset:?}");
        }
    }
}

mod tinykv {
    use super::*;

    #[test]
    fn new_leader_appends_no_op() {
        let mut node = new_node(Preset::TinyKv, restored_log(&[1]));
        elect(&mut node, &[2]);
        assert_eq!(node.log().entry(index(2)), Some(&no_op(2, 2)));
    }

    #[test]
    fn heartbeat_does_not_check_log() {
        let mut node = new_node(Preset::TinyKv, Restored::default());
        elect_and_commit(&mut node, &[2]);
        node.advance_ticks(1);
        assert_eq!(bodies_sent_to_peer_2(drain_messages(&mut node)), [heartbeat(1)]);
    }

    #[test]
    fn heartbeat_to_unmatched_peer_has_zero_commit() {
        let mut node = new_node(Preset::TinyKv, Restored::default());
        elect_and_commit(&mut node, &[3]);
        assert_eq!(node.commit(), index(1));
        node.advance_ticks(1);
        assert_eq!(bodies_sent_to_peer_2(drain_messages(&mut node)), [heartbeat(0)]);
    }

    #[test]
    fn isolated_leader_stays_leader_without_check_quorum() {
        let mut network = network_with_preset(Preset::TinyKv);
        network.campaign(1);
        network.isolate(1);
        for _ in 0..100 {
            network.tick(1, 1);
        }
        assert_eq!(network.node(1).role(), Role::Leader);
    }
}

mod mit6824 {
    use super::*;

    #[test]
    fn first_command_has_index_1() {
        let mut network = network_with_preset(Preset::Mit6824);
        network.campaign(1);
        assert_eq!(network.node(1).role(), Role::Leader);
        assert_eq!(network.node(1).log().last_index(), index(0));
        network.propose(1, "first");
        network.campaign(2);
        network.propose(2, "second");
        assert_eq!(network.commit_indexes(), [2; 3]);
        assert_eq!(network.log_terms(3), [1, 2]);
    }

    #[test]
    fn new_leader_sends_append_immediately() {
        let mut node = new_node(Preset::Mit6824, restored_log(&[1, 1]));
        elect(&mut node, &[2]);
        let sent = bodies_sent_to_peer_2(drain_messages(&mut node));
        assert_eq!(sent, [append(position(2, 1), vec![], 0)]);
    }

    #[test]
    fn heartbeat_is_empty_append() {
        let mut node = new_node(Preset::Mit6824, restored_log(&[1, 1]));
        elect(&mut node, &[2]);
        drain_messages(&mut node);
        step(&mut node, 2, 2, append_matched(2));
        drain_messages(&mut node);
        node.advance_ticks(1);
        let sent = bodies_sent_to_peer_2(drain_messages(&mut node));
        assert_eq!(sent, [append(position(2, 1), vec![], 0)]);
    }

    #[test]
    fn heartbeat_detects_and_repairs_log_mismatch() {
        let mut node = new_node(Preset::Mit6824, restored_log(&[1, 1]));
        elect(&mut node, &[3]);
        drain_messages(&mut node);
        node.advance_ticks(1);
        drain_messages(&mut node);
        step(&mut node, 2, 2, append_rejected(2, position(1, 1)));
        let sent = bodies_sent_to_peer_2(drain_messages(&mut node));
        assert_eq!(sent, [append(position(1, 1), vec![entry(2, 1)], 0)]);
    }

    #[test]
    fn heartbeats_catch_up_partitioned_follower() {
        let mut network = network_with_preset(Preset::Mit6824);
        network.campaign(1);
        network.isolate(3);
        for _ in 0..5 {
            network.propose(1, "some data");
        }
        network.heal();
        network.send_heartbeats(1);
        network.send_heartbeats(1);
        assert_eq!(network.commit_indexes(), [5; 3]);
        assert_eq!(network.count_sent_messages(MessageKind::Heartbeat), 0);
    }

    /// The limits on RPC count and size come from the MIT 6.824 tests `TestCount2B` and
    /// `TestRPCBytes2B`.
    #[test]
    fn rpc_count_stays_within_course_limits() {
        let mut network = network_with_preset(Preset::Mit6824);
        let calls = |network: &Network| {
            let sent = network.sent.iter();
            sent.filter(|sent| !sent.body.kind().is_response()).count()
        };
        network.campaign(1);
        let election = calls(&network);
        assert!((1..=30).contains(&election), "{election} calls");
        // The MIT 6.824 test submits all commands to the leader at once.
        for _ in 0..12 {
            let command = Bytes::from_static(b"a command");
            network.node_mut(1).propose(command).expect("propose failed");
        }
        network.settle();
        let commands = calls(&network) - election;
        assert!(commands <= 42, "{commands} calls");
        let entries = network.sent.iter().map(|sent| match &sent.body {
            MessageBody::Append { entries, .. } => entries.len(),
            _ => 0,
        });
        assert_eq!(entries.sum::<usize>(), 2 * 12);
    }

    #[test]
    fn heartbeats_resume_replication_after_appends_are_lost() {
        let starts = (1..=3).map(|id| {
            let limits = Limits { in_flight_appends: 2, ..Limits::default() };
            let config = preset_config(Preset::Mit6824, id, 3);
            (Config { limits, ..config }, Restored::default())
        });
        let mut network = Network::from_initial_states(starts.collect());
        network.campaign(1);
        network.isolate(3);
        for _ in 0..10 {
            network.propose(1, "some data");
        }
        network.heal();
        network.send_heartbeats(1);
        network.send_heartbeats(1);
        assert_eq!(network.commit_indexes(), [10; 3]);
    }

    #[test]
    fn old_term_entries_commit_with_next_command() {
        let mut network = network_with_preset(Preset::Mit6824);
        network.campaign(1);
        network.drop_messages_of_kind(MessageKind::AppendResponse);
        network.propose(1, "first");
        network.heal();
        network.campaign(2);
        network.send_heartbeats(2);
        assert_eq!(network.commit_indexes(), [0; 3]);
        network.propose(2, "second");
        assert_eq!(network.commit_indexes(), [2; 3]);
    }

    #[test]
    fn pending_snapshot_request_is_repeated_on_heartbeat() {
        let mut network = network_with_preset(Preset::Mit6824);
        network.campaign(1);
        network.isolate(3);
        for _ in 0..5 {
            network.propose(1, "some data");
        }
        network.compact(1);
        network.member(1).auto_snapshot = false;
        network.heal();
        network.send_heartbeats(1);
        network.send_heartbeats(1);
        assert!(network.member(1).snapshot_requests.len() >= 2);
        network.member(1).auto_snapshot = true;
        network.send_heartbeats(1);
        network.send_heartbeats(1);
        assert_eq!(network.commit_indexes(), [5; 3]);
    }

    #[test]
    fn compaction_does_not_request_snapshot_if_one_is_in_flight() {
        let mut node = new_node(Preset::Mit6824, restored_log(&[1, 1]));
        elect(&mut node, &[2, 3]);
        node.propose("some data".into()).expect("propose failed");
        drain_messages(&mut node);
        step(&mut node, 3, 2, append_matched(3));
        drain_messages(&mut node);
        node.compact(index(2)).expect("compact failed");
        step(&mut node, 2, 2, append_rejected(2, position(0, 0)));
        assert_eq!(drain_readys(&mut node).snapshots_wanted.len(), 1);
        let last = position(2, 1);
        let snapshot = crate::harness::snapshot(last, &[1, 2, 3]);
        node.send_snapshot(types::id::PeerId::new(2), snapshot).expect("send failed");
        drain_messages(&mut node);
        node.compact(index(3)).expect("compact failed");
        node.advance_ticks(1);
        assert_eq!(drain_readys(&mut node).snapshots_wanted, []);
    }
}

mod etcd {
    use super::*;

    #[test]
    fn term_increases_only_after_pre_vote() {
        let mut node = new_node(Preset::Etcd, Restored::default());
        node.campaign();
        assert_eq!(node.role(), Role::PreCandidate);
        drain_messages(&mut node);
        step(&mut node, 2, 1, pre_vote_response(true));
        assert_eq!((node.role(), node.term()), (Role::Candidate, term(1)));
    }

    #[test]
    fn isolated_leader_steps_down() {
        let mut network = network_with_preset(Preset::Etcd);
        network.campaign(1);
        network.isolate(1);
        for _ in 0..20 {
            network.tick(1, 1);
        }
        assert_eq!(network.node(1).role(), Role::Follower);
    }

    #[test]
    fn new_leader_commits_no_op() {
        let mut network = network_with_preset(Preset::Etcd);
        network.campaign(1);
        assert_eq!(network.commit_indexes(), [1; 3]);
        assert_eq!(network.node(3).log().entry(index(1)), Some(&no_op(1, 1)));
    }
}

#[test]
fn zero_append_limits_are_rejected() {
    for limits in [
        Limits { in_flight_appends: 0, ..Limits::default() },
        Limits { append_entries: 0, ..Limits::default() },
    ] {
        let result = RawNode::new(Config { limits, ..config(1, 3) }, Restored::default());
        assert_eq!(result.err(), Some(ConfigError::ZeroAppendLimit));
    }
}

#[test]
fn zero_byte_limits_allow_one_entry_at_a_time() {
    let mut network = Network::with_config(3, |config| Config {
        limits: Limits {
            in_flight_bytes: 0,
            append_bytes: 0,
            uncommitted_bytes: 0,
            committed_bytes: 0,
            ..Limits::default()
        },
        ..config
    });
    network.campaign(1);
    for _ in 0..5 {
        network.propose(1, "some data");
    }
    for _ in 0..5 {
        network.send_heartbeats(1);
    }
    assert_eq!(network.commit_indexes(), [6; 3]);
    assert_eq!(log_terms(network.node(3)), [1; 6]);
    let to_self = message(1, 1, 1, heartbeat(0));
    assert!(network.node_mut(1).step(to_self).is_err());
}
