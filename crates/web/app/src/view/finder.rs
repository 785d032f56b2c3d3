//! The *My test fails* dialog, and the steps that demonstrate an injected bug.

use protocol::OtherRun;
use symptoms::{Answer, Cause, CodeLine, Course, Found, MatchQuality, Piece, Step, TestGroup};
use web_sys::HtmlTextAreaElement;
use yew::prelude::*;

use crate::{
    commands,
    i18n::injected_bugs::{self, is_injectable},
    state::{Phase, finder::Guide, page::Overlay},
    update::{FinderMsg, Msg, PastMsg, PlayTest},
    view::{
        button::{button, button_with_disabled},
        context::{ViewContext, bool_attr},
        icons::icon,
        overlay::dialog,
        run_heading,
        select::Select,
    },
};

/// Renders the finder dialog.
pub fn render_finder(cx: ViewContext<'_>) -> Html {
    let finder = &cx.state.dialogs.finder;
    let typed = cx.send.reform(|event: InputEvent| {
        let field = event.target_dyn_into::<HtmlTextAreaElement>();
        let text = field.map(|field| field.value()).unwrap_or_default();
        Msg::Finder(FinderMsg::Query(text))
    });
    // Size the text area to fit short text. Longer text scrolls.
    let width = if cx.state.window.small { 34 } else { 100 };
    let lines = finder.text.lines().take(6);
    let rows: usize = lines.map(|line| line.len().min(6 * width) / width + 1).sum();
    let rows = rows.clamp(2, 6);
    let content = html! {
        <>
            <div class="dg-body fi">
                <p>{ cx.t("finder-explained") }</p>
                <textarea class="in fi-text" data-first="" data-testid="finder-text"
                    rows={rows.to_string()} spellcheck="false" autocapitalize="off"
                    aria-label={cx.t("finder-label")} placeholder={cx.t("finder-hint")}
                    value={finder.text.clone()} oninput={typed} />
                if let Some(reason) = &finder.failure {
                    <p class="cl-error" role="alert">
                        { cx.tr("finder-failed", [("reason", reason.clone().into())]) }
                    </p>
                } else if let Some(answer) = &finder.answer {
                    { render_filters(cx, answer) }
                    { render_match_status(cx, answer) }
                    { render_symptoms(cx, answer) }
                } else {
                    <p class="fi-status mut" role="status">{ cx.t("finder-loading") }</p>
                }
            </div>
            { render_lab_offer(cx) }
        </>
    };
    dialog::render_modal(cx, "finder", cx.t("finder-title"), content)
}

/// Renders a prompt to run the user's own Raft code. An embed cannot run user code, so it links to
/// the full page instead.
fn render_lab_offer(cx: ViewContext<'_>) -> Html {
    html! {
        <div class="dg-foot fi-own">
            <span>{ cx.t("finder-lab") }</span>
            if cx.state.setup.embed {
                <a class="btn primary" data-testid="finder-lab" target="_blank" rel="noopener"
                    href={format!("?lab=1&lang={}", cx.state.appearance.lang.tag())}>
                    { icon("full") }{ cx.t("lab-title") }
                </a>
            } else {
                { button(cx, "btn primary", "finder-lab", "play", "lab-title",
                    Msg::Run(commands::LAB.command())) }
            }
        </div>
    }
}

fn render_filters(cx: ViewContext<'_>, answer: &Answer) -> Html {
    let course = |course: Course| {
        html! {
            <button type="button" data-testid="finder-course" data-course={course.id()}
                aria-pressed={bool_attr(answer.course == Some(course))}
                onclick={cx.on(FinderMsg::Course(course))}>{ course.name() }</button>
        }
    };
    let option = |test: &String| html! { <option value={test.clone()}>{ test.clone() }</option> };
    let group = |group: &TestGroup| {
        html! {
            <optgroup label={group.title.clone()}>{ for group.tests.iter().map(option) }</optgroup>
        }
    };
    html! {
        <div class="fi-filters">
            <div class="seg" role="group" aria-label={cx.t("finder-course")}>
                { for Course::ALL.into_iter().map(course) }
            </div>
            if !answer.tests.is_empty() {
                <label>
                    { cx.t("finder-test") }
                    <Select id="finder-tests" value={answer.test.clone()}
                        onchange={cx.on_change(FinderMsg::Test)}>
                        <option value="">{ cx.t("finder-all-tests") }</option>
                        { for answer.tests.iter().map(group) }
                    </Select>
                </label>
            } else if answer.outcome >= MatchQuality::Keywords {
                { button(cx, "btn", "finder-browse", "", "finder-browse", FinderMsg::Browse) }
            }
        </div>
    }
}

