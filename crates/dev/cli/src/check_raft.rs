//! `cargo xtask check-raft raft.wasm`: runs the tests of a student's Raft under many schedules
//! (`docs/guide/lab.md`), as the page does.
//!
//! Exit codes: 0 all tests passed, 1 a test failed, 2 a test was inconclusive or the file cannot be
//! run, 3 a test was not run.

mod runner;

use std::path::PathBuf;
use std::process::ExitCode;
use std::sync::{Mutex, MutexGuard, PoisonError};
use std::thread;
use std::time::{Duration, Instant};

use anyhow::{Context, Result, bail, ensure};
use clap::Args;
use i18n::{Lang, Locale, format::format_seconds};
use indicatif::ProgressBar;
use lab::{
    Bug, BugTest, Cause, GENERATED_TEST_PREFIX, Program, RunResult, SavedRun, Schedule, Search,
    SearchProgress, ToRunner, Verdict,
};
use serde::Serialize;
use trace_check::Code;

use self::runner::Runner;

/// Options of `check-raft`.
#[derive(Debug, Args)]
pub(crate) struct CheckRaft {
    /// The file built by `go run raftkit.go`.
    program: PathBuf,
    /// The total number of runs. Each test runs once, and then the remaining runs are divided so
    /// that all tests get equal CPU time. Generated tests get at least a third of it.
    #[arg(long, default_value_t = 600, value_name = "RUNS")]
    schedules: u32,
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
    #[arg(long)]
    json: bool,
    /// Print the output in Chinese.
    #[arg(long)]
    zh: bool,
    /// The directory that contains the compiled runner. Set by `cargo xtask`.
    #[arg(long, hide = true)]
    runner: PathBuf,
}

const fn exit_code(verdict: Verdict) -> u8 {
    match verdict {
        Verdict::Passed => 0,
        Verdict::Failed => 1,
        Verdict::Inconclusive => 2,
        Verdict::NotRun => 3,
    }
}

fn verdict_label(verdict: Verdict, locale: &Locale) -> String {
    locale.t(match verdict {
        Verdict::Passed => "cli-passed",
        Verdict::Failed => "cli-failed",
        Verdict::Inconclusive => "cli-inconclusive",
        Verdict::NotRun => "cli-not-run",
    })
}

/// The output of `--json`.
#[derive(Serialize)]
struct JsonReport<'a> {
    verdict: Verdict,
    tests: &'a [String],
    /// The verdict of each test, in the same order as `tests`.
    verdicts: Vec<Verdict>,
    progress: &'a SearchProgress,
    bugs: Vec<BugSummary>,
    runs: &'a [RunSummary],
}

/// The JSON summary of one run.
#[derive(Serialize)]
struct RunSummary {
    /// Index into the list of tests.
    test: u16,
    schedule: u32,
    verdict: Verdict,
    has_passed: bool,
    /// The title of the failure cause, or `None` if no failure was detected.
    cause: Option<String>,
    /// Elapsed virtual time in milliseconds.
    virtual_ms: u64,
    /// Elapsed wall-clock time in milliseconds.
    spent_ms: u64,
    /// The run hash in hexadecimal.
    hash: String,
}

/// A localized description of a bug.
#[derive(Serialize)]
struct BugSummary {
    kind: String,
    title: String,
    detail: String,
    line: Option<String>,
    /// The other failures that precede or follow this one in the same run.
    related: Vec<String>,
    /// The steps of the shrunk run, or `None` if no generated schedule exposed the bug.
    steps: Option<Vec<String>>,
}

/// Runs the tests and prints the verdict.
pub(crate) fn run(options: &CheckRaft) -> ExitCode {
    let result = match options.schedule {
        Some(number) => run_schedule(options, number),
        None => run_search(options),
    };
    let verdict = result.unwrap_or_else(|error| {
        eprintln!("{error:#}");
        Verdict::Inconclusive
    });
    ExitCode::from(exit_code(verdict))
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
    for (us, line) in result.output() {
        println!("{:>9}  {}", format_seconds(us), String::from_utf8_lossy(line));
    }
    let verdict = result.verdict();
    println!(
        "\n{}: hash {:016x}, {} virtual ms",
        verdict_label(verdict, &options.locale()),
        result.hash,
        result.virtual_ms
    );
    let Some(cause) = &result.cause else {
        return Ok(verdict);
    };
    let bug = Bug {
        cause: cause.clone(),
        reason: result.reason.clone(),
        first: schedule,
        shortest: (result.length, schedule),
        tests: Vec::new(),
        context: result.context.clone(),
        shrunk: result.story.is_some().then(|| Box::new(result.clone())),
    };
    print_bug(&bug, &[], &program, &options.locale());
    Ok(verdict)
}

