//! Keeps the events of a simulated host for later, or checks them at once.

use invariants::{Counts, Moment, Observation, Violation};
use types::{
    disk::DiskWrite,
    id::StoreId,
    io::Stop,
    scheduler::RouteReply,
    store::{Reply, Request, StoreMessage},
    view::Fact,
};

use crate::{
    checker_adapter::{CheckerAdapter, changes, data_change},
    conductor::Conductor,
    host_event::{HostEvent, Observed},
    node::Node,
};

/// Checks the events as they happen. It stops at the first violation, because later ones may only
/// be its consequences.
#[derive(Debug, Clone)]
struct LiveCheck {
    checker: CheckerAdapter,
    violation: Option<Box<Violation>>,
}

impl LiveCheck {
    fn observe(&mut self, moment: Moment, store: StoreId, observation: Observation<'_>) {
        if self.violation.is_none() {
            self.violation = self.checker.observe(moment, store, observation).err();
        }
    }
}

/// The events of a host. By default, they are neither kept nor checked.
#[derive(Debug, Clone, Default)]
pub(super) struct EventLog {
    is_kept: bool,
    kept: Vec<Observed>,
    live_check: Option<Box<LiveCheck>>,
}

impl EventLog {
    pub(super) fn new(is_kept: bool) -> Self {
        Self {
            is_kept,
            ..Self::default()
        }
    }

    /// Checks all events from now on.
    pub(super) fn watch(&mut self, checker: CheckerAdapter) {
        let violation = None;
        self.live_check = Some(Box::new(LiveCheck { checker, violation }));
    }

    pub(super) fn violation(&self) -> Option<&Violation> {
        self.live_check.as_ref()?.violation.as_deref()
    }

    pub(super) fn counts(&self) -> Option<Counts> {
        Some(self.live_check.as_ref()?.checker.counts())
    }

    /// The kept events since the last call.
    pub(super) fn take(&mut self) -> Vec<Observed> {
        std::mem::take(&mut self.kept)
    }

    /// A log for the events that belong to the conductor's current event.
    pub(super) fn call_log(&mut self, conductor: &Conductor) -> CallLog<'_> {
        CallLog {
            moment: Moment {
                at: conductor.now(),
                event: conductor.event(),
            },
            kept: self.is_kept.then_some(&mut self.kept),
            live_check: self.live_check.as_deref_mut(),
        }
    }
}

pub(super) struct CallLog<'a> {
    moment: Moment,
    kept: Option<&'a mut Vec<Observed>>,
    live_check: Option<&'a mut LiveCheck>,
}

impl CallLog<'_> {
    pub(super) fn fact(&mut self, store: StoreId, fact: &Fact) {
        self.check(store, Observation::Fact(fact));
        self.keep(store, || HostEvent::Fact(fact.clone()));
    }

    pub(super) fn sent(&mut self, store: StoreId, message: &StoreMessage) {
        self.check(store, Observation::Sent(message));
        self.keep(store, || HostEvent::Sent(message.clone()));
    }

    pub(super) fn asked(&mut self, store: StoreId, request: &Request) {
        self.check(store, Observation::Asked(request));
        self.keep(store, || HostEvent::Asked(request.clone()));
    }

    pub(super) fn answered(&mut self, store: StoreId, reply: &Reply) {
        self.check(store, Observation::Answered(reply));
        self.keep(store, || HostEvent::Answered(reply.clone()));
    }

    pub(super) fn routed(&mut self, store: StoreId, reply: &RouteReply) {
        self.check(store, Observation::Routed(reply));
        self.keep(store, || HostEvent::Routed(reply.clone()));
    }

    pub(super) fn written(&mut self, store: StoreId, write: &DiskWrite) {
        if self.kept.is_none() && self.live_check.is_none() {
            return;
        }
        for change in changes(write) {
            self.check(store, Observation::Disk(&change));
            self.keep(store, || HostEvent::Written(change));
        }
        let change = data_change(write);
        self.check(store, Observation::Data(&change));
        self.keep(store, || HostEvent::Data(change));
    }

    /// Checks what leaders know about their followers. This is not kept, because it would be much
    /// data. Tests that keep the events ask the nodes themselves.
    pub(super) fn check_progress(&mut self, store: StoreId, node: &impl Node) {
        if self.live_check.is_some() {
            node.probe_progress(&mut |told| self.check(store, Observation::Progress(told)));
        }
    }

    /// Not checked, because [`CallLog::down`] follows.
    pub(super) fn stopped(&mut self, store: StoreId, stop: &Stop) {
        self.keep(store, || HostEvent::Stopped(stop.clone()));
    }

    pub(super) fn down(&mut self, store: StoreId) {
        self.check(store, Observation::Down);
        self.keep(store, || HostEvent::Down);
    }

    fn check(&mut self, store: StoreId, observation: Observation<'_>) {
        if let Some(live_check) = &mut self.live_check {
            live_check.observe(self.moment, store, observation);
        }
    }

    fn keep(&mut self, store: StoreId, host_event: impl FnOnce() -> HostEvent) {
        let Moment { at, event } = self.moment;
        if let Some(kept) = &mut self.kept {
            let host_event = host_event();
            kept.push(Observed {
                store,
                at,
                event,
                host_event,
            });
        }
    }
}
