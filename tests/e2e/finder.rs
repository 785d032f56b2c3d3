//! Tests of the symptom finder (*My test fails*) that need its worker and the replay worker.

use anyhow::{Result, ensure};
use tests::harness::{Hosting, by, run_parallel};

use crate::rows::press;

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
        press(&page, "w").await?;
        // Do not type the line: its prefixes match too, and each new answer collapses the cause.
        page.paste(&by("finder-text"), "lastIndex 9 < appliedIndex 26").await?;
        page.click(&by("finder-cause").with("cause", "snapshot-keeps-log")).await?;
        page.click(&by("finder-watch")).await?;
        page.wait_for_data(&by("past"), "moving", "false").await?;
        let card = by("verdict").with("kind", "invariant");
        page.find(&card).await?;
        page.wait_for_data(&by("check-invariants"), "state", "broken").await?;
        // With the bug disabled, the same run violates no invariant.
        page.click(&by("bug-switch")).await?;
        page.wait_for_data(&by("shown-bug"), "hasBug", "false").await?;
        page.wait_for_data(&by("past"), "moving", "false").await?;
        ensure!(!page.is_visible(&card).await?, "a violation is reported without the bug");
        // The visitor's own cluster is not affected.
        page.click(&by("past-live")).await?;
        page.wait_until_hidden(&card).await?;
        page.put("key", "1").await
    })
    .await
}

#[tokio::test]
async fn bug_quiz_accepts_only_correct_cause() -> Result<()> {
    run_parallel(|fixture| async move {
        let page = fixture.page("&symptom=find%20no%20region").await?;
        page.click(&by("finder-guess")).await?;
        page.find(&by("guesses")).await?;
        let wrong = by("bug-guess").with("right", "false");
        page.click(&wrong).await?;
        ensure!(page.is_visible(&by("guesses")).await?, "wrong guess accepted");
        page.click(&by("bug-guess").with("right", "true")).await?;
        page.find(&by("shown-bug")).await?;
        page.click(&by("bug-back")).await?;
        page.find(&by("finder-found")).await?;
        Ok(())
    })
    .await
}

#[tokio::test]
async fn finder_loads_after_a_failed_download() -> Result<()> {
    run_parallel(|fixture| async move {
        let page = fixture.page("").await?;
        page.wait_for_leader().await?;
        fixture.server.reconfigure(Hosting { is_down: true, ..Hosting::default() });
        press(&page, "w").await?;
        page.find(&by("finder-failure")).await?;

        fixture.server.reconfigure(Hosting::default());
        page.paste(&by("finder-text"), "lastIndex 9 < appliedIndex 26").await?;
        page.find(&by("finder-found")).await?;
        ensure!(!page.is_visible(&by("finder-failure")).await?, "the error is still shown");
        Ok(())
    })
    .await
}
