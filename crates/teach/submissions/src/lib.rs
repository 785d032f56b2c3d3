//! Checks the links that students submit (`docs/guide/submissions.md`).
//!
//! Links are untrusted, so the checker reads only their actions, single-step commands and timing.
//! It replays these on the instructor's own [`PreparedChallenge`] and verifies that they are
//! allowed and reach the goal. The page judges its own run in the same way.
//!
//! * [`parse_submission_list`] finds names and links in a pasted table.
//! * [`PreparedChallenge::check`] gives the [`LinkVerdict`] of one link.
//! * [`report`] translates outcomes into rows and a table for spreadsheets.
//!
//! This crate does not read the clock or spawn threads. Its callers, the web UI and
//! `cargo xtask check-links`, provide both.

mod challenge;
mod check;
mod list;
mod play;
pub mod report;
mod verdict;

pub use challenge::{PreparedChallenge, TaskError};
pub use list::{ListError, Submission, parse_submission_list};
pub use verdict::{Ending, Leader, LinkVerdict, Played, Refusal, Unchecked};

/// Timeout for checking one link, in real seconds.
const TIMEOUT_SECS: u64 = 60;
