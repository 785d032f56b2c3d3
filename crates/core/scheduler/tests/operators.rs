//! Tests that operator steps are sent in order, resent until they complete, and canceled on
//! timeout.

use types::{
    admin::{AdminError, AdminState},
    id::{PeerId, RegionId},
    io::Input,
    scheduler::{
        DownPeer, FromScheduler, OperatorEnd, OperatorReason, OperatorRequest, OperatorStep,
        RegionHeartbeat, SchedulerOptions, ToScheduler,
    },
    store::PeerMeta,
};

use scheduler::Refused;

use crate::support::{
    Harness, SECOND_US, epoch, expect_single_step, first_region, heartbeat, heartbeat_input,
    passive_options, peer, region, store,
};

const R1: RegionId = RegionId::new(1);

fn add_peer_request(on: u64) -> OperatorRequest {
    OperatorRequest::AddPeer { region: R1, store: store(on) }
}

/// Returns a scheduler that has received heartbeats from region 1 and from stores 1 to 5.
fn scheduler_with_five_stores(options: SchedulerOptions) -> Harness {
    let mut rig = Harness::new(options);
    rig.send_store_heartbeats(&[1, 2, 3, 4, 5]);
    assert_eq!(rig.send_heartbeat(&heartbeat(&first_region())), []);
    rig
}

fn last_operator_outcome(rig: &Harness) -> Option<OperatorEnd> {
    rig.scheduler.operators().ended().last()?.end
}

/// Requests a new peer on store 4, and returns the peer from the resulting `AddPeer` step.
fn request_new_peer(rig: &mut Harness) -> PeerMeta {
    match expect_single_step(&rig.request_operator(add_peer_request(4))) {
        (_, OperatorStep::AddPeer { peer }) => peer,
        other => panic!("unexpected step: {other:?}"),
    }
}

/// Returns a heartbeat for region 1 with `peer` added.
fn heartbeat_with_peer(peer: PeerMeta) -> RegionHeartbeat {
    let mut message = heartbeat(&first_region());
    message.region.peers.push(peer);
    message.region.epoch.conf_ver += 1;
    message
}

#[test]
fn add_peer_operator_finishes_when_peer_catches_up() {
    let mut rig = scheduler_with_five_stores(passive_options());
    let (to, step) = expect_single_step(&rig.request_operator(add_peer_request(4)));
    let added = match step {
        OperatorStep::AddPeer { peer } => peer,
        other => panic!("unexpected step: {other:?}"),
    };
    assert_eq!((to, added.store), (store(1), store(4)));
    // The step is repeated until the peer exists and has caught up.
    let again = rig.send_heartbeat(&heartbeat(&first_region()));
    assert_eq!(expect_single_step(&again), (store(1), step.clone()));
    let mut message = heartbeat_with_peer(added);
    message.pending = vec![added.id];
    let again = rig.send_heartbeat(&message);
    assert_eq!(expect_single_step(&again).1, step);
    match &again[0].1 {
        FromScheduler::Step { epoch: at, .. } => assert_eq!(*at, epoch(2, 1)),
        other => panic!("unexpected message: {other:?}"),
    }
    message.pending.clear();
    assert_eq!(rig.send_heartbeat(&message), []);
    assert_eq!(last_operator_outcome(&rig), Some(OperatorEnd::Finished));
    assert_eq!(rig.send_heartbeat(&message), []);
}

#[test]
fn step_is_sent_to_current_leader() {
    let mut rig = scheduler_with_five_stores(passive_options());
    let (_, step) = expect_single_step(&rig.request_operator(add_peer_request(4)));
    let mut message = heartbeat(&first_region());
    message.leader = peer(2, 2);
    assert_eq!(expect_single_step(&rig.send_heartbeat(&message)), (store(2), step));
}

