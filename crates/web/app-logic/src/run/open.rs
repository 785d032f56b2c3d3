//! Opens a recording, a scenario, a bug demo or a course test in the player.

use frames::Frame;
use protocol::{Goal, OtherRun, Overview, ReplayError, ToConductor};

use crate::run::{
    Displayed, NamedRun, Phase, Player, Recording, Session, SessionChange, Source,
    notices::PageNotice, queries::Purpose, recording::RecordingKey,
};

/// The run that the replay worker is loading.
#[derive(Debug, Clone, PartialEq)]
pub(super) struct Loading {
    source: Source,
    key: RecordingKey,
}

impl Session {
    /// Whether another run is loading. The previous one is still displayed.
    pub fn is_opening_run(&self) -> bool {
        self.queries.pending.values().any(Purpose::opens_run)
    }

    /// Loads `run`. Unless it is derived from the displayed run, it opens on top of the user's own
    /// cluster, so that there is never more than one way back.
    pub(crate) fn open_run(&mut self, run: OtherRun, source: Source) {
        if self.setup.embed && !matches!(source, Source::WithoutBug(_)) {
            // An embed has exactly one run, and the replay of its challenge.
            return self.notify(PageNotice::NotAllowed);
        }
        if !source.is_derived() && matches!(self.displayed, Displayed::Sandbox(_)) {
            self.go_home();
        }
        if self.phase != Phase::Open || self.live.newest.is_none() {
            self.deferred.run = Some(NamedRun::Run(run));
            return;
        }
        if self.is_opening_run() {
            self.terminate_replay_worker();
        }
        self.stop_playing();
        self.abandon_jobs();
        self.load_run(run, source);
    }

    /// Asks the replay worker for `run`, which then opens in the player.
    pub(crate) fn load_run(&mut self, run: OtherRun, source: Source) {
        self.stop_opening_run();
        let id = self.queries.add(Purpose::OpenRun);
        self.loading = Some(Loading { source, key: RecordingKey::new(id, &run) });
        self.send(ToConductor::Watch { id, run });
    }

    /// Stops waiting for another run.
    pub(super) fn stop_opening_run(&mut self) {
        self.queries.discard(&Purpose::OpenRun);
        if let Some(Loading { key, .. }) = self.loading.take() {
            self.send(ToConductor::EndWatch(key.request));
        }
    }

    /// Displays the run that has loaded. If that failed, the previous one stays, with a notice.
    pub(crate) fn on_run_opened(&mut self, result: Result<Box<Overview>, ReplayError>) {
        match result {
            Ok(overview) => {
                if let Some(loading) = self.loading.take() {
                    self.show_recording(loading, *overview);
                }
            }
            Err(error) => {
                self.notify(PageNotice::NoRecording(error));
                self.stop_opening_run();
                self.restore_replay_position();
            }
        }
    }

    /// Opens the player at the recording's `first_waypoint`.
    fn show_recording(&mut self, Loading { source, key }: Loading, mut overview: Overview) {
        let request = key.request;
        let opening_frame = overview.opening_frame.take();
        let selection = self.recording().map_or(self.selected, |shown| shown.cluster_selection);
        let Some(mut recording) = Recording::new(source, key, overview, selection) else {
            self.send(ToConductor::EndWatch(request));
            return self.go_live();
        };
        // The region that a figure's author had selected may not exist at its first stages.
        for waypoint in recording.waypoints.iter_mut().filter(|waypoint| waypoint.text.is_some()) {
            waypoint.region = waypoint.region.or(self.deferred.view.region);
        }
        let Some(newest) = recording.run.newest.clone() else {
            return;
        };
        let stage = self.deferred.stage.take().filter(|_| recording.stop.is_none());
        let index = stage.map_or(Ok(recording.first_waypoint), |name| recording.find_stage(&name));
        let index = index.map_err(|error| self.notify(PageNotice::Value(error)));
        let index = index.unwrap_or(recording.first_waypoint);
        let waypoint = recording.waypoints.get(index).cloned();
        let has_stopped = recording.stop.is_some();
        self.abandon_jobs();
        let resumes = match self.replace_player(None) {
            Some(previous) => {
                if let Some(closed) = previous.recording {
                    self.send(ToConductor::EndWatch(closed.key.request));
                }
                previous.resumes
            }
            None => self.pause_cluster(),
        };
        let frame = opening_frame.unwrap_or_else(|| Frame::clone(&newest));
        let shown = frame.now;
        self.replace_player(Some(Player {
            recording: Some(recording.into()),
            ..Player::new(newest, resumes)
        }));
        self.changes.extend([SessionChange::Run, SessionChange::Opened, SessionChange::Position]);
        self.set_player_frame(frame);
        self.select_leader();

        match (self.deferred.at.take().filter(|_| !has_stopped), waypoint) {
            (Some(at), _) => self.seek(Goal::Time(at), None),
            (None, Some(waypoint)) if waypoint.at == shown => {
                self.point_out_waypoint(index, &waypoint);
            }
            (None, Some(_)) => self.show_waypoint(index),
            (None, None) => {}
        }
    }
}
