//! Quorum loss and unsafe recovery.

use cluster::{HistoryChecker, Recording, replay::replay, sim::SimulationConfig};
use frames::{
    action::{Action, Identity, Misuse},
    recovery::{RecoveryReport, Writes},
    workload::Workload,
};
use types::{
    admin::AdminState,
    id::{RegionId, StoreId},
    replica_read::Consistency,
    store::{AdminCommand, Command, CommandResult},
    verdict::HistoryVerdict,
};

use crate::support::{
    Sim, act, check_replay, crash, frame, get, isolate, put, read, send_admin_command,
    split_command, start_store, store, submit, wait_for_leader, wait_for_result, write,
};

const R1: RegionId = RegionId::new(1);

/// Returns a checked cluster that has written `a = 1`, and its stores with the leader first.
pub(crate) fn cluster(stores: u64, scheduler: bool) -> (Sim, Vec<StoreId>) {
    let mut config = SimulationConfig::without_faults(3);
    let settings = &mut config.cluster.settings;
    (settings.stores, settings.scheduler, settings.repair) = (stores, scheduler, scheduler);
    let mut sim = Sim::new(config);
    sim.conductor_mut().enable_invariant_checks();
    sim.conductor_mut().enable_ui_client_history();
    let leader = wait_for_leader(&mut sim, &[]);
    write(&mut sim, "a", "1");
    sim.run_ms(500);
    let mut stores: Vec<StoreId> = (1..=stores).map(store).collect();
    stores.sort_by_key(|store| *store != leader);
    (sim, stores)
}

pub(crate) fn crash_all(sim: &mut Sim, stores: &[StoreId]) {
    for store in stores {
        crash(sim, *store);
    }
}

/// Writes `a = 2` without the last store, and then crashes the two others.
fn lose_write() -> (Sim, Vec<StoreId>) {
    let (mut sim, stores) = cluster(3, false);
    isolate(&mut sim, &stores[2..]);
    write(&mut sim, "a", "2");
    crash_all(&mut sim, &stores[..2]);
    (sim, stores)
}

fn recover(sim: &mut Sim) -> RecoveryReport {
    act(sim, Action::Recover { region: R1 });
    sim.run_ms(1_000);
    report(sim)
}

fn report(sim: &mut Sim) -> RecoveryReport {
    frame(sim).recovery.reports.pop().expect("no report")
}

fn commands(writes: &Writes) -> Vec<Command> {
    writes.listed.iter().map(|write| write.command.clone()).collect()
}

pub(crate) fn assert_checks_pass(sim: &mut Sim) {
    assert_eq!(sim.conductor().violation(), None);
    let mut checker = HistoryChecker::new(true);
    for event in &sim.conductor_mut().take_history().events {
        checker.observe(event);
    }
    assert_eq!(checker.check().verdict, HistoryVerdict::Linearizable);
}

#[test]
fn lost_write_is_listed_and_survives_a_share_link() {
    let (mut sim, stores) = lose_write();
    let report = recover(&mut sim);
    assert_eq!((report.survivor, report.is_exact), (stores[2], true));
    assert_eq!(commands(&report.lost), [put("a", "2")]);
    assert_eq!(report.committed.count, 0);
    assert_eq!(read(&mut sim, "a").as_deref(), Some("1"));
    assert_checks_pass(&mut sim);
    let ends = check_replay(&mut sim);
    let link = Recording::decode(sim.recording()).expect("invalid recording").encode_link();
    let shared = replay(&Recording::decode_any(&link).expect("invalid link"));
    assert_eq!(shared.expect("the link diverged").segments, ends);
}

#[test]
fn unacknowledged_write_becomes_committed() {
    let (mut sim, stores) = cluster(3, false);
    crash_all(&mut sim, &stores[1..]);
    submit(&mut sim, put("a", "2"), Some(stores[0]));
    sim.run_ms(100);
    let report = recover(&mut sim);
    assert_eq!((report.lost.count, commands(&report.committed)), (0, vec![put("a", "2")]));
    assert_eq!(read(&mut sim, "a").as_deref(), Some("2"));
    assert_checks_pass(&mut sim);
}

