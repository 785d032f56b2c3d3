//! Tests for loading a build, searching it for bugs and showing runs.

mod edit_loop;
mod example;
mod texts;

use std::rc::Rc;

use i18n::{Lang, Locale, key};
use lab::{
    Bug, BugTest, Cause, Crash, FailureContext, Length, Program, Refusal, RunResult, SavedRun,
    Schedule, SourceFiles, TestCount,
};
use lab_protocol::{
    Command,
    report::Report,
    view::{self, Page},
};
use trace::Code;

use crate::{
    state::{Failure, File, Search, State, schedule_id},
    update::{Effect, Event},
    view::search::{format_duration, search_title},
};

const RAFT_SOURCE: &str = "package raft

\tif args.Term >= rf.currentTerm {
\t\trf.votedFor = -1
\t}
";

pub(crate) fn sample_program() -> Program {
    Program {
        tests: ["TestInitialElection3A", "TestBackup3B"].map(str::to_owned).into(),
        files: [("raft.go".to_owned(), RAFT_SOURCE.to_owned())].into(),
        ..Program::default()
    }
}

pub(crate) fn code_at(line: u32) -> Code {
    Code {
        file: "raft.go".to_owned(),
        line,
        function: "AppendEntries".to_owned(),
        callers: Vec::new(),
    }
}

const fn make_schedule(test: u16, number: u32) -> Schedule {
    Schedule { test, number }
}

/// Returns a bug that causes a panic on `line` in the given schedules of `test`.
fn make_panic_bug(line: u32, test: u16, schedules: &[u32]) -> Bug {
    Bug {
        loses_data: false,
        shrunk: None,
        places: [].into(),
        cause: Cause::Crash(Crash::Panic {
            message: "index out of range".to_owned(),
            code: Some(code_at(line)),
        }),
        first: make_schedule(test, schedules[0]),
        shortest: (Length::default(), make_schedule(test, schedules[0])),
        tests: vec![BugTest {
            test,
            runs: u32::try_from(schedules.len()).expect("count should fit in u32"),
            schedules: schedules.to_vec(),
            ..BugTest::default()
        }],
        context: FailureContext::default(),
    }
}

/// A search that has finished `runs` of 600 runs.
fn make_search(runs: u32, bugs: Vec<Bug>) -> Search {
    let mut search = Search { is_running: true, workers: 2, ..Search::default() };
    search.progress.planned = 600;
    search.progress.runs = runs;
    search.progress.spent_ms = 1_000 * u64::from(runs);
    let passed = runs / 2;
    search.progress.tests = vec![TestCount { passed, ..TestCount::default() }; 2];
    search.progress.bugs = bugs;
    search
}

fn make_file(name: &str) -> File {
    File { name: name.to_owned(), time: "23:41".to_owned() }
}

#[derive(Debug, PartialEq, Eq)]
enum View {
    Start,
    Tests,
    Report,
}

fn current_page(state: &State) -> View {
    match crate::view::view(state).page {
        Page::Start | Page::FirstBuild => View::Start,
        Page::Tests(_) => View::Tests,
        Page::Report(_) => View::Report,
    }
}

const fn show_run_event(schedule: Schedule) -> Event {
    Event::Command(Command::Show(schedule_id(schedule)))
}

fn load_build(state: &mut State, found: Search) {
    state.update(Event::Chosen(make_file("raft.wasm")));
    state.update(Event::Opened(Rc::new(sample_program())));
    state.update(Event::Searched(found));
}

#[test]
fn invalid_file_reports_error_and_keeps_state() {
    let mut state = State::default();
    let refuse = |state: &mut State| {
        state.update(Event::Chosen(make_file("lab.wasm")));
        assert!(state.opening.is_some() && state.failure.is_none());
        state.update(Event::Refused(Refusal::NoKit));
        let failure = Failure::Refused("lab.wasm".to_owned(), Refusal::NoKit);
        assert_eq!(state.failure, Some(failure));
    };
    refuse(&mut state);
    assert_eq!(current_page(&state), View::Start);
    load_build(&mut state, make_search(10, vec![make_panic_bug(4, 0, &[3])]));
    assert_eq!((current_page(&state), &state.failure), (View::Tests, &None));
    let before = state.build.clone();
    refuse(&mut state);
    assert_eq!((current_page(&state), state.build), (View::Tests, before));
}

