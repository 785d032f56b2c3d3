//! Parses a scenario file , and runs the beginning of its script.

#![no_main]

use libfuzzer_sys::fuzz_target;
use mutants::RULE_REGISTRIES;
use scenario::{Changes, Line, Run, Scenario};

const MAX_LINES: usize = 30;
/// The short delay that replaces each wait in a script, which could take an hour of virtual time.
const SHORT_WAIT: Line = Line::Run(fuzz::MAX_RUN_US / MAX_LINES as u64);

fuzz_target!(|text: &str| {
    let _ =
        scenario::parse_hosted_file(None, Some(text)).map_err(|error| error.to_string());
    let Ok(scenario) = Scenario::read("fuzz.toml", text) else {
        return;
    };
    let Ok(settings) = scenario.settings(&Changes::new()) else {
        return;
    };
    let mut run = Run::new(settings, RULE_REGISTRIES);
    let steps = scenario.steps.iter();
    let steps = steps.flat_map(|step| step.setup.iter().chain(&step.solution));
    let sequel = scenario.sequel();
let lines = scenario.before.iter().chain(&sequel).chain(steps);
    for line in lines.take(MAX_LINES) {
        let _ = match line {
            Line::Do(_) => run.execute(line),
            Line::Run(_) | Line::Wait(_) => run.execute(&SHORT_WAIT),
        };
    }
});
