//! Tests that form fields show the current state of the cluster.

use wasm_bindgen_test::wasm_bindgen_test;

use crate::page::{Page, by};

#[wasm_bindgen_test]
async fn new_cluster_form_reflects_preset_and_store_count() {
    let mut page = Page::mount("stores=5&preset=mit6824&scheduler=off").await;
    page.click(&by("cluster-menu")).await;
    page.click(&by("menu-new-cluster")).await;
    assert_eq!(page.data_attr(&by("presets"), "value"), "mit6824");
    assert_eq!(page.input_value(&by("field-replicas")), "5");

    for (preset, stores) in [("tinykv", "7"), ("mit6824", "3")] {
        page.click(&by(&format!("preset-{preset}"))).await;
        page.click(&by(&format!("stores-{stores}"))).await;
        assert_eq!(page.data_attr(&by("presets"), "value"), preset);
        assert_eq!(page.input_value(&by("field-replicas")), stores);
    }
}

#[wasm_bindgen_test]
async fn form_warns_about_settings_that_prevent_election() {
    let mut page = Page::mount("stores=3&loss_permille=1000").await;
    assert!(page.has_element(&by("banner-no-leader")));
    page.click(&by("banner-change")).await;
    assert!(page.has_element(&by("dialog-warning")));
    page.fill(&by("field-loss_permille"), "0").await;
    assert!(!page.has_element(&by("dialog-warning")));
}
