//! Benchmarks our Raft core against raft-rs (the `raft` crate on crates.io). Both run the same
//! workloads through the same trait and event loop.
//!
//! `cargo xtask bench core` builds this crate natively and for Node.js, runs every case on both,
//! and computes the ratios and the table. Both implementations share:
//!
//! - the cases and their pass counts, the settings ([`core`]), the allocator and the build profile;
//! - the event loop and its scheduling order ([`cluster`]);
//! - message passing by move, with no encoding and no logging;
//! - in-memory storage, which is written before any dependent message is sent;
//! - the compaction schedule and the hash of applied entries.
//!
//! Both receive the same commands, so they must end with the same hash after a final tick.
//!
//! raft-rs runs in the fastest setup that we found ([`raft_rs`]).
//!
//! The caller provides the clock, because `std::time::Instant` is unavailable in WebAssembly.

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
    /// Counts the allocations of both implementations. See [`crate::sample`].
    #[global_allocator]
    static ALLOCATOR: &stats_alloc::StatsAlloc<std::alloc::System> =
        &stats_alloc::INSTRUMENTED_SYSTEM;
}
