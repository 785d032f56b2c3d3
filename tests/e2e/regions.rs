//! Multi-region tests. Each command's effect is verified on the disk of another store.

use anyhow::{Context, Result, ensure};
use serde::Deserialize;
use tests::harness::{Page, TIMEOUT, by, run_parallel, until};
use types::frame::ProcessStatus;
use types::id::StoreId;

use crate::rows::{
    KEY, MANY, at, choose, field, follower, held, holds_key, holds_region, leader, led, members,
    press, select, settled, show, split,
};

/// A region in the page's key space.
#[derive(Debug, PartialEq, Eq, Deserialize)]
struct Drawn {
    region: String,
    start: String,
    end: String,
    epoch: String,
    leader: String,
}

/// Waits until the page shows `count` regions, each with its range, its epoch and its leader.
async fn ruler_is_true(page: &Page, count: usize) -> Result<()> {
    until("the ruler shows each region as it is", TIMEOUT, || async {
        let drawn: Vec<Drawn> = page.data(&by("region")).await?;
        let frame = page.frame().await?;
        let text = |key: &[u8]| String::from_utf8_lossy(key).into_owned();
        let told = frame.regions.iter().map(|one| Drawn {
            region: one.region.id.get().to_string(),
            start: text(&one.region.start),
            end: text(&one.region.end),
            epoch: one.region.epoch.to_string(),
            leader: one
                .leader
                .map_or_else(String::new, |leader| leader.get().to_string()),
        });
        let is_true = drawn.len() == count && told.eq(drawn);
        Ok(is_true.then_some(()))
    })
    .await
}

#[tokio::test]
async fn split_is_persisted_on_another_store() -> Result<()> {
    run_parallel(|bench| async move {
        let page = bench.live_page(MANY).await?;
        led(&page).await?;
        page.put("apple", "1").await?;
        page.put("pear", "2").await?;
        let first = page.frame().await?.region.id;
        let second = split(&page, KEY).await?;
        let store = follower(&page).await?;
        let on = (&*bench, &page);
        holds_region(on, store, first, ("", KEY)).await?;
        holds_region(on, store, second, (KEY, "")).await?;
        holds_key(on, store, "apple").await?;
        holds_key(on, store, "pear").await?;
        ruler_is_true(&page, 2).await?;
        // Check the presenter view too.
        press(&page, "f").await?;
        page.find(&by("presenter")).await?;
        ruler_is_true(&page, 2).await?;
        press(&page, "f").await?;
        show(&page, second).await?;
        page.put("zebra", "3").await?;
        ensure!(page.get("zebra").await?.as_deref() == Some("3"));
        ensure!(page.get("apple").await?.as_deref() == Some("1"));
        Ok(())
    })
    .await
}

#[tokio::test]
async fn added_peer_receives_region_data() -> Result<()> {
    run_parallel(|bench| async move {
        let page = bench.live_page(MANY).await?;
        led(&page).await?;
        page.put("apple", "1").await?;
        let without = page.frame_with("a store has no peer", |frame| {
            let mut stores = frame
                .stores
                .iter()
                .filter(|store| store.life == ProcessStatus::Up);
            stores
                .find(|store| store.peer.is_none())
                .map(|store| store.id)
        });
        let store = without.await?;
        page.data_is(&at(store), "role", "none").await?;
        choose(&page, store, "menu-add-peer").await?;
        holds_key((&bench, &page), store, "apple").await?;
        page.data_is(&at(store), "role", "follower").await?;
        page.frame_with("the region has four peers", |frame| {
            (frame.region.peers.len() == 4).then_some(())
        })
        .await
    })
    .await
}

#[tokio::test]
async fn menu_transfers_leadership() -> Result<()> {
    run_parallel(|bench| async move {
        let page = bench.page(MANY).await?;
        led(&page).await?;
        let store = follower(&page).await?;
        choose(&page, store, "menu-lead").await?;
        page.frame_with("the chosen store leads", |frame| {
            (leader(frame) == Some(store)).then_some(())
        })
        .await?;
        let leads = store.get().to_string();
        page.data_is(&by("region"), "leader", &leads).await
    })
    .await
}

