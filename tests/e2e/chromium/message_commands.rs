//! Tests of selecting an in-flight message in the cluster diagram.

use std::collections::BTreeSet;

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
        // Two messages on one link can overlap, so that the click would hit the wrong one.
        until("each message has its own link", TIMEOUT, || async {
            let frame = page.frame().await?;
            let messages = frame.messages.iter();
            let links: BTreeSet<_> = messages
                .map(|message| (message.from.min(message.to), message.from.max(message.to)))
                .collect();
            if !links.is_empty() && links.len() == frame.messages.len() {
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
        page.click_center(&held).await?;
        page.wait_for_data(&held, "picked", "true").await?;
        page.find(&by("menu-release")).await.map(drop)
    })
    .await
}
