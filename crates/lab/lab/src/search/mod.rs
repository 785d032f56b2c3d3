//! Chooses the next schedule to run and aggregates the results.

mod coverage;
mod earlier;
mod shrinking;

use std::collections::{BTreeMap, BTreeSet, VecDeque};

use serde::{Deserialize, Serialize};
use trace_check::{Code, TraceViolation};

pub use self::earlier::{BugStatus, EarlierBug};
use crate::part::TestOrder;
use crate::report::rank_bugs;
use crate::{
    Cause, FailureContext, GENERATED_TEST_PREFIX, InconclusiveReason, Length, Plan, Program,
    RunResult, Schedule, Verdict,
};

/// Number of runs planned initially. They take a few minutes on eight cores.
const INITIAL_RUNS: u32 = 600;
/// Number of extra runs per bug spent looking for a shorter schedule.
const SHORTENING_RUNS_PER_BUG: u32 = 40;
/// Maximum schedules recorded per bug and test.
const MAX_SCHEDULES: usize = 100;
/// Maximum number of workers that are added for slow runs.
const MAX_EXTRA_WORKERS: usize = 3;
/// The assumed duration of a test's first run, in milliseconds. It is long, so that idle workers do
/// not all choose a test that has not finished yet because it is slow.
const FIRST_RUN_MS: u64 = 60_000;

/// The generated tests together get at least the total run time divided by this number.
const GENERATED_TIME_DIVISOR: u64 = 3;

/// The results of one test.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default, Serialize, Deserialize)]
pub struct TestCount {
    /// Runs in which the test passed and no invariant was violated.
    pub passed: u32,
    /// Runs in which the test failed.
    pub failed: u32,
    /// Runs in which the test passed although an invariant was violated.
    pub broken: u32,
    /// Runs that neither passed nor exposed a bug.
    pub inconclusive: u32,
    /// The reason for the latest inconclusive run.
    pub inconclusive_reason: Option<InconclusiveReason>,
}

impl TestCount {
    /// Total number of runs.
    #[must_use]
    pub const fn runs(self) -> u32 {
        self.passed + self.failed + self.broken + self.inconclusive
    }

    fn record(&mut self, result: &RunResult) {
        match (&result.cause, result.has_passed) {
            (None, true) => self.passed += 1,
            (None, false) => {
                self.inconclusive += 1;
                self.inconclusive_reason = result.inconclusive;
            }
            (Some(_), true) => self.broken += 1,
            (Some(_), false) => self.failed += 1,
        }
    }
}

/// A group of runs that failed with the same cause.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Bug {
    /// The cause of failure in the shortest run.
    pub cause: Cause,
    /// Whether the bug has lost data in any run.
    pub loses_data: bool,
    /// The first run that exposed the bug.
    pub first: Schedule,
    /// The run that reproduces the bug with the fewest injected faults. Ties are broken by
    /// duration. Runs that locate the bug are preferred, and a shrunk run to all others.
    pub shortest: (Length, Schedule),
    /// The tests that expose the bug.
    pub tests: Vec<BugTest>,
    /// The lines at which the runs show the bug, such as `raft.go:7`.
    pub places: BTreeSet<String>,
    /// The context of the failure in the shortest run.
    pub context: FailureContext,
    /// The result of shrinking a generated run that exposed the bug.
    #[serde(skip)]
    pub shrunk: Option<Box<RunResult>>,
}

/// How often a test exposes a bug.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct BugTest {
    /// Index into [`Program::tests`].
    pub test: u16,
    /// Number of runs that exposed the bug.
    pub runs: u32,
    /// Number of those runs in which the test still passed.
    pub passed: u32,
    /// Number of those runs in which one of the course's tests failed without delays.
    pub failed_without_delays: u32,
    /// The test's failure message. It is from the run whose failing line the card quotes, from the
    /// shrunk run or from a failure without delays, if there is one.
    pub reason: Option<String>,
    /// The [`Schedule::number`] of each run that exposed the bug, up to `MAX_SCHEDULES`.
    pub schedules: Vec<u32>,
}

impl Bug {
    /// The recorded runs that exposed the bug, test by test.
    pub fn runs(&self) -> impl Iterator<Item = Schedule> {
        self.tests.iter().flat_map(BugTest::recorded_runs)
    }

