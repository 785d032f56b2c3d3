//! Starts workers through `www/spawn.js`, which loads the program for a worker's role.

use wasm_bindgen::prelude::wasm_bindgen;
use web_sys::Worker;

use crate::global_scope;

#[wasm_bindgen]
extern "C" {
    /// Returns an object with the methods and the event handlers of a `Worker`.
    #[wasm_bindgen(js_name = startWorker)]
    fn start_worker(role: &str) -> Worker;
}

/// Starts a worker from the page or from another worker. Messages are queued until its program has
/// been downloaded. If the browser refuses to start it, its client receives an error.
#[must_use]
pub fn spawn(role: &str) -> Worker {
    start_worker(role)
}

/// The role that this worker was started with.
#[must_use]
pub fn worker_role() -> String {
    global_scope().name()
}
