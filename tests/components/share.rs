//! Tests of the *Share* dialog.

use wasm_bindgen_test::wasm_bindgen_test;

use crate::page::{Page, by};

#[wasm_bindgen_test]
async fn link_and_embed_appear_once_the_run_is_encoded() {
    let mut page = Page::with_leader("").await;
    page.click(&by("share-open")).await;
    assert!(page.has_element(&by("share")) && !page.has_element(&by("share-link")));

    page.set_state(|model| model.share.link = Some("#run=abc".to_owned())).await;
    let link = page.input_value(&by("share-link"));
    assert!(link.starts_with("http") && link.ends_with("/#run=abc"), "{link}");
    assert!(page.input_value(&by("share-html")).contains(&format!(r#"link="{link}""#)));
    assert!(page.input_value(&by("share-iframe")).contains("?embed=1#run=abc"));
}

#[wasm_bindgen_test]
async fn copy_button_reports_whether_the_browser_copied() {
    let mut page = Page::with_leader("").await;
    page.click(&by("share-open")).await;
    page.set_state(|model| model.share.link = Some("#run=abc".to_owned())).await;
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
