//! Tests of lessons: a reader completes one with real clicks, and the page shows scenes.

use anyhow::{Result, ensure};
use serde::Deserialize;
use tests::harness::{Page, TIMEOUT, by, run_parallel, until};

/// The data attributes of the shown step.
#[derive(Debug, Clone, PartialEq, Eq, Deserialize)]
struct Step {
    step: String,
    state: String,
}

/// Waits until the script has prepared this step, and returns its state.
pub(crate) async fn prepared(page: &Page, step: usize) -> Result<String> {
    // On a busy machine, the script can be slow.
    until(format!("step {step} is ready"), TIMEOUT * 3, || async {
        let shown: Vec<Step> = page.data(&by("lesson-step")).await?;
        let ready = shown
            .into_iter()
            .next()
            .filter(|shown| shown.step == step.to_string() && shown.state != "preparing");
        Ok(ready.map(|shown| shown.state))
    })
    .await
}

#[tokio::test]
async fn completing_lesson_offers_next_one() -> Result<()> {
    run_parallel(|bench| async move {
        let page = bench.page("&lesson=three-of-five").await?;
        ensure!(prepared(&page, 0).await? == "open", "nothing to do");
        // The reader performs the first write.
        page.click(&by("dock-client")).await?;
        page.fill(&by("client-key"), "drink").await?;
        page.fill(&by("client-value"), "tea").await?;
        page.click(&by("client-put")).await?;
        ensure!(prepared(&page, 1).await? == "open", "nothing to do");
        page.click(&by("lesson-do")).await?;
        ensure!(prepared(&page, 2).await? == "reading", "no question");
        page.click(&by("lesson-answer").with("answer", "3")).await?;
        page.find(&by("lesson-reply")).await?;
        page.click(&by("lesson-next")).await?;
        for step in 3.. {
            let state = prepared(&page, step).await?;
            if page.shows(&by("lesson-after")).await? {
                return Ok(());
            }
            let button = if state == "open" {
                "lesson-do"
            } else {
                "lesson-next"
            };
            page.click(&by(button)).await?;
        }
        Ok(())
    })
    .await
}

#[tokio::test]
async fn timeline_shows_crash_from_before_step() -> Result<()> {
    run_parallel(|bench| async move {
        let page = bench.page("&lesson=four-disks&step=3").await?;
        prepared(&page, 2).await?;
        // The present is at the right edge.
        let ago = "const lanes = document.getElementById('lanes');
            const bar = document.querySelector('[data-testid=\"lane\"][data-store=\"5\"] .ln-down');
            const left = (element) => element?.getBoundingClientRect().left ?? Infinity;
            return (lanes?.getBoundingClientRect().right ?? 0) - left(bar) > 20";
        until("it crashed a while ago", TIMEOUT, || async {
            let is_past: bool = page.script(ago, &[]).await?;
            Ok(is_past.then_some(()))
        })
        .await
    })
    .await
}

#[tokio::test]
#[ignore = "further lessons"]
async fn every_lesson_in_the_list_opens() -> Result<()> {
    run_parallel(|bench| async move {
        let page = bench.page("&lesson=who-leads&step=2").await?;
        prepared(&page, 1).await?;
        page.click(&by("lessons-open")).await?;
        page.find(&by("lesson-who-leads")).await?;
        let links = "return Array.from(document.querySelectorAll('.ls-list li a[data-testid]'), \
            (link) => link.dataset.testid.slice('lesson-'.length))";
        let lessons: Vec<String> = page.script(links, &[]).await?;
        ensure!(lessons.len() >= 16, "only {lessons:?}");
        for lesson in lessons {
            let address = bench.page_url(&format!("&lesson={lesson}"));
            let page = Page::new(page.session.clone(), &address);
            page.open().await?;
            prepared(&page, 0).await?;
        }
        Ok(())
    })
    .await
}

#[tokio::test]
async fn unknown_lesson_shows_error_and_cluster_runs() -> Result<()> {
    run_parallel(|bench| async move {
        let page = bench.page("&lesson=no-such-lesson").await?;
        let reason = page.text(&by("lesson-failure")).await?;
        ensure!(reason.contains("no-such-lesson"), "{reason}");
        page.leader().await?;
        page.put("key", "1").await
    })
    .await
}

#[tokio::test]
async fn scene_plays_and_returns_to_own_cluster() -> Result<()> {
    run_parallel(|bench| async move {
        let page = bench.page("").await?;
        page.leader().await?;
        let own = page.frame().await?.now;
        page.click(&by("cluster-menu")).await?;
        page.click(&by("scene-election")).await?;
        page.find(&by("scene")).await?;
        let clock = "return document.querySelector('[data-testid=clock]').textContent";
        let first: String = page.script(clock, &[]).await?;
        page.click(&by("transport-play")).await?;
        until("the scene plays", TIMEOUT, || async {
            let now: String = page.script(clock, &[]).await?;
            Ok((now != first).then_some(()))
        })
        .await?;
        page.click(&by("past-live")).await?;
        page.frame_with("the own cluster goes on", |frame| {
            (frame.now > own).then_some(())
        })
        .await
    })
    .await
}
