//! The top bar: the cluster, the speed of virtual time, and the page's appearance.

use types::raft::Preset;
use yew::prelude::*;

use crate::{
    i18n::{
        format::{format_measured_speed, format_speed},
        variants,
    },
    state::{Phase, appearance::Theme, page::Overlay, setup::DEFAULT_CLUSTER},
    update::{Msg, PageMsg, PastMsg, TimeMsg},
    view::{
        button::{button_with_disabled, icon_button},
        choices::{Choice, render_radio_group},
        context::{Ui, ViewContext, bool_attr},
        icons::{icon, logo},
        memo::PureComponent,
        overlay::{menu, until},
        search,
    },
};

/// The speeds that have a button, in thousandths of real time. Other speeds are available through
/// keyboard shortcuts and the search dialog.
const SPEEDS: [u32; 4] = [100, 500, 1_000, 4_000];

/// Renders the top bar.
pub fn render_top_bar(cx: ViewContext<'_>) -> Html {
    let is_menu_open = cx.state.overlay == Some(Overlay::UntilMenu);
    cx.memo(TopBar {
        cluster: cluster_button(cx),
        transport: Transport::new(cx),
        until_menu: is_menu_open.then(|| until::render_menu(cx)),
        status: render_status_pill(cx),
        slowdown: render_slowdown_note(cx),
    })
}

#[derive(PartialEq)]
struct TopBar {
    cluster: Html,
    transport: Transport,
    until_menu: Option<Html>,
    status: Html,
    slowdown: Html,
}

impl PureComponent for TopBar {
    fn render(&self, cx: Ui<'_>) -> Html {
        let transport = self.transport;
        html! {
            <header class="topbar">
                { self.cluster.clone() }
                <div class="transport" role="group" aria-label={cx.t("transport-label")}>
                    { render_play_button(cx, transport) }
                    { render_step_button(cx, transport) }
                    { render_run_until_button(cx, transport, self.until_menu.clone()) }
                    { render_speed_buttons(cx, transport, &SPEEDS) }
                </div>
                { render_clock(cx) }
                { self.status.clone() }
                { self.slowdown.clone() }
                <span class="spacer"></span>
                { search::open_button(cx) }
                { button_with_disabled(cx, transport.is_disabled, "btn", "share-open",
                    "transfer", "share-open", PastMsg::Share) }
                { settings_button(cx) }
            </header>
        }
    }
}

/// The state of the controls for virtual time.
#[derive(Clone, Copy, PartialEq)]
struct Transport {
    is_disabled: bool,
    is_running: bool,
    /// The requested speed, in thousandths of real time.
    speed: u32,
}

impl Transport {
    fn new(cx: ViewContext<'_>) -> Self {
        Self {
            is_disabled: cx.state.phase != Phase::Open,
            is_running: cx.state.is_running(),
            speed: cx.state.speed(),
        }
    }
}

/// Renders the button that opens the menu for running the cluster until a chosen event occurs.
fn render_run_until_button(cx: Ui<'_>, transport: Transport, menu: Option<Html>) -> Html {
    let open = menu.is_some();
    let text = cx.t("until-menu");
    html! {
        <div class="anchor">
            <button type="button" class="ib" data-testid="until-menu" aria-haspopup="dialog"
                aria-expanded={bool_attr(open)} title={text.clone()} aria-label={text}
                disabled={transport.is_disabled}
                onclick={cx.on(Msg::Open(Overlay::UntilMenu))}>{ icon("hourglass") }</button>
            { menu }
        </div>
    }
}

/// Renders the button that opens the settings dialog.
pub fn settings_button<'a>(cx: impl Into<Ui<'a>>) -> Html {
    let cx = cx.into();
    let text = cx.t("settings-title");
    let open = Msg::Open(Overlay::Settings);
    icon_button(cx, "ib", "settings-open", "settings", text, open)
}

/// Renders the button that opens the cluster menu. It shows the product name, followed by the
/// cluster name unless that is the default or was generated for a lesson or an exercise.
pub fn cluster_button(cx: ViewContext<'_>) -> Html {
    let open = cx.state.overlay == Some(Overlay::ClusterMenu);
    let name = cx.state.setup.cluster.as_str();
    let is_prepared = cx.state.shows_lesson() || cx.state.setup.is_scenario_live();
    cx.memo(ClusterButton {
        name: (name != DEFAULT_CLUSTER && !is_prepared).then(|| name.to_owned()),
        preset: cx.state.settings().preset,
        menu: open.then(|| menu::render_cluster_menu(cx)),
    })
}

#[derive(PartialEq)]
struct ClusterButton {
    name: Option<String>,
    preset: Preset,
    menu: Option<Html>,
}

impl PureComponent for ClusterButton {
    fn render(&self, cx: Ui<'_>) -> Html {
        html! {
            <div class="anchor">
                <button type="button" class="picker" data-testid="cluster-menu"
                    aria-haspopup="dialog" aria-expanded={bool_attr(self.menu.is_some())}
                    onclick={cx.on(Msg::Open(Overlay::ClusterMenu))}>
                    { logo() }
                    <b class="brand">{ cx.t("brand-name") }</b>
                    if let Some(name) = &self.name {
                        <span class="pk-n" data-testid="cluster-name" title={name.clone()}>
                            { name.clone() }
                        </span>
                    }
                    { render_preset(cx, self.preset) }
                    { icon("chevron") }
                </button>
                { self.menu.clone() }
            </div>
        }
    }
}

