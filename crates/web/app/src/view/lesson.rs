//! The panel of the open lesson, and the list of lessons.

use protocol::lesson::{Chapter, Entry, LessonView, Path, Press, StepState};
use yew::prelude::*;

use super::{
    button::{button, button_with_disabled},
    context::{ViewContext, bool_attr},
    course,
    finder::render_code_spans,
    icons::icon,
    overlay::dialog,
};
use crate::{
    i18n::variants,
    update::{LessonMsg, Msg},
};

/// Renders the side panel for the open lesson or course test.
pub fn render_lesson_panel(cx: ViewContext<'_>) -> Html {
    if let Some((open, test)) = cx.state.shown_test() {
        return course::render_test_panel(cx, open, test);
    }
    let lessons = &cx.state.lessons;
    let body = match (&lessons.failure, &lessons.open) {
        (Some(reason), _) => html! {
            <p class="ls-body cl-error" role="alert" data-testid="lesson-failure">
                { cx.tr("lesson-failed", [("reason", reason.clone().into())]) }
            </p>
        },
        (None, Some(view)) => render_open_lesson(cx, view),
        (None, None) => html! { <p class="ls-body mut">{ cx.t("lesson-loading") }</p> },
    };
    let leave = cx.t("lesson-leave");
    html! {
        <aside class="lesson" data-testid="lesson" aria-label={cx.t("lesson-label")}>
            <div class="ls-head">
                { button(cx, "ls-all", "lessons-open", "lesson", "lessons-title",
                    Msg::Lesson(LessonMsg::List)) }
                <a class="ib sm" data-testid="lesson-leave" href={cx.state.setup.lesson_url(None)}
                    title={leave.clone()} aria-label={leave}>{ icon("x") }</a>
            </div>
            { body }
        </aside>
    }
}

fn press(press: Press) -> Msg {
    Msg::Lesson(LessonMsg::Press(press))
}

fn render_open_lesson(cx: ViewContext<'_>, view: &LessonView) -> Html {
    let is_preparing = view.state == StepState::Preparing;
    let is_last = view.step + 1 == view.steps;
    let prediction = view.prediction.as_ref().filter(|_| view.answers.is_empty());
    html! {
        <>
            <h2>{ cx.state.text(&view.lesson.title) }</h2>
            { render_progress(cx, view) }
            <div class="ls-body" key={view.step} data-testid="lesson-step"
                data-step={view.step.to_string()} data-state={step_state_name(view.state)}
                aria-live="polite" aria-busy={bool_attr(is_preparing)}>
                if is_preparing {
                    // Hide the step's text until the cluster has reached the start of the step.
                    <p class="mut">
                        { cx.tr("lesson-preparing", [("step", (view.step + 1).into())]) }
                    </p>
                } else {
                    { render_paragraphs(cx.state.text(&view.text)) }
                    { render_question(cx, view) }
                    if let Some(answer) = prediction {
                        <p class="ls-said">
                            <small>{ cx.t("lesson-prediction") }</small>
                            { render_code_spans(cx.state.text(answer)) }
                        </p>
                    }
                    { render_performed_actions(cx, view) }
                    if is_last { { render_lesson_ending(cx, view) } }
                    { render_step_help(cx, view) }
                }
            </div>
            <div class="ls-foot">
                { button_with_disabled(cx, view.step == 0, "btn", "lesson-back", "", "lesson-back",
                    press(Press::Go(view.step.saturating_sub(1)))) }
                <span class="spacer"></span>
                if !is_last { { render_next_button(cx, view) } }
            </div>
        </>
    }
}

const fn step_state_name(state: StepState) -> &'static str {
    match state {
        StepState::Preparing => "preparing",
        StepState::Reading => "reading",
        StepState::Open { .. } => "open",
    }
}

