//! Runs the bug demos in `www/scenarios/bugs`, with their injected bug or on correct Raft.

use cluster::{Recording, RuleRegistries};
use frames::{FactFrame, Frame};
use teach_types::demo::{BUG_DEMO_FILES, Demo, Difference};
use types::{
    id::MAX_SAFE,
    time::US_PER_MS,
    verdict::{Invariant, Violation},
    view::FactBody,
};

use crate::{Changes, Line, Run, RunError, Scenario, StagedRun};

/// How long correct Raft waits for an effect of the bug, in virtual milliseconds.
const EFFECT_TIMEOUT_MS: u64 = 1_000;
/// How long compared runs continue after the demo, in virtual microseconds.
const AFTERMATH_US: u64 = 1_000 * US_PER_MS;
/// Number of seeds tried when searching for another schedule.
const MAX_SEED_ATTEMPTS: u64 = 30;

/// Why a demo cannot run.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum DemoError {
    #[error("the bug {0:?} has no demo")]
    Unknown(String),
    #[error(transparent)]
    Run(#[from] RunError),
}

/// A recorded run of a demo.
#[derive(Debug)]
pub struct DemoRun {
    pub run: StagedRun,
    /// The first invariant violation.
    pub violation: Option<Violation>,
}

/// Runs a demo with or without its bug.
///
/// # Errors
///
/// Returns [`DemoError`] if there is no such demo, or if its script fails with the demo's seed.
pub fn run_demo(
    demo: &Demo,
    has_bug: bool,
    rule_registries: RuleRegistries,
) -> Result<DemoRun, DemoError> {
    let scenario = load(demo, has_bug)?;
    let mut run = start(&scenario, rule_registries)?;
    let frames = execute(&mut run, &scenario, has_bug)?;
    let violation = run.sim_mut().conductor().violation().cloned();
    Ok(DemoRun { run: run.finish(&scenario, &frames)?, violation })
}

/// Records a demo with its bug and without it. Both runs end at the same time, after the last stage
/// of either, so that the consequences of the bug are visible.
///
/// # Errors
///
/// See [`run_demo`].
pub fn record_both(
    demo: &Demo,
    rule_registries: RuleRegistries,
) -> Result<[Recording; 2], DemoError> {
    let run_to_last_stage = |has_bug| -> Result<Run, DemoError> {
        let scenario = load(demo, has_bug)?;
        let mut run = start(&scenario, rule_registries)?;
        execute(&mut run, &scenario, has_bug)?;
        Ok(run)
    };
    let mut buggy = run_to_last_stage(true)?;
    let mut correct = run_to_last_stage(false)?;
    let last_stage = buggy.sim_mut().conductor().now().max(correct.sim_mut().conductor().now());
    let end = last_stage.plus(AFTERMATH_US);
    buggy.sim_mut().run_until(end);
    correct.sim_mut().run_until(end);
    Ok([buggy.recording()?, correct.recording()?])
}

/// Searches the seeds after that of `demo` for a schedule that violates `invariant`. The whole
/// script must succeed with and without the bug, so that the captions stay true.
#[must_use]
pub fn find_alternative_schedule(
    demo: &Demo,
    invariant: Invariant,
    rule_registries: RuleRegistries,
) -> Option<Demo> {
    let seed = load(demo, true).ok()?.settings(&Changes::new()).ok()?.seed;
    let violates = |other: &Demo| {
        let found = run_demo(other, true, rule_registries).ok().and_then(|run| run.violation);
        found.is_some_and(|violation| violation.invariant == invariant)
            && run_demo(other, false, rule_registries).is_ok()
    };
    (1..=MAX_SEED_ATTEMPTS)
        .map(|attempt| Demo { seed: Some((seed + attempt) % MAX_SAFE), ..demo.clone() })
        .find(violates)
}

/// Parses the file of a demo, and applies the demo's seed. Without the bug, the script injects
/// nothing, and the stages have their `caption_without_bug`.
fn load(demo: &Demo, has_bug: bool) -> Result<Scenario, DemoError> {
    let Some((name, text)) = BUG_DEMO_FILES.iter().find(|(name, _)| *name == demo.bug) else {
        return Err(DemoError::Unknown(demo.bug.clone()));
    };
    let mut scenario = Scenario::read(name, text).expect("a test parses all demos");
    if let Some(seed) = demo.seed {
        scenario.settings.insert("seed".to_owned(), seed.to_string());
    }
    if !has_bug {
        remove_bug(&mut scenario.before);
        for stage in &mut scenario.stages {
            remove_bug(&mut stage.script);
            if let Some(caption) = &stage.caption_without_bug {
                stage.caption = caption.clone();
            }
        }
    }
    Ok(scenario)
}

fn remove_bug(script: &mut [Line]) {
    for line in script {
        if let Line::Do(instruction) = line {
            *instruction = instruction.without_bug();
        }
    }
}

fn start(scenario: &Scenario, rule_registries: RuleRegistries) -> Result<Run, RunError> {
    Ok(Run::new(scenario.settings(&Changes::new())?, rule_registries))
}

/// Executes the scripts of a demo, and returns the frame at each stage. Without the bug, lines may
/// fail only in a stage that has a `caption_without_bug`, because other captions rely on them.
fn execute(run: &mut Run, scenario: &Scenario, has_bug: bool) -> Result<Vec<Frame>, RunError> {
    scenario.before.iter().try_for_each(|line| run.execute(line))?;
    let mut frames = vec![run.frame()];
    for stage in scenario.stages.iter().skip(1) {
        run.execute(&Line::STAGE_SEPARATOR)?;
        for line in &stage.script {
            if has_bug || stage.caption_without_bug.is_none() {
                run.execute(line)?;
            } else {
                drop(run.execute(&with_short_timeout(line)));
            }
        }
        frames.push(run.frame());
    }
    Ok(frames)
}

fn with_short_timeout(line: &Line) -> Line {
    let mut line = line.clone();
    if let Line::Wait(conditions) = &mut line {
        for condition in conditions {
            condition.timeout_ms = condition.hold_ms + EFFECT_TIMEOUT_MS;
        }
    }
    line
}

/// Returns the first reported state change that differs between two runs, ignoring the bug
/// injection itself.
#[must_use]
pub fn first_difference(left: &[Frame], right: &[Frame]) -> Option<Difference> {
    let mut left = facts_without_injection(left);
    let mut right = facts_without_injection(right);
    loop {
        let pair = [left.next(), right.next()];
        if let [Some(left), Some(right)] = pair
            && is_same_fact(left, right)
        {
            continue;
        }
        // There is no minimum if both runs have ended.
        let at = pair.iter().flatten().map(|fact| fact.at).min()?;
        let facts = pair.map(|fact| fact.filter(|fact| fact.at == at).cloned());
        return Some(Difference { at, facts });
    }
}

fn facts_without_injection(frames: &[Frame]) -> impl Iterator<Item = &FactFrame> {
    frames
        .iter()
        .flat_map(|frame| &frame.facts)
        .filter(|fact| !matches!(fact.fact.body, FactBody::RulesChanged { .. }))
}

fn is_same_fact(left: &FactFrame, right: &FactFrame) -> bool {
    left.at == right.at && left.store == right.store && left.fact.body == right.fact.body
}
