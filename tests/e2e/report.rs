//! Tests of the report on an action's result, on real disks and with the replay worker.

use anyhow::{Result, ensure};
use protocol::Run;
use tests::harness::{StoredRow, by, run_parallel};
use types::id::StoreId;

use crate::{
    clusters::{LONG_TIMEOUTS, elect_leader},
    lab::wait_for_text,
    rows::{press, read_rows},
    screens::audit_page,
};

#[tokio::test]
async fn compaction_reports_deleted_rows_and_replays_slowly() -> Result<()> {
    run_parallel(|fixture| async move {
        let page = &fixture.live_page(LONG_TIMEOUTS).await?;
        let leader = elect_leader(page, StoreId::new(1)).await?.id;
        page.put("apple", "1").await?;
        page.put("pear", "2").await?;
        page.control_playback(Run::Speed(500)).await?;
        page.wait_for_convergence().await?;
        let before = read_rows((&fixture, page), leader).await?;

        press(page, "c").await?;
        wait_for_text(page, "report-details", "It deleted").await?;
        let after = read_rows((&fixture, page), leader).await?;
        let is_kept = |old: &StoredRow| {
            let mut rows = after.iter();
            rows.any(|new| (&new.table, &new.key) == (&old.table, &old.key))
        };
        let deleted = before.iter().filter(|old| !is_kept(old)).count();
        let details = page.text(&by("report-details")).await?;
        ensure!(details.starts_with(&format!("It deleted {deleted} log rows")), "{details}");
        page.click(&by("report-changes")).await?;
        page.find(&by("row-deleted")).await?;
        let listed: Vec<serde_json::Value> = page.datasets(&by("row-deleted")).await?;
        ensure!(listed.len() == deleted, "{listed:?}");
        audit_page(page, fixture.kind, "the result of a compaction").await?;

        page.click(&by("report-replay")).await?;
        wait_for_text(page, "report-title", "Replay").await?;
        wait_for_text(page, "report-details", "It deleted").await?;
        page.wait_for_data(&by("live-pill"), "state", "paused").await?;
        page.click(&by("past-live")).await?;
        page.wait_for_frame("the cluster runs at its previous speed", |frame| {
            (frame.pace.running && frame.pace.requested_permille == 500).then_some(())
        })
        .await
    })
    .await
}
