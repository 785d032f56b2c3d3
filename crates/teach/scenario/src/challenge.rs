//! Replays the moves of a challenge on correct Raft, and verifies a challenge's stored solution.

use cluster::{ExternalInput, Recording, RuleRegistries, replay};
use frames::{Frame, action::Action, permission::Permission};
use teach_types::{challenge::CorrectRun, lesson::GoalResult};
use types::{time::US_PER_MS, verdict::HistoryVerdict};

use crate::{Changes, Goal, GoalError, Line, Run, RunError, Scenario, Section};

/// The virtual time after each move of a stored solution, in microseconds. A solution that
/// survives these pauses does not depend on the user's reflexes.
const MOVE_PAUSE_US: u64 = 500 * US_PER_MS;
/// How long a replay continues after the recording ends, in virtual microseconds. The user's run
/// pauses at the goal, when correct Raft may still be reacting to the last move.
const AFTERMATH_US: u64 = 500 * US_PER_MS;

/// Why moves cannot be replayed, or why a stored solution is not valid.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum ChallengeError {
    #[error(transparent)]
    Run(#[from] RunError),
    #[error(transparent)]
    Goal(#[from] GoalError),
    #[error("the run has no injected bug; end `before` with an `inject` line")]
    NoBug,
    #[error("{0:?} is not permitted; add its permission to `allow`")]
    Forbidden(String),
    #[error("the goal is reached before {0:?}; remove that move")]
    NeedlessMove(String),
    #[error("the solution does not reach {0:?}")]
    Unsolved(Vec<String>),
    #[error("the solution reaches the goal without a violation; make the goal require one")]
    NoViolation,
    #[error("the solution also reaches the goal, or causes a violation, without the bug")]
    WinsWithoutBug,
}

/// The user's moves on a cluster without injected bugs.
#[derive(Debug)]
pub struct CorrectReplay {
    pub recording: Recording,
    /// The position at which the user's moves begin.
    pub start: replay::Goal,
    pub outcome: CorrectRun,
}

/// Repeats the actions of `recording` at the same virtual times, but injects no bug.
///
/// # Errors
///
/// Returns [`ChallengeError`] if `goal` is invalid or the recording has no injected bug.
pub fn replay_without_bug(
    recording: &Recording,
    goal: &str,
    rule_registries: RuleRegistries,
) -> Result<CorrectReplay, ChallengeError> {
    let mut goal = Goal::read(goal)?;
    let segment = recording.segments.last().ok_or(ChallengeError::NoBug)?;
    let mut run = Run::new(segment.saved.settings, rule_registries);
    let mut start = None;
    let mut skipped_moves = 0;
    for recorded in &segment.inputs {
        let ExternalInput::Act(action) = &recorded.input else {
            continue;
        };
        if recorded.at.now > run.sim_mut().conductor().now() {
            run.sim_mut().run_until(recorded.at.now);
        }
        let action = match *action {
            Action::Rule { store, .. } => {
                let Frame { event, now, .. } = run.frame();
                start = Some(replay::Goal::Event { event, now: Some(now) });
                // The action stays, so that both runs have the same events until the bug matters.
                Action::Rule { store, name: None }
            }
            _ => action.clone(),
        };
        if run.sim_mut().act(action).is_err() {
            skipped_moves += 1;
        }
    }
    run.sim_mut().run_until(segment.end.now.plus(AFTERMATH_US));
    let frame = run.frame();
    Ok(CorrectReplay {
        recording: run.recording()?,
        start: start.ok_or(ChallengeError::NoBug)?,
        outcome: CorrectRun {
            met_conditions: goal.met_conditions(&frame),
            passes_checks: !has_violation(&frame),
            skipped_moves,
        },
    })
}

/// Verifies that the stored solution uses only permitted moves and wins. If the challenge removes a
/// rule, the solution must also cause a violation, and fail without the bug. Calls `on_section_end`
/// with the state after the setup and after each move.
pub(crate) fn check_solution(
    scenario: &Scenario,
    has_rule: bool,
    rule_registries: RuleRegistries,
    mut on_section_end: impl FnMut(Section, Frame),
) -> Result<(), ChallengeError> {
    let goal_text = scenario.goal.as_deref().unwrap_or_default();
    let mut goal = Goal::read(goal_text)?;
    let allowed = scenario.allow.as_deref().and_then(Permission::parse_list);
    let settings = scenario.settings(&Changes::new()).map_err(RunError::from)?;
    let mut run = Run::new(settings, rule_registries);
    scenario.before.iter().try_for_each(|line| run.execute(line))?;
    on_section_end(Section::Before, run.frame());
    for (number, line) in (1..).zip(&scenario.solution) {
        let frame = run.frame();
        if goal.evaluate(&frame) == Some(GoalResult::Reached) {
            return Err(ChallengeError::NeedlessMove(line.text()));
        }
        if let Line::Do(instruction) = line
            && let Some(allowed) = &allowed
            && instruction.actions(&frame).iter().any(|act| !allowed.contains(&act.permission()))
        {
            return Err(ChallengeError::Forbidden(line.text()));
        }
        run.execute(line)?;
        run.execute(&Line::Run(MOVE_PAUSE_US))?;
        on_section_end(Section::Move(number), run.frame());
    }
    let frame = run.frame();
    if goal.evaluate(&frame) != Some(GoalResult::Reached) {
        return Err(ChallengeError::Unsolved(goal.unmet_conditions(&frame)));
    }
    if !has_rule {
        return Ok(());
    }
    if !has_violation(&frame) {
        return Err(ChallengeError::NoViolation);
    }
    let correct = replay_without_bug(&run.recording()?, goal_text, rule_registries)?.outcome;
    if !correct.passes_checks || correct.met_conditions.len() == goal.condition_count() {
        return Err(ChallengeError::WinsWithoutBug);
    }
    Ok(())
}

const fn has_violation(frame: &Frame) -> bool {
    frame.checks.broken.is_some()
        || matches!(frame.checks.history.verdict, HistoryVerdict::Broken(_))
}
