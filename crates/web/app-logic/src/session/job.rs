//! The replay jobs that the user is waiting for.

use protocol::{ReplayJob, RequestId, ToConductor};

use crate::{
    Effect,
    session::{Session, requests::Purpose},
};

impl Purpose {
    /// Whether the request's result will replace the displayed run or time.
    const fn changes_view(&self) -> bool {
        matches!(self, Self::OpenRun | Self::Compare | Self::Schedule | Self::Moves)
    }

    /// Whether the request is a replay job that the user is waiting for.
    pub(crate) const fn is_job(&self) -> bool {
        let is_about_moment = matches!(
            self,
            Self::Moment | Self::Why | Self::Steps | Self::Share | Self::Scenario | Self::Branch
        );
        self.changes_view() || is_about_moment
    }
}

impl Session {
    /// Registers a request for `purpose`, and returns the effect that starts its replay job.
    pub(crate) fn request_job(&mut self, purpose: Purpose, job: ReplayJob) -> Effect {
        let id = self.new_request(purpose);
        Effect::send(ToConductor::Replay { id, job })
    }

    /// The request id of the most recent replay job that the user is waiting for.
    #[must_use]
    pub fn pending_job(&self) -> Option<RequestId> {
        self.requests.queries.iter().rev().find(|(_, purpose)| purpose.is_job()).map(|(id, _)| *id)
    }

    /// Whether a pending replay job will replace the displayed run or time when it completes.
    pub(crate) fn has_pending_view_job(&self) -> bool {
        self.requests.queries.values().any(Purpose::changes_view)
    }
}
