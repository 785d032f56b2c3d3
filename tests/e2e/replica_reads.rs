//! Tests merge and replica reads together, on real workers and disks.

use anyhow::{Context, Result, ensure};
use frames::ProcessStatus;
use serde_json::{Value, json};
use tests::harness::{Page, by, run_parallel, wait_for_text};
use types::id::StoreId;

use crate::rows::{
    MULTI_REGION, SPLIT_KEY, running_members, split_region, wait_for_key_on_disk,
    wait_for_stable_leader,
};

/// Reads `key` through the client form. `replica` is an option of the replica list.
pub(crate) async fn read_from_replica(page: &Page, key: &str, replica: &str) -> Result<()> {
    page.click(&by("tab-data")).await?;
    if !page.is_visible(&by("client-replica")).await? {
        page.click(&by("client-more")).await?;
    }
    page.fill(&by("client-key"), key).await?;
    let choose = "const list = document.querySelector('[data-testid=client-replica]');
        list.value = arguments[0];
        list.dispatchEvent(new Event('change', { bubbles: true }));";
    let _: Value = page.eval(choose, &[json!(replica)]).await?;
    page.click(&by("client-get")).await
}

/// Isolates a follower of a region with three replicas, and writes `key` without it. Returns that
/// follower and the other two stores.
pub(crate) async fn write_without_follower(
    page: &Page,
    key: &str,
) -> Result<(StoreId, Vec<StoreId>)> {
    let leader = wait_for_stable_leader(page).await?.id;
    let followers = running_members(page, &[leader]).await?;
    let isolated = *followers.first().context("no follower")?;
    let others = running_members(page, &[isolated]).await?;
    page.partition(&[vec![isolated], others.clone()]).await?;
    page.put(key, "new").await?;
    Ok((isolated, others))
}

pub(crate) async fn crash_all(page: &Page, stores: &[StoreId]) -> Result<()> {
    for &store in stores {
        page.crash(store).await?;
        page.wait_for_state(store, &ProcessStatus::Crashed).await?;
    }
    Ok(())
}

#[tokio::test]
async fn merged_region_serves_follower_reads_and_survives_reload() -> Result<()> {
    run_parallel(|fixture| async move {
        let params = format!("{MULTI_REGION}&stores=3");
        let page = &fixture.live_page(&params).await?;
        wait_for_stable_leader(page).await?;
        page.put("apple", "old").await?;
        split_region(page, SPLIT_KEY).await?;
        page.put("zebra", "old").await?;
        page.wait_for_convergence().await?;
        page.click(&by("more-menu")).await?;
        page.click(&by("menu-merge")).await?;
        wait_for_text(page, "report-title", "merged into").await?;

        page.put("pear", "old").await?;
        let leader = wait_for_stable_leader(page).await?.id;
        let followers = running_members(page, &[leader]).await?;
        let replica = format!("follower-{}", followers[0].get());
        read_from_replica(page, "apple", &replica).await?;
        wait_for_text(page, "operation", "apple").await?;
        page.click(&by("operation-details")).await?;
        wait_for_text(page, "operation", "follower read").await?;
        ensure!(page.text(&by("operation-result")).await? == "old");

        for store in running_members(page, &[]).await? {
            wait_for_key_on_disk((&fixture, page), store, "pear").await?;
        }

        page.session.driver.refresh().await?;
        page.wait_until_open().await?;
        for (key, expected) in [("apple", "old"), ("zebra", "old"), ("pear", "old")] {
            let value = page.get(key).await?;
            ensure!(value.as_deref() == Some(expected), "{key} is {value:?}");
        }
        for (check, state) in [("check-invariants", "hold"), ("check-history", "yes")] {
            page.wait_for_data(&by(check), "state", state).await?;
        }
        Ok(())
    })
    .await
}
