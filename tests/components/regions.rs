//! Tests of the key space, and of the commands for regions and the scheduler.

use frames::{Frame, ProcessStatus, action::Action};
use types::{id::StoreId, scheduler::OperatorRequest};
use wasm_bindgen_test::wasm_bindgen_test;

use crate::page::{Page, by, store_selector};

/// Mounts the page, writes two keys, and runs until the scheduler knows the first region.
async fn mount_with_keys(query: &str) -> Page {
    let mut page = Page::with_leader(query).await;
    page.put("apple", "1").await;
    page.put("pear", "2").await;
    page.run_ms(1_000).await;
    page
}

/// Runs until the region has split, and both regions have a leader.
async fn wait_for_split(page: &mut Page) {
    page.run_until(|frame| {
        let with_leader = frame.regions.iter().filter_map(|entry| entry.leader);
        (with_leader.count() == 2).then_some(())
    })
    .await;
}

/// Asserts that the key space shows two regions split at `m`, each with its epoch and its leader.
fn assert_key_space_shows_split(page: &Page) {
    assert_eq!(page.find_all(&by("region")).len(), 2);
    let frame = page.frame();
    for (entry, (start, end)) in frame.regions.iter().zip([("", "m"), ("m", "")]) {
        let segment = format!("{}[data-region='{}']", by("region"), entry.region.id.get());
        let shown = ["start", "end", "epoch", "leader"].map(|name| page.data_attr(&segment, name));
        let epoch = entry.region.epoch.to_string();
        let leader = entry.leader.expect("the region has a leader");
        let leader = leader.get().to_string();
        assert_eq!(shown, [start, end, epoch.as_str(), leader.as_str()]);
    }
}

#[wasm_bindgen_test]
async fn split_form_adds_region_to_key_space() {
    let mut page = mount_with_keys("replicas=3").await;
    let (region, key) = (page.frame().region.id, Some("m".into()));
    page.click(&by("do-split")).await;
    page.fill(&by("split-key"), "m").await;
    page.click(&by("split-apply")).await;
    let request = OperatorRequest::Split { region, key };
    assert_eq!(page.take_actions(), [Action::Operator { request }]);
    assert_eq!(page.find_all(&by("region")).len(), 1);
    assert_eq!(page.text(&by("split-mark")), "split m");
    wait_for_split(&mut page).await;
    assert_key_space_shows_split(&page);
    assert!(!page.has_element(&by("split-mark")));
    assert_eq!(page.data_attr(".region--parted", "start"), "m");

    page.click(&(by("region") + "[data-start='m']")).await;
    assert_eq!(page.frame().region.start, "m".as_bytes());
    page.press("f").await;
    assert!(page.has_element(&by("presenter")));
    assert_key_space_shows_split(&page);
}

#[wasm_bindgen_test]
async fn region_bar_only_selects_and_the_menu_merges() {
    // Slow links keep the region frozen for longer than a frame.
    let mut page = mount_with_keys("replicas=3&latency_ms_min=40&latency_ms_max=40").await;
    page.press("s").await;
    page.click(&by("split-apply")).await;
    wait_for_split(&mut page).await;
    let right = page.frame().regions[1].region.id;
    page.take_actions();
    for part in page.find_all(&format!("{}[aria-selected='true'] *", by("region"))) {
        wasm_bindgen::JsCast::unchecked_into::<web_sys::HtmlElement>(part).click();
    }
    page.run_ms(10).await;
    assert_eq!(page.take_actions(), []);
    page.click_more("merge").await;
    page.run_until(|frame| frame.regions[0].is_frozen.then_some(())).await;
    assert_eq!(page.data_attr(&by("region"), "status"), "frozen");
    assert!(page.text(&by("report-title")).contains("is frozen while it merges"));
    page.run_until(|frame| (frame.regions.len() == 1).then_some(())).await;
    let region = page.frame().region.clone();
    assert_eq!((region.id, region.start.len(), region.end.len()), (right, 0, 0));
}

