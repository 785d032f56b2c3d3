//! Tests of adding and removing stores in a running cluster.

use cluster::simulator::{Simulation, SimulationConfig};
use frames::{
    ProcessStatus,
    action::{Action, ActionError, ActionOutcome, MAX_STORES},
};
use types::{
    id::{RegionId, StoreId},
    raft::Role,
    scheduler::OperatorRequest,
};

use crate::support::{
    act, change_setting, check_replay, cluster_with_leader, frame, isolate, read, store, write,
};

/// Creates a four-store cluster with three replicas and a scheduler.
fn four_store_cluster(seed: u64) -> Simulation {
    cluster_with_stores(4, seed)
}

/// Creates a cluster of `stores` stores with three replicas and a scheduler.
fn cluster_with_stores(stores: u64, seed: u64) -> Simulation {
    let mut config = SimulationConfig::without_faults(seed);
    let settings = &mut config.cluster.settings;
    (settings.stores, settings.replicas, settings.scheduler) = (stores, 3, true);
    let mut sim = Simulation::new(config);
    wait_for_live_leader(&mut sim);
    sim
}

/// Runs until a live store leads the first region.
fn wait_for_live_leader(sim: &mut Simulation) -> StoreId {
    let leads = |sim: &mut Simulation| {
        let mut stores = frame(sim).stores.into_iter();
        let found =
            stores.find(|store| store.role == Role::Leader && store.status == ProcessStatus::Up);
        found.map(|store| store.id)
    };
    assert!(sim.run_until_condition(10_000, |sim| leads(sim).is_some()));
    leads(sim).expect("condition was met")
}

fn add_store(sim: &mut Simulation) -> StoreId {
    match sim.act(Action::AddStore) {
        Ok(ActionOutcome::StoreAssigned(store)) => store,
        other => panic!("no store was added: {other:?}"),
    }
}

/// The stores with a peer of the first region.
fn member_stores(sim: &mut Simulation) -> Vec<StoreId> {
    let peers = frame(sim).region.peers;
    let mut stores: Vec<StoreId> = peers.iter().map(|peer| peer.store).collect();
    stores.sort_unstable();
    stores
}

fn wait_for_members(sim: &mut Simulation, wanted: impl Fn(&[StoreId]) -> bool) {
    let reached = sim.run_until_condition(60_000, |sim| wanted(&member_stores(sim)));
    assert!(reached, "the region is on {:?}", member_stores(sim));
}

#[test]
fn added_store_replaces_drained_store() {
    for seed in 0..5 {
        let mut sim = four_store_cluster(seed);
        write(&mut sim, "key", "value");
        let added = add_store(&mut sim);
        assert_eq!(added, store(5), "expected a new store ID");
        let up = sim.run_until_condition(5_000, |sim| sim.conductor().running_stores().len() == 6);
        assert!(up, "the new store did not start");
        sim.run_ms(2_000);
        change_setting(&mut sim, "repair", 1);
        let (first, second) = (store(1), store(4));
        let request = OperatorRequest::TakeOffline { store: second };
        act(&mut sim, Action::Operator { request });
        sim.run_ms(100);
        let request = OperatorRequest::TakeOffline { store: first };
        act(&mut sim, Action::Operator { request });
        // Store 4 is offline too, so only the new store can take over the replica of store 1.
        wait_for_members(&mut sim, |on| *on == [store(2), store(3), added]);
        // Wait for the last message to the removed peer, which may still be in flight.
        sim.run_ms(1_000);
        act(&mut sim, Action::RemoveStore { store: first });
        let stores: Vec<StoreId> = frame(&mut sim).stores.iter().map(|store| store.id).collect();
        assert_eq!(stores, [store(2), store(3), second, added]);
        assert!(sim.disk(first).is_none_or(|disk| disk.rows().is_empty()));
        sim.reload();
        wait_for_live_leader(&mut sim);
        assert_eq!(read(&mut sim, "key").as_deref(), Some("value"));
        write(&mut sim, "other", "value");
        check_replay(&mut sim);
    }
}

