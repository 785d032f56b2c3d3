//! The workers of lessons and of *My test fails*. The entry point is [`start`]. They do not run
//! the engine, so a lesson starts after a small download.

mod finder;
mod lesson;

/// Runs the role selected by the worker's name.
pub fn start() {
    match port::role().as_str() {
        "lesson" => lesson::run(),
        "finder" => finder::run(),
        role => port::fail(&format!("unknown role {role:?}")),
    }
}
