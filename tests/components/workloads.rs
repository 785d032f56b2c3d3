//! Tests of the automatic read and write workload.

use frames::{action::Action, workload::Workload};
use wasm_bindgen_test::wasm_bindgen_test;

use crate::page::{Page, by};

async fn start_workload(page: &mut Page) {
    page.click(&by("tab-data")).await;
    page.click_more("workload").await;
    page.click(&by("workload-start")).await;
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
    start_workload(&mut page).await;
    let start = Action::Workload(Some(Workload::default()));
    assert_eq!(page.take_actions(), [start]);
    wait_for_operations(&mut page, 20).await;
    page.act(Action::Crash { store: crashed }).await;
    wait_for_operations(&mut page, 40).await;
    let acknowledged = page.data_attr(&by("workload-acknowledged"), "value");
    assert_eq!(acknowledged, page.frame().load.done.to_string());

    page.click(&by("do-stop-workload")).await;
    assert_eq!(page.take_actions(), [Action::Workload(None)]);
    assert!(page.frame().load.running.is_none());
    page.run_ms(500).await;
    assert!(page.text(&by("data-key")).starts_with("k0"));
}
