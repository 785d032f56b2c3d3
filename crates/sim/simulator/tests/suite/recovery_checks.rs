//! The history check tolerates the damage of an unsafe recovery, and no bug beyond it.

use cluster::{History, HistoryChecker, HistoryEvent, RuleRegistries, sim::SimulationConfig};
use frames::{OperationState, action::Action, workload::Workload};
use raftstore::{RuleRegistry, Rules, rules::CopyReason};
use types::{
    id::RegionId,
    raft::Preset,
    settings::Override,
    store::{AdminCommand, Command, CommandResult, ReadMode},
    verdict::HistoryVerdict,
};

use crate::{
    recovery::{cluster, crash_all},
    support::{
        Sim, act, frame, get, isolate, put, read, send_admin_command, start_store, store,
        store_ids, submit, wait_for_leader, wait_for_result, write,
    },
};

const R1: RegionId = RegionId::new(1);

static DROPS_SESSIONS: Rules =
    Rules { should_copy_sessions: |reason| reason != CopyReason::Recovery, ..raftstore::CORRECT };

/// Checks `history` with both checkers, which must agree.
fn is_linearizable(history: &History) -> bool {
    let operations = history.convert().expect("the history is complete");
    let operations = linearizability::History::new(operations).expect("the history is valid");
    let offline = linearizability::check(&operations, linearizability::Budget::default()).verdict;
    let mut live = HistoryChecker::new(true);
    history.events.iter().for_each(|event| live.observe(event));
    let is_linearizable = live.check().verdict == HistoryVerdict::Linearizable;
    assert_eq!(matches!(offline, linearizability::Verdict::Linearizable { .. }), is_linearizable);
    is_linearizable
}

/// Makes the last get in `history` return `value`, as a bug might.
fn forge_last_read(history: &mut History, value: &'static str) {
    let Some(HistoryEvent::Returned { state: OperationState::Done { result, .. }, .. }) =
        history.events.last_mut()
    else {
        panic!("the history does not end with a result");
    };
    *result = CommandResult::Get { value: Some(value.into()) };
}

#[test]
fn append_that_a_recovery_repeats_is_reported() {
    for has_bug in [false, true] {
        let mut config = SimulationConfig::without_faults(3);
        config.cluster.settings.stores = 3;
        config.cluster.settings.sessions = Override::On;
        let stores = RuleRegistry::new(|_| Some(&DROPS_SESSIONS));
        let mut sim =
            Sim::with_setup(config, RuleRegistries { stores, ..RuleRegistries::default() });
        sim.conductor_mut().enable_ui_client_history();
        let leader = wait_for_leader(&mut sim, &[]);
        write(&mut sim, "a", "1");
        if has_bug {
            act(&mut sim, Action::Rule { store: leader, name: Some("drops_sessions".to_owned()) });
        }
        let mut followers = store_ids(&sim);
        followers.retain(|store| *store != leader);
        crash_all(&mut sim, &followers);
        let append =
            submit(&mut sim, Command::Append { key: "a".into(), value: "+x".into() }, None);
        sim.run_ms(100);
        act(&mut sim, Action::Recover { region: R1 });
        wait_for_result(&mut sim, append);
        let expected = if has_bug { "1+x+x" } else { "1+x" };
        assert_eq!(read(&mut sim, "a").as_deref(), Some(expected));
        assert_eq!(is_linearizable(&sim.conductor_mut().take_history()), !has_bug);
    }
}

#[test]
fn write_of_a_split_brain_must_not_reach_the_new_generation() {
    let (mut sim, stores) = cluster(3, false);
    isolate(&mut sim, &stores[..1]);
    crash_all(&mut sim, &stores[1..]);
    act(&mut sim, Action::Recover { region: R1 });
    sim.run_ms(1_000);
    stores[1..].iter().for_each(|store| start_store(&mut sim, *store));
    sim.run_ms(5_000);
    let rival = frame(&mut sim).recovery.reports[0].rival;
    let lost = submit(&mut sim, put("a", "lost"), rival);
    wait_for_result(&mut sim, lost);
    act(&mut sim, Action::Heal);
    sim.run_ms(5_000);
    assert_eq!(read(&mut sim, "a").as_deref(), Some("1"));
    let mut history = sim.conductor_mut().take_history();
    assert!(is_linearizable(&history));
    forge_last_read(&mut history, "lost");
    assert!(!is_linearizable(&history));
}

