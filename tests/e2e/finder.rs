//! Tests of the symptom finder (*My test fails*): pasted error messages, the symptom catalog, and
//! bug demos.

use anyhow::{Result, ensure};
use tests::harness::{TIMEOUT, by, run_parallel, until};
use types::frame::Frame;

use crate::rows::press;

/// Script that lists the symptom finder's JavaScript and WebAssembly files loaded so far.
const LIST_FINDER_FILES: &str = "return performance.getEntriesByType('resource')
    .map((entry) => entry.name).filter((name) => /finder(_bg)?\\.(js|wasm)/.test(name));";

#[tokio::test]
async fn pasted_error_finds_cause_and_injects_bug() -> Result<()> {
    run_parallel(|fixture| async move {
        let page = fixture.page("").await?;
        page.leader().await?;
        let early: Vec<String> = page.eval(LIST_FINDER_FILES, &[]).await?;
        ensure!(early.is_empty(), "the finder loaded eagerly: {early:?}");

        press(&page, "w").await?;
        let line = "panic: [region 1] 2 unexpected raft log index: lastIndex 9 < appliedIndex 26";
        page.fill(&by("finder-text"), line).await?;
        let found = by("finder-found").with("symptom", "last-below-applied");
        page.find(&found).await?;
        let is_preselected = page.is_visible(&by("finder-details")).await?;
        ensure!(!is_preselected, "a cause is preselected");
        page.click(&by("finder-cause").with("cause", "snapshot-keeps-log"))
            .await?;

        page.click(&by("finder-show")).await?;
        let bug = "snapshot_keeps_the_old_log";
        page.find(&by("guide").with("bug", bug)).await?;
        let has_bug = |frame: &Frame| {
            let mut stores = frame.stores.iter();
            let store = stores.find(|store| store.rules_in_force.as_deref() == Some(bug))?;
            Some(store.id)
        };
        let store = page.wait_for_frame("a store has the bug", has_bug).await?;
        page.click(&by("guide-step").with("step", "cut-off"))
            .await?;
        let is_isolated = |frame: &Frame| frame.cut.contains(&vec![store]).then_some(());
        page.wait_for_frame("the store is isolated", is_isolated)
            .await?;

        page.click(&by("guide-remove")).await?;
        let is_correct = |frame: &Frame| has_bug(frame).is_none().then_some(());
        page.wait_for_frame("no store has the bug", is_correct)
            .await
    })
    .await
}

#[tokio::test]
async fn bug_demo_plays_until_violation() -> Result<()> {
    run_parallel(|fixture| async move {
        let line = "lastIndex%209%20%3C%20appliedIndex%2026";
        let page = fixture.page(&format!("&stores=5&symptom={line}")).await?;
        page.click(&by("finder-cause").with("cause", "snapshot-keeps-log"))
            .await?;
        page.click(&by("finder-watch")).await?;
        page.wait_for_data(&by("past"), "moving", "false").await?;
        let card = by("verdict").with("kind", "invariant");
        page.find(&card).await?;
        page.wait_for_data(&by("check-invariants"), "state", "broken")
            .await?;
        // With the bug disabled, the same run violates no invariant.
        page.click(&by("bug-switch")).await?;
        page.wait_for_data(&by("shown-bug"), "hasBug", "false")
            .await?;
        page.wait_for_data(&by("past"), "moving", "false").await?;
        ensure!(
            !page.is_visible(&card).await?,
            "a violation is reported without the bug"
        );
        // The visitor's own cluster is not affected.
        page.click(&by("past-live")).await?;
        until("the verdict disappears", TIMEOUT, || async {
            Ok((!page.is_visible(&card).await?).then_some(()))
        })
        .await?;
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
        ensure!(
            page.is_visible(&by("guesses")).await?,
            "wrong guess accepted"
        );
        page.click(&by("bug-guess").with("right", "true")).await?;
        page.find(&by("shown-bug")).await?;
        page.click(&by("bug-back")).await?;
        page.find(&by("finder-found")).await?;
        Ok(())
    })
    .await
}

#[tokio::test]
async fn unknown_symptom_offers_catalog_and_own_raft() -> Result<()> {
    run_parallel(|fixture| async move {
        let page = fixture
            .page("&symptom=nothing%20works%20today&lang=zh")
            .await?;
        page.find(&by("finder-none")).await?;
        ensure!(
            !page.is_visible(&by("finder-symptom")).await?,
            "symptoms are listed before a course is selected"
        );

        page.click(&by("finder-course").with("course", "mit"))
            .await?;
        page.find(&by("finder-symptom").with("symptom", "no-leader"))
            .await?;
        let select = "const list = document.querySelector('[data-testid=finder-tests]');
            list.value = 'TestSpeed3A';
            return list.dispatchEvent(new Event('change', { bubbles: true }));";
        let _: bool = page.eval(select, &[]).await?;
        page.wait_for_data(&by("finder-tests"), "value", "TestSpeed3A")
            .await?;
        let unrelated = by("finder-symptom").with("symptom", "no-leader");
        ensure!(
            !page.is_visible(&unrelated).await?,
            "the catalog is not filtered"
        );
        page.click(&by("finder-symptom").with("symptom", "too-slow"))
            .await?;
        page.find(&by("finder-found").with("symptom", "too-slow"))
            .await?;

        page.click(&by("finder-own-raft")).await?;
        page.find(&by("own-raft-leave")).await.map(drop)
    })
    .await
}
