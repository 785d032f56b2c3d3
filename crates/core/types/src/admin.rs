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

/// How long a request may stay pending before it fails with [`AdminError::TimedOut`] or
/// [`AdminError::Expired`], in milliseconds of virtual time.
pub const ADMIN_TIMEOUT_MS: u64 = 20_000;

/// The progress of an administrative request.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub enum AdminState {
    Pending,
    /// The request has taken effect.
    Done,
    Failed(AdminError),
}

/// A store's or the scheduler's response to an administrative request.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct AdminReply {
    /// The event that delivered the request.
    pub request: EventId,
    /// [`AdminState::Pending`] if the request was accepted but has not taken effect yet.
    pub state: AdminState,
}

/// Why an administrative request did not complete. It had no effect, unless
/// [`AdminError::may_take_effect`] is true.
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
    /// Like [`AdminError::UnsafeChange`], but after the scheduler has sent steps.
    #[error("too few healthy voters would remain; check their stores, links and disks")]
    UnsafeStep,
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
    #[error("the target store is unreachable or cannot write; check it, its links and its disk")]
    TargetUnreachable,
    #[error("a later request for the region canceled this one")]
    Canceled,
    /// The page was reloaded, the scheduler restarted and lost its operators, or a store crashed
    /// before it responded.
    #[error("a restart interrupted the request; check the region and try again")]
    Interrupted,
    #[error("the request did not complete in time; check that the region has a quorum")]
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
}

impl AdminError {
    /// Whether the request, or some of its steps, may have taken effect or may still do so.
    #[must_use]
    pub const fn may_take_effect(self) -> bool {
        matches!(
            self,
            Self::RegionChanged
                | Self::TargetUnreachable
                | Self::UnsafeStep
                | Self::Canceled
                | Self::Interrupted
                | Self::TimedOut
        )
    }
}