#[test]
fn recovery_changes_only_the_keys_of_its_lost_writes() {
    let (mut sim, stores) = cluster(3, false);
    write(&mut sim, "a", "2");
    sim.run_ms(200);
    isolate(&mut sim, &stores[2..]);
    write(&mut sim, "b", "lost");
    crash_all(&mut sim, &stores[..2]);
    act(&mut sim, Action::Recover { region: R1 });
    sim.run_ms(1_000);
    assert_eq!(read(&mut sim, "b"), None);
    assert_eq!(read(&mut sim, "a").as_deref(), Some("2"));
    let mut history = sim.conductor_mut().take_history();
    assert!(is_linearizable(&history));
    let changed: Vec<&Command> = history
        .events
        .iter()
        .filter_map(|event| match event {
            HistoryEvent::Invoked { command: command @ Command::Batch { .. }, .. } => Some(command),
            _ => None,
        })
        .collect();
    assert!(changed.iter().flat_map(|command| command.keys()).all(|(_, key)| key == "b"));
    forge_last_read(&mut history, "1");
    assert!(!is_linearizable(&history));
}

/// Returns a checked cluster of three stores with sessions, in which S1 leads.
fn cluster_with_sessions() -> Sim {
    let mut config = SimulationConfig::without_faults(1);
    let settings = &mut config.cluster.settings;
    settings.stores = 3;
    settings.preset = Preset::Raft;
    settings.scheduler = true;
    settings.sessions = Override::On;
    settings.read_mode = ReadMode::Log;
    let mut sim = Sim::new(config);
    sim.conductor_mut().enable_invariant_checks();
    sim.conductor_mut().enable_ui_client_history();
    sim.run_ms(100);
    send_admin_command(&mut sim, store(1), AdminCommand::Campaign);
    assert_eq!(wait_for_leader(&mut sim, &[]), store(1));
    sim.run_ms(1_000);
    sim
}

/// The full disk delays the write until the client has retried it, and each attempt is answered.
#[test]
fn every_reply_of_a_split_brain_is_corrected() {
    let mut sim = cluster_with_sessions();
    let old = [store(2), store(3)];
    crash_all(&mut sim, &old);
    act(&mut sim, Action::Recover { region: R1 });
    sim.run_ms(1_000);
    isolate(&mut sim, &old);
    old.iter().for_each(|store| start_store(&mut sim, *store));
    sim.run_ms(100);
    send_admin_command(&mut sim, store(2), AdminCommand::Campaign);
    sim.run_ms(1_000);
    act(&mut sim, Action::FillDisk { store: store(3), full: true });
    submit(&mut sim, put("a", "1"), Some(store(2)));
    sim.run_ms(4_000);
    act(&mut sim, Action::FillDisk { store: store(3), full: false });
    sim.run_ms(1_000);
    act(&mut sim, Action::Heal);
    sim.run_ms(3_000);
    assert_eq!(read(&mut sim, "a"), None);
    assert_eq!(frame(&mut sim).recovery.reports[0].lost.count, 1);
    assert!(is_linearizable(&sim.conductor_mut().take_history()));
}

/// The recovery executes the read in the log of a deposed leader, between two states that the
/// history does not show. The client's retry then gets that result from the session.
#[test]
fn read_that_a_recovery_executes_is_not_reported() {
    let mut sim = cluster_with_sessions();
    write(&mut sim, "k000", "old");
    isolate(&mut sim, &[store(1)]);
    wait_for_leader(&mut sim, &[store(1)]);
    write(&mut sim, "k000", "lost");
    crash_all(&mut sim, &[store(2), store(3)]);
    let operation = submit(&mut sim, get("k000"), Some(store(1)));
    sim.run_ms(100);
    let workload = Workload { keys: 1, write_percent: 100, ..Workload::default() };
    act(&mut sim, Action::Workload(Some(workload)));
    sim.run_ms(3_000);
    act(&mut sim, Action::Recover { region: R1 });
    let result = wait_for_result(&mut sim, operation);
    assert_eq!(result, CommandResult::Get { value: Some("old".into()) });
    assert_ne!(frame(&mut sim).recovery.reports[0].committed.count, 0);
    assert!(is_linearizable(&sim.conductor_mut().take_history()));
}
