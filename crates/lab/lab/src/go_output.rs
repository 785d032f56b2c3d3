//! Parses Go's output: test results, panics and goroutine dumps.

use serde::{Deserialize, Serialize};
use trace_check::Code;

use crate::Program;
use crate::ending::{Ending, is_assertion};
use crate::holders::Holders;
use crate::test_message::TestMessage;

/// Maximum message length, in characters.
const MAX_MESSAGE_CHARS: usize = 300;
/// Maximum number of blocked goroutine locations to keep.
const MAX_BLOCKED_LOCATIONS: usize = 8;
/// Maximum number of callers kept for the line that panicked.
const MAX_CALLERS: usize = 6;
/// The operations that Go's `net` package names in its errors.
const SOCKET_CALLS: [&str; 4] = ["listen tcp", "listen udp", "listen unix", "dial tcp"];
/// Synthetic [`Waiting`] state for the line that acquired a lock. Go has no such state.
pub(crate) const HOLDS_LOCK_STATE: &str = "keeps a lock";
/// Synthetic [`Waiting`] state that raftkit reports for a loop that waits for its vote requests.
pub(crate) const AWAITS_VOTES_STATE: &str = "vote replies";
/// Synthetic [`Waiting`] state inside `labrpc`, whose channels and sleeps are not the student's.
pub(crate) const IN_RPC_STATE: &str = "RPC";

/// How the Go program crashed.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum Crash {
    /// A panic or a fatal runtime error.
    Panic {
        /// Go's message.
        message: String,
        /// The innermost stack frame in the student's code, if any.
        code: Option<Code>,
    },
    /// The test timed out. Lists the goroutines blocked in the student's code, most relevant first.
    Timeout(Vec<Waiting>),
    /// Out of memory, with the allocating line of the student's code if known.
    OutOfMemory(Option<Code>),
    /// The TinyKV scheduler received a new epoch with the old peers before any store persisted it.
    EpochRejected,
    /// The student's code called `log.Fatal` or `os.Exit` at this line.
    Fatal(Code),
}

impl Crash {
    /// Classifies the message of a panic or of a fatal runtime error.
    fn from_message(message: &str) -> Self {
        if message.starts_with("test timed out") {
            Self::Timeout(Vec::new())
        } else if OOM_MESSAGES.iter().any(|oom| message.contains(oom)) {
            Self::OutOfMemory(None)
        } else if message == UNMATCHED_VERSION_ERROR {
            Self::EpochRejected
        } else {
            Self::Panic { message: truncate_message(message), code: None }
        }
    }

    /// Whether this is a panic caused by an error from Go's `net` package. The sandbox has no
    /// sockets.
    pub(crate) fn is_network_error(&self) -> bool {
        let Self::Panic { message, .. } = self else {
            return false;
        };
        SOCKET_CALLS.iter().any(|call| message.contains(call))
    }
}

/// A source location at which goroutines are blocked.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Waiting {
    /// The goroutine state reported by Go, for example `sync.Mutex.Lock` or `chan send`.
    pub state: String,
    /// The location in the student's code.
    pub code: Code,
    /// Number of goroutines blocked here.
    pub count: u32,
    /// Whether the test is waiting for one of these goroutines, either in a direct call or in an
    /// RPC that has been pending for a long time.
    pub is_test: bool,
}

impl Waiting {
    pub(crate) const fn new(state: String, code: Code) -> Self {
        Self { state, code, count: 1, is_test: false }
    }

    /// Whether the goroutines are waiting for a lock.
    #[must_use]
    pub fn waits_for_lock(&self) -> bool {
        is_lock_state(&self.state)
    }

    pub(crate) fn waits_to_send(&self) -> bool {
        self.state.starts_with("chan send")
    }

    /// Adds a goroutine to `all`, and returns the index of its location unless `all` is full.
    pub(crate) fn add_to(self, all: &mut Vec<Self>) -> Option<usize> {
        if let Some(place) = all.iter().position(|entry| entry.is_same_site(&self)) {
            all[place].count += 1;
            return Some(place);
        }
        if all.len() >= MAX_BLOCKED_LOCATIONS {
            return None;
        }
        all.push(self);
        Some(all.len() - 1)
    }

