//! Fuzzes the code that checks a student's trace and builds its report.

#![no_main]

use lab::{Cause, RunResult, SavedRun, Schedule, SourceFiles};
use lab_worker::{Event, State};
use libfuzzer_sys::fuzz_target;
use trace_check::TraceChecker;

fuzz_target!(|bytes: &[u8]| {
    State::default().update(Event::Read(SavedRun::read(bytes).map(Box::new)));

    let mut checker = TraceChecker::new();
    for line in bytes.split(|byte| *byte == b'\n') {
        checker.check_line(line);
    }
    let result = RunResult {
        cause: checker.finish().broken.map(Cause::from),
        lines: bytes.to_vec(),
        ..RunResult::hung(Schedule::default(), 0)
    };
    let run = SavedRun { test: String::new(), result, files: SourceFiles::new() };
    State::default().update(Event::Read(Ok(Box::new(run))));
});
