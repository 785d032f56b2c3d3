//! A student looks up a failing test, and watches the bug.

use anyhow::{Result, ensure};
use tests::harness::{by, run_parallel};

/// Script that lists the symptom finder's JavaScript and WebAssembly files loaded so far.
const LIST_FINDER_FILES: &str = "return performance.getEntriesByType('resource')
    .map((entry) => entry.name).filter((name) => /teach-worker(_bg)?\\.(js|wasm)/.test(name));";

#[tokio::test]
async fn finder_loads_on_demand_and_plays_bug_demo() -> Result<()> {
    run_parallel(|fixture| async move {
        let page = fixture.page("").await?;
        page.wait_for_leader().await?;
        let loaded: Vec<String> = page.eval(LIST_FINDER_FILES, &[]).await?;
        ensure!(loaded.is_empty(), "the finder loaded eagerly: {loaded:?}");
        crate::rows::run_from_search(&page, "finder").await?;
        // Do not type the line: its prefixes match too, and each new answer collapses the cause.
        page.paste(&by("finder-text"), "lastIndex 12 < appliedIndex 40").await?;
        page.click(&by("finder-cause").with("cause", "snapshot-keeps-log")).await?;
        page.click(&by("finder-watch")).await?;
        page.wait_for_data(&by("past"), "seeking", "false").await?;
        page.click(&by("tab-checks")).await?;
        let card = by("verdict").with("kind", "invariant");
        page.find(&card).await?;
        page.click(&by("verdict-show")).await?;
        page.wait_for_data(&by("check-invariants"), "state", "broken").await?;
        // With the bug disabled, the same run violates no invariant.
        page.click(&by("bug-switch")).await?;
        page.wait_for_data(&by("shown-bug"), "hasBug", "false").await?;
        page.wait_for_data(&by("past"), "seeking", "false").await?;
        ensure!(!page.is_visible(&card).await?, "a violation is reported without the bug");
        // The visitor's own cluster is not affected.
        page.click(&by("home")).await?;
        page.wait_until_hidden(&card).await?;
        page.put("key", "1").await
    })
    .await
}
