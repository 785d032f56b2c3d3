//! Locates the end of a run in the source code, from the stack of a panic or of a fatal call.

use trace::{Line, Timed};
use trace_check::Code;

use crate::Program;

/// Maximum number of stack frames kept for a panic.
const MAX_FRAMES: usize = 24;
/// Packages whose frames are on the stack of every panic, or of every panic from a logger.
const RUNTIME_PACKAGES: [&str; 5] = ["panic", "runtime", "testing", "log", "raftkit"];

/// The stacks that show where a run ended.
#[derive(Debug, Default)]
pub(crate) struct Ending {
    /// The latest call to `log.Fatal`, `t.Fatal` or `os.Exit`, with its callers.
    fatal: Option<Code>,
    /// The stack of the goroutine that panicked, innermost first.
    panic: Vec<Code>,
    /// Whether the innermost frame of the panic is raftkit's, or `None` before that frame.
    pub(crate) is_kit_panic: Option<bool>,
}

impl Ending {
    /// Records the fatal call that a trace event reports, if any.
    pub(crate) fn apply(&mut self, timed: &Timed<'_>) {
        if let Line::Fatal(causes) = &timed.line {
            self.fatal = causes.location();
        }
    }

    /// Records a frame of the goroutine that panicked. `package` is the package of its function.
    pub(crate) fn record_panic_frame(&mut self, package: &str, frame: Code) {
        if package == "raftkit" || !RUNTIME_PACKAGES.contains(&package) {
            // A lock's hook is the first to dereference a student's nil pointer.
            let is_kit = package == "raftkit" && frame.function != "ShouldSkip";
            self.is_kit_panic.get_or_insert(is_kit);
        }
        if self.panic.len() < MAX_FRAMES && !RUNTIME_PACKAGES.contains(&package) {
            self.panic.push(frame);
        }
    }

    /// Whether the latest frame of the panic belongs to `function`.
    pub(crate) fn is_in_function(&self, function: &str) -> bool {
        self.panic.last().is_some_and(|frame| frame.function == function)
    }

    /// The student's line that made the fatal call, or `None` if the tester made it.
    pub(crate) fn student_fatal_call(&self, program: &Program) -> Option<Code> {
        let mut code = program
            .outline
            .call_stack(self.fatal.as_ref()?)
            .find(|frame| program.is_student_file(&frame.file) && !is_assertion(&frame.function))?;
        code.callers.retain(|caller| {
            caller.rsplit_once(':').is_some_and(|(file, _)| program.is_student_file(file))
        });
        Some(code)
    }

    /// The line at which the tester panicked or failed the test. Lines that can be quoted are
    /// preferred. `reason` is the failure message, which starts with a location after `t.Errorf`.
    pub(crate) fn tester_line(&self, program: &Program, reason: Option<&str>) -> Option<Code> {
        let quotable = self.panic.iter().find(|frame| program.files.contains_key(&frame.file));
        if let Some(frame) = quotable.or(self.panic.first()) {
            return Some(frame.clone());
        }
        if let Some(fatal) = &self.fatal {
            // Many tests fail in the same helper, so the test's own line says more.
            let test_frame =
                program.outline.call_stack(fatal).find(|frame| frame.file.ends_with("_test.go"));
            return Some(test_frame.unwrap_or_else(|| fatal.clone()));
        }
        let (place, _) = reason?.split_once(": ")?;
        let (path, line) = place.rsplit_once(':')?;
        let file = path.rsplit('/').next()?;
        Some(program.outline.locate_line(file, line.parse().ok()?))
    }
}

/// Whether the name suggests a helper that only checks a condition or aborts. Its caller is more
/// informative.
pub(crate) fn is_assertion(function: &str) -> bool {
    let name = function.to_ascii_lowercase();
    ["assert", "fatal", "panic"].iter().any(|word| name.contains(word))
}
