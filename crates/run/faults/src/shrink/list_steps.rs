//! Merges the steps of the fault script and the steps chosen during a run into one list.

use types::time::VirtualTime;

use super::Step;
use cluster::simulator::ScriptStep;

struct TimedStep {
    at: VirtualTime,
    /// Whether the simulation paused before this step.
    has_pause: bool,
    script_step: Option<ScriptStep>,
}

/// Merges the `planned` and `chosen` steps up to `end` into one list, and returns the list and the
/// time of its last step. In `chosen`, an entry without a step marks a pause in the simulation, and
/// is followed by the steps that were performed during that pause.
#[must_use]
pub fn list_steps(
    planned: &[(VirtualTime, ScriptStep)],
    chosen: &[(VirtualTime, Option<ScriptStep>)],
    end: VirtualTime,
) -> (Vec<Step>, VirtualTime) {
    // Insert a pause before each planned step. Chosen steps need none, because their pauses are
    // already recorded in `chosen`.
    let planned = planned.iter().filter(|(at, _)| *at <= end).map(|(at, step)| TimedStep {
        at: *at,
        has_pause: true,
        script_step: Some(step.clone()),
    });
    let chosen = chosen.iter().map(|(at, step)| TimedStep {
        at: *at,
        has_pause: step.is_none(),
        script_step: step.clone(),
    });
    let mut all: Vec<_> = planned.chain(chosen).collect();
    // The sort is stable, so planned steps precede chosen steps with the same timestamp, as they
    // did in the original run.
    all.sort_by_key(|step| step.at);
    let mut last = VirtualTime::ZERO;
    let mut steps: Vec<Step> = Vec::new();
    for TimedStep { at, has_pause, script_step } in all {
        let pause_us = has_pause.then_some(at.since(last));
        last = at;
        match steps.last_mut() {
            Some(pause) if !has_pause && pause.script_step.is_none() => {
                pause.script_step = script_step;
            }
            _ => steps.push(Step { pause_us, script_step }),
        }
    }
    (steps, last)
}
