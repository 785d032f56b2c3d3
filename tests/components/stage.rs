//! Tests of the stage, the view that draws the stores.

use types::action::Action;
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
