//! The button beside the caption.

use app_logic::{
    Msg, commands,
    features::{
        caption::Offer,
        playback::PlayerMsg,
        side_panel::{SidePanelMsg, Tab},
    },
};
use i18n::{key, message};
use ui::Button;
use yew::prelude::*;

use crate::{
    features::{commands::CommandButton, steps::StepsButton},
    hooks::{use_dispatch, use_translation},
};

#[derive(Properties, PartialEq)]
pub(super) struct OfferButtonProps {
    pub(super) offer: Offer,
}

#[component]
pub(super) fn OfferButton(OfferButtonProps { offer }: &OfferButtonProps) -> Html {
    let t = use_translation();
    let dispatch = use_dispatch();

    match offer {
        Offer::Steps(subject) => html! { <StepsButton subject={subject.clone()} /> },
        Offer::Restart(store) => html! {
            <Button small=true icon="restart" test_id="caption-restart"
                onclick={dispatch.on(Msg::Run(commands::START.on(*store)))}>
                { t.t(message!("prompt-restart", store = store.to_string())) }
            </Button>
        },
        Offer::Heal => html! {
            <Button small=true icon="heal" test_id="caption-heal"
                onclick={dispatch.on(Msg::Run(commands::HEAL.command()))}>
                { t.t(key!("caption-heal")) }
            </Button>
        },
        Offer::StartOver { earlier } => html! {
            <>
                if let Some(earlier) = *earlier {
                    <Button small=true test_id="caption-rewind"
                        onclick={dispatch.on(PlayerMsg::Scrub(earlier))}>
                        { t.t(key!("outage-rewind")) }
                    </Button>
                }
                <CommandButton command={commands::RESET.command()} small=true />
            </>
        },
        Offer::Violation => html! {
            <>
                <Button
                    small=true
                    test_id="banner-why"
                    onclick={dispatch.on(SidePanelMsg::Open(Tab::Checks))}
                >
                    { t.t(key!("banner-why")) }
                </Button>
                <Button small=true test_id="banner-go-on"
                    onclick={dispatch.on(PlayerMsg::PlayOrPause)}>
                    { t.t(key!("verdict-go-on")) }
                </Button>
            </>
        },
    }
}
