//! Bindings for browser APIs that `web-sys` exposes only behind a compiler flag.

use js_sys::{Array, Function, Object, Promise};
use wasm_bindgen::prelude::*;
use web_sys::IdbTransaction;

#[wasm_bindgen]
extern "C" {
    /// `navigator.locks`.
    #[derive(Debug, Clone)]
    pub type LockManager;

    /// Requests the lock `name`, and calls `callback` with it, or with null if it is unavailable.
    /// The lock is held until the promise that `callback` returns settles. The promise returned
    /// here settles when the lock is released.
    #[wasm_bindgen(method, catch)]
    pub fn request(
        this: &LockManager,
        name: &str,
        options: &Object,
        callback: &Function,
    ) -> Result<Promise, JsValue>;

    /// An `IDBDatabase` whose `transaction` method accepts the `durability` option.
    #[derive(Debug, Clone)]
    pub type DurableDatabase;

    /// Opens a transaction over `tables`.
    #[wasm_bindgen(method, catch)]
    pub fn transaction(
        this: &DurableDatabase,
        tables: &Array,
        mode: &str,
        options: &Object,
    ) -> Result<IdbTransaction, JsValue>;

    /// An `IDBFactory` with the `databases()` method, which `web-sys` lacks.
    #[derive(Debug, Clone)]
    pub type ListingFactory;

    /// Resolves to an array of `{ name, version }`.
    #[wasm_bindgen(method, catch)]
    pub fn databases(this: &ListingFactory) -> Result<Promise, JsValue>;
}

/// Creates a plain object with the given properties.
#[must_use]
pub fn new_object(properties: &[(&str, JsValue)]) -> Object {
    let object = Object::new();
    for (name, value) in properties {
        let set = js_sys::Reflect::set(&object, &JsValue::from_str(name), value);
        assert!(set.is_ok(), "failed to set property {name}");
    }
    object
}

/// Formats a thrown or rejected value for logs and error messages.
#[must_use]
pub fn error_message(value: &JsValue) -> String {
    if let Some(exception) = value.dyn_ref::<web_sys::DomException>() {
        return format!("{}: {}", exception.name(), exception.message());
    }
    if let Some(error) = value.dyn_ref::<js_sys::Error>() {
        return format!("{}: {}", error.name(), error.message());
    }
    value.as_string().unwrap_or_else(|| format!("{value:?}"))
}

/// Returns an exception's `name`, such as `AbortError`, or `None` if `value` is not an exception.
#[must_use]
pub fn error_name(value: &JsValue) -> Option<String> {
    if let Some(exception) = value.dyn_ref::<web_sys::DomException>() {
        return Some(exception.name());
    }
    let error = value.dyn_ref::<js_sys::Error>()?;
    Some(error.name().into())
}
