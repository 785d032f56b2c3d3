//! Messages between the scheduler (TinyKV's placement driver) and stores, clients and users.

use bytes::Bytes;
use serde::{Deserialize, Serialize};

use crate::{
    event::EventId,
    id::{PeerId, RegionId, StoreId},
    raft::Term,
    store::{PeerMeta, Region, RegionEpoch, RequestId},
    time::StoreTime,
};

/// Scheduler options. Names and defaults follow TinyKV. Durations are in microseconds.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct SchedulerOptions {
    /// The number of replicas that each region should have.
    pub max_replicas: u64,
    /// Whether the scheduler moves replicas until all stores have a similar amount of data.
    pub balance_region: bool,
    /// Whether the scheduler moves leaders until all stores lead a similar number of regions.
    pub balance_leader: bool,
    /// Whether to replace lost replicas, add missing ones and remove extra ones.
    pub repair: bool,
    /// Whether a replica that the user adds joins as a learner, and becomes a voter when it has
    /// caught up. In TinyKV it is a voter from the start. Other new replicas always join that way.
    pub via_learner: bool,
    /// A store is considered disconnected after this long without a message from it.
    pub disconnected_us: u64,
    /// A store is considered down after this long without a message from it. Its replicas are then
    /// replaced.
    pub store_down_us: u64,
    /// The interval at which the scheduler checks the replicas of all regions (PD: region patrol).
    pub patrol_us: u64,
    /// The timeout for a leadership transfer or split step of an operator.
    pub leader_operator_us: u64,
    /// The timeout for a whole operator (the steps that change one region). Operators that only
    /// transfer leadership use `leader_operator_us` instead.
    pub region_operator_us: u64,
    /// Adjacent regions are merged if their combined size in bytes is at most this. Zero disables
    /// automatic merges.
    pub merge_max_bytes: u64,
    /// A region is not merged automatically for this long after its `version` changes (PD:
    /// `split-merge-interval`).
    pub split_merge_interval_us: u64,
    /// The size in bytes that region balancing adds to each replica, so that small regions are
    /// balanced by their number. PD likewise counts each region as at least 1 MiB.
    pub replica_overhead_bytes: u64,
}

impl Default for SchedulerOptions {
    /// Returns TinyKV's default options.
    fn default() -> Self {
        const SECOND: u64 = 1_000_000;
        Self {
            max_replicas: 3,
            balance_region: true,
            balance_leader: true,
            repair: true,
            via_learner: false,
            disconnected_us: 20 * SECOND,
            store_down_us: 30 * 60 * SECOND,
            patrol_us: SECOND / 10,
            leader_operator_us: 10 * SECOND,
            region_operator_us: 600 * SECOND,
            merge_max_bytes: 0,
            split_merge_interval_us: 10 * SECOND,
            replica_overhead_bytes: 0,
        }
    }
}

/// A heartbeat from a region's leader to the scheduler.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct RegionHeartbeat {
    /// The region's metadata in the leader's applied state.
    pub region: Region,
    pub leader: PeerMeta,
    /// The leader's term. If two peers claim leadership, the higher term wins.
    pub term: Term,
    /// Peers that need a snapshot, because the leader has compacted entries that they lack.
    pub pending: Vec<PeerId>,
    /// Peers that do not respond or do not persist entries. The leader itself can be among them.
    pub down: Vec<DownPeer>,
    pub learners: Vec<PeerId>,
    /// The size of the region's keys and values in bytes, or `None` if the leader does not know it.
    pub approximate_size: Option<u64>,
}

/// A peer that its leader cannot use (TiKV: `PeerStats`).
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct DownPeer {
    pub id: PeerId,
    /// How long the leader has waited for the peer, in microseconds.
    pub down_us: u64,
}

/// A store's heartbeat to the scheduler.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct StoreHeartbeat {
    /// The number of regions with a peer on this store.
    pub regions: u64,
    /// The number of regions that this store leads.
    pub leaders: u64,
    /// The size of the store's keys and values, in bytes.
    pub size: u64,
}

/// A message from a store to the scheduler.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum ToScheduler {
    Region(RegionHeartbeat),
    Store(StoreHeartbeat),
    /// Requests region and peer IDs for a split.
    AskSplit {
        /// The metadata of the region to split, from its leader's applied state.
        region: Region,
        /// The first key of the new region.
        key: Bytes,
    },
    /// Sent by a leaderless peer to check whether it was removed from its region (TiKV:
    /// `validate_peer`). The scheduler responds with [`FromScheduler::Removed`] if so, and does not
    /// respond otherwise.
    ValidatePeer {
        region: RegionId,
        /// The region epoch in the peer's applied state.
        epoch: RegionEpoch,
        peer: PeerMeta,
    },
    /// Requests one peer ID for each store in [`VoterChange::added`].
    AskPeerIds(VoterChange),
    /// A leader's response to an [`OperatorStep::Split`] without a key, if it has no key to choose.
    TooFewKeys {
        region: RegionId,
        epoch: RegionEpoch,
    },
}

