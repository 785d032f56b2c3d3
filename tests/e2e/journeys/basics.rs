//! A new cluster elects a leader and serves writes and reads.

use anyhow::{Result, ensure};
use serde::Deserialize;
use tests::harness::{Page, TIMEOUT, by, dist_dir, log_line, run_parallel, until, wait_for_text};

/// An operation in the client's list.
#[derive(Debug, Deserialize)]
struct OperationRow {
    kind: String,
    state: String,
}

/// Waits until the newest operation in the list has this kind and is done.
async fn wait_for_newest_operation(page: &Page, kind: &str) -> Result<()> {
    until(format!("the list shows a completed {kind}"), TIMEOUT, || async {
        let shown: Vec<OperationRow> = page.datasets(&by("operation")).await?;
        let newest = shown.first();
        Ok(newest.filter(|newest| newest.kind == kind && newest.state == "done").map(drop))
    })
    .await
}

#[tokio::test]
async fn cluster_elects_leader_and_serves_put_and_get() -> Result<()> {
    run_parallel(|fixture| async move {
        let page = fixture.live_page("").await?;
        let leader = page.wait_for_leader().await?;
        let elapsed_ms: f64 = page.eval("return performance.now()", &[]).await?;
        log_line(&format!(
            "{} became leader {:.2} s after navigation",
            leader.id,
            elapsed_ms / 1000.0
        ));
        page.click(&by("tab-data")).await?;
        page.fill(&by("client-key"), "greeting").await?;
        page.fill(&by("client-value"), "hello").await?;
        page.click(&by("client-put")).await?;
        wait_for_newest_operation(&page, "put").await?;
        page.click(&by("client-get")).await?;
        wait_for_newest_operation(&page, "get").await?;
        let result = by("operation").with("kind", "get").inside("operation-result");
        page.wait_for_data(&result, "found", "true").await?;
        let text = page.text(&result).await?;
        ensure!(text.contains("hello"), "the get shows {text:?}");
        ensure!(page.get("greeting").await?.as_deref() == Some("hello"));
        Ok(())
    })
    .await
}

#[tokio::test]
async fn lab_link_opens_the_lab_or_says_how_to_start_it() -> Result<()> {
    run_parallel(|fixture| async move {
        let page = fixture.page("").await?;
        page.click(&by("debug-open")).await?;
        page.click(&by("lab-open")).await?;
        let is_built = dist_dir().join("lab/raftkit.go").exists();
        let text = if is_built { "raftkit.go" } else { "cargo xtask serve lab" };
        wait_for_text(&page, "lab-page", text).await?;
        page.click(&by("home")).await?;
        page.wait_for_phase("open").await
    })
    .await
}
