//! The bottom dock: tabs for the timeline, the client and the event feed, next to the log matrix.

pub mod client;
pub mod feed;
pub mod lanes;
pub mod load;
pub mod log;
pub mod marks;
pub mod operations;

use yew::prelude::*;

use crate::{
    commands,
    state::{decimals::px, page::Panel},
    update::DockMsg,
    view::{
        command_buttons,
        context::{Ui, ViewContext, bool_attr},
        icons::icon,
        memo::PureComponent,
    },
};

/// How many entries of each log are shown.
const LOG_COLUMNS: u64 = 16;

/// Renders the dock.
pub fn render_dock(cx: ViewContext<'_>) -> Html {
    let folded = cx.state.is_dock_collapsed();
    let lanes = cx.state.stores().len();
    let (panel, controls) = match cx.state.dock.panel {
        _ if folded => (Html::default(), render_note(String::new())),
        Panel::Client => {
            let workload = command_buttons::button(cx, commands::WORKLOAD.command());
            (
                render_client_panel(cx),
                html! { <>{ render_note(cx.t("client-sub")) }{ workload }</> },
            )
        }
        Panel::Events => (feed::render_feed(cx), feed::render_filters(cx)),
        Panel::Timeline | Panel::Log | Panel::Inspect | Panel::Lesson => {
            (lanes::render_lanes(cx), lanes::render_controls(cx))
        }
    };
    let fold = cx.t(if folded { "dock-open" } else { "dock-fold" });
    html! {
        <section id="dock" class={classes!("dock", folded.then_some("is-folded"))}
            data-testid="dock" aria-label={cx.t("dock-label")}
            style={format!("--lanes:{lanes};--lane:{}px;--load:{}px", px(log::row_height(cx)),
                px(load::graphs_height(cx)))}>
            <div class="dk-panel">
                <div class="dk-head">
                    { cx.memo(Tabs(cx.state.dock.panel)) }
                    { controls }
                </div>
                { panel }
            </div>
            <div class="dk-log">
                <div class="dk-head">
                    { log::render_header(cx, LOG_COLUMNS) }
                    <button type="button" class="ib sm dk-fold" data-testid="dock-fold"
                        aria-expanded={bool_attr(!folded)} aria-label={fold.clone()} title={fold}
                        onclick={cx.on(DockMsg::Fold(!folded))}>{ icon("chevron") }</button>
                </div>
                if !folded { { log::render_matrix(cx, LOG_COLUMNS) } }
            </div>
        </section>
    }
}

/// The tab list, with the selected panel.
#[derive(PartialEq)]
struct Tabs(Panel);

impl PureComponent for Tabs {
    fn render(&self, cx: Ui<'_>) -> Html {
        let shown = match self.0 {
            panel @ (Panel::Client | Panel::Events) => panel,
            Panel::Timeline | Panel::Log | Panel::Inspect | Panel::Lesson => Panel::Timeline,
        };
        let tab = |panel, id, key| render_tab(cx, panel, id, key, panel == shown);
        html! {
            <div class="tabs dk-tabs" role="tablist" aria-label={cx.t("panels-label")}>
                { tab(Panel::Timeline, "dock-timeline", "timeline-title") }
                { tab(Panel::Client, "dock-client", "client-title") }
                { tab(Panel::Events, "dock-events", "feed-title") }
            </div>
        }
    }
}

/// The tab that opens `panel`, labeled with the text for `key`.
pub fn render_tab(cx: Ui<'_>, panel: Panel, id: &'static str, key: &str, selected: bool) -> Html {
    html! {
        <button type="button" role="tab" data-testid={id} aria-selected={bool_attr(selected)}
            onclick={cx.on(DockMsg::Panel(panel))}>{ cx.t(key) }</button>
    }
}

fn render_note(text: String) -> Html {
    html! { <span class="dk-sub grow">{ text }</span> }
}

fn render_client_panel(cx: ViewContext<'_>) -> Html {
    html! {
        <div class="dk-body">
            { client::render_client_form(cx) }{ operations::render_operations(cx) }
        </div>
    }
}
