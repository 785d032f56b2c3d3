//! Commands for a store's process and disk.

use frames::{
    ProcessStatus,
    action::{Action, Identity},
    permission::Permission,
};
use i18n::key;
use types::{id::StoreId, time::ClockRate};

use crate::{
    Msg, Overlay, Page,
    commands::{DRAIN_STORE, Definition, DisabledReason, Group, ISOLATE, Toggled, UNDRAIN_STORE},
    features::{inspector::InspectorMsg, side_panel::Tab},
};

/// A command that targets a store.
pub type StoreCommand = Definition<StoreId>;

/// The most common commands, shown at the top of a store's menu.
pub static COMMON_COMMANDS: &[&StoreCommand] = &[&PAUSE, &CRASH, &START, &ISOLATE];

/// The commands that take an argument, such as a target store or a bug. A store's menu lists the
/// possible values inline.
pub(crate) static COMMANDS_WITH_ARGUMENT: &[&StoreCommand] =
    &[&crate::commands::MOVE_PEER, &INJECT_BUG];

/// The commands for a store's disk.
pub static DISK: Group = Group {
    icon: "disk",
    label: key!("group-disk"),
    commands: &[&SHOW_DISK, &FILL_DISK, &STALL_DISK, &CORRUPT_ROW, &WIPE],
};

/// The commands for a store's clock.
pub static CLOCK: Group =
    Group { icon: "hourglass", label: key!("group-clock"), commands: &[&SLOW_CLOCK, &FAST_CLOCK] };

/// The commands that take a store out of the cluster.
pub static REMOVAL: Group = Group {
    icon: "power",
    label: key!("group-machine"),
    commands: &[&DRAIN_STORE, &UNDRAIN_STORE, &REMOVE_STORE],
};

/// Crashes a store by killing its process.
pub static CRASH: StoreCommand = StoreCommand {
    id: "crash",
    allowed_by: Some(Permission::Crash),
    icon: "power",
    label: key!("action-crash"),
    shortcut: "K",
    ..Definition::new(|page, store| {
        if page.cluster().is_down(store) {
            Err(DisabledReason::Down)
        } else {
            Ok(Msg::Act(Action::Crash { store }))
        }
    })
};

/// Starts a store from its disk.
pub static START: StoreCommand = StoreCommand {
    id: "start",
    allowed_by: Some(Permission::Restart),
    icon: "restart",
    label: key!("action-start"),
    shortcut: "R",
    ..Definition::new(|page, store| {
        page.cluster().ensure_down(store)?;
        Ok(Msg::Act(Action::Start { store }))
    })
};

/// Pauses a store's process, or resumes it.
pub static PAUSE: StoreCommand = StoreCommand {
    id: "pause",
    allowed_by: Some(Permission::Pause),
    icon: "pause",
    label: key!("action-pause"),
    toggled: Some(Toggled {
        when: is_paused,
        id: "pause",
        icon: "play",
        label: key!("action-resume"),
    }),
    ..Definition::new(|page, store| {
        page.cluster().ensure_up(store)?;
        Ok(Msg::Act(if is_paused(page, store) {
            Action::Resume { store }
        } else {
            Action::Pause { store }
        }))
    })
};

/// Shows the rows on a store's disk.
pub static SHOW_DISK: StoreCommand = StoreCommand {
    id: "inspect",
    icon: "read",
    label: key!("action-rows"),
    ..Definition::new(|_, store| Ok(Msg::Inspector(InspectorMsg::Inspect(store, Tab::Disk))))
};

/// Opens the store's menu, which lists the bugs that can be injected.
pub static INJECT_BUG: StoreCommand = StoreCommand {
    id: "inject-bug",
    allowed_by: Some(Permission::Bugs),
    icon: "shield",
    label: key!("action-inject-bug"),
    ..Definition::new(|_, store| Ok(Msg::Open(Overlay::StoreMenu(store))))
};

/// Fills a store's disk, or frees space again.
pub static FILL_DISK: StoreCommand = StoreCommand {
    id: "fill-disk",
    allowed_by: Some(Permission::Disks),
    icon: "disk",
    label: key!("action-fill-disk"),
    toggled: Some(Toggled {
        when: is_disk_full,
        id: "fill-disk",
        icon: "disk",
        label: key!("action-make-room"),
    }),
    ..Definition::new(|page, store| {
        let full = !is_disk_full(page, store);
        Ok(Msg::Act(Action::FillDisk { store, full }))
    })
};

