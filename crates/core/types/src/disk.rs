//! Rows and transactions of a store's disk.
//!
//! `raftstore` makes keys, values and checksums. The host only writes them. A disk has nine tables,
//! with the names of TinyKV.

use std::borrow::Cow;

use bytes::Bytes;
use serde::{Deserialize, Serialize};
use strum::VariantArray;

use crate::{
    id::{ClientId, Cycle, RegionId, StoreId},
    raft::LogIndex,
    store::ColumnFamily,
};

/// The version of the layout of rows. A store refuses a disk with a newer version.
pub const DISK_VERSION: u32 = 4;

/// A table of a store's disk. In the browser it is an object store of its database.
#[derive(
    Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize, VariantArray,
)]
pub enum Table {
    /// The store's id and the number of its last transaction.
    Meta,
    /// Log entries, many in a row. Key: region, and index of the first entry.
    RaftLog,
    /// Term, vote, commit index, last index and its term. Key: region.
    RaftState,
    /// Applied and truncated index. Key: region.
    ApplyState,
    /// Range, peers and state. Key: region.
    RegionState,
    /// The last operation of each client with a session. Key: region and client.
    Sessions,
    /// The users' data. Key: column family and key.
    Data,
    /// The scheduler's next id, and the stores and regions that it knows.
    Scheduler,
    /// Snapshots that are still being received or applied. Key: region and part.
    Snapshots,
}

impl Table {
    /// Every table, in the order of the enum.
    pub const ALL: [Self; Self::VARIANTS.len()] =
        *Self::VARIANTS.first_chunk().expect("all of them");

    /// The name of the object store.
    #[must_use]
    pub const fn name(self) -> &'static str {
        match self {
            Self::Meta => "meta",
            Self::RaftLog => "raft_log",
            Self::RaftState => "raft_local_state",
            Self::ApplyState => "raft_apply_state",
            Self::RegionState => "region_local_state",
            Self::Sessions => "sessions",
            Self::Data => "data",
            Self::Scheduler => "scheduler",
            Self::Snapshots => "snapshots",
        }
    }
}

/// The key of a row. The order of keys is the order of the enum and its fields, in every host.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub enum RowKey {
    /// In [`Table::Meta`]: the id of this store.
    StoreIdent,
    /// In [`Table::Meta`]: the number of the last transaction.
    LastCycle,
    /// In [`Table::RaftLog`]: consecutive entries.
    RaftLog {
        region: RegionId,
        /// The index of the first entry.
        first: LogIndex,
    },
    /// In [`Table::RaftState`].
    RaftState { region: RegionId },
    /// In [`Table::ApplyState`].
    ApplyState { region: RegionId },
    /// In [`Table::RegionState`].
    RegionState { region: RegionId },
    /// In [`Table::Sessions`]: a client's last operation in a region.
    Session { region: RegionId, client: ClientId },
    /// In [`Table::Data`].
    Data {
        /// The column family.
        cf: ColumnFamily,
        /// The user's key.
        key: Bytes,
    },
    /// In [`Table::Scheduler`].
    Scheduler(SchedulerKey),
    /// In [`Table::Snapshots`]: a part of a region's snapshot. Part 0 describes it, and the others
    /// are its chunks.
    Snapshot { region: RegionId, part: u32 },
}

/// The key of a row of the scheduler.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub enum SchedulerKey {
    /// The last reserved id.
    Ids,
    /// A store that the scheduler knows.
    Store { store: StoreId },
    /// A region that the scheduler knows.
    Region { region: RegionId },
}

impl RowKey {
    #[must_use]
    pub const fn table(&self) -> Table {
        match self {
            Self::StoreIdent | Self::LastCycle => Table::Meta,
            Self::RaftLog { .. } => Table::RaftLog,
            Self::RaftState { .. } => Table::RaftState,
            Self::ApplyState { .. } => Table::ApplyState,
            Self::RegionState { .. } => Table::RegionState,
            Self::Session { .. } => Table::Sessions,
            Self::Data { .. } => Table::Data,
            Self::Scheduler(_) => Table::Scheduler,
            Self::Snapshot { .. } => Table::Snapshots,
        }
    }
}

/// A readable field of a row, for the inspector and the browser's developer tools.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Field {
    /// The name that TinyKV uses, if it has this field.
    pub name: Cow<'static, str>,
    pub value: FieldValue,
}

#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum FieldValue {
    /// A number below 2^53.
    Number(u64),
    Text(String),
}

#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct RowValue {
    /// The value of the row, as it is stored.
    pub bytes: Bytes,
    /// CRC-32 (IEEE) over the encoded key and `bytes`.
    pub crc: u32,
}

#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Row {
    pub key: RowKey,
    pub value: RowValue,
}

/// A change in a [`DiskWrite`].
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum RowOp {
    /// Writes a row.
    Put(Row),
    /// Removes a row, if it exists.
    Delete(RowKey),
    /// Removes the rows with `from <= key < to`. Both keys are in the same table.
    DeleteRange { from: RowKey, to: RowKey },
}

/// An atomic disk transaction. Its last operation writes [`RowKey::LastCycle`].
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct DiskWrite {
    /// One more than that of the previous write.
    pub cycle: Cycle,
    /// They take effect in this order.
    pub ops: Vec<RowOp>,
}

/// All rows of a disk, ordered by key.
#[derive(Debug, Clone, PartialEq, Eq, Default, Serialize, Deserialize)]
pub struct DiskImage {
    pub rows: Vec<Row>,
}
