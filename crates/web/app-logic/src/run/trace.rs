//! *Run your own Raft*, and the runs of a student's servers that the lab worker serves.

use std::{ops::Range, rc::Rc};

use frames::Frame;
use lab_protocol::Watch;
use protocol::{ReplayError, ReplayJob, ReplayResult, RequestId, Run, lab::KeyMoment};
use types::{id::StoreId, raft::LogIndex, time::VirtualTime, verdict::Violation};

use crate::run::{
    Displayed, Player, Recording, RunState, Session, SessionChange, Source, history::History,
    notices::PageNotice, queries::Purpose, speed::Speed,
};

/// Minimum margin around the key moments, in microseconds.
const MARGIN_US: u64 = 20_000;

/// Minimum playback time for a run's key moments, in real seconds.
const MIN_PLAYBACK_SECS: u64 = 5;

/// The available playback speeds, in thousandths of real time.
const SPEEDS: [u32; 3] = [10, 100, 1_000];

/// The initially visible time span for servers that run without a test, in microseconds.
const LIVE_SPAN_US: u64 = 5_000_000;

#[derive(Debug, Clone, PartialEq, Default)]
pub struct TracePlayer {
    /// `None` until the user opens a run.
    pub(super) player: Option<Player>,
    /// Whether the user's cluster continues when they return to it.
    pub(crate) resumes: bool,
}

#[derive(Debug, Clone, PartialEq)]
pub struct TraceRun {
    /// The number by which the lab worker knows the run.
    pub(crate) number: u32,
    /// The first request that belongs to the run. Earlier responses are about a closed run.
    pub(crate) request_id: RequestId,
    /// The points in time that are highlighted to explain the run.
    pub moments: Vec<KeyMoment>,
    /// The index of the log entry that the key moments refer to, or 0 if there is none.
    entry: u64,
    /// Whether the user can perform actions, such as a crash, on the servers.
    pub(super) can_act: bool,
    /// Whether the servers are still running, so that playback continues past the last frame.
    is_live: bool,
    /// The virtual time that is shown first when the run opens.
    first: VirtualTime,
}

impl TraceRun {
    /// The time range that covers all key moments, plus a margin.
    pub(crate) fn span(&self) -> Range<VirtualTime> {
        let times = || self.moments.iter().map(|moment| moment.at);
        let first = times().min().unwrap_or(self.first);
        let last = times().max().unwrap_or(self.first);
        let margin = (last.since(first) / 4).max(MARGIN_US);
        VirtualTime::new(first.get().saturating_sub(margin))..last.plus(margin)
    }

    /// The length of the part that the user is meant to watch, in microseconds.
    pub(crate) fn length_us(&self) -> u64 {
        let span = self.span();
        if self.is_live { LIVE_SPAN_US } else { span.end.since(span.start) }
    }

    /// The fastest speed at which that part is long enough to follow.
    fn speed(&self) -> Speed {
        let permille = self.length_us() / (MIN_PLAYBACK_SECS * 1_000);
        let speed = SPEEDS.into_iter().rfind(|speed| u64::from(*speed) <= permille);
        Speed::Fixed(speed.unwrap_or(SPEEDS[0]))
    }
}

impl Session {
    /// Whether the page shows *Run your own Raft* instead of a cluster.
    pub const fn shows_lab(&self) -> bool {
        matches!(self.displayed, Displayed::Trace(_))
    }

    /// The displayed run, if it is of a student's servers.
    pub fn trace(&self) -> Option<&TraceRun> {
        match self.source()? {
            Source::Trace(trace) => Some(trace),
            _ => None,
        }
    }

    /// Whether the student's servers are still running.
    pub fn is_trace_live(&self) -> bool {
        self.trace().is_some_and(|trace| trace.is_live)
    }

    /// The key moment at the shown time, if any.
    pub fn shown_key_moment(&self) -> Option<&KeyMoment> {
        let now = self.frame()?.now;
        self.trace()?.moments.iter().rfind(|moment| moment.at == now)
    }

    /// The log index that the key moments refer to, or `None` if the shown time is not near them.
    pub fn key_moment_log_index(&self) -> Option<LogIndex> {
        let trace = self.trace()?;
        let span = trace.span();
        let is_near = (span.start..=span.end).contains(&self.frame()?.now);
        (trace.entry > 0 && is_near).then(|| LogIndex::new(trace.entry))
    }

    /// Whether the shown key moment is evidence that `server` violated an invariant.
    pub(crate) fn is_violating_server(&self, server: StoreId) -> bool {
        self.shown_key_moment()
            .filter(|moment| moment.is_proof)
            .is_some_and(|moment| moment.server == Some(server))
    }

    /// Opens *Run your own Raft*, and pauses the cluster to free the CPU for the student's program.
    pub(crate) fn enter_lab(&mut self) {
        if self.setup.embed || self.shows_lab() {
            return;
        }
        self.go_home();
        let resumes = self.pause_cluster();
        self.displayed = Displayed::Trace(TracePlayer { player: None, resumes });
        self.setup.lab = true;
        self.update_url();
        self.changes.push(SessionChange::Lab);
    }