#[test]
fn moving_leader_replica_transfers_leadership_first() {
    let mut rig = scheduler_with_five_stores(passive_options());
    let request = OperatorRequest::MovePeer { region: R1, from: store(1), to: store(4) };
    let (_, step) = expect_single_step(&rig.request_operator(request));
    let added = match step {
        OperatorStep::AddPeer { peer } => peer,
        other => panic!("unexpected step: {other:?}"),
    };
    let mut message = heartbeat_with_peer(added);
    let transfer = OperatorStep::TransferLeader { to: peer(2, 2) };
    assert_eq!(expect_single_step(&rig.send_heartbeat(&message)), (store(1), transfer));
    message.leader = peer(2, 2);
    let removal = OperatorStep::RemovePeer { peer: peer(1, 1) };
    assert_eq!(expect_single_step(&rig.send_heartbeat(&message)), (store(2), removal));
    message.region.peers.remove(0);
    message.region.epoch.conf_ver += 1;
    assert_eq!(rig.send_heartbeat(&message), []);
    assert_eq!(last_operator_outcome(&rig), Some(OperatorEnd::Finished));
}

#[test]
fn transferee_must_be_reachable_and_is_preferably_up_to_date() {
    let request = OperatorRequest::RemovePeer { region: R1, store: store(1) };
    let transfer_to = |rig: &mut Harness| match rig.request_operator(request.clone()).as_slice() {
        [] => None,
        messages => Some(expect_single_step(messages).1),
    };
    let mut rig = scheduler_with_five_stores(passive_options());
    let first = OperatorStep::TransferLeader { to: peer(2, 2) };
    assert_eq!(transfer_to(&mut rig), Some(first.clone()));
    let mut message = heartbeat(&first_region());
    message.pending = vec![PeerId::new(2)];
    rig.send_heartbeat(&message);
    let second = OperatorStep::TransferLeader { to: peer(3, 3) };
    assert_eq!(transfer_to(&mut rig), Some(second));
    // Store 3 is disconnected now, so peer 2 has to catch up and take over.
    rig.now = rig.now.plus(19 * SECOND_US);
    rig.send_store_heartbeats(&[1, 2]);
    rig.now = rig.now.plus(SECOND_US);
    assert_eq!(transfer_to(&mut rig), Some(first));
}

#[test]
fn learner_is_promoted_after_catching_up() {
    let mut rig =
        scheduler_with_five_stores(SchedulerOptions { via_learner: true, ..passive_options() });
    let (_, step) = expect_single_step(&rig.request_operator(add_peer_request(4)));
    let added = match step {
        OperatorStep::AddLearner { peer } => peer,
        other => panic!("unexpected step: {other:?}"),
    };
    let mut message = heartbeat_with_peer(added);
    message.learners = vec![added.id];
    message.pending = vec![added.id];
    let (_, again) = expect_single_step(&rig.send_heartbeat(&message));
    assert_eq!(again, OperatorStep::AddLearner { peer: added });
    message.pending.clear();
    let (_, promotion) = expect_single_step(&rig.send_heartbeat(&message));
    assert_eq!(promotion, OperatorStep::PromoteLearner { peer: added });
    message.learners.clear();
    message.region.epoch.conf_ver += 1;
    assert_eq!(rig.send_heartbeat(&message), []);
    assert_eq!(last_operator_outcome(&rig), Some(OperatorEnd::Finished));
}

#[test]
fn operator_timeout_depends_on_its_kind() {
    let mut rig = scheduler_with_five_stores(SchedulerOptions {
        disconnected_us: 1_000 * SECOND_US,
        ..passive_options()
    });
    let to = store(2);
    let transfer = OperatorRequest::TransferLeader { region: R1, to };
    for (request, timeout_us) in
        [(transfer, 10 * SECOND_US), (add_peer_request(4), 600 * SECOND_US)]
    {
        assert_eq!(rig.request_operator(request).len(), 1);
        assert_eq!(rig.wake_at, Some(rig.now.plus(timeout_us)));
        assert_eq!(rig.advance_us(timeout_us - 1), []);
        assert_eq!(rig.send_heartbeat(&heartbeat(&first_region())).len(), 1);
        if timeout_us > 10 * SECOND_US {
            assert_eq!(rig.advance_us(1), []);
        } else {
            rig.now = rig.now.plus(1);
        }
        assert_eq!(rig.send_heartbeat(&heartbeat(&first_region())), []);
        assert_eq!(last_operator_outcome(&rig), Some(OperatorEnd::TimedOut));
        assert_eq!(rig.send_heartbeat(&heartbeat(&first_region())), []);
        assert_eq!(rig.wake_at, None);
    }
}

