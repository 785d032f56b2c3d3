//! One long test: a cluster keeps every key through a split, faults, a membership change and a
//! reload.

use anyhow::{Context, Result, ensure};
use app_logic::commands::MOVE_PEER;
use frames::ProcessStatus;
use tests::harness::{Page, by, run_parallel};
use types::id::StoreId;

use crate::{
    chromium::registry,
    rows::{
        MULTI_REGION, SPLIT_KEY, TestEnv, field_value, find_stable_leader, numeric_field,
        running_members, show_region, split_region, store_without_peer, wait_for_key_on_disk,
        wait_for_membership, wait_for_region_row, wait_for_stable_leader, wait_for_truncation,
    },
};

/// Moves the shown region's peer from store `from` to store `to`, by running the command from the
/// search box and choosing the target in the store menu.
async fn move_peer(page: &Page, from: StoreId, to: StoreId) -> Result<()> {
    registry::run_command(page, MOVE_PEER.on(from)).await?;
    page.click(&by("menu-move-peer")).await?;
    page.click(&by(&format!("menu-move-peer-{}", to.get()))).await
}

/// Isolates a store until the entries that it missed are compacted. It must then catch up with a
/// snapshot.
async fn check_snapshot_catch_up(ctx: TestEnv<'_>) -> Result<()> {
    let page = ctx.1;
    // Pause for each step that depends on which store is the leader.
    let has_leader = "the region has a stable leader";
    let leader = page.pause_when(has_leader, find_stable_leader).await?.id;
    let isolated = *running_members(page, &[leader]).await?.first().context("no follower")?;
    let others: Vec<StoreId> = page
        .frame()
        .await?
        .stores
        .iter()
        .map(|store| store.id)
        .filter(|store| *store != isolated)
        .collect();
    page.partition(&[vec![isolated], others]).await?;
    page.play().await?;
    for number in 0..5 {
        page.put("zebra", &number.to_string()).await?;
    }
    let (leader, commit) = page
        .pause_when("the leader has flushed its whole log", |frame| {
            let mut connected = frame.clone();
            // The isolated store keeps starting elections, so it has the highest term.
            connected.stores.retain(|store| store.id != isolated);
            let leader = find_stable_leader(&connected)?;
            (leader.flushed == leader.last.index).then(|| (leader.id, leader.commit.get()))
        })
        .await?;
    page.click(&by("do-compact").enabled()).await?;
    page.play().await?;
    wait_for_truncation(ctx, leader, commit).await?;
    let row =
        wait_for_region_row(ctx, isolated, "raft_apply_state", "its apply state", |_| true).await?;
    ensure!(numeric_field(&row, "applied_index") < commit, "the store is not behind");
    page.click(&by("do-heal")).await?;
    wait_for_truncation(ctx, isolated, commit).await
}

#[tokio::test]
async fn keys_survive_split_faults_peer_move_and_reload() -> Result<()> {
    run_parallel(|fixture| async move {
        let page = fixture.live_page(MULTI_REGION).await?;
        let ctx = (&*fixture, &page);
        wait_for_stable_leader(&page).await?;
        let keys = ["apple", "grape", "melon", "plum", "quince"];
        for key in keys {
            page.put(key, key).await?;
        }
        // Split the region, and crash the leader of the new one.
        let second = split_region(&page, SPLIT_KEY).await?;
        show_region(&page, second).await?;
        let crashed = wait_for_stable_leader(&page).await?.id;
        page.crash(crashed).await?;
        page.wait_for_state(crashed, &ProcessStatus::Crashed).await?;
        let leader = wait_for_stable_leader(&page).await?.id;
        page.put("zebra", "1").await?;
        // Move the crashed store's peer to a store that has none, and verify the change on the
        // disks of the leader and the target.
        let target = store_without_peer(&page).await?;
        move_peer(&page, crashed, target).await?;
        wait_for_membership(ctx, leader, crashed, false).await?;
        wait_for_key_on_disk(ctx, target, "zebra").await?;
        page.start_store(crashed).await?;
        page.wait_for_state(crashed, &ProcessStatus::Up).await?;
        wait_for_region_row(ctx, crashed, "region_local_state", "a tombstone", |row| {
            field_value(row, "state") == Some("Tombstone")
        })
        .await?;
        // The stage may briefly still show the peer after it has been removed from the disk.
        page.wait_for_frame("the peer is gone from the stage", |frame| {
            let mut stores = frame.stores.iter();
            stores.find(|store| store.id == crashed && store.peer.is_none())?;
            Some(())
        })
        .await?;
        check_snapshot_catch_up(ctx).await?;
        // The same cluster continues after a reload, with every key.
        page.session.driver.refresh().await?;
        page.wait_until_open().await?;
        page.wait_for_frame("both regions have a leader", |frame| {
            let leaders = frame.regions.iter().filter_map(|entry| entry.leader);
            (leaders.count() == 2).then_some(())
        })
        .await?;
        for key in keys {
            ensure!(page.get(key).await?.as_deref() == Some(key), "{key} is lost");
        }
        ensure!(page.get("zebra").await?.as_deref() == Some("4"));
        for (check, state) in [("check-invariants", "hold"), ("check-history", "yes")] {
            page.wait_for_data(&by(check), "state", state).await?;
        }
        Ok(())
    })
    .await
}
