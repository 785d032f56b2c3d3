//! The inspector's data for one store, and its polling schedule.

pub mod changes;
pub(crate) mod update;

use protocol::{Answer, Hashes, Query, QueryError, RequestId};
use serde::{Deserialize, Serialize};
use types::{
    event::EventId,
    id::StoreId,
    view::{RowsView, StoreView},
};

pub use self::update::StoreMsg;

/// The polling interval while virtual time is running, in real milliseconds.
const POLL_INTERVAL_MS: f64 = 250.0;
/// The polling interval while virtual time is paused, in real milliseconds. Polling continues
/// because pending disk writes may still complete.
const IDLE_POLL_INTERVAL_MS: f64 = 1_000.0;
/// An unanswered query is sent again after this many real milliseconds.
const QUERY_TIMEOUT_MS: f64 = 2_000.0;
/// Maximum number of consecutive unanswered queries before a running store is shown as
/// unresponsive. A few are tolerated because the user's machine may just be busy.
const MAX_MISSED_QUERIES: u32 = 8;

/// A tab of the inspector.
#[derive(
    Debug, Clone, Copy, PartialEq, Eq, Default, strum::IntoStaticStr, Serialize, Deserialize,
)]
#[strum(serialize_all = "kebab-case")]
pub enum Tab {
    /// The store's process state, clock, processing time and hash.
    Store,
    /// The state of the raft peer.
    #[default]
    Raft,
    /// The entries of the log.
    Log,
    /// The rows on the disk.
    Storage,
    /// Keys and values.
    Data,
}

impl Tab {
    /// Every tab, from left to right.
    pub const ALL: [Self; 5] = [Self::Store, Self::Raft, Self::Log, Self::Storage, Self::Data];

    /// The identifier used in HTML attributes and locale keys.
    #[must_use]
    pub fn name(self) -> &'static str {
        self.into()
    }
}

#[derive(Debug, Clone, PartialEq, Default)]
pub struct Inspector {
    /// The open tab.
    pub tab: Tab,
    /// The state that the store last reported.
    pub view: Option<Box<StoreView>>,
    /// The disk rows that the store last reported.
    pub rows: Option<RowsView>,
    /// The hashes from the last response.
    pub hashes: Option<Hashes>,
    /// Why the last query failed, or `None` if it succeeded.
    pub error: Option<QueryError>,
    /// The number of consecutive queries that a running store has not answered.
    missed_queries: u32,
    /// How far the list of the open tab is scrolled, in pixels.
    pub scroll: f64,
    waiting: Vec<RequestId>,
    polled_ms: f64,
    polled_version: Option<(EventId, u64)>,
}

impl Inspector {
    /// Clears the store's data but keeps the open tab.
    pub fn clear(&mut self) {
        *self = Self { tab: self.tab, ..Self::default() };
    }

    /// Opens a tab.
    pub fn open(&mut self, tab: Tab) {
        self.tab = tab;
        self.scroll = 0.0;
        self.polled_version = None;
        self.polled_ms = f64::NEG_INFINITY;
        self.waiting.clear();
    }

    /// Returns the queries to send for `store` now, if a poll is due. `version` combines the latest
    /// event id with a number derived from the store's process state. Polling slows down while it
    /// stays the same.
    pub fn due_queries(
        &mut self,
        store: StoreId,
        version: (EventId, u64),
        real_ms: f64,
    ) -> Vec<Query> {
        let waited = real_ms - self.polled_ms;
        let waiting = !self.waiting.is_empty() && waited < QUERY_TIMEOUT_MS;
        let idle = self.polled_version == Some(version) && waited < IDLE_POLL_INTERVAL_MS;
        if waiting || waited < POLL_INTERVAL_MS || idle {
            return Vec::new();
        }
        self.polled_ms = real_ms;
        self.polled_version = Some(version);
        self.waiting.clear();
        match self.tab {
            Tab::Store => vec![Query::Store(store), Query::Hashes],
            Tab::Raft | Tab::Log | Tab::Data => vec![Query::Store(store)],
            Tab::Storage => vec![Query::Store(store), Query::Rows(store)],
        }
    }

    /// Records the id of a sent query.
    pub fn track_request(&mut self, id: RequestId) {
        self.waiting.push(id);
    }

    /// Handles a response. Returns `false` if the query is stale. `is_transient` means that a
    /// running store did not respond, in which case its previous data is kept.
    pub fn on_response(
        &mut self,
        id: RequestId,
        result: Result<Answer, QueryError>,
        is_transient: bool,
    ) -> bool {
        let Some(at) = self.waiting.iter().position(|pending| *pending == id) else {
            return false;
        };
        self.waiting.remove(at);
        match result {
            Ok(Answer::Store(view)) => {
                self.view = Some(view);
                self.error = None;
                self.missed_queries = 0;
            }
            Ok(Answer::Rows(rows)) => self.rows = Some(rows),
            Ok(Answer::Hashes(hashes)) => self.hashes = Some(hashes),
            Ok(Answer::Recording(_) | Answer::Disks(_)) => return false,
            Err(_) if is_transient && self.missed_queries < MAX_MISSED_QUERIES => {
                self.missed_queries += 1;
            }
            Err(error) => self.error = Some(error),
        }
        true
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const STORE: StoreId = StoreId::new(1);

    fn version_at_event(seq: u64) -> (EventId, u64) {
        (EventId { segment: 1, seq }, 0)
    }

    #[test]
    fn polls_at_most_four_times_per_second() {
        let mut inspector = Inspector::default();
        inspector.open(Tab::Raft);
        let mut queries = 0;
        for at in 0..100 {
            queries += inspector.due_queries(STORE, version_at_event(at), 10.0 * at as f64).len();
        }
        assert_eq!(queries, 4);
    }

    #[test]
    fn polls_less_often_when_idle() {
        let mut inspector = Inspector::default();
        inspector.open(Tab::Storage);
        assert_eq!(inspector.due_queries(STORE, version_at_event(1), 0.0).len(), 2);
        assert!(inspector.due_queries(STORE, version_at_event(1), 900.0).is_empty());
        assert_eq!(inspector.due_queries(STORE, version_at_event(2), 901.0).len(), 2);
        assert_eq!(inspector.due_queries(STORE, version_at_event(2), 1_950.0).len(), 2);
    }

    #[test]
    fn stale_response_is_ignored() {
        let mut inspector = Inspector::default();
        inspector.track_request(7);
        let error = Err(QueryError::Unresponsive { store: STORE });
        assert!(!inspector.on_response(6, error.clone(), false));
        assert!(inspector.on_response(7, error.clone(), false));
        assert!(!inspector.on_response(7, error, false));
    }

    #[test]
    fn store_is_unresponsive_after_repeated_timeouts() {
        let mut inspector = Inspector::default();
        for id in 0..=MAX_MISSED_QUERIES {
            assert_eq!(inspector.error, None, "after {id}");
            inspector.track_request(id);
            inspector.on_response(id, Err(QueryError::Unresponsive { store: STORE }), true);
        }
        assert!(inspector.error.is_some());
    }
}
