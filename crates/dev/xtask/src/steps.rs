//! Progress and timing for the steps of a command.

use std::io::IsTerminal;
use std::path::PathBuf;
use std::process::Command;
use std::thread;
use std::time::{Duration, Instant};

use anyhow::{Result, anyhow};
use indicatif::{MultiProgress, ProgressBar, ProgressStyle};

use crate::exec;

/// Marks the steps that ran alongside others, whose times do not add up to the total.
const CONCURRENT_SUFFIX: &str = " (concurrent)";

/// The completed steps of a command and their durations.
#[derive(Debug)]
pub(crate) struct Steps {
    start: Instant,
    completed: Vec<CompletedStep>,
    /// One spinner for each running step. Hidden without a terminal.
    spinners: MultiProgress,
}

#[derive(Debug)]
struct CompletedStep {
    title: String,
    elapsed: Duration,
    succeeded: bool,
}

impl Steps {
    /// Starts timing the command. Progress is shown as spinners on a terminal, and as plain lines
    /// otherwise.
    pub(crate) fn new() -> Self {
        Self { start: Instant::now(), completed: Vec::new(), spinners: MultiProgress::new() }
    }

    /// Runs a step and records its time, even if it fails. `title` says what the step does, such
    /// as "Compile the page".
    pub(crate) fn run<T>(
        &mut self,
        title: &str,
        work: impl FnOnce(&StepDisplay) -> Result<T>,
    ) -> Result<T> {
        let progress = StepDisplay::start(title, &self.spinners);
        let start = Instant::now();
        let result = work(&progress);
        let elapsed = start.elapsed();
        progress.spinner.finish_and_clear();
        let status = if result.is_ok() { "done in" } else { "FAILED after" };
        progress.println(&format!("{title}: {status} {}", format_duration(elapsed)));
        self.completed.push(CompletedStep {
            title: title.to_owned(),
            elapsed,
            succeeded: result.is_ok(),
        });
        result
    }

    /// Runs two sequences of steps concurrently.
    pub(crate) fn run_concurrently<A, B: Send>(
        &mut self,
        first: impl FnOnce(&mut Self) -> A,
        second: impl FnOnce(&mut Self) -> B + Send,
    ) -> Result<(A, B)> {
        let mut background = Self { spinners: self.spinners.clone(), ..Self::new() };
        let (first_result, second_result) = thread::scope(|scope| {
            let handle = scope.spawn(|| second(&mut background));
            (first(self), handle.join())
        });
        for mut step in background.completed {
            if !step.title.ends_with(CONCURRENT_SUFFIX) {
                step.title.push_str(CONCURRENT_SUFFIX);
            }
            self.completed.push(step);
        }
        Ok((first_result, second_result.map_err(|_| anyhow!("a thread panicked"))?))
    }

    /// Runs a command as one step. Its output goes to the [`log_path`] of `title`.
    pub(crate) fn run_command(&mut self, title: &str, command: &mut Command) -> Result<()> {
        let log = log_path(title)?;
        self.run(title, |progress| exec::run_logged(command, &log, progress))
    }

    /// Prints and clears the recorded timings, if there are any.
    pub(crate) fn print_times(&mut self) {
        if self.completed.is_empty() {
            return;
        }
        self.completed.push(CompletedStep {
            title: "Total".to_owned(),
            elapsed: self.start.elapsed(),
            succeeded: true,
        });
        let width = self.completed.iter().map(|step| step.title.len()).max().unwrap_or_default();
        println!("\nTime per step");
        for CompletedStep { title, elapsed, succeeded } in self.completed.drain(..) {
            let mark = if succeeded { "" } else { "  failed" };
            println!("  {title:width$}  {:>11}{mark}", format_duration(elapsed));
        }
    }
}

/// Returns the log file for a title: `target/logs/compile-the-page.log` for "Compile the page".
pub(crate) fn log_path(title: &str) -> Result<PathBuf> {
    let name = title.to_lowercase().replace('\'', "").replace(' ', "-");
    Ok(exec::report_dir("logs")?.join(format!("{name}.log")))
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
    spinner: ProgressBar,
    all_spinners: MultiProgress,
}

impl StepDisplay {
    fn start(title: &str, spinners: &MultiProgress) -> Self {
        let style = ProgressStyle::with_template("{spinner} {prefix}  {elapsed}  {wide_msg}")
            .unwrap_or_else(|_| ProgressStyle::default_spinner());
        let spinner = spinners.add(ProgressBar::new_spinner().with_style(style));
        spinner.set_prefix(title.to_owned());
        if spinners.is_hidden() {
            println!("{title} …");
        } else {
            spinner.enable_steady_tick(Duration::from_millis(120));
        }
        Self { spinner, all_spinners: spinners.clone() }
    }

    /// Shows a line of output next to the spinner.
    pub(crate) fn set_detail(&self, line: &str) {
        self.spinner.set_message(line.trim().to_owned());
    }

    /// Prints the latest detail, unless a spinner already shows it.
    pub(crate) fn log_detail(&self) {
        if self.all_spinners.is_hidden() {
            println!("  {}: {}", self.spinner.prefix(), self.spinner.message());
        }
    }

    /// Announces an action. On a terminal, also asks whether to go ahead.
    pub(crate) fn confirm(&self, action: &str) -> bool {
        self.all_spinners.suspend(|| {
            println!("{action}");
            if !std::io::stdin().is_terminal() {
                return true;
            }
            println!("  Continue? [y/N]");
            let answer = std::io::stdin().lines().next().and_then(Result::ok);
            answer.is_some_and(|answer| answer.trim().eq_ignore_ascii_case("y"))
        })
    }

    /// Prints a line above the spinners.
    pub(crate) fn println(&self, line: &str) {
        self.all_spinners.suspend(|| println!("{line}"));
    }
}
