//! Tests that idle regions hibernate and wake on demand.

use std::collections::BTreeMap;

use types::{
    id::{PeerId, RegionId, StoreId},
    io::{Input, StoreOptions},
    raft::Term,
    scheduler::OperatorStep,
    store::{AdminCommand, PeerMeta},
};

use crate::harness::{Loop, R1, b, config};

/// Options that enable hibernation on any store with more than one peer.
fn options() -> StoreOptions {
    StoreOptions {
        hibernate_above: 1,
        ..config(1, 1, 1).options
    }
}

/// Builds a cluster of `regions` three-peer regions, each with one key and all led by one store.
fn hibernating(regions: u64) -> (Loop, u64) {
    hibernating_on(3, regions)
}

/// Like `hibernating`, but with `stores` stores, of which only the first three have peers.
fn hibernating_on(stores: u64, regions: u64) -> (Loop, u64) {
    let mut all = Loop::with(stores, 3, options());
    all.write(R1, "a", "1");
    for n in 1..regions {
        let command = AdminCommand::Split {
            key: b(&key(n)),
            new_region: RegionId::new(n + 1),
            new_peers: (1..=3).map(|store| PeerId::new(100 * n + store)).collect(),
        };
        all.admin(RegionId::new(n), command);
        all.write(RegionId::new(n + 1), &key(n), "1");
    }
    let leader = all.elect_in(R1);
    for n in 2..=regions {
        all.lead_from(leader, RegionId::new(n));
    }
    all.run_ms(5_000);
    (all, leader)
}

impl Loop {
    /// Transfers the leadership of a region to a store.
    fn lead_from(&mut self, store: u64, region: RegionId) {
        let leader = self.elect_in(region);
        if leader != store {
            let view = self.node(leader).peer(region).expect("the leader's peer");
            let to = view.region.peer_on(StoreId::new(store)).expect("a peer");
            self.admin(region, AdminCommand::TransferLeader { to: to.id });
            self.run_ms(500);
            assert_eq!(self.elect_in(region), store, "{region}");
        }
    }

    fn terms(&self) -> BTreeMap<(StoreId, RegionId), Term> {
        let mut terms = BTreeMap::new();
        for node in &self.nodes {
            let Some(store) = &node.store else { continue };
            for peer in store.view().peers {
                terms.insert((node.id, peer.region.id), peer.hard_state.term);
            }
        }
        terms
    }
}

fn key(region: u64) -> String {
    format!("k{region:02}")
}

fn hibernating_peers(all: &Loop) -> Vec<(u64, RegionId)> {
    let mut found = Vec::new();
    for node in &all.nodes {
        let Some(store) = &node.store else { continue };
        let peers = store.view().peers.into_iter();
        let asleep = peers.filter(|peer| peer.is_hibernating);
        found.extend(asleep.map(|peer| (node.id.get(), peer.region.id)));
    }
    found
}

#[test]
fn idle_regions_hibernate_except_keepalive_region() {
    let (mut all, leader) = hibernating(6);
    let asleep = hibernating_peers(&all);
    for n in 2..=6 {
        for store in 1..=3 {
            assert!(asleep.contains(&(store, RegionId::new(n))), "{asleep:?}");
        }
    }
    // One region continues its heartbeats, which show that the store is alive.
    assert!(!asleep.contains(&(leader, R1)), "{asleep:?}");
    let terms = all.terms();
    all.run_ms(60_000);
    assert_eq!(all.terms(), terms, "a peer campaigned");
    assert_eq!(hibernating_peers(&all), asleep);
}

#[test]
fn command_wakes_only_its_region() {
    let (mut all, leader) = hibernating(4);
    let region = RegionId::new(3);
    all.write(region, &key(2), "2");
    assert_eq!(all.read(region, &key(2)).as_deref(), Some("2"));
    let asleep = hibernating_peers(&all);
    assert!(!asleep.contains(&(leader, region)), "{asleep:?}");
    assert!(asleep.contains(&(leader, RegionId::new(4))), "{asleep:?}");
    all.run_ms(5_000);
    assert!(hibernating_peers(&all).contains(&(leader, region)));
    all.assert_consistent();
}

