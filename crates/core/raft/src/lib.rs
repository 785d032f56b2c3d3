//! Raft consensus for one group, as a state machine without a clock, disk or network.
//!
//! The entry point is [`RawNode`]. The host drives it with [`RawNode::advance_ticks`],
//! [`RawNode::step`] and [`RawNode::propose`], and then takes a [`Ready`]: the state to persist,
//! the messages to send before and after the write, and the entries to apply. Each `Ready` is
//! numbered, so several can be in flight, and [`RawNode::persisted`] reports which are durable. A
//! peer grants a vote or acknowledges entries only after they are durable.
//!
//! This crate follows the paper "In Search of an Understandable Consensus Algorithm" (extended
//! version). [`rules`] implements the decisions of figure 2 as pure functions, [`log`] stores
//! entries, [`quorum`] computes majorities, and [`progress`] tracks replication to each follower.
//! `docs/internals/raft.md` lists all modules.
//!
//! Create a peer with [`RawNode::new`]. To trace its decisions or to replace its rules, see
//! [`instrumentation`].
//!
//! ```
//! use bytes::Bytes;
//! use raft::{Config, RawNode, Restored};
//! use types::id::PeerId;
//! use types::raft::Role;
//!
//! let voters: Vec<PeerId> = (1..=3).map(PeerId::new).collect();
//! let mut nodes: Vec<RawNode> = voters
//!     .iter()
//!     .map(|&id| {
//!         let config = Config { seed: id.get(), ..Config::new(id, voters.clone()) };
//!         RawNode::new(config, Restored::default())
//!     })
//!     .collect::<Result<_, _>>()?;
//!
//! let mut disks = vec![Restored::default(); 3];
//!
//! // Writes each Ready to disk, sends the messages and applies the entries, until all peers are
//! // idle.
//! let mut run = |nodes: &mut [RawNode]| -> Vec<Bytes> {
//!     let mut applied = Vec::new();
//!     while let Some(at) = nodes.iter().position(RawNode::has_ready) {
//!         let Some(ready) = nodes[at].ready() else { break };
//!         disks[at].write(&ready);
//!         nodes[at].persisted(ready.number);
//!         for message in ready.messages.into_iter().chain(ready.messages_after_persist) {
//!             let to = nodes.iter_mut().find(|node| node.id() == message.to);
//!             to.expect("a known peer").step(message).expect("a valid message");
//!         }
//!         if let Some(last) = ready.committed.last() {
//!             nodes[at].applied(last.index);
//!         }
//!         applied.extend(ready.committed.iter().map(|entry| entry.data.clone()));
//!     }
//!     applied
//! };
//!
//! nodes[0].campaign();
//! run(&mut nodes);
//! assert_eq!(nodes[0].role(), Role::Leader);
//!
//! nodes[0].propose(Bytes::from_static(b"put k v"))?;
//! let applied = run(&mut nodes);
//! assert_eq!(applied, vec![Bytes::from_static(b"put k v"); 3]);
//! # Ok::<(), Box<dyn std::error::Error>>(())
//! ```
//!
//! This crate has no notion of regions and uses no disks, clocks, threads or unseeded randomness.
//! It does not forward proposals; clients must find the leader themselves.

#![deny(clippy::float_arithmetic)]

#[macro_use]
pub mod rules;

mod change;
mod check;
mod config;
mod election;
mod error;
pub mod instrumentation;
pub mod log;
mod membership;
mod node;
mod peer;
pub mod progress;
pub mod quorum;
mod read;
mod replication;
mod snapshot;
mod timer;
mod transfer;
mod writes;

pub use crate::change::conf_change_of;
pub use crate::config::{Config, Lease, Limits, Restored, TERM_OR_INDEX_MAX};
pub use crate::error::{
    CompactError, ConfChangeError, ConfigError, ProposeError, ReadError, SnapshotError, StepError,
    TransferError,
};
pub use crate::instrumentation::{Instrumentation, Instrumented, Uninstrumented};
pub use crate::node::{RawNode, Ready};
pub use crate::read::ReadState;
pub use crate::rules::{CORRECT, Rules};
pub use crate::timer::Timer;
