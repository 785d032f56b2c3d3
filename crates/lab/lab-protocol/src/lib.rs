//! Messages between the page and the worker behind *Run your own Raft*.
//!
//! The worker owns the student's program, the search and the trace of the open run. The page sends
//! [`ToLab`] requests, and a chosen file as a value. The worker replies with batches of
//! [`FromLab`]. The page applies a batch at once, so the stage and the [`view::View`] show the same
//! moment.

pub mod view;

use protocol::{FromConductor, ReplayError, ReplayResult, ToConductor, watched::WatchedMoment};
use serde::{Deserialize, Serialize};
use types::{id::StoreId, time::VirtualTime};

/// The index of a test in the program, and the number of one of its schedules.
pub type ScheduleId = (u16, u32);

/// A request of the page.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum ToLab {
    Command(Command),
    /// Opens the run that the log reader reconstructed: an encoded `log_check::LoggedRun`.
    OpenLog(Vec<u8>),
    /// The user entered or left the route. The search pauses while the cluster is shown.
    Visible(bool),
    /// A request about the run with this [`Watch::run`]. Ignored if that run has been closed.
    Stage(u32, StageRequest),
}

/// A request about the run on the stage.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum StageRequest {
    /// Seeks or acts. The worker answers in place of the conductor.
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
    /// Plans more runs.
    More,
    /// Runs a schedule again and shows it.
    Show(ScheduleId),
    /// Shows the next failed run.
    Next,
    /// Opens the bundled example run.
    Example,
    /// Opens the lesson *Find the line*.
    Lesson,
    /// Chooses a line number in the lesson.
    Guess(u32),
    /// Starts servers without a test, which the user controls.
    StartServers,
    /// Closes the open run.
    Back,
    /// Saves the open run, with or without what the program printed.
    Save { with_output: bool },
    /// Asks about the selected server at the shown moment. `None` closes the answer.
    Why(Option<Topic>),
    /// Expands a list.
    Unfold(Fold),
    /// Scrolls the rows of the selected store: the index of the first row to render.
    Scroll(u32),
}

/// What a *Why?* question is about.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub enum Topic {
    Role,
    Vote,
    Commit,
}

/// A collapsed list of a bug. The bug is identified by its first schedule.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub enum Fold {
    /// The tests that show the bug.
    Tests(ScheduleId),
    /// The schedules in which the test with this index shows the bug.
    Schedules(ScheduleId, u16),
}

/// A message of the worker.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum FromLab {
    /// Replaces the view.
    View(Box<view::View>),
    /// Opens a run on the stage, with its timeline and first frame.
    Watch(Watch, Box<Result<ReplayResult, ReplayError>>),
    /// The response to [`StageRequest::Conductor`].
    Conductor(Box<FromConductor>),
    /// Closes the stage.
    Close,
    /// Returns to the dialog with the user's log.
    BackToLog,
    /// Downloads a file.
    Save { name: String, bytes: Vec<u8> },
}

/// How a run opens on the stage.
#[derive(Debug, Clone, PartialEq, Eq, Default, Serialize, Deserialize)]
pub struct Watch {
    /// Identifies the run in [`ToLab::Stage`].
    pub run: u32,
    /// The moments that explain the run, in chronological order.
    pub moments: Vec<WatchedMoment>,
    /// The moment to show first.
    pub at: VirtualTime,
    /// The server that acted at that moment.
    pub server: Option<StoreId>,
    /// The index of the log entry that the moments are about, or 0.
    pub entry: u64,
    /// The schedule of the run, or `None` if the user cannot take over its servers.
    pub schedule: Option<ScheduleId>,
    /// Whether the servers run without a test.
    pub is_live: bool,
}
