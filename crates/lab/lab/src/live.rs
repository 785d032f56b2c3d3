//! A student's servers, driven by hand: the user cuts links, crashes servers and gives commands.
//!
//! A run follows from where it begins and from the orders with their times. So to go back is to run
//! it again, up to a moment.

use log_check::trace::{BrokenRule, Judge};
use serde::{Deserialize, Serialize};
use trace::{Line, OperationStep};
use wasi_host::{End, Settings};

use crate::run::{SLICE_US, files_of};
use crate::schedule::settings_without_test;
use crate::{Cause, Observer, Program, Schedule};

mod order;

pub use self::order::{COMMAND_MAX, MessageOrder, Order, RefusedOrder};

/// Orders are carried out at whole multiples of this time. So a run does not depend on how often
/// somebody looked at it.
const GRID_US: u64 = 1_000;
/// So many servers are known.
const SERVERS_MAX: u32 = 16;
/// The longest run, in bytes of its lines. This is about half an hour of virtual time.
const LINES_MAX: usize = 64 << 20;
/// So much of what the program printed last is kept, to find out why it ended.
const PRINTED_MAX: usize = 1 << 20;

/// What runs the program. It is the `wasi_host::Program`, except in tests.
pub trait Machine: std::fmt::Debug {
    /// Begins a new run. An earlier one is forgotten.
    fn start(&mut self, settings: &Settings);

    /// Lets the program run for so many virtual microseconds, or a little longer. Returns how it
    /// ended; absent if it can go on.
    fn step(&mut self, us: u32) -> Option<End>;

    /// Gives orders to the kit in the program.
    fn order(&mut self, lines: &str) -> Option<End>;

    /// Virtual time since the start, in microseconds.
    fn now_us(&self) -> u64;

    /// Takes all lines that were written since the last call.
    fn take_output(&mut self) -> Vec<u8>;
}

impl<M: Machine + ?Sized> Machine for Box<M> {
    fn start(&mut self, settings: &Settings) {
        (**self).start(settings);
    }

    fn step(&mut self, us: u32) -> Option<End> {
        (**self).step(us)
    }

    fn order(&mut self, lines: &str) -> Option<End> {
        (**self).order(lines)
    }

    fn now_us(&self) -> u64 {
        (**self).now_us()
    }

    fn take_output(&mut self) -> Vec<u8> {
        (**self).take_output()
    }
}

#[cfg(target_arch = "wasm32")]
impl Machine for wasi_host::Program {
    fn start(&mut self, settings: &Settings) {
        self.start(settings);
    }

    fn step(&mut self, us: u32) -> Option<End> {
        self.step(us)
    }

    fn order(&mut self, lines: &str) -> Option<End> {
        self.order(lines)
    }

    fn now_us(&self) -> u64 {
        self.now_ns() / 1_000
    }

    fn take_output(&mut self) -> Vec<u8> {
        self.take_output()
    }
}

/// Where a person begins.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub enum Begin {
    /// With servers that no test uses.
    Servers {
        /// Decides all chance.
        seed: u32,
        /// 1 to 9.
        servers: u32,
        /// How long a message travels at most, in microseconds.
        delay_us: u32,
    },
    /// With the servers of a test. The run is the same up to this moment. Then the test does
    /// nothing more.
    Test {
        /// The run.
        schedule: Schedule,
        /// The moment, in microseconds.
        us: u64,
    },
}

/// Why a run does not go on.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum Stopped {
    /// A rule of Raft is broken. The run can go on, but is not judged any more.
    Broken {
        /// How many lines there are up to the one that proves it.
        line: usize,
        /// What is broken.
        rule: Box<BrokenRule>,
    },
    /// The program has ended, because a server panics, for example.
    Ended(Box<Cause>),
    /// There is no memory for a longer run.
    TooLong,
}

/// Servers that are driven by hand.
#[derive(Debug)]
pub struct Live<M> {
    machine: M,
    program: Program,
    begin: Begin,
    /// In order of time, in microseconds.
    orders: Vec<(u64, Order)>,
    /// How many of them are carried out.
    given: usize,
    run: Run,
}