#[test]
fn newest_survivor_replicates_to_the_others() {
    let (mut sim, stores) = cluster(5, false);
    isolate(&mut sim, &stores[3..4]);
    write(&mut sim, "a", "2");
    sim.run_ms(200);
    crash_all(&mut sim, &stores[..3]);
    act(&mut sim, Action::Heal);
    let report = recover(&mut sim);
    assert_eq!((report.survivor, report.lost.count), (stores[4], 0));
    assert_eq!(report.regions[0].peers.len(), 2);
    // Committing the read needs both voters.
    assert_eq!(read(&mut sim, "a").as_deref(), Some("2"));
    assert_checks_pass(&mut sim);
}

/// The faults that keep a running store from persisting anything.
fn disabling_faults(store: StoreId) -> [Action; 2] {
    [Action::Pause { store }, Action::FillDisk { store, full: true }]
}

fn end_disabling_fault(sim: &mut Sim, fault: &Action) {
    match *fault {
        Action::Pause { store } => act(sim, Action::Resume { store }),
        Action::FillDisk { store, .. } => act(sim, Action::FillDisk { store, full: false }),
        _ => panic!("{fault:?} is not a disabling fault"),
    }
}

fn voters(report: &RecoveryReport) -> Vec<StoreId> {
    report.regions[0].peers.iter().map(|peer| peer.store).collect()
}

#[test]
fn unusable_store_is_neither_survivor_nor_voter() {
    for is_newest in [true, false] {
        for nth in 0..2 {
            let (mut sim, stores) = cluster(5, false);
            let (lagging, newest) = (stores[3], stores[4]);
            isolate(&mut sim, &[lagging]);
            write(&mut sim, "b", "1");
            sim.run_ms(200);
            crash_all(&mut sim, &stores[..3]);
            act(&mut sim, Action::Heal);
            let (unusable, usable) = if is_newest { (newest, lagging) } else { (lagging, newest) };
            let fault = disabling_faults(unusable)[nth].clone();
            act(&mut sim, fault.clone());
            assert_eq!(frame(&mut sim).recovery.outages[0].survivor, Some(usable), "{fault:?}");
            let recovered = recover(&mut sim);
            assert_eq!(voters(&recovered), [usable], "{fault:?}");
            assert_eq!(recovered.lost.count, u64::from(is_newest));
            write(&mut sim, "a", "2");
            end_disabling_fault(&mut sim, &fault);
            sim.run_ms(5_000);
            assert_eq!(report(&mut sim).tombstoned, [unusable], "{fault:?}");
            assert_checks_pass(&mut sim);
        }
    }
}

#[test]
fn store_that_is_cut_off_from_the_survivor_is_no_voter() {
    for blocked in [None, Some((0, 1)), Some((1, 0))] {
        let (mut sim, stores) = cluster(5, false);
        crash_all(&mut sim, &stores[2..]);
        match blocked {
            Some((from, to)) => {
                act(&mut sim, Action::Block { ways: vec![(stores[from], stores[to])] });
            }
            None => isolate(&mut sim, &stores[1..2]),
        }
        let report = recover(&mut sim);
        assert_eq!(voters(&report), [report.survivor], "{blocked:?}");
        write(&mut sim, "a", "2");
        assert_checks_pass(&mut sim);
    }
}

#[test]
fn only_survivor_recovers_once_it_is_usable() {
    for nth in 0..2 {
        let (mut sim, stores) = cluster(3, false);
        crash_all(&mut sim, &stores[1..]);
        let fault = disabling_faults(stores[0])[nth].clone();
        act(&mut sim, fault.clone());
        act(&mut sim, Action::Recover { region: R1 });
        sim.run_ms(1_000);
        end_disabling_fault(&mut sim, &fault);
        sim.run_ms(1_000);
        assert_eq!(voters(&report(&mut sim)), [stores[0]], "{fault:?}");
        assert_checks_pass(&mut sim);
    }
}

