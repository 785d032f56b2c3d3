//! The page's texts. A language is downloaded when it is first needed.

use std::cell::RefCell;

use i18n::Lang;
use js_sys::Promise;
use ui::{
    browser::{property, window},
    hooks::Translator,
};
use wasm_bindgen::prelude::*;

thread_local! {
    static LOADED: RefCell<Vec<Translator>> = const { RefCell::new(Vec::new()) };
}

#[wasm_bindgen]
extern "C" {
    /// Resolves to the Fluent files of a language, and retries until it has them (`www/boot.js`).
    #[wasm_bindgen(js_name = loadTexts)]
    fn load_texts(tag: &str) -> Promise;
}

/// Makes a language available. `source` has all of its Fluent files.
pub fn add(lang: Lang, source: &str) {
    if !is_loaded(lang) {
        LOADED.with_borrow_mut(|loaded| loaded.push(Translator::new(lang, source)));
    }
}

/// Adds the language that `www/boot.js` has downloaded together with the app.
pub(crate) fn add_first() {
    let first = property(&window(), "firstTexts");
    let field = |name| property(&first, name).as_string().unwrap_or_default();
    add(Lang::from_tag(&field("tag")).unwrap_or_default(), &field("source"));
}

fn is_loaded(lang: Lang) -> bool {
    LOADED.with_borrow(|loaded| loaded.iter().any(|texts| texts.lang == lang))
}

pub(crate) async fn load(lang: Lang) {
    if let Some(source) = load_texts(lang.tag()).await.ok().and_then(|text| text.as_string()) {
        add(lang, &source);
    }
}

/// The texts in `lang`, or those of the first language until they have been downloaded.
pub(crate) fn get(lang: Lang) -> Translator {
    LOADED.with_borrow(|loaded| {
        let texts = loaded.iter().find(|texts| texts.lang == lang).or(loaded.first());
        texts.expect("the page starts with one language").clone()
    })
}
