//! Local storage. If it is full or blocked, as in a sandboxed frame, nothing is remembered.
//!
//! `gloo-storage` would throw in that case.

use i18n::Lang;
use web_sys::Storage;

use crate::browser::window;

/// The prefix of all keys, because other sites can share the origin.
const KEY_PREFIX: &str = "raft-playground";

/// The key of the theme, which `www/early.js` applies before the first paint.
pub const THEME_KEY: &str = "theme";
/// The key of the language's tag.
pub const LANGUAGE_KEY: &str = "lang";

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

/// The language that the user has chosen, or else the browser's.
#[must_use]
pub fn preferred_language() -> Lang {
    load(LANGUAGE_KEY)
        .into_iter()
        .chain(window().navigator().language())
        .find_map(|tag| Lang::from_tag(&tag))
        .unwrap_or_default()
}
