//! Tests of the lesson panel.

use app_logic::{Effect, Event};
use protocol::lesson::FromLesson;
use wasm_bindgen_test::wasm_bindgen_test;

use crate::page::{Page, by};

#[wasm_bindgen_test]
async fn unknown_lesson_shows_error_and_cluster_runs() {
    let mut page = Page::mount("lesson=no-such-lesson").await;
    let fetch = Effect::FetchLesson("no-such-lesson".to_owned(), 0);
    assert!(page.take_effects().contains(&fetch));

    let reason = "the file is missing";
    let refusal = FromLesson::Refused(reason.to_owned());
    page.inject_event(Event::Lesson(refusal)).await;
    assert!(page.text(&by("lesson-failure")).contains(reason));
    assert!(page.frame().pace.running);
}
