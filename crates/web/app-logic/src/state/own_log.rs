//! The analysis of a log that the user opened.

use log_check::Answer;

/// The state of the dialog that analyzes a log file from the user.
#[derive(Debug, Clone, Default, PartialEq)]
pub struct OwnLog {
    /// Whether a log was opened and has no final verdict yet.
    pub is_reading: bool,
    /// The worker's latest result, if any.
    pub answer: Option<Box<Answer>>,
    /// The browser's error if the worker could not start.
    pub failure: Option<String>,
}
