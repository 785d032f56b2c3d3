//! Tests that memoized components render when their props change, and only then.

use std::cell::Cell;

use app::view::{
    context::{Ui, ViewContext},
    dock::{log, operations},
    memo::PureComponent,
    stage::store_card,
    topbar,
};
use app_logic::text::Lang;
use types::raft::LogIndex;
use wasm_bindgen_test::wasm_bindgen_test;
use yew::prelude::*;

use crate::page::{Page, by, store_selector};

thread_local! {
    static RENDER_COUNT: Cell<u32> = const { Cell::new(0) };
}

/// Shows the commit index, and counts its renders.
#[derive(PartialEq)]
struct Probe(LogIndex);

impl PureComponent for Probe {
    fn render(&self, _: Ui<'_>) -> Html {
        RENDER_COUNT.set(RENDER_COUNT.get() + 1);
        html! { <p>{ self.0.get() }</p> }
    }
}

#[wasm_bindgen_test]
async fn component_renders_only_for_new_props_or_locale() {
    let mut page = Page::with_leader("stores=3").await;
    page.set_view(|cx| cx.memo(Probe(cx.state.cluster().commit_index()))).await;
    assert_eq!(RENDER_COUNT.take(), 1);
    let commit: u64 = page.text("p").parse().expect("a number");

    page.run_ms(1_000).await;
    assert_eq!(RENDER_COUNT.take(), 0, "heartbeats");

    page.put("apple", "1").await;
    assert_eq!(RENDER_COUNT.take(), 1, "new props");
    assert_eq!(page.text("p"), (commit + 1).to_string());

    page.set_state(|state| state.appearance.lang = Lang::Zh).await;
    assert_eq!(RENDER_COUNT.take(), 1, "new locale");
}

fn render_stores(cx: ViewContext<'_>) -> Html {
    let geometry = cx.state.geometry();
    let places = geometry.places.iter();
    places.map(|place| store_card::render_store(cx, &geometry, *place)).collect()
}

/// Yew skips a component whose virtual DOM node equals the previous one. These panels all have
/// listeners, which never compare equal, so the nodes are equal only if the panel is memoized.
#[wasm_bindgen_test]
async fn panels_change_with_writes_but_not_with_heartbeats() {
    let mut page = Page::with_leader("stores=3").await;
    let leader = page.wait_for_leader().await;
    page.put("apple", "1").await;
    // Wait until the write has left the charts of disk activity.
    page.run_ms(10_000).await;
    let render = |page: &Page| {
        [
            page.render(topbar::render_top_bar),
            page.render(render_stores),
            page.render(|cx| log::render_matrix(cx, 16)),
            page.render(operations::render_operations),
        ]
    };
    let before = render(&page);
    let unchanged = |page: &Page| {
        let after = render(page);
        [0, 1, 2, 3].map(|panel| before[panel] == after[panel])
    };

    page.run_ms(500).await;
    assert_eq!(unchanged(&page), [true; 4]);

    page.put("pear", "2").await;
    assert_eq!(unchanged(&page), [true, false, false, false]);
    let commit = page.frame().stores.iter().map(|store| store.commit).max();
    let commit = commit.expect("the cluster has stores").to_string();
    assert_eq!(page.data_attr(&store_selector(leader), "commit"), commit);
    assert!(page.has_element(&format!("{}[data-index='{commit}']", by("cell"))));
}
