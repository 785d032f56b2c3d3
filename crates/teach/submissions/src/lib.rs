//! Checks the links that students hand in (`docs/handins.md`).
//!
//! A link is hostile. The check takes only its actions, single steps and their moments. It plays
//! them on the lecturer's own [`Exercise`], and judges goal and `allow` there.
//!
//! * [`read_list`] finds names and links in a pasted table.
//! * [`Exercise::check`] gives the [`Outcome`] of one link.
//! * [`Row`] says it in words, and [`table`] writes all rows for a spreadsheet.
//!
//! This crate has no clock and no threads. The page and `cargo xtask check-links` bring them.

mod attributes;
mod exercise;
mod host;
mod list;
mod outcome;
mod play;
mod report;
mod texts;

pub use exercise::{Exercise, ExerciseError, File, Task};
pub use list::{HandIn, read_list};
pub use outcome::{Ending, Outcome, Played, Refusal, Unchecked};
pub use report::{Row, Status, note_duplicates, summary, table};

/// The real time that callers give to one link, in seconds.
pub const SECONDS_MAX: u64 = 60;
