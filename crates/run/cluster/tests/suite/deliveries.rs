//! Tests of the decisions that frames report for delivered messages.

use cluster::simulator::Simulation;
use frames::{Decision, DeliveredMessage, action::Action};
use types::{raft::MessageKind, store::AdminCommand};

use crate::support::{
    act, cluster_with_leader, converge, crash, frame, isolate, peer, put, send_admin_command,
    start_store, store_ids, submit, wait_for_leader, write,
};

/// Runs until a request of this kind is answered with a decision that `is_wanted` accepts.
fn wait_for_decision(
    sim: &mut Simulation,
    kind: MessageKind,
    is_wanted: fn(Decision) -> bool,
) -> DeliveredMessage {
    for _ in 0..5_000 {
        sim.run_ms(1);
        let found = frame(sim).delivered.into_iter().find(|delivered| {
            delivered.message.kind == kind
                && delivered.reply.is_some()
                && delivered.decision.is_some_and(is_wanted)
        });
        if let Some(found) = found {
            return found;
        }
    }
    panic!("no such decision on {kind:?}");
}

#[test]
fn accepted_append_names_previous_entry() {
    let (mut sim, leader) = cluster_with_leader(1);
    converge(&mut sim);
    sim.run_ms(3_000);
    let last = peer(&sim, leader).last;
    submit(&mut sim, put("x", "1"), None);
    let append =
        wait_for_decision(&mut sim, MessageKind::Append, |decision| decision == Decision::Accepted);
    let fields = append.message.fields;
    assert_eq!((fields.log_index, fields.log_term), (Some(last.index), Some(last.term)));
    assert_eq!(fields.leader_commit, Some(last.index));
}

#[test]
fn vote_is_refused_to_shorter_log() {
    let (mut sim, leader) = cluster_with_leader(2);
    converge(&mut sim);
    let behind = store_ids(&sim).into_iter().find(|store| *store != leader).expect("a follower");
    crash(&mut sim, behind);
    write(&mut sim, "x", "1");
    crash(&mut sim, leader);
    start_store(&mut sim, behind);
    sim.run_ms(100);
    send_admin_command(&mut sim, behind, AdminCommand::Campaign);
    let request = wait_for_decision(&mut sim, MessageKind::RequestVote, |decision| {
        matches!(decision, Decision::LogBehind { .. })
    });
    assert_eq!(request.message.from, behind);
}

#[test]
fn entries_of_deposed_leader_are_overwritten() {
    let (mut sim, leader) = cluster_with_leader(3);
    converge(&mut sim);
    let from = peer(&sim, leader).last.index.next();
    isolate(&mut sim, &[leader]);
    submit(&mut sim, put("x", "1"), Some(leader));
    wait_for_leader(&mut sim, &[leader]);
    act(&mut sim, Action::Heal);
    let append = wait_for_decision(&mut sim, MessageKind::Append, |decision| {
        matches!(decision, Decision::Overwrote { .. })
    });
    assert_eq!((append.message.to, append.decision), (leader, Some(Decision::Overwrote { from })));
}
