//! The default targets of operations, and which commands a menu hides.

use types::id::StoreId;

use crate::{
    Model,
    commands::{
        COMPACT, CRASH, Command, Definition, DisabledReason, HEAL, MEMBERSHIP, PARTITION,
        SEND_SNAPSHOT, SPLIT, START, StoreCommand, WRITE,
    },
};

/// The toolbar's commands that target no store. A store's menu and the inspector list them, too.
pub static GLOBAL_OPERATIONS: &[&Definition] = &[&PARTITION, &HEAL, &COMPACT, &MEMBERSHIP, &SPLIT];

/// The toolbar's commands on their default targets, for a list that cannot ask for a store.
#[must_use]
pub fn main_commands(model: &Model) -> [Command; 9] {
    let on_default = |command: &'static StoreCommand| {
        command.on(model.default_target(&|store| model.availability(command.on(store)).is_ok()))
    };
    [
        WRITE.command(),
        PARTITION.command(),
        HEAL.command(),
        on_default(&CRASH),
        on_default(&START),
        SEND_SNAPSHOT.on(model.default_snapshot_receiver()),
        COMPACT.command(),
        MEMBERSHIP.command(),
        SPLIT.command(),
    ]
}

impl Model {
    /// The store that the partition tool isolates if the user chooses none, or `None` if every
    /// running store is already isolated.
    #[must_use]
    pub fn default_isolated_store(&self) -> Option<StoreId> {
        let can_isolate = |store| {
            self.cluster().is_up(store)
                && self.cluster().split_partition_groups(|id| *id == store).is_some()
        };
        Some(self.default_target(&can_isolate)).filter(|store| can_isolate(*store))
    }

    /// A follower that can receive a snapshot now.
    pub(crate) fn default_snapshot_receiver(&self) -> StoreId {
        let leader = self.cluster().region_leader().ok();
        self.default_target(&|store| {
            let is_cut_off = |group: &Vec<StoreId>| {
                leader.is_some_and(|leader| group.contains(&leader) != group.contains(&store))
            };
            self.cluster().is_up(store)
                && !self.cluster().active_partition().iter().any(is_cut_off)
                && self.snapshot_action(store).is_ok()
        })
    }

    /// The first store that `is_suitable` accepts: the selected one, the leader, or any other. If
    /// it accepts none, returns the first of them, so that the command can report its reason.
    pub(crate) fn default_target(&self, is_suitable: &dyn Fn(StoreId) -> bool) -> StoreId {
        let mut stores = self.cluster().stores();
        let preferred = [self.cluster().region_leader().ok(), self.stage.selected];
        for store in preferred.into_iter().flatten() {
            stores.insert(0, store);
        }
        let suitable = stores.iter().find(|store| is_suitable(**store));
        *suitable.or(stores.first()).unwrap_or(&StoreId::ZERO)
    }

    /// Whether `command` makes sense for its target. Menus hide commands that do not, such as
    /// *Restart* for a running store. A command that only has an unmet precondition, such as *Wipe
    /// the disk* for a running store, stays visible with its reason.
    #[must_use]
    pub fn is_applicable(&self, command: Command) -> bool {
        use DisabledReason as Reason;
        match self.availability(command) {
            Err(Reason::Up) => command.id() != START.id,
            Err(
                Reason::NotAllowed
                | Reason::Down
                | Reason::IsLeader
                | Reason::Learner
                | Reason::AlreadyIsolated
                | Reason::NoPartition
                | Reason::NoCrashPlanned,
            ) => false,
            _ => true,
        }
    }
}

#[cfg(test)]
mod tests {
    use types::{
        action::Action,
        frame::{Frame, ProcessStatus},
        permission::Permission,
    };

    use super::*;
    use crate::{
        Msg,
        commands::{
            TRANSFER_LEADER, WIPE,
            tests::{dispatch_actions, open_page},
        },
        features::stage::NetworkMsg,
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
        assert_eq!(open_page(frame).default_snapshot_receiver(), StoreId::new(4));
    }

    #[test]
    fn partition_tool_isolates_selected_store_by_default() {
        let mut state = open_page(fresh_frame());
        state.stage.selected = Some(StoreId::new(5));
        dispatch_actions(&mut state, Msg::Run(PARTITION.command()));
        let apply = Msg::Network(NetworkMsg::Partition { one_way: false });
        let groups = vec![(1..5).map(StoreId::new).collect(), vec![StoreId::new(5)]];
        assert_eq!(dispatch_actions(&mut state, apply), [Action::Partition { groups }]);
    }

    #[test]
    fn partition_tool_does_not_default_to_crashed_store() {
        let mut frame = fresh_frame();
        frame.stores[4].status = ProcessStatus::Crashed;
        let mut state = open_page(frame);
        state.stage.selected = Some(StoreId::new(5));
        assert_eq!(state.default_isolated_store(), Some(StoreId::new(1)));
    }

    #[test]
    fn menus_hide_pointless_but_not_blocked_commands() {
        let (state, leader) = (open_page(fresh_frame()), StoreId::new(1));
        for command in [START.on(leader), TRANSFER_LEADER.on(leader), HEAL.command()] {
            assert!(!state.is_applicable(command), "{command:?}");
        }
        for command in [CRASH.on(leader), SEND_SNAPSHOT.on(leader), WIPE.on(leader)] {
            assert!(state.is_applicable(command), "{command:?}");
        }
    }

    #[test]
    fn membership_needs_permission_for_regions_or_stores() {
        for (permission, expected) in
            [(Permission::Regions, true), (Permission::Stores, true), (Permission::Crash, false)]
        {
            let mut state = open_page(fresh_frame());
            state.session.setup.options.allowed = Some(vec![permission]);
            assert_eq!(state.is_applicable(MEMBERSHIP.command()), expected);
        }
    }
}
