//! Represents unsafe recoveries in the client history, so that the linearizability checker accepts
//! their damage and nothing else.
//!
//! A recovery is one write that sets the damaged keys to the survivor's values. All other keys, and
//! all later operations, are checked as usual.

use std::collections::{BTreeMap, BTreeSet};

use frames::OperationState;
use types::{
    id::{ClientId, OperationId},
    store::{Change, Command, CommandResult, Request},
    time::VirtualTime,
};

use super::{RecoveryContext, ledger::Damage};
use crate::workload::{History, HistoryEvent};

/// The client to which the history attributes the changes that recoveries make.
const RECOVERY_CLIENT: ClientId = ClientId::ZERO;

/// How the history changes the result that a client receives.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Correction {
    /// The operation may or may not have had an effect that the new generation keeps.
    Unknown,
    /// Only replaced replicas have seen the operation.
    NoEffect,
    /// The history completes the operation at the recovery, in an event that is yet to be taken.
    Completing,
    /// The history has completed the operation, so the client's own result comes too late.
    Completed,
}

#[derive(Debug, Clone, Default)]
pub(super) struct HistoryEditor {
    corrections: BTreeMap<(ClientId, OperationId), Correction>,
    /// The session operations, by client and sequence number, that may return a result from before
    /// a recovery.
    unreliable: BTreeSet<(ClientId, u64)>,
    last_operation: OperationId,
}

/// The result of a write that does not depend on the key's value.
const fn unconditional_result(command: &Command) -> Option<CommandResult> {
    match command {
        Command::Put { .. } => Some(CommandResult::Put),
        Command::Delete { .. } => Some(CommandResult::Delete),
        Command::Append { .. } => Some(CommandResult::Append),
        Command::Batch { .. } => Some(CommandResult::Batch),
        _ => None,
    }
}

impl HistoryEditor {
    /// Changes the result of an unresolved operation, unless it has a correction already.
    pub(super) fn correct(
        &mut self,
        client: ClientId,
        operation: OperationId,
        correction: Correction,
    ) {
        self.corrections.entry((client, operation)).or_insert(correction);
    }

    pub(super) fn is_result_unreliable(&self, request: &Request) -> bool {
        request.session.is_some_and(|seq| self.unreliable.contains(&(request.id.client, seq)))
    }

    /// Marks the last operation of each recovered session. The recovery may have executed it in an
    /// uncommitted log, on a state that the history never had, and a retry returns that result.
    pub(super) fn distrust_recorded_results(&mut self, sessions: &[(ClientId, u64)]) {
        self.unreliable.extend(sessions);
    }

    /// Adds a recovery that sets `changes` to the history.
    pub(super) fn record_recovery(
        &mut self,
        changes: Vec<Change>,
        damage: &Damage,
        ctx: &mut RecoveryContext<'_>,
    ) {
        for request in &damage.executed {
            if let Some(result) = unconditional_result(&request.command) {
                self.complete_before_recovery(request, result, ctx);
            }
        }
        let now = ctx.now;
        if !changes.is_empty() {
            let done = OperationState::Done { at: now, result: CommandResult::Batch };
            self.record_operation(Command::Batch { changes }, done, ctx);
        }
        for request in &damage.repeatable {
            let unknown = OperationState::Unknown { since: now };
            self.record_operation(request.command.clone(), unknown, ctx);
            self.unreliable.extend(request.session.map(|seq| (request.id.client, seq)));
        }
    }

    /// Completes an open operation whose effect the recovered data includes. If it stayed open, the
    /// checker could place it after the recovery, and would miss a second execution.
    fn complete_before_recovery(
        &mut self,
        request: &Request,
        result: CommandResult,
        ctx: &mut RecoveryContext<'_>,
    ) {
        let client = request.id.client;
        let operation =
            ctx.clients.get(&client).and_then(|client| client.unresolved_operation(request.id));
        let Some(operation) = operation else {
            return;
        };
        let correction = self.corrections.entry((client, operation)).or_insert(Correction::Unknown);
        if matches!(correction, Correction::Completing | Correction::Completed) {
            return;
        }
        *correction = Correction::Completing;
        // Operations that meet at one instant count as concurrent.
        let at = VirtualTime::new(ctx.now.get().saturating_sub(1));
        let state = OperationState::Done { at, result };
        ctx.history.push(HistoryEvent::Returned { client, operation, at, state });
    }

    fn record_operation(
        &mut self,
        command: Command,
        state: OperationState,
        ctx: &mut RecoveryContext<'_>,
    ) {
        self.last_operation = self.last_operation.next();
        let client = RECOVERY_CLIENT;
        let operation = self.last_operation;
        let at = ctx.now;
        ctx.history.push(HistoryEvent::Invoked { client, operation, at, command });
        ctx.history.push(HistoryEvent::Returned { client, operation, at, state });
    }

    /// Applies the corrections to the events in `history`.
    pub(super) fn apply_corrections(&mut self, history: &mut History) {
        if !self.corrections.is_empty() {
            history.events.retain_mut(|event| self.correct_event(event));
        }
    }

    /// Applies the correction for `event`, if any, and returns whether the event stays.
    fn correct_event(&mut self, event: &mut HistoryEvent) -> bool {
        let HistoryEvent::Returned { client, operation, at, state } = event else {
            return true;
        };
        let id = (*client, *operation);
        let Some(&correction) = self.corrections.get(&id) else {
            return true;
        };
        if !matches!(state, OperationState::Done { .. }) {
            return correction != Correction::Completed;
        }
        self.corrections.remove(&id);
        match correction {
            Correction::Unknown => *state = OperationState::Unknown { since: *at },
            Correction::NoEffect => *state = OperationState::NeverSent { at: *at },
            Correction::Completing => drop(self.corrections.insert(id, Correction::Completed)),
            Correction::Completed => return false,
        }
        true
    }
}
