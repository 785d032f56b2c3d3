use app_logic::{
    features::playback::{PastKind, PastView, PlayerMsg},
    text::format::format_seconds,
};
use i18n::{key, message};
use ui::Button;
use yew::prelude::*;

use crate::hooks::{use_dispatch, use_selector, use_translation};

/// Says that the past is displayed. In a sandbox or an embed, it also leads back to the present.
/// The way back to the user's own cluster is in the top bar.
#[component]
pub fn PastActions() -> Html {
    let t = use_translation();
    let dispatch = use_dispatch();
    let Some(past) = *use_selector(PastView::new) else {
        return Html::default();
    };
    let seconds = format_seconds(past.before_end_us);
    let description = match past.kind {
        PastKind::Rewound => t.t(message!("past-title", seconds)),
        PastKind::BeforeReload => t.t(key!("past-reload")),
        PastKind::Recording => t.t(message!("past-recording", seconds)),
    };
    html! {
        <div class="past-actions" role="group" aria-label={description.clone()} data-testid="past"
            data-now={past.now.get().to_string()} data-seeking={past.is_seeking.to_string()}>
            if past.kind == PastKind::BeforeReload {
                <span class="past-actions__note" title={t.t(key!("past-reload-note"))}>
                    { description.clone() }
                </span>
            }
            if past.has_own_present {
                <Button small=true class="past-actions__live" test_id="past-live"
                    title={description} onclick={dispatch.on(PlayerMsg::GoLive)}>
                    { t.t(key!("past-live")) }
                </Button>
            }
        </div>
    }
}
