//! Tests of the conductor's built-in invariant checking, as used by the web app.

use cluster::{
    HistoryChecker, HistoryEvent,
    simulator::{HostConfig, Simulation},
};
use frames::OperationState;
use types::{
    store::CommandResult,
    time::VirtualTime,
    verdict::{HistoryCheck, HistoryVerdict},
};

use crate::support::{cluster_with_leader, crash, get, put, seconds, wait_for_leader, write};

/// Runs a simulation with faults, checking for violations every 700 ms and reloading the cluster
/// every 1.4 s. Returns the number of observed events and the number of store restarts, each summed
/// over all checks.
fn run_with_reloads(seed: u64) -> (u64, u64) {
    let until = seconds(10);
    let mut config = soak::random_config(seed, until);
    config.host = HostConfig::unreliable(seed);
    config.host.crashes_permille = 30;
    let mut sim = Simulation::new(config);
    sim.conductor_mut().enable_invariant_checks();
    let (mut checked, mut restarts) = (0, 0);
    for moment in 1..=14 {
        sim.run_until(VirtualTime::new(moment * 700_000));
        let conductor = sim.conductor();
        if let Some(violation) = conductor.violation() {
            panic!("seed {seed}: {violation:?}");
        }
        if moment % 2 == 0 {
            // The counters are cumulative, and a reload resets them.
            let counts = conductor.invariant_counts();
            checked += counts.observations;
            restarts += counts.restarts;
            sim.reload();
            sim.conductor_mut().enable_invariant_checks();
        }
    }
    (checked, restarts)
}

#[test]
#[ignore = "slow: a long search"]
fn invariants_hold_across_reloads() {
    let (mut checked, mut restarts) = (0, 0);
    for seed in 0..300 {
        let (observations, new_restarts) = run_with_reloads(seed);
        checked += observations;
        restarts += new_restarts;
    }
    assert!(checked > 100_000, "only {checked} observations");
    assert!(restarts > 100, "only {restarts} restarts");
}

#[test]
fn invariant_checking_does_not_change_run() {
    let run = |is_checked: bool| {
        let until = seconds(5);
        let mut config = soak::random_config(3, until);
        config.host = HostConfig::unreliable(3);
        let mut sim = Simulation::new(config);
        if is_checked {
            sim.conductor_mut().enable_invariant_checks();
        }
        sim.run_until(until);
        (sim.conductor().invariant_counts().observations, sim.segment_end())
    };
    let ((checked, watched), (none, unwatched)) = (run(true), run(false));
    assert!(checked > 1_000 && none == 0, "{checked} and {none}");
    assert_eq!(watched, unwatched);
}

#[test]
fn entries_written_before_reload_cause_no_violation() {
    let (mut sim, leader) = cluster_with_leader(11);
    write(&mut sim, "key", "value");
    crash(&mut sim, leader);
    sim.run_ms(50);
    sim.reload();
    sim.conductor_mut().enable_invariant_checks();
    wait_for_leader(&mut sim, &[]);
    write(&mut sim, "key", "other");
    let conductor = sim.conductor();
    assert_eq!(conductor.violation(), None);
    assert!(conductor.invariant_counts().commits > 0);
}

/// Incrementally checks that the client history of a run with faults and reloads is linearizable.
/// `tamper` may modify each event before the checker sees it.
fn check_live_history(seed: u64, mut tamper: impl FnMut(&mut HistoryEvent)) -> HistoryCheck {
    let until = seconds(10);
    let mut config = soak::random_config(seed, until);
    config.host = HostConfig::unreliable(seed);
    let mut sim = Simulation::new(config);
    let mut total = HistoryCheck::default();
    for segment in 0..3 {
        sim.conductor_mut().enable_ui_client_history();
        let mut checker = HistoryChecker::new(segment == 0);
        for moment in 1..=12 {
            let (key, value) = (format!("p{}", moment % 5), format!("{segment}.{moment}"));
            crate::support::submit(&mut sim, put(&key, &value), None);
            crate::support::submit(&mut sim, get(&key), None);
            sim.run_ms(300);
            for mut event in sim.conductor_mut().take_history().events {
                tamper(&mut event);
                checker.observe(&event);
            }
        }
        let check = checker.check();
        total.checked += check.checked;
        match check.verdict {
            HistoryVerdict::Linearizable => {}
            HistoryVerdict::Undecided { .. } => total.verdict = check.verdict,
            HistoryVerdict::Broken(_) | HistoryVerdict::Unchecked => {
                total.verdict = check.verdict;
                return total;
            }
        }
        sim.reload();
    }
    total
}

#[test]
fn histories_are_linearizable_across_reloads() {
    let (mut checked, mut undecided) = (0, 0);
    for seed in 0..60 {
        let check = check_live_history(seed, |_| {});
        checked += check.checked;
        match check.verdict {
            HistoryVerdict::Linearizable => {}
            HistoryVerdict::Undecided { .. } => undecided += 1,
            broken => panic!("seed {seed}: {broken:?}"),
        }
    }
    assert!(checked > 8_000, "only {checked} operations");
    assert!(undecided < 40, "{undecided} of 60 are undecided");
}

#[test]
fn read_of_never_written_value_is_reported() {
    let mut gets = 0;
    let wrong = CommandResult::Get { value: Some("never written".into()) };
    let check = check_live_history(1, |event| {
        let HistoryEvent::Returned { state, .. } = event else {
            return;
        };
        let OperationState::Done { result, .. } = state else {
            return;
        };
        if matches!(result, CommandResult::Get { .. }) {
            gets += 1;
            if gets == 5 {
                result.clone_from(&wrong);
            }
        }
    });
    let HistoryVerdict::Broken(unplaced) = check.verdict else {
        panic!("violation was not detected: {check:?}");
    };
    assert_eq!(unplaced.operation.result, Some(wrong));
    assert_eq!(unplaced.operation.command.key(), &unplaced.key[..]);
}
