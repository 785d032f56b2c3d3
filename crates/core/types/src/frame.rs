//! A frame: what the page draws of a cluster at one instant.
//!
//! The conductor makes frames from what really happened: the stores from their facts, the messages
//! from its own queue. The page must not draw anything later than the newest frame.

use serde::{Deserialize, Serialize};

use crate::{
    action::{Action, CrashMoment, OperationId},
    admin::AdminOperation,
    event::{EventId, MadeBy},
    id::{Cycle, Incarnation, PeerId, RegionId, StoreId},
    io::Stop,
    joint::JointVoters,
    link::OwnLink,
    raft::{EntryBrief, LogIndex, LogPosition, MessageKind, Role, Term},
    settings::Settings,
    store::{Command, CommandResult, Region, ReplyError},
    time::{ClockRate, VirtualTime},
    verdict::Checks,
    view::Fact,
    workload::LoadFrame,
};

/// The state of the cluster at one instant, and what happened since the previous frame.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Frame {
    /// The last event before this instant.
    pub event: EventId,
    pub now: VirtualTime,
    /// The hash of the run so far.
    pub run_hash: u64,
    pub pace: Pace,
    pub settings: Settings,
    /// The newest known version of the shown region.
    pub region: Region,
    /// All regions, in the order of keys.
    pub regions: Vec<RegionFrame>,
    /// Absent if the cluster has no scheduler.
    pub scheduler: Option<Life>,
    /// The stores, by id. Their Raft state is that of the shown region.
    pub stores: Vec<StoreFrame>,
    /// The messages in flight, by id.
    pub messages: Vec<MessageFrame>,
    /// Messages that were lost in the last [`LOST_SHOWN_US`] of virtual time.
    pub lost: Vec<LostMessage>,
    /// The groups of a partition; empty if there is none.
    pub cut: Vec<Vec<StoreId>>,
    /// The blocked links, from sender to receiver.
    pub blocked: Vec<(StoreId, StoreId)>,
    /// The links that do not follow the settings.
    pub links: Vec<OwnLink>,
    /// The newest operations, oldest first; at most [`OPERATIONS_SHOWN`].
    pub operations: Vec<OperationFrame>,
    /// Where leaders appended the newest operations to their logs, oldest first; at most
    /// [`OPERATIONS_SHOWN`].
    pub logged: Vec<LoggedOperation>,
    /// All pending administrative requests and the most recent finished ones, oldest first.
    pub admin: Vec<AdminOperation>,
    pub load: LoadFrame,
    /// The facts since the previous frame, oldest first; at most [`FACTS_SHOWN`].
    pub facts: Vec<FactFrame>,
    /// The number of facts since the previous frame that did not fit into `facts`.
    pub facts_skipped: u64,
    /// The checkers' verdicts so far. The conductor's caller fills in `history`.
    pub checks: Checks,
    /// The newest messages that arrived since the previous frame, in that order; at most
    /// [`ARRIVED_SHOWN`]. Many are in flight for less time than there is between two frames.
    pub arrived: Vec<MessageFrame>,
}

/// Frames contain a lost message for this long, in microseconds of virtual time.
pub const LOST_SHOWN_US: u64 = 400_000;
pub const ARRIVED_SHOWN: usize = 256;
pub const OPERATIONS_SHOWN: usize = 64;
pub const FACTS_SHOWN: usize = 256;
pub const ENTRIES_SHOWN: usize = 32;

/// How fast virtual time passes. The conductor has no real clock, so its caller fills this in.
#[derive(Debug, Clone, PartialEq, Eq, Default, Serialize, Deserialize)]
pub struct Pace {
    /// False while it is paused.
    pub running: bool,
    /// The chosen speed, in thousandths of real time: 10 to 10,000.
    pub asked_permille: u32,
    /// The speed of the last second, in thousandths of real time.
    pub reached_permille: u32,
    /// Real milliseconds since the conductor started.
    pub real_ms: u64,
    /// The work of the host, such as a disk write, for which the virtual clock has stopped.
    pub held_by: Option<Owed>,
}

