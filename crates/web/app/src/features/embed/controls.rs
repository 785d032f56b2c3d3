use app_logic::{
    Msg,
    features::{
        embed::{Figure, FullPage, HostMsg, Shows, reset_figure},
        playback::{PlaybackMsg, PlayerMsg},
    },
};
use i18n::key;
use ui::{Button, Icon, Variant};
use yew::prelude::*;

use crate::{
    features::playback::{
        PastActions, PlayButton, RunStatus, Slowdown, SpeedButton, WaypointButtons,
    },
    hooks::{use_dispatch, use_selector, use_translation},
    platform::links,
};

#[derive(Properties, PartialEq)]
pub(super) struct FigureControlsProps {
    /// Whether to offer *Back*, *Next* and *Reset*.
    pub has_steps: bool,
    pub has_speed: bool,
}

/// The row below a figure. Only a still one lacks the play button, because others may start paused.
#[component]
pub(super) fn FigureControls(
    &FigureControlsProps { has_steps, has_speed }: &FigureControlsProps,
) -> Html {
    let t = use_translation();
    let dispatch = use_dispatch();
    let is_open = *use_selector(|page| page.session.is_open());
    let reset = use_selector(reset_figure);
    let has_waypoints = *use_selector(|page| page.session.waypoint_position().is_some());
    let is_figure = *use_selector(|page| page.session.shows_figure());
    let is_still = *use_selector(Figure::is_still);
    if is_still {
        return html! {
            <footer class="figure-controls">
                <div class="figure-controls__end"><Explore /></div>
            </footer>
        };
    }
    html! {
        <footer class="figure-controls">
            <PlayButton labeled=true />
            if has_steps && has_waypoints {
                <WaypointButtons />
            } else if has_steps {
                <Button test_id="past-back" disabled={!is_open}
                    onclick={dispatch.on(PlayerMsg::GoTo(protocol::Goal::Back))}>
                    { t.t(key!("player-back")) }
                </Button>
                <Button test_id="transport-step" disabled={!is_open}
                    onclick={dispatch.on(PlaybackMsg::Step)}>
                    { t.t(key!("player-next")) }
                </Button>
            }
            if !is_figure {
                <PastActions />
            }
            <Slowdown />
            <RunStatus />
            <div class="figure-controls__end">
                if has_speed {
                    <SpeedButton compact=true />
                }
                if has_steps {
                    <Button variant={Variant::Quiet} icon="restart" test_id="do-reset"
                        label={t.t(key!("figure-reset"))}
                        onclick={dispatch.on(Msg::clone(&reset))}>
                        <span class="figure-controls__label">{ t.t(key!("figure-reset")) }</span>
                    </Button>
                }
                <Explore />
            </div>
        </footer>
    }
}

/// The link to a full page that shows the same as the embed.
#[component]
fn Explore() -> Html {
    let t = use_translation();
    let dispatch = use_dispatch();
    let target = use_selector(FullPage::new);
    let needs_run = match target.shows {
        Shows::Screen => false,
        Shows::ScreenOnSameSite => !links::shares_storage_with_tabs(),
        Shows::Start => true,
    };
    let onclick = Callback::from(move |click: MouseEvent| {
        // The right button opens a menu.
        if needs_run && click.button() != 2 && links::open_tab() {
            click.prevent_default();
            dispatch.send(HostMsg::Explore);
        }
    });
    html! {
        <a class="button button--quiet" href={target.url.clone()} target="_blank" rel="noopener"
            aria-label={t.t(key!("figure-explore"))} title={t.t(key!("figure-explore-more"))}
            data-testid="open-full" onauxclick={&onclick} {onclick}>
            <Icon name="full" />
            <span class="figure-controls__label">{ t.t(key!("figure-explore")) }</span>
        </a>
    }
}
