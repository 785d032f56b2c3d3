//! *Back* and *Next*, for every run that has waypoints.

use app_logic::features::playback::PlayerMsg;
use i18n::{key, message};
use ui::Button;
use yew::prelude::*;

use crate::hooks::{use_dispatch, use_selector, use_translation};

#[component]
pub fn WaypointButtons() -> Html {
    let t = use_translation();
    let dispatch = use_dispatch();
    let Some(position) = *use_selector(|page| page.session.waypoint_position()) else {
        return Html::default();
    };
    let number = position.current.map(|index| index + 1);
    let text = number
        .map(|number| t.t(message!("player-position", current = number, count = position.count)));
    // The buttons stay focusable at either end, so that the keyboard does not lose its place.
    html! {
        <div class="stage-buttons" role="group" aria-label={t.t(key!("player-stages"))}>
            <Button test_id="player-back" onclick={dispatch.on(PlayerMsg::Back)}
                    disabled_reason={(!position.has_previous)
                        .then(|| t.t(key!("player-at-first")))}>
                { t.t(key!("player-back")) }
            </Button>
            <span class="stage-buttons__position" data-testid="player-position"
                  data-stage={number.map(|number| number.to_string())}>
                { text }
            </span>
            <Button test_id="player-next" onclick={dispatch.on(PlayerMsg::Next)}
                    disabled_reason={(!position.has_next).then(|| t.t(key!("player-at-last")))}>
                { t.t(key!("player-next")) }
            </Button>
        </div>
    }
}
