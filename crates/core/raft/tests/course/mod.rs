//! The Raft tests of the TinyKV course, projects 2AA, 2AB, 2AC, 2C and 3A.
//!
//! Rewritten from the originals, which are under the Apache License 2.0. See `NOTICE`.
//!
//! Each test name starts with the name of the course test, in snake case and without `Test` or the
//! project suffix. `table` lists all 75. Every peer uses the TinyKV
//! preset, with an election timeout of 10 ticks and a heartbeat every tick. Where a course test
//! compares whole messages, so does its port.
//!
//! The ports differ from the course where the APIs differ:
//!
//! - The course starts elections and heartbeats with messages (`MsgHup`, `MsgBeat`). Here they are
//!   calls: [`raft::RawNode::campaign`], and ticks until the next heartbeat.
//! - The course sets roles with functions like `becomeLeader`. Here a peer is elected with votes,
//!   or starts from a prepared disk.
//! - The course does not persist anything, yet a leader counts its own vote and entries. Here they
//!   count only once persisted, so the test disks complete writes immediately.
//! - The course allows one outstanding Ready at a time. Here there can be several.

// `doc-table` is a native dependency.
#[cfg(not(target_arch = "wasm32"))]
mod table;
mod tinykv_2aa;
mod tinykv_2ab;
mod tinykv_2ab_network;
mod tinykv_2ac;
mod tinykv_2c;
mod tinykv_3a;
