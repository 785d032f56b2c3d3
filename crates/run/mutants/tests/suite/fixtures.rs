//! Tests compatibility with files from an earlier build: a recording replays to the same hashes,
//! and a saved cluster resumes identically.
//!
//! `UPDATE_FIXTURES=1 cargo test -p mutants fixtures::` regenerates the files. Do this only
//! when `ENGINE_VERSION` or a file format version changes.

// Unlike the crate itself, tests may read environment variables and files.
#![allow(clippy::disallowed_methods)]

use std::{fmt::Write as _, path::PathBuf};

use cluster::{
    Recording, SavedCluster, WorkloadPlan,
    replay::{SegmentEnd, replay_with_registries},
    simulator::{Simulation, SimulationConfig},
};
use frames::action::Action;
use mutants::RULE_REGISTRIES;
use types::{
    id::StoreId,
    link::LinkPlan,
    scheduler::OperatorStep,
    settings::Settings,
    store::{AdminCommand, AdminRequest, Command},
};

fn fixture_path(name: &str) -> PathBuf {
    let dir = concat!(env!("CARGO_MANIFEST_DIR"), "/../../../tests/fixtures");
    PathBuf::from(dir).join(name)
}

fn read_fixture(name: &str) -> Vec<u8> {
    std::fs::read(fixture_path(name)).expect("failed to read fixture")
}

/// Reads a fixture, first regenerating it with `generate` if `UPDATE_FIXTURES` is set.
fn load_or_update_fixture(name: &str, generate: impl FnOnce() -> Vec<u8>) -> Vec<u8> {
    if std::env::var_os("UPDATE_FIXTURES").is_some() {
        std::fs::create_dir_all(fixture_path("")).expect("failed to create fixture directory");
        std::fs::write(fixture_path(name), generate()).expect("failed to write fixture");
    }
    read_fixture(name)
}

fn fixture_config() -> SimulationConfig {
    let mut config = SimulationConfig::without_faults(17);
    config.cluster.settings =
        Settings { seed: 17, scheduler: true, stores: 3, ..Settings::default() };
    config.cluster.workload =
        Some(WorkloadPlan { clients: 1, think_ms_max: 200, ..WorkloadPlan::default() });
    config
}

/// Runs a sample of user actions, including a conductor reload.
fn run_sample_actions() -> Simulation {
    let mut sim = Simulation::with_registries(fixture_config(), RULE_REGISTRIES);
    let act = |sim: &mut Simulation, action: Action| {
        sim.act(action).expect("action should be valid");
    };
    sim.run_ms(1_500);
    let command = Command::put("key", "value");
    act(&mut sim, Action::Submit { command, via: None });
    let region = sim.conductor().region().id;
    for store in (1..=3).map(StoreId::new) {
        let key = Some("m".into());
        let command = AdminCommand::Step(OperatorStep::Split { key });
        let request = AdminRequest { region, command };
        act(&mut sim, Action::Admin { store, request });
    }
    let name = Some("vote_requests_not_sent".to_owned());
    let store = StoreId::new(2);
    act(&mut sim, Action::Rule { store, name });
    sim.run_ms(500);
    act(&mut sim, Action::Crash { store: StoreId::new(1) });
    sim.run_ms(700);
    act(&mut sim, Action::Start { store: StoreId::new(1) });
    let groups = vec![vec![StoreId::new(3)], vec![StoreId::new(1), StoreId::new(2)]];
    act(&mut sim, Action::Partition { groups });
    let (from, to) = (StoreId::new(1), StoreId::new(2));
    let plan = Some(LinkPlan::from_settings(sim.conductor().settings()));
    act(&mut sim, Action::Link { from, to, plan });
    let (name, value) = ("loss_permille".to_owned(), 50);
    act(&mut sim, Action::Set { name, value });
    sim.run_ms(800);
    sim.reload();
    sim.run_ms(1_000);
    sim
}

/// Formats the hashes at the end of each recording segment, one line per segment. Type names are
/// omitted because they may change.
fn format_hashes(ends: &[SegmentEnd]) -> String {
    let mut text = String::new();
    for end in ends {
        let (event, now) = (end.event, end.now.get());
        let (run, conductor) = (end.run, end.conductor);
        let (segment, seq) = (event.segment, event.seq);
        write!(text, "{segment}.{seq} at {now}: {run:016x} {conductor:016x}")
            .expect("writing to a String cannot fail");
        for store in &end.stores {
            let (id, incarnation) = (store.store.get(), store.incarnation.get());
            write!(text, " {id}.{incarnation}={:016x}", store.state)
                .expect("writing to a String cannot fail");
        }
        text.push('\n');
    }
    text
}

#[test]
fn old_recording_replays_to_same_hashes() {
    let bytes =
        load_or_update_fixture("run.recording", || run_sample_actions().recording().to_vec());
    let recording = Recording::decode(&bytes).expect("failed to decode recording");
    let replayed = replay_with_registries(&recording, &RULE_REGISTRIES).expect("replay diverged");
    let found = format_hashes(&replayed.segments);
    let expected = load_or_update_fixture("run.hashes", || found.clone().into_bytes());
    assert_eq!(found, String::from_utf8_lossy(&expected));
}

#[test]
fn old_saved_cluster_resumes_to_same_hashes() {
    let bytes = load_or_update_fixture("cluster.saved", || {
        run_sample_actions().conductor().saved_state().encode()
    });
    let saved = SavedCluster::decode(&bytes).expect("failed to decode saved cluster");
    assert!(saved.encode() == bytes, "encoding should round-trip");
    let mut sim = Simulation::with_registries(fixture_config(), RULE_REGISTRIES);
    sim.reload_from(saved);
    sim.run_ms(3_000);
    let found = format_hashes(&[sim.segment_end()]);
    let expected = load_or_update_fixture("cluster.hashes", || found.clone().into_bytes());
    assert_eq!(found, String::from_utf8_lossy(&expected));
}