    /// The record of this bug in `test`, which is created if the test has not exposed the bug yet.
    fn test_mut(&mut self, test: u16) -> &mut BugTest {
        let known = self.tests.iter().position(|known| known.test == test);
        let index = known.unwrap_or_else(|| {
            self.tests.push(BugTest { test, ..BugTest::default() });
            self.tests.len() - 1
        });
        &mut self.tests[index]
    }
}

impl BugTest {
    pub(crate) fn recorded_runs(&self) -> impl Iterator<Item = Schedule> {
        self.schedules.iter().map(|&number| Schedule { test: self.test, number })
    }
}

/// Takes one run from each list in turn, until all lists are exhausted.
pub fn round_robin(lists: impl Iterator<Item = impl Iterator<Item = Schedule>>) -> Vec<Schedule> {
    let lists: Vec<Vec<Schedule>> = lists.map(Iterator::collect).collect();
    let longest = lists.iter().map(Vec::len).max().unwrap_or(0);
    let turn = |nth: usize| lists.iter().filter_map(move |list| list.get(nth));
    (0..longest).flat_map(turn).copied().collect()
}

/// The progress and results of a search.
#[derive(Debug, Clone, PartialEq, Eq, Default, Serialize, Deserialize)]
pub struct SearchProgress {
    /// Finished runs.
    pub runs: u32,
    /// Planned runs, including finished ones.
    pub planned: u32,
    /// The bugs of earlier builds, or `None` for the first build.
    #[serde(skip)]
    pub earlier: Option<Vec<EarlierBug>>,
    /// Indexes into [`Program::tests`] of the tests that do not run.
    #[serde(skip)]
    pub skipped: BTreeSet<u16>,
    /// Whether the planned runs are done and the search is looking for shorter schedules.
    pub is_shortening: bool,
    /// How long the tests would take with `go test`, in milliseconds.
    pub virtual_ms: u64,
    /// Total wall-clock time of all runs, summed over cores, in milliseconds.
    pub spent_ms: u64,
    /// The results of each test, parallel to [`Program::tests`].
    pub tests: Vec<TestCount>,
    /// The bugs found. The most serious one is first.
    pub bugs: Vec<Bug>,
    /// The first [`RunResult::unblamed`] violation of each kind.
    pub unblamed: Vec<TraceViolation>,
    /// The expected time until every test has had its minimum of runs, like `spent_ms`.
    pub reserved_ms: u64,
    /// Index into [`Program::tests`] of the extra test that raftkit adds. It runs only once all
    /// other tests pass.
    pub added: Option<u16>,
    /// Indexes into [`Program::tests`] of the course's own tests.
    #[serde(skip)]
    pub course_tests: BTreeSet<usize>,
}

/// Scheduling state of a test.
#[derive(Debug, Default)]
struct Test {
    /// Tiebreaker among tests with equal run time. The lowest value runs first.
    priority: usize,
    /// Number of schedules generated for this test so far.
    count: u32,
    /// Number of runs in progress.
    running: u32,
    /// Total wall-clock time of the test's runs, in milliseconds.
    spent_ms: u64,
}

/// Chooses runs and collects their results. Each test runs once, and then all tests get equal time,
/// so frequent bugs are found within seconds and rare ones later. Generated tests get a minimum
/// share from the start. The last runs are reserved for the tests that have had too few.
#[derive(Debug, Default)]
pub struct Search {
    tests: Vec<Test>,
    /// Whether the user has chosen the number of runs, so that the minimum must not add to it.
    is_limited: bool,
    /// Runs to execute first, initially those that failed in an earlier build.
    queue: VecDeque<Schedule>,
    /// Runs that failed in an earlier build. `next_schedule` skips them so they do not run twice.
    reruns: BTreeSet<Schedule>,
    /// The runs in progress that are slow.
    slow: BTreeSet<Schedule>,
    /// The bugs for which the search has already planned runs to find a shorter reproduction. Each
    /// bug is identified by its first run.
    shortened: BTreeSet<Schedule>,
    /// The generated runs that are queued for shrinking or being shrunk, with their failures.
    shrinking: BTreeMap<Schedule, Cause>,
    /// The shrunk plans of this build and of earlier ones.
    plans: BTreeMap<Schedule, Plan>,
    /// Parallel to `tests`.
    order: Vec<TestOrder>,
    progress: SearchProgress,
}

