//! Tests of adding and removing stores in a running cluster.

use cluster::sim::SimulationConfig;
use types::{
    action::{Acted, Action, Misuse, STORES_MAX},
    frame::Life,
    id::{RegionId, StoreId},
    raft::Role,
    scheduler::OperatorRequest,
};

use crate::support::{
    Sim, act, check_replay, cluster_with_leader, frame, isolate, read, set, store, write,
};

/// Three replicas on four stores, and a scheduler.
fn four(seed: u64) -> Sim {
    three_on(4, seed)
}

/// Creates a cluster of `stores` stores with three replicas and a scheduler.
fn three_on(stores: u64, seed: u64) -> Sim {
    let mut config = SimulationConfig::without_faults(seed);
    let settings = &mut config.cluster.settings;
    (settings.stores, settings.replicas, settings.scheduler) = (stores, 3, true);
    let mut sim = Sim::new(config);
    until_led(&mut sim);
    sim
}

/// Runs until a live store leads the first region.
fn until_led(sim: &mut Sim) -> StoreId {
    let leads = |sim: &mut Sim| {
        let mut stores = frame(sim).stores.into_iter();
        let found = stores.find(|it| it.role == Role::Leader && it.life == Life::Up);
        found.map(|it| it.id)
    };
    assert!(sim.run_until_condition(10_000, |sim| leads(sim).is_some()));
    leads(sim).expect("it was found")
}

fn add(sim: &mut Sim) -> StoreId {
    match sim.act(Action::AddStore) {
        Ok(Acted::ReturnsAs(store)) => store,
        other => panic!("no store was added: {other:?}"),
    }
}

/// The stores with a peer of the first region.
fn members(sim: &mut Sim) -> Vec<StoreId> {
    let peers = frame(sim).region.peers;
    let mut stores: Vec<StoreId> = peers.iter().map(|peer| peer.store).collect();
    stores.sort_unstable();
    stores
}

fn until_members(sim: &mut Sim, wanted: impl Fn(&[StoreId]) -> bool) {
    let reached = sim.run_until_condition(60_000, |sim| wanted(&members(sim)));
    assert!(reached, "the region is on {:?}", members(sim));
}

#[test]
fn added_store_replaces_drained_store() {
    for seed in 0..5 {
        let mut sim = four(seed);
        write(&mut sim, "key", "value");
        let added = add(&mut sim);
        assert_eq!(added, store(5), "an id that was never used");
        let up = sim.run_until_condition(5_000, |sim| sim.conductor().running().len() == 6);
        assert!(up, "the new store does not come up");
        sim.run_ms(2_000);
        set(&mut sim, "repair", 1);
        let (first, second) = (store(1), store(4));
        let request = OperatorRequest::TakeOffline { store: second };
        act(&mut sim, Action::Operator { request });
        sim.run_ms(100);
        let request = OperatorRequest::TakeOffline { store: first };
        act(&mut sim, Action::Operator { request });
        // Only the new store can replace the first one.
        until_members(&mut sim, |on| *on == [store(2), store(3), added]);
        // The last message to the removed peer may be in flight.
        sim.run_ms(1_000);
        act(&mut sim, Action::RemoveStore { store: first });
        let stores: Vec<StoreId> = frame(&mut sim).stores.iter().map(|it| it.id).collect();
        assert_eq!(stores, [store(2), store(3), second, added]);
        assert!(sim.disk(first).is_none_or(|disk| disk.rows().is_empty()));
        sim.reload();
        until_led(&mut sim);
        assert_eq!(read(&mut sim, "key").as_deref(), Some("value"));
        write(&mut sim, "other", "value");
        check_replay(&mut sim);
    }
}

