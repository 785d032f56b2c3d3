//! The bugs, and all tests.

use app::{
    platform::browser,
    view::{finder::prose, icons::icon},
};
use app_logic::i18n::{Arg, Message, format::grouped};
use lab::{Bug, BugTest, Cause, Crash, Schedule, TestCount, Verdict, Waiting};
use log_check::trace::Code;
use yew::prelude::*;

use crate::{
    state::{Build, Fate, Fold, OldBug, Part, Search, parts, short_name},
    update::{MORE_RUNS, Msg},
    view::{ViewContext, about_file, button, choose, place, source},
};

/// So many schedules and tests of a bug are shown at first.
const SCHEDULES: usize = 4;
const TESTS: usize = 3;
/// So many places at which goroutines wait are shown.
const WAITING: usize = 2;
/// Narrower windows are those of telephones, in pixels.
const NARROW: f64 = 720.0;

/// The whole view.
pub(super) fn tests(cx: ViewContext<'_>, build: &Build) -> Html {
    let bugs = build.search.progress.bugs.iter().enumerate();
    html! {
        <>
            { head(cx, build) }
            { about_file(cx) }
            if build.search.is_memory_full {
                <p class="own-note" role="status">
                    { icon("memory") }
                    <span><b>{ cx.t("memory-full") }</b>{ " " }{ cx.t("memory-full-more") }</span>
                </p>
            }
            { earlier(cx, build) }
            <ol class="own-bugs">{ for bugs.map(|(nth, one)| bug(cx, build, nth, one)) }</ol>
            { all_tests(cx, build) }
            <footer class="own-foot">
                if build.program.hand {
                    { button(cx, "btn", "own-servers", "play", cx.t("hand-open"), Msg::Hand) }
                }
                { choose(cx, cx.t("load")) }
                <span>
                    { cx.tr("file-built", [
                        ("file", build.file.name.clone().into()),
                        ("time", build.file.time.clone().into()),
                    ]) }
                </span>
            </footer>
        </>
    }
}

/// A duration in its largest unit, rounded.
#[must_use]
pub(crate) fn time(ms: u64) -> Message {
    let seconds = ms.div_ceil(1_000);
    let (key, count) = match seconds {
        0..120 => ("time-seconds", seconds),
        120..7_200 => ("time-minutes", (seconds + 30) / 60),
        _ => ("time-hours", (seconds + 1_800) / 3_600),
    };
    Message::new(key).with("count", Arg::Count(count))
}

/// The state in one sentence.
#[must_use]
pub(crate) fn title(search: &Search) -> Message {
    let progress = &search.progress;
    let counted = |key, count: usize| Message::new(key).with("count", count);
    let not_run = progress.count(Verdict::NotRun);
    match progress.verdict() {
        _ if !progress.bugs.is_empty() => counted("tests-bugs", progress.bugs.len()),
        Verdict::Inconclusive => {
            counted("tests-inconclusive", progress.count(Verdict::Inconclusive))
        }
        Verdict::Passed if search.is_done() => {
            let passed = progress.tests.iter().map(|test| u64::from(test.passed));
            Message::new("tests-none").with("count", Arg::Count(passed.sum()))
        }
        _ if not_run > 0 && !search.is_running => counted("tests-not-run", not_run),
        _ if search.has_run_all() => Message::new("tests-none-yet"),
        _ => Message::new("tests-first"),
    }
}

/// How long the runs still take, or that they are stopped; empty before the first result.
pub(super) fn left(cx: ViewContext<'_>, search: &Search) -> String {
    match search.left_ms() {
        _ if search.is_done() => String::new(),
        _ if search.is_running && search.progress.is_shortening => cx.t("tests-shorter"),
        Some(ms) if search.is_running => {
            cx.tr("tests-left", [("time", cx.words.say(&time(ms)).into())])
        }
        None if search.is_running => String::new(),
        _ => cx.t("tests-stopped"),
    }
}

fn head(cx: ViewContext<'_>, build: &Build) -> Html {
    let search = &build.search;
    let progress = &search.progress;
    let count = |count: u32| Arg::from(grouped(count.into()));
    let done = [
        ("done", count(progress.runs)),
        ("all", count(progress.planned)),
    ];
    let control = if search.is_running {
        button(
            cx,
            "btn",
            "own-stop",
            "pause",
            cx.t("tests-stop"),
            Msg::Stop,
        )
    } else if search.is_done() {
        let words = cx.tr("tests-more", [("count", count(MORE_RUNS))]);
        button(cx, "btn", "own-more", "play", words, Msg::More)
    } else {
        button(
            cx,
            "btn",
            "own-go-on",
            "play",
            cx.t("tests-go-on"),
            Msg::GoOn,
        )
    };
    html! {
        <header class="own-head">
            <div>
                <h1 tabindex="-1" aria-live="polite" data-testid="own-title">
                    { cx.words.say(&title(search)) }
                </h1>
                if progress.virtual_ms > 0 {
                    <p>{ prose(&cx.tr("tests-time", [
                        ("time", cx.words.say(&time(progress.virtual_ms)).into()),
                    ])) }</p>
                }
            </div>
            <div class="own-progress">
                <progress max={progress.planned.to_string()} value={progress.runs.to_string()}
                    aria-label={cx.t("tests-label")}></progress>
                <p>
                    <b data-testid="own-runs">{ cx.tr("tests-progress", done) }</b>
                    { left(cx, search) }
                </p>
            </div>
            { control }
        </header>
    }
}

