//! The custom stop condition that the user builds in the last row of the *Run until…* menu.

use frames::{
    StoreFrame,
    until::{Until, UntilEvent},
};
use i18n::{Key, key};
use types::raft::{LogIndex, MessageKind, Term};

use crate::{cluster::Cluster, features::playback::Playback, run::Session};

impl Playback {
    /// The stop condition that the user chose. Defaults to receiving an append message.
    #[must_use]
    pub fn custom_until(&self) -> Until {
        let default = UntilEvent::Received(MessageKind::Append).anywhere();
        self.until.unwrap_or(default)
    }

    /// The stop condition that the user chose, restricted to the shown region.
    #[must_use]
    pub fn chosen_stop_condition(&self, cluster: Cluster<'_>) -> Until {
        let region = cluster.region().map(|region| region.id);
        Until { region, ..self.custom_until() }
    }
}

/// The events that the user can choose as a stop condition, with their translation keys. The
/// term and index events default to one more than the highest term and commit index.
#[must_use]
pub fn selectable_stop_events(session: &Session) -> [(Key, UntilEvent); 8] {
    let highest = |field: fn(&StoreFrame) -> u64| {
        session
            .frame()
            .into_iter()
            .flat_map(|frame| &frame.stores)
            .map(field)
            .max()
            .unwrap_or_default()
    };
    let term = Term::new(highest(|store| store.term.get()) + 1);
    let index = LogIndex::new(highest(|store| store.commit.get()) + 1);
    [
        (key!("until-event-leader"), UntilEvent::Leader),
        (key!("until-event-vote"), UntilEvent::AnyVote),
        (key!("until-event-term"), UntilEvent::Term(term)),
        (key!("until-event-index"), UntilEvent::Index(index)),
        (key!("until-event-sent"), UntilEvent::Sent(MessageKind::Append)),
        (key!("until-event-received"), UntilEvent::Received(MessageKind::Append)),
        (key!("until-event-operation"), UntilEvent::Operation),
        (key!("until-event-violation"), UntilEvent::Violation),
    ]
}

/// Whether the stop condition `until` can still be met after the displayed time. A term or
/// commit index that has already been reached cannot be reached again.
#[must_use]
pub fn can_still_occur(session: &Session, until: Until) -> bool {
    session
        .frame()
        .into_iter()
        .flat_map(|frame| &frame.stores)
        .filter(|store| until.store.is_none_or(|only| store.id == only))
        .all(|store| match until.event {
            UntilEvent::Term(term) => store.term < term,
            UntilEvent::Index(index) => store.commit < index,
            _ => true,
        })
}

#[cfg(test)]
mod tests {
    use types::id::StoreId;

    use super::*;
    use crate::{commands::tests::open_page, fixtures::frame};

    #[test]
    fn term_stop_condition_is_possible_only_below_that_term() {
        let mut now = frame(900);
        let terms = [7, 7, 6];
        for (store, term) in now.stores.iter_mut().zip(terms) {
            store.term = Term::new(term);
        }
        let behind = now.stores[2].id;
        let model = open_page(now);
        let next = selectable_stop_events(&model.session);
        assert!(next.contains(&(key!("until-event-term"), UntilEvent::Term(Term::new(8)))));
        let reached = UntilEvent::Term(Term::new(7)).anywhere();
        let at = |store: StoreId| Until { store: Some(store), ..reached };
        assert!(!can_still_occur(&model.session, reached));
        assert!(can_still_occur(&model.session, at(behind)));
        assert!(next.iter().all(|(_, event)| can_still_occur(&model.session, event.anywhere())));
    }
}
