//! The inspector: what the *Store* and *Disk* tabs show of the selected store, and how they poll
//! it.

pub mod changes;
mod details;
mod disk;
mod field;
mod regions;
mod row_text;
mod summary;
pub(crate) mod update;

use std::collections::BTreeSet;

use frames::{ProcessStatus, StoreFrame, action::Action};
use i18n::{Key, key, message};
use protocol::{Query, QueryError};
use serde::{Deserialize, Serialize};
use strum::IntoStaticStr;
use types::{
    event::EventId,
    id::StoreId,
    time::VirtualTime,
    view::{PeerView, RowsView, StoreView},
};

use crate::{Page, cluster::is_alive, features::side_panel::Tab, text::Message};

pub use self::{
    details::{process_details, raft_details},
    disk::{ChangeKind, ChangedRow, DiskChanges, DiskRow, DiskView, SavedState, SavedValue},
    field::{Field, FieldGroup},
    regions::{RegionTable, Replica},
    summary::{Badge, PeerList, PeerListKind, PeerStatus, StoreHeader, StoreSummary},
    update::InspectorMsg,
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
    Regions,
    Process,
}

impl Section {
    #[must_use]
    pub fn name(self) -> &'static str {
        self.into()
    }

    /// The locale key of the heading.
    #[must_use]
    pub const fn label(self) -> Key {
        match self {
            Self::Raft => key!("section-raft"),
            Self::Regions => key!("section-regions"),
            Self::Process => key!("section-process"),
        }
    }
}

#[derive(Debug, Clone, PartialEq, Default)]
pub struct Inspector {
    /// The open sections.
    pub sections: BTreeSet<Section>,
    /// The tab that shows the store, or `None` while the inspector is hidden.
    visible_tab: Option<Tab>,
    /// The state that the store last reported.
    pub view: Option<Box<StoreView>>,
    /// The disk rows that the store last reported.
    pub rows: Option<RowsView>,
    /// The disks from just before the user's latest action.
    before: Option<DisksBefore>,
    /// Why the last query failed, or `None` if it succeeded.
    pub error: Option<QueryError>,
    /// The number of consecutive queries that a running store has not answered.
    missed_queries: u32,
    is_waiting: bool,
    polled_store: Option<StoreId>,
    polled_ms: f64,
    polled_version: Option<(EventId, u64)>,
}

#[derive(Debug, Clone, PartialEq)]
struct DisksBefore {
    action: Action,
    /// The time of the last frame before the action.
    at: VirtualTime,
    disks: Vec<RowsView>,
}

impl Inspector {
    pub fn is_open(&self, section: Section) -> bool {
        self.sections.contains(&section)
    }

    /// Clears the store's responses.
    fn clear(&mut self) {
        self.view = None;
        self.rows = None;
        self.error = None;
        self.missed_queries = 0;
        self.refresh();
    }

    /// Makes the next poll due at once.
    const fn refresh(&mut self) {
        self.polled_version = None;
        self.polled_ms = f64::NEG_INFINITY;
        self.is_waiting = false;
    }

    /// Returns the query to send for `store` now, if a poll is due. `version` combines the latest
    /// event id with a number derived from the store's process state. Polling slows down while it
    /// stays the same.
    fn due_query(
        &mut self,
        store: StoreId,
        tab: Tab,
        version: (EventId, u64),
        real_ms: f64,
    ) -> Option<Query> {
        let waited = real_ms - self.polled_ms;
        let is_waiting = self.is_waiting && waited < QUERY_TIMEOUT_MS;
        let is_idle = self.polled_version == Some(version) && waited < IDLE_POLL_INTERVAL_MS;
        if is_waiting || waited < POLL_INTERVAL_MS || is_idle {
            return None;
        }
        self.polled_ms = real_ms;
        self.polled_version = Some(version);
        self.is_waiting = tab == Tab::Disk || !self.sections.is_empty();
        if !self.is_waiting {
            // A response would be outdated by the time that a section shows it.
            self.view = None;
            self.error = None;
            return None;
        }
        Some(if tab == Tab::Disk { Query::Rows(store) } else { Query::Store(store) })
    }
}

