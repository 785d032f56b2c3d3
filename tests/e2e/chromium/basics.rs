//! Smoke tests: a new cluster elects a leader and serves writes and reads.

use anyhow::{Result, ensure};
use tests::harness::run_parallel;

#[tokio::test]
async fn cluster_works_with_nine_store_workers() -> Result<()> {
    run_parallel(|fixture| async move {
        let page = fixture.live_page("&stores=9").await?;
        page.wait_for_leader().await?;
        page.put("key", "1").await?;
        ensure!(page.wait_for_convergence().await?.stores.len() == 9);
        ensure!(page.get("key").await?.as_deref() == Some("1"));
        Ok(())
    })
    .await
}
