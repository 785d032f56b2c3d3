//! Tests of completing a lesson with real clicks, and of playing recorded scenarios.

use anyhow::Result;
use serde::Deserialize;
use tests::harness::{Page, TIMEOUT, audit_page, by, run_parallel, until, wait_for_text};

/// The data attributes of the current lesson step.
#[derive(Debug, Clone, PartialEq, Eq, Deserialize)]
struct Step {
    step: String,
    state: String,
}

/// Returns the state of `step`, or `None` if another step is shown or its setup script is running.
async fn read_step_state(page: &Page, step: usize) -> Result<Option<String>> {
    let shown: Vec<Step> = page.datasets(&by("lesson-step")).await?;
    let ready = shown
        .into_iter()
        .next()
        .filter(|shown| shown.step == step.to_string() && shown.state != "preparing");
    Ok(ready.map(|shown| shown.state))
}

/// Waits until the lesson's setup script for `step` has finished, and returns the step's state.
pub(crate) async fn wait_for_lesson_step(page: &Page, step: usize) -> Result<String> {
    // Use a longer timeout, because the setup script can be slow on a busy machine.
    until(format!("step {step} is ready"), TIMEOUT * 3, || read_step_state(page, step)).await
}

#[tokio::test]
async fn timeline_shows_crash_from_earlier_lesson_step() -> Result<()> {
    run_parallel(|fixture| async move {
        let page = fixture.page("&lesson=commit-rule&step=3").await?;
        wait_for_lesson_step(&page, 2).await?;
        page.click(&by("timeline-toggle")).await?;
        // The timeline's right edge is the current time, so the crash must start well left of it.
        let script = "const plot = document.querySelector('.diagram__plot');
            const bar = plot?.querySelector('[data-store=\"5\"] .state-bar--down');
            const left = (element) => element?.getBoundingClientRect().left ?? Infinity;
            return (plot?.getBoundingClientRect().right ?? 0) - left(bar) > 20";
        until("the timeline shows the earlier crash", TIMEOUT, || async {
            let is_past: bool = page.eval(script, &[]).await?;
            Ok(is_past.then_some(()))
        })
        .await
    })
    .await
}

#[tokio::test]
async fn step_menu_passes_audit() -> Result<()> {
    run_parallel(|fixture| async move {
        let page = fixture.page("&lesson=majority-quorum").await?;
        wait_for_lesson_step(&page, 0).await?;
        page.click(&by("lesson-steps")).await?;
        page.find(&by("menu")).await?;
        audit_page(&page, fixture.kind, "step menu").await
    })
    .await
}

#[tokio::test]
async fn scenario_plays_and_user_cluster_resumes_afterward() -> Result<()> {
    run_parallel(|fixture| async move {
        let page = fixture.page("").await?;
        page.wait_for_leader().await?;
        page.click(&by("learn-open")).await?;
        page.click(&by("tab-figures")).await?;
        page.click(&by("scenario-election")).await?;
        page.find(&by("run-heading")).await?;
        let paused_at = page
            .wait_for_frame("the user's cluster pauses", |frame| {
                (!frame.pace.running).then_some(frame.now)
            })
            .await?;
        let clock = "return document.querySelector('[data-testid=clock]').textContent";
        let first: String = page.eval(clock, &[]).await?;
        page.click(&by("transport-play")).await?;
        until("the scenario plays", TIMEOUT, || async {
            let now: String = page.eval(clock, &[]).await?;
            Ok((now != first).then_some(()))
        })
        .await?;
        page.click(&by("home")).await?;
        page.wait_for_frame("the user's cluster resumes", |frame| {
            (frame.now > paused_at).then_some(())
        })
        .await
    })
    .await
}

#[tokio::test]
async fn challenge_is_won_and_replayed_on_correct_raft() -> Result<()> {
    run_parallel(|fixture| async move {
        let page = fixture.page("").await?;
        page.click(&by("learn-open")).await?;
        page.click(&by("tab-challenges")).await?;
        page.click(&by("challenge-second-vote")).await?;
        page.find(&by("store").with("store", "1").with("role", "leader").with("term", "1")).await?;
        page.find(&by("milestone")).await?;
        page.wait_for_data(&by("transport-play"), "running", "true").await?;
        page.click(&by("challenge-hint")).await?;
        page.find(&by("hint")).await?;
        page.pause().await?;
        audit_page(&page, fixture.kind, "challenge").await?;
        page.play().await?;
        page.click(&by("do-partition")).await?;
        page.click(&by("store").with("store", "1")).await?;
        page.click(&by("partition-apply")).await?;
        page.click(&by("campaign-S3")).await?;
        page.find(&by("challenge-replay")).await?;
        page.wait_for_data(&by("transport-play"), "running", "false").await?;
        audit_page(&page, fixture.kind, "won challenge").await?;
        page.click(&by("challenge-replay")).await?;
        page.find(&by("challenge-verdict").with("harmless", "true")).await?;
        page.find(&by("challenge-next")).await.map(drop)
    })
    .await
}

#[tokio::test]
async fn failed_history_check_is_headed_as_a_failure() -> Result<()> {
    run_parallel(|fixture| async move {
        let page = fixture.page("&lesson=overwritten-proposal&step=5").await?;
        wait_for_lesson_step(&page, 4).await?;
        page.click(&by("check-invariants").with("severity", "violation")).await?;
        wait_for_text(&page, "verdict-name", "Not linearizable").await?;
        wait_for_text(&page, "verdict-rule", "Rule: A single ordering").await.map(drop)
    })
    .await
}