#[tokio::test]
async fn compaction_truncates_log_on_another_store() -> Result<()> {
    run_parallel(|bench| async move {
        let page = bench.page(MANY).await?;
        led(&page).await?;
        for key in ["apple", "pear", "plum"] {
            page.put(key, "1").await?;
        }
        let frame = page.frame().await?;
        let commit = frame.stores.iter().map(|store| store.commit.get()).max();
        let commit = commit.context("no stores")?;
        let store = follower(&page).await?;
        page.click(&by("region-menu")).await?;
        page.click(&by("menu-compact")).await?;
        let what = format!("a log that is truncated at {commit} or later");
        held((&bench, &page), store, &what, |row| {
            let index = field(row, "truncated_state.index").and_then(|text| text.parse().ok());
            row.table == "raft_apply_state" && index.is_some_and(|index: u64| index >= commit)
        })
        .await?;
        ensure!(page.get("pear").await?.as_deref() == Some("1"));
        // The inspector shows how much of the log is compacted, and the progress of the others.
        let leader = led(&page).await?;
        select(&page, leader).await?;
        page.click(&by("tab-log")).await?;
        let gone = page.frame_with("the leader's log is compacted", |frame| {
            let mut stores = frame.stores.iter().filter(|store| store.id == leader);
            let truncated = stores.next()?.truncated.index.get();
            (truncated >= commit).then_some(truncated.to_string())
        });
        let gone = gone.await?;
        page.data_is(&by("log-truncated"), "index", &gone).await?;
        page.click(&by("tab-raft")).await?;
        let last = settled(&page).await?.last.index.to_string();
        for store in members(&page, &[]).await? {
            let row = by("progress").with("peer-store", &store.get().to_string());
            page.data_is(&row, "match", &last).await?;
        }
        Ok(())
    })
    .await
}

#[tokio::test]
async fn second_region_accepts_writes_after_leader_crash() -> Result<()> {
    run_parallel(|bench| async move {
        let page = bench.page(MANY).await?;
        led(&page).await?;
        let second = split(&page, KEY).await?;
        show(&page, second).await?;
        let old = led(&page).await?;
        page.crash(old).await?;
        page.wait_for_state(old, &ProcessStatus::Crashed).await?;
        page.frame_with("another store leads the second region", |frame| {
            leader(frame).filter(|new| *new != old)
        })
        .await?;
        page.put("zebra", "3").await?;
        let store = led(&page).await?;
        holds_key((&bench, &page), store, "zebra").await?;
        ensure!(page.get("zebra").await?.as_deref() == Some("3"));
        Ok(())
    })
    .await
}

#[tokio::test]
async fn rejected_request_shows_reason() -> Result<()> {
    run_parallel(|bench| async move {
        let page = bench.page(MANY).await?;
        led(&page).await?;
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
    run_parallel(|bench| async move {
        let page = bench.live_page(MANY).await?;
        led(&page).await?;
        page.data_is(&by("scheduler"), "life", "up").await?;
        page.click(&by("do-scheduler-power")).await?;
        page.data_is(&by("scheduler"), "life", "crashed").await?;
        page.click(&by("region-menu")).await?;
        let item = page.find(&by("menu-split")).await?;
        ensure!(item.attr("aria-disabled").await?.as_deref() == Some("true"));
        ensure!(page.text(&by("menu-split")).await?.contains("scheduler"));
        page.put("apple", "1").await?;
        page.click(&by("menu-region")).await?;
        page.click(&by("do-scheduler-power")).await?;
        page.data_is(&by("scheduler"), "life", "up").await?;
        // The store has its own disk.
        let second = split(&page, KEY).await?;
        let on = (&*bench, &page);
        held(on, StoreId::SCHEDULER, "the new region", |row| {
            row.table == "scheduler"
                && field(row, "region_id") == Some(&second.get().to_string())
                && field(row, "start_key") == Some(KEY)
        })
        .await
        .map(drop)
    })
    .await
}
