//! The list of recent events.

pub mod feed;
mod view;

use types::id::StoreId;

pub use self::{
    feed::{Filter, Kind},
    view::{Author, EventView},
};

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
