//! Tests of region snapshots under slow links, message loss and crashes.

use std::collections::BTreeSet;

use cluster::simulator::{CrashPoint, Simulation, SimulationConfig};
use faults::FaultKind;
use frames::{MessageDetail, action::Action};
use types::{id::StoreId, raft::MessageKind, settings::Settings, view::SnapshotState};

use crate::support::{
    act, change_setting, check_replay, frame, isolate, peer, store, store_ids, wait_for_leader,
    write,
};

const KEY_COUNT: u64 = 40;

/// Creates a three-store cluster in which S3 was partitioned while the other stores accepted writes
/// and compacted their logs.
fn cluster_with_lagging_store(seed: u64, change: impl FnOnce(&mut Settings)) -> Simulation {
    let mut config = SimulationConfig::without_faults(seed);
    let settings = &mut config.cluster.settings;
    *settings = Settings {
        seed,
        stores: 3,
        log_gc_entries: 10,
        snapshot_chunk_bytes: 2_000,
        ..Settings::default()
    };
    change(settings);
    let mut sim = Simulation::new(config);
    wait_for_leader(&mut sim, &[]);
    isolate(&mut sim, &[store(3)]);
    wait_for_leader(&mut sim, &[store(3)]);
    let value = "v".repeat(1_000);
    for n in 0..KEY_COUNT {
        write(&mut sim, &format!("k{n:03}"), &value);
    }
    sim
}

fn has_all_keys(sim: &Simulation, id: StoreId) -> bool {
    let is_up = sim.conductor().running_stores().iter().any(|(running, _)| *running == id);
    is_up && peer(sim, id).data_len >= KEY_COUNT && peer(sim, id).snapshot == SnapshotState::Idle
}

fn assert_catches_up(sim: &mut Simulation) {
    let done = |sim: &mut Simulation| has_all_keys(sim, store(3));
    assert!(sim.run_until_condition(60_000, done), "{:?}", frame(sim).stores);
}

#[test]
fn snapshot_chunks_do_not_starve_heartbeats() {
    for seed in 0..3 {
        let mut sim = cluster_with_lagging_store(seed, |_| {});
        // At this bandwidth, sending one snapshot chunk takes 100 ms.
        change_setting(&mut sim, "bytes_per_ms", 20);
        act(&mut sim, Action::Heal);
        let (mut chunks, mut states) = (BTreeSet::new(), BTreeSet::new());
        let mut heartbeats = Vec::new();
        for _ in 0..1_000 {
            sim.run_ms(10);
            let state = peer(&sim, store(3)).snapshot;
            // Once four chunks have arrived, all messages sent before the transfer have been
            // delivered.
            let is_receiving = matches!(state, SnapshotState::Receiving { got: 4.., .. });
            let messages = frame(&mut sim).messages;
            for message in messages.iter().filter(|message| message.to == store(3)) {
                match (message.kind, message.detail) {
                    (MessageKind::Chunk, MessageDetail::Chunk(nth)) => {
                        chunks.insert(nth);
                    }
                    (MessageKind::Heartbeat, _) if is_receiving => {
                        heartbeats.push(message.due.since(message.sent) / 1_000);
                    }
                    _ => {}
                }
            }
            match state {
                SnapshotState::Receiving { .. } => states.insert("receiving"),
                SnapshotState::Applying { .. } => states.insert("applying"),
                _ => false,
            };
            if has_all_keys(&sim, store(3)) {
                break;
            }
        }
        assert!(has_all_keys(&sim, store(3)), "seed {seed}");
        assert!(chunks.len() >= 20, "seed {seed}: {chunks:?}");
        assert_eq!(states.len(), 2, "seed {seed}: {states:?}");
        // The bound allows for the latency, one chunk, and a few small messages.
        let longest = heartbeats.iter().max();
        assert!(longest.is_some_and(|ms| *ms <= 25 + 104 + 20), "seed {seed}: {longest:?}");
        // Overtaking a chunk on the link does not count as reordering.
        assert_eq!(soak::effective_faults(&sim)[&FaultKind::Reorder], 0, "seed {seed}");
        check_replay(&mut sim);
    }
}

#[test]
fn snapshot_completes_over_lossy_network() {
    for seed in 0..10 {
        let mut sim = cluster_with_lagging_store(seed, |_| {});
        act(&mut sim, Action::Heal);
        change_setting(&mut sim, "loss_permille", 100);
        change_setting(&mut sim, "duplicate_permille", 100);
        change_setting(&mut sim, "reorder_permille", 100);
        assert_catches_up(&mut sim);
        check_replay(&mut sim);
    }
}

#[test]
fn snapshot_survives_crash_during_install() {
    for seed in 0..10 {
        let mut sim = cluster_with_lagging_store(seed, |_| {});
        sim.crash_at(store(3), CrashPoint::InSnapshotInstall);
        act(&mut sim, Action::Heal);
        let is_down = |sim: &mut Simulation| sim.server(store(3)).is_none();
        assert!(sim.run_until_condition(30_000, is_down), "seed {seed}");
        assert_eq!(sim.counts().crashes_in_snapshot_install, 1);
        // S3 has already persisted the snapshot, so it must recover even while isolated.
        isolate(&mut sim, &[store(3)]);
        // Ignore the error if the host has already restarted the store.
        drop(sim.act(Action::Start { store: store(3) }));
        assert_catches_up(&mut sim);
        act(&mut sim, Action::Heal);
        write(&mut sim, "fresh", "value");
        check_replay(&mut sim);
    }
}

#[test]
fn snapshot_completes_despite_crashes() {
    for seed in 0..10 {
        let mut sim =
            cluster_with_lagging_store(seed, |settings| settings.snapshot_chunk_bytes = 500);
        act(&mut sim, Action::Heal);
        for turn in 0..6 {
            sim.run_ms(150 + 40 * seed);
            let victim = store_ids(&sim)[(turn + seed as usize) % 3];
            drop(sim.act(Action::Crash { store: victim }));
            sim.run_ms(100);
            drop(sim.act(Action::Start { store: victim }));
        }
        for id in store_ids(&sim) {
            // This fails harmlessly for stores that are already running.
            drop(sim.act(Action::Start { store: id }));
        }
        assert_catches_up(&mut sim);
        check_replay(&mut sim);
    }
}
