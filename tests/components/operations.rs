//! Tests of the toolbar's operations, and of how the page shows their results.

use app_logic::text::Lang;
use types::{action::Action, admin::AdminState, id::StoreId};
use wasm_bindgen_test::wasm_bindgen_test;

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
    run_admin_request(&mut page, &[toolbar_button("snapshot")]).await;
    run_admin_request(&mut page, &[toolbar_button("compact")]).await;
    for change in ["remove", "add"] {
        let entry = by(&format!("menu-{change}-peer-{follower}"));
        run_admin_request(&mut page, &[toolbar_button("membership"), entry]).await;
    }
    run_admin_request(&mut page, &[toolbar_button("split"), by("split-apply")]).await;
    assert_eq!(page.frame().region.end, "m".as_bytes());
    assert_eq!(field_value(&page, "conf-ver"), "3");
    assert_eq!(field_value(&page, "version"), "2");
}

#[wasm_bindgen_test]
async fn operations_have_same_names_everywhere() {
    for lang in [Lang::En, Lang::Zh] {
        let mut page = mount_fresh("").await;
        page.set_state(|state| state.appearance.lang = lang).await;
        let leader = store_selector(page.wait_for_leader().await);
        for id in OPERATIONS {
            let name = page.text(&(toolbar_button(id) + " span"));
            page.fire_event(&leader, "contextmenu").await;
            assert_eq!(page.text(&(by(&format!("menu-{id}")) + " span")), name);
            page.press("Escape").await;

            page.press("/").await;
            assert_eq!(page.text(&format!("[data-hit='{id}'] b")), name);
            page.press("Escape").await;

            let (tab, prefix) = match id {
                "crash" => ("tab-store", "inspector"),
                "partition" => ("tab-store", "do"),
                _ => ("tab-raft", "do"),
            };
            page.click(&by(tab)).await;
            let button = format!("{} {}", by("inspector"), by(&format!("{prefix}-{id}")));
            assert_eq!(page.text(&button), name);
        }
    }
}

#[wasm_bindgen_test]
async fn menu_and_inspector_hide_commands_that_make_no_sense() {
    let mut page = mount_fresh("").await;
    let (leader, follower) = (page.wait_for_leader().await, page.followers()[0]);
    for (store, expected) in [(leader, false), (follower, true)] {
        page.fire_event(&store_selector(store), "contextmenu").await;
        assert_eq!(page.has_element(&by("menu-lead")), expected);
        assert_eq!(page.has_element(&by("do-lead")), expected);
        assert!(!page.has_element(&by("menu-start")));
    }
}

#[wasm_bindgen_test]
async fn embed_offers_only_allowed_operations() {
    let page = mount_fresh("embed=1").await;
    assert_eq!(page.find_all(&(by("toolbar") + " button")).len(), 8);
    assert!(page.has_element("[data-key='m']"));
    drop(page);
    let page = mount_fresh("embed=1&allow=crash").await;
    assert_eq!(page.find_all(&(by("toolbar") + " button")).len(), 1);
    assert!(page.has_element(&toolbar_button("crash")) && !page.has_element(&by("ruler")));
}

#[wasm_bindgen_test]
async fn click_splits_shown_region_and_selects_other_region() {
    let mut page = mount_fresh("").await;
    run_admin_request(&mut page, &["[data-key='g']".to_owned()]).await;
    assert_eq!(page.frame().region.end, "g".as_bytes());
    assert!(!page.has_element("[data-key='t']"));
    page.click(&(by("region") + "[data-start='g']")).await;
    assert_eq!(page.take_actions(), []);
    assert!(page.has_element("[data-key='t']"));
}

#[wasm_bindgen_test]
async fn log_marks_compact_and_split_entries() {
    let mut page = mount_fresh("").await;
    page.click(&by("tab-log")).await;
    run_admin_request(&mut page, &[toolbar_button("compact")]).await;
    page.put("apple", "1").await;
    run_admin_request(&mut page, &["[data-key='m']".to_owned()]).await;
    let icons = |selector: &str| -> Vec<String> {
        let icons = page.find_all(selector).into_iter();
        icons.filter_map(|icon| icon.get_attribute("href")).collect()
    };
    assert_eq!(icons(".lm use"), ["#i-compact", "#i-split"]);
    // The scheduler may repeat its request, which adds a split entry that has no effect.
    let mut listed = icons(".lg-text use");
    listed.dedup();
    assert_eq!(listed, ["#i-split", "#i-compact"]);
}

#[wasm_bindgen_test]
async fn follower_shows_voters_and_learners() {
    let mut page = mount_fresh("stores=4&replicas=3&via_learner=on").await;
    page.click(&store_selector(page.followers()[0])).await;
    page.run_ms(500).await;
    let members = |page: &Page| ["voters", "learners", "outgoing"].map(|id| field_value(page, id));
    assert_eq!(members(&page), ["S1 S2 S3", "", ""]);

    // The new peer stays a learner while it cannot catch up.
    let groups = vec![(1..4).map(StoreId::new).collect(), vec![StoreId::new(4)]];
    page.act(Action::Partition { groups }).await;
    page.click(&toolbar_button("membership")).await;
    page.click(&by("menu-add-peer-S4")).await;
    page.run_ms(2_000).await;
    assert_eq!(members(&page), ["S1 S2 S3", "S4", ""]);
}

#[wasm_bindgen_test]
async fn timeline_draws_only_chosen_message_type() {
    let mut page = mount_fresh("").await;
    let drawn = |page: &Page| {
        ["m-vote", "m-append", "m-other"]
            .map(|class| page.has_element(&format!(".ln-msgs .{class}:not([d=''])")))
    };
    assert_eq!(drawn(&page), [true, true, false]);
    for (filter, expected) in [
        ("message-request-vote", [true, false, false]),
        ("message-heartbeat", [false, false, true]),
        ("", [true, true, false]),
    ] {
        page.fill(&by("timeline-filter"), filter).await;
        assert_eq!(drawn(&page), expected, "{filter}");
    }
}

#[wasm_bindgen_test]
async fn passing_checks_share_one_indicator() {
    let page = mount_fresh("").await;
    let shown = ".verdict:not(.is-merged)";
    assert_eq!(page.find_all(shown).len(), 1);
    assert_eq!(page.text(shown), "checks pass");
    let title = page.find(shown).get_attribute("title").unwrap_or_default();
    assert!(title.contains("invariants hold"), "{title}");
    assert!(title.contains(&page.text(&by("check-history"))), "{title}");
}
