//! The state of *Run your own Raft*: the build, its search, and the open run.

mod choice;
mod parts;

use std::{collections::BTreeSet, rc::Rc};

use lab::{
    Bug, Length, Program, ReadRunError, Refusal, RunResult, Schedule, SearchProgress, round_robin,
};
use lab_protocol::{ScheduleId, report::Findings};

pub(crate) use self::{
    choice::{Choice, Choices},
    parts::{Part, group_tests_by_part, short_test_name},
};

/// A file that the user chose.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct File {
    /// The file name.
    pub name: String,
    /// The modification time, for example `23:41`.
    pub time: String,
}

/// Why a file could not be opened.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) enum Failure {
    /// The file with this name is not a valid program built by raftkit.
    Refused(String, Refusal),
    /// The named file is a saved run that cannot be read.
    BadRun(String, ReadRunError),
    /// The browser failed to start a worker, with this error.
    NoWorker(String),
    /// `raftkit.go` could not be downloaded.
    NoKit,
}

/// The state of the connection to `raftkit.go -watch`.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Kit {
    /// The kit has not responded yet.
    Connecting,
    /// The latest request failed.
    Disconnected,
    /// A build is in progress.
    Building,
    /// The latest build failed with this output.
    Failed(String),
    /// The latest build succeeded.
    Ready,
}

/// The status of the search.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct Search {
    /// The results so far.
    pub progress: SearchProgress,
    /// Whether runs are in progress and the search has not been stopped.
    pub is_running: bool,
    /// Number of workers.
    pub workers: u32,
    /// Whether a worker crashed because the browser ran out of memory.
    pub is_memory_full: bool,
}

/// A build of the user's program.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub(crate) struct Build {
    /// The file that the build was loaded from.
    pub file: File,
    /// The program's metadata and sources.
    pub program: Rc<Program>,
    /// The status of the bug search for this build.
    pub search: Search,
}

/// The run whose report is open.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) struct ShownRun {
    pub test: String,
    pub schedule: Schedule,
    /// Whether it is a saved run, which need not belong to the current build.
    pub is_from_file: bool,
    /// `None` while the schedule is running.
    pub finished: Option<FinishedRun>,
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) struct FinishedRun {
    pub result: RunResult,
    pub findings: Findings,
}

/// Everything that the search worker knows. It uses no browser API.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct State {
    /// The file that is being opened.
    pub(crate) opening: Option<File>,
    /// Why the most recent file could not be opened.
    pub(crate) failure: Option<Failure>,
    /// The most recent valid build.
    pub(crate) build: Option<Build>,
    /// The open run, or `None` while the test list is shown.
    pub(crate) shown: Option<ShownRun>,
    /// Whether to resume the search when a build ends without a new program.
    pub(crate) resumes: bool,
    /// The connection to the kit, or `None` if the page was not opened by the kit's link.
    pub(crate) kit: Option<Kit>,
    pub(crate) choices: Choices,
}

impl State {
    /// The indexes of the current build's tests that the search must not run.
    #[must_use]
    pub fn skipped_tests(&self) -> BTreeSet<u16> {
        let Some(build) = &self.build else {
            return BTreeSet::new();
        };
        self.choices.get(&build.program).skipped_tests(&build.program)
    }

    /// Returns the bug whose shortest run is `run`, if any.
    pub(crate) fn find_bug(&self, run: Schedule) -> Option<&Bug> {
        let bugs = &self.build.as_ref()?.search.progress.bugs;
        bugs.iter().find(|bug| bug.shortest.1 == run)
    }

    /// Returns a run that exposes the same bug as the shown run, but sooner or with fewer faults.
    pub(crate) fn shorter_run(&self) -> Option<(Length, Schedule)> {
        let shown = self.shown.as_ref().filter(|shown| !shown.is_from_file)?;
        let result = &shown.finished.as_ref()?.result;
        let cause = result.cause.as_ref()?;
        let bugs = &self.build.as_ref()?.search.progress.bugs;
        let bug = bugs.iter().find(|bug| bug.cause.is_same_bug(cause))?;
        Some(bug.shortest).filter(|(shortest, _)| *shortest < result.length)
    }

    /// The next failing run to show, cycling through the bugs in round-robin order. Returns `None`
    /// if there is no other failure.
    pub(crate) fn next_failed_run(&self) -> Option<Schedule> {
        let bugs = &self.build.as_ref()?.search.progress.bugs;
        let all = round_robin(bugs.iter().map(Bug::runs));
        let shown = self.shown.as_ref().filter(|shown| !shown.is_from_file)?.schedule;
        let at = all.iter().position(|run| *run == shown);
        let next = at.map_or(0, |at| (at + 1) % all.len());
        all.get(next).copied().filter(|next| *next != shown)
    }
}

impl Search {
    /// Estimated wall-clock milliseconds remaining, or `None` before the first result.
    pub(crate) fn remaining_ms(&self) -> Option<u64> {
        let SearchProgress { runs, planned, spent_ms, reserved_ms, .. } = self.progress;
        let left = u64::from(planned.saturating_sub(runs));
        let workers = u64::from(self.workers.max(1));
        let at_average_pace = (spent_ms * left).checked_div(u64::from(runs))?;
        Some(at_average_pace.max(reserved_ms) / workers)
    }

    /// Whether each selected test of the lab has run at least once. The extra test that raftkit
    /// adds is not counted.
    pub(crate) fn has_run_all_tests(&self) -> bool {
        let added = self.progress.added.map(usize::from);
        !self.progress.tests.is_empty()
            && self
                .progress
                .selected_tests()
                .all(|(nth, test)| test.runs() > 0 || Some(nth) == added)
    }

    /// Whether all planned runs are done.
    pub(crate) const fn is_done(&self) -> bool {
        self.progress.runs >= self.progress.planned
    }
}

pub(crate) const fn schedule_id(schedule: Schedule) -> ScheduleId {
    (schedule.test, schedule.number)
}
