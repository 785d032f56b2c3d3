//! Tests of the engine compiled to WebAssembly. Under Node.js, they check that hashes match the
//! native runs. In a browser worker, they test the IndexedDB disk.
//!
//! Run them with `cargo xtask test --only node,chromium`.

#![cfg(target_arch = "wasm32")]

mod disk;
mod fresh;
mod golden;