/// Renders one dot per step. Clicking a dot jumps to that step.
fn render_progress(cx: ViewContext<'_>, view: &LessonView) -> Html {
    let dot = |step: usize| {
        let class = match step.cmp(&view.step) {
            std::cmp::Ordering::Less => "done",
            std::cmp::Ordering::Equal => "now",
            std::cmp::Ordering::Greater => "",
        };
        let label = cx.tr("lesson-step", [("step", (step + 1).into())]);
        html! {
            <button type="button" {class} aria-label={label.clone()} title={label}
                aria-current={(step == view.step).then_some("step")}
                onclick={cx.on(press(Press::Go(step)))}></button>
        }
    };
    html! {
        <div class="ls-prog" role="group" aria-label={cx.t("lesson-steps")}>
            { for (0..view.steps).map(dot) }
            <span>{ format!("{} / {}", view.step + 1, view.steps) }</span>
        </div>
    }
}

fn render_paragraphs(text: &str) -> Html {
    let all = text.split("\n\n").map(|text| html! { <p>{ render_code_spans(text) }</p> });
    all.collect()
}

/// Renders the answers to a multiple-choice question, and the feedback for the selected answer.
fn render_question(cx: ViewContext<'_>, view: &LessonView) -> Html {
    if view.answers.is_empty() {
        return Html::default();
    }
    let is_chosen = |text: &protocol::lesson::Text| view.prediction.as_ref() == Some(text);
    let answer = |(nth, answer): (usize, &protocol::lesson::Answer)| {
        let on = is_chosen(&answer.text);
        html! {
            <label class={classes!(on.then_some("on"))}>
                <input type="radio" name="lesson-answer" data-testid="lesson-answer"
                    data-answer={nth.to_string()} checked={on}
                    onchange={cx.on(press(Press::Answer(nth)))} />
                <span>{ render_code_spans(cx.state.text(&answer.text)) }</span>
            </label>
        }
    };
    let chosen = view.answers.iter().find(|answer| is_chosen(&answer.text));
    html! {
        <>
            <fieldset class="ls-q">
                <legend>{ cx.t("lesson-predict") }</legend>
                { for view.answers.iter().enumerate().map(answer) }
            </fieldset>
            if let Some(answer) = chosen {
                <p role="status" data-testid="lesson-reply"
                    data-reveal={answer.text.en.clone()}>
                    { render_code_spans(cx.state.text(&answer.feedback)) }
                </p>
            }
        </>
    }
}

/// Lists the actions that the script performed for the reader.
fn render_performed_actions(cx: ViewContext<'_>, view: &LessonView) -> Html {
    if view.done.is_empty() {
        return Html::default();
    }
    let action = |action| html! { <li>{ cx.format(&variants::describe_action(action)) }</li> };
    html! {
        <div class="ls-said" data-testid="lesson-did">
            <small>{ cx.t("lesson-did") }</small>
            <ul>{ for view.done.iter().map(action) }</ul>
        </div>
    }
}

/// Renders the button that performs the current step for the reader. If the step takes too long,
/// also offers to restart it.
fn render_step_help(cx: ViewContext<'_>, view: &LessonView) -> Html {
    let StepState::Open { is_scripted, is_late } = view.state else {
        return Html::default();
    };
    html! {
        <>
            { button_with_disabled(cx, is_scripted, "btn primary", "lesson-do", "", "lesson-do",
                press(Press::DoIt)) }
            if is_late {
                <p class="ls-late" role="status">
                    { cx.t("lesson-late") }{ " " }
                    { button(cx, "btn sm", "lesson-again", "", "lesson-again",
                        press(Press::Go(view.step))) }
                </p>
            }
        </>
    }
}

fn render_next_button(cx: ViewContext<'_>, view: &LessonView) -> Html {
    let (class, label) = match view.state {
        StepState::Open { .. } => ("btn", "lesson-skip"),
        StepState::Preparing | StepState::Reading => ("btn primary", "lesson-next"),
    };
    let disabled = view.state == StepState::Preparing;
    let next = press(Press::Next);
    button_with_disabled(cx, disabled, class, "lesson-next", "", label, next)
}

