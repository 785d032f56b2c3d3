//! Detects lost quorums, and plans unsafe recoveries (PD: `unsafe remove-failed-stores`).

use types::{
    action::Misuse,
    frame::RegionFrame,
    id::{RegionId, StoreId},
    io::Stop,
    recovery::{Outage, RecoveryFrame, RecoveryPlan, RecoveryReport, Writes},
    store::{AdminCommand, AdminRequest, RegionEpoch, Reply},
};

use super::Conductor;
use crate::{
    projection::quorum::Replica,
    slot::{ProcessState, Slot},
};

/// The maximum number of reports in a frame.
const MAX_FRAME_REPORTS: usize = 8;
/// The maximum number of writes that a frame lists for each count.
const MAX_FRAME_WRITES: usize = 20;

impl Conductor {
    fn is_alive(&self, store: StoreId) -> bool {
        self.slots.get(&store).is_some_and(Slot::is_alive)
    }

    /// Whether the store exists and can start from its disk.
    fn has_disk(&self, store: StoreId) -> bool {
        self.slots.get(&store).is_some_and(|slot| match slot.state {
            ProcessState::Stopped(Stop::CorruptRow { .. } | Stop::InconsistentDisk { .. }) => false,
            _ => !self.recovery.corrupted.contains(&store),
        })
    }

