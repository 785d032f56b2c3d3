//! Handles the page's playback requests for a trace, using the same protocol as the simulated
//! cluster.

use frames::{
    Frame,
    action::{Action, ActionOutcome, Misuse},
    steps::StepMoment,
};
use lab::{Begin, Plan, Schedule, encode_order};
use lab_protocol::Watch;
use protocol::{
    FromConductor, Goal, ReplayError, ReplayJob, ReplayResult, ToConductor,
    lab::MAX_PLAYBACK_STEP_US,
};
use trace::Line;
use types::{id::StoreId, time::VirtualTime};

use crate::{
    frame::PlaybackPoint,
    live::{self, Session, UserProgram},
    message::{event_id, store_id},
    run::{Place, TraceRun},
};

/// The number of servers in an interactive session without a test.
const INTERACTIVE_SERVERS: u32 = 5;

/// Replays one run at a time. If the user's program is loaded, the user can also control the
/// servers.
#[derive(Debug, Default)]
pub struct Player {
    /// Empty until a run is opened.
    run: TraceRun,
    /// The current playback position.
    at: PlaybackPoint,
    /// The shown Raft group.
    group: u32,
    /// The schedule of the shown run, or `None` if the user cannot take control of its servers.
    schedule: Option<Schedule>,
    /// The plan of the shown run, if it is a generated one.
    pub(crate) plan: Option<Plan>,
    /// The user's program. `None` if none is loaded, or while an interactive session owns it.
    program: Option<UserProgram>,
    session: Option<Session>,
}

impl Player {
    /// Sets the program for subsequent runs.
    pub fn set_program(&mut self, program: UserProgram) {
        self.session = None;
        self.program = Some(program);
    }

    /// Returns the raw trace of the open run, or an empty slice if no run is open.
    pub(crate) fn trace(&self) -> &[u8] {
        self.run.text()
    }

    /// Whether the user controls the servers, so that the trace can grow.
    pub(crate) const fn is_live(&self) -> bool {
        self.session.is_some()
    }

    /// Handles a message from the page and returns the response. Most [`ToConductor`] messages do
    /// not apply to a trace and are ignored.
    pub fn handle_message(&mut self, message: ToConductor) -> Option<FromConductor> {
        match message {
            ToConductor::Replay { id, job } => {
                let result = self.run_replay_job(&job);
                Some(FromConductor::Replay { id, result })
            }
            ToConductor::Act { id, action } => {
                let result = self.apply_action(&action);
                Some(FromConductor::Acted { id, result })
            }
            _ => None,
        }
    }

    /// Replaces the open run with the trace `lines`, and returns what the page needs to show it.
    ///
    /// # Errors
    ///
    /// Fails if the trace contains no servers.
    pub fn open_trace(
        &mut self,
        watch: &Watch,
        lines: Vec<u8>,
    ) -> Result<ReplayResult, ReplayError> {
        self.close_run();
        self.schedule = watch.schedule.map(|(test, number)| Schedule { test, number });
        self.run.extend(lines);
        self.run.entry = watch.entry;
        self.at = self.run.playback_point_after_step(watch.at, watch.server);
        self.group = self.run.group_at(self.at.place);
        self.overview()
    }

    /// Replaces the open run with new servers whose messages take up to `delay_us` microseconds.
    pub(crate) fn start_servers(&mut self, delay_us: u32) -> Result<ReplayResult, ReplayError> {
        self.close_run();
        let program = self.program.take().ok_or_else(|| {
            replay_error("no program is loaded; open the file that raftkit.go wrote")
        })?;
        let begin = Begin::Servers { seed: 1, servers: INTERACTIVE_SERVERS, delay_us };
        let session = self.session.insert(Session::new(program, begin, &mut self.run));
        self.at = session.latest_playback_point(&self.run);
        self.group = u32::from(self.run.is_tinykv());
        self.overview()
            .map_err(|_| replay_error("no server started; check the program's output for a panic"))
    }

