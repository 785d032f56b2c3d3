//! Operators: steps are sent one by one, repeated until they are done, and cancelled in time.

use types::{
    id::{PeerId, RegionId},
    scheduler::{
        FromScheduler, OperatorEnd, OperatorReason, OperatorRequest, OperatorStep, RegionHeartbeat,
        SchedulerOptions,
    },
    store::PeerMeta,
};

use scheduler::Refused;

use crate::support::{
    Rig, SECOND, epoch, first_region, heartbeat, only_step, passive, peer, region, store,
};

const R1: RegionId = RegionId::new(1);

fn add_peer(on: u64) -> OperatorRequest {
    OperatorRequest::AddPeer {
        region: R1,
        store: store(on),
    }
}

/// A scheduler without repair and balancing. Region 1 and stores 1 to 5 have reported.
fn rig(options: SchedulerOptions) -> Rig {
    let mut rig = Rig::new(options);
    rig.stores_report(&[1, 2, 3, 4, 5]);
    assert_eq!(rig.region_heartbeat(&heartbeat(&first_region())), []);
    rig
}

fn last_end(rig: &Rig) -> Option<OperatorEnd> {
    rig.scheduler.operators().ended().last()?.end
}

/// Requests a new peer on store 4. Returns the peer that the region's leader is told to add.
fn order_peer(rig: &mut Rig) -> PeerMeta {
    match only_step(&rig.by_hand(add_peer(4))) {
        (_, OperatorStep::AddPeer { peer }) => peer,
        other => panic!("another step: {other:?}"),
    }
}

/// Region 1 after this peer was added.
fn with(peer: PeerMeta) -> RegionHeartbeat {
    let mut message = heartbeat(&first_region());
    message.region.peers.push(peer);
    message.region.epoch.conf_ver += 1;
    message
}

#[test]
fn a_peer_is_added_once_it_is_there_and_has_caught_up() {
    let mut rig = rig(passive());
    let (to, step) = only_step(&rig.by_hand(add_peer(4)));
    let added = match step {
        OperatorStep::AddPeer { peer } => peer,
        other => panic!("another step: {other:?}"),
    };
    assert_eq!((to, added.store), (store(1), store(4)));
    // The step is repeated until the peer exists and has caught up.
    let again = rig.region_heartbeat(&heartbeat(&first_region()));
    assert_eq!(only_step(&again), (store(1), step.clone()));
    let mut message = with(added);
    message.pending = vec![added.id];
    let again = rig.region_heartbeat(&message);
    assert_eq!(only_step(&again).1, step);
    match &again[0].1 {
        FromScheduler::Step { epoch: at, .. } => assert_eq!(*at, epoch(2, 1)),
        other => panic!("another message: {other:?}"),
    }
    message.pending.clear();
    assert_eq!(rig.region_heartbeat(&message), []);
    assert_eq!(last_end(&rig), Some(OperatorEnd::Finished));
    assert_eq!(rig.region_heartbeat(&message), []);
}

#[test]
fn a_step_goes_to_the_current_leader() {
    let mut rig = rig(passive());
    let (_, step) = only_step(&rig.by_hand(add_peer(4)));
    let mut message = heartbeat(&first_region());
    message.leader = peer(2, 2);
    assert_eq!(only_step(&rig.region_heartbeat(&message)), (store(2), step));
}

#[test]
fn a_leader_that_is_moved_transfers_its_leadership_first() {
    let mut rig = rig(passive());
    let request = OperatorRequest::MovePeer {
        region: R1,
        from: store(1),
        to: store(4),
    };
    let (_, step) = only_step(&rig.by_hand(request));
    let added = match step {
        OperatorStep::AddPeer { peer } => peer,
        other => panic!("another step: {other:?}"),
    };
    let mut message = with(added);
    let transfer = OperatorStep::TransferLeader { to: peer(2, 2) };
    assert_eq!(
        only_step(&rig.region_heartbeat(&message)),
        (store(1), transfer)
    );
    message.leader = peer(2, 2);
    let removal = OperatorStep::RemovePeer { peer: peer(1, 1) };
    assert_eq!(
        only_step(&rig.region_heartbeat(&message)),
        (store(2), removal)
    );
    message.region.peers.remove(0);
    message.region.epoch.conf_ver += 1;
    assert_eq!(rig.region_heartbeat(&message), []);
    assert_eq!(last_end(&rig), Some(OperatorEnd::Finished));
}

