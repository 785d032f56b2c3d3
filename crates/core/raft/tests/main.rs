//! Tests of the Raft core through its public API. They run both natively and in a browser.

#[cfg(target_arch = "wasm32")]
#[macro_use(test)]
extern crate wasm_test as wasm_bindgen_test;

mod behavior;
mod course;
mod features;
mod harness;
mod hostile;
// The scripts are files, which a browser cannot read.
#[cfg(not(target_arch = "wasm32"))]
mod transcripts;
