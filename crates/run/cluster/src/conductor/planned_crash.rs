//! Crashes a store at a moment that the user has chosen, for example right after an append.
//!
//! The trigger is detected in the store's output or write, so the crash happens at the same event
//! on every host and in every replay.

use serde::Serialize;
use types::{
    id::{RegionId, StoreId},
    io::Output,
    raft::{LogIndex, RaftFact, Role, VoteVerdict},
    view::{CrashMoment, Fact, FactBody},
};

use super::Conductor;
use crate::{
    fault_counts::{installs_snapshot, writes_entries},
    slot::ProcessState,
};

/// A crash that happens the next time the store reaches `moment`.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize)]
pub(crate) struct PlannedCrash {
    pub(crate) moment: CrashMoment,
    /// The region and index of the last entry in the append that may trigger the crash. Cleared
    /// when that entry is committed.
    uncommitted: Option<(RegionId, LogIndex)>,
    /// Whether the store crashes when its in-flight write becomes durable.
    is_writing: bool,
}

impl PlannedCrash {
    pub(crate) const fn new(moment: CrashMoment) -> Self {
        Self { moment, uncommitted: None, is_writing: false }
    }

    fn observe_output(&mut self, output: &Output) {
        for fact in &output.facts {
            match &fact.body {
                FactBody::Raft(RaftFact::Appended { entries, .. }) => {
                    let last = entries.last().map(|entry| (fact.region, entry.index));
                    self.uncommitted = self.uncommitted.or(last);
                }
                FactBody::Raft(RaftFact::Committed { to, .. }) => {
                    let committed = self
                        .uncommitted
                        .take_if(|(region, index)| *region == fact.region && *index <= *to);
                    if committed.is_some() && self.moment == CrashMoment::AfterAppend {
                        self.is_writing = false;
                    }
                }
                _ => {}
            }
        }
        if let Some(write) = &output.write {
            self.is_writing = match self.moment {
                CrashMoment::BeforeVote => false,
                CrashMoment::AfterAppend => self.uncommitted.is_some() && writes_entries(write),
                CrashMoment::InSnapshot => installs_snapshot(write),
            };
        }
    }
}

/// Whether the store casts a vote in this output, for itself or for another candidate.
#[must_use]
pub fn has_voted(output: &Output) -> bool {
    output.facts.iter().any(|Fact { body, .. }| {
        matches!(
            body,
            FactBody::Raft(
                RaftFact::VoteDecided { verdict: VoteVerdict::Granted, pre_vote: false, .. }
                    | RaftFact::RoleChanged { role: Role::Candidate, .. }
            )
        )
    })
}

impl Conductor {
    /// Whether the store will crash if its pending output contains a vote (see [`has_voted`]). In
    /// that case, the host must not persist the output's write.
    #[must_use]
    pub fn crashes_at_vote(&self, store: StoreId) -> bool {
        self.slots.get(&store).is_some_and(|slot| slot.crashes_at_vote)
    }

    pub(crate) fn has_planned_crash(&self, store: StoreId) -> bool {
        self.slots.get(&store).is_some_and(|slot| slot.planned_crash.is_some())
    }

    /// Checks `output` against the trigger of the store's planned crash, and updates the trigger's
    /// state. Returns whether the store must crash now.
    pub(super) fn update_planned_crash(&mut self, store: StoreId, output: &Output) -> bool {
        let slot = self.slot_mut(store);
        if let Some(planned) = &mut slot.planned_crash {
            planned.observe_output(output);
        }
        slot.crashes_at_vote && has_voted(output)
    }

    /// Whether the write that has just become durable triggers the planned crash.
    pub(super) fn is_crash_due_after_write(&self, store: StoreId) -> bool {
        self.slots[&store].planned_crash.is_some_and(|planned| planned.is_writing)
    }

    pub(super) fn crash_as_planned(&mut self, store: StoreId) {
        if let Some(PlannedCrash { moment, .. }) = self.slot_mut(store).planned_crash.take() {
            self.projection.on_planned_crash(store, moment, self.now, self.event);
        }
        self.end_process(store, ProcessState::Crashed);
    }
}
