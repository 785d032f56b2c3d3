//! Progress reporting: a bar on a terminal, otherwise a line at every 10%.

use indicatif::{ProgressBar, ProgressStyle};

/// Tracks progress through a known number of work items.
#[derive(Debug)]
pub(crate) struct ProgressReporter {
    bar: ProgressBar,
    total: u64,
}

impl ProgressReporter {
    /// Starts at 0 of `total` items.
    pub(crate) fn new(total: u64) -> Self {
        let bar = ProgressBar::new(total);
        let template = "{spinner} {elapsed}  {wide_bar} {pos}/{len}  {eta}";
        if let Ok(style) = ProgressStyle::with_template(template) {
            bar.set_style(style);
        }
        Self { bar, total }
    }

    /// Marks one more item as done.
    pub(crate) fn inc(&self) {
        self.bar.inc(1);
        let done = self.bar.position();
        let tenths = |done: u64| u128::from(done) * 10 / u128::from(self.total.max(1));
        if self.bar.is_hidden() && tenths(done) > tenths(done - 1) {
            println!("  {done} of {}", self.total);
        }
    }

    /// Prints a line above the progress bar.
    pub(crate) fn println(&self, line: &str) {
        self.bar.suspend(|| println!("{line}"));
    }

    /// Clears the progress bar.
    pub(crate) fn finish(&self) {
        self.bar.finish_and_clear();
    }
}
