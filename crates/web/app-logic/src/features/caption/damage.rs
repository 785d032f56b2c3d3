//! The damage with which the user has won a challenge.

use frames::{Frame, ProcessStatus, StoreFrame};
use i18n::message;
use protocol::challenge::Damage;
use types::io::Stop;

use super::{Caption, Tone};
use crate::{
    features::checks::verdicts::{format_operation, invariant_key},
    text::{Message, format::join_stores},
};

pub(super) fn describe(damage: Damage, frame: &Frame) -> Caption {
    let caption = match damage {
        Damage::LostEntry { leader, term, entry } => {
            let index = entry.index.get().to_string();
            Caption::new(message!("challenge-lost-entry", index)).detail(message!(
                "challenge-lost-entry-more",
                store = leader.to_string(),
                term = term.get().to_string(),
                from = entry.term.get().to_string()
            ))
        }
        Damage::TwoLeaders { first, second, term } => Caption::new(message!(
            "challenge-two-leaders",
            first = first.to_string(),
            second = second.to_string(),
            term = term.get().to_string()
        )),
        Damage::WrongResult => {
            let witness = frame.checks.history.witness().map(|(witness, _)| {
                message!(
                    "challenge-wrong-result-more",
                    operation = format_operation(&witness.operation)
                )
            });
            Caption::new(message!("challenge-wrong-result")).details(witness)
        }
        Damage::Invariant { invariant, store } => {
            let name = Message::new(invariant_key(invariant));
            Caption::new(message!("challenge-violated", name, store = store.to_string()))
        }
    };
    Caption { tone: Tone::Danger, ..caption.details(describe_stopped_stores(frame)) }
}

fn describe_stopped_stores(frame: &Frame) -> Option<Message> {
    let has_refused = |store: &&StoreFrame| {
        matches!(store.status, ProcessStatus::Stopped(Stop::CommittedOverwritten { .. }))
    };
    let stores: Vec<_> = frame.stores.iter().filter(has_refused).map(|store| store.id).collect();
    (!stores.is_empty()).then(|| message!("challenge-stopped", stores = join_stores(&stores, ", ")))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::{fixtures::frame, text::english};

    #[test]
    fn stores_that_the_damage_has_stopped_are_explained() {
        let mut frame = frame(1_000);
        let (leader, entry) = (frame.stores[0].id, frame.stores[0].last);
        let stop = Stop::CommittedOverwritten {
            region: frame.region.id,
            index: entry.index,
            term: entry.term,
        };
        frame.stores[1].status = ProcessStatus::Stopped(stop);
        frame.stores[2].status = ProcessStatus::Crashed;
        let caption = describe(Damage::LostEntry { leader, term: entry.term, entry }, &frame);
        let reason = english().translate(caption.details.last().expect("there is a reason"));
        assert_eq!(reason, "S2 shut down rather than overwrite a committed entry.");
    }
}
