//! The details of a failure besides its cause: where to look if the cause has no source line, and
//! which other failures followed.

use i18n::Message;
use serde::{Deserialize, Serialize};
use trace_check::{Code, TraceViolation, find_line};

use crate::cause::WRONG_RPC_ARGS_PANIC;
use crate::{Cause, Crash, Program, Schedule};

/// Maximum number of consequences kept for a bug.
const MAX_CONSEQUENCES: usize = 6;
/// Patterns for [`find_line`] that match the function that drives a server, in both courses.
const ENTRY_POINT: &[&str] = &["func handleraftready(", "func handleready(", "func make("];

/// The details of a failed run, or of all runs of a bug, besides the [`Cause`].
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct FailureContext {
    /// The location to show if the cause has none.
    pub(crate) fallback: Option<Fallback>,
    /// The other failures that followed the cause, oldest first.
    pub consequences: Vec<Cause>,
}

/// A location that is related to a failure, but not known to be responsible for it.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) enum Fallback {
    /// The part of the student's code that handles what went wrong.
    Hint(Code),
    /// The line at which the tester failed.
    Tester(Code),
}

impl Fallback {
    /// Finds the part of the student's code that is relevant to `cause`.
    pub(crate) fn hint(cause: &Cause, program: &Program) -> Option<Self> {
        let files = &program.files;
        let code = match cause {
            Cause::Rule(violation) => violation.find_hint(files),
            Cause::Standstill(stall) => stall.find_hint(files),
            Cause::Contract(broken) => Some(broken.code.clone()),
            Cause::UnitTest(topic) => topic.find_hint(program),
            Cause::TesterCheck(check) => check.find_hint(program),
            Cause::Crash(Crash::EpochRejected) => find_line(files, &[".confver +"]),
            Cause::Crash(Crash::Panic { message, .. }) => {
                let (_, rest) = message.split_once(WRONG_RPC_ARGS_PANIC)?;
                let args = rest.split(' ').next()?.rsplit('.').next()?.to_lowercase();
                find_line(files, &[&format!("= {args}{{"), &format!("= {args}")])
            }
            _ => None,
        };
        code.map(Self::Hint)
    }
}

impl FailureContext {
    /// Creates the context of a run that failed because of `cause`. `violations` are the later
    /// violations, and `others` the ways in which the run then failed.
    pub(crate) fn new(
        cause: &Cause,
        fallback: Option<Fallback>,
        violations: Vec<TraceViolation>,
        others: impl Iterator<Item = Cause>,
    ) -> Self {
        // Only a violation or a broken rule is known to come before the other failures.
        if !matches!(cause, Cause::Rule(_) | Cause::Contract(_)) {
            return Self { fallback, consequences: Vec::new() };
        }
        let consequences = violations
            .into_iter()
            .map(Cause::from)
            // The test's failure is shown anyway.
            .chain(others.filter(|other| !matches!(other, Cause::Failed | Cause::UnitTest(_))))
            .collect();
        Self { fallback, consequences }
    }

    /// Returns a labeled location for a `cause` that has no source line of its own. The last resort
    /// is the test that `schedule` runs, or the server's entry point if that test is generated.
    #[must_use]
    pub fn fallback_location(
        &self,
        cause: &Cause,
        program: &Program,
        schedule: Schedule,
    ) -> Option<(Code, Message)> {
        if cause.code().is_some_and(|code| code.line > 0) {
            return None;
        }
        let (key, code) = match &self.fallback {
            Some(Fallback::Hint(code)) => ("location-hint", code.clone()),
            _ if program.generated_part(schedule.test).is_some() => {
                ("location-hint", find_line(&program.files, ENTRY_POINT)?)
            }
            Some(Fallback::Tester(code)) => ("location-tester", code.clone()),
            None => ("location-test", program.locate_test(schedule.test)?),
        };
        let label = Message::new(key).with("function", code.function.as_str());
        Some((code, label))
    }

    /// Whether the fallback location is in the student's code.
    pub(crate) const fn has_hint(&self) -> bool {
        matches!(self.fallback, Some(Fallback::Hint(_)))
    }

    /// Describes each consequence in one sentence.
    pub fn describe_consequences(&self) -> impl Iterator<Item = Message> {
        self.consequences.iter().map(|cause| {
            Message::new("failure-followed-by").with("failure", cause.summary_with_line())
        })
    }

    /// Whether `cause` is one of the consequences.
    pub(crate) fn leads_to(&self, cause: &Cause) -> bool {
        self.consequences.iter().any(|consequence| consequence.is_same_bug(cause))
    }

    /// Adds the consequences from another run of the same bug. Returns whether any was new.
    pub(crate) fn add_consequences(&mut self, consequences: Vec<Cause>) -> bool {
        let known = self.consequences.len();
        for cause in consequences {
            if self.consequences.len() < MAX_CONSEQUENCES && !self.leads_to(&cause) {
                self.consequences.push(cause);
            }
        }
        self.consequences.len() > known
    }
}

#[cfg(test)]
mod tests;
