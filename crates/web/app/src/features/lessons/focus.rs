//! Keeps the keyboard focus on what the step asks for, so that Enter alone completes a lesson.

use protocol::lesson::{LessonView, StepState};
use ui::{browser, focus};
use yew::prelude::*;

/// The controls that lead through a lesson. If the reader is on any other, the focus stays there.
const GUIDED_CONTROLS: &str =
    ".lesson__body, .lesson__answers *, .lesson__tasks *, [data-testid=lesson-next]";

#[hook]
pub(super) fn use_guided_focus(view: &LessonView, is_off_script: bool) {
    let wanted = if is_off_script { Some("lesson-again") } else { wanted_control(view) };
    let is_new_lesson = use_mut_ref(|| true);
    use_effect_with((wanted, view.step, view.tasks_done), move |&(wanted, ..)| {
        let is_guided = browser::focused_element()
            .is_none_or(|control| control.matches(GUIDED_CONTROLS) == Ok(true));
        if (is_new_lesson.replace(false) || is_guided) && browser::may_take_focus() {
            // The last lesson has no link to another one.
            let _ = wanted.is_none_or(focus::move_to) || focus::move_to("lesson-step");
        }
    });
}

/// The test ID of the control to press next, or `None` while the reader only has to watch.
fn wanted_control(view: &LessonView) -> Option<&'static str> {
    Some(match view.state {
        StepState::Playing => return None,
        StepState::Preparing => "lesson-step",
        _ if view.is_unanswered() => "lesson-answer",
        _ if view.tasks_done < view.tasks.len() => "lesson-task-ready",
        _ if view.is_summary() => "lesson-after",
        _ => "lesson-next",
    })
}
