//! The page works without a network.

use anyhow::{Result, ensure};
use serde_json::{Value, json};
use tests::harness::{Options, Page, SUB_PATH, TIMEOUT, run_parallel, until};

use crate::offline::{Build, CREATE_BUILD, WAIT_FOR_CACHE, cacheable_hosting, reload_offline};

/// Script that makes the timers of `boot.js` fire 100 times sooner, because it caches the page only
/// after a delay.
const SPEED_UP_TIMERS: &str = "const setTimeout = (task, ms) => self.setTimeout(task, ms / 100);";

#[tokio::test]
async fn page_opens_offline_after_one_visit() -> Result<()> {
    run_parallel(|fixture| async move {
        let server = fixture.serve(cacheable_hosting()).await?;
        let session = fixture.browser(&Options::default()).await?;
        let page = Page::new(session, &server.url(&format!("{SUB_PATH}?stores=3")));
        // Open a static file, so that the build script runs on the host's origin without loading
        // the page.
        let file = server.url(&format!("{SUB_PATH}offline.js"));
        page.session.driver.goto(file.as_str()).await?;
        let fast = [json!("fast"), json!(SPEED_UP_TIMERS)];
        let fast: Build = page.eval_async(CREATE_BUILD, &fast).await?;
        server.reconfigure(fast.to_hosting(true));

        page.session.driver.goto(page.url.as_str()).await?;
        page.wait_for_phase("open").await?;
        page.eval_async::<Value>(WAIT_FOR_CACHE, &[]).await?;
        ensure!(reload_offline(&page, &server).await? == ["fast", "fast"]);
        let leader = "return document.querySelector('[data-role=leader]')?.dataset.store ?? null";
        let leader = until("a leader is elected", TIMEOUT, || async {
            page.eval::<Option<String>>(leader, &[]).await
        });
        leader.await?;
        Ok(())
    })
    .await
}
