//! The errors that an audit can find.

use serde::{Deserialize, Serialize};
use types::{
    disk::Table,
    id::{RegionId, StoreId},
    io::Stop,
    raft::{LogIndex, Term},
};

/// An inconsistency within one disk or between disks.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, thiserror::Error)]
pub enum Finding {
    /// A row is corrupt, or the disk has an unexpected owner or format version.
    #[error("{store}: {damage}")]
    BadRow {
        store: StoreId,
        /// The error that the store would fail with at startup.
        damage: Stop,
    },
    /// Two rows have the same key, or rows are not in key order.
    #[error("{store}: the rows of {} are unsorted or duplicated", table.name())]
    Order { store: StoreId, table: Table },
    /// A required row is missing.
    #[error("{store}: the {row} row is missing")]
    Missing { store: StoreId, row: String },
    /// The rows of a region contradict each other.
    #[error("{store} {region}: {reason}")]
    Contradiction { store: StoreId, region: RegionId, reason: String },
    /// A data key is outside every region on its store.
    #[error("{store}: data key {key} is in no region of this store")]
    StrayKey {
        store: StoreId,
        /// The key, escaped with [`escape_bytes`](crate::rows::escape_bytes).
        key: String,
    },
    /// Two disks have different entries with the same index and term (paper, figure 3: log
    /// matching).
    #[error("{region}: {one} and {other} have different entries at {index} in {term}")]
    EntriesDiffer { region: RegionId, one: StoreId, other: StoreId, index: LogIndex, term: Term },
    /// Two logs share an entry, but differ at an earlier index (paper, figure 3: log matching).
    #[error("{region}: {one} and {other} match at {agree} but differ earlier, at {index}")]
    PrefixesDiffer {
        region: RegionId,
        one: StoreId,
        other: StoreId,
        /// The index at which the two logs have different entries.
        index: LogIndex,
        /// A later index at which the two logs have the same entry.
        agree: LogIndex,
    },
    /// Two disks have committed different entries (paper, figure 3: state machine safety).
    #[error("{region}: {one} and {other} committed different entries at {index}")]
    CommittedDiffer { region: RegionId, one: StoreId, other: StoreId, index: LogIndex },
    /// The data of two disks differs at the same applied index.
    #[error("{region}: {one} and {other} differ on key {key} at applied index {applied}")]
    DataDiffer {
        region: RegionId,
        one: StoreId,
        other: StoreId,
        /// The index of the comparison. A lagging replica's log is first replayed up to this index.
        applied: LogIndex,
        /// The first key that differs, escaped with [`escape_bytes`](crate::rows::escape_bytes).
        key: String,
    },
    /// Two disks have the same region epoch but different ranges or members.
    #[error("{region}: {one} and {other} have different metadata in the same epoch")]
    ShapesDiffer { region: RegionId, one: StoreId, other: StoreId },
    /// A write was acknowledged to a client but is not on a majority of disks.
    #[error("the acknowledged write of {key} is on only {holders} of {peers} replicas")]
    AcknowledgedLost {
        /// The key, escaped with [`escape_bytes`](crate::rows::escape_bytes).
        key: String,
        /// The number of disks that contain the write.
        holders: u64,
        /// The number of peers in the region.
        peers: u64,
    },
}
