//! The kinds of invariant violation that a trace can prove.

mod describe;

use serde::{Deserialize, Serialize};
use trace::ResponseFlaw;
use types::verdict::Invariant;

pub(crate) use self::describe::{MISORDERED_SNAPSHOT, UNKNOWN_CAUSE, tinykv_advice};
use crate::stores::StoreViolation;

/// The kind of violation. Servers are identified by their index in the group.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) enum Anomaly {
    /// Two servers are leader in the same term.
    TwoLeaders { term: u64 },
    /// A server voted for two different candidates in one term.
    VotedTwice { term: u64, to: usize, then: usize },
    /// A server is leader in a term in which it voted for another server.
    LeadsOnOthersVotes { term: u64, to: usize },
    /// A server voted for a candidate with a less up-to-date log. Both fields are the `(term,
    /// index)` of the last entry.
    VotedForOlderLog { own: (u64, u64), candidate: (u64, u64) },
    /// A leader deleted or overwrote an entry in its own log.
    LeaderChangedLog { term: u64, index: u64 },
    /// The entries of one term start at two different indexes.
    TermBeginsTwice { term: u64, at: (u64, u64) },
    /// A leader lacks an entry that was committed before its term.
    LeaderLacksCommitted { term: u64, index: u64, leader: usize, before: usize },
    /// Entries with different terms are committed at the same index.
    CommittedTwice { index: u64, terms: (u64, u64) },
    /// A server overwrote an entry that it had committed.
    CommittedReplaced { index: u64, terms: (u64, u64) },
    /// A server lost an entry that it had committed.
    CommittedLost { index: u64 },
    /// A leader committed an entry from an earlier term by counting replicas.
    OldTermCommitted { term: u64, index: u64, of: u64 },
    /// The term decreased without a restart.
    TermDecreased { from: u64, to: u64 },
    /// The commit index decreased without a restart.
    CommitDecreased { from: u64, to: u64 },
    /// The commit index is beyond the end of the log.
    CommitBeyondLog { commit: u64, last: u64 },
    /// The applied index exceeds the commit index.
    AppliedBeyondCommit { applied: u64, commit: u64 },
    /// A server became leader without a majority. `votes` counts its own vote and every vote that
    /// it may have received.
    LeadsWithoutVotes { term: u64, votes: u64, size: u64 },
    /// A leader enters a new term without stepping down.
    StaysLeader { from: u64, term: u64 },
    /// A server sends entries or a heartbeat in a term in which it is not the leader.
    SendsWithoutLeading { term: u64 },
    /// A leader sends an entry whose term is higher than its own.
    SentNewerEntry { term: u64, of: u64 },
    /// A leader commits an entry that is not replicated on a majority.
    CommittedByFew { index: u64, holders: u64, size: u64 },
    /// A leader receives a stale response to a request from term `of`, then commits an entry that
    /// is not replicated on a majority.
    CommittedAfterOldAnswer { index: u64, holders: u64, size: u64, of: u64 },
    /// A leader updates a follower's match index from a stale response to a request from term `of`.
    OutdatedAnswer { term: u64, of: u64 },
    /// A server rejects a candidate but resets its election timer, although the term is unchanged.
    TimerRestarted { term: u64 },
    /// A server loses an entry that another server had committed.
    OthersCommittedLost { index: u64, by: usize },
    /// A server grants a vote before persisting it.
    VoteUnsaved { term: u64, to: usize },
    /// A server acknowledges an entry before persisting it.
    EntryUnsaved { index: u64, term: u64 },
    /// A server loses its term across a restart.
    TermNotSaved { from: u64, to: u64 },
    /// A server loses its vote across a restart.
    VoteNotSaved { term: u64, to: usize },
    /// A server persisted its state after voting but restarts without the vote.
    VoteNotRestored { term: u64, to: usize },
    /// A server loses an acknowledged entry across a restart.
    EntryNotSaved { index: u64, term: u64 },
    /// A server applies an entry twice.
    AppliedAgain { index: u64, last: u64 },
    /// A server skips an entry and applies a later one.
    AppliedGap { index: u64, next: u64 },
    /// A server applies an entry that its snapshot already covers.
    AppliedAfterSnapshot { index: u64, snapshot: u64 },
    /// An entry and a snapshot are delivered to the service out of order.
    AppliedBeforeSnapshot { index: u64, snapshot: u64 },
    /// A server installs a snapshot that is older than its commit index.
    OldSnapshot { index: u64, commit: u64 },
    /// Different commands are applied at the same index.
    CommandsDiffer { index: u64 },
    /// A violation of a TinyKV store invariant.
    Store(StoreViolation),
    /// A server persisted its term but restarts in an earlier one.
    TermNotRestored { from: u64, to: u64 },
    /// A new TinyKV peer becomes leader before a snapshot has initialized its region.
    LeadsWithoutRegion { term: u64 },
    /// A server persisted an entry but restarts without it.
    EntryNotRestored { index: u64, term: u64 },
    /// A server restarts with an applied index below the index that its state machine had reached.
    AppliedNotRestored { applied: u64, reached: u64 },
}

