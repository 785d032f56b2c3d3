//! Tests of *Step by step*, and of continuing a run on real disks.

use anyhow::{Result, ensure};
use frames::ProcessStatus;
use tests::harness::{Database, Page, TIMEOUT, audit_page, by, run_parallel, until, wait_for_text};

use crate::{chromium::lessons::wait_for_lesson_step, rows::press};

/// Waits until the page has moved to a cluster with real disks, and returns that cluster's name.
async fn wait_for_real_cluster(page: &Page) -> Result<String> {
    let name = until("a cluster with real disks opens", TIMEOUT, || async {
        let url = page.session.driver.current_url().await?;
        let name = url.query_pairs().find(|(key, _)| key == "cluster");
        let is_real = !url.as_str().contains("disks=simulated");
        Ok(name.filter(|_| is_real).map(|(_, name)| name.into_owned()))
    });
    name.await
}

#[tokio::test]
async fn simulated_cluster_continues_on_real_disks() -> Result<()> {
    run_parallel(|fixture| async move {
        let page = fixture.page("&stores=3&replicas=3").await?;
        let leader = page.wait_for_leader().await?.id;
        page.put("color", "red").await?;

        page.crash(leader).await?;
        page.wait_for_state(leader, &ProcessStatus::Crashed).await?;
        page.wait_for_leader().await?;
        page.start_store(leader).await?;
        page.wait_for_state(leader, &ProcessStatus::Up).await?;
        press(&page, "/").await?;
        page.fill(&by("search-text"), "real disks").await?;
        page.click(&by("search-hit").with("hit", "real-disks")).await?;
        page.click(&by("confirm-yes")).await?;
        let cluster = wait_for_real_cluster(&page).await?;
        page.wait_until_open().await?;
        page.wait_for_leader().await?;
        ensure!(!Database::new(&cluster, leader).rows(&page).await?.is_empty());
        ensure!(page.get("color").await? == Some("red".to_owned()));
        Ok(())
    })
    .await
}

#[tokio::test]
async fn write_is_stepped_through_and_crashed_in_a_branch() -> Result<()> {
    run_parallel(|fixture| async move {
        let page = fixture.live_page("&stores=3&replicas=3").await?;
        let leader = page.wait_for_leader().await?.id;
        page.click(&by("toolbar").inside("do-write")).await?;
        wait_for_text(&page, "report-title", "is committed").await?;
        page.wait_for_convergence().await?;
        page.click(&by("caption").inside("steps-open")).await?;
        wait_for_text(&page, "report-title", "You sent put x = 1").await?;
        for _ in 0..4 {
            page.click(&by("player-next")).await?;
        }
        wait_for_text(&page, "report-title", &format!("{leader} writes the log")).await?;
        page.click(&by("steps-crash")).await?;
        wait_for_text(&page, "steps-verdict", "The write survives").await?;
        audit_page(&page, fixture.kind, "steps").await?;

        page.click(&by("steps-watch")).await?;
        page.click(&by("tab-events")).await?;
        wait_for_text(&page, "feed", &format!("crashed {leader}")).await
    })
    .await
}

#[tokio::test]
async fn lesson_shows_steps_and_a_crash_between_them() -> Result<()> {
    run_parallel(|fixture| async move {
        let page = fixture.page("&lesson=inside-write&step=5").await?;
        wait_for_lesson_step(&page, 4).await?;
        wait_for_text(&page, "current-step", "S1 sends the entry").await?;
        page.click(&by("lesson-next")).await?;
        wait_for_text(&page, "current-step", "The write survives").await?;
        page.click(&by("lesson-next")).await?;
        wait_for_text(&page, "current-step", "S2 writes the log").await
    })
    .await
}
