//! Web storage. If it is full or blocked, as in a sandboxed frame, nothing is remembered.
//!
//! `gloo-storage` would throw in that case.

use i18n::Lang;
use web_sys::Storage;

use crate::browser::window;

/// The prefix of all keys, because other sites can share the origin.
const KEY_PREFIX: &str = "raft-playground-";

/// The key of the theme, which `www/early.js` applies before the first paint.
pub const THEME_KEY: &str = "theme";
/// The key of the language's tag.
pub const LANGUAGE_KEY: &str = "lang";

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Area {
    Local,
    Session,
}

impl Area {
    fn storage(self) -> Option<Storage> {
        match self {
            Self::Local => window().local_storage().ok()?,
            Self::Session => window().session_storage().ok()?,
        }
    }

    #[must_use]
    pub fn get(self, key: &str) -> Option<String> {
        self.storage()?.get_item(&format!("{KEY_PREFIX}{key}")).ok()?
    }

    /// Writes or removes an entry, and returns whether the browser has done that.
    #[must_use]
    pub fn set(self, key: &str, value: Option<&str>) -> bool {
        let key = format!("{KEY_PREFIX}{key}");
        self.storage().is_some_and(|storage| match value {
            Some(value) => storage.set_item(&key, value).is_ok(),
            None => storage.remove_item(&key).is_ok(),
        })
    }

    /// The keys and values of the playground.
    #[must_use]
    pub fn entries(self) -> Vec<(String, String)> {
        let Some(storage) = self.storage() else { return Vec::new() };
        let entry = |position| {
            let key = storage.key(position).ok()??;
            Some((own_key(&key)?.to_owned(), storage.get_item(&key).ok()??))
        };
        (0..storage.length().unwrap_or(0)).filter_map(entry).collect()
    }
}

/// Removes the prefix from a key of the browser. Returns `None` for that of another site.
#[must_use]
pub fn own_key(key: &str) -> Option<&str> {
    key.strip_prefix(KEY_PREFIX)
}

#[must_use]
pub fn load(key: &str) -> Option<String> {
    Area::Local.get(key)
}

pub fn save(key: &str, value: &str) {
    let _ = Area::Local.set(key, Some(value));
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
