//! Runs a cluster deterministically, in one event loop in virtual time.
//!
//! * [`Conductor`] is the entry point. It owns the clock, the network, disk latency and the
//!   clients. [`Conductor::next`] returns the next step, and a *host* executes it: the page's web
//!   workers, [`MemoryHost`], the [`simulator`] or a [`replay`].
//! * [`Recording`] holds the external inputs of a run. Replaying it reproduces the run's hashes.
//! * [`Server`] is what a host runs: a store or the scheduler.
//!
//! This crate uses no real clocks, threads or browser APIs.
//!
//! A store's *output* is the result of one call: messages, a disk write, and *facts* (reports such
//! as "became leader"). `docs/reference/glossary.md` explains other terms, such as *round* and
//! *segment*.

#![deny(clippy::float_arithmetic)]

mod admin_tracker;
pub mod checker_adapter;
mod client;
mod conductor;
mod fault_counts;
mod fingerprint;
mod host_event;
mod id_allocator;
mod invariant_monitor;
mod memory_host;
mod network;
mod projection;
mod queue;
mod recording;
pub mod replay;
mod request_costs;
pub mod rng;
mod round;
mod saved;
mod server;
pub mod simulator;
mod slot;
#[cfg(test)]
mod stored_schema;
mod workload;

pub use crate::admin_tracker::AdminTracker;
pub use crate::conductor::{ClientInput, ClusterConfig, Conductor, UI_CLIENT, has_voted};
pub use crate::fault_counts::FaultCounts;
pub use crate::host_event::{HostEvent, Observed};
pub use crate::id_allocator::IdAllocator;
pub use crate::memory_host::{MemoryHost, Report, report_late};
pub use crate::network::NetworkCounts;
pub use crate::recording::{
    Checkpoint, ExternalInput, MAX_CHUNK_BYTES, MAX_INSTANT, MAX_WRITE_SEQ, OutputHash, Position,
    RECORDING_VERSION, RecordedInput, Recording, RecordingError, RecordingIndex, Segment,
};
pub use crate::round::{Delivery, HostEffect, Next, Round, StoreRequest};
pub use crate::saved::{
    SAVED_VERSION, SavedCluster, SavedError, SavedProcessState, SavedRegion, SavedStore,
};
pub use crate::server::{RuleRegistries, Server, call_server};
pub use crate::workload::{
    ClientLoop, History, HistoryChecker, HistoryEvent, InvalidHistory, KeyChoice,
    MAX_HISTORY_LENGTH, MAX_OPEN_OPERATIONS, MAX_WORKLOAD_CLIENTS, MAX_WORKLOAD_KEYS,
    MAX_WORKLOAD_THINK_MS, WorkloadPlan, decode_key,
};
