//! The layout for narrow windows: the stage, tabbed panels, and the playback controls below them.

use yew::prelude::*;

use crate::{
    state::page::{Overlay, Panel},
    update::{DockMsg, Msg},
    view::{
        button::{button, icon_button},
        context::ViewContext,
        dock::{self, client, feed, lanes, log, operations},
        icons::icon,
        inspector, lesson,
        overlay::banner,
        ruler, run_heading, stage, toolbar, topbar, verdict, welcome,
    },
};

/// Renders the mobile page.
pub fn render_mobile_page(cx: ViewContext<'_>) -> Html {
    let card = verdict::render_panel(cx).or_else(|| welcome::render_welcome(cx));
    let frame = cx.state.frame.as_ref();
    let has_regions = frame.is_some_and(|frame| frame.regions.len() > 1);
    html! {
        <div class="mobile">
            <header class="mo-top">
                { topbar::cluster_button(cx) }
                <span class="spacer"></span>
                { topbar::render_status_pill(cx) }
            </header>
            { banner::render_banner(cx) }
            { run_heading::render_heading(cx) }
            // A recording is read-only, and its caption needs the toolbar's height.
            if !cx.state.shows_recording() {
                { toolbar::render_toolbar(cx, ruler::render_key_space(cx)) }
            } else if has_regions || cx.state.overlay.as_ref().is_some_and(is_key_space_menu) {
                { ruler::render_key_space(cx) }
            }
            { stage::render_stage(cx) }
            { super::report::render_report(cx) }
            <section class="mo-dock" aria-label={cx.t("panels-label")}>
                { render_tabs(cx, card.is_none()) }
                <div class="mo-panel">
                    if cx.state.lessons.has_unseen_step { { render_step_done_prompt(cx) } }
                    { card.unwrap_or_else(|| render_panel(cx)) }
                </div>
            </section>
            { render_bottom_bar(cx) }
        </div>
    }
}

const fn is_key_space_menu(overlay: &Overlay) -> bool {
    matches!(overlay, Overlay::RegionMenu | Overlay::SchedulerMenu)
}

/// Renders the panel tabs. No tab is selected if `shown` is false, which means that a check result
/// or the welcome card covers the panels.
fn render_tabs(cx: ViewContext<'_>, shown: bool) -> Html {
    let selected = shown.then_some(cx.state.dock.panel);
    let tab = |panel, id, key| dock::render_tab(cx.ui, panel, id, key, Some(panel) == selected);
    let side = match cx.state.shown_test() {
        Some(_) => "course-tab",
        None => "lesson-label",
    };
    html! {
        <div class="tabs mo-tabs" role="tablist" aria-label={cx.t("panels-label")}>
            if cx.state.has_side_panel() {
                { tab(Panel::Lesson, "mobile-tab-lesson", side) }
            }
            { tab(Panel::Timeline, "mobile-tab-timeline", "timeline-title") }
            { tab(Panel::Log, "mobile-tab-log", "log-title") }
            { tab(Panel::Inspect, "mobile-tab-inspect", "panel-inspect") }
            { tab(Panel::Client, "mobile-tab-client", "client-title") }
            { tab(Panel::Events, "mobile-tab-events", "feed-title") }
        </div>
    }
}

/// A prompt to return to the lesson after its step was completed in another panel.
fn render_step_done_prompt(cx: ViewContext<'_>) -> Html {
    html! {
        <p class="ls-news" role="status">
            { icon("check") }{ cx.t("lesson-done") }
            { button(cx, "btn sm primary", "lesson-news", "", "lesson-go-on",
                DockMsg::Panel(Panel::Lesson)) }
        </p>
    }
}

fn render_panel(cx: ViewContext<'_>) -> Html {
    match cx.state.dock.panel {
        Panel::Lesson if cx.state.has_side_panel() => lesson::render_lesson_panel(cx),
        Panel::Timeline | Panel::Lesson => lanes::render_lanes(cx),
        Panel::Events => html! {
            <><div class="fd-head">{ feed::render_filters(cx) }</div>{ feed::render_feed(cx) }</>
        },
        Panel::Log => log::render_matrix(cx, 10),
        Panel::Inspect => inspector::render_inspector(cx),
        Panel::Client => html! {
            <div class="mo-client">
                { client::render_client_form(cx) }{ operations::render_operations(cx) }
            </div>
        },
    }
}

fn render_bottom_bar(cx: ViewContext<'_>) -> Html {
    html! {
        <footer class="mo-bar">
            <div class="mo-line">
                { topbar::render_clock(cx) }{ topbar::render_slowdown_note(cx) }
                if cx.state.dock.panel == Panel::Timeline { { lanes::render_message_filter(cx) } }
                if !cx.state.should_hide_verdicts() { { verdict::render_check_chips(cx) } }
            </div>
            <div class="mo-btns">
                { icon_button(cx, "ib", "search-open", "search", cx.t("search-title"),
                    Msg::Open(Overlay::Search)) }
                { topbar::step_button(cx) }
                { topbar::play_button(cx) }
                { topbar::settings_button(cx) }
                { topbar::speed_cycle_button(cx) }
            </div>
        </footer>
    }
}
