//! Compares our raft core with raft-rs (the crate `raft` on crates.io). Both do the same work
//! through one trait and one loop, and the program prints what each needed.
//!
//! `cargo xtask bench` builds this natively and for Node, runs every case in both, and makes
//! the table. Both cores have these in common:
//!
//! - the cases with their numbers of passes, the settings ([`core`]), the allocator and the
//!   profile;
//! - the loop and the order in which peers run ([`cluster`]);
//! - messages are moved and never encoded, and nothing is logged as text;
//! - a disk in memory, which is written before a peer sends what depends on it;
//! - when logs are compacted, and how applied entries are hashed.
//!
//! Both get the same bytes, so both must end with the same hash.
//!
//! The reference is raft-rs as its documentation shows it ([`raft_rs::documented`]): its own
//! `MemStorage`, its loop, and one `propose` for each command. `raft_rs_lean` is the fastest setup
//! that we found ([`raft_rs::lean`]). Both use the codec `prost`, because its
//! messages are plain structs.
//!
//! Deliberately absent: its own clock (the caller provides one), ratios and tables (`xtask`).

pub mod cases;
pub mod cluster;
pub mod core;
pub mod ours;
pub mod raft_rs;
pub mod sample;

#[cfg(target_arch = "wasm32")]
pub mod node;

#[cfg(feature = "count")]
mod count {
    /// Counts the allocations of both cores; see [`crate::sample`].
    #[global_allocator]
    static COUNTING: &stats_alloc::StatsAlloc<std::alloc::System> =
        &stats_alloc::INSTRUMENTED_SYSTEM;
}
