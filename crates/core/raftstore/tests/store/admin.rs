//! Tests for the results of membership and split commands.

use types::{
    id::{PeerId, StoreId},
    scheduler::{OperatorStep, ToScheduler},
    store::{AdminCommand, ReplyError},
};

use harness::store::{R1, R2, TestEnv, config, peer, put, region, to_bytes};

/// Three voters, and a learner on store 4.
fn cluster_with_learner() -> TestEnv {
    let mut env = TestEnv::with_options(4, 3, config(1, 1, 1).options);
    env.write(R1, "a", "1");
    env.run_step(R1, OperatorStep::AddLearner { peer: peer(4) });
    env.run_ms(1_000);
    env
}

#[test]
fn adding_learner_as_voter_does_not_duplicate_peer() {
    let mut env = cluster_with_learner();
    env.run_step(R1, OperatorStep::AddPeer { peer: peer(4) });
    env.run_ms(500);
    let row = env.node(1).region_state(R1).expect("row should exist");
    assert!(row.conf_state.is_voter(PeerId::new(4)));
    assert_eq!(row.region.peers, region(4).peers);
}

#[test]
fn single_step_joint_change_uses_joint_consensus() {
    let mut env = cluster_with_learner();
    let before = env.region_on(1, R1).epoch.conf_ver;
    let steps = vec![OperatorStep::PromoteLearner { peer: peer(4) }];
    env.run_admin(R1, AdminCommand::ChangeJointly(steps));
    env.run_ms(1_000);
    // Entering and leaving the joint configuration each increment the version.
    assert_eq!(env.region_on(1, R1).epoch.conf_ver, before + 2);
}

#[test]
fn split_keeps_learners_in_new_region() {
    let mut env = cluster_with_learner();
    env.split_region("m", &[11, 12, 13, 14]);
    env.run_ms(1_000);
    let row = env.node(1).region_state(R2).expect("row should exist");
    assert_eq!(row.conf_state.voters, [11, 12, 13].map(PeerId::new));
    assert_eq!(row.conf_state.learners, [PeerId::new(14)]);
}

#[test]
fn split_without_key_uses_middle_key() {
    let mut env = TestEnv::new(3);
    for key in ["a", "b", "c", "d", "e"] {
        env.write(R1, key, "1");
    }
    env.run_step(R1, OperatorStep::Split { key: None });
    let mut messages = env.to_scheduler.iter();
    let key = messages.find_map(|(_, message)| match message {
        ToScheduler::AskSplit { key, .. } => Some(key),
        _ => None,
    });
    assert_eq!(key, Some(&to_bytes("c")));
}

#[test]
fn only_leader_store_reports_leadership() {
    let mut env = TestEnv::new(3);
    env.write(R1, "a", "1");
    let leader = env.wait_for_leader_of(R1);
    for n in 1..=3 {
        let store = env.node(n).store.as_ref().expect("store should be up");
        assert_eq!(store.is_leader_of(R1), n == leader, "S{n}");
        assert!(!store.is_leader_of(R2), "S{n}");
    }
}

#[test]
fn destroyed_leader_replies_to_its_pending_requests() {
    let mut env = TestEnv::new(3);
    let old = env.wait_for_leader_of(R1);
    env.isolated.insert(StoreId::new(old));
    let request = env.submit(old, put("a", "1"));
    env.run_ms(3_000);
    env.run_step(R1, OperatorStep::RemovePeer { peer: peer(old) });
    env.isolated.clear();
    env.run_ms(1_000);
    let results: Vec<_> = env.replies_to(request).iter().map(|reply| &reply.result).collect();
    assert_eq!(results, [&Err(ReplyError::Undetermined { region: R1 })]);
}

#[test]
fn changing_voters_promotes_only_a_named_learner() {
    for (stores, learners) in [(vec![1, 2, 4], vec![]), (vec![1, 2], vec![PeerId::new(4)])] {
        let mut env = cluster_with_learner();
        let voters = stores.into_iter().map(StoreId::new).collect();
        env.run_admin(R1, AdminCommand::ChangeVoters { voters });
        env.run_ms(2_000);
        let members = env.node(1).region_state(R1).expect("row should exist").conf_state;
        assert!(!members.contains(PeerId::new(3)));
        assert_eq!(members.learners, learners);
    }
}
