//! What a peer checks before a split, and what the new region's peer inherits.

use types::{
    admin::AdminError,
    codec,
    id::{PeerId, RegionId},
    io::Input,
    raft::{EntryKind, LogPosition, MessageBody, Term},
    scheduler::OperatorStep,
    store::{AdminCommand, PeerMessage, Proposal, RegionEpoch, Split, StoreMessage},
};

use harness::store::merge::{MergeSteps, R3, member};
use harness::store::{R1, R2, TestEnv, peer, to_bytes};

use crate::support::{apply_forged_entry, last_index_on_s1, one_region};

fn peer_ids(ids: &[u64]) -> Vec<PeerId> {
    ids.iter().copied().map(PeerId::new).collect()
}

#[test]
fn split_with_stale_epoch_is_skipped() {
    let mut env = one_region();
    let new_peers = peer_ids(&[11, 12, 13]);
    env.start_admin(R1, AdminCommand::Split { key: to_bytes("t"), new_region: R2, new_peers });
    // Proposed at the same epoch. Its key is still inside the region after the first split.
    let first = last_index_on_s1(&mut env);
    env.start_split(R1, "m");
    assert_eq!(last_index_on_s1(&mut env), first.next());
    env.run_ms(500);
    for n in 1..=3 {
        assert_eq!(env.region_on(n, R1).end, "t");
        assert!(env.node(n).peer(R3).is_none());
    }
}

/// A correct leader refuses to propose such a split, so the test forges the entry.
#[test]
fn split_of_joint_configuration_is_skipped() {
    let mut env = one_region();
    env.start_admin(R1, AdminCommand::ChangeJointly(vec![OperatorStep::AddPeer { peer: peer(4) }]));
    env.run_until(|env| {
        env.node(2).region_state(R1).is_some_and(|row| !row.conf_state.outgoing.is_empty())
    });
    let split = Split {
        epoch: env.region_on(2, R1).epoch,
        key: to_bytes("m"),
        new_region: R2,
        new_peers: peer_ids(&[11, 12, 13, 14]),
    };
    apply_forged_entry(&mut env, EntryKind::Normal, codec::encode(&Proposal::Split(split)));
    assert!(env.node(2).peer(R2).is_none());
}

#[test]
fn repeated_split_adds_no_entry() {
    let mut env = one_region();
    env.start_split(R1, "m");
    let last = last_index_on_s1(&mut env);
    env.start_split(R1, "m");
    assert_eq!(last_index_on_s1(&mut env), last);
}

#[test]
fn split_with_invalid_ids_is_refused() {
    let mut env = one_region();
    for (new_region, ids) in [
        (R2, &[11, 11, 12, 13][..]),
        (R2, &[11, 12]),
        (R2, &[0, 12, 13]),
        (R1, &[11, 12, 13]),
        (RegionId::ZERO, &[11, 12, 13]),
    ] {
        let split =
            AdminCommand::Split { key: to_bytes("m"), new_region, new_peers: peer_ids(ids) };
        env.start_admin(R1, split);
        assert_eq!(env.take_admin_error(), Some(AdminError::BadSplitKey), "{new_region} {ids:?}");
    }
}

#[test]
fn split_key_must_be_inside_the_region() {
    let mut env = one_region();
    env.split_region("m", &[11, 12, 13]);
    env.write(R2, "m", "1");
    for (region, key, error) in [
        (R1, Some("t"), AdminError::BadSplitKey),
        (R2, Some("m"), AdminError::BadSplitKey),
        (R2, None, AdminError::TooFewKeys),
    ] {
        env.run_step(region, OperatorStep::Split { key: key.map(to_bytes) });
        assert_eq!(env.take_admin_error(), Some(error), "{region} {key:?}");
    }
}

/// Splits R2 off at `t`, and removes its replica from S3, which then has no region for those keys.
fn cluster_with_gap_on_s3() -> TestEnv {
    let mut env = one_region();
    env.split_region("t", &[11, 12, 13]);
    env.run_step(R2, OperatorStep::RemovePeer { peer: member(13, 3) });
    env.run_ms(500);
    env
}

/// Makes S3 create an uninitialized peer `id` of R3, which votes for peer 22 in term 9.
fn vote_in_new_region(env: &mut TestEnv, id: u64) {
    let position = LogPosition::default();
    let body = MessageBody::RequestVote { last: position, commit: position, transfer: false };
    let request = StoreMessage {
        region: R3,
        from: member(22, 2),
        to: member(id, 3),
        range: Some((to_bytes("t"), to_bytes(""))),
        ..TestEnv::store_message(22, id, 9, body)
    };
    env.drop_messages(|message| message.region == R3);
    env.deliver(3, Input::Message(request));
    env.settle();
}

#[test]
fn split_keeps_the_vote_of_the_peer_that_it_replaces() {
    let mut env = cluster_with_gap_on_s3();
    vote_in_new_region(&mut env, 23);
    env.start_split(R1, "m");
    env.settle();
    assert_eq!(env.region_on(3, R3).start, "m");
    let hard_state = env.node(3).raft_state_of(R3).expect("no Raft state").hard_state;
    assert_eq!((hard_state.term, hard_state.vote), (Term::new(9), Some(PeerId::new(22))));
}

#[test]
fn split_replaces_an_older_peer_but_not_a_newer_one() {
    for (existing, expected) in [(20, 23), (30, 30)] {
        let mut env = cluster_with_gap_on_s3();
        vote_in_new_region(&mut env, existing);
        env.start_split(R1, "m");
        env.settle();
        assert_eq!(env.node(3).peer(R3).map(|view| view.peer), Some(PeerId::new(expected)));
    }
}

/// The split creates peer 23 at `conf_ver` 1.
#[test]
fn split_creates_no_peer_that_a_tombstone_outdates() {
    for (id, conf_ver, is_created) in [(23, 0, true), (23, 1, true), (23, 2, false), (30, 1, false)]
    {
        let mut env = cluster_with_gap_on_s3();
        vote_in_new_region(&mut env, id);
        let notice = StoreMessage {
            region: R3,
            epoch: RegionEpoch { conf_ver, version: 1 },
            from: member(22, 2),
            to: member(id, 3),
            range: None,
            body: PeerMessage::Tombstone { committed: LogPosition::default() },
        };
        env.deliver(3, Input::Message(notice));
        assert!(env.node(3).peer(R3).is_none());
        env.start_split(R1, "m");
        env.settle();
        assert_eq!(env.node(3).peer(R3).is_some(), is_created, "P{id} at {conf_ver}");
    }
}

#[test]
fn destroyed_uninitialized_peer_deletes_no_data() {
    let mut env = cluster_with_gap_on_s3();
    vote_in_new_region(&mut env, 23);
    env.run_ms(15_000);
    assert!(env.node(3).peer(R3).is_none());
    env.restart(3);
    assert_eq!(env.keys_on(3, R1), ["a"]);
}
