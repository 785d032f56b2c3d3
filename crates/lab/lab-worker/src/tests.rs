//! Tests of the flow from a file to its bugs and the next build, and of locale completeness.

use std::{cell::RefCell, collections::BTreeSet, fs, path::Path, rc::Rc};

use i18n::{Lang, Locale};
use lab::{
    Bug, BugTest, Cause, Crash, Length, Program, Refusal, RunResult, SavedRun, Schedule,
    SourceFile, TestCount,
};
use lab_protocol::{
    Command, Fold, FromLab, StageRequest, ToLab, Topic,
    view::{self, Page, Panel, RunKind},
};
use protocol::{Goal, ReplayJob, ToConductor};
use trace::Code;
use types::{id::RegionId, time::VirtualTime};

use crate::{
    Controller,
    state::{Failure, Fate, File, Search, State, id},
    update::{Effect, Event, MORE_RUNS, Task},
    view::search::{time, title},
};

const RAFT: &str = "package raft

\tif args.Term >= rf.currentTerm {
\t\trf.votedFor = -1
\t}
";

pub(crate) fn program() -> Program {
    Program {
        tests: ["TestInitialElection3A", "TestBackup3B"]
            .map(str::to_owned)
            .into(),
        files: vec![SourceFile {
            name: "raft.go".to_owned(),
            text: RAFT.to_owned(),
        }],
        ..Program::default()
    }
}

pub(crate) fn code(line: u32) -> Code {
    Code {
        file: "raft.go".to_owned(),
        line,
        function: "AppendEntries".to_owned(),
        callers: Vec::new(),
    }
}

const fn run(test: u16, number: u32) -> Schedule {
    Schedule { test, number }
}

/// A bug that panics on `line` in the given schedules of one test.
fn bug(line: u32, test: u16, schedules: &[u32]) -> Bug {
    Bug {
        cause: Cause::Crash(Crash::Panic {
            message: "index out of range".to_owned(),
            code: Some(code(line)),
        }),
        reason: None,
        first: run(test, schedules[0]),
        shortest: (Length::default(), run(test, schedules[0])),
        tests: vec![BugTest {
            test,
            runs: u32::try_from(schedules.len()).expect("few"),
            passed: 0,
            schedules: schedules.to_vec(),
        }],
    }
}

/// A search that has finished `runs` of 600 runs.
fn search(runs: u32, bugs: Vec<Bug>) -> Search {
    let mut search = Search {
        is_running: true,
        workers: 2,
        ..Search::default()
    };
    search.progress.planned = 600;
    search.progress.runs = runs;
    search.progress.spent_ms = 1_000 * u64::from(runs);
    let passed = runs / 2;
    search.progress.tests = vec![
        TestCount {
            passed,
            ..TestCount::default()
        };
        2
    ];
    search.progress.bugs = bugs;
    search
}

fn file(name: &str) -> File {
    File {
        name: name.to_owned(),
        time: "23:41".to_owned(),
    }
}

#[derive(Debug, PartialEq, Eq)]
enum View {
    Start,
    Tests,
    Run(RunKind),
}

fn page(state: &State) -> View {
    match crate::view::view(state).page {
        Page::Start => View::Start,
        Page::Tests(_) => View::Tests,
        Page::Run(run) => View::Run(run.kind),
    }
}

const fn show(schedule: Schedule) -> Event {
    Event::Command(Command::Show(id(schedule)))
}

const fn rerun(schedule: Schedule) -> Effect {
    Effect::Task(Task::Rerun(schedule))
}

fn with(state: &mut State, found: Search) {
    state.update(Event::Chosen(file("raft.wasm")));
    state.update(Event::Opened(Rc::new(program())));
    state.update(Event::Searched(found));
}

#[test]
fn invalid_file_reports_error_and_keeps_state() {
    let mut state = State::default();
    let refuse = |state: &mut State| {
        state.update(Event::Chosen(file("lab.wasm")));
        assert!(state.opening.is_some() && state.failure.is_none());
        state.update(Event::Refused(Refusal::NoKit));
        let failure = Failure::Refused("lab.wasm".to_owned(), Refusal::NoKit);
        assert_eq!(state.failure, Some(failure));
    };
    refuse(&mut state);
    assert_eq!(page(&state), View::Start);
    with(&mut state, search(10, vec![bug(4, 0, &[3])]));
    assert_eq!((page(&state), &state.failure), (View::Tests, &None));
    let before = state.build.clone();
    refuse(&mut state);
    assert_eq!((page(&state), state.build), (View::Tests, before));
}

