//! What the browser remembers about runs. The page has a copy of the entries, so that reading one
//! needs no effect.

use std::collections::{BTreeMap, BTreeSet};

use base64::{Engine, prelude::BASE64_URL_SAFE_NO_PAD};
use serde::{Serialize, de::DeserializeOwned};
use types::codec;

use crate::{Effect, run::RunId};

/// The version of the entries in local storage. It is part of their keys.
pub(crate) const WORK_VERSION: u32 = 1;

/// How long an entry lasts.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Lifetime {
    /// In `sessionStorage`.
    Tab,
    /// In `localStorage`, for all tabs and all later releases.
    Browser,
}

impl Lifetime {
    /// Returns `None` if `key` is not that of an entry.
    #[must_use]
    pub fn of(key: &str) -> Option<Self> {
        let (prefix, _) = key.split_once(' ')?;
        match prefix.strip_prefix("work-") {
            Some(_) => Some(Self::Browser),
            None => (prefix == "tab").then_some(Self::Tab),
        }
    }
}

/// The key of a lesson's progress, or of a challenge's moves.
pub(crate) fn work_key(run: &RunId) -> String {
    format!("work-{WORK_VERSION} {run}")
}

/// The key of the draft of the script with this link.
pub(crate) fn draft_key(link: &str) -> String {
    format!("work-{WORK_VERSION} draft {:016x}", codec::hash(link.as_bytes()))
}

/// The key of something that lasts as long as the tab.
pub(crate) fn tab_key(name: &str) -> String {
    format!("tab {name}")
}

pub(super) fn encode(value: &impl Serialize) -> String {
    BASE64_URL_SAFE_NO_PAD.encode(codec::encode(value))
}

pub(super) fn decode<T: DeserializeOwned>(text: &str) -> Option<T> {
    codec::decode(&BASE64_URL_SAFE_NO_PAD.decode(text).ok()?).ok()
}

#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct Memory {
    entries: BTreeMap<String, String>,
    /// The keys that the browser has failed to store.
    pub(crate) unsaved: BTreeSet<String>,
}

impl FromIterator<(String, String)> for Memory {
    fn from_iter<I: IntoIterator<Item = (String, String)>>(entries: I) -> Self {
        Self { entries: entries.into_iter().collect(), ..Self::default() }
    }
}

impl Memory {
    /// Returns `None` if the entry is missing or unreadable.
    pub(crate) fn get<T: DeserializeOwned>(&self, key: &str) -> Option<T> {
        decode(self.entries.get(key)?)
    }

    /// Returns the effect that stores `value`, unless the entry has it already.
    pub(crate) fn put(&mut self, key: String, value: &impl Serialize) -> Option<Effect> {
        self.set(key, Some(encode(value)))
    }

    /// Like [`Self::put`], for an encoded value. `None` removes the entry.
    pub(crate) fn set(&mut self, key: String, value: Option<String>) -> Option<Effect> {
        if self.entries.get(&key) == value.as_ref() {
            return None;
        }
        match &value {
            Some(text) => self.entries.insert(key.clone(), text.clone()),
            None => self.entries.remove(&key),
        };
        Some(Effect::Store { key, value })
    }

    /// The keys of the moves of all challenges, each with the size of its entry in bytes.
    pub(crate) fn challenges(&self) -> impl Iterator<Item = (&String, usize)> {
        let prefix = format!("work-{WORK_VERSION} challenge ");
        let entries = self.entries.iter().filter(move |(key, _)| key.starts_with(&prefix));
        entries.map(|(key, text)| (key, key.len() + text.len()))
    }
}
