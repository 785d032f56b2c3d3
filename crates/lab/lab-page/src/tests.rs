//! From a file to its bugs, and to the next build. And the texts: both languages are complete.

use std::{collections::BTreeSet, fs, path::Path, rc::Rc};

use app_logic::{i18n::Locale, state::appearance::Lang};
use lab::{
    Bug, BugTest, Cause, Crash, Length, Program, Refusal, RunResult, SavedRun, Schedule,
    SourceFile, TestCount,
};
use log_check::trace::Code;
use protocol::watched::FromOwnRaft;

use crate::{
    state::{Failure, Fate, File, Fold, Search, State, View},
    update::{Effect, Event, MORE_RUNS, Msg, Stage},
    view::{time, title},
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

/// A panic in this line, in these schedules of one test.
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

/// A search that has done so many of 600 runs.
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

fn with(state: &mut State, found: Search) {
    state.update(Event::Chosen(file("raft.wasm")));
    state.update(Event::Opened(Rc::new(program())));
    state.update(Event::Searched(found));
}

#[test]
fn an_unusable_file_says_why_and_changes_nothing_else() {
    let mut state = State::default();
    let refuse = |state: &mut State| {
        state.update(Event::Chosen(file("lab.wasm")));
        assert!(state.opening.is_some() && state.failure.is_none());
        state.update(Event::Refused(Refusal::NoKit));
        let failure = Failure::Refused("lab.wasm".to_owned(), Refusal::NoKit);
        assert_eq!(state.failure, Some(failure));
    };
    refuse(&mut state);
    assert_eq!(state.view(), View::Start);
    with(&mut state, search(10, vec![bug(4, 0, &[3])]));
    assert_eq!((state.view(), &state.failure), (View::Tests, &None));
    let before = state.build.clone();
    refuse(&mut state);
    assert_eq!((state.view(), state.build), (View::Tests, before));
}

#[test]
fn the_title_is_the_state() {
    let words = Locale::read(Lang::En, EN);
    let say = |search: &Search| words.say(&title(search));
    assert_eq!(say(&Search::default()), "Running the first schedules");
    assert_eq!(say(&search(1, Vec::new())), "Running the first schedules");
    assert_eq!(say(&search(90, Vec::new())), "No bug so far");
    assert_eq!(say(&search(600, Vec::new())), "No bug in 600 schedules");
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
    let words = Locale::read(Lang::En, EN);
    let say = |passed, unclear| {
        let mut search = search(600, Vec::new());
        search.is_running = false;
        let second = &mut search.progress.tests[1];
        (second.passed, second.unclear) = (passed, unclear);
        words.say(&title(&search))
    };
    assert_eq!(say(0, 300), "1 test is inconclusive");
    assert_eq!(say(0, 0), "1 test has not run yet");
    assert_eq!(say(100, 200), "No bug in 400 schedules");
}

#[test]
fn the_next_failure_is_another_bug_while_there_is_one() {
    let mut state = State::default();
    with(
        &mut state,
        search(90, vec![bug(4, 0, &[3, 5]), bug(9, 1, &[1])]),
    );
    assert_eq!(
        state.update(Event::Msg(Msg::Show(run(0, 3)))),
        [Effect::Show(run(0, 3))]
    );
    // The search has kept the cause of the first run.
    assert!(
        state
            .shown
            .as_ref()
            .is_some_and(|shown| shown.cause.is_some())
    );
    for next in [run(1, 1), run(0, 5), run(0, 3)] {
        assert_eq!(state.update(Event::Msg(Msg::Next)), [Effect::Show(next)]);
    }
    state.update(Event::Msg(Msg::Back));
    assert_eq!(state.view(), View::Tests);
    with(&mut state, search(90, vec![bug(4, 0, &[3])]));
    state.update(Event::Msg(Msg::Show(run(0, 3))));
    assert_eq!(state.next_failure(), None);
}

#[test]
fn a_shorter_run_of_the_shown_bug_is_offered() {
    let (mut state, mut bug) = (State::default(), bug(4, 0, &[3, 5]));
    let length = |faults| Length { faults, ms: 900 };
    bug.shortest = (length(1), run(0, 5));
    with(&mut state, search(90, vec![bug.clone()]));
    for (number, faults, shorter) in [(3, 2, Some(bug.shortest)), (5, 1, None)] {
        state.update(Event::Msg(Msg::Show(run(0, number))));
        state.update(Event::Ran(Box::new(RunResult {
            cause: Some(bug.cause.clone()),
            length: length(faults),
            ..RunResult::of_hanging(run(0, number), 900)
        })));
        assert_eq!(state.shorter(), shorter);
    }
}

#[test]
fn a_run_goes_to_the_stage_before_the_page_reads_its_lines() {
    let mut state = State::default();
    with(&mut state, search(90, vec![bug(4, 0, &[3])]));
    state.update(Event::Msg(Msg::Show(run(0, 3))));
    let effect = state.update(Event::Ran(Box::new(RunResult {
        lines: b"{\"us\":7,\"kill\":1,\"life\":1}\nhello\n".to_vec(),
        ..RunResult::of_hanging(run(0, 3), 900)
    })));
    assert!(matches!(effect[..], [Effect::Stage(_)]));
    let output = |state: &State| state.shown.as_ref().expect("a run").output.clone();
    assert_eq!(output(&state), []);
    for _ in 0..2 {
        state.update(Event::Sent);
        assert_eq!(output(&state), [(7, "hello".to_owned())]);
    }
}

#[test]
fn after_a_new_build_each_old_bug_is_gone_or_stays() {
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
fn nothing_runs_while_the_cluster_is_shown() {
    let mut state = State::default();
    with(&mut state, search(90, Vec::new()));
    assert_eq!(state.update(Event::Seen(false)), [Effect::Stop]);
    assert_eq!(state.update(Event::Seen(true)), [Effect::GoOn(0)]);
    // The user had stopped it.
    let mut stopped = search(90, Vec::new());
    stopped.is_running = false;
    state.update(Event::Searched(stopped));
    assert_eq!(state.update(Event::Seen(false)), []);
    assert_eq!(state.update(Event::Seen(true)), []);
    assert_eq!(
        state.update(Event::Msg(Msg::More)),
        [Effect::GoOn(MORE_RUNS)]
    );
    let fold = Fold::Tests(run(0, 1));
    state.update(Event::Msg(Msg::Unfold(fold)));
    assert!(state.unfolded.contains(&fold));
}

const CLOSE: Effect = Effect::Stage(FromOwnRaft::Close);

fn hanging(schedule: Schedule) -> Box<RunResult> {
    Box::new(RunResult::of_hanging(schedule, 900))
}

fn saved(schedule: Schedule) -> Box<SavedRun> {
    Box::new(SavedRun {
        test: "TestSaved".to_owned(),
        result: RunResult::of_hanging(schedule, 5),
        files: Vec::new(),
    })
}

fn on_stage(us: Option<u64>) -> Event {
    Event::OnStage(Stage {
        us,
        server: Some(1),
        region: 1,
    })
}

/// A program with a run on the stage: a test run, live servers, a saved run, and the lesson.
fn staged_states() -> [State; 4] {
    let ways = [
        vec![
            Event::Msg(Msg::Show(run(0, 3))),
            Event::Ran(hanging(run(0, 3))),
        ],
        vec![Event::Msg(Msg::Hand)],
        vec![Event::Read(Ok(saved(run(0, 3))))],
        vec![Event::Lesson(Ok(saved(run(0, 3))))],
    ];
    ways.map(|events| {
        let mut state = State::default();
        with(&mut state, search(90, vec![bug(4, 0, &[3, 5])]));
        for event in events.into_iter().chain([on_stage(Some(7))]) {
            state.update(event);
        }
        state
    })
}

#[test]
fn new_program_closes_the_stage() {
    for mut state in staged_states() {
        state.update(Event::Chosen(file("raft.wasm")));
        assert_eq!(state.update(Event::Opened(Rc::new(program()))), [CLOSE]);
        assert_eq!(state.view(), View::Tests);
    }
}

#[test]
fn failed_load_keeps_the_stage_and_back_closes_it() {
    for mut state in staged_states() {
        state.update(Event::Chosen(file("notes.txt")));
        assert_eq!(state.update(Event::Refused(Refusal::NoModule)), []);
        assert_eq!(state.update(Event::Msg(Msg::Back)), [CLOSE]);
        state.update(Event::Msg(Msg::Example));
        assert_eq!(state.failure, None);
    }
}

#[test]
fn next_run_ignores_events_of_the_previous_one() {
    let [mut state, ..] = staged_states();
    let effects = state.update(Event::Msg(Msg::Next));
    assert_eq!(effects, [CLOSE, Effect::Show(run(0, 5))]);
    let before = state.clone();
    state.update(on_stage(Some(9)));
    state.update(Event::Told {
        lines: b"old\n".to_vec(),
        is_whole: false,
    });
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
    let views = staged_states().map(|mut state| {
        state.update(on_stage(None));
        state.view()
    });
    assert_eq!(views, [View::Run, View::Tests, View::Run, View::Tests]);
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
fn both_languages_have_every_text_and_no_other() {
    assert_eq!(keys(EN), keys(ZH));
    for text in [EN, ZH] {
        assert!(
            !text.contains('!') && !text.contains('！'),
            "no sentence shouts"
        );
    }
    let mut sources = String::new();
    read(
        &Path::new(env!("CARGO_MANIFEST_DIR")).join("src"),
        &mut sources,
    );
    let known: BTreeSet<&str> = keys(EN).into_iter().map(|(key, _)| key).collect();
    let named = |key: &&str| sources.contains(&format!("\"{}\"", key.trim_end_matches("-more")));
    let unused: Vec<_> = known.iter().filter(|key| !named(key)).collect();
    assert_eq!(unused, Vec::<&&str>::new());
    let sources = sources.replace(char::is_whitespace, "");
    for start in [".t(\"", ".tr(\"", "plain(\""] {
        for rest in sources.split(start).skip(1) {
            let key = rest.split('"').next().unwrap_or_default();
            assert!(known.contains(key), "there is no text for {key}");
        }
    }
}
