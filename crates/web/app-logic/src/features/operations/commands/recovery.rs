//! Unsafe recovery, and the warning before an action makes it necessary.

use frames::{action::Action, permission::Permission};
use i18n::{Key, key, message};

use crate::{
    Msg,
    commands::{CORRUPT_ROW, Command, Definition, DisabledReason, REMOVE_STORE, WIPE},
    run::Session,
    text::Message,
};

/// The locale key of the prompt for a command that destroys a quorum permanently.
pub(crate) const QUORUM_WARNING: Key = key!("confirm-quorum-loss");

/// Forces a new configuration on a region that has lost its quorum.
pub static RECOVER: Definition = Definition {
    id: "recover",
    allowed_by: Some(Permission::Regions),
    icon: "warn",
    label: key!("region-recover"),
    question: Some(key!("confirm-recover")),
    ..Definition::new(|page, ()| {
        let outage = page.cluster().outage().ok_or(DisabledReason::HasQuorum)?;
        page.cluster().ensure_membership_can_change()?;
        outage.survivor.ok_or(DisabledReason::NoSurvivor)?;
        Ok(Msg::Act(Action::Recover { region: outage.region }))
    })
};

/// The confirmation prompt for `command`, if it would destroy a quorum permanently.
#[must_use]
pub fn quorum_warning(session: &Session, command: Command) -> Option<Message> {
    let destructive = [WIPE.id, CORRUPT_ROW.id, REMOVE_STORE.id];
    let store = command.store().filter(|_| destructive.contains(&command.id()))?;
    let regions: Vec<String> = session
        .frame()?
        .recovery
        .critical
        .iter()
        .filter(|(holder, _)| *holder == store)
        .map(|(_, region)| region.to_string())
        .collect();
    let warning = message!(QUORUM_WARNING, store = store.to_string());
    (!regions.is_empty()).then(|| message!(warning, regions = regions.join(", ")))
}

#[cfg(test)]
mod tests {
    use frames::{
        ProcessStatus,
        recovery::{Outage, RecoveryFrame},
    };
    use types::id::{RegionId, StoreId};

    use super::*;
    use crate::{
        Model, Overlay, commands::tests::open_page,
        features::operations::commands::voters::change_voters_action, fixtures::frame,
        text::english,
    };

    const R1: RegionId = RegionId::new(1);
    const S1: StoreId = StoreId::new(1);
    const S2: StoreId = StoreId::new(2);

    fn page(recovery: RecoveryFrame) -> Model {
        let mut frame = frame(1);
        frame.stores[0].status = ProcessStatus::Crashed;
        frame.stores[1].status = ProcessStatus::Crashed;
        frame.recovery = recovery;
        open_page(frame)
    }

    fn page_with_outage(is_permanent: bool, survivor: Option<StoreId>) -> Model {
        let outages = vec![Outage { region: R1, is_permanent, missing: vec![S1, S2], survivor }];
        page(RecoveryFrame { outages, ..RecoveryFrame::default() })
    }

    fn text(messages: &[Message]) -> String {
        let locale = english();
        messages.iter().map(|message| locale.translate(message)).collect::<Vec<_>>().join(" ")
    }

    #[test]
    fn destroying_a_needed_disk_asks_for_confirmation() {
        let model = page(RecoveryFrame { critical: vec![(S1, R1)], ..RecoveryFrame::default() });
        for command in [CORRUPT_ROW.on(S1), WIPE.on(S1)] {
            assert_eq!(command.availability(&model), Ok(Msg::Open(Overlay::Confirm(command))));
            let warning = text(&[quorum_warning(&model.session, command).expect("no warning")]);
            assert!(warning.contains("S1") && warning.contains("R1"), "{warning}");
        }
        assert!(matches!(CORRUPT_ROW.on(S2).availability(&model), Ok(Msg::Act(_))));
        assert_eq!(quorum_warning(&model.session, crate::commands::START.on(S1)), None);
    }

    #[test]
    fn recovery_needs_an_outage_and_a_survivor() {
        let recover = |model: Model| RECOVER.command().msg_after_confirmation(&model);
        assert_eq!(recover(page(RecoveryFrame::default())), Err(DisabledReason::HasQuorum));
        assert_eq!(recover(page_with_outage(true, None)), Err(DisabledReason::NoSurvivor));
        let expected = Msg::Act(Action::Recover { region: R1 });
        assert_eq!(recover(page_with_outage(false, Some(StoreId::new(3)))), Ok(expected));
    }

    #[test]
    fn voters_cannot_change_to_corrupt_stores() {
        let mut frame = frame(1);
        frame.stores[2].role = types::raft::Role::Leader;
        frame.recovery.corrupt = vec![S1];
        let mut model = open_page(frame);
        model.stage.partition.voters.extend([S1, S2]);
        assert_eq!(
            change_voters_action(&model.session, &model.stage),
            Err(DisabledReason::VotersGone)
        );
    }
}
