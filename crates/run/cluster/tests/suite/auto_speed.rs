//! The automatic speed lets a viewer follow messages, and skips the waiting between them.

use std::collections::BTreeMap;

use cluster::simulator::{Simulation, SimulationConfig};
use frames::{Frame, OperationState, Significance};
use types::{
    event::OutputId,
    id::StoreId,
    raft::{MessageKind, Preset},
    store::ReadMode,
};

use crate::support::{
    crash, frame, get, isolate, leader, operation_state, put, send_admin_command, split_command,
    store_ids, submit, wait_for_leader, write,
};

const SECOND_US: u64 = 1_000_000;

/// What a viewer saw, in real microseconds.
#[derive(Default)]
struct Viewing {
    duration_us: u64,
    travel_us: BTreeMap<OutputId, (MessageKind, u64)>,
}

/// Runs from event to event at the automatic speed.
fn watch(sim: &mut Simulation, is_done: impl Fn(&mut Simulation, &Viewing) -> bool) -> Viewing {
    let mut viewing = Viewing::default();
    while !is_done(sim, &viewing) {
        let Frame { now, pace, messages, .. } = frame(sim);
        let next = pace.next_event.expect("nothing is scheduled");
        let real_us = next.since(now) * 1_000 / u64::from(pace.auto_permille);
        viewing.duration_us += real_us;
        for message in messages {
            viewing.travel_us.entry(message.id).or_insert((message.kind, 0)).1 += real_us;
        }
        sim.run_until(next);
        assert!(viewing.duration_us < 120 * SECOND_US, "still waiting at {now}");
    }
    for message in frame(sim).messages {
        viewing.travel_us.remove(&message.id);
    }
    viewing
}

fn watch_for_seconds(sim: &mut Simulation, seconds: u64) -> Viewing {
    watch(sim, |_, viewing| viewing.duration_us >= seconds * SECOND_US)
}

fn new_cluster(seed: u64, preset: Preset) -> Simulation {
    let mut config = SimulationConfig::without_faults(seed);
    config.cluster.settings.preset = preset;
    config.cluster.settings.scheduler = true;
    let mut sim = Simulation::new(config);
    sim.run_ms(10);
    sim
}

/// Returns a cluster whose leader has just finished a round of messages.
fn quiet_cluster(seed: u64, preset: Preset) -> (Simulation, StoreId) {
    let mut sim = new_cluster(seed, preset);
    let leader = wait_for_leader(&mut sim, &[]);
    write(&mut sim, "a", "1");
    sim.run_ms(500);
    watch(&mut sim, |sim, _| frame(sim).messages.is_empty());
    (sim, leader)
}

#[track_caller]
fn assert_all_followed(viewing: &Viewing) {
    assert!(!viewing.travel_us.is_empty(), "no message was sent");
    for (kind, real_us) in viewing.travel_us.values() {
        assert!(*real_us >= SECOND_US / 2, "{kind:?} took {real_us} us");
    }
}

#[test]
fn every_message_of_a_healthy_cluster_takes_half_a_second() {
    for preset in Preset::ALL {
        let (mut sim, _) = quiet_cluster(1, preset);
        assert_all_followed(&watch_for_seconds(&mut sim, 20));
    }
}

#[test]
fn first_election_is_followed_within_seconds() {
    let mut sim = new_cluster(1, Preset::Raft);
    let viewing = watch(&mut sim, |sim, _| leader(sim, &[]).is_some());
    assert_all_followed(&viewing);
    assert!(viewing.duration_us < 5 * SECOND_US, "{} us", viewing.duration_us);
}

#[test]
fn lost_leader_is_replaced_within_seconds() {
    for is_partition in [false, true] {
        let mut durations: Vec<u64> = (1..=9)
            .map(|seed| {
                let (mut sim, old) = quiet_cluster(seed, Preset::Raft);
                if is_partition {
                    isolate(&mut sim, &[old]);
                } else {
                    crash(&mut sim, old);
                }
                watch(&mut sim, |sim, _| leader(sim, &[old]).is_some()).duration_us
            })
            .collect();
        durations.sort_unstable();
        assert!(durations[0] > 2 * SECOND_US, "the timers are not visible: {durations:?}");
        assert!(durations[4] < 5 * SECOND_US, "{durations:?}");
    }
}