    /// The region's running replicas, and the one whose log is the most up to date.
    fn find_survivors(&self, region: RegionId) -> Option<(Vec<Replica<'_>>, Replica<'_>)> {
        let mut all = self.projection.survivors(region, &|store| self.is_up(store));
        // A crash can undo the split that created a peer.
        all.retain(|(_, it)| self.slots[&it.id].incarnation == it.incarnation);
        let rank = |(region, it): &Replica<'_>| {
            (region.epoch.version, it.last.term, it.last.index, it.commit)
        };
        let best = all.iter().copied().rev().max_by_key(rank)?;
        Some((all, best))
    }

    fn find_outage(&self, region: RegionId) -> Option<Outage> {
        let down = self.projection.missing_voters(region, &|store| self.is_alive(store))?;
        let gone = self.projection.missing_voters(region, &|store| self.has_disk(store));
        Some(Outage {
            region,
            is_permanent: gone.is_some(),
            missing: gone.unwrap_or(down),
            survivor: self.find_survivors(region).map(|(_, (_, best))| best.id),
        })
    }

    fn is_recovering(&self, region: RegionId) -> bool {
        self.recovery.recovering_stores(region).any(|store| self.is_alive(store))
    }

    /// Chooses the survivor and the new configuration for `region`.
    pub(super) fn plan_recovery(
        &self,
        region: RegionId,
    ) -> Result<(StoreId, RecoveryPlan), Misuse> {
        self.check_membership_change_allowed(true)?;
        if self.is_recovering(region) {
            return Err(Misuse::Recovering { region });
        }
        let all = self.projection.region_frames();
        let survivors = self.find_survivors(region);
        let (survivors, (source, best)) = survivors.ok_or(Misuse::NoSurvivor { region })?;
        let is_current = all.iter().any(|it| it.region.id == region);
        if !is_current || self.find_outage(region).is_none() {
            return Err(Misuse::HasQuorum { region });
        }
        let known = all.iter().map(|it| it.region.epoch.generation());
        let generation = known.fold(self.recovery.generation, u64::max) + 1;
        let mut regions = Vec::new();
        for (nth, newest) in all.iter().map(|it| &it.region).enumerate() {
            let mut forced = newest.clone();
            if newest.id == region {
                // A merge that the survivor has missed is undone.
                forced.start = source.start.clone();
            }
            // After a reload, the newest known version of a region may itself predate a split.
            let next = all[nth + 1..].iter().find(|it| !it.region.peers.is_empty());
            if let Some(next) = next.filter(|next| forced.contains(&next.region.start)) {
                forced.end = next.region.start.clone();
            }
            // If the survivor has missed a split, it also has the only copy of the other half.
            let is_orphan = source.contains(&forced.start)
                && (source.end.is_empty() || !forced.end.is_empty() && forced.end <= source.end)
                && newest.epoch.generation() == source.epoch.generation()
                && newest.peer_on(best.id).is_some()
                && self.find_survivors(newest.id).is_none()
                && !self.is_recovering(newest.id);
            if newest.id == region || is_orphan {
                regions.push(forced);
            }
        }
        regions.extend(self.projection.merge_partners(region, best.id));
        for forced in &mut regions {
            forced.epoch = RegionEpoch::in_generation(generation, 1);
            forced.peers.retain(|peer| survivors.iter().any(|(_, it)| it.id == peer.store));
        }
        let source = source.clone();
        Ok((best.id, RecoveryPlan { source, regions }))
    }

    pub(super) fn start_recovery(&mut self, region: RegionId) -> Result<(), Misuse> {
        let (store, plan) = self.plan_recovery(region)?;
        self.recovery.generation = plan.regions[0].epoch.generation();
        let command = AdminCommand::Recover(Box::new(plan));
        self.send_admin_request(store, AdminRequest { region, command });
        Ok(())
    }

    pub(super) fn track_reply(&mut self, reply: &Reply) {
        let client = reply.id.client;
        if self.recovery.on_reply(reply, &self.projection)
            && let Some(operation) =
                self.clients.get(&client).and_then(|it| it.unanswered.get(&reply.id))
        {
            self.recovery.invalidated.push((client, *operation));
        }
    }

    /// The recoveries of this segment, with all writes whose commands are still known.
    pub fn recovery_reports(&self) -> impl Iterator<Item = &RecoveryReport> {
        self.recovery.reports()
    }

    pub(super) fn recovery_frame(&self, regions: &[RegionFrame]) -> RecoveryFrame {
        let mut frame = RecoveryFrame::default();
        let down: Vec<StoreId> = self.stores().filter(|it| !self.is_alive(*it)).collect();
        frame.corrupt = down.iter().copied().filter(|it| !self.has_disk(*it)).collect();
        for region in regions.iter().map(|it| it.region.id) {
            let outage = self.find_outage(region);
            let is_lost = outage.as_ref().is_some_and(|it| it.is_permanent);
            // A region that has a quorum now does not depend on any store that is down.
            for &store in down.iter().filter(|_| outage.is_some() && !is_lost) {
                let has_disk = |other| other != store && self.has_disk(other);
                if self.projection.missing_voters(region, &has_disk).is_some() {
                    frame.critical.push((store, region));
                }
            }
            frame.outages.extend(outage.filter(|_| !self.is_recovering(region)));
        }
        let reports = self.recovery.reports().rev().take(MAX_FRAME_REPORTS);
        frame.reports = reports.map(|report| self.report_frame(report)).collect();
        frame.reports.reverse();
        frame
    }

    fn report_frame(&self, report: &RecoveryReport) -> RecoveryReport {
        let newest = |Writes { count, listed }: &Writes| Writes {
            count: *count,
            listed: listed[listed.len().saturating_sub(MAX_FRAME_WRITES)..].to_vec(),
        };
        let mut old = self.projection.outdated_replicas();
        old.retain(|(old, it)| {
            let mut regions = report.regions.iter();
            self.has_disk(it.id) && regions.any(|new| new.supersedes(old.epoch, &old.start))
        });
        let mut stale: Vec<StoreId> = self.stores().collect();
        stale.retain(|store| old.iter().any(|(_, it)| it.id == *store));
        let is_running = |store| stale.contains(&store) && self.is_up(store);
        let rival = old.iter().find(|it| self.projection.leads_quorum(**it, &is_running));
        RecoveryReport {
            regions: report.regions.clone(),
            lost: newest(&report.lost),
            committed: newest(&report.committed),
            tombstoned: report.tombstoned.clone(),
            rival: rival.map(|(_, it)| it.id),
            stale,
            ..*report
        }
    }
}
