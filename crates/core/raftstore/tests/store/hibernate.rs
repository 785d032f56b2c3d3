//! Tests that idle regions hibernate and wake on demand.

use std::collections::BTreeMap;

use types::{
    id::{PeerId, RegionId, StoreId},
    io::{Input, StoreOptions},
    raft::{Entries, LogPosition, MessageBody, Term},
    scheduler::{OperatorStep, ToScheduler},
    store::{AdminCommand, HibernateMessage, PeerMessage, PeerMeta, StoreMessage},
};

use harness::store::{R1, R2, TestEnv, config, to_bytes};

/// Options that enable hibernation on any store with more than one peer.
fn hibernation_options() -> StoreOptions {
    StoreOptions { hibernate_above: 1, ..config(1, 1, 1).options }
}

/// Builds a cluster with `regions` regions. Each has three peers and one key, and all leaders are
/// on the same store.
fn hibernating_cluster(regions: u64) -> (TestEnv, u64) {
    hibernating_cluster_with_stores(3, regions)
}

/// Like `hibernating_cluster`, but with `stores` stores, of which only the first three have peers.
fn hibernating_cluster_with_stores(stores: u64, regions: u64) -> (TestEnv, u64) {
    let mut env = TestEnv::with_options(stores, 3, hibernation_options());
    env.write(R1, "a", "1");
    for n in 1..regions {
        let command = AdminCommand::Split {
            key: to_bytes(&key_in_region(n)),
            new_region: RegionId::new(n + 1),
            new_peers: (1..=3).map(|store| PeerId::new(100 * n + store)).collect(),
        };
        env.run_admin(RegionId::new(n), command);
        env.write(RegionId::new(n + 1), &key_in_region(n), "1");
    }
    let leader = env.wait_for_leader_of(R1);
    for n in 2..=regions {
        env.transfer_leader_to(leader, RegionId::new(n));
    }
    env.run_ms(5_000);
    (env, leader)
}

#[easy_ext::ext]
impl TestEnv {
    /// Transfers the leadership of a region to a store.
    fn transfer_leader_to(&mut self, store: u64, region: RegionId) {
        let leader = self.wait_for_leader_of(region);
        if leader != store {
            let view = self.node(leader).peer(region).expect("peer should exist");
            let to = view.region.peer_on(StoreId::new(store)).expect("peer should exist");
            self.run_admin(region, AdminCommand::TransferLeader { to: to.id });
            self.run_ms(500);
            assert_eq!(self.wait_for_leader_of(region), store, "{region}");
        }
    }

    /// Delivers a hibernation message between two stores' peers of a region.
    fn deliver_hibernate(&mut self, id: RegionId, from: u64, to: u64, body: HibernateMessage) {
        let region = self.region_on(to, id);
        let peer_on = |n| region.peer_on(StoreId::new(n)).expect("peer should exist");
        let message = StoreMessage {
            region: id,
            epoch: region.epoch,
            from: peer_on(from),
            to: peer_on(to),
            range: None,
            body: PeerMessage::Hibernate(body),
        };
        self.deliver(to, Input::Message(message));
    }

