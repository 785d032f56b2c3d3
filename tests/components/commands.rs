//! Tests that each command works through its button, its menu entry and its shortcut, or through
//! the search dialog.

use app_logic::commands::CHANGE_VOTERS;
use frames::{
    ProcessStatus,
    action::{Action, Identity},
};
use types::{
    admin::AdminState,
    id::StoreId,
    raft::Role,
    scheduler::OperatorRequest,
    store::{AdminCommand, AdminRequest},
    time::ClockRate,
    view::CrashMoment,
};
use wasm_bindgen_test::wasm_bindgen_test;

use self::Input::{Button, Key, Menu, Search};
use crate::page::{Page, by, store_selector};

/// A store that starts without a replica.
const SPARE_STORE: StoreId = StoreId::new(4);
/// The ID of the first store that is added to a cluster of five.
const NEW_STORE: StoreId = StoreId::new(6);
/// Enough virtual time for followers and the scheduler to catch up, in milliseconds.
const CATCH_UP_MS: u64 = 500;

/// How the user starts a command.
#[derive(Debug, Clone, Copy)]
enum Input {
    Search,
    Button,
    Menu,
    Key(&'static str),
}

/// Mounts a cluster of five stores, with one key in a region of three replicas. Returns the page,
/// the leader and a follower.
async fn mount_cluster() -> (Page, StoreId, StoreId) {
    let mut page = Page::with_leader("stores=5&replicas=3").await;
    page.put("apple", "1").await;
    page.run_ms(CATCH_UP_MS).await;
    let (leader, follower) = (page.wait_for_leader().await, page.followers()[0]);
    (page, leader, follower)
}

/// Runs `command` on the store `id`, and returns the actions that the page sent.
async fn run_store_command(
    page: &mut Page,
    id: StoreId,
    command: &str,
    input: Input,
) -> Vec<Action> {
    match input {
        Search => page.run_from_search(command, &id.to_string()).await,
        // The store's menu is its button.
        Button | Menu => {
            page.fire_event(&store_selector(id), "contextmenu").await;
            page.click(&by(&format!("menu-{command}"))).await;
        }
        Key(key) => {
            page.press(&id.get().to_string()).await;
            page.press(key).await;
        }
    }
    page.take_actions()
}

/// Runs a command that targets no store, and returns the actions that the page sent.
async fn run_global_command(page: &mut Page, command: &str, input: Input) -> Vec<Action> {
    match input {
        Button | Menu if command == "add-store" => {
            page.click(&by("do-membership")).await;
            assert!(page.text(&by("menu-add-store")).contains("no vote yet"));
            page.click(&by("menu-add-store")).await;
        }
        Button if command == "reset" => page.click(&by("start-over")).await,
        Button if ["balance", "cut-scheduler"].contains(&command) => {
            // An idle scheduler is not on the stage.
            let is_on_stage = page.has_element(&by("scheduler"));
            page.click(&by(if is_on_stage { "scheduler" } else { "more-menu" })).await;
            page.click(&by(&format!("menu-{command}"))).await;
        }
        Button => page.click(&by(&format!("do-{command}"))).await,
        Search => page.run_from_search(command, "").await,
        // Only the toolbar has these.
        Menu if ["partition", "heal", "compact", "split"].contains(&command) => {
            page.click(&by(&format!("do-{command}"))).await;
        }
        Menu => page.click_more(command).await,
        Key(key) => page.press(key).await,
    }
    page.take_actions()
}

/// Returns the action that sends `command` to the peer of the shown region on `store`.
fn admin_action(page: &Page, store: StoreId, command: AdminCommand) -> Action {
    let region = page.frame().region.id;
    let request = AdminRequest { region, command };
    Action::Admin { store, request }
}

const fn operator_action(request: OperatorRequest) -> Action {
    Action::Operator { request }
}

/// Runs until the latest admin request has ended, and asserts that it succeeded.
async fn wait_for_admin_success(page: &mut Page) {
    let state = page.run_until(|frame| {
        let state = frame.admin.last()?.state;
        (!state.is_pending()).then_some(state)
    });
    assert_eq!(state.await, AdminState::Done);
    page.run_ms(CATCH_UP_MS).await;
}

async fn wait_for_status(page: &mut Page, id: StoreId, status: ProcessStatus) {
    page.wait_for_store(id, |store| store.status == status).await;
}

/// Runs until the store `id` reaches a term that is later than every current term.
async fn wait_for_new_term(page: &mut Page, id: StoreId) {
    let term = page.frame().stores.iter().map(|store| store.term).max();
    page.wait_for_store(id, |store| Some(store.term) > term).await;
}

/// The stores of the initial cluster, except `excluded`.
fn other_stores(excluded: StoreId) -> impl Iterator<Item = StoreId> {
    (1..=5).map(StoreId::new).filter(move |id| *id != excluded)
}

fn isolation_action(id: StoreId) -> Action {
    let groups = vec![other_stores(id).collect(), vec![id]];
    Action::Partition { groups }
}

fn block_outgoing_action(id: StoreId) -> Action {
    let links = other_stores(id).map(|to| (id, to)).collect();
    Action::Block { links }
}

#[wasm_bindgen_test]
async fn leader_can_be_crashed_and_started() {
    for (crash, start) in [(Button, Button), (Menu, Menu), (Key("k"), Key("r"))] {
        let (mut page, leader, follower) = mount_cluster().await;
        let sent = run_store_command(&mut page, leader, "crash", crash).await;
        assert_eq!(sent, [Action::Crash { store: leader }], "{crash:?}");
        wait_for_new_term(&mut page, follower).await;
        let sent = run_store_command(&mut page, leader, "start", start).await;
        assert_eq!(sent, [Action::Start { store: leader }], "{start:?}");
        wait_for_status(&mut page, leader, ProcessStatus::Up).await;
    }
}

#[wasm_bindgen_test]
async fn leader_can_be_paused_and_resumed() {
    for input in [Menu, Search] {
        let (mut page, leader, follower) = mount_cluster().await;
        let sent = run_store_command(&mut page, leader, "pause", input).await;
        assert_eq!(sent, [Action::Pause { store: leader }], "{input:?}");
        wait_for_new_term(&mut page, follower).await;
        let sent = run_store_command(&mut page, leader, "pause", input).await;
        assert_eq!(sent, [Action::Resume { store: leader }], "{input:?}");
        wait_for_status(&mut page, leader, ProcessStatus::Up).await;
    }
}

#[wasm_bindgen_test]
async fn slow_clock_command_toggles_clock_rate() {
    let (mut page, _, id) = mount_cluster().await;
    for (input, rate) in [(Button, ClockRate::HALF), (Menu, ClockRate::NORMAL)] {
        let sent = run_store_command(&mut page, id, "slow-clock", input).await;
        assert_eq!(sent, [Action::Drift { store: id, rate }]);
        page.wait_for_store(id, |store| store.clock_rate == rate).await;
    }
}

#[wasm_bindgen_test]
async fn scheduled_crash_is_shown_before_and_after_it_occurs() {
    let (mut page, _, id) = mount_cluster().await;
    let moment = Some(CrashMoment::BeforeVote);
    page.act(Action::CrashAt { store: id, moment }).await;
    page.wait_for_store(id, |store| store.crashes_at == moment).await;
    assert!(page.text(&store_selector(id)).contains("crashes on vote"));

    run_store_command(&mut page, id, "campaign", Menu).await;
    wait_for_status(&mut page, id, ProcessStatus::Crashed).await;
    assert!(page.has_element("[data-notice='Crashed']"));
    page.click(&by("tab-events")).await;
    assert!(page.has_element("[data-fact='crashed']"));
}

#[wasm_bindgen_test]
async fn leader_can_be_isolated_and_network_healed() {
    for (isolate, heal) in [(Button, Button), (Menu, Menu), (Search, Key("h"))] {
        let (mut page, leader, follower) = mount_cluster().await;
        let sent = run_store_command(&mut page, leader, "isolate", isolate).await;
        assert_eq!(sent, [isolation_action(leader)], "{isolate:?}");
        wait_for_new_term(&mut page, follower).await;
        assert_eq!(run_global_command(&mut page, "heal", heal).await, [Action::Heal]);
        page.wait_for_store(leader, |store| store.role == Role::Follower).await;
    }
}

#[wasm_bindgen_test]
async fn partition_tool_separates_selected_store() {
    for (input, button) in
        [(Button, Some("partition-apply")), (Menu, Some("partition-one-way")), (Key("p"), None)]
    {
        let (mut page, leader, _) = mount_cluster().await;
        run_global_command(&mut page, "partition", input).await;
        page.press(&leader.get().to_string()).await;
        let chosen = format!("{}[aria-pressed='true']", store_selector(leader));
        assert!(page.has_element(&chosen), "{input:?}");
        match button {
            Some(button) => page.click(&by(button)).await,
            // A synthetic key press does not activate a button, so click the one that Enter would.
            None => {
                let focused = ui::browser::focused_element().expect("the prompt has the focus");
                let id = focused.get_attribute("data-testid").unwrap_or_default();
                page.click(&by(&id)).await;
            }
        }
        let expected = match button {
            Some("partition-one-way") => block_outgoing_action(leader),
            _ => isolation_action(leader),
        };
        assert_eq!(page.take_actions(), [expected]);
    }
}

#[wasm_bindgen_test]
async fn outgoing_or_incoming_messages_can_be_dropped() {
    for input in [Button, Menu] {
        let (mut page, leader, follower) = mount_cluster().await;
        let sent = run_store_command(&mut page, leader, "mute", input).await;
        assert_eq!(sent, [block_outgoing_action(leader)], "{input:?}");
        wait_for_new_term(&mut page, follower).await;
        assert_eq!(run_global_command(&mut page, "heal", input).await, [Action::Heal]);

        let sent = run_store_command(&mut page, leader, "deafen", input).await;
        let links = other_stores(leader).map(|from| (from, leader)).collect();
        assert_eq!(sent, [Action::Block { links }], "{input:?}");
    }
}

#[wasm_bindgen_test]
async fn campaign_command_starts_election() {
    for input in [Menu, Search] {
        let (mut page, leader, follower) = mount_cluster().await;
        let sent = run_store_command(&mut page, follower, "campaign", input).await;
        let expected = admin_action(&page, follower, AdminCommand::Campaign);
        assert_eq!(sent, [expected], "{input:?}");
        wait_for_new_term(&mut page, leader).await;
    }
}

#[wasm_bindgen_test]
async fn leadership_can_be_transferred() {
    for input in [Menu, Search] {
        let (mut page, _, to) = mount_cluster().await;
        let region = page.frame().region.id;
        let sent = run_store_command(&mut page, to, "lead", input).await;
        let request = OperatorRequest::TransferLeader { region, to };
        assert_eq!(sent, [operator_action(request)], "{input:?}");
        wait_for_admin_success(&mut page).await;
        assert_eq!(page.data_attr(&store_selector(to), "role"), "leader");
    }
}

#[wasm_bindgen_test]
async fn manual_snapshot_replaces_log_of_follower() {
    for input in [Button, Menu] {
        let (mut page, leader, follower) = mount_cluster().await;
        let frame = page.frame();
        let to = frame.region.peer_on(follower).expect("a member").id;
        let sent = run_store_command(&mut page, follower, "snapshot", input).await;
        let expected = admin_action(&page, leader, AdminCommand::SendSnapshot { to });
        assert_eq!(sent, [expected], "{input:?}");
        let commit = frame.stores.iter().map(|store| store.commit).max();
        page.wait_for_store(follower, |store| Some(store.truncated.index) > commit).await;
    }
}

#[wasm_bindgen_test]
async fn compact_command_truncates_log_of_follower() {
    for input in [Button, Menu, Key("c")] {
        let (mut page, leader, follower) = mount_cluster().await;
        let commit = page.frame().stores.iter().map(|store| store.commit).max();
        let sent = run_global_command(&mut page, "compact", input).await;
        let expected = admin_action(&page, leader, AdminCommand::CompactLog { keep: 0 });
        assert_eq!(sent, [expected], "{input:?}");
        page.wait_for_store(follower, |store| Some(store.truncated.index) >= commit).await;
    }
}

#[wasm_bindgen_test]
async fn peer_can_be_added_and_removed() {
    for input in [Button, Menu] {
        let (mut page, ..) = mount_cluster().await;
        run_store_command(&mut page, SPARE_STORE, "add-peer", input).await;
        wait_for_admin_success(&mut page).await;
        assert_eq!(page.data_attr(&store_selector(SPARE_STORE), "role"), "follower", "{input:?}");

        run_store_command(&mut page, SPARE_STORE, "remove-peer", input).await;
        page.wait_for_store(SPARE_STORE, |store| store.peer.is_none()).await;
        assert_eq!(page.data_attr(&store_selector(SPARE_STORE), "role"), "none", "{input:?}");
    }
}

#[wasm_bindgen_test]
async fn voter_change_pauses_in_joint_consensus() {
    let (mut page, leader, removed) = mount_cluster().await;
    page.run_from_search(CHANGE_VOTERS.id, "").await;
    for id in [removed, SPARE_STORE] {
        page.press(&id.get().to_string()).await;
    }
    page.click(&by("voters-apply")).await;
    page.run_until(|frame| (!frame.pace.running).then_some(())).await;
    let has_voter = |set: &str, id: StoreId| {
        page.has_element(&format!("[data-set='{set}'][data-store='{}']", id.get()))
    };
    assert!(has_voter("joint-old", removed) && !has_voter("joint-new", removed));
    assert!(has_voter("joint-new", SPARE_STORE) && !has_voter("joint-old", SPARE_STORE));
    // Only the leader has applied the joint configuration so far.
    page.inspect(leader, "raft").await;
    let field = |id| page.data_attr(&format!("[data-field='{id}']"), "value");
    assert_eq!(field("outgoing"), "S1 S2 S3");
    assert!(field("voters").contains("S4") && !field("voters").contains(&removed.to_string()));

    page.wait_for_store(removed, |store| store.peer.is_none()).await;
    page.click(&by("tab-events")).await;
    let events = page.text(&by("feed"));
    assert!(events.contains("old voters and"), "{events}");
}

#[wasm_bindgen_test]
async fn region_is_split_at_entered_key() {
    for input in [Button, Menu, Key("s")] {
        let (mut page, ..) = mount_cluster().await;
        let (region, key) = (page.frame().region.id, Some("m".into()));
        run_global_command(&mut page, "split", input).await;
        page.fill(&by("split-key"), "m").await;
        page.click(&by("split-apply")).await;
        let request = OperatorRequest::Split { region, key };
        assert_eq!(page.take_actions(), [operator_action(request)]);
        wait_for_admin_success(&mut page).await;
        assert_eq!(page.find_all(&by("region")).len(), 2);
    }
}

#[wasm_bindgen_test]
async fn added_store_stays_empty_until_balancing_is_enabled() {
    for (add, balance) in [(Button, Button), (Menu, Menu), (Search, Search)] {
        let (mut page, ..) = mount_cluster().await;
        // The left half keeps the region ID, so the keys must be in descending order.
        for key in ["f", "e", "d", "c", "b"] {
            let (region, key) = (page.frame().region.id, Some(key.into()));
            let split = OperatorRequest::Split { region, key };
            page.act(operator_action(split)).await;
            wait_for_admin_success(&mut page).await;
        }
        let sent = run_global_command(&mut page, "add-store", add).await;
        assert_eq!(sent, [Action::AddStore], "{add:?}");
        page.run_ms(1_500).await;
        assert_eq!(page.data_attr(&store_selector(NEW_STORE), "status"), "up");
        assert!(!page.has_element(&format!(
            "{} {}",
            store_selector(NEW_STORE),
            by("store-region")
        )));

        run_global_command(&mut page, "balance", balance).await;
        assert_eq!(page.data_attr(&by("scheduler"), "balance"), "true");
        page.wait_for_store(NEW_STORE, |store| store.regions > 0).await;
        run_global_command(&mut page, "balance", balance).await;
        assert!(!page.has_element(&(by("scheduler") + "[data-balance='true']")));
    }
}

#[wasm_bindgen_test]
async fn wiped_store_is_replaced_after_confirmation() {
    for input in [Button, Menu] {
        let (mut page, ..) = mount_cluster().await;
        page.act(Action::Crash { store: SPARE_STORE }).await;
        let sent = run_store_command(&mut page, SPARE_STORE, "wipe", input).await;
        assert!(sent.is_empty(), "{sent:?}");
        page.click(&by("confirm-yes")).await;
        let wipe = Action::Wipe { store: SPARE_STORE, identity: Identity::New };
        assert_eq!(page.take_actions(), [wipe]);
        wait_for_status(&mut page, NEW_STORE, ProcessStatus::Up).await;
        assert!(!page.has_element(&store_selector(SPARE_STORE)));
    }
}

#[wasm_bindgen_test]
async fn drained_store_can_be_reused_or_removed() {
    for input in [Button, Menu] {
        let mut page = Page::with_leader("stores=4&replicas=3").await;
        page.run_ms(CATCH_UP_MS).await;
        run_global_command(&mut page, "repair", Menu).await;
        let reused = page.followers()[0];
        run_store_command(&mut page, reused, "empty", input).await;
        page.wait_for_store(reused, |store| store.regions == 0).await;
        page.run_ms(CATCH_UP_MS).await;
        run_store_command(&mut page, reused, "reuse", input).await;

        // The reused store is the only one to which this replica can move.
        run_store_command(&mut page, SPARE_STORE, "empty", input).await;
        page.wait_for_store(SPARE_STORE, |store| store.regions == 0).await;
        page.run_ms(CATCH_UP_MS).await;
        assert!(page.frame().region.peer_on(reused).is_some(), "{input:?}");

        run_store_command(&mut page, SPARE_STORE, "remove-store", input).await;
        page.click(&by("confirm-yes")).await;
        assert_eq!(page.take_actions(), [Action::RemoveStore { store: SPARE_STORE }]);
        assert!(!page.has_element(&store_selector(SPARE_STORE)));
    }
}

#[wasm_bindgen_test]
async fn cluster_is_reset_after_confirmation() {
    let (mut page, ..) = mount_cluster().await;
    run_global_command(&mut page, "reset", Button).await;
    assert!(!page.frame().operations.is_empty());
    page.click(&by("confirm-yes")).await;
    assert!(page.frame().operations.is_empty());
}

#[wasm_bindgen_test]
async fn isolated_scheduler_defers_requests_without_blocking_writes() {
    for input in [Button, Menu] {
        let (mut page, ..) = mount_cluster().await;
        run_global_command(&mut page, "cut-scheduler", input).await;
        assert_eq!(page.data_attr(&by("scheduler"), "cut"), "true", "{input:?}");
        run_store_command(&mut page, SPARE_STORE, "add-peer", input).await;
        // A connected scheduler would receive ten region heartbeats in this time.
        page.run_ms(1_000).await;
        page.put("apple", "2").await;
        assert_eq!(page.data_attr(&store_selector(SPARE_STORE), "role"), "none");

        run_global_command(&mut page, "cut-scheduler", input).await;
        assert!(!page.has_element(&(by("scheduler") + "[data-cut='true']")), "{input:?}");
        page.wait_for_store(SPARE_STORE, |store| store.peer.is_some()).await;
    }
}

#[wasm_bindgen_test]
async fn search_runs_fault_and_workload_commands() {
    let (mut page, _, id) = mount_cluster().await;
    let name = id.to_string();
    let name = name.as_str();
    for (command, target, expected) in [
        ("slow-clock", name, "drift"),
        ("fast-clock", name, "drift"),
        ("slow-link", name, "link"),
        ("lossy-link", name, "link"),
        ("one-way", name, "block"),
        ("usual-link", name, "link"),
        ("start-workload", "", "workload"),
        ("stop-workload", "", "workload"),
    ] {
        page.run_from_search(command, target).await;
        let sent: Vec<&str> = page.take_actions().iter().map(Into::into).collect();
        assert!(sent.contains(&expected), "{command} sent {sent:?}");
    }
}