#[test]
fn title_summarizes_search_state() {
    let words = english();
    let say = |search: &Search| words.say(&title(search));
    assert_eq!(say(&Search::default()), "Running the first schedules");
    assert_eq!(say(&search(1, Vec::new())), "Running the first schedules");
    assert_eq!(say(&search(90, Vec::new())), "No bugs yet");
    assert_eq!(say(&search(600, Vec::new())), "No bugs in 600 schedules");
    assert_eq!(say(&search(9, vec![bug(4, 0, &[3])])), "1 bug found");
    let two = vec![bug(4, 0, &[3]), bug(9, 1, &[1])];
    assert_eq!(say(&search(600, two)), "2 bugs found");
    assert_eq!(search(100, Vec::new()).left_ms(), Some(250_000));
    for (ms, text) in [
        (900, "1 second"),
        (119_000, "119 seconds"),
        (250_000, "4 minutes"),
        (46_800_000, "13 hours"),
    ] {
        assert_eq!(words.say(&time(ms)), text);
    }
}

#[test]
fn title_does_not_count_unknown_results_as_success() {
    let words = english();
    let say = |passed, unclear| {
        let mut search = search(600, Vec::new());
        search.is_running = false;
        let second = &mut search.progress.tests[1];
        (second.passed, second.unclear) = (passed, unclear);
        words.say(&title(&search))
    };
    assert_eq!(say(0, 300), "1 test is inconclusive");
    assert_eq!(say(0, 0), "1 test has not run yet");
    assert_eq!(say(100, 200), "No bugs in 400 schedules");
}

#[test]
fn next_failure_cycles_through_bugs() {
    let mut state = State::default();
    with(
        &mut state,
        search(90, vec![bug(4, 0, &[3, 5]), bug(9, 1, &[1])]),
    );
    assert_eq!(state.update(show(run(0, 3))), [rerun(run(0, 3))]);
    // The search has kept the cause of the first run.
    assert!(
        state
            .shown
            .as_ref()
            .is_some_and(|shown| shown.cause.is_some())
    );
    for next in [run(1, 1), run(0, 5), run(0, 3)] {
        assert_eq!(state.update(Event::Command(Command::Next)), [rerun(next)]);
    }
    state.update(Event::Command(Command::Back));
    assert_eq!(page(&state), View::Tests);
    with(&mut state, search(90, vec![bug(4, 0, &[3])]));
    state.update(show(run(0, 3)));
    assert_eq!(state.next_failure(), None);
}

#[test]
fn shorter_run_of_shown_bug_is_offered() {
    let (mut state, mut bug) = (State::default(), bug(4, 0, &[3, 5]));
    let length = |faults| Length { faults, ms: 900 };
    bug.shortest = (length(1), run(0, 5));
    with(&mut state, search(90, vec![bug.clone()]));
    for (number, faults, shorter) in [(3, 2, Some(bug.shortest)), (5, 1, None)] {
        state.update(show(run(0, number)));
        state.update(Event::Ran(Box::new(RunResult {
            cause: Some(bug.cause.clone()),
            length: length(faults),
            ..RunResult::hung(run(0, number), 900)
        })));
        assert_eq!(state.shorter(), shorter);
    }
}

