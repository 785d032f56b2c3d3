//! What became of the bugs of the build before.

use std::rc::Rc;

use lab::{Bug, Program, Progress, Schedule};

use super::{Build, runs_of, shows};

/// The build before, and what it showed.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) struct Earlier {
    pub(crate) program: Rc<Program>,
    pub(crate) progress: Progress,
}

/// A bug of the build before.
#[derive(Debug, PartialEq, Eq)]
pub(crate) struct OldBug<'a> {
    /// What it was.
    pub bug: &'a Bug,
    /// How many of its runs are repeated.
    pub runs: usize,
    /// What became of it.
    pub fate: Fate,
}

/// What became of a bug.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Fate {
    /// Some of its runs are not repeated yet, and none has failed so far.
    Open,
    /// All of its runs pass now.
    Gone,
    /// None of its runs fails now, but so many are inconclusive.
    Inconclusive(usize),
    /// So many of its runs still fail.
    Stays(usize),
}

impl Build {
    /// The bugs of the build before. Those whose tests are gone are left out.
    pub(crate) fn old_bugs(&self) -> Vec<OldBug<'_>> {
        let Some(earlier) = &self.earlier else {
            return Vec::new();
        };
        let here = |run: Schedule| {
            let name = earlier.program.tests.get(usize::from(run.test))?;
            let test = self.program.tests.iter().position(|test| test == name)?;
            let test = u16::try_from(test).ok()?;
            Some(Schedule { test, ..run })
        };
        let progress = &self.search.progress;
        let fails = |run: &Schedule| progress.bugs.iter().any(|bug| shows(bug, *run));
        let old = |bug| {
            let runs: Vec<Schedule> = runs_of(bug).filter_map(here).collect();
            let unproven = runs.iter().filter(|run| !progress.fixed.contains(run));
            let fate = match runs.iter().filter(|run| fails(run)).count() {
                0 if progress.again > 0 || progress.runs == 0 => Fate::Open,
                0 => match unproven.count() {
                    0 => Fate::Gone,
                    count => Fate::Inconclusive(count),
                },
                failed => Fate::Stays(failed),
            };
            (!runs.is_empty()).then_some(OldBug {
                bug,
                runs: runs.len(),
                fate,
            })
        };
        earlier.progress.bugs.iter().filter_map(old).collect()
    }
}
