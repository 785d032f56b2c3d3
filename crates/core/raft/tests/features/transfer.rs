//! Leadership transfer (thesis, section 3.10).

use raft::{CORRECT, Config, ProposeError, RawNode, Restored, Rules, TransferError};
use types::raft::{ConfState, MessageBody, MessageKind, Preset, Role, TransferEnd};

use crate::harness::{
    Network, acknowledge_log, append, append_matched, config, drain_messages, elect,
    elect_and_commit, heartbeat, index, message, new_node, peer, peers, position, preset_config,
    remove_member, step, term,
};

const ELECTION_TICKS: u32 = 10;

fn elected_leader() -> RawNode {
    let mut node = new_node(1, 3, Restored::default());
    elect_and_commit(&mut node, &[2, 3]);
    node
}

fn network_with_leader() -> Network {
    let mut network = Network::new(3);
    network.campaign(1);
    network
}

fn start_transfer(node: &mut RawNode, target: u64) {
    node.transfer_leader(peer(target)).expect("transfer failed");
}

fn timeout_now_message(target: u64) -> types::raft::Message {
    message(1, target, 1, MessageBody::TimeoutNow)
}

#[test]
fn up_to_date_target_gets_timeout_now_immediately() {
    let mut node = elected_leader();
    start_transfer(&mut node, 2);
    assert!(drain_messages(&mut node).contains(&timeout_now_message(2)));
    assert_eq!(node.transferee(), Some(peer(2)));
    assert_eq!(node.role(), Role::Leader, "still leader in this term");
}

#[test]
fn lagging_target_catches_up_first() {
    let mut node = elected_leader();
    node.propose("some data".into()).expect("propose failed");
    drain_messages(&mut node);
    start_transfer(&mut node, 2);
    assert!(!drain_messages(&mut node).contains(&timeout_now_message(2)));
    step(&mut node, 2, 1, append_matched(2));
    assert!(drain_messages(&mut node).contains(&timeout_now_message(2)));
    // `TimeoutNow` is sent only once, even if more acknowledgments arrive.
    step(&mut node, 2, 1, append_matched(2));
    step(&mut node, 3, 1, append_matched(2));
    assert!(!drain_messages(&mut node).contains(&timeout_now_message(2)));
}

#[test]
fn commit_index_is_sent_before_timeout_now() {
    let mut node = elected_leader();
    node.propose("some data".into()).expect("propose failed");
    drain_messages(&mut node);
    start_transfer(&mut node, 2);
    drain_messages(&mut node);
    step(&mut node, 2, 1, append_matched(2));
    assert_eq!(node.commit(), index(2));
    let to_2 = drain_messages(&mut node).into_iter().filter(|m| m.to == peer(2));
    let commit = message(1, 2, 1, append(position(2, 1), vec![], 2));
    assert_eq!(to_2.collect::<Vec<_>>(), [commit, timeout_now_message(2)]);
}

#[test]
fn target_campaigns_after_applying_conf_change() {
    let mut network = network_with_leader();
    network.member(2).defers_apply = true;
    network.propose_conf_change(1, &remove_member(3));
    network.transfer_leader(1, 2);
    assert_eq!(network.node(2).role(), Role::Follower);
    network.apply_deferred_entries(2);
    network.settle();
    assert_eq!(network.node(2).role(), Role::Leader);
    assert_eq!(network.node(1).leader(), Some(peer(2)));
}

#[test]
fn higher_term_cancels_deferred_transfer_campaign() {
    let mut network = network_with_leader();
    network.member(2).defers_apply = true;
    network.propose_conf_change(1, &remove_member(3));
    network.transfer_leader(1, 2);
    network.inject_message(1, 2, 2, heartbeat(0));
    network.apply_deferred_entries(2);
    network.settle();
    assert_eq!(network.node(2).role(), Role::Follower);
}