#[test]
fn search_title_summarizes_progress() {
    let locale = english_locale();
    let title_for = |search: &Search| locale.translate(&search_title(search));
    assert_eq!(title_for(&Search::default()), "Running the first schedules");
    assert_eq!(title_for(&make_search(1, Vec::new())), "Running the first schedules");
    assert_eq!(title_for(&make_search(90, Vec::new())), "No bugs yet");
    assert_eq!(
        title_for(&make_search(600, Vec::new())),
        "No bugs in at least 300 schedules of each test"
    );
    assert_eq!(title_for(&make_search(9, vec![make_panic_bug(4, 0, &[3])])), "1 bug found");
    let two = vec![make_panic_bug(4, 0, &[3]), make_panic_bug(9, 1, &[1])];
    assert_eq!(title_for(&make_search(600, two)), "2 bugs found");
    assert_eq!(make_search(100, Vec::new()).remaining_ms(), Some(250_000));
    for (ms, text) in [
        (900, "1 second"),
        (119_000, "119 seconds"),
        (250_000, "4 minutes"),
        (46_800_000, "13 hours"),
    ] {
        assert_eq!(locale.translate(&format_duration(ms)), text);
    }
}

#[test]
fn search_title_reports_inconclusive_and_pending_tests() {
    let locale = english_locale();
    let title_for = |passed, unclear| {
        let mut search = make_search(600, Vec::new());
        search.is_running = false;
        let second = &mut search.progress.tests[1];
        (second.passed, second.inconclusive) = (passed, unclear);
        locale.translate(&search_title(&search))
    };
    assert_eq!(title_for(0, 300), "1 test is inconclusive");
    assert_eq!(title_for(0, 0), "1 test has not run yet");
    assert_eq!(title_for(100, 200), "No bugs in at least 100 schedules of each test");
}

#[test]
fn test_that_never_passes_is_not_shown_as_flaky() {
    let mut bug = make_panic_bug(4, 0, &[1]);
    bug.tests[0].reason = Some("Fatal: no agreement".to_owned());
    let mut search = make_search(2, vec![bug]);
    search.progress.tests[0] = TestCount {
        failed: 1,
        inconclusive: 1,
        inconclusive_reason: Some(lab::InconclusiveReason::Delays),
        ..TestCount::default()
    };
    let mut state = State::default();
    load_build(&mut state, search);
    let Page::Tests(tests) = crate::view::view(&state).page else {
        panic!("expected the test results")
    };
    let locale = english_locale();
    let test = &tests.bugs[0].tests[0];
    let summary = locale.format_arg(&test.summary);
    assert_eq!(summary, "passes in none of 2 schedules, and shows this in 1 (#1)");
    let output = test.reason.as_ref().and_then(|remark| remark.output.as_deref());
    assert_eq!(output, Some("Fatal: no agreement"));
    let note = locale.format_arg(&tests.notes[0]);
    assert!(note.contains("InitialElection") && note.contains("injected delays"), "{note}");
}

#[test]
fn next_failed_run_cycles_through_bugs() {
    let mut state = State::default();
    load_build(
        &mut state,
        make_search(90, vec![make_panic_bug(4, 0, &[3, 5]), make_panic_bug(9, 1, &[1])]),
    );
    assert_eq!(
        state.update(show_run_event(make_schedule(0, 3))),
        Some(Effect::Rerun(make_schedule(0, 3)))
    );
    // The cause is known before the rerun, because the search stores it for a bug's shortest run.
    assert_eq!(english_locale().format_arg(&open_report(&state).title), "A server panics");
    for next in [make_schedule(1, 1), make_schedule(0, 5), make_schedule(0, 3)] {
        assert_eq!(state.update(Event::Command(Command::Next)), Some(Effect::Rerun(next)));
    }
    state.update(Event::Command(Command::Back));
    assert_eq!(current_page(&state), View::Tests);
    load_build(&mut state, make_search(90, vec![make_panic_bug(4, 0, &[3])]));
    state.update(show_run_event(make_schedule(0, 3)));
    assert_eq!(state.next_failed_run(), None);
}

#[test]
fn offers_shorter_run_with_same_bug() {
    let (mut state, mut bug) = (State::default(), make_panic_bug(4, 0, &[3, 5]));
    let length = |faults| Length { faults, ms: 900 };
    bug.shortest = (length(1), make_schedule(0, 5));
    load_build(&mut state, make_search(90, vec![bug.clone()]));
    for (number, faults, shorter) in [(3, 2, Some(bug.shortest)), (5, 1, None)] {
        state.update(show_run_event(make_schedule(0, number)));
        state.update(Event::Ran(Box::new(RunResult {
            cause: Some(bug.cause.clone()),
            length: length(faults),
            ..RunResult::hung(make_schedule(0, number), 900)
        })));
        assert_eq!(state.shorter_run(), shorter);
    }
}

fn hung_result(schedule: Schedule) -> Box<RunResult> {
    Box::new(RunResult::hung(schedule, 900))
}

fn saved_run(schedule: Schedule) -> Box<SavedRun> {
    Box::new(SavedRun {
        test: "TestSaved".to_owned(),
        result: RunResult::hung(schedule, 5),
        files: SourceFiles::new(),
    })
}

