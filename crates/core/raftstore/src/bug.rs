//! Fail points: places where a bug can be injected. To read the correct protocol, take every
//! `injects(Bug::…)` to be false.

/// A mistake that is made on purpose if it is in [`crate::Rules::bugs`].
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Bug {
    /// A request is not checked against the region again when it is applied.
    KeyRangeNotCheckedOnApply,
    /// A session does not record results, so a retry is executed again.
    SessionResultsNotRecorded,
    /// A client gets no reply when its request is applied.
    ResultsNotSent,
    /// A client gets no reply when its request is overwritten.
    StaleCommandNotReported,
    /// A scan treats its start key as exclusive.
    ScanSkipsStartKey,
    /// A scan returns nothing from any region but the first.
    ScanOnlyInFirstRegion,
    /// Installing a snapshot advances the applied index, but drops the data.
    SnapshotWithoutData,
    /// Neighboring entries are swapped, as if two goroutines applied them.
    AppliesOutOfOrder,
    /// The store drops its peers' vote requests.
    VoteRequestsNotSent,
    /// A membership change that is already in effect is proposed.
    ConfChangeProposedAgain,
    /// A change that changes nothing increments `conf_ver`.
    ConfVerAlwaysIncremented,
    /// Followers skip membership changes.
    ConfChangeAppliedOnlyOnLeader,
    /// Each store assigns a split's new peer IDs in another order, as if it iterated a hash map.
    SplitPeerOrderInconsistent,
    /// A store asks to roll back a merge just because it does not lead the target.
    MergeRolledBackWithoutProof,
    /// A size limit of zero compacts the log, although it means that there is no limit.
    UnlimitedLogCompacted,
    /// A newly initialized peer is missing from the store's range map.
    RegionRangeNotRegistered,
    /// A destroyed peer leaves its applied index to the next peer.
    ApplyStateNotDeleted,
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
}
