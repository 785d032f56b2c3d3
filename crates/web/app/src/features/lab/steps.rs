//! A list of moments of a run. A click on one shows it on the stage.

use app_logic::{features::lab::LabMsg, text::format::format_seconds};
use i18n::message;
use lab_protocol::view::Step;
use yew::prelude::*;

use super::{evidence::StepEvidence, source::SourceExcerpt};
use crate::hooks::{use_dispatch, use_translation};

#[derive(Properties, PartialEq)]
pub(super) struct StepsProps {
    pub(super) steps: Vec<Step>,
    /// The test ID of each step's button.
    #[prop_or_default]
    pub(super) test_id: Option<AttrValue>,
    #[prop_or_default]
    pub(super) is_numbered: bool,
}

#[function_component]
pub(super) fn Steps(props: &StepsProps) -> Html {
    let t = use_translation();
    let dispatch = use_dispatch();
    let steps = props.steps.iter().map(|step| {
        let class = classes!(
            "steps__step",
            step.is_proof.then_some("steps__step--proof"),
            step.is_selected.then_some("steps__step--selected"),
        );
        html! {
            <li {class}>
                if let Some(us) = step.us {
                    <button type="button" class="steps__header" data-testid={&props.test_id}
                        aria-current={step.is_selected.then_some("true")}
                        title={t.t(message!("moment-label", time = format_seconds(us)))}
                        onclick={dispatch.on(LabMsg::Seek(us, step.server))}>
                        <b>{ t.format_arg(&step.title) }</b><time>{ format_seconds(us) }</time>
                    </button>
                } else {
                    <p class="steps__header"><b>{ t.format_arg(&step.title) }</b></p>
                }
                if let Some(evidence) = &step.evidence {
                    <StepEvidence evidence={evidence.clone()} />
                }
                if let Some(quote) = &step.quote {
                    <SourceExcerpt quote={quote.clone()} />
                }
            </li>
        }
    });
    html! {
        <ol class={classes!("steps", (!props.is_numbered).then_some("steps--plain"))}>
            { for steps }
        </ol>
    }
}
