//! The web workers for lessons and for the symptom finder (*My test fails*). The entry point is
//! [`start`]. They do not run clusters themselves.

mod finder;
mod lesson;
mod player;
mod requests;

pub use lesson::LessonWorker;
pub use player::{LessonPlayer, Reaction};

/// Starts either the lesson worker or the symptom finder worker, depending on this web worker's
/// name.
pub fn start() {
    match port::worker_role().as_str() {
        "lesson" => lesson::run(),
        "finder" => finder::run(),
        role => port::report_failure(&format!("unknown role {role:?}")),
    }
}
