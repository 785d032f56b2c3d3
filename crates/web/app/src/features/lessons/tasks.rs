//! The buttons for what a step asks the reader to do.

use app_logic::features::lessons::{LessonMsg, TaskButton, TaskState};
use i18n::key;
use protocol::lesson::{Press, StepState};
use yew::prelude::*;

use super::panel::StepProps;
use crate::{
    hooks::{use_dispatch, use_translation},
    ui::{Button, Variant},
};

/// One button for each task, of which the next one is highlighted.
#[function_component]
pub(super) fn Tasks(StepProps { view }: &StepProps) -> Html {
    let t = use_translation();
    let dispatch = use_dispatch();
    let StepState::Open { is_scripted, is_late } = view.state else {
        return Html::default();
    };
    let press = |press| dispatch.on(LessonMsg::Press(press));
    let tasks = TaskButton::all(view).into_iter().enumerate().map(|(nth, task)| {
        let (variant, reason) = match task.state {
            TaskState::Done => (Variant::Quiet, Some(key!("lesson-task-done"))),
            TaskState::Ready => (Variant::Primary, None),
            TaskState::Waiting => (Variant::Default, Some(key!("lesson-task-waiting"))),
        };
        let class = classes!("lesson__task", reason.map(|_| "lesson__task--disabled"));
        html! {
            <Button {class} {variant} icon={task.icon}
                test_id={if reason.is_none() { "lesson-task-ready" } else { "lesson-task" }}
                disabled_reason={reason.map(|key| AttrValue::from(t.t(key)))}
                onclick={press(Press::Task(nth))}>
                { t.translate(&task.label) }
            </Button>
        }
    });
    html! {
        <div class="lesson__tasks" role="group" aria-label={t.t(key!("lesson-tasks"))}>
            { for tasks }
            if view.tasks.is_empty() {
                <Button test_id="lesson-do" variant={Variant::Primary} icon="play"
                    disabled={is_scripted} onclick={press(Press::DoIt)}>
                    { t.t(key!("lesson-play")) }
                </Button>
            } else {
                <Button test_id="lesson-do" variant={Variant::Quiet} disabled={is_scripted}
                    onclick={press(Press::DoIt)}>
                    { t.t(key!("lesson-do")) }
                </Button>
            }
            if is_late {
                <p class="lesson__late" role="status">
                    { t.t(key!("lesson-late")) }
                    <Button small=true test_id="lesson-again" onclick={press(Press::Go(view.step))}>
                        { t.t(key!("lesson-again")) }
                    </Button>
                </p>
            }
        </div>
    }
}