#[test]
fn usable_store_that_missed_a_split_recovers_both_halves() {
    for half in 0..2 {
        let (mut sim, stores) = cluster(5, false);
        write(&mut sim, "x", "1");
        sim.run_ms(200);
        isolate(&mut sim, &stores[4..]);
        send_admin_command(&mut sim, stores[0], split_command("m"));
        sim.run_ms(2_000);
        crash_all(&mut sim, &stores[..3]);
        act(&mut sim, Action::Pause { store: stores[3] });
        let region = frame(&mut sim).regions[half].region.id;
        act(&mut sim, Action::Recover { region });
        sim.run_ms(1_000);
        let report = report(&mut sim);
        assert_eq!((report.survivor, report.regions.len()), (stores[4], 2));
        assert_eq!(frame(&mut sim).admin.last().expect("no request").state, AdminState::Done);
        assert_eq!(read(&mut sim, "x").as_deref(), Some("1"));
        assert_checks_pass(&mut sim);
    }
}

#[test]
fn lost_generation_is_rebuilt_from_a_usable_store() {
    for nth in 0..2 {
        let (mut sim, stores) = cluster(3, false);
        crash_all(&mut sim, &stores[1..]);
        recover(&mut sim);
        crash(&mut sim, stores[0]);
        sim.act(Action::Wipe { store: stores[0], identity: Identity::New }).expect("it is down");
        stores[1..].iter().for_each(|store| start_store(&mut sim, *store));
        sim.run_ms(3_000);
        let unusable = frame(&mut sim).recovery.outages[0].survivor.expect("no survivor");
        act(&mut sim, disabling_faults(unusable)[nth].clone());
        let report = recover(&mut sim);
        assert!(![stores[0], unusable].contains(&report.survivor), "{report:?}");
        write(&mut sim, "a", "2");
        assert_checks_pass(&mut sim);
    }
}

#[test]
fn scheduler_replicates_the_recovered_region() {
    let (mut sim, stores) = cluster(3, true);
    crash_all(&mut sim, &stores[..2]);
    recover(&mut sim);
    start_store(&mut sim, stores[0]);
    start_store(&mut sim, stores[1]);
    assert!(sim.run_until_condition(60_000, |sim| frame(sim).region.peers.len() == 3));
    assert_eq!(read(&mut sim, "a").as_deref(), Some("1"));
    assert_checks_pass(&mut sim);
}

#[test]
fn split_brain_is_reported_and_ends_with_tombstones() {
    let (mut sim, stores) = lose_write();
    recover(&mut sim);
    start_store(&mut sim, stores[0]);
    start_store(&mut sim, stores[1]);
    sim.run_ms(5_000);
    let rival = report(&mut sim).rival.expect("no split brain");
    let operation = submit(&mut sim, put("b", "old"), Some(rival));
    wait_for_result(&mut sim, operation);
    // The history would not be linearizable if these results counted.
    for consistency in [Consistency::Linearizable, Consistency::Stale] {
        let operation = submit(&mut sim, get("b").with_consistency(consistency), Some(rival));
        let value = Some("old".into());
        assert_eq!(wait_for_result(&mut sim, operation), CommandResult::Get { value });
    }
    act(&mut sim, Action::Heal);
    sim.run_ms(10_000);
    let report = report(&mut sim);
    assert_eq!(commands(&report.lost), [put("a", "2"), put("b", "old")]);
    assert_eq!((report.rival, report.stale.len(), report.tombstoned.len()), (None, 0, 2));
    assert_eq!(read(&mut sim, "b"), None);
    assert_checks_pass(&mut sim);
}

#[test]
fn crash_leaves_the_old_or_the_new_generation() {
    let mut outcomes = Vec::new();
    for delay_ms in 0..60 {
        let (mut sim, stores) = lose_write();
        act(&mut sim, Action::Recover { region: R1 });
        sim.run_ms(delay_ms);
        crash(&mut sim, stores[2]);
        start_store(&mut sim, stores[2]);
        sim.run_ms(500);
        let is_recovered = !frame(&mut sim).recovery.reports.is_empty();
        act(&mut sim, Action::Heal);
        start_store(&mut sim, stores[0]);
        sim.run_ms(5_000);
        let expected = if is_recovered { "1" } else { "2" };
        assert_eq!(read(&mut sim, "a").as_deref(), Some(expected), "{delay_ms} ms");
        assert_checks_pass(&mut sim);
        outcomes.push(is_recovered);
    }
    assert!(outcomes.contains(&true) && outcomes.contains(&false));
}