    fn peer_terms(&self) -> BTreeMap<(StoreId, RegionId), Term> {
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

fn key_in_region(region: u64) -> String {
    format!("k{region:02}")
}

fn hibernating_peers(env: &TestEnv) -> Vec<(u64, RegionId)> {
    let mut found = Vec::new();
    for node in &env.nodes {
        let Some(store) = &node.store else { continue };
        let peers = store.view().peers.into_iter();
        let asleep = peers.filter(|peer| peer.is_hibernating);
        found.extend(asleep.map(|peer| (node.id.get(), peer.region.id)));
    }
    found
}

#[test]
fn idle_regions_hibernate_except_keepalive_region() {
    let (mut env, leader) = hibernating_cluster(6);
    let asleep = hibernating_peers(&env);
    for n in 2..=6 {
        for store in 1..=3 {
            assert!(asleep.contains(&(store, RegionId::new(n))), "{asleep:?}");
        }
    }
    // One region keeps sending heartbeats so that the followers know that the leader's store is up.
    assert!(!asleep.contains(&(leader, R1)), "{asleep:?}");
    let terms = env.peer_terms();
    env.run_ms(60_000);
    assert_eq!(env.peer_terms(), terms, "unexpected election");
    assert_eq!(hibernating_peers(&env), asleep);
}

#[test]
fn command_wakes_only_its_region() {
    let (mut env, leader) = hibernating_cluster(4);
    let region = RegionId::new(3);
    env.write(region, &key_in_region(2), "2");
    assert_eq!(env.read(region, &key_in_region(2)).as_deref(), Some("2"));
    let asleep = hibernating_peers(&env);
    assert!(!asleep.contains(&(leader, region)), "{asleep:?}");
    assert!(asleep.contains(&(leader, RegionId::new(4))), "{asleep:?}");
    env.run_ms(5_000);
    assert!(hibernating_peers(&env).contains(&(leader, region)));
    env.assert_consistent();
}

#[test]
fn leader_store_crash_wakes_followers() {
    let (mut env, leader) = hibernating_cluster(5);
    env.crash(leader, false);
    env.run_ms(10_000);
    for n in 1..=5 {
        let region = RegionId::new(n);
        assert_ne!(env.wait_for_leader_of(region), leader, "{region}");
    }
    env.write(RegionId::new(5), &key_in_region(4), "after");
    assert_eq!(env.read(RegionId::new(5), &key_in_region(4)).as_deref(), Some("after"));
}

#[test]
fn keepalive_region_changes_after_leader_transfer() {
    let (mut env, leader) = hibernating_cluster(5);
    let other = leader % 3 + 1;
    env.transfer_leader_to(other, R1);
    let terms = env.peer_terms();
    env.run_ms(20_000);
    assert_eq!(env.peer_terms(), terms, "unexpected election");
    let asleep = hibernating_peers(&env);
    assert!(!asleep.contains(&(leader, RegionId::new(2))), "{asleep:?}");
    assert!(asleep.contains(&(leader, RegionId::new(3))), "{asleep:?}");
}

#[test]
fn short_partition_does_not_depose_hibernating_leader() {
    let (mut env, leader) = hibernating_cluster(4);
    let other = leader % 3 + 1;
    let terms = env.peer_terms();
    // The partition lasts long enough to wake the region, but ends before an election starts.
    env.isolated.insert(StoreId::new(other));
    env.run_ms(700);
    env.isolated.clear();
    env.run_ms(20_000);
    assert_eq!(env.peer_terms(), terms, "unexpected election");
    assert!(hibernating_peers(&env).contains(&(leader, RegionId::new(4))));
}

#[test]
fn regions_hibernate_again_after_restart() {
    let (mut env, leader) = hibernating_cluster(4);
    let other = leader % 3 + 1;
    env.crash(other, false);
    env.run_ms(3_000);
    env.start(other);
    env.run_ms(20_000);
    for n in 1..=4 {
        env.wait_for_leader_of(RegionId::new(n));
    }
    let asleep = hibernating_peers(&env);
    assert!(asleep.len() >= 3 * 3, "{asleep:?}");
    env.write(RegionId::new(4), &key_in_region(3), "after");
    env.run_ms(1_000);
    env.assert_consistent();
}

#[test]
fn no_hibernation_below_peer_threshold() {
    let (env, _) = hibernating_cluster(1);
    assert_eq!(hibernating_peers(&env), []);
}

#[test]
fn follower_on_store_below_peer_threshold_hibernates() {
    let (mut env, leader) = hibernating_cluster_with_stores(4, 4);
    let region = RegionId::new(3);
    let removed_store = if leader == 3 { 2 } else { 3 };
    let added = PeerMeta { id: PeerId::new(999), store: StoreId::new(4) };
    let view = env.node(removed_store).peer(region).expect("peer should exist");
    let removed = view.region.peer_on(StoreId::new(removed_store)).expect("peer should exist");
    for step in [OperatorStep::AddPeer { peer: added }, OperatorStep::RemovePeer { peer: removed }]
    {
        env.run_admin(region, AdminCommand::Step(step));
    }
    env.run_ms(10_000);
    for _ in 0..100 {
        env.run_ms(100);
        let asleep = hibernating_peers(&env);
        assert!(asleep.contains(&(4, region)), "{asleep:?}");
    }
}

#[test]
fn disabling_hibernation_wakes_all_regions() {
    let (mut env, _) = hibernating_cluster(4);
    assert!(!hibernating_peers(&env).is_empty());
    for store in 1..=3 {
        let awake = StoreOptions { hibernate_above: 0, ..hibernation_options() };
        env.deliver(store, Input::Options(awake));
    }
    let terms = env.peer_terms();
    env.run_ms(1_000);
    for _ in 0..100 {
        env.run_ms(100);
        assert_eq!(hibernating_peers(&env), []);
    }
    assert_eq!(env.peer_terms(), terms, "unexpected election");
}

#[test]
fn hibernating_leader_sends_fewer_region_heartbeats() {
    let (mut env, _) = hibernating_cluster(2);
    env.to_scheduler.clear();
    // Two intervals of 64 * 2 ticks.
    env.run_ms(12_800);
    let heartbeats = env.to_scheduler.iter().filter(|(_, message)| {
        matches!(message, ToScheduler::Region(heartbeat) if heartbeat.region.id == R2)
    });
    assert_eq!(heartbeats.count(), 2);
}

#[test]
fn region_hibernates_after_two_idle_election_timeouts() {
    let (mut env, leader) = hibernating_cluster(2);
    let follower = leader % 3 + 1;
    // Hibernation requests are sent only with heartbeats, so send one on every tick.
    let options = StoreOptions { heartbeat_ticks: 1, ..hibernation_options() };
    env.deliver(leader, Input::Options(options));
    env.run_ms(5_000);
    env.deliver_hibernate(R2, follower, leader, HibernateMessage::WakeUp);
    env.deliver_hibernate(R2, leader, follower, HibernateMessage::WakeUp);
    env.run_ms(950);
    assert!(!hibernating_peers(&env).contains(&(follower, R2)));
    env.run_ms(50);
    assert!(hibernating_peers(&env).contains(&(follower, R2)));
}

#[test]
fn follower_hibernates_only_for_leader_with_same_log() {
    let (mut env, leader) = hibernating_cluster(1);
    let follower = leader % 3 + 1;
    let view = env.node(follower).view();
    let term = view.hard_state.term;
    for (from, last, agrees) in [
        (follower % 3 + 1, view.last, false),
        (leader, LogPosition::default(), false),
        (leader, view.last, true),
    ] {
        env.deliver_hibernate(R1, from, follower, HibernateMessage::Ask { term, last });
        let is_hibernating = env.node(follower).view().is_hibernating;
        assert_eq!(is_hibernating, agrees, "S{from}, {last:?}");
    }
}

#[test]
fn empty_append_does_not_wake_follower() {
    let (mut env, leader) = hibernating_cluster(1);
    let follower = leader % 3 + 1;
    let view = env.node(follower).view();
    let (term, last) = (view.hard_state.term, view.last);
    env.deliver_hibernate(R1, leader, follower, HibernateMessage::Ask { term, last });
    let body = MessageBody::Append { prev: last, entries: Entries::default(), commit: last.index };
    let message = TestEnv::store_message(leader, follower, term.get(), body);
    env.deliver(follower, Input::Message(message));
    assert!(env.node(follower).view().is_hibernating);
}

#[test]
fn store_crash_wakes_only_followers_of_that_store() {
    let (mut env, leader) = hibernating_cluster(4);
    let crashed = leader % 3 + 1;
    let follower = crashed % 3 + 1;
    let orphaned = RegionId::new(4);
    env.transfer_leader_to(crashed, RegionId::new(3));
    env.transfer_leader_to(crashed, orphaned);
    env.run_ms(5_000);
    assert!(hibernating_peers(&env).contains(&(follower, orphaned)));
    env.crash(crashed, false);
    for _ in 0..100 {
        env.run_ms(10);
        let asleep = hibernating_peers(&env);
        assert!(asleep.contains(&(follower, R2)), "{asleep:?}");
        if !asleep.contains(&(follower, orphaned)) {
            return;
        }
    }
    panic!("the follower did not wake");
}
