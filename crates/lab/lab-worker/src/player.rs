//! Serves the page's requests about a trace, using the conductor's protocol.

use lab::{Begin, Schedule};
use protocol::{
    FromConductor, Goal, OtherRun, ReplayError, ReplayJob, ReplayResult, ToConductor,
    watched::MAX_PLAYBACK_STEP_US,
};
use trace::Line;
use types::{
    action::{Action, ActionOutcome, Misuse},
    frame::Frame,
    id::StoreId,
    time::VirtualTime,
    verdict::Violation,
};

use crate::{
    frame::At,
    live::{self, Session, UserProgram},
    message::{event_id, store_id},
    run::{Place, TraceRun},
};

const NO_TRACE_ERROR: &str = "no servers in the trace; rebuild with the latest raftkit.go";

/// Replays one run at a time. If the user's program is loaded, the user can also control the
/// servers.
#[derive(Debug, Default)]
pub struct Player {
    run: Option<TraceRun>,
    /// The current playback position.
    at: At,
    /// The shown Raft group.
    group: u32,
    /// The schedule of the shown run, if the user can take it over.
    schedule: Option<Schedule>,
    /// `None` while an interactive session owns the program.
    program: Option<UserProgram>,
    session: Option<Session>,
}

impl Player {
    /// Sets the program for subsequent runs.
    pub fn set_program(&mut self, program: UserProgram) {
        self.session = None;
        self.program = Some(program);
    }

    /// All lines of the open run.
    pub(crate) fn trace(&self) -> &[u8] {
        self.run.as_ref().map_or(&[], TraceRun::text)
    }

    /// Whether the user controls the servers, so that the trace can grow.
    pub(crate) const fn is_live(&self) -> bool {
        self.session.is_some()
    }

    /// Handles a message. Most conductor messages do not apply to a trace and are ignored.
    pub fn handle_message(&mut self, message: ToConductor) -> Option<FromConductor> {
        let (id, result) = match message {
            ToConductor::Watch { id, run } => (id, self.open_run(run)),
            ToConductor::Replay { id, job } => (id, self.run_job(&job)),
            ToConductor::Act { id, action } => {
                let result = self.apply_action(&action);
                return Some(FromConductor::Acted { id, result });
            }
            _ => return None,
        };
        Some(FromConductor::Replay { id, result })
    }

    /// Opens a run.
    pub(crate) fn open_run(&mut self, run: OtherRun) -> Result<ReplayResult, ReplayError> {
        let ended = self.session.take().map(Session::into_program);
        self.program = ended.or(self.program.take());
        match run {
            OtherRun::Trace {
                lines,
                at,
                server,
                entry,
                schedule,
            } => {
                self.schedule = schedule.map(|(test, number)| Schedule { test, number });
                // The previous run is dropped first, so that its memory is reused.
                let run = self.run.insert(TraceRun::default());
                run.extend(lines);
                if run.stores().is_empty() {
                    return Err(replay_error(NO_TRACE_ERROR));
                }
                run.entry = entry;
                self.at = run.moment_after_step(at, server);
                self.group = run.group_at(self.at.place);
                Ok(initial_result(run, self.at, self.group))
            }
            OtherRun::Servers {
                servers,
                delay_us,
                seed,
            } => {
                let program = self.program.take();
                let program = program.ok_or_else(|| replay_error("no program is loaded"))?;
                let begin = Begin::Servers {
                    seed,
                    servers,
                    delay_us,
                };
                let run = self.run.insert(TraceRun::default());
                let session = self.session.insert(Session::new(program, begin, run));
                if run.stores().is_empty() {
                    return Err(replay_error("no server started"));
                }
                self.at = session.latest_moment(run);
                self.group = u32::from(run.has_stores());
                Ok(initial_result(run, self.at, self.group))
            }
            _ => Err(replay_error("unsupported kind of run")),
        }
    }

    /// Executes an action at the current moment. From then on, the test no longer drives the
    /// servers.
    fn apply_action(&mut self, action: &Action) -> Result<ActionOutcome, Misuse> {
        let run = self.run.as_mut().ok_or(Misuse::OwnServers)?;
        // Validate before the slow replay. Message IDs can be checked only after the replay.
        match live::to_order(run, action) {
            Ok(_) | Err(Misuse::NoSuchMessage { .. }) => {}
            Err(misuse) => return Err(misuse),
        }
        let now = self.at.now;
        let session = match &mut self.session {
            Some(session) => session,
            none => {
                let schedule = self.schedule.ok_or(Misuse::OwnServers)?;
                let program = self.program.take().ok_or(Misuse::OwnServers)?;
                let us = now.get();
                none.insert(Session::new(program, Begin::Test { schedule, us }, run))
            }
        };
        let result = session.apply_action(run, now, action);
        self.at = session.latest_moment(run);
        result
    }

    fn run_job(&mut self, job: &ReplayJob) -> Result<ReplayResult, ReplayError> {
        let (to, region) = match job {
            ReplayJob::Go { to, region } => (to, region),
            ReplayJob::Frames => {
                let run = self
                    .run
                    .as_ref()
                    .ok_or_else(|| replay_error("no run is open"))?;
                return Ok(initial_result(run, self.at, self.group));
            }
            _ => return Err(replay_error("not supported for your own servers")),
        };
        if self.group > 0 {
            self.group = u32::try_from(region.get()).unwrap_or(self.group);
        }
        let frame = Some(Box::new(self.seek(*to)?));
        let stopped = self.session.as_ref().and_then(Session::stopped);
        let is_shown = |violation: &Violation| violation.moment.at <= self.at.now;
        let violation = live::to_violation(stopped).filter(is_shown);
        let blamed = self.run.as_ref().zip(violation);
        let violation = blamed.map(|(run, violation)| run.attribute_to_store(violation));
        Ok(ReplayResult {
            frame,
            violation: violation.map(Box::new),
            ..ReplayResult::default()
        })
    }

