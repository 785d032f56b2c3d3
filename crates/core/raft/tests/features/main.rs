//! Tests for extensions to the basic Raft protocol.
//!
//! `docs/reference/raft-features.md` lists every feature with its tests.

#[path = "../harness/mod.rs"]
mod harness;

mod check_quorum;
mod documents;
mod flow_control;
mod joint;
mod learners;
mod lease;
mod paging;
mod pre_vote;
mod presets;
mod random_faults;
mod read_index;
mod snapshots;
mod transfer;
