//! Messages between page and workers, as postcard bytes.

use js_sys::{Array, ArrayBuffer, Uint8Array};
use protocol::memory;
use serde::{Serialize, de::DeserializeOwned};
use types::codec;
use wasm_bindgen::{JsCast, JsValue};
use web_sys::{DedicatedWorkerGlobalScope, MessageEvent, Worker};

use crate::js;

/// The global scope of this worker.
///
/// # Panics
///
/// Outside a dedicated worker.
#[must_use]
pub fn scope() -> DedicatedWorkerGlobalScope {
    js_sys::global()
        .dyn_into()
        .expect("the engine runs in a dedicated worker")
}

/// Messages between workers are copied up to this size, in bytes. Transferring a small buffer takes
/// a browser twice as long.
const COPIED_MAX: usize = 16_384;

/// After so many messages, a worker lets the browser collect garbage.
const MESSAGES_KEPT: u32 = 600;

/// Posts `message` from the conductor to the page, which gets an `ArrayBuffer`.
pub fn post_to_parent<T: Serialize>(message: &T) {
    pass_to_parent(&codec::encode(message));
}

/// The same for a message that is encoded already.
pub fn pass_to_parent(message: &[u8]) {
    let buffer = Uint8Array::from(message).buffer();
    log_refusal(scope().post_message_with_transfer(&buffer, &Array::of1(&buffer)));
}

/// Posts `message` from another worker to the conductor.
pub fn post_to_conductor<T: Serialize>(message: &T) {
    let (bytes, transfer) = packed(message);
    log_refusal(scope().post_message_with_transfer(&bytes, &transfer));
    memory::free(&bytes.buffer());
}

/// Posts `message` to a worker.
pub fn post_to_worker<T: Serialize>(worker: &Worker, message: &T) {
    let (bytes, transfer) = packed(message);
    log_refusal(worker.post_message_with_transfer(&bytes, &transfer));
    memory::free(&bytes.buffer());
}

fn packed<T: Serialize>(message: &T) -> (Uint8Array, Array) {
    let bytes = Uint8Array::from(codec::encode(message).as_slice());
    let transfer = Array::new();
    if bytes.length() as usize > COPIED_MAX {
        transfer.push(&bytes.buffer());
    }
    (bytes, transfer)
}

/// Logs an error of `postMessage`. It refuses only values that cannot be cloned, and bytes always
/// can.
fn log_refusal(posted: Result<(), JsValue>) {
    if let Err(error) = posted {
        log(&format!("a message was not posted: {}", js::reason(&error)));
    }
}

/// Decodes a message.
///
/// # Errors
///
/// What is wrong with it. A worker that did not start sends the reason as text.
pub fn read<T: DeserializeOwned>(event: &MessageEvent) -> Result<T, String> {
    memory::collect_garbage_after(MESSAGES_KEPT);
    let bytes = match event.data().dyn_into::<Uint8Array>() {
        Ok(bytes) => bytes,
        Err(data) => match data.dyn_into::<ArrayBuffer>() {
            Ok(buffer) => Uint8Array::new(&buffer),
            Err(data) => return Err(data.as_string().unwrap_or("no bytes".to_owned())),
        },
    };
    let message = codec::decode(&bytes.to_vec());
    memory::free(&bytes.buffer());
    message.map_err(|error| error.to_string())
}

/// Writes a line to the browser's console as an error.
pub fn log(line: &str) {
    web_sys::console::error_1(&JsValue::from_str(line));
}

/// Microseconds of real time since this worker started. Only code that drives a cluster or a store
/// uses it.
#[must_use]
pub fn real_us() -> u64 {
    let ms = scope().performance().map_or(0.0, |clock| clock.now());
    // The value is never negative and far below 2^53.
    (ms * 1_000.0) as u64
}
