//! One run: what broke first, in which lines of the user's code, and what the program printed then.

use app::view::{finder::prose, icons::icon};
use app_logic::i18n::{Arg, Message, format::seconds};
use lab::{Cause, Crash};
use log_check::trace::Code;
use yew::prelude::*;

use crate::{
    state::{Build, Shown},
    steps::{self, Step},
    update::Msg,
    view::{
        ViewContext, about_file, button, choose, client::client, disk::disk, evidence,
        faults::faults, place, server, source, tests,
    },
};

/// So many lines are shown around the line in question.
const AROUND: u32 = 3;
/// So many lines of output are shown before the selected moment, and after it.
const BEFORE: usize = 14;
const AFTER: usize = 4;

/// The whole view.
pub(super) fn run(cx: ViewContext<'_>, build: &Build, shown: &Shown) -> Html {
    let test = match &shown.saved {
        Some(saved) => Some(&saved.test),
        None => build.program.tests.get(usize::from(shown.schedule.test)),
    };
    let name = [
        ("test", test.cloned().unwrap_or_default().into()),
        ("number", shown.schedule.number.to_string().into()),
    ];
    let cause = shown.cause.as_ref();
    let steps = cause.map_or_else(Vec::new, steps::steps);
    let last = steps.iter().rposition(|step| step.us.is_some());
    let first = cause.and_then(|cause| steps::first(&steps, cause));
    let selected = match shown.stage_us {
        // The stage may be between two steps, or before the first one.
        Some(now) => steps.iter().rposition(|step| step.us == Some(now)),
        None => first,
    };
    let at = shown
        .stage_us
        .or_else(|| selected.and_then(|nth| steps[nth].us));

    let step = |(nth, step)| step_line(cx, build, shown, (nth, step), Some(nth) == selected);
    let (title, class) = match (cause, &shown.result) {
        (Some(still @ Cause::Standstill(_)), _) => (cx.words.say(&still.title()), Some("is-still")),
        (Some(cause), _) => (cx.words.say(&cause.title()), None),
        (None, Some(result)) if result.has_passed => (cx.t("run-passed"), Some("is-live")),
        (None, Some(_)) => (cx.t("run-plain"), Some("is-live")),
        (None, None) => (cx.t("run-again"), None),
    };
    html! {
        <>
            { way_back(cx, build, shown) }
            { about_file(cx) }
            <div class="own-run">
                <section class="own-card" aria-label={cx.t("run-label")} data-testid="own-run">
                    <header {class}>
                        <p>{ cx.tr("run-of", name) }</p>
                        <h1 tabindex="-1">{ title }</h1>
                        { ending(cx, build, shown, last.and_then(|nth| steps[nth].us)) }
                    </header>
                    { next(cx, shown.stage_us.is_some() && last.is_some()) }
                    if shown.is_by_hand {
                        <p class="own-note" role="status" data-testid="own-by-hand">
                            { icon("info") }{ cx.t("hand-since") }
                        </p>
                    }
                    { for shown.cause.as_ref().map(|cause| advice(cx, cause)) }
                    <ol class="own-moments">{ for steps.iter().enumerate().map(step) }</ol>
                    if shown.stage_us.is_some() && !shown.schedule.has_delays() {
                        <p class="own-note">{ icon("info") }{ cx.t("run-no-time") }</p>
                    }
                </section>
                <div>
                    { server::answer(cx, shown, Some(&build.program)) }
                    { client(cx, build, shown) }
                    { disk(cx, shown) }
                    { server::fields(cx, shown) }
                    { faults(cx, shown, &build.program) }
                    // A run from a file seldom has output, and nobody here can repair it.
                    if shown.saved.is_none() || !shown.output.is_empty() {
                        { output(cx, shown, at) }
                    }
                    if shown.saved.is_none() { { fixed(cx) } }
                    { save(cx, shown) }
                </div>
                { server::questions(cx, shown) }
            </div>
        </>
    }
}

