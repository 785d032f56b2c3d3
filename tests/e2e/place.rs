//! Tests that a reload restores the user's view: the paused state, lesson step, scenario or
//! challenge.

use anyhow::{Result, ensure};
use app_logic::commands::CHANGE_VOTERS;
use serde_json::Value;
use tests::harness::{Options, Page, TIMEOUT, by, run_parallel, until};
use types::id::StoreId;

use crate::{
    chromium::lessons::wait_for_lesson_step,
    clusters::wait_until_saved,
    rows::{press, run_from_search},
};

async fn reload_page(page: &Page) -> Result<()> {
    page.session.driver.refresh().await?;
    page.wait_until_open().await
}

/// The data attributes of all stores on the stage.
async fn read_store_attributes(page: &Page) -> Result<Vec<Value>> {
    page.datasets(&by("store")).await
}

async fn wait_for_store_attributes(page: &Page, expected: &[Value]) -> Result<()> {
    until("the stores are restored", TIMEOUT, || async {
        Ok((read_store_attributes(page).await? == expected).then_some(()))
    })
    .await
}

#[tokio::test]
async fn paused_joint_consensus_survives_reloads() -> Result<()> {
    run_parallel(|fixture| async move {
        let page = fixture.live_page("&replicas=3").await?;
        page.put("kept", "1").await?;
        run_from_search(&page, CHANGE_VOTERS.id).await?;
        page.find(&by("voters-apply")).await?;
        press(&page, "1245\u{e007}").await?;
        page.find(&by("joint")).await?;
        wait_until_saved(&page, page.pause().await?.now).await?;
        page.click(&by("tab-store")).await?;
        page.click(&by("section-regions")).await?;
        let before = read_store_attributes(&page).await?;
        for _ in 0..2 {
            reload_page(&page).await?;
            wait_for_store_attributes(&page, &before).await?;
            page.find(&by("joint")).await?;
            page.find(&by("store-region")).await?;
            ensure!(!page.frame().await?.pace.running);
        }
        page.click(&by("transport-play")).await?;
        ensure!(page.get("kept").await?.as_deref() == Some("1"));
        Ok(())
    })
    .await
}

#[tokio::test]
async fn lesson_step_and_scenario_position_survive_reload() -> Result<()> {
    run_parallel(|fixture| async move {
        let page = fixture.page("&lesson=majority-quorum").await?;
        wait_for_lesson_step(&page, 0).await?;
        page.click(&by("lesson-task-ready")).await?;
        wait_for_lesson_step(&page, 1).await?;
        reload_page(&page).await?;
        wait_for_lesson_step(&page, 1).await?;

        let page = Page::new(page.session.clone(), &fixture.page_url("&disks=simulated"));
        page.open().await?;
        page.click(&by("learn-open")).await?;
        page.click(&by("tab-figures")).await?;
        page.click(&by("scenario-figure-8")).await?;
        page.find(&by("run-heading")).await?;
        page.click(&by("player-next")).await?;
        page.wait_for_data(&by("player-position"), "stage", "2").await?;
        // The counter changes at once, and the player then plays to that stage in many seeks.
        page.wait_for_data(&by("transport-play"), "running", "false").await?;
        page.wait_for_data(&by("past"), "seeking", "false").await?;
        let before: Vec<Value> = page.datasets(&by("past")).await?;
        reload_page(&page).await?;
        let now = before[0]["now"].as_str().unwrap_or_default();
        page.wait_for_data(&by("past"), "now", now).await
    })
    .await
}

#[tokio::test]
async fn challenge_keeps_its_win_until_the_user_starts_over() -> Result<()> {
    run_parallel(|fixture| async move {
        let url = "/?cluster=challenge&disks=simulated&hooks=1&scenario=examples/week5.toml";
        let session = fixture.browser(&Options::default()).await?;
        let page = Page::new(session, &fixture.server.url(url));
        let wait_for_start = || {
            page.wait_for_frame("the challenge starts", |frame| {
                (frame.pace.running && frame.cut.is_empty()).then_some(())
            })
        };
        page.open().await?;
        wait_for_start().await?;
        // S5 can win the election only if its log is up to date.
        page.wait_for_convergence().await?;
        let [s1, s2, s3, s4, store] = [1, 2, 3, 4, 5].map(StoreId::new);
        page.partition(&[vec![s1, s2], vec![s3, s4, store]]).await?;
        page.click(&by("campaign-S5")).await?;
        page.wait_for_data(&by("goal"), "reached", "true").await?;
        let paused = page.pause().await?;
        // The conductor answers in order, so these round trips ensure that the page has saved the
        // run.
        for _ in 0..2 {
            page.recording().await?;
        }
        let before = read_store_attributes(&page).await?;
        reload_page(&page).await?;
        page.find(&by("share-submit")).await?;
        wait_for_store_attributes(&page, &before).await?;
        let after = page.frame().await?;
        ensure!((after.run_hash, after.now) == (paused.run_hash, paused.now));
        ensure!(!after.pace.running);

        let driver = &page.session.driver;
        page.click(&by("home")).await?;
        page.wait_until_hidden(&by("challenge")).await?;
        driver.back().await?;
        page.find(&by("share-submit")).await?;
        wait_for_store_attributes(&page, &before).await?;

        let first = driver.window().await?;
        driver.switch_to_window(driver.new_tab().await?).await?;
        page.open().await?;
        page.find(&by("moves-restored")).await?;
        page.find(&by("share-submit")).await?;
        driver.close_window().await?;
        driver.switch_to_window(first).await?;

        page.click(&by("challenge-reset")).await?;
        page.click(&by("confirm-yes")).await?;
        wait_for_start().await?;
        reload_page(&page).await?;
        wait_for_start().await?;
        ensure!(!page.is_visible(&by("moves-restored")).await?);
        Ok(())
    })
    .await
}