#[test]
fn new_build_reports_status_of_old_bugs() {
    let mut state = State::default();
    with(
        &mut state,
        search(90, vec![bug(4, 0, &[3, 5]), bug(9, 1, &[1, 2])]),
    );
    let fates = |state: &State| -> Vec<Fate> {
        let old = state.build.as_ref().expect("a build").old_bugs();
        old.iter().map(|old| old.fate).collect()
    };
    assert_eq!(fates(&state), []);
    let mut again = search(3, vec![bug(12, 1, &[2])]);
    again.progress.again = 1;
    with(&mut state, again);
    assert_eq!(fates(&state), [Fate::Open, Fate::Stays(1)]);
    let mut ended = search(4, vec![bug(12, 1, &[2])]);
    ended.progress.fixed = vec![run(0, 3)];
    state.update(Event::Searched(ended.clone()));
    assert_eq!(fates(&state), [Fate::Inconclusive(1), Fate::Stays(1)]);
    ended.progress.fixed.push(run(0, 5));
    state.update(Event::Searched(ended));
    assert_eq!(fates(&state), [Fate::Gone, Fate::Stays(1)]);
}

#[test]
fn search_pauses_while_cluster_is_shown() {
    let mut state = State::default();
    with(&mut state, search(90, Vec::new()));
    assert_eq!(
        state.update(Event::Visible(false)),
        [Effect::Task(Task::Stop)]
    );
    assert_eq!(
        state.update(Event::Visible(true)),
        [Effect::Task(Task::Resume(0))]
    );
    // A search that the user stopped does not resume.
    let mut stopped = search(90, Vec::new());
    stopped.is_running = false;
    state.update(Event::Searched(stopped));
    assert_eq!(state.update(Event::Visible(false)), []);
    assert_eq!(state.update(Event::Visible(true)), []);
    assert_eq!(
        state.update(Event::Command(Command::More)),
        [Effect::Task(Task::Resume(MORE_RUNS))]
    );
    let fold = Fold::Tests((0, 1));
    state.update(Event::Command(Command::Unfold(fold)));
    assert!(state.unfolded.contains(&fold));
}

fn hanging(schedule: Schedule) -> Box<RunResult> {
    Box::new(RunResult::hung(schedule, 900))
}

fn saved(schedule: Schedule) -> Box<SavedRun> {
    Box::new(SavedRun {
        test: "TestSaved".to_owned(),
        result: RunResult::hung(schedule, 5),
        files: Vec::new(),
    })
}

/// A program with a run on the stage: a test run, live servers, a saved run, and the lesson.
fn staged_states() -> [State; 4] {
    let ways = [
        vec![show(run(0, 3)), Event::Ran(hanging(run(0, 3)))],
        vec![Event::Command(Command::StartServers)],
        vec![Event::Read(Ok(saved(run(0, 3))))],
        vec![Event::Lesson(Ok(saved(run(0, 3))))],
    ];
    ways.map(|events| {
        let mut state = State::default();
        with(&mut state, search(90, vec![bug(4, 0, &[3, 5])]));
        for event in events {
            state.update(event);
        }
        state.staged().expect("a run").stage_us = Some(7);
        state
    })
}

#[test]
fn new_program_closes_the_stage() {
    for mut state in staged_states() {
        state.update(Event::Chosen(file("raft.wasm")));
        assert_eq!(
            state.update(Event::Opened(Rc::new(program()))),
            [Effect::Close]
        );
        assert_eq!(page(&state), View::Tests);
    }
}

#[test]
fn failed_load_keeps_the_stage_and_back_closes_it() {
    for mut state in staged_states() {
        state.update(Event::Chosen(file("notes.txt")));
        assert_eq!(state.update(Event::Refused(Refusal::NoModule)), []);
        assert_eq!(state.update(Event::Command(Command::Back)), [Effect::Close]);
        state.update(Event::Command(Command::Example));
        assert_eq!(state.failure, None);
    }
}

#[test]
fn next_run_ignores_events_of_the_previous_one() {
    let [mut state, ..] = staged_states();
    let effects = state.update(Event::Command(Command::Next));
    assert_eq!(effects, [Effect::Close, rerun(run(0, 5))]);
    let before = state.clone();
    assert_eq!(state.staged(), None);
    state.leave_stage();
    state.update(Event::Ran(hanging(run(0, 3))));
    assert_eq!(state, before);
}

#[test]
fn late_result_does_not_replace_a_saved_run() {
    let [_, _, mut state, _] = staged_states();
    let before = state.clone();
    assert_eq!(state.update(Event::Ran(hanging(run(0, 3)))), []);
    assert_eq!(state, before);
}

