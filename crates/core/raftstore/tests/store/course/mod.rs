//! Ports of TinyKV's raftstore unit tests, under the same names.
//!
//! Rewritten from the originals, which are under the Apache License 2.0. See `NOTICE`.
//!
//! TinyKV's tests call its internal functions. These ports use our store's interface instead: an
//! initial disk, messages, requests and the resulting writes. `table` lists each test and how it
//! differs.

// `doc-table` is a native dependency.
#[cfg(not(target_arch = "wasm32"))]
mod table;
mod tinykv;
