//! The window, the document and the page's URL.

use gloo_utils::document_element;
pub use gloo_utils::{document, window};
use js_sys::{Object, Reflect};
use wasm_bindgen::{JsCast, JsValue};
use web_sys::{HtmlElement, KeyboardEvent, Url};

/// Real milliseconds since the page was loaded.
#[must_use]
pub fn now_ms() -> f64 {
    window().performance().map_or(0.0, |clock| clock.now())
}

/// The element that has the keyboard focus, or `None` if only the page has it.
#[must_use]
pub fn focused_element() -> Option<HtmlElement> {
    let element: HtmlElement = document().active_element()?.dyn_into().ok()?;
    (element.tag_name() != "BODY").then_some(element)
}

/// Whether a key press belongs to an input method editor. Safari ends the composition before it
/// sends the key that ended it, so only the key code identifies that one.
#[must_use]
pub fn is_composing(event: &KeyboardEvent) -> bool {
    const IME_KEY_CODE: u32 = 229;
    event.is_composing() || event.key_code() == IME_KEY_CODE
}

/// Reads a property of a JavaScript object. Returns `undefined` if it cannot be read.
#[must_use]
pub fn property(object: &JsValue, name: &str) -> JsValue {
    Reflect::get(object, &name.into()).unwrap_or(JsValue::UNDEFINED)
}

/// Sets a property of a JavaScript object. This cannot fail for a plain object.
pub fn set_property(object: &Object, name: &str, value: &JsValue) {
    let _ = Reflect::set(object, &name.into(), value);
}

/// Sets an attribute of `<html>`.
pub fn set_root_attribute(name: &str, value: &str) {
    let root = document_element();
    // Setting the same value again would still restyle the whole page.
    if root.get_attribute(name).as_deref() != Some(value) {
        let _ = root.set_attribute(name, value);
    }
}

/// Resolves `file` against the page's base URL.
///
/// # Errors
///
/// Returns the browser's error if the URL cannot be resolved.
pub fn resolve_url(file: &str) -> Result<String, JsValue> {
    let base = document().base_uri()?.unwrap_or_default();
    Ok(Url::new_with_base(file, &base)?.href())
}

/// What the page has attached to the current history entry, or `null`.
#[must_use]
pub fn history_state() -> JsValue {
    window().history().and_then(|history| history.state()).unwrap_or(JsValue::NULL)
}

/// Replaces the page's URL without reloading. The browser does not allow this in a sandboxed frame.
pub fn replace_url(url: &str) {
    if let Ok(history) = window().history() {
        let _ = history.replace_state_with_url(&history_state(), "", Some(url));
    }
}

/// Adds a history entry without reloading. The browser does not allow this in a sandboxed frame.
pub fn push_url(url: &str) {
    if let Ok(history) = window().history() {
        let _ = history.push_state_with_url(&JsValue::NULL, "", Some(url));
    }
}

/// Copies `text` to the clipboard. Returns whether the browser allowed it.
pub async fn copy(text: &str) -> bool {
    // Only secure contexts have a clipboard.
    window().is_secure_context() && window().navigator().clipboard().write_text(text).await.is_ok()
}

/// Writes a warning to the console.
pub fn warn(text: &str) {
    web_sys::console::warn_1(&text.into());
}

/// Whether moving the focus leaves a host page alone: this page is not embedded, or is in use.
#[must_use]
pub fn may_take_focus() -> bool {
    window().parent() == Ok(Some(window())) || document().has_focus() == Ok(true)
}
