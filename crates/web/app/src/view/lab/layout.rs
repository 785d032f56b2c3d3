//! The layout of the *Run your own Raft* page. While a run is open, the stage and the timeline are
//! shown beside the page's content.

use protocol::Goal;
use yew::prelude::*;

use super::{evidence::render_step_details, localized_context, render_page};
use crate::{
    commands,
    i18n::verdicts,
    state::{decimals::px, page::Tool},
    update::{LabMsg, Msg, PastMsg},
    view::{
        button::{icon_button, row_button},
        command_buttons,
        context::{Ui, ViewContext, bool_attr},
        dock::{lanes, log},
        icons::{icon, logo},
        ruler, search, stage, topbar,
    },
};

/// The speeds that have a button, in thousandths of real time. They include a very slow one,
/// because the relevant events are often milliseconds apart.
const SPEEDS: [u32; 3] = [10, 100, 1_000];
/// How many entries of each log are shown.
const LOG_COLUMNS: u64 = 9;
/// The commands for the selected server. Runs without regions offer only the first three.
static SERVER_COMMANDS: [&commands::StoreCommand; 6] = [
    &commands::ISOLATE,
    &commands::CRASH,
    &commands::START,
    &commands::TRANSFER_LEADER,
    &commands::ADD_PEER,
    &commands::REMOVE_PEER,
];

/// Renders the button that opens *Run your own Raft*.
pub fn open_button<'a>(cx: impl Into<Ui<'a>>) -> Html {
    let keys = ("lab-title", "lab-more");
    let open = Msg::Run(commands::LAB.command());
    row_button(cx, "lab-open", "play", keys, open)
}

/// Renders the *Run your own Raft* route.
pub fn render_lab_view(cx: ViewContext<'_>) -> Html {
    let back = cx.t("past-close");
    let lab = localized_context(cx);
    let watches = lab.is_some() && cx.state.shows_lab_run();
    let role = if watches { "complementary" } else { "main" };
    let offline = || html! { { cx.t("lab-offline") } };
    html! {
        <div class={classes!("app", "lab", watches.then_some("watches"))}>
            <style>{ cx.lab.style.clone() }</style>
            <header class="topbar">
                <button type="button" class="picker" data-testid="lab-leave"
                    title={back.clone()} onclick={cx.on(LabMsg::Leave)}>
                    { logo() }<b class="brand">{ cx.t("brand-name") }</b>
                    <span class="heard">{ back }</span>
                </button>
                if watches { { render_playback_controls(cx) } }
                <span class="spacer"></span>
                { search::open_button(cx) }
                { topbar::settings_button(cx) }
            </header>
            <div id="lab" {role}>
                { lab.map(render_page).or_else(|| cx.lab.has_failed.then(offline)) }
            </div>
            if watches {
                // Only TinyKV runs have a scheduler and regions, so other runs have no key space to
                // show.
                if cx.state.scheduler_status().is_some() { { ruler::render_key_space(cx) } }
                { stage::render_stage(cx) }
                { render_server_controls(cx) }
                <div id="own-evidence">{ lab.and_then(render_step_details) }</div>
                { render_timeline(cx) }
            }
        </div>
    }
}

/// Renders the controls for injecting faults into the user's servers and sending commands to them.
fn render_server_controls(cx: ViewContext<'_>) -> Html {
    let run = cx.state.lab_run.as_ref();
    let Some(run) = run.filter(|_| cx.state.can_act_on_own_servers()) else {
        return Html::default();
    };
    let has_regions = cx.state.scheduler_status().is_some();
    let on_server = |store| {
        let commands = match has_regions {
            true => &SERVER_COMMANDS[..],
            false => &SERVER_COMMANDS[..3],
        };
        let button =
            |one: &&'static commands::StoreCommand| command_buttons::button(cx, one.on(store));
        html! { <div><b>{ store.to_string() }</b>{ for commands.iter().map(button) }</div> }
    };
    let drawing = cx.state.stage.partition.tool == Tool::Partition;
    html! {
        <section class="own-hand" data-testid="own-hand" aria-label={cx.t("own-hand-label")}>
            { for cx.state.stage.selected.map(on_server) }
            <form onsubmit={cx.on_submit(LabMsg::SendCommand)} autocomplete="off">
                if has_regions {
                    { command_buttons::button(cx, commands::SPLIT.command()) }
                } else {
                    <label for="own-command">{ cx.t("own-hand-command") }</label>
                    <input type="text" id="own-command" class="in" data-testid="own-command"
                        spellcheck="false" maxlength="100"
                        value={run.command.clone()}
                        oninput={cx.on_input(LabMsg::TypeCommand)} />
                    <button type="submit" class="btn sm" data-testid="own-command-send">
                        { icon("play") }
                        <span>{ format!("Start({})", run.command) }</span>
                    </button>
                }
                { command_buttons::tool_button(cx, commands::PARTITION.command(), drawing) }
                { command_buttons::tool_button(cx, commands::HEAL.command(), false) }
            </form>
            if let Some(broken) = &cx.state.findings.violation {
                <p role="alert" data-testid="own-broken">
                    { icon("warn") }
                    { cx.tr("own-hand-broken", [
                        ("store", broken.store.to_string().into()),
                        ("rule", cx.t(verdicts::invariant_key(broken.invariant)).into()),
                    ]) }
                </p>
            }
        </section>
    }
}

/// The playback controls.
fn render_playback_controls(cx: ViewContext<'_>) -> Html {
    let step =
        |id, icon_name, key, to| icon_button(cx, "ib", id, icon_name, cx.t(key), PastMsg::GoTo(to));
    let now = cx.state.frame.as_ref().map(|frame| frame.now.get());
    html! {
        <>
            <div class="transport" role="group" aria-label={cx.t("transport-label")}
                data-testid="own-transport" data-now={now.map(|now| now.to_string())}
                data-moving={bool_attr(cx.state.is_seeking())}>
                { step("past-back", "earlier", "past-back", Goal::Back) }
                { topbar::play_button(cx) }
                { step("past-forward", "step", "past-forward", Goal::Forward) }
                if cx.state.window.small {
                    { topbar::speed_cycle_button(cx) }
                } else {
                    { topbar::speed_buttons(cx, &SPEEDS) }
                }
            </div>
            { topbar::render_clock(cx) }
        </>
    }
}

/// The timeline, with the logs beside it.
fn render_timeline(cx: ViewContext<'_>) -> Html {
    let stores = cx.state.stores().len();
    html! {
        <section id="dock" class="dock" data-testid="dock" aria-label={cx.t("dock-label")}
            style={format!("--lanes:{stores};--lane:{}px", px(log::row_height(cx)))}>
            <div class="dk-panel">
                <div class="dk-head">
                    <b>{ cx.t("timeline-title") }</b>{ lanes::render_controls(cx) }
                </div>
                { lanes::render_lanes(cx) }
            </div>
            if !cx.state.window.small {
                <div class="dk-log">
                    <div class="dk-head">{ log::render_header(cx, LOG_COLUMNS) }</div>
                    { log::render_matrix(cx, LOG_COLUMNS) }
                </div>
            }
        </section>
    }
}
