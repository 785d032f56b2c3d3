//! Tests of the glossary's tooltip.

use app::features::glossary::{GlossaryTooltip, Term};
use gloo_timers::future::TimeoutFuture;
use i18n::key;
use ui::Dialog;
use wasm_bindgen_test::wasm_bindgen_test;
use yew::{Callback, html};

use crate::page::{Page, by};

/// Moves the pointer to an element, and waits for longer than the tooltip's delay.
async fn hover(page: &mut Page, selector: &str) {
    page.fire_event(selector, "pointermove").await;
    TimeoutFuture::new(500).await;
    page.settle().await;
}

#[wasm_bindgen_test]
async fn tooltip_is_hoverable_and_dismissible() {
    let mut page = Page::mount("").await;
    let name = key!("role-learner");
    page.set_view(html! { <><Term {name} /><hr /><GlossaryTooltip /></> }).await;
    let tooltip = by("about");

    page.fire_event("[data-about]", "pointerover").await;
    TimeoutFuture::new(500).await;
    page.settle().await;
    assert!(!page.has_element(&tooltip), "the pointer has not moved");

    hover(&mut page, "[data-about]").await;
    assert!(page.text(&tooltip).contains("no vote"));
    hover(&mut page, &tooltip).await;
    assert!(page.has_element(&tooltip));
    hover(&mut page, "hr").await;
    assert!(!page.has_element(&tooltip));

    hover(&mut page, "[data-about]").await;
    page.press("Escape").await;
    assert!(!page.has_element(&tooltip));
}

#[wasm_bindgen_test]
async fn first_log_cell_explains_the_no_op() {
    let mut page = Page::with_leader("stores=3").await;
    page.run_ms(500).await;
    hover(&mut page, &by("cell")).await;
    assert!(page.text(&by("about")).contains("no-op"), "{}", page.text(&by("about")));
}

/// Everything outside a modal dialog is inert, and cannot take the focus.
#[wasm_bindgen_test]
async fn source_link_is_usable_in_dialog() {
    let mut page = Page::mount("").await;
    let name = key!("role-learner");
    page.set_view(html! {
        <>
            <Dialog title="Title" onclose={Callback::noop()}><Term {name} /></Dialog>
            <GlossaryTooltip />
        </>
    })
    .await;
    hover(&mut page, "[data-about]").await;

    let link = format!("{} a[href*=dissertation][target=_blank]", by("about"));
    assert_eq!(page.text(&link), "Raft thesis §4.2.1");
    page.focus(&link);
    assert_eq!(ui::browser::document().active_element(), Some(page.find(&link)));
}

#[wasm_bindgen_test]
async fn citation_of_setting_is_link() {
    let mut page = Page::mount("").await;
    let name = key!("settings-pre-vote");
    page.set_view(html! { <><Term {name} /><GlossaryTooltip /></> }).await;
    hover(&mut page, "[data-about]").await;
    assert_eq!(page.text(&format!("{} a", by("about"))), "Raft thesis §9.6");
}
