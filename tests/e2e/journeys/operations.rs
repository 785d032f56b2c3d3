//! Performs the six main operations through the toolbar, as a new user would.

use anyhow::{Result, ensure};
use frames::{Frame, ProcessStatus, StoreFrame};
use tests::harness::{Page, by, run_parallel};

use crate::rows::{find_follower, wait_for_stable_leader};

/// Clicks the toolbar's button that has this label.
async fn click_operation(page: &Page, id: &str, label: &str) -> Result<()> {
    let button = by("toolbar").inside(&format!("do-{id}"));
    let text = page.text(&button).await?;
    ensure!(text.contains(label), "{id} is labeled {text:?}");
    page.click(&button.enabled()).await
}

async fn wait_until(page: &Page, what: &str, check: impl Fn(&Frame) -> bool) -> Result<()> {
    page.wait_for_frame(what, |frame| check(frame).then_some(())).await
}

#[tokio::test]
async fn toolbar_performs_six_operations_on_fresh_cluster() -> Result<()> {
    run_parallel(|fixture| async move {
        let page = &fixture.page("&scheduler=on").await?;
        let first = wait_for_stable_leader(page).await?.truncated.index;
        let is_compacted = |store: &StoreFrame| store.truncated.index > first;
        let compacted =
            |frame: &Frame| frame.stores.iter().filter(|store| is_compacted(store)).count();
        click_operation(page, "snapshot", "Snapshot").await?;
        page.click(&by("pick-apply")).await?;
        wait_until(page, "one log is replaced", |frame| compacted(frame) == 1).await?;
        click_operation(page, "compact", "Compact").await?;
        wait_until(page, "all logs are compacted", |frame| compacted(frame) == 5).await?;

        click_operation(page, "split", "Split").await?;
        page.click(&by("split-apply")).await?;
        page.find(&by("region").with("start", "m")).await?;
        page.wait_until_hidden(&by("scheduler")).await?;

        let removed = find_follower(page).await?;
        click_operation(page, "membership", "Members").await?;
        page.click(&by(&format!("menu-remove-peer-{removed}")).enabled()).await?;
        wait_until(page, "a peer is removed", |frame| frame.region.peers.len() == 4).await?;

        let all_up =
            |frame: &Frame| frame.stores.iter().all(|store| store.status == ProcessStatus::Up);
        click_operation(page, "crash", "Crash").await?;
        page.click(&by("pick-apply")).await?;
        wait_until(page, "a store is down", |frame| !all_up(frame)).await?;
        click_operation(page, "start", "Restart").await?;
        wait_until(page, "all stores are up", all_up).await?;

        click_operation(page, "partition", "Partition").await?;
        page.click(&by("partition-apply")).await?;
        wait_until(page, "a store is isolated", |frame| frame.cut.len() == 2).await?;
        click_operation(page, "heal", "Heal").await?;
        wait_until(page, "the network is healed", |frame| frame.cut.is_empty()).await
    })
    .await
}
