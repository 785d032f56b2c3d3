//! Rare events that a long soak must cover.

use strum::{Display, VariantArray};

use super::Profile;

#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Display, VariantArray)]
#[strum(serialize_all = "kebab-case")]
pub enum RareEvent {
    /// Leadership moved to a different store.
    LeaderChange,
    /// A follower deleted entries that conflicted with the leader's log.
    Truncation,
    /// A term had two or more candidates and no leader.
    SplitVote,
    /// A crash lost unpersisted entries.
    EntriesLost,
    /// A store restarted from its disk.
    Restart,
    /// A client timed out waiting for a response.
    UnknownOutcome,
    /// A response arrived after its client had timed out.
    LateOutcome,
    /// A store could not persist log entries, a vote or a snapshot because its disk was full.
    DiskFull,
    /// A store found a corrupt row when it started, and stayed down.
    CorruptRow,
    /// A machine with a wiped disk rejoined as a new store.
    WipedReturn,
    /// Faults ended on only some of the stores, which had to converge without the others.
    LeanCore,
    /// A bare quorum had to elect the only one of its stores that had the newest entry.
    BareQuorum,
    /// A group entered a joint configuration.
    JointPhase,
    /// A leader was elected during a joint configuration.
    JointLeaderChange,
    /// A leadership transfer's target became leader in a later term.
    TransferCompleted,
    /// A transfer was aborted after an election timeout.
    TransferAborted,
    /// The leader confirmed a read index with a round of heartbeats.
    ReadByRound,
    /// The leader served a read under its lease, without a round of heartbeats.
    ReadByLease,
    /// A store received a duplicate of an operation that a client retried within its session.
    SessionRetry,
    /// A follower of an idle region agreed to hibernate.
    Hibernation,
    Split,
    /// The leader changed after some stores, but not all, had applied a split.
    SplitLeaderChange,
    /// A store installed a snapshot of a region.
    SnapshotInstall,
    PeerRemoved,
    Membership,
    Compaction,
    /// The scheduler finished an operator: a sequence of steps that changes a region.
    OperatorFinished,
    /// A replica served a linearizable read.
    FollowerRead,
    /// A replica served a read from its applied state.
    StaleRead,
    /// A replica rejected a read because it had no data or could not catch up.
    ReplicaNotReady,
    /// A store applied `CommitMerge`.
    Merge,
    /// A store applied `RollbackMerge`.
    MergeRollback,
    /// The scheduler finished merging two small regions by itself.
    MergeByScheduler,
    /// A source peer was merged before it had applied `PrepareMerge`.
    MergeLaggingSource,
    /// A source peer was destroyed without `CommitMerge`: by a snapshot or after a removal.
    MergeMissed,
}

impl RareEvent {
    /// Whether this event can occur in runs of `profile`.
    #[must_use]
    pub const fn applies_to(self, profile: Profile) -> bool {
        match self {
            Self::LeaderChange
            | Self::Truncation
            | Self::SplitVote
            | Self::EntriesLost
            | Self::Restart
            | Self::TransferCompleted
            | Self::TransferAborted
            | Self::ReadByRound
            | Self::ReadByLease
            | Self::SnapshotInstall
            | Self::Compaction
            | Self::UnknownOutcome
            | Self::LateOutcome
            | Self::DiskFull
            | Self::CorruptRow
            | Self::WipedReturn
            | Self::FollowerRead
            | Self::StaleRead
            | Self::ReplicaNotReady
            | Self::LeanCore => profile.has_clients(),
            Self::BareQuorum => profile.has_single_region(),
            Self::JointPhase
            | Self::JointLeaderChange
            | Self::SessionRetry
            | Self::Hibernation
            | Self::Split
            | Self::SplitLeaderChange
            | Self::PeerRemoved
            | Self::Membership
            | Self::Merge
            | Self::MergeRollback
            | Self::MergeByScheduler
            | Self::MergeLaggingSource
            | Self::MergeMissed
            | Self::OperatorFinished => profile.has_multi_region(),
        }
    }
}
