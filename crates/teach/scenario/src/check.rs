//! Validates a scenario: its script completes every step, no step is already complete when it
//! starts, and every instruction is necessary.

use std::{collections::BTreeSet, fmt};

use cluster::RuleRegistries;
use types::{frame::Frame, settings::Settings, verdict::HistoryVerdict};

use crate::{Changes, Condition, Line, Run, RunError, Scenario};

/// A section of a scenario file.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum Section {
    /// The `before` script.
    Before,
    /// A step, numbered from 1.
    Step(usize),
    /// The `after` script.
    After,
}

impl fmt::Display for Section {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Before => f.write_str("before"),
            Self::Step(index) => write!(f, "step {index}"),
            Self::After => f.write_str("after"),
        }
    }
}

/// The reason a scenario failed validation.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum CheckError {
    /// An instruction failed, or a condition timed out.
    #[error("{place}: {error}")]
    Run {
        /// The section that contains the failing line.
        place: Section,
        /// The underlying error.
        error: RunError,
    },
    /// A step's end condition already holds when the step starts.
    #[error("{place}: {condition:?} was true before the step")]
    Early {
        /// The affected step.
        place: Section,
        /// The source text of the condition.
        condition: String,
    },
    /// An invariant was violated, and no condition expects a violation.
    #[error("{place}: {violation}")]
    Broken {
        /// The last section that ran on the affected cluster.
        place: Section,
        /// A description of the violation.
        violation: String,
    },
    /// The scenario also passes without this instruction.
    #[error("{place}: {instruction:?} changes nothing")]
    NoEffect {
        /// The section that contains the instruction.
        place: Section,
        /// The source text of the instruction.
        instruction: String,
    },
}

/// A single action or assertion in a run.
#[derive(Clone, Copy)]
enum Part<'a> {
    Line(&'a Line),
    /// Asserts that none of these conditions holds yet.
    NotYet(&'a [Condition]),
    Until(&'a [Condition]),
    /// Runs these lines on a clone of the cluster, so later steps are unaffected.
    Expect(&'a [Line]),
}

/// A sequence of actions and assertions that run on the same cluster. A step that recreates the
/// cluster starts a new segment.
struct Segment<'a> {
    settings: Settings,
    parts: Vec<(Section, Part<'a>)>,
}

/// Runs and validates a scenario. Calls `on_section_end` with each section and the cluster state at
/// its end.
///
/// # Errors
///
/// Returns the first error. If there is no other error, returns all instructions that have no
/// effect.
pub fn check(
    scenario: &Scenario,
    rule_registries: RuleRegistries,
    mut on_section_end: impl FnMut(Section, Frame),
) -> Result<(), Vec<CheckError>> {
    let mut without_effect = BTreeSet::new();
    let mut needed = BTreeSet::new();
    for segment in split_into_segments(scenario) {
        let mut run = Run::new(segment.settings, rule_registries);
        for (index, (place, part)) in segment.parts.iter().enumerate() {
            if let Part::Line(Line::Do(instruction)) = part {
                let name = (*place, index);
                let rest = &segment.parts[index + 1..];
                if !needed.contains(&name) && !can_run_without_error(run.clone(), rest) {
                    needed.insert(name);
                } else if !needed.contains(&name) {
                    without_effect.insert((name, instruction.text.clone()));
                }
            }
            part.execute(*place, &mut run).map_err(|error| vec![error])?;
            let next = segment.parts.get(index + 1);
            if next.is_none_or(|(next, _)| next != place) {
                on_section_end(*place, run.frame());
            }
        }
        segment.check_invariants(&run.frame()).map_err(|error| vec![error])?;
    }
    without_effect.retain(|(name, _)| !needed.contains(name));
    let errors = without_effect
        .into_iter()
        .map(|((place, _), instruction)| CheckError::NoEffect { place, instruction });
    let errors: Vec<CheckError> = errors.collect();
    if errors.is_empty() { Ok(()) } else { Err(errors) }
}

fn can_run_without_error(mut run: Run, parts: &[(Section, Part<'_>)]) -> bool {
    parts.iter().all(|(place, part)| part.execute(*place, &mut run).is_ok())
}

fn split_into_segments(scenario: &Scenario) -> Vec<Segment<'_>> {
    let new_segment = |changes: &Changes| Segment {
        settings: scenario.settings(changes).expect("settings were validated during parsing"),
        parts: { scenario.before.iter() }.map(|line| (Section::Before, Part::Line(line))).collect(),
    };
    let mut segments = vec![new_segment(&Changes::new())];
    for (index, step) in (1..).zip(&scenario.steps) {
        if let Some(changes) = &step.restart {
            segments.push(new_segment(changes));
        }
        let place = Section::Step(index);
        let setup = step.setup.iter().map(Part::Line);
        let todo = step.solution.iter().map(Part::Line);
        let parts = setup.chain([Part::NotYet(&step.until)]).chain(todo);
        let parts = parts.chain([Part::Until(&step.until), Part::Expect(&step.expect)]);
        let last = segments.last_mut().expect("segments is not empty");
        last.parts.extend(parts.map(|part| (place, part)));
    }
    let after = scenario.after.iter().map(Part::Line);
    segments[0].parts.extend(after.map(|part| (Section::After, part)));
    segments
}

impl Part<'_> {
    fn execute(self, place: Section, run: &mut Run) -> Result<(), CheckError> {
        let to_check_error = |error| CheckError::Run { place, error };
        match self {
            Part::Line(line) => run.execute(line).map_err(to_check_error),
            Part::Until(conditions) => run.wait(conditions).map_err(to_check_error),
            Part::Expect(lines) => {
                let mut copy = run.clone();
                let mut lines = lines.iter();
                lines.try_for_each(|line| copy.execute(line)).map_err(to_check_error)
            }
            Part::NotYet(conditions) => {
                let frame = run.frame();
                match conditions.iter().find(|condition| condition.holds(&frame)) {
                    Some(condition) => {
                        Err(CheckError::Early { place, condition: condition.text.clone() })
                    }
                    None => Ok(()),
                }
            }
        }
    }

    fn expects_violation(&self) -> bool {
        match self {
            Part::Line(Line::Wait(conditions)) => {
                conditions.iter().any(Condition::is_violation_check)
            }
            Part::Until(conditions) => conditions.iter().any(Condition::is_violation_check),
            Part::Line(_) | Part::NotYet(_) | Part::Expect(_) => false,
        }
    }
}

impl Segment<'_> {
    /// Checks the invariants and linearizability, unless a condition expects a violation.
    fn check_invariants(&self, frame: &Frame) -> Result<(), CheckError> {
        if self.parts.iter().any(|(_, part)| part.expects_violation()) {
            return Ok(());
        }
        let place = self.parts.last().map_or(Section::Before, |(place, _)| *place);
        let violation = match (&frame.checks.broken, &frame.checks.history.verdict) {
            (Some(broken), _) => format!("{} at {}", broken.invariant, broken.store),
            (None, HistoryVerdict::Linearizable) => return Ok(()),
            (None, verdict) => format!("{verdict:?}"),
        };
        Err(CheckError::Broken { place, violation })
    }
}
