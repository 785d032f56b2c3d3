//! Tests of user-started workloads.

use cluster::HistoryChecker;
use frames::{
    FactFrame,
    action::{Action, ActionError},
    workload::{LoadSample, Workload},
};
use types::{
    raft::{RaftFact, Role},
    verdict::HistoryVerdict,
    view::FactBody,
};

use crate::support::{
    act, change_setting, check_replay, cluster_with_leader, converge, crash, frame,
};

fn write_only_workload() -> Workload {
    Workload { per_second: 50, write_percent: 100, ..Workload::default() }
}

#[test]
fn light_workload_runs_in_real_time_at_automatic_speed() {
    let (mut sim, _) = cluster_with_leader(2);
    act(&mut sim, Action::Workload(Some(Workload::default())));
    for _ in 0..100 {
        sim.run_ms(5);
        assert_eq!(frame(&mut sim).pace.auto_permille, 1_000);
    }
}

#[test]
fn load_samples_reflect_elections_and_latency() {
    let (mut sim, leader) = cluster_with_leader(2);
    act(&mut sim, Action::Workload(Some(write_only_workload())));
    sim.run_ms(3_000);
    let calm = frame(&mut sim).load.samples;
    crash(&mut sim, leader);
    sim.run_ms(10_000);
    let samples = frame(&mut sim).load.samples;
    let slowest = |samples: &[LoadSample]| samples.iter().map(|one| one.p50_us).max();
    assert!(calm[1..].iter().all(|sample| sample.done > 0), "{calm:?}");
    assert!(samples.iter().any(|sample| sample.done == 0), "{samples:?}");
    assert!(samples.last().is_some_and(|sample| sample.done > 10));
    change_setting(&mut sim, "latency_ms_max", 100);
    change_setting(&mut sim, "latency_ms_min", 100);
    sim.run_ms(3_000);
    let slow = frame(&mut sim).load.samples;
    assert!(slowest(&slow[slow.len() - 3..]) > slowest(&calm).map(|us| 2 * us));
    check_replay(&mut sim);
}

#[test]
fn load_samples_report_backpressure_without_quorum() {
    let (mut sim, _) = cluster_with_leader(2);
    act(&mut sim, Action::Workload(Some(Workload::default())));
    sim.run_ms(3_000);
    let calm = frame(&mut sim).load.samples;
    assert!(!calm.last().expect("no sample").has_backpressure());
    let stores = sim.conductor().stores();
    let groups = stores.map(|store| vec![store]).collect();
    act(&mut sim, Action::Partition { groups });
    sim.run_ms(3_000);
    let samples = frame(&mut sim).load.samples;
    assert!(samples.iter().any(LoadSample::has_backpressure));
}

#[test]
fn linearizability_check_completes_after_quorum_loss() {
    let (mut sim, leader) = cluster_with_leader(4);
    let mixed = Workload { write_percent: 80, ..write_only_workload() };
    act(&mut sim, Action::Workload(Some(mixed)));
    sim.run_ms(2_000);
    let stores = sim.conductor().stores();
    let groups = stores.map(|store| vec![store]).collect();
    act(&mut sim, Action::Partition { groups });
    sim.run_ms(60_000);
    crash(&mut sim, leader);
    act(&mut sim, Action::Heal);
    sim.run_ms(10_000);
    let mut checker = HistoryChecker::new(true);
    let history = sim.conductor_mut().take_history();
    history.events.iter().for_each(|event| checker.observe(event));
    assert_eq!(checker.check().verdict, HistoryVerdict::Linearizable);
    assert!(frame(&mut sim).load.done > 400);
}

#[test]
fn frame_keeps_election_facts_when_truncated() {
    let (mut sim, leader) = cluster_with_leader(2);
    act(&mut sim, Action::Workload(Some(write_only_workload())));
    frame(&mut sim);
    crash(&mut sim, leader);
    sim.run_ms(10_000);
    let frame = frame(&mut sim);
    let leads = |report: &FactFrame| match report.fact.body {
        FactBody::Raft(RaftFact::RoleChanged { role, .. }) => role == Role::Leader,
        _ => false,
    };
    assert!(frame.facts_skipped > 1_000 && frame.facts.iter().any(leads));
    assert!(frame.facts.is_sorted_by_key(|report| report.at));
}

#[test]
fn workload_can_be_replaced_and_stopped() {
    let (mut sim, _) = cluster_with_leader(3);
    for _ in 0..3 {
        act(&mut sim, Action::Workload(Some(write_only_workload())));
        sim.run_ms(4_000);
    }
    act(&mut sim, Action::Workload(None));
    sim.run_ms(1_000);
    let load = frame(&mut sim).load;
    assert!((500..700).contains(&load.done), "{}", load.done);
    converge(&mut sim);
    sim.run_ms(5_000);
    let later = frame(&mut sim).load;
    assert_eq!((later.done, later.running), (load.done, None));
    check_replay(&mut sim);
}

#[test]
fn out_of_range_workload_is_rejected() {
    let (mut sim, _) = cluster_with_leader(4);
    let workload = Workload { per_second: 0, ..Workload::default() };
    let (name, min, max) = ("per_second".to_owned(), 1, 5_000);
    assert_eq!(
        sim.act(Action::Workload(Some(workload))),
        Err(ActionError::BadWorkload { name, min, max })
    );
}
