//! Tests of forms that depend on real keyboard focus.

use anyhow::Result;
use tests::harness::{by, run_parallel};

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
