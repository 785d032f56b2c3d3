//! The state of *Run your own Raft*: the build, its search, and the open run.

mod earlier;
mod parts;

use std::rc::Rc;

use lab::{
    Bug, Cause, DiskHistory, Length, Program, Progress, Refusal, RunResult, Schedule, StoreHistory,
    UnreadableRun,
};
use lab_protocol::{Fold, ScheduleId};
use log_check::{
    LoggedRun,
    trace::{Evidence, FieldHistory, TestActions, why::Explanation},
};
use types::sorted::SortedSet;

use crate::lesson::Lesson;

pub(crate) use self::{
    earlier::{Earlier, Fate, OldBug},
    parts::{Part, parts, short_name},
};

/// A file that the user chose.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct File {
    /// Its name.
    pub name: String,
    /// When it was built, for example `23:41`.
    pub time: String,
}

/// Why nothing runs.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) enum Failure {
    /// The file with this name is not a program of the kit.
    Refused(String, Refusal),
    /// The file with this name is a run that cannot be shown.
    BadRun(String, UnreadableRun),
    /// The browser started no worker, with this message.
    NoWorker(String),
}

/// How far the runs are.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct Search {
    /// What is known so far.
    pub progress: Progress,
    /// Whether runs are under way.
    pub is_running: bool,
    /// How many workers there are.
    pub workers: u32,
    /// Whether the browser had no memory for another worker.
    pub is_memory_full: bool,
}

/// A build of the user's program.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub(crate) struct Build {
    /// Where it came from.
    pub file: File,
    /// The user's folder.
    pub program: Rc<Program>,
    /// Its runs.
    pub search: Search,
    /// The bugs of the build before; absent for the first one.
    pub earlier: Option<Earlier>,
}

/// The run that is shown.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) struct Shown {
    /// Which run.
    pub schedule: Schedule,
    /// What is wrong with it; absent until it ran again, unless the search has kept it.
    pub cause: Option<Cause>,
    /// The result without its lines; absent until the run has ended.
    pub result: Option<Box<RunResult>>,
    /// What the program printed, each line with its time in microseconds.
    pub output: Vec<(u64, String)>,
    /// The time that the playground's stage shows, in microseconds; absent if it shows no run.
    pub stage_us: Option<u64>,
    /// The server that is selected there.
    pub server: Option<u32>,
    /// The region that is shown there. The servers of a lab are region 1.
    pub region: u32,
    /// The moment that the newest question is about, and its answer.
    pub why: Option<(u64, Explanation)>,
    /// The number of questions asked.
    pub questions: u32,
    /// The faults that the test caused.
    pub actions: TestActions,
    /// What the trace shows of each moment of the cause.
    pub evidence: Vec<Option<Evidence>>,
    /// What the servers' fields were.
    pub fields: FieldHistory,
    /// The starts, stops and operations of the stores of a TinyKV.
    pub stores: StoreHistory,
    /// The rows of those stores.
    pub disks: DiskHistory,
    /// How much of the trace the histories cover, or `None` while the run is loading.
    pub bytes_read: Option<usize>,
    /// The test and perhaps the code, if the run comes from a file.
    pub saved: Option<SavedProgram>,
    /// What the lines of a log prove, if the run comes from one.
    pub log: Option<Rc<LoggedRun>>,
    /// How far the reader is, if the run is that of the lesson.
    pub lesson: Option<Lesson>,
    /// Whether the user has acted on the servers. Then the test does nothing more.
    pub is_by_hand: bool,
    /// Whether the run was sent to the stage. Only such a run receives the stage's events.
    pub(crate) is_staged: bool,
    /// The first rendered row of the selected store's databases.
    pub first_row: u32,
}

/// What a file with a run tells of its program.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) struct SavedProgram {
    /// The name of the test.
    pub test: String,
    /// The code, if it is in the file.
    pub program: Rc<Program>,
}

impl Shown {
    /// A run of which nothing is known yet.
    pub(crate) fn new(schedule: Schedule) -> Self {
        Self {
            schedule,
            cause: None,
            result: None,
            output: Vec::new(),
            stage_us: None,
            server: None,
            region: 1,
            why: None,
            questions: 0,
            actions: TestActions::default(),
            evidence: Vec::new(),
            fields: FieldHistory::default(),
            stores: StoreHistory::default(),
            disks: DiskHistory::default(),
            bytes_read: None,
            saved: None,
            log: None,
            lesson: None,
            is_by_hand: false,
            is_staged: false,
            first_row: 0,
        }
    }
}

