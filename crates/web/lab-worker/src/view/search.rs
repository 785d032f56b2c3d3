//! The view of the search: its progress, the bugs found, and the results of all tests.

use std::collections::BTreeMap;

use i18n::{Arg, Message, key, message};
use lab::{
    Bug, BugStatus, BugTest, Cause, Crash, InconclusiveReason, SearchProgress, TestCount, Verdict,
    Waiting,
};
use lab_protocol::{
    Command, Fold,
    view::{self, Button, Remark, Status, Tests, Text},
};
use trace::Code;

use super::{
    count_arg, new_button, new_status, quote_source, run::function_label,
    selection::selection_view, t,
};
use crate::{
    state::{Build, Part, Search, State, group_tests_by_part, schedule_id, short_test_name},
    update::EXTRA_RUNS,
};

/// Number of schedules and tests shown per bug until the user expands the list.
const MAX_SCHEDULES_SHOWN: usize = 4;
const MAX_TESTS_SHOWN: usize = 3;
/// Number of blocked goroutines shown for a deadlock.
const MAX_GOROUTINES_SHOWN: usize = 2;
/// The CSS state class and the icon name for tests that do not run.
const SKIPPED_STYLE: (&str, &str) = ("skipped", "minus");

pub(super) fn tests_view(state: &State, build: &Build) -> Tests {
    let (search, program) = (&build.search, &build.program);
    let progress = &search.progress;
    let files_note = program.is_tinykv().then(|| t(key!("tinykv-files")));
    Tests {
        title: search_title(search).into(),
        subtitle: (progress.virtual_ms > 0)
            .then(|| t(message!("tests-time", time = format_duration(progress.virtual_ms)))),
        progress: (progress.runs, progress.planned),
        time_left: describe_remaining_time(search),
        control: search_control_button(search),
        is_memory_full: search.is_memory_full,
        selection: selection_view(state, program),
        earlier: changes_since_last_build(progress),
        bugs: progress.bugs.iter().map(|bug| bug_view(state, build, bug)).collect(),
        heading: t(message!("all-tests", count = program.tests.len())),
        notes: files_note.into_iter().chain(inconclusive_notes(build)).collect(),
        parts: group_tests_by_part(program).iter().map(|part| part_view(build, part)).collect(),
        can_start_servers: program.is_interactive,
        file: t(message!(
            "file-built",
            file = build.file.name.as_str(),
            time = build.file.time.as_str()
        )),
    }
}

/// Names the tests that have inconclusive runs, with one note for each reason.
fn inconclusive_notes(build: &Build) -> impl Iterator<Item = Text> {
    let mut tests: BTreeMap<InconclusiveReason, Vec<&str>> = BTreeMap::new();
    for (name, count) in build.program.tests.iter().zip(&build.search.progress.tests) {
        if let Some(reason) = count.inconclusive_reason {
            tests.entry(reason).or_default().push(short_test_name(name));
        }
    }
    tests.into_iter().map(|(reason, names)| {
        let names = Arg::join(key!("pair-comma"), names);
        t(message!("inconclusive-runs", tests = names, reason = reason.describe()))
    })
}

/// Formats a duration in seconds, minutes or hours, depending on its length.
pub(crate) fn format_duration(ms: u64) -> Message {
    let seconds = ms.div_ceil(1_000);
    let (key, count) = match seconds {
        0..120 => (key!("time-seconds"), seconds),
        120..7_200 => (key!("time-minutes"), (seconds + 30) / 60),
        _ => (key!("time-hours"), (seconds + 1_800) / 3_600),
    };
    message!(key, count = Arg::Count(count))
}

/// Summarizes the state of the search in one sentence.
pub(crate) fn search_title(search: &Search) -> Message {
    let progress = &search.progress;
    let counted = |key, count: usize| message!(key, count);
    if !progress.bugs.is_empty() {
        return counted(key!("tests-bugs"), progress.bugs.len());
    }
    if !progress.skipped.is_empty() && progress.selected_tests().next().is_none() {
        return message!("tests-all-skipped");
    }
    let not_run = progress.count(Verdict::NotRun);
    match progress.verdict() {
        Verdict::Inconclusive => {
            counted(key!("tests-inconclusive"), progress.count(Verdict::Inconclusive))
        }
        Verdict::Passed if search.is_done() => {
            let passed = progress.tests.iter().map(|test| u64::from(test.passed));
            message!("tests-none", count = Arg::Count(passed.sum()))
        }
        _ if not_run > 0 && !search.is_running => counted(key!("tests-not-run"), not_run),
        _ if search.has_run_all_tests() => message!("tests-none-yet"),
        _ => message!("tests-first"),
    }
}

/// Describes the remaining time, or says that the search is stopped. Empty before the first result.
pub(super) fn describe_remaining_time(search: &Search) -> Text {
    if search.is_done() {
        "".into()
    } else if !search.is_running {
        t(key!("tests-stopped"))
    } else if search.progress.is_shortening {
        t(key!("tests-shorter"))
    } else if let Some(ms) = search.remaining_ms() {
        t(message!("tests-left", time = format_duration(ms)))
    } else {
        "".into()
    }
}

