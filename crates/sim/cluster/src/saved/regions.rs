//! What the conductor knows about the regions, and cannot learn from the stores that are down when
//! the cluster resumes. An unsafe recovery that was planned without it could overlap another one.

use serde::{Deserialize, Serialize};
use types::{id::PeerId, joint::JointVoters, store::Region};

use super::MAX_COUNTER_VALUE;
use crate::{projection::MergeAttempt, recovery::StartedRecovery};

/// The maximum length of each list. Restoring the regions takes quadratic time.
const MAX_ITEMS: usize = 2_048;

/// The regions, and the merges and unsafe recoveries that may still change them.
#[derive(Debug, Clone, PartialEq, Eq, Default, Serialize, Deserialize)]
pub struct SavedRegions {
    pub(crate) regions: Vec<SavedRegion>,
    pub(crate) merges: Vec<MergeAttempt>,
    pub(crate) recoveries: Vec<StartedRecovery>,
}

/// The newest version of a region that any store has reported.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct SavedRegion {
    pub(crate) region: Region,
    pub(crate) learners: Vec<PeerId>,
    pub(crate) joint: Option<JointVoters>,
}

impl SavedRegions {
    pub(crate) fn new(
        regions: impl Iterator<Item = SavedRegion>,
        merges: impl Iterator<Item = MergeAttempt>,
        recoveries: impl Iterator<Item = StartedRecovery>,
    ) -> Self {
        Self {
            regions: regions.take(MAX_ITEMS).collect(),
            merges: merges.take(MAX_ITEMS).collect(),
            recoveries: recoveries.take(MAX_ITEMS).collect(),
        }
    }

    pub(super) fn is_valid(&self) -> bool {
        let longest = self.regions.len().max(self.merges.len()).max(self.recoveries.len());
        let current = self.regions.iter().map(|saved| &saved.region);
        let recovering = self.recoveries.iter().flat_map(|recovery| &recovery.regions);
        longest <= MAX_ITEMS && current.chain(recovering).all(is_region_valid)
    }
}

fn is_region_valid(region: &Region) -> bool {
    let epoch = region.epoch;
    let has_keys = region.end.is_empty() || region.start < region.end;
    let highest_counter = epoch.generation.max(epoch.conf_ver).max(epoch.version);
    has_keys && !region.peers.is_empty() && highest_counter < MAX_COUNTER_VALUE
}
