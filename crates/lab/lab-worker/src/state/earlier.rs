//! Tracks whether the bugs of the previous build are fixed.

use std::rc::Rc;

use lab::{Bug, Program, Progress, Schedule};

use super::{Build, bug_schedules, exposes_bug};

/// The previous build and its results.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) struct PreviousBuild {
    pub(crate) program: Rc<Program>,
    pub(crate) progress: Progress,
}

/// A bug found in the previous build.
#[derive(Debug, PartialEq, Eq)]
pub(crate) struct OldBug<'a> {
    /// The bug as originally reported.
    pub bug: &'a Bug,
    /// Number of schedules that reproduced the bug and are rerun with the current build.
    pub runs: usize,
    /// The status of the bug in the current build.
    pub status: BugStatus,
}

/// The status of an old bug in the current build.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum BugStatus {
    /// Some reruns are pending, and none has failed so far.
    Pending,
    /// All reruns pass.
    Fixed,
    /// No rerun fails, but this many are inconclusive.
    Inconclusive(usize),
    /// This many reruns still fail.
    Failing(usize),
}

impl Build {
    /// The bugs of the previous build, except those whose tests no longer exist.
    pub(crate) fn previous_build_bugs(&self) -> Vec<OldBug<'_>> {
        let Some(earlier) = &self.earlier else {
            return Vec::new();
        };
        let in_this_build = |run: Schedule| {
            let name = earlier.program.tests.get(usize::from(run.test))?;
            let test = self.program.tests.iter().position(|test| test == name)?;
            let test = u16::try_from(test).ok()?;
            Some(Schedule { test, ..run })
        };
        let progress = &self.search.progress;
        let fails = |run: &Schedule| progress.bugs.iter().any(|bug| exposes_bug(bug, *run));
        let old = |bug| {
            let runs: Vec<Schedule> = bug_schedules(bug).filter_map(in_this_build).collect();
            let unproven = runs.iter().filter(|run| !progress.fixed.contains(run));
            let status = match runs.iter().filter(|run| fails(run)).count() {
                0 if progress.pending_reruns > 0 || progress.runs == 0 => BugStatus::Pending,
                0 => match unproven.count() {
                    0 => BugStatus::Fixed,
                    count => BugStatus::Inconclusive(count),
                },
                failed => BugStatus::Failing(failed),
            };
            (!runs.is_empty()).then_some(OldBug {
                bug,
                runs: runs.len(),
                status,
            })
        };
        earlier.progress.bugs.iter().filter_map(old).collect()
    }
}
