//! What a log can prove: two lines that cannot both be true, or one that cannot be true alone.

use serde::{Deserialize, Serialize};
use trace::ResponseFlaw;
use types::verdict::Invariant;

use crate::place::Place;
use crate::trace::StoreViolation;

/// How sure a finding is.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub enum Grade {
    /// The lines cannot both be true, whatever else happened.
    Broken,
    /// A line may print a wrong number, or the fault does harm only later.
    LooksBroken,
}

/// What was broken. Servers are numbers of their group.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) enum Broken {
    /// Two servers lead one term.
    TwoLeaders { term: u64 },
    /// A server voted for two others in one term.
    VotedTwice { term: u64, to: usize, then: usize },
    /// A server voted, and later in the same term it had not.
    VoteForgotten { term: u64, to: usize },
    /// A server leads a term in which it voted for another.
    LeadsOnOthersVotes { term: u64, to: usize },
    /// A voter gave its vote to a log that ends before its own: term and index of both ends.
    VotedForOlderLog {
        own: (u64, u64),
        candidate: (u64, u64),
    },
    /// A leader lost or changed an entry of its own log.
    LeaderChangedLog { term: u64, index: u64 },
    /// The entries of one term begin at two places.
    TermBeginsTwice { term: u64, at: (u64, u64) },
    /// A leader lacks an entry that was committed before its term.
    LeaderLacksCommitted {
        term: u64,
        index: u64,
        leader: usize,
        before: usize,
    },
    /// One index is committed with two terms.
    CommittedTwice { index: u64, terms: (u64, u64) },
    /// A server has another entry in the place of one that it had committed.
    CommittedReplaced { index: u64, terms: (u64, u64) },
    /// A server lost an entry that it had committed.
    CommittedLost { index: u64 },
    /// A leader committed by counting an entry of an older term.
    OldTermCommitted { term: u64, index: u64, of: u64 },
    /// A term fell while the server lived.
    TermFell { from: u64, to: u64 },
    /// A commit index fell while the server lived.
    CommitFell { from: u64, to: u64 },
    /// The commit index is beyond the end of the log.
    CommitBeyondLog { commit: u64, last: u64 },
    /// More is applied than committed.
    AppliedBeyondCommit { applied: u64, commit: u64 },
    /// Two servers applied the same entries, and their data differ.
    DataDiffer { applied: u64 },

    // Only a trace of the kit proves these, because its lines are in the order of time.
    /// A server leads a term with too few votes.
    /// `votes` counts its own, and each that it may have.
    LeadsWithoutVotes { term: u64, votes: u64, size: u64 },
    /// A leader enters a new term and goes on to lead.
    StaysLeader { from: u64, term: u64 },
    /// A server sends entries or a heartbeat as the leader of a term that it does not lead.
    SendsWithoutLeading { term: u64 },
    /// A leader sends an entry that is newer than its term.
    SentNewerEntry { term: u64, of: u64 },
    /// A leader commits an entry that too few servers have.
    CommittedByFew { index: u64, holders: u64, size: u64 },
    /// A leader gets an answer to a request of term `of`, and then commits an entry that too few
    /// servers have.
    CommittedAfterOldAnswer {
        index: u64,
        holders: u64,
        size: u64,
        of: u64,
    },
    /// A leader writes down what a follower has, because of an answer to a request of term `of`.
    OutdatedAnswer { term: u64, of: u64 },
    /// A server refuses a candidate and restarts its election timer, although the term is not new.
    TimerRestarted { term: u64 },
    /// A server loses an entry that another one had committed.
    OthersCommittedLost { index: u64, by: usize },
    /// A server says yes to a candidate, and has not saved its vote.
    VoteUnsaved { term: u64, to: usize },
    /// A server says yes to an entry, and has not saved it.
    EntryUnsaved { index: u64, term: u64 },
    /// A server forgets its term in a restart.
    TermNotSaved { from: u64, to: u64 },
    /// A server forgets in a restart for whom it voted.
    VoteNotSaved { term: u64, to: usize },
    /// A server saved its state after it voted, and starts without the vote.
    VoteNotRestored { term: u64, to: usize },
    /// A server forgets an entry in a restart that it had accepted.
    EntryNotSaved { index: u64, term: u64 },
    /// A server applies an entry again.
    AppliedAgain { index: u64, last: u64 },
    /// A server leaves out an entry and applies a later one.
    AppliedGap { index: u64, next: u64 },
    /// A server applies an entry that its snapshot has already.
    AppliedAfterSnapshot { index: u64, snapshot: u64 },
    /// A server applies an entry, and the snapshot before it has not come.
    AppliedBeforeSnapshot { index: u64, snapshot: u64 },
    /// A server goes back to a snapshot that is older than what it has committed.
    OldSnapshot { index: u64, commit: u64 },
    /// Two commands are applied at one index.
    CommandsDiffer { index: u64 },
    /// A rule of TinyKV's stores.
    Store(StoreViolation),
    /// A server saved its state in a term, and starts in an older one.
    TermNotRestored { from: u64, to: u64 },
    /// A new peer of a TinyKV leads before a snapshot has told it its region.
    LeadsWithoutRegion { term: u64 },
}