#[test]
fn proposals_are_rejected_during_transfer() {
    let mut node = elected_leader();
    start_transfer(&mut node, 2);
    let result = node.propose("some data".into());
    assert_eq!(result, Err(ProposeError::Transferring { to: peer(2) }));
    assert_eq!(node.log().last_index(), index(1));
}

#[test]
fn transfer_aborts_after_election_timeout() {
    let mut network = network_with_leader();
    network.isolate(2);
    network.transfer_leader(1, 2);
    for _ in 0..ELECTION_TICKS - 1 {
        network.tick(1, 1);
    }
    assert_eq!(network.node(1).transferee(), Some(peer(2)));
    network.tick(1, 1);
    assert_eq!(network.node(1).transferee(), None);
    network.propose(1, "some data");
    assert_eq!(network.node(1).commit(), index(2));
}

#[test]
fn aborted_transfer_does_not_affect_check_quorum() {
    let mut network = Network::with_config(3, |config| Config { check_quorum: true, ..config });
    network.campaign(1);
    network.isolate(2);
    network.transfer_leader(1, 2);
    for _ in 0..3 * ELECTION_TICKS {
        network.tick(1, 1);
    }
    assert_eq!(network.node(1).transferee(), None);
    assert_eq!(network.node(1).role(), Role::Leader, "peer 3 is active");
}

#[test]
fn repeated_transfer_request_does_not_extend_deadline() {
    let mut node = elected_leader();
    start_transfer(&mut node, 2);
    node.advance_ticks(ELECTION_TICKS - 1);
    start_transfer(&mut node, 2);
    node.advance_ticks(1);
    assert_eq!(node.transferee(), None);
}

#[test]
fn new_target_replaces_transfer_and_resets_deadline() {
    let mut node = elected_leader();
    start_transfer(&mut node, 2);
    node.advance_ticks(ELECTION_TICKS - 1);
    start_transfer(&mut node, 3);
    assert_eq!(node.transferee(), Some(peer(3)));
    assert!(drain_messages(&mut node).contains(&timeout_now_message(3)));
    node.advance_ticks(1);
    assert_eq!(node.transferee(), Some(peer(3)));
    node.advance_ticks(ELECTION_TICKS - 1);
    assert_eq!(node.transferee(), None);
}

#[test]
fn transfer_to_self_cancels_transfer() {
    let mut node = elected_leader();
    start_transfer(&mut node, 2);
    start_transfer(&mut node, 1);
    assert_eq!(node.transferee(), None);
    node.propose("some data".into()).expect("propose failed");
}

#[test]
fn removing_target_aborts_transfer() {
    let mut node = elected_leader();
    node.propose("2 does not have this".into()).expect("propose failed");
    start_transfer(&mut node, 2);
    node.apply_conf_change(&remove_member(2)).expect("apply failed");
    assert_eq!(node.transferee(), None);
    node.propose("some data".into()).expect("propose failed");
}

#[test]
fn transfer_end_is_reported_with_reason() {
    use types::raft::RaftFact::TransferEnded;
    type Act = fn(&mut RawNode);
    let ends: [(Act, TransferEnd); 4] = [
        (|node| node.advance_ticks(ELECTION_TICKS), TransferEnd::TimedOut),
        (|node| start_transfer(node, 1), TransferEnd::Canceled),
        (
            |node| {
                node.apply_conf_change(&remove_member(2)).expect("apply failed");
            },
            TransferEnd::Removed,
        ),
        (|node| step(node, 2, 2, heartbeat(0)), TransferEnd::Deposed),
    ];
    for (trigger, end) in ends {
        let (config, disk) = (config(1, 3), Restored::default());
        let mut node = RawNode::new(config, disk).expect("failed to start");
        elect_and_commit(&mut node, &[2, 3]);
        start_transfer(&mut node, 2);
        trigger(&mut node);
        let facts = crate::harness::drain_readys(&mut node).facts;
        let expected = TransferEnded { to: peer(2), end };
        assert!(facts.contains(&expected), "{end:?} in {facts:?}");
        assert_eq!(node.transferee(), None);
    }
}

