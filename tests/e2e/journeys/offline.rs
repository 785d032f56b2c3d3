//! The page works without a network.

use anyhow::Result;
use serde_json::Value;
use tests::harness::{Hosting, SUB_PATH, TIMEOUT, run_parallel, until};

use crate::{
    deploys::expired_pages,
    downloads::visit,
    offline::{WAIT_FOR_CACHE, reload_offline},
};

/// Script that skips the delay after which `boot.js` caches the page. WebKit's driver times out
/// its scripts with a longer timer in the same page.
const SKIP_CACHE_DELAY: &str = "
    const setRealTimeout = setTimeout;
    const shorten = (ms) => (ms > 30000 && ms < 60000 ? 0 : ms);
    self.setTimeout = (task, ms, ...rest) => setRealTimeout(task, shorten(ms), ...rest);";

#[tokio::test]
async fn page_opens_offline_after_one_visit() -> Result<()> {
    run_parallel(|fixture| async move {
        // The prelude changes the page, like a host that adds an analytics tag.
        let prelude = Some(SKIP_CACHE_DELAY.to_owned());
        let server = fixture.serve(Hosting { prelude, ..expired_pages() }).await?;

        let page = visit(&fixture, &server.url(&format!("{SUB_PATH}?stores=3"))).await?;
        page.wait_for_phase("open").await?;
        page.eval_async::<Value>(WAIT_FOR_CACHE, &[]).await?;
        reload_offline(&page, &server).await?;
        let leader = "return document.querySelector('[data-role=leader]')?.dataset.store ?? null";
        let leader = until("a leader is elected", TIMEOUT, || async {
            page.eval::<Option<String>>(leader, &[]).await
        });
        leader.await?;
        Ok(())
    })
    .await
}
