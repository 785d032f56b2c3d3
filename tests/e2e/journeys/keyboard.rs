//! The page works without a pointer.

use anyhow::Result;
use frames::Frame;
use tests::harness::run_parallel;

use crate::{
    keyboard::{ENTER, focus_element, wait_for_focus},
    rows::press,
};

#[tokio::test]
async fn enter_isolates_offered_store_and_returns_focus() -> Result<()> {
    run_parallel(|fixture| async move {
        let page = fixture.page("").await?;
        let leader = page.wait_for_leader().await?.id;
        focus_element(&page, "do-partition").await?;
        press(&page, ENTER).await?;
        wait_for_focus(&page, "partition-apply").await?;
        press(&page, ENTER).await?;
        let is_isolated = |frame: &Frame| frame.cut.contains(&vec![leader]).then_some(());
        page.wait_for_frame("the leader is isolated", is_isolated).await?;
        wait_for_focus(&page, "do-heal").await
    })
    .await
}
