//! Smoke tests: a new cluster elects a leader and serves writes and reads.

use anyhow::{Result, ensure};
use serde::Deserialize;
use tests::harness::{ONE_REGION, Page, TIMEOUT, by, log_line, run_parallel, until};

/// An operation in the client's list.
#[derive(Debug, Deserialize)]
struct OperationRow {
    kind: String,
    state: String,
}

/// Waits until the newest operation in the list has this kind and is done.
async fn wait_for_newest_operation(page: &Page, kind: &str) -> Result<()> {
    until(
        format!("the list shows a completed {kind}"),
        TIMEOUT,
        || async {
            let shown: Vec<OperationRow> = page.data(&by("operation")).await?;
            let newest = shown.first();
            Ok(newest
                .filter(|newest| newest.kind == kind && newest.state == "done")
                .map(drop))
        },
    )
    .await
}

#[tokio::test]
async fn elects_leader_and_reads_back_put() -> Result<()> {
    run_parallel(|fixture| async move {
        let page = fixture.live_page("").await?;
        let leader = page.leader().await?;
        let elapsed_ms: f64 = page.eval("return performance.now()", &[]).await?;
        log_line(&format!(
            "{} became leader {:.2} s after navigation",
            leader.id,
            elapsed_ms / 1000.0
        ));
        page.click(&by("dock-client")).await?;
        page.fill(&by("client-key"), "greeting").await?;
        page.fill(&by("client-value"), "hello").await?;
        page.click(&by("client-put")).await?;
        wait_for_newest_operation(&page, "put").await?;
        page.click(&by("client-get")).await?;
        wait_for_newest_operation(&page, "get").await?;
        let result = by("operation")
            .with("kind", "get")
            .inside("operation-result");
        page.wait_for_data(&result, "found", "true").await?;
        let text = page.text(&result).await?;
        ensure!(text.contains("hello"), "the get shows {text:?}");
        ensure!(page.get("greeting").await?.as_deref() == Some("hello"));
        Ok(())
    })
    .await
}

#[tokio::test]
async fn cluster_works_with_three_and_nine_stores() -> Result<()> {
    run_parallel(|fixture| async move {
        let session = fixture.browser(&tests::harness::Options::default()).await?;
        for stores in [3, 9] {
            let cluster = fixture.cluster(&format!("s{stores}"));
            let query = format!("/?hooks=1&cluster={cluster}{ONE_REGION}&stores={stores}");
            let page = Page::new(session.clone(), &fixture.server.url(&query));
            page.open().await?;
            page.leader().await?;
            page.put("count", &stores.to_string()).await?;
            let frame = page.wait_for_convergence().await?;
            ensure!(
                frame.stores.len() == stores,
                "unexpected store count: {}",
                frame.stores.len()
            );
            let drawn: Vec<serde_json::Value> = page.data(&by("store")).await?;
            ensure!(drawn.len() == stores, "{} stores are drawn", drawn.len());
            ensure!(page.get("count").await? == Some(stores.to_string()));
        }
        Ok(())
    })
    .await
}