#[test]
fn live_servers_and_lesson_end_with_the_stage() {
    const RUN: View = View::Run(RunKind::Test);
    let views = staged_states().map(|mut state| {
        state.leave_stage();
        page(&state)
    });
    assert_eq!(views, [RUN, View::Tests, RUN, View::Tests]);
}

#[test]
fn program_that_opens_while_hidden_is_paused() {
    let mut state = State::default();
    state.update(Event::Visible(false));
    with(&mut state, Search::default());
    let effects = state.update(Event::Searched(search(1, Vec::new())));
    assert_eq!(effects, [Effect::Task(Task::Stop)]);
}

/// A controller, and the batches that it has sent.
struct Worker(Controller, Rc<RefCell<Vec<Vec<FromLab>>>>);

impl Worker {
    fn new() -> Self {
        let batches = Rc::new(RefCell::new(Vec::new()));
        let sent = Rc::clone(&batches);
        let send = move |batch| sent.borrow_mut().push(batch);
        Self(Controller::new(send), batches)
    }

    /// Opens the example run, and returns its number.
    fn open_example(&mut self) -> u32 {
        let run = SavedRun::read(EXAMPLE).map(Box::new);
        self.1.take();
        self.0.handle(Event::Read(run));
        match &self.1.borrow()[0][..] {
            [FromLab::Watch(watch, _), FromLab::View(_)] => watch.run,
            other => panic!("the run is not opened: {other:?}"),
        }
    }

    fn seek(&mut self, run: u32, us: u64) {
        let job = ReplayJob::Go {
            to: Goal::Time(VirtualTime::new(us)),
            region: RegionId::new(1),
        };
        let request = StageRequest::Conductor(Box::new(ToConductor::Replay { ask: 1, job }));
        self.0.request(ToLab::Stage(run, request));
    }

    /// The run in the view of each batch since the last call.
    fn views(&self) -> Vec<view::Run> {
        let run = |mut batch: Vec<FromLab>| match batch.pop() {
            Some(FromLab::View(view)) => match view.page {
                Page::Run(run) => *run,
                other => panic!("no run is shown: {other:?}"),
            },
            other => panic!("a batch ends with {other:?}"),
        };
        self.1.take().into_iter().map(run).collect()
    }
}

/// `docs/internals/own-raft.md` explains how to record it again.
const EXAMPLE: &[u8] = include_bytes!("../../../../www/own-raft.example.run");

#[test]
fn run_reaches_the_stage_before_its_trace_is_indexed() {
    let mut worker = Worker::new();
    worker.open_example();
    let has_fields = |run: &view::Run| run.panels.iter().any(|it| matches!(it, Panel::Fields(_)));
    let fields: Vec<bool> = worker.views().iter().map(has_fields).collect();
    assert_eq!(fields, [false, true]);
}

#[test]
fn view_follows_seeks_of_the_open_run_only() {
    let mut worker = Worker::new();
    let (old, new) = (worker.open_example(), worker.open_example());
    worker.views();
    worker.seek(new, 500_000);
    worker.seek(old, 100_000);
    let times: Vec<_> = worker.views().iter().map(|run| run.now_us).collect();
    assert_eq!(times, [Some(500_000); 2]);
}

#[test]
fn answer_ends_with_its_run() {
    let mut worker = Worker::new();
    let has_answer = |worker: &Worker| {
        let run = worker.views().pop().expect("a view");
        matches!(run.panels.first(), Some(Panel::Answer(_)))
    };
    worker.open_example();
    worker
        .0
        .request(ToLab::Command(Command::Why(Some(Topic::Vote))));
    assert!(has_answer(&worker));
    worker.open_example();
    assert!(!has_answer(&worker));
}

#[test]
fn saved_file_contains_the_trace() {
    let mut worker = Worker::new();
    worker.open_example();
    let save = Command::Save { with_output: true };
    worker.0.request(ToLab::Command(save));
    let batch = worker.1.take().pop().expect("a reply");
    let FromLab::Save { bytes, .. } = &batch[0] else {
        panic!("nothing is saved: {batch:?}");
    };
    let result = |bytes| SavedRun::read(bytes).expect("a run").result;
    assert_eq!(result(bytes), result(EXAMPLE));
}