/// Returns one state for each kind of run that can be played back: a test run, an interactive
/// session, a saved run and the lesson.
fn states_with_open_run() -> [State; 2] {
    let scenarios = [
        vec![show_run_event(make_schedule(0, 3)), Event::Ran(hung_result(make_schedule(0, 3)))],
        vec![Event::Read(Ok(saved_run(make_schedule(0, 3))))],
    ];
    scenarios.map(|events| {
        let mut state = State::default();
        load_build(&mut state, make_search(90, vec![make_panic_bug(4, 0, &[3, 5])]));
        for event in events {
            state.update(event);
        }
        state
    })
}

fn open_report(state: &State) -> Report {
    match crate::view(state).page {
        Page::Report(report) => *report,
        other => panic!("expected a report, got {other:?}"),
    }
}

#[test]
fn loading_new_program_closes_open_run() {
    for mut state in states_with_open_run() {
        state.update(Event::Chosen(make_file("raft.wasm")));
        state.update(Event::Opened(Rc::new(sample_program())));
        assert_eq!(current_page(&state), View::Tests);
    }
}

#[test]
fn failed_load_keeps_current_run_open() {
    for mut state in states_with_open_run() {
        state.update(Event::Chosen(make_file("notes.txt")));
        state.update(Event::Refused(Refusal::NoModule));
        assert_eq!(current_page(&state), View::Report);
        state.update(Event::Command(Command::Example));
        assert_eq!(state.failure, None);
    }
}

#[test]
fn late_result_does_not_replace_another_run() {
    let [mut next, saved] = states_with_open_run();
    next.update(Event::Command(Command::Next));
    for mut state in [next, saved] {
        let before = state.clone();
        state.update(Event::Ran(Box::new(RunResult::hung(make_schedule(0, 3), 12_345))));
        assert_eq!(state, before);
    }
}

#[test]
fn run_without_servers_is_titled_with_message_and_shows_output() {
    let mut run = saved_run(make_schedule(0, 3));
    run.result.lines = b"--- FAIL: TestVoter2AA\n".to_vec();
    run.result.cause = Some(Cause::Failed { wording: 0 });
    run.result.reason = Some("no agreement".to_owned());
    let mut state = State::default();
    state.update(Event::Read(Ok(run)));
    let report = open_report(&state);
    assert_eq!(english_locale().format_arg(&report.title), "no agreement");
    assert!(format!("{:?}", report.findings).contains("TestVoter2AA"));
}

/// The example run. `crates/lab/README.md` explains how to regenerate it.
pub(crate) const EXAMPLE_RUN: &[u8] = include_bytes!("../../../app/example.run");

fn state_with_example() -> State {
    let mut state = State::default();
    state.update(Event::Read(SavedRun::read(EXAMPLE_RUN).map(Box::new)));
    state
}

#[test]
fn saved_file_contains_the_trace() {
    let effect = state_with_example().update(Event::Command(Command::Save { with_output: true }));
    let Some(Effect::Save { bytes, .. }) = &effect else {
        panic!("expected a saved file, got {effect:?}");
    };
    let result = |bytes| SavedRun::read(bytes).expect("saved run should parse").result;
    assert_eq!(result(bytes), result(EXAMPLE_RUN));
}

#[test]
fn start_page_description_matches_example_run() {
    let card = open_report(&state_with_example());
    let events = card.findings.expect("the run has finished").events;
    let locale = english_locale();
    assert_eq!(locale.format_arg(&card.title), locale.t(key!("example-title")));
    assert_eq!(events.len(), view::EXAMPLE_STEPS.len());
    for (step, described) in events.iter().zip(view::EXAMPLE_STEPS) {
        assert_eq!(locale.format_arg(&step.title), locale.t(described.title));
        assert_eq!(i18n::format::format_seconds(step.us), described.at);
        let quote = step.quote.as_ref().expect("step should have a quote");
        assert!(locale.format_arg(&quote.label).starts_with(described.function));
        let line = quote.lines.iter().find(|line| line.is_marked);
        let line = line.map(|line| (line.number, line.text.trim()));
        assert_eq!(line, Some((described.line, described.code)));
    }
}

#[test]
fn card_has_the_values_the_line_the_rule_and_the_events() {
    let run = SavedRun::read(EXAMPLE_RUN).expect("the example should parse");
    let cause = run.result.cause.expect("the example should have a bug");
    let mut state = State::default();
    load_build(&mut state, make_search(9, vec![Bug { cause, ..make_panic_bug(0, 0, &[3]) }]));
    let card = edit_loop::tests_page(&state).bugs.remove(0);
    let locale = english_locale();
    assert_eq!(locale.format_arg(&card.title), locale.t(key!("example-title")));
    assert_eq!(card.quotes[0].location.as_deref(), Some("raft.go:111"));
    assert_eq!(card.detail, Some(i18n::message!("advice-keep-vote").into()));
    assert!(locale.format_arg(&card.events[1]).ends_with("clears its vote (raft.go:111)"));
}

fn english_locale() -> Locale {
    trace_check::locale(Lang::En)
}
