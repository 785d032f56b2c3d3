//! Releases message buffers early. Browsers collect them late, because garbage collection is
//! triggered by the size of the wrapper objects rather than of their backing memory.

use js_sys::ArrayBuffer;
use wasm_bindgen::{JsCast, JsValue, prelude::wasm_bindgen};

#[wasm_bindgen]
extern "C" {
    /// An `ArrayBuffer` with a method that `js-sys` lacks.
    #[wasm_bindgen(js_name = ArrayBuffer)]
    type Buffer;

    #[wasm_bindgen(method, catch)]
    fn transfer(this: &Buffer, length: u32) -> Result<ArrayBuffer, JsValue>;
}

/// Frees the memory of a buffer that is no longer used.
pub fn free_buffer(buffer: &ArrayBuffer) {
    // Ignore the error: older browsers lack `ArrayBuffer.transfer`.
    let _ = buffer.unchecked_ref::<Buffer>().transfer(0);
}
