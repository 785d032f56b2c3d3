//! The Raft tests of the TinyKV course, projects 2AA, 2AB, 2AC, 2C and 3A.
//!
//! The name of each test begins with the name of the course test, in snake case and without `Test`
//! and the project. `docs/course-tests.md` lists all 75. Every peer uses the TinyKV preset, with an
//! election timeout of 10 ticks and a heartbeat each tick. If a course test compares whole
//! messages, ours does, too.
//!
//! These tests differ from the course, because our interface is different:
//!
//! - The course starts elections and heartbeats with messages (`MsgHup`, `MsgBeat`). Here they are
//!   calls: [`raft::RawNode::campaign`], and ticks until the next heartbeat.
//! - The course sets roles with functions like `becomeLeader`. Here a peer is elected with votes,
//!   or starts from a prepared disk.
//! - The course writes nothing to disk, and a leader still counts its own vote and entries. Here
//!   they count only when they are on disk, so the test's disks write at once.
//! - The course has one Ready at a time. Here several can be open.

#[path = "../harness/mod.rs"]
mod harness;

mod tinykv_2aa;
mod tinykv_2ab;
mod tinykv_2ab_network;
mod tinykv_2ac;
mod tinykv_2c;
mod tinykv_3a;
