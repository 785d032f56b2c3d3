//! Checks that servers deliver the same entries to their services, in order and exactly once.

use trace::Applied;

use crate::anomaly::Anomaly;

use crate::cluster::{AppliedCommand, Cluster};

use crate::server::Reordering;

/// Maximum number of applied commands kept for comparison.
const MAX_COMMANDS: usize = 200_000;

impl Cluster {
    pub(crate) fn on_applied(&mut self, id: usize, message: Applied, text: &[u8]) {
        let step = self.record_step(id, None, text);
        match message {
            Applied::Command { index, hash } if index > 0 => {
                self.check_apply_order(id, index, step);
                self.check_same_command(id, index, hash, step);
                self.check_rollback_on_apply(id, index);
                self.defer_commit_check(id, index, step);
                self.progress.on_applied(id, index, self.now);
            }
            Applied::Snapshot { index } => {
                self.progress.on_applied(id, index.unwrap_or(0), self.now);
                self.servers[id].service.on_snapshot(index, step);
            }
            Applied::Other => self.servers[id].service.has_unknown = true,
            Applied::Command { .. } => {}
        }
    }
    fn check_apply_order(&mut self, id: usize, index: u64, step: u32) {
        let starts_at_one = self.servers[id]
            .current()
            .is_some_and(|now| now.log.is_known() && now.log.first() == 0);
        let snapshot = self.servers[id].snapshot_index();
        let service = &mut self.servers[id].service;
        let old = *service;
        service.snapshot_at_apply = snapshot;
        service.last = Some(index);
        service.step = step;
        service.delivered_snapshot.take_if(|delivered_snapshot| index > *delivered_snapshot);
        if std::mem::take(&mut service.has_unknown) && !starts_at_one {
            return;
        }
        let steps = (if old.step > 0 { old.step } else { step }, step);
        if let Some(snapshot) = old.delivered_snapshot {
            let anomaly = if index <= snapshot {
                Anomaly::AppliedAfterSnapshot { index, snapshot }
            } else {
                self.classify_gap(id, snapshot.saturating_add(1), index)
            };
            let reordered = &mut self.servers[id].service.reordered;
            if index == snapshot.saturating_add(1) {
                *reordered = None;
            } else {
                reordered.get_or_insert(Reordering { anomaly, steps });
            }
            return;
        }
        // After a restart, all entries after the snapshot are applied again.
        let is_new = old.snapshot == 0 && starts_at_one && !old.is_restored;
        let Some(last) = old.last.or(is_new.then_some(0)) else {
            return;
        };
        let next = last.saturating_add(1);
        if index <= last {
            self.report_violation(Anomaly::AppliedAgain { index, last }, steps, (id, id));
        } else if index > next {
            self.report_violation(self.classify_gap(id, next, index), steps, (id, id));
        }
    }

    /// Returns the anomaly for a server that applied entry `index` when entry `next` was expected.
    /// If the server has a snapshot that covers `next`, the bug is that the snapshot was not
    /// delivered to the service first.
    fn classify_gap(&self, id: usize, next: u64, index: u64) -> Anomaly {
        let snapshot = self.servers[id].snapshot_index();
        if snapshot >= next && snapshot < index {
            Anomaly::AppliedBeforeSnapshot { index, snapshot }
        } else {
            Anomaly::AppliedGap { index: next, next: index }
        }
    }

    /// Handles a tester message about out-of-order applies, such as "server 2 apply out of order,
    /// expected index 300, got 310" or "server 2 applies 310 after 299".
    pub(crate) fn on_out_of_order_apply(&mut self, text: &str) {
        let after = |prefix: &str| {
            let (_, rest) = text.split_once(prefix)?;
            let digits = rest.split(|ch: char| !ch.is_ascii_digit()).next()?;
            digits.parse::<u64>().ok()
        };
        let server = after("server ");
        let latest_reordering = (0..self.servers.len())
            .filter(|id| server.is_none_or(|server| server == *id as u64))
            .filter_map(|id| Some((id, self.servers[id].service.reordered?)))
            .max_by_key(|(_, reordering)| reordering.steps);
        if let Some((id, Reordering { anomaly, steps })) = latest_reordering {
            self.report_violation(anomaly, steps, (id, id));
            return;
        }
        let (Some(id), Some(next), Some(index)) = (server, after("expected index "), after("got "))
        else {
            return;
        };
        let id = usize::try_from(id).unwrap_or(usize::MAX);
        let service = self.servers.get(id).map(|server| server.service);
        let Some(service) = service.filter(|service| service.last == Some(index)) else {
            return;
        };
        // Ignore an apparent duplicate: the tester's apply goroutine from before a restart can
        // overwrite the expected index. `check_apply_order` already detects real duplicates.
        let snapshot = self.servers[id].snapshot_index().max(service.snapshot);
        if index < next && next > snapshot.saturating_add(1) {
            return;
        }
        let anomaly = if index > next {
            self.classify_gap(id, next, index)
        } else {
            Anomaly::AppliedAgain { index, last: next.saturating_sub(1) }
        };
        self.report_violation(anomaly, (service.step, service.step), (id, id));
    }

    fn check_same_command(&mut self, id: usize, index: u64, hash: u64, step: u32) {
        if let Some(&first) = self.commands.get(&index) {
            if first.hash != hash {
                let anomaly = Anomaly::CommandsDiffer { index };
                self.report_violation(anomaly, (first.step, step), (first.server, id));
            }
        } else if self.commands.len() < MAX_COMMANDS {
            self.commands.insert(index, AppliedCommand { hash, server: id, step });
        }
    }

    /// Schedules a check for an entry that appears to have been applied before it was committed.
    /// The check waits for the next state line, because a server that applies entries while holding
    /// its lock reports its new commit index only afterward.
    fn defer_commit_check(&mut self, id: usize, index: u64, step: u32) {
        let server = &mut self.servers[id];
        let commit = server.current().and_then(|now| now.commit);
        if commit.is_some_and(|commit| commit < index) && server.early.is_none() {
            server.early = Some((index, step));
        }
    }

    /// Checks an applied entry that is still uncommitted in the server's next state. Reports a
    /// violation only if the entry is not replicated on a majority.
    pub(crate) fn check_early_apply(
        &mut self,
        id: usize,
        applied: u64,
        commit: u64,
        steps: (u32, u32),
    ) {
        let term = self.servers[id].current().and_then(|now| now.log.term(applied));
        if let Some(term) = term
            && self.replica_count_if_minority(id, applied, term).is_some()
        {
            let anomaly = Anomaly::AppliedBeyondCommit { applied, commit };
            self.report_violation(anomaly, steps, (id, id));
        }
    }
}
