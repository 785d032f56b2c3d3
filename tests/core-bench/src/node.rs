//! The entry point for Node.js.

use wasm_bindgen::prelude::{JsError, wasm_bindgen};

#[wasm_bindgen]
extern "C" {
    /// Returns the time in milliseconds, with microsecond precision.
    #[wasm_bindgen(js_namespace = performance, js_name = now)]
    fn now_ms() -> f64;
}

/// Calls [`crate::sample::run`] and returns the samples as a JSON array.
///
/// # Errors
///
/// Returns an error if the case is unknown.
#[wasm_bindgen]
pub fn run(name: &str, rounds: usize) -> Result<String, JsError> {
    let now = || now_ms() / 1_000.0;
    let samples =
        crate::sample::run(name, rounds, now).map_err(|error| JsError::new(&error.to_string()))?;
    Ok(serde_json::to_string(&samples)?)
}
