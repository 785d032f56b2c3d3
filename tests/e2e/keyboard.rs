//! Tests of keyboard focus, and of shortcuts after a click.

use anyhow::Result;
use tests::harness::{Page, TIMEOUT, by, run_parallel, until};

use crate::rows::press;

const ENTER: &str = "\u{e007}";
const ESCAPE: &str = "\u{e00c}";
const TAB: &str = "\u{e004}";
const LEFT: &str = "\u{e012}";

/// Waits until the element with this test id has the focus; `BODY` if no element has it.
async fn focused(page: &Page, wanted: &str) -> Result<()> {
    let script = "const { dataset, tagName } = document.activeElement;
        return dataset.testid ?? tagName;";
    until(format!("{wanted} has the focus"), TIMEOUT, || async {
        let now: String = page.script(script, &[]).await?;
        Ok((now == wanted).then_some(()))
    })
    .await
}

async fn focus(page: &Page, id: &str) -> Result<()> {
    let script = "document.querySelector(`[data-testid='${arguments[0]}']`).focus()";
    let _: serde_json::Value = page.script(script, &[id.into()]).await?;
    focused(page, id).await
}

#[tokio::test]
async fn space_after_click_pauses_without_clicking_again() -> Result<()> {
    run_parallel(|bench| async move {
        let page = bench.page("").await?;
        page.leader().await?;
        page.click(&by("speed-500")).await?;
        focused(&page, "BODY").await?;
        press(&page, " ").await?;
        let paused = |frame: &types::frame::Frame| {
            (!frame.pace.running && frame.pace.requested_permille == 500).then_some(())
        };
        page.frame_with("time stands", paused).await
    })
    .await
}

#[tokio::test]
async fn dialog_traps_and_restores_focus() -> Result<()> {
    run_parallel(|bench| async move {
        let page = bench.page("").await?;
        focus(&page, "settings-open").await?;
        press(&page, ENTER).await?;
        focused(&page, "dialog").await?;
        press(&page, TAB).await?;
        focused(&page, "dialog-close").await?;
        // Focus wraps from the dialog's first element to its last, and back.
        let back = "const all = [...document.querySelectorAll('.dialog button')];
            all[all.length - 1].focus();";
        let _: serde_json::Value = page.script(back, &[]).await?;
        press(&page, TAB).await?;
        focused(&page, "dialog-close").await?;
        press(&page, ESCAPE).await?;
        focused(&page, "settings-open").await
    })
    .await
}

#[tokio::test]
async fn arrow_keys_select_speeds_and_tabs() -> Result<()> {
    run_parallel(|bench| async move {
        let page = bench.page("").await?;
        page.leader().await?;
        focus(&page, "speed-1000").await?;
        press(&page, LEFT).await?;
        focused(&page, "speed-500").await?;
        let slower =
            |frame: &types::frame::Frame| (frame.pace.requested_permille == 500).then_some(());
        page.frame_with("time passes at half the speed", slower)
            .await?;
        focus(&page, "tab-raft").await?;
        press(&page, LEFT).await?;
        focused(&page, "tab-store").await?;
        page.find(&by("inspector").inside("inspector-rules"))
            .await?;
        Ok(())
    })
    .await
}