    /// Drops the open run, so that the next one can reuse its memory and the program.
    fn close_run(&mut self) {
        if let Some(session) = self.session.take() {
            self.program = Some(session.into_program());
        }
        self.run = TraceRun::default();
    }

    /// Everything the page needs to show a newly opened run.
    fn overview(&self) -> Result<ReplayResult, ReplayError> {
        let (run, at) = (&self.run, self.at);
        if run.stores().is_empty() {
            return Err(replay_error("the trace contains no servers; open another run"));
        }
        Ok(ReplayResult {
            frames: run.timeline_frames(at.place, self.group),
            happenings: run.timeline_actions(),
            frame: Some(Box::new(run.build_frame(at, at.place, self.group))),
            ..ReplayResult::default()
        })
    }

    /// Applies a user action at the current playback time. From then on, the user controls the
    /// servers instead of the test.
    fn apply_action(&mut self, action: &Action) -> Result<ActionOutcome, Misuse> {
        let run = &mut self.run;
        // Validate the action first, because taking over requires a slow rerun of the test. Message
        // IDs can be checked only after that rerun.
        match encode_order(action, run.is_tinykv(), 0, None) {
            Ok(_) | Err(Misuse::NoSuchMessage { .. }) => {}
            Err(misuse) => return Err(misuse),
        }
        let now = self.at.now;
        let session = match &mut self.session {
            Some(session) => session,
            none => {
                let schedule = self.schedule.ok_or(Misuse::OwnServers)?;
                let program = self.program.take().ok_or(Misuse::OwnServers)?;
                let begin = Begin::Test { schedule, plan: self.plan.clone(), us: now.get() };
                none.insert(Session::new(program, begin, run))
            }
        };
        let result = session.apply_action(run, now, action);
        self.at = session.latest_playback_point(run);
        result
    }

    fn run_replay_job(&mut self, job: &ReplayJob) -> Result<ReplayResult, ReplayError> {
        let (to, region) = match job {
            ReplayJob::Go { to, region } => (to, region),
            ReplayJob::Frames => return self.overview(),
            _ => {
                return Err(replay_error(
                    "this view needs the simulated cluster; close the run first",
                ));
            }
        };
        if self.group > 0 {
            self.group = u32::try_from(region.get()).unwrap_or(self.group);
        }
        let frame = Some(Box::new(self.seek(*to)?));
        let stopped = self.session.as_ref().and_then(Session::stop_reason);
        let violation = live::violation_from_stop_reason(stopped)
            .filter(|violation| violation.moment.at <= self.at.now)
            .map(|violation| Box::new(self.run.attribute_to_store(violation)));
        Ok(ReplayResult { frame, violation, ..ReplayResult::default() })
    }

    /// Advances an interactive session if `to` lies beyond the end of its trace.
    fn advance_session(&mut self, to: Goal) -> Goal {
        let (Some(session), run) = (&mut self.session, &mut self.run) else {
            return to;
        };
        let known = session.now();
        match to {
            Goal::Time(now) | Goal::Toward(now) if now > known => {
                session.run_until(run, now);
                let now = now.min(session.now());
                match to {
                    Goal::Time(_) => Goal::Time(now),
                    _ => Goal::Toward(now),
                }
            }
            Goal::Forward if run.next_step_position(self.at.place).is_none() => {
                let place = session.step(run);
                Goal::Event(event_id(place))
            }
            _ => to,
        }
    }

