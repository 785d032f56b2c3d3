//! Brings a cluster that has just opened to the state that the URL asks for.

use crate::{
    Effect, Model, Msg,
    features::{embed::HostMsg, map::StageMode, request::Request},
    model::reload::Standing,
    run::{
        DeferredAction, SharedView, Source, notices::PageNotice, queries::Purpose, speed::Speed,
    },
};
use protocol::{Run, ScriptFailure, ToConductor, lesson::ToLesson};

/// The default speed for a scenario, in thousandths of real time. Slow enough to follow messages.
const SCENARIO_SPEED: u32 = 100;

impl Model {
    /// Whether the cluster should open paused. A cluster with a scenario always does, so that no
    /// events occur before the scenario's script runs.
    pub(super) fn starts_paused(&self) -> bool {
        let session = &self.session;
        session.startup.script.is_some()
            || session.startup.figure.is_some()
            || session.setup.options.is_paused
            || self.reload.was_paused()
    }

    /// Shows progress while the cluster replays the recording that it continues.
    pub(super) fn mark_run_loading(&mut self) {
        let session = &mut self.page.session;
        let is_continued = session.setup.continues_recording() || self.reload.replays_challenge;
        if is_continued && !session.is_opening_run() {
            session.queries.add(Purpose::OpenRun);
        }
    }

    /// Runs the scenario's script on the new cluster, or starts at once if there is none.
    pub(super) fn start_up(&mut self) {
        self.mark_run_loading();
        let session = &mut self.page.session;
        session.startup.is_ready = false;
        session.startup.verdict = None;
        session.startup.moves = 0;
        if let Some(figure) = session.startup.figure.clone() {
            // Otherwise the reader has acted, and the conductor is replaying the figure.
            if session.startup.unsaved_copy.is_none() {
                session.load_run(figure, Source::Scenario(None));
            }
            return;
        }
        match session.startup.script.clone() {
            // Wait for the conductor to finish replaying the recording.
            _ if self.reload.replays_challenge => {}
            None if session.setup.continues_recording() => {}
            None => self.apply_url_options(),
            Some(script) => {
                session.send(ToConductor::Script {
                    lines: script.lines,
                    sequel: script.sequel,
                    line_numbers: script.line_numbers,
                    at: session.setup.options.at,
                });
            }
        }
    }

    /// Starts the cluster after its script, or the recording that it continues, has finished.
    pub(super) fn on_script_finished(&mut self, result: Result<(), ScriptFailure>) {
        if self.session.setup.cluster.is_copy() {
            self.reload.is_replayed = true;
            if !self.reload.was_paused() {
                self.page.session.run(Run::Play);
            }
            return self.perform_first_actions();
        }
        let is_replaying_challenge = self.is_replaying_challenge();
        let session = &mut self.page.session;
        match result {
            // The script reports again when it passes the scenario's first stage.
            Ok(()) if session.startup.is_ready && session.startup.script.is_some() => return,
            Ok(()) => session.queries.discard(&Purpose::OpenRun),
            Err(error) if is_replaying_challenge => {
                return self.abandon_challenge(error.to_string());
            }
            Err(error) if session.setup.continues_recording() => {
                self.abandon_recording(error.to_string());
            }
            Err(error) => {
                // The goal depends on the rest of the script.
                session.setup.options.goal = None;
                let name = session.startup.file.as_ref().map_or("scenario", |file| &file.name);
                session.notify(PageNotice::File(format!("{name}, {error}")));
            }
        }
        if !self.session.startup.is_ready {
            self.apply_url_options();
            self.perform_first_actions();
        }
    }

    /// Starts an embed whose figure has reached its first position, or has failed to.
    pub(super) fn finish_loading_figure(&mut self) {
        let is_busy = self.session.is_opening_run() || self.session.is_seeking();
        if self.session.startup.is_loading_figure() && !is_busy {
            self.apply_url_options();
        }
    }

    /// Selects what the author of the link had selected.
    pub(super) fn apply_shared_view(&mut self) {
        let SharedView { region, store, is_map } =
            std::mem::take(&mut self.page.session.setup.shared_view);
        self.requests.extend(region.map(Request::ShowRegion));
        if let Some(store) = store.filter(|store| self.cluster().store(*store).is_some()) {
            self.request(Request::Select(Some(store)));
        }
        if is_map {
            self.request(Msg::StageMode(StageMode::Map));
        }
    }

    fn perform_first_actions(&mut self) {
        for DeferredAction { action, purpose } in
            std::mem::take(&mut self.page.session.startup.actions)
        {
            self.request(Request::Send(action, purpose));
        }
    }

    /// Applies the region, speed, goal and pause state from the URL, and marks the cluster as
    /// ready.
    fn apply_url_options(&mut self) {
        if self.session.setup.embed {
            self.apply_shared_view();
        }
        let options = self.reload.start_options(&self.session);
        let starts_paused = self.starts_paused();
        let restored = self.reload.challenge.as_ref().filter(|_| self.reload.replays_challenge);
        let session = &mut self.page.session;
        let Standing { verdict, moves } = restored.map(|run| run.standing).unwrap_or_default();
        session.startup.verdict = verdict;
        session.startup.moves = moves;
        session.startup.is_ready = true;
        if let Some(region) = options.region {
            session.show_region(region);
        }

        // The automatic speed would not skip a script's pauses, and in a challenge it would rush to
        // an election timeout while the user is thinking.
        let is_scripted = session.startup.script.is_some() || session.startup.figure.is_some();
        let is_slow = is_scripted && session.is_present();
        let default = if is_slow { Speed::Fixed(SCENARIO_SPEED) } else { Speed::Auto };
        let takeover = session.startup.takeover.take().unwrap_or_default();
        session.run(takeover.speed.or(options.speed).unwrap_or(default).into());

        // Playing would replace the first caption before the reader has read it.
        let waits_for_reader = session.setup.embed && is_scripted && !options.invites_action();
        let run = match options.until {
            Some(until) => Run::Until(until),
            None if takeover.was_playing => Run::Play,
            None if options.is_paused || waits_for_reader => Run::Pause,
            None => Run::Play,
        };
        if run != Run::Play || session.setup.is_scenario_live() || starts_paused {
            session.run_when_visible(run);
        }
        if let Some(verdict) = verdict {
            self.request(HostMsg::Decided { is_reached: verdict.is_won() });
        } else if let Some(goal) = options.goal {
            self.request(Effect::Lesson(Box::new(ToLesson::Goal(goal))));
        }
    }
}
