//! Tests that the keyboard focus stays on a control when the page changes its mode.

use ui::browser;
use wasm_bindgen_test::wasm_bindgen_test;

use crate::{
    catalogs::load_index,
    page::{Page, by},
    player::mount_in_the_past,
};

/// Presses each control with the keyboard, and asserts that the focus does not fall to the body.
async fn activate_all(page: &mut Page, ids: &[&str]) {
    for id in ids {
        page.activate(&by(id)).await;
        assert!(browser::focused_element().is_some(), "the focus is lost after {id}");
    }
}

async fn mount(query: &str) -> Page {
    let mut page = Page::with_leader(query).await;
    page.enable_replays();
    page
}

#[wasm_bindgen_test]
async fn focus_survives_a_figure_and_a_bug_demo() {
    let mut page = mount("stores=3").await;
    let figure = ["learn-open", "tab-figures", "scenario-election", "player-next", "home"];
    activate_all(&mut page, &figure).await;
    activate_all(&mut page, &["debug-open"]).await;
    page.click(&(by("injected-bugs") + " summary")).await;
    activate_all(&mut page, &["bug-commit_quorum_too_small", "bug-switch", "home"]).await;
}

#[wasm_bindgen_test]
async fn focus_survives_a_lesson() {
    let mut page = mount("stores=3").await;
    activate_all(&mut page, &["learn-open"]).await;
    load_index(&mut page).await;
    activate_all(&mut page, &["lesson-partition", "home"]).await;
}

#[wasm_bindgen_test]
async fn focus_survives_the_presentation_view() {
    let mut page = mount("stores=3").await;
    activate_all(&mut page, &["settings-open", "menu-present", "present-leave"]).await;
}

#[wasm_bindgen_test]
async fn focus_survives_steps_and_a_crash_in_them() {
    let mut page = mount("stores=3&scheduler=off").await;
    activate_all(&mut page, &["do-write"]).await;
    page.run_ms(1_000).await;
    activate_all(&mut page, &["steps-open", "player-next", "home", "steps-open"]).await;
    activate_all(&mut page, &["player-next", "player-next", "steps-crash", "home"]).await;
}

#[wasm_bindgen_test]
async fn focus_survives_leaving_the_past() {
    let exits: [&[&str]; 3] =
        [&["home"], &["do-write", "past-act-live"], &["do-write", "past-act-copy", "home"]];
    for exit in exits {
        activate_all(&mut mount_in_the_past().await, exit).await;
    }
}

#[wasm_bindgen_test]
async fn focus_survives_dismissing_the_guide_and_starting_over() {
    let mut page = mount("stores=3&welcome=1").await;
    activate_all(&mut page, &["guide-dismiss", "start-over", "confirm-yes"]).await;
}

#[wasm_bindgen_test]
async fn focus_returns_to_make_a_figure_after_cancel() {
    let mut page = mount("stores=3").await;
    activate_all(&mut page, &["share-open"]).await;
    page.hold_replays();
    activate_all(&mut page, &["share-figure", "share-figure-cancel"]).await;
    assert!(!page.has_element(&by("share-figure-cancel")));
    assert!(page.has_element(&(by("share-figure") + ":focus")));
}
