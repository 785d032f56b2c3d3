//! The button that opens the steps of an operation.

use app_logic::{features::steps::StepsMsg, run::Capability};
use frames::steps::Subject;
use i18n::key;
use yew::prelude::*;

use crate::hooks::{use_dispatch, use_selector, use_translation};

#[derive(Properties, PartialEq)]
pub struct StepsButtonProps {
    pub subject: Subject,
}

#[function_component]
pub fn StepsButton(props: &StepsButtonProps) -> Html {
    let t = use_translation();
    let dispatch = use_dispatch();
    // Only our own stores report their steps.
    if *use_selector(|page| !page.session.can(Capability::Internals)) {
        return Html::default();
    }
    html! {
        <button type="button" class="why-button" data-testid="steps-open"
            onclick={dispatch.on(StepsMsg::Open(props.subject.clone()))}>
            { t.t(key!("steps-title")) }
        </button>
    }
}
