//! After a recovery and healing, each key has one group, and its last copy is never deleted.

use frames::action::{Action, ActionOutcome, Identity, Misuse};
use types::{
    admin::AdminState,
    id::{RegionId, StoreId},
    scheduler::OperatorStep,
    store::{AdminCommand, AdminRequest},
};

use crate::{
    recovery::{assert_checks_pass, cluster, crash_all},
    support::{
        Sim, act, crash, frame, isolate, leader, put, read, region_count, send_admin_command,
        split_command, start_store, submit, write,
    },
};

const R1: RegionId = RegionId::new(1);

fn start_all(sim: &mut Sim, stores: &[StoreId]) {
    stores.iter().for_each(|store| start_store(sim, *store));
    sim.run_ms(5_000);
}

fn recover(sim: &mut Sim, region: RegionId) {
    act(sim, Action::Recover { region });
    sim.run_ms(1_000);
}

fn wipe(sim: &mut Sim, store: StoreId, identity: Identity) {
    crash(sim, store);
    sim.act(Action::Wipe { store, identity }).expect("the store is down");
}

/// Sends a command to the leader of the old replicas of the first region, and lets it finish.
fn command_old_leader(sim: &mut Sim, command: AdminCommand) {
    let rival = frame(sim).recovery.reports[0].rival.expect("no split brain");
    send_admin_command(sim, rival, command);
    sim.run_ms(3_000);
}

/// Asserts that the stores have exactly the peers of the regions that the page shows.
fn assert_one_group_per_key(sim: &mut Sim) {
    let frame = frame(sim);
    for store in frame.stores.iter().map(|store| store.id) {
        let own = frame.regions.iter().filter(|shown| shown.region.peer_on(store).is_some());
        assert_eq!(region_count(sim, store), own.count(), "{store}");
    }
    assert_eq!(frame.recovery.outages, []);
    assert_eq!(sim.conductor().violation(), None);
}

#[test]
fn old_half_of_a_split_does_not_block_a_new_voter() {
    let (mut sim, stores) = cluster(5, false);
    // Only the first store has this write, which makes it the survivor.
    isolate(&mut sim, &stores[..1]);
    submit(&mut sim, put("b", "1"), Some(stores[0]));
    sim.run_ms(50);
    crash_all(&mut sim, &stores[1..4]);
    // The last store becomes a voter, but is cut off again before it receives the new data.
    act(&mut sim, Action::Heal);
    act(&mut sim, Action::Recover { region: R1 });
    assert!(sim.run_until_condition(1_000, |sim| !frame(sim).recovery.reports.is_empty()));
    isolate(&mut sim, &stores[..1]);
    let report = frame(&mut sim).recovery.reports.remove(0);
    assert_eq!((report.survivor, report.regions[0].peers.len()), (stores[0], 2));
    start_all(&mut sim, &stores[1..4]);
    command_old_leader(&mut sim, AdminCommand::ChangeVoters { voters: stores[1..].to_vec() });
    command_old_leader(&mut sim, split_command("m"));
    act(&mut sim, Action::Heal);
    sim.run_ms(10_000);
    assert_one_group_per_key(&mut sim);
    write(&mut sim, "x", "1");
    assert_checks_pass(&mut sim);
}

#[test]
fn groups_without_a_common_store_meet() {
    for reloads in [false, true] {
        let (mut sim, stores) = cluster(3, false);
        isolate(&mut sim, &stores[..1]);
        crash_all(&mut sim, &stores[1..]);
        recover(&mut sim, R1);
        start_all(&mut sim, &stores[1..]);
        command_old_leader(&mut sim, AdminCommand::ChangeVoters { voters: stores[1..].to_vec() });
        if reloads {
            sim.reload();
        }
        act(&mut sim, Action::Heal);
        sim.run_ms(5_000);
        assert_one_group_per_key(&mut sim);
    }
}

