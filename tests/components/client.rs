//! Tests of the client's form and results.

use frames::OperationState;
use wasm_bindgen_test::wasm_bindgen_test;

use crate::{
    page::{Page, by},
    side_panel::mount_tab,
};

/// Clicks a button of the form, and returns the result that is shown.
async fn send(page: &mut Page, button: &str) -> String {
    page.click(&by(button)).await;
    page.run_until(|frame| (frame.operations.last()?.state != OperationState::Open).then_some(()))
        .await;
    page.text(&by("operation-result"))
}

#[wasm_bindgen_test]
async fn results_say_what_happened() {
    let mut page = mount_tab("preset=raft&stores=3", "tab-data").await;
    page.fill(&by("client-key"), "a").await;
    page.fill(&by("client-value"), "1").await;
    assert_eq!(send(&mut page, "client-put").await, "committed at index 2");
    assert_eq!(send(&mut page, "client-get").await, "1");

    assert!(!page.has_element(&by("client-scan")));
    page.click(&by("client-more")).await;
    assert_eq!(send(&mut page, "client-compare-and-set").await, "not written; found 1");
    assert_eq!(send(&mut page, "client-scan").await, "a = 1");
    send(&mut page, "client-delete").await;
    assert_eq!(send(&mut page, "client-get").await, "no value");
}

#[wasm_bindgen_test]
async fn form_explains_what_it_rejects() {
    let mut page = mount_tab("stores=3", "tab-data").await;
    page.click(&by("client-put")).await;
    assert!(page.has_element(&by("client-error")), "the key is empty");

    page.click(&by("client-more")).await;
    page.fill(&by("client-limit"), "20x").await;
    // `fill` sets the text once more for its `change` event.
    page.fire_event(&by("client-limit"), "input").await;
    assert_eq!(page.input_value(&by("client-limit")), "20");
    page.fill(&by("client-family"), "lock").await;
    page.fire_event(&by("client-append"), "click").await;
    assert!(page.text(&by("disabled-reason")).contains("default column family"));
}
