//! `cargo xtask check-raft raft.wasm`: runs the tests of a student's Raft under many schedules
//! (`docs/guide/lab.md`), as the page does.
//!
//! Exit codes: 0 no bug was found, 1 a bug was found, 2 no bug was found but the check is
//! incomplete. None of them is a grade, because time is simulated.

#![allow(clippy::print_stdout, reason = "this is a command-line tool")]

mod report;
mod runner;

use std::path::PathBuf;
use std::process::ExitCode;
use std::sync::{Mutex, MutexGuard, PoisonError};
use std::thread;
use std::time::{Duration, Instant};

use anyhow::{Context, Result, bail, ensure};
use clap::Parser;
use i18n::{Lang, Locale};
use indicatif::ProgressBar;
use lab::{
    Cause, GENERATED_TEST_PREFIX, Program, RunResult, SavedRun, Schedule, Search, ToRunner, Verdict,
};
use trace_check::Code;

use self::report::{RunSummary, print_results, print_run};
use self::runner::Runner;

/// Run the tests of your own Raft over many schedules. Exits with 1 if it finds a bug, with 0 if it
/// finds none, and with 2 if the check is incomplete. Only `go test` decides a grade.
#[derive(Debug, Parser)]
#[command(bin_name = "cargo xtask check-raft")]
struct CheckRaft {
    /// The file built by `go run raftkit.go`.
    program: PathBuf,
    /// The total number of runs. Each test gets 10 if the total allows it, and the rest are divided
    /// so that the tests get equal CPU time. Defaults to 600, or more if the tests need them.
    #[arg(long, value_name = "RUNS")]
    schedules: Option<u32>,
    /// Run only generated fault schedules, this many in total.
    #[arg(long, value_name = "RUNS", conflicts_with_all = ["schedules", "schedule"])]
    generated: Option<u32>,
    /// End the search after this many seconds, and discard the runs in progress.
    #[arg(long, value_name = "SECONDS", conflicts_with = "schedule")]
    time_limit: Option<u32>,
    /// Report generated failures with all their steps, which is faster than shrinking them.
    #[arg(long)]
    no_shrink: bool,
    /// Run only tests whose name contains this text, such as 3B.
    #[arg(long, value_name = "TEXT")]
    test: Option<String>,
    /// Skip the parts of the lab that are still the course's skeleton, as the page does.
    #[arg(long)]
    skip_unstarted: bool,
    /// The number of parallel runs. Defaults to the number of cores.
    #[arg(long)]
    jobs: Option<usize>,
    /// Run only this schedule of the selected test, and print the program's full output. A
    /// generated schedule that fails is shrunk first.
    #[arg(long, value_name = "NUMBER", requires = "test")]
    schedule: Option<u32>,
    /// With `--schedule`: also write the trace to this file.
    #[arg(long, value_name = "FILE", requires = "schedule")]
    trace: Option<PathBuf>,
    /// With `--schedule`: also save the run to a file that *Run your own Raft* can open.
    #[arg(long, value_name = "FILE", requires = "schedule")]
    save: Option<PathBuf>,
    /// With `--save`: include the source code and the program's output.
    #[arg(long, requires = "save")]
    with_code: bool,
    /// Print one JSON object instead of text.
    #[arg(long, conflicts_with = "schedule")]
    json: bool,
    /// Print the output in Chinese.
    #[arg(long)]
    zh: bool,
    /// The directory that contains the compiled runner. Set by `cargo xtask`.
    #[arg(long, hide = true)]
    runner: PathBuf,
}

fn main() -> ExitCode {
    let options = CheckRaft::parse();
    let result = match options.schedule {
        Some(number) => run_schedule(&options, number),
        None => run_search(&options),
    };
    ExitCode::from(match result.inspect_err(|error| eprintln!("{error:#}")) {
        Ok(Verdict::Passed) => 0,
        Ok(Verdict::Failed) => 1,
        Ok(Verdict::Inconclusive | Verdict::NotRun) | Err(_) => 2,
    })
}

/// Runs a single schedule and prints the program's output.
fn run_schedule(options: &CheckRaft, number: u32) -> Result<Verdict> {
    let (mut runner, program) = Runner::start(&options.runner, &options.program)?;
    let filter = options.test.as_deref().unwrap_or_default();
    let test = program
        .tests
        .iter()
        .position(|name| name.contains(filter))
        .with_context(|| no_such_test(filter))?;
    let schedule = Schedule { test: u16::try_from(test)?, number };
    let request =
        ToRunner { schedule, include_lines: true, plan: None, shrink: !options.no_shrink };
    let result = runner.run(&request, None).unwrap_or_else(|| RunResult::hung(schedule, 0));
    if let Some(trace) = &options.trace {
        std::fs::write(trace, &result.lines)
            .with_context(|| format!("cannot write {}", trace.display()))?;
    }
    if let Some(file) = &options.save {
        let run = SavedRun {
            test: program.tests[usize::from(schedule.test)].clone(),
            result: result.clone(),
            files: if options.with_code { program.files.clone() } else { Default::default() },
        };
        std::fs::write(file, run.write(options.with_code))
            .with_context(|| format!("cannot write {}", file.display()))?;
    }
    let verdict = result.verdict();
    print_run(result, &program, &options.locale());
    Ok(verdict)
}

