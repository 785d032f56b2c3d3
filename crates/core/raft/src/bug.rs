//! Fail points: places where a bug can be injected. To read the correct protocol, take every
//! `injects(Bug::…)` to be false.

/// A mistake that is made on purpose if it is in [`crate::Rules::bugs`]. IDs such as X9 refer to
/// `crates/sim/mutants/PITFALLS.md`.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Bug {
    /// A follower acknowledges its whole log, which may differ from the leader's (X2).
    FollowerAcksLastIndex,
    /// A leader counts its own unpersisted entries toward the quorum.
    OwnEntriesCountedBeforePersist,
    /// A leadership transfer never times out, and blocks all proposals (X13).
    TransferNeverAborted,
    /// A new leader ignores an unapplied membership change in its log (S3-9).
    PendingConfChangeIgnored,
    /// Committed entries that do not fit in a Ready are never applied (X9).
    CommittedEntriesSkipped,
    /// A peer ignores the membership in a snapshot (S0-9).
    SnapshotMembershipIgnored,
}
