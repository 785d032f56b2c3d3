//! Tests of automatic read and write workloads.

use anyhow::{Result, ensure};
use tests::harness::{Page, by, run_parallel};
use types::frame::Frame;

async fn open_workload_form(page: &Page) -> Result<()> {
    page.click(&by("cluster-menu")).await?;
    page.click(&by("menu-workload")).await
}

async fn wait_for_completed_ops(page: &Page, at_least: u64) -> Result<u64> {
    let done = |frame: &Frame| (frame.load.done >= at_least).then_some(frame.load.done);
    page.wait_for_frame("enough operations have completed", done)
        .await
}

async fn check_workload_survives_election(page: &Page) -> Result<()> {
    let leader = page.leader().await?.id;
    open_workload_form(page).await?;
    page.click(&by("workload-start")).await?;
    let done = wait_for_completed_ops(page, 20).await?;
    page.find(&by("load-graph")).await?;
    page.crash(leader).await?;
    wait_for_completed_ops(page, done + 40).await?;
    open_workload_form(page).await?;
    page.click(&by("do-stop-workload")).await?;
    let has_stopped = |frame: &Frame| frame.load.running.is_none().then_some(());
    page.wait_for_frame("the workload has stopped", has_stopped)
        .await?;
    ensure!(page.get("k000").await?.is_some() || page.get("k001").await?.is_some());
    Ok(())
}

#[tokio::test]
async fn workload_survives_election_with_simulated_stores() -> Result<()> {
    run_parallel(|fixture| async move {
        check_workload_survives_election(&fixture.page("").await?).await
    })
    .await
}

#[tokio::test]
async fn workload_survives_election_with_real_disks() -> Result<()> {
    run_parallel(|fixture| async move {
        check_workload_survives_election(&fixture.live_page("").await?).await
    })
    .await
}
