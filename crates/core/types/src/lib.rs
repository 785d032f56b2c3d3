//! Plain values that all other crates share.
//!
//! There is no behaviour here. A type guarantees its invariants: for example, an id is always below
//! 2^53. Building or decoding it fails otherwise, so other code need not check again.
//!
//! A *store* is a server. A *region* is a range of keys with its own Raft group, and a *peer* is
//! one replica of a region. The *conductor* is the event loop that drives a cluster in virtual
//! time. Its *host* (web workers, the simulator or a replay) runs the stores and their disks.
//!
//! * [`id`], [`time`], [`event`]: ids, instants, and the events of a run.
//! * [`raft`]: entries, messages and facts of one Raft group.
//! * [`store`]: regions, epochs, commands, and messages between stores; [`scheduler`]: messages
//!   between stores and the scheduler.
//! * [`disk`]: rows, and disk transactions; [`export`]: disks as a file.
//! * [`io`]: the input and output of a store: [`io::Envelope`] and [`io::Output`].
//! * [`settings`]: all settings, in one table; [`link`]: those of a single link.
//! * [`view`]: facts, and views of a store for checkers and the inspector; [`frame`]: what the page
//!   draws; [`verdict`]: the results of checkers.
//! * [`action`]: what a person can do to a running cluster; [`joint`]: changes of several voters.
//! * [`admin`]: the outcome of administrative requests.
//! * [`permission`]: the groups of actions that an exercise can allow.
//! * [`workload`]: readers and writers that a person starts.
//! * [`codec`]: the encoding and the hash of values.

#![deny(clippy::float_arithmetic)]

pub mod action;
pub mod admin;
pub mod codec;
pub mod disk;
pub mod event;
pub mod export;
pub mod fingerprint;
pub mod frame;
pub mod id;
pub mod io;
pub mod joint;
pub mod link;
pub mod permission;
pub mod raft;
pub mod scheduler;
pub mod settings;
pub mod sort;
pub mod sorted;
pub mod store;
pub mod time;
pub mod until;
pub mod verdict;
pub mod view;
pub mod workload;