/// Renders the end of a lesson: further reading, an exercise, and a link to the next lesson.
fn render_lesson_ending(cx: ViewContext<'_>, view: &LessonView) -> Html {
    html! {
        <div class="ls-end">
            <h3>{ cx.t("lesson-alone") }</h3>
            { render_paragraphs(cx.state.text(&view.lesson.follow_up)) }
            <p class="mut">{ render_code_spans(cx.state.text(&view.lesson.reading)) }</p>
            if let Some((id, title)) = cx.state.next_lesson() {
                <a class="btn primary" data-testid="lesson-after"
                    href={cx.state.setup.lesson_url(Some(id))}>
                    { cx.tr("lesson-after", [("title", cx.state.text(title).to_owned().into())]) }
                </a>
            }
        </div>
    }
}

/// The list of all lessons.
pub fn render_lesson_list(cx: ViewContext<'_>) -> Html {
    let lessons = &cx.state.lessons;
    let content = match (&lessons.index, &lessons.failure) {
        (Some(index), _) => html! {
            <div class="dg-body ls-list">
                { for index.chapters.iter().map(|one| render_chapter(cx, one)) }
                <h2>{ cx.t("lab-title") }</h2>
                <ul><li>
                    <a href={format!("{}&lab=lesson", cx.state.setup.lesson_url(None))}>
                        <b>{ cx.t("lessons-find") }<small>{ cx.t("lessons-find-more") }</small></b>
                        <span>{ cx.tr("lesson-minutes", [("minutes", 5_usize.into())]) }</span>
                    </a>
                </li></ul>
                <h2>{ cx.t("lessons-paths") }</h2>
                <ul>{ for index.paths.iter().map(|one| render_learning_path(cx, one)) }</ul>
                { course::render_test_list(cx) }
                <a href="?view=submissions" data-testid="submissions">
                    { cx.t("lessons-submissions") }
                </a>
            </div>
        },
        (None, Some(reason)) => html! {
            <p class="dg-body cl-error" role="alert">
                { cx.tr("lesson-failed", [("reason", reason.clone().into())]) }
            </p>
        },
        (None, None) => html! { <p class="dg-body mut">{ cx.t("lesson-loading") }</p> },
    };
    dialog::render_modal(cx, "lessons", cx.t("lessons-title"), content)
}

fn render_chapter(cx: ViewContext<'_>, chapter: &Chapter) -> Html {
    let entry = |lesson: &Entry| {
        let is_open = cx.state.setup.lesson.as_deref() == Some(lesson.id.as_str());
        html! {
            <li>
                <a href={cx.state.setup.lesson_url(Some(&lesson.id))}
                    data-testid={format!("lesson-{}", lesson.id)}
                    aria-current={is_open.then_some("page")}>
                    <b>
                        { cx.state.text(&lesson.title) }
                        <small>{ cx.state.text(&lesson.reading) }</small>
                    </b>
                    <span>{ cx.tr("lesson-minutes",
                        [("minutes", lesson.minutes.to_string().into())]) }</span>
                </a>
            </li>
        }
    };
    html! {
        <>
            <h2>{ cx.state.text(&chapter.title) }</h2>
            <ul>{ for chapter.lessons.iter().map(entry) }</ul>
        </>
    }
}

/// Renders a recommended lesson sequence for one audience. Clicking it opens its first lesson.
fn render_learning_path(cx: ViewContext<'_>, path: &Path) -> Html {
    let first = path.lessons.first();
    html! {
        <li>
            <a href={cx.state.setup.lesson_url(first.map(String::as_str))}>
                <b>{ cx.state.text(&path.audience) }</b>
                <span>{ cx.tr("lessons-count", [("count", path.lessons.len().into())]) }</span>
            </a>
        </li>
    }
}
