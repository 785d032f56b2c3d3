//! The outcomes of administrative requests from the user: membership changes, splits, leadership
//! transfers, compactions and snapshots.

use std::fmt;

use serde::{Deserialize, Serialize};

use crate::{
    event::EventId,
    id::{StoreId, number},
};

number! {
    /// Identifies an administrative request. Unique within one execution of a cluster.
    AdminId, "admin "
}

/// How long a request may run before it ends with [`AdminError::TimedOut`] or
/// [`AdminError::Expired`], in milliseconds of virtual time.
pub const ADMIN_TIMEOUT_MS: u64 = 20_000;

/// The progress of an administrative request.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub enum AdminState {
    Pending,
    /// The request has taken effect.
    Done,
    /// The request has not taken effect, and never will.
    Failed(AdminError),
    /// The request cannot finish now, but may still take effect. It becomes `Done` or `Failed` once
    /// that is known.
    Interrupted(AdminError),
}

impl AdminState {
    /// Whether the request has no result yet, and nothing but time stands in its way.
    #[must_use]
    pub const fn is_pending(self) -> bool {
        matches!(self, Self::Pending)
    }
    /// Whether the state can no longer change.
    #[must_use]
    pub const fn is_final(self) -> bool {
        matches!(self, Self::Done | Self::Failed(_))
    }

    /// Why the request has not taken effect, if it has ended without doing so.
    #[must_use]
    pub const fn error(self) -> Option<AdminError> {
        match self {
            Self::Failed(error) | Self::Interrupted(error) => Some(error),
            Self::Pending | Self::Done => None,
        }
    }
}

/// A store's or the scheduler's response to an administrative request.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct AdminReply {
    /// The event that delivered the request.
    pub request: EventId,
    /// [`AdminState::Pending`] if the request was accepted but has not taken effect yet.
    pub state: AdminState,
}

/// Why an administrative request did not complete.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize, thiserror::Error)]
pub enum AdminError {
    #[error("{0} is not running; restart it")]
    StoreDown(StoreId),
    #[error("the scheduler is down or unreachable; restart or reconnect it")]
    SchedulerUnavailable,
    /// The scheduler has not yet received a heartbeat from the region or store, or has not yet
    /// reserved any IDs on disk.
    #[error("the scheduler is not ready; try again")]
    SchedulerNotReady,
    #[error("{0} has no peer of the region; choose another store")]
    NoPeer(StoreId),
    #[error("{0} already has a peer of the region; choose another store")]
    HasPeer(StoreId),
    #[error("{0} is not the leader; send the request to the leader")]
    NotLeader(StoreId),
    #[error("the region has no leader; try again after the election")]
    NoLeader,
    #[error("the peer is not a voter; choose a voter")]
    NotVoter,
    #[error("the region is already in the requested state")]
    NoChange,
    #[error("another membership change is in progress; try again when it is complete")]
    ChangeInProgress,
    #[error("leadership is being transferred; try again when the transfer is complete")]
    TransferInProgress,
    #[error("too many entries are uncommitted; try again later")]
    Busy,
    #[error("too few healthy voters would remain; check their stores, links and disks")]
    UnsafeChange,
    /// The voters after a change would have a majority only with a peer that the change adds.
    #[error("{0} has no data yet, so a majority cannot depend on it; add it first")]
    EmptyVoter(StoreId),
    #[error("the disk of {0} is full; free it")]
    DiskFull(StoreId),
    #[error("{0} is cut off from the majority; heal the network")]
    CutOff(StoreId),
    #[error("no majority of the voters is running, connected and able to write; restore one")]
    NoQuorum,
    #[error("{0} lost its leadership before the request took effect; try again")]
    LeaderChanged(StoreId),
    #[error("{0} did not win its election; check that it can reach a majority")]
    TransferFailed(StoreId),
    #[error("a reload restarted the cluster; check the region and try again")]
    Reloaded,
    #[error("{0} does not respond to the leader or cannot write; check it, its links and its disk")]
    PeerDown(StoreId),
    /// The leader of a two-peer region was asked to remove itself, and transferred leadership
    /// instead.
    #[error("leadership is moving to {0} first; send the request there")]
    TransferredFirst(StoreId),
    #[error("no other voter can take over as leader; add or restart one")]
    NoSuccessor,
    #[error("the key is outside the region or is its start key; choose another key")]
    BadSplitKey,
    #[error("the region has too few keys to split in half; choose a split key")]
    TooFewKeys,
    #[error("no applied entries can be compacted; write more entries first")]
    NothingToCompact,
    #[error("the scheduler has no operator for the region")]
    NoOperator,
    #[error("the command is not supported by this cluster")]
    Unsupported,
    #[error("the region changed while the request was in progress; try again")]
    RegionChanged,
    #[error("a later request for the region canceled this one")]
    Canceled,
    #[error("the request did not complete in time; check for paused stores and slow links")]
    TimedOut,
    #[error("the target is not the region's right neighbor; choose adjacent regions")]
    NotAdjacent,
    #[error("the regions have different voters or learners; move them to the same stores")]
    NotAligned,
    #[error("a merge is in progress; try again when it is complete")]
    MergeInProgress,
    #[error("a merge needs every replica, but {0} is behind; restart or reconnect it")]
    ReplicaBehind(StoreId),
    #[error("the merge was rolled back because the target region changed; try again")]
    MergeRolledBack,
    /// The request was still waiting for a paused process at its deadline, and was withdrawn.
    #[error("the request expired before it was processed; resume the store and try again")]
    Expired,
    #[error("the snapshot did not reach {0}, which caught up from the log instead; try again")]
    SnapshotLost(StoreId),
}

impl AdminError {
    /// The error for a store or the scheduler that is not running.
    #[must_use]
    pub fn down(process: StoreId) -> Self {
        if process == StoreId::SCHEDULER {
            Self::SchedulerUnavailable
        } else {
            Self::StoreDown(process)
        }
    }
}
