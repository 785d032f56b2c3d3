//! Starts web workers.

use js_sys::Array;
use wasm_bindgen::JsValue;
use web_sys::{Blob, BlobPropertyBag, Url, Worker, WorkerOptions, WorkerType};

/// Starts a worker with this name from the address of its script.
///
/// # Errors
///
/// The browser's error, for example if the frame has an opaque origin.
pub fn by_address(name: &str, script: &str) -> Result<Worker, JsValue> {
    let options = WorkerOptions::new();
    options.set_type(WorkerType::Module);
    options.set_name(name);
    Worker::new_with_options(script, &options)
}

/// Starts a worker from a blob that imports the script. A frame with an opaque origin cannot start
/// a worker by address, but this works if the host allows it.
///
/// # Errors
///
/// The browser's error if it allows no worker.
pub fn by_import(name: &str, script: &str) -> Result<Worker, JsValue> {
    let quoted = js_sys::JSON::stringify(&JsValue::from_str(script))?;
    let code = format!(
        "kept=[];onmessage=(event)=>kept.push(event);import({quoted})\
         .catch((error)=>postMessage(String(error)));"
    );
    let kind = BlobPropertyBag::new();
    kind.set_type("text/javascript");
    let parts = Array::of1(&JsValue::from_str(&code));
    let blob = Blob::new_with_str_sequence_and_options(&parts, &kind)?;
    let options = WorkerOptions::new();
    options.set_name(&format!("{name}|{script}"));
    // The address is never revoked: some browsers read it only after the worker has started.
    Worker::new_with_options(&Url::create_object_url_with_blob(&blob)?, &options)
}
