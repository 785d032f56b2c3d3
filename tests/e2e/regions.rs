//! Multi-region tests. Each command's effect is verified on the disk of another store.

use anyhow::{Context, Result, ensure};
use serde::Deserialize;
use tests::harness::{Page, TIMEOUT, by, run_parallel, until};
use types::frame::ProcessStatus;
use types::id::StoreId;

use crate::rows::{
    MULTI_REGION, SPLIT_KEY, click_store_menu, field, find_follower, leader, press,
    running_members, select_store, show_region, split_region, stable_leader, store_selector,
    wait_for_key, wait_for_leader, wait_for_region, wait_for_row,
};

/// A region in the page's key space.
#[derive(Debug, PartialEq, Eq, Deserialize)]
struct DrawnRegion {
    region: String,
    start: String,
    end: String,
    epoch: String,
    leader: String,
}

/// Waits until the page shows `count` regions, each with its range, its epoch and its leader.
async fn wait_for_drawn_regions(page: &Page, count: usize) -> Result<()> {
    until("the ruler matches the regions", TIMEOUT, || async {
        let drawn: Vec<DrawnRegion> = page.data(&by("region")).await?;
        let frame = page.frame().await?;
        let text = |key: &[u8]| String::from_utf8_lossy(key).into_owned();
        let expected = frame.regions.iter().map(|entry| DrawnRegion {
            region: entry.region.id.get().to_string(),
            start: text(&entry.region.start),
            end: text(&entry.region.end),
            epoch: entry.region.epoch.to_string(),
            leader: entry
                .leader
                .map_or_else(String::new, |leader| leader.get().to_string()),
        });
        let is_match = drawn.len() == count && expected.eq(drawn);
        Ok(is_match.then_some(()))
    })
    .await
}

#[tokio::test]
async fn split_is_persisted_on_another_store() -> Result<()> {
    run_parallel(|fixture| async move {
        let page = fixture.live_page(MULTI_REGION).await?;
        wait_for_leader(&page).await?;
        page.put("apple", "1").await?;
        page.put("pear", "2").await?;
        let first = page.frame().await?.region.id;
        let second = split_region(&page, SPLIT_KEY).await?;
        let store = find_follower(&page).await?;
        let env = (&*fixture, &page);
        wait_for_region(env, store, first, ("", SPLIT_KEY)).await?;
        wait_for_region(env, store, second, (SPLIT_KEY, "")).await?;
        wait_for_key(env, store, "apple").await?;
        wait_for_key(env, store, "pear").await?;
        wait_for_drawn_regions(&page, 2).await?;
        // Check the presenter view too.
        press(&page, "f").await?;
        page.find(&by("presenter")).await?;
        wait_for_drawn_regions(&page, 2).await?;
        press(&page, "f").await?;
        show_region(&page, second).await?;
        page.put("zebra", "3").await?;
        ensure!(page.get("zebra").await?.as_deref() == Some("3"));
        ensure!(page.get("apple").await?.as_deref() == Some("1"));
        Ok(())
    })
    .await
}

#[tokio::test]
async fn added_peer_receives_region_data() -> Result<()> {
    run_parallel(|fixture| async move {
        let page = fixture.live_page(MULTI_REGION).await?;
        wait_for_leader(&page).await?;
        page.put("apple", "1").await?;
        let spare = page.wait_for_frame("a store has no peer", |frame| {
            let mut stores = frame
                .stores
                .iter()
                .filter(|store| store.life == ProcessStatus::Up);
            stores
                .find(|store| store.peer.is_none())
                .map(|store| store.id)
        });
        let store = spare.await?;
        page.wait_for_data(&store_selector(store), "role", "none")
            .await?;
        click_store_menu(&page, store, "menu-add-peer").await?;
        wait_for_key((&fixture, &page), store, "apple").await?;
        page.wait_for_data(&store_selector(store), "role", "follower")
            .await?;
        page.wait_for_frame("the region has four peers", |frame| {
            (frame.region.peers.len() == 4).then_some(())
        })
        .await
    })
    .await
}

#[tokio::test]
async fn menu_transfers_leadership() -> Result<()> {
    run_parallel(|fixture| async move {
        let page = fixture.page(MULTI_REGION).await?;
        wait_for_leader(&page).await?;
        let store = find_follower(&page).await?;
        click_store_menu(&page, store, "menu-lead").await?;
        page.wait_for_frame("the chosen store leads", |frame| {
            (leader(frame) == Some(store)).then_some(())
        })
        .await?;
        let store_id = store.get().to_string();
        page.wait_for_data(&by("region"), "leader", &store_id).await
    })
    .await
}

