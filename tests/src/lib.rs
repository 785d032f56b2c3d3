//! The harness of the suites that control the built page from outside.

#[cfg(not(target_arch = "wasm32"))]
pub mod harness;
#[cfg(target_arch = "wasm32")]
pub mod hooks;
