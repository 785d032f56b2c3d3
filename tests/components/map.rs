//! Tests of the region map.

use frames::{Frame, action::Action};
use types::{
    admin::AdminState,
    id::{RegionId, StoreId},
    scheduler::OperatorRequest,
};
use wasm_bindgen_test::wasm_bindgen_test;

use crate::page::{Page, by};

fn cell(store: StoreId, region: RegionId) -> String {
    format!("{}[data-store='{}'][data-region='{}']", by("map-cell"), store.get(), region.get())
}

fn store_header(store: StoreId) -> String {
    format!("{}[data-store='{}']", by("map-store"), store.get())
}

fn region_header(region: RegionId) -> String {
    format!("{}[data-region='{}']", by("map-region"), region.get())
}

fn tool(id: &str) -> String {
    format!("{} {}", by("toolbar"), by(&format!("do-{id}")))
}

fn has_two_leaders(frame: &Frame) -> Option<()> {
    (frame.regions.iter().filter_map(|entry| entry.leader).count() == 2).then_some(())
}

/// Shows the map of five stores, three of which have both regions. Returns the right region, which
/// is not the displayed one.
async fn mount_map() -> (Page, RegionId) {
    let mut page = Page::with_leader("replicas=3").await;
    page.put("apple", "1").await;
    page.put("pear", "2").await;
    page.run_ms(1_000).await;
    let request = OperatorRequest::Split { region: page.frame().region.id, key: Some("m".into()) };
    page.act(Action::Operator { request }).await;
    page.run_until(has_two_leaders).await;
    page.run_ms(1_000).await;
    page.click(&by("stage-mode-map")).await;
    let [left, right] = [0, 1].map(|index| page.frame().regions[index].region.id);
    if page.frame().region.id != left {
        page.click(&region_header(left)).await;
    }
    (page, right)
}

fn follower_of(page: &Page, region: RegionId) -> StoreId {
    let frame = page.frame();
    let entry = frame.regions.iter().find(|entry| entry.region.id == region);
    let entry = entry.expect("the region exists");
    let mut stores = entry.replicas.iter().map(|replica| replica.store);
    stores.find(|store| Some(*store) != entry.leader).expect("the region has a follower")
}

/// Asserts that the page has sent one request about `region`, and runs until it has succeeded.
async fn finish_request(page: &mut Page, region: RegionId) {
    let regions: Vec<_> = page.take_actions().iter().map(Action::region).collect();
    assert_eq!(regions, [Some(region)]);
    page.run_until(|frame| (frame.admin.last()?.state == AdminState::Done).then_some(())).await;
    page.run_ms(1_000).await;
}

async fn press_keys(page: &mut Page, keys: &[&str]) {
    for key in keys {
        page.press(key).await;
    }
}

#[wasm_bindgen_test]
async fn cells_show_roles_and_keys_of_their_region() {
    let (page, right) = mount_map().await;
    let leader = page.frame().regions[1].leader.expect("the region has a leader");
    assert_eq!(page.data_attr(&cell(leader, right), "role"), "leader");
    let description = page.find(&cell(leader, page.frame().region.id)).get_attribute("title");
    let description = description.expect("a cell has a label");
    assert!(description.contains("apple") && !description.contains("pear"), "{description}");
    assert_eq!(page.find_all(&(by("map-cell") + "[data-role='none']")).len(), 4);
    assert_eq!(page.find_all(&(by("map") + " [tabindex='0']")).len(), 1);
}

#[wasm_bindgen_test]
async fn faults_work_by_click() {
    let (mut page, right) = mount_map().await;
    let [first, second] = [1, 2].map(StoreId::new);
    for store in [first, second] {
        page.click(&tool("crash")).await;
        page.click(&cell(store, right)).await;
        assert_eq!(page.take_actions(), [Action::Crash { store }]);
    }
    assert_eq!(page.data_attr(&cell(first, right), "role"), "on-disk");
    assert_eq!(page.data_attr(&region_header(right), "status"), "no-quorum");
    assert!(page.text(&by("map-outage")).contains(&right.to_string()));

    page.click(&tool("start")).await;
    page.click(&store_header(first)).await;
    assert_eq!(page.take_actions(), [Action::Start { store: first }]);
    page.run_until(has_two_leaders).await;
    assert!(!page.has_element(&by("map-outage")));

    page.click(&tool("partition")).await;
    page.click(&store_header(first)).await;
    page.click(&by("partition-apply")).await;
    assert_eq!(page.find_all(&by("map-side")).len(), 5);
    assert_eq!(page.data_attr(&region_header(right), "status"), "no-quorum");
}

#[wasm_bindgen_test]
async fn faults_work_by_keyboard() {
    let (mut page, _) = mount_map().await;
    let store = StoreId::new(2);
    page.click(&tool("crash")).await;
    page.focus(&(by("map") + " [tabindex='0']"));
    press_keys(&mut page, &["ArrowDown", "ArrowDown", "Enter"]).await;
    assert_eq!(page.take_actions(), [Action::Crash { store }]);

    page.click(&tool("partition")).await;
    page.focus(&(by("map") + " [tabindex='0']"));
    press_keys(&mut page, &["ArrowDown", " ", "Enter"]).await;
    let groups = vec![[1, 2, 4, 5].map(StoreId::new).to_vec(), vec![StoreId::new(3)]];
    assert_eq!(page.take_actions(), [Action::Partition { groups }]);
}

