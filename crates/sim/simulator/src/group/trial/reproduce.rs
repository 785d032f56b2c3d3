//! Converts a failing trial to a list of steps that can be rerun and shrunk.

use std::ptr;

use raft::CORRECT;

use super::{Failure, Reason, Trial, TrialRun, TrialStats, plan::TrialPlan};
use crate::shrink::{Reproduction, Shrunk, list_steps, shrink};
use cluster::sim::ScriptStep;

impl TrialRun {
    /// Returns all faults so far, including the scripted ones, as one list.
    fn to_reproduction(&self) -> Reproduction {
        let end = self.healed_at.unwrap_or_else(|| self.now());
        let config = &self.plan.config;
        let (steps, last) = list_steps(&config.script, &self.chosen_steps, end);
        Reproduction {
            seed: config.cluster.settings.seed,
            stores: config.cluster.settings.stores,
            steps,
            rest_us: self.healed_at.is_none().then(|| end.since(last)),
        }
    }

    /// Runs a fixed list of faults.
    fn run_steps(&mut self, run: &Reproduction) -> Result<(), Reason> {
        for step in &run.steps {
            if let Some(pause_us) = step.pause_us {
                self.advance_to(self.now().plus(pause_us))?;
            }
            match step.script_step.clone() {
                None => {}
                Some(ScriptStep::Act(action)) => {
                    self.effects.count_put(&action);
                    drop(self.sim.act(action));
                }
                Some(ScriptStep::CrashAt { store, point }) => self.sim.crash_at(store, point),
            }
        }
        match run.rest_us {
            Some(rest_us) => self.advance_to(self.now().plus(rest_us)),
            None => Ok(()),
        }
    }
}

/// Runs `trial` and returns its recorded steps and its failure, or `None` if it passes.
#[must_use]
pub fn record_failing_trial(trial: &Trial) -> Option<(Reproduction, Failure)> {
    let mut trial_run = TrialRun::new(trial);
    let reason = trial_run.run_all_phases().err()?;
    Some((trial_run.to_reproduction(), trial_run.failure(reason)))
}

/// Runs a trial with a fixed list of faults.
///
/// # Errors
///
/// Returns the first [`Failure`].
pub fn run_again(trial: &Trial, run: &Reproduction) -> Result<TrialStats, Failure> {
    let mut plan = TrialPlan::generate(trial);
    plan.config.script.clear();
    let settings = &mut plan.config.cluster.settings;
    settings.seed = run.seed;
    settings.stores = run.stores;
    plan.setup.first_voters = plan.setup.first_voters.map(|voters| voters.min(run.stores));
    let mut trial_run = TrialRun::with_plan(trial, plan);
    let result = trial_run.run_steps(run).and_then(|()| {
        trial_run.record_fault_phase_end();
        if run.rest_us.is_none() {
            trial_run.heal_and_converge()?;
        }
        Ok(trial_run.stats())
    });
    result.map_err(|reason| trial_run.failure(reason))
}

/// Shrinks a trial that violates an invariant, using at most `budget` runs. If the trial has an
/// injected bug, the result must pass without the bug. Returns `None` if no such trial is found.
#[must_use]
pub fn shrink_trial(trial: &Trial, budget: u32) -> Option<(Shrunk, Failure)> {
    let (run, failure) = record_failing_trial(trial)?;
    let Reason::Violation(violation) = &failure.reason else {
        return None;
    };
    let invariant = violation.invariant;
    let is_correct = ptr::eq(trial.rules, &CORRECT);
    let correct = Trial { rules: &CORRECT, ..*trial };
    let fails = |run: &Reproduction| {
        let failure = run_again(trial, run).err()?;
        match failure.reason {
            Reason::Violation(found) if found.invariant == invariant => {
                // A run that also fails with the correct rules does not demonstrate the injected
                // bug.
                let passes = is_correct || run_again(&correct, run).is_ok();
                passes.then_some(failure.event.seq)
            }
            _ => None,
        }
    };
    Some((shrink(run, budget, fails)?, failure))
}
