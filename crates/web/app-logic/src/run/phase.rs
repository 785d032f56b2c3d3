//! The state of the connection to the conductor.

use protocol::OpenError;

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
    /// The conductor's worker failed, with this error.
    Died(String),
    CannotOpen(OpenError),
    /// The URL is invalid.
    BadUrl,
    /// The browser could not create a worker. Contains the error.
    NoWorker(String),
}

impl Phase {
    /// Whether the page cannot open a cluster until the user intervenes.
    #[must_use]
    pub const fn is_blocked(&self) -> bool {
        !matches!(self, Self::Booting | Self::Opening | Self::Open)
    }

    /// The identifier used in HTML attributes.
    #[must_use]
    pub fn name(&self) -> &'static str {
        self.into()
    }
}
