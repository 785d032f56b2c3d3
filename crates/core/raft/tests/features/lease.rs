//! Tests for lease reads, which skip the heartbeat round while the lease is valid (thesis, section
//! 6.4.1).

use raft::{Config, ConfigError, Lease, RawNode, Restored};
use types::raft::{MessageBody, ReadId, Role};

use crate::harness::{
    Network, add_learner, append, append_matched, config, drain_messages, drain_readys, elect,
    elect_and_commit, heartbeat_response, heartbeat_with_round, message, peer, position,
    read_state, request_vote, request_vote_response, snapshot_body, start, step,
};

/// Peers withhold their votes for one second. The lease is 5% shorter to allow for clock drift.
const LEASE: Lease = Lease { duration_us: 950_000, refusal_us: 1_000_000 };

fn with_lease(config: Config) -> Config {
    Config { lease: Some(LEASE), ..config }
}

/// Returns a peer with leases enabled that has been running long enough to grant votes.
fn node_with_lease(id: u64) -> RawNode {
    let mut node = start(with_lease(config(id, 3)), Restored::default());
    node.set_clock(LEASE.refusal_us);
    node
}

/// Returns the leader of term 1, with an unacknowledged first heartbeat round sent at `sent_us`.
fn leader_with_heartbeat_sent_at(sent_us: u64) -> RawNode {
    let mut node = node_with_lease(1);
    elect_and_commit(&mut node, &[2, 3]);
    node.set_clock(sent_us);
    node.advance_ticks(1);
    let beat = heartbeat_with_round(1, 1);
    assert_eq!(drain_messages(&mut node), [message(1, 2, 1, beat.clone()), message(1, 3, 1, beat)]);
    assert_eq!(node.lease_until_us(), None);
    node
}

fn try_lease_read_at(node: &mut RawNode, now_us: u64, id: u64) -> bool {
    node.set_clock(now_us);
    node.read_index(ReadId(id)).expect("read failed");
    let reads = drain_readys(node).reads;
    assert!(reads.is_empty() || reads == [read_state(id, 1)]);
    !reads.is_empty()
}

/// Whether the peer responds to a higher-term vote request. A peer ignores such requests while the
/// leader's lease may be valid.
fn responds_to_vote_request(node: &mut RawNode, term_num: u64) -> bool {
    step(node, 3, term_num, request_vote(position(9, term_num - 1)));
    !drain_messages(node).is_empty()
}

#[test]
fn lease_starts_at_heartbeat_send_time() {
    let mut node = leader_with_heartbeat_sent_at(5_000_000);
    node.set_clock(5_400_000);
    step(&mut node, 2, 1, heartbeat_response(1, 1, 1));
    assert_eq!(node.lease_until_us(), Some(5_000_000 + LEASE.duration_us));
}

#[test]
fn read_within_lease_sends_no_messages() {
    let mut node = leader_with_heartbeat_sent_at(5_000_000);
    step(&mut node, 2, 1, heartbeat_response(1, 1, 1));
    node.set_clock(5_949_999);
    node.read_index(ReadId(7)).expect("read failed");
    let taken = drain_readys(&mut node);
    assert_eq!(taken.reads, [read_state(7, 1)]);
    assert_eq!(taken.messages, []);
}

#[test]
fn read_after_lease_expiry_waits_for_heartbeat_round() {
    let mut node = leader_with_heartbeat_sent_at(5_000_000);
    step(&mut node, 2, 1, heartbeat_response(1, 1, 1));
    assert!(try_lease_read_at(&mut node, 5_949_999, 1));
    assert!(!try_lease_read_at(&mut node, 5_950_000, 2));
    step(&mut node, 3, 1, heartbeat_response(1, 1, 2));
    assert_eq!(drain_readys(&mut node).reads, [read_state(2, 1)]);
    assert_eq!(node.lease_until_us(), Some(5_950_000 + LEASE.duration_us));
}

