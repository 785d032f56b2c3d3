//! Reads a response without trusting its size.

use js_sys::{Array, Uint8Array};
use wasm_bindgen::prelude::*;
use web_sys::{Blob, Response};

use super::browser;

#[wasm_bindgen]
extern "C" {
    type ReadableStreamDefaultReader;

    #[wasm_bindgen(constructor, catch)]
    fn new(stream: &JsValue) -> Result<ReadableStreamDefaultReader, JsValue>;

    #[wasm_bindgen(method, catch)]
    async fn read(this: &ReadableStreamDefaultReader) -> Result<JsValue, JsValue>;

    #[wasm_bindgen(method, catch)]
    async fn cancel(this: &ReadableStreamDefaultReader) -> Result<JsValue, JsValue>;
}

/// Reads the body, and cancels the download once it has more than `limit` bytes. `Content-Length`
/// cannot be used instead, because it is optional and counts compressed bytes.
pub(super) async fn read_body(response: &Response, limit: usize) -> Result<Blob, JsValue> {
    let reader = ReadableStreamDefaultReader::new(&browser::property(response, "body"))?;
    let chunks = Array::new();
    let mut size = 0;
    while size <= limit {
        let result = reader.read().await?;
        let Ok(chunk) = browser::property(&result, "value").dyn_into::<Uint8Array>() else {
            break;
        };
        size += chunk.length() as usize;
        chunks.push(&chunk);
    }
    reader.cancel().await?;
    Blob::new_with_u8_array_sequence(&chunks)
}
