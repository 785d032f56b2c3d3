//! Tests of the side panel's tabs and size.

use app::features::side_panel::SidePanel;
use app_logic::{Effect, features::inspector::InspectorMsg};
use protocol::ToConductor;
use types::id::StoreId;
use wasm_bindgen_test::wasm_bindgen_test;
use yew::html;

use crate::page::{Page, by};

/// Mounts only the side panel of a cluster that has a leader, and opens a tab.
pub(crate) async fn mount_tab(query: &str, tab: &str) -> Page {
    let mut page = Page::with_leader(query).await;
    page.set_view(html! { <SidePanel /> }).await;
    page.click(&by(tab)).await;
    page
}

async fn sends_queries(page: &mut Page) -> bool {
    page.settle().await;
    page.take_effects();
    page.run_ms(2_000).await;
    page.take_effects().iter().any(|effect| {
        matches!(effect, Effect::Send(message) if matches!(**message, ToConductor::Query { .. }))
    })
}

#[wasm_bindgen_test]
async fn selecting_a_store_shows_its_tab() {
    let mut page = mount_tab("stores=3", "tab-data").await;
    page.dispatch(InspectorMsg::Select(Some(StoreId::new(2)))).await;
    assert_eq!(page.data_attr(&by("inspector"), "store"), "2");
    assert!(page.has_element(&by("logs")));
}

#[wasm_bindgen_test]
async fn only_visible_details_are_queried() {
    let mut page = mount_tab("stores=3", "tab-store").await;
    assert!(!sends_queries(&mut page).await);
    page.click(&by("section-raft")).await;
    assert!(sends_queries(&mut page).await);
    page.click(&by("tab-disk")).await;
    assert!(sends_queries(&mut page).await);
    page.click(&by("tab-events")).await;
    assert!(!sends_queries(&mut page).await);
}

#[wasm_bindgen_test]
async fn keyboard_resizes_the_panel_and_the_width_is_remembered() {
    let mut page = mount_tab("stores=3", "tab-store").await;
    page.focus(&by("side-panel-handle"));
    page.press("Home").await;
    drop(page);

    let mut page = mount_tab("stores=3", "tab-store").await;
    let width = |page: &Page| page.find(&by("side-panel")).get_bounding_client_rect().width();
    assert_eq!(width(&page).round() as u32, 300);
    page.fire_event(&by("side-panel-handle"), "dblclick").await;
    assert!(width(&page) > 300.0);
}