#[test]
fn lease_uses_latest_round_acked_by_quorum() {
    let mut node = start(with_lease(config(1, 5)), Restored::default());
    node.set_clock(LEASE.refusal_us);
    elect_and_commit(&mut node, &[2, 3]);
    for (round, sent_us) in [(1, 5_000_000), (2, 5_100_000)] {
        node.set_clock(sent_us);
        node.advance_ticks(1);
        assert_eq!(drain_messages(&mut node).len(), 4);
        step(&mut node, 2, 1, heartbeat_response(1, 1, round));
    }
    assert_eq!(node.lease_until_us(), None, "two of five is no quorum");
    step(&mut node, 3, 1, heartbeat_response(1, 1, 1));
    assert_eq!(node.lease_until_us(), Some(5_000_000 + LEASE.duration_us));
    step(&mut node, 4, 1, heartbeat_response(1, 1, 2));
    assert_eq!(node.lease_until_us(), Some(5_100_000 + LEASE.duration_us));
}

#[test]
fn late_heartbeat_response_does_not_shorten_lease() {
    let mut node = leader_with_heartbeat_sent_at(5_000_000);
    node.set_clock(5_100_000);
    node.advance_ticks(1);
    drain_messages(&mut node);
    step(&mut node, 2, 1, heartbeat_response(1, 1, 2));
    step(&mut node, 3, 1, heartbeat_response(1, 1, 1));
    assert_eq!(node.lease_until_us(), Some(5_100_000 + LEASE.duration_us));
}

#[test]
fn lease_read_waits_for_first_commit_in_term() {
    let mut node = node_with_lease(1);
    elect(&mut node, &[2]);
    node.advance_ticks(1);
    drain_messages(&mut node);
    step(&mut node, 2, 1, heartbeat_response(0, 0, 1));
    assert!(node.lease_until_us().is_some());
    node.read_index(ReadId(7)).expect("read failed");
    assert_eq!(drain_readys(&mut node).reads, []);
    step(&mut node, 2, 1, crate::harness::append_matched(1));
    assert_eq!(drain_readys(&mut node).reads, [read_state(7, 1)]);
}

#[test]
fn follower_withholds_vote_until_refusal_period_ends() {
    for body in [
        heartbeat_with_round(0, 1),
        append(position(0, 0), vec![], 0),
        snapshot_body(position(5, 1), &[1, 2, 3]),
    ] {
        let mut node = node_with_lease(2);
        node.set_clock(5_000_000);
        step(&mut node, 1, 1, body);
        drain_messages(&mut node);
        node.set_clock(5_999_999);
        assert!(!responds_to_vote_request(&mut node, 2));
        node.set_clock(6_000_000);
        assert!(responds_to_vote_request(&mut node, 2));
    }
}

#[test]
fn follower_ignores_pre_vote_during_lease() {
    let mut node = node_with_lease(2);
    node.set_clock(5_000_000);
    step(&mut node, 1, 1, heartbeat_with_round(0, 1));
    drain_messages(&mut node);
    let request = || MessageBody::PreVote { last: position(9, 1), commit: position(0, 0) };
    node.set_clock(5_999_999);
    step(&mut node, 3, 2, request());
    assert_eq!(drain_messages(&mut node), []);
    node.set_clock(6_000_000);
    step(&mut node, 3, 2, request());
    assert_eq!(drain_messages(&mut node).len(), 1);
}

#[test]
fn stale_heartbeat_does_not_extend_vote_refusal_period() {
    let mut node = node_with_lease(2);
    step(&mut node, 1, 4, heartbeat_with_round(0, 1));
    drain_messages(&mut node);
    node.set_clock(1_900_000);
    step(&mut node, 3, 2, heartbeat_with_round(0, 1));
    drain_messages(&mut node);
    node.set_clock(2_000_000);
    assert!(responds_to_vote_request(&mut node, 5));
}

