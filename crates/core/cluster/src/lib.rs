//! Runs a cluster deterministically, in one event loop in virtual time.
//!
//! * [`Conductor`] is the entry point. It owns the clock, the network, disk latency and the
//!   clients. [`Conductor::next`] returns the next step, and a *host* executes it: the page's web
//!   workers, [`MemoryHost`], the simulator ([`sim`]) or a [`replay`].
//! * [`Recording`] holds the external inputs of a run. Replaying it reproduces the run's hashes.
//! * [`Node`] is the interface of what a host runs: a store, the scheduler, or a test double.
//!
//! This crate uses no real clocks, threads or browser APIs.
//!
//! A store's *answer* is its output for one call: messages, a disk write, and *facts* (reports such
//! as "became leader"). `docs/reference/glossary.md` explains other terms, such as *round* and
//! *segment*.

#![deny(clippy::float_arithmetic)]

mod admin_tracker;
pub mod checker_adapter;
mod client;
mod conductor;
mod fault_counts;
mod host_event;
mod id_allocator;
mod invariant_monitor;
mod memory_host;
mod network;
mod node;
pub mod progress_probe;
mod projection;
mod queue;
mod recording;
pub mod replay;
pub mod rng;
mod round;
mod saved;
pub mod sim;
mod slot;
mod workload;

pub use crate::conductor::{ClientInput, ClusterConfig, Conductor, UI_CLIENT, has_voted};
pub use crate::fault_counts::FaultCounts;
pub use crate::host_event::{HostEvent, Observed};
pub use crate::id_allocator::IdAllocator;
pub use crate::memory_host::{MemoryHost, Report, report_late};
pub use crate::network::NetworkCounts;
pub use crate::node::{Node, RuleRegistries, Server, call_node, check_rules};
pub use crate::recording::{
    AnswerHash, CHUNK_BYTES_MAX, CYCLE_MAX, Checkpoint, ENGINE_VERSION, ExternalInput, INSTANT_MAX,
    Position, RECORDING_VERSION, RecordedInput, Recording, RecordingError, Segment,
};
pub use crate::round::{Delivery, HostEffect, Next, Round, StoreRequest};
pub use crate::saved::{SAVED_VERSION, SavedCluster, SavedError, SavedLife, SavedStore};
pub use crate::workload::{
    ClientLoop, Converted, HISTORY_LENGTH_MAX, History, HistoryEvent, HistoryJudge, InvalidHistory,
    KeyChoice, WORKLOAD_CLIENTS_MAX, WORKLOAD_KEYS_MAX, WORKLOAD_OPEN_MAX, WORKLOAD_THINK_MS_MAX,
    WorkloadPlan, key_of,
};