    fn is_same_site(&self, other: &Self) -> bool {
        self.code == other.code && self.state == other.state
    }

    /// Returns a key that sorts the most likely cause of a timeout first. `has_lock` indicates
    /// whether any goroutine is waiting for a lock.
    ///
    /// If `has_lock` is true, goroutines blocked on a channel send come first, because they
    /// probably hold the lock. Ties favor locations with few goroutines, because ordinary requests
    /// pile up behind the lock. If `has_lock` is false, the goroutines that block the test come
    /// first.
    fn sort_key(&self, has_lock: bool) -> (u8, bool, u32) {
        if !has_lock {
            return (0, !self.is_test, u32::MAX - self.count);
        }
        let rank = if self.waits_to_send() {
            0
        } else if self.waits_for_lock() {
            1
        } else {
            2
        };
        (rank, !self.is_test, self.count)
    }
}

/// Whether a goroutine in this state waits for a lock.
fn is_lock_state(state: &str) -> bool {
    state.contains("Lock") || state.starts_with("semacquire")
}

/// Prefix of the stack frame that calls a test. The parenthesis excludes closures such as
/// `testing.tRunner.func1.2`, which re-raise a panic and appear above the frame that caused it.
const TEST_RUNNER_FRAME: &str = "testing.tRunner(";
/// Marks a stack frame in a test file.
const TEST_FILE_MARKER: &str = "_test.go:";
/// The `labrpc` function that calls a server. Since the 2026 labs, the test also calls servers
/// through it.
const DISPATCH_FRAME: &str = "(*Service).dispatch";
/// Marks the `labrpc` functions that send a request and wait for its reply.
const RPC_CALL_FRAME: &str = "labrpc.(*ClientEnd).";
/// Prefix of the last frame in a goroutine's stack, which belongs to the parent goroutine.
const CREATED_BY_PREFIX: &str = "created by ";
/// Marks a frame in TinyKV's test harness, whose clients run in separate goroutines.
const TINYKV_HARNESS_PATH: &str = "/test_raftstore.";
/// Marks a stack frame in TinyKV code outside the test harness.
const TINYKV_STORE_PATH: &str = "/kv/";
/// Harness panics containing this string report a wrong response, which delays cannot explain.
const WRONG_RESPONSE_MARKER: &str = "resp.";
/// Name suffixes of the harness functions that read a response only after it has arrived. A nil
/// dereference in one of them means that the response lacks a field. In other functions, it may
/// just mean that the request timed out.
const RESPONSE_READERS: [&str; 2] = ["CF(", "Scan("];
/// Go's out-of-memory messages.
const OOM_MESSAGES: [&str; 2] = ["out of memory", "cannot allocate memory"];
/// Error from TinyKV's mock scheduler when `ConfVer` increased by one but the peers are unchanged.
const UNMATCHED_VERSION_ERROR: &str = "unmatched version";
/// The panic with which raftkit ends a run in which a server can never release its lock.
const DEADLOCK_MESSAGE: &str = "test timed out early because a server is deadlocked";
/// The state in which raftkit parks the goroutines of a server that the test has killed.
const KILLED_STATE: &str = "select (no cases)";
/// Precedes `term of LogEntry` in the warning that `labgob` prints once per lowercase field.
const UNEXPORTED_FIELD_MARKER: &str = "labgob error: lower-case field ";
/// Precedes the message of TinyKV's `log.Fatalf`, which exits after printing it.
const FATAL_LOG_MARKER: &str = "[fatal] ";
/// Maximum number of lines kept of that message.
const MAX_FATAL_LINES: usize = 4;
/// Go appends this to a panic that the test runner recovered.
const RECOVERED_MARKER: &str = " [recovered";

