//! The damage that a cluster has taken. It is saved for the page, and does not affect the run.

use frames::{
    Incident,
    recovery::{RecoveryReport, Writes},
};
use serde::{Deserialize, Serialize};
use types::codec;

use super::MAX_COUNTER_VALUE;
use crate::recovery::{MAX_SHOWN_REPORTS, UiWrites, newest_writes};

pub(crate) const MAX_INCIDENTS: usize = 32;
/// A report only counts a write that is larger than this, because it is saved every second.
const MAX_LISTED_WRITE_BYTES: usize = 1_024;

/// Destructive actions, failed checks, and the consequences of unsafe recoveries.
#[derive(Debug, Clone, PartialEq, Eq, Default, Serialize, Deserialize)]
pub struct SavedDamage {
    pub(crate) incidents: Vec<Incident>,
    pub(crate) reports: Vec<RecoveryReport>,
    pub(crate) ui_writes: UiWrites,
}

impl SavedDamage {
    pub(crate) fn new<'a>(
        incidents: Vec<Incident>,
        reports: impl DoubleEndedIterator<Item = &'a RecoveryReport>,
        ui_writes: &UiWrites,
    ) -> Self {
        let shorten = |report: &RecoveryReport| RecoveryReport {
            regions: report.regions.clone(),
            lost: small_writes(&report.lost),
            committed: small_writes(&report.committed),
            stale: Vec::new(),
            tombstoned: report.tombstoned.clone(),
            ..*report
        };
        let mut reports: Vec<_> = reports.rev().take(MAX_SHOWN_REPORTS).map(shorten).collect();
        reports.reverse();
        Self { incidents, reports, ui_writes: ui_writes.clone() }
    }

    pub(crate) fn is_empty(&self) -> bool {
        *self == Self::default()
    }

    pub(crate) fn is_valid(&self) -> bool {
        self.incidents.len() <= MAX_INCIDENTS
            && self.reports.len() <= MAX_SHOWN_REPORTS
            && self.reports.iter().all(|report| report.lost.count < MAX_COUNTER_VALUE)
    }
}

fn small_writes(writes: &Writes) -> Writes {
    let mut newest = newest_writes(writes);
    newest.listed.retain(|write| codec::with_encoded(write, <[u8]>::len) <= MAX_LISTED_WRITE_BYTES);
    newest
}
