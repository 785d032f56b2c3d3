//! What a person can do to a running cluster. Every action is recorded.

use serde::{Deserialize, Serialize};
use strum::{IntoStaticStr, VariantNames};

use crate::{
    event::MadeBy,
    id::{RegionId, StoreId, number},
    link::LinkPlan,
    permission::Permission,
    scheduler::OperatorRequest,
    settings::SettingError,
    store::{AdminCommand, AdminRequest, Command},
    time::ClockRate,
    workload::Workload,
};
use std::fmt;

number! {
    /// An operation of the page's client: one command with all its retries.
    OperationId, "op "
}

/// An action of a person or a script.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, IntoStaticStr, VariantNames)]
#[strum(serialize_all = "kebab-case")]
pub enum Action {
    /// Crashes a store: its process ends and its memory is lost. Its disk stays.
    Crash { store: StoreId },
    /// Starts a crashed store from its disk.
    Start { store: StoreId },
    /// Partitions the network: messages arrive only within a group. This replaces an earlier
    /// partition.
    Partition {
        /// The groups; each store is in exactly one.
        groups: Vec<Vec<StoreId>>,
    },
    /// Removes the partition and all blocks, and lets clogged links deliver again. Latency and loss
    /// of single links stay, and so do messages that a person holds.
    Heal,
    /// Gives a command to the page's client.
    Submit {
        command: Command,
        /// The only store to ask. If absent, the client looks for the leader.
        via: Option<StoreId>,
    },
    /// Changes a setting of the running cluster.
    Set {
        /// Its name in the [settings table](crate::settings::TABLE).
        name: String,
        /// Its new value.
        value: u64,
    },
    /// Loses all messages on these links, in one direction. This replaces earlier blocks. An empty
    /// list ends them, and so does [`Action::Heal`].
    Block {
        /// Sender and receiver of each link.
        ways: Vec<(StoreId, StoreId)>,
    },
    /// Sends an admin command to a store. [`Frame::admin`](crate::frame::Frame::admin) reports the
    /// outcome.
    Admin {
        store: StoreId,
        request: AdminRequest,
    },
    /// Sends a request to the scheduler. [`Frame::admin`](crate::frame::Frame::admin) reports the
    /// outcome.
    Operator {
        /// For example, to move a replica or to split a region.
        request: OperatorRequest,
    },
    /// Sets the latency, loss and bandwidth of one directed link, or resets them. A clogged link
    /// queues its messages, and delivers them in order when it is unclogged.
    Link {
        /// The sender.
        from: StoreId,
        /// The receiver.
        to: StoreId,
        /// Absent to follow the cluster's settings again.
        plan: Option<LinkPlan>,
    },
    /// Holds, releases, drops, delays or duplicates a message in flight.
    Message {
        id: MadeBy,
        /// Whether this is about the second copy of a duplicated message.
        duplicate: bool,
        action: MessageAction,
    },
    /// Pauses a store's process until it is resumed or crashed. Messages for it wait. Its disk
    /// finishes the open write.
    Pause { store: StoreId },
    /// Resumes a paused store. All waiting messages arrive at once.
    Resume { store: StoreId },
    /// Changes how fast a store's clock runs.
    Drift { store: StoreId, rate: ClockRate },
    /// Fills a store's disk, or frees space again. While it is full, writes fail and are tried
    /// again. Messages that wait for these writes are not sent.
    FillDisk { store: StoreId, full: bool },
    /// Flips a bit in a row on the disk of a crashed store. The store finds this when it starts,
    /// and stays down until its disk is wiped.
    CorruptRow {
        store: StoreId,
        /// The number of the row in the order of keys, modulo the number of rows. It also selects
        /// the bit.
        nth: u64,
    },
    /// Wipes the disk of a crashed store, and starts it again.
    Wipe { store: StoreId, identity: Identity },
    /// Injects a bug into a store, or removes it. The bug stays if the store restarts.
    Rule {
        store: StoreId,
        /// The name of the injected bug; absent for the correct rules.
        name: Option<String>,
    },
    /// Adds a store with an empty disk and a new id. It has no peers at first. In a partitioned
    /// network it joins the first group.
    AddStore,
    /// Removes a store and its disk, even while it runs. To lose no data, let the scheduler move
    /// its replicas away first ([`OperatorRequest::TakeOffline`]).
    RemoveStore { store: StoreId },
    /// Clears the region cache of the page's client. It then asks the scheduler, like a new client.
    ForgetRoutes,
    /// Stalls a store's disk for [`DISK_STALL_MS`], as slow hardware does. Until then no write
    /// becomes durable, and messages that wait for one are not sent.
    StallDisk { store: StoreId },
    /// Crashes a store the next time it reaches `moment`. This replaces its earlier planned crash.
    CrashAt {
        store: StoreId,
        /// Absent to cancel the planned crash.
        moment: Option<CrashMoment>,
    },
    /// Starts clients that read and write, replacing the running workload. `None` stops them. With
    /// real disks, reloading the page also stops them.
    Workload(Option<Workload>),
}

