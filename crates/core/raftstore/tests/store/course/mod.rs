//! Ports of TinyKV's raftstore unit tests, under the same names.
//!
//! TinyKV's tests call its internal functions. These ports use our store's interface instead: an
//! initial disk, messages, requests and the resulting writes. `docs/reference/course-tests.md`
//! lists each test and how it differs.

mod table;
mod tinykv;
