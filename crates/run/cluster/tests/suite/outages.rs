//! Frames report lost quorums and destroyed disks, also after a reload.

use cluster::simulator::{Simulation, SimulationConfig};
use frames::{
    IncidentKind,
    action::{Action, Identity},
};
use types::{id::StoreId, store::AdminCommand};

use crate::support::{
    act, crash, frame, put, send_admin_command, store, submit, wait_for_leader, write,
};

/// Returns a checked cluster that has written `a = 1`, and its stores with the leader first.
pub(crate) fn cluster(stores: u64, scheduler: bool) -> (Simulation, Vec<StoreId>) {
    let mut config = SimulationConfig::without_faults(3);
    let settings = &mut config.cluster.settings;
    (settings.stores, settings.scheduler, settings.repair) = (stores, scheduler, scheduler);
    let mut sim = Simulation::new(config);
    sim.conductor_mut().enable_invariant_checks();
    sim.conductor_mut().enable_ui_client_history();
    let leader = wait_for_leader(&mut sim, &[]);
    write(&mut sim, "a", "1");
    sim.run_ms(500);
    let mut stores: Vec<StoreId> = (1..=stores).map(store).collect();
    stores.sort_by_key(|store| *store != leader);
    (sim, stores)
}

pub(crate) fn crash_all(sim: &mut Simulation, stores: &[StoreId]) {
    for store in stores {
        crash(sim, *store);
    }
}

#[test]
fn frame_warns_before_the_quorum_is_destroyed() {
    let (mut sim, stores) = cluster(3, false);
    crash_all(&mut sim, &stores[..2]);
    let outage = frame(&mut sim).outages.remove(0);
    assert!(outage.critical.is_empty() && !outage.is_permanent);
    act(&mut sim, Action::CorruptRow { store: stores[0], nth: 1 });
    assert_eq!(frame(&mut sim).outages[0].critical, [stores[1]]);
    let wipe = Action::Wipe { store: stores[1], identity: Identity::New };
    sim.act(wipe).expect("the store is down");
    for _ in 0..2 {
        let outage = frame(&mut sim).outages.remove(0);
        assert_eq!((outage.is_permanent, outage.missing.len()), (true, 2));
        sim.reload();
        sim.run_ms(100);
    }
}

#[test]
fn joint_configuration_needs_both_majorities() {
    let (mut sim, stores) = cluster(3, false);
    let voters = stores[..2].to_vec();
    send_admin_command(&mut sim, stores[0], AdminCommand::ChangeVoters { voters });
    assert!(sim.run_until_condition(2_000, |sim| frame(sim).regions[0].joint.is_some()));
    crash(&mut sim, stores[1]);
    assert_eq!(frame(&mut sim).outages[0].critical, [stores[1]]);
}

#[test]
fn wipe_is_remembered() {
    let (mut sim, stores) = cluster(3, false);
    let (store, identity) = (stores[2], Identity::New);
    crash(&mut sim, store);
    sim.act(Action::Wipe { store, identity }).expect("the store is down");
    sim.reload();
    let replacement = StoreId::new(4);
    assert_eq!(frame(&mut sim).incidents[0].kind, IncidentKind::Wipe { store, replacement });
}

#[test]
fn committed_entry_is_on_a_majority_of_disks_under_load() {
    let (mut sim, stores) = cluster(5, false);
    for nth in 0..600 {
        for _ in 0..3 {
            submit(&mut sim, put("k", &nth.to_string()), None);
        }
        sim.run_ms(1);
        let shown = frame(&mut sim).stores;
        let leader = shown.iter().find(|store| store.id == stores[0]).expect("no leader");
        let disks = shown.iter().filter(|store| store.has_persisted(leader, leader.commit));
        assert!(disks.count() >= 3, "{shown:?}");
    }
}
