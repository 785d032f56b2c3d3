//! Tests of scenario files and of links to injected bugs.

use anyhow::{Result, ensure};
use serde_json::json;
use tests::harness::{PHONE, Page, TIMEOUT, by, emulate_viewport, run_parallel, until};

/// Script that selects a file with the content `a[0]` in the file input.
const CHOOSE_FILE: &str = "const field = document.querySelector('.menu [data-testid=open-file]');
    const files = new DataTransfer();
    files.items.add(new File([a[0]], 'MINE.TOML'));
    field.files = files.files;
    field.dispatchEvent(new Event('change', { bubbles: true }));
    return true;";

pub(crate) async fn open_scenario(page: &Page, text: &str) -> Result<()> {
    page.click(&by("settings-open")).await?;
    page.find(&by("menu")).await?;
    let _: bool = page.eval_async(CHOOSE_FILE, &[json!(text)]).await?;
    Ok(())
}

#[tokio::test]
async fn scenario_file_opens_or_reports_error() -> Result<()> {
    run_parallel(|fixture| async move {
        let page = fixture.page("").await?;
        let text = "before = ['up(S1)', 'crash S1', 'run 1 s']";
        open_scenario(&page, text).await?;
        page.wait_for_data(&by("past"), "seeking", "false").await?;
        let crashed = by("store").with("store", "1");
        page.wait_for_data(&crashed, "status", "crashed").await?;
        page.click(&by("home")).await?;
        // An invalid file is rejected with a line number, and the cluster keeps running.
        open_scenario(&page, "before = [\"crush S1\"]").await?;
        let reason = page.text(&by("notice")).await?;
        ensure!(reason.contains("line 1") && reason.contains("crush"), "{reason}");
        // A long-running scenario can be canceled, and another scenario still opens afterward.
        open_scenario(&page, "before = ['run 3600 s']").await?;
        page.click(&by("job-cancel")).await?;
        open_scenario(&page, text).await?;
        page.wait_for_data(&crashed, "status", "crashed").await?;
        page.click(&by("home")).await?;
        page.wait_for_leader().await.map(drop)
    })
    .await
}

#[tokio::test]
async fn long_logs_of_a_figure_are_compact_on_a_phone() -> Result<()> {
    run_parallel(|fixture| async move {
        let page = fixture.page("&scenario=figure-7").await?;
        page.click(&by("player-next").enabled()).await?;
        page.wait_for_data(&by("player-position"), "stage", "2").await?;
        emulate_viewport(&page, PHONE, false).await?;
        let script = "return !!document.querySelector('[role=tabpanel] .logs--terms-only')";
        until("the logs show only terms", TIMEOUT, || async {
            Ok(page.eval::<bool>(script, &[]).await?.then_some(()))
        })
        .await
    })
    .await
}

#[tokio::test]
async fn custom_lesson_file_opens_as_lesson() -> Result<()> {
    run_parallel(|fixture| async move {
        let page = fixture.page("").await?;
        let lesson = include_str!("../../../www/scenarios/lessons/majority-quorum.toml");
        open_scenario(&page, &lesson.replace("Three of five", "Mine: three of five")).await?;
        let title = "return document.querySelector('[data-testid=lesson] h2')?.textContent ?? ''";
        until("the lesson is open", TIMEOUT * 3, || async {
            // Ignore script errors, because the page may be navigating.
            let title: String = page.eval(title, &[]).await.unwrap_or_default();
            Ok(title.starts_with("Mine").then_some(()))
        })
        .await
    })
    .await
}

/// Returns the playback time.
async fn read_position(page: &Page) -> Result<u64> {
    let script = "return Number(document.querySelector('[data-testid=past]')?.dataset.now ?? 0);";
    page.eval(script, &[]).await
}

#[tokio::test]
async fn bug_link_opens_before_violation_and_plays() -> Result<()> {
    run_parallel(|fixture| async move {
        let page = fixture.page("&bug=snapshot_keeps_stale_log").await?;
        page.find(&by("shown-bug")).await?;
        page.wait_for_data(&by("past"), "seeking", "false").await?;
        let before = read_position(&page).await?;
        page.click(&by("transport-play")).await?;
        until("the run resumes", TIMEOUT, || async {
            Ok((read_position(&page).await? > before).then_some(()))
        })
        .await?;
        page.click(&by("tab-checks")).await?;
        let card = by("verdict").with("kind", "invariant");
        page.find(&card).await?;
        page.click(&by("home")).await?;
        page.put("key", "1").await
    })
    .await
}

#[tokio::test]
async fn bug_panel_seeks_to_violation_and_marks_store() -> Result<()> {
    run_parallel(|fixture| async move {
        let page = fixture.page("&bug=commit_quorum_too_small").await?;
        page.find(&by("shown-bug")).await?;
        page.wait_for_data(&by("past"), "seeking", "false").await?;
        let marked = by("store").with("mark", "violation");
        ensure!(!page.is_visible(&marked).await?, "a store is marked before the violation");
        page.click(&by("tab-checks")).await?;
        page.click(&by("verdict-show")).await?;
        page.find(&marked).await?;
        ensure!(!page.is_visible(&by("verdict-show")).await?, "the button remains");
        Ok(())
    })
    .await
}
