//! How a leader executes the steps that the scheduler sends, and repeats.

use types::{
    id::{PeerId, StoreId},
    io::Input,
    scheduler::{FromScheduler, OperatorStep, ToScheduler},
};

use harness::store::{R1, TestEnv, peer, put};

use crate::support::{last_index_on_s1, one_region};

/// Delivers a step to S1, without processing the resulting messages.
fn send_step(env: &mut TestEnv, step: OperatorStep, is_automatic: bool) {
    let epoch = env.region_on(1, R1).epoch;
    let message = FromScheduler::Step { region: R1, epoch, step, is_automatic };
    env.deliver(1, Input::FromScheduler(message));
}

#[test]
fn only_an_automatic_step_adds_a_learner_instead_of_a_voter() {
    for is_automatic in [true, false] {
        let mut env = one_region();
        send_step(&mut env, OperatorStep::AddPeer { peer: peer(4) }, is_automatic);
        env.run_ms(1_000);
        let members = env.node(1).region_state(R1).expect("row should exist").conf_state;
        assert!(members.contains(PeerId::new(4)));
        assert_eq!(members.is_voter(PeerId::new(4)), !is_automatic);
    }
}

#[test]
fn transfer_starts_only_if_its_target_is_usable() {
    let mut env = one_region();
    env.isolated.insert(StoreId::new(2));
    send_step(&mut env, OperatorStep::TransferLeader { to: peer(2) }, true);
    assert!(env.call(1, put("b", "2")).result.is_ok(), "a transfer blocks the write");
    send_step(&mut env, OperatorStep::TransferLeader { to: peer(3) }, true);
    env.run_ms(300);
    assert_eq!(env.leader_of(R1), Some(3));
}

#[test]
fn repeated_step_is_probed_once() {
    let mut env = one_region();
    let before = last_index_on_s1(&mut env);
    for _ in 0..3 {
        send_step(&mut env, OperatorStep::RemovePeer { peer: peer(3) }, true);
    }
    assert_eq!(last_index_on_s1(&mut env), before.next());
}

#[test]
fn new_step_replaces_the_held_one() {
    let mut env = one_region();
    for n in [2, 3] {
        send_step(&mut env, OperatorStep::RemovePeer { peer: peer(n) }, true);
    }
    env.run_ms(500);
    assert_eq!(env.region_on(1, R1).peers, [peer(1), peer(2)]);
}

#[test]
fn too_few_keys_are_reported_only_without_pending_writes() {
    let reports_too_few_keys = |env: &mut TestEnv| {
        env.to_scheduler.clear();
        send_step(env, OperatorStep::Split { key: None }, true);
        env.to_scheduler
            .iter()
            .any(|(_, message)| matches!(message, ToScheduler::TooFewKeys { .. }))
    };
    let mut env = one_region();
    assert!(reports_too_few_keys(&mut env));
    env.submit(1, put("b", "2"));
    assert!(!reports_too_few_keys(&mut env));
    env.write(R1, "c", "3");
    assert!(!reports_too_few_keys(&mut env));
}