fn search_control_button(search: &Search) -> Button {
    if search.is_running {
        new_button("lab-stop", "pause", t(key!("tests-stop")), Command::Stop)
    } else if search.is_done() {
        let label = t(message!("tests-more", count = count_arg(EXTRA_RUNS)));
        new_button("lab-more", "play", label, Command::More)
    } else {
        new_button("lab-go-on", "play", t(key!("tests-go-on")), Command::Resume)
    }
}

/// The status of each bug of earlier builds, followed by the new bugs.
fn changes_since_last_build(progress: &SearchProgress) -> Vec<Status> {
    let name = |cause: &Cause, code: Option<&Code>| match code {
        Some(code) => {
            let place = code.known_place().unwrap_or_else(|| code.function.clone());
            Arg::join(key!("pair-dot"), [Text::from(cause.kind()), place.into()])
        }
        None => cause.kind().into(),
    };
    let old = progress.earlier.iter().flatten().map(|bug| {
        let of_all = |key, count: usize| t(message!(key, count, all = bug.runs()));
        let waiting = ("open", "hourglass");
        let unclear = ("inconclusive", "help");
        let (style, summary) = match progress.status(bug) {
            BugStatus::Failing(0) => (("stays", "x"), t(key!("earlier-elsewhere"))),
            BugStatus::Failing(runs) => (("stays", "x"), of_all(key!("earlier-stays"), runs)),
            BugStatus::Pending(runs) => (waiting, of_all(key!("earlier-open"), runs)),
            BugStatus::Hidden(runs) => (unclear, of_all(key!("earlier-hidden"), runs)),
            BugStatus::Skipped(runs) => (SKIPPED_STYLE, of_all(key!("earlier-skipped"), runs)),
            BugStatus::Inconclusive(runs) => (unclear, of_all(key!("earlier-inconclusive"), runs)),
            BugStatus::Fixed(runs) if runs < bug.runs() => {
                (("gone", "check"), of_all(key!("earlier-gone-mostly"), runs))
            }
            BugStatus::Fixed(runs) => (("gone", "check"), of_all(key!("earlier-gone"), runs)),
        };
        new_status(style, name(&bug.cause, bug.code.as_ref()), summary)
    });
    let new = progress.new_bugs().map(|bug| {
        let name = name(&bug.cause, bug.cause.code());
        new_status(("new", "plus"), name, t(key!("earlier-new")))
    });
    old.chain(new).collect()
}

/// Returns the visible items of a collapsible list, and a button to expand it if any are hidden.
fn visible_items<'a, T>(state: &State, fold: Fold, items: &'a [T]) -> (&'a [T], Option<Button>) {
    let (limit, key) = match fold {
        Fold::Tests(_) => (MAX_TESTS_SHOWN, key!("more-tests")),
        Fold::Schedules(..) => (MAX_SCHEDULES_SHOWN, key!("more-schedules")),
    };
    if items.len() <= limit || state.unfolded.contains(&fold) {
        return (items, None);
    }
    let label = t(message!(key, count = items.len() - limit));
    let more = new_button("lab-unfold", "", label, Command::Unfold(fold));
    (&items[..limit], Some(more))
}

fn bug_view(state: &State, build: &Build, bug: &Bug) -> view::Bug {
    let (cause, program) = (&bug.cause, &build.program);
    let line = match bug.context.fallback_location(cause) {
        Some((code, label)) => Some(quote_source(program, code, label, 0)),
        None => cause.code().map(|code| quote_source(program, code, function_label(code), 0)),
    };
    let related = bug.observations(&build.search.progress.bugs, program);
    let (quotes, detail) = match cause {
        Cause::Crash(Crash::Timeout(waiting)) | Cause::Blocked(waiting) if !waiting.is_empty() => {
            let waits =
                |blocked: &Waiting| quote_source(program, &blocked.code, blocked.title(), 0);
            (waiting.iter().take(MAX_GOROUTINES_SHOWN).map(waits).collect(), None)
        }
        // Omit the cause's detail text, because the view already shows the failure message from the
        // test or the Go runtime.
        _ if matches!(cause, Cause::Rule(_)) || cause.is_unexplained_panic() => {
            (Vec::from_iter(line), None)
        }
        Cause::Failed | Cause::UnitTest(_) | Cause::TesterCheck(_) => (Vec::from_iter(line), None),
        _ => (Vec::from_iter(line), Some(cause.detail().into())),
    };
    let (tests, more) = visible_items(state, Fold::Tests(schedule_id(bug.first)), &bug.tests);
    view::Bug {
        key: format!("{}-{}", bug.first.test, bug.first.number),
        title: cause.kind().into(),
        watch: Command::Show(schedule_id(bug.shortest.1)),
        quotes,
        detail,
        related: related.into_iter().map(Into::into).collect(),
        tests: tests.iter().map(|bug_test| bug_test_view(state, build, bug, bug_test)).collect(),
        more,
    }
}

