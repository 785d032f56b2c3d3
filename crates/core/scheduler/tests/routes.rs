//! Tests for routing a key to its region and leader.

use scheduler::Refused;
use types::scheduler::FromScheduler;

use crate::support::{Harness, epoch, first_region, heartbeat, passive_options, peer, region};

#[test]
fn bootstrap_region_routes_all_keys_without_leader() {
    let mut rig = Harness::new(passive_options());
    let route = rig.find_route("k").expect("bootstrap region should have a route");
    assert_eq!((route.region, route.leader), (first_region(), None));
}

#[test]
fn route_returns_last_reported_leader() {
    let mut rig = Harness::new(passive_options());
    let mut message = heartbeat(&first_region());
    rig.send_heartbeat(&message);
    assert_eq!(rig.find_route("k").and_then(|route| route.leader), Some(peer(1, 1)));
    message.leader = peer(3, 3);
    rig.send_heartbeat(&message);
    assert_eq!(rig.find_route("k").and_then(|route| route.leader), Some(peer(3, 3)));
}

#[test]
fn deposed_leader_heartbeat_does_not_change_route() {
    let mut rig = Harness::new(passive_options());
    let old = heartbeat(&first_region());
    rig.send_heartbeat(&old);
    let mut new = old.clone();
    (new.leader, new.term) = (peer(2, 2), new.term.next());
    rig.send_heartbeat(&new);
    rig.send_heartbeat(&old);
    assert_eq!(rig.find_route("k").and_then(|route| route.leader), Some(peer(2, 2)));
    assert_eq!(rig.scheduler.refusal_counts()[&Refused::StaleHeartbeat], 1);
    // The old leader can have a higher `conf_ver` if it changed the membership before its successor
    // was elected. Its heartbeat must still be rejected.
    let mut grown = old;
    grown.region.epoch.conf_ver += 1;
    rig.send_heartbeat(&grown);
    assert_eq!(rig.find_route("k").map(|route| route.region), Some(first_region()));
    // Store 1 is elected again, in a later term.
    (new.leader, new.term) = (peer(1, 1), new.term.next());
    rig.send_heartbeat(&new);
    assert_eq!(rig.find_route("k").and_then(|route| route.leader), Some(peer(1, 1)));
}

#[test]
fn split_region_has_no_route_until_it_sends_heartbeat() {
    let mut rig = Harness::new(passive_options());
    rig.send_heartbeat(&heartbeat(&first_region()));
    let peers = first_region().peers;
    let left = region(1, ("", "m"), epoch(1, 2), &peers);
    rig.send_heartbeat(&heartbeat(&left));
    let id = |rig: &mut Harness, key: &str| rig.find_route(key).map(|route| route.region.id.get());
    assert_eq!((id(&mut rig, "a"), id(&mut rig, "m")), (Some(1), None));
    let right = region(5, ("m", ""), epoch(1, 2), &[peer(6, 2)]);
    rig.send_heartbeat(&heartbeat(&right));
    assert_eq!((id(&mut rig, "lzz"), id(&mut rig, "m")), (Some(1), Some(5)));
    assert_eq!(id(&mut rig, "zzz"), Some(5));
}

#[test]
fn stale_leader_does_not_restore_evicted_region() {
    let mut rig = Harness::new(passive_options());
    let old = heartbeat(&first_region());
    rig.send_heartbeat(&old);
    // The new region sends its heartbeat first, which evicts region 1 from the map until its own
    // next heartbeat.
    let right = region(5, ("m", ""), epoch(1, 2), &[peer(6, 2)]);
    rig.send_heartbeat(&heartbeat(&right));
    let cluster = rig.scheduler.cluster();
    assert_eq!((cluster.map().len(), cluster.has_heartbeat_from(old.region.id)), (1, false));
    assert_eq!(rig.find_route("a"), None);
    rig.send_heartbeat(&old);
    assert_eq!(rig.find_route("a"), None);
    assert_eq!(rig.find_route("z").map(|route| route.region), Some(right));
    // The old leader changes the membership without having seen the split.
    let mut grown = old;
    grown.region.epoch.conf_ver = 9;
    rig.send_heartbeat(&grown);
    assert_eq!((rig.find_route("a"), rig.scheduler.refusal_counts().len()), (None, 1));
}

#[test]
fn routes_are_available_right_after_restart() {
    let mut rig = Harness::new(passive_options());
    let left = region(1, ("", "m"), epoch(1, 2), &first_region().peers);
    let right = region(5, ("m", ""), epoch(1, 2), &[peer(6, 2)]);
    rig.send_heartbeat(&heartbeat(&left));
    rig.send_heartbeat(&heartbeat(&right));
    let before = (rig.find_route("a"), rig.find_route("z"));
    assert_eq!(before.1.as_ref().and_then(|route| route.leader), Some(peer(6, 2)));
    rig.restart().expect("restart should succeed");
    assert_eq!((rig.find_route("a"), rig.find_route("z")), before);
    // A stale heartbeat from before the split does not change the routes.
    let old = region(1, ("", ""), epoch(1, 1), &first_region().peers);
    rig.send_heartbeat(&heartbeat(&old));
    assert_eq!((rig.find_route("a"), rig.find_route("z")), before);
}

/// The right half of a split evicts the merged region, which leaves a gap where the source was.
#[test]
fn merged_source_cannot_fill_gap_in_map() {
    let mut rig = Harness::new(passive_options());
    let source = region(1, ("", "m"), epoch(9, 3), &[peer(1, 1)]);
    rig.send_heartbeat(&heartbeat(&source));
    rig.send_heartbeat(&heartbeat(&region(2, ("", ""), epoch(1, 4), &[peer(11, 1)])));
    rig.send_heartbeat(&heartbeat(&region(3, ("t", ""), epoch(1, 5), &[peer(21, 1)])));
    assert_eq!(rig.find_route("a"), None);
    let responses = rig.send_heartbeat(&heartbeat(&source));
    assert_eq!(rig.find_route("a"), None);
    assert!(matches!(responses[..], [(_, FromScheduler::RegionUnknown { .. })]));
}
