//! TinyKV-specific parts of a run: the scheduler, stores without peers, and operations.

use frames::{Frame, ProcessStatus, action::Action};
use types::{
    raft::Preset,
    time::VirtualTime,
    verdict::{Invariant, Violation},
};

use crate::{
    message::{INSTANT_LATENCY_US, clamp_for_js, store_id},
    run::{MessageRecord, Place, TraceRun},
    world::World,
};

impl TraceRun {
    /// Whether this is a TinyKV run.
    pub(crate) fn is_tinykv(&self) -> bool {
        !self.history.status_changes.is_empty()
    }

    /// Adds TinyKV-specific state to `frame`: the scheduler, and whether each store is running. A
    /// store can be running even if it has no peers.
    pub(crate) fn add_tinykv_state(&self, frame: &mut Frame, world: &World) {
        if !self.is_tinykv() {
            return;
        }
        frame.scheduler = Some(ProcessStatus::Up);
        frame.settings.preset = Preset::TinyKv;
        // The trace does not include the split threshold, so leave it unset.
        frame.settings.region_max_bytes = 0;
        frame.regions.sort_by(|a, b| a.region.start.cmp(&b.region.start));
        for (id, shown) in self.stores().iter().zip(&mut frame.stores) {
            let is_up = if world.runs_peer_on(*id) {
                Some(true)
            } else {
                self.history.is_up(*id, frame.now.get())
            };
            let Some(is_up) = is_up else {
                continue;
            };
            let status = if is_up { ProcessStatus::Up } else { ProcessStatus::Crashed };
            if shown.status != status {
                shown.status = status;
                shown.peer = None;
            }
        }
    }

    /// Whether a message is still in flight at `now`. A TinyKV store can discard a message without
    /// the trace recording it, so a message with no recorded outcome counts as in flight only until
    /// its expected arrival time.
    pub(crate) fn is_in_flight(&self, record: &MessageRecord, now: VirtualTime) -> bool {
        let due = record.sent.us + record.latency_us.unwrap_or(INSTANT_LATENCY_US);
        !self.is_tinykv() || record.end.is_some() || now.get() <= due
    }

    /// Store crashes and restarts, and the user's region operations, in no particular order.
    pub(crate) fn store_actions(&self) -> impl Iterator<Item = (VirtualTime, Place, Action)> {
        let status_changes = self.history.status_changes.iter().filter_map(|change| {
            let before = self.history.is_up(change.store, change.us.saturating_sub(1));
            let store = store_id(change.store);
            let action = if change.is_up {
                before.map(|_| Action::Start { store })?
            } else {
                Action::Crash { store }
            };
            Some((change.us, action))
        });
        let operations = self
            .history
            .operations
            .iter()
            .filter(|operation| !matches!(operation.action, Action::Submit { .. }))
            .map(|operation| (operation.started_us, operation.action.clone()));
        status_changes.chain(operations).map(|(us, action)| {
            let at = VirtualTime::new(clamp_for_js(us));
            (at, self.position_after_time(at), action)
        })
    }

    /// Whether the store start or stop requested by `action` is still pending.
    pub(crate) fn is_store_change_pending(&self, action: &Action) -> bool {
        let (store, is_up) = match action {
            Action::Crash { store } => (store, false),
            Action::Start { store } => (store, true),
            _ => return false,
        };
        let store = u32::try_from(store.get()).unwrap_or(u32::MAX);
        self.history.is_up(store, u64::MAX) == Some(!is_up)
    }

    /// Attributes a linearizability violation to the store that sent the wrong response, because
    /// the checker only knows which client received it.
    pub(crate) fn attribute_to_store(&self, mut violation: Violation) -> Violation {
        if violation.invariant == Invariant::Linearizable
            && let Some(operation) = self.history.operations.iter().rfind(|operation| {
                operation.end.as_ref().is_some_and(|end| end.us == violation.moment.at.get())
            })
            && let Some((_, last_store)) = operation.attempts.last()
        {
            violation.store = store_id(*last_store);
        }
        violation
    }
}
