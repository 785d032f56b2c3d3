//! Keeps the user's place in `sessionStorage`, so each tab has its own for each URL.

use js_sys::Reflect;
use web_sys::Storage;

use crate::{platform::browser::window, state::place::Place};

fn storage_and_key() -> Option<(Storage, String)> {
    let key = format!("raft-playground-place {}", window().location().href().ok()?);
    Some((window().session_storage().ok()??, key))
}

/// Saves the place. If the storage is full or blocked, a reload starts as the URL says.
pub fn save(place: Option<Place>) {
    if let Some((place, (storage, key))) = place.zip(storage_and_key()) {
        let _ = storage.remove_item(&key);
        let _ = storage.set_item(&key, &place.encode());
    }
}

/// The saved place after a reload, *Back* or *Forward*. A link always starts as its URL says.
#[must_use]
pub fn load() -> Option<Place> {
    let (storage, key) = storage_and_key()?;
    let text = storage.get_item(&key).ok()??;
    // A place that crashes the page must not do so again after the next reload.
    storage.remove_item(&key).ok()?;
    let entries = window().performance()?.get_entries_by_type("navigation");
    let kind = Reflect::get(&entries.get(0), &"type".into()).ok()?;
    Place::decode(&text).filter(|_| kind != "navigate")
}