#[test]
fn only_a_follower_that_is_up_to_date_and_within_reach_takes_over() {
    let request = OperatorRequest::RemovePeer {
        region: R1,
        store: store(1),
    };
    let transfer_to = |rig: &mut Rig| match rig.by_hand(request.clone()).as_slice() {
        [] => None,
        words => Some(only_step(words).1),
    };
    let mut rig = rig(passive());
    let first = OperatorStep::TransferLeader { to: peer(2, 2) };
    assert_eq!(transfer_to(&mut rig), Some(first));
    let mut message = heartbeat(&first_region());
    message.pending = vec![PeerId::new(2)];
    rig.region_heartbeat(&message);
    let second = OperatorStep::TransferLeader { to: peer(3, 3) };
    assert_eq!(transfer_to(&mut rig), Some(second));
    // Store 3 is silent and peer 2 is pending, so no peer can take over.
    rig.now = rig.now.plus(19 * SECOND);
    rig.stores_report(&[1, 2]);
    rig.now = rig.now.plus(SECOND);
    assert_eq!(transfer_to(&mut rig), None);
}

#[test]
fn a_learner_gets_its_vote_once_it_has_caught_up() {
    let mut rig = rig(SchedulerOptions {
        via_learner: true,
        ..passive()
    });
    let (_, step) = only_step(&rig.by_hand(add_peer(4)));
    let added = match step {
        OperatorStep::AddLearner { peer } => peer,
        other => panic!("another step: {other:?}"),
    };
    let mut message = with(added);
    message.learners = vec![added.id];
    message.pending = vec![added.id];
    let (_, again) = only_step(&rig.region_heartbeat(&message));
    assert_eq!(again, OperatorStep::AddLearner { peer: added });
    message.pending.clear();
    let (_, promotion) = only_step(&rig.region_heartbeat(&message));
    assert_eq!(promotion, OperatorStep::PromoteLearner { peer: added });
    message.learners.clear();
    message.region.epoch.conf_ver += 1;
    assert_eq!(rig.region_heartbeat(&message), []);
    assert_eq!(last_end(&rig), Some(OperatorEnd::Finished));
}

#[test]
fn a_transfer_is_given_up_after_ten_seconds_and_a_move_after_ten_minutes() {
    let mut rig = rig(SchedulerOptions {
        disconnected_us: 1_000 * SECOND,
        ..passive()
    });
    let to = store(2);
    let transfer = OperatorRequest::TransferLeader { region: R1, to };
    for (request, allowed_us) in [(transfer, 10 * SECOND), (add_peer(4), 600 * SECOND)] {
        assert_eq!(rig.by_hand(request).len(), 1);
        assert_eq!(rig.wake_at, Some(rig.now.plus(allowed_us)));
        assert_eq!(rig.pass(allowed_us - 1), []);
        assert_eq!(rig.region_heartbeat(&heartbeat(&first_region())).len(), 1);
        if allowed_us > 10 * SECOND {
            assert_eq!(rig.pass(1), []);
        } else {
            rig.now = rig.now.plus(1);
        }
        assert_eq!(rig.region_heartbeat(&heartbeat(&first_region())), []);
        assert_eq!(last_end(&rig), Some(OperatorEnd::TimedOut));
        assert_eq!(rig.region_heartbeat(&heartbeat(&first_region())), []);
        assert_eq!(rig.wake_at, None);
    }
}

#[test]
fn a_replica_for_a_store_that_falls_silent_is_given_up_when_it_counts_as_out_of_reach() {
    let mut rig = rig(passive());
    let added = order_peer(&mut rig);
    let allowed_us = passive().disconnected_us;
    assert_eq!(rig.wake_at, Some(rig.now.plus(allowed_us)));
    rig.pass(allowed_us - 1);
    let mut message = with(added);
    message.pending = vec![added.id];
    assert_eq!(rig.region_heartbeat(&message).len(), 1);
    // The region already has this replica, so it must be removed.
    let goes = OperatorStep::RemovePeer { peer: added };
    assert_eq!(only_step(&rig.pass(1)), (store(1), goes.clone()));
    assert_eq!(last_end(&rig), Some(OperatorEnd::OutOfReach));
    assert_eq!(only_step(&rig.region_heartbeat(&message)).1, goes);
    let mut message = heartbeat(&first_region());
    message.region.epoch.conf_ver += 2;
    assert_eq!(rig.region_heartbeat(&message), []);
    assert_eq!(last_end(&rig), Some(OperatorEnd::Finished));
    assert_eq!(rig.wake_at, None);
}