#[wasm_bindgen_test]
async fn first_split_adds_no_scheduler_controls() {
    let mut page = mount_with_keys("").await;
    assert!(!page.has_element(&by("region-list")) && !page.has_element(&by("scheduler")));
    page.press("s").await;
    page.fill(&by("split-key"), "m").await;
    page.click(&by("split-apply")).await;
    wait_for_split(&mut page).await;
    assert_key_space_shows_split(&page);
    // The scheduler is on the stage only while it acts.
    page.run_ms(5_000).await;
    assert!(!page.has_element(&by("scheduler")));

    page.click(&by("more-menu")).await;
    assert!(page.has_element(&by("menu-balance")));
}

#[wasm_bindgen_test]
async fn store_menu_adds_peer_that_catches_up() {
    let mut page = mount_with_keys("replicas=3").await;
    let leader = page.wait_for_leader().await;
    let frame = page.frame();
    let spare = frame.stores.iter().find(|other| other.peer.is_none());
    let spare = spare.expect("two stores have no peer").id;
    assert_eq!(page.data_attr(&store_selector(spare), "role"), "none");
    page.fire_event(&store_selector(spare), "contextmenu").await;
    page.click(&by("menu-add-peer")).await;
    let request = OperatorRequest::AddPeer { region: frame.region.id, store: spare };
    assert_eq!(page.take_actions(), [Action::Operator { request }]);

    page.run_ms(5_000).await;
    assert_eq!(page.data_attr(&store_selector(spare), "role"), "follower");
    let commit = page.data_attr(&store_selector(leader), "commit");
    assert_eq!(page.data_attr(&store_selector(spare), "applied"), commit);
}

#[wasm_bindgen_test]
async fn store_menu_transfers_leadership() {
    let mut page = mount_with_keys("replicas=3").await;
    let (region, to) = (page.frame().region.id, page.followers()[0]);
    page.fire_event(&store_selector(to), "contextmenu").await;
    page.click(&by("menu-lead")).await;
    let request = OperatorRequest::TransferLeader { region, to };
    assert_eq!(page.take_actions(), [Action::Operator { request }]);
    page.run_ms(2_000).await;
    assert_eq!(page.data_attr(&store_selector(to), "role"), "leader");
}

#[wasm_bindgen_test]
async fn inspector_shows_compacted_index_and_follower_progress() {
    let mut page = mount_with_keys("replicas=3").await;
    let leader = page.wait_for_leader().await;
    let commit = page.data_attr(&store_selector(leader), "commit");
    page.click(&by("do-compact")).await;
    page.run_ms(1_000).await;
    for id in [page.followers()[0], leader] {
        page.inspect(id, "raft").await;
        let truncated = page.data_attr("[data-field='truncated']", "value");
        assert!(truncated.starts_with(&commit), "{id}: {truncated}");
    }

    let last = page.data_attr(&store_selector(leader), "last");
    let caught_up = format!("{}[data-match='{last}']", by("progress"));
    assert_eq!(page.find_all(&caught_up).len(), page.followers().len());
}

#[wasm_bindgen_test]
async fn rejected_scheduler_request_shows_reason() {
    let mut page = mount_with_keys("replicas=3").await;
    page.click_more("cancel").await;
    page.run_ms(1_000).await;
    let text = page.text(&by("report-details"));
    assert!(text.contains("already in the requested state"), "{text}");
}

#[wasm_bindgen_test]
async fn split_is_disabled_while_scheduler_is_down() {
    let mut page = mount_with_keys("replicas=3").await;
    let disabled_split = by("do-split") + "[aria-disabled='true']";
    page.click_more("scheduler-power").await;
    assert_eq!(page.data_attr(&by("scheduler"), "status"), "crashed");
    assert!(page.has_element(&format!("{disabled_split}[title*='the scheduler is down']")));
    // Writes do not need the scheduler.
    page.put("plum", "3").await;

    page.click_more("scheduler-power").await;
    let store = StoreId::SCHEDULER;
    let expected = [Action::Crash { store }, Action::Start { store }];
    assert_eq!(page.take_actions(), expected);
    let is_up = |frame: &Frame| (frame.scheduler == Some(ProcessStatus::Up)).then_some(());
    page.run_until(is_up).await;
    assert!(page.has_element(&by("do-split")) && !page.has_element(&disabled_split));
}
