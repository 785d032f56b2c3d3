//! For each unit test in TinyKV's raftstore there is one here with the same name.
//!
//! TinyKV's tests call functions of its own code. These use the interface of our store: a disk to
//! start from, messages, requests, and what the store writes. `docs/course-tests.md` has a row for
//! each test and says what is different because of this.

#[path = "../store/harness.rs"]
mod harness;

mod table;
mod tinykv;
