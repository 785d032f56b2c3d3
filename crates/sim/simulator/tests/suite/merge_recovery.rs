//! Unsafe recovery of regions that are merging or have merged.

use frames::action::Action;
use types::{
    admin::{AdminError, AdminState},
    id::{RegionId, StoreId},
    scheduler::{OperatorRequest, OperatorStep},
    store::{AdminCommand, AdminRequest},
};

use crate::{
    recovery::{assert_checks_pass, cluster, crash_all},
    support::{
        Sim, act, frame, isolate, read, region_count, send_admin_command, split_command,
        start_store, write,
    },
};

/// Returns a cluster with `a` and `x` in two regions, its stores, and those regions.
fn two_regions(scheduler: bool) -> (Sim, Vec<StoreId>, [RegionId; 2]) {
    let (mut sim, stores) = cluster(3, scheduler);
    send_admin_command(&mut sim, stores[0], split_command("m"));
    sim.run_ms(1_000);
    write(&mut sim, "x", "1");
    sim.run_ms(500);
    let regions = frame(&mut sim).regions;
    (sim, stores, [0, 1].map(|nth| regions[nth].region.id))
}

fn start_merge(sim: &mut Sim, store: StoreId, [region, target]: [RegionId; 2]) {
    let command = AdminCommand::Step(OperatorStep::Merge { target });
    let request = AdminRequest { region, command };
    act(sim, Action::Admin { store, request });
}

fn last_result(sim: &mut Sim) -> Option<AdminState> {
    sim.run_ms(2_000);
    frame(sim).admin.last().map(|request| request.state)
}

/// The survivor is cut off at every point of a merge, and the other stores get `extra_ms` further.
/// They return after the recovery of only one region, and first run `isolated_ms` by themselves.
#[test]
fn recovery_at_every_point_of_a_merge_keeps_all_keys() {
    let mut undone = 0;
    for delay_ms in (0..240).step_by(12) {
        for (side, extra_ms, isolated_ms) in [(0, 0, 0), (1, 0, 0), (0, 0, 3_000), (1, 500, 3_000)]
        {
            eprintln!("{delay_ms} ms, side {side}, {extra_ms} ms, {isolated_ms} ms");
            let (mut sim, stores, ids) = two_regions(false);
            start_merge(&mut sim, stores[0], ids);
            sim.run_ms(delay_ms);
            isolate(&mut sim, &stores[2..]);
            sim.run_ms(extra_ms);
            crash_all(&mut sim, &stores[..2]);
            sim.run_ms(200);
            let before = frame(&mut sim).regions;
            let region = before[side % before.len()].region.id;
            act(&mut sim, Action::Recover { region });
            assert_eq!(last_result(&mut sim), Some(AdminState::Done));
            undone += usize::from(frame(&mut sim).regions.len() > before.len());
            start_store(&mut sim, stores[0]);
            start_store(&mut sim, stores[1]);
            sim.run_ms(isolated_ms);
            act(&mut sim, Action::Heal);
            sim.run_ms(8_000);
            for key in ["a", "x"] {
                assert_eq!(read(&mut sim, key).as_deref(), Some("1"), "{key}");
            }
            let regions = frame(&mut sim).regions;
            for &store in &stores {
                let own = regions.iter().filter(|shown| shown.region.peer_on(store).is_some());
                assert_eq!(region_count(&sim, store), own.count(), "{store}");
            }
            assert_checks_pass(&mut sim);
        }
    }
    assert!(undone > 0);
}

#[test]
fn undone_source_replaces_its_merged_tombstones() {
    for delay_ms in (0..240).step_by(6) {
        let (mut sim, stores, ids) = two_regions(true);
        start_merge(&mut sim, stores[0], ids);
        sim.run_ms(delay_ms);
        isolate(&mut sim, &stores[2..]);
        sim.run_ms(500);
        if [0, 2].map(|nth| region_count(&sim, stores[nth])) != [1, 2] {
            continue;
        }
        write(&mut sim, "a", "2");
        crash_all(&mut sim, &stores[..2]);
        act(&mut sim, Action::Heal);
        act(&mut sim, Action::Recover { region: ids[1] });
        sim.run_ms(1_000);
        let reports = frame(&mut sim).recovery.reports;
        assert_eq!(reports.iter().map(|report| report.lost.count).sum::<u64>(), 1);
        start_store(&mut sim, stores[0]);
        start_store(&mut sim, stores[1]);
        let is_repaired = |sim: &mut Sim| stores.iter().all(|store| region_count(sim, *store) == 2);
        sim.run_ms(2_000);
        assert!(sim.run_until_condition(60_000, is_repaired));
        assert_eq!(read(&mut sim, "a").as_deref(), Some("1"));
        assert_checks_pass(&mut sim);
        return;
    }
    panic!("the survivor never missed the merge");
}

#[test]
fn regions_from_the_same_outage_merge_again() {
    for reloads in [false, true] {
        let (mut sim, stores, ids) = two_regions(false);
        crash_all(&mut sim, &stores[..2]);
        for region in ids {
            act(&mut sim, Action::Recover { region });
            sim.run_ms(2_000);
            if reloads {
                sim.reload();
                sim.run_ms(2_000);
            }
        }
        assert_eq!(frame(&mut sim).regions[1].region.epoch.to_string(), "2/2 gen 1");
        start_merge(&mut sim, stores[2], ids);
        assert_eq!(last_result(&mut sim), Some(AdminState::Done));
        for key in ["a", "x"] {
            assert_eq!(read(&mut sim, key).as_deref(), Some("1"), "{key}");
        }
    }
}

#[test]
fn regions_of_different_generations_do_not_merge() {
    let (mut sim, stores, ids @ [region, target]) = two_regions(true);
    crash_all(&mut sim, &stores[..2]);
    act(&mut sim, Action::Recover { region });
    sim.run_ms(2_000);
    start_store(&mut sim, stores[0]);
    start_store(&mut sim, stores[1]);
    sim.run_ms(10_000);
    let refused = Some(AdminState::Failed(AdminError::NotAligned));
    let leader = frame(&mut sim).regions[0].leader.expect("no leader");
    start_merge(&mut sim, leader, ids);
    assert_eq!(last_result(&mut sim), refused);
    let request = OperatorRequest::Merge { region, target };
    act(&mut sim, Action::Operator { request });
    assert_eq!(last_result(&mut sim), refused);
}

#[test]
fn halves_of_a_recovered_region_merge_again() {
    let (mut sim, stores) = cluster(3, false);
    crash_all(&mut sim, &stores[..2]);
    let region = frame(&mut sim).region.id;
    act(&mut sim, Action::Recover { region });
    sim.run_ms(1_000);
    send_admin_command(&mut sim, stores[2], split_command("m"));
    sim.run_ms(1_000);
    let target = frame(&mut sim).regions[1].region.id;
    start_merge(&mut sim, stores[2], [region, target]);
    assert_eq!(last_result(&mut sim), Some(AdminState::Done));
    start_store(&mut sim, stores[0]);
    sim.run_ms(5_000);
    assert_eq!(region_count(&sim, stores[0]), 0);
    assert_eq!(read(&mut sim, "a").as_deref(), Some("1"));
    assert_checks_pass(&mut sim);
}