#[test]
fn add_peer_is_canceled_when_target_disconnects() {
    let mut rig = scheduler_with_five_stores(passive_options());
    let added = request_new_peer(&mut rig);
    let timeout_us = passive_options().disconnected_us;
    assert_eq!(rig.wake_at, Some(rig.now.plus(timeout_us)));
    rig.advance_us(timeout_us - 1);
    let mut message = heartbeat_with_peer(added);
    message.pending = vec![added.id];
    assert_eq!(rig.send_heartbeat(&message).len(), 1);
    // The new replica has already joined the region, so the scheduler must remove it.
    let removal = OperatorStep::RemovePeer { peer: added };
    assert_eq!(expect_single_step(&rig.advance_us(1)), (store(1), removal.clone()));
    assert_eq!(last_operator_outcome(&rig), Some(OperatorEnd::Unreachable));
    assert_eq!(expect_single_step(&rig.send_heartbeat(&message)).1, removal);
    let mut message = heartbeat(&first_region());
    message.region.epoch.conf_ver += 2;
    assert_eq!(rig.send_heartbeat(&message), []);
    assert_eq!(last_operator_outcome(&rig), Some(OperatorEnd::Finished));
    assert_eq!(rig.wake_at, None);
}

#[test]
fn replica_added_after_operator_ended_is_removed() {
    let mut rig = scheduler_with_five_stores(passive_options());
    let added = request_new_peer(&mut rig);
    // The leader has received the step, but has not reported its result.
    assert_eq!(rig.advance_us(passive_options().disconnected_us), []);
    assert_eq!(last_operator_outcome(&rig), Some(OperatorEnd::Unreachable));
    assert_eq!(rig.send_heartbeat(&heartbeat(&first_region())), []);
    let removal = OperatorStep::RemovePeer { peer: added };
    assert_eq!(expect_single_step(&rig.send_heartbeat(&heartbeat_with_peer(added))).1, removal);
    // The removal is attempted only once, because a user may later want this replica.
    rig.request_operator(OperatorRequest::Cancel { region: R1 });
    assert_eq!(rig.send_heartbeat(&heartbeat_with_peer(added)), []);
}

#[test]
fn added_peer_is_kept_if_removal_would_not_shrink_quorum() {
    let mut rig = scheduler_with_five_stores(passive_options());
    let mut two = first_region();
    two.peers.pop();
    two.epoch.conf_ver += 1;
    rig.send_heartbeat(&heartbeat(&two));
    let added = request_new_peer(&mut rig);
    two.peers.push(added);
    two.epoch.conf_ver += 1;
    let mut message = heartbeat(&two);
    message.pending = vec![added.id];
    assert_eq!(rig.send_heartbeat(&message).len(), 1);
    assert_eq!(rig.advance_us(passive_options().disconnected_us), []);
    assert_eq!(last_operator_outcome(&rig), Some(OperatorEnd::Unreachable));
    assert_eq!(rig.send_heartbeat(&message), []);
}

#[test]
fn user_request_for_unreachable_store_is_rejected() {
    let mut rig = scheduler_with_five_stores(passive_options());
    rig.advance_us(passive_options().disconnected_us - 1);
    rig.send_store_heartbeats(&[1, 2, 5]);
    rig.advance_us(1);
    let moved = OperatorRequest::MovePeer { region: R1, from: store(2), to: store(4) };
    let transfer = OperatorRequest::TransferLeader { region: R1, to: store(3) };
    for request in [add_peer_request(4), moved, transfer] {
        assert_eq!(rig.request_operator(request.clone()), [], "{request:?}");
    }
    assert_eq!(rig.scheduler.refusal_counts()[&Refused::InvalidRequest], 3);
    assert_eq!(rig.request_operator(add_peer_request(5)).len(), 1);
}