#[test]
fn old_replicas_outlive_a_wiped_survivor() {
    for (scheduler, identity) in
        [(true, Identity::New), (false, Identity::New), (true, Identity::Kept)]
    {
        let (mut sim, stores) = cluster(3, scheduler);
        crash_all(&mut sim, &stores[1..]);
        recover(&mut sim, R1);
        write(&mut sim, "a", "2");
        wipe(&mut sim, stores[0], identity);
        start_all(&mut sim, &stores[1..]);
        sim.run_ms(30_000);
        let outage = frame(&mut sim).recovery.outages.pop().expect("no outage");
        assert!(outage.is_permanent && outage.survivor.is_some(), "{outage:?}");
        recover(&mut sim, R1);
        assert_eq!(frame(&mut sim).recovery.reports[1].lost.count, 1);
        assert_eq!(read(&mut sim, "a").as_deref(), Some("1"));
        assert_checks_pass(&mut sim);
    }
}

#[test]
fn empty_voter_does_not_destroy_old_replicas() {
    for delay_ms in (0..200).step_by(10) {
        let (mut sim, stores) = cluster(5, true);
        crash_all(&mut sim, &stores[2..]);
        let survivor = frame(&mut sim).recovery.outages[0].survivor.expect("no survivor");
        act(&mut sim, Action::Recover { region: R1 });
        sim.run_ms(delay_ms);
        wipe(&mut sim, survivor, Identity::New);
        start_all(&mut sim, &stores[2..]);
        if !frame(&mut sim).recovery.outages.is_empty() {
            recover(&mut sim, R1);
        }
        sim.run_ms(5_000);
        assert_eq!(read(&mut sim, "a").as_deref(), Some("1"), "{delay_ms} ms");
        assert_checks_pass(&mut sim);
    }
}

#[test]
fn lost_generation_is_rebuilt_whichever_side_has_split() {
    for is_old_side in [false, true] {
        let (mut sim, stores) = cluster(3, false);
        write(&mut sim, "x", "1");
        sim.run_ms(200);
        isolate(&mut sim, &stores[..1]);
        crash_all(&mut sim, &stores[1..]);
        recover(&mut sim, R1);
        start_all(&mut sim, &stores[1..]);
        if is_old_side {
            command_old_leader(&mut sim, split_command("m"));
        } else {
            send_admin_command(&mut sim, stores[0], split_command("m"));
            sim.run_ms(1_000);
        }
        wipe(&mut sim, stores[0], Identity::New);
        act(&mut sim, Action::Heal);
        sim.run_ms(3_000);
        let region = frame(&mut sim).regions.last().expect("no region").region.id;
        recover(&mut sim, region);
        sim.run_ms(3_000);
        assert_one_group_per_key(&mut sim);
        for key in ["a", "x"] {
            assert_eq!(read(&mut sim, key).as_deref(), Some("1"), "{key}");
        }
        assert_checks_pass(&mut sim);
    }
}

#[test]
fn old_replicas_cannot_merge_with_a_region_that_was_not_recovered() {
    let (mut sim, stores) = cluster(3, false);
    send_admin_command(&mut sim, stores[0], split_command("m"));
    sim.run_ms(1_000);
    write(&mut sim, "x", "1");
    let target = frame(&mut sim).regions[1].region.id;
    isolate(&mut sim, &stores[..1]);
    crash_all(&mut sim, &stores[1..]);
    recover(&mut sim, R1);
    start_all(&mut sim, &stores[1..]);
    let command = AdminCommand::ChangeVoters { voters: stores[1..].to_vec() };
    command_old_leader(&mut sim, command.clone());
    for &store in &stores[1..] {
        let request = AdminRequest { region: target, command: command.clone() };
        act(&mut sim, Action::Admin { store, request });
    }
    sim.run_ms(3_000);
    command_old_leader(&mut sim, AdminCommand::Step(OperatorStep::Merge { target }));
    let state = frame(&mut sim).admin.last().expect("no request").state;
    assert!(matches!(state, AdminState::Failed(_)), "{state:?}");
    act(&mut sim, Action::Heal);
    sim.run_ms(10_000);
    assert_eq!(read(&mut sim, "x").as_deref(), Some("1"));
    assert_checks_pass(&mut sim);
}