#[test]
fn a_replica_that_joins_after_its_operator_ended_is_removed() {
    let mut rig = rig(passive());
    let added = order_peer(&mut rig);
    // The leader has received the step, but has not reported its result.
    assert_eq!(rig.pass(passive().disconnected_us), []);
    assert_eq!(last_end(&rig), Some(OperatorEnd::OutOfReach));
    assert_eq!(rig.region_heartbeat(&heartbeat(&first_region())), []);
    let goes = OperatorStep::RemovePeer { peer: added };
    assert_eq!(only_step(&rig.region_heartbeat(&with(added))).1, goes);
    // The scheduler does this only once. Later, a user may want this replica.
    rig.by_hand(OperatorRequest::Cancel { region: R1 });
    assert_eq!(rig.region_heartbeat(&with(added)), []);
}

#[test]
fn a_third_replica_stays_though_its_store_falls_silent() {
    let mut rig = rig(passive());
    let mut two = first_region();
    two.peers.pop();
    two.epoch.conf_ver += 1;
    rig.region_heartbeat(&heartbeat(&two));
    let added = order_peer(&mut rig);
    two.peers.push(added);
    two.epoch.conf_ver += 1;
    let mut message = heartbeat(&two);
    message.pending = vec![added.id];
    assert_eq!(rig.region_heartbeat(&message).len(), 1);
    assert_eq!(rig.pass(passive().disconnected_us), []);
    assert_eq!(last_end(&rig), Some(OperatorEnd::OutOfReach));
    assert_eq!(rig.region_heartbeat(&message), []);
}

#[test]
fn a_request_of_a_user_for_an_unreachable_store_is_refused() {
    let mut rig = rig(passive());
    rig.pass(passive().disconnected_us - 1);
    rig.stores_report(&[1, 2, 5]);
    rig.pass(1);
    let moved = OperatorRequest::MovePeer {
        region: R1,
        from: store(2),
        to: store(4),
    };
    let led = OperatorRequest::TransferLeader {
        region: R1,
        to: store(3),
    };
    for request in [add_peer(4), moved, led] {
        assert_eq!(rig.by_hand(request.clone()), [], "{request:?}");
    }
    assert_eq!(rig.scheduler.refused()[&Refused::Impossible], 3);
    assert_eq!(rig.by_hand(add_peer(5)).len(), 1);
}

#[test]
fn a_move_whose_next_leader_falls_silent_is_given_up_when_it_counts_as_out_of_reach() {
    let mut rig = rig(SchedulerOptions {
        leader_operator_us: 1_000 * SECOND,
        ..passive()
    });
    let (from, to) = (store(1), store(4));
    let moved = OperatorRequest::MovePeer {
        region: R1,
        from,
        to,
    };
    let (_, step) = only_step(&rig.by_hand(moved));
    let OperatorStep::AddPeer { peer: added } = step else {
        panic!("another step: {step:?}")
    };
    // The region has its new replica. Now the leadership must leave the old one.
    let message = with(added);
    let (_, step) = only_step(&rig.region_heartbeat(&message));
    let OperatorStep::TransferLeader { to } = step else {
        panic!("another step: {step:?}")
    };
    rig.pass(passive().disconnected_us - 1);
    let others = (1..=5).filter(|other| store(*other) != to.store);
    rig.stores_report(&others.collect::<Vec<_>>());
    assert_eq!(rig.region_heartbeat(&message).len(), 1);
    // The region has one replica too many, so the new one is removed.
    let goes = OperatorStep::RemovePeer { peer: added };
    assert_eq!(only_step(&rig.pass(1)).1, goes);
    assert_eq!(last_end(&rig), Some(OperatorEnd::OutOfReach));
}

#[test]
fn a_replica_that_does_not_catch_up_in_time_is_removed() {
    let mut rig = rig(SchedulerOptions {
        disconnected_us: 1_000 * SECOND,
        ..passive()
    });
    let added = order_peer(&mut rig);
    let mut message = with(added);
    message.pending = vec![added.id];
    rig.now = rig.now.plus(600 * SECOND);
    // The leader reports exactly when the time is over.
    let goes = OperatorStep::RemovePeer { peer: added };
    assert_eq!(only_step(&rig.region_heartbeat(&message)).1, goes);
    assert_eq!(last_end(&rig), Some(OperatorEnd::TimedOut));
}

