//! Messages between the scheduler (TinyKV's placement driver) and stores, clients and people.

use bytes::Bytes;
use serde::{Deserialize, Serialize};

use crate::{
    event::EventId,
    id::{Cycle, PeerId, RegionId, StoreId},
    raft::Term,
    store::{PeerMeta, Region, RegionEpoch, RequestId},
    time::StoreTime,
};

/// The options of the scheduler. Names and defaults are those of TinyKV. Times are in microseconds.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct SchedulerOptions {
    /// The number of replicas that each region should have.
    pub max_replicas: u64,
    /// Whether the scheduler moves replicas until all stores have a similar amount of data.
    pub balance_region: bool,
    /// Whether it moves leaders until all stores lead a similar number of regions.
    pub balance_leader: bool,
    /// Whether it replaces lost replicas, adds missing ones, and removes surplus ones.
    pub repair: bool,
    /// Whether a new replica joins as a learner and becomes a voter when it has caught up. In
    /// TinyKV it is a voter from the start.
    pub via_learner: bool,
    /// A store counts as disconnected if it sends nothing for this long.
    pub disconnected_us: u64,
    /// A store counts as down if it sends nothing for this long. Its replicas are then
    /// replaced.
    pub store_down_us: u64,
    /// The time between two checks of all regions.
    pub patrol_us: u64,
    /// The time limit for a leadership transfer or a split, as one step of an operator.
    pub leader_operator_us: u64,
    /// The time limit for a whole operator (the steps that change one region), unless it only
    /// transfers leadership.
    pub region_operator_us: u64,
}

impl Default for SchedulerOptions {
    /// TinyKV's defaults: three replicas, 20 s, 30 min, 100 ms, 10 s, 10 min.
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
        }
    }
}

/// A region's heartbeat to the scheduler, from its leader.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct RegionHeartbeat {
    /// The region, as the leader has applied it.
    pub region: Region,
    pub leader: PeerMeta,
    /// The leader's term. If two peers claim to lead, the scheduler believes the higher term.
    pub term: Term,
    /// Peers that need a snapshot, because the leader has compacted entries that they lack.
    pub pending: Vec<PeerId>,
    pub learners: Vec<PeerId>,
    /// The size of its keys and values in bytes; absent if the leader does not know it.
    pub approximate_size: Option<u64>,
}

/// A store's heartbeat to the scheduler.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct StoreHeartbeat {
    /// The number of regions with a peer on this store.
    pub regions: u64,
    /// The number of regions that it leads.
    pub leaders: u64,
    /// The size of its keys and values, in bytes.
    pub size: u64,
}

/// A message from a store to the scheduler.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum ToScheduler {
    Region(RegionHeartbeat),
    Store(StoreHeartbeat),
    /// Asks for the ids for a split.
    AskSplit {
        /// The region to split, as its leader has applied it.
        region: Region,
        /// The first key of the new region.
        key: Bytes,
    },
    /// A peer without a leader asks whether it was removed from its region (TiKV: `validate_peer`).
    /// If so, the answer is [`FromScheduler::Removed`]. Otherwise there is none.
    ValidatePeer {
        region: RegionId,
        /// The epoch that the peer has applied.
        epoch: RegionEpoch,
        peer: PeerMeta,
    },
    /// Requests one peer id for each store in [`VoterChange::added`].
    AskPeerIds(VoterChange),
}

/// A user's membership change that is waiting for the ids of its new peers.
///
/// The ids are valid only while the region has this `conf_ver`. That guarantees that they are
/// higher than the id of every removed peer, whose tombstone would reject a lower one.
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

/// A message from the scheduler to a store. It contains the epoch that it was made for, and the
/// store ignores it if that is outdated.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum FromScheduler {
    /// One step of an operator, for the leader of a region.
    Step {
        region: RegionId,
        epoch: RegionEpoch,
        step: OperatorStep,
    },
    /// The answer to [`ToScheduler::AskSplit`].
    SplitIds {
        /// The region to split.
        region: RegionId,
        epoch: RegionEpoch,
        /// The first key of the new region.
        key: Bytes,
        new_region: RegionId,
        /// The ids of the new region's peers, in the order of the old region's peers.
        new_peers: Vec<PeerId>,
    },
    /// The peer was removed: a newer version of its region does not contain it.
    Removed {
        /// The newest version that the scheduler knows.
        region: Region,
        peer: PeerId,
    },
    /// The response to [`ToScheduler::AskPeerIds`]: consecutive ids, starting at `first`.
    PeerIds { change: VoterChange, first: PeerId },
}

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
    /// Makes a learner a voter.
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
        /// The first key of the new region; absent to split it in the middle.
        key: Option<Bytes>,
    },
}

impl OperatorStep {
    /// Whether it changes the membership.
    #[must_use]
    pub const fn changes_members(&self) -> bool {
        match self {
            Self::AddPeer { .. }
            | Self::AddLearner { .. }
            | Self::PromoteLearner { .. }
            | Self::RemovePeer { .. } => true,
            Self::TransferLeader { .. } | Self::Split { .. } => false,
        }
    }
}

/// The region of a key.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Route {
    pub region: Region,
    /// The leader at the region's last heartbeat.
    pub leader: Option<PeerMeta>,
}

/// A client's question for the region of a key.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct RouteRequest {
    pub id: RequestId,
    pub key: Bytes,
}

