//! Fail points: places where a bug can be injected. To read the correct protocol, take every
//! `injects(Bug::…)` to be false.

/// A mistake that is made on purpose if it is in [`crate::Rules::bugs`]. IDs such as X9 refer to
/// `crates/sim/mutants/PITFALLS.md`.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Bug {
    /// A request is not checked against the region again when it is applied (X11, S4-10).
    KeyRangeNotCheckedOnApply,
    /// A session does not record results, so a retry is executed again (S2-7).
    SessionResultsNotRecorded,
    /// A snapshot omits the sessions (S1-3).
    SnapshotWithoutSessions,
    /// The new region of a split starts without sessions.
    SplitWithoutSessions,
    /// The target of a merge does not take the source's sessions.
    MergeWithoutSessions,
    /// Installing a snapshot advances the applied index, but drops the data (S0-2).
    SnapshotWithoutData,
    /// Neighboring entries are swapped, as if two goroutines applied them (X28).
    AppliesOutOfOrder,
    /// A client gets no reply once its result cannot be determined (X18).
    ProposalsDroppedOnDestroy,
    /// A follower does not tell clients who the leader is (S4-6).
    LeaderHintMissing,
    /// The store drops its peers' vote requests (S2-6).
    VoteRequestsNotSent,
    /// A voter that the scheduler chose does not join as a learner first.
    VoterAddedWithoutCatchingUp,
    /// A membership change that is already in effect is proposed (S3-12).
    ConfChangeProposedAgain,
    /// A change that changes nothing increments `conf_ver` (S3-8, S3-12).
    ConfVerAlwaysIncremented,
    /// Followers skip membership changes (S3-3).
    ConfChangeAppliedOnlyOnLeader,
    /// A newly initialized peer is missing from the store's range map (S3-6).
    RegionRangeNotRegistered,
    /// Destroying a peer without a range deletes every region's data (X14).
    UninitializedPeerClearsRange,
    /// A destroyed peer leaves its applied index to the next peer (S3-5).
    ApplyStateNotDeleted,
    /// Applied data is written without the applied index (X10).
    AppliedIndexNotPersisted,
    /// A new range or membership is written without the applied index (S3-8).
    RegionChangeWithoutAppliedIndex,
    /// Overwritten entries stay on disk, and reappear after a restart (S4-4).
    StaleEntriesNotDeleted,
    /// An append updates the last index, but not the last term (X19).
    LastTermNotUpdated,
    /// A restart drops the entries after the snapshot (S1-1).
    LogLostOnRestart,
    /// A restart applies the last applied entry again (S4-7).
    EntryReappliedOnRestart,
    /// A region that is frozen for a merge serves requests.
    MergeSourceKeepsServing,
    /// A lagging source peer hands over its data without executing the missing commands.
    MergeWithoutCatchingUp,
}
