//! Progress and timing for the steps of a command.

use std::io::IsTerminal;
use std::process::Command;
use std::thread;
use std::time::{Duration, Instant};

use anyhow::{Result, anyhow};
use indicatif::{ProgressBar, ProgressStyle};

use crate::exec;

/// Marks the steps that ran alongside others, whose times do not add up to the total.
const CONCURRENT_SUFFIX: &str = " (concurrent)";

/// The completed steps of a command and their durations.
#[derive(Debug)]
pub(crate) struct Steps {
    start: Instant,
    completed: Vec<CompletedStep>,
    is_terminal: bool,
}

#[derive(Debug)]
struct CompletedStep {
    name: String,
    elapsed: Duration,
    succeeded: bool,
}

impl Steps {
    /// Starts timing the command. Progress is shown as a spinner on a terminal, and as plain lines
    /// otherwise.
    pub(crate) fn new() -> Self {
        let is_terminal = std::io::stderr().is_terminal();
        Self { start: Instant::now(), completed: Vec::new(), is_terminal }
    }

    /// Runs a step under `name` and records its time, even if it fails.
    pub(crate) fn run<T>(
        &mut self,
        name: &str,
        work: impl FnOnce(&StepDisplay) -> Result<T>,
    ) -> Result<T> {
        let progress = StepDisplay::start(name, self.is_terminal);
        let start = Instant::now();
        let result = work(&progress);
        let elapsed = start.elapsed();
        progress.bar.finish_and_clear();
        let status = if result.is_ok() { "done" } else { "FAILED" };
        println!("{name} {status} in {}", format_duration(elapsed));
        self.completed.push(CompletedStep {
            name: name.to_owned(),
            elapsed,
            succeeded: result.is_ok(),
        });
        result
    }

    /// Runs two sequences of steps concurrently. Only the first shows a spinner, because two would
    /// overwrite each other.
    pub(crate) fn run_concurrently<A, B: Send>(
        &mut self,
        first: impl FnOnce(&mut Self) -> A,
        second: impl FnOnce(&mut Self) -> B + Send,
    ) -> Result<(A, B)> {
        let mut background = Self { is_terminal: false, ..Self::new() };
        let (first_result, second_result) = thread::scope(|scope| {
            let handle = scope.spawn(|| second(&mut background));
            (first(self), handle.join())
        });
        for mut step in background.completed {
            if !step.name.ends_with(CONCURRENT_SUFFIX) {
                step.name.push_str(CONCURRENT_SUFFIX);
            }
            self.completed.push(step);
        }
        Ok((first_result, second_result.map_err(|_| anyhow!("a thread panicked"))?))
    }

    /// Runs a command as one step. Its output goes to `target/logs/NAME.log`.
    pub(crate) fn run_command(&mut self, name: &str, command: &mut Command) -> Result<()> {
        let log = exec::report_dir("logs")?.join(format!("{name}.log"));
        self.run(name, |progress| exec::run_logged(command, &log, progress))
    }

    /// Prints and clears the recorded timings, if there are any.
    pub(crate) fn print_times(&mut self) {
        if self.completed.is_empty() {
            return;
        }
        self.completed.push(CompletedStep {
            name: "total".to_owned(),
            elapsed: self.start.elapsed(),
            succeeded: true,
        });
        let width = self.completed.iter().map(|step| step.name.len()).max().unwrap_or_default();
        println!("\ntime per step");
        for CompletedStep { name, elapsed, succeeded } in self.completed.drain(..) {
            let mark = if succeeded { "" } else { "  failed" };
            println!("  {name:width$}  {:>8}{mark}", format_duration(elapsed));
        }
    }
}

/// Formats a duration: `0.4 s`, `2 min 05 s`.
pub(crate) fn format_duration(time: Duration) -> String {
    if time.as_secs() < 60 {
        return format!("{}.{} s", time.as_secs(), time.subsec_millis() / 100);
    }
    format!("{} min {:02} s", time.as_secs() / 60, time.as_secs() % 60)
}

/// The progress display of a running step: a spinner with the latest output, or plain lines.
#[derive(Debug)]
pub(crate) struct StepDisplay {
    /// Hidden if progress is shown as plain lines.
    bar: ProgressBar,
}

impl StepDisplay {
    fn start(name: &str, is_terminal: bool) -> Self {
        let bar = if is_terminal {
            let style = ProgressStyle::with_template("{spinner} {prefix}  {elapsed}  {wide_msg}")
                .unwrap_or_else(|_| ProgressStyle::default_spinner());
            let bar = ProgressBar::new_spinner().with_style(style);
            bar.set_prefix(name.to_owned());
            bar.enable_steady_tick(Duration::from_millis(120));
            bar
        } else {
            println!("{name} …");
            ProgressBar::hidden()
        };
        Self { bar }
    }

    /// Shows a line of output next to the spinner. Does nothing without a terminal.
    pub(crate) fn set_detail(&self, line: &str) {
        self.bar.set_message(line.trim().to_owned());
    }

    /// Announces an action. On a terminal, also asks whether to go ahead.
    pub(crate) fn confirm(&self, action: &str) -> bool {
        self.bar.suspend(|| {
            println!("{action}");
            if !std::io::stdin().is_terminal() {
                return true;
            }
            println!("  Continue? [y/N]");
            let answer = std::io::stdin().lines().next().and_then(Result::ok);
            answer.is_some_and(|answer| answer.trim().eq_ignore_ascii_case("y"))
        })
    }

    /// Prints a line above the spinner.
    pub(crate) fn println(&self, line: &str) {
        self.bar.suspend(|| println!("{line}"));
    }
}