#[test]
fn an_operator_that_is_done_in_its_last_moment_is_finished() {
    let mut rig = rig(passive());
    let to = store(2);
    rig.by_hand(OperatorRequest::TransferLeader { region: R1, to });
    rig.now = rig.now.plus(10 * SECOND);
    let mut message = heartbeat(&first_region());
    message.leader = peer(2, 2);
    assert_eq!(rig.region_heartbeat(&message), []);
    assert_eq!(last_end(&rig), Some(OperatorEnd::Finished));
}

#[test]
fn another_membership_change_cancels_an_operator() {
    let mut rig = rig(passive());
    rig.by_hand(add_peer(4));
    let foreign = with(peer(77, 5));
    assert_eq!(rig.region_heartbeat(&foreign), []);
    assert_eq!(last_end(&rig), Some(OperatorEnd::Overtaken));
}

#[test]
fn a_split_under_an_operator_does_not_disturb_it() {
    let mut rig = rig(passive());
    let (_, step) = only_step(&rig.by_hand(add_peer(4)));
    let mut message = heartbeat(&first_region());
    message.region.end = b"m".to_vec().into();
    message.region.epoch.version += 1;
    assert_eq!(only_step(&rig.region_heartbeat(&message)).1, step);
}

#[test]
fn a_split_by_hand_is_done_when_the_version_rises() {
    let mut rig = rig(passive());
    for key in [None, Some(b"m".to_vec().into())] {
        let split = OperatorRequest::Split {
            region: R1,
            key: key.clone(),
        };
        let told = only_step(&rig.by_hand(split));
        assert_eq!(told, (store(1), OperatorStep::Split { key }));
    }
    let mut message = heartbeat(&first_region());
    assert_eq!(rig.region_heartbeat(&message).len(), 1);
    message.region.end = b"m".to_vec().into();
    message.region.epoch.version += 1;
    assert_eq!(rig.region_heartbeat(&message), []);
    assert_eq!(last_end(&rig), Some(OperatorEnd::Finished));
}

#[test]
fn a_request_of_a_user_replaces_the_running_operator() {
    let mut rig = rig(passive());
    rig.by_hand(add_peer(4));
    let (_, step) = only_step(&rig.by_hand(add_peer(5)));
    assert!(matches!(step, OperatorStep::AddPeer { peer } if peer.store == store(5)));
    assert_eq!(last_end(&rig), Some(OperatorEnd::CalledOff));
    let running: Vec<_> = rig.scheduler.operators().running().collect();
    assert_eq!(running.len(), 1);
    assert_eq!(running[0].reason(), OperatorReason::ByHand);
    rig.by_hand(OperatorRequest::Cancel { region: R1 });
    assert_eq!(rig.scheduler.operators().running().count(), 0);
    assert_eq!(rig.region_heartbeat(&heartbeat(&first_region())), []);
}

#[test]
fn a_late_step_of_the_previous_operator_does_not_end_the_next_one() {
    let mut rig = rig(passive());
    let (_, first) = only_step(&rig.by_hand(add_peer(4)));
    let (_, second) = only_step(&rig.by_hand(add_peer(5)));
    let OperatorStep::AddPeer { peer } = first else {
        panic!("{first:?}");
    };
    assert_eq!(only_step(&rig.region_heartbeat(&with(peer))).1, second);
}

/// The heartbeats of both halves of region 1 after a split at `m`. Both halves have copies of these
/// peers.
fn cut(peers: &[PeerMeta], conf_ver: u64) -> (RegionHeartbeat, RegionHeartbeat) {
    let of = |id: u64, range, first: u64| {
        let named = |(nth, it): (u64, &PeerMeta)| PeerMeta {
            id: PeerId::new(first + nth),
            ..*it
        };
        let peers: Vec<PeerMeta> = (0..).zip(peers).map(named).collect();
        region(id, range, epoch(conf_ver, 2), &peers)
    };
    let mut parent = of(1, ("", "m"), 0);
    parent.peers = peers.to_vec();
    (heartbeat(&parent), heartbeat(&of(100, ("m", ""), 200)))
}

