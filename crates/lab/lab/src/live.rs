//! Interactive control of a student's servers: the user cuts links, crashes servers and submits
//! commands.
//!
//! A run is determined by its starting point and the user's timestamped control commands
//! (orders), so rewinding is implemented by replaying from the start.

use frames::action::{Action, Misuse};
use trace::{Line, OperationStep, Timed};
use trace_check::{TraceChecker, TraceViolation};
use wasi_host::Machine;

use crate::{
    Plan, Program, Schedule,
    generated::Driver,
    run::SLICE_US,
    schedule::{settings_for_takeover, settings_without_test},
};

mod order;

pub(crate) use self::order::too_long;
pub use self::order::{MAX_COMMAND_LEN, encode_order};

/// User commands execute at multiples of this interval, in microseconds, so that a run does not
/// depend on how often it is polled.
const ORDER_INTERVAL_US: u64 = 1_000;
/// Maximum number of servers tracked.
const MAX_SERVERS: u32 = 16;
/// Maximum trace size in bytes, about half an hour of virtual time.
const MAX_TRACE_BYTES: usize = 64 << 20;

/// The starting point of an interactive session.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Begin {
    /// Fresh servers without a test.
    Servers {
        /// The RNG seed.
        seed: u32,
        /// Number of servers, 1 to 9.
        servers: u32,
        /// Maximum message delay in microseconds.
        delay_us: u32,
    },
    /// The servers of a test. The run is replayed up to `us`, and then the test is suspended.
    Test {
        /// The run to replay.
        schedule: Schedule,
        /// The plan of the run, if it is a generated one.
        plan: Option<Plan>,
        /// The virtual time at which the user takes control, in microseconds.
        us: u64,
    },
}

/// Why a run has stopped.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Stopped {
    /// A Raft invariant was violated. The run can continue, but is no longer checked.
    Broken(Box<TraceViolation>),
    /// The program exited, for example because a server panicked, or the trace reached its size
    /// limit.
    Ended,
}

/// An interactive session with the student's servers.
#[derive(Debug)]
pub struct Live<M: ?Sized> {
    machine: Box<M>,
    program: Program,
    begin: Begin,
    /// The user's encoded control commands with their times in microseconds, oldest first.
    orders: Vec<(u64, String)>,
    /// Number of control commands executed so far.
    executed: usize,
    run: Run,
}

/// The state of the current run.
#[derive(Debug, Default)]
struct Run {
    checker: TraceChecker,
    /// Replays a generated run until the takeover.
    driver: Option<Driver>,
    /// Output not yet returned by `take_lines`.
    lines: Vec<u8>,
    /// Total output so far, in bytes.
    size: usize,
    /// Whether the checker has reported a violation.
    has_violation: bool,
    /// Whether each server is running.
    is_up: Vec<bool>,
    /// Whether the user has taken over the servers from the test.
    is_taken_over: bool,
    /// Whether the next violation stops the run.
    stops_on_violation: bool,
    stopped: Option<Stopped>,
}

impl<M: Machine + ?Sized> Live<M> {
    /// Starts the program, paused at the beginning of its run.
    #[must_use]
    pub fn new(machine: Box<M>, program: Program, begin: Begin) -> Self {
        let mut live =
            Self { machine, program, begin, orders: Vec::new(), executed: 0, run: Run::default() };
        live.restart();
        live
    }

    /// Returns the machine and the program for reuse in another run.
    #[must_use]
    pub fn into_parts(self) -> (Box<M>, Program) {
        (self.machine, self.program)
    }

    /// Rewinds to `to_us` by restarting the run. Call [`Live::step`] to advance to that time.
    /// Earlier control commands are replayed at their original times, and later ones are discarded.
    pub fn rewind(&mut self, to_us: u64) {
        self.orders.retain(|(at, _)| *at <= to_us);
        if let Begin::Test { us, .. } = &mut self.begin {
            *us = to_us.min(*us);
        }
        self.restart();
    }

    fn restart(&mut self) {
        let driver = match &self.begin {
            Begin::Test { plan: Some(plan), .. } => Some(Driver::new(plan.clone())),
            _ => None,
        };
        let settings = match (&self.begin, &driver) {
            (&Begin::Servers { seed, servers, delay_us }, _) => {
                settings_without_test(seed, servers, delay_us)
            }
            (Begin::Test { .. }, Some(driver)) => settings_for_takeover(driver.settings()),
            (Begin::Test { schedule, .. }, None) => {
                settings_for_takeover(schedule.settings(&self.program))
            }
        };
        self.machine.start(&settings);
        self.executed = 0;
        self.run = Run {
            is_taken_over: matches!(self.begin, Begin::Servers { .. }),
            stops_on_violation: true,
            driver,
            ..Run::default()
        };
    }

    /// Virtual time since the start of the run, in microseconds.
    #[must_use]
    pub fn now_us(&self) -> u64 {
        self.machine.now_us()
    }

    /// Whether the user has taken over the servers from the test.
    #[must_use]
    pub const fn is_taken_over(&self) -> bool {
        self.run.is_taken_over
    }

    /// Takes the trace lines and program output produced since the last call.
    pub fn take_lines(&mut self) -> Vec<u8> {
        std::mem::take(&mut self.run.lines)
    }

    /// Why the run has stopped, or `None` if it can continue.
    #[must_use]
    pub const fn stop_reason(&self) -> Option<&Stopped> {
        self.run.stopped.as_ref()
    }

