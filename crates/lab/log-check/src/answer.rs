//! The messages from the worker to the page.

use serde::{Deserialize, Serialize};

use crate::Report;

/// What the worker knows of a log so far.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Answer {
    /// How much is read, in percent. The verdict is final at 100.
    pub percent: u8,
    /// What was found.
    pub report: Report,
}
