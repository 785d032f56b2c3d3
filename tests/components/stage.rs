//! Tests of the stage, the view that draws the stores.

use std::rc::Rc;

use app::animation::Painter;
use types::{action::Action, frame::Frame};
use wasm_bindgen_test::wasm_bindgen_test;

use crate::page::{Page, by, store_selector};

#[wasm_bindgen_test]
async fn crash_button_crashes_selected_store() {
    let mut page = Page::with_leader("stores=3").await;
    let leader = page.wait_for_leader().await;
    assert_eq!(page.find_all(&by("store")).len(), 3);
    assert_eq!(page.data_attr(&store_selector(leader), "role"), "leader");

    page.click(&store_selector(leader)).await;
    page.click(&by("inspector-crash")).await;
    assert_eq!(page.take_actions(), [Action::Crash { store: leader }]);
    assert_eq!(page.data_attr(&store_selector(leader), "life"), "crashed");
}

/// Runs the cluster until its next frame, and paints that frame as if it ran at 1× speed.
async fn paint_next_frame(page: &mut Page, painter: &mut Painter, running: bool) {
    let start = page.frame().now;
    let next = |frame: &Frame| (frame.now > start).then(|| frame.clone());
    let mut frame = page.run_until(next).await;
    (frame.pace.running, frame.pace.requested_permille) = (running, 1_000);
    let real_ms = frame.now.get() as f64 / 1_000.0;
    painter.motion.push_frame(Rc::new(frame), real_ms);
    painter.update_layout(page.geometry(), Default::default(), false);
    painter.paint(real_ms);
}

#[wasm_bindgen_test]
async fn heartbeats_are_flows_until_paused() {
    let mut page = Page::with_leader("stores=3").await;
    let mut painter = Painter::default();
    for _ in 0..60 {
        paint_next_frame(&mut page, &mut painter, true).await;
    }
    assert!(painter.motion.is_steady());
    assert_eq!(page.find_all(&by("flow")).len(), 4, "two per follower");
    assert!(!page.has_element(&by("message")));

    // One of two consecutive frames includes a round of heartbeats.
    let mut dots = 0;
    for _ in 0..2 {
        paint_next_frame(&mut page, &mut painter, false).await;
        assert!(!page.has_element(&by("flow")));
        dots += page.find_all(&by("message")).len();
    }
    assert!(dots > 0);
}