#[test]
fn leader_store_crash_wakes_followers() {
    let (mut all, leader) = hibernating(5);
    all.crash(leader, false);
    all.run_ms(10_000);
    for n in 1..=5 {
        let region = RegionId::new(n);
        assert_ne!(all.elect_in(region), leader, "{region}");
    }
    all.write(RegionId::new(5), &key(4), "after");
    assert_eq!(
        all.read(RegionId::new(5), &key(4)).as_deref(),
        Some("after")
    );
}

#[test]
fn another_region_takes_over_keepalive() {
    let (mut all, leader) = hibernating(5);
    let other = leader % 3 + 1;
    all.lead_from(other, R1);
    let terms = all.terms();
    all.run_ms(20_000);
    assert_eq!(all.terms(), terms, "a peer campaigned");
    let asleep = hibernating_peers(&all);
    assert!(!asleep.contains(&(leader, RegionId::new(2))), "{asleep:?}");
    assert!(asleep.contains(&(leader, RegionId::new(3))), "{asleep:?}");
}

#[test]
fn short_partition_keeps_hibernating_leader() {
    let (mut all, leader) = hibernating(4);
    let other = leader % 3 + 1;
    let terms = all.terms();
    // This is long enough to wake the region, but too short for an election to start afterward.
    all.cut.insert(StoreId::new(other));
    all.run_ms(700);
    all.cut.clear();
    all.run_ms(20_000);
    assert_eq!(all.terms(), terms, "a peer campaigned");
    assert!(hibernating_peers(&all).contains(&(leader, RegionId::new(4))));
}

#[test]
fn regions_hibernate_again_after_restart() {
    let (mut all, leader) = hibernating(4);
    let other = leader % 3 + 1;
    all.crash(other, false);
    all.run_ms(3_000);
    all.start(other);
    all.run_ms(20_000);
    for n in 1..=4 {
        all.elect_in(RegionId::new(n));
    }
    let asleep = hibernating_peers(&all);
    assert!(asleep.len() >= 3 * 3, "{asleep:?}");
    all.write(RegionId::new(4), &key(3), "after");
    all.run_ms(1_000);
    all.assert_consistent();
}

#[test]
fn no_hibernation_below_peer_threshold() {
    let (all, _) = hibernating(1);
    assert_eq!(hibernating_peers(&all), []);
}

#[test]
fn follower_below_threshold_hibernates_with_leader() {
    let (mut all, leader) = hibernating_on(4, 4);
    let region = RegionId::new(3);
    let leaver = if leader == 3 { 2 } else { 3 };
    let added = PeerMeta {
        id: PeerId::new(999),
        store: StoreId::new(4),
    };
    let view = all.node(leaver).peer(region).expect("a peer");
    let left = view.region.peer_on(StoreId::new(leaver)).expect("itself");
    for step in [
        OperatorStep::AddPeer { peer: added },
        OperatorStep::RemovePeer { peer: left },
    ] {
        all.admin(region, AdminCommand::Step(step));
    }
    all.run_ms(10_000);
    for _ in 0..100 {
        all.run_ms(100);
        let asleep = hibernating_peers(&all);
        assert!(asleep.contains(&(4, region)), "{asleep:?}");
    }
}

#[test]
fn disabling_hibernation_wakes_all_regions() {
    let (mut all, _) = hibernating(4);
    assert!(!hibernating_peers(&all).is_empty());
    for store in 1..=3 {
        let awake = StoreOptions {
            hibernate_above: 0,
            ..options()
        };
        all.deliver(store, Input::Options(awake));
    }
    let terms = all.terms();
    all.run_ms(1_000);
    for _ in 0..100 {
        all.run_ms(100);
        assert_eq!(hibernating_peers(&all), []);
    }
    assert_eq!(all.terms(), terms, "a peer campaigned");
}
