//! One long test: a cluster keeps every key through a split, faults, a membership change and a
//! reload.

use anyhow::{Context, Result, ensure};
use app_logic::commands::MOVE_PEER;
use tests::harness::{Page, by, run_parallel};
use types::frame::ProcessStatus;
use types::id::StoreId;

use crate::registry;
use crate::rows::{
    KEY, MANY, On, field, holds_key, members, number, region_row, says_peer, settled, show, split,
    store_without_peer, truncated_at,
};

/// Moves a peer to another store, using the store menu opened from the search.
async fn move_peer(page: &Page, from: StoreId, to: StoreId) -> Result<()> {
    registry::run(page, MOVE_PEER.on(from)).await?;
    let choose = "const list = document.querySelector(arguments[0]);
        if (!list) return false;
        list.value = arguments[1];
        list.dispatchEvent(new Event('change', { bubbles: true }));
        return true;";
    let list = by("menu-move-peer");
    page.find(&list).await?;
    let with = [
        serde_json::json!(list.to_string()),
        serde_json::json!(to.get().to_string()),
    ];
    let chosen: bool = page.script(choose, &with).await?;
    ensure!(chosen, "the menu has no list of stores");
    Ok(())
}

/// Isolates a store until the entries that it missed are compacted. It must then catch up with a
/// snapshot.
async fn catches_up_by_snapshot(on: On<'_>) -> Result<()> {
    let page = on.1;
    let leader = settled(page).await?.id;
    let lost = *members(page, &[leader])
        .await?
        .first()
        .context("nobody follows")?;
    let others: Vec<StoreId> = page
        .frame()
        .await?
        .stores
        .iter()
        .map(|store| store.id)
        .filter(|store| *store != lost)
        .collect();
    page.cut(&[vec![lost], others]).await?;
    for number in 0..5 {
        page.put("zebra", &number.to_string()).await?;
    }
    let frame = page.frame().await?;
    let commit = frame.stores.iter().map(|store| store.commit.get()).max();
    let commit = commit.context("no stores")?;
    page.click(&by("region-menu")).await?;
    page.click(&by("menu-compact")).await?;
    truncated_at(on, leader, commit).await?;
    let row = region_row(on, lost, "raft_apply_state", "its apply state", |_| true).await?;
    ensure!(number(&row, "applied_index") < commit, "it missed nothing");
    page.click(&by("do-heal")).await?;
    truncated_at(on, lost, commit).await
}

#[tokio::test]
async fn keys_survive_split_faults_peer_move_and_reload() -> Result<()> {
    run_parallel(|bench| async move {
        let page = bench.live_page(MANY).await?;
        let on = (&*bench, &page);
        settled(&page).await?;
        let keys = ["apple", "grape", "melon", "plum", "quince"];
        for key in keys {
            page.put(key, key).await?;
        }
        // Split the region, and crash the leader of the new one.
        let second = split(&page, KEY).await?;
        show(&page, second).await?;
        let crashed = settled(&page).await?.id;
        page.crash(crashed).await?;
        page.wait_for_state(crashed, &ProcessStatus::Crashed)
            .await?;
        let leader = settled(&page).await?.id;
        page.put("zebra", "1").await?;
        // Its peer moves to a store without one, and the disks of the others show that.
        let target = store_without_peer(&page).await?;
        move_peer(&page, crashed, target).await?;
        says_peer(on, leader, crashed, false).await?;
        holds_key(on, target, "zebra").await?;
        page.start(crashed).await?;
        page.wait_for_state(crashed, &ProcessStatus::Up).await?;
        region_row(on, crashed, "region_local_state", "a tombstone", |row| {
            field(row, "state") == Some("Tombstone")
        })
        .await?;
        // The page may still show the peer a moment after the disk has removed it.
        page.frame_with("the peer is gone from the stage", |frame| {
            let mut stores = frame.stores.iter();
            stores.find(|store| store.id == crashed && store.peer.is_none())?;
            Some(())
        })
        .await?;
        catches_up_by_snapshot(on).await?;
        // The same cluster continues after a reload, with every key.
        page.session.driver.refresh().await?;
        page.opened().await?;
        settled(&page).await?;
        for key in keys {
            ensure!(
                page.get(key).await?.as_deref() == Some(key),
                "{key} is lost"
            );
        }
        ensure!(page.get("zebra").await?.as_deref() == Some("4"));
        for check in ["check-invariants", "check-history"] {
            let state: Vec<serde_json::Value> = page.data(&by(check)).await?;
            ensure!(
                !state.is_empty() && !format!("{state:?}").contains("broken"),
                "{check} says {state:?}"
            );
        }
        Ok(())
    })
    .await
}
