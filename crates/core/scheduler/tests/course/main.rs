//! The 22 tests of TinyKV's project 3C. Ours have the same names.
//!
//! `tinykv` has the table of the tests, which is also in `docs/course-tests.md`.

#[path = "../support.rs"]
mod support;

mod balance;
mod regions;
mod tinykv;
mod variant;
