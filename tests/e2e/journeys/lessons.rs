//! A student completes a lesson.

use anyhow::{Result, ensure};
use tests::harness::{by, run_parallel, wait_for_text};

use crate::chromium::lessons::wait_for_lesson_step;

#[tokio::test]
async fn completing_lesson_offers_next_one() -> Result<()> {
    run_parallel(|fixture| async move {
        let page = fixture.page("&lesson=majority-quorum").await?;
        ensure!(wait_for_lesson_step(&page, 0).await? == "open", "no task");
        // Perform the first write manually, as a user would.
        page.click(&by("tab-data")).await?;
        page.fill(&by("client-key"), "x").await?;
        page.fill(&by("client-value"), "tea").await?;
        page.click(&by("client-put")).await?;
        ensure!(wait_for_lesson_step(&page, 1).await? == "open", "no task");
        let task = by("lesson-task-ready");
        page.click(&task).await?;
        // The first button stays ready until the lesson worker has responded.
        wait_for_text(&page, "lesson-task-ready", "milk").await?;
        page.click(&task).await?;
        ensure!(wait_for_lesson_step(&page, 2).await? == "reading", "no question");
        page.click(&by("lesson-answer").with("answer", "2")).await?;
        page.click(&by("lesson-next")).await?;
        wait_for_lesson_step(&page, 3).await?;
        // The step asks for a crash, and not for time to pass.
        page.click(&by("transport-play")).await?;
        page.click(&by("lesson-again")).await?;
        for label in ["Crash S3", "juice"] {
            wait_for_text(&page, "lesson-task-ready", label).await?;
            page.click(&task).await?;
        }
        wait_for_text(&page, "lesson-prediction", "It stays pending").await?;
        page.click(&task).await?;
        wait_for_lesson_step(&page, 5).await?;
        page.click(&by("lesson-next")).await?;
        page.find(&by("lesson-after")).await.map(drop)
    })
    .await
}
