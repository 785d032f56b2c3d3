//! Raft consensus for one group, as a state machine without a clock, disk or network.
//!
//! The entry point is [`RawNode`]. The host drives it with [`RawNode::advance_ticks`],
//! [`RawNode::step`] and [`RawNode::propose`], and then takes a [`Ready`]: the state to persist,
//! the messages to send before and after the write, and the entries to apply. Each `Ready` is
//! numbered, so several can be in flight, and [`RawNode::persisted`] reports which are durable. A
//! peer grants a vote or acknowledges entries only after they are durable.
//!
//! This crate follows the [Raft paper](#references). [`rules`] implements the decisions of figure 2
//! as pure functions, [`log`] stores entries, [`quorum`] computes majorities, and [`progress`]
//! tracks replication to each follower. `docs/internals/raft.md` has the details.
//!
//! A peer also emits *facts*: records of a state change and its cause, such as "became leader". The
//! page draws them, and the invariant checker reads them.
//!
//! # Tutorial
//!
//! ## Elect a leader and replicate a command
//!
//! The *host* is the code that owns a peer. After each call, it processes the peer's [`Ready`]s:
//!
//! 1. Send `messages`.
//! 2. Write the Ready to disk and call [`RawNode::persisted`].
//! 3. Send `messages_after_persist`.
//! 4. Apply `committed` to the state machine and call [`RawNode::applied`].
//!
//! This example hosts three peers, with [`Restored`] as an in-memory disk. Its writes complete
//! immediately, so it sends both lists of messages together.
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
//!             to.expect("unknown peer").step(message).expect("invalid message");
//!         }
//!         if let Some(last) = ready.committed.last() {
//!             nodes[at].applied(last.index);
//!         }
//!         applied.extend(ready.committed.iter().map(|entry| entry.data.clone()));
//!     }
//!     applied
//! };
//!
//! // A real host calls `advance_ticks` periodically, and an election timeout starts the campaign.
//! nodes[0].campaign();
//! run(&mut nodes);
//! assert_eq!(nodes[0].role(), Role::Leader);
//!
//! nodes[0].propose(Bytes::from_static(b"put k v"))?;
//! let applied = run(&mut nodes);
//! assert_eq!(applied, vec![Bytes::from_static(b"put k v"); 3]);
//!
//! // Restart a follower from its disk. The disk records no applied index, so the first Ready
//! // returns all committed entries: the leader's no-op and the command.
//! let config = Config::new(voters[1], voters.clone());
//! let mut restarted = RawNode::new(config, disks[1].clone())?;
//! assert_eq!(restarted.ready().map(|ready| ready.committed.len()), Some(2));
//! # Ok::<(), Box<dyn std::error::Error>>(())
//! ```
//!
//! ## Serve a linearizable read
//!
//! [`RawNode::read_index`] confirms leadership without writing to the log (thesis, section 6.4).
//! The host may serve the read once it has applied the returned index.
//!
//! ```
//! use raft::{Config, RawNode, Restored};
//! use types::id::PeerId;
//! use types::raft::ReadId;
//!
//! let id = PeerId::new(1);
//! let mut node = RawNode::new(Config::new(id, vec![id]), Restored::default())?;
//! node.campaign();
//! while let Some(ready) = node.ready() {
//!     node.persisted(ready.number);
//!     if let Some(last) = ready.committed.last() {
//!         node.applied(last.index);
//!     }
//! }
//!
//! node.read_index(ReadId(7))?;
//! let ready = node.ready().expect("a single voter is its own quorum");
//! assert_eq!(ready.reads[0].id, ReadId(7));
//! assert!(ready.reads[0].index <= node.applied_index());
//! # Ok::<(), Box<dyn std::error::Error>>(())
//! ```
//!
//! ## Next steps
//!
//! - Membership changes: [`RawNode::propose_conf_change`] and [`RawNode::apply_conf_change`].
//! - Log compaction: [`RawNode::compact`] and [`RawNode::send_snapshot`].
//! - Leadership transfer: [`RawNode::transfer_leader`].
//!
//! # Scope
//!
//! This crate has no notion of regions and uses no disks, clocks, threads or unseeded randomness.
//! It does not forward proposals; clients must find the leader themselves.
//!
//! # References
//!
//! - The *paper*: Diego Ongaro and John Ousterhout, [In Search of an Understandable Consensus
//!   Algorithm (Extended Version)](https://raft.github.io/raft.pdf), 2014.
//! - The *thesis*: Diego Ongaro, [Consensus: Bridging Theory and
//!   Practice](https://github.com/ongardie/dissertation#readme), Stanford University, 2014.
//! - [etcd/raft](https://github.com/etcd-io/raft) and its Rust port,
//!   [raft-rs](https://github.com/tikv/raft-rs), for `RawNode`, `Ready` and flow control.
//! - The courses [TinyKV](https://github.com/talent-plan/tinykv) and
//!   [MIT 6.824 / 6.5840](https://pdos.csail.mit.edu/6.824/), whose variants of Raft are presets.

#![deny(clippy::float_arithmetic)]

// Only for tests in a browser: makes every `#[test]` a `#[wasm_bindgen_test]`, whose expansion
// needs this crate name.
#[cfg(all(test, target_arch = "wasm32"))]
#[macro_use(test)]
extern crate wasm_test as wasm_bindgen_test;

mod assertions;
mod bug;
mod change;
mod check;
mod config;
mod election;
mod error;
pub mod log;
mod membership;
mod node;
mod peer;
pub mod progress;
pub mod quorum;
mod read;
mod replication;
pub mod rules;
mod snapshot;
mod timer;
mod transfer;
mod writes;

pub use crate::bug::Bug;
pub use crate::change::decode_conf_change;
pub use crate::config::{Config, Lease, Limits, MAX_TERM_OR_INDEX, Restored};
pub use crate::error::{
    CompactError, ConfChangeError, ConfigError, ProposeError, ReadError, SnapshotError, StepError,
    TransferError,
};
pub use crate::node::{RawNode, Ready};
pub use crate::read::ReadState;
pub use crate::rules::{CORRECT, Rules};
pub use crate::timer::Timer;
