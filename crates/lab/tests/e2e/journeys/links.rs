//! The two pages link to each other, and share the theme and the language.

use anyhow::{Result, ensure};
use tests::harness::{Options, Page, SUB_PATH, by, run_parallel, wait_for_text};

use crate::support::select_option;

async fn theme(page: &Page) -> Result<String> {
    page.eval("return document.documentElement.dataset.theme", &[]).await
}

#[tokio::test]
async fn pages_link_to_each_other_and_share_appearance() -> Result<()> {
    run_parallel(|fixture| async move {
        let url = fixture.server.url(&format!("{SUB_PATH}?hooks=1&theme=dark"));
        let page = Page::new(fixture.browser(&Options::default()).await?, &url);
        page.open().await?;
        page.click(&by("debug-open")).await?;
        page.click(&by("lab-open")).await?;
        page.find(&by("lab-kit")).await?;
        ensure!(theme(&page).await? == "dark");

        select_option(&page, "theme", "Light").await?;
        select_option(&page, "lang", "中文").await?;
        wait_for_text(&page, "lab-kit", "下载").await?;
        page.click(&by("home")).await?;
        wait_for_text(&page, "share-open", "分享").await?;
        ensure!(theme(&page).await? == "light");
        Ok(())
    })
    .await
}
