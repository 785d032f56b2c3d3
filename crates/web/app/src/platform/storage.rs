//! Local storage. If it is full or blocked, as in a sandboxed frame, nothing is remembered.
//!
//! `gloo-storage` would throw in that case.

use web_sys::Storage;

use super::browser::window;

/// The prefix of all keys, because other sites can share the origin.
const KEY_PREFIX: &str = "raft-playground";

fn local_storage() -> Option<Storage> {
    window().local_storage().ok()?
}

#[must_use]
pub fn load(key: &str) -> Option<String> {
    local_storage()?.get_item(&format!("{KEY_PREFIX}-{key}")).ok()?
}

pub fn save(key: &str, value: &str) {
    if let Some(storage) = local_storage() {
        let _ = storage.set_item(&format!("{KEY_PREFIX}-{key}"), value);
    }
}