/// What became of the bugs of the build before.
fn earlier(cx: ViewContext<'_>, build: &Build) -> Html {
    let old = build.old_bugs();
    if old.is_empty() {
        return Html::default();
    }
    let line = |old: &OldBug<'_>| {
        let (sign, fate, words) = match old.fate {
            Fate::Open => ("hourglass", "open", cx.t("earlier-open")),
            Fate::Gone => (
                "check",
                "gone",
                cx.tr("earlier-gone", [("count", old.runs.into())]),
            ),
            Fate::Inconclusive(count) => {
                let counts = [("count", count.into()), ("all", old.runs.into())];
                (
                    "help",
                    "inconclusive",
                    cx.tr("earlier-inconclusive", counts),
                )
            }
            Fate::Stays(count) => {
                let counts = [("count", count.into()), ("all", old.runs.into())];
                ("x", "stays", cx.tr("earlier-stays", counts))
            }
        };
        html! {
            <li class={format!("is-{fate}")} data-testid="own-earlier" data-fate={fate}>
                { icon(sign) }<b>{ cx.words.say(&old.bug.cause.kind()) }</b><span>{ words }</span>
            </li>
        }
    };
    html! {
        <section class="own-earlier">
            <h2>{ cx.t("earlier-title") }</h2>
            <ul>{ for old.iter().map(line) }</ul>
        </section>
    }
}

fn bug(cx: ViewContext<'_>, build: &Build, nth: usize, bug: &Bug) -> Html {
    let class = if nth == 0 { "btn primary" } else { "btn" };
    let watch = button(
        cx,
        class,
        "own-watch",
        "play",
        cx.t("bug-watch"),
        Msg::Show(bug.shortest.1),
    );
    let fold = Fold::Tests(bug.first);
    let shown = match cx.state.unfolded.contains(&fold) {
        true => bug.tests.len(),
        false => TESTS,
    };
    let more = bug.tests.len().saturating_sub(shown);
    html! {
        <li class="own-bug" key={format!("{:?}", bug.first)} data-testid="own-bug">
            <header><h2>{ cx.words.say(&bug.cause.kind()) }</h2>{ watch }</header>
            { why(cx, build, &bug.cause) }
            if let Some(reason) = &bug.reason {
                <p class="own-said">
                    // The test may have failed because of another bug.
                    if matches!(bug.cause, Cause::Rule(_)) { { cx.t("bug-later") }{ " " } }
                    <code>{ reason.clone() }</code>
                </p>
            }
            <ul>{ for bug.tests.iter().take(shown).map(|of| bug_test(cx, build, bug, of)) }</ul>
            if more > 0 {
                <button type="button" class="own-unfold" onclick={cx.on(Msg::Unfold(fold))}>
                    { cx.tr("more-tests", [("count", more.into())]) }
                </button>
            }
        </li>
    }
}

/// The lines behind a bug, and a sentence if they do not say enough.
fn why(cx: ViewContext<'_>, build: &Build, cause: &Cause) -> Html {
    let line = |code: &Code, words: String| {
        html! { <>{ place(code, html! { { words } }) }{ source(&build.program, code, 0) }</> }
    };
    if let Cause::Crash(Crash::NoEnd(waiting)) = cause
        && !waiting.is_empty()
    {
        let waits = |one: &Waiting| line(&one.code, cx.words.say(&one.title()));
        return html! { <>{ for waiting.iter().take(WAITING).map(waits) }</> };
    }
    let detail = match cause {
        // The lab's or Go's own message follows.
        Cause::Rule(_) | Cause::Crash(Crash::Panic { .. }) => String::new(),
        _ => cx.words.say(&cause.detail()),
    };
    html! {
        <>
            { for cause.code().map(|code| line(code, code.function.clone())) }
            if !detail.is_empty() { <p class="own-why">{ prose(&detail) }</p> }
        </>
    }
}