#[test]
fn part_of_an_undecided_recovery_is_not_recovered_again() {
    let (mut sim, stores) = cluster(3, false);
    crash_all(&mut sim, &stores[1..]);
    act(&mut sim, Action::StallDisk { store: stores[0] });
    act(&mut sim, Action::Recover { region: R1 });
    sim.run_ms(100);
    crash(&mut sim, stores[0]);
    start_all(&mut sim, &stores[1..]);
    let old_leader = leader(&sim, &[]).expect("no leader");
    send_admin_command(&mut sim, old_leader, split_command("m"));
    sim.run_ms(1_000);
    crash(&mut sim, stores[1]);
    sim.reload();
    sim.run_ms(500);
    assert_eq!(sim.act(Action::Recover { region: R1 }), Err(Misuse::Recovering { region: R1 }));
}

/// Recovers the first region on the first of four stores, splits it at `m`, and loses the right
/// half with the fourth store. The second and third stores are down, with their old replicas.
fn lose_right_half() -> (Sim, Vec<StoreId>, RegionId) {
    let (mut sim, mut stores) = cluster(3, false);
    write(&mut sim, "x", "1");
    sim.run_ms(200);
    crash_all(&mut sim, &stores[1..]);
    recover(&mut sim, R1);
    send_admin_command(&mut sim, stores[0], split_command("m"));
    sim.run_ms(1_000);
    let right = frame(&mut sim).regions[1].region.id;
    stores.push(move_to_new_store(&mut sim, right, stores[0]));
    wipe(&mut sim, stores[3], Identity::New);
    (sim, stores, right)
}

/// Adds a store, and makes it the only voter of `region`.
fn move_to_new_store(sim: &mut Sim, region: RegionId, leader: StoreId) -> StoreId {
    let Ok(ActionOutcome::StoreAssigned(store)) = sim.act(Action::AddStore) else {
        panic!("no store was added");
    };
    sim.run_ms(200);
    let command = AdminCommand::ChangeVoters { voters: vec![store] };
    act(sim, Action::Admin { store: leader, request: AdminRequest { region, command } });
    sim.run_ms(5_000);
    let regions = frame(sim).regions;
    let moved = regions.iter().find(|shown| shown.region.id == region).expect("no region");
    assert_eq!((moved.region.peers.len(), moved.leader), (1, Some(store)));
    store
}

fn assert_both_halves_are_served(sim: &mut Sim) {
    sim.run_ms(5_000);
    assert_one_group_per_key(sim);
    for key in ["a", "x"] {
        assert_eq!(read(sim, key).as_deref(), Some("1"), "{key}");
        write(sim, key, "2");
    }
    assert_checks_pass(sim);
}

#[test]
fn lost_right_half_is_rebuilt_beside_the_left_half() {
    for reloads in [false, true] {
        let (mut sim, stores, right) = lose_right_half();
        let all = frame(&mut sim).stores.into_iter().map(|store| store.id);
        let (left, others) = all.partition(|store| *store == stores[0]);
        act(&mut sim, Action::Partition { groups: vec![left, others] });
        start_all(&mut sim, &stores[1..3]);
        recover(&mut sim, right);
        if reloads {
            sim.reload();
        }
        act(&mut sim, Action::Heal);
        assert_both_halves_are_served(&mut sim);
    }
}

#[test]
fn left_half_does_not_destroy_the_last_copy_of_the_right_half() {
    let (mut sim, stores, right) = lose_right_half();
    start_all(&mut sim, &stores[1..3]);
    assert_eq!([region_count(&sim, stores[1]), region_count(&sim, stores[2])], [1, 1]);
    let outage = frame(&mut sim).recovery.outages.pop().expect("no outage");
    assert!(outage.region == right && outage.survivor.is_some(), "{outage:?}");
    recover(&mut sim, right);
    assert_both_halves_are_served(&mut sim);
}

#[test]
fn survivor_keeps_a_missed_half_that_has_moved_away() {
    let (mut sim, stores) = cluster(3, false);
    write(&mut sim, "x", "1");
    sim.run_ms(200);
    crash(&mut sim, stores[2]);
    send_admin_command(&mut sim, stores[0], split_command("m"));
    sim.run_ms(2_000);
    let right = frame(&mut sim).regions.remove(1);
    let owner = move_to_new_store(&mut sim, right.region.id, right.leader.expect("no leader"));
    for store in [stores[0], stores[1], owner] {
        wipe(&mut sim, store, Identity::New);
    }
    start_all(&mut sim, &stores[2..]);
    recover(&mut sim, R1);
    assert_both_halves_are_served(&mut sim);
}
