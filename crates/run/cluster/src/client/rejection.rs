//! The client's retry policy for failed attempts.

use frames::OperationState;
use types::{
    id::OperationId,
    store::{Command, ReplyError},
};

use super::{Client, ClientContext, has_session};

/// How many times an operation follows a leader hint immediately. After this many rejections, the
/// client backs off before each retry.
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
    /// | open, fixed replica | any but a new route | as for a final error; never sent if refused |
    /// | open | any other | retry |
    /// | finished | any | unchanged |
    ///
    /// *Undetermined* covers `Undetermined` and `SessionAhead`: the command may have taken effect.
    pub(super) fn on_rejection(
        &mut self,
        id: OperationId,
        rejection: Rejection,
        ctx: &mut ClientContext<'_>,
    ) {
        let Some(operation) = self.operations.get_mut(&id) else {
            return;
        };
        let at = ctx.now;
        // An earlier attempt can still be unanswered only if the client has a session, because only
        // then does it resend without waiting for a reply.
        let has_pending_attempt = self.unanswered.values().any(|open| *open == id);
        let is_undetermined = matches!(
            rejection,
            Rejection::Error(ReplyError::Undetermined { .. } | ReplyError::SessionAhead { .. })
        );
        operation.is_undetermined |= is_undetermined;
        let may_take_effect = has_pending_attempt || operation.is_undetermined;
        let is_non_retryable = is_non_retryable(&operation.frame.command, &rejection)
            || operation.is_refused_by_replica(&rejection);
        match (&operation.frame.state, rejection) {
            (OperationState::Open, _) if is_undetermined && has_session(ctx) => {
                self.send(id, ctx);
            }
            (OperationState::Open, _) if is_undetermined => {
                self.finish(id, OperationState::Unknown { since: at }, ctx);
            }
            (OperationState::Unknown { .. }, _) if may_take_effect => {}
            (OperationState::Unknown { .. }, Rejection::Error(error)) => {
                self.finish(id, OperationState::Failed { at, error }, ctx);
            }
            (OperationState::Unknown { .. }, Rejection::ConnectionRefused) => {
                self.finish(id, OperationState::NeverSent { at }, ctx);
            }
            // The user chose the store, so report the failure instead of retrying. An automatic
            // retry could overwrite a value that was written in the meantime.
            (
                OperationState::Open,
                Rejection::Error(
                    error @ (ReplyError::NotLeader { .. } | ReplyError::StaleCommand { .. }),
                ),
            ) if operation.frame.via.is_some() && !may_take_effect => {
                self.finish(id, OperationState::Failed { at, error }, ctx);
            }
            (OperationState::Open, rejection) if is_non_retryable => {
                let state = match rejection {
                    _ if may_take_effect => OperationState::Unknown { since: at },
                    Rejection::Error(error) => OperationState::Failed { at, error },
                    Rejection::ConnectionRefused => OperationState::NeverSent { at },
                };
                self.finish(id, state, ctx);
            }
            (OperationState::Open, rejection) => self.schedule_retry(id, &rejection, ctx),
            _ => {}
        }
    }

    /// Retries an operation: immediately if the rejection named another leader or newer regions,
    /// and after a backoff otherwise.
    fn schedule_retry(
        &mut self,
        id: OperationId,
        rejection: &Rejection,
        ctx: &mut ClientContext<'_>,
    ) {
        let is_fully_rejected = !self.unanswered.values().any(|open| *open == id);
        let operation = self.operations.get_mut(&id).expect("open operation is tracked");
        operation.rejections += 1;
        if let Rejection::Error(ReplyError::EpochNotMatch { .. }) = rejection {
            let cached = self.routes.find(operation.command().key());
            let is_newer = cached.is_some_and(|cached| cached.region.epoch != operation.epoch);
            // Learning a newer epoch is progress, so this rejection does not count toward the limit
            // that triggers the next leader search.
            operation.rejections_at_search += u32::from(is_newer);
        }
        // No earlier attempt can still take effect, so start a fresh deadline.
        if is_fully_rejected && std::mem::take(&mut operation.is_overdue) {
            self.reset_deadline(id, ctx);
        }
        let operation = &self.operations[&id];
        let retry_now = match rejection {
            Rejection::Error(ReplyError::NotLeader { leader, .. }) => {
                let cached = self.routes.leader(operation.region);
                let has_hint = leader.is_some_and(|peer| cached == Some(peer.store));
                has_hint && operation.rejections <= IMMEDIATE_HINT_RETRIES
            }
            // The store just reported its current regions. If the route did not change, the store
            // is stale, so back off.
            Rejection::Error(ReplyError::EpochNotMatch { .. }) => {
                let cached = self.routes.find(operation.command().key());
                let attempted = (operation.region, operation.epoch);
                cached.is_none_or(|cached| (cached.region.id, cached.region.epoch) != attempted)
            }
            _ => false,
        };
        if retry_now {
            self.send(id, ctx);
            return;
        }
        let backoff_ms = operation.backoff_ms();
        self.schedule_send_in_ms(id, backoff_ms, ctx);
    }
}

/// Whether the command itself caused the rejection, in which case every store would reject it.
const fn is_non_retryable(command: &Command, rejection: &Rejection) -> bool {
    match rejection {
        Rejection::Error(ReplyError::ValueTooLong { .. }) => true,
        // The region was looked up by the batch's first key, so another key must be out of range.
        Rejection::Error(ReplyError::KeyNotInRegion { .. }) => {
            matches!(command, Command::Batch { .. })
        }
        _ => false,
    }
}