/// Parses the output of one test, line by line.
#[derive(Debug, Default)]
pub(crate) struct GoOutput {
    has_passed: bool,
    has_failed: bool,
    is_skipped: bool,
    message: TestMessage,
    /// The most recent line, or all lines of a fatal log message.
    last: Option<String>,
    crash: Option<Crash>,
    /// State of the current goroutine in the dump, or `None` outside a dump.
    state: Option<String>,
    /// Index of the current goroutine in the list of blocked goroutines.
    place: Option<usize>,
    /// The function named on the previous line.
    function: String,
    /// The package of `function`, or `None` if that function only started the goroutine.
    package: Option<String>,
    /// Whether this goroutine has waited for a minute or more.
    is_long_wait: bool,
    /// Whether raftkit has ended the run early, so that no goroutine has waited for a minute.
    is_deadlocked: bool,
    /// ID of the current goroutine.
    id: u64,
    pub(crate) holders: Holders,
    pub(crate) ending: Ending,
    /// The first field that `labgob` could not encode.
    pub(crate) unexported_field: Option<Code>,
    /// Number of goroutines seen in the dump so far. The first one is the one that panicked.
    goroutines: u32,
    /// Whether the panic came from the test harness rather than the student's code. `None` until a
    /// stack frame shows which.
    harness_aborted: Option<bool>,
}

impl GoOutput {
    pub(crate) fn read(&mut self, program: &Program, line: &str) {
        if self.crash.is_some() {
            self.read_dump_line(program, line);
            return;
        }
        if !self.has_failed {
            self.message.read(line, program.has_unit_tests());
        }
        let text = line.trim();
        let panic = text.strip_prefix("panic:").or_else(|| text.strip_prefix("fatal error:"));
        if let Some(message) = panic {
            let message = message.split(RECOVERED_MARKER).next().unwrap_or_default().trim();
            self.is_deadlocked = message == DEADLOCK_MESSAGE;
            self.crash = Some(Crash::from_message(message));
        // Use `contains`, because the student's output may precede the result on the same line.
        } else if text.contains("--- PASS: Test") {
            self.has_passed = true;
        } else if text.contains("--- SKIP: Test") {
            self.is_skipped = true;
        } else if text.contains("--- FAIL: Test") {
            self.has_failed = true;
        } else if let Some((_, rest)) = text.split_once(UNEXPORTED_FIELD_MARKER)
            && let [field, "of", owner, ..] = rest.split(' ').collect::<Vec<_>>()[..]
            && self.unexported_field.is_none()
        {
            self.unexported_field = program.outline.locate_field(owner, field);
        }
        if !text.is_empty() && !matches!(text, "PASS" | "FAIL") && !text.starts_with("=== ") {
            self.record_last_line(text);
        }
    }

    fn record_last_line(&mut self, text: &str) {
        let Some(fatal) = self.last.as_mut().filter(|last| last.starts_with(FATAL_LOG_MARKER))
        else {
            let start = text.find(FATAL_LOG_MARKER).unwrap_or(0);
            self.last = Some(truncate_message(&text[start..]));
            return;
        };
        if fatal.lines().count() < MAX_FATAL_LINES {
            fatal.push('\n');
            fatal.push_str(&truncate_message(text));
        }
    }

    /// Parses the line that starts a goroutine's stack. `rest` follows the word `goroutine`.
    fn read_goroutine_header(&mut self, rest: &str) {
        let status = rest
            .split_once('[')
            .and_then(|(_, status)| status.split_once(']'))
            .map_or("", |(status, _)| status);
        // The status looks like "sync.Mutex.Lock, 2 minutes". Go omits durations under a minute,
        // and lock waits that short are normal.
        let (state, time) = status.split_once(", ").unwrap_or((status, ""));
        self.is_long_wait =
            time.contains("minutes") || (self.is_deadlocked && is_lock_state(state));
        let is_short_lock_wait = is_lock_state(state) && !self.is_long_wait;
        self.state = (!is_short_lock_wait && state != KILLED_STATE).then(|| state.to_owned());
        self.place = None;
        self.id = rest.split(' ').next().and_then(|id| id.parse().ok()).unwrap_or(0);
        self.goroutines += 1;
    }

