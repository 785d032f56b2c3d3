//! A multi-raft store: the peers on one server, their storage, and the key-value state machine.
//!
//! * [`Store::handle`] is the entry point. It takes an envelope of inputs and fills an output. The
//!   host may send the whole output at once, because the store holds back messages until the
//!   writes that they depend on are durable.
//! * [`rows`] encodes and decodes disk rows and their checksums.
//! * [`image`] is an in-memory disk.
//! * [`audit`] checks exported disks.
//!
//! A minimal host performs each write and reports when it is durable:
//!
//! ```
//! use raftstore::{Store, image::MemoryDisk};
//! use types::{
//!     disk::DiskImage,
//!     event::EventId,
//!     id::{Incarnation, PeerId, RegionId, StoreId},
//!     io::{BootConfig, Delivered, Envelope, Input, Output},
//!     raft::Role,
//!     settings::Settings,
//!     store::{PeerMeta, Region, RegionEpoch},
//!     time::StoreTime,
//! };
//!
//! let (id, store) = (PeerId::new(1), StoreId::new(1));
//! let first_region = Region {
//!     id: RegionId::new(1),
//!     start: Default::default(),
//!     end: Default::default(),
//!     epoch: RegionEpoch { conf_ver: 1, version: 1 },
//!     peers: vec![PeerMeta { id, store }],
//! };
//! let options = Settings::default().store_options();
//! let incarnation = Incarnation::new(1);
//! let rules = None;
//! let scheduler = Settings::default().scheduler_options();
//! let seed = 7;
//! let config = BootConfig { store, incarnation, seed, first_region, options, scheduler, rules };
//! let (now, mut event) = (StoreTime::ZERO, EventId { segment: 1, seq: 1 });
//! let mut output = Output::default();
//! let mut disk = MemoryDisk::new();
//! let mut store = Store::boot(&config, &DiskImage::default(), now, event, &mut output)?;
//! while let Some(write) = output.write.take() {
//!     disk.apply(&write);
//!     event = event.next();
//!     let input = Input::Durable(write.cycle);
//!     let inputs = vec![Delivered { event, input }];
//!     store.handle(&Envelope { now, inputs }, &mut output);
//! }
//! // The only peer in the region becomes leader as soon as its own vote is durable.
//! assert_eq!(store.view().peers[0].role, Role::Leader);
//! assert_eq!(disk.cycle(), store.view().durable);
//! # Ok::<(), types::io::Stop>(())
//! ```
//!
//! This crate has no clock and performs no I/O. Each envelope carries the current time, and disk
//! writes are returned as values for the host to perform.

#![deny(clippy::float_arithmetic)]

mod apply;
pub mod audit;
mod boot;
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
pub use crate::refused::Refused;
pub use crate::rule_registry::RuleRegistry;
pub use crate::rules::{CORRECT, Rules};
pub use crate::store::{FLUSH_BYTES, FLUSH_KEYS, Store};
