//! The connection to the conductor, and the run that is displayed.

pub(crate) mod admin;
pub mod external;
pub(crate) mod figure_stages;
pub mod history;
pub(crate) mod job;
pub mod notices;
pub mod options;
pub mod past;
pub(crate) mod pending_actions;
pub mod permission;
pub mod requests;
pub mod scenario;
pub mod setup;
pub mod speed;
pub mod url;

use std::rc::Rc;

use frames::Frame;
use protocol::{ClusterName, DiskKind, OpenError, StorageUse};
use types::verdict::Violation;

use crate::{
    Overlay,
    cluster::Cluster,
    session::{
        external::ExternalRun,
        history::History,
        notices::{PageNotice, ShownNotice},
        past::Past,
        requests::Requests,
        scenario::{Scenario, Startup},
        setup::Setup,
        speed::SpeedMonitor,
    },
};

/// The state of the connection between page and conductor.
#[derive(Debug, Clone, PartialEq, Eq, Default, strum::IntoStaticStr)]
#[strum(serialize_all = "kebab-case")]
pub enum Phase {
    /// The worker is starting.
    #[default]
    Booting,
    /// The conductor is opening the cluster.
    Opening,
    /// The cluster is open.
    Open,
    /// The cluster is open in another tab.
    Elsewhere,
    /// Another tab took over the cluster.
    TakenOver,
    /// Page and conductor are from different builds.
    WrongBuild,
    /// The conductor's worker failed, with this error.
    Died(String),
    CannotOpen(OpenError),
    /// The URL is invalid.
    BadUrl,
    /// The browser could not create a worker. Contains the error.
    NoWorker(String),
}

impl Phase {
    /// The phase in which the page starts.
    fn initial(setup: &Setup) -> Self {
        if setup.errors.is_empty() { Self::Booting } else { Self::BadUrl }
    }

    /// Whether the page cannot open a cluster until the user intervenes.
    #[must_use]
    pub const fn is_blocked(&self) -> bool {
        !matches!(self, Self::Booting | Self::Opening | Self::Open)
    }

    /// The identifier used in HTML attributes and locale keys.
    #[must_use]
    pub fn name(&self) -> &'static str {
        self.into()
    }
}

/// Where the cluster is stored.
#[derive(Debug, Clone, PartialEq, Default)]
pub struct Storage {
    /// Where the disks are stored, or `None` until the cluster is open.
    pub disks: Option<DiskKind>,
    /// Whether the cluster was restored from an earlier visit rather than newly created.
    pub resumed: bool,
    /// Set while browser storage is full: the storage usage, and the cluster that the user is about
    /// to delete, if any.
    pub full: Option<(StorageUse, Option<ClusterName>)>,
}

/// What all features share: the connection to the conductor, the run that is displayed, and the
/// notices and the dialog on top of it.
#[derive(Debug, Clone, PartialEq, Default)]
pub struct Session {
    /// The parsed URL parameters.
    pub setup: Setup,
    /// The state of the connection to the conductor.
    pub phase: Phase,
    pub requests: Requests,
    pub storage: Storage,
    /// The displayed frame: the newest one, or a past one while the user views history.
    pub frame: Option<Rc<Frame>>,
    /// The playback state, if a past state is displayed instead of the present.
    pub past: Option<Past>,
    pub history: History,
    /// The first invariant violation of the displayed run, if any.
    pub violation: Option<Rc<Violation>>,
    pub startup: Startup,
    /// The scenario of the most recently opened recording.
    pub scenario: Scenario,
    /// Set while the displayed run does not come from the conductor.
    pub external: Option<ExternalRun>,
    /// The dialog or menu that is open.
    pub overlay: Option<Overlay>,
    /// The notices that the user has not closed.
    pub notices: Vec<ShownNotice>,
    /// Measures whether virtual time reaches the requested speed.
    pub(crate) speed_monitor: SpeedMonitor,
    next_notice: u64,
}

impl Session {
    /// The session of a page that has just loaded.
    #[must_use]
    pub fn new(setup: Setup) -> Self {
        let mut session = Self {
            phase: Phase::initial(&setup),
            setup,
            requests: Requests { next_id: 1, ..Requests::default() },
            next_notice: 1,
            ..Self::default()
        };
        if !session.setup.ignored.is_empty() {
            session.notify(PageNotice::Ignored(session.setup.ignored.clone()));
        }
        session
    }

    /// The displayed cluster, including the actions that no frame shows yet.
    #[must_use]
    pub fn cluster(&self) -> Cluster<'_> {
        Cluster {
            frame: self.frame.as_deref(),
            setup: &self.setup,
            requests: &self.requests,
            history: &self.history,
        }
    }

    /// The invariant violation that caused the simulation to pause, if any.
    #[must_use]
    pub fn pausing_violation(&self) -> Option<&Violation> {
        let violation = self.violation.as_deref()?;
        let frame = self.frame.as_ref()?;
        let is_current = !frame.pace.running && frame.now <= violation.moment.at;
        (is_current && self.phase == Phase::Open && self.past.is_none()).then_some(violation)
    }

    /// The violation to display, if any. Returns `None` if the shown moment precedes the violation,
    /// or if the live cluster has continued past it.
    #[must_use]
    pub fn visible_violation(&self) -> Option<&Violation> {
        let violation = self.violation.as_deref()?;
        let frame = self.frame.as_deref()?;
        let has_happened = frame.event >= violation.moment.event;
        let is_shown = self.past.is_some() || frame.now <= violation.moment.at;
        (has_happened && is_shown).then_some(violation)
    }

    /// Whether the cluster is persisted in browser storage and therefore survives a reload.
    #[must_use]
    pub fn is_cluster_persisted(&self) -> bool {
        match self.storage.disks {
            Some(DiskKind::Memory { .. }) => false,
            _ => !self.setup.is_simulated() || self.setup.cluster.is_branch(),
        }
    }
}
