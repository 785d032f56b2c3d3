//! Opens a recording, a scenario, a bug demo or a course test in the player.

use frames::Frame;
use protocol::{Goal, OtherRun, Overview, ReplayError, ToConductor};

use crate::run::{
    Displayed, NamedRun, Phase, Player, Recording, Resumed, Session, SessionChange, Source,
    notices::PageNotice, queries::Purpose,
};

impl Session {
    /// Whether another run is loading. The previous one is still displayed.
    pub fn is_opening_run(&self) -> bool {
        self.queries.is_pending(&Purpose::OpenRun)
    }

    /// Whether the replay worker has dropped the displayed recording for one that is still loading.
    pub(crate) fn is_replacing_recording(&self) -> bool {
        self.is_opening_run() && self.shows_recording()
    }

    /// Whether a challenge is replaying the user's moves, after a reload or *Undo*. Canceling that
    /// loses them.
    pub(crate) fn is_replaying_moves(&self) -> bool {
        self.resumed == Some(Resumed::Moves) && !self.opening.is_ready()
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
        if self.has_pending_view_job() {
            self.go_live();
        }
        self.stop_playing();
        self.abandon_jobs();
        self.load_run(run, source);
    }

    /// Asks the replay worker for `run`, which then opens in the player.
    pub(crate) fn load_run(&mut self, run: OtherRun, source: Source) {
        self.loading = Some(source);
        self.queries.discard(&Purpose::OpenRun);
        let id = self.queries.add(Purpose::OpenRun);
        self.send(ToConductor::Watch { id, run });
    }

    /// Stops waiting for another run, and closes the notice that it is loading. Returns its source
    /// if the replay worker was loading it.
    pub(super) fn stop_opening_run(&mut self) -> Option<Source> {
        self.queries.discard(&Purpose::OpenRun);
        self.notices.retain(|notice| notice.what != PageNotice::NoMoment(ReplayError::Loading));
        self.loading.take()
    }

    /// Displays the run that has loaded, or a notice if that failed.
    pub(crate) fn on_run_opened(&mut self, result: Result<Box<Overview>, ReplayError>) {
        let Some(source) = self.stop_opening_run() else {
            return;
        };
        match result {
            Ok(overview) => self.show_recording(source, *overview),
            Err(error) => {
                self.notify(PageNotice::NoRecording(error));
                if !self.shows_recording() {
                    self.send(ToConductor::EndWatch);
                }
                self.go_live();
            }
        }
    }

    /// Opens the player at the recording's `first_waypoint`.
    fn show_recording(&mut self, source: Source, mut overview: Overview) {
        let opening_frame = overview.opening_frame.take();
        let selection = self.recording().map_or(self.selected, |shown| shown.cluster_selection);
        let Some(mut recording) = Recording::new(source, overview, selection) else {
            self.send(ToConductor::EndWatch);
            return self.go_live();
        };
        // The region that a figure's author had selected may not exist at its first stages.
        for waypoint in recording.waypoints.iter_mut().filter(|waypoint| waypoint.text.is_some()) {
            waypoint.region = waypoint.region.or(self.deferred.view.region);
        }
        let Some(newest) = recording.run.newest.clone() else {
            return;
        };
        let index = recording.first_waypoint;
        let waypoint = recording.waypoints.get(index).cloned();
        let resumes = match self.replace_player(None) {
            Some(previous) => previous.resumes,
            None => self.pause_cluster(),
        };
        let frame = opening_frame.unwrap_or_else(|| Frame::clone(&newest));
        let shown = frame.now;
        self.replace_player(Some(Player {
            recording: Some(Box::new(recording)),
            ..Player::new(newest, resumes)
        }));
        self.changes.extend([SessionChange::Run, SessionChange::Opened, SessionChange::Position]);
        self.set_player_frame(frame);
        self.select_leader();

        match (self.deferred.at.take(), waypoint) {
            (Some(at), _) => self.seek(Goal::Time(at), None),
            (None, Some(waypoint)) if waypoint.at == shown => {
                self.point_out_waypoint(index, &waypoint);
            }
            (None, Some(_)) => self.show_waypoint(index),
            (None, None) => {}
        }
    }
}
