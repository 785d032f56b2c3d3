//! Finds the regions that have no quorum, and whether restarting stores can restore it.

use frames::Outage;
use types::{
    id::{RegionId, StoreId},
    io::Stop,
};

use super::Conductor;
use crate::slot::{ProcessState, Slot};

impl Conductor {
    pub(crate) fn is_alive(&self, store: StoreId) -> bool {
        self.slots.get(&store).is_some_and(Slot::is_alive)
    }

    /// Whether the store exists and can start from its disk.
    pub(super) fn has_disk(&self, store: StoreId) -> bool {
        self.slots.get(&store).is_some_and(|slot| match slot.state {
            ProcessState::Stopped(Stop::CorruptRow { .. } | Stop::InconsistentDisk { .. }) => false,
            _ => !slot.is_corrupted,
        })
    }

    /// The one definition of a quorum, for [`frames::RegionFrame::without_quorum`] and requests.
    pub(super) fn stores_without_quorum(&self, region: RegionId) -> Vec<StoreId> {
        let mut stores = self.projection.stores_of_region(region);
        stores.retain(|&store| {
            let counts = |voter| self.can_vote_for(voter, store);
            !self.is_working(store) || self.projection.missing_voters(region, &counts).is_some()
        });
        stores
    }

    /// Whether an injected bug lets `store` form a quorum of members that `region` no longer has.
    pub(super) fn has_quorum_under_bug(&self, region: RegionId, store: StoreId) -> bool {
        let members = self.projection.members_under_bug(region, store);
        let members = members.filter(|_| self.is_working(store));
        members.is_some_and(|members| members.is_quorum(|voter| self.can_vote_for(voter, store)))
    }

    fn is_working(&self, store: StoreId) -> bool {
        self.is_alive(store) && self.slots[&store].pause.is_none()
    }

    fn can_vote_for(&self, voter: StoreId, candidate: StoreId) -> bool {
        self.is_working(voter)
            && !self.is_disk_full(voter)
            && self.network.are_connected(candidate, voter)
    }

    /// Partitioned and paused stores count as running.
    pub(super) fn find_outage(&self, region: RegionId) -> Option<Outage> {
        let down = self.projection.missing_voters(region, &|store| self.is_alive(store))?;
        let gone = self.projection.missing_voters(region, &|store| self.has_disk(store));
        if let Some(missing) = gone {
            return Some(Outage { region, is_permanent: true, missing, critical: Vec::new() });
        }
        let critical = self
            .stores()
            .filter(|store| !self.is_alive(*store) && self.needs_disk_of(region, *store))
            .collect();
        Some(Outage { region, is_permanent: false, missing: down, critical })
    }

    /// Whether `region` could never form a quorum again without the disk of `store`.
    fn needs_disk_of(&self, region: RegionId, store: StoreId) -> bool {
        let keeps_disk = |other| other != store && self.has_disk(other);
        self.projection.missing_voters(region, &keeps_disk).is_some()
    }
}
