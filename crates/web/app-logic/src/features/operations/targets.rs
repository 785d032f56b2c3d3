//! The default targets of operations, and which commands a menu hides.

use crate::{
    Page,
    commands::{
        COMPACT, CRASH, Command, DisabledReason, HEAL, MEMBERSHIP, PARTITION, SEND_SNAPSHOT, SPLIT,
        START, StoreCommand, WRITE,
    },
    features::stage::targets::{default_snapshot_receiver, default_target},
};

/// The toolbar's commands on their default targets, for a list that cannot ask for a store.
#[must_use]
pub fn main_commands(page: &Page) -> [Command; 9] {
    let on_default = |command: &'static StoreCommand| {
        command.on(default_target(&page.session, &|store| {
            command.on(store).availability(page).is_ok()
        }))
    };
    [
        WRITE.command(),
        PARTITION.command(),
        HEAL.command(),
        on_default(&CRASH),
        on_default(&START),
        SEND_SNAPSHOT.on(default_snapshot_receiver(&page.session)),
        COMPACT.command(),
        MEMBERSHIP.command(),
        SPLIT.command(),
    ]
}

impl Command {
    /// Whether `command` makes sense for its target. Menus hide commands that do not, such as
    /// *Restart* for a running store. A command that only has an unmet precondition, such as *Wipe
    /// the disk* for a running store, stays visible with its reason.
    #[must_use]
    pub fn is_applicable(self, page: &Page) -> bool {
        use DisabledReason as Reason;
        match self.availability(page) {
            Err(Reason::Up) => self.id() != START.id,
            Err(
                Reason::NotAllowed
                | Reason::Down
                | Reason::IsLeader
                | Reason::Learner
                | Reason::AlreadyIsolated
                | Reason::NoPartition,
            ) => false,
            _ => true,
        }
    }
}

#[cfg(test)]
mod tests {
    use frames::{Frame, ProcessStatus, action::Action, permission::Permission};
    use types::id::StoreId;

    use super::*;
    use crate::{
        Msg,
        commands::{
            TRANSFER_LEADER, WIPE,
            tests::{dispatch_actions, open_page},
        },
        features::stage::{StageMsg, targets::default_isolated_store},
        fixtures::frame,
    };

    fn fresh_frame() -> Frame {
        let mut frame = frame(1_000);
        frame.scheduler = Some(ProcessStatus::Up);
        frame
    }

    #[test]
    fn default_snapshot_skips_unreachable_followers() {
        let mut frame = fresh_frame();
        let group = |ids: &[u64]| ids.iter().copied().map(StoreId::new).collect();
        frame.cut = vec![group(&[2]), group(&[1, 3, 4, 5])];
        frame.stores[2].status = ProcessStatus::Crashed;
        let model = open_page(frame);
        assert_eq!(default_snapshot_receiver(&model.session), StoreId::new(4));
    }

    #[test]
    fn partition_tool_isolates_selected_store_by_default() {
        let mut model = open_page(fresh_frame());
        model.session.selected = Some(StoreId::new(5));
        dispatch_actions(&mut model, Msg::Run(PARTITION.command()));
        let apply = Msg::Stage(StageMsg::Partition { one_way: false });
        let groups = vec![(1..5).map(StoreId::new).collect(), vec![StoreId::new(5)]];
        assert_eq!(dispatch_actions(&mut model, apply), [Action::Partition { groups }]);
    }

    #[test]
    fn partition_tool_does_not_default_to_crashed_store() {
        let mut frame = fresh_frame();
        frame.stores[4].status = ProcessStatus::Crashed;
        let mut model = open_page(frame);
        model.session.selected = Some(StoreId::new(5));
        assert_eq!(default_isolated_store(&model.session), Some(StoreId::new(1)));
    }

    #[test]
    fn menus_hide_pointless_but_not_blocked_commands() {
        let (model, leader) = (open_page(fresh_frame()), StoreId::new(1));
        for command in [START.on(leader), TRANSFER_LEADER.on(leader), HEAL.command()] {
            assert!(!command.is_applicable(&model), "{command:?}");
        }
        for command in [CRASH.on(leader), SEND_SNAPSHOT.on(leader), WIPE.on(leader)] {
            assert!(command.is_applicable(&model), "{command:?}");
        }
    }

    #[test]
    fn membership_needs_permission_for_regions_or_stores() {
        for (permission, expected) in
            [(Permission::Regions, true), (Permission::Stores, true), (Permission::Crash, false)]
        {
            let mut model = open_page(fresh_frame());
            model.session.address.allowed = Some(vec![permission]);
            assert_eq!(MEMBERSHIP.command().is_applicable(&model), expected);
        }
    }
}
