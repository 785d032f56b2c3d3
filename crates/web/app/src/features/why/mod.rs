//! *Why?*: the chain of events that led to a state or an action.

mod cause;
mod dialog;

use app_logic::features::why::WhyMsg;
use frames::WhyTopic;
use i18n::key;
use yew::prelude::*;

use crate::hooks::{use_dispatch, use_translation};

pub use self::{cause::Cause, dialog::WhyDialog};

#[derive(Properties, PartialEq)]
pub struct WhyButtonProps {
    pub topic: WhyTopic,
}

#[function_component]
pub fn WhyButton(props: &WhyButtonProps) -> Html {
    let t = use_translation();
    let dispatch = use_dispatch();
    html! {
        <button type="button" class="why-button" data-testid="why-this"
            aria-haspopup="dialog" onclick={dispatch.on(WhyMsg::Ask(props.topic))}>
            { t.t(key!("why-ask")) }
        </button>
    }
}