#[test]
fn move_continues_with_other_successor_when_first_disconnects() {
    let mut rig = scheduler_with_five_stores(SchedulerOptions {
        leader_operator_us: 1_000 * SECOND_US,
        ..passive_options()
    });
    let (from, to) = (store(1), store(4));
    let moved = OperatorRequest::MovePeer { region: R1, from, to };
    let (_, step) = expect_single_step(&rig.request_operator(moved));
    let OperatorStep::AddPeer { peer: added } = step else { panic!("unexpected step: {step:?}") };
    // The new replica is ready, so the next step transfers leadership away from the old one.
    let message = heartbeat_with_peer(added);
    let (_, step) = expect_single_step(&rig.send_heartbeat(&message));
    let OperatorStep::TransferLeader { to } = step else { panic!("unexpected step: {step:?}") };
    rig.advance_us(passive_options().disconnected_us - 1);
    let others = (1..=5).filter(|other| store(*other) != to.store);
    rig.send_store_heartbeats(&others.collect::<Vec<_>>());
    assert_eq!(rig.send_heartbeat(&message).len(), 1);
    assert_eq!(expect_single_step(&rig.advance_us(1)).1, transfer_to(3));
}

fn transfer_to(id: u64) -> OperatorStep {
    OperatorStep::TransferLeader { to: peer(id, id) }
}

const REMOVE_LEADER: OperatorRequest = OperatorRequest::RemovePeer { region: R1, store: store(1) };

#[test]
fn each_successor_is_tried_once_if_it_loses_its_election() {
    let mut rig = scheduler_with_five_stores(passive_options());
    assert_eq!(expect_single_step(&rig.request_operator(REMOVE_LEADER)).1, transfer_to(2));
    let mut message = heartbeat(&first_region());
    message.term = message.term.next();
    assert_eq!(expect_single_step(&rig.send_heartbeat(&message)).1, transfer_to(3));
    message.term = message.term.next();
    let output = rig.deliver(vec![heartbeat_input(&message)]);
    assert_eq!(output.from_scheduler, []);
    let cause = AdminError::TransferFailed(store(3));
    assert_eq!(output.admin_replies[0].state, AdminState::Interrupted(cause));
}

#[test]
fn any_new_leader_lets_removal_of_old_one_continue() {
    let mut rig = scheduler_with_five_stores(passive_options());
    rig.request_operator(REMOVE_LEADER);
    let message = RegionHeartbeat { leader: peer(3, 3), ..heartbeat(&first_region()) };
    let removal = OperatorStep::RemovePeer { peer: peer(1, 1) };
    assert_eq!(expect_single_step(&rig.send_heartbeat(&message)), (store(3), removal));
}

#[test]
fn report_of_isolated_leader_does_not_cancel_operator() {
    let mut rig = scheduler_with_five_stores(passive_options());
    rig.request_operator(REMOVE_LEADER);
    let down = [2, 3].map(|id| DownPeer { id: PeerId::new(id), down_us: 60 * SECOND_US });
    rig.send_heartbeat(&RegionHeartbeat { down: down.to_vec(), ..heartbeat(&first_region()) });
    assert_eq!(last_operator_outcome(&rig), None);
}

#[test]
fn replica_is_removed_when_catch_up_times_out() {
    let mut rig = scheduler_with_five_stores(SchedulerOptions {
        disconnected_us: 1_000 * SECOND_US,
        ..passive_options()
    });
    let added = request_new_peer(&mut rig);
    let mut message = heartbeat_with_peer(added);
    message.pending = vec![added.id];
    rig.now = rig.now.plus(600 * SECOND_US);
    // The heartbeat arrives exactly at the deadline.
    let removal = OperatorStep::RemovePeer { peer: added };
    assert_eq!(expect_single_step(&rig.send_heartbeat(&message)).1, removal);
    assert_eq!(last_operator_outcome(&rig), Some(OperatorEnd::TimedOut));
}

