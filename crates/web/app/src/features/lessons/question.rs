//! The question of a step, and the reader's prediction.

use app_logic::{features::lessons::LessonMsg, text::localize};
use i18n::{Key, key};
use protocol::lesson::{Answer, Press};
use ui::{Icon, RichText};
use yew::prelude::*;

use super::panel::StepProps;
use crate::hooks::{Translator, use_dispatch, use_translation};

/// The possible answers. Nothing here says which one is right, because the experiment does.
#[component]
pub(super) fn Question(StepProps { view }: &StepProps) -> Html {
    let t = use_translation();
    let dispatch = use_dispatch();
    html! {
        <div class="lesson__answers" role="group" aria-label={t.t(key!("lesson-predict"))}>
            for (position, answer) in view.answers.iter().enumerate() {
                <button type="button" class="answer" data-testid="lesson-answer"
                    data-answer={position.to_string()}
                    aria-pressed={(view.chosen == Some(position)).to_string()}
                    onclick={dispatch.on(LessonMsg::Press(Press::Answer(position)))}>
                    <span><RichText text={localize(&t, &answer.text)} /></span>
                </button>
            }
        </div>
    }
}

#[derive(Properties, PartialEq)]
pub(super) struct PredictionProps {
    pub(super) answer: Answer,
}

/// The reader's answer to an earlier question, beside what the cluster has done.
#[component]
pub(super) fn Prediction(PredictionProps { answer }: &PredictionProps) -> Html {
    let t = use_translation();
    html! {
        <p class={classes!("answer", mark_class(answer))}
            data-testid="lesson-prediction">
            <Mark is_correct={answer.correct} />
            <span>
                <b>{ t.t(key!("lesson-prediction")) }</b>{ " " }
                <RichText text={localize(&t, &answer.text)} />
                <span class="answer__feedback">
                    <RichText text={localize(&t, &answer.feedback)} />
                </span>
            </span>
        </p>
    }
}

/// What a screen reader says about the prediction, because it does not announce the mark.
pub(super) fn spoken_prediction(t: &Translator, answer: &Answer) -> String {
    let label = t.t(key!("lesson-prediction"));
    format!("{label} {}. {}", t.t(verdict(answer.correct)), localize(t, &answer.feedback))
}

const fn verdict(is_correct: bool) -> Key {
    if is_correct { key!("lesson-right") } else { key!("lesson-wrong") }
}

const fn mark_class(answer: &Answer) -> &'static str {
    if answer.correct { "answer--right" } else { "answer--wrong" }
}

#[derive(Properties, PartialEq)]
struct MarkProps {
    is_correct: bool,
}

#[component]
fn Mark(props: &MarkProps) -> Html {
    let t = use_translation();
    html! {
        <span class="answer__mark" role="img" aria-label={t.t(verdict(props.is_correct))}>
            <Icon name={if props.is_correct { "check" } else { "x" }} />
        </span>
    }
}