#[test]
fn a_region_that_is_split_off_during_a_move_is_moved_too() {
    for parent_first in [true, false] {
        let mut rig = rig(passive());
        let moves = OperatorRequest::MovePeer {
            region: R1,
            from: store(3),
            to: store(4),
        };
        let (_, step) = only_step(&rig.by_hand(moves));
        let OperatorStep::AddPeer { peer: added } = step else {
            panic!("{step:?}");
        };
        let mut peers = first_region().peers;
        peers.push(added);
        let mut whole = first_region();
        (whole.peers, whole.epoch.conf_ver) = (peers.clone(), 2);
        rig.region_heartbeat(&heartbeat(&whole));
        let ids = rig.asks_split(&whole, "m");
        let Some(FromScheduler::SplitIds { new_region, .. }) = ids else {
            panic!("{ids:?}");
        };
        let (parent, mut child) = cut(&peers, 2);
        child.region.id = new_region;
        let mut words = Vec::new();
        if parent_first {
            words.extend(rig.region_heartbeat(&parent));
            words.extend(rig.region_heartbeat(&child));
        } else {
            words.extend(rig.region_heartbeat(&child));
            words.extend(rig.region_heartbeat(&parent));
        }
        let removed = words.iter().filter_map(|(_, message)| match message {
            FromScheduler::Step {
                region,
                step: OperatorStep::RemovePeer { peer },
                ..
            } => Some((*region, peer.store)),
            _ => None,
        });
        let removed: std::collections::BTreeSet<_> = removed.collect();
        let expected = [(R1, store(3)), (new_region, store(3))];
        assert_eq!(removed, expected.into(), "{words:?}");
    }
}

#[test]
fn a_surplus_replica_is_removed_after_its_operator_was_cancelled() {
    let mut rig = rig(passive());
    let added = order_peer(&mut rig);
    rig.by_hand(OperatorRequest::Cancel { region: R1 });
    let goes = OperatorStep::RemovePeer { peer: added };
    assert_eq!(only_step(&rig.region_heartbeat(&with(added))).1, goes);
}

#[test]
fn a_split_that_is_not_possible_is_given_up_soon() {
    let mut rig = rig(passive());
    let split = OperatorRequest::Split {
        region: R1,
        key: None,
    };
    rig.by_hand(split);
    let operator = rig.scheduler.operators().running().next().cloned();
    let deadline = operator.map(|operator| operator.deadline().get());
    assert_eq!(deadline, Some(rig.now.get() + passive().leader_operator_us));
}

#[test]
fn an_operator_ends_with_its_region() {
    let mut rig = rig(passive());
    rig.by_hand(add_peer(4));
    let other = region(9, ("", ""), epoch(2, 2), &[peer(11, 2)]);
    rig.region_heartbeat(&heartbeat(&other));
    assert_eq!(last_end(&rig), Some(OperatorEnd::RegionGone));
}

#[test]
fn an_impossible_request_is_refused() {
    let mut rig = rig(passive());
    let (r1, r9) = (R1, RegionId::new(9));
    let remove = |on| OperatorRequest::RemovePeer {
        region: r1,
        store: store(on),
    };
    let move_peer = |from, to| OperatorRequest::MovePeer {
        region: r1,
        from: store(from),
        to: store(to),
    };
    let lead = |on| OperatorRequest::TransferLeader {
        region: r1,
        to: store(on),
    };
    let split = |key: &[u8]| OperatorRequest::Split {
        region: r1,
        key: Some(key.to_vec().into()),
    };
    let impossible = [
        add_peer(1),
        add_peer(42),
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
        assert_eq!(rig.by_hand(request.clone()), [], "{request:?}");
    }
    assert_eq!(
        rig.by_hand(OperatorRequest::Split {
            region: r9,
            key: None
        }),
        []
    );
    assert_eq!(rig.scheduler.refused()[&Refused::Impossible], count + 1);
    assert_eq!(rig.scheduler.operators().running().count(), 0);
}

#[test]
fn the_last_voter_of_a_region_is_never_removed() {
    let mut rig = rig(passive());
    let mut message = heartbeat(&first_region());
    message.region.epoch.conf_ver = 3;
    message.region.peers.truncate(2);
    message.learners = vec![PeerId::new(2)];
    rig.region_heartbeat(&message);
    let request = OperatorRequest::RemovePeer {
        region: R1,
        store: store(1),
    };
    assert_eq!(rig.by_hand(request), []);
    let request = OperatorRequest::RemovePeer {
        region: R1,
        store: store(2),
    };
    let removal = OperatorStep::RemovePeer { peer: peer(2, 2) };
    assert_eq!(only_step(&rig.by_hand(request)), (store(1), removal));
}

#[test]
fn a_restarted_scheduler_has_no_operators() {
    let mut rig = rig(passive());
    rig.by_hand(add_peer(4));
    rig.restart().expect("its disk is sound");
    assert_eq!(rig.region_heartbeat(&heartbeat(&first_region())), []);
}
