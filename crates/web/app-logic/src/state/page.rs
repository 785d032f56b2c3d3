//! The state of the page's panels, dialogs and tools.

use std::collections::BTreeSet;

use serde::{Deserialize, Serialize};
use types::{id::StoreId, workload::Workload};

use super::{
    feed::Filter, links::Links, message_filter::MessageFilter, search::Search,
    settings_form::SettingsForm, setup::Setup, spots::PartitionLine, viewport::Viewport,
};
use crate::{commands::Command, motion::MessageKey};

/// A kind of result whose details the user can open.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Verdict {
    /// An invariant violation.
    Invariant,
    /// The linearizability of the clients' history.
    History,
    /// The answer to a *Why?* query.
    Why,
}

/// The active stage tool and its current selection.
#[derive(Debug, Clone, Default, PartialEq)]
pub struct PartitionTool {
    /// The selected tool.
    pub tool: Tool,
    /// The stores that the new partition separates from the others.
    pub far_side: BTreeSet<StoreId>,
    /// The start point and current end point of the partition line being drawn.
    pub line: Option<PartitionLine>,
    /// The stores selected as voters.
    pub voters: BTreeSet<StoreId>,
}

/// The size of the window.
#[derive(Debug, Clone, PartialEq)]
pub struct Window {
    /// Whether the page uses the small layout.
    pub small: bool,
    /// Whether the window is so short that the dock starts collapsed.
    pub low: bool,
    /// The stage's width and height in pixels.
    pub stage: (f64, f64),
}

impl Default for Window {
    fn default() -> Self {
        Self { small: false, low: false, stage: (1084.0, 582.0) }
    }
}

/// The state of the dock.
#[derive(Debug, Clone, Default, PartialEq)]
pub struct Dock {
    /// The open panel of the dock, or of the small layout.
    pub panel: Panel,
    /// Whether the user collapsed the dock. If `None`, it is collapsed only in short windows.
    pub folded: Option<bool>,
    /// The feed filter.
    pub filter: Filter,
    /// The only type of message that the timeline draws, or `None` for all types.
    pub message_filter: Option<MessageFilter>,
    /// The visible part of the timeline.
    pub viewport: Viewport,
    /// The values entered in the workload form.
    pub workload: Workload,
    /// Whether the timeline has been dragged since the pointer button was pressed.
    pub(crate) is_dragged: bool,
}

/// The input that the user entered in the open dialog. It is reset whenever a dialog opens.
#[derive(Debug, Clone, PartialEq)]
pub struct Forms {
    pub settings: SettingsForm,
    /// The name entered for the new cluster.
    pub new_name: String,
    /// Whether to keep the current cluster when starting a new one.
    pub keeps_cluster: bool,
    /// The key at which to split the region.
    pub split_key: String,
    pub search: Search,
}

impl Default for Forms {
    fn default() -> Self {
        Self {
            settings: SettingsForm::default(),
            new_name: String::new(),
            keeps_cluster: true,
            split_key: String::new(),
            search: Search::default(),
        }
    }
}

/// The state of the *Share* dialog.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct Share {
    /// The part of the share URL that identifies the point in time, or `None` until the user
    /// requests a link.
    pub link: Option<String>,
    /// The text that the user most recently copied to the clipboard.
    pub copied: Option<String>,
}

/// A tool that determines what pointer input on the stage does.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub enum Tool {
    /// Selects stores.
    #[default]
    Select,
    /// Draws a partition.
    Partition,
    /// Selects the voters of the shown region.
    Voters,
}

/// A tab of the dock or of the small layout. The dock always shows the log and the inspector beside
/// its tabs.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default, Serialize, Deserialize)]
pub enum Panel {
    /// The timeline panel.
    #[default]
    Timeline,
    /// The list of events.
    Events,
    /// The log matrix.
    Log,
    /// The store inspector.
    Inspect,
    /// The client form and its operations.
    Client,
    /// The lesson panel, used only in the small layout. Other layouts show the lesson beside the
    /// stage.
    Lesson,
}

impl Panel {
    /// The panel to show when the page loads.
    #[must_use]
    pub fn initial(setup: &Setup) -> Self {
        match setup.lesson {
            Some(_) => Self::Lesson,
            None => Self::default(),
        }
    }
}

/// A dialog or menu.
#[derive(Debug, Clone, PartialEq)]
pub enum Overlay {
    /// The menu of a store, at this position in page pixels.
    StoreMenu(StoreId, f64, f64),
    /// The menu for one or more network links, at this position in page pixels.
    LinkMenu(Links, f64, f64),
    /// The workload dialog.
    Workload,
    /// The menu of a message in flight.
    MessageMenu(MessageKey),
    /// The menu of the region that is shown, with the list of regions.
    RegionMenu,
    /// The menu of membership changes for the region that is shown.
    MembershipMenu,
    /// The menu of the scheduler.
    SchedulerMenu,
    /// The dialog that asks the user to confirm a command.
    Confirm(Command),
    /// The form that asks for a split key.
    Split,
    /// The cluster's menu.
    ClusterMenu,
    /// The form for creating a new cluster.
    NewCluster,
    /// The settings of the running cluster.
    Settings,
    /// The menu of events at which virtual time can pause.
    UntilMenu,
    /// The list of shortcuts.
    Shortcuts,
    /// The symptom finder.
    Finder,
    /// The *Share* dialog.
    Share,
    /// The list of lessons.
    Lessons,
    /// The search dialog.
    Search,
}
