//! Tests of the *Steps* tab, on a replay of the simulated cluster.

use app_logic::{Msg, commands, features::steps::StepsMsg};
use frames::{MessageDetail, action::Action};
use types::{scheduler::OperatorRequest, store::Command};
use wasm_bindgen_test::wasm_bindgen_test;

use crate::page::{Page, by};

/// Writes a value with the toolbar, and opens its steps from the caption.
async fn open_steps_of_write(query: &str) -> Page {
    let mut page = Page::with_leader(query).await;
    page.enable_replays();
    page.dispatch(Msg::Run(commands::WRITE.command())).await;
    page.run_ms(1_000).await;
    page.click(&format!("{} {}", by("caption"), by("steps-open"))).await;
    page
}

async fn go_to(page: &mut Page, name: &str) {
    page.click(&format!("{}[data-step='{name}'] button", by("operation-step"))).await;
}

fn current_step(page: &Page) -> String {
    page.text(&format!("{}[aria-current]", by("operation-step")))
}

#[wasm_bindgen_test]
async fn write_shows_ready_rows_and_tinykv_function() {
    let mut page = open_steps_of_write("stores=3&scheduler=off").await;
    page.click(&by("player-next")).await;
    assert!(page.text(&by("report-title")).contains("keeps its callback"));
    assert!(page.text(&by("step-course")).contains("proposeRaftCommand"));
    page.click(&by("player-next")).await;
    assert!(page.text(&by("step-fields")).contains("messages [2 × Append]"));

    go_to(&mut page, "sent").await;
    assert!(page.text(&by("step-course")).contains("TinyKV differs: a leader persists first"));

    go_to(&mut page, "write-log").await;
    let step = current_step(&page);
    for part in ["put x=1", "RaftLocalState", "last_index", "SaveReadyState", "storage/mod.rs"] {
        assert!(step.contains(part), "{part}: {step}");
    }
    assert!(!step.contains("transaction counter"), "{step}");
    page.click(&by("home")).await;
    assert!(!page.has_element(&by("past")) && !page.has_element(&by("tab-steps")));
}

#[wasm_bindgen_test]
async fn selected_no_op_explains_itself() {
    let mut page = Page::with_leader("stores=3").await;
    page.enable_replays();
    page.run_ms(500).await;
    page.click(&by("cell")).await;
    let details = page.text(&by("report-details"));
    assert!(details.contains("an empty entry, a no-op"), "{details}");
}

#[wasm_bindgen_test]
async fn follower_acknowledges_after_its_transaction() {
    let mut page = open_steps_of_write("stores=3&scheduler=off").await;
    let side = page.read(|model| {
        model.session.newest_frame().and_then(|frame| {
            frame.stores.iter().find(|store| store.leader != Some(store.id)).map(|store| store.id)
        })
    });
    page.dispatch(StepsMsg::Side(side)).await;
    go_to(&mut page, "sent").await;
    assert!(current_step(&page).contains("waited for the transaction"));
}

#[wasm_bindgen_test]
async fn crash_here_agrees_with_the_messages_on_the_stage() {
    let mut page = open_steps_of_write("stores=3&scheduler=off").await;
    for (step, appends, verdict) in [
        ("ready", 0, "The write is lost. It was only in the memory of"),
        ("sent", 2, "The write survives."),
    ] {
        go_to(&mut page, step).await;
        let under_way = page.read(|model| {
            let messages = model.cluster().frame.into_iter().flat_map(|frame| &frame.messages);
            messages.filter(|message| matches!(message.detail, MessageDetail::Entries(..))).count()
        });
        assert_eq!(under_way, appends, "{step}");
        page.click(&by("steps-crash")).await;
        let text = page.text(&by("steps-verdict"));
        assert!(text.starts_with(verdict) && text.contains("does not know"), "{text}");
    }
}

#[wasm_bindgen_test]
async fn crash_empties_the_memory_and_keeps_the_disk() {
    let mut page = open_steps_of_write("stores=3&scheduler=off").await;
    go_to(&mut page, "sent").await;
    page.click(&by("steps-crash")).await;
    let [memory, disk] = ["step-memory", "step-disk"].map(|id| page.text(&by(id)));
    assert!(memory.contains("callbacks 1") && !memory.contains("RaftLocalState"), "{memory}");
    assert!(disk.contains("RaftLocalState") && !disk.contains("callbacks"), "{disk}");
}

#[wasm_bindgen_test]
async fn mit_preset_names_the_functions_of_its_course() {
    let mut page = open_steps_of_write("stores=3&preset=mit6824").await;
    go_to(&mut page, "write-log").await;
    assert!(page.text(&by("step-course")).starts_with("In 6.5840: Raft.persist"));
}

#[wasm_bindgen_test]
async fn membership_change_opens_at_the_store_that_leaves_or_joins() {
    let mut page = Page::with_leader("stores=5&scheduler=on").await;
    page.enable_replays();
    let (region, store) = (page.frame().region.id, page.followers()[0]);
    for (request, word) in [
        (OperatorRequest::RemovePeer { region, store }, "destroyPeer"),
        (OperatorRequest::AddPeer { region, store }, "maybeCreatePeer"),
    ] {
        page.dispatch(Msg::Act(Action::Operator { request })).await;
        page.run_ms(2_000).await;
        page.click(&format!("{} {}", by("caption"), by("steps-open"))).await;
        assert!(current_step(&page).contains(word), "{}", current_step(&page));
        page.click(&by("home")).await;
    }
}

#[wasm_bindgen_test]
async fn first_write_to_a_moved_key_opens_at_the_rejection() {
    let mut page = Page::with_leader("stores=3&scheduler=on").await;
    page.enable_replays();
    let request = OperatorRequest::Split { region: page.frame().region.id, key: Some("m".into()) };
    let write = Action::Submit { command: Command::put("x", "1"), via: None };
    for action in [Action::Operator { request }, write] {
        page.dispatch(Msg::Act(action)).await;
        page.run_ms(2_000).await;
    }
    page.click(&format!("{} {}", by("caption"), by("steps-open"))).await;
    let step = current_step(&page);
    for part in ["ErrEpochNotMatch", "util.CheckRegionEpoch", "raftstore/src/apply.rs"] {
        assert!(step.contains(part), "{part}: {step}");
    }
}
