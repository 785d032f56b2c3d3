//! What the conductor knows about the regions, and cannot learn from the stores that are down when
//! the cluster resumes.

use serde::{Deserialize, Serialize};
use types::{id::PeerId, joint::JointVoters, store::Region};

use super::MAX_COUNTER_VALUE;

/// Restoring the regions takes quadratic time.
pub(crate) const MAX_SAVED_REGIONS: usize = 2_048;

/// The newest version of a region that any store has reported.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct SavedRegion {
    pub(crate) region: Region,
    pub(crate) learners: Vec<PeerId>,
    pub(crate) joint: Option<JointVoters>,
}

impl SavedRegion {
    pub(super) fn is_valid(&self) -> bool {
        let Region { start, end, epoch, peers, .. } = &self.region;
        let has_keys = end.is_empty() || start < end;
        has_keys && !peers.is_empty() && epoch.conf_ver.max(epoch.version) < MAX_COUNTER_VALUE
    }
}
