//! The buttons beside the caption.

use app_logic::{
    commands,
    features::{
        caption::{Offer, ReportMsg},
        playback::TimeMsg,
        side_panel::{SidePanelMsg, Tab},
    },
};
use yew::prelude::*;

use crate::{
    features::{commands::CommandButton, steps::StepsButton},
    hooks::{use_dispatch, use_selector, use_translation},
    ui::{Button, IconButton},
};

#[derive(Properties, PartialEq)]
pub(super) struct OfferButtonsProps {
    pub(super) offer: Offer,
}

#[function_component]
pub(super) fn OfferButtons(&OfferButtonsProps { offer }: &OfferButtonsProps) -> Html {
    let t = use_translation();
    let dispatch = use_dispatch();

    match offer {
        Offer::Recovery => html! {
            <CommandButton command={commands::RECOVER.command()} small=true />
        },
        Offer::Violation => html! {
            <>
                <Button
                    small=true
                    test_id="banner-why"
                    onclick={dispatch.on(SidePanelMsg::Open(Tab::Checks))}
                >
                    { t.t("banner-why") }
                </Button>
                <Button small=true test_id="banner-go-on"
                    onclick={dispatch.on(TimeMsg::PlayOrPause)}>
                    { t.t("verdict-go-on") }
                </Button>
            </>
        },
    }
}

/// The buttons for the result of the user's latest action.
#[function_component]
pub(super) fn ReportButtons() -> Html {
    let t = use_translation();
    let dispatch = use_dispatch();
    let has_changes = use_selector(|model| model.caption.can_show_changes(&model.session));
    let subject = use_selector(|model| model.caption.subject(&model.session));
    let can_replay = use_selector(|model| {
        model.caption.shown_report(&model.session).is_some_and(|report| report.failure.is_none())
    });

    html! {
        <>
            if let Some(subject) = (*subject).clone() {
                <StepsButton {subject} />
            }
            if *has_changes {
                <Button
                    small=true
                    test_id="report-changes"
                    onclick={dispatch.on(ReportMsg::ShowChanges)}
                >
                    { t.t("caption-changes") }
                </Button>
            }
            if *can_replay {
                <Button
                    small=true
                    icon="earlier"
                    title={t.t("caption-replay-hint")}
                    test_id="report-replay"
                    onclick={dispatch.on(ReportMsg::Replay)}
                >
                    { t.t("caption-replay-button") }
                </Button>
            }
            <IconButton
                icon="x"
                small=true
                label={t.t("caption-dismiss")}
                test_id="report-close"
                onclick={dispatch.on(ReportMsg::Close)}
            />
        </>
    }
}
