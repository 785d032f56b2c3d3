//! Tests of the presentation view.

use app_logic::Msg;
use frames::action::Action;
use wasm_bindgen_test::wasm_bindgen_test;

use crate::page::{Page, by};

#[wasm_bindgen_test]
async fn view_opens_by_key_and_closes_by_button() {
    let mut page = Page::with_leader("stores=3").await;
    page.press("f").await;
    assert!(page.has_element(&by("presenter")) && !page.has_element(&by("toolbar")));
    page.click(&by("present-leave")).await;
    assert!(!page.has_element(&by("presenter")));
}

#[wasm_bindgen_test]
async fn next_runs_until_next_important_event() {
    let mut page = Page::with_leader("stores=3").await;
    let leader = page.wait_for_leader().await;
    page.press("f").await;
    page.click(&by("transport-play")).await;
    page.dispatch(Msg::Act(Action::Crash { store: leader })).await;
    let (crashed_at, caption) = (page.frame().now, page.text(&by("report-text")));

    page.press("PageDown").await;
    page.run_until(|frame| (!frame.pace.running).then_some(())).await;
    assert!(page.frame().now > crashed_at);
    assert_ne!(page.text(&by("report-text")), caption);
}

#[wasm_bindgen_test]
async fn long_logs_of_a_figure_are_compact() {
    for (figure, is_compact) in [("figure-7", true), ("figure-8", false)] {
        let mut page = Page::with_leader("stores=3").await;
        page.enable_replays();
        page.open_figure(figure).await;
        page.press("f").await;
        assert!(page.has_element(&by("presenter")));
        assert_eq!(page.has_element(".logs--terms-only"), is_compact, "{figure}");
        assert_eq!(page.has_element(".logs__header"), !is_compact, "{figure}");
    }
}