    /// Parses a line of the goroutine dump that follows a panic.
    fn read_dump_line(&mut self, program: &Program, line: &str) {
        if let Some(rest) = line.strip_prefix("goroutine ") {
            self.read_goroutine_header(rest);
            return;
        }
        let is_pending_request = self.is_long_wait && line.contains(DISPATCH_FRAME);
        if let (Some(Crash::Timeout(all)), Some(place)) = (&mut self.crash, self.place) {
            all[place].is_test |= is_test_frame(line) || is_pending_request;
        }
        if line.starts_with('\t') {
            self.read_location_line(program, line);
        } else {
            self.read_function_line(line);
        }
    }

    /// Parses the first line of a stack frame, which names the function.
    fn read_function_line(&mut self, line: &str) {
        self.detect_harness_abort(line);
        if self.state.is_some() && line.contains(RPC_CALL_FRAME) {
            self.state = Some(IN_RPC_STATE.to_owned());
        }
        self.function = parse_function_name(line).to_owned();
        self.package = parse_package_name(line).map(str::to_owned);
        if !line.starts_with(CREATED_BY_PREFIX) {
            for holder in self.holders.for_goroutine(self.id) {
                holder.record_stack_frame(&self.function);
            }
        }
        let is_harness_panic = matches!(self.crash, Some(Crash::Panic { code: None, .. }));
        if line.starts_with(TEST_RUNNER_FRAME) && is_harness_panic && self.goroutines == 1 {
            self.harness_aborted.get_or_insert(true);
        }
    }

    /// Parses the second line of a stack frame, which names the file and the line.
    fn read_location_line(&mut self, program: &Program, line: &str) {
        let Some((code, is_own)) = self.parse_frame(program, line) else {
            return;
        };
        self.record_panic_frame(&code, is_own);
        if !is_own || is_lock_helper(&self.function) || is_assertion(&self.function) {
            return;
        }
        // The first frame in the student's code is the goroutine's location.
        let Some(state) = self.state.take() else {
            return;
        };
        match &mut self.crash {
            // After a fatal error, Go dumps all goroutines. Only the first one caused it.
            Some(Crash::Panic { code: found, .. } | Crash::OutOfMemory(found))
                if self.goroutines <= 1 =>
            {
                *found = Some(code);
            }
            Some(Crash::Timeout(all)) => {
                let waiting = Waiting::new(state, code);
                for holder in self.holders.for_goroutine(self.id) {
                    holder.record_blocked_location(&waiting);
                }
                self.place = waiting.add_to(all);
            }
            _ => {}
        }
    }

    /// Records `frame` if it belongs to the goroutine that crashed the program.
    fn record_panic_frame(&mut self, frame: &Code, is_own: bool) {
        if self.goroutines != 1 || matches!(self.crash, Some(Crash::Timeout(_))) {
            return;
        }
        let Some(package) = &self.package else {
            return;
        };
        if let Some(Crash::Panic { code: Some(code), .. }) = &mut self.crash
            // raftkit's wrapper has the same name as the function that it wraps.
            && is_own && !self.ending.is_in_function(&frame.function)
            && code.callers.len() < MAX_CALLERS
        {
            code.callers.push(frame.place());
        }
        self.ending.record_panic_frame(package, frame.clone());
    }

    /// Detects whether the panic came from TinyKV's test harness, which panics to abort a test.
    fn detect_harness_abort(&mut self, line: &str) {
        let Some(Crash::Panic { message, code }) = &self.crash else {
            return;
        };
        if self.goroutines != 1 || self.harness_aborted.is_some() {
            return;
        }
        if line.contains(TINYKV_HARNESS_PATH) {
            let reads_response = RESPONSE_READERS.iter().any(|name| line.contains(name));
            let is_wrong = message.contains(WRONG_RESPONSE_MARKER)
                || (reads_response && message.contains("runtime error"));
            self.harness_aborted = Some(code.is_none() && !is_wrong);
        } else if line.contains(TINYKV_STORE_PATH) {
            self.harness_aborted = Some(false);
        }
    }