/// Renders a status line that reports whether a known error message matched and what to do next.
fn render_match_status(cx: ViewContext<'_>, answer: &Answer) -> Html {
    let next = match (answer.course, answer.outcome) {
        (None, MatchQuality::Empty | MatchQuality::NoMatch) => "finder-select-course",
        (None, _) => "finder-several-courses",
        (Some(_), MatchQuality::Empty | MatchQuality::NoMatch) => "finder-select-symptom",
        (Some(_), MatchQuality::Keywords) => "finder-keywords",
        (Some(_), MatchQuality::Match) => "finder-matched",
    };
    let others: Vec<&str> = answer.other_courses.iter().map(|one| one.name()).collect();
    html! {
        <p class="fi-status" role="status">
            if matches!(answer.outcome, MatchQuality::NoMatch | MatchQuality::Keywords) {
                <b data-testid="finder-none">{ cx.t("finder-none") }</b>{ " " }
            }
            if answer.course.is_some() && !others.is_empty() {
                { cx.tr("finder-other-course", [("courses", others.join("; ").into())]) }{ " " }
            }
            { cx.t(next) }
        </p>
    }
}

/// Renders the matching symptoms in two lists: those with an error line and those without.
fn render_symptoms(cx: ViewContext<'_>, answer: &Answer) -> Html {
    let list = |has_line: bool| {
        let all = answer.found.iter().enumerate();
        let listed = all.filter(|(_, found)| found.line.is_empty() != has_line);
        let items: Vec<Html> = listed.map(|(nth, found)| render_symptom(cx, nth, found)).collect();
        html! {
            if !items.is_empty() {
                <h2>{ cx.t(if has_line { "finder-lines" } else { "finder-behaviors" }) }</h2>
                <ul class="fi-list">{ for items }</ul>
            }
        }
    };
    html! { <>{ list(true) }{ list(false) }</> }
}

fn render_symptom(cx: ViewContext<'_>, nth: usize, found: &Found) -> Html {
    let is_open = cx.state.dialogs.finder.symptom == Some(nth);
    let piece = |piece: &Piece| match piece.is_marked && found.is_pasted {
        true => html! { <mark>{ piece.text.clone() }</mark> },
        false => html! { { piece.text.clone() } },
    };
    html! {
        <li>
            <button type="button" class="fi-symptom" data-testid="finder-symptom"
                data-symptom={found.id.clone()} aria-expanded={bool_attr(is_open)}
                onclick={cx.on(FinderMsg::Symptom((!is_open).then_some(nth)))}>
                { icon("chevron") }
                <div>
                    if !found.line.is_empty() { <samp>{ for found.line.iter().map(piece) }</samp> }
                    <span>{ render_code_spans(&found.meaning) }</span>
                </div>
            </button>
            if is_open { { render_cause_checklist(cx, found) } }
        </li>
    }
}

fn render_cause_checklist(cx: ViewContext<'_>, found: &Found) -> Html {
    let has_several = found.causes.len() > 1;
    let causes = found.causes.iter().enumerate();
    html! {
        <div class="fi-checklist" data-testid="finder-found" data-symptom={found.id.clone()}>
            <h3>{ cx.t("finder-causes") }</h3>
            <p>{ cx.t("finder-causes-note") }</p>
            if has_several && !found.ask.is_empty() {
                <p><b>{ cx.t("finder-ask") }</b>{ " " }{ render_code_spans(&found.ask) }</p>
            }
            <ul>{ for causes.map(|(nth, one)| render_cause(cx, nth, one, has_several)) }</ul>
            <div class="fi-checklist-end">
                if cx.state.dialogs.finder.demonstrable_causes().len() > 1
                    && !cx.state.setup.embed {
                    { button_with_disabled(cx, cx.state.phase != Phase::Open, "btn sm",
                        "finder-guess", "", "finder-guess", FinderMsg::Guess) }
                }
                if !found.seen_in.is_empty() { <code>{ found.seen_in.clone() }</code> }
            </div>
        </div>
    }
}

