//! Tests of enabling and disabling injected bugs during a run.

use cluster::{
    ENGINE_VERSION, Recording,
    replay::{replay, replay_nodes},
    sim::{HostConfig, Simulation, SimulationConfig},
};
use cluster::{RuleRegistries, Server};
use raft::quorum::VoteResult;
use raftstore::{CORRECT, RuleRegistry, Rules};
use types::{
    action::{Action, Misuse},
    id::StoreId,
    raft::Role,
    time::VirtualTime,
};

use crate::support::{Sim, act, all, crash, frame, peer, seconds, set, start, store};

/// A candidate wins with a single vote.
static LONELY: Rules = Rules {
    raft: &raft::Rules {
        vote_result: |_, yes, _| {
            if yes > 0 {
                VoteResult::Won
            } else {
                VoteResult::Open
            }
        },
        ..raft::CORRECT
    },
    ..CORRECT
};

const REGISTRY: RuleRegistry = RuleRegistry::new(|name| (name == "lonely").then_some(&LONELY));

fn rule(sim: &mut Sim, store: StoreId, name: Option<&str>) {
    let name = name.map(str::to_owned);
    act(sim, Action::Rule { store, name });
}

fn watched(config: SimulationConfig) -> Sim {
    let mut sim = Simulation::with_setup(config, REGISTRY);
    sim.conductor_mut().watch();
    sim
}

/// The injected bug that each store last reported.
fn in_force(sim: &mut Sim) -> Vec<Option<String>> {
    let stores = frame(sim).stores.into_iter();
    stores.map(|store| store.rules_in_force).collect()
}

#[test]
fn two_leaders_in_one_term_are_reported() {
    let mut sim = watched(SimulationConfig::without_faults(4));
    for id in all(&sim) {
        rule(&mut sim, id, Some("lonely"));
    }
    // A message takes longer than the difference between two election timeouts.
    set(&mut sim, "latency_ms_max", 900);
    set(&mut sim, "latency_ms_min", 800);
    let found = sim.run_until_condition(60_000, |sim| sim.conductor().violation().is_some());
    assert!(found, "nothing was found");
    let violation = sim.conductor().violation().cloned().expect("it was found");
    assert_eq!(violation.invariant.number(), 1, "{violation}");
    assert_eq!(peer(&sim, violation.store).role, Role::Leader);
    assert!(violation.moment.event <= sim.conductor().event());
    let judged = sim.conductor().watched();
    sim.run_ms(1_000);
    assert_eq!(sim.conductor().violation(), Some(&violation));
    assert_eq!(sim.conductor().watched(), judged, "nothing more is judged");
}

#[test]
fn same_seed_passes_with_correct_rules() {
    let mut sim = watched(SimulationConfig::without_faults(4));
    set(&mut sim, "latency_ms_max", 900);
    set(&mut sim, "latency_ms_min", 800);
    sim.run_ms(60_000);
    assert_eq!(sim.conductor().violation(), None);
}

#[test]
fn run_replays_with_rule_changes() {
    for seed in 0..30 {
        let until = seconds(8);
        let mut config = simulator::random_config(seed, until);
        config.host = HostConfig::unreliable(seed);
        let mut sim = watched(config);
        sim.run_until(VirtualTime::new(1_500_000));
        rule(&mut sim, store(1), Some("lonely"));
        rule(&mut sim, store(2), Some("lonely"));
        sim.run_until(VirtualTime::new(3_000_000));
        sim.reload();
        sim.run_until(VirtualTime::new(4_500_000));
        assert!(frame(&mut sim).stores[0].rules.is_some());
        rule(&mut sim, store(1), None);
        sim.run_until(until);
        let end = sim.end();
        let recording = Recording::decode(sim.recording()).expect("a recording of our own");
        assert_eq!(recording.segments[0].engine_version, ENGINE_VERSION);
        let replayed = replay_nodes::<Server>(&recording, &RuleRegistries::from(REGISTRY))
            .expect("it comes out again");
        assert_eq!(replayed.segments.last(), Some(&end), "seed {seed}");
        assert!(
            replay(&recording).is_err(),
            "without the registry it is another run"
        );
    }
}

#[test]
fn rules_survive_crashes_and_reloads() {
    let mut sim = watched(SimulationConfig::without_faults(9));
    sim.run_ms(100);
    assert_eq!(in_force(&mut sim), [None, None, None, None, None]);
    rule(&mut sim, store(2), Some("lonely"));
    assert_eq!(frame(&mut sim).stores[1].rules.as_deref(), Some("lonely"));
    assert_eq!(in_force(&mut sim)[1], None, "it has not heard of it yet");
    sim.run_ms(1);
    assert_eq!(in_force(&mut sim)[1].as_deref(), Some("lonely"));
    crash(&mut sim, store(2));
    crash(&mut sim, store(3));
    rule(&mut sim, store(3), Some("lonely"));
    for dead in [2, 3] {
        start(&mut sim, store(dead));
    }
    sim.run_ms(200);
    let lonely = Some("lonely".to_owned());
    assert_eq!(
        in_force(&mut sim)[..4],
        [None, lonely.clone(), lonely.clone(), None]
    );
    sim.reload();
    sim.run_ms(200);
    assert_eq!(
        in_force(&mut sim)[..4],
        [None, lonely.clone(), lonely, None]
    );
    for healed in [2, 3] {
        rule(&mut sim, store(healed), None);
    }
    sim.run_ms(1);
    assert_eq!(in_force(&mut sim), [None, None, None, None, None]);
}

#[test]
fn unknown_rules_are_rejected() {
    let mut sim = watched(SimulationConfig::without_faults(1));
    sim.run_ms(100);
    let before = (sim.end(), sim.recording().len());
    let name = "no such rule".to_owned();
    let refused = sim.act(Action::Rule {
        store: store(1),
        name: Some(name.clone()),
    });
    assert_eq!(refused, Err(Misuse::NoSuchRules { name }));
    let nobody = sim.act(Action::Rule {
        store: store(99),
        name: None,
    });
    assert_eq!(nobody, Err(Misuse::NoSuchStore { store: store(99) }));
    assert_eq!((sim.end(), sim.recording().len()), before);
}