#[test]
fn peer_withholds_vote_after_startup() {
    let mut node =
        start(Config { clock_us: 3_000_000, ..with_lease(config(2, 3)) }, Restored::default());
    node.set_clock(3_999_999);
    assert!(!responds_to_vote_request(&mut node, 2));
    node.set_clock(4_000_000);
    assert!(responds_to_vote_request(&mut node, 2));
}

#[test]
fn refusal_period_only_allows_repeating_same_term_vote() {
    for (voted, granted) in [(0, false), (3, true)] {
        let restored =
            Restored { hard_state: crate::harness::hard_state(1, voted, 0), ..Restored::default() };
        let mut node = start(with_lease(config(2, 3)), restored);
        step(&mut node, 3, 1, request_vote(position(0, 0)));
        let response = message(2, 3, 1, request_vote_response(granted));
        assert_eq!(drain_messages(&mut node), [response], "voted for {voted}");
    }
}

#[test]
fn injected_bug_extends_lease_by_drift_margin() {
    static NO_MARGIN: raft::Rules =
        raft::Rules { bugs: &[raft::Bug::LeaseIgnoresClockDrift], ..raft::CORRECT };
    let mut node = leader_with_heartbeat_sent_at(5_000_000);
    node.set_rules(&NO_MARGIN);
    step(&mut node, 2, 1, heartbeat_response(1, 1, 1));
    let end_us = 5_000_000 + LEASE.refusal_us;
    assert!(try_lease_read_at(&mut node, end_us - 1, 7));
    assert!(!try_lease_read_at(&mut node, end_us, 8));
}

#[test]
fn peer_does_not_campaign_while_withholding_vote() {
    let mut node = node_with_lease(2);
    node.set_clock(5_000_000);
    step(&mut node, 1, 1, heartbeat_with_round(0, 1));
    drain_messages(&mut node);
    node.set_clock(5_999_999);
    for _ in 0..10 {
        node.advance_ticks(20);
        node.campaign();
        assert_eq!((node.role(), node.leader()), (Role::Follower, Some(peer(1))));
    }
    node.set_clock(6_000_000);
    node.campaign();
    assert_eq!(node.role(), Role::Candidate);
}

#[test]
fn forget_leader_does_not_violate_lease() {
    let mut node = node_with_lease(2);
    node.set_clock(5_000_000);
    step(&mut node, 1, 1, heartbeat_with_round(0, 1));
    drain_messages(&mut node);
    node.forget_leader();
    assert!(!responds_to_vote_request(&mut node, 2));
}

#[test]
fn clock_never_moves_backward() {
    let mut node = leader_with_heartbeat_sent_at(5_000_000);
    step(&mut node, 2, 1, heartbeat_response(1, 1, 1));
    assert!(!try_lease_read_at(&mut node, 6_000_000, 1));
    assert!(!try_lease_read_at(&mut node, 5_500_000, 2), "the lease stays expired");
}

#[test]
fn transfer_disables_lease_for_rest_of_term() {
    let mut node = leader_with_heartbeat_sent_at(5_000_000);
    step(&mut node, 2, 1, heartbeat_response(1, 1, 1));
    assert!(try_lease_read_at(&mut node, 5_100_000, 1));
    node.transfer_leader(peer(2)).expect("transfer failed");
    let body = MessageBody::TimeoutNow;
    assert!(drain_messages(&mut node).contains(&message(1, 2, 1, body)));
    assert_eq!(node.lease_until_us(), None);
    assert!(!try_lease_read_at(&mut node, 5_200_000, 2));
    // The transfer is canceled, but peer 2 may already have received `TimeoutNow`.
    node.transfer_leader(peer(1)).expect("transfer failed");
    node.advance_ticks(1);
    drain_messages(&mut node);
    step(&mut node, 3, 1, heartbeat_response(1, 1, 3));
    assert_eq!(drain_readys(&mut node).reads, [read_state(2, 1)], "confirmed by a heartbeat round");
    assert_eq!(node.lease_until_us(), None);
    assert!(!try_lease_read_at(&mut node, 5_300_000, 3));
}

