//! The web workers for lessons and for the symptom finder (*My test fails*). The entry point is
//! [`start`]. They do not include the simulation engine, which keeps their download small.

mod finder;
mod lesson;

/// Starts either the lesson worker or the symptom finder worker, depending on this web worker's
/// name.
pub fn start() {
    match port::worker_role().as_str() {
        "lesson" => lesson::run(),
        "finder" => finder::run(),
        role => port::report_failure(&format!("unknown role {role:?}")),
    }
}
