//! Saves the user's view state (layout, selection and timeline position) in `sessionStorage`, per
//! tab and URL.

use app_logic::{Model, model::reload::ViewState};
use js_sys::Reflect;
use ui::browser::window;
use web_sys::Storage;

fn session_storage_and_key() -> Option<(Storage, String)> {
    let key = format!("raft-playground-view {}", window().location().href().ok()?);
    Some((window().session_storage().ok()??, key))
}

/// Saves the view state. Best effort: if the storage is full or blocked, a reload restores only the
/// state in the URL.
pub(super) fn save(model: &Model) {
    // The URL is a pasted link to another run, which `boot.js` loads.
    let pasted_url = gloo_utils::document_element().get_attribute("data-pasted-url");
    if pasted_url == window().location().href().ok() {
        return;
    }
    if let Some((state, (storage, key))) = model.view_state().zip(session_storage_and_key()) {
        let _ = storage.remove_item(&key);
        let _ = storage.set_item(&key, &state.encode());
    }
}

/// Loads the saved view state after a reload or a history navigation. Returns `None` if the page
/// was opened by a link. An embed cannot tell, because its host page may create a new iframe.
pub(super) fn load(is_embed: bool) -> Option<ViewState> {
    let (storage, key) = session_storage_and_key()?;
    let text = storage.get_item(&key).ok()??;
    // Remove the entry first, so that a state that crashes the page cannot cause a crash loop.
    storage.remove_item(&key).ok()?;
    let entries = window().performance()?.get_entries_by_type("navigation");
    let kind = Reflect::get(&entries.get(0), &"type".into()).ok()?;
    ViewState::decode(&text).filter(|_| is_embed || kind != "navigate")
}
