//! Tests of how isolated and wiped stores are shown.

use frames::{
    ProcessStatus,
    action::{Action, Identity},
};
use types::{id::StoreId, raft::Role, scheduler::OperatorRequest};
use wasm_bindgen_test::wasm_bindgen_test;

use crate::page::{Page, by, store_selector};

/// Each store is rendered from its local state, even if that state is stale.
#[wasm_bindgen_test]
async fn isolated_leader_is_rendered_from_its_stale_state() {
    let mut page = Page::with_leader("stores=5").await;
    page.put("a", "1").await;
    page.run_ms(500).await;
    let (isolated, others) = (page.wait_for_leader().await, page.followers());
    page.click(&store_selector(isolated)).await;
    let groups = vec![vec![isolated], others.clone()];
    page.act(Action::Partition { groups }).await;
    page.run_until(|frame| {
        let mut stores = frame.stores.iter();
        stores.find(|store| store.id != isolated && store.role == Role::Leader)?;
        Some(())
    })
    .await;
    // Let the new leader report to the scheduler.
    page.run_ms(500).await;

    let (region, key) = (page.frame().region.id, Some("m".into()));
    let request = OperatorRequest::Split { region, key };
    page.act(Action::Operator { request }).await;
    for &id in &others {
        page.wait_for_store(id, |store| store.roles.len() == 2).await;
    }
    assert!(page.text(&store_selector(isolated)).contains("has 1 of the regions, and leads 1"));
    assert!(page.text(&store_selector(others[0])).contains("has 2 of the regions"));
    let inspector = page.text(&by("inspector"));
    assert_eq!(inspector.matches("no reply,").count(), 4, "{inspector}");
}

#[wasm_bindgen_test]
async fn shortcuts_crash_and_restart_a_store() {
    let mut page = Page::with_leader("stores=5").await;
    for key in ["5", "k", "r"] {
        page.press(key).await;
    }
    let restarted = StoreId::new(5);
    page.wait_for_store(restarted, |store| store.status == ProcessStatus::Up).await;
    assert_eq!(page.frame().stores[4].incarnation.get(), 2);
}

#[wasm_bindgen_test]
async fn wiped_store_keeps_position_and_shows_lost_vote() {
    let mut page = Page::with_leader("stores=5&replicas=3").await;
    let wiped = page.followers()[0];
    let position = |page: &Page, id: StoreId| {
        let style = page.find(&store_selector(id)).get_attribute("style");
        style.expect("a store has a position")
    };
    let ids = [1, 2, 3, 4, 5].map(StoreId::new);
    let before = ids.map(|id| position(&page, id));

    page.act(Action::Crash { store: wiped }).await;
    page.act(Action::Wipe { store: wiped, identity: Identity::New }).await;
    let replacement = StoreId::new(6);
    page.wait_for_store(replacement, |store| store.status == ProcessStatus::Up).await;
    let ids = ids.map(|id| if id == wiped { replacement } else { id });
    assert_eq!(ids.map(|id| position(&page, id)), before);
    let description = page.text(&store_selector(replacement));
    assert!(description.contains(&format!("wiped {wiped} is still a voter")), "{description}");
}
