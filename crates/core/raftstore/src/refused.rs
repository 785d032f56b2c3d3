//! Reasons for a store to reject an input.

use raft::StepError;
use serde::{Deserialize, Serialize};

/// The reason an input was rejected. A rejected input has no effect.
#[derive(
    Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize, thiserror::Error,
)]
pub enum Refused {
    /// The message is addressed to a different store.
    #[error("a message for another store")]
    WrongStore,
    /// The message is for a region that has no peer on this store.
    #[error("a message for an unknown region")]
    UnknownRegion,
    /// The message is addressed to a different peer than the region's peer on this store.
    #[error("a message for another peer of the region")]
    WrongPeer,
    /// The sender is not a member of the region.
    #[error("a message from a non-member")]
    UnknownSender,
    /// An append contains an entry without a valid command.
    #[error("an append with a malformed entry")]
    MalformedEntry,
    /// The message contains terms, indexes or entries that a correct peer would never send.
    #[error("a message that violates the protocol")]
    ImpossibleMessage,
    /// The host reported completion of a write that is not in flight.
    #[error("a completion for an unknown write")]
    UnknownWrite,
    /// The injected bug is not in the store's registry. The store keeps its current rules.
    #[error("an unknown injected bug")]
    UnknownRules,
    /// The admin command is unsupported or targets a region with no peer on this store.
    #[error("an admin command that this store cannot run")]
    AdminCommand,
    /// The message is addressed to a removed peer, and its region epoch is too old to create a new
    /// one.
    #[error("a message for a removed peer")]
    Tombstone,
    /// The range of a new peer or snapshot overlaps another region on this store.
    #[error("a region that overlaps a local region")]
    Overlap,
    /// The snapshot is corrupt or belongs to a different region.
    #[error("a snapshot that is corrupt or for another region")]
    BadSnapshot,
    /// The snapshot is for a region that is waiting for a split, membership change or snapshot to
    /// become durable. The leader will resend the snapshot.
    #[error("a snapshot for a region that is blocked on disk I/O")]
    Blocked,
    /// The membership change would leave too few voters to elect a leader or commit.
    #[error("a change that leaves too few running voters; restart their stores first")]
    UnsafeChange,
    /// The scheduler's message has a stale region epoch.
    #[error("a scheduler message with a stale region epoch")]
    StaleSchedulerMessage,
    /// A snapshot chunk is corrupt. The peer will fetch it again.
    #[error("a corrupt snapshot chunk")]
    BadChunk,
    /// The message is meant for the scheduler.
    #[error("a message for the scheduler")]
    NotAScheduler,
}

impl Refused {
    /// Maps a Raft step error to a rejection reason. Returns `None` if the error indicates data
    /// loss on a disk, in which case the store must stop.
    pub(crate) const fn from_step_error(error: &StepError) -> Option<Self> {
        match error {
            StepError::Misaddressed { .. } => Some(Self::WrongPeer),
            StepError::UnknownPeer { .. } => Some(Self::UnknownSender),
            StepError::OutOfRange { .. }
            | StepError::BrokenEntries { .. }
            | StepError::RivalLeader { .. }
            | StepError::NotInSnapshot { .. }
            | StepError::BadSnapshot { .. }
            | StepError::ImpossibleSnapshot { .. }
            | StepError::MatchBeyondLog { .. } => Some(Self::ImpossibleMessage),
            StepError::CommittedOverwritten { .. }
            | StepError::CommitBeyondLog { .. }
            | StepError::Panic { .. } => None,
        }
    }
}