/// A real event that virtual time waits for.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub enum Owed {
    /// A store's answer to an envelope.
    Answer { store: StoreId },
    /// A store's disk.
    Disk { store: StoreId, cycle: Cycle },
    /// A starting store that still loads its disk.
    Load { store: StoreId },
}

/// The state of a store's process.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum Life {
    /// It waits until its previous process has ended, and then loads its disk.
    Starting,
    Up,
    /// It has not answered for at least 100 ms of real time.
    Late,
    /// A person paused it.
    Paused,
    /// A person crashed it.
    Crashed,
    /// It ended itself.
    Stopped(Stop),
}

/// A region in the overview of all keys.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct RegionFrame {
    /// The newest version that a peer has reported.
    pub region: Region,
    /// The leader with the highest term.
    pub leader: Option<StoreId>,
    /// The leader's term.
    pub term: Term,
    /// The size of its keys and values in bytes, from the leader's last heartbeat to the scheduler.
    pub size: Option<u64>,
    /// The learners in the newest membership that a peer has applied.
    pub learners: Vec<PeerId>,
    /// Present during joint consensus.
    pub joint: Option<JointVoters>,
}

/// A store, and its peer of the shown region.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct StoreFrame {
    pub id: StoreId,
    /// While the store is down, the fields below show its last known state.
    pub life: Life,
    pub incarnation: Incarnation,
    /// The name of the injected bug; absent for the correct rules.
    pub rules: Option<String>,
    /// The bug that the store last reported to use. It differs from `rules` while the store is down
    /// or the change is in flight.
    pub rules_in_force: Option<String>,
    /// Its peer of the shown region; absent if it has none.
    pub peer: Option<PeerId>,
    /// The number of regions with a peer on this store.
    pub regions: u64,
    /// Those regions, by id, with the role of the store's own peer in each.
    pub roles: Vec<(RegionId, Role)>,
    /// The membership that its peer has applied, or `None` if the peer has not reported one.
    pub members: Option<Members>,
    pub role: Role,
    pub term: Term,
    /// The store that it voted for in this term.
    pub vote: Option<StoreId>,
    pub leader: Option<StoreId>,
    /// The last entry that was compacted.
    pub truncated: LogPosition,
    /// The last entry.
    pub last: LogPosition,
    /// The index of the last entry on the disk.
    pub durable: LogIndex,
    pub commit: LogIndex,
    /// The applied index in memory.
    pub applied: LogIndex,
    /// The applied index on the disk.
    pub flushed: LogIndex,
    /// Its newest entries, oldest first; at most [`ENTRIES_SHOWN`].
    pub entries: Vec<EntryBrief>,
    /// The start and the end of the election timeout. Absent if no timer runs.
    pub timer: Option<(VirtualTime, VirtualTime)>,
    /// For a candidate: the voters that answered, and whether they granted their vote.
    pub votes: Vec<(StoreId, bool)>,
    /// For a leader: the match index and the next index of each store.
    pub progress: Vec<(StoreId, LogIndex, LogIndex)>,
    /// For a leader: when it last received a message of this region from each store.
    pub received_at: Vec<(StoreId, VirtualTime)>,
    /// The open disk transaction.
    pub writing: Option<Cycle>,
    /// Disk transactions in the last second of virtual time.
    pub writes_per_second: u32,
    /// While its disk is full, the open write fails and is tried again.
    pub disk_full: bool,
    pub clock_rate: ClockRate,
    /// The moment of the store's planned crash, if it has one.
    pub crashes_at: Option<CrashMoment>,
}

/// The membership of a region as one peer has applied it. It may be older than the region's.
#[derive(Debug, Clone, PartialEq, Eq, Default, Serialize, Deserialize)]
pub struct Members {
    /// The stores of all voters, old and new, sorted by id.
    pub voters: Vec<StoreId>,
    /// Present during joint consensus.
    pub joint: Option<JointVoters>,
    /// Whether the peer itself is a learner.
    pub is_learner: bool,
}

