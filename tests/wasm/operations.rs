//! Tests of partitions, crashes, log compaction, snapshots, membership changes and splits on real
//! store workers. Each test checks the rows in IndexedDB, restarts the workers, and checks the rows
//! again.

use frames::{Frame, ProcessStatus, action::Action, workload::Workload};
use raftstore::rows::PeerState;
use types::{
    id::StoreId,
    raft::Role,
    scheduler::OperatorRequest,
    settings::Settings,
    store::{AdminCommand, AdminRequest},
    verdict::HistoryVerdict,
    view::CrashMoment,
};
use wasm_bindgen_test::wasm_bindgen_test;

use crate::support::live_cluster::{FIRST_REGION, LiveCluster, Rows};

pub(crate) const STORES: [StoreId; 3] = [StoreId::new(1), StoreId::new(2), StoreId::new(3)];

/// Returns settings for three replicas on `stores` stores. The timeouts are long, so that a busy
/// machine causes neither an election nor a client timeout.
pub(crate) fn three_replica_settings(stores: u64) -> Settings {
    Settings {
        stores,
        replicas: 3,
        election_ticks: 40,
        client_timeout_ms: 600_000,
        ..Settings::default()
    }
}

fn other_stores(store: StoreId) -> Vec<StoreId> {
    STORES.into_iter().filter(|other| *other != store).collect()
}

/// Waits until the rows of `stores` satisfy `check`. Then restarts their workers, and asserts that
/// `check` still holds.
async fn assert_durable(cluster: &LiveCluster, stores: &[StoreId], check: impl Fn(&Rows) -> bool) {
    for &store in stores {
        cluster.wait_for_rows(store, &check).await;
    }
    cluster.restart(stores).await;
    for &store in stores {
        let rows = cluster.rows(store).await;
        assert!(check(&rows), "{store} after a restart: {rows:?}");
    }
}

#[wasm_bindgen_test]
async fn partitioned_leader_catches_up_after_heal() {
    let cluster = LiveCluster::start("partition", three_replica_settings(3)).await;
    let isolated = cluster.wait_for_leader().await;
    let term = cluster.rows(isolated).await.raft_state().hard_state.term;
    let majority = other_stores(isolated);
    let groups = vec![vec![isolated], majority.clone()];
    cluster.act(Action::Partition { groups }).await;
    let new_leader = |frame: &Frame| {
        let mut stores = frame.stores.iter();
        stores.find(|store| store.id != isolated && store.role == Role::Leader)?;
        Some(())
    };
    cluster.wait_for_frame("new leader", new_leader).await;
    cluster.put("k", "v").await;
    let has_write = |rows: &Rows| rows.has_value("k", "v") && rows.raft_state().last.term > term;
    assert_durable(&cluster, &majority, has_write).await;
    let lacks_write =
        |rows: &Rows| rows.data_row_count() == 0 && rows.raft_state().last.term == term;
    assert_durable(&cluster, &[isolated], lacks_write).await;

    cluster.act(Action::Heal).await;
    assert_durable(&cluster, &[isolated], has_write).await;
}

#[wasm_bindgen_test]
async fn crashed_store_keeps_its_rows_and_catches_up() {
    let cluster = LiveCluster::start("crash", three_replica_settings(3)).await;
    let store = other_stores(cluster.wait_for_leader().await)[0];
    cluster.put("before", "1").await;
    let has_first_write = |rows: &Rows| rows.has_value("before", "1");
    let before = cluster.wait_for_rows(store, has_first_write).await;
    cluster.act(Action::Crash { store }).await;
    cluster.put("after", "2").await;
    let crashed = cluster.rows(store).await;
    assert_eq!(crashed.raft_state().last, before.raft_state().last);
    assert_eq!(crashed.data_row_count(), 1);

    cluster.start_store(store).await;
    let has_both = |rows: &Rows| has_first_write(rows) && rows.has_value("after", "2");
    assert_durable(&cluster, &STORES, has_both).await;
    cluster.assert_value("before", "1").await;
}