/// Stalls a store's disk for a few seconds.
pub static STALL_DISK: StoreCommand = StoreCommand {
    id: "stall-disk",
    allowed_by: Some(Permission::Disks),
    icon: "hourglass",
    label: key!("action-stall-disk"),
    ..Definition::new(|page, store| {
        page.cluster().ensure_up(store)?;
        Ok(Msg::Act(Action::StallDisk { store }))
    })
};

/// Toggles a store's clock between half and normal speed.
pub static SLOW_CLOCK: StoreCommand = StoreCommand {
    id: "slow-clock",
    allowed_by: Some(Permission::Settings),
    icon: "hourglass",
    label: key!("action-slow-clock"),
    toggled: Some(Toggled {
        when: |page, store| has_clock_rate(page, store, ClockRate::HALF),
        id: "slow-clock",
        icon: "hourglass",
        label: key!("action-true-clock"),
    }),
    ..Definition::new(|page, store| Ok(toggle_clock_rate_msg(page, store, ClockRate::HALF)))
};

/// Toggles a store's clock between double and normal speed.
pub static FAST_CLOCK: StoreCommand = StoreCommand {
    id: "fast-clock",
    allowed_by: Some(Permission::Settings),
    icon: "hourglass",
    label: key!("action-fast-clock"),
    toggled: Some(Toggled {
        when: |page, store| has_clock_rate(page, store, ClockRate::DOUBLE),
        id: "fast-clock",
        icon: "hourglass",
        label: key!("action-true-clock"),
    }),
    ..Definition::new(|page, store| Ok(toggle_clock_rate_msg(page, store, ClockRate::DOUBLE)))
};

/// Flips a bit in the disk row that holds a store's last log entry.
pub static CORRUPT_ROW: StoreCommand = StoreCommand {
    id: "corrupt-row",
    allowed_by: Some(Permission::Disks),
    icon: "bolt",
    label: key!("action-corrupt-row"),
    ..Definition::new(|page, store| {
        page.cluster().ensure_down(store)?;
        let frame = page.cluster().store(store).ok_or(DisabledReason::NotOpen)?;
        let nth = frame.last.index.get();
        Ok(Msg::Act(Action::CorruptRow { store, nth }))
    })
};

/// Deletes everything on a store's disk. The store then restarts with a new ID.
pub static WIPE: StoreCommand = StoreCommand {
    id: "wipe",
    allowed_by: Some(Permission::Disks),
    icon: "wipe",
    label: key!("action-wipe"),
    question: Some(key!("confirm-wipe")),
    ..Definition::new(|page, store| {
        page.cluster().ensure_down(store)?;
        let identity = Identity::New;
        Ok(Msg::Act(Action::Wipe { store, identity }))
    })
};

/// Removes a store that holds no replica.
pub static REMOVE_STORE: StoreCommand = StoreCommand {
    id: "remove-store",
    allowed_by: Some(Permission::Stores),
    icon: "x",
    label: key!("action-remove-store"),
    question: Some(key!("confirm-remove-store")),
    ..Definition::new(|page, store| {
        let cluster = page.cluster();
        if cluster.stores().len() < 2 {
            return Err(DisabledReason::LastStore);
        }
        // Check region membership rather than the peers that the store reports. A store that is
        // down may still have removed peers, and after a reload it has not reported any peers yet.
        let mut regions = page.session.frame().into_iter().flat_map(|frame| &frame.regions);
        if cluster.is_member(store) || regions.any(|entry| entry.region.peer_on(store).is_some()) {
            cluster.ensure_membership_can_change()?;
            return Err(DisabledReason::HoldsPeers);
        }
        Ok(Msg::Act(Action::RemoveStore { store }))
    })
};

fn is_paused(page: &Page, store: StoreId) -> bool {
    page.cluster().process_state(store) == Some(ProcessStatus::Paused)
}

fn is_disk_full(page: &Page, store: StoreId) -> bool {
    page.cluster().store(store).is_some_and(|store| store.disk_full)
}

fn has_clock_rate(page: &Page, store: StoreId, rate: ClockRate) -> bool {
    page.cluster().store(store).is_some_and(|store| store.clock_rate == rate)
}

/// Sets a store's clock to `rate`, or back to normal if it already has that rate.
fn toggle_clock_rate_msg(page: &Page, store: StoreId, rate: ClockRate) -> Msg {
    let rate = if has_clock_rate(page, store, rate) { ClockRate::NORMAL } else { rate };
    Msg::Act(Action::Drift { store, rate })
}