/// What is known of a run so far.
#[derive(Debug, Default)]
struct Run {
    judge: Judge,
    /// Those that nobody has taken.
    lines: Vec<u8>,
    /// How many bytes and lines there were in all.
    size: usize,
    count: usize,
    /// What the program printed last.
    printed: Vec<u8>,
    /// The line that proves the first broken rule, counted from 1.
    broken_at: Option<usize>,
    /// Whether each server runs.
    is_up: Vec<bool>,
    /// Whether the servers are driven by hand. Before that, a test uses them.
    is_ours: bool,
    /// Whether the first broken rule still stops the run.
    is_judged: bool,
    stopped: Option<Stopped>,
}

impl<M: Machine> Live<M> {
    /// Starts the program. It stands at the begin of its run.
    #[must_use]
    pub fn new(machine: M, program: Program, begin: Begin) -> Self {
        let mut live = Self {
            machine,
            program,
            begin,
            orders: Vec::new(),
            given: 0,
            run: Run::default(),
        };
        live.restart();
        live
    }

    /// The program, for another run.
    #[must_use]
    pub fn into_machine(self) -> (M, Program) {
        (self.machine, self.program)
    }

    /// Goes back to a moment in microseconds: the run begins again, and [`Live::step`] leads there.
    /// Orders come at their times, and those after the moment are forgotten.
    pub fn go_back(&mut self, to_us: u64) {
        self.orders.retain(|(at, _)| *at <= to_us);
        if let Begin::Test { us, .. } = &mut self.begin {
            *us = to_us.min(*us);
        }
        self.restart();
    }

    fn restart(&mut self) {
        let settings = match self.begin {
            Begin::Servers {
                seed,
                servers,
                delay_us,
            } => settings_without_test(seed, servers, delay_us),
            Begin::Test { schedule, .. } => schedule.live_settings(&self.program),
        };
        self.machine.start(&settings);
        self.given = 0;
        self.run = Run {
            is_ours: matches!(self.begin, Begin::Servers { .. }),
            is_judged: true,
            ..Run::default()
        };
    }

    /// Virtual time since the start of the run, in microseconds.
    #[must_use]
    pub fn now_us(&self) -> u64 {
        self.machine.now_us()
    }

    /// Whether the servers are driven by hand. Before that, a test uses them.
    #[must_use]
    pub const fn is_ours(&self) -> bool {
        self.run.is_ours
    }

    /// Takes the lines that came since the last call: of the trace, and what the program printed.
    pub fn take_lines(&mut self) -> Vec<u8> {
        std::mem::take(&mut self.run.lines)
    }

    /// Why the run does not go on; absent if it can.
    #[must_use]
    pub const fn stopped(&self) -> Option<&Stopped> {
        self.run.stopped.as_ref()
    }

    /// Goes on after a broken rule. What follows is not judged.
    pub fn ignore_broken_rule(&mut self) {
        if matches!(self.run.stopped, Some(Stopped::Broken { .. })) {
            self.run.stopped = None;
        }
    }

    /// Gives an order. It is carried out when the run goes on.
    ///
    /// # Errors
    ///
    /// Why this is not possible now.
    pub fn order(&mut self, order: Order) -> Result<(), RefusedOrder> {
        if !self.run.is_ours {
            return Err(RefusedOrder::OfTest);
        }
        if matches!(self.run.stopped, Some(Stopped::Ended(_) | Stopped::TooLong)) {
            return Err(RefusedOrder::Ended);
        }
        order.check(&self.run.is_up)?;
        self.orders.push((self.now_us(), order));
        self.give_orders();
        Ok(())
    }

