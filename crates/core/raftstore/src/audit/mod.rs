//! Checks exported disks: first each of them, then all together.
//!
//! The disks may be from different moments of a run. Each check holds for any two states that a
//! correct cluster can have on disk.

mod agreement;
mod disk;
mod finding;

use bytes::Bytes;
use serde::{Deserialize, Serialize};
use types::{
    disk::DiskImage,
    id::{Cycle, PeerId, RegionId, StoreId},
    raft::{HardState, LogIndex, LogPosition},
    store::ColumnFamily,
};

pub use finding::Finding;

/// A write that was acknowledged to a client. If a key has several writes, list only the last one.
/// Leave the key out if another client may have written it later.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct Acknowledged {
    #[serde(default)]
    pub cf: ColumnFamily,
    pub key: Bytes,
    /// Absent if the key was deleted.
    pub value: Option<Bytes>,
}

/// The result of an audit.
#[derive(Debug, Clone, PartialEq, Eq, Default, Serialize, Deserialize)]
pub struct Report {
    /// The errors.
    pub findings: Vec<Finding>,
    /// One for each disk, in the given order.
    pub stores: Vec<StoreSummary>,
}

impl Report {
    /// Whether there are no errors.
    #[must_use]
    pub fn is_clean(&self) -> bool {
        self.findings.is_empty()
    }
}

/// A summary of one disk.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct StoreSummary {
    pub store: StoreId,
    /// The number of all rows.
    pub rows: u64,
    /// The number of the last disk write.
    pub cycle: Cycle,
    /// The number of keys.
    pub pairs: u64,
    pub regions: Vec<RegionSummary>,
}

/// A summary of one peer's rows.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct RegionSummary {
    pub region: RegionId,
    /// Absent if the region has no member on this store.
    pub peer: Option<PeerId>,
    pub hard_state: HardState,
    /// The last log entry.
    pub last: LogPosition,
    /// The applied index.
    pub applied: LogIndex,
    /// The number of log rows. Each has one or more entries.
    pub runs: u64,
    /// The number of log entries, without those that a later leader overwrote.
    pub entries: u64,
}

/// Checks disks:
///
/// * The checksums of all rows are correct.
/// * Each log has no gap, and ends where the Raft state says.
/// * Truncated ≤ applied ≤ commit ≤ last index.
/// * Logs, committed entries and data of different stores agree.
///
/// An empty disk is correct, because a store may not have written yet.
#[must_use]
pub fn check(disks: &[(StoreId, DiskImage)]) -> Report {
    check_acknowledged(disks, &[])
}

/// Like [`check`]. Also checks that every acknowledged write is on a majority of its region's
/// peers, in their data or in their log.
#[must_use]
pub fn check_acknowledged(disks: &[(StoreId, DiskImage)], acknowledged: &[Acknowledged]) -> Report {
    let mut report = Report::default();
    let mut replicas = Vec::new();
    for (store, image) in disks {
        let (summary, mut peers) = disk::check(*store, image, &mut report.findings);
        report.stores.push(summary);
        replicas.append(&mut peers);
    }
    agreement::check(&replicas, &mut report.findings);
    agreement::check_acknowledged(&replicas, acknowledged, &mut report.findings);
    report
}
