//! Fail points: places where a bug can be injected. To read the correct protocol, take every
//! `injects(Bug::…)` to be false.

/// A mistake that is made on purpose if it is in [`crate::Rules::bugs`].
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Bug {
    /// A request is not checked against the region again when it is applied.
    KeyRangeNotCheckedOnApply,
    /// A session does not record results, so a retry is executed again.
    SessionResultsNotRecorded,
    /// A snapshot omits the sessions.
    SnapshotWithoutSessions,
    /// The new region of a split starts without sessions.
    SplitWithoutSessions,
    /// The target of a merge does not take the source's sessions.
    MergeWithoutSessions,
    /// Installing a snapshot advances the applied index, but drops the data.
    SnapshotWithoutData,
    /// Neighboring entries are swapped, as if two goroutines applied them.
    AppliesOutOfOrder,
    /// A client gets no reply once its result cannot be determined.
    ProposalsDroppedOnDestroy,
    /// A follower does not tell clients who the leader is.
    LeaderHintMissing,
    /// The store drops its peers' vote requests.
    VoteRequestsNotSent,
    /// A voter that the scheduler chose does not join as a learner first.
    VoterAddedWithoutCatchingUp,
    /// A membership change that is already in effect is proposed.
    ConfChangeProposedAgain,
    /// A change that changes nothing increments `conf_ver`.
    ConfVerAlwaysIncremented,
    /// Followers skip membership changes.
    ConfChangeAppliedOnlyOnLeader,
    /// A newly initialized peer is missing from the store's range map.
    RegionRangeNotRegistered,
    /// Destroying a peer without a range deletes every region's data.
    UninitializedPeerClearsRange,
    /// A destroyed peer leaves its applied index to the next peer.
    ApplyStateNotDeleted,
    /// Applied data is written without the applied index.
    AppliedIndexNotPersisted,
    /// A new range or membership is written without the applied index.
    RegionChangeWithoutAppliedIndex,
    /// Overwritten entries stay on disk, and reappear after a restart.
    StaleEntriesNotDeleted,
    /// An append updates the last index, but not the last term.
    LastTermNotUpdated,
    /// A restart drops the entries after the snapshot.
    LogLostOnRestart,
    /// A restart applies the last applied entry again.
    EntryReappliedOnRestart,
    /// A region that is frozen for a merge serves requests.
    MergeSourceKeepsServing,
    /// A lagging source peer hands over its data without executing the missing commands.
    MergeWithoutCatchingUp,
}
