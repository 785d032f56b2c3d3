//! Tests of the first minute of a visit: the welcome card, the keyboard and a new cluster.

use anyhow::{Result, ensure};
use tests::harness::{Page, TIMEOUT, by, run_parallel, until};
use types::frame::{Frame, ProcessStatus};
use types::id::StoreId;

use crate::rows::press;

/// WebDriver code of the Enter key.
const ENTER: &str = "\u{e007}";
const ESCAPE: &str = "\u{e00c}";

/// Waits until the element with this test ID is hidden or removed.
async fn wait_until_hidden(page: &Page, id: &str) -> Result<()> {
    until(format!("{id} is gone"), TIMEOUT, || async {
        Ok((!page.is_visible(&by(id)).await?).then_some(()))
    })
    .await
}

#[tokio::test]
async fn welcome_card_appears_only_on_first_visit() -> Result<()> {
    run_parallel(|fixture| async move {
        let with_hooks = fixture.page("").await?;
        ensure!(!with_hooks.is_visible(&by("welcome")).await?);
        // Open the page without test hooks, as a real visitor would.
        let url = fixture.server.url(&format!("/?cluster={}", fixture.cluster_name("v")));
        let page = Page::new(with_hooks.session.clone(), &url);
        page.session.driver.goto(&url).await?;
        page.wait_for_phase("open").await?;
        page.find(&by("welcome")).await?;
        press(&page, ESCAPE).await?;
        wait_until_hidden(&page, "welcome").await?;
        page.session.driver.refresh().await?;
        page.wait_for_phase("open").await?;
        page.find(&by("inspector")).await?;
        ensure!(!page.is_visible(&by("welcome")).await?, "welcome shown again");
        // The URL can request the welcome card on any visit.
        page.session.driver.goto(format!("{url}&welcome=1")).await?;
        page.find(&by("welcome")).await.map(drop)
    })
    .await
}

#[tokio::test]
async fn enter_key_runs_first_search_result() -> Result<()> {
    run_parallel(|fixture| async move {
        let page = fixture.page("").await?;
        page.wait_for_leader().await?;
        press(&page, "/").await?;
        page.fill(&by("search-text"), "crash s3").await?;
        page.find(&by("search-hit").with("hit", "crash")).await?;
        press(&page, ENTER).await?;
        page.wait_for_state(StoreId::new(3), &ProcessStatus::Crashed).await?;
        wait_until_hidden(&page, "search").await
    })
    .await
}

#[tokio::test]
async fn creating_cluster_preserves_previous_cluster() -> Result<()> {
    run_parallel(|fixture| async move {
        let page = fixture.live_page("").await?;
        page.wait_for_leader().await?;
        page.put("old", "1").await?;
        page.click(&by("cluster-menu")).await?;
        page.click(&by("menu-new-cluster")).await?;
        page.click(&by("preset-etcd")).await?;
        page.click(&by("stores-3")).await?;
        page.click(&by("dialog-apply")).await?;
        page.wait_for_data(&by("preset"), "value", "etcd").await?;
        page.wait_until_open().await?;
        let has_three_stores = |frame: &Frame| (frame.stores.len() == 3).then_some(());
        page.wait_for_frame("there are three stores", has_three_stores).await?;
        page.wait_for_leader().await?;
        ensure!(page.get("old").await?.is_none(), "found the old cluster's key");
        page.session.driver.goto(&page.url).await?;
        page.wait_until_open().await?;
        ensure!(page.get("old").await?.as_deref() == Some("1"));
        Ok(())
    })
    .await
}