/// Priority of a test's first run (lowest first). One pass over the tests can take minutes, and
/// only the last ones cover snapshots, splits and membership changes. Slow tests therefore wait.
/// Most of TinyKV's tests are slow, so they are taken alternately from both ends of the list.
fn initial_priority(program: &Program, nth: usize) -> usize {
    const SLOW_MIT_TESTS: &[&str] = &["Backup", "Figure8", "Churn"];
    const SHORT_TINYKV_TESTS: &[&str] =
        &["TestOne", "TestTransferLeader", "TestBasicConfChange", GENERATED_TEST_PREFIX];
    let name = &program.tests[nth];
    if !program.is_tinykv() {
        usize::from(SLOW_MIT_TESTS.iter().any(|slow| name.contains(slow)))
    } else if SHORT_TINYKV_TESTS.iter().any(|short| name.contains(short)) {
        0
    } else {
        1 + nth.min(program.tests.len() - 1 - nth)
    }
}

impl Search {
    /// Creates a search over the tests of `program`. Runs that exposed a bug in the `earlier` build
    /// are scheduled first.
    #[must_use]
    pub fn new(program: &Program, earlier: Option<(&Program, &Self)>) -> Self {
        let tests: Vec<Test> = (0..program.tests.len())
            .map(|nth| Test { priority: initial_priority(program, nth), ..Test::default() })
            .collect();
        let progress = SearchProgress {
            planned: INITIAL_RUNS,
            earlier: earlier
                .and_then(|(before, search)| search.progress.bugs_to_retest(before, program)),
            tests: vec![TestCount::default(); tests.len()],
            added: program.kit_test_index(),
            course_tests: (0..=u16::MAX)
                .take(tests.len())
                .filter(|test| program.is_course_test(*test))
                .map(usize::from)
                .collect(),
            ..SearchProgress::default()
        };
        let mut reruns = BTreeSet::new();
        let earlier_bugs = progress.earlier.iter().flatten();
        let queue: VecDeque<Schedule> = round_robin(earlier_bugs.map(EarlierBug::pending_runs))
            .into_iter()
            .filter(|run| reruns.insert(*run))
            .collect();
        Self {
            tests,
            reruns,
            plans: earlier
                .map_or_else(BTreeMap::new, |(before, search)| search.plans_for(before, program)),
            order: program.test_order(),
            queue,
            progress,
            ..Self::default()
        }
    }

    /// Runs all tests except `skipped` from now on. A new selection gets a full number of runs.
    pub fn skip_tests(&mut self, skipped: BTreeSet<u16>) {
        let progress = &mut self.progress;
        if progress.skipped != skipped {
            progress.planned = progress.planned.max(progress.runs.saturating_add(INITIAL_RUNS));
            progress.is_shortening = false;
            progress.skipped = skipped;
        }
    }

    /// Marks a run in progress as slow. Until it ends, other tests go first, and
    /// [`Self::extra_workers`] replaces its worker.
    pub fn mark_slow(&mut self, schedule: Schedule) {
        self.slow.insert(schedule);
    }

    /// Number of workers to add, so that slow runs do not block the others.
    #[must_use]
    pub fn extra_workers(&self) -> usize {
        self.slow.len().min(MAX_EXTRA_WORKERS)
    }

    fn has_slow_run(&self, test: usize) -> bool {
        self.slow.iter().any(|run| usize::from(run.test) == test)
    }

    /// The results so far.
    #[must_use]
    pub const fn progress(&self) -> &SearchProgress {
        &self.progress
    }

    /// Sets the total number of planned runs. If that is too few for every test's minimum, the
    /// tests take turns.
    pub const fn set_planned_runs(&mut self, runs: u32) {
        self.is_limited = true;
        self.progress.planned = runs;
    }

    /// Adds `runs` to the number of planned runs.
    pub fn extend(&mut self, runs: u32) {
        self.progress.planned = self.progress.planned.saturating_add(runs);
        if runs > 0 {
            self.progress.is_shortening = false;
        }
    }

    /// Once all planned runs are done, plans extra runs to find a shorter reproduction of each bug.
    /// For each bug, they use the test that has reproduced it with the shortest run so far. Returns
    /// whether any runs were added.
    pub fn plan_shorter_runs(&mut self) -> bool {
        if self.progress.runs < self.progress.planned {
            return false;
        }
        // Do not try to shorten hangs, because each such run blocks a worker for 30 seconds and
        // yields no trace.
        let new: Vec<_> = self
            .progress
            .bugs
            .iter()
            .filter(|bug| !self.shortened.contains(&bug.first))
            .filter(|bug| bug.cause != Cause::Hang && bug.shrunk.is_none())
            .map(|bug| (bug.first, bug.shortest.1.test))
            .collect();
        for (first, test) in &new {
            self.shortened.insert(*first);
            for _ in 0..SHORTENING_RUNS_PER_BUG {
                let schedule = self.next_schedule(*test);
                self.queue.push_back(schedule);
            }
            self.extend(SHORTENING_RUNS_PER_BUG);
        }
        self.progress.is_shortening = !new.is_empty();
        self.progress.is_shortening
    }

