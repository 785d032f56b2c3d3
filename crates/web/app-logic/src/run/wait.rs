//! What the page is waiting for, when the cause is outside the cluster.

use crate::run::{Phase, Session};

/// A download that has not succeeded yet. `www/downloads.js` keeps retrying it.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct DownloadProblem {
    pub kind: DownloadProblemKind,
    pub file: String,
    /// The HTTP status or the browser's error, if any.
    pub detail: String,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, strum::EnumString, strum::IntoStaticStr)]
#[strum(serialize_all = "kebab-case")]
pub enum DownloadProblemKind {
    Stalled,
    Failed,
    /// The server has replaced this build, so only a reload helps.
    Outdated,
}

impl Session {
    /// Whether the conductor is reading the saved cluster, which another tab can block.
    pub fn waits_for_storage(&self) -> bool {
        self.phase == Phase::Opening && self.is_cluster_persisted()
    }
}
