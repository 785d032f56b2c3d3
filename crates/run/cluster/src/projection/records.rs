//! The regions as the scheduler has recorded them.

use frames::RegionFrame;
use types::store::Region;

use super::Projection;

impl Projection {
    pub(crate) fn on_scheduler_record(&mut self, region: Region) {
        let records = &mut self.scheduler_records;
        records.retain(|old| old.id != region.id && !old.overlaps(&region));
        records.insert(records.partition_point(|old| old.start < region.start), region);
    }

    /// See [`frames::Frame::scheduler_records`].
    pub(crate) fn scheduler_records(&self, regions: &[RegionFrame]) -> Vec<Region> {
        let identity = |region: &Region| (region.id, region.epoch);
        let newest = regions.iter().map(|entry| identity(&entry.region));
        if self.scheduler_records.iter().map(identity).eq(newest) {
            return Vec::new();
        }
        self.scheduler_records.clone()
    }
}
