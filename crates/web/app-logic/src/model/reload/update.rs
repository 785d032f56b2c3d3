//! Restores the view state after a reload, and saves an exercise's run so that it survives a
//! reload.

use protocol::{BUILT_IN_SCENARIOS, Goal, OtherRun, ReplayError, ReplayJob, ReplayMoment};

use crate::{
    Effect, Model,
    model::{
        lifecycle::restart_worker,
        navigation::seek_and_show_region,
        reload::{ExerciseRun, Reload, SaveRequest, ShownMoment, ViewState},
    },
    session::{
        Phase, Session, notices::PageNotice, options::Options, past::is_same_instant,
        requests::Purpose, speed::Speed,
    },
};

/// How often a running exercise is saved while the user is idle, in real milliseconds.
const SAVE_INTERVAL_MS: f64 = 2_000.0;

impl Reload {
    /// The cluster's startup options from the URL, overridden by the view state that is being
    /// restored.
    pub(crate) fn start_options(&self, session: &Session) -> Options {
        let mut options = session.setup.options.clone();
        let Some(saved) = &self.pending else {
            return options;
        };
        options.speed = Some(saved.speed.clamped());
        if session.storage.resumed || self.replays_exercise || session.setup.cluster.is_branch() {
            options.is_paused = saved.is_paused;
            options.until = None;
            options.region = Some(saved.region);
        }
        options
    }

    /// Whether the cluster is still replaying the saved run of its exercise.
    pub(crate) const fn is_replaying_exercise(&self, session: &Session) -> bool {
        self.replays_exercise && !session.startup.is_ready
    }

    /// Requests the recording of an exercise if the saved one is outdated. A page that is being
    /// unloaded cannot wait for a worker, so it needs the recording in advance.
    pub(crate) fn autosave_exercise(
        &mut self,
        session: &mut Session,
        real_ms: f64,
    ) -> Option<Effect> {
        let script = session.startup.script.as_ref().filter(|_| is_exercise(session))?;
        // Do not save while the scenario's script is still running, because a replay would not
        // resume it.
        let is_scripted = session.startup.part.is_some() && !script.sequel.is_empty();
        let is_busy =
            session.pending_job().is_some() || session.requests.is_pending(&Purpose::Exercise);
        let is_live =
            session.phase == Phase::Open && session.startup.is_ready && session.past.is_none();
        if !is_live || is_busy || is_scripted && self.exercise.is_none() {
            return None;
        }
        let frame = session.frame.as_ref()?;
        let request = SaveRequest { moment: (frame.event, frame.now), real_ms };
        let is_saved = self.request.is_some_and(|last| {
            let is_recent = frame.pace.running && real_ms < last.real_ms + SAVE_INTERVAL_MS;
            self.is_reached == session.startup.is_reached
                && (last.moment == request.moment || is_recent)
        });
        if is_saved {
            return None;
        }
        self.request = Some(request);
        self.is_reached = session.startup.is_reached;
        Some(session.request_job(Purpose::Exercise, ReplayJob::Share { is_live: true }))
    }

    /// Stores the recording that `autosave_exercise` requested.
    pub(crate) fn on_exercise_saved(&mut self, session: &Session, recording: Vec<u8>) {
        // If another run is open, the result is that run's recording, so ignore it.
        if !session.is_opening_run() && !session.shows_recording() {
            self.exercise = Some(ExerciseRun { recording, is_reached: self.is_reached });
        }
    }
}

