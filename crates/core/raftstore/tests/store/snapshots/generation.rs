//! Tests that snapshots are generated incrementally while the region keeps serving requests.

use std::{cell::RefCell, rc::Rc};

use types::{
    id::StoreId,
    io::{Input, StoreOptions},
    raft::{AppendResult, LogPosition, MessageBody, Term},
    store::{PeerMessage, TransferMessage},
    view::SnapshotState,
};

use super::{
    LAGGING_STORE, SnapshotSteps, as_chunk, cluster_with_lagging_store, small_chunk_options,
};
use harness::store::{R1, TestEnv, put};

/// The number of large values to write so that snapshot generation takes several steps.
const LARGE_VALUE_COUNT: u64 = 20;

/// Partitions one store while large values are written. Returns the cluster and its leader.
fn cluster_with_large_pending_snapshot() -> (TestEnv, u64) {
    let mut env = cluster_with_lagging_store(40);
    let leader = env.wait_for_leader_of(R1);
    for n in 0..LARGE_VALUE_COUNT {
        let value = "v".repeat(64 << 10);
        env.submit(leader, put(&format!("large {n}"), &value));
        env.settle();
    }
    env.run_ms(500);
    let large_chunks = StoreOptions { snapshot_chunk_bytes: 1 << 18, ..small_chunk_options() };
    env.deliver(leader, Input::Options(large_chunks));
    (env, leader)
}

#[test]
fn snapshot_is_generated_incrementally() {
    let (mut env, leader) = cluster_with_large_pending_snapshot();
    env.intercept = Some(Box::new(|message| as_chunk(message).is_none()));
    env.isolated.clear();
    let mut steps = 0;
    for _ in 0..2_000 {
        env.run_ms(1);
        match env.snapshot_state(leader) {
            SnapshotState::Generating => {
                steps += 1;
                let id = env.submit(leader, put("late", "v"));
                env.settle();
                assert_eq!(env.replies_to(id).len(), 1, "region should keep serving");
            }
            SnapshotState::Sending { .. } => break,
            _ => {}
        }
    }
    assert!(steps >= LARGE_VALUE_COUNT / 2 - 1, "{steps} steps");
    let (last, _) = env.receive_chunks(0);
    assert!(last.index < env.node(leader).view().applied);
    env.intercept = None;
    env.reconnect_and_catch_up();
    assert_eq!(env.keys_on(LAGGING_STORE, R1).len() as u64, 40 + LARGE_VALUE_COUNT + 1);
    env.assert_snapshot_installed();
}

#[test]
fn generation_is_canceled_when_follower_catches_up() {
    let (mut env, leader) = cluster_with_large_pending_snapshot();
    env.isolated.clear();
    for _ in 0..2_000 {
        if env.snapshot_state(leader) == SnapshotState::Generating {
            break;
        }
        env.run_ms(1);
    }
    assert_eq!(env.snapshot_state(leader), SnapshotState::Generating);
    env.isolated.insert(StoreId::new(LAGGING_STORE));
    let view = env.node(leader).view();
    let result = AppendResult::Matched { index: view.last.index };
    let body = MessageBody::AppendResponse { result };
    let message = TestEnv::store_message(LAGGING_STORE, leader, view.last.term.get(), body);
    env.deliver(leader, Input::Message(message));
    env.run_ms(10);
    assert_eq!(env.snapshot_state(leader), SnapshotState::Idle);
}

/// The requests come from a follower that is not the receiver of the snapshot.
#[test]
fn stray_chunk_requests_keep_generated_snapshot() {
    let mut env = cluster_with_lagging_store(40);
    env.count_chunks(|before, _| before < 3);
    let (last, of) = env.receive_chunks(3);
    let leader = env.wait_for_leader_of(R1);
    let other = 3 - leader;
    env.call(leader, put("late", "v"));
    assert!(last.index < env.node(leader).view().applied);
    let gone = Rc::new(RefCell::new(Vec::new()));
    let inner = Rc::clone(&gone);
    env.intercept = Some(Box::new(move |sent| {
        let PeerMessage::Transfer { message, .. } = &sent.body else {
            return true;
        };
        if sent.to.store == StoreId::new(other) {
            inner.borrow_mut().push(*message == TransferMessage::Gone);
        }
        false
    }));
    let term = Term::new(last.term.get() + 1);
    let wrong_term = LogPosition { term, ..last };
    for (last, nth, lost) in [(wrong_term, 0, 0), (last, of, 0), (last, 0, 1)] {
        let mut request = TestEnv::store_message(other, leader, 0, MessageBody::TimeoutNow);
        let message = TransferMessage::Want { nth, lost };
        request.body = PeerMessage::Transfer { last, message };
        env.deliver(leader, Input::Message(request));
        env.settle();
    }
    assert_eq!(*gone.borrow(), [true, true, false]);
}
