//! Tracks decreases of a server's applied index, caused by a restart or by a stale snapshot.
//!
//! A rollback is not a violation. Some servers raise the index just before they apply, some stores
//! skip entries that they have applied, and a service can reject a snapshot. A rollback is reported
//! only if it does harm, and then as the cause of that harm.

use crate::anomaly::Anomaly;
use crate::cluster::{Cluster, Violation};
use crate::server::Observation;
use crate::stores::StoreViolation;

/// A decrease of the applied index that the server has not made up for yet.
#[derive(Debug, Clone, Copy)]
pub(crate) struct Rollback {
    /// The violation to report if the rollback does harm.
    violation: Violation,
    /// The index that the state machine had reached.
    reached: u64,
}

impl Rollback {
    const fn is_restart(self) -> bool {
        matches!(self.violation.anomaly, Anomaly::AppliedNotRestored { .. })
    }
}

impl Cluster {
    /// Checks whether the latest state of server `id` is a rollback. `old` is the previous state of
    /// the same incarnation, and `installs` is true if the server is installing a snapshot.
    pub(crate) fn track_rollback(&mut self, id: usize, old: Option<&Observation>, installs: bool) {
        let rollback = match old {
            None => self.rollback_by_restart(id),
            Some(old) if installs => self.rollback_by_snapshot(id, old),
            Some(_) => None,
        };
        if rollback.is_some() {
            self.servers[id].rollback = rollback;
        }
    }

    /// Returns a rollback if server `id` has started with less than it had applied and saved.
    fn rollback_by_restart(&self, id: usize) -> Option<Rollback> {
        let server = &self.servers[id];
        let now = server.current()?;
        let applied = now.applied?;
        let reached = if now.members.is_some() {
            server.saved_applied
        } else {
            // The log and the service must agree on the snapshot, because either can be ahead of
            // the snapshot on disk.
            server.service.snapshot.min(now.snapshot_index())
        };
        if applied >= reached {
            return None;
        }
        let anomaly = Anomaly::AppliedNotRestored { applied, reached };
        let violation = self.new_violation(anomaly, (now.step, now.step), (id, id));
        Some(Rollback { violation, reached })
    }

    /// Returns a rollback if the snapshot that server `id` is installing is older than `old`.
    fn rollback_by_snapshot(&self, id: usize, old: &Observation) -> Option<Rollback> {
        let now = self.servers[id].current()?;
        let applied = now.applied?;
        let index = applied.min(now.last.unwrap_or(applied));
        let reached = old.applied.unwrap_or(0);
        // The snapshot's index is not traced, but a newer snapshot raises the commit index or the
        // start of the log.
        if index.max(now.snapshot_index()) >= reached || now.commit > old.commit {
            return None;
        }
        let anomaly = Anomaly::OldSnapshot { index, commit: reached };
        let violation = self.new_violation(anomaly, (old.step, now.step), (id, id));
        Some(Rollback { violation, reached })
    }

    /// Handles the delivery of entry `index` to the service of server `id`.
    pub(crate) fn check_rollback_on_apply(&mut self, id: usize, index: u64) {
        // Before 2021, some solutions delivered their snapshot as an entry with its last index, so
        // only an earlier entry proves that the server applies entries that it has discarded.
        let is_discarded =
            |rollback: &mut Rollback| rollback.is_restart() && index < rollback.reached;
        let rollback = &mut self.servers[id].rollback;
        rollback.take_if(|rollback| index > rollback.reached);
        if let Some(rollback) = rollback.take_if(is_discarded) {
            self.violations.push(rollback.violation);
        }
    }

    /// Records the applied index that TinyKV peer `id` has persisted.
    pub(crate) fn on_applied_persisted(&mut self, id: usize, index: u64) {
        self.servers[id].saved_applied = index;
        self.servers[id].rollback.take_if(|rollback| index > rollback.reached);
    }

    /// Reports the rollback that explains `harm`, if there is one.
    pub(crate) fn blame_rollback(&mut self, harm: &Violation) {
        let id = harm.servers.1;
        let Some(rollback) = self.servers.get(id).and_then(|server| server.rollback) else {
            return;
        };
        let is_explained = match harm.anomaly {
            Anomaly::Store(
                StoreViolation::IndexDecreased { .. } | StoreViolation::AppliedAgain { .. },
            ) => true,
            Anomaly::Store(
                StoreViolation::Responds(_)
                | StoreViolation::SplitNotSaved { .. }
                | StoreViolation::MembersDiffer { .. }
                | StoreViolation::LogBeforeSnapshot { .. }
                | StoreViolation::OldSnapshot { .. },
            ) => false,
            Anomaly::Store(_) => self.has_only_old_entries(id, rollback),
            Anomaly::AppliedAgain { .. }
            | Anomaly::AppliedGap { .. }
            | Anomaly::AppliedAfterSnapshot { .. }
            | Anomaly::CommandsDiffer { .. }
            | Anomaly::CommittedLost { .. }
            | Anomaly::OthersCommittedLost { .. }
            | Anomaly::CommitBeyondLog { .. } => !rollback.is_restart(),
            _ => false,
        };
        if is_explained && self.is_certain(harm) {
            self.violations.push(rollback.violation);
            self.servers[id].rollback = None;
        }
    }

    /// Whether server `id` had already applied every entry that it can apply now.
    fn has_only_old_entries(&self, id: usize, rollback: Rollback) -> bool {
        let now = self.servers[id].current();
        now.is_some_and(|now| now.commit <= Some(rollback.reached))
    }

    /// Returns the rollback of TinyKV peer `server` if the peer can only be replaying old entries.
    pub(crate) fn replay_in_progress(&self, server: u32) -> Option<Violation> {
        let rollback = self.servers.get(server as usize)?.rollback?;
        let is_replaying = self.has_only_old_entries(server as usize, rollback);
        is_replaying.then_some(rollback.violation)
    }

    /// Returns the rollback of a running server whose next entry to apply is an old one.
    pub(crate) fn pending_rollback(&self) -> Option<Violation> {
        self.servers.iter().enumerate().find_map(|(id, server)| {
            let rollback = server.rollback?;
            let now = server.current()?;
            // A TinyKV store may skip the old entries itself and fail on a new one.
            let is_pending = now.applied < Some(rollback.reached)
                && (now.members.is_none() || self.has_only_old_entries(id, rollback));
            let is_certain = server.is_up && self.is_certain(&rollback.violation);
            (is_pending && is_certain).then_some(rollback.violation)
        })
    }
}
