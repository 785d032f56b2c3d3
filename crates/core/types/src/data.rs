//! What a store reports about its keys and values, for display.

use bytes::Bytes;
use serde::{Deserialize, Serialize};

use crate::{
    disk::{DiskImage, RowKey},
    id::StoreId,
    raft::LogIndex,
    store::ColumnFamily,
};

/// The maximum length of [`Excerpt::start`].
pub const MAX_EXCERPT_BYTES: usize = 32;
/// The maximum length of [`DataSummary::first`].
pub const MAX_SUMMARY_PAIRS: usize = 4;

/// The beginning of a key or value.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Excerpt {
    /// At most [`MAX_EXCERPT_BYTES`] bytes. They may end inside a UTF-8 character.
    pub start: Bytes,
    /// The length of the whole key or value, in bytes.
    pub bytes: u64,
}

impl Excerpt {
    #[must_use]
    pub fn new(whole: &Bytes) -> Self {
        // A slice would keep all of a long value in memory.
        let start = match whole.get(..MAX_EXCERPT_BYTES) {
            Some(start) => Bytes::copy_from_slice(start),
            None => whole.clone(),
        };
        Self { start, bytes: whole.len() as u64 }
    }

    #[must_use]
    pub const fn is_complete(&self) -> bool {
        self.start.len() as u64 == self.bytes
    }
}

/// The beginnings of a key and its value.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct PairExcerpt {
    pub cf: ColumnFamily,
    pub key: Excerpt,
    pub value: Excerpt,
}

/// The contents of a replica or a snapshot, in bounded space.
#[derive(Debug, Clone, PartialEq, Eq, Default, Serialize, Deserialize)]
pub struct DataSummary {
    pub keys: u64,
    /// The total size of the keys and values.
    pub bytes: u64,
    /// The first pairs, sorted by column family and key; at most [`MAX_SUMMARY_PAIRS`].
    pub first: Vec<PairExcerpt>,
}

/// A key of one column family.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct DataKey {
    pub key: Bytes,
    pub cf: ColumnFamily,
}

/// The new state of a key.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct KeyChange {
    pub key: DataKey,
    /// `None` if the key was deleted.
    pub value: Option<Excerpt>,
}

/// A report about the data that a peer has in memory, or that its store has on disk.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum DataReport {
    /// The pairs of all regions on the disk from which the store has started. Its memory can
    /// already differ, because a start applies the entries that are known to be committed.
    OnDisk(Vec<KeyChange>),
    /// All pairs of the peer, after a start, a split or a snapshot.
    Replaced(Vec<KeyChange>),
    /// The changes since the previous report, oldest first.
    Changed(Vec<KeyChange>),
    /// The peer has offered a snapshot with these contents.
    SnapshotSent { to: StoreId, last: LogIndex, contents: Box<DataSummary> },
}

impl DataReport {
    /// Lists the data rows of `image`.
    #[must_use]
    pub fn on_disk(image: &DiskImage) -> Self {
        let pairs = image.rows.iter().filter_map(|row| {
            let RowKey::Data { cf, key } = row.key.clone() else { return None };
            let value = Some(Excerpt::new(&row.value.bytes));
            Some(KeyChange { key: DataKey { key, cf }, value })
        });
        Self::OnDisk(pairs.collect())
    }
}