/// A user's membership change that is waiting for the IDs of its new peers.
///
/// The IDs are valid only while the region has this `conf_ver`. This guarantees that they are
/// higher than the ID of every removed peer. Otherwise, a removed peer's tombstone would make its
/// store reject the new peer.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct VoterChange {
    /// The event that delivered the user's request.
    pub request: EventId,
    pub region: RegionId,
    pub conf_ver: u64,
    /// The stores that get a new voter.
    pub added: Vec<StoreId>,
    /// The promotions and removals of existing peers.
    pub steps: Vec<OperatorStep>,
    /// Whether the change uses joint consensus.
    pub jointly: bool,
}

/// A message from the scheduler to a store. The store ignores the message if the region epoch in it
/// is stale.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum FromScheduler {
    /// One step of an operator, for the leader of a region.
    Step {
        region: RegionId,
        epoch: RegionEpoch,
        step: OperatorStep,
        /// Whether the scheduler chose the step by itself. Such a step must not cost the region its
        /// quorum, whereas a user may add a voter on a store that is down.
        is_automatic: bool,
    },
    /// The response to [`ToScheduler::AskSplit`].
    SplitIds {
        /// The region to split.
        region: RegionId,
        epoch: RegionEpoch,
        /// The first key of the new region.
        key: Bytes,
        new_region: RegionId,
        /// The IDs of the new region's peers, in the same order as the old region's peers.
        new_peers: Vec<PeerId>,
    },
    /// The peer was removed: a newer version of its region does not contain it.
    Removed {
        /// The latest version of the region known to the scheduler.
        region: Region,
        peer: PeerId,
    },
    /// The response to [`ToScheduler::AskPeerIds`]: consecutive IDs starting at `first`.
    PeerIds { change: VoterChange, first: PeerId },
    /// The scheduler has no record of a peer's region, which may have been merged. The peer asks
    /// `stores` whether it was removed.
    RegionUnknown { region: RegionId, stores: Vec<StoreId> },
}

/// One step of an operator, executed by the region's leader.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum OperatorStep {
    /// Adds a new peer as a voter.
    AddPeer {
        peer: PeerMeta,
    },
    /// Adds a new peer as a learner.
    AddLearner {
        peer: PeerMeta,
    },
    /// Promotes a learner to a voter.
    PromoteLearner {
        peer: PeerMeta,
    },
    RemovePeer {
        peer: PeerMeta,
    },
    TransferLeader {
        to: PeerMeta,
    },
    /// Splits the region.
    Split {
        /// The first key of the new region, or `None` to split in the middle.
        key: Option<Bytes>,
    },
    /// Merges the region into `target`, its right neighbor, which must be on the same stores.
    Merge {
        target: RegionId,
    },
}

impl OperatorStep {
    /// Whether this step changes the membership.
    #[must_use]
    pub const fn is_membership_change(&self) -> bool {
        match self {
            Self::AddPeer { .. }
            | Self::AddLearner { .. }
            | Self::PromoteLearner { .. }
            | Self::RemovePeer { .. } => true,
            Self::TransferLeader { .. } | Self::Split { .. } | Self::Merge { .. } => false,
        }
    }
}

/// Routing information for a key: its region and that region's leader.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Route {
    pub region: Region,
    /// The region's leader according to its last heartbeat.
    pub leader: Option<PeerMeta>,
}

/// A client's request to look up the region that contains a key.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct RouteRequest {
    pub id: RequestId,
    pub key: Bytes,
}

/// The response to a [`RouteRequest`].
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct RouteReply {
    /// The ID of the request.
    pub id: RequestId,
    /// `None` if no region containing the key has sent a heartbeat yet.
    pub route: Option<Route>,
}