/// Starts restoring the view state that was saved before a reload. Call this before the
/// conductor's worker starts.
pub fn restore_view_state(model: &mut Model, mut saved: ViewState) {
    if model.session.setup.embed {
        return;
    }
    model.side_panel = saved.layout.side_panel;
    model.inspector.sections.clone_from(&saved.layout.sections);
    model.appearance.details = saved.layout.details;
    model.stage.mode = saved.layout.stage;
    model.guide.done.clone_from(&saved.guide);
    // A lesson needs no further restoring: the URL has its step, which determines the cluster's
    // state.
    if model.session.setup.lesson.is_some() {
        return;
    }
    let moment = saved.moment.take_if(|moment| moment.recording.is_some());
    let scenario = moment
        .as_ref()
        .and_then(|moment| moment.recording.as_ref())
        .and_then(|recording| recording.scenario.clone());
    if let Some(scenario) =
        scenario.filter(|scenario| BUILT_IN_SCENARIOS.contains(&scenario.as_str()))
        && model.session.setup.options.playlist.is_none()
        && !model.session.setup.is_scenario_live()
    {
        model.session.setup.run = Some(OtherRun::BuiltIn(scenario));
    }
    let exercise = saved.exercise.clone().filter(|_| is_exercise(&model.session));
    model.reload = Reload {
        pending: Some(saved),
        moment,
        replays_exercise: exercise.is_some(),
        exercise,
        ..Reload::default()
    };
}

fn is_exercise(session: &Session) -> bool {
    let setup = &session.setup;
    let has_file = setup.options.file.is_some() && setup.is_scenario_live();
    has_file && setup.is_simulated() && !setup.embed
}

/// Starts the exercise from its beginning, because its saved run cannot be replayed.
pub(crate) fn abandon_exercise(model: &mut Model, reason: String) -> Vec<Effect> {
    model.reload = Reload::default();
    model.session.notify(PageNotice::NoRecording(ReplayError::Recording { reason }));
    restart_worker(model)
}

/// Restores the selection and the shown moment once the cluster is ready.
pub(crate) fn finish_restore(model: &mut Model) -> Vec<Effect> {
    let is_replayed = model.reload.is_replayed || !model.session.setup.cluster.is_branch();
    let is_ready =
        model.session.phase == Phase::Open && model.session.startup.is_ready && is_replayed;
    let Some(frame) = model.session.frame.clone().filter(|_| is_ready) else {
        return Vec::new();
    };
    let Some(saved) = model.reload.pending.take() else {
        return Vec::new();
    };
    model.presenter.on |= saved.is_presenting && !model.session.setup.lab;
    let selected = saved.selected.filter(|store| model.cluster().store(*store).is_some());
    if selected.is_some() && selected != model.stage.selected {
        model.stage.selected = selected;
        model.inspector.clear();
    }
    // Another tab may have advanced or reset the cluster since the view state was saved.
    let is_same_run = is_same_instant(saved.now, frame.now) && !model.session.is_opening_run();
    let is_earlier = |moment: &ShownMoment| {
        let is_present = (moment.event, moment.now) == (frame.event, frame.now);
        moment.event <= frame.event && moment.now <= frame.now && !is_present
    };
    match saved.moment.filter(is_earlier) {
        Some(moment) if is_same_run => seek_to_saved_moment(model, &moment),
        _ => Vec::new(),
    }
}

/// Restores the saved playback position and speed if the recording that has just opened is the
/// one that the user was watching before the reload.
pub(crate) fn restore_playback_position(model: &mut Model) -> Vec<Effect> {
    let (Some(moment), Some(past)) = (model.reload.moment.take(), &mut model.session.past) else {
        return Vec::new();
    };
    match &moment.recording {
        Some(shown) if shown.run_hash == past.live.run_hash && moment.now <= past.live.now => {
            past.speed = shown.speed.map(Speed::clamped);
            past.played_ms = None;
            seek_to_saved_moment(model, &moment)
        }
        _ => Vec::new(),
    }
}

fn seek_to_saved_moment(model: &mut Model, moment: &ShownMoment) -> Vec<Effect> {
    let goal = Goal::Moment(ReplayMoment { event: moment.event, now: Some(moment.now) });
    seek_and_show_region(model, goal, Some(moment.region))
}

#[cfg(test)]
mod tests;
