//! Remembers which stores a leader could not use.
//!
//! A store that reaches the scheduler may still be cut off from a leader, or have a full disk. The
//! record is kept per leader's store, because each side of a partition can use different stores.

use serde::Serialize;
use types::{id::StoreId, sorted::SortedMap, time::StoreTime};

/// The backoff after a step that made no progress, in microseconds.
pub const FAILED_STEP_BACKOFF_US: u64 = 30_000_000;
/// The backoff after each heartbeat that reports a peer on the store as down, in microseconds.
pub const DOWN_PEER_BACKOFF_US: u64 = 1_000_000;
/// How long a backoff still ranks a store after it has ended, in microseconds. This is long enough
/// for repair to try every other store first.
const RETENTION_US: u64 = 120_000_000;

/// A store as the target of the regions that another store leads.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize)]
pub struct LeaderLink {
    pub leader: StoreId,
    pub target: StoreId,
}

/// When the backoff of each link ends.
#[derive(Debug, Clone, PartialEq, Eq, Default, Serialize)]
pub struct Backoffs(SortedMap<LeaderLink, StoreTime>);

impl Backoffs {
    pub(crate) fn extend(&mut self, link: LeaderLink, until: StoreTime) {
        let end = self.0.entry(link).or_insert(until);
        *end = until.max(*end);
    }

    /// The end of the link's latest backoff, unless that was long ago.
    #[must_use]
    pub fn end(&self, link: LeaderLink, now: StoreTime) -> Option<StoreTime> {
        let end = *self.0.get(&link)?;
        (now < end.saturating_plus(RETENTION_US)).then_some(end)
    }
}
