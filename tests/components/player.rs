//! Tests of the player: its stages, the way home, and operations in the past.

use app_logic::features::playback::PlayerMsg;
use frames::action::Action;
use protocol::Goal;
use types::time::VirtualTime;
use wasm_bindgen_test::wasm_bindgen_test;

use crate::page::{Page, by};

/// Mounts a cluster, and rewinds it to a moment at which it already had a leader.
pub(crate) async fn mount_in_the_past() -> Page {
    let mut page = Page::with_leader("stores=3").await;
    page.enable_replays();
    let at = page.frame().now;
    page.run_ms(1_000).await;
    page.dispatch(PlayerMsg::GoTo(Goal::Time(at))).await;
    assert_eq!(page.frame().now, at);
    page
}

fn present(page: &Page) -> Option<VirtualTime> {
    page.read(|model| model.session.newest_frame().map(|frame| frame.now))
}

#[wasm_bindgen_test]
async fn back_and_next_move_between_the_stages_of_a_figure() {
    let mut page = Page::with_leader("stores=3").await;
    page.enable_replays();
    page.open_figure("figure-8").await;
    assert_eq!(page.data_attr(&by("run-heading"), "kind"), "figure");
    assert_eq!(page.data_attr(&by("player-position"), "stage"), "1");
    assert!(page.has_element(&(by("player-back") + "[aria-disabled='true']")));
    let (first, caption) = (page.frame().now, page.text(&by("report-text")));

    page.click(&by("player-next")).await;
    assert_eq!(page.data_attr(&by("player-position"), "stage"), "2");
    assert!(page.frame().now > first);
    assert_ne!(page.text(&by("report-text")), caption);

    page.click(&by("player-back")).await;
    assert_eq!((page.frame().now, page.text(&by("report-text"))), (first, caption));
}

#[wasm_bindgen_test]
async fn home_returns_to_the_cluster_as_the_user_left_it() {
    for is_running in [true, false] {
        let mut page = Page::with_leader("stores=3").await;
        page.enable_replays();
        page.put("mine", "1").await;
        if !is_running {
            page.click(&by("transport-play")).await;
        }
        let before = page.frame();
        assert!(!page.has_element(&by("home")));
        page.open_figure("election").await;
        assert!(!page.has_element(&by("start-over")));

        page.click(&by("home")).await;
        assert!(!page.has_element(&by("home")) && !page.has_element(&by("run-heading")));
        assert_eq!(page.frame().stores, before.stores);
        assert_eq!(page.frame().pace.running, is_running);
    }
}

#[wasm_bindgen_test]
async fn operation_in_the_past_offers_the_present_and_does_nothing_there() {
    let mut page = mount_in_the_past().await;
    page.click(&by("do-write")).await;
    page.click(&by("dialog-close")).await;
    assert!(page.has_element(&by("past")));

    page.click(&by("do-write")).await;
    page.click(&by("past-act-live")).await;
    assert!(!page.has_element(&by("in-the-past")) && !page.has_element(&by("past")));
    assert_eq!(page.take_actions(), []);
}

#[wasm_bindgen_test]
async fn operation_in_the_past_runs_in_a_copy() {
    let mut page = mount_in_the_past().await;
    let now = present(&page);
    page.click(&by("do-write")).await;
    assert_eq!(page.take_actions(), []);
    page.click(&by("past-act-copy")).await;
    assert_eq!(page.data_attr(&by("run-heading"), "kind"), "copy");
    assert!(matches!(page.take_actions()[..], [Action::Submit { .. }]));
    page.settle().await;
    assert_eq!(page.frame().operations.len(), 1);

    page.click(&by("home")).await;
    assert_eq!(Some(page.frame().now), now);
    assert!(page.frame().operations.is_empty());
}
