//! Actions that the page has sent and that no frame shows yet. If the user presses two keys
//! quickly, the second one must apply to the result of the first.

use crate::cluster::Cluster;
use frames::{ProcessStatus, StoreFrame, action::Action};
use protocol::RequestId;
use std::collections::HashSet;
use types::{
    id::StoreId,
    scheduler::OperatorRequest,
    settings::{SettingSpec, Settings},
    time::VirtualTime,
};

/// What the page knows about the cluster, although no frame says so.
#[derive(Debug, Clone, PartialEq, Default)]
pub(crate) struct Pending {
    actions: Vec<PendingAction>,
    /// The stores that the scheduler is draining.
    pub(crate) draining: HashSet<StoreId>,
}

/// An action that the conductor has not acknowledged, or that was applied after the latest frame.
#[derive(Debug, Clone, PartialEq)]
struct PendingAction {
    request_id: RequestId,
    action: Action,
    is_done: bool,
}

/// Tracks how long a store's worker has been unresponsive.
#[derive(Debug, Clone, Copy, PartialEq)]
pub(crate) struct Lateness {
    pub(crate) since: VirtualTime,
    pub(crate) since_real_ms: f64,
    /// Whether the delay is long enough to be shown on the stage.
    pub(crate) is_shown: bool,
    /// Whether the delay has been added to the event feed.
    pub(crate) is_reported: bool,
}

impl Pending {
    pub(crate) fn add(&mut self, request_id: RequestId, action: Action) {
        match action {
            Action::Operator { request: OperatorRequest::TakeOffline { store } } => {
                self.draining.insert(store);
            }
            Action::Operator { request: OperatorRequest::BringOnline { store } } => {
                self.draining.remove(&store);
            }
            _ => {}
        }
        self.actions.push(PendingAction { request_id, action, is_done: false });
    }

    /// Handles the conductor's response to an action. The next frame shows its result.
    pub(crate) fn acknowledge(&mut self, id: RequestId, is_accepted: bool) {
        self.actions.retain(|pending| is_accepted || pending.request_id != id);
        for pending in &mut self.actions {
            pending.is_done |= pending.request_id == id;
        }
    }

    /// Drops the actions that a new frame reflects, and returns whether there were any.
    pub(crate) fn drop_applied(&mut self) -> bool {
        self.actions.extract_if(.., |pending| pending.is_done).count() > 0
    }
}

impl<'a> Cluster<'a> {
    /// Applies `read` to the pending actions, newest first, and returns the first `Some` result.
    pub(crate) fn find_pending_action<T>(
        self,
        read: impl Fn(&'a Action) -> Option<T>,
    ) -> Option<T> {
        self.pending.actions.iter().rev().find_map(|pending| read(&pending.action))
    }

    /// The process state of a store or the scheduler, or `None` if it does not exist. A slow
    /// process is reported as `Up` until its delay is long enough to be shown.
    #[must_use]
    pub fn process_state(self, machine: StoreId) -> Option<ProcessStatus> {
        let status = match self.store(machine) {
            Some(store) => &store.status,
            None => self.scheduler_status().filter(|_| machine == StoreId::SCHEDULER)?,
        };
        let is_late = self.late_stores.get(&machine).is_some_and(|late| late.is_shown);
        let status = match status {
            ProcessStatus::Late if !is_late => &ProcessStatus::Up,
            status => status,
        };
        let pending = self.find_pending_action(|action| match action {
            Action::Crash { store } if *store == machine => Some(ProcessStatus::Crashed),
            Action::Start { store } if *store == machine => Some(ProcessStatus::Starting),
            Action::Pause { store } if *store == machine => Some(ProcessStatus::Paused),
            Action::Resume { store } if *store == machine => Some(ProcessStatus::Up),
            _ => None,
        });
        Some(pending.unwrap_or_else(|| status.clone()))
    }

    /// Whether the store is running and not paused.
    pub(crate) fn is_up(self, store: StoreId) -> bool {
        let status = self.process_state(store);
        matches!(status, Some(ProcessStatus::Up | ProcessStatus::Late))
    }

    /// Whether the store has crashed or stopped itself.
    pub(crate) fn is_down(self, store: StoreId) -> bool {
        use ProcessStatus::{Crashed, Stopped};
        matches!(self.process_state(store), Some(Crashed | Stopped(_)))
    }

    /// The name of the bug injected into a store, if any.
    #[must_use]
    pub fn injected_bug(self, shown: &'a StoreFrame) -> Option<&'a str> {
        let pending = self.find_pending_action(|action| match action {
            Action::Rule { store, name } if *store == shown.id => Some(name.as_deref()),
            _ => None,
        });
        pending.unwrap_or(shown.rules.as_deref())
    }

    /// Returns `settings` with the pending changes applied.
    pub(crate) fn with_pending_settings(self, mut settings: Settings) -> Settings {
        for pending in &self.pending.actions {
            if let Action::Set { name, value } = &pending.action
                && let Ok(spec) = SettingSpec::by_name(name)
            {
                // The cluster refuses values out of range, so they are ignored here, too.
                let _ = spec.set(&mut settings, *value);
            }
        }
        settings
    }
}
