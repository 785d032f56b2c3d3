//! Gives every test a minimum number of runs, and says how much a result without bugs covers.

use i18n::{Arg, Message, message};

use super::{Search, SearchProgress};
use crate::{Program, Schedule, Verdict};

/// This usually exposes a bug that fails one run in four. Many more would take hours for the
/// slowest tests of TinyKV and of the sharding labs.
pub(super) const MIN_RUNS_PER_TEST: u32 = 10;

impl Search {
    /// Number of runs that `test` still has to start to reach the minimum.
    pub(super) fn missing_runs(&self, test: usize) -> u32 {
        let results = self.progress.tests[test];
        // A failure under delays may be real. Only every other run has none, and can confirm it.
        let minimum =
            if results.inconclusive > 0 { 2 * MIN_RUNS_PER_TEST } else { MIN_RUNS_PER_TEST };
        let started = results.runs() + self.tests[test].running;
        if self.progress.can_run_test(test) { minimum.saturating_sub(started) } else { 0 }
    }

    /// The next schedule of the test that has had the fewest, among those below their minimum.
    pub(super) fn next_reserved_run(&mut self) -> Option<Schedule> {
        let test = (0..self.tests.len())
            .filter(|test| self.missing_runs(*test) > 0)
            .min_by_key(|test| (self.tests[*test].count, self.scheduling_key(*test, false)))?;
        Some(self.next_schedule(u16::try_from(test).ok()?))
    }

    /// The expected duration of the missing runs of all tests that have run before.
    pub(super) fn reserved_ms(&self) -> u64 {
        let duration = |test: usize| {
            let runs = u64::from(self.progress.tests[test].runs());
            (self.tests[test].spent_ms * u64::from(self.missing_runs(test))).checked_div(runs)
        };
        (0..self.tests.len()).filter_map(duration).sum()
    }
}

impl SearchProgress {
    /// The smallest number of schedules that a selected test has passed.
    #[must_use]
    pub fn fewest_passes(&self) -> u32 {
        self.selected_tests().map(|(_, count)| count.passed).min().unwrap_or(0)
    }

    /// Says how thoroughly the tests have run, if they have shown no bug.
    pub(crate) fn describe_coverage(&self, program: &Program) -> Option<Message> {
        if self.verdict() != Verdict::Passed {
            return None;
        }
        let passes: Vec<_> =
            self.selected_tests().map(|(test, count)| (count.passed, test)).collect();
        let &(count, test) = passes.iter().min()?;
        let test = program.tests.get(test)?.as_str();
        Some(message!("coverage", tests = passes.len(), test, count = Arg::Count(count.into())))
    }
}
