//! One event in a chain of events.

use app_logic::{features::playback::PlayerMsg, text::format::format_seconds};
use i18n::key;
use protocol::Goal;
use types::time::VirtualTime;
use yew::prelude::*;

use crate::hooks::{use_dispatch, use_translation};

#[derive(Properties, PartialEq)]
pub(super) struct CauseProps {
    /// The subject of `text`, unless that is a whole sentence.
    #[prop_or_default]
    pub actor: Option<AttrValue>,
    pub text: AttrValue,
    pub at: VirtualTime,
    /// Where a click on the time seeks to.
    pub goal: Goal,
}

/// An item of an `<ol class="causes">`.
#[component]
pub(super) fn Cause(props: &CauseProps) -> Html {
    let t = use_translation();
    let dispatch = use_dispatch();
    html! {
        <li class="causes__item">
            <span>
                if let Some(actor) = &props.actor {
                    <b>{ actor }</b>{ " " }
                }
                { &props.text }
            </span>
            <button type="button" class="causes__time" title={t.t(key!("cause-go"))}
                data-testid="cause-time" onclick={dispatch.on(PlayerMsg::GoTo(props.goal))}>
                { format_seconds(props.at.get()) }{ " s" }
            </button>
        </li>
    }
}
