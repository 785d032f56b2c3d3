//! The region that is shown and the links between its stores, from the newest frame.

use frames::{ProcessStatus, RegionFrame};
use types::{
    id::{PeerId, RegionId, StoreId},
    store::Region,
};

use crate::cluster::Cluster;

/// The CSS class for a region's color, by its rank among the ids in `all`. A split creates a higher
/// id, so existing regions keep their colors.
#[must_use]
pub fn region_class(all: impl Iterator<Item = RegionId>, region: RegionId) -> &'static str {
    const CLASSES: [&str; 8] = ["g0", "g1", "g2", "g3", "g4", "g5", "g6", "g7"];
    CLASSES[all.filter(|other| *other < region).count() % CLASSES.len()]
}

impl<'a> Cluster<'a> {
    /// The region that is shown.
    #[must_use]
    pub fn region(self) -> Option<&'a Region> {
        Some(&self.frame?.region)
    }

    /// The CSS class for a region's color.
    #[must_use]
    pub fn region_class(self, region: RegionId) -> &'static str {
        let all = self.frame.iter().flat_map(|frame| &frame.regions);
        region_class(all.map(|entry| entry.region.id), region)
    }

    /// Whether the displayed region lists a peer on `store`, even if the store has not created that
    /// peer yet.
    #[must_use]
    pub fn is_member(self, store: StoreId) -> bool {
        self.region().is_some_and(|region| region.peer_on(store).is_some())
    }

    /// The region that is shown, as its leader reported it to the scheduler.
    pub(crate) fn reported_region(self) -> Option<&'a RegionFrame> {
        let frame = self.frame?;
        frame.regions.iter().find(|entry| entry.region.id == frame.region.id)
    }

    /// Whether the peer on `store` is a learner in the region that is shown.
    #[must_use]
    pub fn is_learner(self, store: StoreId) -> bool {
        let peer = self.region().and_then(|region| region.peer_on(store));
        peer.is_some_and(|peer| self.learners().contains(&peer.id))
    }

    /// The learners of the region that is shown.
    #[must_use]
    pub fn learners(self) -> &'a [PeerId] {
        self.reported_region().map_or(&[], |entry| &entry.learners)
    }

    /// The next or previous region in key order, or `None` at either end.
    #[must_use]
    pub fn adjacent_region(self, next: bool) -> Option<RegionId> {
        let frame = self.frame?;
        let is_shown = |id: RegionId| id == frame.region.id;
        let at = frame.regions.iter().position(|entry| is_shown(entry.region.id));
        let at = at?;
        let adjacent = if next { at.checked_add(1) } else { at.checked_sub(1) };
        frame.regions.get(adjacent?).map(|entry| entry.region.id)
    }

    /// The scheduler's process state, or `None` if there is no scheduler.
    #[must_use]
    pub fn scheduler_status(self) -> Option<&'a ProcessStatus> {
        self.frame?.scheduler.as_ref()
    }
}