    /// Pauses a cluster that has started behind *Run your own Raft*.
    pub(super) fn pause_behind_lab(&mut self) {
        if self.shows_lab()
            && self.pause_cluster()
            && let Displayed::Trace(lab) = &mut self.displayed
        {
            lab.resumes = true;
        }
    }

    /// Leaves *Run your own Raft*, and resumes the cluster if it was running before.
    pub(crate) fn leave_lab(&mut self) {
        let resumes = self.shows_lab() && self.resumes_at_home();
        self.leave_lab_paused();
        if resumes {
            self.run(Run::Play);
        }
    }

    pub(super) fn leave_lab_paused(&mut self) {
        if !self.shows_lab() {
            return;
        }
        self.go_live();
        self.displayed = Displayed::Live;
        self.setup.lab = false;
        self.setup.lab_lesson = false;
        self.update_url();
        self.changes.push(SessionChange::Lab);
    }

    /// Displays a run that the lab worker has sent.
    pub(crate) fn open_trace(
        &mut self,
        watch: Watch,
        result: Result<ReplayResult, ReplayError>,
        real_ms: f64,
    ) {
        if !self.shows_lab() {
            return;
        }
        self.go_live();
        let result = match result {
            Ok(result) => result,
            Err(error) => return self.notify(PageNotice::NoRecording(error)),
        };
        let trace = TraceRun {
            number: watch.run,
            request_id: self.queries.next_id,
            can_act: watch.is_live || watch.schedule.is_some(),
            is_live: watch.is_live,
            moments: watch.moments,
            entry: watch.entry,
            first: watch.at,
        };
        let speed = trace.speed();
        self.show_recording(Source::Trace(trace), result);
        self.run(speed.into());
        self.selected = self.shown_key_moment().and_then(|moment| moment.server).or(self.selected);
        if watch.is_live {
            self.play(real_ms);
        }
    }

    /// Plays the events that led to the failure.
    pub(crate) fn play_key_moments(&mut self, real_ms: f64) {
        let (Some(trace), Some(player)) = (self.trace(), self.player()) else {
            return;
        };
        let start = trace.span().start.max(player.begin());
        let last_moment = trace.moments.iter().map(|moment| moment.at).max();
        if let Some(end) = last_moment.or(self.newest_frame().map(|newest| newest.now)) {
            self.play_period(start..end, real_ms);
        }
    }

    /// Requests the run's frames again, because an action discards all frames after it.
    pub(crate) fn reload_trace(&mut self) {
        let Some(player) = self.player_mut() else {
            return;
        };
        let now = player.frame.now;
        player.until = None;
        if let Some(Recording { source: Source::Trace(trace), .. }) =
            player.recording.as_deref_mut()
        {
            trace.is_live = true;
            trace.entry = 0;
            trace.moments.retain(|moment| moment.at <= now);
            self.start_job(Purpose::ReloadFrames, ReplayJob::Frames);
        }
    }

    /// Shows the state right after the action that `reload_trace` followed.
    pub(crate) fn on_trace_reloaded(&mut self, result: ReplayResult) {
        self.pending.drop_applied();
        if let Some(run) = self.live_trace_mut() {
            run.history = History::of_frames(&result.frames, &result.happenings);
            if let Some(frame) = result.frame {
                run.newest = Some(Rc::new(Frame::clone(&frame)));
                self.show_frame(*frame);
            }
        }
    }

    /// Extends a trace whose servers are still running, and pauses at a new violation.
    pub(super) fn on_trace_frame(&mut self, frame: &Frame, violation: Option<Box<Violation>>) {
        if let Some(run) = self.live_trace_mut()
            && run.newest.as_ref().is_some_and(|newest| frame.now > newest.now)
        {
            run.history.record_events(frame);
            run.newest = Some(Rc::new(frame.clone()));
        }
        // The servers can keep running, so stop for each violation only once.
        if let Some(violation) = violation
            && let Some(Player { recording: Some(recording), playing, .. }) = self.player_mut()
            && recording.run.violation.as_deref() != Some(&*violation)
        {
            recording.run.violation = Some(Rc::from(violation));
            *playing = None;
        }
    }

    fn live_trace_mut(&mut self) -> Option<&mut RunState> {
        match self.player_mut()?.recording.as_deref_mut()? {
            Recording { source: Source::Trace(trace), run, .. } if trace.is_live => Some(run),
            _ => None,
        }
    }

    /// Drops what the page was waiting for from a trace that has been closed.
    pub(super) fn drop_requests_since(&mut self, first: RequestId) {
        self.queries.pending.retain(|id, _| *id < first);
        self.pending.drop_since(first);
        self.notices.retain(|notice| !matches!(notice.what, PageNotice::Misuse(_)));
    }
}
