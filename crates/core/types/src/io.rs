//! The interface of a store, which receives an [`Envelope`] of inputs and produces an [`Output`].

use std::sync::Arc;

use serde::{Deserialize, Serialize};

use crate::{
    admin::{AdminReply, LeaderActivity},
    disk::{DiskWrite, Table},
    event::EventId,
    id::{Incarnation, RegionId, StoreId, WriteSeq},
    raft::{Dialect, LogIndex, Term},
    scheduler::{
        FromScheduler, OperatorRequest, RouteReply, RouteRequest, SchedulerOptions, ToScheduler,
    },
    store::{AdminRequest, ReadMode, Region, Reply, Request, StoreMessage},
    time::StoreTime,
    view::Fact,
};

/// A store's startup configuration, delivered before the first envelope.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct BootConfig {
    pub store: StoreId,
    pub incarnation: Incarnation,
    /// The store's RNG seed, derived from the cluster seed, store ID and incarnation.
    pub seed: u64,
    /// The region to bootstrap if the disk is empty.
    pub first_region: Region,
    pub options: StoreOptions,
    pub scheduler: SchedulerOptions,
    /// Whether the scheduler numbers regions consecutively. Otherwise, as in TinyKV, regions and
    /// peers share one counter.
    pub has_consecutive_region_ids: bool,
    /// The name of the injected bug, or `None` if no bug is injected.
    pub rules: Option<String>,
}

/// The settings that apply to a store.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct StoreOptions {
    /// The length of a Raft tick, in microseconds of store time.
    pub tick_us: u64,
    /// The Raft heartbeat interval, in ticks.
    pub heartbeat_ticks: u32,
    /// The minimum election timeout, in ticks. Each timeout is chosen at random from
    /// `[election_ticks, 2 * election_ticks)`.
    pub election_ticks: u32,
    pub dialect: Dialect,
    /// The leader proposes log compaction once its log holds more than this many applied entries
    /// (TinyKV: `RaftLogGcCountLimit`). Zero disables this compaction.
    pub log_gc_entries: u64,
    /// The log size in bytes above which a peer compacts its own log (MIT 6.824: `maxraftstate`).
    /// Zero disables this compaction.
    pub max_raft_state_bytes: u64,
    /// The size of keys and values in bytes above which a region is split (TinyKV:
    /// `RegionMaxSize`). Zero disables automatic splits.
    pub region_max_bytes: u64,
    /// The target size in bytes of the left region after a split (TinyKV: `RegionSplitSize`).
    pub region_split_bytes: u64,
    /// The interval between split checks, in ticks.
    pub split_check_ticks: u32,
    /// The interval between region heartbeats to the scheduler, in ticks.
    pub region_heartbeat_ticks: u32,
    /// The interval between store heartbeats to the scheduler, in ticks. Zero if there is no
    /// scheduler.
    pub store_heartbeat_ticks: u32,
    /// Idle regions hibernate if the store has more than this many peers (TiKV: Hibernate Region).
    /// Zero disables hibernation.
    pub hibernate_above: u32,
    pub read_mode: ReadMode,
    /// The maximum size of a snapshot chunk, in bytes. A smaller snapshot is sent inside the Raft
    /// message.
    pub snapshot_chunk_bytes: u32,
    /// The maximum number of unacknowledged appends to one follower (etcd: `MaxInflightMsgs`).
    pub in_flight_appends: u32,
    /// The size of unacknowledged entries at which a leader stops sending to a follower (etcd:
    /// `MaxInflightBytes`).
    pub in_flight_bytes: u32,
}

/// A batch of inputs that are delivered to one store at the same time.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Envelope {
    /// The store's local time, from which it derives the number of elapsed ticks.
    pub now: StoreTime,
    /// The inputs to process. Empty if the envelope only advances the store's clock.
    pub inputs: Vec<Delivered>,
}

/// An input for a store, with the ID of the event that delivered it.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Delivered {
    pub event: EventId,
    pub input: Input,
}

