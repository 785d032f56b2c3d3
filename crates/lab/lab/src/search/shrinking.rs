//! Shrinks one generated failure of each bug, and keeps the shrunk plans for later runs.

use std::collections::BTreeMap;

use super::{Bug, Search};
use crate::{Plan, Program, RunResult, Schedule, Story, ToRunner};

impl Bug {
    /// The steps of the shrunk run, if there is one.
    #[must_use]
    pub fn story(&self) -> Option<&Story> {
        self.shrunk.as_ref()?.story.as_deref()
    }
}

impl Search {
    /// The request that runs `schedule`. A run with `include_lines` is for display, so it is never
    /// the one that shrinks.
    #[must_use]
    pub fn request(&self, schedule: Schedule, include_lines: bool) -> ToRunner {
        ToRunner {
            schedule,
            include_lines,
            plan: self.plans.get(&schedule).cloned(),
            shrink: !include_lines && self.shrinking.contains_key(&schedule),
        }
    }

    /// The shrunk plans, with the test indexes of the build `after`.
    pub(super) fn plans_for(&self, before: &Program, after: &Program) -> BTreeMap<Schedule, Plan> {
        self.plans
            .iter()
            .filter_map(|(run, plan)| Some((run.into_build(before, after)?, plan.clone())))
            .collect()
    }

    /// Queues `result` for shrinking if it is the first generated failure of its bug. This is a
    /// separate run, so that the bug is reported without waiting for it.
    pub(super) fn plan_shrinking(&mut self, result: &RunResult) {
        let (Some(cause), Some(_)) = (&result.cause, &result.story) else {
            return;
        };
        let is_known = self
            .progress
            .bugs
            .iter()
            .filter(|bug| bug.shrunk.is_some())
            .map(|bug| &bug.cause)
            .chain(self.shrinking.values())
            .any(|other| other.is_same_bug(cause));
        if !is_known {
            self.shrinking.insert(result.schedule, cause.clone());
            self.queue.push_back(result.schedule);
            self.progress.planned = self.progress.planned.saturating_add(1);
        }
    }

    /// Records the result of shrinking, which does not count as a run. If a candidate hung, there
    /// is no story, and the bug's next failure is shrunk instead.
    pub(super) fn record_shrunk(&mut self, result: RunResult) {
        self.progress.planned = self.progress.planned.saturating_sub(1);
        let (Some(cause), Some(story)) = (&result.cause, &result.story) else {
            return;
        };
        if let Some(bug) = self.progress.bugs.iter_mut().find(|bug| bug.cause.is_same_bug(cause)) {
            self.plans.insert(result.schedule, story.plan.clone());
            bug.shortest = (result.length, result.schedule);
            bug.cause = cause.clone();
            bug.context = result.context.clone();
            bug.test_mut(result.schedule.test).reason.clone_from(&result.reason);
            bug.shrunk = Some(Box::new(result));
        }
    }
}