    /// Resumes after an invariant violation. The rest of the run is not checked.
    pub fn ignore_violation(&mut self) {
        if matches!(self.run.stopped, Some(Stopped::Broken(_))) {
            self.run.stopped = None;
        }
    }

    /// Submits an action, which takes effect when the run continues. See [`encode_order`] for
    /// `rpc`.
    ///
    /// # Errors
    ///
    /// Fails if the test still controls the servers, the run has ended, or the action is invalid.
    pub fn submit(&mut self, action: &Action, rpc: Option<u64>) -> Result<(), Misuse> {
        let is_tinykv = self.program.is_tinykv();
        let order = encode_order(action, is_tinykv, self.run.is_up.len(), rpc)?;
        if !self.run.is_taken_over || self.run.stopped == Some(Stopped::Ended) {
            return Err(Misuse::RunEnded);
        }
        order::check_servers(action, is_tinykv, &self.run.is_up)?;
        self.orders.push((self.now_us(), order));
        self.execute_due_orders();
        Ok(())
    }

    /// Advances the run by one millisecond, or by up to `SLICE_US` while the test still controls
    /// the servers. Returns whether the run can continue.
    pub fn step(&mut self) -> bool {
        if self.run.stopped.is_some() {
            return false;
        }
        self.execute_due_orders();
        let now = self.now_us();
        let left = match self.begin {
            Begin::Test { us, .. } if !self.run.is_taken_over => us.saturating_sub(now),
            _ => ORDER_INTERVAL_US - now % ORDER_INTERVAL_US,
        };
        let limit =
            self.run.driver.as_mut().map_or(SLICE_US, |driver| driver.act(&mut *self.machine));
        let slice = u32::try_from(left).map_or(limit, |left| left.min(limit));
        let end = self.machine.step(slice);
        self.read_output();
        if end.is_some() || self.run.size > MAX_TRACE_BYTES {
            self.run.stopped.get_or_insert(Stopped::Ended);
        }
        self.take_over();
        self.run.stopped.is_none()
    }

    /// Suspends the test and gives the user control of the servers, if the takeover time has been
    /// reached.
    fn take_over(&mut self) {
        let Begin::Test { us, .. } = self.begin else {
            return;
        };
        if !self.run.is_taken_over && self.now_us() >= us {
            self.run.is_taken_over = true;
            self.run.driver = None;
            if self.program.is_tinykv() {
                self.run.checker.check_history();
            }
            // A violation from before the takeover does not stop the session.
            self.run.stops_on_violation = !self.run.checker.has_violation();
            self.send_lines("take-over");
        }
    }

    /// Sends the program all pending user commands whose time has been reached.
    fn execute_due_orders(&mut self) {
        let now = self.now_us();
        while self.run.is_taken_over
            && let Some((at, lines)) = self.orders.get(self.executed).cloned()
            && at <= now
        {
            self.executed += 1;
            self.send_lines(&lines);
        }
    }

    fn send_lines(&mut self, lines: &str) {
        if self.machine.send_orders(lines).is_some() {
            self.read_output();
            self.run.stopped.get_or_insert(Stopped::Ended);
        }
    }

    /// Checks the program's new output, and stops the run at the first invariant violation.
    fn read_output(&mut self) {
        let lines = self.machine.take_output();
        for line in trace::lines(&lines) {
            self.run.process_line(line);
        }
        self.run.size += lines.len();
        self.run.lines.extend(lines);
        if self.run.is_taken_over && self.run.stops_on_violation && self.run.has_violation {
            self.run.stops_on_violation = false;
            self.run.stopped = self.run.checker.outcome().broken.map(|mut rule| {
                rule.resolve_locations(&self.program.outline);
                Stopped::Broken(Box::new(rule))
            });
        }
    }
}

impl Run {
    /// Processes one line, without its newline.
    fn process_line(&mut self, line: &[u8]) {
        let timed = self.checker.check_line(line);
        if let (Some(driver), Some(timed)) = (&mut self.driver, &timed) {
            driver.observe(timed);
        }
        if let Some(Timed {
            line: Line::Operation { step: OperationStep::End { .. }, .. }, ..
        }) = &timed
        {
            self.checker.check_history();
        }
        self.has_violation = self.has_violation || self.checker.has_violation();
        if let Some(timed) = &timed {
            self.track_servers(timed);
        }
    }

    /// Records that a server has started or stopped.
    fn track_servers(&mut self, timed: &Timed<'_>) {
        // In TinyKV, peer events do not indicate whether the store is running.
        let is_tinykv_peer = timed.group != 0;
        match timed.line {
            Line::Start { server, size, .. } if !is_tinykv_peer => {
                self.ensure_servers(size.min(MAX_SERVERS));
                self.set_up(server, true);
            }
            Line::Crash { server, .. } if !is_tinykv_peer => self.set_up(server, false),
            Line::StoreStatus { store, is_up } if store < MAX_SERVERS => {
                self.ensure_servers(store + 1);
                self.set_up(store, is_up);
            }
            _ => {}
        }
    }

    fn ensure_servers(&mut self, count: u32) {
        self.is_up.resize(self.is_up.len().max(count as usize), false);
    }

    fn set_up(&mut self, server: u32, is_up: bool) {
        if let Some(known) = self.is_up.get_mut(server as usize) {
            *known = is_up;
        }
    }
}

#[cfg(test)]
mod tests;
