//! Tests of the toolbar's operations, and of how the page shows their results.

use app::features::operations::Toolbar;
use app_logic::{features::settings::AppearanceMsg, text::Lang};
use frames::action::Action;
use types::{admin::AdminState, id::StoreId};
use wasm_bindgen_test::wasm_bindgen_test;
use yew::html;

use crate::page::{Page, by, store_selector};

const OPERATIONS: [&str; 6] = ["partition", "crash", "snapshot", "compact", "membership", "split"];

fn toolbar_button(id: &str) -> String {
    format!("{} {}", by("toolbar"), by(&format!("do-{id}")))
}

/// Mounts a cluster without keys, and runs until the scheduler knows its region.
async fn mount_fresh(query: &str) -> Page {
    let mut page = Page::with_leader(query).await;
    page.run_ms(1_000).await;
    page
}

/// Clicks the elements, and asserts that they send one administrative request, which succeeds.
async fn run_admin_request(page: &mut Page, clicks: &[String]) {
    for selector in clicks {
        page.click(selector).await;
    }
    assert_eq!(page.take_actions().len(), 1, "{clicks:?}");
    page.run_ms(2_000).await;
    let state = page.frame().admin.last().map(|request| request.state);
    assert_eq!(state, Some(AdminState::Done), "{clicks:?}");
}

fn field_value(page: &Page, id: &str) -> String {
    page.data_attr(&format!("[data-field='{id}']"), "value")
}

#[wasm_bindgen_test]
async fn admin_operations_succeed_on_fresh_cluster() {
    let mut page = mount_fresh("").await;
    let follower = page.followers()[0];
    run_admin_request(&mut page, &[toolbar_button("snapshot"), by("pick-apply")]).await;
    run_admin_request(&mut page, &[toolbar_button("compact")]).await;
    for change in ["remove", "add"] {
        let entry = by(&format!("menu-{change}-peer-{follower}"));
        run_admin_request(&mut page, &[toolbar_button("membership"), entry]).await;
    }
    run_admin_request(&mut page, &[toolbar_button("split"), by("split-apply")]).await;
    assert_eq!(page.frame().region.end, "m".as_bytes());
    page.inspect(follower, "raft").await;
    assert_eq!(field_value(&page, "conf-ver"), "3");
    assert_eq!(field_value(&page, "version"), "2");
}

#[wasm_bindgen_test]
async fn operations_have_same_names_everywhere() {
    for lang in [Lang::En, Lang::Zh] {
        let mut page = mount_fresh("").await;
        page.dispatch(AppearanceMsg::Lang(lang)).await;
        let leader = page.wait_for_leader().await;
        let leader = store_selector(leader);
        for id in OPERATIONS {
            let name = page.text(&toolbar_button(id));
            if ["crash", "snapshot"].contains(&id) {
                page.fire_event(&leader, "contextmenu").await;
                assert_eq!(page.text(&(by(&format!("menu-{id}")) + " .menu__label")), name);
                page.press("Escape").await;
            }
            page.press("/").await;
            assert_eq!(page.text(&format!("[data-hit='{id}'] .search__title")), name);
            page.press("Escape").await;
        }
    }
}

#[wasm_bindgen_test]
async fn menu_hides_commands_that_make_no_sense() {
    let mut page = mount_fresh("").await;
    let (leader, follower) = (page.wait_for_leader().await, page.followers()[0]);
    for (store, expected) in [(leader, false), (follower, true)] {
        page.fire_event(&store_selector(store), "contextmenu").await;
        assert_eq!(page.has_element(&by("menu-lead")), expected);
        assert!(!page.has_element(&by("menu-start")));
        page.press("Escape").await;
    }
}

#[wasm_bindgen_test]
async fn embed_offers_only_allowed_operations() {
    for (query, count) in [("embed=1", 8), ("embed=1&allow=crash", 1)] {
        let mut page = mount_fresh(query).await;
        page.set_view(html! { <Toolbar horizontal=true /> }).await;
        assert_eq!(page.find_all(&(by("toolbar") + " button")).len(), count);
        assert!(page.has_element(&toolbar_button("crash")));
    }
}

#[wasm_bindgen_test]
async fn narrow_toolbar_moves_operations_into_more() {
    let mut page = mount_fresh("").await;
    page.set_view(html! { <div style="width: 320px"><Toolbar horizontal=true /></div> }).await;
    let toolbar = page.find(&by("toolbar"));
    assert!(toolbar.scroll_width() <= toolbar.client_width());
    assert_eq!(page.find_all(&(by("toolbar") + " button:not([tabindex='-1'])")).len(), 1);

    page.click(&by("more-menu")).await;
    for id in OPERATIONS {
        let item = by(&format!("menu-{id}"));
        assert_ne!(page.has_element(&toolbar_button(id)), page.has_element(&item), "{id}");
    }
}

#[wasm_bindgen_test]
async fn disabled_operation_says_why_on_click() {
    let mut page = Page::mount("").await;
    page.fire_event(&toolbar_button("compact"), "click").await;
    assert!(page.text(&by("disabled-reason")).contains("no leader"));
    assert_eq!(page.take_actions(), []);
}

#[wasm_bindgen_test]
async fn membership_menu_marks_leader() {
    let mut page = mount_fresh("").await;
    let leader = page.wait_for_leader().await;
    page.click(&toolbar_button("membership")).await;
    let item = |store| page.text(&by(&format!("menu-remove-peer-{store}")));
    assert!(item(leader).contains("leader"));
    assert!(item(page.followers()[0]).contains("voter"));
}

#[wasm_bindgen_test]
async fn logs_label_compact_and_split_entries() {
    let mut page = mount_fresh("").await;
    run_admin_request(&mut page, &[toolbar_button("compact")]).await;
    run_admin_request(&mut page, &[toolbar_button("split"), by("split-apply")]).await;
    let log = page.text(&by("log-row"));
    assert!(log.contains("compact") && log.contains("split"), "{log}");
}

#[wasm_bindgen_test]
async fn follower_shows_voters_and_learners() {
    let mut page = mount_fresh("stores=4&replicas=3&via_learner=on").await;
    page.inspect(page.followers()[0], "raft").await;
    page.run_ms(500).await;
    let members = |page: &Page| {
        ["voters", "learners", "outgoing"].map(|id| {
            let is_shown = page.has_element(&format!("[data-field='{id}']"));
            if is_shown { field_value(page, id) } else { String::new() }
        })
    };
    assert_eq!(members(&page), ["S1 S2 S3", "", ""]);

    // The new peer stays a learner while it cannot catch up.
    let groups = vec![(1..4).map(StoreId::new).collect(), vec![StoreId::new(4)]];
    page.act(Action::Partition { groups }).await;
    page.click(&toolbar_button("membership")).await;
    page.click(&by("menu-add-peer-S4")).await;
    page.run_until(|frame| frame.regions[0].learners.first().copied()).await;
    page.run_ms(2_000).await;
    assert_eq!(members(&page), ["S1 S2 S3", "S4", ""]);
}

#[wasm_bindgen_test]
async fn restart_appears_without_moving_other_buttons() {
    let mut page = Page::with_leader("").await;
    let crash = page.find(&toolbar_button("crash"));
    let position = |page: &Page| page.find(&toolbar_button("compact")).get_bounding_client_rect();
    let before = position(&page);
    page.act(Action::Crash { store: page.followers()[0] }).await;
    assert!(page.has_element(&toolbar_button("start")));
    // The same element keeps the focus.
    assert_eq!(page.find(&toolbar_button("crash")), crash);
    assert_eq!(position(&page).top(), before.top());
}
