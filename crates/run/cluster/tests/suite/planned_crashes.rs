//! Tests of crashes that the user schedules for a specific event.

use cluster::simulator::Simulation;
use frames::{ProcessStatus, action::Action};
use types::{id::StoreId, store::AdminCommand, view::CrashMoment};

use crate::support::{
    act, check_replay, cluster_with_leader, commit_index, converge, frame, isolate, peer, put,
    read, send_admin_command, start_store, store_ids, submit, write,
};

fn schedule_crash(sim: &mut Simulation, store: StoreId, moment: Option<CrashMoment>) {
    act(sim, Action::CrashAt { store, moment });
}

fn crash_status(sim: &mut Simulation, id: StoreId) -> (ProcessStatus, Option<CrashMoment>) {
    let mut stores = frame(sim).stores.into_iter();
    let store = stores.find(|store| store.id == id).expect("no store");
    (store.status, store.crashes_at)
}

/// Restarts a crashed store in isolation, so that its state comes only from disk.
fn start_isolated(sim: &mut Simulation, store: StoreId) {
    assert_eq!(crash_status(sim, store), (ProcessStatus::Crashed, None));
    isolate(sim, &[store]);
    start_store(sim, store);
    sim.run_ms(100);
}

fn two_followers(sim: &Simulation, leader: StoreId) -> [StoreId; 2] {
    let mut others = store_ids(sim).into_iter().filter(|id| *id != leader);
    [(); 2].map(|()| others.next().expect("no follower"))
}

#[test]
fn crash_before_vote_is_persisted_keeps_old_term() {
    for seed in 0..12 {
        let (mut sim, leader) = cluster_with_leader(seed);
        converge(&mut sim);
        let [candidate, voter] = two_followers(&sim, leader);
        let store = if seed % 2 == 0 { voter } else { candidate };
        let term = peer(&sim, store).hard_state.term;
        schedule_crash(&mut sim, store, Some(CrashMoment::BeforeVote));
        write(&mut sim, "key", "value");
        converge(&mut sim);
        let scheduled = (ProcessStatus::Up, Some(CrashMoment::BeforeVote));
        assert_eq!(crash_status(&mut sim, store), scheduled);
        send_admin_command(&mut sim, candidate, AdminCommand::Campaign);
        sim.run_ms(200);
        start_isolated(&mut sim, store);
        assert_eq!(peer(&sim, store).hard_state.term, term, "seed {seed}");
        act(&mut sim, Action::Heal);
        converge(&mut sim);
        check_replay(&mut sim);
    }
}

#[test]
fn crash_after_append_keeps_uncommitted_entry() {
    for seed in 0..12 {
        let (mut sim, leader) = cluster_with_leader(seed);
        converge(&mut sim);
        let [follower, _] = two_followers(&sim, leader);
        let store = if seed % 2 == 0 { leader } else { follower };
        let before = commit_index(&sim, leader);
        schedule_crash(&mut sim, store, Some(CrashMoment::AfterAppend));
        submit(&mut sim, put("key", "value"), Some(leader));
        sim.run_ms(300);
        start_isolated(&mut sim, store);
        assert_eq!(peer(&sim, store).last.index, before.plus(1), "seed {seed}");
        assert!(commit_index(&sim, store) <= before, "seed {seed}");
        act(&mut sim, Action::Heal);
        converge(&mut sim);
        assert_eq!(read(&mut sim, "key").as_deref(), Some("value"));
        check_replay(&mut sim);
    }
}

#[test]
fn canceled_crash_does_not_happen() {
    let (mut sim, leader) = cluster_with_leader(1);
    converge(&mut sim);
    schedule_crash(&mut sim, leader, Some(CrashMoment::AfterAppend));
    schedule_crash(&mut sim, leader, None);
    write(&mut sim, "key", "value");
    assert_eq!(crash_status(&mut sim, leader), (ProcessStatus::Up, None));
}