#[test]
fn lease_is_kept_while_transferee_catches_up() {
    let mut node = leader_with_heartbeat_sent_at(5_000_000);
    step(&mut node, 2, 1, heartbeat_response(1, 1, 1));
    node.propose("3 does not have this".into()).expect("propose failed");
    drain_messages(&mut node);
    node.transfer_leader(peer(3)).expect("transfer failed");
    assert!(try_lease_read_at(&mut node, 5_100_000, 1));
}

#[test]
fn transfer_election_bypasses_lease() {
    let mut target = node_with_lease(2);
    target.set_clock(5_000_000);
    step(&mut target, 1, 1, heartbeat_with_round(0, 1));
    drain_messages(&mut target);
    step(&mut target, 1, 1, MessageBody::TimeoutNow);
    assert_eq!(target.role(), Role::Candidate);
    let request = drain_messages(&mut target)[1].clone();
    let mut voter = node_with_lease(3);
    voter.set_clock(5_000_000);
    step(&mut voter, 1, 1, heartbeat_with_round(0, 1));
    drain_messages(&mut voter);
    voter.step(request).expect("step failed");
    assert_eq!(drain_messages(&mut voter), [message(3, 2, 2, request_vote_response(true))]);
}

#[test]
fn membership_change_suspends_lease_until_next_round() {
    let mut node = leader_with_heartbeat_sent_at(5_000_000);
    node.set_clock(5_100_000);
    node.advance_ticks(1);
    drain_messages(&mut node);
    step(&mut node, 2, 1, heartbeat_response(1, 1, 1));
    assert!(node.lease_until_us().is_some());
    node.apply_conf_change(&add_learner(4)).expect("apply failed");
    assert_eq!(node.lease_until_us(), None);
    // Round 2 was sent before the change. It must not confirm a lease with the new voters.
    step(&mut node, 2, 1, heartbeat_response(1, 1, 2));
    assert_eq!(node.lease_until_us(), None);
    node.set_clock(5_200_000);
    node.advance_ticks(1);
    drain_messages(&mut node);
    step(&mut node, 2, 1, heartbeat_response(1, 1, 3));
    assert_eq!(node.lease_until_us(), Some(5_200_000 + LEASE.duration_us));
}

#[test]
fn lease_does_not_carry_over_to_next_term() {
    let mut node = leader_with_heartbeat_sent_at(5_000_000);
    step(&mut node, 2, 1, heartbeat_response(1, 1, 1));
    assert!(node.lease_until_us().is_some());
    step(&mut node, 3, 2, request_vote(position(9, 1)));
    assert_eq!(node.lease_until_us(), None);
    drain_messages(&mut node);
    elect(&mut node, &[2]);
    assert_eq!(node.lease_until_us(), None);
    drain_messages(&mut node);
    step(&mut node, 2, 3, heartbeat_response(1, 1, 1));
    assert_eq!(node.lease_until_us(), None, "no round of this term was sent");
}

#[test]
fn single_voter_gets_lease_without_responses() {
    let mut node = start(with_lease(config(1, 1)), Restored::default());
    node.set_clock(LEASE.refusal_us);
    elect_and_commit(&mut node, &[]);
    node.advance_ticks(1);
    assert_eq!(node.lease_until_us(), Some(LEASE.refusal_us + LEASE.duration_us));
}

#[test]
fn oldest_unacked_heartbeat_rounds_are_dropped() {
    let mut node = leader_with_heartbeat_sent_at(5_000_000);
    for round in 2..200 {
        node.set_clock(5_000_000 + round);
        node.advance_ticks(1);
        // Keep a quorum active so that the leader does not step down.
        step(&mut node, 3, 1, append_matched(1));
        drain_messages(&mut node);
    }
    // Only the last 64 rounds, 136 to 199, are tracked.
    step(&mut node, 2, 1, heartbeat_response(1, 1, 135));
    assert_eq!(node.lease_until_us(), None);
    step(&mut node, 2, 1, heartbeat_response(1, 1, 136));
    assert_eq!(node.lease_until_us(), Some(5_000_136 + LEASE.duration_us));
    step(&mut node, 2, 1, heartbeat_response(1, 1, 199));
    assert_eq!(node.lease_until_us(), Some(5_000_199 + LEASE.duration_us));
}

