//! Tests of forms that depend on real keyboard focus.

use anyhow::{Result, ensure};
use tests::harness::{by, resize_window, run_parallel};

use crate::rows::{MULTI_REGION, press, wait_for_leader};

/// WebDriver code of the Enter key.
const ENTER: &str = "\u{e007}";

/// The keystrokes are sent without a delay, so they may arrive before the form's input has the
/// focus.
#[tokio::test]
async fn split_form_keeps_text_typed_before_it_has_focus() -> Result<()> {
    run_parallel(|fixture| async move {
        let page = fixture.page(MULTI_REGION).await?;
        wait_for_leader(&page).await?;
        for key in ["apple", "pear"] {
            page.put(key, "1").await?;
        }
        press(&page, &format!("sk{ENTER}")).await?;
        page.find(&by("region").with("start", "k")).await.map(drop)
    })
    .await
}

#[tokio::test]
async fn result_of_a_scan_is_scrolled_into_view() -> Result<()> {
    run_parallel(|fixture| async move {
        let page = fixture.page("").await?;
        resize_window(&page, (1280, 800)).await?;
        page.wait_for_leader().await?;
        page.put("apple", "1").await?;
        for control in ["tab-data", "client-more", "client-scan"] {
            page.click(&by(control)).await?;
        }
        page.find(&by("operation").with("kind", "scan").with("state", "done")).await?;
        let script = "const result = document.querySelector('[data-kind=scan]');
            const panel = result.closest('[data-scrolls]').getBoundingClientRect();
            return result.getBoundingClientRect().bottom <= panel.bottom";
        let is_visible: bool = page.eval(script, &[]).await?;
        ensure!(is_visible, "the result is below the panel");
        Ok(())
    })
    .await
}

#[tokio::test]
async fn search_opens_on_a_russian_layout() -> Result<()> {
    run_parallel(|fixture| async move {
        let page = fixture.page("").await?;
        let script = "const press = { key: 'л', code: 'KeyK', ctrlKey: true, bubbles: true };
            return document.body.dispatchEvent(new KeyboardEvent('keydown', press))";
        page.eval::<bool>(script, &[]).await?;
        page.find(&by("search-text")).await.map(drop)
    })
    .await
}
