//! A student completes a lesson.

use anyhow::{Result, ensure};
use protocol::Run;
use tests::harness::{Page, TIMEOUT, by, run_parallel, until};

use crate::chromium::lessons::{read_step_state, wait_for_lesson_step};
use crate::lab::wait_for_text;

/// Like [`wait_for_lesson_step`], but plays the previous step in real time instead of slow motion.
async fn fast_forward_to_step(page: &Page, step: usize) -> Result<String> {
    until(format!("step {step} is ready"), TIMEOUT * 3, || async {
        // Set the speed on every poll, because the lesson worker sets its own asynchronously.
        page.control_playback(Run::Speed(1_000)).await?;
        read_step_state(page, step).await
    })
    .await
}

#[tokio::test]
async fn completing_lesson_offers_next_one() -> Result<()> {
    run_parallel(|fixture| async move {
        let page = fixture.page("&lesson=majority-quorum").await?;
        ensure!(wait_for_lesson_step(&page, 0).await? == "open", "no task");
        // Perform the first write manually, as a user would.
        page.click(&by("tab-data")).await?;
        page.fill(&by("client-key"), "drink").await?;
        page.fill(&by("client-value"), "tea").await?;
        page.click(&by("client-put")).await?;
        ensure!(fast_forward_to_step(&page, 1).await? == "open", "no task");
        let task = by("lesson-task-ready");
        page.click(&task).await?;
        // The first button stays ready until the lesson worker has responded.
        wait_for_text(&page, "lesson-task-ready", "milk").await?;
        page.click(&task).await?;
        ensure!(fast_forward_to_step(&page, 2).await? == "reading", "no question");
        page.click(&by("lesson-answer").with("answer", "3")).await?;
        page.find(&by("lesson-reply")).await?;
        page.click(&by("lesson-next")).await?;
        for step in [3, 4] {
            ensure!(wait_for_lesson_step(&page, step).await? == "open", "no task");
            page.click(&by("lesson-do")).await?;
            fast_forward_to_step(&page, step + 1).await?;
        }
        page.find(&by("lesson-after")).await.map(drop)
    })
    .await
}
