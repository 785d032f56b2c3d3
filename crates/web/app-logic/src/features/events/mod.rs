//! The list of recent events.

mod view;

use types::id::StoreId;

pub use self::view::{Author, EventView};
pub use crate::session::history::feed::{Filter, Kind};

/// Changes which events are listed. `None` lists all of them.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum EventsMsg {
    FilterByStore(Option<StoreId>),
    FilterByKind(Option<Kind>),
}

impl Filter {
    pub(crate) const fn update(&mut self, msg: EventsMsg) {
        match msg {
            EventsMsg::FilterByStore(store) => self.store = store,
            EventsMsg::FilterByKind(kind) => self.kind = kind,
        }
    }
}
