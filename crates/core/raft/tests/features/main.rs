//! Tests for extensions to the basic Raft protocol.
//!
//! `docs/reference/raft-features.md` lists every feature with its tests.

#[cfg(target_arch = "wasm32")]
#[macro_use(test)]
extern crate wasm_test as wasm_bindgen_test;

#[path = "../harness/mod.rs"]
mod harness;

mod check_quorum;
#[cfg(not(target_arch = "wasm32"))]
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