/// A user's request to the scheduler, which responds with an
/// [`AdminReply`](crate::admin::AdminReply) once the request has succeeded or failed.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum OperatorRequest {
    /// Adds a replica of a region on another store.
    AddPeer {
        region: RegionId,
        store: StoreId,
    },
    /// Removes a region's replica from a store. If that replica is the leader, leadership is
    /// transferred first.
    RemovePeer {
        region: RegionId,
        store: StoreId,
    },
    /// Moves a replica from one store to another.
    MovePeer {
        region: RegionId,
        from: StoreId,
        to: StoreId,
    },
    TransferLeader {
        region: RegionId,
        to: StoreId,
    },
    /// Splits a region.
    Split {
        region: RegionId,
        /// The first key of the new region, or `None` to split in the middle.
        key: Option<Bytes>,
    },
    /// Ends the operator of a region where it is, so that a later request can start.
    Stop {
        region: RegionId,
    },
    /// Cancels the operator of a region, and removes the replica that it has added.
    Cancel {
        region: RegionId,
    },
    /// Moves all replicas off a store and stops placing new ones on it.
    TakeOffline {
        store: StoreId,
    },
    /// Reverts [`OperatorRequest::TakeOffline`].
    BringOnline {
        store: StoreId,
    },
    /// Merges a region into `target`, its right neighbor, after moving it to the target's stores.
    Merge {
        region: RegionId,
        target: RegionId,
    },
}

impl OperatorRequest {
    /// The region that the request is about, or `None` if it is about a store.
    #[must_use]
    pub const fn region(&self) -> Option<RegionId> {
        match self {
            Self::AddPeer { region, .. }
            | Self::RemovePeer { region, .. }
            | Self::MovePeer { region, .. }
            | Self::TransferLeader { region, .. }
            | Self::Split { region, .. }
            | Self::Merge { region, .. }
            | Self::Stop { region }
            | Self::Cancel { region } => Some(*region),
            Self::TakeOffline { .. } | Self::BringOnline { .. } => None,
        }
    }

    /// Whether this request changes the membership.
    #[must_use]
    pub const fn is_membership_change(&self) -> bool {
        match self {
            Self::AddPeer { .. }
            | Self::RemovePeer { .. }
            | Self::MovePeer { .. }
            | Self::TakeOffline { .. } => true,
            Self::TransferLeader { .. }
            | Self::Split { .. }
            | Self::Merge { .. }
            | Self::Stop { .. }
            | Self::Cancel { .. }
            | Self::BringOnline { .. } => false,
        }
    }
}

/// Whether a store is in service or being decommissioned (TinyKV: `StoreState`).
#[derive(
    Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Default, Serialize, Deserialize,
)]
pub enum StoreState {
    #[default]
    Up,
    /// The store's replicas are being moved away.
    Offline,
}

/// A store's health, based on the time since its last message to the scheduler.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub enum StoreHealth {
    /// The last message arrived less than [`SchedulerOptions::disconnected_us`] ago.
    Connected,
    /// No message for at least `disconnected_us`, but less than
    /// [`SchedulerOptions::store_down_us`].
    Disconnected,
    /// No message for at least `store_down_us`. If repair is enabled, its replicas are replaced.
    Down,
}

/// A store's load, computed from region heartbeats.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default, Serialize, Deserialize)]
pub struct StoreStatus {
    /// The number of regions with a peer on this store.
    pub regions: u64,
    /// The number of regions that this store leads.
    pub leaders: u64,
    /// The number of peers on this store that need a snapshot.
    pub pending: u64,
    /// The total size of the regions on this store, in bytes.
    pub region_size: u64,
    /// The total size of the regions that this store leads, in bytes.
    pub leader_size: u64,
}

/// Why the scheduler created an operator.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub enum OperatorReason {
    /// The user requested the operator.
    Manual,
    /// Some stores have much more data than others.
    BalanceRegion,
    /// Some stores lead many more regions than others.
    BalanceLeader,
    /// A replica is on a store that is down.
    ReplaceDown,
    /// A replica is on a store that is being taken offline.
    ReplaceOffline,
    /// A region has too few replicas.
    AddMissing,
    /// A region has too many replicas.
    RemoveExtra,
    /// A learner needs to be promoted to a voter.
    PromoteLearner,
    /// Two adjacent regions are small enough to be merged.
    MergeSmall,
}

/// How an operator ended.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub enum OperatorEnd {
    /// All steps are done.
    Finished,
    TimedOut,
    /// The target of a new replica or a leadership transfer is disconnected from the scheduler, or
    /// its leader reports it as down.
    Unreachable,
    /// Removing the peer would leave the region without a quorum.
    Unsafe,
    /// A concurrent change modified the region's membership.
    Superseded,
    /// The region no longer exists: other regions cover its range.
    RegionGone,
    /// The user canceled the operator or made another request for the region.
    Canceled,
    /// The region's leader has found no key at which to split it.
    TooFewKeys,
}

/// An operator: a sequence of steps that changes one region.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct OperatorView {
    pub region: RegionId,
    pub reason: OperatorReason,
    pub steps: Vec<OperatorStep>,
    /// The index of the next step, or the number of steps if all are done.
    pub current: u32,
    pub made_at: StoreTime,
    /// The operator's deadline.
    pub ends_at: StoreTime,
    /// How the operator ended, or `None` while it is running.
    pub end: Option<OperatorEnd>,
}
