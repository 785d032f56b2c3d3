//! Tests of the automatic read and write workload.

use types::{action::Action, workload::Workload};
use wasm_bindgen_test::wasm_bindgen_test;

use crate::page::{Page, by, store_selector};

async fn click_in_workload_dialog(page: &mut Page, button: &str) {
    page.click(&by("cluster-menu")).await;
    page.click(&by("menu-workload")).await;
    page.click(&by(button)).await;
}

/// Runs until the workload has completed `count` more operations.
async fn wait_for_operations(page: &mut Page, count: u64) {
    let total = page.frame().load.done + count;
    page.run_until(|frame| (frame.load.done >= total).then_some(()))
        .await;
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
