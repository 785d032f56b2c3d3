//! The bar at the bottom of the stage while the user is viewing an earlier point in time.

use protocol::Goal;
use yew::prelude::*;

use crate::{
    i18n::format::format_seconds,
    update::PastMsg,
    view::{
        context::{ViewContext, bool_attr},
        icons::icon,
    },
};

/// Renders the bar that shows how far back in time the view is, with buttons to go to the previous
/// event, the next event and the present.
pub fn render_time_travel_bar(cx: ViewContext<'_>) -> Html {
    let (Some(past), Some(frame)) = (&cx.state.past, &cx.state.frame) else {
        return Html::default();
    };
    // Runs of the user's servers cannot be branched, and their top bar already has these buttons.
    if cx.state.lab_run.is_some() {
        return Html::default();
    }
    let ago = past.live.now.since(frame.now);
    let is_reload = cx.state.shows_state_before_reload();
    let note = if is_reload { "past-reload-note" } else { "past-note" };
    // A narrow bar only has space for the time offset.
    let (title, live) = match (past.is_recording(), cx.state.window.small) {
        (true, true) if ago == 0 => ("timeline-end", "close"),
        (true, true) => ("past-ago", "close"),
        (true, false) if ago == 0 => ("past-file-end", "past-close"),
        (true, false) => ("past-file", "past-close"),
        (false, true) => ("past-ago", "past-live"),
        (false, false) if is_reload => ("past-reload", "past-live"),
        (false, false) => ("past-title", "past-live"),
    };
    let beside =
        |id: &'static str, icon_name: &'static str, key: &str, sign_key: &str, to: Goal| {
            let text = cx.t(key);
            html! {
                <button type="button" class="ib sm" data-testid={id} aria-label={text.clone()}
                    title={format!("{text} ({sign_key})")}
                    onclick={cx.on(PastMsg::GoTo(to))}>{ icon(icon_name) }</button>
            }
        };
    html! {
        <div class="past-bar" data-testid="past" data-now={frame.now.get().to_string()}
            data-moving={bool_attr(cx.state.is_seeking())} role="group"
            aria-label={cx.t("past-label")}>
            <p>
                <b>{ cx.tr(title, [("seconds", format_seconds(ago).into())]) }</b>
                if !past.is_recording() { <span>{ cx.t(note) }</span> }
            </p>
            { beside("past-back", "earlier", "past-back", ",", Goal::Back) }
            { beside("past-forward", "step", "past-forward", ".", Goal::Forward) }
            <button type="button" class="btn" data-testid="past-branch"
                title={cx.t("past-branch-more")} onclick={cx.on(PastMsg::Branch)}>
                { icon("move") }{ cx.t("past-branch") }
            </button>
            <button type="button" class="btn primary" data-testid="past-live"
                onclick={cx.on(PastMsg::GoLive)}>{ cx.t(live) }<kbd>{ "End" }</kbd></button>
        </div>
    }
}
