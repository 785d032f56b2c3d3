//! Tests of the first minute of a visit: the guide, the keyboard and a new cluster.

use anyhow::{Result, ensure};
use app_logic::commands::NEW_CLUSTER;
use frames::{Frame, ProcessStatus};
use tests::harness::{Page, TIMEOUT, by, run_parallel, until};
use types::{id::StoreId, raft::Preset};

use crate::{chromium::registry, rows::press};

/// WebDriver code of the Enter key.
const ENTER: &str = "\u{e007}";

async fn wait_for_title(page: &Page, expected: &str) -> Result<()> {
    until(format!("the caption says {expected:?}"), TIMEOUT, || async {
        Ok(page.text(&by("report-title")).await?.contains(expected).then_some(()))
    })
    .await
}

/// Opens the page without test hooks and with the default preset and speed, as a visitor would.
#[tokio::test]
async fn first_minute_leads_from_election_to_lessons() -> Result<()> {
    run_parallel(|fixture| async move {
        let with_hooks = fixture.page("").await?;
        ensure!(!with_hooks.is_visible(&by("guide")).await?);
        let url = fixture.server.url(&format!("/?cluster={}", fixture.cluster_name("v")));
        let page = &Page::new(with_hooks.session.clone(), &url);
        page.session.driver.goto(&url).await?;
        page.wait_for_phase("open").await?;

        wait_for_title(page, "is the leader").await?;
        ensure!(!page.is_visible(&by("stage-mode-map")).await?);
        page.click(&by("do-write")).await?;
        wait_for_title(page, "x = 1 is committed").await?;
        page.wait_for_data(&by("guide-write"), "done", "true").await?;
        page.click(&by("guide-partition")).await?;
        page.wait_for_data(&by("guide-partition"), "done", "true").await?;
        wait_for_title(page, "is now the leader").await?;
        ensure!(page.text(&by("report-details")).await?.contains("still acts as the leader"));

        // The guide stays dismissed, unless the URL asks for it.
        page.click(&by("guide-dismiss")).await?;
        page.session.driver.refresh().await?;
        page.wait_for_phase("open").await?;
        page.find(&by("tab-store")).await?;
        ensure!(!page.is_visible(&by("tab-start")).await?, "the guide is shown again");
        page.session.driver.goto(format!("{url}&welcome=1")).await?;
        page.click(&by("guide-lessons")).await?;
        page.find(&by("learn")).await.map(drop)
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
        page.wait_until_hidden(&by("search")).await
    })
    .await
}

#[tokio::test]
async fn creating_cluster_preserves_previous_cluster() -> Result<()> {
    run_parallel(|fixture| async move {
        let page = fixture.live_page("").await?;
        page.wait_for_leader().await?;
        page.put("old", "1").await?;
        registry::run_command(&page, NEW_CLUSTER.command()).await?;
        page.click(&by("preset-etcd")).await?;
        page.click(&by("stores-3")).await?;
        page.click(&by("dialog-apply")).await?;
        until("the new cluster opens", TIMEOUT, || async {
            let url = page.session.driver.current_url().await?;
            Ok(url.as_str().contains("preset=etcd").then_some(()))
        })
        .await?;
        page.wait_until_open().await?;
        let has_three_stores = |frame: &Frame| {
            (frame.stores.len() == 3 && frame.settings.preset == Preset::Etcd).then_some(())
        };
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