#[test]
fn follower_forwards_transfer_to_leader() {
    let mut node = new_node(3, 3, Restored::default());
    let result = node.transfer_leader(peer(2));
    assert_eq!(result, Err(TransferError::NoLeader));
    step(&mut node, 1, 1, heartbeat(0));
    drain_messages(&mut node);
    start_transfer(&mut node, 2);
    let body = MessageBody::TransferLeader { transferee: peer(2) };
    assert_eq!(drain_messages(&mut node), [message(3, 1, 1, body)]);
    let mut network = network_with_leader();
    network.transfer_leader(3, 2);
    assert_eq!(network.node(2).role(), Role::Leader);
}

#[test]
fn slow_follower_takes_over_after_snapshot() {
    let mut network = network_with_leader();
    network.isolate(3);
    for _ in 0..20 {
        network.propose(1, "some data");
    }
    network.compact(1);
    network.heal();
    network.transfer_leader(1, 3);
    network.send_heartbeats(1);
    assert_eq!(network.node(3).role(), Role::Leader);
    assert_eq!(network.node(3).log().truncated(), position(21, 1));
    assert_eq!(network.commit_indexes(), [22; 3]);
}

#[test]
fn lost_timeout_now_is_not_resent() {
    let mut network = network_with_leader();
    network.drop_messages_of_kind(MessageKind::TimeoutNow);
    network.transfer_leader(1, 2);
    network.heal();
    for _ in 0..ELECTION_TICKS {
        network.tick(1, 1);
    }
    assert_eq!(network.node(1).role(), Role::Leader);
    assert_eq!(network.count_sent_messages(MessageKind::TimeoutNow), 1);
    network.propose(1, "some data");
    assert_eq!(network.commit_indexes(), [2; 3]);
}

#[test]
fn stale_timeout_now_is_ignored() {
    let mut node = new_node(2, 3, Restored::default());
    step(&mut node, 1, 5, heartbeat(0));
    drain_messages(&mut node);
    step(&mut node, 3, 4, MessageBody::TimeoutNow);
    assert_eq!((node.role(), node.term()), (Role::Follower, term(5)));
    assert_eq!(drain_messages(&mut node), []);
}

#[test]
fn transfer_bypasses_leader_lease() {
    let starts = (1..=5).map(|id| (preset_config(Preset::Etcd, id, 5), Restored::default()));
    let mut network = Network::from_initial_states(starts.collect());
    network.campaign(1);
    network.transfer_leader(1, 4);
    assert_eq!(network.node(4).role(), Role::Leader);
    assert_eq!(network.terms(), [2; 5]);
    let pre_votes =
        network.sent.iter().filter(|m| m.from == peer(4) && m.body.kind() == MessageKind::PreVote);
    assert_eq!(pre_votes.count(), 0);
}

#[test]
fn target_sets_transfer_flag_in_vote_requests() {
    let mut node = new_node(2, 3, Restored::default());
    step(&mut node, 1, 1, append(position(0, 0), vec![], 0));
    drain_messages(&mut node);
    step(&mut node, 1, 1, MessageBody::TimeoutNow);
    let body =
        MessageBody::RequestVote { last: position(0, 0), transfer: true, commit: position(0, 0) };
    assert_eq!(drain_messages(&mut node), [message(2, 1, 2, body.clone()), message(2, 3, 2, body)]);
    // A later election is no longer marked as a transfer.
    node.campaign();
    for message in drain_messages(&mut node) {
        assert_eq!(message.body, crate::harness::request_vote(position(0, 0)));
    }
}