#[wasm_bindgen_test]
async fn panicked_leader_stops_with_message_and_restarts() {
    let cluster = LiveCluster::start("panic", three_replica_settings(3)).await;
    cluster.put("before", "1").await;
    let store = cluster.wait_for_leader().await;
    let stop = cluster.panic_store(store).await;
    assert!(format!("{stop:?}").contains("a test asked"), "{stop:?}");
    let is_stopped = |frame: &Frame| {
        let found = frame.stores.iter().find(|found| found.id == store)?;
        matches!(found.status, ProcessStatus::Stopped(_)).then_some(())
    };
    cluster.wait_for_frame("stopped store", is_stopped).await;
    cluster.wait_for_leader().await;
    cluster.assert_value("before", "1").await;
    cluster.put("after", "2").await;

    cluster.start_store(store).await;
    let has_both = |rows: &Rows| rows.has_value("before", "1") && rows.has_value("after", "2");
    cluster.wait_for_rows(store, has_both).await;
}

#[wasm_bindgen_test]
async fn scheduled_crash_before_vote_leaves_hard_state_unchanged() {
    let cluster = LiveCluster::start("vote", three_replica_settings(3)).await;
    let paused = cluster.pause_when_converged().await;
    let follower = paused.stores.iter().find(|store| store.role == Role::Follower);
    let follower = follower.expect("there is a follower");
    let store = follower.id;
    let before = cluster.rows(store).await.raft_state().hard_state;
    assert_eq!(before.term, follower.term);

    let moment = Some(CrashMoment::BeforeVote);
    cluster.act(Action::CrashAt { store, moment }).await;
    let (region, command) = (FIRST_REGION, AdminCommand::Campaign);
    let request = AdminRequest { region, command };
    cluster.act(Action::Admin { store, request }).await;
    cluster.play().await;
    let is_crashed = |frame: &Frame| {
        let found = frame.stores.iter().find(|found| found.id == store)?;
        (found.status == ProcessStatus::Crashed).then_some(())
    };
    cluster.wait_for_frame("crash", is_crashed).await;
    let after = cluster.rows(store).await.raft_state().hard_state;
    assert_eq!((after.term, after.vote), (before.term, before.vote));

    cluster.start_store(store).await;
    cluster.put("k", "v").await;
}

#[wasm_bindgen_test]
async fn compaction_deletes_log_rows_and_keeps_data() {
    let cluster = LiveCluster::start("compaction", three_replica_settings(3)).await;
    for key in ["a", "b", "c"] {
        cluster.put(key, "v").await;
    }
    let leader = cluster.wait_for_leader().await;
    let before = cluster.rows(leader).await;
    let last = before.raft_state().last;
    assert!(before.log_indexes().contains(&last.index), "{before:?}");

    let compact = AdminCommand::CompactLog { keep: 0 };
    cluster.run_admin_command(leader, compact).await;
    let is_compacted = |rows: &Rows| {
        rows.apply_state().truncated == last
            && rows.log_indexes().iter().all(|index| *index > last.index)
            && rows.data_row_count() == 3
    };
    assert_durable(&cluster, &[leader], is_compacted).await;
    cluster.assert_value("a", "v").await;
}

#[wasm_bindgen_test]
async fn lagging_follower_installs_snapshot() {
    let settings = Settings { snapshot_chunk_bytes: 16, ..three_replica_settings(3) };
    let cluster = LiveCluster::start("snapshot", settings).await;
    let leader = cluster.wait_for_leader().await;
    let [follower, other] = other_stores(leader)[..] else {
        unreachable!("there are three stores");
    };
    cluster.act(Action::Crash { store: follower }).await;
    for key in ["a", "b", "c"] {
        cluster.put(key, "a value of two chunks").await;
    }
    let last = cluster.rows(leader).await.raft_state().last;
    let compact = AdminCommand::CompactLog { keep: 0 };
    cluster.run_admin_command(leader, compact).await;
    // Wait until both running stores have compacted their logs, so that the follower needs a
    // snapshot no matter which one is the leader.
    for store in [leader, other] {
        let is_compacted = |rows: &Rows| rows.apply_state().truncated == last;
        cluster.wait_for_rows(store, is_compacted).await;
    }

    cluster.start_store(follower).await;
    let is_installed = |rows: &Rows| {
        rows.apply_state().truncated.index >= last.index
            && rows.regions()[0].state == PeerState::Normal
            && rows.has_value("c", "a value of two chunks")
            && rows.data_row_count() == 3
            && rows.snapshot_row_count() == 0
    };
    assert_durable(&cluster, &[follower], is_installed).await;
}

