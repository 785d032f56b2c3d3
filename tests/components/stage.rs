//! Tests of the stage: its stores, actors, tools and menus.

use app_logic::features::stage::{Pick, StageMsg, Tool};
use frames::{StoreFrame, action::Action};
use gloo_timers::future::TimeoutFuture;
use types::{id::StoreId, raft::Role};
use wasm_bindgen::JsCast;
use wasm_bindgen_test::wasm_bindgen_test;
use web_sys::{HtmlElement, PointerEvent, PointerEventInit};

use crate::page::{Page, by, store_selector};

#[wasm_bindgen_test]
async fn store_menu_crashes_selected_store() {
    let mut page = Page::with_leader("stores=3").await;
    let leader = page.wait_for_leader().await;
    assert_eq!(page.find_all(&by("store")).len(), 3);
    assert_eq!(page.data_attr(&store_selector(leader), "role"), "leader");

    page.click(&store_selector(leader)).await;
    page.click(&by("store-menu")).await;
    page.click(&by("menu-crash")).await;
    assert_eq!(page.take_actions(), [Action::Crash { store: leader }]);
    assert_eq!(page.data_attr(&store_selector(leader), "status"), "crashed");
}

/// Otherwise, the next click would run the command that has moved under the pointer.
#[wasm_bindgen_test]
async fn menu_group_stays_in_place_when_it_opens() {
    let mut page = Page::with_leader("scheduler=on&replicas=3").await;
    page.click(&store_selector(StoreId::new(2))).await;
    page.click(&by("store-menu")).await;
    let window_height = web_sys::window().unwrap().inner_height().unwrap().as_f64().unwrap();

    let headings = page.find_all(".menu summary");
    assert!(headings.len() > 1);
    for heading in headings {
        let before = heading.get_bounding_client_rect();
        heading.unchecked_ref::<HtmlElement>().click();
        // The browser reports a new size only with its next frame.
        TimeoutFuture::new(100).await;
        let after = heading.get_bounding_client_rect();
        assert_eq!((after.x(), after.y()), (before.x(), before.y()));
        assert!(page.find(&by("menu")).get_bounding_client_rect().bottom() <= window_height);
    }
}

#[wasm_bindgen_test]
async fn label_names_the_role_of_each_store() {
    let mut page = Page::with_leader("stores=3").await;
    let leader = page.wait_for_leader().await;
    let role = |store: StoreId| {
        page.text(&format!(".store-label[data-store='{}'] .store-label__role", store.get()))
    };
    assert_eq!(role(leader), "Leader");
    for follower in page.followers() {
        assert_eq!(role(follower), "Follower");
    }
}

#[wasm_bindgen_test]
async fn crash_tool_offers_leader() {
    let mut page = Page::with_leader("stores=3").await;
    let leader = page.wait_for_leader().await;
    page.dispatch(StageMsg::SelectTool(Tool::Pick(Pick::Crash))).await;
    let offer = page.text(&by("pick-apply"));
    assert!(offer.contains(&format!("Crash {leader} (leader)")), "{offer}");
    assert!(page.has_element(&(by("pick-apply") + ":focus")));

    page.click(&by("pick-apply")).await;
    assert_eq!(page.take_actions(), [Action::Crash { store: leader }]);
    assert!(!page.has_element(&by("prompt")));
}

#[wasm_bindgen_test]
async fn stores_are_one_tab_stop_with_arrow_keys() {
    let mut page = Page::with_leader("stores=3").await;
    assert_eq!(page.find_all(&(by("store") + "[tabindex='0']")).len(), 1);
    let first: HtmlElement = page.find(&store_selector(StoreId::new(1))).unchecked_into();
    first.focus().expect("a store is focusable");
    page.press("ArrowLeft").await;
    assert_eq!(page.data_attr(&(by("store") + ":focus"), "store"), "3");
}

#[wasm_bindgen_test]
async fn client_shows_latest_operation() {
    let mut page = Page::with_leader("stores=3").await;
    assert_eq!(page.text(&by("stage-client")), "Client");
    page.put("apple", "1").await;
    let text = page.text(&by("stage-client"));
    assert!(text.contains("apple") && text.contains("done"), "{text}");
}

