//! Tests of resuming a recorded run on another host.

use cluster::{
    Conductor, MemoryHost, Recording, RuleRegistries, Server,
    replay::{Continuation, Continued, Goal, Playback, replay},
    simulator::{HostConfig, Simulation, SimulationConfig},
};
use frames::action::Action;
use types::{id::StoreId, raft::Role, store::Command, time::VirtualTime, view::CrashMoment};

use crate::support::{cluster_with_leader, crash, seconds, store};

struct Host {
    conductor: Conductor,
    stores: MemoryHost,
    earlier: Vec<u8>,
}

impl Host {
    fn take_over(run: Continued) -> Self {
        Self { conductor: run.conductor, stores: run.host, earlier: run.earlier }
    }

    fn run_until(&mut self, until: VirtualTime) {
        let next = |conductor: &mut Conductor| conductor.next(until);
        while self.stores.open_round(&mut self.conductor, next) {
            self.stores.close_round(&mut self.conductor);
        }
    }

    fn act(&mut self, action: Action) {
        self.conductor.act(action).expect("action was rejected");
        self.stores.settle(&mut self.conductor);
    }

    fn hashes(&self) -> (u64, u64, Vec<u64>) {
        let running = self.conductor.running_stores().into_iter();
        let state = |(store, _)| self.stores.server(store).map(Server::state_hash);
        let stores = running.map(|store| state(store).expect("server is down")).collect();
        (self.conductor.run_hash(), self.conductor.state_hash(), stores)
    }

    fn recording(&mut self) -> Recording {
        let bytes = [self.earlier.clone(), self.conductor.take_chunk()].concat();
        Recording::decode(&bytes).expect("invalid recording")
    }
}

/// Replays a recording to its end, in steps of 700 ms of virtual time.
fn replay_to_end(recording: Recording) -> Continued {
    let mut run = Continuation::new(recording, RuleRegistries::default());
    loop {
        let (now, end) = run.progress();
        run = run.advance(now.plus(700_000)).expect("replay diverged");
        if run.progress().0 >= end {
            return run.finish();
        }
        assert!(run.frame().now > now);
    }
}

#[test]
fn resumed_run_makes_progress_and_is_replayable() {
    for seed in 0..24 {
        let mut config = soak::random_config(seed, seconds(4));
        config.host = HostConfig::unreliable(seed);
        let mut sim = Simulation::new(config);
        sim.run_until(VirtualTime::new(2_000_000 + seed * 31_415));
        if seed % 3 == 0 {
            sim.reload();
        }
        sim.run_until(VirtualTime::new(3_000_000 + seed * 27_182));
        while sim.conductor().is_round_open() {
            sim.run_ms(1);
        }
        let moment = sim.segment_end();
        let recording = Recording::decode(sim.recording()).expect("invalid recording");
        let recording = match seed % 2 {
            0 => recording,
            _ => Recording::decode_any(&recording.encode_link()).expect("invalid link"),
        };
        let mut host = Host::take_over(replay_to_end(recording));
        assert_eq!(host.conductor.now(), moment.now);
        assert_eq!(host.conductor.run_hash(), moment.run, "seed {seed}");
        host.run_until(moment.now.plus(500_000));
        host.act(Action::Submit { command: Command::put("k", "v"), via: None });
        host.run_until(moment.now.plus(2_000_000));
        let (run, conductor, stores) = host.hashes();
        let recording = host.recording();
        replay(&recording).unwrap_or_else(|error| panic!("seed {seed}: {error}"));
        let mut playback = Playback::new(recording, RuleRegistries::default());
        playback.seek(Goal::End).expect("seek failed");
        let end = playback.hashes().expect("no position");
        assert_eq!((end.run, end.conductor), (run, conductor), "seed {seed}");
        assert!(end.stores.iter().map(|store| store.state).eq(stores));
        // Check that seeking back to the point where the new host took over still works.
        let (event, now) = (moment.event, Some(moment.now));
        playback.seek(Goal::Event { event, now }).expect("seek failed");
        let at_takeover = playback.hashes().expect("no position");
        // Skip the conductor's hash, which may differ because late store outputs were delivered at
        // the instant of the takeover.
        let known = (at_takeover.run, at_takeover.stores);
        assert_eq!(known, (moment.run, moment.stores), "seed {seed}");
    }
}