/// An input that a store or the scheduler processes.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum Input {
    /// The deadline in [`Output::wake_at`] has been reached.
    Wake,
    Message(StoreMessage),
    Request(Request),
    /// The disk write with this sequence number is durable.
    Durable(WriteSeq),
    Admin(AdminRequest),
    /// New options for a store. Options that cannot change at runtime are ignored.
    Options(StoreOptions),
    /// A message from the scheduler to a store.
    FromScheduler(FromScheduler),
    /// A message from a store to the scheduler.
    ToScheduler {
        from: StoreId,
        message: ToScheduler,
    },
    /// A client's request to the scheduler to look up the region of a key.
    FindRoute(RouteRequest),
    /// A user's request to the scheduler.
    Operator(OperatorRequest),
    /// New options for the scheduler.
    SchedulerOptions(SchedulerOptions),
    /// Injects the bug with this name, replacing any previous one. `None` removes the bug.
    Rules(Option<String>),
}

/// The result of processing an [`Envelope`]. The store withholds anything that must wait for a disk
/// write, so the host can send all output immediately.
#[derive(Debug, Clone, PartialEq, Eq, Default, Serialize, Deserialize)]
pub struct Output {
    /// The next disk transaction. The store does not start another until this one is durable. The
    /// `Arc` lets the host and the conductor share the data without copying it.
    pub write: Option<Arc<DiskWrite>>,
    /// Messages to other stores.
    pub messages: Vec<StoreMessage>,
    /// Responses to clients.
    pub replies: Vec<Reply>,
    pub to_scheduler: Vec<ToScheduler>,
    /// Messages from the scheduler, each with its destination store.
    pub from_scheduler: Vec<(StoreId, FromScheduler)>,
    /// The scheduler's responses to route requests.
    pub routes: Vec<RouteReply>,
    pub admin_replies: Vec<AdminReply>,
    /// The leaders on this store that have become idle, or are no longer.
    pub leader_activity: Vec<LeaderActivity>,
    /// All regions in which the scheduler is carrying out or undoing a user's request.
    pub busy_regions: Vec<RegionId>,
    /// The state changes that the store reports to the checkers and the UI, in the order in which
    /// they occurred.
    pub facts: Vec<Fact>,
    /// When to send [`Input::Wake`] if no other input arrives first. Replaces the deadline from the
    /// previous output.
    pub wake_at: Option<StoreTime>,
    /// The fatal error that stopped the store, if any. A stopped store receives no further input.
    pub stop: Option<Stop>,
}

impl Output {
    /// Clears the output but keeps its allocations.
    pub fn clear(&mut self) {
        self.write = None;
        self.messages.clear();
        self.replies.clear();
        self.to_scheduler.clear();
        self.from_scheduler.clear();
        self.routes.clear();
        self.admin_replies.clear();
        self.leader_activity.clear();
        self.busy_regions.clear();
        self.facts.clear();
        self.wake_at = None;
        self.stop = None;
    }
}

/// A fatal error that stops one store. Other stores keep running.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, thiserror::Error)]
pub enum Stop {
    /// A row's checksum does not match.
    #[error("corrupt row in table {}: {reason}", table.name())]
    CorruptRow { table: Table, reason: String },
    /// A region's rows are inconsistent with each other.
    #[error("the disk state of {region} is inconsistent: {reason}")]
    InconsistentDisk { region: RegionId, reason: String },
    /// The disk was written by a newer version of the playground.
    #[error("the disk has format {found}; this version supports up to {known}")]
    NewerDisk { found: u32, known: u32 },
    /// The disk belongs to another store.
    #[error("the disk belongs to {found}, not to {expected}")]
    ForeignDisk { found: StoreId, expected: StoreId },
    /// A leader sent an entry that conflicts with a committed one.
    #[error("{region}: entry {index} of term {term} would overwrite a committed entry")]
    CommittedOverwritten {
        region: RegionId,
        index: LogIndex,
        /// The term of the entry in the message.
        term: Term,
    },
    /// Committed entries arrived out of order. Applying them would make the replicas diverge.
    #[error("{region}: tried to apply entry {found}, but {expected} is next")]
    EntriesSkipped { region: RegionId, expected: LogIndex, found: LogIndex },
    /// The store panicked, which is a bug in the playground.
    #[error("panic: {message}")]
    Panic { message: String },
}
