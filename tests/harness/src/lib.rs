//! Drives Raft peers and stores in the tests of several crates.

pub mod searches;
pub mod sequence;
pub mod store;
