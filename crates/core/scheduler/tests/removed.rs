//! Tests for `ValidatePeer`. The scheduler responds only if the peer was removed.

use scheduler::Refused;
use types::{
    id::{RegionId, StoreId},
    io::Input,
    scheduler::{FromScheduler, ToScheduler},
    store::{PeerMeta, Region, RegionEpoch},
};

use crate::support::{Harness, epoch, first_region, heartbeat, passive_options, peer, store};

/// The first region, after peer 3 was replaced by peer 4.
fn region_after_replacement() -> Region {
    let mut region = first_region();
    region.epoch = epoch(3, 2);
    region.peers[2] = peer(4, 4);
    region
}

/// Returns a scheduler that has received a heartbeat in which peer 4 has replaced peer 3.
fn scheduler_after_replacement() -> Harness {
    let mut rig = Harness::new(passive_options());
    assert_eq!(rig.send_heartbeat(&heartbeat(&region_after_replacement())), []);
    rig
}

fn validate_peer_input(region: u64, at: RegionEpoch, peer_meta: PeerMeta) -> Input {
    Input::ToScheduler {
        from: peer_meta.store,
        message: ToScheduler::ValidatePeer {
            region: RegionId::new(region),
            epoch: at,
            peer: peer_meta,
        },
    }
}

fn responses_to(rig: &mut Harness, input: Input) -> Vec<(StoreId, FromScheduler)> {
    rig.deliver(vec![input]).from_scheduler
}

fn removal_notice(peer_meta: PeerMeta) -> (StoreId, FromScheduler) {
    let (region, peer) = (region_after_replacement(), peer_meta.id);
    (peer_meta.store, FromScheduler::Removed { region, peer })
}

#[test]
fn removed_peer_with_stale_epoch_is_notified() {
    let mut rig = scheduler_after_replacement();
    let removed = peer(3, 3);
    for at in [epoch(1, 1), epoch(2, 1), epoch(2, 9)] {
        assert_eq!(
            responses_to(&mut rig, validate_peer_input(1, at, removed)),
            [removal_notice(removed)]
        );
    }
    rig.restart().expect("restart should succeed");
    assert_eq!(
        responses_to(&mut rig, validate_peer_input(1, epoch(1, 1), removed)),
        [removal_notice(removed)]
    );
}

#[test]
fn current_or_joining_peer_gets_no_response() {
    let mut rig = scheduler_after_replacement();
    let from_member = validate_peer_input(1, epoch(1, 1), peer(2, 2));
    assert_eq!(responses_to(&mut rig, from_member), []);
    // Peer 5 may have joined in a change that the scheduler has not seen yet.
    for at in [epoch(3, 1), epoch(3, 2), epoch(4, 1)] {
        assert_eq!(responses_to(&mut rig, validate_peer_input(1, at, peer(5, 5))), []);
    }
    assert_eq!(rig.scheduler.refusal_counts().len(), 0);
}

#[test]
fn unknown_region_is_referred_and_wrong_store_is_rejected() {
    let mut rig = scheduler_after_replacement();
    let removed = peer(3, 3);
    let responses = responses_to(&mut rig, validate_peer_input(9, epoch(1, 1), removed));
    let [(_, FromScheduler::RegionUnknown { stores, .. })] = &responses[..] else {
        panic!("{responses:?}");
    };
    assert!(!stores.is_empty() && !stores.contains(&removed.store));
    let Input::ToScheduler { message, .. } = validate_peer_input(1, epoch(1, 1), removed) else {
        unreachable!()
    };
    let from = store(2);
    assert_eq!(responses_to(&mut rig, Input::ToScheduler { from, message }), []);
    let refused = rig.scheduler.refusal_counts().get(&Refused::UnknownMember);
    assert_eq!(refused, Some(&1));
}

#[test]
fn stale_leader_is_notified_only_if_removed() {
    let mut rig = scheduler_after_replacement();
    let mut message = heartbeat(&first_region());
    message.leader = peer(3, 3);
    assert_eq!(rig.send_heartbeat(&message), [removal_notice(message.leader)]);
    message.leader = peer(2, 2);
    assert_eq!(rig.send_heartbeat(&message), []);
    let refused = rig.scheduler.refusal_counts().get(&Refused::StaleHeartbeat);
    assert_eq!(refused, Some(&2));
}
