//! Progress and timing for the steps of a command.

use std::io::IsTerminal;
use std::process::Command;
use std::thread;
use std::time::{Duration, Instant};

use anyhow::{Result, anyhow};
use indicatif::{ProgressBar, ProgressStyle};

use crate::exec;

/// The completed steps of a command and their durations.
#[derive(Debug)]
pub(crate) struct Steps {
    start: Instant,
    completed: Vec<(String, Duration, bool)>,
    is_terminal: bool,
}

impl Steps {
    /// Starts timing the command. Progress is shown as a spinner on a terminal, and as plain lines
    /// otherwise.
    pub(crate) fn new() -> Self {
        let is_terminal = std::io::stderr().is_terminal();
        Self {
            start: Instant::now(),
            completed: Vec::new(),
            is_terminal,
        }
    }

    /// Runs a step under `name` and records its time, even if it fails.
    pub(crate) fn run<T>(
        &mut self,
        name: &str,
        work: impl FnOnce(&Progress) -> Result<T>,
    ) -> Result<T> {
        let progress = Progress::start(name, self.is_terminal);
        let start = Instant::now();
        let result = work(&progress);
        let elapsed = start.elapsed();
        progress.finish(elapsed, result.is_ok());
        self.completed
            .push((name.to_owned(), elapsed, result.is_ok()));
        result
    }

    /// Runs two sequences of steps concurrently. Only the first shows a spinner, because two would
    /// overwrite each other.
    pub(crate) fn run_concurrently<A, B: Send>(
        &mut self,
        first: impl FnOnce(&mut Self) -> A,
        second: impl FnOnce(&mut Self) -> B + Send,
    ) -> Result<(A, B)> {
        let mut background = Self {
            is_terminal: false,
            ..Self::new()
        };
        let (first_result, second_result) = thread::scope(|scope| {
            let handle = scope.spawn(|| second(&mut background));
            (first(self), handle.join())
        });
        let mark_concurrent = |(name, elapsed, ok)| (format!("{name} (concurrent)"), elapsed, ok);
        self.completed
            .extend(background.completed.into_iter().map(mark_concurrent));
        Ok((
            first_result,
            second_result.map_err(|_| anyhow!("a thread panicked"))?,
        ))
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
        let width = self
            .completed
            .iter()
            .map(|(name, ..)| name.len())
            .max()
            .unwrap_or(0)
            .max(5);
        println!("\ntime per step");
        for (name, elapsed, ok) in self.completed.drain(..) {
            let mark = if ok { "" } else { "  failed" };
            println!("  {name:width$}  {:>8}{mark}", format_duration(elapsed));
        }
        println!(
            "  {:width$}  {:>8}",
            "total",
            format_duration(self.start.elapsed())
        );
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
pub(crate) struct Progress {
    name: String,
    bar: Option<ProgressBar>,
}

impl Progress {
    fn start(name: &str, is_terminal: bool) -> Self {
        let bar = is_terminal.then(|| {
            let style = ProgressStyle::with_template("{spinner} {prefix}  {elapsed}  {wide_msg}")
                .unwrap_or_else(|_| ProgressStyle::default_spinner());
            let bar = ProgressBar::new_spinner().with_style(style);
            bar.set_prefix(name.to_owned());
            bar.enable_steady_tick(Duration::from_millis(120));
            bar
        });
        if bar.is_none() {
            println!("{name} …");
        }
        Self {
            name: name.to_owned(),
            bar,
        }
    }

    /// Shows a line of output next to the spinner. Does nothing without a terminal.
    pub(crate) fn set_detail(&self, line: &str) {
        if let Some(bar) = &self.bar {
            bar.set_message(line.trim().to_owned());
        }
    }

    /// Prints a line above the spinner.
    pub(crate) fn println(&self, line: &str) {
        match &self.bar {
            Some(bar) => bar.println(line),
            None => println!("{line}"),
        }
    }

    fn finish(&self, elapsed: Duration, ok: bool) {
        let status = if ok { "done" } else { "FAILED" };
        if let Some(bar) = &self.bar {
            bar.finish_and_clear();
        }
        println!("{} {status} in {}", self.name, format_duration(elapsed));
    }
}