    /// The next run, or `None` if all planned runs are finished or in progress.
    pub fn next_run(&mut self) -> Option<Schedule> {
        let running: u32 = self.tests.iter().map(|test| test.running).sum();
        // The plan always covers the queue, because a bug is fixed only after all its reruns.
        let skipped = &self.progress.skipped;
        let is_selected = |run: &&Schedule| !skipped.contains(&run.test);
        let queued = self.queue.iter().filter(is_selected).count();
        let started = self.progress.runs + running;
        let reserved: u32 = (0..self.tests.len()).map(|test| self.missing_runs(test)).sum();
        let committed = started.saturating_add(u32::try_from(queued).unwrap_or(u32::MAX));
        let needed = committed.saturating_add(reserved);
        self.progress.planned =
            self.progress.planned.max(if self.is_limited { committed } else { needed });
        if started >= self.progress.planned {
            return None;
        }
        let is_ready = |run: &Schedule| is_selected(&run) && !self.has_slow_run(run.test.into());
        let schedule = match self.queue.iter().position(is_ready) {
            Some(position) => self.queue.remove(position)?,
            None if reserved > 0 && needed >= self.progress.planned => self.next_reserved_run()?,
            None => self.next_run_by_least_time_spent()?,
        };
        self.tests[usize::from(schedule.test)].running += 1;
        Some(schedule)
    }

    /// The next schedule of the test with the least run time so far.
    fn next_run_by_least_time_spent(&mut self) -> Option<Schedule> {
        let prefers_generated = self.prefers_generated();
        let test = (0..self.tests.len())
            .filter(|test| self.progress.can_run_test(*test))
            .min_by_key(|test| self.scheduling_key(*test, prefers_generated))?;
        Some(self.next_schedule(u16::try_from(test).ok()?))
    }

    /// Whether the generated tests are idle and have had less than their share of the time. Their
    /// runs are short and find the most bugs per second, so they do not wait for the first pass
    /// over the course's tests.
    fn prefers_generated(&self) -> bool {
        let mut generated_ms = 0;
        for (test, order) in self.tests.iter().zip(&self.order) {
            if order.is_generated {
                if test.running > 0 {
                    return false;
                }
                generated_ms += test.spent_ms;
            }
        }
        generated_ms * GENERATED_TIME_DIVISOR < self.progress.spent_ms
    }

    /// The test with the lowest key runs next.
    fn scheduling_key(&self, index: usize, prefers_generated: bool) -> impl Ord + use<> {
        let test = &self.tests[index];
        let results = self.progress.tests[index];
        let is_course_test = !self.order[index].is_generated;
        let runs = u64::from(results.runs());

        // If the first run did not pass, prioritize the second run, because one of the two has no
        // injected delays and so shows what the student sees.
        let is_undecided = test.count == 1 && results.failed + results.inconclusive > 0;
        let average_ms = test.spent_ms.checked_div(runs).unwrap_or(FIRST_RUN_MS);
        let expected_ms = test.spent_ms + u64::from(test.running) * average_ms;
        (
            self.has_slow_run(index),
            prefers_generated && is_course_test,
            !is_undecided,
            test.count > 0,
            expected_ms,
            test.priority,
        )
    }

    /// Generates the next unused schedule for `test`.
    fn next_schedule(&mut self, test: u16) -> Schedule {
        let nth = usize::from(test);
        loop {
            let number = schedule_number(nth, self.tests[nth].count);
            self.tests[nth].count += 1;
            let schedule = Schedule { test, number };
            if !self.reruns.contains(&schedule) {
                return schedule;
            }
        }
    }

    /// Requeues an abandoned run, for example after its worker was terminated.
    pub fn requeue(&mut self, schedule: Schedule) {
        self.slow.remove(&schedule);
        if let Some(test) = self.tests.get_mut(usize::from(schedule.test)) {
            test.running = test.running.saturating_sub(1);
            self.queue.push_front(schedule);
        }
    }