#[test]
fn survivor_that_missed_a_split_recovers_both_halves() {
    let (mut sim, stores) = cluster(3, false);
    write(&mut sim, "x", "1");
    sim.run_ms(200);
    isolate(&mut sim, &stores[2..]);
    send_admin_command(&mut sim, stores[0], split_command("m"));
    sim.run_ms(1_000);
    write(&mut sim, "x", "2");
    crash_all(&mut sim, &stores[..2]);
    let report = recover(&mut sim);
    assert_eq!((report.regions.len(), commands(&report.lost)), (2, vec![put("x", "2")]));
    assert_eq!(read(&mut sim, "x").as_deref(), Some("1"));
    assert_checks_pass(&mut sim);
}

#[test]
fn count_is_exact_under_load_and_compaction() {
    let (mut sim, stores) = cluster(3, false);
    isolate(&mut sim, &stores[2..]);
    let workload = Workload { per_second: 1_000, write_percent: 100, ..Workload::default() };
    act(&mut sim, Action::Workload(Some(workload)));
    sim.run_ms(4_000);
    act(&mut sim, Action::Workload(None));
    sim.run_ms(3_000);
    send_admin_command(&mut sim, stores[0], AdminCommand::CompactLog { keep: 0 });
    sim.run_ms(500);
    let history = sim.conductor_mut().take_history().convert().expect("invalid history");
    let acknowledged = history.iter().filter(|operation| operation.returned.is_some()).count();
    assert!(acknowledged > 3_000, "{acknowledged}");
    crash_all(&mut sim, &stores[..2]);
    let report = recover(&mut sim);
    // Only the first write reached the survivor.
    assert_eq!((report.lost.count, report.is_exact), (acknowledged as u64 - 1, true));
    assert_eq!(report.lost.listed.len(), 20);
}

#[test]
fn report_after_reload_is_marked_inexact() {
    let (mut sim, _) = lose_write();
    sim.reload();
    sim.run_ms(500);
    assert!(!recover(&mut sim).is_exact);
    assert_eq!(read(&mut sim, "a").as_deref(), Some("1"));
}

#[test]
fn invalid_recovery_changes_nothing() {
    let (mut sim, stores) = cluster(3, false);
    let region = R1;
    let check = |sim: &mut Sim, misuse| {
        let before = sim.state_hash();
        assert_eq!(sim.act(Action::Recover { region }), Err(misuse));
        assert_eq!(sim.state_hash(), before);
    };
    crash(&mut sim, stores[0]);
    check(&mut sim, Misuse::HasQuorum { region });
    crash_all(&mut sim, &stores[1..]);
    check(&mut sim, Misuse::NoSurvivor { region });
}

#[test]
fn frame_warns_before_the_quorum_is_destroyed() {
    let (mut sim, stores) = cluster(3, false);
    crash_all(&mut sim, &stores[..2]);
    let recovery = frame(&mut sim).recovery;
    assert!(recovery.critical.is_empty() && !recovery.outages[0].is_permanent);
    act(&mut sim, Action::CorruptRow { store: stores[0], nth: 1 });
    assert_eq!(frame(&mut sim).recovery.critical, [(stores[1], R1)]);
    let wipe = Action::Wipe { store: stores[1], identity: Identity::New };
    sim.act(wipe).expect("the store is down");
    let outage = frame(&mut sim).recovery.outages.remove(0);
    assert_eq!(
        (outage.is_permanent, outage.missing.len(), outage.survivor),
        (true, 2, Some(stores[2]))
    );
}

#[test]
fn joint_configuration_needs_both_majorities() {
    let (mut sim, stores) = cluster(3, false);
    let voters = stores[..2].to_vec();
    send_admin_command(&mut sim, stores[0], AdminCommand::ChangeVoters { voters });
    assert!(sim.run_until_condition(2_000, |sim| frame(sim).regions[0].joint.is_some()));
    crash(&mut sim, stores[1]);
    assert_eq!(frame(&mut sim).recovery.critical, [(stores[1], R1)]);
    recover(&mut sim);
    assert_eq!(frame(&mut sim).regions[0].joint, None);
    assert_eq!(read(&mut sim, "a").as_deref(), Some("1"));
    assert_checks_pass(&mut sim);
}
