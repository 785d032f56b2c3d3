//! Commands for the page itself: panels, dialogs, tools and themes.

use frames::{permission::Permission, steps::Subject};

use crate::{
    Msg, Overlay,
    commands::{CONTINUE_FROM_PAST, Definition, DisabledReason, Needs, Toggled, USE_REAL_DISKS},
    features::{
        lab::LabMsg,
        presenter::PresenterMsg,
        settings::AppearanceMsg,
        side_panel::{SidePanelMsg, Tab},
        stage::{NetworkMsg, Tool},
        steps::StepsMsg,
    },
    session::history::feed::What,
};

/// The commands that do not appear in a menu.
pub(crate) static NON_MENU_COMMANDS: &[&Definition] = &[
    &CONTINUE_FROM_PAST,
    &USE_REAL_DISKS,
    &CLIENT,
    &EVENTS,
    &STEPS,
    &DETAILS,
    &REGION_MENU,
    &SELECT,
    &SCENARIOS,
    &SETTINGS,
    &CLUSTER_SETTINGS,
    &SEARCH,
    &THEME,
];

/// Steps through the latest operation or request.
pub static STEPS: Definition = Definition {
    id: "steps",
    icon: "step",
    label: "steps-command",
    needs: Needs::OpenCluster,
    ..Definition::new(|model, ()| {
        if model.session.external.is_some() {
            return Err(DisabledReason::OwnServers);
        }
        let has_subject = model
            .session
            .history
            .feed
            .lines
            .iter()
            .any(|line| matches!(&line.what, What::Action(action) if action.has_steps()));
        if has_subject {
            Ok(StepsMsg::Open(Subject::LatestAction).into())
        } else {
            Err(DisabledReason::NoOperation)
        }
    })
};

/// Opens the symptom finder.
pub static FIND_SYMPTOM: Definition = Definition {
    id: "finder",
    icon: "warn",
    label: "finder-title",
    shortcut: "W",
    needs: Needs::Nothing,
    ..Definition::new(|_, ()| Ok(Msg::Open(Overlay::Finder)))
};

/// Opens *Run your own Raft*. Not available in embeds, which are too small for it.
pub static LAB: Definition = Definition {
    id: "lab",
    icon: "play",
    label: "lab-title",
    needs: Needs::Nothing,
    ..Definition::new(|model, ()| {
        if model.session.setup.embed {
            Err(DisabledReason::NotAllowed)
        } else {
            Ok(Msg::Lab(LabMsg::Open(None)))
        }
    })
};

/// Opens the list of lessons.
pub static LESSONS: Definition = Definition {
    id: "lessons",
    icon: "lesson",
    label: "lessons-title",
    needs: Needs::Nothing,
    ..Definition::new(|_, ()| Ok(Msg::Open(Overlay::Lessons)))
};

/// Opens the list of scenarios. Not available in embeds, which have exactly one run.
pub static SCENARIOS: Definition = Definition {
    id: "scenarios",
    icon: "play",
    label: "scenarios-title",
    needs: Needs::Nothing,
    ..Definition::new(|model, ()| {
        if model.session.setup.embed {
            return Err(DisabledReason::NotAllowed);
        }
        Ok(Msg::Open(Overlay::Scenarios))
    })
};

/// Opens the presenter view.
pub static OPEN_PRESENTER_VIEW: Definition = Definition {
    id: "present",
    icon: "read",
    label: "key-present",
    shortcut: "F",
    needs: Needs::OpenCluster,
    ..Definition::new(|_, ()| Ok(Msg::Presenter(PresenterMsg::Enter)))
};

/// Shows the form for sending client requests.
pub static CLIENT: Definition = Definition {
    id: "client",
    icon: "client",
    label: "command-client",
    needs: Needs::Nothing,
    ..Definition::new(|_, ()| Ok(Msg::SidePanel(SidePanelMsg::Open(Tab::Client))))
};

/// Shows the list of events.
pub static EVENTS: Definition = Definition {
    id: "events",
    icon: "read",
    label: "command-events",
    needs: Needs::Nothing,
    ..Definition::new(|_, ()| Ok(Msg::SidePanel(SidePanelMsg::Open(Tab::Events))))
};

/// Shows or hides the scheduler and the run statistics.
pub static DETAILS: Definition = Definition {
    id: "details",
    icon: "info",
    label: "command-details",
    needs: Needs::Nothing,
    toggled: Some(Toggled {
        when: |model, ()| model.appearance.details,
        id: "details",
        icon: "x",
        label: "command-fewer-details",
    }),
    ..Definition::new(|model, ()| {
        Ok(Msg::Appearance(AppearanceMsg::Details(!model.appearance.details)))
    })
};

/// Opens the menu of the region that is shown.
pub static REGION_MENU: Definition = Definition {
    id: "region-menu",
    icon: "cluster",
    label: "command-region-menu",
    shortcut: "G",
    needs: Needs::OpenCluster,
    ..Definition::new(|model, ()| match model.session.frame {
        Some(_) => Ok(Msg::Open(Overlay::RegionMenu)),
        None => Err(DisabledReason::NotOpen),
    })
};

/// Switches to the selection tool.
pub static SELECT: Definition = Definition {
    id: "select",
    icon: "cursor",
    label: "tool-select",
    shortcut: "V",
    needs: Needs::Nothing,
    ..Definition::new(|_, ()| Ok(Msg::Network(NetworkMsg::SelectTool(Tool::Select))))
};

/// Opens the settings menu. An exercise cannot forbid it, because it has the theme and the
/// language.
pub static SETTINGS: Definition = Definition {
    id: "settings",
    icon: "settings",
    label: "settings-title",
    needs: Needs::Nothing,
    ..Definition::new(|model, ()| {
        let setup = &model.session.setup;
        if setup.embed && !setup.options.allows(Permission::Settings) {
            return Err(DisabledReason::NotAllowed);
        }
        Ok(Msg::Open(Overlay::SettingsMenu))
    })
};

/// Opens the settings of the running cluster.
pub static CLUSTER_SETTINGS: Definition = Definition {
    id: "cluster-settings",
    allowed_by: Some(Permission::Settings),
    icon: "settings",
    label: "settings-cluster-title",
    needs: Needs::Nothing,
    ..Definition::new(|_, ()| Ok(Msg::Open(Overlay::Settings)))
};

/// Opens the search dialog.
pub static SEARCH: Definition = Definition {
    id: "search",
    icon: "search",
    label: "search-title",
    shortcut: "/",
    needs: Needs::Nothing,
    ..Definition::new(|_, ()| Ok(Msg::Open(Overlay::Search)))
};

/// Opens the list of shortcuts.
pub static SHORTCUTS: Definition = Definition {
    id: "shortcuts",
    icon: "help",
    label: "shortcuts-title",
    shortcut: "?",
    needs: Needs::Nothing,
    ..Definition::new(|_, ()| Ok(Msg::Open(Overlay::Shortcuts)))
};

/// Switches to the next theme.
pub static THEME: Definition = Definition {
    id: "theme",
    icon: "auto",
    label: "command-theme",
    needs: Needs::Nothing,
    ..Definition::new(|_, ()| Ok(Msg::Appearance(AppearanceMsg::NextTheme)))
};
