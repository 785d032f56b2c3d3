//! Commands for the page itself: panels, dialogs, tools and themes.

use frames::{permission::Permission, steps::Subject};
use i18n::key;

use crate::{
    Msg, Overlay, Page,
    commands::{CONTINUE_FROM_PAST, Definition, DisabledReason, Needs, USE_REAL_DISKS},
    features::{
        presenter::PresenterMsg,
        settings::AppearanceMsg,
        side_panel::{SidePanelMsg, Tab},
        stage::{StageMsg, Tool},
        steps::StepsMsg,
    },
    run::history::feed::What,
};

/// The commands that do not appear in a menu.
pub(crate) static NON_MENU_COMMANDS: &[&Definition] = &[
    &CONTINUE_FROM_PAST,
    &USE_REAL_DISKS,
    &CLIENT,
    &EVENTS,
    &STEPS,
    &SELECT,
    &DEBUG,
    &SETTINGS,
    &CLUSTER_SETTINGS,
    &SEARCH,
    &THEME,
];

/// Steps through the latest operation or request.
pub static STEPS: Definition = Definition {
    id: "steps",
    icon: "step",
    label: key!("steps-command"),
    ..Definition::new(|page, ()| {
        let has_subject = page
            .session
            .history()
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
    label: key!("finder-title"),
    needs: Needs::Nothing,
    ..Definition::new(|_, ()| Ok(Msg::Open(Overlay::Finder)))
};

/// Follows the link to *Run your own Raft*, so that search finds that page.
pub static LAB: Definition = Definition {
    id: "lab",
    icon: "play",
    label: key!("lab-title"),
    needs: Needs::Nothing,
    ..Definition::new(|page, ()| {
        if page.session.setup.embed {
            Err(DisabledReason::NotAllowed)
        } else {
            Ok(Msg::Navigate(page.session.address.lab_url()))
        }
    })
};

/// Opens the lessons, figures and challenges.
pub static LEARN: Definition = Definition {
    id: "learn",
    icon: "lesson",
    label: key!("learn-title"),
    needs: Needs::Nothing,
    ..Definition::new(|page, ()| open_outside_embed(page, Overlay::Learn))
};

/// Opens the tools for a failing lab, the course tests and the bug demos.
pub static DEBUG: Definition = Definition {
    id: "debug",
    icon: "warn",
    label: key!("debug-title"),
    needs: Needs::Nothing,
    ..Definition::new(|page, ()| open_outside_embed(page, Overlay::Debug))
};

/// Opens the presenter view.
pub static OPEN_PRESENTER_VIEW: Definition = Definition {
    id: "present",
    icon: "read",
    label: key!("key-present"),
    shortcut: "F",
    ..Definition::new(|_, ()| Ok(Msg::Presenter(PresenterMsg::Enter)))
};

/// Shows the form for sending client requests.
pub static CLIENT: Definition = Definition {
    id: "client",
    icon: "client",
    label: key!("command-client"),
    needs: Needs::Nothing,
    ..Definition::new(|_, ()| Ok(Msg::SidePanel(SidePanelMsg::Open(Tab::Data))))
};

/// Shows the list of events.
pub static EVENTS: Definition = Definition {
    id: "events",
    icon: "read",
    label: key!("command-events"),
    needs: Needs::Nothing,
    ..Definition::new(|_, ()| Ok(Msg::SidePanel(SidePanelMsg::Open(Tab::Events))))
};

/// Switches to the selection tool.
pub static SELECT: Definition = Definition {
    id: "select",
    icon: "cursor",
    label: key!("tool-select"),
    needs: Needs::Nothing,
    ..Definition::new(|_, ()| Ok(Msg::Stage(StageMsg::SelectTool(Tool::Select))))
};

/// Opens the settings menu. A challenge cannot forbid it, because it has the theme and the
/// language.
pub static SETTINGS: Definition = Definition {
    id: "settings",
    icon: "settings",
    label: key!("settings-title"),
    needs: Needs::Nothing,
    ..Definition::new(|page, ()| {
        if page.session.setup.embed && !page.session.address.allows(Permission::Settings) {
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
    label: key!("settings-cluster-title"),
    needs: Needs::Nothing,
    ..Definition::new(|_, ()| Ok(Msg::Open(Overlay::Settings)))
};

/// Opens the search dialog.
pub static SEARCH: Definition = Definition {
    id: "search",
    icon: "search",
    label: key!("search-title"),
    shortcut: "/",
    needs: Needs::Nothing,
    ..Definition::new(|_, ()| Ok(Msg::Open(Overlay::Search)))
};

/// Opens the list of shortcuts.
pub static SHORTCUTS: Definition = Definition {
    id: "shortcuts",
    icon: "help",
    label: key!("shortcuts-title"),
    shortcut: "?",
    needs: Needs::Nothing,
    ..Definition::new(|_, ()| Ok(Msg::Open(Overlay::Shortcuts)))
};

/// Switches to the next theme.
pub static THEME: Definition = Definition {
    id: "theme",
    icon: "auto",
    label: key!("command-theme"),
    needs: Needs::Nothing,
    ..Definition::new(|_, ()| Ok(Msg::Appearance(AppearanceMsg::NextTheme)))
};

/// An embed has exactly one run, so it has no lists of others.
fn open_outside_embed(page: &Page, overlay: Overlay) -> Result<Msg, DisabledReason> {
    if page.session.setup.embed { Err(DisabledReason::NotAllowed) } else { Ok(Msg::Open(overlay)) }
}