/// Leads back to all tests, and says how far they are.
fn way_back(cx: ViewContext<'_>, build: &Build, shown: &Shown) -> Html {
    html! {
        <nav class="own-back">
            { button(cx, "btn", "own-back", "chevron", cx.t("run-back"), Msg::Back) }
            if shown.saved.is_none() {
                <span>{ cx.words.say(&tests::title(&build.search)) }</span>
                <span>{ tests::left(cx, &build.search) }</span>
            }
        </nav>
    }
}

/// What to do with the run, and where to go on.
fn next(cx: ViewContext<'_>, can_play: bool) -> Html {
    html! {
        <p class="own-next">
            if can_play {
                { button(cx, "btn primary", "own-play", "play", cx.t("bug-watch"), Msg::Play) }
            }
            if let Some((length, schedule)) = cx.state.shorter() {
                { button(cx, "btn", "own-shorter", "earlier", cx.tr("run-shorter", [
                    ("time", cx.words.say(&short_time(length.ms)).into()),
                    ("count", Arg::Count(length.faults.into())),
                ]), Msg::Show(schedule)) }
            }
            if cx.state.next_failure().is_some() {
                <button type="button" class="btn" data-testid="own-next"
                    onclick={cx.on(Msg::Next)}>
                    { cx.t("run-next") }{ icon("chevron") }
                </button>
            }
        </p>
    }
}

fn fixed(cx: ViewContext<'_>) -> Html {
    html! {
        <p class="own-fixed">
            <b>{ cx.t("fixed") }</b>{ " " }{ prose(&cx.t("fixed-more")) }
            { choose(cx, cx.t("load")) }
        </p>
    }
}

/// Servers that are driven by hand, beside the stage.
pub(super) fn servers(cx: ViewContext<'_>, build: &Build, servers: &Shown) -> Html {
    let (title, more) = match build.program.is_tinykv() {
        true => ("stores-title", "stores-title-more"),
        false => ("hand-title", "hand-title-more"),
    };
    html! {
        <>
            <nav class="own-back">
                { button(cx, "btn", "own-back", "chevron", cx.t("run-back"), Msg::Back) }
                <span>{ cx.words.say(&tests::title(&build.search)) }</span>
                <span>{ tests::left(cx, &build.search) }</span>
            </nav>
            { about_file(cx) }
            <div class="own-run">
                <section class="own-card" data-testid="own-live">
                    <header class="is-live">
                        <h1 tabindex="-1">{ cx.t(title) }</h1>
                        <p>{ cx.t(more) }</p>
                    </header>
                </section>
                { server::answer(cx, servers, Some(&build.program)) }
                { client(cx, build, servers) }
                { disk(cx, servers) }
                { server::fields(cx, servers) }
                { output(cx, servers, servers.stage_us) }
                { server::questions(cx, servers) }
            </div>
        </>
    }
}

fn step_line(
    cx: ViewContext<'_>,
    build: &Build,
    shown: &Shown,
    (nth, step): (usize, &Step),
    is_selected: bool,
) -> Html {
    let is_open = is_selected || step.code.as_ref() == shown.cause.as_ref().and_then(Cause::code);
    let facts = evidence::of_step(cx, shown, step);
    let class = classes!(
        step.is_proof.then_some("is-proof"),
        is_selected.then_some("is-selected"),
    );
    let code = |code: &Code| {
        let called = match code.callers.is_empty() {
            true => Html::default(),
            false => {
                let lines = code.callers.join(", ");
                html! { <>{ ", " }{ cx.tr("run-called", [("lines", lines.into())]) }</> }
            }
        };
        let words = html! { <>{ code.function.clone() }{ called }</> };
        let around = if is_open { AROUND } else { 0 };
        html! { <>{ place(code, words) }{ source(&build.program, code, around) }</> }
    };
    let head = moment(cx, nth, step, is_selected);
    html! { <li {class}>{ head }{ facts }{ for step.code.as_ref().map(code) }</li> }
}

/// The number, the title and the time of a step. A click goes there.
pub(super) fn moment(cx: ViewContext<'_>, nth: usize, step: &Step, is_selected: bool) -> Html {
    let head = html! { <><i>{ nth + 1 }</i><b>{ cx.words.say(&step.title) }</b></> };
    let Some(us) = step.us else {
        return html! { <p class="own-moment">{ head }</p> };
    };
    html! {
        <button type="button" class="own-moment" data-testid="own-moment"
            aria-current={is_selected.then_some("true")}
            title={cx.tr("moment-label", [("time", seconds(us).into())])}
            onclick={cx.on(Msg::GoTo(us, step.server))}>
            { head }<time>{ seconds(us) }</time>
        </button>
    }
}

