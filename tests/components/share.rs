//! Tests of the *Share* dialog.

use app_logic::features::share::ShareMsg;
use protocol::link::encode_fragment;
use wasm_bindgen_test::wasm_bindgen_test;

use crate::page::{Page, by};

/// Stands for the run that the replay worker has encoded.
const RUN: &[u8] = b"abc";

#[wasm_bindgen_test]
async fn link_appears_once_the_run_is_encoded() {
    let mut page = Page::with_leader("").await;
    page.click(&by("share-open")).await;
    assert!(page.has_element(&by("share")) && !page.has_element(&by("share-link")));

    page.dispatch(ShareMsg::Encoded(Ok(RUN.to_vec()))).await;
    let (link, fragment) = (page.input_value(&by("share-link")), encode_fragment(RUN));
    assert!(link.starts_with("http") && link.ends_with(&format!("/{fragment}")), "{link}");
}

#[wasm_bindgen_test]
async fn copy_button_reports_whether_the_browser_copied() {
    let mut page = Page::with_leader("").await;
    page.click(&by("share-open")).await;
    page.dispatch(ShareMsg::Encoded(Ok(RUN.to_vec()))).await;
    for (write_text, label) in [
        ("() => Promise.reject()", "Blocked. Copy manually"),
        ("async (text) => { window.copied = text; }", "Copied"),
    ] {
        js_sys::eval(&format!("navigator.clipboard.writeText = {write_text}")).unwrap();
        page.click(&by("share-link-copy")).await;
        assert_eq!(page.text(&by("share-link-copy")), label);
    }
    let copied = js_sys::eval("window.copied").unwrap().as_string();
    assert_eq!(copied, Some(page.input_value(&by("share-link"))));
}
