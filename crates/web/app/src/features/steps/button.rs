//! The button that opens the steps of an operation.

use app_logic::features::steps::StepsMsg;
use frames::steps::Subject;
use i18n::key;
use yew::prelude::*;

use crate::hooks::{use_dispatch, use_translation};

#[derive(Properties, PartialEq)]
pub struct StepsButtonProps {
    pub subject: Subject,
}

#[component]
pub fn StepsButton(props: &StepsButtonProps) -> Html {
    let t = use_translation();
    let dispatch = use_dispatch();
    html! {
        <button type="button" class="steps-button" data-testid="steps-open"
            onclick={dispatch.on(StepsMsg::Open(props.subject.clone()))}>
            { t.t(key!("steps-title")) }
        </button>
    }
}
