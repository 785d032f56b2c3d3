//! Ways in which one server can corrupt a log or its persistent state without violating an
//! invariant right away.
//!
//! Many solutions that work have such a deviation, so it is never a failure in itself. It is
//! reported only as the likely cause of a failure that follows it. `conformance.rs` detects them.

use i18n::{Message, message};
use serde::{Deserialize, Serialize};

/// A deviation from Figure 2 of the Raft paper by one server.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) enum Deviation {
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
    /// A server restarts with a log that starts after `index`, but without the matching snapshot.
    UnsavedSnapshot { index: u64 },
    /// A leader's `Start` returns the same index for two commands.
    ReusesIndex { index: u64 },
}

impl Deviation {
    /// Describes this occurrence. The caller adds the two servers as `$server` and `$other`.
    pub(crate) fn title(self) -> Message {
        match self {
            Self::WrongEntries { index, term } => message!("deviation-entries", index, term),
            Self::AcceptsStaleTerm { term, own } => message!("deviation-stale-term", term, own),
            Self::AcceptsMismatch { index, term } => message!("deviation-mismatch", index, term),
            Self::OmitsEntry { index, term } => message!("deviation-omits-entry", index, term),
            Self::MisplacesEntries { index, last } => message!("deviation-misplaces", index, last),
            Self::WrongLastTerm { term } => message!("deviation-last-term", term),
            Self::ReusesIndex { index } => message!("deviation-reuses-index", index),
            Self::UnsavedSnapshot { index } => message!("deviation-unsaved-snapshot", index),
        }
    }

    /// Returns a summary of this kind of deviation, and advice on fixing it.
    pub(crate) fn summary_and_advice(self) -> (Message, Message) {
        let message = |suffix| Message::computed(format!("{}-{suffix}", self.title().key));
        (message("summary"), message("advice"))
    }
}
