//! The reasons why a store refuses an input.

use raft::StepError;
use serde::{Deserialize, Serialize};

/// Why an input was refused. A refused input changes nothing.
#[derive(
    Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize, thiserror::Error,
)]
pub enum Refused {
    #[error("a message for another store")]
    WrongStore,
    /// A message for a region without a peer on this store.
    #[error("a message of a region that is not here")]
    UnknownRegion,
    /// The region has another peer on this store than the one that the message is for.
    #[error("a message for another peer of the region")]
    WrongPeer,
    /// The sender is not a member of the region.
    #[error("a message of someone outside of the region")]
    UnknownSender,
    /// An append has an entry without a valid command.
    #[error("an append whose entries hold no commands")]
    MalformedEntry,
    /// A message with terms, indexes or entries that no correct peer sends.
    #[error("a message that no correct peer sends")]
    ImpossibleMessage,
    /// The host reports a write as durable, but this write is not open.
    #[error("a completion of a write that is not open")]
    UnknownCycle,
    /// An injected bug that the store's registry does not know. The store keeps its present rules.
    #[error("rules of a name that is not known")]
    UnknownRules,
    /// An admin command for a region without a peer on this store, or one that a store cannot carry
    /// out.
    #[error("an operator's command that this store cannot carry out")]
    AdminCommand,
    /// A message with an old membership, for a removed peer.
    #[error("a message for a peer that was removed")]
    Tombstone,
    /// A message would create a peer, or a snapshot would give it a range, but another region on
    /// this store has some of the same keys.
    #[error("a region that overlaps another one here")]
    Overlap,
    /// A snapshot that is damaged, or of another region.
    #[error("a snapshot that is damaged or of another region")]
    BadSnapshot,
    /// A snapshot for a region that waits for a barrier. The leader sends it again.
    #[error("a snapshot for a region that waits for the disk")]
    Blocked,
    /// A membership change that would leave too few voters to elect a leader or to commit.
    #[error("a change after which too few voters would run; start one of their stores first")]
    UnsafeChange,
    /// A message from the scheduler for an older epoch of the region.
    #[error("a scheduler's message for an old epoch of the region")]
    StaleOrder,
    /// A damaged chunk of a snapshot. The peer fetches it again.
    #[error("a chunk of a snapshot that is damaged")]
    BadChunk,
    /// A message that only the scheduler understands.
    #[error("a message for the scheduler")]
    NotAScheduler,
}

impl Refused {
    /// The reason for an error of Raft. `None` if the error proves that a disk has lost something.
    /// Then the store must stop.
    pub(crate) const fn of_step(error: &StepError) -> Option<Self> {
        match error {
            StepError::NotForMe { .. } => Some(Self::WrongPeer),
            StepError::UnknownPeer { .. } => Some(Self::UnknownSender),
            StepError::OutOfRange { .. }
            | StepError::BrokenEntries { .. }
            | StepError::RivalLeader { .. }
            | StepError::NotInSnapshot { .. }
            | StepError::BadSnapshot { .. }
            | StepError::ImpossibleSnapshot { .. }
            | StepError::MatchBeyondLog { .. } => Some(Self::ImpossibleMessage),
            StepError::CommittedOverwritten { .. } | StepError::CommitBeyondLog { .. } => None,
        }
    }
}
