//! Tests for extensions to the basic Raft protocol.
//!
//! `docs/internals/raft.md` describes them.

mod check_quorum;
#[cfg(not(target_arch = "wasm32"))]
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
