//! *Back* and *Next*, for every run that has stages.

use app_logic::features::playback::PlayerMsg;
use yew::prelude::*;

use crate::{
    hooks::{use_dispatch, use_selector, use_translation},
    ui::Button,
};

#[function_component]
pub fn StageButtons() -> Html {
    let t = use_translation();
    let dispatch = use_dispatch();
    let Some(position) = *use_selector(|page| page.session.stage_position()) else {
        return Html::default();
    };
    let number = position.current.map(|index| index + 1);
    let text = number.map(|number| {
        t.tr("player-position", [("current", number.into()), ("count", position.count.into())])
    });
    // The buttons stay focusable at either end, so that the keyboard does not lose its place.
    html! {
        <div class="stage-buttons" role="group" aria-label={t.t("player-stages")}>
            <Button test_id="player-back" onclick={dispatch.on(PlayerMsg::Back)}
                    disabled_reason={(!position.has_previous).then(|| t.t("player-at-first"))}>
                { t.t("player-back") }
            </Button>
            <span class="stage-buttons__position" data-testid="player-position"
                  data-stage={number.map(|number| number.to_string())}>
                { text }
            </span>
            <Button test_id="player-next" onclick={dispatch.on(PlayerMsg::Next)}
                    disabled_reason={(!position.has_next).then(|| t.t("player-at-last"))}>
                { t.t("player-next") }
            </Button>
        </div>
    }
}
