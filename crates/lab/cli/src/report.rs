//! Prints the results of `check-raft` as text or JSON.

use anyhow::Result;
use i18n::{Locale, Message, format::format_seconds, key, message};
use lab::{Bug, InconclusiveReason, Program, RunResult, Search, SearchProgress, Verdict};
use serde::Serialize;
use trace_check::Code;

use super::CheckRaft;

/// The output of `--json`.
#[derive(Serialize)]
struct JsonReport<'a> {
    verdict: Verdict,
    tests: &'a [String],
    /// The verdict of each test, in the same order as `tests`.
    verdicts: Vec<Verdict>,
    progress: &'a SearchProgress,
    bugs: Vec<BugSummary>,
    /// What the search has covered, and the violations that have no card.
    notes: Vec<String>,
    runs: &'a [RunSummary],
}

/// The JSON summary of one run.
#[derive(Serialize)]
pub(super) struct RunSummary {
    /// Index into the list of tests.
    pub(super) test: u16,
    pub(super) schedule: u32,
    pub(super) verdict: Verdict,
    pub(super) has_passed: bool,
    pub(super) inconclusive: Option<InconclusiveReason>,
    /// The title of the failure cause, or `None` if no failure was detected.
    pub(super) cause: Option<String>,
    /// Elapsed virtual time in milliseconds.
    pub(super) virtual_ms: u64,
    /// Elapsed wall-clock time in milliseconds.
    pub(super) spent_ms: u64,
    /// The run hash in hexadecimal.
    pub(super) hash: String,
}

/// A localized description of a bug.
#[derive(Serialize)]
struct BugSummary {
    kind: String,
    title: String,
    detail: String,
    /// The message with which each test failed.
    messages: Vec<String>,
    /// The line that the trace shows causing the bug.
    line: Option<String>,
    /// The function of `line`. It can be known without a line.
    function: Option<String>,
    /// The steps of the shrunk run, or `None` if no generated schedule exposed the bug.
    steps: Option<Vec<String>>,
}

fn verdict_label(verdict: Verdict, locale: &Locale) -> String {
    locale.t(match verdict {
        Verdict::Passed => key!("cli-passed"),
        Verdict::Failed => key!("cli-failed"),
        Verdict::Inconclusive => key!("cli-inconclusive"),
        Verdict::NotRun => key!("cli-not-run"),
    })
}

/// Prints the program's output in a single run, and then its verdict and its bug.
pub(super) fn print_run(result: RunResult, program: &Program, locale: &Locale) {
    for (us, line) in result.output() {
        println!("{:>9}  {}", format_seconds(us), String::from_utf8_lossy(line));
    }
    println!(
        "\n{}: hash {:016x}, {} virtual ms",
        verdict_label(result.verdict(), locale),
        result.hash,
        result.virtual_ms
    );
    if let (None, Some(reason)) = (&result.cause, result.inconclusive) {
        println!("{}", locale.translate(&reason.describe()));
    }
    for event in &result.context.lead_up {
        println!("{}", locale.t(event.describe()));
    }
    let shrunk = result.story.is_some().then(|| Box::new(result.clone()));
    let mut search = Search::new(program, None);
    search.record(result, 0);
    let progress = search.progress();
    if let Some(bug) = progress.bugs.first() {
        print_bug(&Bug { shrunk, ..bug.clone() }, progress, program, locale);
    }
    for note in progress.notes(program) {
        println!("{}", locale.translate(&note));
    }
}

/// Prints the results of a search.
pub(super) fn print_results(
    options: &CheckRaft,
    program: &Program,
    progress: &SearchProgress,
    runs: &[RunSummary],
) -> Result<()> {
    let locale = &options.locale();
    let notes: Vec<_> = progress.notes(program).map(|note| locale.translate(&note)).collect();
    if options.json {
        let summarize = |bug| summarize_bug(bug, locale);
        let report = JsonReport {
            verdict: progress.verdict(),
            tests: &program.tests,
            verdicts: progress.tests.iter().map(|test| test.verdict()).collect(),
            progress,
            bugs: progress.bugs.iter().map(summarize).collect(),
            notes,
            runs,
        };
        println!("{}", serde_json::to_string(&report)?);
        return Ok(());
    }
    for bug in &progress.bugs {
        print_bug(bug, progress, program, locale);
    }
    print_table(program, progress, locale);
    println!(
        "{}",
        locale.t(message!("cli-runs", runs = u64::from(progress.runs), bugs = progress.bugs.len()))
    );
    println!("{}", locale.t(key!("cli-no-grade")));
    for note in notes {
        println!("{note}");
    }
    if program.is_tinykv() {
        println!("{}", locale.t(key!("cli-tinykv-untested")));
    }
    Ok(())
}

fn summarize_bug(bug: &Bug, locale: &Locale) -> BugSummary {
    let translate = |message: Message| locale.translate(&message);
    let code = bug.cause.code();
    BugSummary {
        kind: translate(bug.cause.kind()),
        title: translate(bug.title()),
        detail: translate(bug.cause.detail()),
        messages: bug.tests.iter().filter_map(|test| test.reason.clone()).collect(),
        line: code.and_then(Code::known_place),
        function: code.map(|code| code.function.clone()),
        steps: bug.story().map(|story| story.lines().map(translate).collect()),
    }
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
        print!("{verdict:<12}  {name} ({}", runs.join(", "));
        if let Some(reason) = test.inconclusive_reason {
            print!(": {}", locale.translate(&reason.describe()));
        }
        println!(")");
    }
    let total = |verdict| counted(progress.count(verdict), verdict);
    let totals = [Passed, Failed, Inconclusive, NotRun].map(total).join(", ");
    println!("\n{}", locale.t(message!("cli-totals", totals)));
}

/// Prints a bug, followed by an empty line. The details are those of its shortest run.
fn print_bug(bug: &Bug, progress: &SearchProgress, program: &Program, locale: &Locale) {
    let cause = &bug.cause;
    println!("{}", locale.translate(&bug.title()));
    if let Some((code, label)) = bug.context.fallback_location(cause) {
        print_location(code, &locale.translate(&label), program, locale);
    } else if let Some(code) = cause.code() {
        print_location(code, &code.function, program, locale);
    }
    let detail = locale.translate(&cause.detail());
    if !detail.is_empty() {
        println!("  {detail}");
    }
    for event in bug.describe_evidence() {
        println!("  {}", locale.translate(&event));
    }
    if let Some((title, story)) = bug.story_title(program).zip(bug.story()) {
        println!("  {}", locale.translate(&title));
        for line in story.lines() {
            println!("    {}", locale.translate(&line));
        }
    }
    println!("  {}", locale.translate(&bug.describe_scope()));
    for test in &bug.tests {
        let name = program.test_name(test.test).unwrap_or_default();
        println!("  {name} {}", locale.translate(&progress.describe_runs(test)));
        if test.reason.is_some() && cause.precedes_failure() {
            println!("    {}", locale.t(key!("report-later")));
        }
        for line in test.reason.iter().flat_map(|reason| reason.lines()) {
            println!("    {line}");
        }
    }
    println!();
}

fn join_place(code: &Code, label: &str) -> String {
    code.known_place().map_or_else(|| label.to_owned(), |place| format!("{place} {label}"))
}

fn print_location(code: &Code, label: &str, program: &Program, locale: &Locale) {
    match program.line(&code.file, code.line) {
        Some(line) => println!("  {}: {line}", join_place(code, label)),
        None => println!("  {}", join_place(code, label)),
    }
    if !code.callers.is_empty() {
        println!("  {}", locale.t(message!("report-callers", lines = code.callers.join(", "))));
    }
}
