//! Checks the invariants of Raft groups and regions. The checker observes facts, messages and disk
//! writes, and shares no code with the Raft core.
//!
//! The entry point is [`Checker::observe`], which the host calls for each event in order. The first
//! [`Violation`] ends the run. It identifies the invariant, the location and the time, and includes
//! the group's most recent events.
//!
//! # Reporting order
//!
//! 1. [`Checker::bootstrap`], once for each group that exists from the start.
//! 2. For each output of a store: its facts in order, then [`Observation::Sent`] for each outgoing
//!    message, then, for a leader, [`Observation::Progress`].
//! 3. [`Observation::Disk`] when a transaction completes, before the store's next output. If a
//!    transaction completes after its process crashed, report it before the store's next `Started`.
//! 4. [`Observation::Down`] when a process exits.
//! 5. [`Checker::discard_store`] immediately before a store's `Started`, if its disk has unreported
//!    changes.
//!
//! A message must be reported before any of its effects on another store. The checker ignores a
//! store until its first `Started`.
//!
//! # What is checked
//!
//! Facts are the Raft core's reports about its own state. R6 (committed on quorum) and R12 (persist
//! before promise) do not trust them and rely only on messages and disk writes.
//!
//! R17 is checked by [`Checker::check_converged`], and M12 by [`Checker::check_regions_converged`].
//! R16 covers the client history and is checked elsewhere. All other invariants are checked on
//! every observation.
//! `docs/internals/checking.md` lists all invariants.

#![deny(clippy::float_arithmetic)]

mod checker;
mod checks;
mod counts;
mod group;
mod ledger;
mod mirror;
mod observation;
mod quorum;
mod regions;
mod replica;
#[cfg(test)]
mod test_cluster;
mod trace;
mod violation;

pub use checker::{Checker, ConvergenceInput};
pub use counts::Counts;
pub use observation::{
    DataChange, DataKey, DiskChange, FollowerProgress, LogChange, Moment, Observation, PeerOnDisk,
    ProgressLimits, ProgressReport,
};
pub use regions::views::ReportedPeer;
pub use trace::{TraceEvent, TraceStep};
pub use violation::{Invariant, Violation};
