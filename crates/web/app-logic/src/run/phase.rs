//! The state of the connection to the conductor.

use protocol::{ClusterName, DiskKind, OpenError, StorageUse};

use crate::run::setup::{Setup, SetupError};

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
    pub(super) fn initial(setup: &Setup) -> Self {
        if setup.errors.iter().any(SetupError::is_fatal) { Self::BadUrl } else { Self::Booting }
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
