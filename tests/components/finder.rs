//! Tests of the symptom finder (*My test fails*): error messages, the catalog and bug demos.

use app_logic::{Effect, Event};
use js_sys::{Object, Reflect};
use symptoms::Library;
use wasm_bindgen::closure::Closure;
use wasm_bindgen_test::wasm_bindgen_test;

use crate::page::{Page, by};

const PANIC_LINE: &str =
    "panic: [region 1] 2 unexpected raft log index: lastIndex 12 < appliedIndex 40";

/// Answers the page's latest query, as the finder's worker would.
async fn answer_query(page: &mut Page) {
    let mut effects = page.take_effects().into_iter().rev();
    let query = effects.find_map(|effect| match effect {
        Effect::Finder(query) => Some(query),
        _ => None,
    });
    let library = Library::read().expect("the catalog is valid");
    let answer = library.answer(&query.expect("the page has sent a query"));
    page.inject_event(Event::Finder(Ok(answer))).await;
}

/// Returns the CSS selector of a symptom in the list.
fn symptom_selector(id: &str) -> String {
    format!("{}[data-symptom='{id}']", by("finder-symptom"))
}

#[wasm_bindgen_test]
async fn user_finds_cause_by_error_message_and_watches_its_demo() {
    let mut page = Page::with_leader("scheduler=off").await;
    page.enable_replays();
    page.run_from_search("finder", "").await;
    page.fill(&by("finder-text"), PANIC_LINE).await;
    answer_query(&mut page).await;
    let found = page.data_attr(&by("finder-found"), "symptom");
    assert_eq!(found, "last-below-applied");
    assert!(!page.has_element(&by("finder-details")), "a cause is preselected");

    let cause = by("finder-cause") + "[data-cause='snapshot-keeps-log']";
    page.click(&cause).await;
    page.click(&by("finder-watch")).await;
    assert!(!page.has_element(&by("finder-text")));
    assert_eq!(page.data_attr(&by("run-heading"), "kind"), "bug-demo");
    assert_eq!(page.take_actions(), [], "the user's cluster gets no bug");

    page.click(&by("bug-back")).await;
    assert_eq!(page.data_attr(&by("finder-details"), "cause"), "snapshot-keeps-log");
}

#[wasm_bindgen_test]
async fn error_pasted_into_search_opens_finder() {
    let mut page = Page::mount("").await;
    page.click(&by("search-open")).await;
    // Firefox does not let scripts put data into a real `ClipboardEvent`.
    let get_data = Closure::<dyn Fn() -> String>::new(|| PANIC_LINE.to_owned());
    let clipboard = Object::new();
    Reflect::set(&clipboard, &"getData".into(), get_data.as_ref()).expect("a plain object");
    let paste = web_sys::Event::new("paste").expect("the event is valid");
    Reflect::set(&paste, &"clipboardData".into(), &clipboard).expect("events are extensible");
    page.dispatch_event(&by("search-text"), &paste).await;
    answer_query(&mut page).await;
    let found = page.data_attr(&by("finder-found"), "symptom");
    assert_eq!(found, "last-below-applied");
}

#[wasm_bindgen_test]
async fn unknown_bug_link_shows_error_and_cluster_runs() {
    let mut page = Page::mount("bug=no_such_bug").await;
    answer_query(&mut page).await;
    assert!(page.has_element(&by("finder-none")));
    assert!(page.frame().pace.running);
}

#[wasm_bindgen_test]
async fn unknown_symptom_suggests_catalog_and_lab() {
    let mut page = Page::mount("symptom=nothing works today&lang=zh").await;
    answer_query(&mut page).await;
    assert!(page.has_element(&by("finder-none")) && !page.has_element(&by("finder-symptom")));

    let course = by("finder-course-mit");
    page.click(&course).await;
    answer_query(&mut page).await;
    assert!(page.has_element(&symptom_selector("no-leader")));
    page.fill(&by("finder-tests"), "TestSpeed3A").await;
    answer_query(&mut page).await;
    assert_eq!(page.data_attr(&by("finder-tests"), "value"), "TestSpeed3A");
    assert!(!page.has_element(&symptom_selector("no-leader")));
    page.click(&symptom_selector("too-slow")).await;
    assert_eq!(page.data_attr(&by("finder-found"), "symptom"), "too-slow");

    let link = page.find(&by("finder-lab")).get_attribute("href");
    assert_eq!(link.as_deref(), Some("lab/?lang=zh-CN"));
}
