//! Tests of the *Share* dialog.

use app_logic::Effect;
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

    page.click(&by("share-link-copy")).await;
    assert!(page.take_effects().contains(&Effect::Copy(link)));
    assert_eq!(page.text(&by("share-link-copy")), "Copied");
}
