//! The input and output of a store: an [`Envelope`] goes in, an [`Output`] comes out.

use std::sync::Arc;

use serde::{Deserialize, Serialize};

use crate::{
    admin::AdminReply,
    disk::{DiskWrite, Table},
    event::EventId,
    id::{Cycle, Incarnation, RegionId, StoreId},
    raft::{Dialect, LogIndex, Term},
    scheduler::{
        FromScheduler, OperatorRequest, RouteReply, RouteRequest, SchedulerOptions, ToScheduler,
    },
    store::{AdminRequest, ReadMode, Region, Reply, Request, StoreMessage},
    time::StoreTime,
    view::Fact,
};

/// The configuration of a starting store. It comes before the first envelope.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct BootConfig {
    pub store: StoreId,
    pub incarnation: Incarnation,
    /// The seed of its random stream, made from (cluster seed, store, incarnation).
    pub seed: u64,
    /// The first region, for an empty disk.
    pub first_region: Region,
    pub options: StoreOptions,
    pub scheduler: SchedulerOptions,
    /// The name of the injected bug; absent for the correct rules.
    pub rules: Option<String>,
}

/// The settings for stores.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct StoreOptions {
    /// The length of a raft tick, in microseconds of store time.
    pub tick_us: u64,
    /// Ticks between two heartbeats of a leader.
    pub heartbeat_ticks: u32,
    /// The shortest election timeout, in ticks. Each timeout is drawn from `[election_ticks,
    /// 2 * election_ticks)`.
    pub election_ticks: u32,
    pub dialect: Dialect,
    /// With more applied entries than this, the leader proposes to compact the log (TinyKV:
    /// `RaftLogGcCountLimit`). Zero turns it off.
    pub log_gc_entries: u64,
    /// With more bytes of log than this, a peer compacts its own log (MIT 6.824: `maxraftstate`).
    /// Zero turns it off.
    pub max_raft_state_bytes: u64,
    /// With more bytes of keys and values than this, a region is split (TinyKV: `RegionMaxSize`).
    /// Zero turns it off.
    pub region_max_bytes: u64,
    /// The size of the first part after a split (TinyKV: `RegionSplitSize`).
    pub region_split_bytes: u64,
    /// Ticks between two checks of a region's size.
    pub split_check_ticks: u32,
    /// Ticks between two heartbeats of a region to the scheduler.
    pub region_heartbeat_ticks: u32,
    /// Ticks between two heartbeats of the store to the scheduler; zero if there is no scheduler.
    pub store_heartbeat_ticks: u32,
    /// With more peers than this, idle regions hibernate (TiKV: hibernate regions). Zero turns it
    /// off.
    pub hibernate_above: u32,
    pub read_mode: ReadMode,
    /// The largest chunk of a snapshot, in bytes. A smaller snapshot is sent within its message.
    pub snapshot_chunk_bytes: u32,
}

/// All inputs of one store at one instant.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Envelope {
    /// The store's own clock. The store computes from it how many ticks have passed.
    pub now: StoreTime,
    /// Empty if only time has passed.
    pub inputs: Vec<Delivered>,
}

/// An input and the event that it belongs to.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Delivered {
    pub event: EventId,
    pub input: Input,
}

/// One input of a store.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum Input {
    /// The time in [`Output::wake_at`] has come.
    Wake,
    Message(StoreMessage),
    Request(Request),
    /// The write of this cycle is durable.
    Durable(Cycle),
    Admin(AdminRequest),
    /// For a store: new options. Some of them cannot change while it runs, and are ignored.
    Options(StoreOptions),
    /// For a store.
    FromScheduler(FromScheduler),
    /// For the scheduler.
    ToScheduler {
        from: StoreId,
        message: ToScheduler,
    },
    /// For the scheduler: a client looks for the region of a key.
    FindRoute(RouteRequest),
    /// For the scheduler: a request of a person.
    Operator(OperatorRequest),
    /// For the scheduler: new options.
    SchedulerOptions(SchedulerOptions),
    /// Use the injected bug with this name from now on, or the correct rules.
    Rules(Option<String>),
}

/// The results of an [`Envelope`]. The store has already held back what must wait for its disk, so
/// the host can send everything at once.
#[derive(Debug, Clone, PartialEq, Eq, Default, Serialize, Deserialize)]
pub struct Output {
    /// The next disk transaction. The store starts no other until this one is durable. The host and
    /// the conductor share it.
    pub write: Option<Arc<DiskWrite>>,
    /// Messages to other stores.
    pub messages: Vec<StoreMessage>,
    /// Answers to clients.
    pub replies: Vec<Reply>,
    pub to_scheduler: Vec<ToScheduler>,
    /// Messages of the scheduler, each with its receiver.
    pub from_scheduler: Vec<(StoreId, FromScheduler)>,
    /// The scheduler's answers to clients.
    pub routes: Vec<RouteReply>,
    pub admin_replies: Vec<AdminReply>,
    /// In the order in which they happened.
    pub facts: Vec<Fact>,
    /// When to send [`Input::Wake`], unless another input comes earlier. This replaces the time of
    /// the previous output.
    pub wake_at: Option<StoreTime>,
    /// Present if the store ended itself. It gets no more inputs.
    pub stop: Option<Stop>,
}

impl Output {
    /// Empties it and keeps its allocations.
    pub fn clear(&mut self) {
        self.write = None;
        self.messages.clear();
        self.replies.clear();
        self.to_scheduler.clear();
        self.from_scheduler.clear();
        self.routes.clear();
        self.admin_replies.clear();
        self.facts.clear();
        self.wake_at = None;
        self.stop = None;
    }
}

/// Why a store ended itself. Other stores continue.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, thiserror::Error)]
pub enum Stop {
    /// A row's checksum does not match.
    #[error("a row of {} is corrupt: {reason}", table.name())]
    CorruptRow { table: Table, reason: String },
    /// The rows of a region contradict each other.
    #[error("the disk of {region} contradicts itself: {reason}")]
    InconsistentDisk { region: RegionId, reason: String },
    /// The disk was written by a newer version of the playground.
    #[error("the disk has layout {found}, this version knows up to {known}")]
    NewerDisk { found: u32, known: u32 },
    /// The disk belongs to another store.
    #[error("the disk belongs to {found}, not to {expected}")]
    ForeignDisk { found: StoreId, expected: StoreId },
    /// A leader sent an entry that conflicts with a committed one.
    #[error("{region}: entry {index} of term {term} would overwrite a committed one")]
    CommittedOverwritten {
        region: RegionId,
        index: LogIndex,
        /// The term of the entry in the message.
        term: Term,
    },
    /// Committed entries did not come in order. Applying them would make the replicas differ.
    #[error("{region}: entry {found} is to be applied where {expected} comes next")]
    EntriesSkipped {
        region: RegionId,
        expected: LogIndex,
        found: LogIndex,
    },
    /// The store's code panicked. This is a bug of the playground.
    #[error("panic: {message}")]
    Panic { message: String },
}