#[wasm_bindgen_test]
async fn click_on_client_opens_its_form() {
    let mut page = Page::with_leader("stores=3").await;
    page.click(&by("tab-events")).await;
    page.click(&by("stage-client")).await;
    assert!(page.has_element(&(by("client-key") + ":focus")));
}

#[wasm_bindgen_test]
async fn scheduler_appears_when_it_is_down() {
    let mut page = Page::with_leader("stores=3").await;
    assert!(!page.has_element(&by("scheduler")));
    page.act(Action::Crash { store: StoreId::SCHEDULER }).await;
    assert_eq!(page.data_attr(&by("scheduler"), "status"), "crashed");
    page.click(&by("scheduler")).await;
    page.click(&by("menu-scheduler-power")).await;
    assert_eq!(page.take_actions(), [Action::Start { store: StoreId::SCHEDULER }]);
}

#[wasm_bindgen_test]
async fn leader_counts_acknowledgments_of_a_write() {
    let mut page = Page::with_leader("stores=5&scheduler=off").await;
    let leader = page.wait_for_leader().await;
    page.run_ms(500).await;
    assert!(!page.has_element(&by("count")));

    let mut others = page.followers();
    let reachable = others.remove(0);
    page.act(Action::Partition { groups: vec![vec![leader, reachable], others] }).await;
    page.click(&by("do-write")).await;
    let index = page
        .run_until(|frame| {
            let leader = frame.stores.iter().find(|store| store.id == leader)?;
            let index = leader.last.index;
            (leader.commit < index && leader.match_index(reachable) == index).then_some(index)
        })
        .await;
    let count = format!(".store-label[data-store='{}'] {}", leader.get(), by("count"));
    assert_eq!(page.text(&count), "entry 2: 2/5", "the label is narrow");
    let store = format!("{}[data-store='{}']", by("store"), leader.get());
    assert!(page.text(&store).contains(&format!("entry {index}: 2 of 5 confirmed")));
}

#[wasm_bindgen_test]
async fn isolated_candidate_shows_its_count_once() {
    let mut page = Page::with_leader("stores=5&scheduler=off").await;
    let mut others = page.followers();
    let isolated = others.remove(0);
    others.push(page.wait_for_leader().await);
    page.act(Action::Partition { groups: vec![others, vec![isolated]] }).await;
    let side = format!("{}[data-stores='{}'] .partition__pill", by("island"), isolated.get());
    assert_eq!(page.text(&side), "1 of 5: no quorum");

    let campaigns = |store: &StoreFrame| store.id == isolated && store.role != Role::Follower;
    page.run_until(|frame| frame.stores.iter().any(campaigns).then_some(())).await;
    assert_eq!(page.find_all(&by("count")).len(), 1);
    assert_eq!(page.text(&by("count")), "1 of 5 votes");
    assert_eq!(page.text(&side), "no quorum");
}

/// Drags horizontally at the height `y`, and ends with the event `end`.
async fn drag(page: &mut Page, y: f64, length: i32, end: &str) {
    for (kind, x) in [("pointerdown", 100), ("pointermove", 100 + length), (end, 100 + length)] {
        let init = PointerEventInit::new();
        init.set_bubbles(true);
        init.set_client_x(x);
        init.set_client_y(y as i32);
        let event = PointerEvent::new_with_event_init_dict(kind, &init).expect("a valid event");
        page.dispatch_event(&by("partition-surface"), &event).await;
    }
}

#[wasm_bindgen_test]
async fn dragged_line_partitions_only_if_it_separates_stores() {
    let mut page = Page::with_leader("stores=3").await;
    page.dispatch(StageMsg::SelectTool(Tool::Partition)).await;
    let top = page.find(&store_selector(StoreId::new(1))).get_bounding_client_rect();

    drag(&mut page, top.top(), 200, "pointerup").await;
    drag(&mut page, top.bottom(), 10, "pointerup").await;
    drag(&mut page, top.bottom(), 200, "pointercancel").await;
    assert_eq!(page.take_actions(), []);
    assert!(!page.has_element(&by("partition-side")));

    drag(&mut page, top.bottom(), 200, "pointerup").await;
    let groups = vec![[2, 3].map(StoreId::new).to_vec(), vec![StoreId::new(1)]];
    assert_eq!(page.take_actions(), [Action::Partition { groups }]);
}
