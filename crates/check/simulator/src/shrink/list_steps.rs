//! Merges the planned steps and those chosen during a run into one list.

use types::time::VirtualTime;

use super::Step;
use cluster::sim::ScriptStep;

/// Where a step comes from.
enum Origin {
    /// From the script of the run.
    Planned(ScriptStep),
    /// Chosen during the run, while time was stopped.
    Chosen(ScriptStep),
}

/// The steps of a run up to `end`, and the time of the last one. In `chosen`, an entry without a
/// step is a moment at which time was stopped. The steps that were done there follow it.
pub(crate) fn list_steps(
    planned: &[(VirtualTime, ScriptStep)],
    chosen: &[(VirtualTime, Option<ScriptStep>)],
    end: VirtualTime,
) -> (Vec<Step>, VirtualTime) {
    let planned = planned.iter().filter(|(at, _)| *at <= end);
    // Time passes up to each step of the script, and then up to the next stop.
    let planned =
        planned.map(|(at, script_step)| (*at, Some(Origin::Planned(script_step.clone()))));
    let mut all: Vec<(VirtualTime, Option<Origin>)> = planned.collect();
    let chosen = chosen.iter().cloned();
    all.extend(chosen.map(|(at, script_step)| (at, script_step.map(Origin::Chosen))));
    // At the same instant, planned steps came before chosen ones.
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
