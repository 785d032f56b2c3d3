//! Tests of URLs that contain cluster settings, and of links that other applications have changed.

use anyhow::{Result, ensure};
use frames::Frame;
use tests::harness::{Page, by, run_parallel, wait_for_text};

#[tokio::test]
async fn url_with_different_settings_offers_to_reset_cluster() -> Result<()> {
    run_parallel(|fixture| async move {
        let old = fixture.live_page("").await?;
        old.wait_for_leader().await?;
        old.put("apple", "1").await?;
        let link = fixture.page_url("&stores=3&preset=etcd&utm_source=mail");
        let page = Page::new(old.session.clone(), &link);
        page.open().await?;
        for difference in ["3 instead of 5", "etcd instead of tinykv"] {
            wait_for_text(&page, "banner-differences", difference).await?;
        }
        page.wait_for_leader().await?;
        ensure!(page.get("apple").await?.as_deref() == Some("1"));
        page.click(&by("do-reset-as-asked")).await?;
        page.click(&by("confirm-yes")).await?;
        let has_three_stores = |frame: &Frame| (frame.stores.len() == 3).then_some(());
        page.wait_for_frame("there are three stores", has_three_stores).await?;
        page.wait_for_leader().await?;
        ensure!(page.get("apple").await?.is_none(), "the old data survived the reset");
        ensure!(!page.is_visible(&by("banner-settings")).await?);
        Ok(())
    })
    .await
}

#[tokio::test]
async fn share_link_survives_other_applications() -> Result<()> {
    run_parallel(|fixture| async move {
        let page = fixture.page("").await?;
        page.wait_for_leader().await?;
        page.click(&by("share-open")).await?;
        let link = page.find(&by("share-link")).await?.value().await?.unwrap_or_default();
        let run = link.find("#run=").map_or("", |start| &link[start..]);

        let driver = &page.session.driver;
        for (query, suffix) in [("&sessionid=1", "。"), ("&lang=de", "?from=timeline")] {
            driver.goto(format!("{}{query}{run}{suffix}", page.url)).await?;
            page.find(&by("past")).await?;
            ensure!(!page.is_visible(&by("notice")).await?, "{query} or {suffix} has a notice");
        }
        for query in ["", "&embed=1"] {
            driver.goto(format!("{}{query}{}", page.url, &run[..run.len() / 2])).await?;
            wait_for_text(&page, "notice", "This link is truncated").await?;
            page.wait_for_leader().await?;
        }
        Ok(())
    })
    .await
}