/// How the test ended, and how long after the last moment.
fn ending(cx: ViewContext<'_>, build: &Build, shown: &Shown, last_us: Option<u64>) -> Html {
    let Some(result) = &shown.result else {
        // The search has kept the lab's words for the first run.
        let bug = build
            .search
            .progress
            .bugs
            .iter()
            .find(|bug| bug.first == shown.schedule);
        let reason = bug.and_then(|bug| bug.reason.clone());
        return match reason {
            Some(reason) => html! { <p><code>{ reason }</code></p> },
            None => Html::default(),
        };
    };
    if result.has_passed {
        return html! { if shown.cause.is_some() { <p>{ cx.t("run-passes") }</p> } };
    }
    let Some(reason) = result.reason.clone() else {
        return Html::default();
    };
    let later = last_us.map(|us| result.virtual_ms.saturating_sub(us / 1_000));
    let words = match later {
        Some(ms) => cx.tr(
            "run-stops",
            [("time", cx.words.say(&short_time(ms)).into())],
        ),
        None => cx.t("run-fails"),
    };
    html! { <p>{ words }{ " " }<code>{ reason }</code></p> }
}

/// A short duration in milliseconds, and a long one as elsewhere.
fn short_time(ms: u64) -> Message {
    match ms {
        0..2_000 => Message::new("time-ms").with("count", Arg::Count(ms)),
        _ => tests::time(ms),
    }
}

fn advice(cx: ViewContext<'_>, cause: &Cause) -> Html {
    let detail = match cause {
        // The list above says the same.
        Cause::Crash(Crash::Panic { .. } | Crash::NoEnd(_)) => String::new(),
        _ => cx.words.say(&cause.detail()),
    };
    match detail.is_empty() {
        true => Html::default(),
        false => html! { <p class="own-advice">{ prose(&detail) }</p> },
    }
}

/// The run as a file for others.
fn save(cx: ViewContext<'_>, shown: &Shown) -> Html {
    if shown.lines.is_empty() {
        return Html::default();
    }
    let has_output = cx.state.saves_output;
    html! {
        <section class="own-fixed own-save">
            { button(cx, "btn", "own-save", "download", cx.t("save"), Msg::Save) }
            <label>
                <input type="checkbox" data-testid="own-save-output" checked={has_output}
                    onclick={cx.on(Msg::SaveOutput(!has_output))} />
                { cx.t("save-output") }
            </label>
            <p>{ cx.t("save-more") }</p>
        </section>
    }
}

/// What the program printed around a moment, or at its end.
fn output(cx: ViewContext<'_>, shown: &Shown, at: Option<u64>) -> Html {
    let title = match at {
        Some(us) => cx.tr("output-at", [("time", seconds(us).into())]),
        None => cx.t("output-title"),
    };
    let content = match shown.result {
        None if !shown.is_by_hand => html! {
            <p role="status">{ cx.t("run-again") }<progress aria-hidden="true"></progress></p>
        },
        _ => {
            let all = &shown.output;
            let now = at.map_or(all.len(), |at| all.partition_point(|(us, _)| *us <= at));
            let near = now.saturating_sub(BEFORE)..(now + AFTER).min(all.len());
            let line = |nth: usize| {
                let (us, text) = &all[nth];
                let is_now = Some(*us) == at;
                let class = classes!(
                    (nth >= now).then_some("is-later"),
                    is_now.then_some("is-now"),
                );
                html! {
                    <li {class}><time>{ seconds(*us) }</time><span>{ text.clone() }</span></li>
                }
            };
            match near.is_empty() {
                true => html! { <p>{ cx.t("output-none") }</p> },
                false => html! { <ol>{ for near.map(line) }</ol> },
            }
        }
    };
    html! {
        <section class="own-output" data-testid="own-output">
            <h2>{ icon("read") }{ title }</h2>{ content }
        </section>
    }
}