/// Renders the name of the cluster's preset, or nothing for the default preset.
fn render_preset(cx: Ui<'_>, preset: Preset) -> Html {
    if preset == Preset::default() {
        return Html::default();
    }
    let title = cx.t(variants::preset_key(preset));
    html! {
        <span class="preset" data-testid="preset" data-value={preset.name()} title={title}>
            { preset.name() }
        </span>
    }
}

/// The button that starts or pauses virtual time.
pub fn play_button(cx: ViewContext<'_>) -> Html {
    render_play_button(cx.ui, Transport::new(cx))
}

fn render_play_button(cx: Ui<'_>, transport: Transport) -> Html {
    let running = transport.is_running;
    let text = cx.t(if running { "transport-pause" } else { "transport-play" });
    html! {
        <button type="button" class="ib play" data-testid="transport-play"
            data-running={bool_attr(running)} aria-pressed={bool_attr(running)}
            title={format!("{text} (Space)")} aria-label={text}
            disabled={transport.is_disabled} onclick={cx.on(TimeMsg::PlayOrPause)}>
            { icon(if running { "pause" } else { "play" }) }
        </button>
    }
}

/// Renders the button that advances the simulation by one event.
pub fn step_button(cx: ViewContext<'_>) -> Html {
    render_step_button(cx.ui, Transport::new(cx))
}

fn render_step_button(cx: Ui<'_>, transport: Transport) -> Html {
    let text = cx.t("transport-step");
    html! {
        <button type="button" class="ib" data-testid="transport-step"
            title={format!("{text} (.)")} aria-label={text}
            disabled={transport.is_disabled} onclick={cx.on(TimeMsg::Step)}>
            { icon("step") }
        </button>
    }
}

/// Renders buttons for the `offered` speeds, in thousandths of real time and in ascending order,
/// and for the current speed.
pub fn speed_buttons(cx: ViewContext<'_>, offered: &[u32]) -> Html {
    render_speed_buttons(cx.ui, Transport::new(cx), offered)
}

fn render_speed_buttons(cx: Ui<'_>, transport: Transport, offered: &[u32]) -> Html {
    let now = transport.speed;
    let mut all = offered.to_vec();
    if !all.contains(&now) {
        all.insert(offered.partition_point(|speed| *speed < now), now);
    }
    let choice = |permille: &u32| Choice {
        id: format!("speed-{permille}"),
        text: format_speed(*permille),
        is_selected: now == *permille,
        msg: Msg::Time(TimeMsg::Speed(*permille)),
    };
    let disabled = transport.is_disabled;
    let all = all.iter().map(choice).collect();
    render_radio_group(cx, "speed", cx.t("speed-label"), disabled, all)
}

/// Renders a single button that cycles through the speeds, for small screens.
pub fn speed_cycle_button(cx: ViewContext<'_>) -> Html {
    let speed = format_speed(cx.state.speed());
    html! {
        <button type="button" class="mo-speed" data-testid="speed-cycle"
            aria-label={format!("{} {speed}", cx.t("speed-label"))}
            disabled={cx.state.phase != Phase::Open}
            onclick={cx.on(TimeMsg::NextSpeed)}>{ speed }</button>
    }
}

/// Renders the clock that shows the virtual time.
pub fn render_clock<'a>(cx: impl Into<Ui<'a>>) -> Html {
    let cx = cx.into();
    html! {
        // The painter updates the text, so that it stays in sync with the animation.
        <span class="clock" title={cx.t("clock-virtual")}>
            <b id="clock" data-testid="clock"></b><span>{ "s" }</span>
        </span>
    }
}

/// A note that virtual time runs slower than requested.
pub fn render_slowdown_note(cx: ViewContext<'_>) -> Html {
    let Some(slow) = cx.state.slowdown() else {
        return Html::default();
    };
    let reached = format_measured_speed(slow.permille);
    let text = match slow.held_by {
        Some(owed) => cx.format(&variants::describe_pending_io(owed)),
        None => cx.tr("slow", [("reached", reached.clone().into())]),
    };
    let asked = format_speed(cx.state.speed());
    let title = cx.tr("slow-explained", [("reached", reached.into()), ("asked", asked.into())]);
    html! { <span class="slow" data-testid="slow" {title}>{ text }</span> }
}

/// Renders a one-word cluster status, such as running, paused or loading.
pub fn render_status_pill(cx: ViewContext<'_>) -> Html {
    let running = cx.state.is_running();
    let (state, class, key) = match (&cx.state.phase, running) {
        (Phase::Open, _) if cx.state.is_preparing_step() || cx.state.is_opening_run() => {
            ("off", "live is-off", "live-loading")
        }
        (Phase::Open, true) if cx.state.past.is_some() => ("replay", "live is-live", "live-replay"),
        (Phase::Open, true) => ("live", "live is-live", "live-running"),
        (Phase::Open, false) => ("paused", "live is-stop", "live-paused"),
        (Phase::Booting | Phase::Opening, _) => ("off", "live is-off", "live-loading"),
        _ => ("off", "live is-off", "live-off"),
    };
    html! {
        <span class={class} data-testid="live-pill" data-state={state} role="status">
            <i></i><span>{ cx.t(key) }</span>
        </span>
    }
}

/// The button that changes the theme.
pub fn theme_button(cx: ViewContext<'_>) -> Html {
    let theme = cx.state.appearance.theme;
    let (icon_name, key) = match theme {
        Theme::Auto => ("auto", "theme-auto"),
        Theme::Light => ("sun", "theme-light"),
        Theme::Dark => ("moon", "theme-dark"),
    };
    let text = format!("{}: {}", cx.t("theme-label"), cx.t(key));
    let msg = PageMsg::NextTheme;
    icon_button(cx, "ib", "theme-toggle", icon_name, text, msg)
}
