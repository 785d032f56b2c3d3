//! Interactive control of the user's servers.

use frames::action::{Action, ActionOutcome, Misuse};
use lab::{Begin, Live, Machine, Program, Stopped};
use types::{
    event::EventId,
    id::OperationId,
    raft::{LogIndex, Term},
    time::VirtualTime,
    verdict::{Moment, Violation},
};

use crate::{
    frame::{PlaybackPoint, region_id},
    message::{clamp_for_js, store_id},
    run::{Place, TraceRun},
};

/// How long the servers run after an action, so that its first effects are visible.
const SETTLE_US: u64 = 1_000;
/// Maximum time that a single step waits for a visible event.
const MAX_STEP_US: u64 = 2_000_000;
/// Timeout for a TinyKV store to start or stop.
const STORE_TIMEOUT_US: u64 = 5_000_000;

/// The user's compiled program.
#[derive(Debug)]
pub struct UserProgram {
    /// Executes the program.
    pub machine: Box<dyn Machine>,
    /// The metadata that raftkit embedded in the program.
    pub program: Program,
}

/// An interactive session with the user's servers.
#[derive(Debug)]
pub(crate) struct Session {
    live: Live<dyn Machine>,
    commands: u64,
}

impl Session {
    /// Starts the servers and runs them until they are ready for user actions.
    pub(crate) fn new(program: UserProgram, begin: Begin, run: &mut TraceRun) -> Self {
        let UserProgram { machine, program } = program;
        let stores = match &begin {
            Begin::Servers { servers, .. } if program.is_tinykv() => *servers as usize,
            _ => 0,
        };
        let mut session = Self { live: Live::new(machine, program, begin), commands: 0 };
        *run = TraceRun::default();
        session.run_until(run, VirtualTime::new(SETTLE_US));
        session.wait_for_stores(run, |run| run.history.status_changes.len() < stores);
        session
    }

    /// Runs the servers until pending store starts and stops have completed.
    fn wait_for_stores(&mut self, run: &mut TraceRun, is_changing: impl Fn(&TraceRun) -> bool) {
        let until = self.now().plus(STORE_TIMEOUT_US);
        while is_changing(run) && self.now() < until && self.stop_reason().is_none() {
            self.run_until(run, self.now().plus(SETTLE_US));
        }
    }

    /// Ends the session and returns the program for reuse.
    pub(crate) fn into_program(self) -> UserProgram {
        let (machine, program) = self.live.into_parts();
        UserProgram { machine, program }
    }

    /// The current virtual time of the servers.
    pub(crate) fn now(&self) -> VirtualTime {
        VirtualTime::new(clamp_for_js(self.live.now_us()))
    }

    /// Returns the latest playback point of the run. Some TinyKV trace lines are not indexed, so
    /// the servers' clock may be ahead of the last indexed line.
    pub(crate) fn latest_playback_point(&self, run: &TraceRun) -> PlaybackPoint {
        let mut at = run.playback_point_at(run.end_position());
        if run.is_tinykv() {
            at.now = at.now.max(self.now());
        }
        at
    }

    /// Why the servers have stopped, if they have.
    pub(crate) const fn stop_reason(&self) -> Option<&Stopped> {
        self.live.stop_reason()
    }

    /// Runs the servers up to `until`, unless they stop earlier.
    pub(crate) fn run_until(&mut self, run: &mut TraceRun, until: VirtualTime) {
        while !self.live.is_taken_over() || self.live.now_us() < until.get() {
            if !self.live.step() {
                break;
            }
        }
        run.extend(self.live.take_lines());
    }

    /// Runs the servers until the next visible event, and returns its position.
    pub(crate) fn step(&mut self, run: &mut TraceRun) -> Place {
        let end = run.end_position();
        let until = self.now().plus(MAX_STEP_US);
        while self.now() < until && self.stop_reason().is_none() {
            let next = self.now().plus(1);
            self.run_until(run, next);
            if let Some(place) = run.next_step_position(end) {
                return place;
            }
        }
        run.end_position()
    }

    /// Executes an action at `now`, rewinding first if that is in the past.
    pub(crate) fn apply_action(
        &mut self,
        run: &mut TraceRun,
        now: VirtualTime,
        action: &Action,
    ) -> Result<ActionOutcome, Misuse> {
        if now.plus(SETTLE_US) < self.now() {
            self.live.rewind(now.get());
            *run = TraceRun::default();
            self.run_until(run, now);
        }
        self.live.submit(action, run.rpc_id_of(action))?;
        self.live.ignore_violation();
        self.run_until(run, self.now().plus(SETTLE_US));
        self.wait_for_stores(run, |run| run.is_store_change_pending(action));
        if !matches!(action, Action::Submit { .. }) {
            return Ok(ActionOutcome::Done);
        }
        self.commands += 1;
        Ok(ActionOutcome::Submitted(OperationId::new(self.commands)))
    }
}

/// Returns the invariant violation that stopped the servers, in the form that the page displays.
/// Returns `None` if they are running or stopped for another reason.
pub(crate) fn violation_from_stop_reason(stopped: Option<&Stopped>) -> Option<Violation> {
    let Some(Stopped::Broken(rule)) = stopped else {
        return None;
    };
    let last = rule.moments.iter().rev().find(|moment| moment.is_proof).or(rule.moments.last())?;
    Some(Violation {
        invariant: rule.rule,
        store: store_id(last.server),
        region: region_id(0),
        term: Term::ZERO,
        index: LogIndex::ZERO,
        moment: Moment { at: VirtualTime::new(clamp_for_js(last.us)), event: EventId::default() },
        // The message is unused, because the page derives its own title from the cause.
        message: String::new(),
        trace: Vec::new(),
    })
}

impl TraceRun {
    /// Returns the RPC ID of the message that `action` refers to, if that message is in flight.
    fn rpc_id_of(&self, action: &Action) -> Option<u64> {
        let Action::Message { id, .. } = action else {
            return None;
        };
        let place = usize::try_from(id.event.seq).ok()?;
        let record = &self.records[self.record_sent_at(place)?];
        if record.end.is_some() {
            return None;
        }
        Some(self.request_of(record)?.rpc)
    }
}
