//! Tests of keyboard focus, and of shortcuts after a click.

use anyhow::Result;
use tests::harness::{Page, TIMEOUT, by, run_parallel, until};

use crate::rows::press;

/// WebDriver code of the Enter key.
const ENTER: &str = "\u{e007}";
const ESCAPE: &str = "\u{e00c}";
const TAB: &str = "\u{e004}";
const ARROW_LEFT: &str = "\u{e012}";

/// Waits until the element with the test ID `expected` is focused. Pass `BODY` to wait until no
/// element is focused.
async fn wait_for_focus(page: &Page, expected: &str) -> Result<()> {
    let script = "const { dataset, tagName } = document.activeElement;
        return dataset.testid ?? tagName;";
    until(format!("{expected} has the focus"), TIMEOUT, || async {
        let actual: String = page.eval(script, &[]).await?;
        Ok((actual == expected).then_some(()))
    })
    .await
}

async fn focus_element(page: &Page, id: &str) -> Result<()> {
    let script = "document.querySelector(`[data-testid='${arguments[0]}']`).focus()";
    let _: serde_json::Value = page.eval(script, &[id.into()]).await?;
    wait_for_focus(page, id).await
}

#[tokio::test]
async fn space_key_pauses_instead_of_pressing_last_clicked_button() -> Result<()> {
    run_parallel(|fixture| async move {
        let page = fixture.page("").await?;
        page.wait_for_leader().await?;
        page.click(&by("speed-500")).await?;
        wait_for_focus(&page, "BODY").await?;
        press(&page, " ").await?;
        let paused = |frame: &types::frame::Frame| {
            (!frame.pace.running && frame.pace.requested_permille == 500).then_some(())
        };
        page.wait_for_frame("the simulation is paused", paused).await
    })
    .await
}

#[tokio::test]
async fn dialog_traps_and_restores_focus() -> Result<()> {
    run_parallel(|fixture| async move {
        let page = fixture.page("").await?;
        focus_element(&page, "settings-open").await?;
        press(&page, ENTER).await?;
        wait_for_focus(&page, "dialog").await?;
        press(&page, TAB).await?;
        wait_for_focus(&page, "dialog-close").await?;
        // Pressing Tab on the dialog's last button wraps the focus around to its first button.
        let focus_last = "const all = [...document.querySelectorAll('.dialog button')];
            all[all.length - 1].focus();";
        let _: serde_json::Value = page.eval(focus_last, &[]).await?;
        press(&page, TAB).await?;
        wait_for_focus(&page, "dialog-close").await?;
        press(&page, ESCAPE).await?;
        wait_for_focus(&page, "settings-open").await
    })
    .await
}

#[tokio::test]
async fn arrow_keys_select_speeds_and_tabs() -> Result<()> {
    run_parallel(|fixture| async move {
        let page = fixture.page("").await?;
        page.wait_for_leader().await?;
        focus_element(&page, "speed-1000").await?;
        press(&page, ARROW_LEFT).await?;
        wait_for_focus(&page, "speed-500").await?;
        let slower =
            |frame: &types::frame::Frame| (frame.pace.requested_permille == 500).then_some(());
        page.wait_for_frame("the speed is 0.5x", slower).await?;
        focus_element(&page, "tab-raft").await?;
        press(&page, ARROW_LEFT).await?;
        wait_for_focus(&page, "tab-store").await?;
        page.find(&by("inspector").inside("inspector-rules")).await?;
        Ok(())
    })
    .await
}
