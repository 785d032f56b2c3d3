//! Tests of the menu of an in-flight message.

use app_logic::{Event, Msg, features::stage::MessageMsg};
use frames::action::{Action, MessageAction};
use types::{event::OutputId, raft::MessageKind};
use wasm_bindgen_test::wasm_bindgen_test;

use crate::page::{Page, by};

/// Opens the menu of the message that is due first, and returns the page and that message's ID.
async fn open_message_menu() -> (Page, OutputId) {
    // The latency exceeds the frame interval, so that every message appears in a frame.
    let mut page = Page::with_leader("scheduler=off&latency_ms_min=60&latency_ms_max=70").await;
    page.run_until(|frame| (frame.messages.len() > 1).then_some(())).await;
    page.press("n").await;
    let frame = page.frame();
    let messages = frame.messages.iter();
    let first = messages.min_by_key(|message| (message.due, message.id));
    (page, first.expect("messages are in flight").id)
}

fn message_action(id: OutputId, action: MessageAction) -> Action {
    Action::Message { id, duplicate: false, action }
}

#[wasm_bindgen_test]
async fn drop_button_removes_only_selected_message() {
    let (mut page, id) = open_message_menu().await;
    let mut others = page.frame().messages.clone();
    others.retain(|message| message.id != id);
    page.click(&by("menu-drop")).await;
    let expected = message_action(id, MessageAction::Drop);
    assert_eq!(page.take_actions(), [expected]);
    assert_eq!(page.frame().messages, others);
}

#[wasm_bindgen_test]
async fn delay_button_delays_selected_message() {
    let (mut page, id) = open_message_menu().await;
    page.click(&by("menu-delay-2000")).await;
    let expected = message_action(id, MessageAction::Delay { ms: 2_000 });
    assert_eq!(page.take_actions(), [expected]);
}

#[wasm_bindgen_test]
async fn held_message_can_be_released_but_not_delayed() {
    let (mut page, id) = open_message_menu().await;
    page.click(&by("menu-hold")).await;
    let select = Msg::Message(MessageMsg::Select((id, false)));
    page.inject_event(Event::Msg(select)).await;
    assert!(page.has_element(&(by("menu-delay") + "[aria-disabled='true']")));
    page.click(&by("menu-release")).await;
    let expected = [MessageAction::Hold, MessageAction::Release];
    let expected = expected.map(|action| message_action(id, action));
    assert_eq!(page.take_actions(), expected);
}

#[wasm_bindgen_test]
async fn delivered_append_says_why_it_was_accepted() {
    let mut page = Page::with_leader("scheduler=off&latency_ms_min=60&latency_ms_max=70").await;
    page.run_ms(1_000).await;
    let previous = page.frame().stores[0].last.index;
    page.click(&by("do-write")).await;
    let append = page
        .run_until(|frame| {
            frame.messages.iter().find(|message| message.kind == MessageKind::Append).cloned()
        })
        .await;
    page.dispatch(MessageMsg::Select((append.id, false))).await;
    assert_eq!(page.text("[data-field='prevLogIndex']"), previous.to_string());
    let checked = format!("[data-store='{}'] .logs__checked {}", append.to.get(), by("cell"));
    assert_eq!(page.data_attr(&checked, "index"), previous.to_string());

    page.click(&by("menu-deliver")).await;
    page.run_ms(1).await;
    assert!(page.text(&by("message-outcome")).starts_with("Accepted: the log of"));
}
