use app_logic::{
    features::playback::{PastKind, PastMsg, PastView},
    text::format::format_seconds,
};
use yew::prelude::*;

use crate::{
    hooks::{use_dispatch, use_selector, use_translation},
    ui::Button,
};

#[derive(Properties, PartialEq)]
pub struct PastActionsProps {
    /// Whether to offer *Continue from here*.
    pub can_branch: bool,
}

/// The ways out of the past: back to the present, or into a new run from the displayed moment.
#[function_component]
pub fn PastActions(&PastActionsProps { can_branch }: &PastActionsProps) -> Html {
    let t = use_translation();
    let dispatch = use_dispatch();
    let Some(past) = *use_selector(PastView::new) else {
        return Html::default();
    };
    let seconds = [("seconds", format_seconds(past.before_end_us).into())];
    let description = match past.kind {
        PastKind::Rewound => t.tr("past-title", seconds),
        PastKind::BeforeReload => t.t("past-reload"),
        PastKind::Recording | PastKind::Trace => t.tr("past-recording", seconds),
    };
    html! {
        <div class="past-actions" role="group" aria-label={description.clone()} data-testid="past"
            data-now={past.now.get().to_string()} data-moving={past.is_seeking.to_string()}>
            if past.kind == PastKind::BeforeReload && can_branch {
                <span class="past-actions__note" title={t.t("past-reload-note")}>
                    { description.clone() }
                </span>
            } else if past.kind != PastKind::Trace && can_branch {
                <Button small=true test_id="past-branch" title={t.t("past-branch-more")}
                    onclick={dispatch.on(PastMsg::Branch)}>
                    { t.t("past-branch") }
                </Button>
            }
            // The heading of a recording has the button that closes it.
            if matches!(past.kind, PastKind::Rewound | PastKind::BeforeReload) {
                <Button small=true class="past-actions__live" test_id="past-live"
                    title={description} onclick={dispatch.on(PastMsg::GoLive)}>
                    { t.t("past-live") }
                </Button>
            }
        </div>
    }
}
