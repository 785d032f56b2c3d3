//! Tests of keyboard focus, and of shortcuts after a click.

use anyhow::{Result, ensure};
use frames::{Frame, ProcessStatus};
use tests::harness::{Page, TIMEOUT, by, run_parallel, until};
use types::id::StoreId;

use crate::rows::press;

/// WebDriver code of the Enter key.
pub(crate) const ENTER: &str = "\u{e007}";
const ESCAPE: &str = "\u{e00c}";
const TAB: &str = "\u{e004}";
const ARROW_LEFT: &str = "\u{e012}";
const ARROW_RIGHT: &str = "\u{e014}";

/// Waits until the element with the test ID `expected` is focused.
pub(crate) async fn wait_for_focus(page: &Page, expected: &str) -> Result<()> {
    let script = "const { dataset, tagName } = document.activeElement;
        return dataset.testid ?? tagName;";
    until(format!("{expected} has the focus"), TIMEOUT, || async {
        let actual: String = page.eval(script, &[]).await?;
        Ok((actual == expected).then_some(()))
    })
    .await
}

pub(crate) async fn focus_element(page: &Page, id: &str) -> Result<()> {
    let script = "document.querySelector(`[data-testid='${arguments[0]}']`).focus()";
    let _: serde_json::Value = page.eval(script, &[id.into()]).await?;
    wait_for_focus(page, id).await
}

#[tokio::test]
async fn space_key_does_not_answer_after_a_click_in_a_lesson() -> Result<()> {
    run_parallel(|fixture| async move {
        let page = fixture.page("&lesson=majority-quorum&step=2").await?;
        wait_for_focus(&page, "lesson-task-ready").await?;
        page.click(&by("lesson-next")).await?;
        wait_for_focus(&page, "lesson-answer").await?;
        press(&page, " ").await?;
        page.wait_for_frame("the simulation runs", |frame| frame.pace.running.then_some(())).await
    })
    .await
}

#[tokio::test]
async fn space_key_pauses_instead_of_pressing_last_clicked_button() -> Result<()> {
    run_parallel(|fixture| async move {
        let page = fixture.page("").await?;
        page.wait_for_leader().await?;
        page.click(&by("do-write")).await?;
        wait_for_focus(&page, "do-write").await?;
        press(&page, " ").await?;
        let paused =
            |frame: &Frame| (!frame.pace.running && frame.operations.len() == 1).then_some(());
        page.wait_for_frame("the simulation is paused", paused).await?;

        // The prompt returns the focus to the clicked button.
        page.click(&by("do-snapshot")).await?;
        page.click(&by("pick-cancel")).await?;
        wait_for_focus(&page, "do-snapshot").await?;
        press(&page, " ").await?;
        page.wait_for_frame("the simulation runs", |frame| frame.pace.running.then_some(())).await
    })
    .await
}

#[tokio::test]
async fn dialog_traps_and_restores_focus() -> Result<()> {
    run_parallel(|fixture| async move {
        let page = fixture.page("").await?;
        focus_element(&page, "learn-open").await?;
        press(&page, ENTER).await?;
        page.find(&by("dialog-close")).await?;
        press(&page, TAB).await?;
        wait_for_focus(&page, "dialog-close").await?;
        let steal_focus = "const button = document.querySelector('[data-testid=learn-open]');
            button.focus();
            return document.activeElement === button;";
        ensure!(!page.eval::<bool>(steal_focus, &[]).await?, "the page behind takes the focus");
        press(&page, ESCAPE).await?;
        wait_for_focus(&page, "learn-open").await
    })
    .await
}

#[tokio::test]
async fn arrow_keys_select_tabs() -> Result<()> {
    run_parallel(|fixture| async move {
        let page = fixture.page("").await?;
        page.wait_for_leader().await?;
        page.click(&by("tab-disk")).await?;
        focus_element(&page, "tab-disk").await?;
        press(&page, ARROW_LEFT).await?;
        wait_for_focus(&page, "tab-store").await?;
        page.find(&by("section-raft")).await.map(drop)
    })
    .await
}

#[tokio::test]
async fn store_menu_opens_by_keyboard() -> Result<()> {
    run_parallel(|fixture| async move {
        let page = fixture.page("").await?;
        page.wait_for_leader().await?;
        focus_element(&page, "store").await?;
        for key in [ARROW_RIGHT, ENTER] {
            press(&page, key).await?;
        }
        press(&page, TAB).await?;
        wait_for_focus(&page, "store-menu").await?;
        press(&page, ENTER).await?;
        page.click(&by("menu-crash")).await?;
        page.wait_for_state(StoreId::new(2), &ProcessStatus::Crashed).await.map(drop)
    })
    .await
}
