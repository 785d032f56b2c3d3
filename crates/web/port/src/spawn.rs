//! Starts workers from `www/worker.js`, which loads the program for the role in the worker's name.
//!
//! A sandboxed iframe has an opaque origin and cannot start a worker by URL. In that case, the
//! worker runs from a blob that imports the script, and its name also carries the script's URL:
//! `conductor|https://host/worker.js`.

use js_sys::{Array, Reflect};
use wasm_bindgen::JsValue;
use web_sys::{Blob, BlobPropertyBag, Url, Worker, WorkerOptions, WorkerType};

use crate::{Error, global_scope};

/// Starts a worker from the page. `script` is the absolute URL of `worker.js`.
///
/// # Errors
///
/// Returns an error if the browser refuses to start the worker.
pub fn spawn(role: &str, script: &str) -> Result<Worker, Error> {
    let is_opaque = Reflect::get(&js_sys::global(), &"origin".into())? == "null";
    let worker = if is_opaque {
        spawn_from_blob(role, script)?
    } else {
        spawn_by_url(role, script).or_else(|_| spawn_from_blob(role, script))?
    };
    send_module(worker, &JsValue::NULL)
}

/// Starts a child worker in the same way as the current worker was started: by URL or from a blob.
/// `module` is the role's compiled program, or null if the new worker must fetch and compile it.
///
/// # Errors
///
/// Returns an error if the browser refuses to start the worker.
pub fn spawn_child(role: &str, module: &JsValue) -> Result<Worker, Error> {
    let worker = match global_scope().name().split_once('|') {
        Some((_, script)) => spawn_from_blob(role, script)?,
        None => spawn_by_url(role, &global_scope().location().href())?,
    };
    send_module(worker, module)
}

/// Returns the absolute URL of `worker.js`, even if this worker runs from a blob.
#[must_use]
pub fn script_url() -> String {
    match global_scope().name().split_once('|') {
        Some((_, script)) => script.to_owned(),
        None => global_scope().location().href(),
    }
}

/// The role that this worker was started with.
#[must_use]
pub fn worker_role() -> String {
    let name = global_scope().name();
    name.split('|').next().unwrap_or_default().to_owned()
}

/// Sends the compiled module to a new worker. `worker.js` expects the module as the first message,
/// and queues later messages until the program runs.
fn send_module(worker: Worker, module: &JsValue) -> Result<Worker, Error> {
    worker.post_message(module)?;
    Ok(worker)
}

fn spawn_by_url(role: &str, script: &str) -> Result<Worker, JsValue> {
    let options = WorkerOptions::new();
    options.set_type(WorkerType::Module);
    options.set_name(role);
    Worker::new_with_options(script, &options)
}

fn spawn_from_blob(role: &str, script: &str) -> Result<Worker, JsValue> {
    let quoted = js_sys::JSON::stringify(&JsValue::from_str(script))?;
    let code = format!(
        "self.kept = [];
        self.onmessage = (event) => self.kept.push(event);
        import({quoted}).catch((error) => postMessage(String(error)));"
    );
    let blob_options = BlobPropertyBag::new();
    blob_options.set_type("text/javascript");
    let parts = Array::of1(&JsValue::from_str(&code));
    let blob = Blob::new_with_str_sequence_and_options(&parts, &blob_options)?;
    let options = WorkerOptions::new();
    options.set_name(&format!("{role}|{script}"));
    // The URL is never revoked: some browsers read it only after the worker has started.
    Worker::new_with_options(&Url::create_object_url_with_blob(&blob)?, &options)
}