    /// Advances an interactive session if `to` lies beyond the end of its trace.
    fn advance_session(&mut self, to: Goal) -> Goal {
        let (Some(session), Some(run)) = (&mut self.session, &mut self.run) else {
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
            Goal::Forward if run.next_step(self.at.place).is_none() => {
                let place = session.step(run);
                Goal::Event(event_id(place))
            }
            _ => to,
        }
    }

    fn seek(&mut self, to: Goal) -> Result<Frame, ReplayError> {
        let to = self.advance_session(to);
        let run = self.run.as_ref();
        let run = run.ok_or_else(|| replay_error("no run is open"))?;
        let before = self.at;
        let end_of_instant = |now| At {
            place: run.place_after(now),
            now,
        };
        self.at = match to {
            Goal::Time(now) => end_of_instant(now),
            Goal::AfterStep(now, server) => run.moment_after_step(now, Some(server)),
            Goal::Toward(now) => match run.next_instant_message(before.place, now) {
                Some(place) => run.moment_at(place),
                None => end_of_instant(now),
            },
            Goal::Event(event) | Goal::Moment(protocol::ReplayMoment { event, .. }) => {
                run.moment_at(usize::try_from(event.seq).unwrap_or(run.end()))
            }
            Goal::Forward => run.moment_at(run.next_step(before.place).unwrap_or(run.end())),
            Goal::Back => run.moment_at(run.previous_step(before.place)),
            Goal::Search { until, is_later } => {
                return Err(ReplayError::NotFound { until, is_later });
            }
        };
        self.at.place = self.at.place.min(run.end());
        // Show arrivals only during normal playback, not those skipped by a jump.
        let is_jump =
            !matches!(to, Goal::Event(_)) && self.at.now.since(before.now) > MAX_PLAYBACK_STEP_US;
        let since = match self.at.place >= before.place && !is_jump {
            true => before.place,
            false => self.at.place,
        };
        Ok(run.frame(self.at, since, self.group))
    }
}

fn replay_error(reason: &str) -> ReplayError {
    ReplayError::Prepared {
        reason: reason.to_owned(),
    }
}

/// Everything the page needs to show a newly opened run.
fn initial_result(run: &TraceRun, at: At, group: u32) -> ReplayResult {
    ReplayResult {
        frames: run.timeline_frames(at.place, group),
        happenings: run.actions(),
        frame: Some(Box::new(run.frame(at, at.place, group))),
        ..ReplayResult::default()
    }
}

impl TraceRun {
    /// The moment right after a server's last state change at time `at`, including the reply that
    /// it sends. If `server` is `None` or did nothing, returns the end of that instant.
    fn moment_after_step(&self, at: VirtualTime, server: Option<StoreId>) -> At {
        let end = self.place_after(at);
        let is_match = |place: &Place| {
            let state = match self.line(*place) {
                Some(Line::State(state)) => Some(store_id(state.server)),
                _ => None,
            };
            state.is_some() && state == server
        };
        let first = self.place_after(VirtualTime::new(at.get().saturating_sub(1)));
        let state = (first..end).rev().find(is_match);
        let place = state.map_or(end, |state| {
            let sends_response = self.sends_message(state + 1);
            state + 1 + usize::from(sends_response)
        });
        At { place, now: at }
    }

    /// The Raft group of the last state line before `place`.
    fn group_at(&self, place: Place) -> u32 {
        let states = (0..place).rev();
        let mut states = states.filter(|line| matches!(self.line(*line), Some(Line::State(_))));
        states.next().map_or(0, |line| self.group(line))
    }

    /// Whether this line sends a message.
    fn sends_message(&self, place: Place) -> bool {
        self.records
            .binary_search_by_key(&place, |record| record.sent.0)
            .is_ok()
    }

    /// The position at which the next instant message is in flight, if it is sent by `until`.
    fn next_instant_message(&self, from: Place, until: VirtualTime) -> Option<Place> {
        let first = self.records.partition_point(|record| record.sent.0 < from);
        let mut later = self.records[first..].iter();
        let next = later.find(|record| record.is_instant() && record.loss.is_none())?;
        (next.sent.1 <= until.get()).then_some(next.sent.0 + 1)
    }

    /// Whether this line causes a visible change.
    fn is_step(&self, line: Place) -> bool {
        match self.line(line) {
            Some(Line::State(_) | Line::Request(_) | Line::Start { .. } | Line::Crash { .. }) => {
                true
            }
            Some(Line::Progress { .. }) => self.sends_message(line),
            // A test cuts many links at once, so only the last cut counts as a step.
            Some(Line::Link { .. }) => !matches!(self.line(line + 1), Some(Line::Link { .. })),
            _ => false,
        }
    }

    /// The position after the next visible change.
    pub(crate) fn next_step(&self, place: Place) -> Option<Place> {
        let next = (place..self.end()).find(|line| self.is_step(*line));
        next.map(|line| line + 1)
    }

    fn previous_step(&self, place: Place) -> Place {
        let lines = (0..place.saturating_sub(1)).rev();
        let last = lines.into_iter().find(|line| self.is_step(*line));
        last.map_or(0, |line| line + 1)
    }
}
