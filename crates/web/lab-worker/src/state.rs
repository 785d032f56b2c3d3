//! The state of *Run your own Raft*: the build, its search, and the open run.

mod choice;
mod parts;

use std::rc::Rc;

use lab::{
    Bug, Cause, DiskHistory, Length, Program, ReadRunError, Refusal, RunResult, Schedule,
    SearchProgress, StoreHistory, Story, round_robin,
};
use lab_protocol::ScheduleId;
use trace_check::{Evidence, FieldHistory, TestActions};

use crate::groups::ShardedRun;
use crate::lesson::Lesson;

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

/// The run that is shown.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub(crate) struct ShownRun {
    /// The schedule of the run.
    pub schedule: Schedule,
    /// Why the run failed. If the search did not record the cause, this is `None` until the rerun
    /// finishes.
    pub cause: Option<Cause>,
    /// The result without its trace, or `None` until the run has finished.
    pub result: Option<Box<RunResult>>,
    /// What the program printed, each line with its time in microseconds.
    pub output: Vec<(u64, String)>,
    /// The playback time in microseconds, or `None` if the run is not being played back.
    pub stage_us: Option<u64>,
    /// The selected server.
    pub server: Option<u32>,
    /// The ID of the selected region. The single Raft group of a 6.824 lab counts as region 1.
    pub region: u32,
    /// The faults that the test injected.
    pub actions: TestActions,
    /// For each event in [`Cause::moments`], what the server received, changed, persisted and sent.
    pub evidence: Vec<Option<Evidence>>,
    /// The values of the traced fields of each server over time.
    pub fields: FieldHistory,
    /// The store starts, store stops and client operations in a TinyKV run.
    pub stores: StoreHistory,
    /// The database rows of the stores in a TinyKV run.
    pub disks: DiskHistory,
    /// Number of trace bytes indexed so far, or `None` while the run is loading.
    pub bytes_read: Option<usize>,
    /// The test name and any source code, if the run was loaded from a file.
    pub saved: Option<SavedProgram>,
    /// The Raft groups, if this is a `shardkv` run.
    pub sharded: Option<ShardedRun>,
    /// The user's progress in the lesson, if this is the lesson's run.
    pub lesson: Option<Lesson>,
    /// Whether this is an interactive session that runs without a test.
    pub is_interactive: bool,
    /// Whether the user has taken over the servers, which suspends the test.
    pub is_taken_over: bool,
    /// Whether the run was opened for playback. Playback events apply only to such a run.
    pub(crate) is_staged: bool,
    /// The first rendered row of the selected store's databases.
    pub first_row: u32,
}

/// Program metadata from a saved run.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) struct SavedProgram {
    /// The name of the test.
    pub test: String,
    /// The source code. It is empty unless the file includes it.
    pub program: Rc<Program>,
}

impl ShownRun {
    /// Creates the state for a run that has not loaded yet.
    pub(crate) fn new(schedule: Schedule) -> Self {
        Self { schedule, region: 1, ..Self::default() }
    }

    /// The steps of a generated run. They no longer apply once the user has taken over.
    pub(crate) fn story(&self) -> Option<&Story> {
        self.result.as_ref()?.story.as_deref().filter(|_| !self.is_taken_over)
    }
}

#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub(crate) struct State {
    /// The file that is being opened.
    pub opening: Option<File>,
    /// Why the most recent file could not be opened.
    pub failure: Option<Failure>,
    /// The most recent valid build.
    pub build: Option<Build>,
    /// The open run, or `None` while the test list is shown.
    pub shown: Option<ShownRun>,
    /// Whether the user has switched from this page to the simulated cluster.
    pub is_hidden: bool,
    /// Whether to resume the search when the user returns to this page, or when a build ends
    /// without a new program.
    pub(crate) resumes: bool,
    /// The connection to the kit, or `None` if the page was not opened by the kit's link.
    pub kit: Option<Kit>,
    pub choices: Choices,
}

impl State {
    /// The name of the shown run's test.
    pub(crate) fn test_name(&self) -> Option<&str> {
        let shown = self.shown.as_ref()?;
        shown
            .saved
            .as_ref()
            .map(|saved| saved.test.as_str())
            .or_else(|| self.build.as_ref()?.program.test_name(shown.schedule.test))
    }

    /// Returns the run that is open for playback in the cluster diagram. When an event removes that
    /// run, [`Self::update`] closes the diagram.
    pub(crate) fn playback_run_mut(&mut self) -> Option<&mut ShownRun> {
        self.shown.as_mut().filter(|shown| shown.is_staged)
    }

    /// Returns the bug whose shortest run is `run`, if any.
    pub(crate) fn find_bug(&self, run: Schedule) -> Option<&Bug> {
        let bugs = &self.build.as_ref()?.search.progress.bugs;
        bugs.iter().find(|bug| bug.shortest.1 == run)
    }

    /// Returns a run that exposes the same bug as the shown run, but sooner or with fewer faults.
    pub(crate) fn shorter_run(&self) -> Option<(Length, Schedule)> {
        let shown = self.shown.as_ref().filter(|shown| shown.saved.is_none())?;
        let length = shown.result.as_ref()?.length;
        let cause = shown.cause.as_ref()?;
        let bugs = &self.build.as_ref()?.search.progress.bugs;
        let bug = bugs.iter().find(|bug| bug.cause.is_same_bug(cause))?;
        Some(bug.shortest).filter(|(shortest, _)| *shortest < length)
    }

    /// The next failing run to show, cycling through the bugs in round-robin order. Returns `None`
    /// if there is no other failure.
    pub(crate) fn next_failed_run(&self) -> Option<Schedule> {
        let bugs = &self.build.as_ref()?.search.progress.bugs;
        let all = round_robin(bugs.iter().map(Bug::runs));
        let shown = self.shown.as_ref().filter(|shown| shown.saved.is_none())?.schedule;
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