    /// Parses a frame such as `/home/a/raft/raft.go:271 +0x1f`. Also returns whether it is in the
    /// student's code.
    fn parse_frame(&self, program: &Program, line: &str) -> Option<(Code, bool)> {
        let (path, number) = line.trim().split(' ').next()?.rsplit_once(':')?;
        let mut code = Code::new(path.rsplit(['/', '\\']).next()?, number.parse().ok()?);
        code.function.clone_from(&self.function);
        // Exclude raftkit's stack frames, because a student's file may have the same name as one of
        // raftkit's, such as `client.go`.
        let is_kit_frame = path.starts_with("raftkit@") || path.starts_with("raftkit/");
        let is_own = !is_kit_frame && program.may_define_function(&code.file, &self.function);
        Some((code, is_own))
    }

    /// Handles the program's exit. It is a crash if the student's code caused it.
    pub(crate) fn on_exit(&mut self, program: &Program) {
        if self.crash.is_none() && !self.has_failed {
            self.crash = self.ending.student_fatal_call(program).map(Crash::Fatal);
        }
    }

    /// Whether the test passed.
    pub(crate) const fn has_passed(&self) -> bool {
        self.has_passed && !self.has_failed && self.crash.is_none()
    }

    /// Whether raftkit itself panicked, which says nothing about the student's code. Running out of
    /// memory does, whichever code made the last allocation.
    pub(crate) fn is_kit_panic(&self) -> bool {
        matches!(self.crash, Some(Crash::Panic { .. })) && self.ending.is_kit_panic == Some(true)
    }

    /// Whether the test called `t.Skip` without failing first.
    pub(crate) const fn is_skipped(&self) -> bool {
        self.is_skipped && !self.has_failed
    }

    /// The failure message from the test or from Go. The last line of output is used only if the
    /// program exited on its own, for example after `log.Fatalf`.
    pub(crate) fn reason(&self, has_exited: bool) -> Option<String> {
        let crash_reason = match &self.crash {
            Some(Crash::Fatal(_) | Crash::Timeout(_)) => self.last.clone(),
            Some(Crash::Panic { message, .. }) => Some(format!("panic: {message}")),
            Some(Crash::EpochRejected) => Some(format!("panic: {UNMATCHED_VERSION_ERROR}")),
            _ => None,
        };
        match (self.message.text(), crash_reason) {
            // TinyKV's tester prints this if it runs before the panic of a client has finished.
            (Some(message), Some(crash)) if message.ends_with(": failure") => Some(crash),
            (Some(message), Some(crash)) => Some(format!("{message}\n{crash}")),
            (Some(message), None) => Some(message.to_owned()),
            (None, crash) => crash.or_else(|| self.last.clone().filter(|_| has_exited)),
        }
    }

    /// Whether the harness aborted the test by panicking, as TinyKV's does after a `request
    /// timeout`.
    pub(crate) const fn is_aborted(&self) -> bool {
        matches!(self.harness_aborted, Some(true))
    }

    /// How the program crashed, if it did. `end_us` is the end of the run in virtual microseconds.
    pub(crate) fn into_crash(mut self, end_us: u64) -> Option<Crash> {
        if let Some(Crash::Timeout(all)) = &mut self.crash {
            let has_lock = all.iter().any(Waiting::waits_for_lock);
            // Ignore idle goroutines. Every server has some that wait for timers or for work.
            let has_test = all.iter().any(|entry| entry.is_test);
            all.retain(|entry| has_lock || entry.is_test || (!has_test && entry.waits_to_send()));
            all.sort_by_key(|entry| entry.sort_key(has_lock));
            if has_lock {
                for entry in self.holders.locations(end_us).chain(std::mem::take(all)) {
                    if !all.iter().any(|known| known.is_same_site(&entry)) {
                        all.push(entry);
                    }
                }
            }
        }
        self.crash
    }
}

/// Whether a line of a goroutine's stack belongs to the test runner or to a test file.
fn is_test_frame(line: &str) -> bool {
    line.starts_with(TEST_RUNNER_FRAME) || line.contains(TEST_FILE_MARKER)
}

