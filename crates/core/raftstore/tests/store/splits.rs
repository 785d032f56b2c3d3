//! What a replica checks when it applies a split, and what the new region's peer inherits.

use types::{
    codec,
    id::PeerId,
    io::Input,
    raft::{Entry, EntryKind, LogPosition, MessageBody, Term},
    scheduler::OperatorStep,
    store::{AdminCommand, Proposal, Split, StoreMessage},
};

use harness::store::merge::{MergeSteps, R3, member};
use harness::store::{R1, R2, TestEnv, config, peer, to_bytes};

/// Four stores. S1 leads R1, which has replicas on the first three.
fn one_region() -> TestEnv {
    let mut env = TestEnv::with_options(4, 3, config(1, 1, 1).options);
    env.make_leader(R1, 1);
    env.write(R1, "a", "1");
    env
}

fn peer_ids(ids: &[u64]) -> Vec<PeerId> {
    ids.iter().copied().map(PeerId::new).collect()
}

#[test]
fn split_with_stale_epoch_is_skipped() {
    let mut env = one_region();
    let new_peers = peer_ids(&[11, 12, 13]);
    env.start_admin(R1, AdminCommand::Split { key: to_bytes("t"), new_region: R2, new_peers });
    // Proposed at the same epoch. Its key is still inside the region after the first split.
    env.start_split(R1, "m");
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
    let view = env.node(2).view();
    let split = Split {
        epoch: view.region.epoch,
        key: to_bytes("m"),
        new_region: R2,
        new_peers: peer_ids(&[11, 12, 13, 14]),
    };
    let prev = LogPosition { index: view.applied, term: view.hard_state.term };
    let (index, term) = (prev.index.next(), prev.term.next());
    let data = codec::encode(&Proposal::Split(split)).into();
    let entries = vec![Entry { index, term, kind: EntryKind::Normal, data }].into();
    let append = MessageBody::Append { prev, entries, commit: index };
    env.drop_messages(|_| true);
    env.deliver(2, Input::Message(TestEnv::store_message(3, 2, term.get(), append)));
    env.settle();
    assert_eq!(env.node(2).view().applied, index);
    assert!(env.node(2).peer(R2).is_none());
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
fn destroyed_uninitialized_peer_deletes_no_data() {
    let mut env = cluster_with_gap_on_s3();
    vote_in_new_region(&mut env, 23);
    env.run_ms(15_000);
    assert!(env.node(3).peer(R3).is_none());
    env.restart(3);
    assert_eq!(env.keys_on(3, R1), ["a"]);
}