#[test]
fn operator_completed_at_deadline_succeeds() {
    let mut rig = scheduler_with_five_stores(passive_options());
    let to = store(2);
    rig.request_operator(OperatorRequest::TransferLeader { region: R1, to });
    rig.now = rig.now.plus(10 * SECOND_US);
    let mut message = heartbeat(&first_region());
    message.leader = peer(2, 2);
    assert_eq!(rig.send_heartbeat(&message), []);
    assert_eq!(last_operator_outcome(&rig), Some(OperatorEnd::Finished));
}

#[test]
fn concurrent_membership_change_cancels_operator() {
    let mut rig = scheduler_with_five_stores(passive_options());
    rig.request_operator(add_peer_request(4));
    let foreign = heartbeat_with_peer(peer(77, 5));
    assert_eq!(rig.send_heartbeat(&foreign), []);
    assert_eq!(last_operator_outcome(&rig), Some(OperatorEnd::Superseded));
}

#[test]
fn split_does_not_cancel_operator() {
    let mut rig = scheduler_with_five_stores(passive_options());
    let (_, step) = expect_single_step(&rig.request_operator(add_peer_request(4)));
    let mut message = heartbeat(&first_region());
    message.region.end = b"m".to_vec().into();
    message.region.epoch.version += 1;
    assert_eq!(expect_single_step(&rig.send_heartbeat(&message)).1, step);
}

#[test]
fn manual_split_finishes_when_version_increases() {
    let mut rig = scheduler_with_five_stores(passive_options());
    for key in [None, Some(b"m".to_vec().into())] {
        let split = OperatorRequest::Split { region: R1, key: key.clone() };
        let sent = expect_single_step(&rig.request_operator(split));
        assert_eq!(sent, (store(1), OperatorStep::Split { key }));
    }
    let mut message = heartbeat(&first_region());
    assert_eq!(rig.send_heartbeat(&message).len(), 1);
    message.region.end = b"m".to_vec().into();
    message.region.epoch.version += 1;
    assert_eq!(rig.send_heartbeat(&message), []);
    assert_eq!(last_operator_outcome(&rig), Some(OperatorEnd::Finished));
}

#[test]
fn user_request_replaces_running_operator() {
    let mut rig = scheduler_with_five_stores(passive_options());
    rig.request_operator(add_peer_request(4));
    let (_, step) = expect_single_step(&rig.request_operator(add_peer_request(5)));
    assert!(matches!(step, OperatorStep::AddPeer { peer } if peer.store == store(5)));
    assert_eq!(last_operator_outcome(&rig), Some(OperatorEnd::Canceled));
    let running: Vec<_> = rig.scheduler.operators().running().collect();
    assert_eq!(running.len(), 1);
    assert_eq!(running[0].reason(), OperatorReason::Manual);
    rig.request_operator(OperatorRequest::Cancel { region: R1 });
    assert_eq!(rig.scheduler.operators().running().count(), 0);
    assert_eq!(rig.send_heartbeat(&heartbeat(&first_region())), []);
}

#[test]
fn late_step_of_replaced_operator_does_not_cancel_new_one() {
    let mut rig = scheduler_with_five_stores(passive_options());
    let (_, first) = expect_single_step(&rig.request_operator(add_peer_request(4)));
    let (_, second) = expect_single_step(&rig.request_operator(add_peer_request(5)));
    let OperatorStep::AddPeer { peer } = first else {
        panic!("{first:?}");
    };
    assert_eq!(expect_single_step(&rig.send_heartbeat(&heartbeat_with_peer(peer))).1, second);
}

/// Returns the heartbeats of both halves of region 1 after a split at `m`. Each half has a replica
/// on every store in `peers`.
fn split_heartbeats(peers: &[PeerMeta], conf_ver: u64) -> (RegionHeartbeat, RegionHeartbeat) {
    let build = |id: u64, range, first: u64| {
        let renumber =
            |(nth, old): (u64, &PeerMeta)| PeerMeta { id: PeerId::new(first + nth), ..*old };
        let peers: Vec<PeerMeta> = (0..).zip(peers).map(renumber).collect();
        region(id, range, epoch(conf_ver, 2), &peers)
    };
    let mut parent = build(1, ("", "m"), 0);
    parent.peers = peers.to_vec();
    (heartbeat(&parent), heartbeat(&build(100, ("m", ""), 200)))
}

