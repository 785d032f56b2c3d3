//! Releases message buffers early. Browsers collect them late, because garbage collection is
//! triggered by the size of the wrapper objects rather than of their backing memory.

use std::cell::{Cell, RefCell};

use js_sys::ArrayBuffer;
use wasm_bindgen::{JsCast, JsValue, prelude::wasm_bindgen};

/// Allocating a buffer of this many bytes makes the browser collect garbage first.
const GC_TRIGGER_BYTES: u32 = 100 << 20;

#[wasm_bindgen]
extern "C" {
    /// An `ArrayBuffer` with functions that `js-sys` lacks.
    #[wasm_bindgen(js_name = ArrayBuffer)]
    type Buffer;

    /// Allocates a buffer of `length` bytes. Returns an error if the allocation fails.
    #[wasm_bindgen(constructor, catch, js_class = "ArrayBuffer")]
    fn new(length: u32) -> Result<Buffer, JsValue>;

    #[wasm_bindgen(method, catch)]
    fn transfer(this: &Buffer, length: u32) -> Result<ArrayBuffer, JsValue>;
}

thread_local! {
    static GC_INTERVAL: Cell<Option<u32>> = const { Cell::new(None) };
    static RECEIVED_MESSAGES: Cell<u32> = const { Cell::new(0) };
    static PRESSURE_BUFFER: RefCell<Option<Buffer>> = const { RefCell::new(None) };
}

/// Frees the memory of a buffer that is no longer used.
pub fn free_buffer(buffer: &ArrayBuffer) {
    // Ignore the error: older browsers lack `ArrayBuffer.transfer`.
    let _ = buffer.unchecked_ref::<Buffer>().transfer(0);
}

/// Enables periodic garbage collection. `messages` is the number of received messages between two
/// collections.
pub fn collect_garbage_every(messages: u32) {
    GC_INTERVAL.set(Some(messages));
}

/// Counts a received message, and periodically triggers a garbage collection by allocating a large
/// buffer. The buffer is never written, so it uses no physical memory. It is kept for a while,
/// because browsers collect incrementally.
pub(crate) fn count_message() {
    let Some(interval) = GC_INTERVAL.get() else {
        return;
    };
    let received = RECEIVED_MESSAGES.get() + 1;
    RECEIVED_MESSAGES.set(received % interval);
    if received == interval {
        PRESSURE_BUFFER.set(Buffer::new(GC_TRIGGER_BYTES).ok());
    } else if received == interval / 10
        && let Some(buffer) = PRESSURE_BUFFER.take()
    {
        free_buffer(buffer.unchecked_ref());
    }
}
