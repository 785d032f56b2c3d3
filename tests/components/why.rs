//! Tests of the *Why?* dialog. The test answers for the replay worker.

use app::features::why::{WhyButton, WhyDialog};
use app_logic::features::why::WhyMsg;
use frames::{TimelineItem, WhyTopic};
use wasm_bindgen_test::wasm_bindgen_test;
use yew::html;

use crate::page::{Page, by};

#[wasm_bindgen_test]
async fn dialog_asks_the_question_and_lists_the_causes() {
    let mut page = Page::with_leader("scheduler=off").await;
    let leader = page.wait_for_leader().await;
    page.set_view(html! { <><WhyButton topic={WhyTopic::Role(leader)} /><WhyDialog /></> }).await;
    page.click(&by("why-this")).await;
    assert!(page.text(&by("why")).contains(&format!("Why is {leader} the leader")));

    let frame = page.frame();
    let action = frames::action::Action::Heal;
    let reasons = vec![TimelineItem::Act { at: frame.now, event: frame.event, action }];
    page.dispatch(WhyMsg::Answered(Ok(reasons))).await;
    assert!(page.text(&by("why-reasons")).starts_with("You healed"));

    page.click(&by("why-close")).await;
    assert!(!page.has_element(&by("why")));
}

#[wasm_bindgen_test]
async fn escape_closes_the_dialog() {
    let mut page = Page::with_leader("scheduler=off").await;
    page.dispatch(WhyMsg::Ask(WhyTopic::NoLeader)).await;
    assert!(page.has_element(&by("why")));
    page.press("Escape").await;
    assert!(!page.has_element(&by("why")));
}
