//! Components. [`app::App`] and the submissions page hold state; the others are functions from
//! the state to HTML.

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
pub mod mobile;
pub mod overlay;
pub mod own_log;
pub mod presenter;
pub mod ruler;
pub mod run_heading;
pub mod search;
pub mod select;
pub mod stage;
pub mod status_bar;
mod submissions;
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
    let root = browser::document()
        .get_element_by_id("app")
        .expect("missing #app element");
    if submissions::query().is_some() {
        yew::Renderer::<submissions::SubmissionsPage>::with_root(root).render();
    } else {
        yew::Renderer::<app::App>::with_root(root).render();
    }
}

/// Renders the page in the current layout.
pub fn page(cx: ViewContext<'_>) -> Html {
    let layout = match (cx.state.setup.embed, cx.state.window.small) {
        _ if cx.state.presenter.on => "presenter",
        (true, _) => "embed",
        (false, true) => "mobile",
        (false, false) => "desktop",
    };
    let content = if cx.state.presenter.on {
        presenter::presenter(cx)
    } else if cx.state.setup.own_raft {
        lab::route(cx)
    } else if cx.state.setup.embed {
        embed::embed(cx)
    } else if cx.state.window.small {
        mobile::mobile(cx)
    } else {
        html! {
            <div class={classes!("app", cx.state.has_side_panel().then_some("has-lesson"))}>
                { topbar::topbar(cx) }
                if cx.state.has_side_panel() { { lesson::lesson(cx) } }
                { overlay::banner::banner(cx) }
                { run_heading::heading(cx) }
                if cx.state.shows_details() { { ruler::ruler(cx) } }
                if let Some(compare) = compare::compare(cx) {
                    { compare }
                } else {
                    { stage::stage(cx) }
                    { verdict::card(cx)
                        .or_else(|| welcome::welcome(cx))
                        .unwrap_or_else(|| inspector::inspector(cx)) }
                    { dock::dock(cx) }
                }
                { status_bar::status_bar(cx) }
            </div>
        }
    };
    html! {
        <div data-testid="app" data-layout={layout} class="root">
            { icons::sprite() }
            { content }
            <p class="heard" aria-live="polite">{ stage::describe_leader(cx) }</p>
            // The user's own Raft needs no cluster.
            if !cx.state.setup.own_raft || cx.state.phase == Phase::BadUrl {
                { overlay::blocking_screen::blocking_screen(cx) }
            }
            { overlay::overlay(cx) }
            { overlay::banner::notices(cx) }
            { explanation::explanation(cx) }
        </div>
    }
}
