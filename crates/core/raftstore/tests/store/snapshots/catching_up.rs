//! The leader retains the entries that a follower needs after it has installed a snapshot.

use types::raft::MessageKind;

use super::{LAGGING_STORE, SnapshotSteps, cluster_with_lagging_store};
use harness::store::{R1, put};

/// Loses the lagging store's messages of kind `lost` while it installs a snapshot and the leader
/// commits several compactions. Asserts that the store then catches up from the log.
fn assert_needs_no_second_snapshot(lost: MessageKind) {
    let mut env = cluster_with_lagging_store(40);
    env.count_chunks(|before, _| before < 3);
    let (last, _) = env.receive_chunks(3);
    env.write(R1, "after the snapshot", "v");
    env.intercept = Some(Box::new(move |message| {
        let stores = [message.from.store.get(), message.to.store.get()];
        message.body.kind() != lost || !stores.contains(&LAGGING_STORE)
    }));
    env.run_ms(1_000);
    assert_eq!(env.node(LAGGING_STORE).view().truncated, last, "the snapshot is not installed");

    let leader = env.wait_for_leader_of(R1);
    for n in 0..30 {
        env.submit(leader, put(&format!("m{n}"), "v"));
        env.run_ms(10);
    }
    assert_eq!(env.node(leader).view().truncated, last);

    env.intercept = Some(Box::new(|message| {
        assert_ne!(message.body.kind(), MessageKind::Snapshot);
        true
    }));
    env.reconnect_and_catch_up();
    assert!(env.node(leader).view().truncated > last, "the log is still retained");
}

#[test]
fn log_is_retained_until_follower_has_caught_up() {
    assert_needs_no_second_snapshot(MessageKind::Append);
}

/// Only a heartbeat response shows that the snapshot has arrived, so the leader probes.
#[test]
fn log_is_retained_if_snapshot_acknowledgment_is_lost() {
    assert_needs_no_second_snapshot(MessageKind::AppendResponse);
}
