//! The steps of the open course test, and the bug that makes it fail.

use app_logic::{
    features::bugs::injected_bugs,
    features::lessons::course::{PlayTest, TestStep, TestView},
    features::playback::PastMsg,
    text::localize,
};
use protocol::Goal;
use yew::prelude::*;

use super::rich_text::RichText;
use crate::{
    features::bugs::BackToCauses,
    hooks::{use_dispatch, use_reveal, use_selector, use_translation},
    ui::{Button, IconButton, Variant},
};

#[function_component]
pub(super) fn CourseTestPanel() -> Html {
    let t = use_translation();
    let dispatch = use_dispatch();
    let test = use_selector(TestView::new);
    let Some(test) = &*test else {
        return Html::default();
    };
    let start_of = |step: Option<usize>| test.steps.get(step?)?.start;
    let previous = start_of(test.current.and_then(|step| step.checked_sub(1)));
    let next = start_of(test.current.map(|step| step + 1));
    let seek = |start: Option<_>| dispatch.on(PastMsg::GoTo(Goal::Time(start.unwrap_or_default())));
    html! {
        <section class="lesson" data-testid="course-test" data-name={test.name.clone()}
            data-has-bug={test.has_bug.to_string()} aria-label={t.t("course-title")}>
            <header class="lesson__header">
                <h2 class="lesson__title">{ &test.title }</h2>
                <IconButton class="lesson__tools" test_id="course-leave" icon="x"
                    label={t.t("past-close")} onclick={dispatch.on(PastMsg::GoLive)} />
            </header>
            <div class="lesson__body" data-scrolls="" aria-busy={test.is_running.to_string()}>
                <p>{ localize(&t, &test.checks) }</p>
                if test.is_running {
                    <p class="muted">{ t.t("course-running") }</p>
                }
                <ol class="test-steps">
                    { for test.steps.iter().enumerate().map(|(position, step)| html! {
                        <StepItem step={step.clone()} number={position + 1}
                            is_current={test.current == Some(position)} />
                    }) }
                </ol>
                if let Some(bug) = &test.bug {
                    <h3 class="lesson__heading">{ t.t("course-bug") }</h3>
                    <p><b>{ t.translate(&injected_bugs::title(bug)) }</b></p>
                    <p><RichText text={injected_bugs::symptom(&t, bug)} /></p>
                    <Button variant={Variant::Primary} icon="play" test_id="course-switch"
                        disabled={test.is_running}
                        onclick={dispatch.on(PlayTest { nth: test.nth, has_bug: !test.has_bug })}>
                        { t.t(if test.has_bug { "shown-bug-off" } else { "shown-bug-on" }) }
                    </Button>
                }
                <BackToCauses />
            </div>
            <footer class="lesson__footer">
                <Button variant={Variant::Quiet} test_id="course-back" disabled={previous.is_none()}
                    onclick={seek(previous)}>
                    { t.t("lesson-back") }
                </Button>
                if let Some(step) = test.current {
                    <span class="muted" data-testid="course-caption"
                        data-step={(step + 1).to_string()}>
                        { t.tr("course-step",
                            [("step", (step + 1).into()), ("steps", test.steps.len().into())]) }
                    </span>
                }
                <Button test_id="course-next" disabled={next.is_none()} onclick={seek(next)}>
                    { t.t("lesson-next") }
                </Button>
            </footer>
        </section>
    }
}

#[derive(Properties, PartialEq)]
struct StepItemProps {
    step: TestStep,
    number: usize,
    is_current: bool,
}

#[function_component]
fn StepItem(StepItemProps { step, number, is_current }: &StepItemProps) -> Html {
    let t = use_translation();
    let dispatch = use_dispatch();
    let item = use_reveal(is_current.then_some(()));
    let has_failed = step.failure.is_some();
    html! {
        <li ref={item}>
            <button type="button" data-testid="course-step" data-step={number.to_string()}
                class={classes!("test-steps__step",
                    has_failed.then_some("test-steps__step--failed"))}
                data-failed={has_failed.to_string()} aria-current={is_current.then_some("step")}
                disabled={step.start.is_none()}
                onclick={dispatch.on(PastMsg::GoTo(Goal::Time(step.start.unwrap_or_default())))}>
                { localize(&t, &step.text) }
                if let Some(message) = &step.failure {
                    <b class="test-steps__verdict">{ t.t("course-fails") }</b>
                    <FailureMessage message={message.clone()} />
                }
            </button>
        </li>
    }
}

#[derive(Properties, PartialEq)]
struct FailureMessageProps {
    message: AttrValue,
}

/// If the message starts with a quoted value, every occurrence of that value is highlighted.
#[function_component]
fn FailureMessage(FailureMessageProps { message }: &FailureMessageProps) -> Html {
    let quoted = message.strip_prefix('"').and_then(|rest| rest.split_once('"'));
    html! {
        <code class="test-steps__failure" lang="en">
            if let Some((value, _)) = quoted {
                { for message.split(value).enumerate().map(|(position, part)| html! {
                    <>if position > 0 { <mark>{ value }</mark> }{ part }</>
                }) }
            } else {
                { message }
            }
        </code>
    }
}
