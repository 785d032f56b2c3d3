//! Merges the steps of the fault script and the steps chosen during a run into one list.

use types::time::VirtualTime;

use super::Step;
use cluster::sim::ScriptStep;

/// Where a step comes from.
enum Origin {
    /// The step comes from the fault script, which is generated before the run.
    Planned(ScriptStep),
    /// The step was chosen during the run, while the simulation was paused.
    Chosen(ScriptStep),
}

/// Merges the `planned` and `chosen` steps up to `end` into one list, and returns the list and the
/// time of its last step. In `chosen`, an entry without a step marks a pause in the simulation, and
/// is followed by the steps that were performed during that pause.
pub(crate) fn list_steps(
    planned: &[(VirtualTime, ScriptStep)],
    chosen: &[(VirtualTime, Option<ScriptStep>)],
    end: VirtualTime,
) -> (Vec<Step>, VirtualTime) {
    let planned = planned.iter().filter(|(at, _)| *at <= end);
    // Insert a pause before each planned step. Chosen steps need none, because their pauses are
    // already recorded in `chosen`.
    let planned =
        planned.map(|(at, script_step)| (*at, Some(Origin::Planned(script_step.clone()))));
    let mut all: Vec<(VirtualTime, Option<Origin>)> = planned.collect();
    let chosen = chosen.iter().cloned();
    all.extend(chosen.map(|(at, script_step)| (at, script_step.map(Origin::Chosen))));
    // The sort is stable, so planned steps precede chosen steps with the same timestamp, as they
    // did in the original run.
    all.sort_by_key(|(at, _)| *at);
    let mut last = VirtualTime::ZERO;
    let mut steps: Vec<Step> = Vec::new();
    for (at, step) in all {
        let pause_us = Some(at.since(last));
        last = at;
        match (step, steps.last_mut()) {
            (None, _) => steps.push(Step {
                pause_us,
                script_step: None,
            }),
            (Some(Origin::Planned(script_step)), _) => {
                let script_step = Some(script_step);
                steps.push(Step {
                    pause_us,
                    script_step,
                });
            }
            (Some(Origin::Chosen(script_step)), Some(stop)) if stop.script_step.is_none() => {
                stop.script_step = Some(script_step);
            }
            (Some(Origin::Chosen(script_step)), _) => {
                let (pause_us, script_step) = (None, Some(script_step));
                steps.push(Step {
                    pause_us,
                    script_step,
                });
            }
        }
    }
    (steps, last)
}
