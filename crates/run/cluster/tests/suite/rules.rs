//! Tests of enabling and disabling injected bugs during a run.

use cluster::{
    Recording, RuleRegistries,
    replay::{replay, replay_with_registries},
    simulator::{HostConfig, Simulation, SimulationConfig},
};
use frames::action::{Action, ActionError};
use raft::quorum::VoteResult;
use raftstore::{CORRECT, RuleRegistry, Rules};
use types::{ENGINE_VERSION, id::StoreId, raft::Role, time::VirtualTime};

use crate::support::{
    act, change_setting, crash, frame, peer, seconds, start_store, store, store_ids,
};

/// Faulty Raft rules under which a candidate wins an election with a single vote.
static ONE_VOTE_WINS: Rules = Rules {
    raft: &raft::Rules {
        vote_result: |_, yes, _| {
            if yes > 0 { VoteResult::Won } else { VoteResult::Open }
        },
        ..raft::CORRECT
    },
    ..CORRECT
};

const REGISTRY: RuleRegistry =
    RuleRegistry::new(|name| (name == "one_vote").then_some(&ONE_VOTE_WINS));

fn set_injected_bug(sim: &mut Simulation, store: StoreId, name: Option<&str>) {
    let name = name.map(str::to_owned);
    act(sim, Action::Rule { store, name });
}

fn cluster_with_invariant_checks(config: SimulationConfig) -> Simulation {
    let mut sim = Simulation::with_registries(config, REGISTRY);
    sim.conductor_mut().enable_invariant_checks();
    sim
}

/// Returns the name of the injected bug that each store last reported as active.
fn active_injected_bugs(sim: &mut Simulation) -> Vec<Option<String>> {
    let stores = frame(sim).stores.into_iter();
    stores.map(|store| store.rules_in_force).collect()
}

#[test]
fn leader_without_majority_is_reported() {
    let mut sim = cluster_with_invariant_checks(SimulationConfig::without_faults(4));
    for id in store_ids(&sim) {
        set_injected_bug(&mut sim, id, Some("one_vote"));
    }
    // Make the latency exceed the spread of the election timeouts, so that a store campaigns
    // before any other vote can reach it.
    change_setting(&mut sim, "latency_ms_max", 900);
    change_setting(&mut sim, "latency_ms_min", 800);
    let found = sim.run_until_condition(60_000, |sim| sim.conductor().violation().is_some());
    assert!(found, "no violation was reported");
    let violation = sim.conductor().violation().cloned().expect("condition was met");
    assert_eq!(violation.invariant.number(), 18, "{violation}");
    assert_eq!(peer(&sim, violation.store).role, Role::Leader);
    assert!(violation.moment.event <= sim.conductor().event());
    let counts = sim.conductor().invariant_counts();
    sim.run_ms(1_000);
    assert_eq!(sim.conductor().violation(), Some(&violation));
    assert_eq!(sim.conductor().invariant_counts(), counts, "checking should stop");
}

#[test]
fn high_latency_is_safe_without_injected_bugs() {
    let mut sim = cluster_with_invariant_checks(SimulationConfig::without_faults(4));
    change_setting(&mut sim, "latency_ms_max", 900);
    change_setting(&mut sim, "latency_ms_min", 800);
    sim.run_ms(60_000);
    assert_eq!(sim.conductor().violation(), None);
}

#[test]
fn run_with_injected_bugs_can_be_replayed() {
    for seed in 0..30 {
        let until = seconds(8);
        let mut config = soak::random_config(seed, until);
        config.host = HostConfig::unreliable(seed);
        let mut sim = cluster_with_invariant_checks(config);
        sim.run_until(VirtualTime::new(1_500_000));
        set_injected_bug(&mut sim, store(1), Some("one_vote"));
        set_injected_bug(&mut sim, store(2), Some("one_vote"));
        sim.run_until(VirtualTime::new(3_000_000));
        sim.reload();
        sim.run_until(VirtualTime::new(4_500_000));
        assert!(frame(&mut sim).stores[0].rules.is_some());
        set_injected_bug(&mut sim, store(1), None);
        sim.run_until(until);
        let end = sim.segment_end();
        let recording = Recording::decode(sim.recording()).expect("invalid recording");
        assert_eq!(recording.segments[0].engine_version, ENGINE_VERSION);
        let replayed = replay_with_registries(&recording, &RuleRegistries::from(REGISTRY))
            .expect("replay diverged");
        assert_eq!(replayed.segments.last(), Some(&end), "seed {seed}");
        assert!(replay(&recording).is_err(), "replay should fail without the registry");
    }
}

#[test]
fn injected_bugs_survive_crashes_and_reloads() {
    let mut sim = cluster_with_invariant_checks(SimulationConfig::without_faults(9));
    sim.run_ms(100);
    assert_eq!(active_injected_bugs(&mut sim), [None, None, None, None, None]);
    set_injected_bug(&mut sim, store(2), Some("one_vote"));
    assert_eq!(frame(&mut sim).stores[1].rules.as_deref(), Some("one_vote"));
    assert_eq!(active_injected_bugs(&mut sim)[1], None, "rule was applied too early");
    sim.run_ms(1);
    assert_eq!(active_injected_bugs(&mut sim)[1].as_deref(), Some("one_vote"));
    crash(&mut sim, store(2));
    crash(&mut sim, store(3));
    set_injected_bug(&mut sim, store(3), Some("one_vote"));
    for crashed in [2, 3] {
        start_store(&mut sim, store(crashed));
    }
    sim.run_ms(200);
    let buggy = Some("one_vote".to_owned());
    assert_eq!(active_injected_bugs(&mut sim)[..4], [None, buggy.clone(), buggy.clone(), None]);
    sim.reload();
    sim.run_ms(200);
    assert_eq!(active_injected_bugs(&mut sim)[..4], [None, buggy.clone(), buggy, None]);
    for healed in [2, 3] {
        set_injected_bug(&mut sim, store(healed), None);
    }
    sim.run_ms(1);
    assert_eq!(active_injected_bugs(&mut sim), [None, None, None, None, None]);
}

#[test]
fn injecting_unknown_bug_is_rejected() {
    let mut sim = cluster_with_invariant_checks(SimulationConfig::without_faults(1));
    sim.run_ms(100);
    let before = (sim.segment_end(), sim.recording().len());
    let name = "no such rule".to_owned();
    let refused = sim.act(Action::Rule { store: store(1), name: Some(name.clone()) });
    assert_eq!(refused, Err(ActionError::NoSuchRules { name }));
    let unknown_store = sim.act(Action::Rule { store: store(99), name: None });
    assert_eq!(unknown_store, Err(ActionError::NoSuchStore { store: store(99) }));
    assert_eq!((sim.segment_end(), sim.recording().len()), before);
}
