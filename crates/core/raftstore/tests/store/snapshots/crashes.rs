//! Tests that a snapshot transfer and its installation survive crashes.

use super::*;

/// Runs until the snapshot is installed, crashing at the `nth` write after reconnection.
fn run_with_crash(nth: u64, point: CrashPoint) -> (TestEnv, bool) {
    let mut env = cluster_with_lagging_store(12);
    let nth = env.writes_done + nth;
    env.crash = Some(CrashPlan { nth, point });
    env.reconnect_and_catch_up();
    let has_crashed = env.crash.is_none();
    env.crash = None;
    (env, has_crashed)
}

#[test]
fn snapshot_transfer_survives_crash_at_any_write() {
    let mut states = Vec::new();
    for nth in 1.. {
        let mut is_done = false;
        for point in CrashPoint::ALL {
            let (mut env, has_crashed) = run_with_crash(nth, point);
            is_done |= !has_crashed;
            env.assert_snapshot_installed();
            assert_eq!(env.keys_on(LAGGING_STORE, R1).len(), 12, "write {nth}");
            let writes = &env.node(LAGGING_STORE).writes;
            states.extend(writes.iter().flat_map(|write| &write.ops).filter_map(|op| match op {
                types::disk::RowOp::Put(row) => raftstore::rows::decode(row).ok(),
                _ => None,
            }));
        }
        if is_done {
            assert!(nth > 10, "{nth} writes");
            break;
        }
    }
    let is_applying = |content: &Content| match content {
        Content::RegionState(state) => state.state == PeerState::Applying,
        _ => false,
    };
    assert!(states.iter().any(is_applying));
}

#[test]
fn snapshot_installation_restarts_after_crash() {
    let mut env = cluster_with_lagging_store(40);
    env.node(LAGGING_STORE).disk_stalls = true;
    env.isolated.clear();
    for _ in 0..1_000 {
        env.run_ms(10);
        env.complete_write(LAGGING_STORE);
        if let SnapshotState::Applying { moved, .. } = env.snapshot_state(LAGGING_STORE)
            && moved > 10
        {
            break;
        }
    }
    env.node(LAGGING_STORE).disk_stalls = false;
    env.restart(LAGGING_STORE);
    let state = env.snapshot_state(LAGGING_STORE);
    assert!(matches!(state, SnapshotState::Applying { of: 40, .. }), "{state:?}");
    // All chunks are on disk, so the installation needs no other store.
    env.isolated.insert(StoreId::new(LAGGING_STORE));
    env.run_ms(500);
    assert_eq!(env.keys_on(LAGGING_STORE, R1).len(), 40);
    env.reconnect_and_catch_up();
    env.assert_snapshot_installed();
}
