//! Membership changes that a leader refuses or a replica ignores, and those that need new IDs.

use types::{
    admin::AdminError,
    codec,
    id::{PeerId, StoreId},
    io::Input,
    raft::{ConfChange, EntryKind, SingleChange},
    scheduler::{FromScheduler, OperatorStep, ToScheduler},
    store::{AdminCommand, ChangeContext, PeerMeta, RegionEpoch},
};

use harness::store::merge::{MergeSteps, member};
use harness::store::{R1, TestEnv, peer};

use crate::support::{apply_forged_entry, one_region};

/// Asks S1 to add a voter on S4, and returns the scheduler's answer, which assigns the ID 7.
fn request_voter_on_s4(env: &mut TestEnv) -> Input {
    env.start_admin(R1, AdminCommand::AddVoter { store: StoreId::new(4) });
    let change = env.to_scheduler.iter().find_map(|(_, message)| match message {
        ToScheduler::AskPeerIds(change) => Some(change.clone()),
        _ => None,
    });
    let change = change.expect("the leader asked for no ID");
    Input::FromScheduler(FromScheduler::PeerIds { change, first: PeerId::new(7) })
}

#[test]
fn new_voter_gets_its_id_from_the_scheduler() {
    let mut env = one_region();
    let answer = request_voter_on_s4(&mut env);
    env.deliver(1, answer);
    env.run_ms(500);
    assert_eq!(env.region_on(1, R1).peer_on(StoreId::new(4)), Some(member(7, 4)));
}

#[test]
fn id_is_not_used_after_another_change() {
    let mut env = one_region();
    let answer = request_voter_on_s4(&mut env);
    env.run_step(R1, OperatorStep::RemovePeer { peer: peer(3) });
    env.deliver(1, answer);
    assert_eq!(env.take_admin_error(), Some(AdminError::RegionChanged));
}

#[test]
fn peer_with_invalid_or_conflicting_ids_is_not_added() {
    let mut env = one_region();
    let on_scheduler = PeerMeta { id: PeerId::new(7), store: StoreId::SCHEDULER };
    let taken_id = vec![
        OperatorStep::AddPeer { peer: member(2, 4) },
        OperatorStep::RemovePeer { peer: peer(3) },
    ];
    let add = |peer| AdminCommand::Step(OperatorStep::AddPeer { peer });
    for command in [
        add(member(0, 4)),
        add(on_scheduler),
        add(member(7, 2)),
        AdminCommand::ChangeJointly(taken_id),
    ] {
        env.run_admin(R1, command.clone());
        assert_eq!(env.take_admin_error(), Some(AdminError::RegionChanged), "{command:?}");
    }
}

#[test]
fn replica_ignores_a_stale_or_conflicting_change() {
    for (conf_ver, added, is_applied) in
        [(1, member(7, 4), true), (0, member(7, 4), false), (1, member(7, 3), false)]
    {
        let mut env = one_region();
        let context =
            ChangeContext { epoch: RegionEpoch { conf_ver, version: 1 }, added: vec![added] };
        let change = ConfChange {
            context: codec::encode(&context).into(),
            ..ConfChange::single(SingleChange::AddVoter(added.id))
        };
        apply_forged_entry(&mut env, EntryKind::ConfChange, codec::encode(&change));
        let has_peer = env.region_on(2, R1).peer(added.id).is_some();
        assert_eq!(has_peer, is_applied, "{added:?} at {conf_ver}");
    }
}

#[test]
fn refusal_says_whether_the_quorum_would_need_the_empty_voter() {
    let add = OperatorStep::AddPeer { peer: peer(4) };
    let remove = OperatorStep::RemovePeer { peer: peer(2) };
    for (crashed, steps, error) in [
        (vec![3], vec![add.clone(), remove], AdminError::EmptyVoter(StoreId::new(4))),
        (vec![2, 3], vec![add], AdminError::UnsafeChange),
    ] {
        let mut env = one_region();
        for n in crashed {
            env.crash(n, false);
        }
        env.run_ms(1_000);
        env.run_admin(R1, AdminCommand::ChangeJointly(steps));
        assert_eq!(env.take_admin_error(), Some(error));
    }
}