    /// Lets the servers run for a moment: a millisecond, or longer until they take orders. Returns
    /// whether the run can go on.
    pub fn step(&mut self) -> bool {
        if self.run.stopped.is_some() {
            return false;
        }
        self.give_orders();
        let now = self.now_us();
        let left = match self.begin {
            Begin::Test { us, .. } if !self.run.is_ours => us.saturating_sub(now),
            _ => GRID_US - now % GRID_US,
        };
        let slice = u32::try_from(left).map_or(SLICE_US, |left| left.min(SLICE_US));
        let end = self.machine.step(slice);
        self.read();
        self.end(end.as_ref());
        if self.run.size > LINES_MAX {
            self.run.stopped.get_or_insert(Stopped::TooLong);
        }
        self.take_over();
        self.run.stopped.is_none()
    }

    /// Lets the test do nothing more if its moment is there.
    fn take_over(&mut self) {
        let Begin::Test { us, .. } = self.begin else {
            return;
        };
        if !self.run.is_ours && self.now_us() >= us {
            self.run.is_ours = true;
            if self.program.is_tinykv() {
                self.run.judge.judge_answers();
            }
            // A rule that was broken before does not stop what comes.
            self.run.is_judged = !self.run.judge.is_broken();
            self.tell("take-over");
        }
    }

    /// Carries out the orders whose time has come.
    fn give_orders(&mut self) {
        let now = self.now_us();
        while self.run.is_ours
            && let Some((at, order)) = self.orders.get(self.given)
            && *at <= now
        {
            let lines = order.lines(self.run.is_up.len());
            self.given += 1;
            self.tell(&lines);
        }
    }

    fn tell(&mut self, lines: &str) {
        let end = self.machine.order(lines);
        self.end(end.as_ref());
    }

    /// Finds out why the program has ended, if it has.
    fn end(&mut self, end: Option<&End>) {
        if let Some(end) = end {
            self.read();
            let schedule = Schedule { test: 0, number: 1 };
            let mut observer = Observer::new(&self.program, schedule, false);
            observer.read(&self.run.printed);
            let cause = observer.finish(end, 0).cause.unwrap_or(Cause::Failed);
            let ended = Stopped::Ended(Box::new(cause));
            self.run.stopped.get_or_insert(ended);
        }
    }

    /// Takes in what was written.
    fn read(&mut self) {
        let lines = self.machine.take_output();
        for line in lines.split_inclusive(|byte| *byte == b'\n') {
            self.run.read(line.strip_suffix(b"\n").unwrap_or(line));
        }
        self.run.size += lines.len();
        self.run.lines.extend(lines);
        if self.run.is_ours
            && self.run.is_judged
            && let Some(line) = self.run.broken_at
        {
            self.run.is_judged = false;
            let rule = self.run.judge.outcome().broken.map(|mut rule| {
                rule.name_code(&files_of(&self.program));
                Box::new(rule)
            });
            self.run.stopped = rule.map(|rule| Stopped::Broken { line, rule });
        }
    }
}

impl Run {
    /// Takes in one line without its end.
    fn read(&mut self, line: &[u8]) {
        self.count += 1;
        let event = self.judge.read(line).map(|timed| (timed.group, timed.line));
        if event.is_none() {
            if self.printed.len() > PRINTED_MAX {
                self.printed.drain(..PRINTED_MAX / 2);
            }
            self.printed.extend_from_slice(line);
            self.printed.push(b'\n');
        }
        if let Some((_, Line::Operation { step, .. })) = &event
            && matches!(step, OperationStep::End { .. })
        {
            self.judge.judge_answers();
        }
        if self.broken_at.is_none() && self.judge.is_broken() {
            self.broken_at = Some(self.count);
        }
        // The peers of a TinyKV do not tell whether their store runs.
        let (server, is_up, size) = match event {
            Some((0, Line::Start { server, size, .. })) => (server, true, size.min(SERVERS_MAX)),
            Some((0, Line::Crash { server, .. })) => (server, false, 0),
            Some((_, Line::StoreStatus { store, is_up })) if store < SERVERS_MAX => {
                (store, is_up, store + 1)
            }
            _ => return,
        };
        self.is_up
            .resize(self.is_up.len().max(size as usize), false);
        let server = usize::try_from(server).ok();
        if let Some(known) = server.and_then(|server| self.is_up.get_mut(server)) {
            *known = is_up;
        }
    }
}

#[cfg(test)]
mod tests;
