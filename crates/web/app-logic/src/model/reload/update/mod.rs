//! Restores the view state after a reload, and saves a challenge's run so that it survives one.

use protocol::{BUILT_IN_SCENARIOS, Goal, OtherRun, ReplayJob, ReplayMoment};

use crate::{
    Model, Page,
    model::reload::{Reload, SaveRequest, ShownMoment, ShownRecording, ViewState},
    run::{
        ChallengeRun, NamedRun, Opening, Phase, Session, Standing, is_same_instant,
        opening::{self, Restored, Resumed},
        queries::Purpose,
    },
};

/// How often a running challenge is saved while the user is idle, in real milliseconds.
const SAVE_INTERVAL_MS: f64 = 2_000.0;

impl Model {
    /// Starts restoring the view state that was saved before a reload. Call this before the first
    /// event.
    pub fn restore_view_state(&mut self, mut saved: ViewState) {
        let page = &mut self.page;
        // An embed starts as configured, unless that would discard the moves of a challenge.
        if page.session.setup.embed && saved.challenge.is_none() {
            return;
        }
        page.side_panel = saved.layout.side_panel;
        page.inspector.sections.clone_from(&saved.layout.sections);
        page.stage.mode = saved.layout.stage;
        page.guide.done.clone_from(&saved.guide);
        // The URL has a lesson's step, which determines the cluster's state.
        let session = &mut page.session;
        if session.origin.lesson().is_some() {
            return;
        }

        let moment = saved.moment.take_if(|moment| moment.recording.is_some());
        if let Some(ShownMoment {
            recording: Some(ShownRecording { scenario: Some(id), .. }), ..
        }) = &moment
            && BUILT_IN_SCENARIOS.contains(&id.as_str())
            && !session.can_restore_moves()
        {
            session.deferred.run = Some(NamedRun::Run(OtherRun::BuiltIn(id.clone())));
        }
        let ViewState { is_paused, speed, region, .. } = saved;
        session.deferred.restored = Some(Restored { is_paused, speed: speed.clamped(), region });
        if saved.challenge.is_some() && session.can_restore_moves() {
            session.saved_moves.clone_from(&saved.challenge);
            session.resumed = Some(Resumed::Moves);
        }
        self.reload = Reload { pending: Some(saved), moment, ..Reload::default() };
    }

    /// The browser has restored the page from its back/forward cache, without its workers.
    pub(in crate::model) fn on_page_restored(&mut self) {
        if let Some(saved) = self.view_state() {
            self.restore_view_state(saved);
        }
        let session = &mut self.page.session;
        session.forget_home();
        session.restart_worker();
        if self.reload.pending.is_some() {
            // The view state is restored only once the new worker sends a frame.
            session.live.newest = None;
        }
    }

    /// Restores the selection and the shown moment once the cluster is ready.
    pub(in crate::model) fn finish_restore(&mut self) {
        let Page { session, presenter, .. } = &mut self.page;
        let is_ready = session.phase == Phase::Open && session.opening == Opening::Ready;
        let Some(frame) = session.live.newest.clone().filter(|_| is_ready) else {
            return;
        };
        let Some(saved) = self.reload.pending.take() else {
            return;
        };
        session.deferred.restored = None;
        if session.storage.resumed || session.resumed == Some(Resumed::Moves) {
            session.live.history.feed.restore_actions(saved.actions);
        }
        presenter.on |= saved.is_presenting;
        session.selected = saved
            .selected
            .filter(|store| session.cluster().store(*store).is_some())
            .or(session.selected);

        // Another tab may have advanced or reset the cluster since the view state was saved.
        let is_same_run = is_same_instant(saved.now, frame.now) && !session.is_opening_run();
        if let Some(moment) = saved.moment.filter(|_| is_same_run) {
            let is_present = (moment.event, moment.now) == (frame.event, frame.now);
            if moment.event <= frame.event && moment.now <= frame.now && !is_present {
                moment.seek(session);
            }
        }
    }

    /// Restores the saved position and speed if the recording that has just opened is the one that
    /// the user was watching before the reload.
    pub(in crate::model) fn restore_playback_position(&mut self) {
        let session = &mut self.page.session;
        if let Some(moment) = self.reload.moment.take()
            && let (Some(shown), Some(newest)) = (&moment.recording, session.newest_frame())
            && shown.run_hash == newest.run_hash
            && moment.now <= newest.now
        {
            session.stop_playing();
            session.run(shown.speed.clamped().into());
            moment.seek(session);
        }
    }

    /// Requests the recording of a challenge if the saved one is outdated. A page that is being
    /// unloaded cannot wait for a worker, so it needs the recording in advance.
    pub(in crate::model) fn autosave_challenge(&mut self) {
        let Self { page: Page { session, real_ms, .. }, reload, .. } = self;
        let Some(frame) = session.live.newest.as_ref() else {
            return;
        };
        let standing = session.challenge;
        // Before the first move, there is nothing to lose, and a script may still be running.
        let has_moved = standing != Standing::default() || session.saved_moves.is_some();
        let is_wanted = has_moved && session.is_challenge() && session.can_restore_moves();
        let is_busy =
            session.pending_job().is_some() || session.queries.is_pending(&Purpose::Autosave);
        let is_live =
            session.phase == Phase::Open && session.opening.is_ready() && session.is_present();
        if !is_wanted || !is_live || is_busy {
            return;
        }
        let request = SaveRequest { moment: (frame.event, frame.now), real_ms: *real_ms };
        let is_saved = reload.request.is_some_and(|last| {
            let is_recent = frame.pace.running && *real_ms < last.real_ms + SAVE_INTERVAL_MS;
            reload.standing == standing && (last.moment == request.moment || is_recent)
        });
        if !is_saved {
            reload.request = Some(request);
            reload.standing = standing;
            session.start_job(Purpose::Autosave, ReplayJob::Share { is_live: true });
        }
    }

    pub(in crate::model) fn on_challenge_saved(&mut self, recording: Vec<u8>) {
        // If another run is open, the result is that run's recording.
        if !self.session.is_opening_run() && !self.session.shows_recording() {
            self.page.session.saved_moves =
                Some(ChallengeRun { recording, standing: self.reload.standing });
        }
    }

    /// Continues the challenge from `recording`, which lacks the last move, as after a reload.
    pub(in crate::model) fn on_move_undone(&mut self, recording: Vec<u8>) {
        let Some(mut saved) = self.view_state() else {
            return;
        };
        let Standing { verdict, moves } = self.session.challenge;
        let standing = Standing { verdict: None, moves: moves.saturating_sub(1) };
        saved.challenge = Some(ChallengeRun { recording, standing });
        saved.moment = None;
        // After a verdict, it was not the user who paused the cluster.
        saved.is_paused &= verdict.is_none();
        self.restore_view_state(saved);
        self.page.session.notices.clear();
        opening::resume(&mut self.page.session, Some(Resumed::Moves));
    }
}

impl ShownMoment {
    fn seek(&self, session: &mut Session) {
        let goal = Goal::Moment(ReplayMoment { event: self.event, now: Some(self.now) });
        session.seek(goal, Some(self.region));
    }
}

#[cfg(test)]
mod tests;
