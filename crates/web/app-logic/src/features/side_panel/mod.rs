//! The side panel and its tabs.

mod statistics;
mod view;

use serde::{Deserialize, Serialize};

use crate::session::Session;

pub use self::{statistics::run_statistics, view::SidePanelView};

#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct SidePanel {
    /// The tab that was opened last. With `None`, the panel shows its default tab, and a sheet is
    /// closed.
    pub tab: Option<Tab>,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, strum::IntoStaticStr, Serialize, Deserialize)]
#[strum(serialize_all = "kebab-case")]
pub enum Tab {
    /// The guide for a first visit.
    Start,
    /// Only on a phone, which has no room to always show the logs.
    Logs,
    Store,
    Disk,
    Client,
    Events,
    /// The steps of an operation inside the stores.
    Steps,
    Checks,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum SidePanelMsg {
    Open(Tab),
    /// Closes the sheet.
    Close,
}

impl SidePanel {
    pub const fn open(&mut self, tab: Tab) {
        self.tab = Some(tab);
    }

    pub(crate) fn update(&mut self, msg: SidePanelMsg, session: &mut Session) {
        self.tab = match msg {
            SidePanelMsg::Open(tab) => Some(tab),
            SidePanelMsg::Close => None,
        };
        session.overlay = None;
    }
}

impl Tab {
    /// Every tab, from left to right.
    pub const ALL: [Self; 8] = [
        Self::Start,
        Self::Logs,
        Self::Store,
        Self::Disk,
        Self::Client,
        Self::Events,
        Self::Steps,
        Self::Checks,
    ];

    #[must_use]
    pub fn name(self) -> &'static str {
        self.into()
    }

    #[must_use]
    pub fn from_name(name: &str) -> Option<Self> {
        Self::ALL.into_iter().find(|tab| tab.name() == name)
    }

    /// The locale key of the tab's name.
    #[must_use]
    pub const fn label(self) -> &'static str {
        match self {
            Self::Start => "tab-start",
            Self::Logs => "tab-logs",
            Self::Store => "tab-store",
            Self::Disk => "tab-disk",
            Self::Client => "tab-client",
            Self::Events => "tab-events",
            Self::Steps => "tab-steps",
            Self::Checks => "tab-checks",
        }
    }
}
