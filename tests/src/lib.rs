//! Shared harness for the test suites that drive the built page in a browser.

#[cfg(not(target_arch = "wasm32"))]
pub mod harness;
#[cfg(target_arch = "wasm32")]
pub mod hooks;