#[test]
fn resumed_run_keeps_leader_and_crashed_stores() {
    let mut sim = Simulation::new(SimulationConfig::without_faults(5));
    sim.run_ms(2_000);
    let command = Command::put("colour", "red");
    let result = sim.act(Action::Submit { command, via: None });
    result.expect("action was rejected");
    crash(&mut sim, store(5));
    sim.run_ms(1_000);
    let before = sim.conductor_mut().frame();
    let recording = Recording::decode(sim.recording()).expect("invalid recording");
    let mut host = Host::take_over(replay_to_end(recording));
    // Run for less than an election timeout, so that no new election can start.
    host.run_until(before.now.plus(50_000));
    let after = host.conductor.frame();
    let store_states = |frame: &frames::Frame| -> Vec<_> {
        let stores = frame.stores.iter();
        stores.map(|store| (store.status.clone(), store.role, store.term)).collect()
    };
    assert_eq!(store_states(&after), store_states(&before));
    assert!(after.stores.iter().any(|store| store.role == Role::Leader));
    host.act(Action::Start { store: store(5) });
    host.run_until(before.now.plus(3_000_000));
    assert_eq!(host.conductor.running_stores().len(), 5);
}

/// A quiet cluster on a host whose writes reach the disk before they are due, and its leader.
fn memory_cluster() -> (Host, StoreId) {
    let (mut sim, leader) = cluster_with_leader(1);
    sim.run_ms(1_000);
    let recording = Recording::decode(sim.recording()).expect("invalid recording");
    (Host::take_over(replay_to_end(recording)), leader)
}

/// Asserts that the frame shows what the crashed `store` loads, both live and in a replay.
fn assert_frame_shows_disk(host: &mut Host, store: StoreId) {
    let shown = |frame: &frames::Frame| {
        let found = frame.stores.iter().find(|found| found.id == store).expect("no such store");
        let rows = &frame.data.as_ref().expect("no table").rows;
        let keys = rows.iter().filter(|row| row.store == store).flat_map(|row| &row.values);
        (found.durable, found.flushed, keys.flatten().count())
    };
    let crashed = shown(&host.conductor.frame());
    let mut playback = Playback::new(host.recording(), RuleRegistries::default());
    playback.seek(Goal::End).expect("replay diverged");
    assert_eq!(shown(&playback.frame(None).expect("no position")), crashed);

    // Cut off, the store has only what was on its disk.
    let others = host.conductor.stores().filter(|other| *other != store).collect();
    host.act(Action::Partition { groups: vec![vec![store], others] });
    host.act(Action::Start { store });
    host.run_until(host.conductor.now().plus(30_000));
    let frame = host.conductor.frame();
    assert!(host.conductor.running_stores().iter().any(|(running, _)| *running == store));
    assert_eq!((shown(&frame).0, shown(&frame).1), (crashed.0, crashed.1));
}

#[test]
fn crashed_store_shows_the_write_that_reached_its_disk() {
    for nth_write in 1..=2 {
        let (mut host, leader) = memory_cluster();
        host.act(Action::Submit { command: Command::put("x", "1"), via: Some(leader) });
        // The first write saves the entry, and the second its effect.
        let mut writes = std::collections::BTreeSet::new();
        while writes.len() < nth_write {
            host.run_until(host.conductor.now().plus(500));
            let stores = host.conductor.frame().stores;
            writes.extend(
                stores.iter().find(|store| store.id == leader).and_then(|store| store.writing),
            );
        }
        host.act(Action::Crash { store: leader });
        assert_frame_shows_disk(&mut host, leader);
    }
}

#[test]
fn planned_crash_shows_the_entry_that_triggered_it_as_saved() {
    let (mut host, leader) = memory_cluster();
    host.act(Action::CrashAt { store: leader, moment: Some(CrashMoment::AfterAppend) });
    host.act(Action::Submit { command: Command::put("x", "1"), via: Some(leader) });
    host.run_until(host.conductor.now().plus(100_000));
    assert_frame_shows_disk(&mut host, leader);
}
