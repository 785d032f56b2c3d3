//! Reads what the user pastes.

use wasm_bindgen::JsCast;
use web_sys::{ClipboardEvent, Event};

/// The text of a `paste` event.
#[must_use]
pub fn pasted_text(event: &Event) -> Option<String> {
    event.unchecked_ref::<ClipboardEvent>().clipboard_data()?.get_data("text").ok()
}