    fn seek(&mut self, to: Goal) -> Result<Frame, ReplayError> {
        let to = self.advance_session(to);
        let (run, before) = (&self.run, self.at);
        let end_of_instant = |now| PlaybackPoint { place: run.position_after_time(now), now };
        self.at = match to {
            Goal::Time(now) => end_of_instant(now),
            Goal::AfterStep(now, server) => run.playback_point_after_step(now, Some(server)),
            Goal::Toward(now) => match run.next_instant_send_position(before.place, now) {
                Some(place) => run.playback_point_at(place),
                None => end_of_instant(now),
            },
            Goal::Event(event)
            | Goal::Moment(protocol::ReplayMoment { event, .. })
            | Goal::Step(StepMoment { event, .. }) => {
                run.playback_point_at(usize::try_from(event.seq).unwrap_or(run.end_position()))
            }
            Goal::Forward => run.playback_point_at(
                run.next_step_position(before.place).unwrap_or(run.end_position()),
            ),
            Goal::Back => run.playback_point_at(run.previous_step_position(before.place)),
            Goal::Search { until, is_later } => {
                return Err(ReplayError::NotFound { until, is_later });
            }
        };
        self.at.place = self.at.place.min(run.end_position());
        // Animate message arrivals only during normal playback, not when seeking past them.
        let is_jump =
            !matches!(to, Goal::Event(_)) && self.at.now.since(before.now) > MAX_PLAYBACK_STEP_US;
        let since =
            if self.at.place >= before.place && !is_jump { before.place } else { self.at.place };
        Ok(run.build_frame(self.at, since, self.group))
    }
}

fn replay_error(reason: &str) -> ReplayError {
    ReplayError::Prepared { reason: reason.to_owned() }
}

impl TraceRun {
    /// Returns the playback point just after the last state change of `server` at time `at`. If the
    /// server then sends a message, the point also includes that message. If `server` is `None` or
    /// its state did not change, the point includes all events at time `at`.
    fn playback_point_after_step(&self, at: VirtualTime, server: Option<StoreId>) -> PlaybackPoint {
        let end = self.position_after_time(at);
        let is_match = |place: &Place| match self.line_at(*place) {
            Some(Line::State(state)) => Some(store_id(state.server)) == server,
            _ => false,
        };
        let first = self.position_after_time(VirtualTime::new(at.get().saturating_sub(1)));
        let state = (first..end).rev().find(is_match);
        let place = state.map_or(end, |state| {
            let sends_response = self.record_sent_at(state + 1).is_some();
            state + 1 + usize::from(sends_response)
        });
        PlaybackPoint { place, now: at }
    }

    /// The Raft group of the last state line before `place`.
    fn group_at(&self, place: Place) -> u32 {
        (0..place)
            .rfind(|line| matches!(self.line_at(*line), Some(Line::State(_))))
            .map_or(0, |line| self.group_of_line(line))
    }

    /// Finds the first zero-latency message that is sent at or after trace position `from`. Returns
    /// the trace position just after it is sent, or `None` if it is sent later than `until`.
    fn next_instant_send_position(&self, from: Place, until: VirtualTime) -> Option<Place> {
        let first = self.records.partition_point(|record| record.sent.place < from);
        let next = self.records[first..]
            .iter()
            .find(|record| record.is_instant() && record.loss.is_none())?;
        (next.sent.us <= until.get()).then_some(next.sent.place + 1)
    }

    /// Whether the trace line causes a change that is visible in the cluster diagram.
    fn is_visible_change(&self, line: Place) -> bool {
        match self.line_at(line) {
            Some(Line::State(_) | Line::Request(_) | Line::Start { .. } | Line::Crash { .. }) => {
                true
            }
            Some(Line::Progress { .. }) => self.record_sent_at(line).is_some(),
            // A test cuts many network links at once, so only the last of these lines counts as a
            // visible change.
            Some(Line::Link { .. }) => !matches!(self.line_at(line + 1), Some(Line::Link { .. })),
            _ => false,
        }
    }

    /// Returns the trace position just after the next change that is visible in the cluster
    /// diagram.
    pub(crate) fn next_step_position(&self, place: Place) -> Option<Place> {
        (place..self.end_position()).find(|line| self.is_visible_change(*line)).map(|line| line + 1)
    }

    fn previous_step_position(&self, place: Place) -> Place {
        (0..place.saturating_sub(1))
            .rfind(|line| self.is_visible_change(*line))
            .map_or(0, |line| line + 1)
    }
}
