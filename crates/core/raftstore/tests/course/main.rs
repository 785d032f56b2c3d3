//! Ports of TinyKV's raftstore unit tests, under the same names.
//!
//! TinyKV's tests call its internal functions. These ports use our store's interface instead: an
//! initial disk, messages, requests and the resulting writes. `docs/reference/course-tests.md`
//! lists each test and how it differs.

#[cfg(target_arch = "wasm32")]
#[macro_use(test)]
extern crate wasm_test as wasm_bindgen_test;

#[path = "../store/harness.rs"]
mod harness;

mod table;
mod tinykv;