#[test]
fn lease_enables_quorum_check_in_every_preset() {
    for preset in types::raft::Preset::PROTOCOLS {
        let mut config = with_lease(crate::harness::preset_config(preset, 1, 5));
        config.pre_vote = false;
        let mut node = start(config, Restored::default());
        node.set_clock(LEASE.refusal_us);
        elect_and_commit(&mut node, &[2, 3, 4, 5]);
        for _ in 0..3 * 10 {
            // The leader and peer 2 are not a quorum of five. Without the quorum check, the
            // leader's heartbeats would keep peer 2 from voting forever.
            step(&mut node, 2, 1, heartbeat_response(1, 1, 0));
            node.advance_ticks(1);
            drain_messages(&mut node);
        }
        assert_eq!(node.role(), types::raft::Role::Follower, "{preset:?}");
    }
}

#[test]
fn lease_longer_than_refusal_period_is_rejected() {
    let lease = Lease { duration_us: 1_000_001, refusal_us: 1_000_000 };
    let result = RawNode::new(Config { lease: Some(lease), ..config(1, 3) }, Restored::default());
    assert_eq!(result.err(), Some(ConfigError::LeaseTooLong { lease }));
}

/// Without clock drift, the lease needs no safety margin.
#[test]
fn lease_equal_to_refusal_period_is_accepted() {
    let config = Config {
        lease: Some(Lease { duration_us: 1_000_000, refusal_us: 1_000_000 }),
        ..config(1, 3)
    };
    assert_eq!(config.validate(), Ok(()));
}

/// No other leader can be elected while the old leader holds a lease, however often the other peers
/// campaign.
#[test]
fn no_leader_is_elected_during_lease() {
    let mut network = Network::with_config(3, with_lease);
    let set_all = |network: &mut Network, now_us| {
        for member in network.members.values_mut() {
            member.node.set_clock(now_us);
        }
    };
    set_all(&mut network, LEASE.refusal_us);
    network.campaign(1);
    network.send_heartbeats(1);
    let until_us = network.node(1).lease_until_us().expect("no lease");
    network.isolate(1);
    let mut now_us = LEASE.refusal_us;
    while network.node(2).role() != Role::Leader {
        set_all(&mut network, now_us);
        network.campaign(2);
        network.campaign(3);
        network.campaign(2);
        now_us += 10_000;
    }
    assert!(now_us > until_us, "{now_us} {until_us}");
    network.propose(2, "the old leader does not know this");
    network.read_index(1, 9);
    assert_eq!(network.member(1).reads, []);
}

#[test]
fn lease_works_with_heartbeat_as_append() {
    let mut network = Network::with_config(3, |config| Config {
        heartbeat_as_append: true,
        ..with_lease(config)
    });
    for id in 1..=3 {
        network.node_mut(id).set_clock(LEASE.refusal_us);
    }
    network.campaign(1);
    network.send_heartbeats(1);
    assert!(network.node(1).lease_until_us().is_some());
    network.read_index(1, 7);
    assert_eq!(network.member(1).reads, [read_state(7, 1)]);
}

#[test]
fn timeouts_cannot_change_with_leases_enabled() {
    let mut node = node_with_lease(1);
    assert_eq!(node.set_timing(10, 1), Ok(()));
    assert_eq!(node.set_timing(20, 1), Err(ConfigError::LeaseHeld));
    assert_eq!(node.set_timing(10, 2), Err(ConfigError::LeaseHeld));
    assert_eq!(node.timer().timeout() / 10, 1);
}
