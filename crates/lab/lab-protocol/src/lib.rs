//! Messages between the page and the worker behind *Run your own Raft*.
//!
//! The worker owns the student's program, the search and the trace of the open run. The page sends
//! [`ToLab`] requests, and passes a file that the user has chosen as a JavaScript value. The worker
//! replies with batches of [`FromLab`]. The page applies a batch at once, so the stage and the
//! [`view::View`] show the same moment.

pub mod view;

use protocol::{FromConductor, ReplayError, ReplayResult, ToConductor, watched::WatchedMoment};
use serde::{Deserialize, Serialize};
use types::{id::StoreId, time::VirtualTime};

/// The index of a test in the program, and the number of one of its schedules.
pub type ScheduleId = (u16, u32);

/// A request from the page to the worker.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum ToLab {
    Command(Command),
    /// Opens the run that the log reader reconstructed: an encoded `log_check::LoggedRun`.
    OpenLog(Vec<u8>),
    /// The user opened (`true`) or left the *Run your own Raft* page. The search pauses while that
    /// page is hidden.
    Visible(bool),
    /// A request about the run with this [`Watch::run`]. Ignored if that run has been closed.
    Stage(u32, StageRequest),
}

/// A request about the run that is shown on the stage (the cluster diagram).
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum StageRequest {
    /// A conductor message, such as a seek or a user action. The worker handles it instead of the
    /// conductor.
    Conductor(Box<ToConductor>),
    /// The user selected a server.
    Select(Option<StoreId>),
    /// The page has closed the stage.
    Close,
}

/// A user action that the worker handles.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub enum Command {
    /// Pauses the search.
    Stop,
    /// Resumes the search.
    Resume,
    /// Extends the search with more runs.
    More,
    /// Runs a schedule again and shows it.
    Show(ScheduleId),
    /// Shows the next failed run.
    Next,
    /// Opens the bundled example run.
    Example,
    /// Opens the lesson *Find the line*.
    Lesson,
    /// Submits a line number as the user's answer in the lesson.
    Guess(u32),
    /// Starts an interactive cluster that the user controls instead of a test.
    StartServers,
    /// Closes the open run.
    Back,
    /// Saves the open run, optionally including the program's output.
    Save { with_output: bool },
    /// Requests an explanation of the selected server's state at the current playback time. `None`
    /// closes the explanation.
    Why(Option<Topic>),
    /// Expands a collapsed list in a bug report.
    Unfold(Fold),
    /// Scrolls the selected store's database rows, so that this row is the first one rendered.
    Scroll(u32),
}

/// What a *Why?* question is about.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub enum Topic {
    Role,
    Vote,
    Commit,
}

/// A collapsible list in a bug report. The bug is identified by its first schedule.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub enum Fold {
    /// The tests that trigger the bug.
    Tests(ScheduleId),
    /// The schedules in which the test with this index triggers the bug.
    Schedules(ScheduleId, u16),
}

/// A message from the worker to the page.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum FromLab {
    /// Replaces the view model that the page renders.
    View(Box<view::View>),
    /// Opens a run on the stage, with its timeline and first frame.
    Watch(Watch, Box<Result<ReplayResult, ReplayError>>),
    /// The response to [`StageRequest::Conductor`].
    Conductor(Box<FromConductor>),
    /// Closes the stage.
    Close,
    /// Reopens the dialog in which the user loaded their log.
    BackToLog,
    /// Downloads a file.
    Save { name: String, bytes: Vec<u8> },
}

/// Parameters for showing a run on the stage.
#[derive(Debug, Clone, PartialEq, Eq, Default, Serialize, Deserialize)]
pub struct Watch {
    /// Identifies the run in [`ToLab::Stage`].
    pub run: u32,
    /// The key moments that explain the run's outcome, in chronological order.
    pub moments: Vec<WatchedMoment>,
    /// The virtual time to show first.
    pub at: VirtualTime,
    /// The server that acted at time `at`.
    pub server: Option<StoreId>,
    /// The index of the log entry that the moments are about, or 0.
    pub entry: u64,
    /// The schedule of the run, or `None` if the user cannot take over its servers.
    pub schedule: Option<ScheduleId>,
    /// Whether the servers run without a test.
    pub is_live: bool,
}