#[tokio::test]
async fn compaction_truncates_log_on_another_store() -> Result<()> {
    run_parallel(|fixture| async move {
        let page = fixture.page(MULTI_REGION).await?;
        wait_for_leader(&page).await?;
        for key in ["apple", "pear", "plum"] {
            page.put(key, "1").await?;
        }
        let frame = page.frame().await?;
        let commit = frame.stores.iter().map(|store| store.commit.get()).max();
        let commit = commit.context("no stores")?;
        let store = find_follower(&page).await?;
        page.click(&by("region-menu")).await?;
        page.click(&by("menu-compact")).await?;
        let what = format!("a log truncated at {commit} or later");
        wait_for_row((&fixture, &page), store, &what, |row| {
            let index = field(row, "truncated_state.index").and_then(|text| text.parse().ok());
            row.table == "raft_apply_state" && index.is_some_and(|index: u64| index >= commit)
        })
        .await?;
        ensure!(page.get("pear").await?.as_deref() == Some("1"));
        // The inspector shows how much of the log is compacted, and the progress of the others.
        let leader = wait_for_leader(&page).await?;
        select_store(&page, leader).await?;
        page.click(&by("tab-log")).await?;
        let truncated = page.wait_for_frame("the leader's log is compacted", |frame| {
            let mut stores = frame.stores.iter().filter(|store| store.id == leader);
            let truncated = stores.next()?.truncated.index.get();
            (truncated >= commit).then_some(truncated.to_string())
        });
        let truncated = truncated.await?;
        page.wait_for_data(&by("log-truncated"), "index", &truncated)
            .await?;
        page.click(&by("tab-raft")).await?;
        let last = stable_leader(&page).await?.last.index.to_string();
        for store in running_members(&page, &[]).await? {
            let row = by("progress").with("peer-store", &store.get().to_string());
            page.wait_for_data(&row, "match", &last).await?;
        }
        Ok(())
    })
    .await
}

#[tokio::test]
async fn second_region_accepts_writes_after_leader_crash() -> Result<()> {
    run_parallel(|fixture| async move {
        let page = fixture.page(MULTI_REGION).await?;
        wait_for_leader(&page).await?;
        let second = split_region(&page, SPLIT_KEY).await?;
        show_region(&page, second).await?;
        let old = wait_for_leader(&page).await?;
        page.crash(old).await?;
        page.wait_for_state(old, &ProcessStatus::Crashed).await?;
        page.wait_for_frame("another store leads the second region", |frame| {
            leader(frame).filter(|new| *new != old)
        })
        .await?;
        page.put("zebra", "3").await?;
        let store = wait_for_leader(&page).await?;
        wait_for_key((&fixture, &page), store, "zebra").await?;
        ensure!(page.get("zebra").await?.as_deref() == Some("3"));
        Ok(())
    })
    .await
}

#[tokio::test]
async fn rejected_request_shows_reason() -> Result<()> {
    run_parallel(|fixture| async move {
        let page = fixture.page(MULTI_REGION).await?;
        wait_for_leader(&page).await?;
        page.click(&by("region-menu")).await?;
        page.click(&by("menu-cancel")).await?;
        let text = page
            .text(&by("notice").with("notice", "AdminFailed"))
            .await?;
        ensure!(text.contains("no running operator"), "{text}");
        Ok(())
    })
    .await
}

#[tokio::test]
async fn menu_explains_disabled_split_when_scheduler_is_down() -> Result<()> {
    run_parallel(|fixture| async move {
        let page = fixture.live_page(MULTI_REGION).await?;
        wait_for_leader(&page).await?;
        page.wait_for_data(&by("scheduler"), "life", "up").await?;
        page.click(&by("do-scheduler-power")).await?;
        page.wait_for_data(&by("scheduler"), "life", "crashed")
            .await?;
        page.click(&by("region-menu")).await?;
        let item = page.find(&by("menu-split")).await?;
        ensure!(item.attr("aria-disabled").await?.as_deref() == Some("true"));
        ensure!(page.text(&by("menu-split")).await?.contains("scheduler"));
        page.put("apple", "1").await?;
        page.click(&by("menu-region")).await?;
        page.click(&by("do-scheduler-power")).await?;
        page.wait_for_data(&by("scheduler"), "life", "up").await?;
        // The scheduler persists the new region on its own disk.
        let second = split_region(&page, SPLIT_KEY).await?;
        let env = (&*fixture, &page);
        wait_for_row(env, StoreId::SCHEDULER, "the new region", |row| {
            row.table == "scheduler"
                && field(row, "region_id") == Some(&second.get().to_string())
                && field(row, "start_key") == Some(SPLIT_KEY)
        })
        .await
        .map(drop)
    })
    .await
}
