//! Turns a scan into one read of each key that it covers.
//!
//! A scan visits regions one after another, so it is not atomic: each of its reads can take effect
//! at any time while the scan is open.

use std::{collections::BTreeMap, ops::Bound};

use bytes::Bytes;
use serde::{Deserialize, Serialize};
use types::store::{ColumnFamily, Command};

use super::convert::encode_key;

/// The keys that a scan may return, encoded for the checker.
#[derive(Debug, Clone, Serialize, Deserialize)]
pub(super) struct ScanRange {
    cf: ColumnFamily,
    start: Vec<u8>,
    /// The exclusive end, which is never below `start`.
    end: Vec<u8>,
    limit: u32,
}

/// A returned key that is out of range, out of order, repeated, or beyond the scan's limit.
#[derive(Debug)]
pub(super) struct MisplacedKey(pub(super) Vec<u8>);

/// The value that a scan has read for each key, or `None` for a key that it has skipped.
pub(super) type ScanReads = BTreeMap<Vec<u8>, Option<Vec<u8>>>;

impl ScanRange {
    /// The range of `command`, or `None` if it is not a scan.
    pub(super) fn of(command: &Command) -> Option<Self> {
        let Command::Scan { cf, start, end, limit } = &*command.plain() else {
            return None;
        };
        let start = encode_key(*cf, start);
        let end = if end.is_empty() { vec![*cf as u8 + 1] } else { encode_key(*cf, end) };
        Some(Self { cf: *cf, end: end.max(start.clone()), start, limit: *limit })
    }

    pub(super) fn contains(&self, key: &[u8]) -> bool {
        self.start.as_slice() <= key && key < self.end.as_slice()
    }

    pub(super) fn bounds(&self) -> (Bound<&[u8]>, Bound<&[u8]>) {
        (Bound::Included(&self.start), Bound::Excluded(&self.end))
    }

    /// Returns the reads of a scan that has returned `pairs`. `known` are the keys in its range
    /// that other operations access. A scan that reaches its limit says nothing about later keys.
    pub(super) fn reads<'a>(
        &self,
        pairs: &[(Bytes, Bytes)],
        known: impl Iterator<Item = &'a Vec<u8>>,
    ) -> Result<ScanReads, MisplacedKey> {
        let limit = self.limit as usize;
        let mut reads = ScanReads::new();
        for (key, value) in pairs {
            let key = encode_key(self.cf, key);
            let is_ascending = reads.last_key_value().is_none_or(|(last, _)| *last < key);
            if !is_ascending || !self.contains(&key) || reads.len() == limit {
                return Err(MisplacedKey(key));
            }
            reads.insert(key, Some(value.to_vec()));
        }
        let end = if pairs.len() < limit { Some(&self.end) } else { reads.keys().next_back() };
        let end = end.cloned().unwrap_or_default();
        for key in known.filter(|key| **key < end) {
            reads.entry(key.clone()).or_insert(None);
        }
        Ok(reads)
    }
}