fn render_cause(cx: ViewContext<'_>, nth: usize, cause: &Cause, has_sign: bool) -> Html {
    let is_open = cx.state.dialogs.finder.cause == Some(nth);
    let id = cause.id.clone();
    html! {
        <li class="fi-cause">
            <label class="tick">
                <input type="checkbox" data-testid="finder-rule-out" data-cause={cause.id.clone()}
                    checked={cx.state.dialogs.finder.ruled_out.contains(&cause.id)}
                    onchange={cx.on_toggle(move |on| FinderMsg::RuleOut(id.clone(), on))} />
                <b>{ render_code_spans(&cause.title) }</b>
            </label>
            <dl>
                if has_sign { <dt>{ cx.t("finder-sign") }</dt><dd>{ cause.sign.clone() }</dd> }
                <dt>{ cx.t("finder-check") }</dt><dd>{ render_code_spans(&cause.check) }</dd>
            </dl>
            <button type="button" class="fi-toggle" data-testid="finder-cause"
                data-cause={cause.id.clone()} aria-expanded={bool_attr(is_open)}
                onclick={cx.on(FinderMsg::Cause((!is_open).then_some(nth)))}>
                { icon("chevron") }
                { cx.t(if cause.demo.is_some() { "finder-fix-and-demo" } else { "finder-fix" }) }
            </button>
            if is_open { { render_fix(cx, cause) } }
        </li>
    }
}

fn render_fix(cx: ViewContext<'_>, cause: &Cause) -> Html {
    let is_everywhere = cause.demo.as_ref().is_some_and(|demo| demo.is_everywhere);
    let shows = match (&cx.state.dialogs.finder.waiting, is_everywhere) {
        (Some((_, demo)), _) => match cx.state.resolve_target_store(demo.target) {
            Err(why) => cx.tr("finder-waits", [("why", cx.t(why.key()).into())]),
            Ok(_) => String::new(),
        },
        (None, true) => cx.t("finder-shows-all"),
        (None, false) => cx.t("finder-shows"),
    };
    html! {
        <div class="fi-fix" data-testid="finder-details" data-cause={cause.id.clone()}>
            <p>{ render_code_spans(&cause.fix) }</p>
            if !cause.code.is_empty() {
                <pre tabindex="0" aria-label={cx.t("finder-code")}><code>
                    { for cause.code.iter().map(render_code_line) }
                </code></pre>
            }
            // An embed has no room for the bug demo.
            if !cx.state.setup.embed {
                <div>{ render_demo_buttons(cx, cause) }{ render_related_links(cx, cause) }</div>
                if cause.demo.is_some() {
                    <small role="status"><b>{ cx.t("finder-show") }</b>{ " " }{ shows }</small>
                } else if is_injectable(&cause.bug) {
                    <small>
                        { cx.tr("finder-bug", [("bug", injected_bugs::title(&cause.bug).into())]) }
                    </small>
                }
            }
        </div>
    }
}

/// Renders links to the scenario and the lesson that demonstrate `cause`, if there are any.
fn render_related_links(cx: ViewContext<'_>, cause: &Cause) -> Html {
    html! {
        <>
            if !cause.scenario.is_empty() {
                { button_with_disabled(cx, cx.state.phase != Phase::Open, "btn", "finder-scenario",
                    "play", &format!("scenario-{}", cause.scenario),
                    PastMsg::Open(OtherRun::BuiltIn(cause.scenario.clone()))) }
            }
            if !cause.lesson.is_empty() {
                <a class="btn" data-testid="finder-lesson"
                    href={cx.state.setup.lesson_url(Some(&cause.lesson))}>
                    { icon("lesson") }{ cx.t("lesson-label") }
                </a>
            }
        </>
    }
}

fn render_code_line(line: &CodeLine) -> Html {
    let text = format!("{}\n", line.text);
    match line.mark {
        '+' => html! { <ins>{ text }</ins> },
        '-' => html! { <del>{ text }</del> },
        _ => html! { { text } },
    }
}

/// Renders the buttons that start a demo of the bug.
fn render_demo_buttons(cx: ViewContext<'_>, cause: &Cause) -> Html {
    let Some(demo) = &cause.demo else {
        return render_test_button(cx, cause);
    };
    html! {
        <>
            if !demo.is_fatal {
                { button_with_disabled(cx, cx.state.phase != Phase::Open, "btn", "finder-watch",
                    "play", "finder-watch", FinderMsg::Watch) }
            }
            <button type="button" class="btn" data-testid="finder-show"
                onclick={cx.on(FinderMsg::Show)}>
                if cx.state.dialogs.finder.waiting.is_some() { { icon("hourglass") } }
                { cx.t("finder-show") }
            </button>
        </>
    }
}

