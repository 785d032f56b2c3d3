//! The errors that an audit can find.

use serde::{Deserialize, Serialize};
use types::{
    disk::Table,
    id::{RegionId, StoreId},
    io::Stop,
    raft::{LogIndex, Term},
};

/// An error on a disk, or a difference between two disks.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, thiserror::Error)]
pub enum Finding {
    /// A row is damaged, or the disk's owner or layout is not what it should be.
    #[error("{store}: {damage}")]
    BadRow {
        store: StoreId,
        /// The error with which the store would refuse to start.
        damage: Stop,
    },
    /// Two rows have the same key, or rows are not in key order.
    #[error("{store}: the rows of {} are out of order or repeated", table.name())]
    Order { store: StoreId, table: Table },
    /// A row that every disk has is missing.
    #[error("{store}: the {row} row is missing")]
    Missing { store: StoreId, row: String },
    /// The rows of a region contradict each other.
    #[error("{store} {region}: {reason}")]
    Contradiction {
        store: StoreId,
        region: RegionId,
        reason: String,
    },
    /// A data row is outside all regions of its store.
    #[error("{store}: data key {key} is in no region of this store")]
    StrayKey {
        store: StoreId,
        /// See [`lossless`](crate::rows::lossless).
        key: String,
    },
    /// Two disks have different entries with the same index and term (paper, figure 3: log
    /// matching).
    #[error("{region}: {one} and {other} hold different entries at {index} in {term}")]
    EntriesDiffer {
        region: RegionId,
        one: StoreId,
        other: StoreId,
        index: LogIndex,
        term: Term,
    },
    /// Two logs share an entry, but differ at an earlier index (paper, figure 3: log matching).
    #[error("{region}: {one} and {other} agree at {agree} and differ before, at {index}")]
    PrefixesDiffer {
        region: RegionId,
        one: StoreId,
        other: StoreId,
        /// The entries at this index differ.
        index: LogIndex,
        /// The entries at this later index are equal.
        agree: LogIndex,
    },
    /// Two disks have committed different entries (paper, figure 3: state machine safety).
    #[error("{region}: {one} and {other} committed different entries at {index}")]
    CommittedDiffer {
        region: RegionId,
        one: StoreId,
        other: StoreId,
        index: LogIndex,
    },
    /// The data of two disks differs at the same applied index.
    #[error("{region}: at applied index {applied} {one} and {other} differ in key {key}")]
    DataDiffer {
        region: RegionId,
        one: StoreId,
        other: StoreId,
        /// If one disk had applied less, more entries of its own log were applied for the
        /// comparison.
        applied: LogIndex,
        /// The first key that differs. See [`lossless`](crate::rows::lossless).
        key: String,
    },
    /// Two disks have the same epoch of a region, but another range or other members.
    #[error("{region}: {one} and {other} know different shapes of the same epoch")]
    ShapesDiffer {
        region: RegionId,
        one: StoreId,
        other: StoreId,
    },
    /// A client got the reply to a write, but the write is not on a majority of disks.
    #[error("the acknowledged write of {key} is on {holders} of {peers} disks of its region")]
    AcknowledgedLost {
        /// See [`lossless`](crate::rows::lossless).
        key: String,
        /// The number of disks with the write.
        holders: u64,
        /// The number of the region's peers.
        peers: u64,
    },
}
