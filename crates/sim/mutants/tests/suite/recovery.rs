//! The checkers must still detect a bug after an unsafe recovery.

use cluster::{
    HistoryChecker, Server,
    sim::{Simulation, SimulationConfig},
};
use frames::action::Action;
use mutants::RULE_REGISTRIES;
use types::{
    id::{RegionId, StoreId},
    store::Command,
    verdict::{HistoryVerdict, Invariant},
};

type Sim = Simulation<Server>;

fn act(sim: &mut Sim, action: Action) {
    sim.act(action).expect("invalid action");
    sim.run_ms(2_000);
}

fn submit(sim: &mut Sim, command: Command) {
    act(sim, Action::Submit { command, via: None });
}

fn inject(sim: &mut Sim, bug: &str) {
    for store in [4, 5].map(StoreId::new) {
        act(sim, Action::Rule { store, name: Some(bug.to_owned()) });
    }
}

/// Returns a cluster whose region was recovered on S4 and S5, which lost a write to `k`.
fn recovered_cluster() -> Sim {
    let mut config = SimulationConfig::without_faults(1);
    config.cluster.settings.stores = 5;
    let mut sim = Sim::with_setup(config, RULE_REGISTRIES);
    sim.conductor_mut().enable_invariant_checks();
    sim.conductor_mut().enable_ui_client_history();
    sim.run_ms(3_000);
    submit(&mut sim, Command::put("k", "kept"));
    let stores = [1, 2, 3, 4, 5].map(StoreId::new);
    let groups = vec![stores[..3].to_vec(), stores[3..].to_vec()];
    act(&mut sim, Action::Partition { groups });
    sim.run_ms(3_000);
    act(&mut sim, Action::Submit { command: Command::get("k"), via: None });
    sim.run_ms(10_000);
    submit(&mut sim, Command::put("k", "lost"));
    for store in stores.into_iter().take(3) {
        act(&mut sim, Action::Crash { store });
    }
    act(&mut sim, Action::Recover { region: RegionId::new(1) });
    assert_eq!(sim.conductor_mut().frame().recovery.reports[0].lost.count, 1);
    assert_eq!(sim.conductor().violation(), None);
    sim
}

#[test]
fn invariant_violation_after_recovery_is_reported() {
    let mut sim = recovered_cluster();
    inject(&mut sim, "commit_quorum_too_small");
    submit(&mut sim, Command::put("k", "new"));
    let leader = sim.conductor_mut().frame().regions[0].leader.expect("no leader");
    let store = StoreId::new(9 - leader.get());
    sim.act(Action::Crash { store }).expect("the follower is running");
    submit(&mut sim, Command::put("k", "unsafe"));
    let violated = sim.conductor().violation().map(|violation| violation.invariant);
    assert_eq!(violated, Some(Invariant::CommittedOnQuorum));
}

#[test]
fn history_violation_after_recovery_is_reported() {
    for has_bug in [false, true] {
        let mut sim = recovered_cluster();
        if has_bug {
            inject(&mut sim, "entry_reapplied_on_restart");
        }
        let (key, value) = ("k".into(), "+more".into());
        submit(&mut sim, Command::Append { key, value });
        for store in [4, 5].map(StoreId::new) {
            act(&mut sim, Action::Crash { store });
        }
        for store in [4, 5].map(StoreId::new) {
            act(&mut sim, Action::Start { store });
        }
        sim.run_ms(3_000);
        submit(&mut sim, Command::get("k"));
        let mut checker = HistoryChecker::new(true);
        for event in &sim.conductor_mut().take_history().events {
            checker.observe(event);
        }
        let verdict = checker.check().verdict;
        assert_eq!(matches!(verdict, HistoryVerdict::Broken(_)), has_bug, "{verdict:?}");
    }
}
