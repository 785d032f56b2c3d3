//! Carries scenarios out in the simulator.

use cluster::{
    HistoryJudge, Recording, RuleRegistries, Server,
    replay::Goal,
    sim::{Simulation, SimulationConfig},
};
use types::{
    action::Misuse,
    frame::Frame,
    settings::{SettingError, Settings},
    time::{US_PER_MS, VirtualTime},
};

use crate::{
    Changes, Condition, Instruction, Line, Scenario,
    condition::{Progress, limit_us},
};

/// How long a run goes on between two looks at a cluster where nothing happens.
const LOOK_US: u64 = 50 * US_PER_MS;

/// A scenario that cannot be carried out.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum RunError {
    /// The settings are not usable.
    #[error("the settings: {0}")]
    Settings(#[from] SettingError),
    /// An action makes no sense at that moment.
    #[error("{line:?}: {why}")]
    Misuse {
        /// The line.
        line: String,
        /// Why.
        why: Misuse,
    },
    /// An instruction finds nothing to work on.
    #[error("{line:?}: there is nothing to do it to")]
    NothingThere {
        /// The line.
        line: String,
    },
    /// What is waited for does not come about.
    #[error("{missing:?} did not come about")]
    Waits {
        /// The conditions that did not hold at the end.
        missing: Vec<String>,
    },
    /// A line of a file fails.
    #[error("line {number}: {error}")]
    Line {
        /// Counted from 1.
        number: u32,
        error: Box<Self>,
    },
    /// The run cannot be recorded.
    #[error("no recording: {reason}")]
    Recording {
        /// Why.
        reason: String,
    },
}

/// Carries out a scene, or the script before a lesson. Returns the whole run
/// and the moment that it is about. `rule_registries` hold the injected bugs that stores may get.
/// `report` gets the progress.
///
/// # Errors
///
/// [`RunError`] names the line that failed.
pub fn run(
    scenario: &Scenario,
    rule_registries: RuleRegistries,
    report: fn(VirtualTime),
) -> Result<(Recording, Goal), RunError> {
    let settings = scenario.settings(&Changes::new())?;
    let mut run = Run::new(settings, rule_registries);
    run.report = report;
    let mut numbers = scenario.line_numbers.iter();
    let mut carry_out = |run: &mut Run, line| {
        let number = numbers.next().copied().unwrap_or_default();
        let error = |error| RunError::Line {
            number,
            error: Box::new(error),
        };
        run.carry_out(line).map_err(error)
    };
    for line in &scenario.before {
        carry_out(&mut run, line)?;
    }
    let Frame { event, now, .. } = run.frame();
    if !scenario.after.is_empty() {
        // What people did by an instant belongs to it, so the next action must come later.
        run.sim.run_until(now.plus(1));
    }
    for line in &scenario.after {
        carry_out(&mut run, line)?;
    }
    let now = Some(now);
    Ok((run.recording()?, Goal::Event { event, now }))
}

/// A running scenario.
#[derive(Debug, Clone)]
pub struct Run {
    sim: Simulation<Server>,
    judge: HistoryJudge,
    report: fn(VirtualTime),
}

impl Run {
    /// Starts a cluster.
    ///
    /// # Panics
    ///
    /// When the settings are not valid.
    #[must_use]
    pub fn new(settings: Settings, rule_registries: RuleRegistries) -> Self {
        let mut config = SimulationConfig::without_faults(settings.seed);
        config.cluster.settings = settings;
        config.host.catch_panics = true;
        let mut sim = Simulation::with_setup(config, rule_registries);
        sim.conductor_mut().watch();
        sim.conductor_mut().record_page_client();
        Self {
            sim,
            judge: HistoryJudge::new(true),
            report: |_| (),
        }
    }

    /// What the page would show now.
    pub fn frame(&mut self) -> Frame {
        for event in self.sim.conductor_mut().take_history().events {
            self.judge.take(&event);
        }
        let mut frame = self.sim.conductor_mut().frame();
        frame.checks.history = self.judge.check();
        frame
    }

    /// Does what a line says, and waits where it waits.
    ///
    /// # Errors
    ///
    /// [`RunError`]
    pub fn carry_out(&mut self, line: &Line) -> Result<(), RunError> {
        match line {
            Line::Do(instruction) => self.act(instruction),
            Line::Run(us) => {
                let until = self.sim.conductor().now().plus(*us);
                while self.sim.advance(until) {
                    (self.report)(self.sim.conductor().now());
                }
                Ok(())
            }
            Line::Wait(conditions) => self.wait(conditions),
        }
    }

    fn act(&mut self, instruction: &Instruction) -> Result<(), RunError> {
        let line = || instruction.text.clone();
        let actions = instruction.actions(&self.frame());
        if actions.is_empty() {
            return Err(RunError::NothingThere { line: line() });
        }
        for action in actions {
            let acted = self.sim.act(action);
            acted.map_err(|why| RunError::Misuse { line: line(), why })?;
        }
        Ok(())
    }

    /// Lets time pass until all of these hold together, and stops at the event that brought it.
    ///
    /// # Errors
    ///
    /// [`RunError::Waits`] after the longest of their limits.
    pub fn wait(&mut self, conditions: &[Condition]) -> Result<(), RunError> {
        let end = self.sim.conductor().now().plus(limit_us(conditions));
        let mut progress = Progress::default();
        loop {
            let holds = progress.observe(conditions, &self.frame());
            if holds.iter().all(|holds| *holds) {
                return Ok(());
            }
            let now = self.sim.conductor().now();
            (self.report)(now);
            if now >= end {
                let missing = conditions.iter().zip(holds).filter(|(_, holds)| !holds);
                let missing = missing.map(|(condition, _)| condition.text.clone());
                return Err(RunError::Waits {
                    missing: missing.collect(),
                });
            }
            self.sim.advance(now.plus(LOOK_US).min(end));
        }
    }

    /// The simulation, for callers that drive it themselves.
    pub const fn sim_mut(&mut self) -> &mut Simulation<Server> {
        &mut self.sim
    }

    /// The recording so far.
    ///
    /// # Errors
    ///
    /// [`RunError::Recording`]
    pub fn recording(&mut self) -> Result<Recording, RunError> {
        let recording = Recording::decode(self.sim.recording());
        recording.map_err(|error| RunError::Recording {
            reason: error.to_string(),
        })
    }
}
