//! The steps of the open course test, and the bug that makes it fail.

use app_logic::{
    features::{
        lessons::course::{CourseMsg, TestStep, TestView},
        playback::PlayerMsg,
    },
    text::{injected_bugs, localize},
};
use i18n::key;
use ui::{Button, RichText, Variant};
use yew::prelude::*;

use crate::{
    features::bugs::BackToCauses,
    hooks::{use_dispatch, use_reveal, use_selector, use_translation},
};

#[component]
pub(super) fn CourseTestPanel() -> Html {
    let t = use_translation();
    let dispatch = use_dispatch();
    let test = use_selector(TestView::new);
    let Some(test) = &*test else {
        return Html::default();
    };
    html! {
        <section class="lesson" translate="no"
            data-testid="course-test" data-name={test.name.clone()}
            data-has-bug={test.has_bug.to_string()} aria-label={t.t(key!("course-title"))}>
            <div class="lesson__body" data-scrolls="" aria-busy={test.is_running.to_string()}>
                <p>{ localize(&t, &test.checks) }</p>
                if test.is_running {
                    <p class="muted">{ t.t(key!("course-running")) }</p>
                }
                <ol class="test-steps">
                    { for test.steps.iter().enumerate().map(|(position, step)| html! {
                        <StepItem step={step.clone()} number={position + 1}
                            is_current={test.current == Some(position)} />
                    }) }
                </ol>
                if let Some(bug) = &test.bug {
                    <h3 class="lesson__heading">{ t.t(key!("course-bug")) }</h3>
                    <p><b>{ t.translate(&injected_bugs::title(bug)) }</b></p>
                    <p><RichText text={injected_bugs::symptom(&t, bug)} /></p>
                    <Button variant={Variant::Primary} icon="play" test_id="course-switch"
                        disabled={test.is_running}
                        onclick={dispatch.on(CourseMsg::Switch)}>
                        { t.t(if test.has_bug {
                            key!("shown-bug-off")
                        } else {
                            key!("shown-bug-on")
                        }) }
                    </Button>
                }
                <BackToCauses />
            </div>
        </section>
    }
}

#[derive(Properties, PartialEq)]
struct StepItemProps {
    step: TestStep,
    number: usize,
    is_current: bool,
}

#[component]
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
                disabled={!step.is_reached}
                onclick={dispatch.on(PlayerMsg::ShowWaypoint(number - 1))}>
                { localize(&t, &step.text) }
                if let Some(message) = &step.failure {
                    <b class="test-steps__verdict">{ t.t(key!("course-fails")) }</b>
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
#[component]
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
