//! Tests of the space-time diagram.

use app::features::timeline::Timeline;
use app_logic::Msg;
use frames::{action::Action, workload::Workload};
use wasm_bindgen_test::wasm_bindgen_test;
use yew::html;

use crate::{
    page::{Page, by},
    playback::take_seeks,
};

/// Selects the reason why a workload is below the requested rate.
const LIMIT: &str = ".load-labels__limit";

async fn timeline_with_leader(query: &str) -> Page {
    let mut page = Page::with_leader(query).await;
    page.set_view(html! { <Timeline /> }).await;
    page
}

async fn toggle_timeline(page: &mut Page) {
    // The bar measures itself in the next animation frame. A narrow one has the toggle in a menu.
    gloo_timers::future::TimeoutFuture::new(100).await;
    if !page.has_element(&by("timeline-toggle")) {
        page.click(&by("speed-menu")).await;
    }
    page.click(&by("timeline-toggle")).await;
}

#[wasm_bindgen_test]
async fn open_timeline_is_remembered() {
    let mut page = Page::mount("stores=3").await;
    assert!(!page.has_element(&by("timeline")));
    toggle_timeline(&mut page).await;
    drop(page);

    let mut page = Page::mount("stores=3").await;
    assert!(page.has_element(&by("timeline")));
    toggle_timeline(&mut page).await;
    assert!(!page.has_element(&by("timeline")));
}

#[wasm_bindgen_test]
async fn crash_is_marked_and_starts_new_term() {
    let mut page = timeline_with_leader("stores=3").await;
    let first = page.wait_for_leader().await;
    page.dispatch(Msg::Act(Action::Crash { store: first })).await;
    let second = page.wait_for_leader().await;
    let leaders: Vec<_> = page
        .find_all(&by("timeline-term"))
        .iter()
        .filter_map(|band| band.get_attribute("data-store"))
        .collect();
    assert_eq!(leaders, [first.get().to_string(), second.get().to_string()]);
    assert!(page.has_element(&format!("[data-store='{}'] [data-state=down]", first.get())));
    assert!(page.has_element(&by("timeline-mark")));
}

#[wasm_bindgen_test]
async fn filter_draws_only_chosen_message_type() {
    let mut page = timeline_with_leader("stores=3&speed=1").await;
    page.run_ms(500).await;
    let drawn = |page: &Page| {
        ["votes", "appends", "others"]
            .map(|style| page.has_element(&format!(".message-lines__{style}:not([d=''])")))
    };
    assert_eq!(drawn(&page), [true, true, false]);
    for (filter, expected) in [
        ("message-request-vote", [true, false, false]),
        ("message-heartbeat", [false, false, true]),
        ("", [true, true, false]),
    ] {
        page.fill(&by("timeline-filter"), filter).await;
        assert_eq!(drawn(&page), expected, "{filter}");
    }
}

#[wasm_bindgen_test]
async fn zoom_and_scroll_do_not_pause_the_cluster() {
    let mut page = timeline_with_leader("stores=3").await;
    let scale = |page: &Page| page.data_attr(&by("timeline"), "scale");
    let default = scale(&page);
    page.focus(&by("timeline"));
    page.press("+").await;
    page.press("ArrowLeft").await;
    assert_ne!(scale(&page), default);
    assert!(page.frame().pace.running && take_seeks(&mut page).is_empty());
    page.click(&by("timeline-live")).await;
    assert_eq!(scale(&page), default);
}

#[wasm_bindgen_test]
async fn load_graphs_appear_with_first_workload() {
    let mut page = timeline_with_leader("stores=3").await;
    assert!(!page.has_element(&by("load-graph")));
    page.act(Action::Workload(Some(Workload::default()))).await;
    page.run_ms(1_500).await;
    assert!(page.has_element(&by("load-graph")));
    assert!(page.text(&by("load-rate")).ends_with("/s"));
}

/// Returns the number in a graph's label.
fn graph_value(page: &Page, id: &str, unit: &str) -> u64 {
    let text = page.text(&by(id));
    let number = text.strip_suffix(unit).and_then(|digits| digits.parse().ok());
    number.unwrap_or_else(|| panic!("{id} shows {text:?}"))
}

#[wasm_bindgen_test]
async fn graphs_show_percentiles_and_batch_size() {
    let mut page = timeline_with_leader("stores=5&speed=1").await;
    for name in ["disk_ms_max", "disk_ms_min"] {
        let name = name.to_owned();
        page.act(Action::Set { name, value: 100 }).await;
    }
    let workload = Workload { per_second: 100, clients: 16, ..Workload::default() };
    page.act(Action::Workload(Some(workload))).await;
    page.run_ms(2_000).await;
    let rate = graph_value(&page, "load-rate", "/s");
    let p50 = graph_value(&page, "load-p50", " ms");
    let p99 = graph_value(&page, "load-p99", " ms");
    let batch = graph_value(&page, "load-batch", "");
    assert!((50..150).contains(&rate), "{rate}");
    assert!(100 <= p50 && p50 < p99, "{p50}, {p99}");
    assert!((5..20).contains(&batch), "{batch}");
    assert_eq!(page.find_all(&format!("{} path", by("load-graph"))).len(), 4);
}

#[wasm_bindgen_test]
async fn graphs_report_backpressure_without_quorum() {
    let mut page = timeline_with_leader("stores=5&speed=1").await;
    page.act(Action::Workload(Some(Workload::default()))).await;
    page.run_ms(2_000).await;
    assert!(!page.has_element(LIMIT));
    for store in page.followers() {
        page.act(Action::Crash { store }).await;
    }
    page.run_until(|frame| frame.load.samples.last()?.has_backpressure().then_some(())).await;
    assert!(page.text(LIMIT).starts_with("backpressure"));
}

#[wasm_bindgen_test]
async fn graphs_report_overload_until_speed_recovers() {
    let mut page = timeline_with_leader("stores=5&speed=1").await;
    page.act(Action::Workload(Some(Workload::default()))).await;
    page.limit_speed(400);
    page.run_ms(3_000).await;
    assert!(page.text(LIMIT).contains("cannot keep up"));
    page.limit_speed(1_000);
    page.run_ms(3_000).await;
    assert!(!page.has_element(LIMIT));
}

#[wasm_bindgen_test]
async fn timeline_fits_the_latest_write() {
    let mut page = Page::with_leader("stores=3").await;
    let scale =
        |page: &Page| page.read(|model| model.timeline.shown_viewport(&model.session).scale(1_000));
    let usual = scale(&page);
    page.press("w").await;
    page.run_ms(500).await;
    assert_eq!(page.frame().operations.len(), 1, "W writes");
    assert!(scale(&page) > 5.0 * usual, "{} against {usual}", scale(&page));
}
