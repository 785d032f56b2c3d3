//! Tests of URLs that contain cluster settings, and of the settings form.

use anyhow::{Result, ensure};
use tests::harness::{Page, by, run_parallel};
use types::frame::Frame;

use crate::rows::press;

#[tokio::test]
async fn link_to_existing_cluster_shows_diff_and_offers_reset() -> Result<()> {
    run_parallel(|fixture| async move {
        let old = fixture.live_page("").await?;
        old.put("apple", "1").await?;
        let link = fixture.page_url("&stores=3&preset=etcd&utm_source=mail");
        let page = Page::new(old.session.clone(), &link);
        page.open().await?;
        let diff = page.text(&by("banner-differences")).await?;
        ensure!(
            diff.contains("3 instead of 5") && diff.contains("etcd instead of tinykv"),
            "unexpected banner: {diff:?}"
        );
        ensure!(page.get("apple").await?.as_deref() == Some("1"));
        page.click(&by("do-reset-as-asked")).await?;
        page.click(&by("confirm-yes")).await?;
        let has_three_stores = |frame: &Frame| (frame.stores.len() == 3).then_some(());
        page.wait_for_frame("there are three stores", has_three_stores)
            .await?;
        page.leader().await?;
        ensure!(
            page.get("apple").await?.is_none(),
            "the old data survived the reset"
        );
        ensure!(!page.is_visible(&by("banner-settings")).await?);
        Ok(())
    })
    .await
}

#[tokio::test]
async fn latency_range_applies_after_both_ends_are_typed() -> Result<()> {
    run_parallel(|fixture| async move {
        let page = fixture.page("").await?;
        page.click(&by("settings-open")).await?;
        for (field, text) in [("latency_ms_min", "50"), ("latency_ms_max", "80")] {
            page.fill(&by(&format!("field-{field}")), text).await?;
            press(&page, "\u{e007}").await?;
        }
        let has_range = |frame: &Frame| {
            let settings = frame.settings;
            let range = (settings.latency_ms_min, settings.latency_ms_max);
            (range == (50, 80)).then_some(())
        };
        page.wait_for_frame("latencies are 50 to 80 ms", has_range)
            .await
    })
    .await
}
