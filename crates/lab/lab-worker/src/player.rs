//! Serves the page's requests about a trace, using the conductor's protocol.

use lab::{Begin, Schedule};
use protocol::{
    FromConductor, Goal, OtherRun, ReplayError, ReplayJob, ReplayResult, ToConductor,
    watched::JUMP_US,
};
use trace::Line;
use types::{
    action::{Acted, Action, Misuse},
    frame::Frame,
    id::StoreId,
    time::VirtualTime,
    verdict::Violation,
};

use crate::{
    frame::At,
    live::{self, Session, UserProgram},
    message::{event, store},
    run::{Place, TraceRun},
};

const NO_TRACE: &str = "this is no trace of servers; run your program with the newest raftkit.go";

/// Replays one run at a time. If the user's program is loaded, they can also control the servers.
#[derive(Debug, Default)]
pub struct Player {
    run: Option<TraceRun>,
    /// The shown moment.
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
    pub fn take_program(&mut self, program: UserProgram) {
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
    pub fn answer(&mut self, message: ToConductor) -> Option<FromConductor> {
        let (ask, result) = match message {
            ToConductor::Watch { ask, run } => (ask, self.watch(run)),
            ToConductor::Replay { ask, job } => (ask, self.work(&job)),
            ToConductor::Act { ask, action } => {
                let result = self.act(&action);
                return Some(FromConductor::Acted { ask, result });
            }
            _ => return None,
        };
        Some(FromConductor::Replay { ask, result })
    }

    /// Opens a run.
    pub(crate) fn watch(&mut self, run: OtherRun) -> Result<ReplayResult, ReplayError> {
        let ended = self.session.take().map(Session::end);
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
                    return Err(refusal(NO_TRACE));
                }
                run.entry = entry;
                self.at = run.after_step(at, server);
                self.group = run.group_at(self.at.place);
                Ok(opened(run, self.at, self.group))
            }
            OtherRun::Servers {
                servers,
                delay_us,
                seed,
            } => {
                let program = self.program.take();
                let program = program.ok_or_else(|| refusal("there is no program"))?;
                let begin = Begin::Servers {
                    seed,
                    servers,
                    delay_us,
                };
                let run = self.run.insert(TraceRun::default());
                let session = self.session.insert(Session::new(program, begin, run));
                if run.stores().is_empty() {
                    return Err(refusal("none of your servers starts"));
                }
                self.at = session.present(run);
                self.group = u32::from(run.has_stores());
                Ok(opened(run, self.at, self.group))
            }
            _ => Err(refusal("it is no run of your own servers")),
        }
    }

    /// Executes an action at the current moment. From then on, the test no longer drives the
    /// servers.
    fn act(&mut self, action: &Action) -> Result<Acted, Misuse> {
        let run = self.run.as_mut().ok_or(Misuse::OwnServers)?;
        // Validate first, because replaying is slow. In-flight messages are known only afterward.
        match live::order(run, action) {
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
        let result = session.act(run, now, action);
        self.at = session.present(run);
        result
    }

    fn work(&mut self, job: &ReplayJob) -> Result<ReplayResult, ReplayError> {
        let (to, region) = match job {
            ReplayJob::Go { to, region } => (to, region),
            ReplayJob::Film => {
                let run = self.run.as_ref().ok_or_else(|| refusal("no run is open"))?;
                return Ok(opened(run, self.at, self.group));
            }
            _ => return Err(refusal("a run of your own servers cannot do that")),
        };
        if self.group > 0 {
            self.group = u32::try_from(region.get()).unwrap_or(self.group);
        }
        let frame = Some(Box::new(self.go(*to)?));
        let stopped = self.session.as_ref().and_then(Session::stopped);
        let is_shown = |violation: &Violation| violation.moment.at <= self.at.now;
        let violation = live::violation(stopped).filter(is_shown);
        let blamed = self.run.as_ref().zip(violation);
        let violation = blamed.map(|(run, violation)| run.blame_store(violation));
        Ok(ReplayResult {
            frame,
            violation: violation.map(Box::new),
            ..ReplayResult::default()
        })
    }

    /// Advances an interactive session if `to` lies beyond the end of its trace.
    fn run_on(&mut self, to: Goal) -> Goal {
        let (Some(session), Some(run)) = (&mut self.session, &mut self.run) else {
            return to;
        };
        let known = session.now();
        match to {
            Goal::Time(now) | Goal::Toward(now) if now > known => {
                session.run(run, now);
                let now = now.min(session.now());
                match to {
                    Goal::Time(_) => Goal::Time(now),
                    _ => Goal::Toward(now),
                }
            }
            Goal::Forward if run.next_step(self.at.place).is_none() => {
                let place = session.step(run);
                Goal::Event(event(place))
            }
            _ => to,
        }
    }

    fn go(&mut self, to: Goal) -> Result<Frame, ReplayError> {
        let to = self.run_on(to);
        let run = self.run.as_ref();
        let run = run.ok_or_else(|| refusal("no run is open"))?;
        let before = self.at;
        let whole = |now| At {
            place: run.after(now),
            now,
        };
        self.at = match to {
            Goal::Time(now) => whole(now),
            Goal::AfterStep(now, server) => run.after_step(now, Some(server)),
            Goal::Toward(now) => match run.next_quick(before.place, now) {
                Some(place) => run.moment(place),
                None => whole(now),
            },
            Goal::Event(event) | Goal::Moment(protocol::ReplayMoment { event, .. }) => {
                run.moment(usize::try_from(event.seq).unwrap_or(run.end()))
            }
            Goal::Forward => run.moment(run.next_step(before.place).unwrap_or(run.end())),
            Goal::Back => run.moment(run.step_before(before.place)),
            Goal::Search { until, is_later } => {
                return Err(ReplayError::NotFound { until, is_later });
            }
        };
        self.at.place = self.at.place.min(run.end());
        // Show arrivals only during normal playback, not those skipped by a jump.
        let is_jump = !matches!(to, Goal::Event(_)) && self.at.now.since(before.now) > JUMP_US;
        let since = match self.at.place >= before.place && !is_jump {
            true => before.place,
            false => self.at.place,
        };
        Ok(run.frame(self.at, since, self.group))
    }
}

