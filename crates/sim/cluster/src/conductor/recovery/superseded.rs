//! Deals with the replicas that a recovery has replaced, once their stores return.

use types::{
    admin::AdminError,
    id::{RegionId, StoreId},
    scheduler::FromScheduler,
};

use crate::{
    conductor::Conductor,
    projection::Replica,
    queue::{Event, after_ms},
};

/// A request to a replica of a recovered region to notify a replica that it has replaced.
pub(in crate::conductor) struct Notice {
    pub(in crate::conductor) sender: StoreId,
    pub(in crate::conductor) message: FromScheduler,
}

impl Conductor {
    /// Rejects a merge on `store` if a recovery is replacing one side of it, or has done so. The
    /// merged region would own keys of two generations, and be destroyed with the older one.
    pub(in crate::conductor) fn check_merge_is_current(
        &self,
        store: StoreId,
        source: RegionId,
        target: RegionId,
    ) -> Result<(), AdminError> {
        let is_superseded = [source, target]
            .into_iter()
            .filter_map(|region| self.projection.replica_on(region, store))
            .any(|replica| {
                self.projection.successor_of(replica).is_some()
                    || self
                        .recovery
                        .started
                        .iter()
                        .any(|recovery| recovery.replaces(replica.region))
            });
        if is_superseded { Err(AdminError::Superseded) } else { Ok(()) }
    }

    /// Schedules the next [`Conductor::take_superseded_notices`], if there has been a recovery.
    pub(in crate::conductor) fn schedule_superseded_notices(&mut self) {
        if self.recovery.are_notices_scheduled || self.projection.latest_generation() == 0 {
            return;
        }
        self.recovery.are_notices_scheduled = true;
        let election_timeout_ms = self.settings.election_ticks * self.settings.tick_ms;
        self.queue.push(after_ms(self.now, election_timeout_ms), Event::NotifySuperseded);
    }

    /// Returns the notices that are due, and schedules them again until all have had their effect.
    ///
    /// The conductor does not destroy an old replica itself. A notice crosses the network, so a
    /// split brain lasts as long as its partition, and proves that its sender still has the data.
    pub(in crate::conductor) fn take_superseded_notices(&mut self) -> Vec<Notice> {
        self.recovery.are_notices_scheduled = false;
        let notices: Vec<Notice> = self
            .projection
            .superseded_replicas()
            .into_iter()
            .filter(|old| self.is_up(old.store()) && !self.is_last_resort(*old))
            .flat_map(|old| self.notices_for(old))
            .collect();
        if !notices.is_empty() {
            self.schedule_superseded_notices();
        }
        notices
    }

    /// Whether `old` has keys of a later generation that has lost all of its data.
    fn is_last_resort(&self, old: Replica<'_>) -> bool {
        self.projection.current_regions().into_iter().any(|region| {
            region.epoch.generation > old.generation()
                && region.overlaps(old.region)
                && self.is_generation_lost(region)
        })
    }

    /// One notice from each running replica of the regions that have taken over keys of `old`.
    fn notices_for(&self, old: Replica<'_>) -> Vec<Notice> {
        let (Some(successor), Some(old_peer)) =
            (self.projection.successor_of(old), old.region.peer_on(old.store()))
        else {
            return Vec::new();
        };
        let mut regions = self.projection.current_regions();
        regions.retain(|region| {
            let is_newer = region.epoch.generation > old.generation();
            region.id == successor.id || (is_newer && region.overlaps(old.region))
        });
        let can_send = |store| self.is_up(store) && store != old.store();
        regions
            .into_iter()
            .flat_map(|region| self.projection.survivors(region.id, &can_send))
            .map(|replica| Notice {
                sender: replica.store(),
                message: FromScheduler::NotifySuperseded {
                    region: replica.region.id,
                    old_region: old.region.id,
                    old_generation: old.generation(),
                    old_peer,
                },
            })
            .collect()
    }
}
