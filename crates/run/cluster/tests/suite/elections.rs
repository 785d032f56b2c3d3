use cluster::simulator::Simulation;
use frames::{
    LossReason,
    action::{Action, ActionError},
};
use types::raft::Role;

use crate::support::{
    act, change_setting, check_agreement, cluster_with_leader, commit_index, converge, crash,
    default_cluster, isolate, leader, peer, read, start_store, store, store_ids, submit,
    wait_for_leader, write,
};

#[test]
fn new_cluster_elects_leader_within_3_seconds() {
    for seed in 0..60 {
        let mut sim = default_cluster(seed);
        let elected = sim.run_until_condition(3_000, |sim| leader(sim, &[]).is_some());
        assert!(elected, "seed {seed}");
        sim.run_ms(500);
        let running = sim.conductor().running_stores();
        let leaders = running.iter().filter(|(id, _)| peer(&sim, *id).role == Role::Leader);
        assert_eq!(leaders.count(), 1, "seed {seed}");
    }
}

#[test]
fn idle_cluster_sends_only_heartbeats() {
    let (mut sim, _) = cluster_with_leader(1);
    let seen = |sim: &Simulation| (sim.conductor().event().seq, sim.counts().messages);
    let others = sim.conductor().running_stores().len() as u64 - 1;
    sim.run_ms(2_000);
    let before = seen(&sim);
    sim.run_ms(60_000);
    let after = seen(&sim);
    let messages = after.1 - before.1;
    let wakes = after.0 - before.0 - messages;
    assert!(wakes > 0, "no timer fired");
    // Each heartbeat round has one request and one response per follower.
    let heartbeats = messages / (2 * others);
    assert!(wakes.abs_diff(heartbeats) <= 1, "{wakes} wakes, {heartbeats} heartbeats");
}

#[test]
fn write_is_readable_and_replicated() {
    for seed in 0..20 {
        let mut sim = default_cluster(seed);
        write(&mut sim, "key", "value");
        assert_eq!(read(&mut sim, "key").as_deref(), Some("value"), "seed {seed}");
        assert_eq!(read(&mut sim, "other"), None, "seed {seed}");
        sim.run_ms(500);
        assert_eq!(check_agreement(&sim), Ok(()), "seed {seed}");
    }
}

#[test]
fn write_survives_leader_crash() {
    for seed in 0..20 {
        let (mut sim, first) = cluster_with_leader(seed);
        write(&mut sim, "key", "value");
        crash(&mut sim, first);
        let second = wait_for_leader(&mut sim, &[first]);
        assert_ne!(first, second);
        assert_eq!(read(&mut sim, "key").as_deref(), Some("value"), "seed {seed}");
        start_store(&mut sim, first);
        sim.run_ms(2_000);
        assert_eq!(check_agreement(&sim), Ok(()), "seed {seed}");
    }
}

#[test]
fn minority_cannot_commit_or_elect_leader() {
    for seed in 0..10 {
        let (mut sim, old) = cluster_with_leader(seed);
        let ally = if old == store(1) { store(2) } else { store(1) };
        isolate(&mut sim, &[old, ally]);
        sim.run_ms(50);
        let old_commit = commit_index(&sim, old);
        let term = peer(&sim, old).hard_state.term;
        submit(&mut sim, crate::support::put("key", "lost?"), Some(old));
        let new = wait_for_leader(&mut sim, &[old, ally]);
        write(&mut sim, "other", "value");
        assert!(commit_index(&sim, new) > old_commit, "majority did not commit");
        assert_eq!(commit_index(&sim, old), old_commit, "seed {seed}: the minority committed");
        let elected = leader(&sim, &[new]).filter(|id| peer(&sim, *id).hard_state.term > term);
        assert_eq!(elected, None, "seed {seed}: the minority elected a leader");
        converge(&mut sim);
    }
}

#[test]
fn data_survives_full_cluster_restart() {
    for seed in 0..10 {
        let (mut sim, _) = cluster_with_leader(seed);
        write(&mut sim, "key", "value");
        for id in 1..=5 {
            crash(&mut sim, store(id));
        }
        sim.run_ms(1_000);
        assert_eq!(sim.conductor().running_stores(), []);
        for id in 1..=5 {
            start_store(&mut sim, store(id));
        }
        assert_eq!(read(&mut sim, "key").as_deref(), Some("value"), "seed {seed}");
    }
}

