//! Restores the view state after a reload, and saves an exercise's run so that it survives a
//! reload.

use protocol::{BUILT_IN_SCENARIOS, Goal, OtherRun, ReplayError, ReplayJob, ReplayMoment};

use crate::{
    Effect, Model,
    model::reload::{ExerciseRun, Place, Reload, SaveRequest, ShownMoment, is_same_instant},
    session::{Phase, notices::PageNotice, options::Options, requests::Purpose, speed::Speed},
};

/// How often a running exercise is saved while the user is idle, in real milliseconds.
const SAVE_INTERVAL_MS: f64 = 2_000.0;

impl Model {
    /// Starts restoring the view state that was saved before a reload. Call this before the
    /// conductor's worker starts.
    pub fn restore(&mut self, mut place: Place) {
        if self.session.setup.embed {
            return;
        }
        self.side_panel = place.layout.side_panel;
        self.inspector.sections.clone_from(&place.layout.sections);
        self.details = place.layout.details;
        // A lesson needs no further restoring: the URL has its step, which determines the cluster's
        // state.
        if self.session.setup.lesson.is_some() {
            return;
        }
        let moment = place.moment.take_if(|moment| moment.recording.is_some());
        let scenario = moment.as_ref().and_then(|moment| moment.recording.as_ref());
        let scenario = scenario.and_then(|recording| recording.scenario.clone());
        if let Some(scenario) =
            scenario.filter(|scenario| BUILT_IN_SCENARIOS.contains(&scenario.as_str()))
            && self.session.setup.options.playlist.is_none()
            && !self.session.setup.is_scenario_live()
        {
            self.session.setup.run = Some(OtherRun::BuiltIn(scenario));
        }
        let exercise = place.exercise.clone().filter(|_| self.is_exercise());
        self.reload = Reload {
            pending: Some(place),
            moment,
            replays_exercise: exercise.is_some(),
            exercise,
            ..Reload::default()
        };
    }

    fn is_exercise(&self) -> bool {
        let setup = &self.session.setup;
        let has_file = setup.options.file.is_some() && setup.is_scenario_live();
        has_file && setup.is_simulated() && !setup.embed
    }

    /// The cluster's startup options from the URL, overridden by the view state that is being
    /// restored.
    pub(crate) fn start_options(&self) -> Options {
        let mut options = self.session.setup.options.clone();
        let Some(place) = &self.reload.pending else {
            return options;
        };
        options.speed = Some(place.speed.clamped());
        if self.session.storage.resumed
            || self.reload.replays_exercise
            || self.session.setup.cluster.is_branch()
        {
            (options.is_paused, options.until) = (place.is_paused, None);
            options.region = Some(place.region);
        }
        options
    }

    /// Whether the cluster is still replaying the saved run of its exercise.
    pub(crate) const fn is_replaying_exercise(&self) -> bool {
        self.reload.replays_exercise && !self.session.startup.is_ready
    }

    /// Starts the exercise from its beginning, because its saved run cannot be replayed.
    pub(crate) fn abandon_exercise(&mut self, reason: String) -> Vec<Effect> {
        self.reload = Reload::default();
        self.session.notify(PageNotice::NoRecording(ReplayError::Recording { reason }));
        self.restart_worker()
    }

    /// Restores the selection and the shown moment once the cluster is ready.
    pub(crate) fn finish_restore(&mut self) -> Vec<Effect> {
        let is_replayed = self.reload.is_replayed || !self.session.setup.cluster.is_branch();
        let is_ready =
            self.session.phase == Phase::Open && self.session.startup.is_ready && is_replayed;
        let Some(frame) = self.session.frame.clone().filter(|_| is_ready) else {
            return Vec::new();
        };
        let Some(place) = self.reload.pending.take() else {
            return Vec::new();
        };
        self.presenter.on |= place.is_presenting && !self.session.setup.lab;
        let selected = place.selected.filter(|store| self.cluster().store(*store).is_some());
        if selected.is_some() && selected != self.stage.selected {
            self.stage.selected = selected;
            self.inspector.clear();
        }
        // Another tab may have advanced or reset the cluster since the view state was saved.
        let is_same_run = is_same_instant(place.now, frame.now) && !self.session.is_opening_run();
        let is_earlier = |moment: &ShownMoment| {
            let is_present = (moment.event, moment.now) == (frame.event, frame.now);
            moment.event <= frame.event && moment.now <= frame.now && !is_present
        };
        match place.moment.filter(is_earlier) {
            Some(moment) if is_same_run => self.seek_to_saved_moment(&moment),
            _ => Vec::new(),
        }
    }

    /// Restores the saved playback position and speed if the recording that has just opened is the
    /// one that the user was watching before the reload.
    pub(crate) fn restore_playback_position(&mut self) -> Vec<Effect> {
        let (Some(moment), Some(past)) = (self.reload.moment.take(), &mut self.session.past) else {
            return Vec::new();
        };
        match &moment.recording {
            Some(shown) if shown.run_hash == past.live.run_hash && moment.now <= past.live.now => {
                (past.speed, past.played_ms) = (shown.speed.map(Speed::clamped), None);
                self.seek_to_saved_moment(&moment)
            }
            _ => Vec::new(),
        }
    }

    fn seek_to_saved_moment(&mut self, moment: &ShownMoment) -> Vec<Effect> {
        let goal = Goal::Moment(ReplayMoment { event: moment.event, now: Some(moment.now) });
        self.seek_and_show_region(goal, Some(moment.region))
    }

    /// Requests the recording of an exercise if the saved one is outdated. A page that is being
    /// unloaded cannot wait for a worker, so it needs the recording in advance.
    pub(crate) fn autosave_exercise(&mut self, real_ms: f64) -> Option<Effect> {
        let script = self.session.startup.script.as_ref().filter(|_| self.is_exercise())?;
        // Do not save while the scenario's script is still running, because a replay would not
        // resume it.
        let is_scripted = self.session.startup.part.is_some() && !script.sequel.is_empty();
        let is_busy = self.session.pending_job().is_some()
            || self.session.requests.is_pending(&Purpose::Exercise);
        let is_live = self.session.phase == Phase::Open
            && self.session.startup.is_ready
            && self.session.past.is_none();
        if !is_live || is_busy || is_scripted && self.reload.exercise.is_none() {
            return None;
        }
        let frame = self.session.frame.as_ref()?;
        let request = SaveRequest { moment: (frame.event, frame.now), real_ms };
        let is_saved = self.reload.request.is_some_and(|last| {
            let is_recent = frame.pace.running && real_ms < last.real_ms + SAVE_INTERVAL_MS;
            self.reload.is_reached == self.session.startup.is_reached
                && (last.moment == request.moment || is_recent)
        });
        if is_saved {
            return None;
        }
        self.reload.request = Some(request);
        self.reload.is_reached = self.session.startup.is_reached;
        Some(self.session.request_job(Purpose::Exercise, ReplayJob::Share { is_live: true }))
    }

    /// Stores the recording that [`Model::autosave_exercise`] requested.
    pub(crate) fn on_exercise_saved(&mut self, recording: Vec<u8>) {
        // If another run is open, the result is that run's recording, so ignore it.
        if !self.session.is_opening_run() && !self.session.shows_recording() {
            self.reload.exercise =
                Some(ExerciseRun { recording, is_reached: self.reload.is_reached });
        }
    }
}

#[cfg(test)]
mod tests;
