//! Tests of the *Store* and *Disk* tabs.

use app_logic::features::inspector::InspectorMsg;
use frames::action::Action;
use types::id::StoreId;
use wasm_bindgen_test::wasm_bindgen_test;

use crate::{
    page::{Page, by},
    side_panel::mount_tab,
};

fn field(page: &Page, name: &str) -> String {
    page.data_attr(&format!("{}[data-field='{name}']", by("field")), "value")
}

async fn inspect_leader(page: &mut Page) -> StoreId {
    let leader = page.wait_for_leader().await;
    page.dispatch(InspectorMsg::Select(Some(leader))).await;
    leader
}

#[wasm_bindgen_test]
async fn leader_lists_its_followers_and_which_are_silent() {
    let mut page = mount_tab("preset=raft&stores=5", "tab-store").await;
    inspect_leader(&mut page).await;
    page.put("x", "1").await;
    page.run_ms(500).await;
    assert_eq!([field(&page, "commit"), field(&page, "applied")], ["2", "2"]);
    assert_eq!(page.text(&by("inspector")).matches("match 2 · next 3").count(), 4);

    page.act(Action::Crash { store: page.followers()[0] }).await;
    page.run_ms(2_000).await;
    assert_eq!(page.text(&by("inspector")).matches("no reply").count(), 1);
}

#[wasm_bindgen_test]
async fn simulated_cluster_does_not_claim_real_disks() {
    let page = mount_tab("stores=3", "tab-store").await;
    let text = page.text(&by("inspector"));
    assert!(text.contains("in memory") && !text.contains("IndexedDB"), "{text}");
}

#[wasm_bindgen_test]
async fn section_lists_the_regions() {
    let mut page = mount_tab("preset=raft&stores=3", "tab-store").await;
    inspect_leader(&mut page).await;
    page.put("color", "red").await;
    page.click(&by("section-regions")).await;
    assert_eq!(page.data_attr(&by("store-region"), "region"), "1");
}

#[wasm_bindgen_test]
async fn crashed_store_has_no_followers_but_a_readable_disk() {
    let mut page = mount_tab("stores=3", "tab-store").await;
    let store = inspect_leader(&mut page).await;
    page.put("color", "red").await;
    page.act(Action::Crash { store }).await;
    assert!(!page.has_element(&by("progress")));
    page.click(&by("inspector-rows")).await;
    page.run_ms(500).await;
    assert!(page.has_element(&format!("{}[data-table='raft_log']", by("row"))));
}
