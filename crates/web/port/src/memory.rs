//! Releases message buffers early. Browsers collect them late, because garbage collection is
//! triggered by the size of the wrapper objects rather than of their backing memory.

use js_sys::ArrayBuffer;

/// Frees the memory of a buffer that is no longer used.
pub fn free_buffer(buffer: &ArrayBuffer) {
    // Ignore the error: older browsers lack `ArrayBuffer.transfer`.
    let _ = buffer.transfer_with_length(0);
}
