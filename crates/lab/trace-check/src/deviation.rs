//! Ways in which one server can deviate from Figure 2 of the Raft paper without violating an
//! invariant right away.
//!
//! Many solutions that work have such a deviation, so it is never a failure in itself. It is
//! reported only as the likely cause of a failure that follows it. `conformance.rs` detects them.

use i18n::{Message, message};
use serde::{Deserialize, Serialize};

/// A deviation by one server. If several could explain a failure, the first variant is reported.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub(crate) enum Deviation {
    /// A leader's `prevLogIndex` and `prevLogTerm` match no entry in its own log.
    WrongPrevious { index: u64, term: u64 },
    /// A leader sends an entry that is not at that index in its own log.
    WrongEntries { index: u64, term: u64 },
    /// A follower accepts entries from the leader of an earlier term.
    AcceptsStaleTerm { term: u64, own: u64 },
    /// A follower accepts entries although it lacks the entry that precedes them.
    AcceptsMismatch { index: u64, term: u64 },
    /// A follower acknowledges an entry that it has not stored.
    OmitsEntry { index: u64, term: u64 },
    /// A follower stores entries beyond the index of the last entry in the request.
    MisplacesEntries { index: u64, last: u64 },
    /// A candidate's `lastLogTerm` is not the term of its last entry.
    WrongLastTerm { term: u64 },
    /// A server stays in its term after it has received a higher one.
    IgnoresTerm { term: u64, own: u64 },
    /// A leader starts an election.
    LeaderCampaigns { term: u64 },
    /// A follower rejects an append whose preceding entry it has.
    RejectsMatch { index: u64 },
    /// A server rejects an up-to-date candidate, although it has not voted in that term.
    RejectsVote { term: u64 },
    /// A leader keeps sending a `prevLogIndex` that the follower has rejected.
    RepeatsRejected { index: u64 },
    /// A leader keeps sending a snapshot that the follower has acknowledged.
    RepeatsSnapshot { index: u64 },
    /// A leader keeps decreasing `nextIndex` by one per rejection.
    SlowBackoff { count: u64 },
    /// A follower accepts an append but does not commit entries that the leader has committed.
    IgnoresCommit { commit: u64, own: u64 },
    /// A leader keeps sending only heartbeats to a follower that lacks its entries.
    WithholdsEntries { index: u64 },
    /// A follower starts an election because its leader has sent it nothing for this long.
    SilentLeader { ms: u64 },
    /// A follower starts an election shortly after it received a request from its leader.
    EarlyElection { ms: u64 },
    /// A server restarts with a log that starts after `index`, but with a snapshot that ends at
    /// `saved`, which is 0 if there is none.
    UnsavedSnapshot { index: u64, saved: u64 },
    /// A leader's `Start` returns the same index for two commands.
    ReusesIndex { index: u64 },
}

impl Deviation {
    /// Whether one occurrence can make logs or states diverge. The others only delay progress.
    pub(crate) const fn corrupts_logs(self) -> bool {
        matches!(
            self,
            Self::WrongEntries { .. }
                | Self::WrongLastTerm { .. }
                | Self::AcceptsStaleTerm { .. }
                | Self::AcceptsMismatch { .. }
                | Self::OmitsEntry { .. }
                | Self::MisplacesEntries { .. }
                | Self::UnsavedSnapshot { .. }
                | Self::ReusesIndex { .. }
        )
    }

    /// Whether an election starts needlessly. The cluster then changes leader, so the same bug
    /// shows on a different server each time.
    pub(crate) const fn is_needless_election(self) -> bool {
        matches!(
            self,
            Self::LeaderCampaigns { .. } | Self::SilentLeader { .. } | Self::EarlyElection { .. }
        )
    }

    /// Describes this occurrence. The caller adds the two servers as `$server` and `$other`.
    pub(crate) fn title(self) -> Message {
        match self {
            Self::WrongPrevious { index, term } => message!("deviation-previous", index, term),
            Self::WrongEntries { index, term } => message!("deviation-entries", index, term),
            Self::AcceptsStaleTerm { term, own } => message!("deviation-stale-term", term, own),
            Self::AcceptsMismatch { index, term } => message!("deviation-mismatch", index, term),
            Self::OmitsEntry { index, term } => message!("deviation-omits-entry", index, term),
            Self::MisplacesEntries { index, last } => message!("deviation-misplaces", index, last),
            Self::WrongLastTerm { term } => message!("deviation-last-term", term),
            Self::IgnoresTerm { term, own } => message!("deviation-ignores-term", term, own),
            Self::LeaderCampaigns { term } => message!("deviation-leader-campaigns", term),
            Self::RejectsMatch { index } => message!("deviation-rejects-match", index),
            Self::RejectsVote { term } => message!("deviation-rejects-vote", term),
            Self::RepeatsRejected { index } => message!("deviation-repeats", index),
            Self::RepeatsSnapshot { index } => message!("deviation-snapshot", index),
            Self::SlowBackoff { count } => message!("deviation-slow-backoff", count),
            Self::IgnoresCommit { commit, own } => message!("deviation-no-commit", commit, own),
            Self::WithholdsEntries { index } => message!("deviation-withholds", index),
            Self::SilentLeader { ms } => message!("deviation-silent-leader", ms),
            Self::EarlyElection { ms } => message!("deviation-early-election", ms),
            Self::ReusesIndex { index } => message!("deviation-reuses-index", index),
            Self::UnsavedSnapshot { index, .. } => message!("deviation-unsaved-snapshot", index),
        }
    }

    /// Returns a summary of this kind of deviation, and advice on fixing it.
    pub(crate) fn summary_and_advice(self) -> (Message, Message) {
        let message = |suffix| Message::computed(format!("{}-{suffix}", self.title().key));
        (message("summary"), message("advice"))
    }
}
