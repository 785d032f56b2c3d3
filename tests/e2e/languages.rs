//! A language is downloaded when it is first needed.

use anyhow::{Result, ensure};
use serde_json::Value;
use tests::harness::{FileFault, Hosting, NextBuild, Page, asset_dir, by, run_parallel};

use crate::{
    browser_faults::open_in_sandboxed_frame,
    deploys::{deployed, expired_pages, wait_for_build},
    downloads::{visit, wait_for_text},
    offline::{FILL_CACHE_NOW, WAIT_FOR_CACHE, reload_page},
};

/// "Checks pass", in Chinese.
const CHINESE_TEXT: &str = "检查通过";

async fn choose_chinese(page: &Page) -> Result<()> {
    page.click(&by("settings-open")).await?;
    page.click(&by("lang-zh")).await
}

fn with_broken_file(name: &'static str, fault: FileFault) -> Hosting {
    Hosting { faults: [(name, fault)].into(), ..Hosting::default() }
}

#[tokio::test]
async fn page_stays_usable_until_new_language_arrives() -> Result<()> {
    run_parallel(|fixture| async move {
        fixture.server.reconfigure(with_broken_file("texts.zh-CN.json", FileFault::Unavailable));
        let page = fixture.page("").await?;
        choose_chinese(&page).await?;
        wait_for_text(&page, "A download failed").await?;
        fixture.server.reconfigure(Hosting::default());
        wait_for_text(&page, CHINESE_TEXT).await?;

        // The next visit needs only the chosen language.
        let earlier = fixture.server.requests().len();
        reload_page(&page).await?;
        wait_for_text(&page, CHINESE_TEXT).await?;
        let requests = fixture.server.requests();
        ensure!(!requests[earlier..].iter().any(|request| request.path.contains("texts.en")));
        Ok(())
    })
    .await
}

#[tokio::test]
async fn page_starts_once_its_texts_are_whole() -> Result<()> {
    run_parallel(|fixture| async move {
        fixture.server.reconfigure(with_broken_file("texts.en.json", FileFault::Truncated));
        let page = visit(&fixture, &fixture.page_url("&disks=simulated")).await?;
        wait_for_text(&page, "The download was interrupted").await?;
        fixture.server.reconfigure(Hosting::default());
        wait_for_text(&page, "Checks pass").await
    })
    .await
}

#[tokio::test]
async fn language_switches_offline() -> Result<()> {
    run_parallel(|fixture| async move {
        fixture.server.reconfigure(expired_pages());
        let page = fixture.page("").await?;
        page.eval_async::<Value>(FILL_CACHE_NOW, &[]).await?;
        page.eval_async::<Value>(WAIT_FOR_CACHE, &[]).await?;
        fixture.server.reconfigure(Hosting { is_down: true, ..Hosting::default() });
        choose_chinese(&page).await?;
        wait_for_text(&page, CHINESE_TEXT).await
    })
    .await
}

#[tokio::test]
async fn language_switches_in_sandboxed_frame() -> Result<()> {
    run_parallel(|fixture| async move {
        let inner = fixture.serve(Hosting { cors: true, ..Hosting::default() }).await?;
        let (_outer, page) = open_in_sandboxed_frame(&fixture, &inner).await?;
        page.wait_until_open().await?;
        choose_chinese(&page).await?;
        wait_for_text(&page, CHINESE_TEXT).await
    })
    .await
}

/// Without an offline copy, the tab cannot get the texts of its own build any more.
#[tokio::test]
async fn language_switches_after_deploy_with_a_reload() -> Result<()> {
    run_parallel(|fixture| async move {
        let next = NextBuild::new()?;
        fixture.server.reconfigure(expired_pages());
        let page = fixture.page("").await?;
        fixture.server.reconfigure(deployed(&next));
        choose_chinese(&page).await?;
        page.click(&by("download-reload")).await?;
        wait_for_build(&page, &asset_dir(&next.dir)?).await?;
        wait_for_text(&page, CHINESE_TEXT).await
    })
    .await
}

#[tokio::test]
async fn search_downloads_the_other_language() -> Result<()> {
    run_parallel(|fixture| async move {
        let page = fixture.page("").await?;
        page.click(&by("search-open")).await?;
        page.paste(&by("search-text"), "新建集群").await?;
        tests::harness::wait_for_text(&page, "search-results", "New cluster").await
    })
    .await
}
