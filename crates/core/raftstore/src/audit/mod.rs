//! Checks exported disks for consistency, individually and against each other.
//!
//! The disks may have been exported at different times during a run. The checks allow for this, so
//! the disks of a correct cluster pass regardless of when each one was exported.

mod agreement;
mod disk;
mod finding;

use bytes::Bytes;
use serde::{Deserialize, Serialize};
use types::{
    disk::DiskImage,
    id::{PeerId, RegionId, StoreId, WriteSeq},
    raft::{HardState, LogIndex, LogPosition},
    store::ColumnFamily,
};

pub use finding::Finding;

/// A write that was acknowledged to a client. List only the last write to each key, and omit keys
/// that another client may have overwritten since.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct Acknowledged {
    /// The column family. If the serialized form omits it, the default column family is used.
    #[serde(default)]
    pub cf: ColumnFamily,
    /// The key that was written.
    pub key: Bytes,
    /// The value written, or `None` if the key was deleted.
    pub value: Option<Bytes>,
}

/// The result of an audit.
#[derive(Debug, Clone, PartialEq, Eq, Default, Serialize, Deserialize)]
pub struct Report {
    /// The inconsistencies found. Empty if the audit passed.
    pub findings: Vec<Finding>,
    /// One summary per disk, in input order.
    pub stores: Vec<StoreSummary>,
}

impl Report {
    /// Returns `true` if the audit found no inconsistencies.
    #[must_use]
    pub fn is_clean(&self) -> bool {
        self.findings.is_empty()
    }
}

/// A summary of one disk.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct StoreSummary {
    /// The store that the disk was exported from.
    pub store: StoreId,
    /// The total number of rows.
    pub rows: u64,
    /// The sequence number of the last disk write.
    pub last_write: WriteSeq,
    /// The number of key-value pairs.
    pub pairs: u64,
    /// One summary per initialized peer whose rows are readable, sorted by region ID.
    pub regions: Vec<RegionSummary>,
}

/// A summary of one peer's rows.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct RegionSummary {
    /// The region that the rows belong to.
    pub region: RegionId,
    /// The peer on this store, or `None` if the store is not a member of the region.
    pub peer: Option<PeerId>,
    /// The persisted term, vote and commit index.
    pub hard_state: HardState,
    /// The last log entry.
    pub last: LogPosition,
    /// The persisted applied index, which can lag behind the one in memory.
    pub applied: LogIndex,
    /// The number of log rows. Each row holds one or more entries.
    pub runs: u64,
    /// The number of log entries, excluding those overwritten by a later leader.
    pub entries: u64,
}

/// Audits a set of disks, checking that:
///
/// * Every row has a valid checksum.
/// * Each log is contiguous and ends at the position recorded in the Raft state.
/// * Truncated ≤ applied ≤ commit ≤ last index.
/// * Logs, committed entries and data of different stores agree.
///
/// An empty disk passes, because its store may not have written anything yet.
#[must_use]
pub fn check(disks: &[(StoreId, DiskImage)]) -> Report {
    check_acknowledged(disks, &[])
}

/// Like [`check`], but also verifies that every acknowledged write is in the data or log of a
/// majority of its region's peers.
#[must_use]
pub fn check_acknowledged(disks: &[(StoreId, DiskImage)], acknowledged: &[Acknowledged]) -> Report {
    let mut report = Report::default();
    let mut replicas = Vec::new();
    for (store, image) in disks {
        let (summary, mut peers) = disk::check_disk(*store, image, &mut report.findings);
        report.stores.push(summary);
        replicas.append(&mut peers);
    }
    agreement::check_replicas_agree(&replicas, &mut report.findings);
    agreement::check_acknowledged(&replicas, acknowledged, &mut report.findings);
    report
}
