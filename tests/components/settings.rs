//! Tests of the settings menu and its dialogs.

use app_logic::{Effect, features::settings::appearance::Theme};
use frames::action::Action;
use wasm_bindgen_test::wasm_bindgen_test;

use crate::page::{Page, by};

#[wasm_bindgen_test]
async fn menu_changes_theme_and_language() {
    let mut page = Page::mount("").await;
    page.click(&by("settings-open")).await;
    page.click(&by("theme-dark")).await;
    assert!(page.take_effects().contains(&Effect::Theme(Theme::Dark)));
    page.click(&by("lang-zh")).await;
    assert!(page.text(&by("menu-cluster-settings")).contains("集群设置"));
}

#[wasm_bindgen_test]
async fn live_setting_applies_only_when_valid() {
    let mut page = Page::with_leader("").await;
    page.click(&by("settings-open")).await;
    page.click(&by("menu-cluster-settings")).await;
    assert!(!page.has_element(&by("field-seed")), "the seed needs a new cluster");

    page.fill(&by("field-loss_permille"), "many").await;
    assert!(page.has_element(&by("dialog-error")));
    assert_eq!(page.take_actions(), []);

    page.fill(&by("field-loss_permille"), "10").await;
    assert_eq!(page.take_actions(), [Action::Set { name: "loss_permille".to_owned(), value: 10 }]);
}

#[wasm_bindgen_test]
async fn new_cluster_form_reflects_preset_and_store_count() {
    let mut page = Page::mount("stores=5&preset=mit6824&scheduler=off").await;
    page.click(&by("settings-open")).await;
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

#[wasm_bindgen_test]
async fn shortcuts_of_stores_are_listed_without_selection() {
    let mut page = Page::mount("").await;
    page.press("?").await;
    assert!(page.text(&by("shortcuts")).contains("Crash"));
}
