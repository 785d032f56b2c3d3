//! The warning before a command destroys a disk that a quorum needs.

use i18n::{Key, key, message};

use crate::{
    commands::{CORRUPT_ROW, Command, REMOVE_STORE, WIPE},
    run::Session,
    text::Message,
};

/// The locale key of the prompt for a command that destroys a quorum permanently.
pub(crate) const QUORUM_WARNING: Key = key!("confirm-quorum-loss");

/// The confirmation prompt for `command`, if it would destroy a quorum permanently.
#[must_use]
pub fn quorum_warning(session: &Session, command: Command) -> Option<Message> {
    let destructive = [WIPE.id, CORRUPT_ROW.id, REMOVE_STORE.id];
    let store = command.store().filter(|_| destructive.contains(&command.id()))?;
    let regions: Vec<String> = session
        .frame()?
        .outages
        .iter()
        .filter(|outage| outage.critical.contains(&store))
        .map(|outage| outage.region.to_string())
        .collect();
    let warning = message!(QUORUM_WARNING, store = store.to_string());
    (!regions.is_empty()).then(|| message!(warning, regions = regions.join(", ")))
}

#[cfg(test)]
mod tests {
    use frames::{Outage, ProcessStatus};
    use types::id::{RegionId, StoreId};

    use super::*;
    use crate::{
        Model, Msg, Overlay,
        commands::{DisabledReason, tests::open_page},
        features::operations::commands::voters::change_voters_action,
        fixtures::frame,
        text::english,
    };

    const R1: RegionId = RegionId::new(1);
    const S1: StoreId = StoreId::new(1);
    const S2: StoreId = StoreId::new(2);

    fn page(outage: Outage) -> Model {
        let mut frame = frame(1);
        frame.stores[0].status = ProcessStatus::Crashed;
        frame.stores[1].status = ProcessStatus::Crashed;
        frame.outages = vec![outage];
        open_page(frame)
    }

    fn text(messages: &[Message]) -> String {
        let locale = english();
        messages.iter().map(|message| locale.translate(message)).collect::<Vec<_>>().join(" ")
    }

    #[test]
    fn destroying_a_needed_disk_asks_for_confirmation() {
        let model = page(Outage { region: R1, critical: vec![S1], ..Outage::default() });
        for command in [CORRUPT_ROW.on(S1), WIPE.on(S1)] {
            assert_eq!(command.availability(&model), Ok(Msg::Open(Overlay::Confirm(command))));
            let warning = text(&[quorum_warning(&model.session, command).expect("no warning")]);
            assert!(warning.contains("S1") && warning.contains("R1"), "{warning}");
        }
        assert!(matches!(CORRUPT_ROW.on(S2).availability(&model), Ok(Msg::Act(_))));
        assert_eq!(quorum_warning(&model.session, crate::commands::START.on(S1)), None);
    }

    #[test]
    fn voters_cannot_change_to_corrupt_stores() {
        let mut frame = frame(1);
        frame.stores[2].role = types::raft::Role::Leader;
        frame.stores[0].is_corrupt = true;
        let mut model = open_page(frame);
        model.stage.partition.voters.extend([S1, S2]);
        assert_eq!(
            change_voters_action(&model.session, &model.stage),
            Err(DisabledReason::VotersGone)
        );
    }
}
