//! Runs ordinary `#[test]` functions under `wasm-bindgen-test`.
//!
//! Add this to the root of a test crate. It replaces `#[test]` in every module, so a new test runs
//! both natively and in a browser without further changes:
//!
//! ```ignore
//! #[cfg(all(test, target_arch = "wasm32"))]
//! #[macro_use(test)]
//! extern crate wasm_test as wasm_bindgen_test;
//! ```
//!
//! The crate is renamed because the attribute expands to paths that start with `wasm_bindgen_test`.

#![cfg(target_arch = "wasm32")]

pub use wasm_bindgen_test::{wasm_bindgen_test as test, *};
