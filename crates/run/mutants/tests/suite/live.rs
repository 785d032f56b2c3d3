//! Runs the web app's stores with each injected bug. A bug may violate an invariant or stop a store
//! with an error, but must never cause a panic.

use std::ops::Range;

use cluster::simulator::{HostConfig, Simulation};
use frames::{ProcessStatus, action::Action};
use mutants::{CATALOG, InjectedBug, RULE_REGISTRIES};
use types::{id::StoreId, io::Stop, time::VirtualTime};

use harness::searches::map_on_two_threads;

const END_TIME: VirtualTime = VirtualTime::new(15_000_000);

/// How a run ended.
#[derive(Default)]
struct RunEnd {
    /// The number that identifies the violated invariant, or `None` if there was no violation.
    violated: Option<u8>,
    /// The panic message, if a store panicked.
    panic: Option<String>,
}

fn run_simulation(bug: Option<&InjectedBug>, seed: u64) -> RunEnd {
    let mut config = soak::random_config(seed, END_TIME);
    if let Some(bug) = bug {
        config.cluster.settings.preset = bug.preset;
    }
    config.host = HostConfig { catch_panics: true, ..HostConfig::new(seed) };
    let mut sim = Simulation::with_registries(config, RULE_REGISTRIES);
    sim.conductor_mut().enable_invariant_checks();
    for store in (1..=sim.conductor().settings().stores).map(StoreId::new) {
        let name = bug.map(|bug| bug.name.to_owned());
        sim.act(Action::Rule { store, name }).expect("bug should be in the catalog");
    }
    while sim.advance(END_TIME) && sim.conductor().violation().is_none() {}
    let violation = sim.conductor().violation();
    let violated = violation.map(|violation| violation.invariant.number());
    let stores = sim.conductor_mut().frame().stores.into_iter();
    let panic = stores.into_iter().find_map(|store| match store.status {
        ProcessStatus::Stopped(Stop::Panic { message }) => Some(message),
        _ => None,
    });
    RunEnd { violated, panic }
}

/// Runs a simulation for each injected bug and each seed in `seeds`. At least 15 bugs must be
/// detected, and none may cause a panic.
fn assert_bugs_detected_without_panics(seeds: Range<u64>) {
    let outcomes = map_on_two_threads(CATALOG.iter().collect(), |bug: &InjectedBug| {
        let outcomes = seeds.clone().map(|seed| run_simulation(Some(bug), seed));
        outcomes.collect::<Vec<RunEnd>>()
    });
    let is_detected =
        |outcomes: &&Vec<RunEnd>| outcomes.iter().any(|outcome| outcome.violated.is_some());
    let detected = outcomes.iter().filter(is_detected).count();
    let panics = outcomes.iter().flatten().filter_map(|outcome| outcome.panic.as_ref());
    assert_eq!(panics.collect::<Vec<_>>(), Vec::<&String>::new());
    assert!(detected >= 15, "only {detected} bugs were detected");
}

#[test]
fn injected_bugs_are_detected_without_panics() {
    assert_bugs_detected_without_panics(0..2);
}

fn assert_correct_rules_pass(seeds: Range<u64>) {
    map_on_two_threads(seeds.collect(), |seed| {
        let outcome = run_simulation(None, seed);
        assert_eq!((outcome.violated, outcome.panic), (None, None), "seed {seed}");
    });
}

#[test]
fn correct_rules_cause_no_violation() {
    assert_correct_rules_pass(0..10);
}

mod nightly {
    use super::*;

    #[test]
    #[ignore = "slow: more seeds"]
    fn injected_bugs_do_not_panic_on_many_seeds() {
        assert_bugs_detected_without_panics(2..6);
    }

    #[test]
    #[ignore = "slow: more seeds"]
    fn correct_rules_cause_no_violation_on_many_seeds() {
        assert_correct_rules_pass(10..40);
    }
}