    /// Records a result. `real_ms` is the wall-clock duration of the run.
    pub fn record(&mut self, mut result: RunResult, real_ms: u64) {
        let index = usize::from(result.schedule.test);
        let Some(test) = self.tests.get_mut(index) else {
            return;
        };
        test.running = test.running.saturating_sub(1);
        test.spent_ms += real_ms;
        self.slow.remove(&result.schedule);
        if self.shrinking.remove(&result.schedule).is_some() {
            return self.record_shrunk(result);
        }
        self.plan_shrinking(&result);
        let progress = &mut self.progress;
        progress.runs += 1;
        for bug in progress.earlier.iter_mut().flatten() {
            bug.record(&result);
        }
        progress.virtual_ms += result.virtual_ms;
        progress.spent_ms += real_ms;
        let fails_without_delays =
            result.fails_without_delays() && progress.course_tests.contains(&index);
        progress.tests[index].record(&result);
        if let Some(violation) = result.unblamed.take()
            && progress.unblamed.iter().all(|known| known.summary() != violation.summary())
        {
            progress.unblamed.push(*violation);
        }
        progress.record_failure(result, fails_without_delays);
        rank_bugs(&mut progress.bugs, &self.order);
        self.progress.reserved_ms = self.reserved_ms();
    }
}

/// Returns the [`Schedule::number`] for a test that has already had `count` schedules.
///
/// Only even-numbered schedules inject delays. Half of the tests start with one, so that runs with
/// and without delays both happen early, even if some tests are slow.
const fn schedule_number(test: usize, count: u32) -> u32 {
    if test.is_multiple_of(2) { count + 1 } else { (count ^ 1) + 1 }
}

impl SearchProgress {
    /// Whether a test may run. The extra test that raftkit adds runs only after all other
    /// selected tests have passed.
    fn can_run_test(&self, test: usize) -> bool {
        let added = self.added.map(usize::from);
        let others_have_passed = || {
            self.selected_tests()
                .all(|(other, count)| Some(other) == added || count.verdict() == Verdict::Passed)
        };
        !self.is_skipped(test) && (added != Some(test) || others_have_passed())
    }

    /// Whether the test with this index does not run.
    #[must_use]
    pub fn is_skipped(&self, test: usize) -> bool {
        u16::try_from(test).is_ok_and(|test| self.skipped.contains(&test))
    }

    /// The index and the results of each test that is not skipped.
    pub fn selected_tests(&self) -> impl Iterator<Item = (usize, TestCount)> {
        self.tests.iter().copied().enumerate().filter(|(nth, _)| !self.is_skipped(*nth))
    }

    /// Adds a failed run to the bug with the same cause, creating the bug if it is new.
    fn record_failure(&mut self, result: RunResult, fails_without_delays: bool) {
        let schedule = result.schedule;
        let Some(cause) = result.cause else {
            return;
        };
        let known = self.bugs.iter().position(|bug| bug.cause.is_same_bug(&cause));
        let nth = known.unwrap_or_else(|| {
            self.bugs.push(Bug {
                cause: cause.clone(),
                loses_data: false,
                first: schedule,
                shortest: (result.length, schedule),
                tests: Vec::new(),
                shrunk: None,
                places: BTreeSet::new(),
                context: result.context.clone(),
            });
            self.bugs.len() - 1
        });
        let bug = &mut self.bugs[nth];
        bug.loses_data |= result.loses_data;
        bug.places.extend(cause.code().and_then(Code::known_place));
        let is_clearer =
            (cause.code().is_none(), result.length) < (bug.cause.code().is_none(), bug.shortest.0);
        if is_clearer && cause.kind() == bug.cause.kind() && bug.shrunk.is_none() {
            bug.cause = cause;
            bug.context = result.context;
            bug.shortest = (result.length, schedule);
        }
        let is_shrunk = bug.shrunk.as_ref().is_some_and(|run| run.schedule.test == schedule.test);
        let is_quoted = bug.quoted_test() == Some(schedule.test);
        let is_shown = bug.shortest.1 == schedule;
        let test = bug.test_mut(schedule.test);
        let is_first_without_delays = fails_without_delays && test.failed_without_delays == 0;
        let is_better = is_first_without_delays || (test.reason.is_none() && !is_shrunk);
        let replaces_reason = if is_quoted { is_shown } else { is_better };
        if replaces_reason {
            test.reason = result.reason;
        }
        test.failed_without_delays += u32::from(fails_without_delays);
        test.runs += 1;
        test.passed += u32::from(result.has_passed);
        if test.schedules.len() < MAX_SCHEDULES {
            test.schedules.push(schedule.number);
        }
    }
}

#[cfg(test)]
mod tests;
