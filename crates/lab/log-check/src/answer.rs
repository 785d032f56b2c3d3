//! The messages from the worker to the page.

use serde::{Deserialize, Serialize};

use crate::Report;

/// The worker's current result for a log.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Answer {
    /// Percentage of the log read so far. The verdict is final at 100.
    pub percent: u8,
    /// The report for the part that has been read.
    pub report: Report,
}
