//! Typed messaging with web workers. A worker runs a [`Server`]. Its owner, the page or another
//! worker, starts it with [`spawn()`] and holds a [`Client`].
//!
//! | `postMessage` value | meaning |
//! | --- | --- |
//! | `ArrayBuffer` | a request or response, encoded with [`types::codec`] |
//! | string, from a worker | the worker failed: see [`Error::Failed`] |
//! | anything else | a value that cannot be encoded, such as a file or a compiled module |
//!
//! Messages use postcard rather than JSON or structured cloning, because both ends are Rust. An
//! encoded message is one buffer, which the browser copies or transfers without inspecting it and
//! which can be forwarded without decoding. It also keeps 64-bit hashes and binary keys exact.
//!
//! Decoding failures are never silent. If a request or a response cannot be decoded, the client
//! receives an [`Error`].

mod client;
pub mod memory;
mod server;
mod spawn;

use js_sys::{Array, ArrayBuffer, Reflect, Uint8Array};
use serde::de::DeserializeOwned;
use types::codec;
use wasm_bindgen::{JsCast, JsValue};

pub use client::Client;
pub use server::{
    Server, global_scope, listen, log_error, post_value, real_us, report_failure, set_panic_hook,
};
pub use spawn::{spawn, worker_role};

/// Buffers of up to this many bytes are copied instead of transferred, because transferring a small
/// buffer takes twice as long as copying it.
const MAX_COPIED_BYTES: u32 = 16_384;

#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum Error {
    /// The worker did not start, could not decode a request, or called [`report_failure`].
    #[error("{0}")]
    Failed(String),
    /// The worker's `error` event: its script did not load, or it threw an exception.
    #[error("{0}")]
    Crashed(String),
    /// A received message could not be decoded.
    #[error("{0}")]
    Unreadable(String),
}

/// Converts a JavaScript exception.
impl From<JsValue> for Error {
    fn from(error: JsValue) -> Self {
        let message = error_message(&error).or_else(|| error.as_string());
        Self::Failed(message.unwrap_or_else(|| format!("{error:?}")))
    }
}

/// The `message` of an exception or of an `error` event, unless it is empty.
fn error_message(error: &JsValue) -> Option<String> {
    Reflect::get(error, &"message".into()).ok()?.as_string().filter(|message| !message.is_empty())
}

fn decode<T: DeserializeOwned>(data: &JsValue) -> Result<T, Error> {
    let buffer = data
        .dyn_ref::<ArrayBuffer>()
        .ok_or_else(|| Error::Unreadable("not an ArrayBuffer".to_owned()))?;
    let bytes = Uint8Array::new(buffer).to_vec();
    codec::decode(&bytes).map_err(|error| Error::Unreadable(error.to_string()))
}

/// Decodes a message and frees its buffer.
fn decode_and_free<T: DeserializeOwned>(data: &JsValue) -> Result<T, Error> {
    let message = decode(data)?;
    memory::free_buffer(data.unchecked_ref());
    Ok(message)
}

/// Sends `bytes` as an `ArrayBuffer`. `post` must call `postMessage` with the given message and
/// transfer list.
fn post_bytes(bytes: &[u8], post: impl FnOnce(&JsValue, &JsValue) -> Result<(), JsValue>) {
    let buffer = Uint8Array::from(bytes).buffer();
    let is_copied = buffer.byte_length() <= MAX_COPIED_BYTES;
    let transfer = Array::new();
    if !is_copied {
        transfer.push(&buffer);
    }
    log_post_error(post(&buffer, &transfer));
    if is_copied {
        memory::free_buffer(&buffer);
    }
}

/// Logs the error of a failed `postMessage` call. `postMessage` throws only for values that cannot
/// be cloned, which is a bug in the caller.
fn log_post_error(posted: Result<(), JsValue>) {
    if let Err(error) = posted {
        log_error(&format!("postMessage failed: {}", Error::from(error)));
    }
}