#[test]
fn store_count_stays_between_1_and_9() {
    let (mut sim, _) = cluster_with_leader(1);
    for _ in 6..=MAX_STORES {
        add_store(&mut sim);
    }
    let limit = MAX_STORES;
    assert_eq!(sim.act(Action::AddStore), Err(ActionError::TooManyStores { limit }));
    let scheduler = StoreId::SCHEDULER;
    for removed in [scheduler, store(10)] {
        assert_eq!(
            sim.act(Action::RemoveStore { store: removed }),
            Err(ActionError::NoSuchStore { store: removed })
        );
    }
    for id in 2..=MAX_STORES {
        sim.run_ms(20);
        act(&mut sim, Action::RemoveStore { store: store(id) });
    }
    let last = store(1);
    assert_eq!(
        sim.act(Action::RemoveStore { store: last }),
        Err(ActionError::LastStore { store: last })
    );
    sim.reload();
    sim.run_ms(500);
    assert_eq!(add_store(&mut sim), store(10), "a store ID was reused");
    check_replay(&mut sim);
}

#[test]
fn partition_groups_track_added_and_removed_stores() {
    let (mut sim, _) = cluster_with_leader(2);
    let groups = vec![vec![store(1), store(2), store(3), store(4)], vec![store(5)]];
    act(&mut sim, Action::Partition { groups });
    let links = vec![(store(5), store(1)), (store(2), store(3))];
    act(&mut sim, Action::Block { links });
    let added = add_store(&mut sim);
    assert_eq!(frame(&mut sim).cut[0].last(), Some(&added));
    act(&mut sim, Action::RemoveStore { store: store(5) });
    let shown = frame(&mut sim);
    assert_eq!(shown.cut, Vec::<Vec<StoreId>>::new());
    assert_eq!(shown.blocked, [(store(2), store(3))]);
    sim.run_ms(500);
    let last_store = |sim: &mut Simulation| {
        frame(sim).stores.last().map(|store| (store.id, store.status.clone()))
    };
    assert_eq!(last_store(&mut sim), Some((added, ProcessStatus::Up)));
    sim.reload();
    sim.run_ms(500);
    assert_eq!(last_store(&mut sim), Some((added, ProcessStatus::Up)));
    write(&mut sim, "key", "value");
    check_replay(&mut sim);
}

#[test]
fn region_survives_removal_of_leader_store() {
    for seed in 0..5 {
        let mut sim = four_store_cluster(seed);
        write(&mut sim, "key", "value");
        let leader = wait_for_live_leader(&mut sim);
        act(&mut sim, Action::RemoveStore { store: leader });
        sim.run_ms(3_000);
        assert_eq!(read(&mut sim, "key").as_deref(), Some("value"));
        check_replay(&mut sim);
    }
}

/// Returns the number of peers on a store.
fn peer_count(sim: &Simulation, id: StoreId) -> usize {
    let running = sim.server(id).and_then(|server| server.store());
    running.expect("server is down").view().peers.len()
}

#[test]
fn stale_peer_learns_of_removal_via_scheduler() {
    for seed in 0..5 {
        let mut sim = cluster_with_stores(5, seed);
        write(&mut sim, "key", "value");
        let (region, leader) = (RegionId::new(1), wait_for_live_leader(&mut sim));
        let mut others = member_stores(&mut sim);
        others.retain(|store| *store != leader);
        let (removed, other) = (others[0], others[1]);
        isolate(&mut sim, &[removed]);
        for (from, to) in [(other, store(4)), (leader, store(5))] {
            let request = OperatorRequest::MovePeer { region, from, to };
            act(&mut sim, Action::Operator { request });
            wait_for_members(&mut sim, |on| on.contains(&to) && !on.contains(&from));
            sim.run_ms(1_000);
            // Transfer leadership explicitly, because the scheduler could otherwise choose the
            // isolated store as the next leader.
            let request = OperatorRequest::TransferLeader { region, to };
            act(&mut sim, Action::Operator { request });
            assert!(sim.run_until_condition(10_000, |sim| wait_for_live_leader(sim) == to));
            sim.run_ms(1_000);
        }
        assert_eq!(peer_count(&sim, removed), 1);
        let request = OperatorRequest::RemovePeer { region, store: removed };
        act(&mut sim, Action::Operator { request });
        wait_for_members(&mut sim, |on| *on == [store(4), store(5)]);
        act(&mut sim, Action::Heal);
        // All members that the stale peer knows of have left the region. The peer gets the current
        // members from the scheduler, and they notify it of its removal.
        let is_removed = |sim: &mut Simulation| peer_count(sim, removed) == 0;
        assert!(
            sim.run_until_condition(20_000, is_removed),
            "seed {seed}: stale peer was not removed"
        );
        assert_eq!(read(&mut sim, "key").as_deref(), Some("value"));
        check_replay(&mut sim);
    }
}