/// Searches for failures by running the selected tests under many schedules.
fn run_search(options: &CheckRaft) -> Result<Verdict> {
    let (first, mut program) = Runner::start(&options.runner, &options.program)?;
    let deadline =
        options.time_limit.map(|seconds| Instant::now() + Duration::from_secs(seconds.into()));
    let all_tests = program.tests.clone();
    options.select_tests(&mut program)?;
    let mut search = Search::new(&program, None);
    if options.skip_unstarted {
        search.skip_tests(program.unstarted_tests());
    }
    if let Some(runs) = options.generated.or(options.schedules) {
        search.set_planned_runs(runs);
    }
    let cores = thread::available_parallelism().map_or(1, usize::from);
    let worker = Worker {
        options,
        program: &program,
        all_tests,
        results: Mutex::new(Results { search, runs: Vec::new() }),
        bar: ProgressBar::no_length(),
        deadline,
    };
    let mut first = Some(first);
    thread::scope(|scope| {
        for _ in 0..options.jobs.unwrap_or(cores).max(1) {
            let runner = first.take();
            scope.spawn(|| {
                if let Err(error) = worker.run(runner) {
                    eprintln!("{error:#}");
                }
            });
        }
    });
    worker.bar.finish_and_clear();
    let Results { search, runs } = &*worker.lock();
    let progress = search.progress();
    print_results(options, &program, progress, runs)?;
    if progress.runs < progress.planned && progress.bugs.is_empty() && !is_expired(deadline) {
        bail!(
            "only {} of {} runs finished: fix the errors above and run again",
            progress.runs,
            progress.planned
        );
    }
    Ok(progress.verdict())
}

/// Runs the schedules of a search, one at a time.
struct Worker<'a> {
    options: &'a CheckRaft,
    /// The program with only the selected tests.
    program: &'a Program,
    /// The names of all tests, in the order in which the runner indexes them.
    all_tests: Vec<String>,
    results: Mutex<Results>,
    bar: ProgressBar,
    deadline: Option<Instant>,
}

/// The search and its finished runs.
struct Results {
    search: Search,
    runs: Vec<RunSummary>,
}

impl Worker<'_> {
    /// Locks the results, ignoring poisoning so that those of the other threads are kept.
    fn lock(&self) -> MutexGuard<'_, Results> {
        self.results.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Runs schedules until none remain or the deadline passes.
    fn run(&self, mut runner: Option<Runner>) -> Result<()> {
        let options = self.options;
        loop {
            let Some(schedule) = self.lock().search.next_run() else {
                return Ok(());
            };
            let mut current = match runner.take() {
                Some(runner) => runner,
                None => Runner::start(&options.runner, &options.program)?.0,
            };
            let name = &self.program.tests[usize::from(schedule.test)];
            let test = self.all_tests.iter().position(|other| other == name);
            let mut request = self.lock().search.request(schedule, false);
            request.schedule.test = u16::try_from(test.unwrap_or(0))?;
            let is_shrinking = request.shrink;
            request.shrink &= !options.no_shrink;
            let start = Instant::now();
            let result = match current.run(&request, self.deadline) {
                Some(result) => {
                    runner = Some(current);
                    RunResult { schedule, ..result }
                }
                None if is_expired(self.deadline) => return Ok(()),
                None => RunResult::hung(schedule, 0),
            };
            let elapsed_ms = u64::try_from(start.elapsed().as_millis())?;
            let mut results = self.lock();
            if !is_shrinking {
                self.report_run(&mut results, &result, elapsed_ms);
            }
            results.search.record(result, elapsed_ms);
        }
    }

    /// Adds a finished run to the summaries. A search takes minutes, so this also prints the run's
    /// bug if it is new.
    fn report_run(&self, results: &mut Results, result: &RunResult, elapsed_ms: u64) {
        let Schedule { test, number } = result.schedule;
        let title = |cause: &Cause| self.options.locale().translate(&cause.title());
        if let Some(cause) = &result.cause
            && !results.search.progress().bugs.iter().any(|bug| bug.cause.is_same_bug(cause))
        {
            let name = &self.program.tests[usize::from(test)];
            let line = cause.code().and_then(Code::known_place).unwrap_or_default();
            eprintln!("{name} #{number}: {}  {line}", title(cause));
        }
        self.bar.set_length(results.search.progress().planned.into());
        self.bar.inc(1);
        results.runs.push(RunSummary {
            test,
            schedule: number,
            verdict: result.verdict(),
            has_passed: result.has_passed,
            inconclusive: result.inconclusive,
            cause: result.cause.as_ref().map(title),
            virtual_ms: result.virtual_ms,
            spent_ms: elapsed_ms,
            hash: format!("{:016x}", result.hash),
        });
    }
}

fn is_expired(deadline: Option<Instant>) -> bool {
    deadline.is_some_and(|deadline| Instant::now() >= deadline)
}

fn no_such_test(filter: &str) -> String {
    format!(
        "no test has `{filter}` in its name: pass part of a test's name to `--test`, such as 3B"
    )
}

impl CheckRaft {
    /// Removes the tests that `--test` and `--generated` exclude.
    fn select_tests(&self, program: &mut Program) -> Result<()> {
        let tests = &mut program.tests;
        if let Some(filter) = &self.test {
            tests.retain(|name| name.contains(filter));
            ensure!(!tests.is_empty(), no_such_test(filter));
        }
        if self.generated.is_some() {
            tests.retain(|name| name.starts_with(GENERATED_TEST_PREFIX));
            ensure!(
                !tests.is_empty(),
                "generated faults need a started part of the Raft lab or of TinyKV's store.wasm"
            );
        }
        Ok(())
    }

    fn locale(&self) -> Locale {
        trace_check::locale(if self.zh { Lang::Zh } else { Lang::En })
    }
}