fn selected_store(page: &Page) -> Option<&StoreFrame> {
    page.cluster().store(page.session.selected()?)
}

/// The last response of the selected store.
fn selected_view(page: &Page) -> Option<&StoreView> {
    page.inspector.view.as_deref().filter(|view| Some(view.store) == page.session.selected())
}

/// The selected store's peer of the displayed region, from its last response.
fn selected_peer(page: &Page) -> Option<&PeerView> {
    let region = page.cluster().region()?.id;
    selected_view(page)?.peers.iter().find(|peer| peer.region.id == region)
}

/// Why the state of the selected store's peer cannot be shown.
#[must_use]
pub fn unavailable_reason(page: &Page) -> Message {
    match selected_store(page).zip(page.cluster().region()) {
        Some((store, _)) if store.status == ProcessStatus::Starting => {
            message!("inspector-loading")
        }
        Some((store, _)) if !is_alive(&store.status) || page.inspector.error.is_some() => {
            message!("inspector-unavailable")
        }
        Some((store, region)) if store.peer.is_none() => {
            message!("inspector-no-peer", region = region.id.to_string())
        }
        _ => message!("inspector-loading"),
    }
}

#[cfg(test)]
mod tests {
    use protocol::{FromConductor, ToConductor};

    use super::*;
    use crate::{
        Effect, Event, Model,
        commands::tests::open_page,
        fixtures::frame,
        testing::{dispatch, receive, sent},
    };

    const STORE: StoreId = StoreId::new(1);

    /// Whether a query is due after the event `seq`. The store answers at once.
    fn polls(inspector: &mut Inspector, seq: u64, real_ms: f64) -> bool {
        let version = (EventId { segment: 1, seq }, 0);
        let query = inspector.due_query(STORE, Tab::Disk, version, real_ms);
        inspector.is_waiting = false;
        query.is_some()
    }

    fn time_out(model: &mut Model, effects: &[Effect]) {
        let [ToConductor::Query { id, .. }] = sent(effects)[..] else {
            panic!("expected one query, got {effects:?}")
        };
        let result = Err(QueryError::Unresponsive { store: STORE });
        receive(model, FromConductor::Answer { id, result });
    }

    #[test]
    fn polls_at_most_four_times_per_second() {
        let mut inspector = Inspector::default();
        inspector.refresh();
        let mut queries = 0;
        for at in 0..100 {
            queries += usize::from(polls(&mut inspector, at, 10.0 * at as f64));
        }
        assert_eq!(queries, 4);
    }

    #[test]
    fn polls_less_often_when_idle() {
        let mut inspector = Inspector::default();
        inspector.refresh();
        assert!(polls(&mut inspector, 1, 0.0));
        assert!(!polls(&mut inspector, 1, 900.0));
        assert!(polls(&mut inspector, 2, 901.0));
        assert!(polls(&mut inspector, 2, 1_950.0));
    }

    #[test]
    fn stale_response_is_ignored() {
        let mut model = open_page(frame(1_000));
        let stale = dispatch(&mut model, InspectorMsg::Watch(Some(Tab::Disk)));
        let latest = dispatch(&mut model, InspectorMsg::Invalidate);
        for (query, counted) in [(&stale, 0), (&latest, 1), (&latest, 1)] {
            time_out(&mut model, query);
            assert_eq!(model.inspector.missed_queries, counted);
        }
    }

    #[test]
    fn store_is_unresponsive_after_repeated_timeouts() {
        let mut model = open_page(frame(1_000));
        let mut query = dispatch(&mut model, InspectorMsg::Watch(Some(Tab::Disk)));
        for missed in 0..=MAX_MISSED_QUERIES {
            assert_eq!(model.inspector.error, None, "after {missed}");
            time_out(&mut model, &query);
            query = model.update(Event::Refresh, f64::from(missed + 1) * IDLE_POLL_INTERVAL_MS);
        }
        assert!(model.inspector.error.is_some());
    }
}