#[test]
fn child_region_inherits_move_after_split() {
    for parent_first in [true, false] {
        let mut rig = scheduler_with_five_stores(passive_options());
        let moves = OperatorRequest::MovePeer { region: R1, from: store(3), to: store(4) };
        let (_, step) = expect_single_step(&rig.request_operator(moves));
        let OperatorStep::AddPeer { peer: added } = step else {
            panic!("{step:?}");
        };
        let mut peers = first_region().peers;
        peers.push(added);
        let mut whole = first_region();
        (whole.peers, whole.epoch.conf_ver) = (peers.clone(), 2);
        rig.send_heartbeat(&heartbeat(&whole));
        let ids = rig.request_split(&whole, "m");
        let Some(FromScheduler::SplitIds { new_region, .. }) = ids else {
            panic!("{ids:?}");
        };
        let (parent, mut child) = split_heartbeats(&peers, 2);
        child.region.id = new_region;
        let mut messages = Vec::new();
        if parent_first {
            messages.extend(rig.send_heartbeat(&parent));
            messages.extend(rig.send_heartbeat(&child));
        } else {
            messages.extend(rig.send_heartbeat(&child));
            messages.extend(rig.send_heartbeat(&parent));
        }
        let removed = messages.iter().filter_map(|(_, message)| match message {
            FromScheduler::Step { region, step: OperatorStep::RemovePeer { peer }, .. } => {
                Some((*region, peer.store))
            }
            _ => None,
        });
        let removed: std::collections::BTreeSet<_> = removed.collect();
        let expected = [(R1, store(3)), (new_region, store(3))];
        assert_eq!(removed, expected.into(), "{messages:?}");
    }
}

#[test]
fn extra_replica_is_removed_after_cancel() {
    let mut rig = scheduler_with_five_stores(passive_options());
    let added = request_new_peer(&mut rig);
    rig.request_operator(OperatorRequest::Cancel { region: R1 });
    let removal = OperatorStep::RemovePeer { peer: added };
    assert_eq!(expect_single_step(&rig.send_heartbeat(&heartbeat_with_peer(added))).1, removal);
}

#[test]
fn split_step_uses_short_timeout() {
    let mut rig = scheduler_with_five_stores(passive_options());
    let split = OperatorRequest::Split { region: R1, key: None };
    rig.request_operator(split);
    let operator = rig.scheduler.operators().running().next().cloned();
    let deadline = operator.map(|operator| operator.deadline().get());
    assert_eq!(deadline, Some(rig.now.get() + passive_options().leader_operator_us));
}

#[test]
fn only_current_leader_ends_a_split_for_too_few_keys() {
    let current = first_region().epoch;
    for (key, from, epoch, end) in [
        (None, 1, current, Some(OperatorEnd::TooFewKeys)),
        (None, 2, current, None),
        (None, 1, epoch(0, 0), None),
        (Some("m".into()), 1, current, None),
    ] {
        let mut rig = scheduler_with_five_stores(passive_options());
        rig.request_operator(OperatorRequest::Split { region: R1, key });
        let message = ToScheduler::TooFewKeys { region: R1, epoch };
        rig.deliver(vec![Input::ToScheduler { from: store(from), message }]);
        assert_eq!(last_operator_outcome(&rig), end, "from S{from} at {epoch}");
    }
}

#[test]
fn operator_ends_when_region_disappears() {
    let mut rig = scheduler_with_five_stores(passive_options());
    rig.request_operator(add_peer_request(4));
    let other = region(9, ("", ""), epoch(2, 2), &[peer(11, 2)]);
    rig.send_heartbeat(&heartbeat(&other));
    assert_eq!(last_operator_outcome(&rig), Some(OperatorEnd::RegionGone));
}

