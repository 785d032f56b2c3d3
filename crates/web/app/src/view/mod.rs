//! The UI components. Only [`app::App`] and the submissions page hold application state. The other
//! views are functions that lay out that state and select the props of [memoized](memo) components.

pub mod app;
pub mod button;
pub mod choices;
pub mod command_buttons;
pub mod compare;
pub mod context;
pub mod course;
pub mod dock;
pub mod embed;
pub mod explanation;
pub mod finder;
pub mod icons;
pub mod injected_bugs;
pub mod inspector;
pub mod lab;
pub mod lecture;
pub mod lesson;
pub mod memo;
pub mod mobile;
pub mod open_file;
pub mod overlay;
pub mod presenter;
pub mod report;
pub mod ruler;
pub mod run_heading;
pub mod search;
pub mod select;
pub mod stage;
pub mod status_bar;
mod submissions;
pub mod toolbar;
pub mod topbar;
pub mod verdict;
pub mod violation;
pub mod welcome;
pub mod why;

use context::ViewContext;
use yew::prelude::*;

use crate::{platform::browser, state::Phase};

/// Starts the page.
pub fn start() {
    std::panic::set_hook(Box::new(|info| {
        console_error_panic_hook::hook(info);
        browser::set_root_attribute("data-failed", "panic");
    }));
    let root = browser::document().get_element_by_id("app").expect("missing #app element");
    if submissions::submissions_query().is_some() {
        yew::Renderer::<submissions::SubmissionsPage>::with_root(root).render();
    } else {
        yew::Renderer::<app::App>::with_root(root).render();
    }
}

/// Renders the page in the current layout.
pub fn render_page(cx: ViewContext<'_>) -> Html {
    let layout = match (cx.state.setup.embed, cx.state.window.small) {
        _ if cx.state.presenter.on => "presenter",
        (true, _) => "embed",
        (false, true) => "mobile",
        (false, false) => "desktop",
    };
    let content = if cx.state.presenter.on {
        presenter::render_presenter_view(cx)
    } else if cx.state.setup.lab {
        lab::render_lab_view(cx)
    } else if cx.state.setup.embed {
        embed::render_embed(cx)
    } else if cx.state.window.small {
        mobile::render_mobile_page(cx)
    } else {
        html! {
            <div class={classes!("app", cx.state.has_side_panel().then_some("has-lesson"))}>
                { topbar::render_top_bar(cx) }
                if cx.state.has_side_panel() { { lesson::render_lesson_panel(cx) } }
                { overlay::banner::render_banner(cx) }
                { run_heading::render_heading(cx) }
                { toolbar::render_toolbar(cx, ruler::render_key_space(cx)) }
                if let Some(compare) = compare::render_comparison(cx) {
                    { compare }
                } else {
                    { report::render_report(cx) }
                    { stage::render_stage(cx) }
                    { verdict::render_panel(cx)
                        .or_else(|| welcome::render_welcome(cx))
                        .unwrap_or_else(|| inspector::render_inspector(cx)) }
                    { dock::render_dock(cx) }
                }
                { status_bar::render_status_bar(cx) }
            </div>
        }
    };
    html! {
        <div data-testid="app" data-layout={layout} class="root">
            { icons::sprite() }
            { content }
            <p class="heard" aria-live="polite">{ stage::describe_leader(cx) }</p>
            <p class="heard" aria-live="polite" data-testid="report-announcement">
                { report::announcement(cx) }
            </p>
            // *Run your own Raft* works without a cluster, so only an invalid URL blocks it.
            if !cx.state.setup.lab || cx.state.phase == Phase::BadUrl {
                { overlay::blocking_screen::render_blocking_screen(cx) }
            }
            { overlay::render_overlay(cx) }
            { overlay::banner::render_notices(cx) }
            { explanation::render_explanation(cx) }
        </div>
    }
}
