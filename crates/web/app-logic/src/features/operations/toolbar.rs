//! The buttons of the toolbar.

use i18n::{Key, key};
use types::id::StoreId;

use crate::{
    Msg, Overlay, Page,
    commands::{self, Command, DisabledReason},
    features::stage::{Pick, StageMsg, Tool},
};

/// A button of the toolbar.
#[derive(Debug, Clone, PartialEq)]
pub struct Operation {
    /// The ID of the command.
    pub id: &'static str,
    pub icon: &'static str,
    /// The locale key of the label.
    pub label: Key,
    /// Whether the operation is asking for its target.
    pub is_active: bool,
    /// Whether the operation undoes a fault that is in effect.
    pub is_repair: bool,
    /// What a click does, or why the operation is disabled.
    pub action: Result<Msg, DisabledReason>,
}

impl Operation {
    /// *Write* and the six operations, without those that an embed forbids. *Heal* takes the place
    /// of *Partition* during a partition, and *Restart* appears while a store is down.
    #[must_use]
    pub fn all(page: &Page) -> Vec<Self> {
        let with_overlay = |command: Command, overlay| Self {
            is_active: page.overlay == Some(overlay),
            ..Self::new(page, command)
        };
        let operations = [
            Some(Self::new(page, commands::WRITE.command())),
            Self::repartition(page),
            Some(Self::network(page)),
            Some(Self::picking(page, Pick::Crash)),
            Self::restart(page),
            Some(Self::picking(page, Pick::Snapshot)),
            Some(Self::new(page, commands::COMPACT.command())),
            Some(with_overlay(commands::MEMBERSHIP.command(), Overlay::MembershipMenu)),
            Some(with_overlay(commands::SPLIT.command(), Overlay::Split)),
        ];
        operations
            .into_iter()
            .flatten()
            .filter(|operation| {
                !operation.action.as_ref().is_err_and(|reason| reason.hides_command())
            })
            .collect()
    }

    /// Gives *Restart* the last of `capacity` places, so that it moves no other button.
    pub fn put_restart_last(operations: &mut [Self], capacity: usize) {
        let restart = operations.iter().position(|operation| operation.id == commands::START.id);
        let end = capacity.min(operations.len());
        if let Some(restart) = restart.filter(|restart| *restart < end) {
            operations[restart..end].rotate_left(1);
        }
    }

    /// The locale key of a sentence that explains the label.
    #[must_use]
    pub fn hint(&self) -> Key {
        match self.id {
            "write" => key!("operation-write-hint"),
            "partition" => key!("operation-partition-hint"),
            "heal" => key!("operation-heal-hint"),
            "crash" => key!("operation-crash-hint"),
            "start" => key!("operation-start-hint"),
            "snapshot" => key!("operation-snapshot-hint"),
            "compact" => key!("operation-compact-hint"),
            "membership" => key!("operation-membership-hint"),
            "split" => key!("operation-split-hint"),
            _ => self.label,
        }
    }

    fn new(page: &Page, command: Command) -> Self {
        let view = command.view(page);
        Self {
            id: view.id,
            icon: view.icon,
            label: view.label,
            is_active: false,
            is_repair: false,
            action: view.availability.map(|_| Msg::Run(command)),
        }
    }

    fn network(page: &Page) -> Self {
        let is_active = page.stage.partition.tool == Tool::Partition;
        if page.cluster().is_partitioned() && !is_active {
            Self { is_repair: true, ..Self::new(page, commands::HEAL.command()) }
        } else {
            Self { is_active, ..Self::new(page, commands::PARTITION.command()) }
        }
    }

    /// *Partition* beside *Heal*. In a challenge, healing first would let messages through.
    fn repartition(page: &Page) -> Option<Self> {
        let is_needed = page.session.is_challenge() && Self::network(page).is_repair;
        is_needed.then(|| Self::new(page, commands::PARTITION.command()))
    }

    fn restart(page: &Page) -> Option<Self> {
        let down: Vec<StoreId> = page
            .cluster()
            .stores()
            .into_iter()
            .filter(|store| page.cluster().is_down(*store))
            .collect();
        let operation = match down[..] {
            [] => return None,
            [store] => Self::new(page, commands::START.on(store)),
            _ => Self::picking(page, Pick::Restart),
        };
        Some(Self { is_repair: true, ..operation })
    }

    /// An operation that asks for its store on the stage. If no store qualifies, it is disabled
    /// for the reason of the first one.
    fn picking(page: &Page, pick: Pick) -> Self {
        let stores = page.cluster().stores();
        let target = stores
            .iter()
            .find(|store| pick.command().on(**store).availability(page).is_ok())
            .or(stores.first())
            .copied()
            .unwrap_or_default();
        let operation = Self::new(page, pick.command().on(target));
        let is_active = page.stage.partition.tool == Tool::Pick(pick);
        let tool = if is_active { Tool::Select } else { Tool::Pick(pick) };
        let action = operation.action.map(|_| StageMsg::SelectTool(tool).into());
        Self { is_active, action, ..operation }
    }
}

#[cfg(test)]
mod tests {
    use frames::{ProcessStatus, action::Action, permission::Permission};
    use types::store;

    use super::*;
    use crate::{
        Model,
        commands::tests::{dispatch_actions, open_page},
        fixtures::frame,
    };

    fn fresh_cluster() -> Model {
        let mut frame = frame(1_000);
        frame.scheduler = Some(ProcessStatus::Up);
        open_page(frame)
    }

    fn enabled(model: &Model) -> String {
        let operations = Operation::all(model).into_iter();
        let ids: Vec<_> = operations
            .filter(|operation| operation.action.is_ok())
            .map(|operation| operation.id)
            .collect();
        ids.join(" ")
    }

    #[test]
    fn write_and_six_operations_are_enabled_on_fresh_cluster() {
        let expected = "write partition crash snapshot compact membership split";
        assert_eq!(enabled(&fresh_cluster()), expected);
    }

    #[test]
    fn repairs_appear_with_their_faults() {
        let mut model = fresh_cluster();
        dispatch_actions(&mut model, Msg::Run(commands::CRASH.on(StoreId::new(4))));
        dispatch_actions(&mut model, Msg::Run(commands::ISOLATE.on(StoreId::new(5))));
        assert_eq!(enabled(&model), "write heal crash start snapshot compact membership split");
    }

    #[test]
    fn restart_takes_the_last_place_of_a_short_toolbar() {
        let mut model = fresh_cluster();
        dispatch_actions(&mut model, Msg::Run(commands::CRASH.on(StoreId::new(4))));
        let mut operations = Operation::all(&model);
        Operation::put_restart_last(&mut operations, 5);
        let ids: Vec<_> = operations.iter().map(|operation| operation.id).collect();
        assert_eq!(ids.join(" "), "write partition crash snapshot start compact membership split");
    }

    #[test]
    fn embed_hides_forbidden_operations() {
        let mut model = fresh_cluster();
        model.session.address.allowed = Some(vec![Permission::Crash]);
        assert_eq!(Operation::all(&model).len(), 1);
    }

    #[test]
    fn quick_writes_count_up_before_any_frame_shows_them() {
        let mut model = fresh_cluster();
        for (key, value) in [("x", "1"), ("a", "2"), ("m", "3"), ("x", "4")] {
            let sent = dispatch_actions(&mut model, Msg::Run(commands::WRITE.command()));
            let command = store::Command::put(key, value);
            assert_eq!(sent, [Action::Submit { command, via: None }]);
        }
    }
}