#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub(crate) struct State {
    /// The file that is being opened.
    pub opening: Option<File>,
    /// Why the newest file does not run.
    pub failure: Option<Failure>,
    /// The newest build that runs.
    pub build: Option<Build>,
    /// The run that is shown; absent while all tests are.
    pub shown: Option<Shown>,
    /// The lists that are shown whole.
    pub unfolded: SortedSet<Fold>,
    /// The servers without a test that the stage shows; absent if it shows none.
    pub servers: Option<Shown>,
    /// Whether the page shows the cluster instead.
    pub is_hidden: bool,
    /// Whether the runs go on when the user returns from the cluster.
    pub(crate) resumes: bool,
}

impl State {
    /// The name of the shown run's test.
    pub(crate) fn test_name(&self) -> Option<&str> {
        let shown = self.shown.as_ref()?;
        let index = usize::from(shown.schedule.test);
        let saved = shown.saved.as_ref().map(|saved| &saved.test);
        let test = saved.or_else(|| self.build.as_ref()?.program.tests.get(index));
        test.map(String::as_str)
    }

    /// The run that owns the stage. The stage closes when there is none, see [`Self::update`].
    pub(crate) fn staged(&mut self) -> Option<&mut Shown> {
        let shown = self.shown.as_mut().or(self.servers.as_mut());
        shown.filter(|shown| shown.is_staged)
    }

    /// The bug that a run shows.
    pub(crate) fn bug_of(&self, run: Schedule) -> Option<&Bug> {
        let bugs = &self.build.as_ref()?.search.progress.bugs;
        bugs.iter().find(|bug| shows(bug, run))
    }

    /// A run that shows the same bug as the shown one, with fewer faults or sooner.
    pub(crate) fn shorter(&self) -> Option<(Length, Schedule)> {
        let shown = self.shown.as_ref().filter(|shown| shown.saved.is_none())?;
        let (length, cause) = (shown.result.as_ref()?.length, shown.cause.as_ref()?);
        let bugs = &self.build.as_ref()?.search.progress.bugs;
        let bug = bugs.iter().find(|bug| bug.cause.is_same_bug(cause))?;
        Some(bug.shortest).filter(|(shortest, _)| *shortest < length)
    }

    /// The failure after the one that is shown: another bug, as long as there is one that was not
    /// shown as often. Absent if there is no other failure.
    pub(crate) fn next_failure(&self) -> Option<Schedule> {
        let bugs = &self.build.as_ref()?.search.progress.bugs;
        let runs = |bug: &Bug| -> Vec<Schedule> { runs_of(bug).collect() };
        let runs: Vec<_> = bugs.iter().map(runs).collect();
        let longest = runs.iter().map(Vec::len).max().unwrap_or(0);
        let turn = |nth: usize| runs.iter().filter_map(move |runs| runs.get(nth));
        let all: Vec<Schedule> = (0..longest).flat_map(turn).copied().collect();
        let shown = self.shown.as_ref();
        let shown = shown.filter(|shown| shown.saved.is_none())?.schedule;
        let at = all.iter().position(|run| *run == shown);
        let next = at.map_or(0, |at| (at + 1) % all.len());
        all.get(next).copied().filter(|next| *next != shown)
    }
}

impl Search {
    /// How long the planned runs still take, in real milliseconds; absent before the first result.
    pub(crate) fn left_ms(&self) -> Option<u64> {
        let Progress {
            runs,
            planned,
            spent_ms,
            ..
        } = self.progress;
        let left = u64::from(planned.saturating_sub(runs));
        let workers = u64::from(self.workers.max(1));
        (spent_ms * left).checked_div(u64::from(runs) * workers)
    }

    /// Whether every test has run at least once.
    pub(crate) fn has_run_all(&self) -> bool {
        let tests = &self.progress.tests;
        let added = self.progress.added.map(usize::from);
        let mut others = tests.iter().enumerate();
        !tests.is_empty() && others.all(|(nth, test)| test.runs() > 0 || Some(nth) == added)
    }

    /// Whether all planned runs are done.
    pub(crate) const fn is_done(&self) -> bool {
        self.progress.runs >= self.progress.planned
    }
}

pub(crate) const fn id(schedule: Schedule) -> ScheduleId {
    (schedule.test, schedule.number)
}

/// Whether this run shows the bug.
fn shows(bug: &Bug, run: Schedule) -> bool {
    bug.first == run || bug.shortest.1 == run || runs_of(bug).any(|one| one == run)
}

/// The runs that show a bug.
fn runs_of(bug: &Bug) -> impl Iterator<Item = Schedule> {
    bug.tests.iter().flat_map(|of| {
        let test = of.test;
        of.schedules.iter().map(move |number| Schedule {
            test,
            number: *number,
        })
    })
}
