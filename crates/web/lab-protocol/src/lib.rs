//! Messages between the page and the worker behind *Run your own Raft*.
//!
//! The worker owns the student's program, the bug search and the trace of the open run. The page
//! sends [`ToLab`] requests, and passes a file that the user has chosen as a JavaScript value. The
//! worker replies with batches of [`FromLab`]. The page applies each batch atomically, so the stage
//! (the cluster diagram) and the [`view::View`] always show the same point in time.

pub mod view;

use protocol::{FromConductor, ReplayError, ReplayResult, ToConductor, lab::KeyMoment};
use serde::{Deserialize, Serialize};
use types::{id::StoreId, time::VirtualTime};

/// Identifies a test run as `(test index, schedule number)`.
pub type ScheduleId = (u16, u32);

/// A request from the page to the worker.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum ToLab {
    Command(Command),
    /// The user opened (`true`) or left the *Run your own Raft* page. The search pauses while that
    /// page is hidden.
    Visible(bool),
    /// A request about the displayed run. The first field is the run's ID ([`Watch::run`]). The
    /// worker ignores the request if that run has been closed.
    Stage(u32, StageRequest),
    /// The first request to a new worker. Both fields are untrusted, and empty if they are unset.
    Restore {
        /// The URL fragment of the link that `raftkit.go -watch` prints.
        kit_link: String,
        /// The text of the latest [`FromLab::Remember`].
        choices: String,
    },
}

/// A request about the run that is shown on the stage (the cluster diagram).
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum StageRequest {
    /// A playback or control message, such as a seek or a user action. It uses the protocol of the
    /// conductor, which drives the simulated cluster, but the lab worker handles it.
    Conductor(Box<ToConductor>),
    /// The user selected a server.
    Select(Option<StoreId>),
    /// The page has stopped showing the run in the cluster diagram.
    Close,
    /// Plays back a trace that comes from neither a search nor a file. Used by tests.
    OpenTrace(Watch, Vec<u8>),
    /// Starts servers with this maximum message delay, without a search. Used by tests.
    StartServers { delay_us: u32 },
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
    /// Reruns a test with the given schedule and shows the result.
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
    /// Scrolls the selected store's database view, so that rendering starts at this row index.
    Scroll(u32),
    /// Runs the tests that this element of [`view::Selection::options`] stands for.
    Select(usize),
    /// Saves `raftkit.go` as a download.
    DownloadKit,
    /// Shows this Raft group of the open `shardkv` run.
    ShowGroup(u32),
}

/// A message from the worker to the page.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum FromLab {
    /// Replaces the view model that the page renders.
    View(Box<view::View>),
    /// Shows a run in the cluster diagram. Includes its timeline and the initial cluster state.
    Watch(Watch, Box<Result<ReplayResult, ReplayError>>),
    /// The response to [`StageRequest::Conductor`].
    Conductor(Box<FromConductor>),
    /// Stops showing the run in the cluster diagram.
    Close,
    /// Saves `bytes` as a browser download with the file name `name`.
    Save { name: String, bytes: Vec<u8> },
    /// Stores the user's choice of tests for [`ToLab::Restore`].
    Remember(String),
}

/// Parameters for showing a run in the cluster diagram.
#[derive(Debug, Clone, PartialEq, Eq, Default, Serialize, Deserialize)]
pub struct Watch {
    /// Identifies the run in [`ToLab::Stage`].
    pub run: u32,
    /// The key events that explain the run's outcome, in chronological order.
    pub moments: Vec<KeyMoment>,
    /// The virtual time to show first.
    pub at: VirtualTime,
    /// The server whose event is shown at time `at`, if any.
    pub server: Option<StoreId>,
    /// The index of the log entry that the key events concern, or 0 if there is none.
    pub entry: u64,
    /// The schedule of the run, or `None` if the user cannot take over its servers.
    pub schedule: Option<ScheduleId>,
    /// Whether the servers run without a test.
    pub is_live: bool,
}