fn refusal(reason: &str) -> ReplayError {
    ReplayError::Prepared {
        reason: reason.to_owned(),
    }
}

/// Everything the page needs to show a newly opened run.
fn opened(run: &TraceRun, at: At, group: u32) -> ReplayResult {
    ReplayResult {
        film: run.timeline_frames(at.place, group),
        happenings: run.actions(),
        frame: Some(Box::new(run.frame(at, at.place, group))),
        ..ReplayResult::default()
    }
}

impl TraceRun {
    /// The moment right after a server's last state change at time `at`, including the reply that
    /// it sends. If `server` is `None` or did nothing, returns the end of that instant.
    fn after_step(&self, at: VirtualTime, server: Option<StoreId>) -> At {
        let end = self.after(at);
        let is_it = |place: &Place| {
            let state = match self.line(*place) {
                Some(Line::State(state)) => Some(store(state.server)),
                _ => None,
            };
            state.is_some() && state == server
        };
        let first = self.after(VirtualTime::new(at.get().saturating_sub(1)));
        let state = (first..end).rev().find(is_it);
        let place = state.map_or(end, |state| {
            let answers = self.is_sent_by(state + 1);
            state + 1 + usize::from(answers)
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
    fn is_sent_by(&self, place: Place) -> bool {
        self.ways
            .binary_search_by_key(&place, |way| way.sent.0)
            .is_ok()
    }

    /// The position at which the next instant message is in flight, if it is sent by `until`.
    fn next_quick(&self, from: Place, until: VirtualTime) -> Option<Place> {
        let first = self.ways.partition_point(|way| way.sent.0 < from);
        let mut later = self.ways[first..].iter();
        let next = later.find(|way| way.is_quick() && way.loss.is_none())?;
        (next.sent.1 <= until.get()).then_some(next.sent.0 + 1)
    }

    /// Whether this line causes a visible change.
    fn is_step(&self, line: Place) -> bool {
        match self.line(line) {
            Some(Line::State(_) | Line::Request(_) | Line::Start { .. } | Line::Crash { .. }) => {
                true
            }
            Some(Line::Progress { .. }) => self.is_sent_by(line),
            // A test cuts many links at once.
            Some(Line::Link { .. }) => !matches!(self.line(line + 1), Some(Line::Link { .. })),
            _ => false,
        }
    }

    /// The position after the next visible change.
    pub(crate) fn next_step(&self, place: Place) -> Option<Place> {
        let next = (place..self.end()).find(|line| self.is_step(*line));
        next.map(|line| line + 1)
    }

    fn step_before(&self, place: Place) -> Place {
        let lines = (0..place.saturating_sub(1)).rev();
        let last = lines.into_iter().find(|line| self.is_step(*line));
        last.map_or(0, |line| line + 1)
    }
}
