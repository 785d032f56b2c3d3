//! Routes: which region has a key, and which store leads it.

use scheduler::Refused;

use crate::support::{Rig, epoch, first_region, heartbeat, passive, peer, region};

#[test]
fn before_any_report_the_first_region_has_all_keys_and_no_leader() {
    let mut rig = Rig::new(passive());
    let route = rig.route("k").expect("it is there from the start");
    assert_eq!((route.region, route.leader), (first_region(), None));
}

#[test]
fn a_route_names_the_leader_that_reported_last() {
    let mut rig = Rig::new(passive());
    let mut message = heartbeat(&first_region());
    rig.region_heartbeat(&message);
    assert_eq!(rig.route("k").and_then(|it| it.leader), Some(peer(1, 1)));
    message.leader = peer(3, 3);
    rig.region_heartbeat(&message);
    assert_eq!(rig.route("k").and_then(|it| it.leader), Some(peer(3, 3)));
}

#[test]
fn a_leader_that_was_cut_off_does_not_take_the_place_of_its_successor_at_an_equal_epoch() {
    let mut rig = Rig::new(passive());
    let old = heartbeat(&first_region());
    rig.region_heartbeat(&old);
    let mut new = old.clone();
    (new.leader, new.term) = (peer(2, 2), new.term.next());
    rig.region_heartbeat(&new);
    rig.region_heartbeat(&old);
    assert_eq!(rig.route("k").and_then(|it| it.leader), Some(peer(2, 2)));
    assert_eq!(rig.scheduler.refused()[&Refused::StaleHeartbeat], 1);
    // Even a later `conf_ver` does not help: the old leader changed the members before its
    // successor was elected.
    let mut grown = old;
    grown.region.epoch.conf_ver += 1;
    rig.region_heartbeat(&grown);
    assert_eq!(rig.route("k").map(|it| it.region), Some(first_region()));
    // Store 1 is elected again, in a later term.
    (new.leader, new.term) = (peer(1, 1), new.term.next());
    rig.region_heartbeat(&new);
    assert_eq!(rig.route("k").and_then(|it| it.leader), Some(peer(1, 1)));
}

#[test]
fn a_half_that_has_not_reported_after_a_split_is_a_hole() {
    let mut rig = Rig::new(passive());
    rig.region_heartbeat(&heartbeat(&first_region()));
    let peers = first_region().peers;
    let left = region(1, ("", "m"), epoch(1, 2), &peers);
    rig.region_heartbeat(&heartbeat(&left));
    let id = |rig: &mut Rig, key: &str| rig.route(key).map(|it| it.region.id.get());
    assert_eq!((id(&mut rig, "a"), id(&mut rig, "m")), (Some(1), None));
    let right = region(5, ("m", ""), epoch(1, 2), &[peer(6, 2)]);
    rig.region_heartbeat(&heartbeat(&right));
    assert_eq!((id(&mut rig, "lzz"), id(&mut rig, "m")), (Some(1), Some(5)));
    assert_eq!(id(&mut rig, "zzz"), Some(5));
}

#[test]
fn an_old_leader_does_not_restore_a_region_that_was_replaced() {
    let mut rig = Rig::new(passive());
    let old = heartbeat(&first_region());
    rig.region_heartbeat(&old);
    // The new half reports first. So region 1 is unknown until it reports, too.
    let right = region(5, ("m", ""), epoch(1, 2), &[peer(6, 2)]);
    rig.region_heartbeat(&heartbeat(&right));
    let cluster = rig.scheduler.cluster();
    assert_eq!(
        (cluster.map().len(), cluster.is_heard(old.region.id)),
        (1, false)
    );
    assert_eq!(rig.route("a"), None);
    rig.region_heartbeat(&old);
    assert_eq!(rig.route("a"), None);
    assert_eq!(rig.route("z").map(|it| it.region), Some(right));
    // The old leader changes the members, but it does not know of the split.
    let mut grown = old;
    grown.region.epoch.conf_ver = 9;
    rig.region_heartbeat(&grown);
    assert_eq!((rig.route("a"), rig.scheduler.refused().len()), (None, 1));
}

#[test]
fn routes_are_there_at_once_after_a_restart() {
    let mut rig = Rig::new(passive());
    let left = region(1, ("", "m"), epoch(1, 2), &first_region().peers);
    let right = region(5, ("m", ""), epoch(1, 2), &[peer(6, 2)]);
    rig.region_heartbeat(&heartbeat(&left));
    rig.region_heartbeat(&heartbeat(&right));
    let before = (rig.route("a"), rig.route("z"));
    assert_eq!(before.1.as_ref().and_then(|it| it.leader), Some(peer(6, 2)));
    rig.restart().expect("its disk is sound");
    assert_eq!((rig.route("a"), rig.route("z")), before);
    // The region from before the split does not come back.
    let old = region(1, ("", ""), epoch(1, 1), &first_region().peers);
    rig.region_heartbeat(&heartbeat(&old));
    assert_eq!((rig.route("a"), rig.route("z")), before);
}
