//! Describes lost quorums and past recoveries for the page.

use frames::{
    RegionFrame,
    recovery::{Outage, RecoveryFrame, RecoveryReport},
};
use types::{id::StoreId, store::Region};

use crate::{
    conductor::Conductor,
    projection::Replica,
    recovery::{MAX_SHOWN_REPORTS, newest_writes},
};

impl Conductor {
    pub(in crate::conductor) fn recovery_frame(&self, regions: &[RegionFrame]) -> RecoveryFrame {
        let down: Vec<StoreId> = self.stores().filter(|store| !self.is_alive(*store)).collect();
        let mut frame = RecoveryFrame {
            corrupt: down.iter().copied().filter(|store| !self.has_disk(*store)).collect(),
            ..RecoveryFrame::default()
        };
        for RegionFrame { region, .. } in regions {
            // A region that has a quorum now does not depend on any store that is down.
            let Some(outage) = self.find_outage(region) else {
                continue;
            };
            if !outage.is_permanent {
                let critical = down.iter().filter(|store| self.needs_disk_of(region, **store));
                frame.critical.extend(critical.map(|store| (*store, region.id)));
            }
            if !self.is_recovering(region) {
                frame.outages.push(outage);
            }
        }
        let reports = self.recovery.reports().rev().take(MAX_SHOWN_REPORTS);
        frame.reports = reports.map(|report| self.report_frame(report)).collect();
        frame.reports.reverse();
        frame
    }

    fn find_outage(&self, region: &Region) -> Option<Outage> {
        let down = self.projection.missing_voters(region.id, &|store| self.is_alive(store))?;
        let gone = self.projection.missing_voters(region.id, &|store| self.has_disk(store));
        Some(Outage {
            region: region.id,
            is_permanent: gone.is_some(),
            missing: gone.unwrap_or(down),
            survivor: self.choose_survivor(region).map(|recovery| recovery.survivor),
        })
    }

    /// Whether `region` could never form a quorum again without the disk of `store`.
    fn needs_disk_of(&self, region: &Region, store: StoreId) -> bool {
        let keeps_disk = |other| other != store && self.has_disk(other);
        self.projection.missing_voters(region.id, &keeps_disk).is_some()
    }

    fn report_frame(&self, report: &RecoveryReport) -> RecoveryReport {
        let mut old = self.projection.outdated_replicas();
        old.retain(|replica| self.has_disk(replica.store()) && report.replaces(replica.region));
        let stale: Vec<StoreId> = self
            .stores()
            .filter(|store| old.iter().any(|replica| replica.store() == *store))
            .collect();
        let is_running = |store| stale.contains(&store) && self.is_up(store);
        let rival = old.iter().find(|replica| self.projection.leads_quorum(**replica, &is_running));
        RecoveryReport {
            regions: report.regions.clone(),
            lost: newest_writes(&report.lost),
            committed: newest_writes(&report.committed),
            tombstoned: report.tombstoned.clone(),
            rival: rival.map(Replica::store),
            stale,
            ..*report
        }
    }
}
