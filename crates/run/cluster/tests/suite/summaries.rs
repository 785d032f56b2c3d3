//! Frames describe the commands in the logs, merges, and what the scheduler does.

use cluster::simulator::Simulation;
use frames::{EntrySummary, SchedulerCommandKind, action::Action};
use types::{
    id::RegionId,
    scheduler::{OperatorRequest, OperatorStep},
    store::AdminCommand,
};

use crate::{
    paper_preset::paper_cluster,
    support::{act, frame, send_admin_command, split_command, wait_for_leader, write},
};

fn assert_logs(sim: &mut Simulation, expected: &[EntrySummary]) {
    for store in frame(sim).stores {
        let log: Vec<_> = store.summaries.into_iter().map(|(_, summary)| summary).collect();
        assert_eq!(log[..expected.len()], *expected, "{}", store.id);
    }
}

#[test]
fn entries_are_summarized_before_and_after_a_reload() {
    let mut sim = paper_cluster();
    let leader = wait_for_leader(&mut sim, &[]);
    write(&mut sim, "x", "a value that is too long");
    send_admin_command(&mut sim, leader, split_command("m"));
    sim.run_ms(1_000);
    let expected = [
        EntrySummary::NoOp,
        EntrySummary::Put { key: "x".to_owned(), value: "a value that is …".to_owned() },
        EntrySummary::Split { key: "m".to_owned(), new_region: RegionId::new(2) },
    ];
    assert_logs(&mut sim, &expected);
    sim.reload();
    sim.run_ms(100);
    assert_logs(&mut sim, &expected);
}

#[test]
fn source_of_a_merge_is_frozen_also_after_a_reload() {
    let mut sim = paper_cluster();
    let leader = wait_for_leader(&mut sim, &[]);
    sim.run_ms(500);
    send_admin_command(&mut sim, leader, split_command("m"));
    sim.run_ms(2_000);
    let target = RegionId::new(2);
    send_admin_command(&mut sim, leader, AdminCommand::Step(OperatorStep::Merge { target }));
    assert!(sim.run_until_condition(2_000, |sim| frame(sim).regions[0].is_frozen));
    sim.run_ms(12);
    sim.reload();
    sim.run_ms(10);
    let shown = frame(&mut sim);
    assert!(shown.regions[0].is_frozen && !shown.regions[1].is_frozen);
    let frozen = shown.stores.iter().find(|store| store.is_frozen).expect("no frozen peer");
    assert_eq!(frozen.summary(frozen.applied), Some(&EntrySummary::PrepareMerge { target }));
    sim.run_ms(5_000);
    assert!(frame(&mut sim).regions.iter().all(|region| !region.is_frozen));
}

#[test]
fn repeated_step_of_the_scheduler_is_one_command() {
    let mut sim = paper_cluster();
    let leader = wait_for_leader(&mut sim, &[]);
    sim.run_ms(500);
    let key = Some("m".into());
    let request = OperatorRequest::Split { region: RegionId::new(1), key: key.clone() };
    act(&mut sim, Action::Operator { request });
    sim.run_ms(2_000);
    let commands = frame(&mut sim).scheduler_commands;
    let kind =
        SchedulerCommandKind::Step { step: OperatorStep::Split { key }, is_automatic: false };
    assert_eq!(commands.len(), 1, "{commands:?}");
    assert_eq!((commands[0].store, &commands[0].kind), (leader, &kind));
}
