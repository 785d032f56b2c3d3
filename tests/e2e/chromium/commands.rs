//! Tests of commands that need the conductor worker or real disks. The component
//! tests cover the buttons, menu entries and shortcuts.

use anyhow::{Result, ensure};
use frames::ProcessStatus;
use tests::harness::{by, run_parallel};
use types::id::StoreId;

use crate::rows::{click_store_menu, find_follower, wait_for_empty_disk};

#[tokio::test]
async fn reset_deletes_all_keys() -> Result<()> {
    run_parallel(|fixture| async move {
        let page = fixture.page("").await?;
        page.put("key", "1").await?;
        page.click(&by("start-over")).await?;
        page.click(&by("confirm-yes")).await?;
        page.wait_for_frame("the cluster is reset", |frame| {
            frame.operations.is_empty().then_some(())
        })
        .await?;
        page.wait_for_leader().await?;
        ensure!(page.get("key").await?.is_none());
        Ok(())
    })
    .await
}

#[tokio::test]
async fn wipe_clears_database_and_starts_new_store() -> Result<()> {
    run_parallel(|fixture| async move {
        let page = fixture.live_page("&stores=3").await?;
        let wiped = find_follower(&page).await?;
        page.crash(wiped).await?;
        page.wait_for_state(wiped, &ProcessStatus::Crashed).await?;
        click_store_menu(&page, wiped, "menu-wipe").await?;
        page.click(&by("confirm-yes")).await?;
        page.wait_for_state(StoreId::new(4), &ProcessStatus::Up).await?;
        wait_for_empty_disk((&fixture, &page), wiped).await
    })
    .await
}