#[test]
fn invalid_requests_are_rejected() {
    let mut rig = scheduler_with_five_stores(passive_options());
    let (r1, r9) = (R1, RegionId::new(9));
    let remove = |on| OperatorRequest::RemovePeer { region: r1, store: store(on) };
    let move_peer =
        |from, to| OperatorRequest::MovePeer { region: r1, from: store(from), to: store(to) };
    let lead = |on| OperatorRequest::TransferLeader { region: r1, to: store(on) };
    let split = |key: &[u8]| OperatorRequest::Split { region: r1, key: Some(key.to_vec().into()) };
    let impossible = [
        add_peer_request(1),
        add_peer_request(42),
        remove(4),
        move_peer(4, 5),
        move_peer(1, 2),
        move_peer(1, 42),
        lead(1),
        lead(4),
        split(b""),
        OperatorRequest::Cancel { region: r1 },
        OperatorRequest::TakeOffline { store: store(42) },
    ];
    let count = impossible.len() as u64;
    for request in impossible {
        assert_eq!(rig.request_operator(request.clone()), [], "{request:?}");
    }
    assert_eq!(rig.request_operator(OperatorRequest::Split { region: r9, key: None }), []);
    assert_eq!(rig.scheduler.refusal_counts()[&Refused::InvalidRequest], count + 1);
    assert_eq!(rig.scheduler.operators().running().count(), 0);
}

#[test]
fn last_voter_is_never_removed() {
    let mut rig = scheduler_with_five_stores(passive_options());
    let mut message = heartbeat(&first_region());
    message.region.epoch.conf_ver = 3;
    message.region.peers.truncate(2);
    message.learners = vec![PeerId::new(2)];
    rig.send_heartbeat(&message);
    let request = OperatorRequest::RemovePeer { region: R1, store: store(1) };
    assert_eq!(rig.request_operator(request), []);
    let request = OperatorRequest::RemovePeer { region: R1, store: store(2) };
    let removal = OperatorStep::RemovePeer { peer: peer(2, 2) };
    assert_eq!(expect_single_step(&rig.request_operator(request)), (store(1), removal));
}

#[test]
fn removal_is_canceled_when_its_peer_becomes_last_voter() {
    let mut rig = scheduler_with_five_stores(passive_options());
    for removed in [3, 2] {
        rig.request_operator(OperatorRequest::RemovePeer { region: R1, store: store(removed) });
    }
    let mut region = first_region();
    region.epoch.conf_ver += 1;
    region.peers = vec![peer(2, 2)];
    assert_eq!(rig.send_heartbeat(&heartbeat(&region)), []);
    assert_eq!(last_operator_outcome(&rig), Some(OperatorEnd::Superseded));
}

#[test]
fn transfer_is_canceled_when_replaced_operator_removes_its_target() {
    let mut rig = scheduler_with_five_stores(passive_options());
    rig.request_operator(OperatorRequest::RemovePeer { region: R1, store: store(3) });
    rig.request_operator(OperatorRequest::TransferLeader { region: R1, to: store(3) });
    let mut region = first_region();
    region.epoch.conf_ver += 1;
    region.peers.truncate(2);
    assert_eq!(rig.send_heartbeat(&heartbeat(&region)), []);
    assert_eq!(last_operator_outcome(&rig), Some(OperatorEnd::Superseded));
}

#[test]
fn addition_is_canceled_when_replaced_operator_adds_to_same_store() {
    let mut rig = scheduler_with_five_stores(passive_options());
    let first = request_new_peer(&mut rig);
    assert_ne!(request_new_peer(&mut rig), first);
    rig.send_heartbeat(&heartbeat_with_peer(first));
    assert_eq!(last_operator_outcome(&rig), Some(OperatorEnd::Superseded));
}

#[test]
fn restart_keeps_only_operators_that_add_a_replica() {
    let remove = OperatorRequest::RemovePeer { region: first_region().id, store: store(3) };
    for (request, steps) in [(add_peer_request(4), 1), (remove, 0)] {
        let mut rig = scheduler_with_five_stores(passive_options());
        rig.request_operator(request);
        rig.restart().expect("restart should succeed");
        assert_eq!(rig.send_heartbeat(&heartbeat(&first_region())).len(), steps);
    }
}
