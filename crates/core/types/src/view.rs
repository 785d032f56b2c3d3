//! Facts, and views of a store, for checkers and people.

use bytes::Bytes;
use serde::{Deserialize, Serialize};

use crate::{
    disk::{Field, Row},
    event::EventId,
    id::{Cycle, Incarnation, PeerId, RegionId, StoreId},
    raft::{ConfState, Entry, HardState, LogIndex, LogPosition, RaftFact, Role, Term},
    store::{ColumnFamily, Region, RequestId},
    time::StoreTime,
};

/// A record of something that happened in a store, with its causes.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Fact {
    /// The event that triggered it.
    pub cause: EventId,
    /// The event that it had to wait for, for example a write that became durable.
    pub waited_for: Option<EventId>,
    pub region: RegionId,
    pub body: FactBody,
}

impl Fact {
    /// The region that it is about; absent if it is about the whole store.
    #[must_use]
    pub const fn of_region(&self) -> Option<RegionId> {
        match self.body {
            FactBody::Crashed(_) => None,
            _ => Some(self.region),
        }
    }
}

/// The content of a fact. Facts are made and moved often, so large and rare parts are boxed.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, strum::IntoStaticStr)]
#[strum(serialize_all = "kebab-case")]
pub enum FactBody {
    /// The store started and loaded this peer from its disk.
    Started {
        incarnation: Incarnation,
        peer: PeerId,
        /// Its list of peers is empty while `peer` waits for its first snapshot.
        region: Box<Region>,
        hard_state: HardState,
        /// The last entry that was compacted.
        truncated: LogPosition,
        entries: Vec<crate::raft::EntryBrief>,
        applied: LogIndex,
    },
    Raft(RaftFact),
    /// Commands were applied in memory.
    Applied {
        /// The new applied index.
        to: LogIndex,
        /// A hash of the region's data at that index, the same on every replica.
        data_hash: u64,
    },
    /// Applied data reached the disk.
    Flushed {
        /// The applied index on the disk.
        to: LogIndex,
    },
    /// A leader appended a request to its log.
    Proposed {
        request: RequestId,
        at: LogPosition,
    },
    TimerReset {
        started: StoreTime,
        deadline: StoreTime,
    },
    /// The election timer stopped, because the peer became a leader.
    TimerStopped,
    /// The peer has applied a new range or membership of its region.
    RegionChanged {
        region: Box<Region>,
        members: Box<ConfState>,
        by: RegionChange,
    },
    /// The peer left the store for good.
    PeerRemoved {
        peer: PeerId,
    },
    /// A bug was injected into the peer, or removed. A peer that starts without a bug does not
    /// report this.
    RulesChanged {
        /// The name of the injected bug; absent for the correct rules.
        name: Option<String>,
    },
    /// The store has reached the moment of its planned crash. The conductor reports this, because
    /// the store no longer can. It concerns all regions of the store, not only that of the fact.
    Crashed(crate::action::CrashMoment),
}

impl FactBody {
    /// Whether the page's *Why?* feature can explain this fact: a campaign, a won election, an
    /// answer to a candidate, refused entries, or a destroyed peer.
    #[must_use]
    pub const fn has_reasons(&self) -> bool {
        match self {
            Self::PeerRemoved { .. } => true,
            Self::Raft(fact) => match fact {
                RaftFact::RoleChanged { role, .. } => !matches!(role, Role::Follower),
                RaftFact::VoteDecided { .. } | RaftFact::AppendRefused { .. } => true,
                _ => false,
            },
            _ => false,
        }
    }
}

/// Why a region changed its range or its peers.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub enum RegionChange {
    /// It was split, or made by a split.
    Split,
    /// A peer joined or left, or got or lost its vote.
    Membership,
    /// A snapshot contained a newer version of the region.
    Snapshot,
}

/// The state of a store, for the inspector.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct StoreView {
    pub store: StoreId,
    pub incarnation: Incarnation,
    /// The time on the store's clock when it last handled inputs.
    pub now: StoreTime,
    /// The last write that it started.
    pub written: Cycle,
    /// The last write that is durable.
    pub durable: Cycle,
    /// Sorted by region.
    pub peers: Vec<PeerView>,
}

/// The state of a peer, for the inspector.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct PeerView {
    /// The region as this peer has applied it.
    pub region: Region,
    pub peer: PeerId,
    pub role: Role,
    pub leader: Option<PeerId>,
    pub hard_state: HardState,
    /// The last entry that was compacted.
    pub truncated: LogPosition,
    /// The last entry.
    pub last: LogPosition,
    /// The index of the last entry on the disk.
    pub persisted: LogIndex,
    /// The last index applied in memory.
    pub applied: LogIndex,
    /// The applied index on the disk.
    pub flushed: LogIndex,
    /// Whether its timers are stopped because the region is idle.
    pub is_hibernating: bool,
    /// Ticks since the election timer was reset, and the election timeout in ticks.
    pub election: (u32, u32),
    /// Ticks since the last heartbeat, and the heartbeat interval in ticks.
    pub heartbeat: (u32, u32),
    /// For a leader: its knowledge of each peer.
    pub progress: Vec<ProgressView>,
    /// For a candidate: the peers that answered, and whether they granted their vote.
    pub votes: Vec<(PeerId, bool)>,
    /// The newest entries, oldest first; at most 1,024.
    pub log: Vec<LogEntryView>,
    /// The first keys and values, by column family and key; at most 1,024.
    pub data: Vec<(ColumnFamily, Bytes, Bytes)>,
    /// The number of all keys.
    pub data_len: u64,
    pub snapshot: SnapshotState,
}

/// The progress of a snapshot at a peer.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default, Serialize, Deserialize)]
pub enum SnapshotState {
    #[default]
    Idle,
    /// A leader will make a snapshot for a follower.
    Generating,
    /// A leader keeps a snapshot while followers receive it.
    Sending {
        /// The last entry that it covers.
        last: LogPosition,
        chunks: u32,
        /// The number of followers that receive it.
        receivers: u32,
    },
    /// A follower receives a snapshot in chunks.
    Receiving {
        /// The last entry that it covers.
        last: LogPosition,
        /// The number of received chunks.
        got: u32,
        /// The number of all chunks.
        of: u32,
    },
    /// A follower replaces its data with a received snapshot, in several writes.
    Applying {
        /// The last entry that it covers.
        last: LogPosition,
        /// The number of keys that were written so far, including the open write.
        moved: u64,
        /// The number of all keys.
        of: u64,
    },
}

/// A leader's knowledge of a peer.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct ProgressView {
    pub peer: PeerId,
    /// The match index.
    pub matched: LogIndex,
    /// The next index to send.
    pub next: LogIndex,
}

/// An entry with its decoded command.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct LogEntryView {
    pub entry: Entry,
    /// Absent if it has no command.
    pub proposal: Option<crate::store::Proposal>,
}

/// The rows on a store's disk.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct RowsView {
    pub store: StoreId,
    /// The rows in key order.
    pub rows: Vec<RowView>,
}

/// A row with its readable fields.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct RowView {
    pub row: Row,
    /// The key that TinyKV would use.
    pub key: Bytes,
    /// Empty for a damaged row.
    pub fields: Vec<Field>,
}

/// The term of the first election in a TinyKV region. Its log starts after index 5 with term 5.
pub const FIRST_TERM: Term = Term::new(6);
