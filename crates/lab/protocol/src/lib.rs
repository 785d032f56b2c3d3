//! Messages between the page and the worker behind *Run your own Raft*.
//!
//! The worker owns the student's program, the bug search and the trace of the open run. The page
//! sends [`ToLab`] requests, and passes a file that the user has chosen as a JavaScript value. The
//! worker replies with the [`view::View`] to draw.

pub mod report;
pub mod view;

use serde::{Deserialize, Serialize};

/// Identifies a test run as `(test index, schedule number)`.
pub type ScheduleId = (u16, u32);

/// A request from the page to the worker.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum ToLab {
    Command(Command),
    /// The first request to a new worker. Both fields are untrusted, and empty if they are unset.
    Restore {
        /// The URL fragment of the link that `raftkit.go -watch` prints.
        kit_link: String,
        /// The text of the latest [`FromLab::Remember`].
        choices: String,
    },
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
    /// Closes the open run.
    Back,
    /// Saves the open run, optionally including the program's output.
    Save { with_output: bool },
    /// Runs the tests that this element of [`view::Selection::options`] stands for.
    Select(usize),
    /// Saves `raftkit.go` as a download.
    DownloadKit,
}

/// A message from the worker to the page.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum FromLab {
    /// Replaces the view model that the page renders.
    View(Box<view::View>),
    /// Saves `bytes` as a browser download with the file name `name`.
    Save { name: String, bytes: Vec<u8> },
    /// Stores the user's choice of tests for [`ToLab::Restore`].
    Remember(String),
}
