//! Read-only indicators of virtual time.

use app_logic::{
    features::playback,
    text::{
        format::{format_measured_speed, format_seconds, format_speed},
        variants::describe_pending_io,
    },
};
use yew::prelude::*;

use crate::{
    hooks::{use_selector, use_translation},
    ui::Icon,
};

/// The displayed virtual time.
#[function_component]
pub fn Clock() -> Html {
    let t = use_translation();
    let now_us =
        *use_selector(|model| model.session.frame.as_ref().map_or(0, |frame| frame.now.get()));
    html! {
        <span class="clock" title={t.t("clock-virtual")}>
            <span data-testid="clock">{ format_seconds(now_us) }</span>{ " s" }
        </span>
    }
}

/// Tells screen readers whether time runs.
#[function_component]
pub fn RunStatus() -> Html {
    let t = use_translation();
    let status = use_selector(playback::RunStatus::new).name();
    html! {
        <span class="visually-hidden" role="status" data-testid="live-pill" data-state={status}>
            { t.t(&format!("run-status-{status}")) }
        </span>
    }
}

/// A notice that virtual time runs slower than requested.
#[function_component]
pub fn Slowdown() -> Html {
    let t = use_translation();
    let slowdown =
        use_selector(|model| model.session.slowdown().map(|slow| (slow, model.session.speed())));
    let Some((slow, requested)) = *slowdown else {
        return Html::default();
    };
    let reached = format_measured_speed(slow.permille);
    let text = match slow.held_by {
        Some(io) => t.translate(&describe_pending_io(io)),
        None => t.tr("slow", [("reached", reached.clone().into())]),
    };
    let title = t.tr(
        "slow-explained",
        [("reached", reached.into()), ("asked", format_speed(requested).into())],
    );
    html! {
        <span class="slowdown" data-testid="slow" {title}><Icon name="warn" />{ text }</span>
    }
}
