//! The buttons that start, pause and step virtual time.

use app_logic::features::playback::{PlaybackMsg, PlayerMsg};
use i18n::key;
use ui::{Icon, IconButton};
use yew::prelude::*;

use crate::hooks::{use_dispatch, use_selector, use_translation};

#[derive(Properties, PartialEq)]
pub struct PlayButtonProps {
    /// Whether to show the label beside the icon.
    #[prop_or_default]
    pub labeled: bool,
}

#[component]
pub fn PlayButton(&PlayButtonProps { labeled }: &PlayButtonProps) -> Html {
    let t = use_translation();
    let dispatch = use_dispatch();
    let is_open = *use_selector(|page| page.session.is_open());
    let is_running = *use_selector(|page| page.session.is_running());
    let label = t.t(if is_running { key!("transport-pause") } else { key!("transport-play") });
    html! {
        <button type="button" class="button button--primary play-button" disabled={!is_open}
            title={format!("{label} (Space)")} aria-label={label.clone()}
            data-testid="transport-play"
            data-running={is_running.to_string()} onclick={dispatch.on(PlayerMsg::PlayOrPause)}>
            <Icon name={if is_running { "pause" } else { "play" }} />
            <span class={if labeled { "play-button__label" } else { "visually-hidden" }}>
                { label }
            </span>
        </button>
    }
}

/// Advances by one event, in the present or in the past.
#[component]
pub fn StepButton() -> Html {
    let t = use_translation();
    let dispatch = use_dispatch();
    let is_open = *use_selector(|page| page.session.is_open());
    html! {
        <IconButton icon="step" label={t.t(key!("transport-step"))}
            test_id="transport-step" disabled={!is_open} onclick={dispatch.on(PlaybackMsg::Step)} />
    }
}