#[test]
fn store_count_stays_between_1_and_9() {
    let (mut sim, _) = cluster_with_leader(1);
    for _ in 6..=STORES_MAX {
        add(&mut sim);
    }
    let limit = STORES_MAX;
    assert_eq!(
        sim.act(Action::AddStore),
        Err(Misuse::TooManyStores { limit })
    );
    let scheduler = StoreId::SCHEDULER;
    for gone in [scheduler, store(10)] {
        assert_eq!(
            sim.act(Action::RemoveStore { store: gone }),
            Err(Misuse::NoSuchStore { store: gone })
        );
    }
    for id in 2..=STORES_MAX {
        sim.run_ms(20);
        act(&mut sim, Action::RemoveStore { store: store(id) });
    }
    let last = store(1);
    assert_eq!(
        sim.act(Action::RemoveStore { store: last }),
        Err(Misuse::LastStore { store: last })
    );
    sim.reload();
    sim.run_ms(500);
    assert_eq!(add(&mut sim), store(10), "no id comes twice");
    check_replay(&mut sim);
}

#[test]
fn partition_groups_track_added_and_removed_stores() {
    let (mut sim, _) = cluster_with_leader(2);
    let groups = vec![vec![store(1), store(2), store(3), store(4)], vec![store(5)]];
    act(&mut sim, Action::Partition { groups });
    let ways = vec![(store(5), store(1)), (store(2), store(3))];
    act(&mut sim, Action::Block { ways });
    let added = add(&mut sim);
    assert_eq!(frame(&mut sim).cut[0].last(), Some(&added));
    act(&mut sim, Action::RemoveStore { store: store(5) });
    let shown = frame(&mut sim);
    assert_eq!(shown.cut, Vec::<Vec<StoreId>>::new());
    assert_eq!(shown.blocked, [(store(2), store(3))]);
    sim.run_ms(500);
    let life = |sim: &mut Sim| frame(sim).stores.last().map(|it| (it.id, it.life.clone()));
    assert_eq!(life(&mut sim), Some((added, Life::Up)));
    sim.reload();
    sim.run_ms(500);
    assert_eq!(life(&mut sim), Some((added, Life::Up)));
    write(&mut sim, "key", "value");
    check_replay(&mut sim);
}

#[test]
fn region_survives_removal_of_leader_store() {
    for seed in 0..5 {
        let mut sim = four(seed);
        write(&mut sim, "key", "value");
        let leader = until_led(&mut sim);
        act(&mut sim, Action::RemoveStore { store: leader });
        sim.run_ms(3_000);
        assert_eq!(read(&mut sim, "key").as_deref(), Some("value"));
        check_replay(&mut sim);
    }
}

/// Returns the number of peers on a store.
fn peers_on(sim: &Sim, id: StoreId) -> usize {
    let node = sim.node(id).and_then(|node| node.store());
    node.expect("it runs").view().peers.len()
}

#[test]
fn stale_peer_learns_of_removal_via_scheduler() {
    for seed in 0..5 {
        let mut sim = three_on(5, seed);
        write(&mut sim, "key", "value");
        let (region, leader) = (RegionId::new(1), until_led(&mut sim));
        let mut others = members(&mut sim);
        others.retain(|store| *store != leader);
        let (gone, other) = (others[0], others[1]);
        isolate(&mut sim, &[gone]);
        for (from, to) in [(other, store(4)), (leader, store(5))] {
            let request = OperatorRequest::MovePeer { region, from, to };
            act(&mut sim, Action::Operator { request });
            until_members(&mut sim, |on| on.contains(&to) && !on.contains(&from));
            sim.run_ms(1_000);
            // The scheduler could otherwise choose the store that is cut off.
            let request = OperatorRequest::TransferLeader { region, to };
            act(&mut sim, Action::Operator { request });
            assert!(sim.run_until_condition(10_000, |sim| until_led(sim) == to));
            sim.run_ms(1_000);
        }
        assert_eq!(peers_on(&sim, gone), 1);
        let request = OperatorRequest::RemovePeer {
            region,
            store: gone,
        };
        act(&mut sim, Action::Operator { request });
        until_members(&mut sim, |on| *on == [store(4), store(5)]);
        act(&mut sim, Action::Heal);
        // Every member in the peer's view has left the region. It gets the current members from the
        // scheduler, and they notify it of its removal.
        let is_gone = |sim: &mut Sim| peers_on(sim, gone) == 0;
        assert!(
            sim.run_until_condition(20_000, is_gone),
            "seed {seed}: it stays"
        );
        assert_eq!(read(&mut sim, "key").as_deref(), Some("value"));
        check_replay(&mut sim);
    }
}
