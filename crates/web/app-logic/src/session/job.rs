//! Tracks and cancels the replay jobs that the user is waiting for. A job must not change the view
//! after the user has navigated away.

use protocol::{Goal, ReplayJob, RequestId, ToConductor};

use crate::{
    Effect, Model, Overlay,
    session::{Session, requests::Purpose},
};

impl Purpose {
    /// Whether the request's result will replace the displayed run or time.
    const fn changes_view(&self) -> bool {
        matches!(self, Self::OpenRun | Self::Compare | Self::Schedule)
    }

    /// Whether the request is a replay job that the user is waiting for.
    const fn is_job(&self) -> bool {
        let is_about_moment =
            matches!(self, Self::Moment | Self::Why | Self::Share | Self::Scenario | Self::Branch);
        self.changes_view() || is_about_moment
    }
}

impl Model {
    /// Cancels jobs that would replace the view, because the user is navigating away.
    pub(crate) fn cancel_view_jobs(&mut self) -> Vec<Effect> {
        match self.session.has_pending_view_job() {
            true => self.cancel_jobs(),
            false => Vec::new(),
        }
    }

    /// Cancels all jobs. If a seek was pending, the page returns to the present.
    pub(crate) fn cancel_jobs(&mut self) -> Vec<Effect> {
        let mut effects = self.terminate_replay_worker();
        let shown = self.session.frame.as_ref().filter(|_| self.session.past.is_some());
        let shown = shown.map(|frame| (Goal::Time(frame.now), frame.region.id));
        if self.session.is_seeking() {
            effects.extend(self.go_live());
        } else if let Some((moment, region)) = shown {
            // The new replay worker has no position yet, so seek it to the shown moment.
            effects.extend(self.session.request_seek(moment, region));
        }
        effects
    }

    /// Terminates the replay worker and drops the pending jobs.
    pub(crate) fn terminate_replay_worker(&mut self) -> Vec<Effect> {
        let opens_run = self.session.is_opening_run();
        let is_sharing = self.session.requests.is_pending(&Purpose::Share);
        if is_sharing && self.overlay == Some(Overlay::Share) {
            self.overlay = None;
        }
        self.session.requests.queries.retain(|_, purpose| !purpose.is_job());
        self.session.requests.job_at = None;
        self.course.open.take_if(|open| open.run.is_none());
        self.findings.why.take_if(|why| why.reasons.is_none());
        let ends = [Some(ToConductor::EndReplay), opens_run.then_some(ToConductor::EndWatch)];
        ends.into_iter().flatten().map(Effect::send).collect()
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
        let mut jobs = self.requests.queries.iter().rev();
        jobs.find(|(_, purpose)| purpose.is_job()).map(|(id, _)| *id)
    }

    /// Whether a pending replay job will replace the displayed run or time when it completes.
    pub(crate) fn has_pending_view_job(&self) -> bool {
        self.requests.queries.values().any(Purpose::changes_view)
    }
}
