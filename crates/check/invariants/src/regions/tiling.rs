//! M1: the latest known ranges of all regions cover the key space without gaps or overlaps. A store
//! reports the two halves of a split separately, so the check runs after all facts of an event.

use types::id::{RegionId, StoreId};
use types::store::Region;
use types::{
    event::EventId,
    sorted::{SortedMap, SortedSet},
};

use super::views::find_gap_or_overlap;
use crate::violation::CheckResult;

/// Identifies the batch of facts that one store reports for one event.
type OutputId = (StoreId, EventId);

/// The newest known version of each region.
#[derive(Debug, Clone, Default)]
pub(super) struct Tiling {
    newest: SortedMap<RegionId, Region>,
    /// The regions that no longer exist. Lagging stores may still report them.
    merged: SortedSet<RegionId>,
    /// Whether the run was observed from the beginning. If not, some regions may be unreported.
    sees_whole_run: bool,
    /// The batch of facts that last changed a region and may still be incomplete. `None` if key
    /// coverage has been checked since that change.
    open: Option<OutputId>,
}

impl Tiling {
    pub(super) fn assume_full_history(&mut self) {
        self.sees_whole_run = true;
    }

    /// Checks key coverage once a batch of facts that changed a region is complete. A batch is
    /// complete when `output`, the batch of the next observation, differs from it. Call this before
    /// each observation.
    pub(super) fn check_coverage_after_batch(&mut self, output: OutputId) -> CheckResult {
        if !self.sees_whole_run || self.open.is_none_or(|open| open == output) {
            return Ok(());
        }
        self.open = None;
        find_gap_or_overlap(self.newest.values()).map_or(Ok(()), Err)
    }

    /// Records that `source` was merged. The same batch must report the target's larger range.
    pub(super) fn record_merge(&mut self, output: OutputId, source: &Region) {
        self.merged.insert(source.id);
        if self.newest.remove(&source.id).is_some() {
            self.open = Some(output);
        }
    }

    /// Records a region that a store has reported.
    pub(super) fn record_region(&mut self, output: OutputId, region: &Region) {
        let known = self.newest.get(&region.id);
        let is_newer = known.is_none_or(|known| known.epoch.version < region.epoch.version);
        let exists = !region.peers.is_empty() && !self.merged.contains(&region.id);
        if self.sees_whole_run && is_newer && exists {
            self.newest.insert(region.id, region.clone());
            self.open = Some(output);
        }
    }
}

#[cfg(test)]
mod tests {
    use super::super::test_regions::{S1, event_id, region, violated_invariant};
    use super::*;
    use crate::violation::Invariant;

    fn check_coverage(regions: &[Region]) -> Option<Invariant> {
        let mut tiling = Tiling::default();
        tiling.assume_full_history();
        for region in regions {
            violated_invariant(tiling.check_coverage_after_batch((S1, event_id(1))));
            tiling.record_region((S1, event_id(1)), region);
        }
        violated_invariant(tiling.check_coverage_after_batch((S1, event_id(2))))
    }

    #[test]
    fn detects_gap_or_overlap_in_latest_regions() {
        let whole = region(1, "", "", (1, 1));
        let left = region(1, "", "m", (1, 2));
        let split = [whole, left, region(2, "m", "", (1, 2))];
        assert_eq!(check_coverage(&split), None);
        assert_eq!(check_coverage(&split[..2]), Some(Invariant::KeyCoverage));
        let mut late = split.clone();
        late[2].start = bytes::Bytes::from_static(b"n");
        assert_eq!(check_coverage(&late), Some(Invariant::KeyCoverage));
        let mut early = split;
        early[2].start = bytes::Bytes::from_static(b"l");
        assert_eq!(check_coverage(&early), Some(Invariant::KeyCoverage));
    }

    #[test]
    fn stale_region_version_is_ignored() {
        let left = region(1, "", "m", (1, 2));
        let right = region(2, "m", "", (1, 2));
        let older = region(1, "", "", (9, 1));
        assert_eq!(check_coverage(&[left, right, older]), None);
    }
}