fn run_counts_for_test(build: &Build, test: usize) -> TestCount {
    build.search.progress.tests.get(test).copied().unwrap_or_default()
}

fn bug_test_view(state: &State, build: &Build, bug: &Bug, bug_test: &BugTest) -> view::BugTest {
    let index = usize::from(bug_test.test);
    let all = run_counts_for_test(build, index);
    let has_other_outcomes = all.passed + all.broken == 0 && all.runs() > bug_test.runs;
    let (key, runs) = match (bug_test.runs.saturating_sub(bug_test.passed), bug_test.passed) {
        (failed, _) if has_other_outcomes => (key!("bug-never-passes"), failed),
        (failed, 0) => (key!("bug-fails"), failed),
        (0, passed) => (key!("bug-breaks"), passed),
        (failed, _) => (key!("bug-both"), failed),
    };
    let is_repeated = bug
        .tests
        .iter()
        .take_while(|other| other.test != bug_test.test)
        .any(|other| other.reason == bug_test.reason);
    let reason = bug_test.reason.clone().filter(|_| !is_repeated).map(|reason| Remark {
        // A different bug may have made the test fail after a violation.
        text: matches!(bug.cause, Cause::Rule(_)).then(|| t(key!("bug-later"))),
        output: Some(reason),
    });
    let fold = Fold::Schedules(schedule_id(bug.first), bug_test.test);
    let (schedules, more) = visible_items(state, fold, &bug_test.schedules);
    view::BugTest {
        test: bug_test.test,
        name: build.program.tests.get(index).cloned().unwrap_or_default(),
        summary: t(message!(
            key,
            count = count_arg(runs),
            all = count_arg(all.runs()),
            passed = count_arg(bug_test.passed)
        )),
        reason,
        schedules: schedules.to_vec(),
        more,
    }
}

fn part_view(build: &Build, part: &Part) -> view::Part {
    let mut tests = Vec::new();
    let mut verdicts = Vec::new();
    for &test in &part.tests {
        let counts = run_counts_for_test(build, test);
        // Results from before the user changed the selection remain visible.
        let is_shown = counts.runs() > 0 || !build.search.progress.is_skipped(test);
        if is_shown {
            verdicts.push(counts.verdict());
        }
        tests.push(test_view(&build.program.tests[test], is_shown.then_some(counts)));
    }
    let verdict = Verdict::combine(verdicts.iter().copied());
    let matching = verdicts.iter().filter(|other| **other == verdict).count();
    view::Part {
        status: part_status(part, verdict, matching),
        title: part.title.map(t),
        needs_attention: verdict >= Verdict::Inconclusive,
        tests,
    }
}

/// The heading of a part, of which `matching` tests have the part's `verdict`.
fn part_status(part: &Part, verdict: Verdict, matching: usize) -> Status {
    let name = part.name.as_str().into();
    if matching == 0 {
        return new_status(SKIPPED_STYLE, name, t(key!("test-skipped")));
    }
    let all = part.tests.len();
    let key = match verdict {
        Verdict::Passed if matching < all => key!("part-passes-partly"),
        Verdict::Passed => key!("part-passes"),
        Verdict::NotRun => key!("part-not-run"),
        Verdict::Inconclusive => key!("part-inconclusive"),
        Verdict::Failed => key!("part-fails"),
    };
    let summary = t(message!(key, count = matching, all));
    new_status(verdict_style(verdict), name, summary)
}

/// The CSS state class and the icon name for a verdict.
const fn verdict_style(verdict: Verdict) -> (&'static str, &'static str) {
    match verdict {
        Verdict::Passed => ("passed", "check"),
        Verdict::NotRun => ("open", "hourglass"),
        Verdict::Inconclusive => ("inconclusive", "help"),
        Verdict::Failed => ("bad", "x"),
    }
}

/// The row of a test. `runs` is `None` if the test is skipped.
fn test_view(name: &str, runs: Option<TestCount>) -> view::Test {
    let name = short_test_name(name).into();
    let Some(runs) = runs else {
        let status = new_status(SKIPPED_STYLE, name, t(key!("test-skipped")));
        return view::Test { status, icon_suffices: false, passed: 0 };
    };
    let counted = |key, runs| t(message!(key, count = count_arg(runs)));
    let verdict = runs.verdict();
    let summary = match verdict {
        Verdict::NotRun => t(key!("test-waits")),
        Verdict::Inconclusive => t(key!("test-inconclusive")),
        Verdict::Passed if runs.inconclusive > 0 => {
            counted(key!("test-passes-partly"), runs.inconclusive)
        }
        Verdict::Passed => t(key!("test-passes")),
        Verdict::Failed if runs.failed == 0 => counted(key!("test-breaks"), runs.broken),
        Verdict::Failed => counted(key!("test-fails"), runs.failed),
    };
    view::Test {
        status: new_status(verdict_style(verdict), name, summary),
        icon_suffices: verdict == Verdict::Passed && runs.inconclusive == 0,
        passed: runs.passed,
    }
}
