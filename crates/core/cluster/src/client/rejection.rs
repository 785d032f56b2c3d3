//! The client's retry policy for failed attempts.

use types::{
    action::OperationId,
    frame::OperationState,
    store::{Command, ReplyError},
};

use super::{Client, ClientContext, has_session};

/// The number of rejections per operation for which a leader hint is followed without backoff.
const IMMEDIATE_HINT_RETRIES: u32 = 3;

/// Why an attempt failed.
pub(super) enum Rejection {
    /// The store has no running process.
    ConnectionRefused,
    Error(ReplyError),
}

impl Client {
    /// Handles a failed attempt. The first matching row applies:
    ///
    /// | State | Rejection | Outcome |
    /// | --- | --- | --- |
    /// | open, with session | undetermined | resend; the session prevents duplicates |
    /// | open | undetermined | unknown |
    /// | unknown | any, but an attempt may take effect | stays unknown |
    /// | unknown | an error | failed |
    /// | unknown | connection refused | never sent |
    /// | open, fixed store | not leader, stale command; no attempt may take effect | failed |
    /// | open | a final error | failed, or unknown if an earlier attempt may take effect |
    /// | open | any other | retry |
    /// | finished | any | unchanged |
    ///
    /// *Undetermined* covers `Undetermined` and `SessionAhead`: the command may have taken effect.
    pub(super) fn refused(
        &mut self,
        id: OperationId,
        refusal: Rejection,
        ctx: &mut ClientContext<'_>,
    ) {
        let Some(operation) = self.operations.get_mut(&id) else {
            return;
        };
        let at = ctx.now;
        // Only a session resends an operation while an earlier attempt is unanswered.
        let is_sent = self.unanswered.values().any(|open| *open == id);
        let is_undetermined = matches!(
            refusal,
            Rejection::Error(ReplyError::Undetermined { .. } | ReplyError::SessionAhead { .. })
        );
        operation.is_undetermined |= is_undetermined;
        let may_take_effect = is_sent || operation.is_undetermined;
        let is_final = is_final(&operation.frame.command, &refusal);
        match (&operation.frame.state, refusal) {
            (OperationState::Open, _) if is_undetermined && has_session(ctx) => {
                self.send(id, ctx);
            }
            (OperationState::Open, _) if is_undetermined => {
                self.settle(id, OperationState::Unknown { since: at }, ctx);
            }
            (OperationState::Unknown { .. }, _) if may_take_effect => {}
            (OperationState::Unknown { .. }, Rejection::Error(error)) => {
                self.settle(id, OperationState::Failed { at, error }, ctx);
            }
            (OperationState::Unknown { .. }, Rejection::ConnectionRefused) => {
                self.settle(id, OperationState::NeverSent { at }, ctx);
            }
            // The user chose the store, so leave any retry to them. Later writes may have changed
            // the key.
            (
                OperationState::Open,
                Rejection::Error(
                    error @ (ReplyError::NotLeader { .. } | ReplyError::StaleCommand { .. }),
                ),
            ) if operation.frame.via.is_some() && !may_take_effect => {
                self.settle(id, OperationState::Failed { at, error }, ctx);
            }
            (OperationState::Open, Rejection::Error(error)) if is_final => {
                let state = if may_take_effect {
                    OperationState::Unknown { since: at }
                } else {
                    OperationState::Failed { at, error }
                };
                self.settle(id, state, ctx);
            }
            (OperationState::Open, refusal) => self.try_again(id, &refusal, ctx),
            _ => {}
        }
    }

    /// Retries an operation: immediately if the rejection named another leader or newer regions,
    /// and after a backoff otherwise.
    fn try_again(&mut self, id: OperationId, refusal: &Rejection, ctx: &mut ClientContext<'_>) {
        let is_refused = !self.unanswered.values().any(|open| *open == id);
        let operation = self.operations.get_mut(&id);
        let operation = operation.expect("an open operation is kept");
        operation.refusals += 1;
        if let Rejection::Error(ReplyError::EpochNotMatch { .. }) = refusal {
            let known = self.routes.find(operation.command().key());
            let is_newer = known.is_some_and(|known| known.region.epoch != operation.epoch);
            // A newer epoch is progress, so it does not count toward the next search.
            operation.refusals_at_search += u32::from(is_newer);
        }
        // No earlier attempt can still take effect, so start a fresh deadline.
        if is_refused && std::mem::take(&mut operation.is_overdue) {
            self.reset_deadline(id, ctx);
        }
        let operation = &self.operations[&id];
        let is_sent_at_once = match refusal {
            Rejection::Error(ReplyError::NotLeader { leader, .. }) => {
                let known = self.routes.leader(operation.region);
                let is_named = leader.is_some_and(|peer| known == Some(peer.store));
                is_named && operation.refusals <= IMMEDIATE_HINT_RETRIES
            }
            // The store just reported its current regions. If the route did not change, the store
            // is stale, so back off.
            Rejection::Error(ReplyError::EpochNotMatch { .. }) => {
                let known = self.routes.find(operation.command().key());
                let asked = (operation.region, operation.epoch);
                known.is_none_or(|known| (known.region.id, known.region.epoch) != asked)
            }
            _ => false,
        };
        if is_sent_at_once {
            self.send(id, ctx);
            return;
        }
        let pause = operation.backoff_ms();
        self.send_after(id, pause, ctx);
    }
}

/// Whether the command itself caused the rejection, in which case every store would reject it.
const fn is_final(command: &Command, refusal: &Rejection) -> bool {
    match refusal {
        Rejection::Error(ReplyError::ValueTooLong { .. }) => true,
        // The region was looked up by the batch's first key, so another key must be out of range.
        Rejection::Error(ReplyError::KeyNotInRegion { .. }) => {
            matches!(command, Command::Batch { .. })
        }
        _ => false,
    }
}