/// A point in the middle of a store's work at which a crash can be planned.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub enum CrashMoment {
    /// The store has voted, for itself or another store, but the vote is not on its disk yet.
    BeforeVote,
    /// New entries are on its disk. It has not acknowledged them, and does not know them to be
    /// committed.
    AfterAppend,
    /// Its disk says that a snapshot replaces the log, but does not have the data yet.
    InSnapshot,
}

/// For how long a disk stalls, in virtual milliseconds.
pub const DISK_STALL_MS: u64 = 3_000;

impl Action {
    /// The store that this action targets; absent unless it targets exactly one.
    #[must_use]
    pub const fn store(&self) -> Option<StoreId> {
        match self {
            Self::Crash { store }
            | Self::Start { store }
            | Self::Admin { store, .. }
            | Self::Pause { store }
            | Self::Resume { store }
            | Self::Drift { store, .. }
            | Self::FillDisk { store, .. }
            | Self::CorruptRow { store, .. }
            | Self::Wipe { store, .. }
            | Self::Rule { store, .. }
            | Self::RemoveStore { store }
            | Self::CrashAt { store, .. }
            | Self::StallDisk { store } => Some(*store),
            _ => None,
        }
    }

    /// The region of an administrative request, or `None` for any other action.
    #[must_use]
    pub const fn region(&self) -> Option<RegionId> {
        match self {
            Self::Admin { request, .. } => Some(request.region),
            Self::Operator { request } => request.region(),
            _ => None,
        }
    }

    /// The permission that this action needs.
    #[must_use]
    pub const fn permission(&self) -> Permission {
        match self {
            Self::Crash { .. } | Self::CrashAt { .. } => Permission::Crash,
            Self::Start { .. } => Permission::Restart,
            Self::Pause { .. } | Self::Resume { .. } => Permission::Pause,
            Self::Partition { .. } | Self::Block { .. } | Self::Heal => Permission::Partition,
            Self::Submit { .. } | Self::ForgetRoutes | Self::Workload(_) => Permission::Client,
            Self::Admin { request, .. } => match request.command {
                AdminCommand::Campaign | AdminCommand::ForgetLeader => Permission::Campaign,
                AdminCommand::TransferLeader { .. } => Permission::Transfer,
                _ => Permission::Regions,
            },
            Self::Operator { request } => match request {
                OperatorRequest::TransferLeader { .. } => Permission::Transfer,
                _ => Permission::Regions,
            },
            Self::Link { .. } | Self::Message { .. } => Permission::Messages,
            Self::FillDisk { .. }
            | Self::StallDisk { .. }
            | Self::CorruptRow { .. }
            | Self::Wipe { .. } => Permission::Disks,
            Self::AddStore | Self::RemoveStore { .. } => Permission::Stores,
            Self::Set { .. } | Self::Drift { .. } => Permission::Settings,
            Self::Rule { .. } => Permission::Bugs,
        }
    }

    /// The store that may fall silent because this action stops its process or its disk.
    #[must_use]
    pub const fn silences(&self) -> Option<StoreId> {
        match self {
            Self::Crash { store }
            | Self::Pause { store }
            | Self::Wipe { store, .. }
            | Self::RemoveStore { store }
            | Self::StallDisk { store }
            | Self::FillDisk { store, full: true } => Some(*store),
            _ => None,
        }
    }
}

/// The largest number of stores in a cluster.
pub const STORES_MAX: u64 = 9;

/// An action on a message in flight.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub enum MessageAction {
    /// Holds it until it is released, even if the network heals.
    Hold,
    /// Releases a held message. It arrives at the next whole millisecond. On a clogged link it
    /// waits with the others.
    Release,
    Drop,
    /// Delays it. Other messages can overtake it.
    Delay {
        /// 1 to [`DELAY_MS_MAX`].
        ms: u64,
    },
    /// Sends a second copy with the same latency.
    Double,
}

/// The longest delay of a message, in milliseconds.
pub const DELAY_MS_MAX: u64 = 600_000;

/// The id of a store after its disk was wiped.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub enum Identity {
    /// A new id. The cluster treats it as another store, and the old one is gone.
    New,
    /// The same id. This is unsafe, because the store has forgotten its votes and the entries that
    /// it acknowledged.
    Kept,
}

