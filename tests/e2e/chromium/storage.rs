//! Browser storage that is deleted, locked or unavailable, and links that must not touch it.

use anyhow::{Result, ensure};
use serde_json::json;
use tests::harness::{Fixture, LAN_HOST, Options, Page, by, run_parallel};

use crate::{
    clusters::{create_copy, wait_until_saved},
    downloads::{visit, wait_for_text},
    offline::reload_page,
    rows::press,
};

const DELETED: &str = "data was deleted from the browser";
/// Script that returns whether the browser would ask before it leaves the page.
const ASKS_BEFORE_LEAVING: &str =
    "return !dispatchEvent(new Event('beforeunload', { cancelable: true }))";

async fn put_key(page: &Page) -> Result<()> {
    page.wait_until_open().await?;
    page.wait_for_leader().await?;
    page.put("kept", "1").await
}

async fn has_key(page: &Page) -> Result<bool> {
    page.wait_until_open().await?;
    page.wait_for_leader().await?;
    Ok(page.get("kept").await?.is_some())
}

async fn clear_site_data(fixture: &Fixture, page: &Page) -> Result<()> {
    let site = json!({ "origin": fixture.server.url(""), "storageTypes": "all" });
    page.session.driver.cdp().send_raw("Storage.clearDataForOrigin", site).await?;
    Ok(())
}

#[tokio::test]
async fn lesson_file_does_not_reset_saved_cluster() -> Result<()> {
    run_parallel(|fixture| async move {
        let url = fixture.server.url("/?hooks=1&embed=1&disks=real&speed=1");
        let page = visit(&fixture, &url).await?;
        put_key(&page).await?;
        let lesson = format!("{url}&scenario=scenarios/lessons/majority-quorum.toml");
        page.session.driver.goto(lesson).await?;
        page.find(&by("lesson-step")).await?;
        page.wait_until_open().await?;
        let disks: String = page.eval("return document.documentElement.dataset.disks", &[]).await?;
        page.open().await?;
        ensure!(has_key(&page).await?, "the lesson wiped the cluster");
        ensure!(disks == "simulated", "the lesson ran on {disks}");
        Ok(())
    })
    .await
}

#[tokio::test]
async fn clearing_site_data_starts_new_cluster() -> Result<()> {
    run_parallel(|fixture| async move {
        let page = fixture.live_page("&stores=3").await?;
        put_key(&page).await?;
        clear_site_data(&fixture, &page).await?;
        wait_for_text(&page, DELETED).await?;
        reload_page(&page).await?;
        ensure!(!has_key(&page).await?);
        ensure!(page.text(&by("notice")).await?.contains(DELETED));
        page.click(&by("notice-close")).await?;

        // A paused cluster saves nothing, so only the reload reveals the deletion.
        put_key(&page).await?;
        wait_until_saved(&page, page.pause().await?.now).await?;
        clear_site_data(&fixture, &page).await?;
        reload_page(&page).await?;
        wait_for_text(&page, DELETED).await
    })
    .await
}

#[tokio::test]
async fn takeover_from_frozen_tab_explains_wait() -> Result<()> {
    run_parallel(|fixture| async move {
        let page = fixture.live_page("&stores=3").await?;
        put_key(&page).await?;
        let driver = &page.session.driver;
        let frozen = driver.window().await?;
        let second = driver.new_tab().await?;
        driver.cdp().send_raw("Page.setWebLifecycleState", json!({ "state": "frozen" })).await?;
        driver.switch_to_window(second.clone()).await?;
        driver.goto(format!("{}&take_over=1", page.url)).await?;
        wait_for_text(&page, "a tab that is not responding").await?;
        page.find(&by("open-another")).await?;

        let target = json!({ "targetId": frozen.to_string() });
        driver.cdp().send_raw("Target.closeTarget", target).await?;
        ensure!(has_key(&page).await?);
        page.wait_until_hidden(&by("open-another")).await
    })
    .await
}

#[tokio::test]
async fn copy_works_on_plain_http() -> Result<()> {
    run_parallel(|fixture| async move {
        let url = fixture.page_url("&stores=3").replace("127.0.0.1", LAN_HOST);
        let page = visit(&fixture, &url).await?;
        put_key(&page).await?;
        let banner = page.text(&by("banner-memory")).await?;
        let offers_retry = page.is_visible(&by("banner-retry")).await?;
        page.click(&by("notice-close")).await?;
        page.put("later", "1").await?;
        page.pause().await?;
        press(&page, ",").await?;
        page.wait_for_data(&by("past"), "seeking", "false").await?;
        create_copy(&page).await?;
        page.wait_for_frame("the copy runs", |frame| frame.pace.running.then_some(())).await?;
        ensure!(has_key(&page).await?);
        ensure!(banner.contains("HTTPS or localhost") && !offers_retry, "{banner}");
        ensure!(page.eval::<bool>(ASKS_BEFORE_LEAVING, &[]).await?);

        page.session.driver.back().await?;
        page.click(&by("confirm-no")).await?;
        page.click(&by("home")).await?;
        page.click(&by("confirm-yes")).await?;
        page.wait_until_hidden(&by("home")).await
    })
    .await
}

#[tokio::test]
async fn retrying_storage_asks_before_deleting_data() -> Result<()> {
    run_parallel(|fixture| async move {
        let options = Options { no_site_data: true, ..Options::default() };
        let page = Page::new(fixture.browser(&options).await?, &fixture.page_url("&stores=3"));
        page.open().await?;
        ensure!(!page.eval::<bool>(ASKS_BEFORE_LEAVING, &[]).await?, "there is nothing to lose");
        put_key(&page).await?;
        page.click(&by("banner-retry")).await?;
        page.click(&by("confirm-no")).await?;
        ensure!(has_key(&page).await?);
        Ok(())
    })
    .await
}