#[test]
fn start_page_describes_the_example_run() {
    let mut worker = Worker::new();
    worker.open_example();
    let card = worker.views().remove(0).card;
    let words = english();
    assert_eq!(words.show(&card.title), words.t("example-title"));
    assert_eq!(card.steps.len(), view::EXAMPLE.len());
    for (step, described) in card.steps.iter().zip(view::EXAMPLE) {
        assert_eq!(words.show(&step.title), words.t(described.title));
        let time = step.us.map(i18n::format::seconds);
        assert_eq!(time.as_deref(), Some(described.at));
        let quote = step.quote.as_ref().expect("a line");
        assert!(words.show(&quote.label).starts_with(described.function));
        let line = quote.lines.iter().find(|line| line.is_marked);
        let line = line.map(|line| (line.number, line.text.trim()));
        assert_eq!(line, Some((described.line, described.code)));
    }
}

fn english() -> Locale {
    let checker = include_str!("../../../../www/locales/checker.en.ftl");
    Locale::read(Lang::En, &[EN, checker].join("\n"))
}

const EN: &str = include_str!("../../../../www/locales/own-raft.en.ftl");
const ZH: &str = include_str!("../../../../www/locales/own-raft.zh-CN.ftl");

/// The locale keys in a file, each with the names of its values.
fn keys(text: &str) -> BTreeSet<(&str, BTreeSet<&str>)> {
    let mut keys = Vec::new();
    for line in text.lines().filter(|line| !line.starts_with('#')) {
        if line.starts_with(|sign: char| sign.is_ascii_lowercase()) {
            let key = line.split(" =").next().unwrap_or_default();
            keys.push((key, BTreeSet::new()));
        }
        let names = line.split("{ $").skip(1);
        let names = names.filter_map(|rest| rest.split([' ', '}']).next());
        if let Some((_, values)) = keys.last_mut() {
            values.extend(names);
        }
    }
    keys.into_iter().collect()
}

fn read(folder: &Path, text: &mut String) {
    for entry in fs::read_dir(folder).expect("the sources are there") {
        let path = entry.expect("a readable folder").path();
        if path.is_dir() {
            read(&path, text);
        } else if path != Path::new(env!("CARGO_MANIFEST_DIR")).join("src/tests.rs") {
            text.push_str(&fs::read_to_string(&path).expect("a readable source"));
        }
    }
}

#[test]
fn locales_have_no_missing_or_unused_keys() {
    assert_eq!(keys(EN), keys(ZH));
    for text in [EN, ZH] {
        assert!(
            !text.contains('!') && !text.contains('！'),
            "no sentence shouts"
        );
    }
    let mut sources = String::new();
    for folder in ["src", "../lab-protocol/src", "../../web/app/src/view/lab"] {
        let folder = Path::new(env!("CARGO_MANIFEST_DIR")).join(folder);
        read(&folder, &mut sources);
    }
    sources += include_str!("../../../web/app-logic/src/update/lab.rs");
    let mut known: BTreeSet<&str> = keys(EN).into_iter().map(|(key, _)| key).collect();
    let is_quoted = |key: &str| sources.contains(&format!("\"{key}\""));
    let named = |key: &&str| is_quoted(key) || is_quoted(key.trim_end_matches("-more"));
    let unused: Vec<_> = known.iter().filter(|key| !named(key)).collect();
    assert_eq!(unused, Vec::<&&str>::new());
    // The layout of the route uses the texts of the page.
    let page = keys(include_str!("../../../../www/locales/en.ftl"));
    let more = keys(include_str!("../../../../www/locales/more.en.ftl"));
    known.extend(page.into_iter().chain(more).map(|(key, _)| key));
    let sources = sources.replace(char::is_whitespace, "");
    let calls = ["t(\"", "tr(\""].into_iter();
    let calls = calls.flat_map(|call| [".", "(", ">", ","].map(|before| [before, call].concat()));
    for start in calls.chain(["Message::new(\"".to_owned()]) {
        for rest in sources.split(&start).skip(1) {
            let key = rest.split('"').next().unwrap_or_default();
            assert!(known.contains(key), "there is no text for {key}");
        }
    }
}
