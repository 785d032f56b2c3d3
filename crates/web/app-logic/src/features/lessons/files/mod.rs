//! Custom scenario, exercise and playlist files.

pub(crate) mod update;

use std::rc::Rc;

use protocol::scenario::ScenarioFile;

/// The files that the page has read.
#[derive(Debug, Clone, PartialEq, Default)]
pub struct Files {
    /// Whether the files named in the URL have been requested.
    pub(crate) is_requested: bool,
    /// The number of pending downloads.
    pub(crate) awaited: usize,
    /// The chapters of the playlist; empty without one.
    pub chapters: Vec<Chapter>,
    /// The zero-based index of the current chapter.
    pub chapter: usize,
}

/// A scenario of a playlist.
#[derive(Debug, Clone, PartialEq)]
pub struct Chapter {
    /// The id of a built-in scenario, or the URL of a file.
    pub name: String,
    /// The parsed scenario file. `None` for a built-in scenario, or until the file has loaded.
    pub file: Option<Rc<ScenarioFile>>,
}
