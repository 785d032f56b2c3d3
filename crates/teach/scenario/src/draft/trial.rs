//! Runs the lines of a script while it is being written.

use std::{cell::Cell, rc::Rc};

use cluster::RuleRegistries;
use frames::Frame;
use teach_types::script::MAX_SCRIPT_US;
use types::{id::MAX_SAFE, settings::Settings, time::US_PER_MS};

use super::picture::differences;
use crate::{Line, Run};

/// A wait that takes longer than this gets a timeout of its own.
const LONG_WAIT_US: u64 = 5_000 * US_PER_MS;
/// A later engine draws other random numbers, and sends its heartbeats at other moments. So each
/// rehearsal has another seed, this many more ticks between heartbeats, and starts this late, in
/// halves of a tick.
const REHEARSALS: [(i64, u64); 5] = [(0, 2), (-1, 0), (1, 0), (0, 1), (0, 3)];
/// How many rehearsals remain if no lines suit all of them.
const ESSENTIAL_REHEARSALS: usize = 2;
/// The user waits for the search, so it gives up rehearsing after this many events.
const MAX_REHEARSED_EVENTS: u64 = 60_000;

#[derive(Clone)]
pub(super) struct Trial {
    /// The script's own run, followed by its rehearsals.
    runs: Vec<Run>,
    /// The lines since the latest stage.
    lines: Vec<String>,
    /// How long a wait is tried.
    pub(super) timeout_ms: u64,
    allowance: Allowance,
    /// What was left of it when the trial began.
    first_events_left: u64,
}

/// The events that trials may still cause together, including those of lines that are discarded.
pub(super) type Allowance = Rc<Cell<u64>>;

impl Trial {
    pub(super) fn new(
        settings: Settings,
        rehearses: bool,
        allowance: Allowance,
        registries: RuleRegistries,
    ) -> Self {
        let start = |settings| {
            let mut run = Run::new(settings, registries);
            run.limit();
            run
        };
        let mut runs = vec![start(settings)];
        for (offset, (more_ticks, delay)) in (1..).zip(REHEARSALS).filter(|_| rehearses) {
            let reseeded = Settings { seed: (settings.seed + offset) % (MAX_SAFE + 1), ..settings };
            let heartbeat_ticks = settings.heartbeat_ticks.saturating_add_signed(more_ticks);
            let retimed = Settings { heartbeat_ticks, ..reseeded }.validate();
            let mut run = start(retimed.unwrap_or(reseeded));
            if run.execute(&Line::Run(delay * settings.tick_ms * US_PER_MS / 2)).is_ok() {
                runs.push(run);
            }
        }
        Self {
            runs,
            lines: Vec::new(),
            timeout_ms: 0,
            first_events_left: allowance.get(),
            allowance,
        }
    }

    pub(super) fn frame(&mut self) -> Frame {
        self.runs[0].frame()
    }

    pub(super) fn is_rehearsed(&self) -> bool {
        self.runs.len() > 1
    }

    pub(super) fn is_exhausted(&self) -> bool {
        self.is_rehearsed() && self.first_events_left - self.allowance.get() > MAX_REHEARSED_EVENTS
    }

    /// Ends some rehearsals, or the remaining ones.
    pub(super) fn rehearse_less(&mut self) {
        let essential = 1 + ESSENTIAL_REHEARSALS;
        self.runs.truncate(if self.runs.len() > essential { essential } else { 1 });
    }

    /// Continues with `lines`, if every run can, and then shows the picture `seen`.
    pub(super) fn then(&self, lines: &[String], seen: Option<&Frame>) -> Option<Self> {
        let mut parsed: Vec<Line> =
            lines.iter().map(|text| Line::try_from(text.clone()).ok()).collect::<Option<_>>()?;
        for line in &mut parsed {
            if let Line::Wait(conditions) = line {
                conditions.iter_mut().for_each(|one| one.timeout_ms = self.timeout_ms);
            }
        }
        let mut longest_us = vec![0; lines.len()];
        let mut runs = Vec::new();
        for mut run in self.runs.iter().cloned() {
            for (line, longest_us) in parsed.iter().zip(&mut longest_us) {
                *longest_us = self.execute(&mut run, line)?.max(*longest_us);
            }
            if seen.is_some_and(|seen| !differences(seen, &run.frame()).is_empty()) {
                return None;
            }
            runs.push(run);
        }
        let (lines, allowance) = (self.lines.clone(), Rc::clone(&self.allowance));
        let mut next = Self { runs, lines, allowance, ..*self };
        for (line, waited_us) in parsed.iter().zip(longest_us) {
            next.note(line, waited_us);
        }
        Some(next)
    }

    /// Returns how long the line has taken, in microseconds.
    fn execute(&self, run: &mut Run, line: &Line) -> Option<u64> {
        if self.allowance.get() == 0 {
            return None;
        }
        let conductor = run.sim_mut().conductor();
        let (event, start) = (conductor.event(), conductor.now());
        let result = run.execute(line);
        let conductor = run.sim_mut().conductor();
        let events = conductor.event().seq.saturating_sub(event.seq);
        self.allowance.update(|left| left.saturating_sub(events));
        result.ok().map(|()| conductor.now().since(start))
    }

    fn note(&mut self, line: &Line, waited_us: u64) {
        let text = line.text();
        if !matches!(line, Line::Wait(_)) {
            return self.lines.push(text);
        }
        // The wait for an election is redundant before one that names the same leader.
        self.lines.pop_if(|last| last.starts_with("leads(") && text.contains(last.as_str()));
        self.lines.push(if waited_us > LONG_WAIT_US {
            format!("{text} within {} s", (2 * waited_us).min(MAX_SCRIPT_US) / 1_000_000)
        } else {
            text
        });
    }

    /// Returns the lines that lead to the stage, and its frame.
    pub(super) fn end_stage(&mut self) -> (Vec<String>, Frame) {
        let frame = self.frame();
        self.runs.iter_mut().for_each(Run::separate_stages);
        (std::mem::take(&mut self.lines), frame)
    }
}
