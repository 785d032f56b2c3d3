//! Ports of the 22 tests in TinyKV project 3C, with the same names.
//!
//! `tinykv` contains the table of tests, which also appears in `tests/course-tests.md`.

mod balance;
mod regions;
mod tinykv;
mod variant;
