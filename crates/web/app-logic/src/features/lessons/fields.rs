//! A field of the inspector for all stores at once, as a lesson shows it.

use frames::StoreFrame;
use i18n::{Key, key, message};
use protocol::lesson::Table;

use crate::{
    Page,
    cluster::is_alive,
    text::{Arg, Message},
};

#[derive(Debug, Clone, PartialEq)]
pub struct FieldRow {
    pub label: Key,
    /// One value for each running replica.
    pub values: Vec<Message>,
}

impl FieldRow {
    /// The fields that the current step asks for.
    #[must_use]
    pub fn all(page: &Page) -> Vec<Self> {
        let (Some(view), Some(frame)) = (&page.lessons.open, page.session.frame()) else {
            return Vec::new();
        };
        let rows = view.tables.iter().filter_map(|table| match table {
            Table::Votes => Some(Self::new(key!("lesson-votes"), &frame.stores, vote)),
            Table::Flushed => Some(Self::new(key!("field-flushed"), &frame.stores, flushed)),
            Table::Progress => page.cluster().leader().map(Self::progress),
            Table::Logs | Table::Data | Table::Client => None,
        });
        rows.collect()
    }

    fn new(label: Key, stores: &[StoreFrame], value: fn(&StoreFrame) -> Arg) -> Self {
        let running = stores.iter().filter(|store| is_alive(&store.status) && store.peer.is_some());
        let values = running.map(|store| {
            message!("lesson-field", store = store.id.to_string(), value = value(store))
        });
        Self { label, values: values.collect() }
    }

    fn progress(leader: &StoreFrame) -> Self {
        let followers = leader.progress.iter().filter(|(store, ..)| *store != leader.id);
        let values = followers.map(|(store, matched, next)| {
            let value = format!("{} / {}", next.get(), matched.get());
            message!("lesson-field", store = store.to_string(), value)
        });
        Self { label: key!("lesson-progress"), values: values.collect() }
    }
}

fn vote(store: &StoreFrame) -> Arg {
    match store.vote {
        Some(candidate) => message!("lesson-vote", candidate = candidate.to_string()).into(),
        None => message!("data-missing").into(),
    }
}

fn flushed(store: &StoreFrame) -> Arg {
    store.flushed.get().to_string().into()
}
