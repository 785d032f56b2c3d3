//! Fail points: places where a bug can be injected. To read the correct protocol, take every
//! `injects(Bug::…)` to be false.

/// A mistake that is made on purpose if it is in [`crate::Rules::bugs`].
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Bug {
    /// A leadership transfer never times out, and blocks all proposals.
    TransferNeverAborted,
    /// Committed entries that do not fit in a Ready are never applied.
    CommittedEntriesSkipped,
    /// A peer ignores the membership in a snapshot.
    SnapshotMembershipIgnored,
}
