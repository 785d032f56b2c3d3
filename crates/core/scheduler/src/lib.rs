//! The scheduler, modeled on TinyKV's placement driver (PD). It tracks stores and regions,
//! allocates IDs, routes clients, and moves replicas and leaders.
//!
//! * [`Scheduler::handle`] is the entry point. Like a store, it takes an envelope of inputs and
//!   fills an output.
//! * [`cluster`] holds the reported state in [`cluster_map`] and [`stores`]. [`heartbeat`]
//!   validates the reports.
//! * [`operator`] and [`operators`] execute changes step by step. [`steps`] plans them for
//!   [`repair`], [`balance_region`], [`balance_leader`] and user requests ([`manual`]).
//! * [`backoff`] steers those plans away from stores that a leader could not use.
//! * [`ids`] allocates IDs, each only after its reservation is durable.
//! * [`rules`] holds the decisions that an injected bug can replace.
//!
//! Each step carries the region epoch that it was planned for, and every change goes through the
//! region's Raft log. A scheduler with stale state therefore cannot corrupt a region, and it
//! rebuilds its state from heartbeats after a partition or restart. The scheduler only has to
//! guarantee that no ID is allocated twice.
//!
//! ```
//! use raftstore::image::MemoryDisk;
//! use scheduler::Scheduler;
//! use types::{
//!     disk::DiskImage,
//!     event::EventId,
//!     id::{ClientId, Incarnation, PeerId, RegionId, StoreId},
//!     io::{BootConfig, Delivered, Envelope, Input, Output},
//!     scheduler::{RouteRequest, SchedulerOptions},
//!     settings::Settings,
//!     store::{PeerMeta, Region, RegionEpoch, RequestId},
//!     time::StoreTime,
//! };
//!
//! let (now, event) = (StoreTime::ZERO, EventId { segment: 1, seq: 1 });
//! let config = BootConfig {
//!     store: StoreId::SCHEDULER,
//!     incarnation: Incarnation::new(1),
//!     seed: 7,
//!     first_region: Region {
//!         id: RegionId::new(1),
//!         start: Default::default(),
//!         end: Default::default(),
//!         epoch: RegionEpoch { conf_ver: 1, version: 1 },
//!         peers: vec![PeerMeta { id: PeerId::new(1), store: StoreId::new(1) }],
//!     },
//!     options: Settings::default().store_options(),
//!     scheduler: SchedulerOptions::default(),
//!     has_consecutive_region_ids: false,
//!     rules: None,
//! };
//! let (mut disk, mut output) = (MemoryDisk::new(), Output::default());
//! let image = DiskImage::default();
//! let mut scheduler = Scheduler::boot(&config, &image, now, event, &mut output)?;
//! let write = output.write.take().expect("an empty disk is bootstrapped");
//! disk.apply(&write);
//!
//! let request = RouteRequest {
//!     id: RequestId { client: ClientId::new(1), seq: 1 },
//!     key: b"k".to_vec().into(),
//! };
//! let inputs = vec![
//!     Delivered { event, input: Input::Durable(write.seq) },
//!     Delivered { event, input: Input::FindRoute(request) },
//! ];
//! scheduler.handle(&Envelope { now, inputs }, &mut output);
//! let route = output.routes[0].route.as_ref().expect("the first region covers all keys");
//! assert_eq!(route.region, config.first_region);
//! # Ok::<(), types::io::Stop>(())
//! ```
//!
//! This crate does not read a clock or perform I/O, and it does not use the `Store` of `raftstore`.
//!
//! # References
//!
//! - The TinyKV course, [project 3], part C, for region heartbeats and balancing.
//! - TiKV's [Placement Driver](https://github.com/tikv/pd) (PD), for repair, leader balancing and
//!   merges.
//!
//! [project 3]: https://github.com/talent-plan/tinykv/blob/course/doc/project3-MultiRaftKV.md

#![deny(clippy::float_arithmetic)]

pub mod backoff;
pub mod balance_leader;
pub mod balance_region;
mod boot;
pub mod cluster;
pub mod cluster_map;
pub mod heartbeat;
pub mod ids;
pub mod inherit;
mod leftover;
pub mod manual;
mod merge;
pub mod operator;
pub mod operators;
pub mod patrol;
mod refused;
pub mod region;
mod region_ids;
pub mod repair;
pub mod rng;
mod rows;
pub mod rules;
mod scheduler;
pub mod steps;
pub mod stores;

pub use crate::refused::Refused;
pub use crate::rows::{RegionRow, fields, row_view, rows_view};
pub use crate::scheduler::{MIN_PATROL_INTERVAL_US, Scheduler};
