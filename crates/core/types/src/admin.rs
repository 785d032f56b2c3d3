//! The outcomes of administrative requests from the user: membership changes, splits, leadership
//! transfers, compactions and snapshots.

use std::fmt;

use serde::{Deserialize, Serialize};

use crate::{
    event::EventId,
    id::{RegionId, StoreId, number},
    raft::Term,
};

number! {
    /// Identifies an administrative request. Unique within one execution of a cluster.
    AdminId, "admin "
}

/// How long a request may wait or run before it reports [`AdminError::TimedOut`], in milliseconds
/// of virtual time.
pub const ADMIN_TIMEOUT_MS: u64 = 20_000;

/// The progress of an administrative request.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub enum AdminState {
    /// The request starts when the earlier ones for its region have ended.
    Waiting,
    Pending,
    /// The request has taken effect.
    Done,
    /// The request has not taken effect, and never will.
    Failed(AdminError),
    /// The request cannot finish now, but may still take effect.
    Interrupted(AdminError),
}

impl AdminState {
    /// Whether the request has no result yet, and nothing but time stands in its way.
    #[must_use]
    pub const fn is_pending(self) -> bool {
        matches!(self, Self::Waiting | Self::Pending)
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
            Self::Waiting | Self::Pending | Self::Done => None,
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

/// A peer's report of whether it is an idle leader: one that holds no step, and whose log has no
/// unapplied command other than those of clients. No earlier request can then change the region.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct LeaderActivity {
    pub region: RegionId,
    /// The peer's term, or `None` if it is busy or does not lead.
    pub idle_term: Option<Term>,
}

/// Why an administrative request did not complete.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize, thiserror::Error)]
pub enum AdminError {
    #[error("{0} is not running; restart it")]
    StoreDown(StoreId),
    #[error("the scheduler is down or unreachable; restart or reconnect it")]
    SchedulerUnavailable,
    #[error("{0} is paused; resume it")]
    Paused(StoreId),
    #[error("{0} has no peer of the region; choose another store")]
    NoPeer(StoreId),
    #[error("{0} already has a peer of the region; choose another store")]
    HasPeer(StoreId),
    #[error("{0} is not the leader; send the request to the leader")]
    NotLeader(StoreId),
    #[error("{0} is the leader now, and needs no snapshot; choose a follower")]
    IsLeader(StoreId),
    #[error("the peer is not a voter; choose a voter")]
    NotVoter,
    #[error("the region is already in the requested state")]
    NoChange,
    /// An election, a transfer, a membership change or a merge is in progress, too many entries are
    /// uncommitted, or the scheduler has only just started.
    #[error("the region or the scheduler is busy; try again in a moment")]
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
    #[error("the command is not supported by this cluster")]
    Unsupported,
    #[error("the region changed while the request was in progress; try again")]
    RegionChanged,
    #[error("a later request for the region replaced this one")]
    Replaced,
    #[error("the move stopped halfway, and {0} stays a voter; remove it or the old replica")]
    HalfMoved(StoreId),
    #[error("the request did not complete in time; check for paused stores and slow links")]
    TimedOut,
    #[error("the target is not the region's right neighbor; choose adjacent regions")]
    NotAdjacent,
    #[error("the regions have different voters or learners; move them to the same stores")]
    NotAligned,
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
