//! Tests of the page's explanations: what happened to an operation, why an entry is waiting, and
//! where a run with a bug diverges. Also tests moving a simulated cluster to real disks. All of
//! these need the replay worker.

use anyhow::{Context as _, Result, ensure};
use frames::{Frame, ProcessStatus};
use tests::harness::{Database, Page, TIMEOUT, audit_page, by, run_parallel, until, wait_for_text};
use types::store::Command;

use crate::{
    chromium::lessons::wait_for_lesson_step,
    rows::{press, select_store},
};

/// Waits until the explanation panel contains every string in `expected`.
async fn wait_for_explanation(page: &Page, expected: &[&str]) -> Result<()> {
    let what = format!("the reasons contain {expected:?}");
    until(what, TIMEOUT, || async {
        let text = page.text(&by("why-reasons")).await.unwrap_or_default();
        let has_all = expected.iter().all(|part| text.contains(part));
        Ok(has_all.then_some(()))
    })
    .await
}

async fn ask_about_newest_operation(page: &Page) -> Result<()> {
    page.click(&by("operation-details")).await?;
    page.click(&by("operation").inside("why-this")).await
}

#[tokio::test]
async fn only_a_pending_write_offers_why() -> Result<()> {
    run_parallel(|fixture| async move {
        let page = fixture.page("&stores=3&replicas=3").await?;
        let leader = page.wait_for_leader().await?.id;
        page.put("color", "red").await?;
        page.click(&by("tab-data")).await?;
        page.click(&by("operation-details")).await?;
        page.find(&by("operation").inside("steps-open")).await?;
        ensure!(!page.is_visible(&by("operation").inside("why-this")).await?);

        let others = page.frame().await?.stores;
        for store in others.iter().filter(|store| store.id != leader) {
            page.crash(store.id).await?;
            page.wait_for_state(store.id, &ProcessStatus::Crashed).await?;
        }
        page.submit(Command::put("color", "blue"), None).await?;
        // Operations are listed newest first, so the click below selects the pending write.
        let has_entry = |frame: &Frame| {
            let mut stores = frame.stores.iter();
            let leader_frame = stores.find(|store| store.id == leader)?;
            (leader_frame.last.index > leader_frame.commit).then_some(())
        };
        page.wait_for_frame("the leader has an uncommitted entry", has_entry).await?;
        ask_about_newest_operation(&page).await?;
        wait_for_explanation(&page, &["on 1 of 3 disks", "once 2 disks have it"]).await
    })
    .await
}

#[tokio::test]
async fn explanations_of_vote_and_disabled_command_cite_crash() -> Result<()> {
    run_parallel(|fixture| async move {
        let page = fixture.page("&stores=3&replicas=3").await?;
        let first = page.wait_for_leader().await?.id;
        page.crash(first).await?;
        page.wait_for_state(first, &ProcessStatus::Crashed).await?;
        let second = page.wait_for_leader().await?.id;
        let stores = page.frame().await?.stores.into_iter().map(|store| store.id);
        let mut others = stores.filter(|id| ![first, second].contains(id));
        select_store(&page, others.next().context("no third store")?).await?;
        page.click(&by("why-vote")).await?;
        let crash = format!("You crashed {first}");
        wait_for_explanation(&page, &[&crash, &format!("voted for {second}"), "Its log"]).await?;
        page.click(&by("why-close")).await?;
        press(&page, "/").await?;
        page.fill(&by("search-text"), &format!("pause {first}")).await?;
        page.click(&by("search-hit").with("hit", "pause")).await?;
        wait_for_explanation(&page, &[&crash]).await
    })
    .await
}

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
