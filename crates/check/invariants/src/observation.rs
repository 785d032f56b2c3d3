//! The observations that a host reports to a checker.

use bytes::Bytes;
use serde::{Deserialize, Serialize};
use types::id::{PeerId, RegionId};
use types::raft::{EntryBrief, HardState, LogIndex, LogPosition, ProgressKind, Term};
use types::scheduler::RouteReply;
use types::store::{ColumnFamily, Region, Reply, Request, StoreMessage};
use types::view::Fact;

pub use types::verdict::Moment;

use crate::replica::Replica;

#[derive(Debug, Clone, Copy)]
pub enum Observation<'a> {
    Fact(&'a Fact),
    /// A disk transaction is done.
    Disk(&'a DiskChange),
    Sent(&'a StoreMessage),
    /// A leader's view of its followers, after an event.
    Progress(ProgressTold<'a>),
    /// The keys that a disk transaction deleted and wrote. Report it after the other changes of the
    /// transaction. Without any such reports, M10 is not checked.
    Data(&'a DataChange),
    /// A client's request has reached the store.
    Asked(&'a Request),
    /// The store's answer to a client. Report it after the facts of the same output.
    Answered(&'a Reply),
    /// The scheduler's answer to a client that asked for the region of a key.
    Routed(&'a RouteReply),
    /// The process ended. Its memory is lost, its disk stays.
    Down,
}

/// How a transaction changed one group on disk. Fields that are `None` stay as they were. The
/// changes happen in the order of the fields.
#[derive(Debug, Clone, PartialEq, Eq, Default, Serialize, Deserialize)]
pub struct DiskChange {
    pub region: RegionId,
    /// The hard state that is now on disk.
    pub hard_state: Option<HardState>,
    /// The last compacted entry. If the log did not have this entry, a snapshot has replaced the
    /// whole log.
    pub truncated: Option<LogPosition>,
    pub log: Option<LogChange>,
    /// The applied index of the state machine on disk, after a snapshot or after a flush. Report it
    /// no later than `truncated`, which must not be higher.
    pub applied: Option<LogIndex>,
    /// The peer's state on disk. `None` also for groups without regions.
    pub peer: Option<PeerOnDisk>,
    /// Whether the whole log was deleted first, because of a snapshot or because the peer was
    /// removed.
    pub replaces_log: bool,
}

impl DiskChange {
    /// Whether this transaction created the peer `wanted`. An empty peer with the same id may have
    /// been on disk before. So the written region must list peers, unless `wanted` is empty, too.
    pub(crate) fn makes(&self, wanted: &Replica) -> bool {
        match &self.peer {
            Some(PeerOnDisk::Here { peer, region }) => {
                *peer == wanted.peer && (wanted.is_blank() || !region.peers.is_empty())
            }
            Some(PeerOnDisk::Gone { .. }) | None => false,
        }
    }
}

/// A region's peer on disk (TinyKV: `RegionLocalState`).
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum PeerOnDisk {
    Here {
        peer: PeerId,
        /// The region. It has no peers while the peer waits for its first snapshot.
        region: Region,
    },
    Gone {
        peer: PeerId,
        /// The region's `conf_ver` when the peer was removed.
        conf_ver: u64,
    },
}

/// How a transaction changed the keys of a store. The changes happen in the order of the fields.
#[derive(Debug, Clone, PartialEq, Eq, Default, Serialize, Deserialize)]
pub struct DataChange {
    /// Deleted key ranges. The end of each range is exclusive.
    pub removed: Vec<(DataKey, DataKey)>,
    pub deleted: Vec<DataKey>,
    pub put: Vec<DataKey>,
}

pub type DataKey = (ColumnFamily, Bytes);

/// How a transaction changed a log on disk.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct LogChange {
    /// Old entries were deleted from this index on.
    pub from: LogIndex,
    /// The new entries. The first one has the index `from`.
    pub entries: Vec<EntryBrief>,
}

/// A leader's view of its followers.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct ProgressTold<'a> {
    pub region: RegionId,
    pub leader: PeerId,
    /// The leader's term. If the store has reported another term, the view is not checked.
    pub term: Term,
    pub limits: ProgressLimits,
    pub seen: &'a [ProgressSeen],
}

/// How much a leader may have in flight to one follower.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct ProgressLimits {
    /// The most appends with entries.
    pub in_flight_appends: u64,
    /// The most bytes of entries. The last append may exceed this.
    pub in_flight_bytes: u64,
    /// The most bytes of one append. `in_flight_bytes` may be exceeded by this much.
    pub append_bytes: u64,
}

/// A leader's view of one follower.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct ProgressSeen {
    pub peer: PeerId,
    pub matched: LogIndex,
    pub next: LogIndex,
    pub kind: ProgressKind,
    /// Appends with entries in flight, including a probe.
    pub in_flight: u64,
    /// The bytes of entries in these appends.
    pub in_flight_bytes: u64,
}
