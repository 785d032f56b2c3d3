//! The side panel and its tabs.

pub(crate) mod update;

use serde::{Deserialize, Serialize};
use types::workload::Workload;

pub use self::update::DockMsg;
use crate::{
    features::{
        events::feed::Filter,
        timeline::{message_filter::MessageFilter, viewport::Viewport},
    },
    session::setup::Setup,
};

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
