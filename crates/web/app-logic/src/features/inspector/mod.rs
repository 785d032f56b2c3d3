//! The inspector: what the *Store* and *Disk* tabs show of the selected store, and how they poll
//! it.

pub mod changes;
mod commands;
mod details;
mod disk;
mod field;
mod row_text;
mod summary;
mod tables;
pub(crate) mod update;

use std::collections::BTreeSet;

use frames::{ProcessStatus, StoreFrame};
use protocol::{Answer, Hashes, Query, QueryError, RequestId};
use serde::{Deserialize, Serialize};
use strum::IntoStaticStr;
use types::{
    event::EventId,
    id::StoreId,
    view::{PeerView, RowsView, StoreView},
};

use crate::{Model, cluster::is_alive, features::side_panel::Tab, text::Message};

pub use self::{
    commands::{CommandGroup, StoreCommandGroups},
    details::{process_details, raft_details},
    disk::{ChangeKind, ChangedRow, DiskChanges, DiskRow, DiskView, SavedState, SavedValue},
    field::{Field, FieldGroup},
    summary::{Badge, PeerList, PeerListKind, PeerStatus, StoreHeader, StoreSummary},
    tables::{DataTable, LogTable, LogTableEntry, Pair, RegionTable, Replica, Replication},
    update::StoreMsg,
};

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

/// A collapsible part of the *Store* tab.
#[derive(
    Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, IntoStaticStr, Serialize, Deserialize,
)]
#[strum(serialize_all = "kebab-case")]
pub enum Section {
    Raft,
    Log,
    Data,
    Regions,
    Process,
    Commands,
}

impl Section {
    #[must_use]
    pub fn name(self) -> &'static str {
        self.into()
    }

    /// The locale key of the heading.
    #[must_use]
    pub const fn label(self) -> &'static str {
        match self {
            Self::Raft => "section-raft",
            Self::Log => "section-log",
            Self::Data => "section-data",
            Self::Regions => "section-regions",
            Self::Process => "section-process",
            Self::Commands => "section-commands",
        }
    }
}

#[derive(Debug, Clone, PartialEq, Default)]
pub struct Inspector {
    /// The open sections.
    pub sections: BTreeSet<Section>,
    /// The section that a command has opened, which the tab scrolls to.
    pub revealed: Option<Section>,
    /// The tab that shows the store, or `None` while the inspector is hidden.
    visible_tab: Option<Tab>,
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
    waiting: Vec<RequestId>,
    polled_ms: f64,
    polled_version: Option<(EventId, u64)>,
}

impl Inspector {
    #[must_use]
    pub fn is_open(&self, section: Section) -> bool {
        self.sections.contains(&section)
    }

    /// Clears the store's data but keeps what is open.
    pub fn clear(&mut self) {
        let sections = std::mem::take(&mut self.sections);
        *self = Self { sections, visible_tab: self.visible_tab, ..Self::default() };
    }

    /// Makes the next poll due at once.
    pub fn refresh(&mut self) {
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
        tab: Tab,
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
        if tab == Tab::Disk {
            return vec![Query::Rows(store)];
        }
        if self.sections.iter().all(|section| *section == Section::Commands) {
            // A response would be outdated by the time that a section shows it.
            self.view = None;
            self.error = None;
            return Vec::new();
        }
        let mut queries = vec![Query::Store(store)];
        queries.extend(self.is_open(Section::Process).then_some(Query::Hashes));
        queries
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
            Ok(Answer::Rows(rows)) => {
                self.rows = Some(rows);
                self.error = None;
            }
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

fn selected_store(model: &Model) -> Option<&StoreFrame> {
    model.cluster().store(model.stage.selected?)
}

/// The last response of the selected store.
fn selected_view(model: &Model) -> Option<&StoreView> {
    model.inspector.view.as_deref().filter(|view| Some(view.store) == model.stage.selected)
}

/// The selected store's peer of the displayed region, from its last response.
fn selected_peer(model: &Model) -> Option<&PeerView> {
    let region = model.cluster().region()?.id;
    selected_view(model)?.peers.iter().find(|peer| peer.region.id == region)
}

/// Why the state of the selected store's peer cannot be shown.
#[must_use]
pub fn unavailable_reason(model: &Model) -> Message {
    match selected_store(model).zip(model.cluster().region()) {
        Some((store, _)) if store.status == ProcessStatus::Starting => {
            Message::new("inspector-loading")
        }
        Some((store, _)) if !is_alive(&store.status) || model.inspector.error.is_some() => {
            Message::new("inspector-unavailable")
        }
        Some((store, region)) if store.peer.is_none() => {
            Message::new("inspector-no-peer").with("region", region.id.to_string())
        }
        _ => Message::new("inspector-loading"),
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
        inspector.refresh();
        let mut queries = 0;
        for at in 0..100 {
            queries += inspector
                .due_queries(STORE, Tab::Disk, version_at_event(at), 10.0 * at as f64)
                .len();
        }
        assert_eq!(queries, 4);
    }

    #[test]
    fn polls_less_often_when_idle() {
        let mut inspector = Inspector::default();
        inspector.refresh();
        assert_eq!(inspector.due_queries(STORE, Tab::Disk, version_at_event(1), 0.0).len(), 1);
        assert!(inspector.due_queries(STORE, Tab::Disk, version_at_event(1), 900.0).is_empty());
        assert_eq!(inspector.due_queries(STORE, Tab::Disk, version_at_event(2), 901.0).len(), 1);
        assert_eq!(inspector.due_queries(STORE, Tab::Disk, version_at_event(2), 1_950.0).len(), 1);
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
