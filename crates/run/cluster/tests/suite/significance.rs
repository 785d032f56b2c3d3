//! Frames tell routine heartbeats from the messages that change something.

use std::collections::BTreeSet;

use cluster::simulator::{Simulation, SimulationConfig};
use frames::{MessageDetail, MessageFrame, Significance, action::Action};
use types::{
    id::StoreId,
    raft::{MessageKind, Preset},
    store::ReadMode,
};

use crate::support::{act, crash, frame, get, isolate, put, submit, wait_for_leader, write};

fn quiet_cluster(preset: Preset, read_mode: ReadMode) -> (Simulation, StoreId) {
    let mut config = SimulationConfig::without_faults(1);
    config.cluster.settings.preset = preset;
    config.cluster.settings.read_mode = read_mode;
    let mut sim = Simulation::new(config);
    let leader = wait_for_leader(&mut sim, &[]);
    write(&mut sim, "a", "1");
    sim.run_ms(1_000);
    (sim, leader)
}

/// The messages of the next 400 ms that are not routine, whether they arrive or not.
fn notable_messages(sim: &mut Simulation) -> Vec<MessageFrame> {
    let start = frame(sim).now;
    sim.run_ms(400);
    let end = frame(sim);
    let mut messages = end.arrived;
    messages.extend(end.lost.into_iter().map(|lost| lost.message));
    assert!(!messages.is_empty());
    messages.retain(|message| message.sent >= start);
    messages.retain(|message| message.significance != Significance::Routine);
    messages
}

#[test]
fn idle_cluster_has_only_routine_messages() {
    for preset in Preset::ALL {
        for read_mode in [ReadMode::Log, ReadMode::ReadIndex] {
            let (mut sim, _) = quiet_cluster(preset, read_mode);
            assert_eq!(notable_messages(&mut sim), [], "{preset:?}, {read_mode:?}");
        }
    }
}

#[test]
fn only_entries_and_acknowledgments_of_a_write_are_notable() {
    for preset in Preset::ALL {
        let (mut sim, leader) = quiet_cluster(preset, ReadMode::Log);
        submit(&mut sim, put("x", "1"), Some(leader));
        let messages = notable_messages(&mut sim);
        let mut entries = 0;
        // A follower can answer a heartbeat while its first acknowledgment is still in flight.
        let mut followers = BTreeSet::new();
        for message in &messages {
            if let MessageDetail::Entries(..) = message.detail {
                assert_eq!(message.fields.entry_term, Some(message.term));
                entries += 1;
            } else {
                assert!(matches!(message.detail, MessageDetail::Matched(_)), "{message:?}");
                followers.insert(message.from);
            }
        }
        assert_eq!((entries, followers.len()), (4, 4), "{preset:?}");
    }
}

#[test]
fn heartbeats_that_confirm_a_read_are_notable() {
    let (mut sim, leader) = quiet_cluster(Preset::Raft, ReadMode::ReadIndex);
    submit(&mut sim, get("a"), Some(leader));
    let messages = notable_messages(&mut sim);
    for kind in [MessageKind::Heartbeat, MessageKind::HeartbeatResponse] {
        assert!(messages.iter().any(|message| message.kind == kind), "{kind:?}");
    }
    assert_eq!(notable_messages(&mut sim), []);
}

#[test]
fn heartbeats_to_a_crashed_leader_are_routine() {
    let (mut sim, old) = quiet_cluster(Preset::Raft, ReadMode::Log);
    crash(&mut sim, old);
    wait_for_leader(&mut sim, &[old]);
    sim.run_ms(1_000);
    let heartbeats = [MessageKind::Heartbeat, MessageKind::HeartbeatResponse];
    let messages = notable_messages(&mut sim);
    assert!(!messages.iter().any(|message| heartbeats.contains(&message.kind)), "{messages:?}");
}

#[test]
fn exchange_that_deposes_a_leader_is_not_routine() {
    let (mut sim, old) = quiet_cluster(Preset::Raft, ReadMode::Log);
    isolate(&mut sim, &[old]);
    let new = wait_for_leader(&mut sim, &[old]);
    sim.run_ms(1_000);
    // Otherwise, a heartbeat of the new leader could arrive before the old one sends any.
    act(&mut sim, Action::Pause { store: new });
    act(&mut sim, Action::Heal);
    let messages = notable_messages(&mut sim);
    let is_stale_heartbeat =
        |message: &MessageFrame| message.from == old && message.kind == MessageKind::Heartbeat;
    let is_deposing = |message: &MessageFrame| {
        message.to == old && message.significance == Significance::Deposing
    };
    assert!(messages.iter().any(is_stale_heartbeat), "{messages:?}");
    assert!(messages.iter().any(is_deposing), "{messages:?}");
}
