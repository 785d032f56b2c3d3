//! Checks the links that students submit (`docs/guide/submissions.md`).
//!
//! A link is hostile. The check takes only its actions, single steps and their moments. It plays
//! them on the lecturer's own [`Exercise`], and judges goal and `allow` there.
//!
//! * [`read_list`] finds names and links in a pasted table.
//! * [`Exercise::check`] gives the [`Outcome`] of one link.
//! * [`report`] translates outcomes into rows and a table for spreadsheets.
//!
//! This crate has no clock and no threads. The page and `cargo xtask check-links` bring them.

mod attributes;
mod exercise;
mod host;
mod list;
mod outcome;
mod play;
pub mod report;

pub use exercise::{Exercise, ExerciseError};
pub use list::{Submission, read_list};
pub use outcome::{Ending, Outcome, Played, Refusal, Unchecked};

/// The real time that callers give to one link, in seconds.
pub const SECONDS_MAX: u64 = 60;
