//! The question of a step, and the reader's prediction.

use app_logic::{features::lessons::LessonMsg, text::localize};
use i18n::key;
use protocol::lesson::{Answer, Press};
use yew::prelude::*;

use super::{panel::StepProps, rich_text::RichText};
use crate::{
    hooks::{use_dispatch, use_reveal, use_translation},
    ui::Icon,
};

/// The possible answers. Choosing one marks it, marks the right one, and shows the feedback.
#[function_component]
pub(super) fn Question(StepProps { view }: &StepProps) -> Html {
    let t = use_translation();
    let dispatch = use_dispatch();
    let chosen = view.chosen_answer();
    let feedback = use_reveal(chosen.cloned());
    let answers = view.answers.iter().enumerate().map(|(position, answer)| {
        let is_chosen = chosen == Some(answer);
        let is_marked = is_chosen || chosen.is_some() && answer.correct;
        let class = match chosen {
            None => None,
            Some(_) if is_marked => Some(mark_class(answer)),
            Some(_) => Some("answer--other"),
        };
        html! {
            <button type="button" class={classes!("answer", class)} data-testid="lesson-answer"
                data-answer={position.to_string()} aria-pressed={is_chosen.to_string()}
                onclick={dispatch.on(LessonMsg::Press(Press::Answer(position)))}>
                if is_marked {
                    <Mark is_correct={answer.correct} />
                }
                <span>
                    if is_chosen {
                        <b>{ t.t(key!("lesson-your-answer")) }</b>{ " " }
                    }
                    <RichText text={localize(&t, &answer.text)} />
                </span>
            </button>
        }
    });
    html! {
        <>
            <div class="lesson__answers" role="group" aria-label={t.t(key!("lesson-predict"))}>
                { for answers }
            </div>
            if let Some(answer) = chosen {
                <p ref={feedback} data-testid="lesson-reply">
                    <RichText text={localize(&t, &answer.feedback)} />
                </p>
            }
        </>
    }
}

#[derive(Properties, PartialEq)]
pub(super) struct PredictionProps {
    pub(super) answer: Answer,
}

/// The reader's answer to an earlier question, to compare with what the cluster does.
#[function_component]
pub(super) fn Prediction(PredictionProps { answer }: &PredictionProps) -> Html {
    let t = use_translation();
    html! {
        <p class={classes!("answer", "answer--earlier", mark_class(answer))}
            data-testid="lesson-prediction">
            <Mark is_correct={answer.correct} />
            <span>
                <b>{ t.t(key!("lesson-prediction")) }</b>{ " " }
                <RichText text={localize(&t, &answer.text)} />
            </span>
        </p>
    }
}

const fn mark_class(answer: &Answer) -> &'static str {
    if answer.correct { "answer--right" } else { "answer--wrong" }
}

#[derive(Properties, PartialEq)]
struct MarkProps {
    is_correct: bool,
}

#[function_component]
fn Mark(props: &MarkProps) -> Html {
    let t = use_translation();
    html! {
        <span class="answer__mark" role="img"
            aria-label={t.t(if props.is_correct {
                key!("lesson-right")
            } else {
                key!("lesson-wrong")
            })}>
            <Icon name={if props.is_correct { "check" } else { "x" }} />
        </span>
    }
}
