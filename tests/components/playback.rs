//! Tests of the playback bar: play, speed and the scrubber.

use app_logic::Effect;
use frames::action::Action;
use protocol::{Goal, ReplayJob, ToConductor};
use types::time::VirtualTime;
use wasm_bindgen_test::wasm_bindgen_test;

use crate::page::{Page, by};

/// Takes the effects, and returns the times to which the page asked the replay worker to seek.
pub(crate) fn take_seeks(page: &mut Page) -> Vec<VirtualTime> {
    page.take_effects()
        .into_iter()
        .filter_map(|effect| match effect {
            Effect::Send(message) => Some(*message),
            _ => None,
        })
        .filter_map(|message| match message {
            ToConductor::Replay { job: ReplayJob::Go { to: Goal::Time(at), .. }, .. } => Some(at),
            _ => None,
        })
        .collect()
}

#[wasm_bindgen_test]
async fn play_button_pauses_and_resumes() {
    let mut page = Page::with_leader("stores=3").await;
    page.click(&by("transport-play")).await;
    assert_eq!(page.data_attr(&by("live-pill"), "state"), "paused");
    assert_eq!(page.text(&by("transport-play")), "Play");
    page.click(&by("transport-play")).await;
    assert_eq!(page.data_attr(&by("live-pill"), "state"), "live");
}

#[wasm_bindgen_test]
async fn speed_menu_switches_between_fixed_and_auto() {
    let mut page = Page::with_leader("stores=3").await;
    for (item, label) in [("speed-100", "Speed:0.1×"), ("speed-auto", "Speed:auto")] {
        page.click(&by("speed-menu")).await;
        page.click(&by(item)).await;
        assert!(!page.has_element(&by("menu")));
        assert_eq!(page.text(&by("speed-menu")), label);
    }
}

#[wasm_bindgen_test]
async fn scrubber_shows_terms_and_time_without_leader() {
    let mut page = Page::with_leader("stores=3").await;
    let first = page.wait_for_leader().await;
    page.act(Action::Crash { store: first }).await;
    page.wait_for_leader().await;
    let has_leader: Vec<bool> = page
        .find_all(".scrubber__segment")
        .iter()
        .map(|segment| segment.has_attribute("data-term"))
        .collect();
    assert_eq!(has_leader, [false, true, false, true]);
}

#[wasm_bindgen_test]
async fn scrubber_keys_enter_and_leave_the_past() {
    let mut page = Page::with_leader("stores=3").await;
    let height = page.find(&by("playback")).client_height();
    let now = page.frame().now;
    page.focus(&by("scrubber"));
    page.press("ArrowLeft").await;
    assert!(matches!(take_seeks(&mut page)[..], [at] if at < now));
    assert!(page.has_element(&by("home")));
    assert_eq!(page.find(&by("playback")).client_height(), height);

    page.press("End").await;
    assert!(!page.has_element(&by("past")));
    assert_eq!(page.data_attr(&by("live-pill"), "state"), "live");
}

#[wasm_bindgen_test]
async fn focused_scrubber_keeps_its_value_while_time_runs() {
    let mut page = Page::with_leader("stores=3").await;
    let value = |page: &Page| page.find(&by("scrubber")).get_attribute("aria-valuetext");
    page.focus(&by("scrubber"));
    let before = value(&page);
    page.run_ms(500).await;
    assert_eq!(value(&page), before);

    page.press(" ").await;
    assert_ne!(value(&page), before);
}

#[wasm_bindgen_test]
async fn pending_seek_can_be_canceled() {
    let mut page = Page::with_leader("stores=3").await;
    page.press(",").await;
    page.click(&by("job-cancel")).await;
    assert!(!page.has_element(&by("job")) && !page.has_element(&by("past")));
}

#[wasm_bindgen_test]
async fn slow_computer_is_reported() {
    let mut page = Page::with_leader("stores=3&speed=1").await;
    page.limit_speed(200);
    page.run_ms(2_000).await;
    assert!(page.text(&by("slow")).starts_with("overloaded: 0.2"));
}
