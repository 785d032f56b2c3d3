//! Tests for `ValidatePeer`. The scheduler responds only if the peer was removed.

use scheduler::Refused;
use types::{
    id::{RegionId, StoreId},
    io::Input,
    scheduler::{FromScheduler, ToScheduler},
    store::{PeerMeta, Region, RegionEpoch},
};

use crate::support::{Rig, epoch, first_region, heartbeat, passive, peer, store};

/// The first region, after peer 3 was replaced by peer 4.
fn later() -> Region {
    let mut region = first_region();
    region.epoch = epoch(3, 2);
    region.peers[2] = peer(4, 4);
    region
}

/// Returns a scheduler that has seen the region after this change.
fn updated_scheduler() -> Rig {
    let mut rig = Rig::new(passive());
    assert_eq!(rig.region_heartbeat(&heartbeat(&later())), []);
    rig
}

fn asks(region: u64, at: RegionEpoch, who: PeerMeta) -> Input {
    Input::ToScheduler {
        from: who.store,
        message: ToScheduler::ValidatePeer {
            region: RegionId::new(region),
            epoch: at,
            peer: who,
        },
    }
}

fn answers(rig: &mut Rig, input: Input) -> Vec<(StoreId, FromScheduler)> {
    rig.give(vec![input]).from_scheduler
}

fn yes(who: PeerMeta) -> (StoreId, FromScheduler) {
    let (region, peer) = (later(), who.id);
    (who.store, FromScheduler::Removed { region, peer })
}

#[test]
fn removed_peer_with_stale_epoch_is_notified() {
    let mut rig = updated_scheduler();
    let gone = peer(3, 3);
    for at in [epoch(1, 1), epoch(2, 1), epoch(2, 9)] {
        assert_eq!(answers(&mut rig, asks(1, at, gone)), [yes(gone)]);
    }
    rig.restart().expect("a sound disk");
    assert_eq!(answers(&mut rig, asks(1, epoch(1, 1), gone)), [yes(gone)]);
}

#[test]
fn current_or_joining_peer_gets_no_response() {
    let mut rig = updated_scheduler();
    let still_there = asks(1, epoch(1, 1), peer(2, 2));
    assert_eq!(answers(&mut rig, still_there), []);
    // Peer 5 may have joined in a change that the scheduler has not seen yet.
    for at in [epoch(3, 1), epoch(3, 2), epoch(4, 1)] {
        assert_eq!(answers(&mut rig, asks(1, at, peer(5, 5))), []);
    }
    assert_eq!(rig.scheduler.refused().len(), 0);
}

#[test]
fn unknown_region_or_wrong_store_is_rejected() {
    let mut rig = updated_scheduler();
    let gone = peer(3, 3);
    assert_eq!(answers(&mut rig, asks(9, epoch(1, 1), gone)), []);
    let refused = rig.scheduler.refused().get(&Refused::UnknownRegion);
    assert_eq!(refused, Some(&1));
    let Input::ToScheduler { message, .. } = asks(1, epoch(1, 1), gone) else {
        unreachable!()
    };
    let from = store(2);
    assert_eq!(answers(&mut rig, Input::ToScheduler { from, message }), []);
    let refused = rig.scheduler.refused().get(&Refused::UnknownMember);
    assert_eq!(refused, Some(&1));
}

#[test]
fn stale_leader_is_notified_only_if_removed() {
    let mut rig = updated_scheduler();
    let mut message = heartbeat(&first_region());
    message.leader = peer(3, 3);
    assert_eq!(rig.region_heartbeat(&message), [yes(message.leader)]);
    message.leader = peer(2, 2);
    assert_eq!(rig.region_heartbeat(&message), []);
    let refused = rig.scheduler.refused().get(&Refused::StaleHeartbeat);
    assert_eq!(refused, Some(&2));
}