/// A message in flight, from the conductor's queue.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct MessageFrame {
    pub id: MadeBy,
    pub from: StoreId,
    pub to: StoreId,
    pub region: RegionId,
    pub kind: MessageKind,
    pub term: Term,
    pub detail: MessageDetail,
    pub sent: VirtualTime,
    /// When it arrives. For a held message, when it would have arrived.
    pub due: VirtualTime,
    /// Whether it is the second copy of a duplicated message.
    pub duplicate: bool,
    /// Present while it is held and does not move.
    pub held: Option<Held>,
}

/// Since when and why a message is held.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct Held {
    pub since: VirtualTime,
    pub by: Holder,
}

/// Why a message is held.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub enum Holder {
    /// A person holds it.
    Hand,
    /// Its link is clogged.
    Link,
}

/// The most important content of a message.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub enum MessageDetail {
    /// Only its kind and term matter.
    Plain,
    /// Entries from the first index up to the second one.
    Entries(LogIndex, LogIndex),
    /// Whether the vote was granted.
    Vote(bool),
    /// The log matches up to this index.
    Matched(LogIndex),
    /// The log does not match.
    Rejected,
    Commit(LogIndex),
    /// A chunk of a snapshot, counted from one.
    Chunk(u32),
}

/// A message that did not arrive.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct LostMessage {
    pub message: MessageFrame,
    pub at: VirtualTime,
    pub reason: LossReason,
}

/// Why a message did not arrive.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub enum LossReason {
    /// The network is partitioned, or the link is blocked.
    Cut,
    /// The link loses some messages at random.
    Chance,
    /// The receiver is down.
    Down,
    /// Too many messages waited for the link.
    Full,
    /// A person dropped it.
    Hand,
}

/// A fact or an action, for the answers of *Why?* and for the timeline.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum Happening {
    Fact(Box<FactFrame>),
    Act {
        at: VirtualTime,
        /// The last event before it.
        event: EventId,
        action: Action,
    },
}

/// The subject of the question *Why?*.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub enum WhyTopic {
    /// The role of a store, or why it is down or has no replica.
    Role(StoreId),
    /// The vote of a store in its term, or why it has none.
    Vote(StoreId),
    /// A fact that a store reported because of this event: it became a leader or candidate, voted,
    /// refused a message, or destroyed its peer.
    Report(StoreId, EventId),
    /// Why the region has no leader.
    NoLeader,
    /// Why a store cannot reach others.
    Cut(StoreId),
    /// An entry in the log of a store.
    Entry(StoreId, LogIndex),
    /// An operation of the page's client.
    Operation(OperationId),
}

/// An operation of the page's client.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct OperationFrame {
    pub id: OperationId,
    pub command: Command,
    /// The only store to ask, if a person chose one.
    pub via: Option<StoreId>,
    /// The store that was asked last.
    pub asked: Option<StoreId>,
    /// How often it was sent.
    pub sendings: u32,
    pub submitted: VirtualTime,
    pub state: OperationState,
}

/// A leader has appended an operation to its log.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct LoggedOperation {
    pub operation: OperationId,
    pub region: RegionId,
    /// The entry. Another leader can overwrite it later.
    pub at: LogPosition,
}

/// The state of an operation, as its client knows it.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum OperationState {
    /// The client waits for an answer, or for a leader.
    Open,
    /// It was carried out.
    Done {
        /// When the answer arrived.
        at: VirtualTime,
        result: CommandResult,
    },
    /// It was not carried out and never will be.
    Failed {
        /// When the client learned this.
        at: VirtualTime,
        error: ReplyError,
    },
    /// No answer arrived in time. The operation may have been carried out, or may be later. A late
    /// answer still changes this state.
    Unknown { since: VirtualTime },
    /// The client gave up. It never reached a store that could carry it out.
    NeverSent {
        /// When the client gave up.
        at: VirtualTime,
    },
}

/// A fact with its store and time.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct FactFrame {
    pub store: StoreId,
    pub at: VirtualTime,
    pub fact: Fact,
}
