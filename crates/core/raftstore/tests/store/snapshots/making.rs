//! Snapshots are made in small steps, and the region continues meanwhile.

use types::{
    id::StoreId,
    io::{Input, StoreOptions},
    raft::{AppendResult, MessageBody},
    view::SnapshotState,
};

use super::{AWAY, behind, chunk, options};
use crate::harness::{Loop, R1, put};

/// So many large values that a snapshot takes several steps.
const LARGE: u64 = 20;

/// Three stores and their leader. One store was cut off while large values were written.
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
fn a_snapshot_is_made_in_steps_from_the_state_at_its_start() {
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
    all.come_back();
    assert_eq!(all.keys(AWAY, R1).len() as u64, 40 + LARGE + 1);
    all.assert_done();
}

#[test]
fn an_unfinished_snapshot_is_dropped_if_the_follower_no_longer_needs_it() {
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