/// Renders a button that plays a course test that fails with the bug. It is used for causes that
/// have no demo steps.
fn render_test_button(cx: ViewContext<'_>, cause: &Cause) -> Html {
    let course = cx.state.dialogs.finder.shown_course();
    let test = course.and_then(|course| cx.state.find_test_for_bug(&cause.bug, course));
    html! {
        if let Some(nth) = test {
            { button_with_disabled(cx, cx.state.phase != Phase::Open, "btn", "finder-test", "play",
                "finder-watch", Msg::CourseTest(PlayTest { nth, has_bug: true })) }
        }
    }
}

/// Renders text with backtick-delimited code spans.
pub fn render_code_spans(text: &str) -> Html {
    let part = |(nth, part): (usize, &str)| match nth % 2 {
        0 => html! { { part.to_owned() } },
        _ => html! { <code>{ part.to_owned() }</code> },
    };
    html! { <>{ for text.split('`').enumerate().map(part) }</> }
}

/// Renders the steps of the active bug demo in their own row, or nothing if no demo is active.
pub fn render_demo_guide(cx: ViewContext<'_>) -> Html {
    let Some(guide) = &cx.state.dialogs.finder.guide else {
        return Html::default();
    };
    let is_done = guide.done >= guide.demo.steps.len();
    let store = guide.store.to_string();
    let place = match guide.demo.is_everywhere {
        true => cx.t("guide-everywhere"),
        false => cx.tr("guide-place", [("store", store.into())]),
    };
    let steps = guide.demo.steps.iter().enumerate();
    html! {
        <section class="guide" data-testid="guide" data-bug={guide.demo.bug.clone()}
            aria-label={cx.t("guide-label")}>
            { icon("bolt") }
            <p><b>{ render_code_spans(&guide.title) }</b><small>{ place }</small></p>
            <ol>{ for steps.map(|(nth, step)| render_demo_step_button(cx, guide, nth, *step)) }</ol>
            <p class={classes!("gd-effect", is_done.then_some("is-on"))}>
                { render_code_spans(&guide.demo.effect) }
            </p>
            { run_heading::back_button(cx, &Overlay::Finder) }
            { button(cx, "btn sm", "guide-remove", "", "guide-remove", FinderMsg::Remove) }
        </section>
    }
}

fn render_demo_step_button(cx: ViewContext<'_>, guide: &Guide, nth: usize, step: Step) -> Html {
    let why = match cx.state.demo_step_msgs(nth) {
        Some(Err(why)) => Some(cx.t(why.key())),
        _ => None,
    };
    let class = match nth.cmp(&guide.done) {
        std::cmp::Ordering::Less => "btn sm is-done",
        std::cmp::Ordering::Equal => "btn sm primary",
        std::cmp::Ordering::Greater => "btn sm",
    };
    let store = guide.store.to_string();
    let text = cx.tr(step_locale_key(step), [("store", store.into())]);
    html! {
        <li><button type="button" {class} data-testid="guide-step" data-step={step.name()}
            aria-disabled={bool_attr(why.is_some())} title={why}
            onclick={cx.on(FinderMsg::RunStep(nth))}>
            <i>{ nth + 1 }</i>{ text }
        </button></li>
    }
}

const fn step_locale_key(step: Step) -> &'static str {
    match step {
        Step::Crash => "step-crash",
        Step::Restart => "step-restart",
        Step::CrashLeader => "step-crash-leader",
        Step::Isolate => "step-isolate",
        Step::Heal => "step-heal",
        Step::Write => "step-write",
        Step::WriteHere => "step-write-here",
        Step::ReadHere => "step-read-here",
        Step::FillDisk => "step-fill-disk",
        Step::FreeDisk => "step-free-disk",
        Step::Compact => "step-compact",
        Step::Lead => "step-lead",
        Step::Campaign => "step-campaign",
        Step::HoldVote => "step-hold-vote",
        Step::Remove => "step-remove",
        Step::RemoveLeader => "step-remove-leader",
        Step::RemoveTwo => "step-remove-two",
        Step::RemoveAndIsolateLeader => "step-remove-and-isolate-leader",
        Step::Add => "step-add",
        Step::Split => "step-split",
    }
}
