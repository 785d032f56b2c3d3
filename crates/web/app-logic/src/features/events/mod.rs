//! The list of recent events.

mod view;

use types::id::StoreId;

use crate::features::request::{Context, Requests};

pub use self::view::{Author, EventView};
pub use crate::run::history::feed::{Filter, Kind};

/// Changes which events are listed. `None` lists all of them.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum EventsMsg {
    FilterByStore(Option<StoreId>),
    FilterByKind(Option<Kind>),
}

impl Filter {
    pub(crate) const fn update(&mut self, msg: EventsMsg, _: &Context, _: &mut Requests) {
        match msg {
            EventsMsg::FilterByStore(store) => self.store = store,
            EventsMsg::FilterByKind(kind) => self.kind = kind,
        }
    }
}
