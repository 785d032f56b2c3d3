//! Runs scenarios in the simulator.

use cluster::{
    HistoryChecker, Recording, RecordingError, RuleRegistries,
    replay::{Goal, SeekError},
    simulator::{Simulation, SimulationConfig},
};
use frames::{Frame, action::ActionError};
use teach_types::figure::{FigureStages, ensure_first_stage};
use types::{
    settings::{SettingError, Settings},
    time::{US_PER_MS, VirtualTime},
    verdict::{HistoryCheck, Violation},
};

use crate::{Changes, Condition, ConditionTracker, Instruction, Line, Scenario, max_timeout_us};

/// Maximum interval between condition checks on an idle cluster, in virtual microseconds.
const POLL_INTERVAL_US: u64 = 50 * US_PER_MS;

/// An error while running a scenario.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum RunError {
    /// The settings are invalid.
    #[error("invalid settings: {0}")]
    Settings(#[from] SettingError),
    /// An action is invalid in the current state.
    #[error("{line:?}: {why}")]
    Action {
        /// The source text of the line.
        line: String,
        /// The reason the action was rejected.
        why: ActionError,
    },
    /// An instruction's target, such as a peer or an in-flight message, does not exist.
    #[error("{line:?}: the instruction has no target")]
    NoTarget {
        /// The source text of the line.
        line: String,
    },
    /// A wait timed out.
    #[error("timed out waiting for {missing:?}")]
    Timeout {
        /// The conditions that still did not hold.
        missing: Vec<String>,
    },
    /// Wraps an error with its line number in the file.
    #[error("line {number}: {error}")]
    Line {
        /// The 1-based line number.
        number: u32,
        error: Box<Self>,
    },
    /// The run cannot be recorded.
    #[error("cannot record: {0}")]
    Recording(#[from] RecordingError),
    /// The run cannot be replayed.
    #[error("cannot replay: {0}")]
    Replay(#[from] SeekError),
}

/// A recorded run of a scenario.
#[derive(Debug)]
pub struct StagedRun {
    pub recording: Recording,
    pub stages: FigureStages,
    /// The position of the first stage.
    pub start: Goal,
    /// The first invariant violation.
    pub violation: Option<Violation>,
    /// Whether the clients' history is linearizable at the end of the run.
    pub history: HistoryCheck,
}

/// Runs a scenario, or the `before` script of a lesson. `rule_registries` provides the injectable
/// bugs, and `report` is called with the virtual time as the run progresses.
///
/// # Errors
///
/// Returns [`RunError`] if the settings are invalid, a line fails or the run cannot be recorded.
pub fn run(
    scenario: &Scenario,
    rule_registries: RuleRegistries,
    report: fn(VirtualTime),
) -> Result<StagedRun, RunError> {
    let mut run = Run::new(scenario.settings(&Changes::new())?, rule_registries);
    run.report = report;
    let frames = run.execute_stages(scenario)?;
    run.finish(scenario, &frames)
}

/// Runs a scenario, and returns the frame at each of its stages.
///
/// # Errors
///
/// Returns [`RunError`] if the settings are invalid or a line fails.
pub fn run_stages(
    scenario: &Scenario,
    rule_registries: RuleRegistries,
) -> Result<Vec<Frame>, RunError> {
    Run::new(scenario.settings(&Changes::new())?, rule_registries).execute_stages(scenario)
}

/// A running scenario.
#[derive(Debug, Clone)]
pub struct Run {
    sim: Simulation,
    checker: HistoryChecker,
    report: fn(VirtualTime),
}

impl Run {
    /// Starts a cluster.
    ///
    /// # Panics
    ///
    /// Panics if the settings are invalid.
    #[must_use]
    pub fn new(settings: Settings, rule_registries: RuleRegistries) -> Self {
        let mut config = SimulationConfig::without_faults(settings.seed);
        config.cluster.settings = settings;
        config.host.catch_panics = true;
        let mut sim = Simulation::with_registries(config, rule_registries);
        sim.conductor_mut().enable_invariant_checks();
        sim.conductor_mut().enable_ui_client_history();
        Self { sim, checker: HistoryChecker::new(true), report: |_| () }
    }

    /// Returns the current frame, including the linearizability verdict.
    pub fn frame(&mut self) -> Frame {
        for event in self.sim.conductor_mut().take_history().events {
            self.checker.observe(&event);
        }
        let mut frame = self.sim.conductor_mut().frame();
        frame.checks.history = self.checker.check();
        frame
    }

    /// Executes a line, advancing time if the line waits.
    ///
    /// # Errors
    ///
    /// Returns [`RunError`] if an instruction has no target or is rejected, or a wait times out.
    pub fn execute(&mut self, line: &Line) -> Result<(), RunError> {
        match line {
            Line::Do(instruction) => self.execute_instruction(instruction),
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

    /// Executes `before` and the scripts of all stages, and returns the frame at each stage.
    pub(crate) fn execute_stages(&mut self, scenario: &Scenario) -> Result<Vec<Frame>, RunError> {
        let mut line_numbers = scenario.line_numbers.iter().copied();
        self.execute_numbered(&scenario.before, &mut line_numbers)?;
        let mut frames = vec![self.frame()];
        for (index, stage) in scenario.stages.iter().enumerate().skip(1) {
            self.execute(&Line::STAGE_SEPARATOR)?;
            if index > 1 {
                // The line numbers are those of the joined scripts, which include this separator.
                line_numbers.next();
            }
            self.execute_numbered(&stage.script, &mut line_numbers)?;
            frames.push(self.frame());
        }
        Ok(frames)
    }

    /// Ends the run of `scenario`. `frames` has the frame at each of its stages.
    pub(crate) fn finish(
        &mut self,
        scenario: &Scenario,
        frames: &[Frame],
    ) -> Result<StagedRun, RunError> {
        let mut all: Vec<_> = scenario.stages.iter().map(|stage| stage.map(Line::text)).collect();
        ensure_first_stage(&mut all, None);
        let mut stages = FigureStages::new(scenario.title.clone(), all);
        stages.times = frames.iter().map(|frame| frame.now).collect();
        let Frame { event, now, .. } = frames[0];
        let start = Goal::Event { event, now: Some(now) };
        let violation = self.sim.conductor().violation().cloned();
        let history = self.frame().checks.history;
        Ok(StagedRun { recording: self.recording()?, stages, start, violation, history })
    }

    /// Executes `lines`, and takes one item from `line_numbers` for each of them.
    fn execute_numbered(
        &mut self,
        lines: &[Line],
        line_numbers: &mut impl Iterator<Item = u32>,
    ) -> Result<(), RunError> {
        for line in lines {
            let number = line_numbers.next().unwrap_or_default();
            self.execute(line)
                .map_err(|error| RunError::Line { number, error: Box::new(error) })?;
        }
        Ok(())
    }

    fn execute_instruction(&mut self, instruction: &Instruction) -> Result<(), RunError> {
        let actions = instruction.actions(&self.frame());
        if actions.is_empty() {
            return Err(RunError::NoTarget { line: instruction.text.clone() });
        }
        for action in actions {
            self.sim
                .act(action)
                .map_err(|why| RunError::Action { line: instruction.text.clone(), why })?;
        }
        Ok(())
    }

    /// Advances time to the first event after which all `conditions` hold.
    ///
    /// # Errors
    ///
    /// Returns [`RunError::Timeout`] once the longest of their timeouts has elapsed.
    pub fn wait(&mut self, conditions: &[Condition]) -> Result<(), RunError> {
        let end = self.sim.conductor().now().plus(max_timeout_us(conditions));
        let mut tracker = ConditionTracker::default();
        loop {
            let unsatisfied = tracker.unsatisfied(conditions, &self.frame());
            if unsatisfied.is_empty() {
                return Ok(());
            }
            let now = self.sim.conductor().now();
            (self.report)(now);
            if now >= end {
                let missing = unsatisfied.iter().map(|condition| condition.text.clone()).collect();
                return Err(RunError::Timeout { missing });
            }
            self.sim.advance(now.plus(POLL_INTERVAL_US).min(end));
        }
    }

    /// Returns the simulation, for callers that drive it directly.
    pub const fn sim_mut(&mut self) -> &mut Simulation {
        &mut self.sim
    }

    /// Returns the recording so far.
    ///
    /// # Errors
    ///
    /// Returns [`RunError::Recording`] if the recording cannot be decoded.
    pub fn recording(&mut self) -> Result<Recording, RunError> {
        Ok(Recording::decode(self.sim.recording())?)
    }
}
