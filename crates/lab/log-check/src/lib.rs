//! Checks the log output of a Raft implementation and finds the first invariant violation.
//!
//! [`LogCheck`] consumes files in chunks and can produce a [`Report`] at any time. Each line is
//! parsed into a claim about one server's state, and the claims are checked against each other. A
//! finding is a pair of lines that contradict each other, even if other lines are missing. The
//! report also lists what could not be checked.
//!
//! Supported formats are *state lines* (`docs/reference/log-formats.md`), the etcd/raft state
//! trace, and the logs of etcd, TiKV and TinyKV. [`trace`] checks raftkit traces of student
//! implementations. Free text is ignored, except for test output.
//!
//! This crate deliberately avoids file I/O, threads and regular expressions.

#![deny(clippy::float_arithmetic)]

mod answer;
mod checker;
mod claim;
mod core_line;
mod describe;
mod finding;
mod logged_run;
mod place;
mod report;
mod run;
mod state_line;
mod tester;
pub mod trace;

use std::collections::BTreeMap;

use self::place::LineSplitter;
use self::run::Runs;
use self::state_line::Json;

pub use self::answer::Answer;
pub use self::describe::locale;
pub use self::finding::Grade;
pub use self::logged_run::{LoggedMoment, LoggedRun};
pub use self::place::Place;
pub use self::report::{Proof, Quote, Report, Section, Verdict};

/// Maximum bytes read per file.
pub const MAX_FILE_BYTES: u64 = 256 << 20;
/// Maximum number of files read.
pub const MAX_FILES: usize = 16;
/// Maximum number of unknown field names recorded.
const MAX_UNKNOWN_FIELDS: usize = 16;

/// Metadata of an input file.
#[derive(Debug, Default)]
struct File {
    name: String,
    /// Whether the file was truncated at `MAX_FILE_BYTES`.
    is_truncated: bool,
}

/// Line counts by kind.
#[derive(Debug, Default)]
struct LineCounts {
    all: u64,
    /// Lines of a raftkit trace.
    traced: u64,
    /// State lines without an incarnation ID.
    no_incarnation: u64,
}

/// An incremental log parser and checker.
#[derive(Debug, Default)]
pub struct LogCheck {
    files: Vec<File>,
    /// Number of files skipped because of [`MAX_FILES`].
    skipped: usize,
    lines: LineSplitter,
    runs: Runs,
    counts: LineCounts,
    /// Occurrence counts of unknown state line fields, which may be typos.
    unknown: BTreeMap<Box<[u8]>, u64>,
    /// The trace checker, or `None` if the log contains no raftkit trace.
    trace: Option<Box<trace::TraceChecker>>,
}

impl LogCheck {
    /// Creates a checker with no input.
    #[must_use]
    pub fn new() -> Self {
        Self::default()
    }

    /// Starts the next file. Returns `false` if the file limit is reached, in which case the caller
    /// must skip the file.
    pub fn start_file(&mut self, name: &str) -> bool {
        self.finish_file();
        if self.files.len() >= MAX_FILES {
            self.skipped += 1;
            return false;
        }
        self.lines = LineSplitter::new(self.files.len() as u16);
        self.files.push(File { name: name.to_owned(), is_truncated: false });
        true
    }

    /// Reads the next chunk of the current file. Returns `false` once the size limit is exceeded.
    pub fn read(&mut self, slice: &[u8]) -> bool {
        let mut lines = std::mem::take(&mut self.lines);
        let room = usize::try_from(MAX_FILE_BYTES - lines.bytes_read().min(MAX_FILE_BYTES))
            .unwrap_or(usize::MAX);
        lines.read(&slice[..slice.len().min(room)], |place, text| {
            self.process_line(place, text);
        });
        self.lines = lines;
        let is_truncated = slice.len() > room;
        if let Some(file) = self.files.last_mut() {
            file.is_truncated |= is_truncated;
        }
        !is_truncated
    }

    /// Finishes the current file, processing any unterminated last line.
    pub fn finish_file(&mut self) {
        let mut lines = std::mem::take(&mut self.lines);
        lines.finish(|place, text| self.process_line(place, text));
        if let Some(checker) = &mut self.trace {
            checker.run_final_checks();
        }
    }

    fn process_line(&mut self, place: Place, text: &[u8]) {
        self.counts.all += 1;
        if self.trace.is_none() && trace::is_trace_start(text) {
            self.trace = Some(Box::default());
        }
        if let Some(checker) = &mut self.trace {
            let is_event = checker.check_line(text).is_some();
            self.counts.traced += u64::from(is_event);
            if !is_event {
                self.process_test_output(place, text);
            }
        } else if text.contains(&0x1b) {
            self.process_uncolored_line(place, &strip_ansi(text));
        } else {
            self.process_uncolored_line(place, text);
        }
    }

    fn process_uncolored_line(&mut self, place: Place, text: &[u8]) {
        let is_object = |pair: &[u8]| pair == b"{\"";
        match text.windows(2).position(is_object) {
            Some(at) if self.process_json_objects(place, &text[at..]) => {}
            _ => self.process_text(place, text),
        }
    }

    /// Parses the JSON objects in a line. Returns whether any of them was recognized.
    fn process_json_objects(&mut self, place: Place, text: &[u8]) -> bool {
        let text = String::from_utf8_lossy(text);
        let (mut remaining, mut is_used) = (&*text, false);
        while remaining.starts_with('{') {
            let unknown = &mut self.unknown;
            let read = state_line::parse_json_line(remaining, |name| {
                if let Some(count) = unknown.get_mut(name) {
                    *count += 1;
                } else if unknown.len() < MAX_UNKNOWN_FIELDS {
                    unknown.insert(name.into(), 1);
                }
            });
            let Some((object, rest)) = read else {
                return is_used;
            };
            is_used |= !matches!(object, Json::Other);
            match object {
                Json::Claim(claim) => self.runs.process_claim(&claim, place),
                Json::MissingIncarnation => self.counts.no_incarnation += 1,
                Json::Message(message) => self.process_text(place, message),
                Json::Other => {}
            }
            remaining = rest.trim_ascii_start();
        }
        is_used
    }

    fn process_text(&mut self, place: Place, text: &[u8]) {
        match core_line::parse_library_line(text) {
            Some(claim) => self.runs.process_claim(&claim, place),
            None => self.process_test_output(place, text),
        }
    }

    fn process_test_output(&mut self, place: Place, text: &[u8]) {
        if let Some(line) = tester::parse_test_line(&String::from_utf8_lossy(text)) {
            self.runs.on_test_line(line, place);
        }
    }
}

/// Strips ANSI color codes.
fn strip_ansi(text: &[u8]) -> Vec<u8> {
    let mut plain = Vec::with_capacity(text.len());
    let mut bytes = text.iter().copied().peekable();
    while let Some(byte) = bytes.next() {
        if byte != 0x1b {
            plain.push(byte);
        } else if bytes.next_if_eq(&b'[').is_some() {
            while bytes.next_if(|byte| (b' '..=b'?').contains(byte)).is_some() {}
            bytes.next();
        }
    }
    plain
}
