//! Tests of selecting an in-flight message in the cluster diagram.

use anyhow::Result;
use protocol::Run;
use tests::harness::{TIMEOUT, by, run_parallel, until};

use crate::rows::press;

#[tokio::test]
async fn clicking_held_message_opens_its_menu() -> Result<()> {
    run_parallel(|fixture| async move {
        let page = fixture.page("&latency_ms_min=40&latency_ms_max=45").await?;
        page.wait_for_leader().await?;
        page.pause().await?;
        until("a message is in flight", TIMEOUT, || async {
            let frame = page.frame().await?;
            if !frame.messages.is_empty() {
                return Ok(Some(()));
            }
            page.control_playback(Run::Step).await?;
            page.wait_for_frame("the next event is processed", |next| {
                (next.event > frame.event).then_some(())
            })
            .await?;
            Ok(None)
        })
        .await?;
        press(&page, "n").await?;
        page.click(&by("menu-hold")).await?;
        let held = by("message").with("held", "hand");
        page.click_center(&held.clone().inside("pill")).await?;
        page.wait_for_data(&held, "picked", "true").await?;
        page.find(&by("menu-release")).await.map(drop)
    })
    .await
}