/// Whether the name suggests a wrapper that only locks or unlocks, like `doLock`. Such frames are
/// skipped because their caller is more informative.
fn is_lock_helper(function: &str) -> bool {
    let name = function.trim_matches('_').to_ascii_lowercase();
    let verbs = ["do", "acquire", "release"];
    let name = verbs.iter().find_map(|verb| name.strip_prefix(verb)).unwrap_or(&name);
    matches!(name, "lock" | "unlock" | "rlock" | "runlock" | "wlock" | "wunlock")
}

/// Extracts the bare function name from a line such as `6.5840/raft1.(*Raft).Snapshot(0xc0, 0x9)`.
fn parse_function_name(line: &str) -> &str {
    let line = line.strip_prefix(CREATED_BY_PREFIX).unwrap_or(line);
    let line = line.split(" in goroutine").next().unwrap_or(line);
    let without_arguments = match line.rsplit_once('(') {
        Some((name, _)) if line.ends_with(')') => name,
        _ => line,
    };
    let mut name = without_arguments.rsplit('/').next().unwrap_or(without_arguments);
    // Anonymous functions are named after the enclosing function.
    let closure_markers = [".func", ".gowrap", ".deferwrap", "-range", "-fm"];
    if let Some(end) = closure_markers.iter().filter_map(|marker| name.find(marker)).min() {
        name = &name[..end];
    }
    let name = name.strip_suffix("[...]").unwrap_or(name);
    let name = name.rsplit('.').next().unwrap_or(name);
    // Strip the prefix that raftkit adds to the student's functions when it instruments them.
    name.strip_prefix("raftkit").unwrap_or(name)
}

/// Extracts the package's name from a stack frame such as `6.5840/raft1.(*Raft).Snapshot(0xc0)`.
/// Returns `None` for the `created by` line. All packages of the kit's hooks count as `raftkit`.
fn parse_package_name(line: &str) -> Option<&str> {
    if line.starts_with("raftkit/hooks/") || line.starts_with("raftkit/internal/") {
        return Some("raftkit");
    }
    if line.starts_with(CREATED_BY_PREFIX) {
        return None;
    }
    line.split('(').next()?.rsplit('/').next()?.split('.').next()
}

fn truncate_message(text: &str) -> String {
    match text.char_indices().nth(MAX_MESSAGE_CHARS) {
        Some((end, _)) => format!("{}…", &text[..end]),
        None => text.to_owned(),
    }
}

/// Decodes a line that the program has printed, and removes its terminal colors.
#[must_use]
pub fn plain_text(line: &[u8]) -> String {
    anstream::adapter::strip_str(&String::from_utf8_lossy(line)).to_string()
}

#[cfg(test)]
mod tests {
    use super::*;

    fn parse_output(text: &str) -> GoOutput {
        let program = Program::with_files(&[
            ("raft.go", ""),
            ("log.go", "func (l *Log) last() int {"),
            ("config.go", ""),
            ("test_test.go", ""),
        ]);
        let mut output = GoOutput::default();
        for line in text.lines() {
            output.read(&program, line);
        }
        output
    }

    #[test]
    fn failure_reason_is_test_message() {
        let output = parse_output(
            "=== RUN   TestBackup3B\nTest (3B): backup ...\n    info.go:1: a note\n    \
             config.go:609: one(4037) failed to reach agreement\n--- FAIL: TestBackup3B (10.1s)\n\
             FAIL",
        );
        assert!(!output.has_passed());
        let reason = output.reason(true).expect("failure should have a reason");
        assert_eq!(reason, "config.go:609: one(4037) failed to reach agreement");
        assert!(parse_output("--- PASS: TestBackup3B (9.1s)\nPASS").has_passed());
        assert!(parse_output("finished...--- PASS: TestBackup3B (9.1s)\nPASS").has_passed());
    }

    #[test]
    fn early_exit_reports_harness_message() {
        let output =
            parse_output("=== RUN TestA\n2024/01/01 apply error: commit index=1 200 != 100\n");
        assert_eq!(
            output.reason(true).as_deref(),
            Some("2024/01/01 apply error: commit index=1 200 != 100")
        );
    }