/// Searches for failures by running the selected tests under many schedules.
fn run_search(options: &CheckRaft) -> Result<Verdict> {
    let (first, mut program) = Runner::start(&options.runner, &options.program)?;
    let deadline =
        options.time_limit.map(|seconds| Instant::now() + Duration::from_secs(seconds.into()));
    let all_tests = program.tests.clone();
    options.select_tests(&mut program)?;
    let planned = options.generated.unwrap_or(options.schedules);
    let mut search = Search::new(&program, None);
    if options.skip_unstarted {
        search.skip_tests(program.unstarted_tests());
    }
    search.set_planned_runs(planned);
    let cores = thread::available_parallelism().map_or(1, usize::from);
    let worker = Worker {
        options,
        program: &program,
        all_tests,
        results: Mutex::new(Results { search, runs: Vec::new() }),
        bar: ProgressBar::new(planned.into()),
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

/// Prints the results as text or JSON.
fn print_results(
    options: &CheckRaft,
    program: &Program,
    progress: &SearchProgress,
    runs: &[RunSummary],
) -> Result<()> {
    let locale = &options.locale();
    if options.json {
        let summarize = |bug: &Bug| BugSummary {
            kind: locale.translate(&bug.cause.kind()),
            title: locale.translate(&bug.cause.title()),
            detail: locale.translate(&bug.cause.detail()),
            line: locate_bug(bug, program, locale)
                .map(|(code, _)| code.known_place().unwrap_or_default()),
            related: related_failures(bug, &progress.bugs, locale),
            steps: bug
                .story()
                .map(|story| story.lines().map(|line| locale.translate(&line)).collect()),
        };
        let report = JsonReport {
            verdict: progress.verdict(),
            tests: &program.tests,
            verdicts: progress.tests.iter().map(|test| test.verdict()).collect(),
            progress,
            bugs: progress.bugs.iter().map(summarize).collect(),
            runs,
        };
        println!("{}", serde_json::to_string(&report)?);
    } else {
        for bug in &progress.bugs {
            print_bug(bug, &progress.bugs, program, locale);
        }
        print_table(program, progress, locale);
        let runs = progress.runs;
        println!("{runs} runs, {} bugs found", progress.bugs.len());
        if program.is_tinykv() {
            println!("TinyKV projects 1, 3C and 4 are not tested.");
        }
    }
    Ok(())
}

/// Prints one line per test with its verdict and run counts by outcome, followed by the totals.
fn print_table(program: &Program, progress: &SearchProgress, locale: &Locale) {
    use Verdict::{Failed, Inconclusive, NotRun, Passed};
    let counted = |count, verdict| format!("{count} {}", verdict_label(verdict, locale));
    for (name, test) in program.tests.iter().zip(&progress.tests) {
        let runs = [
            (test.passed, Passed),
            (test.failed + test.broken, Failed),
            (test.inconclusive, Inconclusive),
        ];
        let runs = runs.map(|(count, verdict)| counted(count as usize, verdict));
        let verdict = verdict_label(test.verdict(), locale);
        println!("{verdict:<12}  {name} ({})", runs.join(", "));
    }
    let total = |verdict| counted(progress.count(verdict), verdict);
    let totals = [Passed, Failed, Inconclusive, NotRun].map(total).join(", ");
    println!("\n{}", locale.tr("cli-totals", [("totals", totals.into())]));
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
        self.bar.inc(1);
        results.runs.push(RunSummary {
            test,
            schedule: number,
            verdict: result.verdict(),
            has_passed: result.has_passed,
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

/// Returns the source line to show for a bug, and its label.
fn locate_bug(bug: &Bug, program: &Program, locale: &Locale) -> Option<(Code, String)> {
    match bug.context.fallback_location(&bug.cause, program, bug.first) {
        Some((code, label)) => Some((code, locale.translate(&label))),
        None => bug.cause.code().map(|code| (code.clone(), code.function.clone())),
    }
}

fn related_failures(bug: &Bug, all: &[Bug], locale: &Locale) -> Vec<String> {
    bug.related_failures(all).iter().map(|failure| locale.translate(failure)).collect()
}

/// Prints one of `all` bugs, followed by an empty line.
fn print_bug(bug: &Bug, all: &[Bug], program: &Program, locale: &Locale) {
    let shrunk = bug.shrunk.as_ref().and_then(|run| run.cause.as_ref());
    let cause = shrunk.unwrap_or(&bug.cause);
    println!("{}", locale.translate(&cause.title()));
    if let Some((code, label)) = locate_bug(bug, program, locale) {
        let line = program.line(&code.file, code.line).unwrap_or_default();
        let quote = format!("{} {label}: {line}", code.known_place().unwrap_or_default());
        println!("  {}", quote.trim());
        if !code.callers.is_empty() {
            let lines = [("lines", code.callers.join(", ").into())];
            println!("  {}", locale.tr("cli-called-from", lines));
        }
    }
    let detail = locale.translate(&cause.detail());
    if !detail.is_empty() {
        println!("  {detail}");
    }
    if let Some(story) = bug.story() {
        let title = locale.translate(&story.title());
        let (_, Schedule { test, number }) = bug.shortest;
        let name = &program.tests[usize::from(test)];
        println!("  {name} #{number}: {title}");
        for line in story.lines() {
            println!("    {}", locale.translate(&line));
        }
    }
    for moment in cause.moments() {
        let marker = if moment.is_proof { '!' } else { ' ' };
        print!("  {marker} {} s  {}", format_seconds(moment.us), locale.translate(&moment.title()));
        if let Some(code) = &moment.code {
            print!("  ({} {})", code.place(), code.function);
        }
        println!();
    }
    for related in related_failures(bug, all, locale) {
        println!("  {related}");
    }
    if let Some(reason) = &bug.reason {
        println!("  {reason}");
    }
    for test in &bug.tests {
        let name = &program.tests[usize::from(test.test)];
        let first: Vec<String> = test.schedules.iter().take(5).map(u32::to_string).collect();
        let BugTest { runs, passed, .. } = test;
        println!("  {name}: {runs} runs, {passed} passed (schedules {})", first.join(", "));
    }
    println!();
}