/// How often a test shows a bug, and in which schedules.
fn bug_test(cx: ViewContext<'_>, build: &Build, bug: &Bug, of: &BugTest) -> Html {
    let place = usize::from(of.test);
    let name = build.program.tests.get(place).cloned().unwrap_or_default();
    let count = build.search.progress.tests.get(place);
    let all = count.copied().unwrap_or_default().runs();
    let count = |count: u32| Arg::from(grouped(count.into()));
    let failed = of.runs.saturating_sub(of.passed);
    let words = match (failed, of.passed) {
        (_, 0) => cx.tr("bug-fails", [("count", count(failed)), ("all", count(all))]),
        (0, passed) => cx.tr(
            "bug-breaks",
            [("count", count(passed)), ("all", count(all))],
        ),
        (_, passed) => {
            let counts = [
                ("count", count(failed)),
                ("all", count(all)),
                ("passed", count(passed)),
            ];
            cx.tr("bug-both", counts)
        }
    };
    let fold = Fold::Schedules(bug.first, of.test);
    let shown = match cx.state.unfolded.contains(&fold) {
        true => of.schedules.len(),
        false => SCHEDULES,
    };
    let more = of.schedules.len().saturating_sub(shown);
    let schedule = |number: &u32| {
        let run = Schedule {
            test: of.test,
            number: *number,
        };
        let number = number.to_string();
        let label = [
            ("number", number.clone().into()),
            ("test", name.clone().into()),
        ];
        let label = cx.tr("schedule-label", label);
        html! {
            <button type="button" data-testid="own-schedule" onclick={cx.on(Msg::Show(run))}
                title={label.clone()} aria-label={label}>{ "#" }{ number }</button>
        }
    };
    html! {
        <li>
            <b>{ name.clone() }</b><span>{ words }</span>
            <span class="own-schedules">
                { for of.schedules.iter().take(shown).map(schedule) }
                if more > 0 {
                    <button type="button" class="own-unfold" onclick={cx.on(Msg::Unfold(fold))}>
                        { cx.tr("more-schedules", [("count", more.into())]) }
                    </button>
                }
            </span>
        </li>
    }
}

fn all_tests(cx: ViewContext<'_>, build: &Build) -> Html {
    let program = &build.program;
    let counts = &build.search.progress.tests;
    html! {
        <section class="own-all">
            <h2>
                { cx.tr("all-tests", [("count", program.tests.len().into())]) }{ " " }
                <span>{ cx.t("all-tests-more") }</span>
            </h2>
            if program.is_tinykv() { <p class="own-why">{ prose(&cx.t("tinykv-files")) }</p> }
            if counts.iter().any(|count| count.unclear > 0) {
                <p class="own-why">{ cx.t("inconclusive-explained") }</p>
            }
            <div class="own-parts">
                { for parts(program).iter().map(|one| part(cx, build, one)) }
            </div>
        </section>
    }
}

fn part(cx: ViewContext<'_>, build: &Build, part: &Part) -> Html {
    let counts = &build.search.progress.tests;
    let count = |test: &usize| counts.get(*test).copied().unwrap_or_default();
    let verdicts = || part.tests.iter().map(|test| count(test).verdict());
    let (verdict, all) = (Verdict::of_all(verdicts()), part.tests.len());
    let key = match verdict {
        Verdict::Passed => "part-passes",
        Verdict::NotRun => "part-not-run",
        Verdict::Inconclusive => "part-inconclusive",
        Verdict::Failed => "part-fails",
    };
    let matching = verdicts().filter(|one| *one == verdict).count();
    let summary = cx.tr(key, [("count", matching.into()), ("all", all.into())]);
    let test = |nth: &usize| {
        let name = build
            .program
            .tests
            .get(*nth)
            .map_or("", |name| short_name(name));
        test_line(cx, name, count(nth))
    };
    // On a telephone, what passes is folded.
    let is_open = verdict >= Verdict::Inconclusive || browser::width() >= NARROW;
    html! {
        <details open={is_open} key={part.name.clone()}>
            <summary>
                { icon("chevron") }
                <b>{ part.name.clone() }</b>
                if let Some(title) = part.title { <span>{ cx.t(title) }</span> }
                <em class={style(verdict).1}>{ summary }</em>
            </summary>
            <ul>{ for part.tests.iter().map(test) }</ul>
        </details>
    }
}

/// The icon and the CSS class of a verdict.
const fn style(verdict: Verdict) -> (&'static str, &'static str) {
    match verdict {
        Verdict::Passed => ("check", "is-passed"),
        Verdict::NotRun => ("hourglass", "is-open"),
        Verdict::Inconclusive => ("help", "is-inconclusive"),
        Verdict::Failed => ("x", "is-bad"),
    }
}

fn test_line(cx: ViewContext<'_>, name: &str, count: TestCount) -> Html {
    let counted = |key, count: u32| cx.tr(key, [("count", Arg::Count(count.into()))]);
    let verdict = count.verdict();
    let words = match verdict {
        Verdict::NotRun => cx.t("test-waits"),
        Verdict::Inconclusive => cx.t("test-inconclusive"),
        Verdict::Passed if count.unclear > 0 => counted("test-passes-partly", count.unclear),
        Verdict::Passed => cx.t("test-passes"),
        Verdict::Failed if count.failed == 0 => counted("test-breaks", count.broken),
        Verdict::Failed => counted("test-fails", count.failed),
    };
    let icon_suffices = verdict == Verdict::Passed && count.unclear == 0;
    let (sign, class) = style(verdict);
    html! {
        <li {class} data-testid="own-test" data-verdict={class.trim_start_matches("is-")}>
            { icon(sign) }
            <span title={name.to_owned()}>{ name.to_owned() }</span>
            <b class={icon_suffices.then_some("heard")}>{ words }</b>
            <em>{ grouped(count.passed.into()) }</em>
        </li>
    }
}
