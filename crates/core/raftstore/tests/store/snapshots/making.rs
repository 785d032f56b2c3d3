//! Tests that snapshots are generated incrementally while the region keeps serving requests.

use types::{
    id::StoreId,
    io::{Input, StoreOptions},
    raft::{AppendResult, MessageBody},
    view::SnapshotState,
};

use super::{AWAY, behind, chunk, options};
use crate::harness::{Loop, R1, put};

/// Enough large values for snapshot generation to take several steps.
const LARGE: u64 = 20;

/// Partitions one store while large values are written. Returns the cluster and its leader.
fn far_behind() -> (Loop, u64) {
    let mut all = behind(40);
    let leader = all.elect_in(R1);
    for n in 0..LARGE {
        let value = "v".repeat(64 << 10);
        all.submit(leader, put(&format!("large {n}"), &value));
        all.settle();
    }
    all.run_ms(500);
    let whole = StoreOptions {
        snapshot_chunk_bytes: 1 << 18,
        ..options()
    };
    all.deliver(leader, Input::Options(whole));
    (all, leader)
}

#[test]
fn snapshot_is_generated_incrementally() {
    let (mut all, leader) = far_behind();
    all.intercept = Some(Box::new(|message| chunk(message).is_none()));
    all.cut.clear();
    let mut steps = 0;
    for _ in 0..2_000 {
        all.run_ms(1);
        match all.snapshot(leader) {
            SnapshotState::Generating => {
                steps += 1;
                let id = all.submit(leader, put("late", "v"));
                all.settle();
                assert_eq!(all.answers(id).len(), 1, "the region goes on");
            }
            SnapshotState::Sending { .. } => break,
            _ => {}
        }
    }
    assert!(steps >= LARGE / 2 - 1, "{steps} steps");
    let (last, _) = all.receive(0);
    assert!(last.index < all.node(leader).view().applied);
    all.intercept = None;
    all.reconnect();
    assert_eq!(all.keys(AWAY, R1).len() as u64, 40 + LARGE + 1);
    all.assert_done();
}

#[test]
fn generation_is_canceled_when_follower_catches_up() {
    let (mut all, leader) = far_behind();
    all.cut.clear();
    for _ in 0..2_000 {
        if all.snapshot(leader) == SnapshotState::Generating {
            break;
        }
        all.run_ms(1);
    }
    assert_eq!(all.snapshot(leader), SnapshotState::Generating);
    all.cut.insert(StoreId::new(AWAY));
    let view = all.node(leader).view();
    let result = AppendResult::Matched {
        index: view.last.index,
    };
    let body = MessageBody::AppendResponse { result };
    let message = Loop::message(AWAY, leader, view.last.term.get(), body);
    all.deliver(leader, Input::Message(message));
    all.run_ms(10);
    assert_eq!(all.snapshot(leader), SnapshotState::Idle);
}