#[test]
fn write_is_followed_from_the_client_and_back() {
    let (mut sim, _) = quiet_cluster(1, Preset::Raft);
    let id = submit(&mut sim, put("x", "1"), None);
    // The client first looks up the leader, which is skipped.
    let is_sent = |sim: &mut Simulation| {
        frame(sim).client_messages.iter().any(|message| message.operation == Some(id))
    };
    assert!(watch(&mut sim, |sim, _| is_sent(sim)).duration_us < SECOND_US / 2);
    let earlier = frame(&mut sim).messages;
    let mut viewing = watch(&mut sim, |sim, _| operation_state(sim, id) != OperationState::Open);
    viewing.travel_us.retain(|id, _| earlier.iter().all(|message| message.id != *id));
    assert_all_followed(&viewing);
    assert!((2 * SECOND_US..6 * SECOND_US).contains(&viewing.duration_us));
}

#[test]
fn heartbeats_that_confirm_a_read_are_followed() {
    let mut config = SimulationConfig::without_faults(1);
    config.cluster.settings.read_mode = ReadMode::ReadIndex;
    let mut sim = Simulation::new(config);
    let leader = wait_for_leader(&mut sim, &[]);
    write(&mut sim, "a", "1");
    let id = submit(&mut sim, get("a"), Some(leader));
    let is_confirming = |sim: &mut Simulation| {
        frame(sim).messages.iter().any(|message| {
            message.kind == MessageKind::Heartbeat && message.significance == Significance::Notable
        })
    };
    watch(&mut sim, |sim, _| is_confirming(sim));
    let earlier = frame(&mut sim).messages;
    let mut viewing = watch(&mut sim, |sim, _| operation_state(sim, id) != OperationState::Open);
    viewing.travel_us.retain(|id, _| earlier.iter().all(|message| message.id != *id));
    assert_all_followed(&viewing);

    let follower = store_ids(&sim).into_iter().find(|store| *store != leader).expect("a follower");
    isolate(&mut sim, &[leader, follower]);
    let id = submit(&mut sim, get("a"), Some(leader));
    let viewing = watch(&mut sim, |sim, _| operation_state(sim, id) != OperationState::Open);
    assert!(viewing.duration_us < 20 * SECOND_US, "{} us without a quorum", viewing.duration_us);
}

#[test]
fn write_without_a_quorum_times_out_within_seconds() {
    let (mut sim, leader) = quiet_cluster(1, Preset::Raft);
    for store in store_ids(&sim).into_iter().filter(|store| *store != leader).skip(1) {
        crash(&mut sim, store);
    }
    let id = submit(&mut sim, put("x", "1"), None);
    let viewing = watch(&mut sim, |sim, _| operation_state(sim, id) != OperationState::Open);
    assert!(viewing.duration_us < 10 * SECOND_US, "{} us", viewing.duration_us);
}

#[test]
fn isolated_candidate_does_not_keep_the_cluster_fast() {
    let (mut sim, leader) = quiet_cluster(1, Preset::Raft);
    let follower = store_ids(&sim).into_iter().find(|store| *store != leader);
    isolate(&mut sim, follower.as_slice());
    watch_for_seconds(&mut sim, 3);
    watch(&mut sim, |sim, _| frame(sim).messages.is_empty());
    assert_all_followed(&watch_for_seconds(&mut sim, 30));
}

#[test]
fn many_regions_run_in_real_time_unless_the_user_acts() {
    let (mut sim, leader) = quiet_cluster(1, Preset::Raft);
    for key in ["w", "t", "q", "m", "h", "d"] {
        send_admin_command(&mut sim, leader, split_command(key));
        sim.run_ms(500);
    }
    sim.run_ms(2_000);
    assert_eq!(frame(&mut sim).pace.auto_permille, 1_000);
    send_admin_command(&mut sim, leader, split_command("b"));
    assert!(sim.run_until_condition(100, |sim| frame(sim).pace.auto_permille < 100));
}