#[test]
fn in_flight_message_reaches_restarted_store() {
    for seed in 0..10 {
        let (mut sim, leader) = cluster_with_leader(seed);
        change_setting(&mut sim, "latency_ms_max", 300);
        change_setting(&mut sim, "latency_ms_min", 300);
        sim.run_ms(150);
        let frame = sim.conductor_mut().frame();
        let now = frame.now;
        let slow = |message: &&frames::MessageFrame| {
            message.from == leader && message.due.since(now) > 50_000
        };
        let message = frame.messages.iter().find(slow).expect("no heartbeat in flight");
        let follower = message.to;
        crash(&mut sim, follower);
        start_store(&mut sim, follower);
        sim.run_until(message.due);
        let frame = sim.conductor_mut().frame();
        let shown = frame.stores.iter().find(|frame| frame.id == follower).expect("no store");
        assert_eq!(shown.incarnation.get(), 2);
        assert!(
            !frame.messages.iter().any(|other| other.id == message.id),
            "message should be delivered"
        );
        assert!(
            !frame.lost.iter().any(|lost| lost.message.id == message.id),
            "message should not be lost"
        );
    }
}

#[test]
fn crash_drops_inbound_but_not_outbound_messages() {
    let (mut sim, leader) = cluster_with_leader(3);
    change_setting(&mut sim, "latency_ms_max", 300);
    change_setting(&mut sim, "latency_ms_min", 300);
    sim.run_ms(150);
    crash(&mut sim, leader);
    let frame = sim.conductor_mut().frame();
    let from = frame.messages.iter().rfind(|message| message.from == leader).expect("no message");
    let to = frame.messages.iter().rfind(|message| message.to == leader).expect("no message");
    sim.run_until(from.due.max(to.due));
    let lost = sim.conductor_mut().frame().lost;
    assert!(!lost.iter().any(|lost| lost.message.id == from.id));
    let lost = lost.iter().find(|lost| lost.message.id == to.id).expect("message not lost");
    assert_eq!(lost.reason, LossReason::Down);
}

#[test]
fn partition_drops_in_flight_message() {
    let (mut sim, leader) = cluster_with_leader(4);
    change_setting(&mut sim, "latency_ms_max", 300);
    change_setting(&mut sim, "latency_ms_min", 300);
    sim.run_ms(150);
    isolate(&mut sim, &[leader]);
    let frame = sim.conductor_mut().frame();
    let message = frame.messages.first().expect("no message");
    sim.run_until(message.due);
    let lost = sim.conductor_mut().frame().lost;
    let lost = lost.iter().find(|lost| lost.message.id == message.id).expect("message not lost");
    assert_eq!(lost.reason, LossReason::Cut);
    assert!(sim.act(Action::Heal).is_ok());
}

#[test]
fn leader_that_cannot_send_is_replaced() {
    let (mut sim, leader) = cluster_with_leader(5);
    let others = store_ids(&sim).into_iter().filter(|other| *other != leader);
    let links = others.map(|other| (leader, other)).collect();
    act(&mut sim, Action::Block { links });
    wait_for_leader(&mut sim, &[leader]);
    sim.reload();
    assert_eq!(
        sim.conductor().saved_state().blocked.len(),
        4,
        "blocked links should survive a reload"
    );
    let next = wait_for_leader(&mut sim, &[leader]);
    act(&mut sim, Action::Heal);
    sim.run_ms(1_000);
    let term = peer(&sim, next).hard_state.term;
    assert_eq!(peer(&sim, leader).hard_state.term, term);
}

#[test]
fn blocking_link_to_unknown_store_is_rejected() {
    let (mut sim, leader) = cluster_with_leader(6);
    let links = vec![(leader, store(99))];
    let refused = sim.act(Action::Block { links });
    assert_eq!(refused, Err(ActionError::NoSuchStore { store: store(99) }));
}

/// The simulated host injects no delays, so any leader change would be caused by the cluster
/// itself.
#[test]
fn majority_keeps_new_leader_after_reload() {
    for seed in 0..20 {
        let (mut sim, old) = cluster_with_leader(seed);
        isolate(&mut sim, &[old]);
        sim.reload();
        let new = wait_for_leader(&mut sim, &[old]);
        let changes = |sim: &mut Simulation| leader(sim, &[old]) != Some(new);
        assert!(!sim.run_until_condition(120_000, changes), "seed {seed}");
    }
}
