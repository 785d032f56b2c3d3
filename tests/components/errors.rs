//! Tests of how an invalid URL and a failed store are reported.

use app_logic::{Effect, Event};
use frames::{ProcessStatus, action::Action};
use protocol::{FromConductor, Notice};
use types::io::Stop;
use wasm_bindgen_test::wasm_bindgen_test;

use crate::page::{Page, by, store_selector};

#[wasm_bindgen_test]
async fn invalid_url_shows_error_and_starts_no_worker() {
    let mut page = Page::mount("stores=11").await;
    assert_eq!(page.data_attr(&by("blocking-screen"), "phase"), "bad-url");
    let text = page.text(&by("blocked-message"));
    assert!(text.contains("stores"), "{text}");
    assert!(!page.take_effects().contains(&Effect::StartWorker));
}

#[wasm_bindgen_test]
async fn store_with_corrupt_disk_is_shown_as_stopped() {
    let mut page = Page::with_leader("scheduler=off").await;
    let store = page.followers()[0];
    page.act(Action::Crash { store }).await;
    page.act(Action::CorruptRow { store, nth: 2 }).await;
    page.act(Action::Start { store }).await;
    page.wait_for_store(store, |shown| matches!(shown.status, ProcessStatus::Stopped(_))).await;
    assert_eq!(page.data_attr(&store_selector(store), "status"), "stopped");
}

#[wasm_bindgen_test]
async fn store_panic_notice_shows_panic_message() {
    let mut page = Page::with_leader("").await;
    let store = page.wait_for_leader().await;
    let message = "index out of bounds".to_owned();
    let stop = Stop::Panic { message };
    let notice = FromConductor::Notice(Notice::StoreStopped { store, stop });
    page.inject_event(Event::Conductor(Box::new(notice))).await;
    let text = page.text(&by("notice"));
    assert!(text.contains("index out of bounds"), "{text}");
}
