//! Read-only indicators of virtual time.

use app_logic::{
    features::playback,
    text::{
        format::{format_measured_speed, format_seconds, format_speed},
        variants::describe_pending_io,
    },
};
use i18n::{key, message};
use ui::{Announcement, Icon};
use yew::prelude::*;

use crate::hooks::{use_selector, use_translation};

/// The displayed virtual time.
#[component]
pub fn Clock() -> Html {
    let t = use_translation();
    let now_us = *use_selector(|page| page.session.frame().map_or(0, |frame| frame.now.get()));
    // Tests compare positions by these, because several events can share a time.
    let event = *use_selector(|page| page.session.frame().map(|frame| frame.event));
    let run_hash = *use_selector(|page| page.session.frame().map(|frame| frame.run_hash));
    html! {
        <span class="clock" title={t.t(key!("clock-virtual"))}>
            <span data-testid="clock" data-event={event.map(|event| event.to_string())}
                data-run-hash={run_hash.map(|hash| format!("{hash:016x}"))}>
                { format_seconds(now_us) }
            </span>
            { " s" }
        </span>
    }
}

/// Tells screen readers whether time runs.
#[component]
pub fn RunStatus() -> Html {
    let t = use_translation();
    let status = *use_selector(playback::RunStatus::new);
    let label = match status {
        playback::RunStatus::Live => key!("run-status-live"),
        playback::RunStatus::Replay => key!("run-status-replay"),
        playback::RunStatus::Paused => key!("run-status-paused"),
        playback::RunStatus::Loading => key!("run-status-loading"),
        playback::RunStatus::Stopped => key!("run-status-stopped"),
    };
    html! {
        <span class="contents" data-testid="live-pill" data-state={status.name()}>
            <Announcement text={t.t(label)} />
        </span>
    }
}

/// A notice that virtual time runs slower than requested.
#[component]
pub fn Slowdown() -> Html {
    let t = use_translation();
    let slowdown =
        use_selector(|page| page.session.slowdown().map(|slow| (slow, page.session.speed())));
    let Some((slow, requested)) = *slowdown else {
        return Html::default();
    };
    let reached = format_measured_speed(slow.permille);
    let text = match slow.held_by {
        Some(io) => t.translate(&describe_pending_io(io)),
        None => t.t(message!("slow", reached = reached.clone())),
    };
    let title = t.t(message!("slow-explained", reached, asked = format_speed(requested)));
    html! {
        <span class="slowdown" data-testid="slow" {title}><Icon name="warn" />{ text }</span>
    }
}