#[test]
fn transferee_receives_earlier_proposals_before_taking_over() {
    let mut network = network_with_leader();
    network.isolate(2);
    network.propose(1, "first");
    network.propose(1, "second");
    network.heal();
    network.transfer_leader(1, 2);
    assert_eq!(network.node(2).role(), Role::Leader);
    assert_eq!(network.applied_commands(2), ["first", "second"]);
    assert_eq!(network.log_terms(3), [1, 1, 1, 2]);
}

#[test]
fn in_flight_proposals_commit_during_transfer() {
    let mut node = elected_leader();
    node.propose("some data".into()).expect("propose failed");
    start_transfer(&mut node, 2);
    drain_messages(&mut node);
    acknowledge_log(&mut node, &[3]);
    assert_eq!(node.commit(), index(2));
}

#[test]
fn transfer_to_self_or_non_member_does_not_start() {
    let mut node = elected_leader();
    start_transfer(&mut node, 1);
    assert_eq!(node.transferee(), None);
    let result = node.transfer_leader(peer(9));
    assert_eq!(result, Err(TransferError::NotAVoter { to: peer(9) }));
    assert_eq!(drain_messages(&mut node), []);
}

#[test]
fn re_elected_leader_has_no_pending_transfer() {
    let mut node = elected_leader();
    start_transfer(&mut node, 2);
    step(&mut node, 3, 2, heartbeat(0));
    elect(&mut node, &[2]);
    assert_eq!(node.transferee(), None);
    node.propose("some data".into()).expect("propose failed");
}

#[test]
fn injected_rule_accepts_proposals_during_transfer() {
    static ALWAYS: Rules = Rules { may_propose: |_| true, ..CORRECT };
    let (config, disk) = (config(1, 3), Restored::default());
    let mut node = RawNode::new(config, disk).expect("failed to start");
    node.set_rules(&ALWAYS);
    elect_and_commit(&mut node, &[2, 3]);
    start_transfer(&mut node, 2);
    assert_eq!(node.propose("some data".into()), Ok(position(2, 1)));
}

#[test]
fn stalled_disk_transfers_to_voter_after_election_timeout() {
    let restored = Restored {
        conf_state: Some(ConfState {
            learners: peers(&[2]),
            ..ConfState::from_voters(peers(&[1, 3, 4]))
        }),
        ..Restored::default()
    };
    let mut node = new_node(1, 4, restored);
    elect_and_commit(&mut node, &[3]);
    node.propose("some data".into()).expect("propose failed");
    // The leader never persists this Ready, so the followers commit the entry without it.
    assert!(node.ready().is_some());
    acknowledge_log(&mut node, &[2, 3, 4]);
    assert_eq!(node.commit(), index(2));
    node.advance_ticks(ELECTION_TICKS - 1);
    assert_eq!(node.transferee(), None);
    node.advance_ticks(1);
    assert_eq!(node.transferee(), Some(peer(3)));
    // That voter may be gone, for example after a removal that this leader cannot apply.
    for _ in 0..2 * ELECTION_TICKS {
        node.advance_ticks(1);
    }
    assert_eq!(node.transferee(), Some(peer(4)));
}

#[test]
fn follower_ignores_forwarded_transfer_request() {
    let mut network = Network::new(3);
    network.campaign(1);
    let transferee = peer(3);
    network.inject_message(3, 2, 1, MessageBody::TransferLeader { transferee });
    assert_eq!(network.node(1).role(), Role::Leader);
}

#[test]
fn injected_rule_keeps_transfer_past_timeout() {
    static NEVER_ABORTS: Rules = Rules { bugs: &[raft::Bug::TransferNeverAborted], ..CORRECT };
    let starts = (1..=3).map(|id| (config(id, 3), Restored::default()));
    let mut network = Network::from_initial_states(starts.collect());
    network.node_mut(1).set_rules(&NEVER_ABORTS);
    network.campaign(1);
    network.isolate(3);
    network.transfer_leader(1, 3);
    network.tick(1, ELECTION_TICKS);
    assert_eq!(network.node(1).transferee(), Some(peer(3)));
}