    #[test]
    fn stdlib_file_is_not_mistaken_for_student_file() {
        let reported_line = |function: &str| {
            let output = parse_output(&format!(
                "panic: oh\n\ngoroutine 9 [running]:\n{function}(0xc0)\n\tlog/log.go:310 +0x5\n\
                 raft.(*Raft).Step(0xc0)\n\traft/raft.go:9 +0x5\n"
            ));
            let Some(Crash::Panic { code, .. }) = output.into_crash(0) else {
                panic!("expected a panic")
            };
            code.expect("panic should have a source line").line
        };
        assert_eq!(reported_line("log.(*Logger).Panic"), 9);
        for own in ["last", "last.func1", "last.deferwrap1", "last[...]"] {
            assert_eq!(reported_line(&format!("raft.(*Log).{own}")), 310, "{own}");
        }
    }

    #[test]
    fn harness_panic_counts_as_abort() {
        let request =
            "tinykv/kv/test_raftstore.(*Cluster).Request(0xc0)\n\t/home/a/cluster.go:83\n";
        let runner = "testing.tRunner(0xc0)\n\t/go/testing.go:2036\n";
        let panic = "panic: request timeout\n\ngoroutine 7 [running]:\n".to_owned();
        assert!(parse_output(&(panic.clone() + request + runner)).is_aborted());
        let student = "raft.(*Raft).Step(0xc0)\n\t/home/a/raft.go:9\n";
        assert!(!parse_output(&(panic.clone() + student + request + runner)).is_aborted());
        let recovered = "testing.tRunner.func1.2({0x1, 0x2})\n\t/go/testing.go:1872\n";
        assert!(
            !parse_output(&(panic.clone() + recovered + student + request + runner)).is_aborted()
        );
        let (lab, other) = ("raft.one(0xc0)\n", "\ngoroutine 9 [sleep]:\n");
        assert!(parse_output(&(panic.clone() + lab + runner)).is_aborted());
        assert!(!parse_output(&(panic.clone() + lab + other + runner)).is_aborted());
        // TinyKV clients run in separate goroutines.
        assert!(parse_output(&(panic.clone() + request)).is_aborted());
        let reader = "tinykv/kv/storage.(*RegionIterator).Seek(0xc0)\n";
        assert!(!parse_output(&(panic.clone() + reader + request + runner)).is_aborted());
        let wrong = panic.replace("request timeout", "len(resp.Responses) != 1");
        assert!(!parse_output(&(wrong + request + runner)).is_aborted());
    }

    #[test]
    fn panic_reports_student_line() {
        let output = parse_output(
            "panic: runtime error: index out of range [4] with length 4\n\n\
             goroutine 21 [running]:\n\
             raftkit.Hook()\n\traftkit@v0.0.0/raft.go:48\n\
             6.5840/raft1.(*Raft).raftkitStart.func2(...)\n\t/home/ann/raft1/raft.go:271\n\
             6.5840/labrpc.(*Server).dispatch(0xc0)\n\t/home/ann/labrpc/labrpc.go:300 +0x1f",
        );
        let Some(Crash::Panic { message, code }) = output.into_crash(0) else {
            panic!("expected a panic")
        };
        assert!(message.ends_with("[4] with length 4"));
        let code = code.expect("panic should have a source line");
        assert_eq!((code.line, code.function.as_str()), (271, "Start"));
    }

