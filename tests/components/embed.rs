//! Tests of the embedded figure.

use wasm_bindgen_test::wasm_bindgen_test;

use crate::page::{Page, by};

#[wasm_bindgen_test]
async fn default_figure_has_only_basic_parts() {
    let page = Page::with_leader("embed=1&stores=3").await;
    assert!(page.has_element("#stage") && page.has_element("#logs"));
    for id in ["transport-play", "transport-step", "do-reset", "open-full"] {
        assert!(page.has_element(&by(id)), "{id} is missing");
    }
    assert!(page.has_element(".stage__content[inert]"), "the stage has controls");
    for id in ["toolbar", "timeline", "speed-menu", "tab-store", "settings-open"] {
        assert!(!page.has_element(&by(id)), "{id} is shown");
    }
}

#[wasm_bindgen_test]
async fn author_opts_in_to_parts() {
    let page = Page::with_leader("embed=1&show=timeline client operations controls").await;
    assert!(!page.has_element("#stage"));
    for id in ["toolbar", "timeline", "speed-menu", "tab-data"] {
        assert!(page.has_element(&by(id)), "{id} is missing");
    }
}

#[wasm_bindgen_test]
async fn toolbar_has_only_allowed_operations() {
    let page = Page::with_leader("embed=1&allow=crash").await;
    assert!(page.has_element(&by("do-crash")) && !page.has_element(&by("do-partition")));
}

#[wasm_bindgen_test]
async fn author_text_replaces_narration() {
    let page = Page::with_leader("embed=1&title=Figure 1&caption=Five stores").await;
    assert_eq!(page.text(&by("figure-title")), "Figure 1");
    assert_eq!(page.text(&by("figure-caption")), "Five stores");
}

#[wasm_bindgen_test]
async fn figure_fits_small_frames() {
    let page = Page::with_leader("embed=1").await;
    for (width, height) in [(600, 380), (320, 560)] {
        let figure = page.find(".figure");
        let size = format!("width: {width}px; height: {height}px");
        figure.set_attribute("style", &size).expect("the attribute is valid");
        assert!(figure.scroll_width() <= width && figure.scroll_height() <= height, "{size}");
    }
}
