//! Implements `Core` for raft-rs in two setups, which differ only in the host code.
//!
//! - [`documented`] follows the raft-rs documentation, as a typical user would: `MemStorage`, the
//!   documented `Ready` loop, and one `propose` call per command.
//! - [`lean`] is the fastest setup that we found. It uses custom storage and hand-built proposal
//!   messages. Like our own host, it takes no locks and moves entries, so it is the more direct
//!   comparison of the two cores.
//!
//! This module contains the shared code: configuration, a no-op logger and entry application.

pub mod documented;
pub mod lean;

mod disk;

use raft_rs::eraftpb::{Entry, EntryType};
use raft_rs::{Config, INVALID_INDEX, RawNode, Storage};

use crate::core::{
    Applied, ELECTION_TICKS, HEARTBEAT_TICKS, MAX_APPEND_BYTES, MAX_INFLIGHT_APPENDS,
};

/// Creates a node on `storage`. There is no seed, because raft-rs draws its election timeouts from
/// the system RNG.
fn new_node<S: Storage>(id: u64, storage: S) -> RawNode<S> {
    let config = Config {
        id,
        election_tick: ELECTION_TICKS as usize,
        heartbeat_tick: HEARTBEAT_TICKS as usize,
        max_size_per_msg: MAX_APPEND_BYTES,
        max_inflight_msgs: MAX_INFLIGHT_APPENDS,
        ..Config::default()
    };
    let logger = slog::Logger::root(slog::Discard, slog::o!());
    RawNode::new(&config, storage, &logger).expect("config should be valid")
}

/// Applies the command entries, skipping each leader's initial empty entry.
fn apply(entries: &[Entry], applied: &mut Applied) {
    for entry in entries {
        assert!(entry.index > INVALID_INDEX, "entries are numbered from 1");
        if entry.get_entry_type() == EntryType::EntryNormal && !entry.data.is_empty() {
            applied.apply(entry.index, &entry.data);
        }
    }
}
