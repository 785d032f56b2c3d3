//! Tests of the list of events.

use frames::action::Action;
use wasm_bindgen_test::wasm_bindgen_test;

use crate::{page::by, side_panel::mount_tab};

#[wasm_bindgen_test]
async fn filters_restrict_the_list() {
    let mut page = mount_tab("stores=3", "tab-events").await;
    let store = page.followers()[0];
    page.dispatch(app_logic::Msg::Act(Action::Crash { store })).await;

    page.fill(&by("feed-store"), "2").await;
    let facts = page.find_all(&by("fact"));
    assert!(!facts.is_empty());
    assert!(facts.iter().all(|fact| fact.get_attribute("data-store").as_deref() == Some("2")));

    page.fill(&by("feed-kind"), "yours").await;
    assert!(page.has_element(&by("your-action")) && !page.has_element(&by("fact")));
}

#[wasm_bindgen_test]
async fn list_is_one_tab_stop() {
    let page = mount_tab("stores=3", "tab-events").await;
    assert!(page.find_all(&by("feed-moment")).len() > 3);
    let tab_stops = format!("{} button:not([tabindex='-1'])", by("feed"));
    assert_eq!(page.find_all(&tab_stops).len(), 1);
}
