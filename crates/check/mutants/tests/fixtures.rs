//! Tests compatibility with files from an earlier build: a recording replays to the same hashes,
//! and a saved cluster resumes identically.
//!
//! `UPDATE_FIXTURES=1 cargo test -p mutants --test fixtures` regenerates the files. Do this only
//! when `ENGINE_VERSION` or a file format version changes.

// Unlike the crate itself, tests may read environment variables and files.
#![allow(clippy::disallowed_methods)]

use std::{fmt::Write as _, path::PathBuf};

use cluster::{
    Recording, SavedCluster, Server, WorkloadPlan,
    replay::{SegmentEnd, replay_nodes},
    sim::{Simulation, SimulationConfig},
};
use mutants::RULE_REGISTRIES;
use types::{
    action::Action,
    id::StoreId,
    link::LinkPlan,
    scheduler::OperatorStep,
    settings::Settings,
    store::{AdminCommand, AdminRequest, Command},
};

type Sim = Simulation<Server>;

fn path(name: &str) -> PathBuf {
    let folder = concat!(env!("CARGO_MANIFEST_DIR"), "/../../../tests/fixtures");
    PathBuf::from(folder).join(name)
}

fn read(name: &str) -> Vec<u8> {
    std::fs::read(path(name)).expect("the fixture is there")
}

/// Reads a fixture, first regenerating it with `made` if `UPDATE_FIXTURES` is set.
fn fixture(name: &str, made: impl FnOnce() -> Vec<u8>) -> Vec<u8> {
    if std::env::var_os("UPDATE_FIXTURES").is_some() {
        std::fs::create_dir_all(path("")).expect("a folder for fixtures");
        std::fs::write(path(name), made()).expect("the fixture can be written");
    }
    read(name)
}

fn config() -> SimulationConfig {
    let mut config = SimulationConfig::without_faults(17);
    config.cluster.settings = Settings {
        seed: 17,
        scheduler: true,
        stores: 3,
        ..Settings::default()
    };
    config.cluster.workload = Some(WorkloadPlan {
        clients: 1,
        think_ms_max: 200,
        ..WorkloadPlan::default()
    });
    config
}

/// Runs a sample of user actions, including a conductor reload.
fn run() -> Sim {
    let mut sim = Sim::with_setup(config(), RULE_REGISTRIES);
    let act = |sim: &mut Sim, action: Action| {
        sim.act(action).expect("a possible action");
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
    act(
        &mut sim,
        Action::Crash {
            store: StoreId::new(1),
        },
    );
    sim.run_ms(700);
    act(
        &mut sim,
        Action::Start {
            store: StoreId::new(1),
        },
    );
    let groups = vec![
        vec![StoreId::new(3)],
        vec![StoreId::new(1), StoreId::new(2)],
    ];
    act(&mut sim, Action::Partition { groups });
    let (from, to) = (StoreId::new(1), StoreId::new(2));
    let plan = Some(LinkPlan::of(sim.conductor().settings()));
    act(&mut sim, Action::Link { from, to, plan });
    let (name, value) = ("loss_permille".to_owned(), 50);
    act(&mut sim, Action::Set { name, value });
    sim.run_ms(800);
    sim.reload();
    sim.run_ms(1_000);
    sim
}

/// Formats one line per segment end. Type names are omitted because they may change.
fn lines(ends: &[SegmentEnd]) -> String {
    let mut text = String::new();
    for end in ends {
        let (event, now) = (end.event, end.now.get());
        let (run, conductor) = (end.run, end.conductor);
        let (segment, seq) = (event.segment, event.seq);
        write!(
            text,
            "{segment}.{seq} at {now}: {run:016x} {conductor:016x}"
        )
        .expect("a string");
        for store in &end.stores {
            let (id, life) = (store.store.get(), store.incarnation.get());
            write!(text, " {id}.{life}={:016x}", store.state).expect("a string");
        }
        text.push('\n');
    }
    text
}

#[test]
fn old_recording_replays_to_same_hashes() {
    let bytes = fixture("run.recording", || run().recording().to_vec());
    let recording = Recording::decode(&bytes).expect("the recording can be read");
    let replayed = replay_nodes::<Server>(&recording, &RULE_REGISTRIES).expect("it replays");
    let found = lines(&replayed.segments);
    let wanted = fixture("run.hashes", || found.clone().into_bytes());
    assert_eq!(found, String::from_utf8_lossy(&wanted));
}

#[test]
fn old_saved_cluster_resumes_to_same_hashes() {
    let bytes = fixture("cluster.saved", || run().conductor().saved().encode());
    let saved = SavedCluster::decode(&bytes).expect("the saved cluster can be read");
    assert!(saved.encode() == bytes, "it is written as it was read");
    let mut sim = Sim::with_setup(config(), RULE_REGISTRIES);
    sim.reload_from(saved);
    sim.run_ms(3_000);
    let found = lines(&[sim.end()]);
    let wanted = fixture("cluster.hashes", || found.clone().into_bytes());
    assert_eq!(found, String::from_utf8_lossy(&wanted));
}
