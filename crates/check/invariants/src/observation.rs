//! The observations that a host reports to a checker.

use bytes::Bytes;
use types::id::{PeerId, RegionId};
use types::raft::{EntryBrief, HardState, LogIndex, LogPosition, ProgressKind, Term};
use types::scheduler::RouteReply;
use types::store::{ColumnFamily, Region, RegionEpoch, Reply, Request, StoreMessage};
use types::view::Fact;

pub use types::verdict::Moment;

use crate::replica::Replica;

#[derive(Debug, Clone, Copy)]
pub enum Observation<'a> {
    Fact(&'a Fact),
    /// A disk transaction completed.
    Disk(&'a DiskChange),
    Sent(&'a StoreMessage),
    /// A leader reported its followers' replication progress at the end of an event.
    Progress(ProgressReport<'a>),
    /// The keys that a disk transaction deleted and wrote. Report this after the transaction's
    /// other changes. Without these reports, the checker cannot detect keys outside a store's
    /// regions (M10).
    Data(&'a DataChange),
    /// The store received a client request.
    Request(&'a Request),
    /// The store replied to a client. Report this after the facts that the store emitted together
    /// with the reply.
    Reply(&'a Reply),
    /// The scheduler replied to a client's region lookup.
    RouteReply(&'a RouteReply),
    /// The store's process exited. Its in-memory state is lost, but its disk is intact.
    Down,
}

/// The changes that a transaction made to one group on disk, applied in field order. `None` means
/// unchanged.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct DiskChange {
    pub region: RegionId,
    /// The hard state that is now on disk.
    pub hard_state: Option<HardState>,
    /// The position of the last compacted entry. If the log did not contain this entry, the
    /// transaction replaced the whole log with a snapshot.
    pub truncated: Option<LogPosition>,
    pub log: Option<LogChange>,
    /// The persisted applied index after a snapshot or a flush. Report it no later than
    /// `truncated`, which must not exceed it.
    pub applied: Option<LogIndex>,
    /// The peer's persisted state, if the transaction wrote it.
    pub peer: Option<PeerOnDisk>,
    /// Whether the transaction deleted the whole log before making its other changes, either to
    /// install a snapshot or to remove the peer.
    pub replaces_log: bool,
}

impl DiskChange {
    /// Whether this transaction is the one that creates `replica` on disk. If `replica` is
    /// initialized, the written region must list its peers. Otherwise the write belongs to an
    /// earlier, uninitialized peer with the same ID.
    pub(crate) fn creates_peer(&self, replica: &Replica) -> bool {
        match &self.peer {
            Some(PeerOnDisk::Present { peer, region }) => {
                *peer == replica.peer && (replica.is_uninitialized() || !region.peers.is_empty())
            }
            Some(PeerOnDisk::Tombstone { .. }) | None => false,
        }
    }
}

/// The persisted state of a region's peer (TinyKV: `RegionLocalState`).
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum PeerOnDisk {
    Present {
        peer: PeerId,
        /// The region metadata. Its peer list is empty until the first snapshot arrives.
        region: Region,
    },
    Tombstone {
        peer: PeerId,
        /// The region's epoch when the peer was removed.
        epoch: RegionEpoch,
    },
}

/// The changes that a transaction made to a store's keys, applied in field order.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct DataChange {
    /// Deleted key ranges. The end of each range is exclusive.
    pub removed: Vec<(DataKey, DataKey)>,
    pub deleted: Vec<DataKey>,
    pub put: Vec<DataKey>,
}

pub type DataKey = (ColumnFamily, Bytes);

/// The changes that a transaction made to a persisted log.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct LogChange {
    /// The index from which existing entries were deleted.
    pub from: LogIndex,
    /// The new entries, starting at index `from`.
    pub entries: Vec<EntryBrief>,
}

/// The replication progress that a leader tracks for each of its followers.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct ProgressReport<'a> {
    pub region: RegionId,
    pub leader: PeerId,
    /// The leader's term. The checker skips this report if the term differs from the one that the
    /// store last reported.
    pub term: Term,
    pub limits: ProgressLimits,
    pub seen: &'a [FollowerProgress],
}

/// Per-follower limits on in-flight appends.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct ProgressLimits {
    /// Maximum number of non-empty appends in flight.
    pub in_flight_appends: u64,
    /// Maximum bytes of entries in flight. The last append may exceed this limit.
    pub in_flight_bytes: u64,
    /// Maximum bytes per append. `in_flight_bytes` may be exceeded by this much.
    pub append_bytes: u64,
}

/// The replication progress that a leader tracks for one follower.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct FollowerProgress {
    pub peer: PeerId,
    pub matched: LogIndex,
    pub next: LogIndex,
    pub kind: ProgressKind,
    /// Number of non-empty appends in flight, including a probe.
    pub in_flight: u64,
    /// Total size of the entries in flight, in bytes.
    pub in_flight_bytes: u64,
}