#[wasm_bindgen_test]
async fn membership_change_moves_replica_and_leaves_tombstone() {
    let cluster = LiveCluster::start("membership", three_replica_settings(4)).await;
    cluster.put("k", "v").await;
    let leader = cluster.wait_for_leader().await;
    let removed = other_stores(leader)[0];
    let mut voters = other_stores(removed);
    voters.push(StoreId::new(4));

    let change = AdminCommand::ChangeVoters { voters: voters.clone() };
    cluster.run_admin_command(leader, change).await;
    let is_member = |rows: &Rows| {
        let is_changed = rows.regions().first().is_some_and(|state| {
            let mut stores: Vec<_> = state.region.peers.iter().map(|peer| peer.store).collect();
            stores.sort();
            state.state == PeerState::Normal && !state.conf_state.is_joint() && stores == voters
        });
        is_changed && rows.has_value("k", "v")
    };
    let is_removed = |rows: &Rows| {
        matches!(rows.regions()[0].state, PeerState::Tombstone { .. })
            && rows.data_row_count() == 0
            && rows.log_indexes().is_empty()
    };
    assert_durable(&cluster, &[removed], is_removed).await;
    assert_durable(&cluster, &voters, is_member).await;
    cluster.assert_value("k", "v").await;
}

#[wasm_bindgen_test]
async fn split_persists_both_regions_on_every_store() {
    let settings = Settings { scheduler: true, ..three_replica_settings(3) };
    let cluster = LiveCluster::start("split", settings).await;
    cluster.put("a", "left").await;
    cluster.put("z", "right").await;
    // The scheduler learns the region's size from its first heartbeat.
    cluster.wait_for_frame("heartbeat", |frame| frame.regions[0].size).await;

    let request = OperatorRequest::Split { region: FIRST_REGION, key: Some("m".into()) };
    cluster.run_admin_action(Action::Operator { request }).await;
    let is_split = |rows: &Rows| {
        let regions = rows.regions().into_iter().map(|state| &state.region);
        let ranges = regions.map(|region| (&*region.start, &*region.end, region.epoch.version));
        ranges.eq([(&b""[..], &b"m"[..], 2), (b"m", b"", 2)])
            && rows.has_value("a", "left")
            && rows.has_value("z", "right")
    };
    assert_durable(&cluster, &STORES, is_split).await;
    cluster.assert_value("a", "left").await;
    cluster.assert_value("z", "right").await;
}

#[wasm_bindgen_test]
async fn restarted_scheduler_persists_new_region() {
    let settings = Settings { scheduler: true, ..three_replica_settings(3) };
    let cluster = LiveCluster::start("scheduler", settings).await;
    let store = StoreId::SCHEDULER;
    let has_first_region = |rows: &Rows| rows.scheduler_region(FIRST_REGION).is_some();
    let is_up = |frame: &Frame| (frame.scheduler == Some(ProcessStatus::Up)).then_some(());
    cluster.wait_for_frame("scheduler", is_up).await;
    cluster.wait_for_rows(store, has_first_region).await;
    cluster.act(Action::Crash { store }).await;
    cluster.act(Action::Start { store }).await;
    cluster.wait_for_frame("restarted scheduler", is_up).await;

    let (region, key) = (FIRST_REGION, Some("m".into()));
    let request = OperatorRequest::Split { region, key };
    cluster.act(Action::Operator { request }).await;
    let right_region = |frame: &Frame| {
        let mut regions = frame.regions.iter().map(|entry| &entry.region);
        regions.find(|region| region.start == "m".as_bytes()).cloned()
    };
    let right = cluster.wait_for_frame("split", right_region).await;
    let has_right_region = |rows: &Rows| {
        let found = rows.scheduler_region(right.id);
        found.is_some_and(|found| found.start == right.start)
    };
    cluster.wait_for_rows(store, has_right_region).await;
}

#[wasm_bindgen_test]
async fn workload_stays_linearizable_across_leader_restart() {
    let cluster = LiveCluster::start("workload", three_replica_settings(3)).await;
    let wait_for_checks = async |count: u64| {
        let history = |frame: &Frame| {
            let history = &frame.checks.history;
            (history.checked >= count).then(|| history.clone())
        };
        cluster.wait_for_frame("checked operations", history).await
    };
    cluster.act(Action::Workload(Some(Workload::default()))).await;
    let before = wait_for_checks(20).await;
    cluster.restart(&[cluster.wait_for_leader().await]).await;
    let after = wait_for_checks(before.checked + 100).await;
    assert_eq!(after.verdict, HistoryVerdict::Linearizable);
}
