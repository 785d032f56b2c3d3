//! Ports of the 22 tests in TinyKV project 3C, with the same names.
//!
//! Rewritten from the originals, which are under the Apache License 2.0. See `NOTICE`.
//!
//! `tinykv` contains the table of tests, which `cargo xtask course --list` prints.

mod balance;
mod regions;
mod tinykv;
mod variant;
