//! A multi-raft store: the peers on one server, their storage, and the key-value state machine.
//!
//! * [`Store::handle`] is the entry point. It takes an envelope of inputs and fills an output. The
//!   host may send the whole output at once, because the store holds back messages until the
//!   writes that they depend on are durable.
//! * [`rows`] encodes and decodes disk rows and their checksums.
//! * [`image`] is an in-memory disk.
//! * [`audit`] checks exported disks.
//!
//! This crate has no clock and performs no I/O. The *host* (a simulator, a web worker or a test)
//! supplies the current time, performs the disk writes and delivers the messages.
//!
//! # Tutorial
//!
//! This example starts a one-store cluster, writes a key, and recovers it after a crash.
//!
//! ```
//! use raftstore::{Store, image::MemoryDisk};
//! use types::{
//!     event::EventId,
//!     id::{ClientId, Incarnation, PeerId, RegionId, StoreId},
//!     io::{BootConfig, Delivered, Envelope, Input, Output},
//!     raft::Role,
//!     settings::Settings,
//!     store::{Command, CommandResult, PeerMeta, Region, RegionEpoch, Request, RequestId},
//!     time::StoreTime,
//! };
//!
//! // A real host advances the clock and gives each input its own event ID.
//! let (now, event) = (StoreTime::ZERO, EventId { segment: 1, seq: 1 });
//! let envelope = |input| Envelope { now, inputs: vec![Delivered { event, input }] };
//!
//! // 1. Write the host loop: perform each disk write, then report it as durable. `handle`
//! //    overwrites the output, so collect the replies after every call.
//! let run = |store: &mut Store, disk: &mut MemoryDisk, output: &mut Output| {
//!     let mut replies = std::mem::take(&mut output.replies);
//!     while let Some(write) = output.write.take() {
//!         disk.apply(&write);
//!         store.handle(&envelope(Input::Durable(write.seq)), output);
//!         replies.append(&mut output.replies);
//!     }
//!     replies
//! };
//!
//! // 2. Describe the first region. Empty start and end keys cover the whole key space.
//! let region = RegionId::new(1);
//! let epoch = RegionEpoch { conf_ver: 1, version: 1 };
//! let mut config = BootConfig {
//!     store: StoreId::new(1),
//!     incarnation: Incarnation::new(1),
//!     seed: 7,
//!     first_region: Region {
//!         id: region,
//!         start: Default::default(),
//!         end: Default::default(),
//!         epoch,
//!         peers: vec![PeerMeta { id: PeerId::new(1), store: StoreId::new(1) }],
//!     },
//!     options: Settings::default().store_options(),
//!     scheduler: Settings::default().scheduler_options(),
//!     has_consecutive_region_ids: false,
//!     rules: None,
//! };
//!
//! // 3. Boot from an empty disk. The only peer becomes leader once its own vote is durable.
//! let (mut disk, mut output) = (MemoryDisk::new(), Output::default());
//! let mut store = Store::boot(&config, &disk.image(), now, event, &mut output)?;
//! run(&mut store, &mut disk, &mut output);
//! assert_eq!(store.view().peers[0].role, Role::Leader);
//!
//! // 4. Write a key. The reply is held back until the log entry is durable.
//! let request = |seq, command| {
//!     let id = RequestId { client: ClientId::new(1), seq };
//!     envelope(Input::Request(Request { id, region, epoch, command, session: None }))
//! };
//! store.handle(&request(1, Command::put("k", "v")), &mut output);
//! assert!(output.replies.is_empty());
//! let replies = run(&mut store, &mut disk, &mut output);
//! assert_eq!(replies[0].result, Ok(CommandResult::Put));
//!
//! // 5. Crash the store, boot it from the same disk, and read the key.
//! drop(store);
//! config.incarnation = Incarnation::new(2);
//! let mut store = Store::boot(&config, &disk.image(), now, event, &mut output)?;
//! run(&mut store, &mut disk, &mut output);
//! store.handle(&request(2, Command::get("k")), &mut output);
//! let replies = run(&mut store, &mut disk, &mut output);
//! assert_eq!(replies[0].result, Ok(CommandResult::Get { value: Some("v".into()) }));
//! # Ok::<(), types::io::Stop>(())
//! ```
//!
//! With several stores, the host has two more jobs. It delivers each of the output's `messages` to
//! the destination store as an `Input::Message`, and it sends `Input::Wake` at the output's
//! `wake_at` time, which drives elections and heartbeats. Messages may be lost, delayed or
//! reordered. The repository's `tests/harness/src/store/mod.rs` contains a complete host.
//!
//! # References
//!
//! - The TinyKV course, [project 2] (the store and snapshots) and [project 3] (membership changes
//!   and splits).
//! - The raftstore of [TiKV](https://github.com/tikv/tikv), for merges and hibernation.
//! - The *paper*: Diego Ongaro and John Ousterhout, [In Search of an Understandable Consensus
//!   Algorithm (Extended Version)](https://raft.github.io/raft.pdf), 2014.
//! - The *thesis*: Diego Ongaro, [Consensus: Bridging Theory and
//!   Practice](https://github.com/ongardie/dissertation#readme), Stanford University, 2014.
//!
//! [project 2]: https://github.com/talent-plan/tinykv/blob/course/doc/project2-RaftKV.md
//! [project 3]: https://github.com/talent-plan/tinykv/blob/course/doc/project3-MultiRaftKV.md

#![deny(clippy::float_arithmetic)]

// Only for tests in a browser: makes every `#[test]` a `#[wasm_bindgen_test]`, whose expansion
// needs this crate name.
#[cfg(all(test, target_arch = "wasm32"))]
#[macro_use(test)]
extern crate wasm_test as wasm_bindgen_test;

mod apply;
pub mod audit;
mod boot;
mod bug;
mod contents;
mod data;
pub mod image;
mod pairs;
mod peer;
mod ranges;
mod refused;
pub mod rows;
mod rule_registry;
pub mod rules;
mod sessions;
mod snapshot;
mod storage;
mod store;
mod ticks;
mod view;

pub use crate::apply::append_value;
pub use crate::bug::Bug;
pub use crate::pairs::{Measured, Pairs, Sums};
pub use crate::refused::Refused;
pub use crate::rule_registry::RuleRegistry;
pub use crate::rules::{CORRECT, Rules};
pub use crate::snapshot::SnapshotSize;
pub use crate::store::{FORCED_FLUSH_BYTES, FORCED_FLUSH_KEYS, Store};
