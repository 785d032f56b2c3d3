//! The side panel that describes the open course test.

use protocol::{
    Goal,
    course::{CourseBug, CourseStep, CourseTest},
};
use yew::prelude::*;

use super::{
    button::{button, button_with_disabled, icon_button},
    context::{ViewContext, bool_attr},
    finder::render_code_spans,
    run_heading::back_to_dialog_button,
};
use crate::{
    i18n::injected_bugs,
    state::course::OpenTest,
    update::{LessonMsg, Msg, PastMsg, PlayTest},
};

/// Renders the test's description, its steps, and the bug that makes it fail.
pub fn render_test_panel(cx: ViewContext<'_>, open: &OpenTest, test: &CourseTest) -> Html {
    let now = cx.state.current_test_step();
    let begins = open.run.as_ref().map(|run| run.step_starts.as_slice());
    let begins = begins.unwrap_or_default();
    let go = |to: Option<usize>, id: &'static str, key: &str| {
        let to = to.and_then(|step| begins.get(step));
        let msg = PastMsg::GoTo(Goal::Time(to.copied().unwrap_or_default()));
        button_with_disabled(cx, to.is_none(), "btn", id, "", key, msg)
    };
    let step = |(nth, step): (usize, &CourseStep)| {
        let begin = begins.get(nth).copied();
        let failure = open.failure_at(nth);
        html! {
            <li>
                <button type="button" data-testid="course-step" disabled={begin.is_none()}
                    data-step={(nth + 1).to_string()} data-failed={bool_attr(failure.is_some())}
                    class={failure.map(|_| "bad")}
                    aria-current={(now == Some(nth)).then_some("step")}
                    data-reveal={(now == Some(nth)).then(|| nth.to_string())}
                    onclick={cx.on(PastMsg::GoTo(Goal::Time(begin.unwrap_or_default())))}>
                    { cx.state.text(&step.text) }
                    if let Some(why) = failure {
                        <b>{ cx.t("course-fails") }</b>
                        <code lang="en">{ render_failure_message(why) }</code>
                    }
                </button>
            </li>
        }
    };
    html! {
        <aside class="lesson" data-testid="course-test" data-name={test.name.clone()}
            data-has-bug={bool_attr(open.has_bug)} aria-label={cx.t("course-title")}>
            <div class="ls-head">
                { button(cx, "ls-all", "lessons-open", "lesson", "course-title",
                    Msg::Lesson(LessonMsg::List)) }
                { icon_button(cx, "ib sm", "course-leave", "x", cx.t("past-close"),
                    PastMsg::GoLive) }
            </div>
            <h2>{ test.title() }</h2>
            <div class="ls-body" aria-busy={bool_attr(open.run.is_none())}>
                <p>{ cx.state.text(&test.checks) }</p>
                if open.run.is_none() { <p class="mut">{ cx.t("course-running") }</p> }
                <ol class="ls-steps">{ for test.steps.iter().enumerate().map(step) }</ol>
                { for test.bug.iter().map(|bug| render_bug(cx, open, bug)) }
                { back_to_dialog_button(cx) }
            </div>
            <div class="ls-foot">
                { go(now.and_then(|now| now.checked_sub(1)), "course-back", "lesson-back") }
                <span class="spacer"></span>
                { go(now.map(|now| now + 1), "course-next", "lesson-next") }
            </div>
        </aside>
    }
}

/// Renders a test's failure message. If the message starts with a quoted `Append` value, every
/// occurrence of that value is highlighted.
fn render_failure_message(why: &str) -> Html {
    let quoted = why.strip_prefix('"').and_then(|why| why.split_once('"'));
    let Some((append, _)) = quoted else {
        return why.to_owned().into();
    };
    let part = |(nth, part): (usize, &str)| {
        html! { <>if nth > 0 { <mark>{ append.to_owned() }</mark> }{ part.to_owned() }</> }
    };
    html! { <>{ for why.split(append).enumerate().map(part) }</> }
}

fn render_bug(cx: ViewContext<'_>, open: &OpenTest, bug: &CourseBug) -> Html {
    let other = PlayTest { nth: open.nth, has_bug: !open.has_bug };
    let key = if open.has_bug { "shown-bug-off" } else { "shown-bug-on" };
    html! {
        <div class="ls-end">
            <h3>{ cx.t("course-bug") }</h3>
            <p><b>{ cx.format(&injected_bugs::title(&bug.name)) }</b></p>
            <p>{ render_code_spans(&injected_bugs::symptom(cx.locale, &bug.name)) }</p>
            { button_with_disabled(cx, open.run.is_none(), "btn primary", "course-switch", "play",
                key, Msg::CourseTest(other)) }
        </div>
    }
}

/// Renders a caption for the test step at the current playback position. The small layout shows the
/// step in the panel instead.
pub fn render_step_caption(cx: ViewContext<'_>) -> Option<Html> {
    let (_, test) = cx.state.shown_test()?;
    let step = cx.state.current_test_step()?;
    let count =
        cx.tr("course-step", [("step", (step + 1).into()), ("steps", test.steps.len().into())]);
    Some(html! {
        <section class="guide is-run" data-testid="course-caption"
            data-step={(step + 1).to_string()} aria-label={cx.t("run-label")}>
            <p><b>{ count }</b><span>{ cx.state.text(&test.steps[step].text) }</span></p>
        </section>
    })
}

/// The list of all course tests.
pub fn render_test_list(cx: ViewContext<'_>) -> Html {
    let entry = |test: &CourseTest| {
        html! {
            <li>
                <a href={cx.state.setup.test_url(&test.name)}
                    data-test={test.name.clone()}>
                    <b>{ test.title() }</b><span>{ test.course.clone() }</span>
                </a>
            </li>
        }
    };
    if cx.state.course.all.is_empty() {
        return Html::default();
    }
    html! {
        <>
            <h2>{ cx.t("course-title") }</h2>
            <ul>{ for cx.state.course.all.iter().map(entry) }</ul>
        </>
    }
}