/// The answer to a [`RouteRequest`].
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct RouteReply {
    /// The id of the question.
    pub id: RequestId,
    /// Absent if no region with this key has sent a heartbeat yet.
    pub route: Option<Route>,
}

/// A user's request to the scheduler, which responds with an
/// [`AdminReply`](crate::admin::AdminReply) when the request has ended.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum OperatorRequest {
    /// Adds a replica of a region on another store.
    AddPeer {
        region: RegionId,
        store: StoreId,
    },
    /// Removes a region's replica from a store. If it is the leader, another peer becomes leader
    /// first.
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
        /// The first key of the new region; absent to split it in the middle.
        key: Option<Bytes>,
    },
    /// Cancels the operator of a region.
    Cancel {
        region: RegionId,
    },
    /// Moves all replicas away from a store. It gets no new ones.
    TakeOffline {
        store: StoreId,
    },
    /// Ends [`OperatorRequest::TakeOffline`].
    BringOnline {
        store: StoreId,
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
            | Self::Cancel { region } => Some(*region),
            Self::TakeOffline { .. } | Self::BringOnline { .. } => None,
        }
    }

    /// Whether it changes the membership.
    #[must_use]
    pub const fn changes_members(&self) -> bool {
        match self {
            Self::AddPeer { .. }
            | Self::RemovePeer { .. }
            | Self::MovePeer { .. }
            | Self::TakeOffline { .. } => true,
            Self::TransferLeader { .. }
            | Self::Split { .. }
            | Self::Cancel { .. }
            | Self::BringOnline { .. } => false,
        }
    }
}

/// Whether a store should have replicas (TinyKV: `StoreState`).
#[derive(
    Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Default, Serialize, Deserialize,
)]
pub enum StoreState {
    #[default]
    Up,
    /// Its replicas move away.
    Offline,
}

/// A store's health, from the time since its last message to the scheduler.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub enum StoreHealth {
    /// Silent for less than [`SchedulerOptions::disconnected_us`].
    Connected,
    /// Silent for longer, but less than [`SchedulerOptions::store_down_us`].
    Disconnected,
    /// Silent for at least `store_down_us`. Repair replaces its replicas.
    Down,
}

/// The load of a store, computed from the heartbeats of regions.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default, Serialize, Deserialize)]
pub struct StoreStatus {
    /// The number of regions with a peer on this store.
    pub regions: u64,
    /// The number of regions that it leads.
    pub leaders: u64,
    /// The number of its peers that need a snapshot.
    pub pending: u64,
    /// The total size of its regions, in bytes.
    pub region_size: u64,
    /// The total size of the regions that it leads, in bytes.
    pub leader_size: u64,
}

/// Why the scheduler created an operator.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub enum OperatorReason {
    /// A person asked for it.
    ByHand,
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
    /// A replica is still a learner.
    PromoteLearner,
}

/// How an operator ended.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub enum OperatorEnd {
    /// All steps are done.
    Finished,
    TimedOut,
    /// The store that should get a replica or the leadership is disconnected.
    OutOfReach,
    /// Something else changed the region's membership.
    Overtaken,
    /// The region no longer exists: other regions cover its range.
    RegionGone,
    /// A person cancelled it, or requested something else for this region.
    CalledOff,
}

/// An operator: a sequence of steps that changes one region.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct OperatorView {
    pub region: RegionId,
    pub reason: OperatorReason,
    pub steps: Vec<OperatorStep>,
    /// The position of the next step. If all are done, the number of steps.
    pub current: u32,
    pub made_at: StoreTime,
    /// When it times out.
    pub ends_at: StoreTime,
    /// Absent while it runs.
    pub end: Option<OperatorEnd>,
}

/// The scheduler's knowledge of a store.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct KnownStore {
    pub store: StoreId,
    pub state: StoreState,
    pub health: StoreHealth,
    /// When the store's last message arrived. Without one, when the scheduler started or first
    /// learned of the store.
    pub heard_at: StoreTime,
    pub status: StoreStatus,
    /// Its last heartbeat.
    pub reported: Option<StoreHeartbeat>,
}

/// The scheduler's knowledge of a region.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct KnownRegion {
    pub region: Region,
    pub leader: Option<PeerMeta>,
    /// Its peers that need a snapshot.
    pub pending: Vec<PeerId>,
    pub learners: Vec<PeerId>,
    /// The size of its keys and values in bytes; zero if unknown.
    pub approximate_size: u64,
    /// Whether it has sent a heartbeat since the scheduler started.
    pub is_heard: bool,
}

/// The state of the scheduler, for the inspector.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct SchedulerView {
    /// Its clock.
    pub now: StoreTime,
    /// The last write that it started.
    pub written: Cycle,
    /// The last write that is durable.
    pub durable: Cycle,
    pub options: SchedulerOptions,
    /// The name of the injected bug; absent for the correct rules.
    pub rules: Option<String>,
    /// Whether repair and balancing may run: enough regions have reported, or enough time passed.
    pub is_prepared: bool,
    /// The next new id.
    pub next_id: u64,
    /// The first id that is not durably reserved.
    pub reserved_to: u64,
    /// Sorted by id.
    pub stores: Vec<KnownStore>,
    /// In the order of keys.
    pub regions: Vec<KnownRegion>,
    /// The running operators, by region.
    pub operators: Vec<OperatorView>,
    /// The last finished operators, oldest first.
    pub ended: Vec<OperatorView>,
    /// The number of messages that it refused as invalid.
    pub refused: u64,
}