    #[test]
    fn timeout_lists_blocked_goroutines() {
        let blocked = |state: &str, line: u32| {
            format!(
                "goroutine 7 [{state}, 4 minutes]:\nsync.(*Mutex).Lock(0xc0)\n\
                 \t/go/sync/mutex.go:9 +0x1\nraft.(*Raft).lock(0xc0)\n\
                 \t/home/raft/raft.go:9 +0x1\nraft.(*Raft).Snapshot(0xc0)\n\
                 \t/home/raft/raft.go:{line} +0x1\n\n"
            )
        };
        let text = "panic: test timed out after 5m0s\n\n".to_owned()
            + &blocked("sync.Mutex.Lock", 230)
            + &blocked("sync.Mutex.Lock", 230)
            + &blocked("sync.Mutex.Lock", 148)
            + &blocked("chan send", 402);
        let Some(Crash::Timeout(waiting)) = parse_output(&text).into_crash(0) else {
            panic!("expected a timeout")
        };
        let locations: Vec<_> =
            waiting.iter().map(|entry| (entry.code.line, entry.count)).collect();
        assert_eq!(locations, [(402, 1), (148, 1), (230, 2)]);
        assert!(waiting[1].waits_for_lock());
        let short_wait = text.replace(", 4 minutes", "");
        let Some(Crash::Timeout(waiting)) = parse_output(&short_wait).into_crash(0) else {
            panic!("expected a timeout")
        };
        assert_eq!(waiting.len(), 1, "short lock waits should be ignored");
        let early = short_wait.replace("test timed out after 5m0s", DEADLOCK_MESSAGE);
        let crash = parse_output(&early).into_crash(0);
        assert!(matches!(crash, Some(Crash::Timeout(all)) if all.len() == 3));
        assert!(include_str!("../../raftkit/hooks/mit/deadlock.go").contains(DEADLOCK_MESSAGE));
    }

    #[test]
    fn timeout_reports_goroutine_that_blocks_the_test() {
        let sleeping_goroutine = |line: u32, caller: &str| {
            format!(
                "goroutine 7 [sleep]:\nraft.(*Raft).wait(0xc0)\n\t/home/raft/raft.go:{line} +0x1\n\
                 {caller}(0x1)\n\t/go/src/runtime/asm.s:9 +0x1\n\n"
            )
        };
        let timers =
            sleeping_goroutine(12, "runtime.goexit") + &sleeping_goroutine(12, "runtime.goexit");
        let lines = |last: &str| {
            let output =
                parse_output(&format!("panic: test timed out after 2m10s\n\n{timers}{last}"));
            let Some(Crash::Timeout(waiting)) = output.into_crash(0) else {
                panic!("expected a timeout")
            };
            waiting.iter().map(|entry| entry.code.line).collect::<Vec<_>>()
        };
        assert_eq!(lines(&sleeping_goroutine(40, "testing.tRunner")), [40]);
        let client = sleeping_goroutine(41, "raft.churn").replace("asm.s", "test_test.go");
        assert_eq!(lines(&client), [41]);
        let handler = sleeping_goroutine(42, "labrpc.(*Service).dispatch");
        assert_eq!(lines(&handler.replace("sleep", "select, 2 minutes")), [42]);
        assert!(lines(&handler).is_empty(), "no goroutine blocks the test");
        let killed = handler.replace("sleep", "select (no cases), 2 minutes");
        assert!(lines(&killed).is_empty(), "a killed server blocks nothing");
    }

    #[test]
    fn out_of_memory_reports_allocating_line() {
        let output = parse_output(
            "runtime: out of memory: cannot allocate 6291456-byte block (511934464 in use)\n\
             fatal error: out of memory\n\ngoroutine 7 gp=0xc0 m=0 mp=0x1 [running]:\n\
             runtime.throw({0x2e, 0xd})\n\t/go/src/runtime/panic.go:1229 +0x3\n\
             raft.(*Raft).copyLog(0xc0)\n\t/home/raft/raft.go:52 +0x1",
        );
        let Some(Crash::OutOfMemory(Some(code))) = output.into_crash(0) else {
            panic!("expected out of memory with a source line")
        };
        assert_eq!(code.line, 52);
    }

    #[test]
    fn oom_in_harness_is_not_attributed_to_other_goroutines() {
        let output = parse_output(
            "fatal error: out of memory\n\ngoroutine 7 [running]:\n\
             runtime.throw({0x2e, 0xd})\n\t/go/src/runtime/panic.go:1229 +0x3\n\n\
             goroutine 8 [sleep]:\nraft.(*Raft).ticker(0xc0)\n\t/home/raft/raft.go:52 +0x1",
        );
        assert_eq!(output.into_crash(0), Some(Crash::OutOfMemory(None)));
    }
}