#[wasm_bindgen_test]
async fn region_operations_act_on_clicked_column() {
    let (mut page, right) = mount_map().await;
    let follower = follower_of(&page, right);
    page.click(&tool("snapshot")).await;
    page.click(&cell(follower, right)).await;
    assert_eq!(page.take_actions(), []);
    page.click(&by("pick-apply")).await;
    page.run_until(|frame| frame.snapshot_to(right, follower).map(drop)).await;
    assert!(page.text(&by("map-snapshot")).contains("pear"));
    finish_request(&mut page, right).await;

    page.click(&tool("compact")).await;
    finish_request(&mut page, right).await;

    page.click(&tool("membership")).await;
    page.click(&by(&format!("menu-remove-peer-{follower}"))).await;
    finish_request(&mut page, right).await;
    assert_eq!(page.data_attr(&cell(follower, right), "role"), "none");

    page.click(&tool("split")).await;
    page.fill(&by("split-key"), "t").await;
    page.click(&by("split-apply")).await;
    finish_request(&mut page, right).await;
    assert_eq!(page.find_all(&by("map-region")).len(), 3);
}

#[wasm_bindgen_test]
async fn crowded_map_counts_its_regions() {
    let (mut page, _) = mount_map().await;
    for key in 'b'..='l' {
        let key = Some(key.to_string().into());
        let region = page.frame().regions.iter().rev().nth(1).expect("m is a boundary").region.id;
        page.act(Action::Operator { request: OperatorRequest::Split { region, key } }).await;
        page.run_ms(1_500).await;
    }
    assert_eq!(page.text(&by("map-count")), "13 regions");
}

#[wasm_bindgen_test]
async fn region_operations_act_on_column_chosen_by_keyboard() {
    let (mut page, right) = mount_map().await;
    let follower = follower_of(&page, right);
    page.click(&tool("snapshot")).await;
    page.focus(&(by("map") + " [tabindex='0']"));
    page.press("End").await;
    for _ in 0..follower.get() {
        page.press("ArrowDown").await;
    }
    page.press("Enter").await;
    finish_request(&mut page, right).await;

    // Enter on an empty cell offers to add a member.
    page.focus(&cell(StoreId::new(5), right));
    page.press("Enter").await;
    page.click(&by("menu-add-peer")).await;
    finish_request(&mut page, right).await;

    page.focus(&region_header(right));
    page.press("Enter").await;
    page.click(&tool("compact")).await;
    finish_request(&mut page, right).await;

    // A synthetic key press neither types nor submits a form.
    page.press("s").await;
    page.fill(&by("split-key"), "t").await;
    page.click(&by("split-apply")).await;
    finish_request(&mut page, right).await;
}

#[wasm_bindgen_test]
async fn replica_moves_to_added_store() {
    let (mut page, right) = mount_map().await;
    page.click(&by("map-add-store")).await;
    assert_eq!(page.take_actions(), [Action::AddStore]);
    page.run_ms(2_000).await;
    let from = follower_of(&page, right);
    let to = page.frame().stores.last().expect("the cluster has stores").id;
    page.click(&cell(to, right)).await;
    page.click(&by(&format!("menu-move-from-{}", from.get()))).await;
    assert_eq!(page.data_attr(&cell(from, right), "note"), "leaving");
    finish_request(&mut page, right).await;
    let roles = [from, to].map(|store| page.data_attr(&cell(store, right), "role"));
    assert_eq!(roles, ["none", "follower"]);
}

#[wasm_bindgen_test]
async fn buttons_switch_on_balancing_and_repair() {
    let (mut page, _) = mount_map().await;
    for id in ["map-balance", "map-repair"] {
        page.click(&by(id)).await;
        assert!(page.has_element(&(by(id) + "[aria-pressed='true']")), "{id}");
    }
    let settings = page.frame().settings;
    assert!(settings.balance_region && settings.repair);
}

#[wasm_bindgen_test]
async fn client_row_shows_an_old_route_until_the_refusal() {
    let (mut page, _) = mount_map().await;
    let mark = format!("{} {}", by("map-client"), by("map-own-epoch"));
    assert_eq!(page.text(&mark), "version 1");
    assert_eq!(page.find_all(&by("map-own-epoch")).len(), 1, "the replicas agree");
    assert!(!page.has_element(&by("map-records")), "the scheduler agrees");

    page.put("pear", "3").await;
    page.run_ms(1_000).await;
    assert!(!page.has_element(&mark));
    let request = page.text(&by("map-request"));
    assert!(request.contains("EpochNotMatch") && request.contains("version 2"), "{request}");
    page.click(&by("stage-mode-ring")).await;
    assert!(page.text(&by("client-refusal")).ends_with(": EpochNotMatch"));
}