/// The result of an accepted action.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub enum Acted {
    Done,
    /// The client has accepted the command.
    Submitted(OperationId),
    /// The id of the added or wiped store.
    ReturnsAs(StoreId),
}

/// Why an action was refused. Nothing has changed.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, thiserror::Error, IntoStaticStr)]
pub enum Misuse {
    #[error("there is no {store}")]
    NoSuchStore { store: StoreId },
    #[error("{store} is not running; start it first")]
    NotRunning { store: StoreId },
    #[error("{store} is running already")]
    AlreadyRunning { store: StoreId },
    /// The action needs a crashed store.
    #[error("{store} is running; crash it first")]
    NotDown { store: StoreId },
    #[error("{store} is paused already")]
    AlreadyPaused { store: StoreId },
    #[error("{store} is not paused")]
    NotPaused { store: StoreId },
    /// The clock rate is out of range: see [`ClockRate::is_valid`].
    #[error("a clock runs at half to twice the true speed, in parts of 1 to 1000000")]
    BadRate,
    #[error("this cluster has no scheduler")]
    NoScheduler,
    #[error("no id of a store is left")]
    NoIdLeft,
    #[error("a cluster has at most {limit} stores; remove one first")]
    TooManyStores { limit: u64 },
    #[error("{store} is the last store; add another one first")]
    LastStore { store: StoreId },
    #[error("there are no rules of the name {name:?}")]
    NoSuchRules { name: String },
    /// There are fewer than two groups, or a store is not in exactly one of them.
    #[error("a cut needs at least two groups that hold every store exactly once")]
    BadGroups,
    #[error("{bytes} bytes are too long for a key or a value; the limit is {limit}")]
    TooLong { bytes: u64, limit: u64 },
    /// The batch is empty, or has too many changes.
    #[error("a batch has 1 to {limit} changes, not {changes}")]
    BadBatch { changes: u64, limit: u64 },
    /// The keys and values of a batch are too long together.
    #[error("{bytes} bytes are too many for a batch; the limit is {limit}")]
    BatchTooLong { bytes: u64, limit: u64 },
    #[error("a key needs at least one byte")]
    EmptyKey,
    #[error("{store} has no link to itself")]
    NoSuchLink { store: StoreId },
    /// The message is not in flight.
    #[error("message {id} is not on its way")]
    NoSuchMessage { id: MadeBy },
    /// A held message can only be released, dropped or duplicated.
    #[error("message {id} is held")]
    MessageHeld { id: MadeBy },
    /// The user does not hold the message.
    #[error("message {id} is not held")]
    MessageNotHeld { id: MadeBy },
    /// Both copies of the message are in flight.
    #[error("message {id} is on its way twice already")]
    MessageDoubled { id: MadeBy },
    #[error("a message can be delayed by 1 to {limit} ms, not {ms}")]
    BadDelay { ms: u64, limit: u64 },
    #[error(transparent)]
    Setting(#[from] SettingError),
    /// The cluster has the setting `fixed_membership`.
    #[error("this cluster's membership is fixed; open one with fixed_membership off")]
    FixedMembership,
    /// The setting cannot change while leases are in use.
    #[error("{name} stays while reads rest on leases; open a cluster with another read_mode")]
    UnderLease {
        /// The setting.
        name: String,
    },
    /// The cluster runs the user's own Raft implementation, which does not support this action.
    #[error("your own servers cannot do that")]
    OwnServers,
    /// The run of the user's own Raft implementation has ended.
    #[error("this run has ended; go back, or begin again")]
    RunEnded,
    #[error("{name} of a workload is {min} to {max}")]
    BadWorkload { name: String, min: u32, max: u32 },
    /// The setting cannot change while a cluster runs.
    #[error("{name} takes effect in a new cluster only")]
    NotLive {
        /// The setting.
        name: String,
    },
    /// See [`AdminCommand::names_new_ids`].
    #[error("the cluster allocates the ids of new peers and regions; name only the stores")]
    NamesNewIds,
    #[error("a region needs at least one voter, and each store can be listed only once")]
    BadVoters,
}

/// The longest key, in bytes.
pub const KEY_BYTES_MAX: u64 = 4 * 1024;
/// The longest value, in bytes.
pub const VALUE_BYTES_MAX: u64 = 1024 * 1024;
/// The largest number of changes in a batch.
pub const BATCH_CHANGES_MAX: u64 = 1_000;
/// The largest total size of the keys and values in a batch, in bytes.
pub const BATCH_BYTES_MAX: u64 = VALUE_BYTES_MAX + KEY_BYTES_MAX;
