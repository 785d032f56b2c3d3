//! Runs the web app's stores with each injected bug. A bug may violate an invariant or stop a store
//! with an error, but must never cause a panic.

mod support;

use std::ops::Range;

use cluster::Server;
use cluster::sim::{HostConfig, Simulation};
use mutants::{CATALOG, InjectedBug, RULE_REGISTRIES};
use types::{action::Action, frame::Life, id::StoreId, io::Stop, time::VirtualTime};

use support::on_two_threads;

const UNTIL: VirtualTime = VirtualTime::new(15_000_000);

/// How a run ended.
#[derive(Default)]
struct End {
    /// The number of the violated invariant.
    broken: Option<u8>,
    /// The panic message, if a store panicked.
    panic: Option<String>,
}

fn run(broken: Option<&InjectedBug>, seed: u64) -> End {
    let mut config = simulator::random_config(seed, UNTIL);
    if let Some(broken) = broken {
        config.cluster.settings.preset = broken.preset;
    }
    config.host = HostConfig {
        catch_panics: true,
        ..HostConfig::new(seed)
    };
    let mut sim = Simulation::<Server>::with_setup(config, RULE_REGISTRIES);
    sim.conductor_mut().watch();
    for store in (1..=sim.conductor().settings().stores).map(StoreId::new) {
        let name = broken.map(|broken| broken.name.to_owned());
        sim.act(Action::Rule { store, name })
            .expect("a rule of the catalogue");
    }
    while sim.advance(UNTIL) && sim.conductor().violation().is_none() {}
    let broken = sim.conductor().violation();
    let broken = broken.map(|violation| violation.invariant.number());
    let stores = sim.conductor_mut().frame().stores.into_iter();
    let panic = stores.into_iter().find_map(|store| match store.life {
        Life::Stopped(Stop::Panic { message }) => Some(message),
        _ => None,
    });
    End { broken, panic }
}

/// Runs every bug with these seeds. At least 15 bugs must be detected, and none may cause a panic.
fn judge_bugs(seeds: Range<u64>) {
    let ends = on_two_threads(CATALOG.iter().collect(), |bug: &InjectedBug| {
        let ends = seeds.clone().map(|seed| run(Some(bug), seed));
        ends.collect::<Vec<End>>()
    });
    let is_named = |ends: &&Vec<End>| ends.iter().any(|end| end.broken.is_some());
    let named = ends.iter().filter(is_named).count();
    let panics = ends.iter().flatten().filter_map(|end| end.panic.as_ref());
    assert_eq!(panics.collect::<Vec<_>>(), Vec::<&String>::new());
    assert!(named >= 15, "only {named} rules were named");
}

#[test]
fn injected_bugs_are_detected_without_panics() {
    judge_bugs(0..2);
}

#[test]
#[ignore = "further seeds"]
fn injected_bugs_do_not_panic_on_more_seeds() {
    judge_bugs(2..6);
}

fn judge_correct_rules(seeds: Range<u64>) {
    on_two_threads(seeds.collect(), |seed| {
        let end = run(None, seed);
        assert_eq!((end.broken, end.panic), (None, None), "seed {seed}");
    });
}

#[test]
fn correct_rules_pass() {
    judge_correct_rules(0..10);
}

#[test]
#[ignore = "further seeds"]
fn correct_rules_pass_on_more_seeds() {
    judge_correct_rules(10..40);
}
