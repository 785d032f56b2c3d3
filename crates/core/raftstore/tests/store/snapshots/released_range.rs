//! Tests for a snapshot that shrinks a region, because the store has missed a split.

use super::*;

/// Splits off the last key while the lagging store is partitioned. The store then installs the
/// parent's snapshot on a slow disk, which leaves time for the child's small snapshot to arrive.
/// Returns before the parent's last batch is written.
fn cluster_installing_parent() -> TestEnv {
    let mut env = cluster_with_lagging_store(40);
    // The old replica needs a key, or it has no data rows to delete.
    assert_eq!(env.keys_on(LAGGING_STORE, R1), ["k000"]);
    env.split_region("k039", &[11, 12, 13]);
    env.node(LAGGING_STORE).disk_stalls = true;
    env.isolated.clear();
    for _ in 0..200 {
        env.run_ms(200);
        env.complete_write(LAGGING_STORE);
        if let SnapshotState::Applying { moved, of, .. } = env.snapshot_state(LAGGING_STORE)
            && moved == of
        {
            return env;
        }
    }
    panic!("{:?}", env.snapshot_state(LAGGING_STORE));
}

#[test]
fn child_snapshot_waits_until_parent_is_installed() {
    let mut env = cluster_installing_parent();
    assert!(env.region_on(LAGGING_STORE, R1).end.is_empty());
    assert!(env.region_on(LAGGING_STORE, R2).peers.is_empty());
    env.node(LAGGING_STORE).disk_stalls = false;
    env.complete_write(LAGGING_STORE);
    env.run_ms(3_000);
    assert_eq!(env.keys_on(LAGGING_STORE, R2), ["k039"]);
    env.assert_snapshot_installed();
}

#[test]
fn parent_removal_during_install_keeps_child_data() {
    let mut env = cluster_installing_parent();
    let mut epoch = env.region_on(1, R1).epoch;
    epoch.conf_ver += 1;
    let tombstone = StoreMessage {
        region: R1,
        epoch,
        from: peer(1),
        to: peer(LAGGING_STORE),
        range: None,
        body: PeerMessage::Tombstone { committed: LogPosition::default() },
    };
    env.deliver(LAGGING_STORE, Input::Message(tombstone));
    env.node(LAGGING_STORE).disk_stalls = false;
    env.complete_write(LAGGING_STORE);
    env.run_ms(3_000);
    env.restart(LAGGING_STORE);
    assert_eq!(env.keys_on(LAGGING_STORE, R2), ["k039"]);
}
