//! Unsafe recovery (PD: `unsafe remove-failed-stores`). See `docs/internals/recovery.md`.
//!
//! * [`plan`]: chooses the survivor and the new regions.
//! * [`superseded`]: keeps the replaced replicas from doing harm, and has them destroyed.
//! * [`frame`]: describes outages and recoveries for the page.

mod frame;
mod plan;
mod superseded;

use frames::{action::Misuse, recovery::RecoveryReport};
use types::{
    admin::AdminError,
    event::EventId,
    id::{RegionId, StoreId},
    io::Stop,
    recovery::RecoveryPlan,
    store::{AdminCommand, AdminRequest, Region, Reply},
    view::Fact,
};

use super::Conductor;
use crate::{
    recovery::{RecoveryContext, StartedRecovery},
    slot::{ProcessState, Slot},
};

impl Conductor {
    pub(crate) fn is_alive(&self, store: StoreId) -> bool {
        self.slots.get(&store).is_some_and(Slot::is_alive)
    }

    /// Whether the store exists and can start from its disk.
    fn has_disk(&self, store: StoreId) -> bool {
        self.slots.get(&store).is_some_and(|slot| match slot.state {
            ProcessState::Stopped(Stop::CorruptRow { .. } | Stop::InconsistentDisk { .. }) => false,
            _ => !self.recovery.corrupted.contains(&store),
        })
    }

    fn has_quorum(&self, region: RegionId) -> bool {
        self.projection.missing_voters(region, &|store| self.is_alive(store)).is_none()
    }

    /// Whether `region` descends from a recovery, and no disk has any data from that generation.
    fn is_generation_lost(&self, region: &Region) -> bool {
        self.projection.is_generation_missing(region, &|store| self.has_disk(store))
    }

    /// Whether a running store is persisting a recovery of some keys of `region`.
    fn is_recovering(&self, region: &Region) -> bool {
        self.recovery
            .started
            .iter()
            .any(|recovery| self.is_alive(recovery.survivor) && recovery.overlaps(region))
    }

    /// Sends a recovery request to the survivor of `region`.
    pub(super) fn start_recovery(&mut self, region: RegionId) -> Result<(), Misuse> {
        let recovery = self.plan_recovery(region)?;
        let command = AdminCommand::Recover(Box::new(recovery.plan));
        self.send_admin_request(recovery.survivor, AdminRequest { region, command });
        Ok(())
    }

    /// Plans a requested recovery again, now that `survivor` is about to carry it out. The lost
    /// stores may have returned and changed the region since the request was sent.
    pub(super) fn commit_to_recovery(
        &mut self,
        survivor: StoreId,
        region: RegionId,
        request: EventId,
    ) -> Result<RecoveryPlan, AdminError> {
        let plan = match self.plan_recovery(region) {
            Ok(recovery) if recovery.survivor == survivor => recovery.plan,
            Err(Misuse::HasQuorum { .. }) => return Err(AdminError::QuorumRestored),
            _ => return Err(AdminError::SurvivorChanged(survivor)),
        };
        let regions = plan.regions.clone();
        self.recovery.started.push(StartedRecovery { survivor, request, regions });
        Ok(plan)
    }

    pub(super) fn track_reply(&mut self, reply: &Reply) {
        self.recovery.on_reply(reply, self.clients.get(&reply.id.client), &self.projection);
    }

    /// Passes a fact to the recovery tracker, which must see it before the projection does.
    pub(super) fn track_recovery_fact(&mut self, store: StoreId, fact: &Fact) {
        let mut ctx = RecoveryContext {
            projection: &self.projection,
            clients: &self.clients,
            history: &mut self.history,
            now: self.now,
        };
        self.recovery.on_fact(store, fact, &mut ctx);
    }

    /// The recoveries of this segment, with all writes whose commands are still known.
    pub fn recovery_reports(&self) -> impl Iterator<Item = &RecoveryReport> {
        self.recovery.reports_of_segment()
    }
}
