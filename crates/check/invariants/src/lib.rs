//! Checks the invariants of Raft groups and regions. It observes facts, messages and disk writes,
//! and shares no code with the Raft core.
//!
//! The entry point is [`Checker::observe`], which the host calls for each event in order. The first
//! [`Violation`] ends the run. It names the invariant, the location and the time, and includes the
//! group's most recent events.
//!
//! # What to report, and in which order
//!
//! 1. [`Checker::bootstrap`], once for each group that exists from the start.
//! 2. For each output of a store: its facts in order, then [`Observation::Sent`] for each message
//!    that was sent, then, for a leader, [`Observation::Progress`].
//! 3. [`Observation::Disk`] when a transaction is done, and before the next output of the store. A
//!    transaction may be done although its process crashed. Then report it before the store's next
//!    `Started`.
//! 4. [`Observation::Down`] when a process ends.
//! 5. [`Checker::forget_store`] right before a store's `Started`, if its disk has changed in a way
//!    that was not reported.
//!
//! A message must be reported before anything that it causes on another store. The checker ignores
//! a store until its first `Started`.
//!
//! # What is checked
//!
//! Facts are reports of the Raft core about itself. R6 (committed on quorum) and R12 (persist
//! before promise) do not trust them: they use only messages and disk writes.
//!
//! R1 to R15 are checked at each observation, and R17 by [`Checker::converged`]. R16 is about the
//! clients' history and is checked elsewhere. M1 to M10 and M13 to M15 concern many regions and are
//! checked at each observation, too. M12 is checked by [`Checker::regions_converged`]. M11 is
//! reserved for merging regions, which does not exist yet. `docs/design/checking.md` lists all
//! invariants.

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
    DataChange, DataKey, DiskChange, LogChange, Moment, Observation, PeerOnDisk, ProgressLimits,
    ProgressSeen, ProgressTold,
};
pub use regions::views::PeerSeen;
pub use trace::{Seen, TraceStep};
pub use violation::{Invariant, Violation};
