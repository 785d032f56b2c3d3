//! The buttons for what a step asks the reader to do.

use app_logic::features::{
    lessons::{LessonMsg, TaskButton, TaskState},
    playback::PlayerMsg,
};
use i18n::key;
use protocol::lesson::Press;
use ui::{Button, Variant};
use yew::prelude::*;

use super::panel::StepProps;
use crate::hooks::{use_dispatch, use_selector, use_translation};

/// One button for each task, of which the next one is highlighted.
#[component]
pub(super) fn Tasks(StepProps { view }: &StepProps) -> Html {
    let t = use_translation();
    let dispatch = use_dispatch();
    let is_running = *use_selector(|page| page.session.is_running());
    let can_pause = *use_selector(|page| page.lessons.can_pause());
    let tasks = TaskButton::all(view).into_iter().enumerate().map(|(nth, task)| {
        let (variant, reason) = match task.state {
            TaskState::Done => (Variant::Quiet, Some(key!("lesson-task-done"))),
            TaskState::Running => (Variant::Default, Some(key!("lesson-task-running"))),
            TaskState::Ready => (Variant::Primary, None),
            TaskState::Waiting => (Variant::Default, Some(key!("lesson-task-waiting"))),
        };
        let is_other = matches!(task.state, TaskState::Done | TaskState::Waiting);
        let class = classes!("lesson__task", is_other.then_some("lesson__task--other"));
        html! {
            <Button {class} {variant} icon={task.icon}
                test_id={if reason.is_none() { "lesson-task-ready" } else { "lesson-task" }}
                disabled_reason={reason.map(|key| AttrValue::from(t.t(key)))}
                onclick={dispatch.on(LessonMsg::Press(Press::Task(nth)))}>
                { t.translate(&task.label) }
            </Button>
        }
    });
    let toggle = if is_running { key!("transport-pause") } else { key!("lesson-resume") };
    html! {
        <div class="lesson__tasks" translate="no" role="group"
            aria-label={t.t(key!("lesson-tasks"))}>
            { for tasks }
            if can_pause {
                <Button test_id="lesson-pause" onclick={dispatch.on(PlayerMsg::PlayOrPause)}
                    variant={if is_running { Variant::Quiet } else { Variant::Primary }}>
                    { t.t(toggle) }
                </Button>
            }
        </div>
    }
}

/// Replaces the tasks after the reader has done something else.
#[component]
pub(super) fn OffScript(StepProps { view }: &StepProps) -> Html {
    let t = use_translation();
    let dispatch = use_dispatch();
    html! {
        <p class="lesson__off-script" translate="no" role="alert">
            <span>{ t.t(key!("lesson-off-script")) }</span>
            <Button variant={Variant::Primary} test_id="lesson-again"
                onclick={dispatch.on(LessonMsg::Press(Press::Go(view.step)))}>
                { t.t(key!("lesson-again")) }
            </Button>
        </p>
    }
}
