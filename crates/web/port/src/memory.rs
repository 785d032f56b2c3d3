//! The browser's memory for messages. A browser frees it very late: it counts small objects, and
//! not what belongs to them.

use std::cell::{Cell, RefCell};

use js_sys::ArrayBuffer;
use wasm_bindgen::{JsCast, JsValue, prelude::wasm_bindgen};

/// Before a browser creates so large a buffer, in bytes, it collects garbage.
const LARGE: u32 = 100 << 20;

#[wasm_bindgen]
extern "C" {
    /// An `ArrayBuffer` with functions that `js-sys` lacks.
    #[wasm_bindgen(js_name = ArrayBuffer)]
    type Buffer;

    /// Throws if there is no room for so many bytes.
    #[wasm_bindgen(constructor, catch, js_class = "ArrayBuffer")]
    fn new(length: u32) -> Result<Buffer, JsValue>;

    #[wasm_bindgen(method, catch)]
    fn transfer(this: &Buffer, length: u32) -> Result<ArrayBuffer, JsValue>;
}

thread_local! {
    static INTERVAL: Cell<Option<u32>> = const { Cell::new(None) };
    static RECEIVED: Cell<u32> = const { Cell::new(0) };
    static PRESSURE: RefCell<Option<Buffer>> = const { RefCell::new(None) };
}

/// Frees the memory of a buffer that nobody reads any more.
pub fn free(buffer: &ArrayBuffer) {
    // Older browsers lack this function.
    let _ = buffer.unchecked_ref::<Buffer>().transfer(0);
}

/// From now on, triggers a garbage collection each time that so many messages have been received.
pub fn collect_garbage_every(messages: u32) {
    INTERVAL.set(Some(messages));
}

/// A large buffer triggers the collection. It uses no memory, because it is never written. It is
/// kept for a while, because browsers collect incrementally.
pub(crate) fn count_message() {
    let Some(every) = INTERVAL.get() else { return };
    let received = RECEIVED.get() + 1;
    RECEIVED.set(received % every);
    if received == every {
        PRESSURE.set(Buffer::new(LARGE).ok());
    } else if received == every / 10
        && let Some(buffer) = PRESSURE.take()
    {
        free(buffer.unchecked_ref());
    }
}
