//! State that the browser remembers between visits.

use std::str::FromStr;

use ui::storage;
use yew::prelude::*;

/// Like `use_state`, but the value is saved in local storage under `key`. Returns the value and its
/// setter.
#[hook]
pub fn use_preference<T>(key: &'static str, default: T) -> (T, Callback<T>)
where
    T: Clone + FromStr + ToString + 'static,
{
    let value =
        use_state(|| storage::load(key).and_then(|text| text.parse().ok()).unwrap_or(default));
    let setter = value.setter();
    let set = use_callback(key, move |value: T, key| {
        storage::save(key, &value.to_string());
        setter.set(value);
    });
    (T::clone(&value), set)
}