impl Anomaly {
    /// Returns the invariant that this violation breaks.
    pub(crate) const fn invariant(self) -> Invariant {
        match self {
            Self::TwoLeaders { .. } | Self::LeadsWithoutRegion { .. } => Invariant::ElectionSafety,
            Self::VotedTwice { .. } | Self::LeadsOnOthersVotes { .. } => Invariant::OneVotePerTerm,
            Self::LeaderChangedLog { .. } => Invariant::LeaderAppendOnly,
            Self::TermBeginsTwice { .. } => Invariant::LogMatching,
            Self::VotedForOlderLog { .. } | Self::LeaderLacksCommitted { .. } => {
                Invariant::LeaderCompleteness
            }
            Self::CommittedTwice { .. }
            | Self::CommittedReplaced { .. }
            | Self::CommittedLost { .. } => Invariant::CommittedImmutable,
            Self::OldTermCommitted { .. } => Invariant::CurrentTermCommit,
            Self::TermDecreased { .. }
            | Self::CommitDecreased { .. }
            | Self::OldSnapshot { .. } => Invariant::Monotonic,
            Self::CommitBeyondLog { .. } | Self::AppliedBeyondCommit { .. } => Invariant::Order,
            Self::AppliedAgain { .. }
            | Self::AppliedGap { .. }
            | Self::AppliedNotRestored { .. }
            | Self::AppliedAfterSnapshot { .. }
            | Self::AppliedBeforeSnapshot { .. }
            | Self::CommandsDiffer { .. } => Invariant::StateMachineSafety,
            Self::LeadsWithoutVotes { .. }
            | Self::StaysLeader { .. }
            | Self::SendsWithoutLeading { .. } => Invariant::ElectionSafety,
            Self::SentNewerEntry { .. } => Invariant::LogMatching,
            Self::CommittedByFew { .. }
            | Self::CommittedAfterOldAnswer { .. }
            | Self::OutdatedAnswer { .. } => Invariant::CommittedOnQuorum,
            Self::TimerRestarted { .. } => Invariant::Liveness,
            Self::OthersCommittedLost { .. } => Invariant::CommittedImmutable,
            Self::TermNotSaved { .. }
            | Self::VoteNotSaved { .. }
            | Self::TermNotRestored { .. }
            | Self::VoteNotRestored { .. }
            | Self::EntryNotSaved { .. }
            | Self::EntryNotRestored { .. }
            | Self::VoteUnsaved { .. }
            | Self::EntryUnsaved { .. } => Invariant::PersistBeforePromise,
            Self::Store(violation) => violation.invariant(),
        }
    }

    /// Whether a committed or acknowledged entry, or its effect, is missing or has changed.
    pub(crate) const fn loses_data(self) -> bool {
        use StoreViolation::{DataDiffer, Skipped, SplitNotSaved, StrayKey};
        matches!(
            self,
            Self::LeaderLacksCommitted { .. }
                | Self::CommittedTwice { .. }
                | Self::CommittedReplaced { .. }
                | Self::CommittedLost { .. }
                | Self::OthersCommittedLost { .. }
                | Self::EntryNotSaved { .. }
                | Self::EntryNotRestored { .. }
                | Self::AppliedGap { .. }
                | Self::CommandsDiffer { .. }
                | Self::Store(
                    DataDiffer { .. } | Skipped { .. } | StrayKey { .. } | SplitNotSaved { .. }
                )
        )
    }

    /// Returns a sort key for severity: 0 for a violation that directly breaks correctness, and
    /// higher values for less severe ones.
    pub(crate) const fn severity_rank(self) -> u8 {
        match self {
            // These are less severe because the commit index is only temporarily wrong.
            Self::CommitDecreased { .. } | Self::CommitBeyondLog { .. } => 1,
            // A duplicate response is less severe: the client consumes the first one, so sending
            // the second does not block the store.
            Self::Store(StoreViolation::Responds(ResponseFlaw::Second)) => 1,
            Self::TimerRestarted { .. } => 2,
            _ => 0,
        }
    }

    /// Whether the violation depends on log indexes, which are unreliable if the implementation
    /// renumbers entries after a snapshot.
    pub(crate) const fn depends_on_indexes(self) -> bool {
        matches!(
            self,
            Self::LeaderChangedLog { .. }
                | Self::TermBeginsTwice { .. }
                | Self::LeaderLacksCommitted { .. }
                | Self::CommittedTwice { .. }
                | Self::CommittedReplaced { .. }
                | Self::CommittedLost { .. }
                | Self::OldTermCommitted { .. }
                | Self::CommitBeyondLog { .. }
                | Self::VotedForOlderLog { .. }
                | Self::CommittedByFew { .. }
                | Self::CommittedAfterOldAnswer { .. }
                | Self::OthersCommittedLost { .. }
                | Self::EntryNotSaved { .. }
                | Self::EntryNotRestored { .. }
                | Self::AppliedNotRestored { .. }
                | Self::EntryUnsaved { .. }
        )
    }
}