impl Broken {
    /// The invariant, as the live checker names it.
    pub(crate) const fn invariant(self) -> Invariant {
        match self {
            Self::TwoLeaders { .. } | Self::LeadsWithoutRegion { .. } => Invariant::ElectionSafety,
            Self::VotedTwice { .. }
            | Self::VoteForgotten { .. }
            | Self::LeadsOnOthersVotes { .. } => Invariant::OneVotePerTerm,
            Self::LeaderChangedLog { .. } => Invariant::LeaderAppendOnly,
            Self::TermBeginsTwice { .. } => Invariant::LogMatching,
            Self::VotedForOlderLog { .. } | Self::LeaderLacksCommitted { .. } => {
                Invariant::LeaderCompleteness
            }
            Self::CommittedTwice { .. }
            | Self::CommittedReplaced { .. }
            | Self::CommittedLost { .. } => Invariant::CommittedImmutable,
            Self::OldTermCommitted { .. } => Invariant::CurrentTermCommit,
            Self::TermFell { .. } | Self::CommitFell { .. } | Self::OldSnapshot { .. } => {
                Invariant::Monotonic
            }
            Self::CommitBeyondLog { .. } | Self::AppliedBeyondCommit { .. } => Invariant::Order,
            Self::DataDiffer { .. }
            | Self::AppliedAgain { .. }
            | Self::AppliedGap { .. }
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
            | Self::VoteUnsaved { .. }
            | Self::EntryUnsaved { .. } => Invariant::PersistBeforePromise,
            Self::Store(fault) => fault.invariant(),
        }
    }

    /// An injected bug that breaks the same, by its name in the crate `mutants`.
    pub(crate) const fn bug(self) -> Option<&'static str> {
        match self {
            Self::TwoLeaders { .. } | Self::LeadsOnOthersVotes { .. } => Some("old_votes_count"),
            Self::VotedTwice { .. } | Self::VoteForgotten { .. } => {
                Some("vote_cleared_in_the_same_term")
            }
            Self::LeaderChangedLog { .. } | Self::CommittedReplaced { .. } => {
                Some("deposed_leader_sends")
            }
            Self::VotedForOlderLog { .. } | Self::LeaderLacksCommitted { .. } => {
                Some("longer_log_wins")
            }
            Self::TermBeginsTwice { .. } => Some("conflicts_kept"),
            Self::CommittedTwice { .. } | Self::CommitBeyondLog { .. } => {
                Some("heartbeat_tells_the_raw_commit")
            }
            Self::DataDiffer { .. } => Some("applies_once_more"),
            _ => None,
        }
    }

    /// Whether it does no harm by itself. The larger, the milder.
    pub(crate) const fn mildness(self) -> u8 {
        match self {
            // The index is wrong for a moment.
            Self::CommitFell { .. } | Self::CommitBeyondLog { .. } => 1,
            // A client that still waits takes the first response, so the second one blocks nobody.
            Self::Store(StoreViolation::Responds(ResponseFlaw::Second)) => 1,
            Self::TimerRestarted { .. } => 2,
            _ => 0,
        }
    }

    /// Whether it rests on the numbers of entries, which are wrong if they begin anew after a
    /// snapshot.
    pub(crate) const fn rests_on_indexes(self) -> bool {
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
                | Self::EntryUnsaved { .. }
        )
    }
}

/// A contradiction. The lines are in the order in which they were read.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) struct Finding {
    pub(crate) broken: Broken,
    pub(crate) grade: Grade,
    /// The servers of the two lines, which may be the same.
    pub(crate) servers: (usize, usize),
    pub(crate) places: (Place, Place),
}
