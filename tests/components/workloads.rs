//! Tests of the automatic read and write workload.

use types::{action::Action, workload::Workload};
use wasm_bindgen_test::wasm_bindgen_test;

use crate::page::{Page, by, store_selector};

/// Selects the graph title that reports why the workload is below the requested rate.
const WARNING: &str = ".ld-name.is-warning";

async fn click_in_workload_dialog(page: &mut Page, button: &str) {
    page.click(&by("cluster-menu")).await;
    page.click(&by("menu-workload")).await;
    page.click(&by(button)).await;
}

/// Runs until the workload has completed `count` more operations.
async fn wait_for_operations(page: &mut Page, count: u64) {
    let total = page.frame().load.done + count;
    page.run_until(|frame| (frame.load.done >= total).then_some(())).await;
}

#[wasm_bindgen_test]
async fn workload_survives_election_and_can_be_stopped() {
    let mut page = Page::with_leader("").await;
    let crashed = page.wait_for_leader().await;
    click_in_workload_dialog(&mut page, "workload-start").await;
    let start = Action::Workload(Some(Workload::default()));
    assert_eq!(page.take_actions(), [start]);
    wait_for_operations(&mut page, 20).await;
    page.act(Action::Crash { store: crashed }).await;
    wait_for_operations(&mut page, 40).await;
    assert!(page.has_element(&by("load-graph")));

    click_in_workload_dialog(&mut page, "do-stop-workload").await;
    assert_eq!(page.take_actions(), [Action::Workload(None)]);
    assert!(page.frame().load.running.is_none());
    let leader = page.wait_for_leader().await;
    page.click(&store_selector(leader)).await;
    page.click(&by("tab-data")).await;
    assert!(page.text(&by("pair")).starts_with("k0"));
}

/// Returns the number in a graph's label.
fn graph_value(page: &Page, id: &str, unit: &str) -> u64 {
    let text = page.text(&by(id));
    let number = text.strip_suffix(unit).and_then(|digits| digits.parse().ok());
    number.unwrap_or_else(|| panic!("{id} shows {text:?}"))
}

#[wasm_bindgen_test]
async fn graphs_show_percentiles_and_batch_size() {
    let mut page = Page::with_leader("").await;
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
    let mut page = Page::with_leader("").await;
    page.act(Action::Workload(Some(Workload::default()))).await;
    page.run_ms(2_000).await;
    assert!(!page.has_element(WARNING));
    for store in page.followers() {
        page.act(Action::Crash { store }).await;
    }
    page.run_until(|frame| frame.load.samples.last()?.has_backpressure().then_some(())).await;
    assert!(page.text(WARNING).starts_with("backpressure"));
}

#[wasm_bindgen_test]
async fn graphs_report_overload_until_speed_recovers() {
    let mut page = Page::with_leader("").await;
    page.act(Action::Workload(Some(Workload::default()))).await;
    page.limit_speed(400);
    page.run_ms(3_000).await;
    assert!(page.text(WARNING).contains("cannot keep up"));
    page.limit_speed(1_000);
    page.run_ms(3_000).await;
    assert!(!page.has_element(WARNING));
}
