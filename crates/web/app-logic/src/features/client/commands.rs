//! Commands for the background read and write workload.

use frames::{action::Action, permission::Permission};
use i18n::key;

use crate::{
    Msg, Overlay,
    commands::{Definition, DisabledReason},
};

/// The commands that appear only in the workload dialog.
pub(crate) static DIALOG_COMMANDS: &[&Definition] = &[&START_WORKLOAD, &STOP_WORKLOAD];

/// Opens the workload dialog.
pub static WORKLOAD: Definition = Definition {
    id: "workload",
    allowed_by: Some(Permission::Client),
    icon: "client",
    label: key!("action-workload"),
    ..Definition::new(|_, ()| Ok(Msg::Open(Overlay::Workload)))
};

/// Starts the workload configured in the dialog, replacing any running one.
pub static START_WORKLOAD: Definition = Definition {
    id: "start-workload",
    allowed_by: Some(Permission::Client),
    icon: "play",
    label: key!("action-start-workload"),
    ..Definition::new(|page, ()| Ok(Msg::Act(Action::Workload(Some(page.client.workload)))))
};

/// Stops the workload.
pub static STOP_WORKLOAD: Definition = Definition {
    id: "stop-workload",
    allowed_by: Some(Permission::Client),
    icon: "pause",
    label: key!("action-stop-workload"),
    ..Definition::new(|page, ()| {
        if page.cluster().has_workload() {
            Ok(Msg::Act(Action::Workload(None)))
        } else {
            Err(DisabledReason::NoWorkload)
        }
    })
};
